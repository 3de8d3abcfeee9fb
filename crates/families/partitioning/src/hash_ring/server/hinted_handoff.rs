//! Hinted handoff: a coordinator keeps a write for a replica that does not answer, and delivers it later (Dynamo §4.6).

use sim::{Fx, NodeId, Set};

use super::Server;
use crate::hash_ring::{Entry, HashRing, Msg, Note, Version, Versioned};

impl Server {
    /// Stores a hint for each of these replicas, unless the current hint for that replica and key is at least as new.
    pub(super) fn store_hint(
        &mut self,
        mut replicas: Vec<NodeId>,
        key: &str,
        stored: Versioned,
        fx: &mut Fx<'_, HashRing>,
    ) {
        let hints = &self.state.hints;
        replicas
            .retain(|&replica| hints.get(&(replica, key.to_owned())).is_none_or(|hint| hint.version < stored.version));
        if replicas.is_empty() {
            return;
        }

        for &replica in &replicas {
            fx.note(Note::HintKept { replica, key: key.to_owned() });
        }
        // One log entry covers all replicas: a backlog on the local disk may be why the replicas seem unresponsive, and
        // an entry for each would add to it.
        self.log(Entry::Hint(replicas, key.to_owned(), stored), fx);
    }

    /// Sends each replica its first pending hint. With `only`, skips all other replicas.
    pub(super) fn send_hints(&self, only: Option<NodeId>, fx: &mut Fx<'_, HashRing>) {
        let mut contacted = Set::new();
        for ((replica, key), &stored) in &self.state.hints {
            if only.is_none_or(|only| only == *replica) && contacted.insert(*replica) {
                fx.send(*replica, Msg::Hint { epoch: self.view.epoch, key: key.clone(), stored });
            }
        }
    }

    /// Deletes a delivered hint, and sends the replica its next one.
    pub(super) fn on_hint_acked(&mut self, replica: NodeId, key: String, version: Version, fx: &mut Fx<'_, HashRing>) {
        let hint_id = (replica, key.clone());
        if self.state.hints.get(&hint_id).is_some_and(|hint| hint.version <= version) {
            fx.note(Note::HintDelivered { replica, key });
            self.state.hints.remove(&hint_id);
            self.send_hints(Some(replica), fx);
        }
    }

    /// Drops the hints for servers that are no longer replicas of the key.
    pub(super) fn drop_obsolete_hints(&mut self) {
        let rings = &self.rings;
        self.state.hints.retain(|(replica, key), _| rings.replicas(key).contains(*replica));
    }
}
