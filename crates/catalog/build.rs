//! Makes the catalogue from the families' folders: each `pub mod` of a family whose folder has an `expect.json` is a
//! system, and the files in its `tours/` are its tours, `N-ID.toml`, in the order of their numbers. Those in `experiments/`
//! are its experiments, `ID.json`.
//!
//! With `--cfg split` a family's entries are reached only through a function of its own, which is where the splitter cuts
//! (`tools/split/`). That function must stay the only one that mentions them.

use std::fmt::Write as _;
use std::path::{Path, PathBuf};
use std::{env, fs};

use serde_json::Value;

/// The families, in the order in which they are shown, and what somebody asks who needs one of their systems.
const FAMILIES: [(&str, &str); 11] = [
    ("consensus", "Who decides?"),
    ("time", "What came first?"),
    ("partitioning", "Where does it live?"),
    ("replication", "Which copy is right?"),
    ("consistency", "What may a reader see?"),
    ("transactions", "All of it, or nothing?"),
    ("resilience", "What if the other side is slow?"),
    ("traffic", "Who serves this request?"),
    ("messaging", "Did it arrive, and once?"),
    ("storage", "What is left after a crash?"),
    ("parallel", "Why is it not faster?"),
];

fn main() {
    let families = Path::new(&env::var("CARGO_MANIFEST_DIR").expect("cargo sets it")).join("../families");
    println!("cargo:rerun-if-changed={}", families.display());
    let (mut code, mut labs, mut tours, mut count) = (String::new(), String::new(), String::new(), 0);
    let (mut headlines, mut experiments) = (Vec::new(), String::new());
    for (family, question) in FAMILIES {
        let source = families.join(family).join("src");
        let systems = systems(&source);
        let place = family.to_uppercase();
        if !systems.is_empty() {
            let _ = writeln!(code, "static {place}: Family = Family {{ id: {family:?}, question: {question:?} }};");
        }
        for system in systems {
            code.push_str(&code_of(&chunks_of(family, &system, &source), family, &system));
            let entry = format!("{family}::{system}::ENTRY");
            // The card alone: what a lab's parameters and operations say comes with its code.
            let _ = writeln!(
                labs,
                "        LabListing {{ card: Card {{ mistakes: &{entry}.info.mistakes::<{{ {entry}.info.variants.len() - 1 }}>(), \
                 ..{entry}.info.card() }}, family: &{place}, code: &{} }},",
                system.to_uppercase()
            );
            headlines.extend(headlines_of(&source.join(&system), &system.replace('_', "-")));
            experiments.extend(experiments_of(&source.join(&system), &system.replace('_', "-")));
            for (id, path) in tours_of(&source.join(&system)) {
                let text = read(&path);
                let title = text.lines().find_map(|line| line.strip_prefix("title = "));
                let title = title.unwrap_or_else(|| panic!("{}: no line `title = \"…\"`", path.display()));
                let (lab, path) = (system.replace('_', "-"), path.display().to_string());
                count += 1;
                let _ = writeln!(
                    tours,
                    "    TourEntry {{ id: {id:?}, lab: {lab:?}, title: {title}, text: tour_text!({path:?}) }},"
                );
            }
        }
    }
    let text = format!(
        "{code}static CATALOGUE: Catalog = Catalog {{\n    labs: &[\n{labs}    ],\n    tours: &TOURS,\n}};\n\
         static TOURS: [TourEntry; {count}] = [\n{tours}];\n\
         /// The experiments of all labs.\n\
         pub static EXPERIMENTS: &[experiment::ExperimentFile] = &[{experiments}];\n\
         /// Mistakes that stay in mind.\n\
         pub static HEADLINES: [Headline; {}] = [{}];\n",
        headlines.len(),
        headlines.join(", ")
    );
    let out = PathBuf::from(env::var("OUT_DIR").expect("cargo sets it")).join("catalogue.rs");
    fs::write(&out, text).unwrap_or_else(|error| panic!("{}: {error}", out.display()));
}

/// The split points of a system and of its panes, each named with the chunks that it builds on. What several systems of a family need is
/// the family's, and what a lab takes from the `lab` or `common` of another folder is that folder's, so that Paxos comes without Raft.
fn chunks_of(family: &str, system: &str, source: &Path) -> (String, String) {
    let family = match family {
        // It is on the home page, and plays without what the other families share.
        "consensus" => format!("{family}_on_engine"),
        // Its labs and their stage share the code of placements.
        "partitioning" => format!("{family}_on_ring_on_kit_on_engine"),
        _ => format!("{family}_on_kit_on_engine"),
    };
    let file = source.join(system).join("lab.rs");
    let lab = read(&if file.exists() { file } else { source.join(system).join("lab/mod.rs") });
    let mut used = lab.lines().filter_map(|line| line.strip_prefix("use crate::")?.split_once("::"));
    let shared =
        used.find(|(other, part)| *other != system && (part.starts_with("lab::") || part.starts_with("common::")));
    let ground = shared.map_or(family.clone(), |(other, _)| format!("{other}_on_{family}"));
    let panes = match shared {
        // Labs with the same panes have one chunk for them.
        Some((other, _)) if source.join(other).join("common/panes").is_dir() => format!("{other}_panes_on_{ground}"),
        _ => format!("{system}_panes_on_{system}_on_{ground}"),
    };
    (format!("{system}_on_{ground}"), panes)
}

/// Where the code of a system is.
fn code_of((chunk, panes): &(String, String), family: &str, system: &str) -> String {
    let (place, path) = (system.to_uppercase(), format!("{family}::{system}"));
    format!(
        "#[cfg(not(split))]
static {place}: Code = Code::Here(&{path}::ENTRY);
#[cfg(split)]
static {place}: Code = Code::Apart(
    Lazy::new(|| Box::pin(async {{ code_of_{system}().await.map_err(not_loaded) }})),
    Lazy::new(|| Box::pin(async {{ panes_of_{system}().await.map_err(not_loaded) }})),
);
#[cfg(split)]
#[wasm_split_helpers::wasm_split({chunk}, fallible)]
fn code_of_{system}() -> Result<&'static Entry, wasm_split_helpers::SplitLoaderError> {{
    Ok(&{path}::ENTRY)
}}
#[cfg(split)]
#[wasm_split_helpers::wasm_split({panes}, fallible)]
fn panes_of_{system}() -> Result<&'static Panes, wasm_split_helpers::SplitLoaderError> {{
    Ok(&{path}::PANES)
}}
"
    )
}

/// The systems of a family, in the order of its lines.
fn systems(source: &Path) -> Vec<String> {
    let text = read(&source.join("lib.rs"));
    let modules = text.lines().filter_map(|line| line.strip_prefix("pub mod ")?.strip_suffix(';'));
    modules.filter(|module| source.join(module).join("expect.json").is_file()).map(str::to_owned).collect()
}

/// The mistakes of a system that have a headline in its `expect.json`.
fn headlines_of(system: &Path, lab: &str) -> Vec<String> {
    let path = system.join("expect.json");
    let expected: Value =
        serde_json::from_str(&read(&path)).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
    let bugs = expected["bugs"].as_object().into_iter().flatten();
    let headline = |(variant, bug): (&String, &Value)| {
        let text = bug["headline"].as_str()?;
        Some(format!("Headline {{ text: {text:?}, lab: {lab:?}, variant: {variant:?} }}"))
    };
    bugs.filter_map(headline).collect()
}

/// The experiments in a system's folder, as elements of a list.
fn experiments_of(system: &Path, lab: &str) -> Vec<String> {
    let files = fs::read_dir(system.join("experiments")).into_iter().flatten();
    let mut files: Vec<PathBuf> = files.map(|file| file.expect("a readable folder").path()).collect();
    files.sort();
    let element = |path: &PathBuf| {
        let (id, path) = (path.file_name()?.to_str()?.strip_suffix(".json")?, path.to_str()?);
        Some(format!("experiment::ExperimentFile {{ lab: {lab:?}, id: {id:?}, text: include_str!({path:?}) }},"))
    };
    files.iter().filter_map(element).collect()
}

/// The tours in a system's folder: identifiers and files.
fn tours_of(system: &Path) -> Vec<(String, PathBuf)> {
    let Ok(folder) = fs::read_dir(system.join("tours")) else { return Vec::new() };
    let mut files: Vec<PathBuf> = folder.map(|file| file.expect("a readable folder").path()).collect();
    files.sort();
    let tour = |path: PathBuf| {
        let stem = path.file_stem().and_then(|stem| stem.to_str()).and_then(|stem| stem.split_once('-'));
        let numbered = stem.filter(|(number, _)| number.bytes().all(|byte| byte.is_ascii_digit()));
        let (_, id) = numbered.unwrap_or_else(|| panic!("{}: tours are called N-ID.toml", path.display()));
        (id.to_owned(), path)
    };
    files.into_iter().map(tour).collect()
}

fn read(path: &Path) -> String {
    fs::read_to_string(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}
