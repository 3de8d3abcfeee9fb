//! The lab's set-up and words in scenarios.

use lab::prelude::*;

pub(super) const SCENARIO: ScenarioInfo = ScenarioInfo {
    settings: &[
        ("guarantee", "at-least-once"),
        ("crash-every", "1"),
        ("restart-ms", "500"),
        ("lease-ms", "1200"),
        ("send-every-ms", "3000"),
        ("latency-ms", "120..120"),
    ],
    speed: 0.4,
    traffic: &["send-every-ms"],
    needs_load: true,
    nouns: "event|webhook",
    phrases: &[Phrase::new("send|publish", "send").with(&["1"])],
    ..ScenarioInfo::DEFAULT
};
