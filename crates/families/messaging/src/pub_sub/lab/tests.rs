//! Tests of whole runs.

mod behavior;
mod faults;
mod polling;
mod scene;

use lab::cmd::{self, LabCommand};
use testkit::Scenario;

use super::{ENTRY, Op, PubSubLab};

fn scenario(settings: &str) -> Scenario<PubSubLab> {
    Scenario::new(&ENTRY).set(settings)
}

/// A run without delays or background load.
fn quiet(settings: &str) -> Scenario<PubSubLab> {
    scenario("latency-ms=0..0 disk-sync-ms=0..0 publish-every-ms=0").set(settings)
}

fn publish(key: &str, count: u32) -> LabCommand {
    cmd::request("p1", Op::Publish(key.into(), count))
}

/// The follower falls out of sync, and returns only after the leader has crashed.
fn last_in_sync_replica_fails() -> Scenario<PubSubLab> {
    scenario("replicas=2 partitions=1 consumers=1 session-timeout-ms=900")
        .at_ms(2_000, cmd::crash("n2"))
        .at_ms(4_400, cmd::crash("n1"))
        .at_ms(4_500, cmd::restart("n2"))
}

fn zombie() -> Scenario<PubSubLab> {
    scenario("").at_ms(2_000, cmd::pause("c1")).at_ms(5_000, cmd::resume("c1"))
}

fn crash_during_work() -> Scenario<PubSubLab> {
    quiet("work-ms=500").at_ms(1_000, publish("finn", 4)).at_ms(1_700, cmd::crash("c1"))
}

/// One poll returns four seconds of work, and the next is due after 2.5.
fn slow_batch(settings: &str) -> Scenario<PubSubLab> {
    quiet("partitions=1 work-ms=1000 max-poll-interval-ms=2500").set(settings).at_ms(1_000, publish("finn", 4))
}

fn late_subscriber(settings: &str) -> Scenario<PubSubLab> {
    quiet("groups=2 consumers=1")
        .set(settings)
        .at_ms(1_000, cmd::request("c2", Op::Leave))
        .at_ms(2_000, publish("finn", 10))
        .at_ms(3_000, cmd::request("c2", Op::Join))
        .at_ms(4_000, publish("finn", 10))
}
