//! Replica placement: the racks, and the choice of data nodes for a new chunk or a repair.

use sim::random::Stream;
use sim::{NodeId, Param, bug};

use super::{Config, FIRST_DATA_NODE, NodeSet};

pub(super) const RACKS: u32 = 3;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Param)]
pub(super) enum Placement {
    #[default]
    #[choice("Rack-aware")]
    RackAware,
    #[choice("Random")]
    Random,
    #[choice("Copysets")]
    Copysets,
}

/// Returns the data nodes of a rack, counted from 0.
pub(super) const fn rack(number: u32, config: &Config) -> NodeSet {
    let (from, until) = (number * config.data_nodes, (number + 1) * config.data_nodes);
    NodeSet::range(FIRST_DATA_NODE + from.div_ceil(RACKS), FIRST_DATA_NODE + until.div_ceil(RACKS))
}

pub(super) const fn rack_number(node: NodeId, config: &Config) -> u32 {
    (node.0 - FIRST_DATA_NODE) * RACKS / config.data_nodes
}

/// Returns the nodes that share a rack with `node`, itself included.
const fn rack_of(node: NodeId, config: &Config) -> NodeSet {
    rack(rack_number(node, config), config)
}

pub(super) fn spans_racks(nodes: NodeSet, config: &Config) -> bool {
    nodes.first().is_some_and(|node| !(nodes - rack_of(node, config)).is_empty())
}

fn needs_two_racks(config: &Config) -> bool {
    if bug!(config, same_rack) {
        return false;
    }
    config.placement != Placement::Random && config.replication() > 1
}

/// Whether these replicas are enough, and on enough racks.
pub(super) fn is_well_placed(holders: NodeSet, config: &Config) -> bool {
    holders.len() >= config.replication() && (!needs_two_racks(config) || spans_racks(holders, config))
}

/// Chooses the write pipeline for a new chunk. Returns `None` if too few nodes or racks are alive.
pub(super) fn place(live: NodeSet, random: &mut Stream, config: &Config) -> Option<Vec<NodeId>> {
    let mut pipeline = match config.placement {
        Placement::RackAware => rack_aware(live, random, config)?,
        Placement::Random => Vec::new(),
        Placement::Copysets => copyset(live, random, config).or_else(|| rack_aware(live, random, config))?,
    };
    if bug!(config, same_rack) {
        // Traffic within a rack is cheaper, but the rack fails as a whole.
        pipeline.clear();
        fill(&mut pipeline, live & rack_of(live.pick(random)?, config), config.replication(), random);
    }
    fill(&mut pipeline, live, config.replication(), random);
    is_well_placed(NodeSet::of(pipeline.iter().copied()), config).then_some(pipeline)
}

/// Chooses a random node, and two in one other rack.
fn rack_aware(live: NodeSet, random: &mut Stream, config: &Config) -> Option<Vec<NodeId>> {
    let first = live.pick(random)?;
    let mut pipeline = vec![first];
    let elsewhere = live - rack_of(first, config);
    let one_per_rack = NodeSet::of((0..RACKS).filter_map(|number| (elsewhere & rack(number, config)).first()));
    if let Some(remote) = one_per_rack.pick(random) {
        fill(&mut pipeline, live & rack_of(remote, config), config.replication().min(3), random);
    }
    Some(pipeline)
}

/// Returns the fixed groups of copyset placement, which take nodes from the racks in turn. Other placements have none.
pub(super) fn copysets(config: &Config) -> Vec<NodeSet> {
    if config.placement != Placement::Copysets {
        return Vec::new();
    }
    let (nodes, size) = (config.data_nodes, config.replication() as usize);
    let in_turn = (0..nodes + RACKS).filter_map(|turn| rack(turn % RACKS, config).iter().nth((turn / RACKS) as usize));
    let order: Vec<NodeId> = in_turn.collect();
    let group = |start| NodeSet::of(order.iter().copied().cycle().skip(start).take(size));
    (0..order.len()).step_by(size).map(group).filter(|&group| is_well_placed(group, config)).collect()
}

/// Chooses one of the fixed groups, if any is wholly alive.
fn copyset(live: NodeSet, random: &mut Stream, config: &Config) -> Option<Vec<NodeId>> {
    let mut groups = copysets(config);
    groups.retain(|&group| (group - live).is_empty());
    let last = groups.len().checked_sub(1)?;
    Some(groups[random.range(0, last as u64) as usize].iter().collect())
}

/// Adds random candidates to a pipeline until it has `len` nodes, or none are left.
fn fill(pipeline: &mut Vec<NodeId>, candidates: NodeSet, len: u32, random: &mut Stream) {
    while pipeline.len() < len as usize
        && let Some(node) = (candidates - NodeSet::of(pipeline.iter().copied())).pick(random)
    {
        pipeline.push(node);
    }
}

/// Returns the candidates that may take one more replica: those that leave the chunk on at least two racks.
pub(super) fn repair_targets(holders: NodeSet, candidates: NodeSet, config: &Config) -> NodeSet {
    match holders.first() {
        Some(node) if needs_two_racks(config) && !spans_racks(holders, config) => candidates - rack_of(node, config),
        _ => candidates - holders,
    }
}
