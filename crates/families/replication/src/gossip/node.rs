//! A node's state and its event handlers.

use sim::{Disk, Fx, NodeId, Protocol, RequestId, bug, cell};

use super::epidemic::Snapshot;
use super::rumor::PendingFeedback;
use super::swim::Members;
use super::{Cell, Config, Msg, Note, Op, Timer, Value, Version};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Node {
    pub value: Value,
    /// Whether the value is a hot rumor, which the node still spreads.
    pub hot: bool,
    /// The number of redundant contacts in a row.
    pub redundant_contacts: u32,
    pub feedback: PendingFeedback,
    /// The node's state at the start of the synchronous round.
    pub round_start: Snapshot,
    /// The local time of the latest anti-entropy exchange, in µs.
    pub last_anti_entropy_us: u64,
    pub members: Members,
    /// With `holds-lock-while-calling`, the peer whose reply the node awaits while it holds its lock.
    pub callee: Option<NodeId>,
    /// With `holds-lock-while-calling`, the calls that wait for the lock.
    pub deferred: Vec<(NodeId, Msg)>,
}

impl Protocol for Node {
    type Config = Config;
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = ();
    type Cell = Cell;
    type Entry = ();
    type Note = Note;

    fn boot(disk: &Disk<Self>, fx: &mut Fx<'_, Self>) -> Self {
        let mut value = cell!(disk, Cell::Value).copied().flatten();
        // The first rumor starts at n1, on its first boot.
        let is_source = fx.me() == NodeId(0) && fx.incarnation() == 0 && !fx.config().quiet_start;
        if is_source {
            value = Some(Version { number: 1, by: fx.me(), boot: 0 });
            fx.save(Cell::Value(value));
        }

        fx.note(Note::Started(value));
        Self::schedule_round(fx);

        Self {
            value,
            hot: is_source,
            redundant_contacts: 0,
            feedback: PendingFeedback::default(),
            round_start: Snapshot { value, hot: is_source },
            last_anti_entropy_us: fx.monotonic_us(),
            members: Members::boot(fx),
            callee: None,
            deferred: Vec::new(),
        }
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, fx: &mut Fx<'_, Self>) {
        match msg {
            Msg::Gossip { .. } if bug!(fx, holds_lock_while_calling) && self.callee.is_some() => {
                // The caller waits until this node's own call is answered.
                self.deferred.retain(|(caller, _)| *caller != from);
                self.deferred.push((from, msg));
                fx.note(Note::Defers(from));
            }
            Msg::Gossip { kind, value, members } => {
                self.members.merge(&members, fx);
                self.on_gossip(from, kind, value, fx);
            }
            Msg::News(value) => self.adopt_if_newer(value, fx),
            Msg::Feedback { value, was_new } => {
                if value == self.value {
                    self.on_feedback(was_new, fx);
                }
                if bug!(fx, holds_lock_while_calling) && self.callee == Some(from) {
                    // Releases the lock, and serves the callers that waited for it.
                    self.callee = None;
                    for (caller, msg) in std::mem::take(&mut self.deferred) {
                        self.on_message(caller, msg, fx);
                    }
                }
            }

            Msg::Probe { .. } | Msg::ProbeRequest(_) | Msg::Ack { .. } => self.members.on_message(from, msg, fx),
        }
    }

    fn on_timer(&mut self, timer: Timer, fx: &mut Fx<'_, Self>) {
        match timer {
            Timer::Gossip => self.run_round(fx),
            Timer::Probe => self.members.start_protocol_period(fx),
            Timer::IndirectProbe => self.members.probe_indirectly(fx),
            Timer::Suspicion(suspect) => self.members.on_suspicion_timeout(suspect, fx),
        }
    }

    fn on_request(&mut self, _: RequestId, op: Op, fx: &mut Fx<'_, Self>) {
        match op {
            Op::Write => {
                let number = self.value.map_or(0, |version| version.number).saturating_add(1);
                let version = Version { number, by: fx.me(), boot: fx.incarnation() };
                self.adopt(Some(version), fx);
                fx.note(Note::Wrote(version));
            }
            Op::Gossip(_) if bug!(fx, holds_lock_while_calling) && self.callee.is_some() => {}
            Op::Gossip(peer) if fx.config().linked(fx.me(), peer) => {
                let kind = self.gossip_kind(fx.config());
                self.contact(peer, kind, fx);
            }
            Op::Gossip(_) => {}
        }
    }
}
