//! The lab's set-up and words in scenarios.

use lab::prelude::*;

pub(super) const SCENARIO: ScenarioInfo = ScenarioInfo {
    settings: &[
        ("combiner", "off"),
        ("backups", "off"),
        ("map-ms", "800"),
        ("pair-us", "800"),
        ("dead-after-ms", "2000"),
        ("latency-ms", "150..150"),
    ],
    speed: 0.55,
    size: "workers",
    named: "n",
    nouns: "job",
    phase_ends: "maps-done",
    aliases: &[("m1", "master")],
    ..ScenarioInfo::DEFAULT
};
