//! `cargo xtask test`: chooses the suites and their order. docs/TESTING.md describes them.

mod cargo;
mod native;
mod page;
mod report;
mod timing;

use std::thread;

use crate::build::{self, BuildProfile};
use crate::setup::{self, Needs, Tools, system};
use native::Expectations;
use report::Report;

const SUITES: &str = "full, fast, sim, page, unsplit, trunk, recipes, template and lab ID";

/// Runs what was asked for. False if anything failed; the report has said so then, and its counts are the last line.
pub fn command(args: &[String]) -> Result<bool, String> {
    let (consent, args): (Vec<&str>, Vec<&str>) = args.iter().map(String::as_str).partition(|arg| *arg == system::FLAG);
    if !consent.is_empty() {
        system::allow();
    }
    // These suites start no other tools.
    if matches!(args[..], ["fast" | "sim" | "recipes" | "template"] | ["lab", _, ..]) {
        crate::sandbox::build()?;
    }
    let mut report = Report::default();
    match args[..] {
        [] => core(&mut report)?,
        ["full"] => full(&mut report)?,
        ["fast"] => {
            native::lints(&mut report);
            native::short_tests(&mut report);
        }
        ["sim"] => native::sim(&mut report),
        ["recipes"] => {
            if native::cli(&mut report) {
                native::sweep_recipes(&mut report);
            }
        }
        ["lab", id] => native::lab(&mut report, id, Expectations::Check)?,
        ["lab", id, "--update"] => native::lab(&mut report, id, Expectations::Update)?,
        ["template"] => native::template(&mut report)?,
        ["lab"] => return Err("`test lab` takes the identifier of a lab".into()),
        ["page"] => {
            Tools::start(Needs::TESTS)?.wait()?;
            page::script_checks(&mut report);
            let built = report.act("page build", || build::page(BuildProfile::Publish));
            page::wasm_lints(&mut report);
            if built && native::cli(&mut report) {
                page::published(&mut report);
            }
        }
        ["unsplit"] => {
            Tools::start(Needs::TESTS)?.wait()?;
            page::unsplit(&mut report);
        }
        ["trunk"] => {
            Tools::start(Needs::PAGE)?.wait()?;
            page::trunk(&mut report);
        }
        [other] => return Err(format!("there is no test suite `{other}`; there are {SUITES}")),
        [_, other, ..] => return Err(format!("`test` takes one suite, and got `{other}` as well")),
    }
    report.print();
    Ok(report.failed() == 0)
}

/// Lints, the short native tests and the core journeys. The page builds meanwhile, which keeps all cores busy.
fn core(report: &mut Report) -> Result<(), String> {
    let profile = if build::is_current(BuildProfile::Publish)? { BuildProfile::Publish } else { BuildProfile::Draft };
    let tools = Tools::start(Needs::draft().with_browser())?;
    let page_build = in_background(tools, profile);
    page::script_checks(report);
    native::lints(report);
    if native::build(report) {
        native::short_tests(report);
    }
    if report.act("page build", page_build) {
        page::core_journeys(report);
    }
    Ok(())
}

/// Everything that `core` leaves out. Long stretches of the page's build use one core, so it starts first, and the downloads
/// and native suites take the CPU time that it leaves.
fn full(report: &mut Report) -> Result<(), String> {
    let page_build = in_background(Tools::start(Needs::PAGE)?, BuildProfile::Publish);
    report.act("setup", page::install_test_tools);
    let has_cli = native::build(report);
    // The recipes are for a POSIX shell.
    if has_cli && cfg!(unix) {
        native::sweep_recipes(report);
    }
    if has_cli {
        native::long_tests(report);
    }
    native::api_docs(report);
    page::wasm_lints(report);
    if report.act("page build", page_build) && has_cli {
        page::published(report);
    }
    if setup::on_path(&["trunk"]).is_some() {
        page::trunk(report);
    }
    // Last, because it changes the catalog for a moment.
    native::template(report)
}

/// Starts to build the page, and returns a function that waits for the result.
fn in_background(tools: Tools, profile: BuildProfile) -> impl FnOnce() -> Result<(), String> {
    let builder = thread::spawn(move || {
        // Compiling needs no tools, so they are built at the same time.
        build::prepare(profile)?;
        tools.wait()?;
        build::page(profile)
    });
    || builder.join().unwrap_or_else(|_| Err("the page's build ended unexpectedly".into()))
}
