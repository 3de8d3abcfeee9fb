//! The released interface keeps working: ids, trace names, exit codes, JSON shapes, links and tours. Additions pass.
//!
//! To record `names.json` and `cli.json` of `fixtures/released`, set `NETSPLIT_RECORD` to the path of the released binary.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::process::Command;

use serde_json::Value;

/// Facts about the interface, by lab or by call.
type Facts = BTreeMap<String, BTreeSet<String>>;

const CALLS: &[&str] = &[
    "list --json",
    "run raft-log --seed 3 --variant correct --set nodes=3 --commands inputs/commands.json --for 1s --json",
    "run raft-election --for 1s --explain --digests 50 --json",
    "run inputs/run.json --json",
    "replay inputs/run.json --json",
    "trace raft-log --commands inputs/commands.json --for 1s --format jsonl",
    "trace paxos --for 100ms --format shiviz",
    "trace paxos --for 100ms --format mermaid",
    "render paxos --at 100ms --theme dark",
    "render raft-log --at 1s --lens log --json",
    "explore raft-election --seeds 0..4 --shard 1/2 --keep-going --json",
    "explore raft-election --variant fixed-timeout --seeds 0..200 --shrink --json",
    "explore raft-election --variant fixed-timeout --guided --seed 1 --steps 1000000 --json",
    "explore paxos --exhaustive --depth 3 --states 100 --json",
    "tour cut-the-leader-off --check --link --text",
    "tour --schema",
    r#"compare-clocks {"A":1} {"A":2}"#,
    "import inputs/shiviz.log --lenient --json",
    "check-history inputs/history.jsonl --model register --format jsonl --init 0 --states 1000 --json",
    "sweep raft-election --metric first-leader-ms --seeds 0..5 --for 1s --json",
    "sweep --merge inputs/shard.json --json",
    "diff raft-election raft-election --set pre-vote=on --for 1s --json",
    "ring --algorithm ring --hash sha1 --vnodes 8 --node a --node b:2 --node c --remove c --replicas 2 --key k --json",
    "ring --node a --node b --keys-prefix k --count 100 --json",
    "ring --algorithm jump --buckets 5 --key-u64 7 --json",
    "run no-such-lab",
    "--help",
    "--version",
];

/// The fields of a trace whose values are names.
const TRACE_NAMES: [&str; 7] = ["what", "note", "timer", "cell", "write", "kind", "why"];

fn folder() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../../fixtures/released")
}

/// The exit code, and each line of the output that is a JSON object or list.
fn call(line: &str) -> (i32, Vec<Value>) {
    let binary = std::env::var_os("NETSPLIT_RECORD").unwrap_or_else(|| env!("CARGO_BIN_EXE_netsplit").into());
    let output = Command::new(binary).args(line.split(' ')).current_dir(folder()).output().unwrap();
    let text = String::from_utf8(output.stdout).unwrap();
    let lines = text.lines().filter(|line| line.starts_with(['{', '[']));
    (output.status.code().unwrap(), lines.filter_map(|line| serde_json::from_str(line).ok()).collect())
}

/// Calls `visit` with the path and value of every leaf. Items of a list share a path.
fn leaves(path: &str, value: &Value, visit: &mut impl FnMut(&str, &Value)) {
    match value {
        Value::Array(items) => items.iter().for_each(|item| leaves(&format!("{path}[]"), item, visit)),
        Value::Object(fields) => fields.iter().for_each(|(key, field)| leaves(&format!("{path}.{key}"), field, visit)),
        leaf => visit(path, leaf),
    }
}

fn assert_kept(file: &str, now: &Facts) {
    let path = folder().join(file);
    if std::env::var_os("NETSPLIT_RECORD").is_some() {
        std::fs::write(&path, serde_json::to_string_pretty(now).unwrap() + "\n").unwrap();
    }
    let released: Facts = serde_json::from_str(&std::fs::read_to_string(path).unwrap()).unwrap();
    assert!(released.len() >= CALLS.len(), "{file} is incomplete");
    let mut missing = Vec::new();
    for (group, facts) in &released {
        let lost = facts.iter().filter(|fact| !now.get(group).is_some_and(|kept| kept.contains(*fact)));
        missing.extend(lost.map(|fact| format!("{group}: {fact}")));
    }
    assert!(missing.is_empty(), "released, and missing now:\n{}\n", missing.join("\n"));
}

/// The released links, each with its lab and variant.
fn links() -> Vec<[String; 3]> {
    let text = std::fs::read_to_string(folder().join("links.txt")).unwrap();
    text.lines().map(|line| line.split(' ').map(str::to_owned).collect::<Vec<_>>().try_into().unwrap()).collect()
}

fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

fn id(item: &Value) -> &str {
    item.as_str().or_else(|| item["id"].as_str()).unwrap()
}

fn names_of(lab: &Value) -> BTreeSet<String> {
    let mut names = BTreeSet::new();
    for list in ["aliases", "variants", "ops", "metrics", "lenses", "tours"] {
        names.extend(items(&lab[list]).map(|item| format!("{list} {}", id(item))));
    }
    for param in items(&lab["params"]) {
        let text = |field: &str| param[field].to_string().replace('"', "");
        let key = text("key");
        names.insert(format!("setting {key}: {} by default, {} to {}", text("default"), text("min"), text("max")));
        if param["live"] == true {
            names.insert(format!("setting {key}: live"));
        }
    }
    let run = call(&format!("run {} --for 1s --json", id(lab))).1.remove(0);
    names.extend(items(&run["verdicts"]).map(|verdict| format!("property {}", id(&verdict["property"]))));
    for node in items(&run["state"]["nodes"]) {
        names.insert(format!("node {}", id(node)));
        names.extend(node["detail"].as_object().into_iter().flatten().map(|(field, _)| format!("detail {field}")));
    }
    for [_, _, link] in links().iter().filter(|[of, ..]| of == id(lab)) {
        for step in call(&format!("trace {link} --for 2s --format jsonl")).1 {
            leaves("", &step, &mut |path, value| {
                if let Some(field) = path.rsplit('.').next().filter(|field| TRACE_NAMES.contains(field))
                    && value.is_string()
                {
                    names.insert(format!("trace {field} {}", id(value)));
                }
            });
        }
    }
    names
}

#[test]
fn ids_defaults_and_trace_names_are_kept() {
    let labs = call("list --json").1.remove(0);
    assert_kept("names.json", &items(&labs).map(|lab| (id(lab).to_owned(), names_of(lab))).collect());
}

#[test]
fn exit_codes_and_json_shapes_are_kept() {
    let shape = |line: &str| {
        let (code, values) = call(line);
        let mut shape = BTreeSet::from([format!("exit code {code}")]);
        for value in values {
            leaves("", &value, &mut |path, leaf| {
                // The properties that a sweep happens to see depend on its fault plans.
                let path = if path.starts_with(".sometimes.") { ".sometimes.PROPERTY" } else { path };
                shape.insert(match leaf {
                    Value::Bool(_) => format!("{path}: boolean"),
                    Value::Number(_) => format!("{path}: number"),
                    Value::String(_) => format!("{path}: string"),
                    _ => path.to_owned(),
                });
                // A field that was null may get a value, but must stay.
                shape.insert(path.to_owned());
            });
        }
        shape
    };
    assert_kept("cli.json", &CALLS.iter().map(|&line| (line.to_owned(), shape(line))).collect());
}

/// A link of an earlier revision of its lab opens with a remark; any other ends with its recorded digest.
#[test]
fn the_link_of_each_variant_opens_and_replays() {
    let links = links();
    assert!(links.len() >= 175);
    for [lab, variant, link] in links {
        let run =
            session::link::decode(catalog::catalog(), &link).unwrap_or_else(|error| panic!("{lab} {variant}: {error}"));
        assert_eq!((run.entry.info.id, run.variant.id), (lab.as_str(), variant.as_str()));
        let ended = run.open().unwrap().check_end();
        if run.is_current() {
            assert_eq!(ended, Ok(()), "{lab} {variant}");
        } else {
            assert!(run.revision < run.entry.info.revision && run.remarks().len() == 1, "{lab} {variant}");
        }
    }
}

#[test]
fn a_tour_of_each_format_plays_to_its_end() {
    for tour in ["format-1", "format-2", "format-2-weak-store"] {
        assert_eq!(call(&format!("tour tours/{tour}.toml --check")).0, 0, "{tour}");
    }
}
