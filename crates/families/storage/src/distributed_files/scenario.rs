//! The lab's set-up and words in scenarios.

use lab::prelude::*;

pub(super) const SCENARIO: ScenarioInfo = ScenarioInfo {
    settings: &[("write-every-ms", "0"), ("latency-ms", "180..200"), ("copy-ms", "400")],
    speed: 0.5,
    size: "data-nodes",
    named: "d",
    traffic: &["write-every-ms"],
    nouns: "file",
    phrases: &[Phrase::new("write|upload", "write").with(&["2048"])],
    ..ScenarioInfo::DEFAULT
};
