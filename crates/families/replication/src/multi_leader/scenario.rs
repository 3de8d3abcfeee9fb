//! The lab's set-up and words in scenarios.

use lab::prelude::*;

use super::Leader;

pub(super) const SCENARIO: ScenarioInfo = ScenarioInfo {
    traffic: &["write-every-ms"],
    settings: &[("conflicts", "last-write-wins")],
    store: Some(Store::new("write", "", &["Title"])),
    events: &[("conflict|conflicts", "conflict|dropped|merged")],
    ..ScenarioInfo::DEFAULT
};

pub(super) fn stored(node: &Leader, world: &World<Leader>) -> Values {
    register(Some(node.state.title(world.config().policy())).filter(|title| !title.is_empty()))
}
