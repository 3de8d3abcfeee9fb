//! The suites for the page: JavaScript checks, journeys in Chromium, and smoke tests in Firefox and WebKit.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use super::native;
use super::report::{Report, count_plain, count_playwright};
use crate::build::{self, BuildProfile};
use crate::setup::{self, browsers, system};
use crate::{browser, parity, paths, proc};

/// The core journeys: the page starts, Raft elects a leader, and the timeline, links and checks work.
const CORE: [&str; 3] = ["smoke.spec", "election.spec", "timeline.spec"];

/// The Playwright configuration for a page that is one wasm file.
const UNSPLIT: &str = "e2e/unsplit.config.mjs";

pub fn script_checks(report: &mut Report) {
    for (name, script) in [("lints, js", "xtask/src/check-js.mjs"), ("links", "xtask/src/check-links.mjs")] {
        let mut node = proc::command("node");
        node.arg(script);
        report.step(name, node);
    }
}

/// Installs the tools that the suites on the published page need besides Chromium. A missing browser is reported with its suite.
pub fn install_test_tools() -> Result<(), String> {
    browsers::firefox();
    browsers::has_webkit();
    setup::example_tools()
}

/// Lints the crates that have code for wasm alone; the native lints cover the others. Uses the published page's profile, so that
/// the two share their macros and build scripts.
pub fn wasm_lints(report: &mut Report) {
    let target = ["--profile", "page", "--target", "wasm32-unknown-unknown"];
    let packages = ["clippy", "--locked", "--no-deps", "-p", "netsplit-app", "-p", "netsplit-sandbox"];
    let clippy = [&packages[..], &target[..], &["--", "-D", "warnings"]].concat();
    report.step("lints, wasm", proc::at_low_priority(proc::cargo(&clippy)));
}

/// Runs the core journeys on the page in dist/, which may be a draft.
pub fn core_journeys(report: &mut Report) {
    let failed = report.failed();
    report.suite("core journeys", playwright(&paths::dist(), UNSPLIT, &CORE), count_playwright);
    let passed_on = build::dist_id().filter(|_| report.failed() == failed);
    // Without this file the journeys only run once more.
    let _ = fs::write(core_pass(), passed_on.unwrap_or_default());
}

/// The file that names the build on which the core journeys have just passed.
fn core_pass() -> PathBuf {
    paths::page_work().join("core-pass")
}

/// Whether the core journeys have passed on the build in dist/ since this was last asked.
fn take_core_pass() -> bool {
    let passed_on = fs::read_to_string(core_pass()).ok();
    fs::remove_file(core_pass()).is_ok() && passed_on == build::dist_id()
}

/// The size budgets and the journeys in Chromium, on the published page in dist/.
pub fn chromium(report: &mut Report) {
    let journeys = all_journeys("e2e/playwright.config.mjs").map(|mut node| {
        if take_core_pass() {
            node.args(["--grep-invert", &format!("(^|[ /])({})", CORE.join("|"))]);
        }
        node
    });
    // Compressing the page for the budgets uses one core.
    report.in_parallel(
        |report| report.act("page budgets", build::weigh),
        |report| report.suite("page tests", journeys, count_playwright),
    );
}

/// The remaining suites for the published page. None of them builds anything.
pub fn parity_and_other_browsers(report: &mut Report) {
    report.suite("parity", parity::compare(), count_plain);
    firefox(report);
    webkit(report);
}

/// The journeys and parity once more, on a page that is one wasm file.
pub fn unsplit(report: &mut Report) {
    if report.act("unsplit build", || build::page(BuildProfile::Unsplit)) && native::cli(report) {
        report.suite("page tests", all_journeys(UNSPLIT), count_playwright);
        report.suite("parity", parity::compare(), count_plain);
    }
}

/// Has Trunk build the page by `Trunk.toml`, with the profile of drafts, and takes the smoke journeys on it.
pub fn trunk(report: &mut Report) {
    let page = paths::page_work().join("trunk");
    let mut build = proc::command("trunk");
    build.args(["build", "--locked", "--cargo-profile", "draft", "--dist"]).arg(&page);
    if report.step("trunk build", build) {
        report.suite("trunk", playwright(&page, UNSPLIT, &["smoke.spec"]), count_playwright);
    }
}

fn all_journeys(config: &str) -> Result<Command, String> {
    let mut node = playwright(&paths::dist(), config, &[])?;
    node.env("NETSPLIT_MDBOOK", setup::mdbook()?);
    Ok(node)
}

fn playwright(page: &Path, config: &str, specs: &[&str]) -> Result<Command, String> {
    browser::node_serving(
        page,
        &[&["node_modules/@playwright/test/cli.js", "test", "--config", config], specs].concat(),
    )
}

fn firefox(report: &mut Report) {
    let Some(firefox) = browsers::firefox() else {
        return missing_browser(report, "firefox", "install Firefox, or set NETSPLIT_FIREFOX to its path");
    };
    let tests = playwright(&paths::dist(), "e2e/firefox.config.mjs", &[]).map(|mut node| {
        node.env("NETSPLIT_FIREFOX", firefox);
        node
    });
    report.suite("firefox", tests, count_playwright);
}

fn webkit(report: &mut Report) {
    if !browsers::has_webkit() {
        let advice = format!("it needs Linux and these packages: {}", browsers::WEBKIT_PACKAGES.join(" "));
        return missing_browser(report, "webkit", &advice);
    }
    let mut display = proc::command("xvfb-run");
    display.args(["--auto-servernum", "node", "e2e/webkit.mjs"]);
    report.suite("webkit", browser::serving(&paths::dist(), display), count_plain);
}

/// Firefox and WebKit are optional, except where we were allowed to install them: CI must not lose a suite unnoticed.
fn missing_browser(report: &mut Report, name: &'static str, advice: &str) {
    if system::may_install() {
        report.act(name, || Err(format!("not installed: {advice}")));
    } else {
        report.not_run(name, advice);
    }
}
