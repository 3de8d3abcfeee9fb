//! Chooses the callout: a loss first, then a crash, an eviction, a replay or a redelivery.

use lab::prelude::*;

use super::board::ROWS_MAX;
use super::{Context, Incident, PubSubScene, is_shared};
use crate::pub_sub::consumer::State;
use crate::pub_sub::lab::PACE;
use crate::pub_sub::words::subscriber_name;
use crate::pub_sub::{Acks, Node};
use algorithms::log::Partition;

pub(super) fn explain(model: &PubSubScene, context: Context<'_>) -> Option<Finding> {
    let LabContext { world, oracle, names, .. } = context;
    let is_recent = |at_us: u64| world.time_us() < at_us + PACE.callout_us;
    let recent = |incident: Option<Incident>| incident.filter(|it| is_recent(it.at_us));
    let at = |it: Incident, id, what: &str, text: String| {
        let title = format!("{} {what}", subscriber_name(it.subscriber, world.config(), names));
        Finding::at(place(model, it.partition, it.offset), id, title, text).keyed(it.subscriber as u64)
    };
    if model.lost_us.is_some_and(is_recent) {
        let durability = &oracle.durability;
        let promises = durability.promises.get(&durability.lost_in)?;
        let lost = promises
            .read(promises.end().saturating_sub(100))
            .filter(|(_, it)| durability.lost.contains(it.record.sequence));
        let target = Target::Board(Place::new(0, 0, lost.last().map_or(0, |(position, _)| position)));
        return Some(match world.config().acks {
            _ if durability.lost_with_disk => {
                let text = "The last broker that had them was removed.";
                Finding::at(target, "stored-orders-gone", "Stored orders are gone.", text)
            }
            Acks::None => {
                let text = "With acks=0, the shop never finds out.";
                Finding::at(target, "orders-lost", "Orders were lost on the way.", text)
            }
            _ => {
                let text = "The new leader never copied them.";
                Finding::at(target, "acked-orders-gone", "Acknowledged orders are gone.", text)
            }
        });
    }
    if let Some((zombie, _)) = oracle.zombie.filter(|&(_, at_us)| is_recent(at_us)) {
        let text = "It had lost the partition in a rebalance.";
        return Some(Finding::at(zombie, "zombie-commit", "The broker accepted a zombie’s commit.", text));
    }
    if let Some((it, skipped)) = model.skip.filter(|(it, _)| is_recent(it.at_us)) {
        let text = format!("The gap in its work starts at offset {} of {}.", it.offset, model.name(it.partition));
        return Some(at(it, "orders-skipped", &format!("skipped {}.", quantity(skipped, "order")), text));
    }
    if model.config.is_replicated() {
        return replication(model, world);
    }
    if let Some(callout) = crash(model, context) {
        return Some(callout);
    }
    if let Some((node, at_us)) = model.eviction
        && is_recent(at_us)
        && model.repeat.is_none_or(|it| it.at_us < at_us)
    {
        let title = format!("{} was evicted for polling late.", model.consumer_name(node, names));
        let text = "Heartbeats do not help when a batch takes longer than the poll interval.";
        return Some(Finding::at(node, "evicted", title, text).keyed(model.config.subscriber_of(node) as u64));
    }
    if let Some(it) = recent(model.rewind) {
        let text = format!(
            "The log kept the orders, so it reads {} again from offset {}.",
            model.name(it.partition),
            it.offset
        );
        return Some(at(it, "rewound", "was rewound.", text));
    }
    // The simple picture does not draw a replay in red.
    let is_replay = |it: &Incident| model.is_fan_out && model.rewind.is_some_and(|to| to.subscriber == it.subscriber);
    if let Some(it) = recent(model.repeat).filter(|it| !is_replay(it)) {
        return Some(at(
            it,
            "reprocessed",
            "processed the red orders again.",
            "A group resumes at its committed offset.".to_owned(),
        ));
    }
    let text = "Each order goes to only one of them.";
    is_shared(world).then(|| Finding::at(Target::Node(0), "shared-group", "The subscribers share one group.", text))
}

/// Points at a consumer that still acts as a member of a group that has dropped it.
pub(super) fn dropped_member(
    model: &PubSubScene,
    LabContext { world, oracle, names, .. }: Context<'_>,
) -> Option<Finding> {
    for node in model.config.consumer_ids().map(NodeId) {
        let group_id = world.config().group_id(model.config.subscriber_of(node));
        if let Some(consumer) = world.node(node).and_then(Node::consumer)
            && consumer.is_member()
            && consumer.state != State::Evicted
            && oracle.groups.get(group_id).is_some_and(|group| group.members().all(|member| member != node))
        {
            let title = format!("{} was dropped from its group.", model.consumer_name(node, names));
            let text = "Its heartbeats stopped arriving. Until it finds out, it is a zombie.";
            return Some(Finding::at(node, "member-dropped", title, text).about(node));
        }
    }
    None
}

/// Points at the largest gap that a crashed consumer left between its work and its commits.
fn crash(model: &PubSubScene, LabContext { world, oracle, names, .. }: Context<'_>) -> Option<Finding> {
    let all = oracle.subscribers.iter().flat_map(|subscriber| &subscriber.partitions);
    let orphaned = all
        .filter_map(|(&partition, it)| Some((partition, it, it.owner.filter(|owner| !world.is_up(owner.node))?.node)));
    let (partition, progress, owner) =
        orphaned.filter(|(_, it, _)| it.position > it.committed).max_by_key(|(_, it, _)| it.position - it.committed)?;
    let (first, last, name) = (progress.committed, progress.position - 1, model.name(partition));
    let offsets = if first == last { format!("offset {first}") } else { format!("offsets {first} to {last}") };
    let future =
        if world.config().durable { "That work will be done again." } else { "That work was never committed." };
    let title = format!("{} crashed before committing.", model.consumer_name(owner, names));
    Some(
        Finding::at(
            place(model, partition, last),
            "uncommitted-crash",
            title,
            format!("It had processed {offsets} of {name}. {future}"),
        )
        .keyed(model.config.subscriber_of(owner) as u64),
    )
}

fn replication(model: &PubSubScene, world: &World<Node>) -> Option<Finding> {
    let (config, leader) = (world.config(), model.leadership.leader);
    let controller = world.node(config.coordinator()).and_then(Node::controller)?;
    let (id, title, text) = match model.leadership.in_sync.len() as u32 {
        _ if controller.is_offline => {
            ("partition-offline", "The partition is offline.", "No in-sync replica is available to lead it.")
        }
        count if count < config.required_in_sync() => {
            ("writes-refused", "The leader refuses writes.", "Too few replicas are in sync to keep them safe.")
        }
        count if count < config.in_sync_for_reads() => {
            ("reads-held", "Consumers get no new orders.", "The leader takes them, but too few replicas are in sync.")
        }
        1 => ("single-copy", "Only the leader is in sync.", "New orders are acknowledged with a single copy."),
        _ => return None,
    };
    Some(Finding::at(leader, id, title, text))
}

/// Returns the cell of an offset, or the broker if the partition is not on the board.
fn place(model: &PubSubScene, partition: Partition, offset: u64) -> Target {
    let row = partition.topic * model.config.partitions + partition.index;
    if row < ROWS_MAX && !model.config.is_replicated() {
        Target::Board(Place::new(0, row as usize, offset))
    } else {
        Target::Node(model.leadership.leader.index())
    }
}
