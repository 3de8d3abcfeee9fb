//! Names the user's requests, and explains a move without a result or a selected node.

use lab::prelude::*;

use super::answers::{blocked_stabilization, joining, shared_identifier};
use super::ring_state::RingState;
use super::scene::{ChordScene, Context};
use super::words::node_name;
use super::words::{key_range, with_position};
use crate::chord::Op;
use crate::words::reachability::describe;

impl ChordScene {
    pub(super) fn name_request(&self, machine: NodeId, op: Op, Context { world, names, .. }: Context<'_>) -> String {
        let size = world.config().space.size;
        let former = self.arrival.filter(|arrival| arrival.machine == machine).and_then(|arrival| arrival.former);
        match (op, former) {
            (Op::Lookup(key), _) => {
                format!("You asked {} for key {}.", names.of(machine), with_position(key, key % size))
            }
            (Op::Rejoin(id), Some(former)) if world.node(machine).is_some_and(|node| node.id == id % size) => {
                format!("You moved {} to {}.", node_name(former, names), with_position(id, id % size))
            }
            (Op::Rejoin(id), _) => {
                format!("You asked {} to move to {}.", names.of(machine), with_position(id, id % size))
            }
        }
    }
}

pub(super) fn reason_for(made: UserMove<'_, Op>, effect: Effect, context: Context<'_>) -> Option<Explanation> {
    let ring = RingState::new(context);
    let net = context.world.net();
    let unchanged = |reason: &str| Some(Explanation::new("Nothing changes.", reason));
    match (effect, made.only()?) {
        (Effect::None, Command::Clock { drift_ppm: 0, .. }) => {
            unchanged("Chord uses timeouts, and never the time of day.")
        }
        (Effect::None, &Command::Link { from, to, .. }) if !net.link_up(from, to) && !net.link_up(to, from) => {
            unchanged("That link is cut, so it carries nothing anyway.")
        }
        (Effect::None, Command::Disk { .. }) => unchanged("A node keeps its pointers in memory, not on disk."),
        (
            Effect::None,
            Command::Cut { from, to, .. } | Command::Hold { from, to, .. } | Command::Link { from, to, .. },
        ) => spare_link(*from, *to, &ring),
        (Effect::None, Command::Heal { .. } | Command::HealAll) if context.oracle.rings.len() == 1 => {
            Some(Explanation::new("The ring does not change.", "No successor pointer was waiting for those links."))
        }
        (Effect::Slower, Command::Set { .. }) if !context.world.config().fingers => {
            Some(Explanation::new("Lookups take more hops.", "Without fingers, a lookup visits every node on its way."))
        }
        _ => None,
    }
}

/// Says why the ring does not depend on a link.
fn spare_link(from: NodeId, to: NodeId, ring: &RingState<'_>) -> Option<Explanation> {
    let [a, b] = [ring.id(from)?, ring.id(to)?];
    if !ring.machine_pair_runs(from, to) {
        return Some(Explanation::new("Nothing changes.", "One end of that link is not running."));
    }
    if ring.context.oracle.rings.len() != 1 {
        return None;
    }

    let text = if ring.next_after(a) != b && ring.next_after(b) != a {
        "The two are not neighbors, so only lookups use that link.".to_owned()
    } else if ring.obstacle(from, to).is_none() && !ring.is_lossy_between(a, b) {
        format!("Replies on that link still beat the timeout of {}.", duration(ring.world().config().timeout_us))
    } else {
        return None;
    };
    Some(Explanation::new("The ring does not change.", text))
}

pub(super) fn describe_node(machine: NodeId, context: Context<'_>) -> Option<Explanation> {
    let ring = RingState::new(context);
    let Context { world, oracle, names, .. } = context;
    let id = ring.id(machine)?;
    match stopped(world.net(), machine) {
        Some(Cause::Paused(_)) => {
            let text = "It keeps its pointers, but answers nobody, so it looks dead until you resume it.";
            return Some(Explanation::new(format!("{} is paused.", node_name(id, names)), text));
        }
        Some(_) => {
            let heir = ring
                .owner(id)
                .map(|heir| format!("Its keys are now {}’s. ", node_name(heir, names)))
                .unwrap_or_default();
            return Some(Explanation::new(
                format!("{} is down.", node_name(id, names)),
                heir + "After a restart, it must join again.",
            ));
        }
        None => {}
    }

    let node = world.node(machine)?;
    let Some(&successor) = node.successors.first() else { return Some(joining(machine, id, &ring, names).1) };
    if ring.is_shared(id) {
        return Some(shared_identifier(id));
    }
    if let Some(own) = oracle.rings.iter().find(|own| oracle.rings.len() > 1 && own.contains(&id)) {
        let (before, _) = RingState::neighbors_in(own, id)?;
        let text =
            format!("In that ring it owns {}, which another ring also assigns.", key_range(before, id, ring.size()));
        return Some(Explanation::new(
            format!("{} is in a separate ring of {}.", node_name(id, names), own.len()),
            text,
        ));
    }
    if let Some(fault) = ring.reason_for_skipping(id) {
        let text = format!("{}. Lookups of its keys name another node.", describe(&[fault], names));
        return Some(Explanation::new(format!("{} is taken for dead.", node_name(id, names)), text));
    }

    let next = ring.next_after(id);
    let text = if !ring.members.contains(&successor) {
        format!("Its successor, {}, is gone. It moves on once a query times out.", node_name(successor, names))
    } else if let Some(fault) = ring.obstacle_between(id, next) {
        format!("{}, so it takes that node for dead.", describe(&[fault], names))
    } else if successor != next {
        blocked_stabilization(id, &ring, names).unwrap_or_else(|| {
            format!(
                "It points to {}, and has yet to find {} by stabilizing.",
                node_name(successor, names),
                node_name(next, names)
            )
        })
    } else {
        let interval = duration(world.config().stabilize_us);
        format!("It waits for nothing. Every {interval} it checks its successor, {}.", node_name(successor, names))
    };
    Some(Explanation::new(
        format!("{} owns {}.", node_name(id, names), key_range(ring.predecessor(id), id, ring.size())),
        text,
    ))
}
