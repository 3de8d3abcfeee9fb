//! Summaries of a world: the hash of its state, per-node fingerprints and a size estimate.

use std::hash::{Hash, Hasher};

use crate::disk::Write;
use crate::hash::StableHasher;
use crate::network::{Flight, Link, LinkProfile, NodeId};
use crate::protocol::Protocol;
use crate::queue::Entry;

use super::lists::Neighbors;
use super::machines::Machine;
use super::net::Net;
use super::record::{Outcome, Record};
use super::{Deferred, Node, TimerSlot, World};

impl<P: Protocol> World<P> {
    /// Returns a lower bound on the world's memory use, in bytes.
    ///
    /// Excludes spare capacity and the heap data of the protocol's own types, such as logs, maps and payloads.
    #[must_use]
    pub fn bytes_estimate(&self) -> usize {
        let profiles = self.links.iter().filter(|link| link.profile.is_some()).count();

        size_of::<Self>()
            + self.nodes.iter().map(Node::bytes_estimate).sum::<usize>()
            + self.machines.iter().map(Machine::bytes_estimate).sum::<usize>()
            + self.links.len() * size_of::<Link>()
            + profiles * size_of::<LinkProfile>()
            + self.flights.len() * (size_of::<Option<Flight>>() + size_of::<Neighbors>() + size_of::<Option<P::Msg>>())
            + self.queue.bytes()
    }

    /// Returns a 64-bit hash of the [digest](Self::digest) and all state: nodes, disks, clocks, timers, links and messages
    /// in flight.
    ///
    /// Idle time does not affect it. The protocol's configuration is excluded. It changes with the layout of the protocol's
    /// types, so compare it within one build, and do not store it.
    #[must_use]
    pub fn state_hash(&self) -> u64 {
        let mut hasher = self.step_hasher.clone();
        self.net.hash_cluster(&mut hasher);

        for (node, machine) in self.nodes.iter().zip(&self.machines) {
            machine.hash_status(&mut hasher);
            node.state.hash(&mut hasher);
            machine.hash_clock_and_counters(&mut hasher);
            node.drive.hash(&mut hasher);
            node.hash_timers(&mut hasher);
            node.hash_deferred(&mut hasher);
        }

        self.links.hash(&mut hasher);
        for slot in self.all_slots() {
            self.net.hash_flight(slot, &mut hasher);
            if let Some(msg) = &self.messages[slot as usize] {
                msg.hash(&mut hasher);
            }
        }

        self.net.hash_positions(&mut hasher);
        hasher.finish()
    }

    /// Hashes all that the latest step has done: its effects with their payloads, and the state in which it has left its
    /// node, or all nodes if it has none.
    pub(crate) fn step_fingerprint(&self, record: &Record<P>) -> u64 {
        let mut hasher = StableHasher::new(0);
        for outcome in &record.outcomes {
            match outcome {
                // The slot also depends on what other nodes have sent.
                Outcome::Sent { id, slot, .. } => (id, &self.messages[slot.0 as usize]).hash(&mut hasher),
                _ => outcome.hash(&mut hasher),
            }
        }

        for (index, (node, machine)) in self.nodes.iter().zip(&self.machines).enumerate() {
            if record.event.node().is_none_or(|id| id.index() == index) {
                node.state.hash(&mut hasher);
                machine.hash_clock_and_counters(&mut hasher);
                node.hash_timers(&mut hasher);
                node.hash_deferred(&mut hasher);
            }
        }
        hasher.finish()
    }

    /// Hashes a node's status (up, down or paused), durable disk contents, clock, RNG counters, and timers with their
    /// firing order.
    ///
    /// Excludes the process's memory. Unlike the state hash, the fingerprint does not depend on how the state was reached.
    #[cfg(not(target_family = "wasm"))]
    #[must_use]
    pub fn machine_fingerprint(&self, id: NodeId) -> u64 {
        let node = &self.nodes[id.index()];
        let machine = &self.machines[id.index()];

        let mut hasher = StableHasher::new(machine.up.into());
        machine.paused.hash(&mut hasher);
        machine.hash_clock_and_counters(&mut hasher);
        node.drive.durable.hash(&mut hasher);

        let timers = node.timers.iter().map(|slot| {
            let earlier_ties =
                node.timers.iter().filter(|other| other.due_us == slot.due_us && other.sequence < slot.sequence);
            StableHasher::of(&(slot.timer, slot.due_us, earlier_ties.count()))
        });
        timers.fold(hasher.finish(), u64::wrapping_add)
    }
}

impl<P: Protocol> Node<P> {
    fn bytes_estimate(&self) -> usize {
        size_of::<Self>()
            + self.timers.len() * size_of::<TimerSlot<P::Timer>>()
            + self.deferred.len() * size_of::<Deferred<P>>()
            + size_of_val(self.drive.durable.entries())
            + self.drive.pending() * size_of::<Write<P>>()
    }

    fn hash_deferred(&self, hasher: &mut StableHasher) {
        for deferred in &self.deferred {
            (deferred.write_number, deferred.cause).hash(hasher);
            deferred.effect.hash(hasher);
        }
    }

    /// Hashes the running timers, sorted by id.
    fn hash_timers(&self, hasher: &mut StableHasher) {
        // An insertion sort: a node has few timers, and this code is compiled for each protocol, so it should be small.
        let mut timers: Vec<&TimerSlot<P::Timer>> = Vec::with_capacity(self.timers.len());
        for slot in &self.timers {
            timers.insert(timers.partition_point(|other| other.timer < slot.timer), slot);
        }

        for slot in timers {
            (slot.timer, slot.due_us, slot.cause).hash(hasher);
        }
    }
}

impl Machine {
    fn bytes_estimate(&self) -> usize {
        size_of::<Self>() + self.backlog.len() * size_of::<Entry>()
    }

    fn hash_status(&self, hasher: &mut StableHasher) {
        (self.presence, self.incarnation, self.paused, self.position).hash(hasher);
    }

    fn hash_clock_and_counters(&self, hasher: &mut StableHasher) {
        self.clock.hash(hasher);
        self.counters.hash(hasher);
    }
}

impl Net {
    fn hash_cluster(&self, hasher: &mut StableHasher) {
        self.step.hash(hasher);
        (self.cluster.link, self.cluster.disk_sync_us).hash(hasher);
    }

    fn hash_flight(&self, slot: u32, hasher: &mut StableHasher) {
        if let Some(flight) = &self.flights[slot as usize] {
            (flight.id, flight.cause, flight.sent_us, flight.due_us).hash(hasher);
            (flight.held_by_link, flight.held_individually, flight.remaining_us).hash(hasher);
        }
    }

    fn hash_positions(&self, hasher: &mut StableHasher) {
        if self.distance_us() > 0 {
            for node in (0..self.machines.len() as u32).map(NodeId) {
                self.place(node).hash(hasher);
            }
        }
    }
}
