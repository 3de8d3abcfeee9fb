//! Tests of whole runs.

mod faults;
mod figures;
mod results;
mod scene;

use lab::cmd;
use testkit::Scenario;

use super::{DeliveryLab, ENTRY};
use crate::delivery_guarantees::Op;

/// Sends events at 1 s, without background load or latency unless the settings say otherwise.
fn burst(count: u32, settings: &str) -> Scenario<DeliveryLab> {
    let scenario = Scenario::new(&ENTRY).set("send-every-ms=0 latency-ms=0..0").set(settings);
    scenario.at_ms(1_000, cmd::request("c1", Op::Send(count)))
}
