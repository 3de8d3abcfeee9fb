//! Tests of the work queue lab.

mod behavior;
mod leases;
mod oracle;
mod scene;
mod table;

use lab::cmd::{self, LabCommand};
use testkit::Scenario;

use super::{ENTRY, QueueLab};
use crate::work_queue::Op;

/// Returns a run with no latency and no background load.
fn quiet(settings: &str) -> Scenario<QueueLab> {
    Scenario::new(&ENTRY).set("latency-ms=0..0 publish-every-ms=0").set(settings)
}

fn publish(count: u64) -> LabCommand {
    cmd::request("p1", Op::Publish(count))
}

fn poison() -> LabCommand {
    cmd::request("p1", Op::Poison)
}

fn slow(consumer: &str, times: u64) -> LabCommand {
    cmd::request(consumer, Op::Slow(times))
}
