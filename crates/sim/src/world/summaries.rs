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
use super::timers::TimerSlot;
use super::{Deferred, Node, World};

impl<P: Protocol> World<P> {
    /// Returns a lower bound on the world's memory use, in bytes.
    ///
    /// Excludes spare capacity and the heap data of the protocol's own types, such as logs, maps and payloads.
    #[must_use]
    pub fn bytes_estimate(&self) -> usize {
        let mut bytes = size_of::<Self>() + self.net.heap_bytes() + self.messages.len() * size_of::<Option<P::Msg>>();
        for node in &self.nodes {
            bytes += node.bytes_estimate();
        }
        bytes
    }

    /// Returns the sum of the running nodes' [`Protocol::keyframe_bytes`].
    #[must_use]
    pub fn keyframe_bytes(&self) -> usize {
        let mut bytes = 0;
        for node in &self.nodes {
            bytes += node.state.as_ref().map_or(0, P::keyframe_bytes);
        }
        bytes
    }

    /// Returns a 64-bit hash of the [digest](Self::digest) and all state: nodes, disks, clocks, timers, links and messages
    /// in flight.
    ///
    /// Idle time does not affect it. The protocol's configuration is excluded. It changes with the layout of the protocol's
    /// types, so compare it within one build, and do not store it.
    #[must_use]
    pub fn state_hash(&self) -> u64 {
        let mut hasher = self.step_hasher.clone();
        self.net.hash_state(&mut hasher);

        for index in 0..self.nodes.len() {
            self.hash_process(index, &mut hasher);
            let node = &self.nodes[index];
            node.disk.hash(&mut hasher);
            for write in &node.unsynced.0 {
                write.hash(&mut hasher);
            }
        }

        for &slot in &self.all_slots() {
            self.messages[slot as usize].hash(&mut hasher);
        }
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

        for index in 0..self.nodes.len() {
            if record.event.node().is_none_or(|id| id.index() == index) {
                self.hash_process(index, &mut hasher);
            }
        }
        hasher.finish()
    }

    /// Hashes all that a node's handlers can change, except its disk.
    #[inline(never)]
    fn hash_process(&self, index: usize, hasher: &mut StableHasher) {
        let node = &self.nodes[index];
        let machine = &self.machines[index];
        node.state.hash(hasher);
        machine.hash_clock_and_counters(hasher);
        machine.hash_timers(&|position| StableHasher::of(&node.timers[position]), hasher);

        for deferred in &node.deferred.0 {
            (deferred.write_number, deferred.cause, &deferred.effect).hash(hasher);
        }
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
        node.disk.hash(&mut hasher);

        let timers = node.timers.iter().zip(&machine.timers).map(|(timer, slot)| {
            let earlier_ties =
                machine.timers.iter().filter(|other| other.due_us == slot.due_us && other.sequence < slot.sequence);
            StableHasher::of(&(timer, slot.due_us, earlier_ties.count()))
        });
        timers.fold(hasher.finish(), u64::wrapping_add)
    }
}

impl<P: Protocol> Node<P> {
    fn bytes_estimate(&self) -> usize {
        size_of::<Self>()
            + self.timers.len() * size_of::<P::Timer>()
            + self.deferred.0.len() * size_of::<Deferred<P>>()
            + size_of_val(self.disk.entries())
            + self.unsynced.0.len() * size_of::<Write<P>>()
    }
}

impl Machine {
    fn bytes_estimate(&self) -> usize {
        size_of::<Self>()
            + self.backlog.len() * size_of::<Entry>()
            + self.timers.len() * size_of::<TimerSlot>()
            + self.drive.bytes_estimate()
    }

    fn hash_clock_and_counters(&self, hasher: &mut StableHasher) {
        self.clock.hash(hasher);
        self.counters.hash(hasher);
    }

    /// Hashes the running timers, whatever their order. `id_hash` hashes the id of the timer at a position.
    fn hash_timers(&self, id_hash: &dyn Fn(usize) -> u64, hasher: &mut StableHasher) {
        let timers = self.timers.iter().enumerate();
        let hashes = timers.map(|(position, slot)| StableHasher::of(&(id_hash(position), slot.due_us, slot.cause)));
        hasher.write_u64(hashes.fold(0, u64::wrapping_add));
    }
}

impl Net {
    fn heap_bytes(&self) -> usize {
        let profiles = self.links.iter().filter(|link| link.profile.is_some()).count();

        self.machines.iter().map(Machine::bytes_estimate).sum::<usize>()
            + self.links.len() * size_of::<Link>()
            + profiles * size_of::<LinkProfile>()
            + self.flights.len() * (size_of::<Option<Flight>>() + size_of::<Neighbors>())
            + self.queue.bytes()
    }

    /// Hashes all state that [`World::hash_process`] leaves out.
    fn hash_state(&self, hasher: &mut StableHasher) {
        (self.step, self.cluster.link, self.cluster.disk_sync_us).hash(hasher);
        for machine in &self.machines {
            (machine.presence, machine.incarnation, machine.paused, machine.position, &machine.drive).hash(hasher);
        }

        self.links.hash(hasher);
        for (_, flight) in self.flight_slots() {
            (flight.id, flight.cause, flight.sent_us, flight.due_us).hash(hasher);
            (flight.held_by_link, flight.held_individually, flight.remaining_us).hash(hasher);
        }

        if self.distance_us() > 0 {
            for node in (0..self.machines.len() as u32).map(NodeId) {
                self.place(node).hash(hasher);
            }
        }
    }
}
