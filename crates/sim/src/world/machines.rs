//! The protocol-independent state of a node, and its lifecycle: joining, crashing, resuming and leaving.

use crate::clock::Clock;
use crate::network::{Link, NodeId};
use crate::protocol::{DrawCounters, RequestId};
use crate::queue::{Entry, EntryKind};
use crate::random::{Domain, Source};

use super::drive::Drive;
use super::timers::TimerSlot;
use super::{NODES_MAX, Net, Presence};

/// The state of a node that does not depend on the protocol.
#[derive(Clone, Debug)]
pub(super) struct Machine {
    pub(super) presence: Presence,
    /// Whether the node has booted and not crashed since. A paused node is up.
    pub(super) up: bool,
    pub(super) incarnation: u32,
    pub(super) paused: bool,
    /// Entries that reached the front of the event queue while the process was paused. Some may not be due yet.
    pub(super) backlog: Vec<Entry>,
    pub(super) clock: Clock,
    pub(super) timers: Vec<TimerSlot>,
    pub(super) drive: Drive,
    /// The source of this incarnation's random draws.
    pub(super) source: Source,
    pub(super) counters: DrawCounters,
    /// The sequence number of the queue entry for the oldest unsynced write, or 0 if no sync is scheduled.
    pub(super) sync_sequence: u64,
    pub(super) last_request: Option<RequestId>,
    /// The node's position, if a command has set it.
    pub(super) position: Option<(i32, i32)>,
}

impl Machine {
    pub(super) fn new(seed: u64, node: NodeId, presence: Presence) -> Self {
        Self {
            presence,
            up: false,
            incarnation: 0,
            paused: false,
            backlog: Vec::new(),
            clock: Clock::default(),
            timers: Vec::new(),
            drive: Drive::default(),
            source: random_source(seed, node, 0),
            counters: Vec::new(),
            sync_sequence: 0,
            last_request: None,
            position: None,
        }
    }
}

fn random_source(seed: u64, node: NodeId, incarnation: u32) -> Source {
    Source::new(seed, Domain::Node, &[u64::from(node.0), u64::from(incarnation)])
}

impl Net {
    /// Allocates the id of a request that `node` receives now, or returns `None` if the node id is unknown.
    pub(super) fn next_request_id(&mut self, node: NodeId) -> Option<RequestId> {
        let machine = self.machines.get_mut(node.index())?;
        let ordinal = match machine.last_request {
            Some(last) if last.at_us == self.time_us => last.ordinal + 1,
            _ => 0,
        };

        let id = RequestId { at_us: self.time_us, node, ordinal };
        machine.last_request = Some(id);
        Some(id)
    }

    /// Takes a machine down, clears its volatile state and advances its incarnation.
    ///
    /// Returns the slots of the messages that had arrived during a pause and will never be read.
    pub(super) fn stop_machine(&mut self, node: NodeId) -> Vec<u32> {
        let machine = &mut self.machines[node.index()];
        machine.up = false;
        machine.paused = false;
        machine.counters.clear();
        machine.timers.clear();
        machine.sync_sequence = 0;
        machine.incarnation += 1;
        machine.source = random_source(self.seed, node, machine.incarnation);

        let mut unread = Vec::new();
        for entry in std::mem::take(&mut machine.backlog) {
            if entry.time_us > self.time_us {
                self.queue.push(entry.time_us, entry.sequence, entry.kind);
            } else if let EntryKind::Arrival(slot) = entry.kind
                && self.flights[slot as usize].as_ref().is_some_and(|flight| flight.sequence == entry.sequence)
            {
                unread.push(slot);
            }
        }
        unread
    }

    /// Resumes a paused process and returns its backlog to the event queue.
    pub(super) fn unpause(&mut self, node: NodeId) {
        let machine = &mut self.machines[node.index()];
        machine.paused = false;

        // The entries keep their original times, so the overdue ones run first, in the order in which they were due.
        for entry in std::mem::take(&mut machine.backlog) {
            self.queue.push(entry.time_us, entry.sequence, entry.kind);
        }
    }

    /// Adds a machine with links to all others, without booting it.
    ///
    /// Returns `false` if the id is out of range or has ever been used.
    pub(super) fn add_machine(&mut self, node: NodeId) -> bool {
        if node.0 >= NODES_MAX || self.presence(node) != Presence::Absent {
            return false;
        }

        if node.index() >= self.machines.len() {
            self.grow(node.index() + 1);
        }

        self.machines[node.index()].presence = Presence::Present;
        for other in self.node_ids().collect::<Vec<_>>() {
            self.heal(node, other);
            self.heal(other, node);
        }
        self.reset_links_of(node);
        true
    }

    /// Removes a machine that is down for good, and returns the slots of the messages that were on its links.
    pub(super) fn remove_machine(&mut self, node: NodeId) -> Vec<u32> {
        let mut dropped = Vec::new();
        for other in self.node_ids().collect::<Vec<_>>() {
            for (from, to) in self.directions(node, other, other != node) {
                dropped.append(&mut self.cut(from, to));
            }
        }

        let machine = &mut self.machines[node.index()];
        machine.presence = Presence::Removed;
        machine.drive = Drive::default();
        dropped
    }

    /// Makes room for `count` node ids. The new machines are absent, and their links are down.
    fn grow(&mut self, count: usize) {
        let seed = self.seed;
        let old_count = self.machines.len();
        self.machines.extend((old_count..count).map(|id| Machine::new(seed, NodeId(id as u32), Presence::Absent)));

        let mut old_links = std::mem::take(&mut self.links).into_iter();
        for from in 0..count {
            for to in 0..count {
                let existing = if from < old_count && to < old_count { old_links.next() } else { None };
                self.links.push(existing.unwrap_or_else(|| Link { up: false, ..Link::new(seed, from, to) }));
            }
        }
    }
}
