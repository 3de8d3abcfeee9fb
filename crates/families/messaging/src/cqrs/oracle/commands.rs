//! Follows the commands that wait at each client for the event store.

use sim::{Map, NodeId, Record, World};

use crate::cqrs::{Node, Note};
use crate::events::{Reply, StoreNote};

/// A client's unfinished commands.
#[derive(Clone, Copy, Debug)]
struct Backlog {
    count: u64,
    /// The time at which the current command started.
    since_us: u64,
}

#[derive(Clone, Debug, Default)]
pub(in crate::cqrs) struct Commands {
    backlogs: Map<NodeId, Backlog>,
    /// The commands that a client lost in a crash or had no room for.
    pub dropped: u64,
}

impl Commands {
    pub fn observe(&mut self, record: &Record<Node>, world: &World<Node>) {
        let Some(node) = record.event.node() else { return };
        let before = self.backlogs.remove(&node);
        let Some(client) = world.node(node).and_then(Node::client) else {
            self.dropped += before.map_or(0, |backlog| backlog.count);
            return;
        };
        let mut since_us = before.map_or(record.time_us, |backlog| backlog.since_us);
        for note in record.notes() {
            match note {
                Note::Store(StoreNote::Finished { reply: Reply::Dropped, .. }) => self.dropped += 1,
                Note::Store(StoreNote::Finished { .. }) => since_us = record.time_us,
                _ => {}
            }
        }
        if !client.handler.jobs.is_empty() {
            self.backlogs.insert(node, Backlog { count: client.handler.jobs.len() as u64, since_us });
        }
    }

    pub fn waiting(&self) -> u64 {
        self.backlogs.values().map(|backlog| backlog.count).sum()
    }

    /// Returns the time that a client's current command has taken so far, or 0 if it has none.
    pub fn wait_us(&self, client: NodeId, now_us: u64) -> u64 {
        self.backlogs.get(&client).map_or(0, |backlog| now_us - backlog.since_us)
    }
}
