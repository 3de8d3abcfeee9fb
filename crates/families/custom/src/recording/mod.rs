//! Replays the recording of a `netsplit test`. No program runs: each node repeats what was recorded, at the recorded times.
//!
//! The simulator has no latency per message, so links get a bandwidth of one byte per µs, and each message the size that makes it
//! arrive on time. Such a link is FIFO, so a message that was overtaken leaves right after the last one that overtook it.
//!
//! `netsplit open` turns the folder of a test into one JSON file, from which this module makes a lab that is in no
//! catalog. Its oracle repeats the recorded verdict, so the stage, timeline and panes need no code for it. A session
//! refuses to change such a run.
//!
//! A request that is forwarded during a partition is drawn as coming from its client.

mod lab;
mod oracle;
mod panes;
mod purposes;
mod read;
mod scene;
mod schedule;
mod words;

use std::hash::{Hash, Hasher};
use std::rc::Rc;

use serde_json::Value;
use sim::{Arg, Args, Disk, Fx, Named, NodeId, Operation, ParamKey, Params, Protocol, RequestId, Stamped};

pub use lab::open;

/// The bandwidth at which a byte takes 1 µs.
const BANDWIDTH_BPS: u64 = 8_000_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Role {
    Server,
    Client,
    Service,
    /// The client that sends `init`. It also reports the anomalies that no other client has seen.
    Setup,
}

#[derive(Debug)]
struct Message {
    from: NodeId,
    to: NodeId,
    sent_us: u64,
    /// The time at which it arrived or was lost.
    ended_us: u64,
    is_lost: bool,
    kind: &'static str,
    /// JSON, which may be cut short.
    body: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Phase {
    Invoked,
    Ok,
    Failed,
    /// It timed out, or got an error that promises nothing.
    Unknown,
}

/// A client's line in the history.
#[derive(Debug)]
struct Call {
    time_us: u64,
    client: NodeId,
    server: NodeId,
    phase: Phase,
    f: &'static str,
    /// The argument, the result or the error. It may be empty or cut short.
    text: String,
}

/// A line of stderr.
#[derive(Debug)]
struct LogLine {
    time_us: u64,
    node: NodeId,
    text: String,
}

#[derive(Debug)]
struct Anomaly {
    time_us: u64,
    /// The client that saw it.
    node: NodeId,
    kind: String,
    count: u64,
    witness: Vec<String>,
    /// The earlier calls that it is about.
    calls: Vec<usize>,
}

/// The operations that ended in one interval of the test.
#[derive(Debug)]
struct Interval {
    middle_us: u64,
    /// Operations per 1,000 s.
    ok_rate: u64,
    failed_rate: u64,
    /// The median and the maximum of those that succeeded.
    latency_us: Option<(u64, u64)>,
}

/// A test. Each list is in chronological order.
#[derive(Debug, Default)]
struct Recording {
    title: String,
    names: Vec<String>,
    roles: Vec<Role>,
    /// In the order of their arrival or loss.
    messages: Vec<Message>,
    /// The time from which `messages` is incomplete.
    messages_end_us: Option<u64>,
    calls: Vec<Call>,
    stderr: Vec<LogLine>,
    /// The partitions and their ends.
    commands: Vec<Stamped<Value>>,
    anomalies: Vec<Anomaly>,
    /// The reason why the verdict is unknown.
    inconclusive: Option<String>,
    intervals: Vec<Interval>,
    end_us: u64,
}

/// Something that a node does, with its index in the recording.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Action {
    Call(usize),
    Log(usize),
    Report(usize),
    Send { message: usize, transfer_us: u64 },
}

#[derive(Clone, Copy, Debug)]
struct Scheduled {
    time_us: u64,
    /// The message that arrives at the same instant and comes first.
    after: Option<usize>,
    action: Action,
}

#[derive(Clone, Debug, Default)]
struct Config {
    recording: Rc<Recording>,
    /// By node.
    schedules: Rc<[Vec<Scheduled>]>,
}

impl Hash for Config {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.recording.title.hash(hasher);
    }
}

impl Params for Config {
    const KEYS: &'static [&'static str] = &[];

    fn set(&mut self, _: ParamKey, _: (u64, u64)) -> bool {
        false
    }
}

/// An item of a recording. Narration sees only steps, so they carry the recording along.
#[derive(Clone)]
struct Indexed {
    recording: Rc<Recording>,
    index: usize,
}

impl Hash for Indexed {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        (self.index as u64).hash(hasher);
    }
}

impl std::fmt::Debug for Indexed {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.index.fmt(f)
    }
}

impl Indexed {
    fn message(&self) -> &Message {
        &self.recording.messages[self.index]
    }

    fn call(&self) -> &Call {
        &self.recording.calls[self.index]
    }
}

#[derive(Clone, Debug, Hash)]
struct Msg {
    item: Indexed,
    transfer_us: u64,
}

impl Named for Msg {
    fn name(&self) -> &'static str {
        self.item.message().kind
    }

    /// The interned name depends on the thread's earlier runs.
    fn digest_word(&self) -> u64 {
        sim::hash::mix(self.item.index as u64)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Named)]
enum Timer {
    Output,
}

/// A recording takes no requests, and has no disks.
#[derive(Clone, Debug, Hash)]
enum Never {}

impl Named for Never {
    fn name(&self) -> &'static str {
        match *self {}
    }
}

impl Operation for Never {
    fn read(_: &str, _: &mut Args) -> Option<Self> {
        None
    }

    fn args(&self) -> Vec<Arg> {
        match *self {}
    }
}

#[derive(Clone, Debug, Hash, Named)]
enum Note {
    Called(Indexed),
    Logged(Indexed),
    Reported(Indexed),
    Sent(Indexed),
}

#[derive(Clone, Debug, Default, Hash)]
struct Node {
    /// The number of scheduled actions that it has carried out.
    done: u32,
    /// The latest messages, and the latest line of stderr.
    received: Option<u32>,
    sent: Option<u32>,
    logged: Option<u32>,
}

impl Node {
    /// Carries out the actions that are due, and sets the timer for the next.
    fn play(&mut self, fx: &mut Fx<'_, Self>) {
        let (config, now_us) = (fx.config(), fx.monotonic_us());
        let item = |index| Indexed { recording: Rc::clone(&config.recording), index };
        while let Some(next) = config.schedules[fx.me().index()].get(self.done as usize) {
            // The arrival plays the action. The timer is only a fallback, for a recording that contradicts itself.
            let waits = next.after > self.received.map(|index| index as usize);
            let due_us = next.time_us + u64::from(waits);
            if due_us > now_us {
                return fx.set_timer(Timer::Output, due_us - now_us);
            }
            self.done += 1;
            match next.action {
                Action::Call(index) => fx.note(Note::Called(item(index))),
                Action::Report(index) => fx.note(Note::Reported(item(index))),
                Action::Log(index) => {
                    self.logged = Some(index as u32);
                    fx.note(Note::Logged(item(index)));
                }
                Action::Send { message, transfer_us } => {
                    self.sent = Some(message as u32);
                    fx.note(Note::Sent(item(message)));
                    fx.send(config.recording.messages[message].to, Msg { item: item(message), transfer_us });
                }
            }
        }
        fx.cancel_timer(Timer::Output);
    }
}

impl Protocol for Node {
    type Config = Config;
    type Msg = Msg;
    type Timer = Timer;
    type Op = Never;
    type Ret = ();
    type Cell = Never;
    type Entry = ();
    type Note = Note;

    fn boot(_: &Disk<Self>, fx: &mut Fx<'_, Self>) -> Self {
        let mut node = Self::default();
        node.play(fx);
        node
    }

    fn on_message(&mut self, _: NodeId, msg: Msg, fx: &mut Fx<'_, Self>) {
        self.received = self.received.max(Some(msg.item.index as u32));
        self.play(fx);
    }

    fn on_timer(&mut self, Timer::Output: Timer, fx: &mut Fx<'_, Self>) {
        self.play(fx);
    }

    fn on_request(&mut self, _: RequestId, op: Never, _: &mut Fx<'_, Self>) {
        match op {}
    }

    fn size_bytes(msg: &Msg) -> u64 {
        msg.transfer_us
    }
}
