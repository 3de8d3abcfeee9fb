//! The suites that need no browser: lints, Rust tests, API docs and the sweep recipes.

use std::process::Command;

use super::cargo::{self, EditedFamily, NATIVE};
use super::report::{Report, count_cargo};
use crate::systems::{self, System};
use crate::{parity, proc, recipes, sandbox};

/// The crates whose tests run many steps, besides the families.
const ENGINE: [&str; 5] = ["sim", "check", "testkit", "algorithms", "catalog"];

/// The tests of the crate `catalog` that look at one lab, when they are told which.
const OF_ONE_LAB: [&str; 15] = [
    "challenges::every_",
    "systems::no_system_lacks_anything",
    "cases::every_",
    "explainers::",
    "fixtures::",
    "layout::",
    "sweeps::correct_survives",
    "sweeps::each_bug",
    "search::every_",
    "tours::the_shelf",
    "tours::each_tour_comes_true",
    "lenses::each_lab_opens",
    "parameters::each_live",
    "refusals::",
    "sweep_coverage::every_",
];

/// Name filters for the catalog's slow per-lab tests. They run with each selected lab.
const SLOW_PER_LAB: &[&str] = &[
    "layout::every_tour_step_starts_and_ends",
    "memory_levels_off_in_a_long_run",
    "search::every_",
    "status::the_status_agrees_with_a_count",
    "sweeps::a_seed_plays_the_same",
    "sweeps::correct_survives",
    "sweeps::each_bug",
    "sweeps::whatever_a_sweep_plans",
];

/// Name filters for the slow tests that repeat a check over all labs, tours or scenarios. They are the part `catalog`.
const SLOW_CATALOG: &[&str] = &[
    "animation::agreement::every_",
    "chaos::no_lab_panics_or_hangs",
    "custom_names::no_lab_shows",
    "goals::each_goal_comes_true",
    "labs::answers::every_random_move",
    "labs::caption::random_faults",
    "labs::flaws::exactly_the_settings",
    "labs::long_play::every_lab",
    "labs::long_play::readers_who",
    "labs::purposes::no_move_ends",
    "manual::interface::ids_defaults",
    "pictures::each_lab_has",
    "quoted_numbers::every_number_in_an_explainer",
    "quoted_numbers::tour_steps_quote_the_stage",
    "refusals::a_caption_says_that_a_crashed_node",
    "refusals::every_operation_shows_a_refusal",
    "released::outcomes::every_",
    "released::scenarios::the_run_of_every_",
    "reveal::every_lab_can_hide",
    "scenarios::annotations::a_line_that_only_draws",
    "scenarios::annotations::the_starter_story_of_every_lab",
    "scenarios::claims::",
    "scenarios::editor::every_lab_has_a_starter",
    "scenarios::editor::in_every_lab_a_move",
    "scenarios::name_collisions::no_",
    "scenarios::name_collisions::nodes_may_have",
    "scenarios::own_names::no_starter_story",
    "scenarios::properties::",
    "scenarios::replies::a_crashed_node_refuses_every_operation",
    "scenarios::sequence_rules::generated_stories",
    "scenarios::still_rules::a_clock_exercise",
    "scenarios::still_rules::the_stills_of_generated",
    "scenarios::stories::every_lab_takes_the_common_lines",
    "scenarios::text::a_damaged_scenario",
    "scenarios::text::indentation_bullets",
    "scenarios::truthful::no_starter_story",
    "scenarios::wording::every_word_of_every_starter_story",
    "service::under_any_single_fault",
    "tours::a_step_goes_on_where",
];

/// The families whose unit tests for Raft, the hash ring and the clocks are in the quick tier, and name filters for those tests.
const CORE_FAMILIES: [&str; 3] = ["consensus", "partitioning", "time"];
const CORE_TESTS: [&str; 3] = ["raft", "hash_ring::", "clocks::"];

/// Name filters for the other slow tests. They are the feature `engine`.
const SLOW_ENGINE: &[&str] = &[
    "sweeps::a_hit_is_a_run",
    "ten_clients_",
    "the_incremental_checker_agrees",
    "shards_add_up_to_one_run",
    "strip::the_strip_is_what_a_replay_shows",
];

pub fn lints(report: &mut Report) {
    report.step("format", proc::cargo(&["fmt", "--all", "--check"]));
    let clippy = [&["clippy", "--locked", "--all-targets"], &NATIVE[..], &["--", "-D", "warnings"]].concat();
    report.step("lints", proc::cargo(&clippy));
}

pub fn api_docs(report: &mut Report) {
    let mut doc = proc::cargo(&["doc", "--locked", "--no-deps", "-p", "netsplit-sim", "-p", "netsplit-check"]);
    doc.env("RUSTDOCFLAGS", "-D warnings");
    report.step("docs", doc);
}

pub fn build(report: &mut Report) -> bool {
    report.act("native build", || proc::show(cargo::shared(&["--no-run"])?, "compiling the tests"))
}

pub fn short_tests(report: &mut Report) {
    let skips = SLOW_PER_LAB.iter().chain(SLOW_CATALOG).chain(SLOW_ENGINE).flat_map(|filter| ["--skip", filter]);
    let args: Vec<&str> = ["--"].into_iter().chain(skips).collect();
    report.suite("native tests", cargo::shared(&args), count_cargo);
}

/// The unit tests of Raft, the hash ring and the three clock labs.
pub fn core_lab_tests(report: &mut Report) {
    let mut tests = cargo::families(&CORE_FAMILIES, &["--"]);
    tests.args(CORE_TESTS);
    report.suite("core labs", Ok(tests), count_cargo);
}

pub fn slow_catalog_tests(report: &mut Report) {
    report.suite("catalog", cargo::shared(&[&["--tests", "--"], SLOW_CATALOG].concat()), count_cargo);
}

/// The standard command must pass without anything that xtask makes, so this hides the script interpreter.
pub fn plain_tests(report: &mut Report) {
    let mut tests = proc::cargo(&["test", "--locked"]);
    tests.env("NETSPLIT_SANDBOX", "missing");
    report.suite("plain", Ok(tests), count_cargo);
}

pub fn slow_engine_tests(report: &mut Report) {
    report.suite("engine", cargo::shared(&[&["--tests", "--"], SLOW_ENGINE].concat()), count_cargo);
}

/// The slow per-lab tests of these labs, and all tests of their families.
pub fn slow_lab_tests(report: &mut Report, labs: &[System]) {
    let mut families: Vec<String> = labs.iter().map(System::family_name).collect();
    families.dedup();
    report.suite("family tests", Ok(cargo::families(&families, &[])), count_cargo);
    report.step("family docs", cargo::crates(&families, &["--doc"]));
    report.suite("lab sweeps", Ok(lab_sweeps(labs)), count_cargo);
}

fn lab_sweeps(labs: &[System]) -> Command {
    let mut sweeps = cargo::catalog(&["--test", "soak"]);
    sweeps.arg("--").args(SLOW_PER_LAB).env("NETSPLIT_LAB", systems::id_list(labs));
    sweeps
}

/// Builds the command line alone, for the suites that compare against it.
pub fn cli(report: &mut Report) -> bool {
    report.step("cli build", parity::native())
}

pub fn sweep_recipes(report: &mut Report) {
    if !cfg!(unix) {
        return report.not_run("recipes", "they need a POSIX shell");
    }
    if !cli(report) {
        return;
    }
    for tool in &recipes::TOOLS {
        report.act(tool.name, || tool.test());
    }
}

/// The simulator, the families and what all labs have in common, without the commands.
pub fn sim(report: &mut Report) -> Result<(), String> {
    sandbox::build()?;
    report.suite("sim", Ok(cargo::crates(&ENGINE, &[])), count_cargo);
    report.suite("family tests", Ok(cargo::families(&systems::families(&systems::home())?, &[])), count_cargo);
    Ok(())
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
    let all = systems::all()?;
    let system = all.iter().find(|system| system.id == id).ok_or_else(|| {
        let known = all.iter().map(|system| system.id.as_str()).collect::<Vec<_>>().join(", ");
        format!("unknown lab `{id}`; expected one of {known}")
    })?;
    let family = system.family_name();
    let edited = EditedFamily(&family);
    sandbox::build()?;
    if !report.act("build", || proc::show(edited.build(), "compiling the tests")) {
        return Ok(());
    }
    let mut own = edited.unit_tests(&["--"]);
    let others = all.iter().filter(|other| other.family() == system.family() && !id.ends_with(&other.id));
    for other in others {
        own.arg("--skip").arg(other.id.replace('-', "_") + "::");
    }
    if expectations == Expectations::Update {
        let mut record = edited.catalog_tests(&["--", "fixtures::"]);
        record.env("NETSPLIT_LAB", id).env("UPDATE_EXPECT", "1");
        report.suite("record", Ok(record), count_cargo);
        own.env("UPDATE_EXPECT", "1");
    }
    report.suite("family", Ok(own), count_cargo);
    let mut tests = edited.catalog_tests(&["--"]);
    tests.args(OF_ONE_LAB).env("NETSPLIT_LAB", id).env("NETSPLIT_FEWER_SEEDS", "1");
    report.suite("lab", Ok(tests), count_cargo);
    Ok(())
}

/// Generates a lab and tests it, as the first commands of docs/WRITING-A-LAB.md do.
pub fn template(report: &mut Report) {
    // The family is a small one, because it is compiled again.
    const ID: &str = "template-check";
    let result = crate::lab::with_generated("storage", ID, || lab(report, ID, Expectations::Update));
    report.act("template", || result);
}
