//! The lab's set-up and words in scenarios.

use lab::prelude::*;

pub(super) const SCENARIO: ScenarioInfo = ScenarioInfo {
    settings: &[("post-every-ms", "200"), ("latency-ms", "35..50"), ("keep-entries", "100")],
    speed: 0.07,
    setting_words: &[("failover", "failover-after-ms")],
    ..crate::single_leader::scenario::SCENARIO
};
