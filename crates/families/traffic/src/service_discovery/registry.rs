//! The registry: a list of instances, each with a TTL that its heartbeats renew.

use algorithms::traffic::Service;
use sim::{Actor, Disk, Fx, Map, NodeId, RequestId, bug};

use super::{HANDLING_US, Msg, Node, Note, Op, QUEUE_CAPACITY, Timer};
use crate::serving::Station;

/// The registry's state.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Registry {
    /// The listed instances, each with its last heartbeat by the registry's clock, in µs.
    pub list: Vec<(NodeId, u64)>,
    pub swept_us: u64,
    /// The queue of messages, which are handled one at a time. `waiting` has their contents.
    pub station: Station,
    waiting: Map<u64, Msg>,
}

impl Registry {
    /// Removes the entries whose TTL has expired.
    fn sweep(&mut self, fx: &mut Fx<'_, Node>) {
        self.swept_us = fx.monotonic_us();
        fx.set_timer(Timer::Sweep, fx.config().sweep_us());
        if bug!(fx, never_expires) {
            // A crashed instance never deregisters, so it stays listed.
            return;
        }
        let is_expired = |heard_us: u64| heard_us + fx.config().expiry_us <= self.swept_us;
        let expired: Vec<NodeId> =
            self.list.iter().filter(|(_, heard_us)| is_expired(*heard_us)).map(|(instance, _)| *instance).collect();
        for instance in expired {
            self.remove(instance, Note::Expired(instance), fx);
        }
    }

    fn remove(&mut self, instance: NodeId, note: Note, fx: &mut Fx<'_, Node>) {
        let before = self.list.len();
        self.list.retain(|(listed, _)| *listed != instance);
        if self.list.len() < before {
            fx.note(note);
        }
    }

    /// Renews an instance's TTL. Returns false if it is not listed.
    fn renew(&mut self, instance: NodeId, now_us: u64) -> bool {
        let mut known = false;
        for (_, heard_us) in self.list.iter_mut().filter(|(listed, _)| *listed == instance) {
            (*heard_us, known) = (now_us, true);
        }
        known
    }

    fn handle(&mut self, from: NodeId, msg: Msg, fx: &mut Fx<'_, Node>) {
        let now_us = fx.monotonic_us();
        // After a pause the list is out of date.
        if now_us >= self.swept_us + fx.config().sweep_us() {
            self.sweep(fx);
        }
        match msg {
            Msg::Register => {
                let known = self.renew(from, now_us);
                if !known || bug!(fx, duplicate_registration) {
                    self.list.push((from, now_us));
                    fx.note(Note::Registered(from));
                }
                fx.send(from, Msg::Registered);
            }
            Msg::Heartbeat if !self.renew(from, now_us) => fx.send(from, Msg::Unknown),
            Msg::Deregister => self.remove(from, Note::Deregistered(from), fx),
            Msg::Lookup(call) => {
                let instances = self.list.iter().map(|(instance, _)| *instance).collect();
                fx.send(from, Msg::Listed { call, instances });
            }
            _ => {}
        }
    }
}

impl Actor<Node> for Registry {
    fn boot(_: &Disk<Node>, fx: &mut Fx<'_, Node>) -> Self {
        let station = Station::new(1, QUEUE_CAPACITY);
        let mut registry = Self { list: Vec::new(), swept_us: 0, station, waiting: Map::new() };
        registry.sweep(fx);
        registry
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, fx: &mut Fx<'_, Node>) {
        if let Some(visit) = self.station.admit(from, 0, fx) {
            self.waiting.insert(visit.number, msg);
            self.station.begin(Service::Constant, HANDLING_US, Timer::Handle, fx);
        }
    }

    fn on_timer(&mut self, timer: Timer, fx: &mut Fx<'_, Node>) {
        let Timer::Handle(visit) = timer else { return self.sweep(fx) };
        self.station.pool.end(&visit);
        if let Some(msg) = self.waiting.remove(&visit.number) {
            self.handle(visit.from, msg, fx);
        }
        self.station.begin(Service::Constant, HANDLING_US, Timer::Handle, fx);
    }

    fn on_request(&mut self, _: RequestId, _: Op, _: &mut Fx<'_, Node>) {}
}
