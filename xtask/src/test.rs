//! `cargo xtask test`: chooses the suites and their order. docs/TESTING.md describes them.

mod cargo;
mod ci;
mod features;
mod full;
mod native;
mod page;
mod plan;
mod report;
mod selection;
mod timing;

use std::time::{Duration, Instant};

use crate::build::{self, BuildProfile};
use crate::setup::{browsers, system};
use crate::{proc, sandbox};
use native::Expectations;
use plan::Plan;
use report::Report;

/// Runs what was asked for. False if anything failed; the report has said so then, and its counts are the last line.
pub fn command(args: &[String]) -> Result<bool, String> {
    let (consent, args): (Vec<&str>, Vec<&str>) = args.iter().map(String::as_str).partition(|arg| *arg == system::FLAG);
    if !consent.is_empty() {
        system::allow();
    }
    let (mut report, started) = (Report::default(), Instant::now());
    match args[..] {
        [] => core(&mut report, build::quickest_profile()?)?,
        ["--published"] => core(&mut report, BuildProfile::Publish)?,
        ["ci"] => ci::run(&mut report, Duration::MAX)?,
        ["ci", "--minutes", minutes] => ci::run(&mut report, ci::limit(minutes)?)?,
        ["ci", "--list"] => return ci::select().map(|_| true),
        ["full"] => full::run(&mut report)?,
        ["full", "--list"] => return full::list().map(|()| true),
        ["fast"] => {
            sandbox::build()?;
            native::lints(&mut report);
            native::short_tests(&mut report);
        }
        ["sim"] => native::sim(&mut report)?,
        ["lab", id] => native::lab(&mut report, id, Expectations::Check)?,
        ["lab", id, "--update"] => native::lab(&mut report, id, Expectations::Update)?,
        ["lab", ..] => return Err("`test lab` takes the id of a lab, and optionally --update".into()),
        ["page"] => page::all_journeys(&mut report, BuildProfile::Publish)?,
        ["unsplit"] => page::all_journeys(&mut report, BuildProfile::Unsplit)?,
        _ => Plan::of_parts(args.strip_prefix(&["full"]).unwrap_or(&args))?.run(&mut report)?,
    }
    report.print(started.elapsed());
    Ok(report.failed() == 0)
}

/// The README's tier: the short native tests, the core labs' unit tests and the core journeys. The page builds meanwhile,
/// which keeps all cores busy.
fn core(report: &mut Report, profile: BuildProfile) -> Result<(), String> {
    let page = proc::in_background(move || build::page_in_target(profile));
    sandbox::build()?;
    browsers::chromium()?;
    if native::build(report) {
        native::short_tests(report);
        native::core_lab_tests(report);
    }
    if let Some(page) = report.produce("page build", page) {
        page::core_journeys(report, &page);
    }
    Ok(())
}
