//! The checks: servers converge, no write is lost, and a merge keeps every edit.
//!
//! Losses and conflicts are found by comparing what a server had and was sent with what it has afterwards.

mod edits;

use std::collections::VecDeque;

use algorithms::bounded::LastN;
use algorithms::clocks::{Dot, Order, VectorClock};
use check::convergence::{self, Deliveries, EVENTUAL_DELIVERY, Reach, STRONG_CONVERGENCE};
use check::{At, Board, Names, Oracle, Property, Reason};
use sim::{Event, Map, Metrics, NodeId, Observer, Outcome, Record, World, cell};

use self::edits::{EditLog, MergeFault};
use super::versions::{Version, context};
use super::{CHECK_US, Cell, Leader, Msg, Note, Policy, State, neighbors};

const NO_LOST_UPDATE: Property =
    Property::always("no-lost-update", "No lost updates", "A write is only replaced by a writer who has seen it");
/// Terry et al., "Session Guarantees for Weakly Consistent Replicated Data", PDIS 1994, §3.3.
const WRITES_FOLLOW_READS: Property = Property::always(
    "writes-follow-reads",
    "Writes follow reads",
    "A write is ordered after the writes that its author had read",
);
const MERGE_KEEPS_EDITS: Property = Property::always(
    "merge-keeps-edits",
    "Merges keep every edit",
    "When edits are merged, added words stay and deleted words do not come back",
);
const CONFLICT: Property =
    Property::sometimes("conflict", "Write conflict", "Two people change the title concurrently");

/// The properties, in display order.
const PROPERTIES: [Property; 6] =
    [NO_LOST_UPDATE, WRITES_FOLLOW_READS, MERGE_KEEPS_EDITS, STRONG_CONVERGENCE, EVENTUAL_DELIVERY, CONFLICT];

#[derive(Clone, Copy, Debug, Default, PartialEq, Metrics)]
pub(super) struct LeadersMetrics {
    pub writes: u64,
    conflicts: u64,
    pub lost_updates: u64,
    converged_ms_max: u64,
    /// Requests that found their server down, or that it lost in a crash.
    pub failed: u64,
    waiting: u64,
}

/// The number of writes that are remembered.
const KEPT: usize = 64;

/// A write and its fate.
#[derive(Clone, Debug)]
pub(super) struct Write {
    pub version: Version,
    pub at: At,
    /// The version that it was dropped for.
    pub lost_to: Option<Version>,
}

/// A server as the oracle saw it last, and the requests sent to it.
#[derive(Clone, Debug, Default)]
struct Server {
    /// None while it is down.
    state: Option<State>,
    /// The numbers of the requested writes that it has not acknowledged, oldest first, each with its step.
    unanswered: VecDeque<(u64, u64)>,
}

#[derive(Clone, Debug)]
pub(super) struct LeadersOracle {
    board: Board,
    reach: Reach,
    servers: Map<NodeId, Server>,
    deliveries: Deliveries<VectorClock>,
    pub writes: LastN<Write, KEPT>,
    pub edits: EditLog,
    /// The write that was lost last, and the one that it lost to.
    pub latest_loss: Option<(Version, Version)>,
    counts: LeadersMetrics,
}

/// The servers that run.
fn leaders(world: &World<Leader>) -> impl Iterator<Item = (NodeId, &Leader)> {
    world.node_ids().filter_map(|id| Some((id, world.node(id)?)))
}

/// The step in which a version was written, if it is still remembered.
fn write_step(writes: &VecDeque<Write>, version: &Version) -> Option<u64> {
    writes.iter().rfind(|write| write.version.clock.dot == version.clock.dot).map(|write| write.at.step)
}

impl LeadersOracle {
    pub fn new(names: Names) -> Self {
        let deliveries = Deliveries::default();
        Self {
            board: Board::new(&PROPERTIES, names),
            reach: Reach::default(),
            servers: Map::new(),
            deliveries,
            writes: LastN::new(),
            edits: EditLog::default(),
            latest_loss: None,
            counts: LeadersMetrics::default(),
        }
    }

    pub fn metrics(&self) -> LeadersMetrics {
        let waiting = self.servers.values().map(|server| server.unanswered.len() as u64).sum();
        LeadersMetrics { converged_ms_max: self.deliveries.longest_us() / 1_000, waiting, ..self.counts }
    }

    /// Records a write. `unseen` says that another server held a concurrent one.
    fn wrote(&mut self, at: At, version: &Version, unseen: bool) {
        self.counts.writes += 1;
        self.counts.conflicts += u64::from(unseen);
        self.writes.push(Write { version: version.clone(), at, lost_to: None });
    }

    /// Judges a write that was dropped for another one.
    fn dropped(&mut self, at: At, node: NodeId, lost: &Version, kept: &Version) {
        let dot: Dot = lost.clock.dot;
        // Somebody has seen it, and replaced it: only that later write can be lost.
        if self.writes.iter().any(|write| write.version.has_seen(lost)) {
            return;
        }
        if let Some(write) =
            self.writes.iter_mut().find(|write| write.version.clock.dot == dot && write.lost_to.is_none())
        {
            write.lost_to = Some(kept.clone());
            self.counts.lost_updates += 1;
            self.latest_loss = Some((lost.clone(), kept.clone()));
        }
        let (property, relation) = if lost.has_seen(kept) {
            (&WRITES_FOLLOW_READS, "which it had replaced")
        } else {
            (&NO_LOST_UPDATE, "whose author never saw it")
        };
        self.board.violate_with(property, at, |names| {
            let [server, author, other] = [node, dot.node, kept.clock.dot.node].map(|node| names.of(node));
            let text =
                format!("{server} drops “{}” from {author} for “{}” from {other}, {relation}", lost.text, kept.text);
            Reason::new(text)
                .blames([node])
                .involves([dot.node, kept.clock.dot.node])
                .cites(write_step(&self.writes, lost))
                .cites(write_step(&self.writes, kept))
        });
    }

    /// A server has accepted a write while it showed `before`.
    fn accepted(&mut self, at: At, node: NodeId, version: &Version, before: &[Version], world: &World<Leader>) {
        // Losses are judged by the versions' clocks, so a clock must not claim more than its author could read.
        if !version.clock.past.at_most(&context(before)) {
            self.board.violate_with(&NO_LOST_UPDATE, at, |names| {
                let text =
                    format!("“{}” at {} replaces writes that its author never saw", version.text, names.of(node));
                Reason::new(text).blames([node])
            });
        }
        let mut elsewhere = leaders(world).filter(|(id, _)| *id != node).flat_map(|(_, leader)| &leader.state.versions);
        let unseen = elsewhere.any(|other| !version.has_seen(other) && !other.has_seen(version));
        self.wrote(at, version, unseen);
    }

    /// These versions have met at a server, which keeps those in `after`.
    fn merged(&mut self, at: At, node: NodeId, met: &[&Version], after: &[Version]) {
        // A version that another one here replaces is not in conflict, and cannot be lost.
        let newest = || met.iter().filter(|version| !met.iter().any(|other| other.has_seen(version)));
        for version in newest() {
            if let Some(rival) = newest().find(|other| version.clock.compare(&other.clock) == Order::Concurrent) {
                self.board.see(&CONFLICT, at, |names| {
                    let [one, other] = [version, rival].map(|version| names.of(version.clock.dot.node));
                    format!("“{}” from {one} and “{}” from {other}", version.text, rival.text)
                });
            }
            if after.contains(version) {
                continue;
            }
            match after.first() {
                Some(kept) => self.dropped(at, node, version, kept),
                None => self.board.violate_with(&NO_LOST_UPDATE, at, |names| {
                    Reason::new(format!("{} drops “{}” and keeps no title", names.of(node), version.text))
                        .blames([node])
                        .involves([version.clock.dot.node])
                        .cites(write_step(&self.writes, version))
                }),
            }
        }
    }

    /// Follows the requests to a server. A write has to be on disk when it is acknowledged.
    fn requests(&mut self, node: NodeId, record: &Record<Leader>, world: &World<Leader>) {
        let unanswered = &mut self.servers.entry(node).or_default().unanswered;
        for outcome in &record.outcomes {
            match outcome {
                Outcome::Noted(Note::Wrote(version)) if matches!(record.event, Event::Command(_)) => {
                    unanswered.push_back((version.clock.dot.number, record.step));
                }
                Outcome::Refused(_) => self.counts.failed += 1,
                Outcome::Replied { .. } => {
                    let durable = cell!(world.disk(node), Cell::State).map_or(0, |state| state.heard.get(node));
                    let request = unanswered.pop_front();
                    if request.is_none_or(|(number, _)| number > durable) {
                        self.board.violate_with(&NO_LOST_UPDATE, At::of(record), |names| {
                            Reason::new(format!("{} acknowledges a write that is not on its disk", names.of(node)))
                                .blames([node])
                                .cites(request.map(|(_, step)| step))
                        });
                    }
                }
                _ => {}
            }
        }
        if !world.is_up(node) {
            self.counts.failed += std::mem::take(unanswered).len() as u64;
        }
    }

    /// Judges a step of a server. Returns whether its state has changed.
    fn follow(&mut self, node: NodeId, record: &Record<Leader>, world: &World<Leader>) -> bool {
        let at = At::of(record);
        let before = self.servers.entry(node).or_default().state.take();
        let Some(after) = world.node(node).map(|leader| &leader.state) else { return false };
        let changed = before.as_ref() != Some(after);
        if let Some(before) = &before {
            let mut incoming: Vec<&Version> = match &record.event {
                Event::Deliver { msg: Msg::Copy { state, .. }, .. } => state.versions.iter().collect(),
                _ => Vec::new(),
            };
            self.edits.observe(at, node, before, after);
            for note in record.notes() {
                if let Note::Wrote(version) = note {
                    self.accepted(at, node, version, &before.versions, world);
                    incoming.push(version);
                }
            }
            if changed || !incoming.is_empty() {
                let met: Vec<&Version> = before.versions.iter().chain(incoming).collect();
                self.merged(at, node, &met, &after.versions);
            }
        } else {
            // Writes that a crash has taken back replace nothing, and their numbers are used again.
            self.edits.roll_back(node, after);
            self.writes
                .retain(|write| write.version.clock.dot.node != node || write.version.clock.dot.is_in(&after.heard));
        }
        self.servers.entry(node).or_default().state = if changed { Some(after.clone()) } else { before };
        changed
    }

    /// Compares a server that has changed with the others.
    fn judge(&mut self, at: At, node: NodeId, world: &World<Leader>) {
        let Some(leader) = world.node(node) else { return };
        let title = |leader: &Leader| leader.state.title(world.config().policy());
        for (id, other) in leaders(world).filter(|(id, _)| *id != node) {
            if leader.state.heard == other.state.heard && leader.state.versions != other.state.versions {
                convergence::compare(&mut self.board, at, (node, &title(leader)), (id, &title(other)));
            }
        }
        self.judge_merge(at, node, world);
        self.deliver(at, world);
    }

    /// Compares the title that a server's readers get with the edits behind it.
    fn judge_merge(&mut self, at: At, node: NodeId, world: &World<Leader>) {
        let Some(leader) = world.node(node) else { return };
        if world.config().policy() != Policy::MergeWords {
            return;
        }
        let title = leader.state.title(Policy::MergeWords);
        let Some(fault) = self.edits.fault(&leader.state.versions, &title) else { return };
        self.board.violate_with(&MERGE_KEEPS_EDITS, at, |names| {
            let MergeFault { word, author, step, was_deleted } = &fault;
            let (verb, edit) = if *was_deleted { ("brings back", "deleted") } else { ("loses", "added") };
            let (server, editor) = (names.of(node), names.of(*author));
            Reason::new(format!("{server} merges to “{title}” and {verb} “{word}”, which {editor} {edit}"))
                .blames([node])
                .involves([*author])
                .cites([*step])
        });
    }

    fn deliver(&mut self, at: At, world: &World<Leader>) {
        let members = self.deliveries.members();
        let heard: Vec<VectorClock> =
            members.iter().filter_map(|&id| Some(world.node(id)?.state.heard.clone())).collect();
        // In a ring a change passes every server, and each may just have sent.
        let hops = members.len().saturating_sub(1) as u64;
        let bound_us = hops * (2 * world.config().copy_us + self.reach.hop_us()) + 2 * CHECK_US;
        self.deliveries.look(&mut self.board, at, bound_us, &heard);
    }

    fn regroup(&mut self, at: At, world: &World<Leader>) {
        let nodes: Vec<NodeId> = world.node_ids().collect();
        let (topology, count) = (world.config().topology, world.machine_count() as u32);
        let group =
            self.reach.group(world, &nodes, false, |from, to| neighbors(topology, from, count).any(|id| id == to));
        self.deliveries.regroup(&mut self.board, group);
        self.deliver(at, world);
    }
}

impl Observer<Leader> for LeadersOracle {
    fn observe(&mut self, record: &Record<Leader>, world: &World<Leader>) {
        let at = At::of(record);
        self.board.observe(at);
        if self.reach.observe(record, world) {
            self.regroup(at, world);
        }
        // A new policy changes what readers get without a step of any server.
        if matches!(record.event, Event::Command(_)) {
            for node in world.node_ids() {
                self.judge_merge(at, node, world);
            }
        }
        if let Some(node) = record.event.node().filter(|node| node.index() < world.machine_count()) {
            self.requests(node, record, world);
            if self.follow(node, record, world) {
                self.judge(at, node, world);
            }
        }
    }
}

impl Oracle<Leader> for LeadersOracle {
    fn basis(&self, property: &Property, _now_us: u64) -> String {
        match *property {
            NO_LOST_UPDATE => format!("{} writes, {} of them in conflict", self.counts.writes, self.counts.conflicts),
            EVENTUAL_DELIVERY => format!("within {} ms", self.deliveries.longest_us() / 1_000),
            _ => String::new(),
        }
    }

    fn board(&self) -> Option<&Board> {
        Some(&self.board)
    }
}

#[cfg(test)]
mod tests;
