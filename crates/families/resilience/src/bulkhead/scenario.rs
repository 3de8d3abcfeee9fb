//! The lab's set-up and words in scenarios.

use lab::prelude::*;

pub(super) const SCENARIO: ScenarioInfo = ScenarioInfo {
    settings: &[("latency-ms", "100..110"), ("call-every-ms", "90"), ("queue", "2")],
    speed: 0.17,
    infrastructure: &["n1"],
    named_first: "n1",
    phrases: &[
        Phrase::new("call|send|request", "call").with(&["n2", "#"]),
        Phrase::new("slow down|slow|hang", "slow").with(&["2000ms"]),
    ],
    ..ScenarioInfo::DEFAULT
};
