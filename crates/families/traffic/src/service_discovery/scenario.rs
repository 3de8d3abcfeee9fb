//! The lab's set-up and words in scenarios.

use lab::prelude::*;

use super::{Node, REGISTRY};

pub(super) const SCENARIO: ScenarioInfo = ScenarioInfo {
    settings: &[("crash-every-ms", "0"), ("latency-ms", "120..200")],
    speed: 0.4,
    size: "instances",
    infrastructure: &["n1"],
    aliases: &[("n1", "consul|etcd|dns")],
    states: &[("registered|listed", "listed")],
    ..ScenarioInfo::DEFAULT
};

/// An instance is listed while the registry has its entry, whatever the instance believes.
pub(super) fn states(node: NodeId, world: &World<Node>) -> States {
    let Some(Node::Registry(registry)) = world.node(REGISTRY) else { return States::new() };
    state_tags(&[("listed", registry.list.iter().any(|(listed, _)| *listed == node))])
}
