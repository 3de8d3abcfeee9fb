//! Tests of whole runs.

mod behavior;
mod faults;
mod figures;
mod scene;

use lab::cmd;
use testkit::Scenario;

use super::{ENTRY, FilesLab};

/// A cluster without background writes.
fn quiet(settings: &str) -> Scenario<FilesLab> {
    Scenario::new(&ENTRY).set("write-every-ms=0").set(settings)
}

fn crash(scenario: Scenario<FilesLab>, at_ms: u64, nodes: &[&str]) -> Scenario<FilesLab> {
    scenario.commands(nodes.iter().map(|&node| cmd::crash(node).at_ms(at_ms)))
}
