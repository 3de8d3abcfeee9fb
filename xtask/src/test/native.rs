//! The suites that need no browser: lints, Rust tests, API docs and the sweep recipes.

use std::process::Command;

use super::report::{Report, count_cargo};
use crate::{parity, proc, recipes, systems};

/// All but the page's own crate, which takes its framework along and is tested in a browser. What can be computed without
/// one is elsewhere.
const NATIVE: [&str; 3] = ["--workspace", "--exclude", "netsplit-app"];

/// The crates whose tests run many steps, besides the families.
const ENGINE: [&str; 5] = ["sim", "check", "testkit", "algorithms", "catalog"];

/// The tests of the crate `catalog` that look at one lab, when they are told which.
const OF_ONE_LAB: [&str; 10] = [
    "systems::no_system_lacks_anything",
    "cases::every_",
    "fixtures::",
    "sweeps::correct_survives",
    "sweeps::each_bug",
    "search::every_",
    "tours::the_shelf",
    "tours::each_tour_comes_true",
    "lenses::each_lab_opens",
    "parameters::each_live",
];

/// Name filters for the tests that take longest. Plain `test` skips them, and `test full` runs exactly these.
const LONG: &[&str] = &[
    "sweeps::correct_survives_and",
    "sweeps::correct_survives_with",
    "sweeps::a_hit_is_a_run",
    "search::every_",
    "ten_clients_",
    "the_incremental_checker_agrees",
    "shards_add_up_to_one_run",
    "strip::the_strip_is_what_a_replay_shows",
    "gossip::paper::",
];

pub fn lints(report: &mut Report) {
    report.step("format", proc::cargo(&["fmt", "--all", "--check"]));
    let clippy = [&["clippy", "--locked", "--all-targets"], &NATIVE[..], &["--", "-D", "warnings"]].concat();
    report.step("lints", proc::cargo(&clippy));
}

pub fn build(report: &mut Report) -> bool {
    report.step("native build", tests(&["--no-run"]))
}

pub fn short_tests(report: &mut Report) {
    let mut short = tests(&["--"]);
    short.args(LONG.iter().flat_map(|filter| ["--skip", filter]));
    report.suite("native tests", Ok(short), count_cargo);
}

pub fn long_tests(report: &mut Report) {
    let mut long = tests(&["--tests", "--"]);
    long.args(LONG);
    report.suite("long tests", Ok(long), count_cargo);
}

fn tests(args: &[&str]) -> Command {
    proc::cargo(&[&["test", "--locked", "--no-fail-fast"], &NATIVE[..], args].concat())
}

pub fn api_docs(report: &mut Report) {
    let mut doc = proc::cargo(&["doc", "--locked", "--no-deps", "-p", "netsplit-sim", "-p", "netsplit-check"]);
    doc.env("RUSTDOCFLAGS", "-D warnings");
    report.step("docs", doc);
}

/// Builds the command line alone, for the suites that compare against it.
pub fn cli(report: &mut Report) -> bool {
    report.step("cli build", parity::native())
}

pub fn sweep_recipes(report: &mut Report) {
    for tool in &recipes::TOOLS {
        report.act(tool.name, || tool.test());
    }
}

/// The simulator, the families and what all labs have in common, without the commands.
pub fn sim(report: &mut Report) {
    let tests = systems::families(&systems::home()).map(|families| {
        let mut tests = proc::cargo(&["test", "--locked", "--no-fail-fast"]);
        for package in ENGINE.iter().map(ToString::to_string).chain(families) {
            tests.arg("-p").arg(format!("netsplit-{package}"));
        }
        tests
    });
    report.suite("sim", tests, count_cargo);
}

/// One lab's own tests, those of its family's shared code, and its part of the tests of all labs, with fewer seeds.
pub fn lab(report: &mut Report, id: &str) -> Result<(), String> {
    let all = systems::all()?;
    let system = all.iter().find(|system| system.id == id).ok_or_else(|| {
        let known = all.iter().map(|system| system.id.as_str()).collect::<Vec<_>>().join(", ");
        format!("there is no lab `{id}`; there are {known}")
    })?;
    let family = system.family().file_name().unwrap_or_default().to_string_lossy();
    let package = format!("netsplit-{family}");
    let test = |what: &[&str]| proc::cargo(&[&["test", "-p", &package, "-p", "netsplit-catalog"], what].concat());
    // Both at once, so that they compile side by side.
    if !report.step("build", test(&["--lib", "--test", "it", "--no-run"])) {
        return Ok(());
    }
    let mut own = test(&["--lib", "--"]);
    let others = all.iter().filter(|other| other.family() == system.family() && !id.ends_with(&other.id));
    for other in others {
        own.arg("--skip").arg(other.id.replace('-', "_") + "::");
    }
    report.suite("family", Ok(own), count_cargo);
    let mut tests = test(&["--test", "it", "--"]);
    tests.args(OF_ONE_LAB).env("NETSPLIT_LAB", id);
    report.suite("lab", Ok(tests), count_cargo);
    Ok(())
}
