//! A server of the chain, or one that waits to join it.

use algorithms::client::Origin;
use sim::{Actor, Disk, Fx, NodeId, RequestId, bug, cell};

use super::history::Write;
use super::{Cell, History, Msg, Node, Note, Op, Ret, Timer, View};

/// So many heartbeats without a word make the next server one that is silent.
const SILENT_MAX: u32 = 2;

/// What a server remembers. What it has, and whether it has joined, is on its disk as well.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Server {
    pub view: View,
    pub history: History,
    /// Whether it is in the chain, and has every write that is done.
    pub joined: bool,
    /// The epoch in which it has copied the tail, in order to join.
    copied: u64,
    /// When it has started, and until when it may answer, by its clock in µs.
    started_us: u64,
    pub lease_us: u64,
    /// The first dirty version at the last heartbeat, and how often in a row the next server has not answered when that was
    /// sent again.
    stuck: u64,
    silent: u32,
}

impl Server {
    /// Whether it may answer clients: nobody has taken its place.
    pub fn may_answer(&self, now_us: u64) -> bool {
        self.joined && now_us < self.lease_us
    }

    fn answers(&self, fx: &Fx<'_, Node>) -> bool {
        if bug!(fx, no_fencing) {
            // Without a lease, a removed server keeps answering.
            return self.joined;
        }
        self.may_answer(fx.monotonic_us())
    }

    /// Whether a version number from this epoch names the same write here. A new head reuses the numbers of the writes that
    /// the old head never handed on.
    fn shares_versions(&self, epoch: u64, fx: &Fx<'_, Node>) -> bool {
        if bug!(fx, late_version_answer) {
            // The same number may name another write in another epoch.
            return true;
        }
        epoch == self.view.epoch
    }

    fn save(&self, fx: &mut Fx<'_, Node>) {
        fx.save(Cell::Store { history: self.history.clone(), joined: self.joined });
    }

    /// Sends what it has, once that is on disk: nobody may have a write that the one before has forgotten.
    fn send_all(&self, to: NodeId, fx: &mut Fx<'_, Node>) {
        let msg = Msg::Update { epoch: self.view.epoch, history: self.history.clone() };
        if bug!(fx, unsaved_writes) {
            // A crash can now lose a write that the successor already has.
            return fx.send(to, msg);
        }
        fx.send_durable(to, msg);
    }

    /// Tells the one before it what is done.
    fn acknowledge(&self, fx: &mut Fx<'_, Node>) {
        if let Some(before) = self.view.before(fx.me()) {
            let msg = Msg::Ack { epoch: self.view.epoch, version: self.history.clean_version() };
            fx.send_durable(before, msg);
        }
    }

    /// Hands on what it has. At the tail it is done: everybody before has it.
    fn hand_on(&mut self, fx: &mut Fx<'_, Node>) {
        let next = self.view.after(fx.me());
        let done = if next.is_none() { self.history.settle(u64::MAX) } else { Vec::new() };
        self.save(fx);
        for Write { version, origin, .. } in done {
            fx.note(Note::Committed(version));
            fx.send_durable(origin.client, Msg::Written { origin, version });
        }
        match next {
            Some(next) => self.send_all(next, fx),
            None => self.acknowledge(fx),
        }
    }

    /// All up to this version is done, as somebody behind it says.
    fn settle(&mut self, version: u64, fx: &mut Fx<'_, Node>) {
        if !self.history.settle(version).is_empty() {
            self.save(fx);
            self.acknowledge(fx);
        }
    }

    /// Asks for a copy: the tail, or once it is in the chain, the one before it.
    fn catch_up(&self, fx: &mut Fx<'_, Node>) {
        let from = self.view.before(fx.me()).or(self.view.tail()).filter(|&from| from != fx.me());
        if let Some(from) = from {
            fx.send(from, Msg::Copy(self.view.epoch));
        }
    }

    /// Another epoch begins.
    fn enter(&mut self, view: View, fx: &mut Fx<'_, Node>) {
        let me = fx.me();
        let old = std::mem::replace(&mut self.view, view);
        (self.stuck, self.silent) = (0, 0);
        if self.joined && self.view.place(me).is_none() {
            self.joined = false;
            self.save(fx);
            fx.note(Note::Removed);
        }
        if !self.joined {
            return self.catch_up(fx);
        }
        if old.epoch > 0 && old.head() != Some(me) && self.view.head() == Some(me) {
            fx.note(Note::BecameHead);
        }
        if old.epoch > 0 && old.tail() != Some(me) && self.view.tail() == Some(me) {
            fx.note(Note::BecameTail);
        }
        // The next one may be another, and lack what the one between had not handed on.
        self.hand_on(fx);
    }

    /// Somebody hands on what he has.
    fn take(&mut self, from: NodeId, history: History, fx: &mut Fx<'_, Node>) {
        let me = fx.me();
        if self.view.place(me).is_none() {
            (self.history, self.copied) = (history, self.view.epoch);
            self.save(fx);
            fx.note(Note::Copied);
        } else if self.view.before(me) != Some(from) {
            // It was in another place when this was sent.
        } else if self.joined && history.version() <= self.history.version() {
            self.acknowledge(fx);
        } else {
            // The one before has all that this one has. What is done it may not know.
            let done = self.history.clean_version();
            self.history = history;
            self.history.settle(done);
            fx.note(if self.joined { Note::Stored(self.history.version()) } else { Note::Joined });
            self.joined = true;
            self.hand_on(fx);
        }
    }

    fn write(&mut self, origin: Origin, value: i64, fx: &mut Fx<'_, Node>) {
        if !self.answers(fx) || self.view.head() != Some(fx.me()) {
            fx.send(origin.client, Msg::Refused(origin));
        } else if self.history.append(origin, value) {
            let version = self.history.version();
            fx.note(Note::Stored(version));
            self.hand_on(fx);
            if bug!(fx, acks_at_head) {
                // The tail does not have the write yet, so the next read can miss it.
                fx.send_durable(origin.client, Msg::Written { origin, version });
            }
        } else if self.history.has_done(origin) {
            // The tail has said so, and that was lost.
            fx.send_durable(origin.client, Msg::Written { origin, version: self.history.clean_version() });
        }
    }

    fn read(&mut self, origin: Origin, fx: &mut Fx<'_, Node>) {
        let (config, tail) = (fx.config(), self.view.tail());
        if bug!(fx, reads_anywhere) && self.answers(fx) {
            // The newest version may be dirty: a later read further down the chain can miss it.
            return self.answer(origin, self.history.newest(), fx);
        }
        if !self.answers(fx) || !(tail == Some(fx.me()) || config.craq) {
            fx.send(origin.client, Msg::Refused(origin));
        } else if self.history.dirty.is_empty() {
            self.answer(origin, self.history.newest(), fx);
        } else if let Some(tail) = tail {
            fx.note(Note::AskedTail);
            fx.send(tail, Msg::WhichVersion { epoch: self.view.epoch, origin });
        }
    }

    /// Answers a read. What others may read after a crash as well is on disk by then.
    fn answer(&self, origin: Origin, write: Option<Write>, fx: &mut Fx<'_, Node>) {
        let (version, value) = (write.map_or(0, |write| write.version), write.map(|write| write.value));
        let at_tail = self.view.tail() == Some(fx.me());
        fx.send_durable(origin.client, Msg::Value { origin, version, value, at_tail });
    }
}

impl Actor<Node> for Server {
    fn boot(disk: &Disk<Node>, fx: &mut Fx<'_, Node>) -> Self {
        let (history, joined) = cell!(disk, Cell::Store { history, joined } => (history.clone(), *joined))
            .unwrap_or_else(|| (History::default(), fx.me().0 < fx.config().servers));
        let mut server = Self {
            view: View::default(),
            history,
            joined,
            copied: 0,
            started_us: fx.monotonic_us(),
            lease_us: 0,
            stuck: 0,
            silent: 0,
        };
        server.on_timer(Timer::Heartbeat, fx);
        server
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, fx: &mut Fx<'_, Node>) {
        match msg {
            Msg::Write { origin, value } => self.write(origin, value, fx),
            Msg::Read(origin) => self.read(origin, fx),
            Msg::Update { epoch, history } if epoch == self.view.epoch => self.take(from, history, fx),
            Msg::Ack { epoch, version } if epoch == self.view.epoch => {
                self.silent = 0;
                self.settle(version, fx);
            }
            Msg::Copy(epoch) if epoch == self.view.epoch && self.joined => self.send_all(from, fx),
            Msg::WhichVersion { epoch, origin } => {
                if self.shares_versions(epoch, fx) && self.answers(fx) && self.view.tail() == Some(fx.me()) {
                    fx.send_durable(from, Msg::Version { epoch, origin, version: self.history.clean_version() });
                } else {
                    fx.send(origin.client, Msg::Refused(origin));
                }
            }
            Msg::Version { epoch, origin, version } if self.shares_versions(epoch, fx) => {
                self.settle(version, fx);
                if self.history.clean_version() >= version {
                    self.answer(origin, self.history.clean, fx);
                }
            }
            Msg::View { view, asked_us } => {
                // What was sent to it before it started may be older than what it knew then.
                let answers = asked_us > self.started_us;
                if answers {
                    self.lease_us = self.lease_us.max(asked_us + fx.config().lease_us);
                }
                if view.epoch > self.view.epoch && (answers || self.view.epoch > 0) {
                    self.enter(view, fx);
                }
            }
            _ => {}
        }
    }

    /// It tells the service that it runs, and sends again what is lost or late.
    fn on_timer(&mut self, _: Timer, fx: &mut Fx<'_, Node>) {
        let (me, config) = (fx.me(), fx.config());
        let complete = if self.joined { self.view.epoch } else { self.copied };
        let next_is_silent = self.silent > SILENT_MAX;
        let heartbeat = Msg::Heartbeat { asked_us: fx.monotonic_us() + 1, complete, next_is_silent };
        // So a server whose disk does not write is silent.
        fx.send_durable(config.service(), heartbeat);
        fx.set_timer(Timer::Heartbeat, config.beat_us());
        let dirty = self.history.dirty.first().map_or(0, |write| write.version);
        if !self.joined {
            if complete < self.view.epoch {
                self.catch_up(fx);
            }
        } else if let Some(next) = self.view.after(me).filter(|_| dirty > 0 && dirty == self.stuck) {
            self.silent += 1;
            self.send_all(next, fx);
        }
        self.stuck = dirty;
    }

    fn on_request(&mut self, id: RequestId, _: Op, fx: &mut Fx<'_, Node>) {
        fx.reply(id, Ret::Refused);
    }
}
