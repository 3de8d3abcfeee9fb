//! A server: a replica, which stores keys and compares them with the others, or a spare server, which keeps hints.

use sim::{Actor, Disk, Fx, Map, NodeId, RequestId, bug, cell};

use super::{Cell, KEYS_MAX, Msg, Node, Note, Op, Ret, SYNC_US, Stored, Table, Timer, Why, draw, tree};

/// What a server remembers. All but whose turn it is was on disk before anybody else heard of it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Replica {
    pub table: Table,
    /// What it keeps, by the replica that it is for and its key.
    pub hints: Map<(NodeId, u64), Stored>,
    /// Counts comparisons: the others are asked in turn.
    turn: u32,
}

impl Replica {
    /// The newest that it has of a key, hints included.
    pub fn newest(&self, key: u64) -> Option<Stored> {
        let hints = self.hints.iter().filter(|((_, hinted), _)| *hinted == key).map(|(_, stored)| *stored);
        hints.chain(self.table.get(&key).copied()).max()
    }

    /// Stores what is newer. What did not come from whoever wrote it is worth a note.
    fn take(&mut self, keys: &[(u64, Stored)], why: Why, from: NodeId, fx: &mut Fx<'_, Node>) {
        let mut changed = false;
        for &(key, stored) in keys {
            if self.table.get(&key).is_none_or(|known| known.version < stored.version) {
                self.table.insert(key, stored);
                changed = true;
                if why != Why::Write {
                    fx.note(Note::CaughtUp { why, from, key });
                }
            }
        }
        if changed {
            fx.save(Cell::Table(self.table.clone()));
        }
    }

    /// Whom to compare with this time; nobody where there is no other replica, or this is none.
    fn peer(&mut self, fx: &Fx<'_, Node>) -> Option<NodeId> {
        let (me, n) = (fx.me().0, fx.config().n);
        if me >= n || n < 2 {
            return None;
        }
        self.turn = (self.turn + 1) % (n - 1);
        Some(NodeId((me + 1 + self.turn) % n))
    }

    /// Sends the hashes of these nodes of its tree.
    fn compare(&self, with: NodeId, nodes: impl Iterator<Item = u32>, fx: &mut Fx<'_, Node>) {
        let hashes = nodes.map(|node| (node, tree::hash(&self.table, node))).collect();
        fx.send(with, Msg::Compare(hashes));
    }
}

impl Actor<Node> for Replica {
    fn boot(disk: &Disk<Node>, fx: &mut Fx<'_, Node>) -> Self {
        let table = cell!(disk, Cell::Table).cloned().unwrap_or_default();
        let hints = cell!(disk, Cell::Hints).cloned().unwrap_or_default();
        let mut replica = Self { table, hints, turn: fx.draw(draw::SYNC, 0, KEYS_MAX) as u32 };
        let after_us = fx.draw(draw::SYNC, SYNC_US / 2, SYNC_US);
        fx.set_timer(Timer::Sync, after_us);
        if fx.incarnation() > 0
            && fx.config().spreads(fx.config().anti_entropy)
            && let Some(peer) = replica.peer(fx)
        {
            fx.send(peer, Msg::Restore);
        }
        replica
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, fx: &mut Fx<'_, Node>) {
        match msg {
            // What a crash could take back nobody is told.
            Msg::Read { origin, key } => fx.send_durable(from, Msg::Answer { origin, stored: self.newest(key) }),
            Msg::Store { why, origin, key, stored } => {
                self.take(&[(key, stored)], why, from, fx);
                fx.send_durable(from, Msg::Ack { origin, key });
            }
            Msg::Hint { replica, origin, key, stored } => {
                if self.hints.get(&(replica, key)).is_none_or(|known| known.version < stored.version) {
                    self.hints.insert((replica, key), stored);
                    fx.save(Cell::Hints(self.hints.clone()));
                    fx.note(Note::HintKept { replica, key });
                }
                fx.send_durable(from, Msg::Ack { origin, key });
            }
            Msg::Ack { origin, key } => {
                if self.hints.get(&(from, key)).is_some_and(|hint| hint.version.writer == origin) {
                    self.hints.remove(&(from, key));
                    fx.save(Cell::Hints(self.hints.clone()));
                }
            }
            Msg::Compare(hashes) => {
                let differing = tree::differing(&self.table, &hashes);
                if differing.first().is_some_and(|node| *node >= tree::BUCKETS) {
                    let keys = tree::content(&self.table, &differing);
                    fx.send(from, Msg::Keys { buckets: differing, keys });
                } else if !differing.is_empty() {
                    self.compare(from, differing.into_iter().flat_map(|node| [2 * node, 2 * node + 1]), fx);
                }
            }
            Msg::Keys { buckets, keys } => {
                self.take(&keys, Why::AntiEntropy, from, fx);
                let mut missing = tree::content(&self.table, &buckets);
                missing.retain(|entry| !keys.contains(entry));
                if !missing.is_empty() {
                    fx.send(from, Msg::Keys { buckets: Vec::new(), keys: missing });
                }
            }
            Msg::Restore => {
                let keys = self.table.iter().map(|(key, stored)| (*key, *stored)).collect();
                fx.send(from, Msg::Copy(keys));
            }
            Msg::Copy(keys) if bug!(fx, restore_from_old_replica) => {
                // The copy may be older, so acknowledged writes can disappear.
                self.table = keys.into_iter().collect();
                fx.save(Cell::Table(self.table.clone()));
                fx.note(Note::Restored(from));
            }
            Msg::Copy(keys) => self.take(&keys, Why::AntiEntropy, from, fx),
            Msg::Answer { .. } | Msg::Put { .. } | Msg::Siblings { .. } | Msg::Push(_) => {}
        }
    }

    fn on_timer(&mut self, _: Timer, fx: &mut Fx<'_, Node>) {
        fx.set_timer(Timer::Sync, SYNC_US);
        for (&(replica, key), &stored) in &self.hints {
            fx.send(replica, Msg::Store { why: Why::Handoff, origin: stored.version.writer, key, stored });
        }
        if fx.config().spreads(fx.config().anti_entropy)
            && let Some(peer) = self.peer(fx)
        {
            self.compare(peer, [tree::ROOT].into_iter(), fx);
        }
    }

    fn on_request(&mut self, id: RequestId, _: Op, fx: &mut Fx<'_, Node>) {
        fx.reply(id, Ret::Refused);
    }
}
