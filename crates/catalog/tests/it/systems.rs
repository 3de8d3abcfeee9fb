//! The systems' folders, and what each says that it expects: `expect.json`.
//!
//! | Field | Meaning |
//! | --- | --- |
//! | `sweep.seeds` | the number of seeds that `correct` must survive; `test lab` runs at most 200 |
//! | `sweep.steps_min` | a lower bound on the mean number of steps per seed, which catches a sweep that does nothing |
//! | `sweep.slow` | `true` for a lab that runs an interpreter; the other sweeps and searches of the tests then get a twentieth of their seeds and steps |
//! | `failures` | optional: trace events that mean failed work, such as `{"note": "aborted"}`. The status must not be green after one |
//! | `never_refused` | the operations that a running node always accepts. Random requests must find a refusal of each other one |
//! | `settings` | other settings to sweep, at least one line |
//! | `bugs.VARIANT.property`, `.story` | the id of the property that the bug's run violates, and a sentence on how |
//! | `bugs.VARIANT.found_within` | the number of seeds within which a sweep finds the bug, about 15 times the mean; omit it if random faults cannot. `netsplit explore ID --variant VARIANT --keep-going` counts the hits |

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use lab::{Entry, VariantKind};
use serde_json::Value;
use session::{Run, Session};
use view::lens::LensKind;

pub use crate::selection::entries;

/// The entry of a lab.
pub fn entry(id: &str) -> &'static Entry {
    catalog::catalog().find(id).and_then(|lab| lab.entry()).unwrap()
}

/// Opens a run that is given as JSON.
pub fn open(run: Value) -> Session {
    Run::from_json(catalog::catalog(), &run).unwrap().open().unwrap()
}

/// A mistake, as the system's folder tells it.
pub struct Bug {
    pub lab: &'static str,
    pub variant: String,
    /// The property that its run violates.
    pub property: String,
    /// Within how many seeds a blind sweep finds it; none where only a directed run shows it.
    pub found_within: Option<u64>,
}

impl Bug {
    /// The file with its minimal run.
    pub fn run_file(&self) -> PathBuf {
        folder(self.lab).join("bugs").join(format!("{}.json", self.variant))
    }
}

/// The folder of a system.
pub fn folder(lab: &str) -> PathBuf {
    let families = Path::new(env!("CARGO_MANIFEST_DIR")).join("../families");
    let system = lab.replace('-', "_");
    let folders = std::fs::read_dir(&families).unwrap().map(|family| family.unwrap().path().join("src").join(&system));
    let mut found = folders.filter(|folder| folder.join("expect.json").is_file());
    found.next().unwrap_or_else(|| panic!("{lab} has no folder {system}"))
}

/// What a system expects of itself.
pub fn expectations(lab: &str) -> Value {
    let path = folder(lab).join("expect.json");
    let text = std::fs::read_to_string(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
    serde_json::from_str(&text).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

/// Scales a number of seeds or steps to a lab. One whose `sweep.slow` is set runs an interpreter, and gets a twentieth.
pub fn scaled(lab: &str, count: u64) -> u64 {
    if expectations(lab)["sweep"]["slow"] == true { count.div_ceil(20) } else { count }
}

/// The mistakes of the systems that are looked at, in the order of the catalogue.
pub fn bugs() -> Vec<Bug> {
    let of_lab = |lab: &'static str| {
        let expected = expectations(lab);
        let bugs = expected["bugs"].as_object().unwrap_or_else(|| panic!("{lab}: bugs")).clone();
        bugs.into_iter().map(move |(variant, bug)| {
            let text = |key: &str| bug[key].as_str().unwrap_or_else(|| panic!("{lab}: {variant}: {key}")).to_owned();
            assert!(!text("story").is_empty(), "{lab}: {variant} has no story");
            Bug { lab, property: text("property"), found_within: bug["found_within"].as_u64(), variant }
        })
    };
    entries().into_iter().flat_map(|entry| of_lab(entry.info.id)).collect()
}

/// The files in a folder that end so, by name.
pub fn files(folder: &Path, end: &str) -> Vec<PathBuf> {
    let files = std::fs::read_dir(folder).into_iter().flatten().map(|file| file.unwrap().path());
    let mut files: Vec<PathBuf> = files.filter(|path| path.to_string_lossy().ends_with(end)).collect();
    files.sort();
    files
}

/// All source files below a folder.
fn sources(folder: &Path) -> Vec<String> {
    let mut found: Vec<String> =
        files(folder, ".rs").iter().map(|path| std::fs::read_to_string(path).unwrap()).collect();
    let inside = std::fs::read_dir(folder).into_iter().flatten().map(|entry| entry.unwrap().path());
    found.extend(inside.filter(|path| path.is_dir()).flat_map(|path| sources(&path)));
    found
}

/// The source files of a system, and of the modules that it shares with others of its family.
pub fn sources_with_shared(folder: &Path) -> Vec<String> {
    let own = sources(folder);
    let used = own.iter().flat_map(|text| text.split("use crate::").skip(1));
    let shared: BTreeSet<&str> = used.filter_map(|rest| rest.split([':', ';']).next()).collect();
    shared.iter().flat_map(|module| sources(&folder.join("..").join(module))).chain(own.clone()).collect()
}

/// What a system lacks, each with what to do about it.
fn lacks(entry: &'static Entry, folder: &Path) -> Vec<String> {
    let (info, mut lacks) = (entry.info, Vec::new());
    let mut need = |there: bool, what: &str| {
        if !there {
            lacks.push(format!("{}: {what}", info.id));
        }
    };
    let text = std::fs::read_to_string(folder.join("expect.json")).unwrap_or_default();
    let expected: Value = serde_json::from_str(&text).unwrap_or_default();
    let keys = expected.as_object().into_iter().flat_map(|fields| fields.keys());
    need(
        keys.filter(|key| !["failures", "never_refused"].contains(&key.as_str()))
            .eq(["sweep", "settings", "bugs"].iter()),
        "expect.json needs `sweep`, `settings` and `bugs`, in this order",
    );
    for key in ["seeds", "steps_min"] {
        let number = expected["sweep"][key].as_u64();
        need(
            number.is_some_and(|number| number > 0),
            &format!("expect.json: `sweep.{key}` must be a number above zero"),
        );
    }
    let settings = expected["settings"].as_array().is_some_and(|settings| !settings.is_empty());
    need(settings, "expect.json: `settings` needs other settings to sweep, such as \"nodes=5 latency-ms=0..0\"");
    let record = format!("cargo xtask test lab {} --update", info.id);
    for variant in info.variants.iter().filter(|variant| variant.kind == VariantKind::Bug) {
        let session = Run { variant, ..Run::of_entry(entry) }.open().unwrap();
        let properties: Vec<&str> = session.verdicts().iter().map(|verdict| verdict.property).collect();
        let variant = variant.id;
        let bug = &expected["bugs"][variant];
        let told = bug["story"].as_str().is_some_and(|story| !story.is_empty());
        need(told, &format!("expect.json: `bugs.{variant}.story` must say what its run shows"));
        let known = bug["property"].as_str().is_some_and(|property| properties.contains(&property));
        need(known, &format!("expect.json: `bugs.{variant}.property` must be the id of one of {properties:?}"));
        let explore = format!("netsplit explore {} --variant {variant} --guided --json", info.id);
        let run = folder.join("bugs").join(format!("{variant}.json")).is_file();
        need(
            run,
            &format!("bugs/{variant}.json is missing: save the output of `{explore}` there, then run `{record}`"),
        );
    }
    let parity = files(&folder.join("parity"), ".json").len() >= 4;
    need(parity, &format!("parity/ needs at least four runs: `{record}` records them if it is empty"));
    let tours = !files(&folder.join("tours"), ".toml").is_empty();
    need(tours, "tours/ needs a tour, 1-ID.toml: docs/TOURS.md says how to write one");
    let listed = catalog::EXPERIMENTS.iter().filter(|experiment| experiment.lab == info.id).count();
    need(files(&folder.join("experiments"), ".json").len() == listed, "set `experiments` in its family's catalog.json");
    let tested = sources_with_shared(folder).iter().any(|text| text.contains("#[test]"));
    need(tested, "the lab has no tests: add a `#[test]` to tests.rs or lab/tests.rs");
    // A lab with an editor shows the user's text in place of its own code.
    let editor = [LensKind::Script, LensKind::System].into_iter().find(|kind| info.capabilities.lenses.contains(kind));
    let source = editor.unwrap_or(LensKind::Code);
    for kind in [
        LensKind::Checks,
        LensKind::Metrics,
        LensKind::Inspector,
        LensKind::SpaceTime,
        LensKind::Wire,
        source,
        LensKind::Story,
    ] {
        need(info.capabilities.lenses.contains(&kind), &format!("`lenses` must include {}", kind.id()));
    }
    need(!info.opening.lenses.is_empty(), "`opening_lenses` needs at least one lens");
    need(!info.metrics.is_empty(), "`metrics` needs at least one metric");
    need(!info.ops.is_empty(), "`ops` needs at least one operation");
    need(
        !info.listing.summary.is_empty() && !info.guide.prompt.0.is_empty(),
        "`summary` and `prompt` must not be empty",
    );
    lacks
}

#[test]
fn no_system_lacks_anything() {
    let lacking: Vec<String> = entries().into_iter().flat_map(|entry| lacks(entry, &folder(entry.info.id))).collect();
    assert!(lacking.is_empty(), "\n{}\n", lacking.join("\n"));
}

#[test]
fn an_empty_folder_lacks_everything() {
    let entry = entry("raft-log");
    let nowhere = Path::new(env!("CARGO_TARGET_TMPDIR")).join("no-such-system");
    let lacking = lacks(entry, &nowhere).join("\n");
    for part in ["`sweep`", "sweep.seeds", "`settings`", ".story`", ".property`", "bugs/", "parity/", "tours/", "tests"]
    {
        assert!(lacking.contains(part), "{part}: {lacking}");
    }
    // What stands in its lab is there all the same.
    assert!(!lacking.contains("lenses") && !lacking.contains("metrics"), "{lacking}");
}

#[test]
fn every_name_leads_to_one_lab() {
    let catalog = catalog::catalog();
    let mut names = Vec::new();
    for lab in catalog.iter() {
        for name in [&lab.card.id].into_iter().chain(lab.card.aliases) {
            assert_eq!(catalog.find(name).map(|found| found.card.id), Ok(lab.card.id));
            let plain = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'-';
            assert!(name.bytes().all(plain), "{name}: a name may stand in an address");
            names.push(*name);
        }
    }
    names.sort_unstable();
    let twice: Vec<_> = names.windows(2).filter(|pair| pair[0] == pair[1]).collect();
    assert!(twice.is_empty(), "{twice:?}");
}
