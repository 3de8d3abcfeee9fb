//! The lab's set-up and words in scenarios.

use lab::prelude::*;

use super::Leader;

pub(super) const SCENARIO: ScenarioInfo = ScenarioInfo {
    settings: &[
        ("latency-ms", "130..150"),
        ("merge", "words"),
        ("write-every-ms", "12000"),
        ("conflicts", "last-write-wins"),
    ],
    speed: 0.2,
    traffic: &["write-every-ms"],
    store: Some(Store::new("write", "", &["Title"])),
    events: &[("conflict|conflicts", "conflict|dropped|merged")],
    ..ScenarioInfo::DEFAULT
};

pub(super) fn stored(node: &Leader, world: &World<Leader>) -> Values {
    register(Some(node.state.title(world.config().policy())).filter(|title| !title.is_empty()))
}
