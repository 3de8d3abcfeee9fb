//! The checks that every family runs on its own labs: recorded runs replay, and buttons give valid commands.

use std::path::Path;

use lab::cmd::Resolver;
use lab::commands::cast::Cast;
use lab::commands::{ADDED_MAX, write_stamped};
use lab::{Entry, InputError, VariantKind};
use serde_json::Value;
use session::{Run, Session};
use sim::{NodeId, Stamped};

use crate::case::Case;
use crate::files::{json_files, read_json, read_run, read_text};

/// How long the runs in `parity/` play before their digest is taken, in µs.
pub const PARITY_HORIZON_US: u64 = 10_000_000;

/// Checks each lab with [`lab_problems`]. The files of the lab `hash-ring` are in the package's `src/hash_ring`.
///
/// # Panics
///
/// With a list of all problems, if there are any.
#[track_caller]
pub fn check_family(entries: &[&'static Entry]) {
    let mut problems = Vec::new();
    for entry in entries {
        problems.extend(lab_problems(entry, &Path::new("src").join(entry.info.id.replace('-', "_"))));
    }
    assert!(problems.is_empty(), "\n{}\n", problems.join("\n"));
}

/// Replays the runs in a lab's `parity/`, `bugs/` and `cases/` against their recorded digests and verdicts, and validates
/// the commands of its buttons. Returns one line for each problem.
#[must_use]
pub fn lab_problems(entry: &'static Entry, folder: &Path) -> Vec<String> {
    let mut problems = command_problems(entry);
    let mut report = |path: &Path, result: Result<(), String>| {
        if let Err(problem) = result {
            problems.push(format!("{}: {problem}", path.display()));
        }
    };
    let parity = folder.join("parity");
    report(&parity, check_parity(entry, &parity));
    for variant in entry.info.variants.iter().filter(|variant| variant.kind == VariantKind::Bug) {
        let path = folder.join("bugs").join(format!("{}.json", variant.id));
        report(&path, check_bug(entry, &path, &folder.join("expect.json")));
    }
    for path in json_files(&folder.join("cases")) {
        report(&path, check_case(entry, &path));
    }
    problems
}

fn open(entry: &'static Entry, path: &Path) -> Result<Session, String> {
    read_run(entry, &read_json(path)?).and_then(|run| run.open()).map_err(|error| error.to_string())
}

fn check_parity(entry: &'static Entry, folder: &Path) -> Result<(), String> {
    let golden = read_text(&folder.join("golden.txt"))?;
    let mut replayed = String::new();
    for path in json_files(folder) {
        let mut session = open(entry, &path)?;
        session.seek(PARITY_HORIZON_US);
        let name = path.file_stem().unwrap_or_default().display();
        replayed += &format!("{name} {} {}\n", session.step_count(), session.digest());
    }
    if replayed == golden { Ok(()) } else { Err(format!("golden.txt has\n{golden}but the runs give\n{replayed}")) }
}

/// A bug's run ends as recorded, and its last step violates exactly the property that `expect.json` names.
fn check_bug(entry: &'static Entry, path: &Path, expectations: &Path) -> Result<(), String> {
    let violated = |session: &Session| -> Vec<&str> {
        let verdicts = session.verdicts().into_iter();
        verdicts.filter(|verdict| verdict.status == "violated").map(|verdict| verdict.property).collect()
    };
    let mut session = open(entry, path)?;
    let run = session.run_as_opened().clone();
    let end = run.end.ok_or("the run has no end")?;
    session.check_end().map_err(|divergence| divergence.what)?;
    let expectations: Value = read_json(expectations)?;
    let property = expectations["bugs"][run.variant.id]["property"].as_str().ok_or("expect.json names no property")?;
    if violated(&session) != [property] {
        return Err(format!("violates {:?}, expected {property}", violated(&session)));
    }
    session.seek_step(end.step - 1);
    if violated(&session).is_empty() { Ok(()) } else { Err("violated before its last step".to_owned()) }
}

fn check_case(entry: &'static Entry, path: &Path) -> Result<(), String> {
    let case: Case = read_json(path)?;
    let differences = case.differences(entry)?;
    if differences.is_empty() { Ok(()) } else { Err(format!("{}\n  {}", case.about, differences.join("\n  "))) }
}

/// Validates the commands of a lab's buttons like those of a user. Returns one line for each problem.
#[must_use]
pub fn command_problems(entry: &'static Entry) -> Vec<String> {
    let info = entry.info;
    let validate = |mut run: Run| {
        let names = run.names().with_added(ADDED_MAX);
        let json =
            run.commands.iter().map(|stamped| write_stamped(stamped, &names, info.schema(), Value::clone)).collect();
        run.set_commands(&json)
    };
    let initial = Run::of_entry(entry).names();
    let cast = Cast { who: Some(NodeId(0)), old: Some((NodeId(0), 1)), new: Some((NodeId(1), 2)), ..Cast::default() };
    let resolver = Resolver { params: info.params, names: &initial, cast };
    let mut results = Vec::new();
    for action in info.guide.actions.iter().chain(info.guide.hints.iter().flat_map(|hint| hint.actions)) {
        let commands: Result<Vec<Stamped<Value>>, InputError> =
            (action.commands)().into_iter().map(|command| command.at_us(0).resolve(&resolver)).collect();
        let mut run = Run::of_entry(entry);
        results.push((action.label, commands.map(|commands| run.commands = commands).and_then(|()| validate(run))));
    }
    results.into_iter().filter_map(|(what, result)| Some(format!("{}: {what}: {}", info.id, result.err()?))).collect()
}
