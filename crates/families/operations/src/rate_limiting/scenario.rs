//! The lab's set-up and words in scenarios.

use lab::prelude::*;

pub(super) const SCENARIO: ScenarioInfo = ScenarioInfo {
    settings: &[("algorithm", "token-bucket"), ("latency-ms", "30..45")],
    speed: 0.15,
    size: "gateways",
    named: "g",
    aliases: &[("n1", "redis"), ("c1", "alice|bob|bot|attacker")],
    traffic: &["request-every-ms"],
    needs_load: true,
    setting_words: &[("rate|capacity", "limit")],
    phrases: &[
        Phrase::new("send|burst|request|make", "burst").with(&["#"]),
        Phrase::new("straddle", "straddle").until("straddled|window-overrun|log-held|bucket-drained"),
    ],
    mistakes: &[Mistake::new(
        "wait for [a|the] refill|tokens",
        "wait 1s",
        "tokens come back all the time, so give a time",
    )],
    events: &[
        ("rejected|throttled|limited|rate limited|denied", "rejected"),
        ("admitted|allowed|accepted", "admitted"),
    ],
    ..ScenarioInfo::DEFAULT
};
