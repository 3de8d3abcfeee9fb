//! State fingerprints, which define when the search treats two states as equivalent.
//!
//! A state consists of the time; each node's memory, disk, timers, incarnation and count of random draws; the messages
//! in flight; the usage of the scope's bounds; and the oracle state that safety depends on. These are left out:
//!
//! - Step numbers, causes and the digest. No protocol can read them, and oracles only quote them.
//! - Message and write numbers. They key the draws for latency, loss and sync time, and a search draws none of those.
//! - Queue sequence numbers, except for the order of one node's timers. Timers of different nodes that are due together
//!   commute, because no message arrives between them.
//! - Unsynced writes and disk modes. Every move ends with all disks synced, and a crash that loses writes sets the mode
//!   first.
//! - An oracle's metrics, evidence and liveness deadlines.
//! - If the oracle declares them: obsolete messages, unused incarnations, and the identities of symmetric nodes.
//!
//! Only 64 bits of each state are kept. Among 300,000 states, the chance that any two collide is about 1 in 400
//! million.

use std::hash::Hash;

use sim::hash::{StableHasher, mix};
use sim::{NodeId, Protocol};

use super::{Searchable, State};

/// A multiset of facts about a state, as a hash. The order in which they are added does not matter.
#[derive(Debug)]
pub struct Identity {
    /// The sum of the hashes of the facts that belong to no symmetric node.
    shared: u64,
    /// The same sum for the facts about each symmetric node.
    symmetric: Vec<u64>,
}

impl Identity {
    /// Adds a fact that names no symmetric node.
    pub fn add(&mut self, fact: impl Hash) {
        self.shared = self.shared.wrapping_add(StableHasher::of(&fact));
    }

    /// Adds a fact about one node. The fact itself must not name a symmetric node.
    pub fn add_to(&mut self, node: NodeId, fact: impl Hash) {
        match self.symmetric.get_mut(node.index()) {
            Some(sum) => *sum = sum.wrapping_add(StableHasher::of(&fact)),
            None => self.add((node, fact)),
        }
    }
}

impl<P: Protocol, O: Searchable<P>> State<P, O> {
    /// Returns a hash that is equal for states whose futures are equivalent for safety.
    #[must_use]
    pub fn fingerprint(&self) -> u64 {
        let world = &self.world;
        let symmetric = O::symmetric(world.config());
        let mut identity = Identity { shared: 0, symmetric: vec![0; symmetric as usize] };
        identity.add((world.time_us(), self.usage));

        for id in world.node_ids() {
            let incarnation = O::uses_incarnation(world.config(), id).then(|| world.incarnation(id));
            identity.add_to(id, (world.machine_fingerprint(id), incarnation));
            if let Some(node) = world.node(id) {
                O::identify_node(id, node, &mut identity);
            }
        }

        for flight in self.relevant_flights() {
            let (from, to) = (flight.id.from, flight.id.to);
            assert!(from.max(to).0 >= symmetric, "symmetric nodes must not send messages to each other");
            // A held message has no deadline. All that matters is whether it has been counted as late.
            let age = if flight.held() { u64::from(flight.sent_us < world.time_us()) } else { flight.due_us };
            identity.add_to(from.min(to), (b'm', from.max(to), from < to, age, flight.msg));
        }

        self.oracle.identify(&mut identity);
        identity.symmetric.into_iter().map(mix).fold(identity.shared, u64::wrapping_add)
    }
}
