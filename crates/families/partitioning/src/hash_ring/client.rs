//! A client. It sends one operation at a time to the key's owner, and tries the next replica after a timeout.
//!
//! A read takes one round. A write takes two: it reads the newest version, and then stores a higher one.

use algorithms::client::{self, Job};
use sim::{Actor, Disk, Fx, NodeId, RequestId, cell};

use super::admin::forward_to_admin;
use super::config::draw;
use super::ejection::Ejections;
use super::workload::schedule_operation;
use super::{Cell, HashRing, KeyOp, Msg, Note, Op, Origin, RefusalReason, Ret, Rings, Timer, Version, Versioned, View};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    /// The current operation and the queued ones.
    pub requests: client::Client<KeyOp>,
    /// The value that the current write stores, once its version is chosen.
    pub write: Option<Versioned>,
    /// The newest view that this client has received.
    pub view: View,
    /// The placement tables of `view`.
    pub rings: Rings,
    /// The last completed operation and its value, for display.
    pub last_result: Option<(KeyOp, Option<i64>)>,
    /// The number of timeouts in the current round and view.
    timeouts: usize,
    /// Whether the view has changed since the latest request was sent.
    is_view_new: bool,
    /// The servers that this client has stopped using.
    pub ejections: Ejections,
}

impl Actor<HashRing> for Client {
    fn boot(disk: &Disk<HashRing>, fx: &mut Fx<'_, HashRing>) -> Self {
        let view = cell!(disk, Cell::View).cloned().unwrap_or_else(|| View::initial(fx.config()));
        schedule_operation(fx);
        Self {
            requests: client::Client::new(fx.me(), client::session(draw::SESSION, fx)),
            write: None,
            rings: Rings::new(fx.config(), &view),
            view,
            last_result: None,
            timeouts: 0,
            is_view_new: false,
            ejections: Ejections::default(),
        }
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, fx: &mut Fx<'_, HashRing>) {
        match msg {
            Msg::Membership(view) => {
                if view.epoch > self.view.epoch {
                    self.rings = Rings::new(fx.config(), &view);
                    self.view = view;
                    // Servers drop their pending rounds in a new view, so a timeout does not mean that they are down.
                    self.is_view_new = true;
                    if fx.config().client_ejection {
                        // No server would correct an outdated ring after a restart.
                        fx.save(Cell::View(self.view.clone()));
                    }
                }
                // The acknowledgment goes to the administrator, even if a server sent the view.
                fx.send_durable(fx.config().admin(), Msg::MembershipAck { epoch: self.view.epoch });
            }
            Msg::ReadReply { origin, stored } if self.requests.waits_for(origin) => {
                self.on_read_reply(from, stored, fx)
            }
            Msg::WriteReply { origin } if self.write.is_some() => self.finish(origin, self.write, fx),
            Msg::NotReplica { origin } if origin == self.requests.origin() => fx.send(from, Msg::MembershipRequest),
            // Late replies, and messages for other roles.
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, fx: &mut Fx<'_, HashRing>) {
        match timer {
            Timer::Retry => self.on_timeout(fx),
            Timer::Workload => self.on_workload_timer(fx),
            Timer::Probe => {}
        }
    }

    fn on_request(&mut self, id: RequestId, op: Op, fx: &mut Fx<'_, HashRing>) {
        match op {
            Op::Key(op) => {
                if self.requests.submit(Some(id), op) {
                    self.start_next(fx);
                } else {
                    fx.reply(id, Ret::Refused(RefusalReason::Busy));
                }
            }
            Op::Change(change) => forward_to_admin(id, change, fx),
        }
    }
}

impl Client {
    /// Starts the next queued operation at the key's owner, unless an operation is already in progress.
    pub(super) fn start_next(&mut self, fx: &mut Fx<'_, HashRing>) {
        let Some(origin) = self.requests.start() else { return };
        let Some(Job { op, .. }) = &self.requests.current else { return };
        fx.note(Note::Invoked { origin, op: op.clone() });
        self.timeouts = 0;

        let table = self.rings.current();
        let owner = if fx.config().client_ejection {
            self.ejections.choose(table, op.key(), fx.monotonic_us())
        } else {
            table.preference_list(op.key(), 1).first().copied()
        };
        match owner {
            Some(owner) => self.send_request(owner, fx),
            None => self.retry(fx),
        }
    }

    /// Completes a read, or starts a write's second round with a version higher than `newest`.
    fn on_read_reply(&mut self, coordinator: NodeId, newest: Option<Versioned>, fx: &mut Fx<'_, HashRing>) {
        let Some(job) = &self.requests.current else { return };
        let origin = self.requests.origin();

        match job.op {
            KeyOp::Get { .. } => self.finish(origin, newest, fx),
            KeyOp::Put { value, .. } if self.write.is_none() => {
                let counter = newest.map_or(0, |newest| newest.version.counter) + 1;
                self.write = Some(Versioned { version: Version { counter, origin }, value });
                self.timeouts = 0;
                // The server that answered is a live replica, so it coordinates the second round too.
                self.send_request(coordinator, fx);
            }
            // A duplicate reply must not change the version of the write.
            KeyOp::Put { .. } => {}
        }
    }

    /// Retries the current operation, or with `give_up` fails it once every replica has had its turn.
    fn on_timeout(&mut self, fx: &mut Fx<'_, HashRing>) {
        let Some(job) = &self.requests.current else { return };
        self.timeouts = if self.is_view_new { 0 } else { self.timeouts + 1 };

        if fx.config().client_ejection {
            self.ejections.on_timeout(fx);
            self.retry(fx);
        } else if fx.config().give_up && self.timeouts >= self.rings.replicas(job.op.key()).all().len().max(1) {
            self.give_up(fx);
        } else {
            self.retry(fx);
        }
    }

    /// Fails the current operation, and starts the next. A write may still take effect.
    fn give_up(&mut self, fx: &mut Fx<'_, HashRing>) {
        let origin = self.requests.origin();
        let Some(Job { request, op, .. }) = self.requests.finish(origin) else { return };
        self.write = None;
        fx.note(Note::GaveUp { origin, op });
        if let Some(id) = request {
            fx.reply(id, Ret::TimedOut);
        }
        self.start_next(fx);
    }

    /// Retries the current operation at the next replica in the preference list.
    fn retry(&mut self, fx: &mut Fx<'_, HashRing>) {
        let Some(job) = self.requests.retry() else { return };
        let next = if fx.config().client_ejection {
            self.ejections.choose(self.rings.current(), job.op.key(), fx.monotonic_us())
        } else {
            job.turn(&self.rings.replicas(job.op.key()).all())
        };
        match next {
            Some(server) => {
                fx.note(Note::Retried { server });
                self.send_request(server, fx);
            }
            None => {
                fx.note(Note::NoOwner { key: job.op.key().to_owned() });
                fx.set_timer(Timer::Retry, fx.config().retry_us * 4);
            }
        }
    }

    /// Sends the current round's request to a coordinator.
    fn send_request(&mut self, server: NodeId, fx: &mut Fx<'_, HashRing>) {
        if let Some(job) = &self.requests.current {
            let origin = self.requests.origin();
            let key = job.op.key().to_owned();
            let msg = match self.write {
                Some(stored) => Msg::Write { origin, key, stored },
                None => Msg::Read { origin, key },
            };
            fx.send(server, msg);
            fx.set_timer(Timer::Retry, fx.config().client_timeout_us());
            self.is_view_new = false;
        }
    }

    /// Completes the current operation, and starts the next.
    fn finish(&mut self, origin: Origin, stored: Option<Versioned>, fx: &mut Fx<'_, HashRing>) {
        let Some(Job { request, op, .. }) = self.requests.finish(origin) else { return };
        self.write = None;
        fx.cancel_timer(Timer::Retry);
        fx.note(Note::Answered { origin, op: op.clone(), stored });

        let value = stored.map(|stored| stored.value);
        if let Some(id) = request {
            let ret = if matches!(op, KeyOp::Put { .. }) { Ret::Written } else { Ret::Value(value) };
            fx.reply(id, ret);
        }

        self.last_result = Some((op, value));
        self.start_next(fx);
    }
}

#[cfg(test)]
mod tests {
    use sim::testing::{Bench, Effects};

    use super::super::oracles::test_config;
    use super::super::{Config, Op, Scheme};
    use super::*;

    const CLIENT: NodeId = NodeId(4);

    /// Boots a client in a cluster of four servers. Also returns the preference list of key x.
    fn client() -> (Bench<HashRing>, Vec<NodeId>) {
        let config = Config { scheme: Scheme::Rendezvous, ..test_config() };
        let (bench, _) = Bench::<HashRing>::boot(CLIENT, 6, config);
        let replicas = bench.node().client().unwrap().rings.replicas("x").all();
        assert_eq!(replicas.len(), 3);
        (bench, replicas)
    }

    fn put(value: i64) -> Op {
        Op::Key(KeyOp::Put { key: "x".into(), value })
    }

    /// Returns the receiver and content of the only message that was sent.
    fn only_message(effects: &Effects<HashRing>) -> (NodeId, Msg) {
        let [sent] = &effects.sent()[..] else { panic!("{effects:?}") };
        (sent.to, sent.msg.clone())
    }

    fn read_origin(msg: &Msg) -> Origin {
        let Msg::Read { origin, .. } = msg else { panic!("{msg:?}") };
        *origin
    }

    #[test]
    fn a_write_takes_the_next_version_and_keeps_it_through_retries() {
        let (mut bench, replicas) = client();
        let (id, effects) = bench.request(put(7));
        let (first, read) = only_message(&effects);
        let origin = read_origin(&read);
        assert_eq!(first, replicas[0]);

        let older = Versioned { version: Version { counter: 3, origin: Origin { number: 9, ..origin } }, value: 1 };
        let (server, write) = only_message(&bench.message(first, Msg::ReadReply { origin, stored: Some(older) }));
        let Msg::Write { stored, .. } = &write else { panic!("{write:?}") };
        assert_eq!((server, stored.version, stored.value), (first, Version { counter: 4, origin }, 7));

        let effects = bench.fire(Timer::Retry);
        assert_eq!(only_message(&effects), (replicas[1], write), "the same write goes to the next replica");

        let effects = bench.message(replicas[1], Msg::WriteReply { origin });
        assert_eq!(effects.replies(), [(id, &Ret::Written)]);
        assert!(bench.message(first, Msg::WriteReply { origin }).0.is_empty(), "a duplicate reply is ignored");
    }

    #[test]
    fn replicas_are_asked_in_turn_until_one_answers() {
        let (mut bench, replicas) = client();
        bench.request(Op::Key(KeyOp::Get { key: "x".into() }));

        let contacted: Vec<NodeId> = (0..3).map(|_| only_message(&bench.fire(Timer::Retry)).0).collect();
        assert_eq!(contacted, [replicas[1], replicas[2], replicas[0]]);
    }

    #[test]
    fn a_late_reply_to_the_previous_operation_is_ignored() {
        let (mut bench, _) = client();
        let (_, effects) = bench.request(Op::Key(KeyOp::Get { key: "x".into() }));
        let (server, read) = only_message(&effects);
        bench.message(server, Msg::ReadReply { origin: read_origin(&read), stored: None });

        let (_, effects) = bench.request(Op::Key(KeyOp::Get { key: "x".into() }));
        let second = read_origin(&only_message(&effects).1);

        assert!(bench.message(server, Msg::ReadReply { origin: read_origin(&read), stored: None }).0.is_empty());
        assert_eq!(bench.message(server, Msg::ReadReply { origin: second, stored: None }).replies().len(), 1);
    }

    #[test]
    fn a_reboot_starts_a_new_session() {
        let (mut bench, _) = client();
        let session = bench.node().client().unwrap().requests.session();
        bench.reboot(sim::testing::Unsynced::Lost);
        assert_ne!(bench.node().client().unwrap().requests.session(), session);
    }
}
