//! The lab's set-up and words in scenarios.

use lab::prelude::*;

pub(super) const SCENARIO: ScenarioInfo = ScenarioInfo {
    settings: &[
        ("services", "3"),
        ("sample-percent", "20"),
        ("error-percent", "0"),
        ("requests", "1000000"),
        ("interval-ms", "1200"),
        ("work-ms", "150"),
        ("timeout-ms", "3000"),
        ("decision-wait-ms", "5000"),
        ("latency-ms", "150..150"),
    ],
    speed: 0.5,
    size: "services",
    named: "n",
    traffic: &["requests"],
    needs_load: true,
    phrases: &[Phrase::new("send|request", "send").with(&["#"])],
    ..ScenarioInfo::DEFAULT
};
