//! The suites for the page: JavaScript checks, journeys in Chromium, and smoke tests in Firefox and WebKit.

use std::path::Path;
use std::process::Command;

use super::native;
use super::report::{Report, count_plain, count_playwright};
use crate::build::{self, BuildProfile};
use crate::setup::{self, browsers, system};
use crate::systems::{self, System};
use crate::{browser, parity, paths, proc};

/// The core journeys: the page starts, Raft elects a leader, and the timeline, links and checks work. They use only the labs of
/// the starter page.
pub const CORE: [&str; 3] = ["smoke", "election", "timeline"];

/// The specs of the part `published`: the released interface.
pub const PUBLISHED: [&str; 1] = ["released"];

/// The specs of the part `sizes`: the chunks and the size limits of the home page and the heaviest labs.
pub const SIZES: [&str; 1] = ["weight"];

/// The Playwright tag of per-lab tests; see `e2e/selection.mjs`.
const PER_LAB: &str = "@lab";

/// The Playwright configuration for the published page.
const SPLIT: &str = "e2e/playwright.config.mjs";

/// The Playwright configuration for a page that is one wasm file.
const UNSPLIT: &str = "e2e/unsplit.config.mjs";

pub fn script_checks(report: &mut Report) {
    for (name, script) in [("lints, js", "xtask/src/check-js.mjs"), ("links", "xtask/src/check-links.mjs")] {
        let mut node = proc::command("node");
        node.arg(script);
        report.step(name, node);
    }
}

/// Lints the crates that have code for wasm alone; the native lints cover the others. Uses the published page's profile, so that
/// the two share their macros and build scripts.
pub fn wasm_lints(report: &mut Report) {
    let target = ["--profile", "page", "--target", "wasm32-unknown-unknown"];
    let packages = ["clippy", "--locked", "--no-deps", "-p", "netsplit-app", "-p", "netsplit-sandbox"];
    // Their code is the same with fewer families.
    let clippy = [&packages[..], &target[..], &["--no-default-features", "--", "-D", "warnings"]].concat();
    report.step("lints, wasm", proc::cargo(&clippy));
}

pub fn spec_file(name: &str) -> String {
    format!("e2e/{name}.spec.mjs")
}

/// Runs the core journeys on any build of the page.
pub fn core_journeys(report: &mut Report, page: &Path) {
    report.suite("core journeys", playwright(page, UNSPLIT, &CORE), count_playwright);
}

/// Runs these specs on the published page in dist/, without their per-lab tests.
pub fn feature_journeys(report: &mut Report, specs: &[&str]) {
    let journeys = playwright(&paths::dist(), SPLIT, specs).and_then(|mut node| {
        if specs.contains(&"embed-hosts") {
            node.env("NETSPLIT_MDBOOK", setup::example_tools()?);
        }
        if specs.contains(&"player-decks") {
            setup::example_packages()?;
        }
        node.args(["--grep-invert", PER_LAB]);
        Ok(node)
    });
    report.suite("page tests", journeys, count_playwright);
}

/// Runs the per-lab tests of all specs for these labs, on the published page in dist/.
pub fn lab_journeys(report: &mut Report, labs: &[System]) {
    let journeys = playwright(&paths::dist(), SPLIT, &[]).map(|mut node| {
        // Playwright empties its output folder, which would remove the traces of the suite before.
        node.args(["--grep", PER_LAB, "--output", "test-results/labs"]).env("NETSPLIT_LAB", systems::id_list(labs));
        node
    });
    report.suite("lab journeys", journeys, count_playwright);
}

/// Opens every lab on the page in dist/, and compares its digests with the command line's, also after seeking back and forth.
pub fn parity(report: &mut Report) {
    report.suite("seeking", parity::compare(&[]), count_plain);
}

/// The same in half the time.
pub fn parity_without_seeking(report: &mut Report) {
    report.suite("parity", parity::compare(&["--no-seeking"]), count_plain);
}

/// All journeys in Chromium, and parity.
pub fn all_journeys(report: &mut Report, profile: BuildProfile) -> Result<(), String> {
    setup::check_tools()?;
    if report.act("page build", || build::page(profile)) && native::cli(report) {
        let mut node = playwright(&paths::dist(), if profile == BuildProfile::Publish { SPLIT } else { UNSPLIT }, &[])?;
        node.env("NETSPLIT_MDBOOK", setup::example_tools()?);
        report.suite("page tests", Ok(node), count_playwright);
        parity(report);
    }
    Ok(())
}

/// Tests the starter page, and the published page in dist/ replacing it.
pub fn first_start(report: &mut Report) {
    if let Some(page) = report.produce("starter build", || build::page_in_target(BuildProfile::Starter)) {
        report.suite("starter", playwright(&page, "e2e/starter.config.mjs", &[]), count_playwright);
        core_journeys(report, &page);
    }
}

/// Builds a draft with Trunk, and runs the smoke journeys on it.
pub fn trunk(report: &mut Report) {
    let Some(trunk) = setup::on_path(&["trunk"]) else { return report.not_run("trunk", "it is not on the PATH") };
    let page = paths::page_work().join("trunk");
    let mut build = proc::command(trunk);
    build.args(["build", "--locked", "--dist"]).arg(&page);
    if report.step("trunk build", build) {
        report.suite("trunk", playwright(&page, UNSPLIT, &["smoke"]), count_playwright);
    }
}

/// Without specs, Playwright runs all that the configuration matches.
fn playwright(page: &Path, config: &str, specs: &[&str]) -> Result<Command, String> {
    let mut node = browser::node_serving(page, &["node_modules/@playwright/test/cli.js", "test", "--config", config])?;
    node.args(specs.iter().map(|spec| spec_file(spec)));
    Ok(node)
}

/// The smoke tests in Firefox and WebKit.
pub fn other_browsers(report: &mut Report) {
    firefox(report);
    webkit(report);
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
