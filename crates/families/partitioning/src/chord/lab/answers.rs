//! The findings from which the caption answers a move: split rings, the user's lookup, and who owns which keys.

use lab::prelude::*;

use super::ring_state::RingState;
use super::scene::{ChordScene, Context};
use super::words::node_name;
use super::words::{hops, key_of, key_range, list, with_position};
use crate::chord::{Id, Lookup, Node, Op};
use crate::words::reachability::describe;

/// The most nodes of a route that are listed.
const ROUTE_LISTED_MAX: usize = 6;

/// The user's latest request.
#[derive(Clone)]
pub(super) struct Request {
    pub node: NodeId,
    pub op: Op,
    pub time_us: u64,
    pub state: RequestState,
}

#[derive(Clone)]
pub(super) enum RequestState {
    /// The node is stopped, or has not joined.
    Refused,
    Running,
    /// The lookup got an answer. `rightful` was the key's owner at that time.
    Answered {
        lookup: Lookup,
        owner: Id,
        rightful: Option<Id>,
    },
    TimedOut,
}

/// The machine that has most recently started to join.
#[derive(Clone, Copy)]
pub(super) struct Arrival {
    pub machine: NodeId,
    /// The identifier that it has left.
    pub former: Option<Id>,
}

/// The machine that has most recently crashed or been removed.
#[derive(Clone, Copy)]
pub(super) struct Departure {
    pub machine: NodeId,
    pub is_latest_command: bool,
    /// Whether its predecessor has since dropped it as its successor.
    pub is_noticed: bool,
}

impl ChordScene {
    pub(super) fn all_findings(&self, context: Context<'_>) -> Vec<Finding> {
        let ring = RingState::new(context);
        let mut findings =
            Vec::from_iter(self.request.as_ref().and_then(|request| request_finding(request, &ring, context.names)));
        if ring.members.is_empty() {
            findings.push(no_ring());
            return findings;
        }

        let shared = ring.members.iter().copied().find(|&id| ring.is_shared(id));
        findings.extend(separate_rings(&ring, context.names));
        if let Some(id) = shared {
            findings.push(Finding::new("shared-id", Rank::Service, shared_identifier(id)).keyed(id.into()));
        }
        findings.extend(split_network(&ring, &self.cut_off).or_else(|| skipped_members(&ring, context.names)));
        findings.extend(paused_members(&ring, context.names));
        findings.extend(lossy_neighbors(&ring, context.names));
        findings.extend(self.lost_answers(&ring));
        findings.extend(self.stale_answers(&ring, context.names));

        if context.oracle.rings.len() > 1 {
            findings.extend(self.arrival.and_then(|arrival| arrival_after_split(arrival, &ring, context.names)));
            findings.extend(
                self.departure.and_then(|departure| departure_after_split(departure.machine, &ring, context.names)),
            );
        } else if shared.is_none() {
            findings.extend(self.ranked_arrival(&ring, context.names));
            findings.extend(self.departure.and_then(|departure| departure_finding(departure, &ring, context.names)));
            findings.extend(recovery(&ring, context.names));
        }
        findings
    }

    /// As the answer to a move on the ring, an arrival must outrank the report of the lookups that the node gave up.
    fn ranked_arrival(&self, ring: &RingState<'_>, names: &Names) -> Option<Finding> {
        let mut finding = arrival_finding(self.arrival?, ring, names)?;
        if matches!(self.request, Some(Request { op: Op::Rejoin(_), state: RequestState::Running, .. })) {
            finding.rank = Rank::Service;
        }
        Some(finding)
    }

    /// The reason for the lookups that the status counts as failed after a node has left.
    fn stale_answers(&self, ring: &RingState<'_>, names: &Names) -> Option<Finding> {
        let (gone, time_us) = self.stale_answer?;
        let is_recent = ring.world().time_us() < time_us + ring.context.window().length_us();
        (is_recent && !ring.members.contains(&gone)).then(|| {
            let title = format!("A lookup named {}, which is gone.", node_name(gone, names));
            let text = "A node that points to it learns of that only when a query times out.";
            Finding::new("stale-answers", Rank::Service, Explanation::new(title, text)).keyed(gone.into())
        })
    }

    /// A broken link between members that are not neighbors leaves the ring whole, but loses the answers that are sent over it.
    fn lost_answers(&self, ring: &RingState<'_>) -> Option<Finding> {
        let (from, to) = self.lost_answer?;
        let fault = ring.obstacle(from, to).filter(|fault| matches!(fault, Cause::Cut(..)));
        let is_lossy = || ring.machine_pair_runs(from, to) && is_lossy_either_way(ring.world().net(), from, to);
        if fault.is_none() && !is_lossy() {
            return None;
        }

        let [from, to] = [from, to].map(|machine| ring.names().of(machine));
        let text = format!("Lookups route around a bad link, but {from} sends its answers straight to {to}.");
        Some(Finding::new(
            "answers-lost",
            Rank::Service,
            Explanation::new("Some lookups never get their answer.", text),
        ))
    }
}

fn request_finding(request: &Request, ring: &RingState<'_>, names: &Names) -> Option<Finding> {
    let Request { node, op, time_us, .. } = *request;
    let name = ring.names().of(node);
    let (rank, phase, explanation) = match (&request.state, op) {
        (RequestState::Refused, _) => {
            let text = match stopped(ring.world().net(), node) {
                Some(fault) => format!("{}.", describe(&[fault], ring.names())),
                None if ring.id(node).is_none() => "All identifiers were taken when it was added.".to_owned(),
                None => "A node must have joined the ring to know a successor.".to_owned(),
            };
            (Rank::Service, 0, Explanation::new(format!("{name} did not take your request."), text).at(node))
        }
        (_, Op::Rejoin(_)) => return None,
        (RequestState::Running, Op::Lookup(_)) => {
            let text = if ring.world().config().fingers {
                "Each node forwards it to its last finger before the key."
            } else {
                "Without fingers, each node forwards it to its successor."
            };
            (Rank::Role, 1, Explanation::new("The lookup is on its way.", text))
        }
        (RequestState::TimedOut, Op::Lookup(key)) => {
            let key = with_position(key, key % ring.world().config().space.size);
            let text = "A node on its route stopped, or a message was lost or late.";
            let explanation = Explanation::new(format!("The lookup timed out for key {key}."), text);
            (Rank::Service, 2, explanation.offer("Try again", vec![cmd::request(node, op)]))
        }
        (RequestState::Answered { lookup, owner, rightful }, _) if *rightful == Some(*owner) => {
            (Rank::Role, 2, right_answer(lookup, *owner, ring, names))
        }
        (RequestState::Answered { lookup, owner, rightful }, _) => {
            let explanation = wrong_answer(lookup, *owner, *rightful, ring, names);
            // It must outrank the split that caused it.
            let rank = if ring.context.oracle.rings.len() > 1 { Rank::Safety } else { Rank::Service };
            (rank, 2, explanation.offer("Try again", vec![cmd::request(node, op)]))
        }
    };
    Some(Finding::new(REQUEST, rank, explanation).keyed(time_us).keyed(phase))
}

fn right_answer(lookup: &Lookup, owner: Id, ring: &RingState<'_>, names: &Names) -> Explanation {
    let key = lookup.key;
    let verb = if ring.owner(key) == Some(owner) { "owns" } else { "owned" };
    let route = match lookup.path.len() {
        1 => "The key belongs to its own successor, so it asked nobody.".to_owned(),
        2..=ROUTE_LISTED_MAX => format!("It took {}: {}.", hops(lookup), list(&lookup.path).replace(',', " →")),
        _ => format!("It took {}.", hops(lookup)),
    };
    let heir = ring
        .stopped_between(key, owner)
        .map(|gone| format!("{} is gone, so its successor has its keys. ", node_name(gone, names)));

    let explanation = Explanation::new(
        format!("{} {verb} key {}.", node_name(owner, names), key_of(lookup)),
        heir.unwrap_or_default() + &route,
    );
    ring.about(explanation, owner)
}

fn wrong_answer(lookup: &Lookup, owner: Id, rightful: Option<Id>, ring: &RingState<'_>, names: &Names) -> Explanation {
    let last = lookup.path.last().copied().unwrap_or_default();
    let is_apart = |members: &Vec<Id>| members.contains(&last) && rightful.is_some_and(|id| !members.contains(&id));
    let rings = &ring.context.oracle.rings;
    let is_in_other_ring = rings.len() > 1 && rings.iter().any(is_apart);

    let rightful = rightful.map_or_else(|| "no node".to_owned(), |id| node_name(id, names));
    let text = if !ring.members.contains(&owner) {
        format!(
            "{} had not noticed that {} was gone. The key is {rightful}’s.",
            node_name(last, names),
            node_name(owner, names)
        )
    } else if is_in_other_ring {
        format!("A lookup stays within its own ring, and {rightful} is not on it.")
    } else {
        format!("{rightful} comes first, but {} did not have it as its successor.", node_name(last, names))
    };
    let explanation = Explanation::new(
        format!("The lookup wrongly named {} for key {}.", node_name(owner, names), key_of(lookup)),
        text,
    );
    ring.about(explanation, owner)
}

fn separate_rings(ring: &RingState<'_>, names: &Names) -> Option<Finding> {
    let rings = &ring.context.oracle.rings;
    let smallest = rings.iter().min_by_key(|members| members.len()).filter(|_| rings.len() > 1)?;
    let other = rings.iter().find(|members| *members != smallest)?;
    let is_reachable = |&id: &Id| other.iter().all(|&peer| ring.obstacle_between(id, peer).is_none());
    let is_connected = smallest.iter().all(is_reachable);

    let title = match (rings.len(), &smallest[..]) {
        (2, [alone]) => format!("{} is in a ring of its own.", node_name(alone, names)),
        (count, _) if is_connected => format!("There are still {count} separate rings."),
        (count, _) => format!("The ring has split into {count} rings."),
    };
    let explanation = if is_connected {
        let machines = || smallest.iter().filter_map(|&id| ring.machine(id));
        let restart = machines().map(cmd::crash).chain(machines().map(cmd::restart)).collect();
        let text = "Stabilization only follows pointers. Unless a leftover one links the rings, they never merge.";
        Explanation::new(title, text).offer("Restart the smaller ring", restart)
    } else {
        Explanation::new(title, "Each side took the other for dead, and now has its own owner for every key.")
    };
    let finding = Finding::new("separate-rings", Rank::Safety, ring.about(explanation, smallest[0]));
    // The past tense also tells the status that this harm is a state, which is not "earlier" while it lasts.
    Some(finding.keyed(is_connected.into()).in_past("For a while, there were separate rings."))
}

pub(super) fn shared_identifier(id: Id) -> Explanation {
    let text = "Both have joined, and claim the same keys. Move one to a free identifier.";
    Explanation::new(format!("Two nodes have identifier {id}."), text)
}

/// The running members fall into groups that cannot reach each other.
///
/// Its key is `cut_off` and not the members, because a node that stops, moves or leaves does not split the network again.
fn split_network(ring: &RingState<'_>, cut_off: &[NodeId]) -> Option<Finding> {
    let world = ring.world();
    let is_running = |&machine: &NodeId| !world.is_paused(machine) && world.node(machine).is_some_and(Node::is_member);
    let smaller = smaller_side(world.node_ids().filter(is_running).collect(), &|a, b| ring.obstacle(a, b).is_none());
    let title = match smaller[..] {
        [] => return None,
        [alone] => format!("{} is cut off from the ring.", ring.names().of(alone)),
        _ if ring.context.oracle.rings.len() > 1 => "The network is split.".to_owned(),
        _ => "The ring is breaking apart.".to_owned(),
    };
    let explanation = Explanation::new(title, "Silence looks like a crash, so each side drops the other’s nodes.");
    let finding = Finding::new("network-split", Rank::Service, explanation.at(smaller[0]));
    Some(cut_off.iter().copied().fold(finding, Finding::about))
}

/// The smaller side of the network, whether or not its machines run.
pub(super) fn cut_off_machines(net: &sim::Net) -> Vec<NodeId> {
    smaller_side(net.node_ids().collect(), &|a, b| severed_either_way(net, a, b).is_none())
}

/// Divides machines into those that are connected to the last one and the rest, and returns the smaller part in order.
fn smaller_side(mut others: Vec<NodeId>, are_linked: &dyn Fn(NodeId, NodeId) -> bool) -> Vec<NodeId> {
    let mut side = Vec::from_iter(others.pop());
    let mut visited = 0;
    while let Some(&machine) = side.get(visited) {
        side.extend(others.extract_if(.., |other| are_linked(machine, *other)));
        visited += 1;
    }

    let mut smaller = if others.len() < side.len() { others } else { side };
    smaller.sort_unstable();
    smaller
}

fn paused_members(ring: &RingState<'_>, names: &Names) -> Vec<Finding> {
    let of_member = |&id: &Id| {
        let machine = ring.machine(id).filter(|&machine| ring.world().is_paused(machine))?;
        let text = "Lookups that start there or reach it stall, and to its neighbors it looks dead.";
        let explanation = Explanation::new(format!("{} answers nobody.", node_name(id, names)), text);
        Some(Finding::new("member-paused", Rank::Service, explanation).about(machine))
    };
    ring.members.iter().filter_map(of_member).collect()
}

/// The members that their predecessors cannot reach, and have dropped. Separate rings have a finding of their own.
fn skipped_members(ring: &RingState<'_>, names: &Names) -> Option<Finding> {
    if ring.context.oracle.rings.len() > 1 {
        return None;
    }

    let skipped = ring.members.iter().filter_map(|&id| Some((id, ring.reason_for_skipping(id)?)));
    let skipped: Vec<(Id, Cause)> = skipped.collect();
    let &(id, fault) = skipped.first()?;
    let faults = describe(&[fault], ring.names());

    let explanation = if skipped.len() == 1 {
        let keys = key_range(ring.predecessor(id), id, ring.size());
        let text = format!("{faults}, and silence looks like a crash. Lookups of {keys} go wrong.");
        Explanation::new(format!("{} is taken for dead.", node_name(id, names)), text)
    } else {
        let text = "Their predecessors get no reply in time, and silence looks like a crash.";
        Explanation::new("Several live nodes are taken for dead.", text)
    };
    let finding = Finding::new("skipped", Rank::Service, ring.about(explanation, id));
    Some(if skipped.len() == 1 { finding.keyed(id.into()) } else { finding })
}

fn lossy_neighbors(ring: &RingState<'_>, names: &Names) -> Option<Finding> {
    // A member that is out of reach, or in another ring, is not found again by stabilizing.
    let is_unsteady = |&id: &Id| {
        let predecessor = ring.predecessor(id);
        ring.is_lossy_between(predecessor, id) && ring.obstacle_between(predecessor, id).is_none()
    };
    let id = ring.members.iter().copied().find(is_unsteady).filter(|_| ring.context.oracle.rings.len() == 1)?;
    let text = format!(
        "One lost message can make {} drop it, until stabilizing finds it again.",
        node_name(ring.predecessor(id), names)
    );
    let explanation = Explanation::new(format!("{} can look dead at any time.", node_name(id, names)), text);
    Some(Finding::new("lossy-neighbors", Rank::Service, ring.about(explanation, id)).keyed(id.into()))
}

fn arrival_finding(Arrival { machine, former }: Arrival, ring: &RingState<'_>, names: &Names) -> Option<Finding> {
    let node = ring.world().node(machine)?;
    let Some(id) = ring.id(machine) else {
        let explanation = Explanation::new("The new node cannot join.", "Every identifier is taken.");
        return Some(Finding::new("ring-full", Rank::Role, explanation).about(machine));
    };

    let predecessor = ring.predecessor(id);
    let (phase, rank, explanation) = if !node.is_member() {
        let (rank, explanation) = joining(machine, id, ring, names);
        ("joining", rank, explanation)
    } else if ring.successor_of(predecessor) != Some(id) {
        let text = blocked_stabilization(predecessor, ring, names).unwrap_or_else(|| {
            format!("{} does not point to it yet, and finds out by stabilizing.", node_name(predecessor, names))
        });
        ("joined", Rank::Role, Explanation::new(format!("{} has found its place.", node_name(id, names)), text))
    } else {
        let keys = key_range(predecessor, id, ring.size());
        let text = match former.filter(|&former| former != id) {
            Some(former) => moved_keys(former, id, ring, names),
            None => format!(
                "{} points to it. Only {} gave up keys.",
                node_name(predecessor, names),
                node_name(ring.next_after(id), names)
            ),
        };
        ("linked", Rank::Role, Explanation::new(format!("{} now owns {keys}.", node_name(id, names)), text))
    };
    Some(Finding::new(phase, rank, explanation).about(machine).keyed(id.into()).keyed(rank as u64))
}

/// Says why stabilizing does not bring a member any closer to its true successor, if a fault is in the way.
pub(super) fn blocked_stabilization(id: Id, ring: &RingState<'_>, names: &Names) -> Option<String> {
    let silent = ring.silent_closer_member(id)?;
    let next = ring.next_after(id);
    Some(format!(
        "{} cannot find {}: stabilizing stops at {}, which does not reply in time.",
        node_name(id, names),
        node_name(next, names),
        node_name(silent, names)
    ))
}

fn arrival_after_split(arrival: Arrival, ring: &RingState<'_>, names: &Names) -> Option<Finding> {
    let node = ring.world().node(arrival.machine)?;
    if !node.is_member() {
        return arrival_finding(arrival, ring, names);
    }

    let text = "A new member copies the pointers of one node, so it knows only that node’s ring.";
    let explanation =
        Explanation::new(format!("{} has joined, and the rings stay apart.", node_name(node.id, names)), text);
    // It must outrank the report of the new member's wrong answers, which every member of a split ring gets.
    Some(Finding::new("joined-split-ring", Rank::Service, explanation).about(arrival.machine).keyed(node.id.into()))
}

/// Says what a node that has not joined yet is waiting for.
pub(super) fn joining(machine: NodeId, id: Id, ring: &RingState<'_>, names: &Names) -> (Rank, Explanation) {
    let is_reachable = |&member: &Id| ring.machine(member).is_some_and(|it| ring.obstacle(machine, it).is_none());
    if ring.members.contains(&id) {
        // It can still get in while no node points to the first one.
        let text = "The second has not joined. Move it to a free identifier.";
        return (Rank::Service, Explanation::new(format!("Two nodes have identifier {id}."), text));
    }
    if !ring.members.iter().any(is_reachable) {
        let text = "A node can only join through a member, and it reaches none.";
        return (Rank::Service, Explanation::new(format!("{} cannot join.", node_name(id, names)), text));
    }

    let predecessor = ring.predecessor(id);
    let text = if ring.successor_of(predecessor) == Some(id) {
        format!("It has lost its pointers, and waits until {} drops its old entry.", node_name(predecessor, names))
    } else {
        "It asks a member to look up its own identifier.".to_owned()
    };
    (Rank::Role, Explanation::new(format!("{} is looking for its place.", node_name(id, names)), text))
}

/// The keys that changed owner when a member moved from `former` to `id`.
fn moved_keys(former: Id, id: Id, ring: &RingState<'_>, names: &Names) -> String {
    let others: Vec<Id> = ring.members.iter().copied().filter(|&member| member != id).collect();
    let neighbors = |of: Id| RingState::neighbors_in(&others, of);
    let (Some((old_before, old_after)), Some((before, after))) = (neighbors(former), neighbors(id)) else {
        return String::new();
    };

    let range = |from, to| key_range(from, to, ring.size());
    let distance = |to| ring.world().config().space.distance(before, to);
    if old_after != after {
        format!(
            "{} was the owner, and {} took over {}.",
            node_name(after, names),
            node_name(old_after, names),
            range(old_before, former)
        )
    } else if distance(id) > distance(former) {
        format!("It took {} from {}. No other key moved.", range(former, id), node_name(after, names))
    } else {
        format!("{} took over {}. No other key moved.", node_name(after, names), range(id, former))
    }
}

fn departure_finding(departure: Departure, ring: &RingState<'_>, names: &Names) -> Option<Finding> {
    let Departure { machine, is_latest_command, is_noticed } = departure;
    let id = ring.id(machine).filter(|id| !ring.members.contains(id) && ring.world().node(machine).is_none())?;
    let predecessor = ring.predecessor(id);
    let heir = ring.next_after(id);
    let keys = key_range(predecessor, id, ring.size());
    // As the answer to a crash, it must outrank the report of the lookups that failed with the node.
    let rank = if is_latest_command { Rank::Service } else { Rank::Role };

    let finding = match ring.successor_of(predecessor)? {
        successor if successor == heir && !is_noticed => {
            let text = format!(
                "{} was not pointing to {}, so it has nothing to repair.",
                node_name(predecessor, names),
                node_name(id, names)
            );
            let explanation = Explanation::new(format!("{} owns {keys}.", node_name(heir, names)), text);
            Finding::new("taken-over", rank, ring.about(explanation, heir))
        }
        successor if successor == heir => {
            let text = format!(
                "{} got no reply, and moved on to the next live node that it knew.",
                node_name(predecessor, names)
            );
            let explanation = Explanation::new(format!("{} took over {keys}.", node_name(heir, names)), text);
            Finding::new("taken-over", rank, ring.about(explanation, heir))
        }
        successor if !ring.members.contains(&successor) => {
            let text = format!("Until a query times out, lookups of {keys} name a dead node.");
            let explanation = Explanation::new(
                format!("{} still points to {}.", node_name(predecessor, names), node_name(successor, names)),
                text,
            );
            Finding::new("stale-successor", rank, ring.about(explanation, predecessor))
        }
        _ => return None,
    };
    Some(finding.keyed(id.into()))
}

fn departure_after_split(machine: NodeId, ring: &RingState<'_>, names: &Names) -> Option<Finding> {
    let id = ring.id(machine).filter(|_| ring.world().node(machine).is_none())?;
    let text = "Each ring repairs itself alone, and gives a dead node’s keys to its own next member.";
    let explanation = Explanation::new(format!("{} is gone, and the rings stay apart.", node_name(id, names)), text);
    Some(Finding::new("left-split-ring", Rank::Role, explanation).keyed(id.into()))
}

/// Whether the ring is whole, once no fault separates any neighbors.
fn recovery(ring: &RingState<'_>, names: &Names) -> Option<Finding> {
    let has_fault = |&id: &Id| {
        let predecessor = ring.predecessor(id);
        ring.obstacle_between(predecessor, id).is_some() || ring.is_lossy_between(predecessor, id)
    };
    if ring.members.iter().any(has_fault) {
        return None;
    }

    let is_misled = |&id: &Id| ring.successor_of(id) != Some(ring.next_after(id));
    let Some(misled) = ring.members.iter().copied().find(is_misled) else {
        let text = "Every member has the right successor. A lookup that began earlier can still fail.";
        return Some(Finding::new("one-ring", Rank::Role, Explanation::new("The members form one ring.", text)));
    };

    // Skipping a settled member makes lookups fail. A join or a crash alone skips none, and has findings of its own.
    let skips_settled = |&id: &Id| {
        let first_key = (id + 1) % ring.size();
        ring.successor_of(id).is_some_and(|successor| ring.context.oracle.skipped(first_key, successor).is_some())
    };
    let skipper = ring.members.iter().copied().find(skips_settled);
    let rank = if skipper.is_some() { Rank::Service } else { Rank::Role };
    let id = skipper.unwrap_or(misled);

    if let Some(text) = blocked_stabilization(id, ring, names) {
        let explanation = ring.about(Explanation::new("The ring is not whole.", text), id);
        return Some(Finding::new("repair-blocked", rank, explanation).keyed(rank as u64));
    }

    let text = format!(
        "{} has yet to find its successor, {}, by stabilizing.",
        node_name(id, names),
        node_name(ring.next_after(id), names)
    );
    let explanation = ring.about(Explanation::new("The ring is not whole yet.", text), id);
    Some(Finding::new("ring-not-whole", rank, explanation).keyed(rank as u64))
}

pub(super) fn no_ring() -> Finding {
    let explanation = Explanation::new("The ring is gone.", "A node can only join through a member.");
    Finding::new("no-ring", Rank::Service, explanation)
}
