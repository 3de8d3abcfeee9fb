//! The suites that need no browser: lints, Rust tests, API docs and the sweep recipes.

use super::cargo::{self, NATIVE};
use super::report::{Report, count_cargo};
use crate::{parity, proc, recipes, systems};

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
    report.act("native build", || proc::show(cargo::workspace(&["--no-run"])?, "compiling the tests"))
        && report.act("family build", || proc::show(cargo::families(&["--no-run"])?, "compiling the families' tests"))
}

pub fn short_tests(report: &mut Report) {
    let args: Vec<&str> = ["--"].into_iter().chain(LONG.iter().flat_map(|filter| ["--skip", filter])).collect();
    report.suite("native tests", cargo::workspace(&args), count_cargo);
    report.suite("family tests", cargo::families(&[]), count_cargo);
}

/// Runs at low priority, as does [`api_docs`], because the page builds at the same time.
pub fn long_tests(report: &mut Report) {
    let long = cargo::workspace(&[&["--tests", "--"], LONG].concat());
    report.suite("long tests", long.map(proc::at_low_priority), count_cargo);
}

pub fn api_docs(report: &mut Report) {
    let mut doc = proc::cargo(&["doc", "--locked", "--no-deps", "-p", "netsplit-sim", "-p", "netsplit-check"]);
    doc.env("RUSTDOCFLAGS", "-D warnings");
    report.step("docs", proc::at_low_priority(doc));
    report.act("family docs", || proc::show(proc::at_low_priority(cargo::family_docs()?), "the families' doc tests"));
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
    report.suite("sim", Ok(cargo::crates(&ENGINE)), count_cargo);
    report.suite("family tests", cargo::families(&[]), count_cargo);
}

/// What to do with a lab's recorded runs, scripts and README.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Expectations {
    Check,
    /// Record them anew before testing.
    Update,
}

/// One lab's own tests, those of its family's shared code, and its part of the tests of all labs, with fewer seeds.
pub fn lab(report: &mut Report, id: &str, expectations: Expectations) -> Result<(), String> {
    lab_with(report, id, expectations, &[])
}

/// [`lab`], with more cargo options for the catalog's tests.
fn lab_with(report: &mut Report, id: &str, expectations: Expectations, options: &[&str]) -> Result<(), String> {
    let catalog = |args: &[&str]| cargo::catalog(&[options, args].concat());
    let all = systems::all()?;
    let system = all.iter().find(|system| system.id == id).ok_or_else(|| {
        let known = all.iter().map(|system| system.id.as_str()).collect::<Vec<_>>().join(", ");
        format!("there is no lab `{id}`; there are {known}")
    })?;
    let family = system.family().file_name().unwrap_or_default().to_string_lossy();
    let mut builds = cargo::family_and_catalog_builds(&family, options).into_iter();
    if !report.act("build", || builds.try_for_each(|build| proc::show(build, "compiling the tests"))) {
        return Ok(());
    }
    let mut own = cargo::family(&family, &["--"]);
    let others = all.iter().filter(|other| other.family() == system.family() && !id.ends_with(&other.id));
    for other in others {
        own.arg("--skip").arg(other.id.replace('-', "_") + "::");
    }
    if expectations == Expectations::Update {
        let mut record = catalog(&["--", "fixtures::"]);
        record.env("NETSPLIT_LAB", id).env("UPDATE_EXPECT", "1");
        report.suite("record", Ok(record), count_cargo);
        own.env("UPDATE_EXPECT", "1");
    }
    report.suite("family", Ok(own), count_cargo);
    let mut tests = catalog(&["--"]);
    tests.args(OF_ONE_LAB).env("NETSPLIT_LAB", id);
    report.suite("lab", Ok(tests), count_cargo);
    Ok(())
}

/// Generates a lab and tests it, as the first commands of docs/WRITING-A-LAB.md do.
pub fn template(report: &mut Report) -> Result<(), String> {
    // e2e/systems.mjs knows this id. The family is a small one, because it is compiled again.
    const ID: &str = "template-check";
    // The catalog and its tests are compiled twice, to run one small lab.
    let unoptimized = ["storage", "catalog"].map(cargo::unoptimized);
    let options: Vec<&str> = unoptimized.iter().map(String::as_str).collect();
    crate::lab::with_generated("storage", ID, || lab_with(report, ID, Expectations::Update, &options))
}
