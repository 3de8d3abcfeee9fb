//! The lab's set-up and words in scenarios.

use lab::prelude::*;

pub(super) const SCENARIO: ScenarioInfo = ScenarioInfo {
    settings: &[("latency-ms", "90..100"), ("work-ms", "100")],
    speed: 0.2,
    size: "clients",
    named: "c",
    traffic: &["transfer-every-ms"],
    needs_load: true,
    events: &[("deadlock", "deadlocked")],
    ..ScenarioInfo::DEFAULT
};
