//! Clients that each eject a silent cache server by themselves, as twemproxy does with `auto_eject_hosts`.
//!
//! An ejected server's keys go to the next server clockwise for a while. No other client learns of it, so two clients can use
//! different servers for one key, and a server that returns still has its old values.

use sim::{Fx, Map, NodeId};

use super::{HashRing, Note, Table};

/// The time for which a server stays ejected, in retry timeouts.
const EJECTION_TIMEOUTS: u64 = 20;

/// The servers that one client has ejected, each with the time of its return on that client's clock.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Ejections {
    until_us: Map<NodeId, u64>,
    /// The server that the latest request went to.
    asked: Option<NodeId>,
}

impl Ejections {
    /// Ejects the server that was asked last.
    pub fn on_timeout(&mut self, fx: &mut Fx<'_, HashRing>) {
        if let Some(server) = self.asked.take() {
            self.until_us.insert(server, fx.monotonic_us() + EJECTION_TIMEOUTS * fx.config().retry_us);
            fx.note(Note::Ejected { server });
        }
    }

    /// Chooses the first server clockwise from a key that is not ejected. If all are, it takes them all back.
    pub fn choose(&mut self, table: &Table, key: &str, now_us: u64) -> Option<NodeId> {
        self.until_us.retain(|_, until_us| *until_us > now_us);
        if self.server_for(table, key).is_none() {
            self.until_us.clear();
        }

        self.asked = self.server_for(table, key);
        self.asked
    }

    /// The first server clockwise from a key that was not ejected at the latest request.
    pub fn server_for(&self, table: &Table, key: &str) -> Option<NodeId> {
        let order = table.preference_list(key, table.nodes().len() as u32);
        order.into_iter().find(|server| !self.until_us.contains_key(server))
    }
}
