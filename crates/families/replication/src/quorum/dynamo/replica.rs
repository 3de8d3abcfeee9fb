//! A replica in Dynamo mode: it accepts every write, and keeps concurrent versions as siblings.

use sim::{Actor, Disk, Fx, NodeId, RequestId, bug, cell};

use super::{Sibling, SiblingTable, merge};
use crate::quorum::{Cell, Msg, Node, Note, Op, Ret, SYNC_INTERVAL_US, StoreReason, Timer, draw};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(in crate::quorum) struct DynamoReplica {
    pub table: SiblingTable,
    /// Selects the next peer for anti-entropy.
    peer_cursor: u32,
}

impl DynamoReplica {
    /// Merges versions into a key's siblings, and saves the table if they changed.
    fn store(&mut self, key: u64, incoming: &[Sibling], reason: StoreReason, from: NodeId, fx: &mut Fx<'_, Node>) {
        let siblings = self.table.entry(key).or_default();
        let before = siblings.clone();
        merge(siblings, incoming);
        if bug!(fx, last_write_wins) {
            // The writer of the later timestamp never saw the other values, which may have been acknowledged.
            let latest = siblings.drain(..).max_by_key(|sibling| sibling.written_us);
            siblings.extend(latest);
        }

        if *siblings != before {
            fx.save(Cell::Siblings(self.table.clone()));
            if reason != StoreReason::Write {
                fx.note(Note::CaughtUp { reason, from, key });
            }
        }
    }
}

impl Actor<Node> for DynamoReplica {
    fn boot(disk: &Disk<Node>, fx: &mut Fx<'_, Node>) -> Self {
        let after_us = fx.draw(draw::SYNC, SYNC_INTERVAL_US / 2, SYNC_INTERVAL_US);
        fx.set_timer(Timer::Push, after_us);
        Self { table: cell!(disk, Cell::Siblings).cloned().unwrap_or_default(), peer_cursor: 0 }
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, fx: &mut Fx<'_, Node>) {
        match msg {
            Msg::Read { origin, key } => {
                let siblings = self.table.get(&key).cloned().unwrap_or_default();
                fx.send_durable(from, Msg::Siblings { origin, siblings });
            }
            Msg::Put { reason, origin, key, siblings } => {
                self.store(key, &siblings, reason, from, fx);
                if reason == StoreReason::Write {
                    fx.send_durable(from, Msg::Ack { origin, key });
                }
            }
            Msg::Push(table) => {
                for (key, siblings) in table {
                    self.store(key, &siblings, StoreReason::AntiEntropy, from, fx);
                }
            }
            _ => {}
        }
    }

    /// Anti-entropy: sends the whole table to each of the other replicas in turn.
    fn on_timer(&mut self, _: Timer, fx: &mut Fx<'_, Node>) {
        fx.set_timer(Timer::Push, SYNC_INTERVAL_US);

        let n = fx.config().n;
        if fx.config().anti_entropy && n > 1 && !self.table.is_empty() {
            self.peer_cursor = self.peer_cursor % (n - 1) + 1;
            fx.send(NodeId((fx.me().0 + self.peer_cursor) % n), Msg::Push(self.table.clone()));
        }
    }

    fn on_request(&mut self, id: RequestId, _: Op, fx: &mut Fx<'_, Node>) {
        fx.reply(id, Ret::Refused);
    }
}
