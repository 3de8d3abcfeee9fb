//! The lab's set-up and words in scenarios.

use lab::prelude::*;

pub(super) const SCENARIO: ScenarioInfo = ScenarioInfo {
    settings: &[
        ("deadline", "off"),
        ("bulkhead", "off"),
        ("breaker", "off"),
        ("fallback", "off"),
        ("latency-ms", "160..170"),
    ],
    speed: 0.25,
    infrastructure: &["n1"],
    named_first: "n1",
    traffic: &["page-every-ms"],
    needs_load: true,
    phrases: &[Phrase::new("slow down|slow|hang", "slow").with(&["2000ms"])],
    ..ScenarioInfo::DEFAULT
};
