//! A process: its state, and its handlers for messages, timers and requests.
//!
//! Each step is one event. A step that receives a message and sends another merges the vector and ticks once.

use algorithms::clocks::{HybridClock, LamportClock, VectorClock};
use sim::{Disk, Fx, Map, NodeId, Protocol, RequestId};

use super::timestamps::EntryGrowth;
use super::{Cell, Config, EventKind, Feed, Msg, Note, Op, Register, Ret, Timer};
use crate::stamp::{Stamp, process_id};

/// The state of a process. All of it is lost in a crash.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Process {
    /// The process id, which changes with every restart.
    pub me: NodeId,
    pub event_count: u64,
    pub lamport: LamportClock,
    /// The event vector.
    pub vector: VectorClock,
    pub hybrid: HybridClock,
    /// The wall-clock time of the latest event, in µs.
    pub wall_us: u64,
    pub feed: Feed,
    /// The local replicas, by key.
    pub registers: Map<String, Register>,
    /// The context of the last remote read of each register. A context is empty until the first reply arrives.
    pub contexts: Map<String, VectorClock>,
    /// For pruning: when each entry of the event vector last grew.
    pub last_growth: Map<NodeId, EntryGrowth>,
    pub is_workload_scheduled: bool,
    /// The number of periodic anti-entropy requests so far. It selects the next peer.
    pub sync_rounds: u32,
}

impl Protocol for Process {
    type Config = Config;
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Ret;
    type Cell = Cell;
    type Entry = ();
    type Note = Note;

    fn boot(_: &Disk<Self>, fx: &mut Fx<'_, Self>) -> Self {
        let mut process = Self {
            me: process_id(fx),
            event_count: 0,
            lamport: LamportClock::default(),
            vector: VectorClock::default(),
            hybrid: HybridClock::default(),
            wall_us: Self::read_wall_clock(fx),
            feed: Feed::default(),
            registers: Map::new(),
            contexts: Map::new(),
            last_growth: Map::new(),
            is_workload_scheduled: false,
            sync_rounds: 0,
        };

        let peers: Vec<NodeId> = fx.peers().collect();
        if fx.monotonic_us() == 0 {
            Self::schedule_chat(fx);
        } else if !peers.is_empty() {
            // A process that starts late has missed everything, so it asks all its peers.
            process.request_sync(&peers, fx);
        }

        Self::schedule_anti_entropy(fx);
        process.finish_step(fx);
        process
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, fx: &mut Fx<'_, Self>) {
        let stamp = self.record_receive(msg.stamp(), fx);

        match msg {
            Msg::Post { post, .. } => self.receive_post(&post, fx),
            Msg::Relay { path, .. } => Self::forward(stamp, &path, fx),
            Msg::Write { key, versions, .. } => self.merge_versions(&key, &versions, fx),
            Msg::Get { key, .. } => self.on_get(from, stamp, key, fx),
            Msg::GetReply { key, values, context, .. } => self.on_get_reply(&key, values, context, fx),
            Msg::Put { key, value, context, .. } => self.on_put(&stamp, &key, value, context, fx),
            Msg::SyncRequest { summary, .. } => self.on_sync_request(from, stamp, &summary, fx),
            Msg::CatchUp { missed, .. } => self.on_catch_up(missed, fx),
        }
        self.finish_step(fx);
    }

    fn on_timer(&mut self, timer: Timer, fx: &mut Fx<'_, Self>) {
        match timer {
            Timer::Workload => self.on_workload_timer(fx),
            Timer::Chat => self.chat(fx),
            Timer::AntiEntropy => self.on_anti_entropy_timer(fx),
        }
        self.finish_step(fx);
    }

    fn on_request(&mut self, id: RequestId, op: Op, fx: &mut Fx<'_, Self>) {
        let ret = match op {
            Op::Local => Ret::Done(self.record_event(EventKind::Local, fx).event),
            Op::Post(text) => Ret::Done(self.broadcast_post(text, None, fx)),
            Op::Reply(text) => match self.newest_post_by_others() {
                Some(parent) => Ret::Done(self.broadcast_post(text, Some(parent), fx)),
                None => Ret::NothingToReplyTo,
            },
            Op::Tell(path) => self.send_along(&path, fx),
            Op::Write(key, _) if !self.has_room_for(&key) => Ret::TooManyRegisters,
            Op::Write(key, value) => Ret::Done(self.write_locally(&key, value, fx)),
            Op::Get(server, _) | Op::Put(server, ..) if server == fx.me() => Ret::SendToSelf,
            Op::Get(server, key) => self.send_get(server, key, fx),
            Op::Put(server, key, value) => Ret::Done(self.send_put(server, key, value, fx)),
        };

        fx.reply(id, ret);
        self.finish_step(fx);
    }

    fn size_bytes(msg: &Msg) -> u64 {
        msg.wire_bytes()
    }
}

impl Process {
    /// Sends a message to the first node of a path.
    pub(super) fn send_along(&mut self, path: &[NodeId], fx: &mut Fx<'_, Self>) -> Ret {
        let Some((next, rest)) = next_hop(path, fx.me()) else { return Ret::SendToSelf };

        let stamp = self.record_event(EventKind::Sent(next), fx);
        let event = stamp.event;
        fx.send(next, Msg::Relay { stamp, path: rest.to_vec() });
        Ret::Done(event)
    }

    /// Forwards a message to the next node of its path, with the timestamps of the receive.
    fn forward(stamp: Stamp, path: &[NodeId], fx: &mut Fx<'_, Self>) {
        if let Some((next, rest)) = next_hop(path, fx.me()) {
            fx.note(Note::Forwarded(next));
            fx.send(next, Msg::Relay { stamp, path: rest.to_vec() });
        }
    }

    /// Ends every step: delivers the posts that no longer have to wait, and keeps the workload running.
    fn finish_step(&mut self, fx: &mut Fx<'_, Self>) {
        self.deliver_held_back(fx);
        self.schedule_random_event(fx);
    }
}

/// Splits a path into its first hop and the rest. Returns `None` if the path is empty, or starts at `me`.
fn next_hop(path: &[NodeId], me: NodeId) -> Option<(NodeId, &[NodeId])> {
    let (&next, rest) = path.split_first()?;
    (next != me).then_some((next, rest))
}
