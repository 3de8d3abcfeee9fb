//! The lab's set-up and words in scenarios.

use lab::prelude::*;

pub(super) const SCENARIO: ScenarioInfo = ScenarioInfo {
    settings: &[
        ("call-every-ms", "100"),
        ("check-every-ms", "300"),
        ("successes", "3"),
        ("lag-ms", "600"),
        ("latency-ms", "95..105"),
        ("distance-us", "0"),
    ],
    speed: 0.15,
    infrastructure: &["n1"],
    aliases: &[("n1", "dns|lb|balancer|proxy")],
    traffic: &["automatic"],
    needs_load: true,
    phrases: &[Phrase::new("send|request", "write"), Phrase::new("slow down|slow|hang", "slow").with(&["2000ms"])],
    advice: "This lab stores no values; for keys and values, begin with `single-leader:`",
    ..ScenarioInfo::DEFAULT
};
