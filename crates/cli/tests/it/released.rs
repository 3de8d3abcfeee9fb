//! Released links, runs, scenarios and tours keep opening.
//!
//! To add a release to `fixtures/released`, run these tests in a checkout of it, with `NETSPLIT_RECORD` set to the path of
//! its binary. Recording adds to `links.txt`, `scenarios.jsonl` and `outcomes.jsonl`, and removes nothing.

mod outcomes;
mod scenarios;

use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::Once;

use serde_json::Value;

fn folder() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../../fixtures/released")
}

fn is_recording() -> bool {
    std::env::var_os("NETSPLIT_RECORD").is_some()
}

/// The exit code and stdout of a call. `{tmp}` stands for a folder for temporary files.
pub fn output(line: &str) -> (i32, String) {
    let args = line.split(' ').map(|arg| arg.replace("{tmp}", env!("CARGO_TARGET_TMPDIR")));
    let binary = std::env::var_os("NETSPLIT_RECORD").unwrap_or_else(|| env!("CARGO_BIN_EXE_netsplit").into());
    let output = Command::new(binary).args(args).current_dir(folder()).output().unwrap();
    (output.status.code().unwrap(), String::from_utf8(output.stdout).unwrap())
}

/// The exit code, and each line of the output that is a JSON object or list.
pub fn call(line: &str) -> (i32, Vec<Value>) {
    let (code, text) = output(line);
    let lines = text.lines().filter(|line| line.starts_with(['{', '[']));
    (code, lines.filter_map(|line| serde_json::from_str(line).ok()).collect())
}

/// The saved run that exposes a variant's bug, relative to `folder()`.
fn bug_run(lab: &str, variant: &str) -> Option<String> {
    const FAMILIES: &str = "../../crates/families";
    let module = lab.replace('-', "_");
    std::fs::read_dir(folder().join(FAMILIES))
        .unwrap()
        .map(|family| {
            format!("{FAMILIES}/{}/src/{module}/bugs/{variant}.json", family.unwrap().file_name().to_string_lossy())
        })
        .find(|path| folder().join(path).is_file())
}

/// Appends a link for each variant that has none at its lab's current revision.
fn record_links() {
    let mut links = read_links();
    let is_current = |link: &str| session::link::decode(catalog::catalog(), link).unwrap().is_current();
    for entry in items(&call("list --json").1[0]) {
        let lab = id(entry);
        for variant in items(&entry["variants"]).map(id) {
            if links
                .iter()
                .any(|[its_lab, its_variant, link]| its_lab == lab && its_variant == variant && is_current(link))
            {
                continue;
            }
            let line = match bug_run(lab, variant) {
                Some(path) => format!("replay {path} --json"),
                None => format!("run {lab} --variant {variant} --for 2s --json"),
            };
            links.push([lab, variant, id(&call(&line).1[0]["run"])].map(str::to_owned));
        }
    }
    let text: String = links.iter().map(|fields| fields.join(" ") + "\n").collect();
    std::fs::write(folder().join("links.txt"), text).unwrap();
}

/// The released links, each with its lab and variant.
pub fn links() -> Vec<[String; 3]> {
    static RECORD: Once = Once::new();
    if is_recording() {
        RECORD.call_once(record_links);
    }
    read_links()
}

fn read_links() -> Vec<[String; 3]> {
    let text = std::fs::read_to_string(folder().join("links.txt")).unwrap();
    text.lines().map(|line| line.split(' ').map(str::to_owned).collect::<Vec<_>>().try_into().unwrap()).collect()
}

pub fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

pub fn id(item: &Value) -> &str {
    item.as_str().or_else(|| item["id"].as_str()).unwrap()
}

/// A link of an earlier revision of its lab opens with a remark; any other ends as recorded, without one.
#[test]
fn the_link_of_each_variant_opens_and_replays() {
    let links = links();
    assert!(links.len() >= 849);
    for [lab, variant, link] in links {
        let run =
            session::link::decode(catalog::catalog(), &link).unwrap_or_else(|error| panic!("{lab} {variant}: {error}"));
        assert_eq!((run.entry.info.id, run.variant.id), (lab.as_str(), variant.as_str()));
        let ended = run.open().unwrap().check_end();
        if run.revision == run.entry.info.revision {
            assert_eq!((ended, run.remarks()), (Ok(()), Vec::new()), "{lab} {variant}");
        } else {
            assert!(run.revision < run.entry.info.revision && run.remarks().len() == 1, "{lab} {variant}");
        }
    }
}

#[test]
fn a_tour_of_each_format_plays_to_its_end() {
    for tour in ["format-1", "format-2", "format-2-weak-store", "format-4", "format-5"] {
        assert_eq!(call(&format!("tour tours/{tour}.toml --check")).0, 0, "{tour}");
    }
}

fn assert_tours_play(subfolder: &str, tours_min: usize) {
    let tours: Vec<_> = std::fs::read_dir(folder().join(subfolder)).unwrap().collect();
    assert!(tours.len() >= tours_min);

    for tour in tours {
        let name = tour.unwrap().file_name().into_string().unwrap();
        assert_eq!(call(&format!("tour {subfolder}/{name} --check")).0, 0, "{name}");
    }
}

#[test]
fn the_released_raft_ring_and_clock_tours_play_to_their_ends() {
    assert_tours_play("tours/format-3", 18);
}

#[test]
fn the_released_explainers_play_to_their_ends() {
    assert_tours_play("tours/format-6", 10);
}

#[test]
fn the_released_tours_of_format_7_play_to_their_ends() {
    assert_tours_play("tours/format-7", 14);
}
