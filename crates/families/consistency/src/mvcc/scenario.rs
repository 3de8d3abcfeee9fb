//! The lab's set-up and words in scenarios.

use lab::prelude::*;

pub(super) const SCENARIO: ScenarioInfo = ScenarioInfo {
    settings: &[("begin-every-ms", "0"), ("latency-ms", "10..11")],
    speed: 0.015,
    named: "c",
    traffic: &["begin-every-ms"],
    nouns: "transaction",
    aliases: &[("n1", "db|postgres")],
    phrases: &[Phrase::new("start", "begin"), Phrase::new("roll back", "abort")],
    ..ScenarioInfo::DEFAULT
};
