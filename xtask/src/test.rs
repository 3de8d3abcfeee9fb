//! `cargo xtask test`: chooses the suites and their order. docs/TESTING.md describes them.

mod cargo;
mod native;
mod page;
mod report;
mod timing;

use std::thread;
use std::time::Instant;

use crate::build::{self, BuildProfile};
use crate::bundle;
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
    let (mut report, started) = (Report::default(), Instant::now());
    match args[..] {
        [] if !build::is_current(BuildProfile::Publish)? => core(&mut report, BuildProfile::Draft)?,
        [] | ["--published"] => core(&mut report, BuildProfile::Publish)?,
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
                page::chromium(&mut report);
                page::parity_and_other_browsers(&mut report);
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
    report.print(started.elapsed());
    Ok(report.failed() == 0)
}

/// Lints, the short native tests and the core journeys. The page builds meanwhile, which keeps all cores busy.
fn core(report: &mut Report, profile: BuildProfile) -> Result<(), String> {
    let needs = if profile == BuildProfile::Draft { Needs::draft().with_browser() } else { Needs::PAGE };
    let page_build = in_background(Tools::start(needs)?, profile);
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

/// Everything that `core` leaves out. The page's build, downloads and some suites leave a core idle, so they run beside others.
fn full(report: &mut Report) -> Result<(), String> {
    let page_build = in_background(Tools::start(Needs::PAGE)?, BuildProfile::Publish);
    let has_cli = native::build(report);
    report.in_parallel(
        |report| {
            if has_cli {
                native::long_tests(report);
            }
            native::api_docs(report);
        },
        |report| {
            report.act("setup", page::install_test_tools);
            // The recipes are for a POSIX shell.
            if has_cli && cfg!(unix) {
                native::sweep_recipes(report);
            }
            page::wasm_lints(report);
        },
    );
    let has_page = report.act("page build", page_build) && has_cli;
    if has_page {
        page::chromium(report);
    }
    if setup::on_path(&["trunk"]).is_some() {
        page::trunk(report);
    }
    // The template comes last, because it changes the sources for a moment. The other browsers only read dist/.
    report.in_parallel(native::template, |report| {
        if has_page {
            page::parity_and_other_browsers(report);
        }
    })
}

/// Starts to build the page, and returns a function that waits for the result.
fn in_background(tools: Tools, profile: BuildProfile) -> impl FnOnce() -> Result<(), String> {
    bundle::share_native_build();
    let builder = thread::spawn(move || {
        // Compiling needs no tools, so they are built at the same time.
        build::prepare(profile)?;
        tools.wait()?;
        build::page(profile)
    });
    || builder.join().unwrap_or_else(|_| Err("the page's build ended unexpectedly".into()))
}
