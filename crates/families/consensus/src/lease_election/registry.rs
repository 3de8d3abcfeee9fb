//! The registry: a durable queue of sessions that expire. It tells nobody anything that is not on its disk.

use sim::{Actor, Disk, Fx, Map, NodeId, RequestId, cell};

use super::{Cell, Msg, Node, Note, Op, Place, SessionId, Timer};

/// A session's key in the queue. It goes when the session does.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Key {
    pub owner: NodeId,
    session: SessionId,
    pub token: u64,
    /// On the registry's monotonic clock.
    pub expires_us: u64,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Registry {
    pub queue: Vec<Key>,
    last_token: u64,
    /// Each node's newest session, so that a late keep-alive cannot bring back one that has ended.
    newest: Map<NodeId, SessionId>,
}

impl Registry {
    pub fn on(disk: &Disk<Node>) -> Self {
        cell!(disk, Cell::Registry).cloned().unwrap_or_default()
    }

    fn find(&self, owner: NodeId, session: SessionId) -> Option<usize> {
        self.queue.iter().position(|key| (key.owner, key.session) == (owner, session))
    }

    fn keep_alive(&mut self, owner: NodeId, session: SessionId, sent_us: u64, fx: &mut Fx<'_, Node>) {
        let ttl_us = fx.config().ttl_us;
        let expires_us = fx.monotonic_us() + ttl_us;
        if self.newest.get(&owner) < Some(&session) {
            self.newest.insert(owner, session);
            self.last_token += 1;
            self.queue.push(Key { owner, session, token: self.last_token, expires_us });
            fx.save(Cell::Registry(self.clone()));
            fx.note(Note::Queued(owner, self.last_token));
        }
        let Some(index) = self.find(owner, session).filter(|_| self.newest.get(&owner) == Some(&session)) else {
            return fx.send_durable(owner, Msg::SessionGone(session));
        };
        self.queue[index].expires_us = expires_us;
        let place = Place { token: self.queue[index].token, behind: self.queue[..index].last().map(|key| key.owner) };
        fx.send_durable(owner, Msg::Renewed { session, sent_us, expires_wall_us: fx.wall_us() + ttl_us, place });
    }

    /// Deletes a key and fires the watches on it.
    fn delete(&mut self, index: usize, why: fn(NodeId, u64) -> Note, fx: &mut Fx<'_, Node>) {
        let key = self.queue.remove(index);
        fx.save(Cell::Registry(self.clone()));
        fx.note(why(key.owner, key.token));
        for (place, watcher) in self.queue.iter().enumerate() {
            if place == index || fx.config().watch_all {
                fx.send_durable(watcher.owner, Msg::WatchFired);
            }
        }
    }

    /// Deletes what has expired, and sets the timer for the next to expire.
    fn expire(&mut self, fx: &mut Fx<'_, Node>) {
        let now_us = fx.monotonic_us();
        while let Some(index) = self.queue.iter().position(|key| key.expires_us <= now_us) {
            self.delete(index, Note::Expired, fx);
        }
        if let Some(next_us) = self.queue.iter().map(|key| key.expires_us).min() {
            fx.set_timer(Timer::Expiry, next_us - now_us);
        }
    }
}

impl Actor<Node> for Registry {
    /// Renewals are not saved, so after a restart every session gets a full TTL, as in etcd.
    fn boot(disk: &Disk<Node>, fx: &mut Fx<'_, Node>) -> Self {
        let mut registry = Self::on(disk);
        for key in &mut registry.queue {
            key.expires_us = fx.monotonic_us() + fx.config().ttl_us;
        }
        registry.expire(fx);
        registry
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, fx: &mut Fx<'_, Node>) {
        match msg {
            Msg::KeepAlive { session, sent_us } => self.keep_alive(from, session, sent_us, fx),
            Msg::Resign(session) => {
                if let Some(index) = self.find(from, session) {
                    self.delete(index, Note::Closed, fx);
                }
            }
            _ => {}
        }
        self.expire(fx);
    }

    fn on_timer(&mut self, _: Timer, fx: &mut Fx<'_, Node>) {
        self.expire(fx);
    }

    fn on_request(&mut self, id: RequestId, _: Op, fx: &mut Fx<'_, Node>) {
        fx.reply(id, false);
    }
}
