//! Drives a test through its phases, and carries messages between the simulator and the [`Host`].

use std::collections::BTreeMap;

use histories::{Workload, quote};
use serde_json::{Value, json};
use sim::random::{Domain, Stream};
use sim::{ClusterConfig, Command, LinkChange, NodeId, World};

use crate::final_polls::FinalPolls;
use crate::history::History;
use crate::keys;
use crate::nemesis::{self, Partition};
use crate::node::{Node, Op};
use crate::protocol::Message;
use crate::recorder::{Recorder, Traffic, Transit};
use crate::settings::{Role, Test};

/// The time that a node has to answer `init`, and then `topology`.
const SETUP_TIMEOUT_US: u64 = 10_000_000;

/// A node has hung if it prints nothing from a request until the end of the test, for at least this long.
const SILENCE_US: u64 = 5_000_000;

/// The longest duration of the final reads, even if they keep making progress.
const FINAL_READS_US: u64 = 60_000_000;

/// The most messages in flight. Beyond it, the nodes are flooding the network.
const IN_FLIGHT_MAX: usize = 500_000;

/// A line that a node printed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Output {
    /// The time since the test began.
    pub time_us: u64,
    /// The node's index in [`Test::nodes`].
    pub node: usize,
    /// The line, without its end.
    pub line: String,
}

/// A message that has arrived or was lost.
#[derive(Clone, Copy, Debug)]
pub struct LoggedMessage<'a> {
    /// The time at which it was sent.
    pub sent_us: u64,
    /// The time at which it arrived or was lost.
    pub time_us: u64,
    /// The real sender. A node that forwards a request may keep its client as `src`.
    pub from: &'a str,
    /// The message as a node receives it.
    pub json: &'a str,
    /// Whether a partition dropped it.
    pub is_lost: bool,
}

/// The reason why a test ended early.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Abort {
    /// A node broke the protocol.
    Node {
        /// The node's index in [`Test::nodes`].
        node: usize,
        /// The name of the anomaly, such as `node-exited`.
        kind: &'static str,
        /// The rest of a sentence that begins with the node's name.
        problem: String,
    },
    /// The user stopped the test.
    Interrupted,
}

/// The stages of a test, in order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Phase {
    /// The nodes get `init` and `topology`.
    Setup,
    /// Clients send requests.
    Load,
    /// Clients send requests, and some links are cut.
    Partitioned,
    /// All links are healed, and open requests finish.
    Recovery,
    /// Each client reads once more.
    FinalReads,
}

/// The place where the nodes under test run.
pub trait Host {
    /// Hands a node one message, as a line of JSON without its end.
    fn deliver(&mut self, node: usize, line: String) -> Result<(), Abort>;

    /// Returns the next line that any node prints, or `None` once `until_us` has come.
    fn next_output(&mut self, until_us: u64) -> Result<Option<Output>, Abort>;

    /// Reports a message that has arrived or was lost.
    fn log(&mut self, _message: &LoggedMessage<'_>) {}

    /// Returns the time by which the host's clock is past `time_us`.
    fn lag_us(&self, _time_us: u64) -> u64 {
        0
    }

    /// Reports the current phase, and the number of operations so far.
    fn show_progress(&mut self, _phase: Phase, _operations: usize) {}
}

/// The record of a test.
#[derive(Clone, Debug)]
pub struct Recording {
    /// The clients' operations.
    pub history: History,
    /// The numbers of messages.
    pub traffic: Traffic,
    /// The number of partitions that began.
    pub partitions: usize,
    /// The longest time by which a message was handed to a node later than it was due.
    pub lag_us: u64,
    /// The reason why the test ended early, if it did.
    pub abort: Option<Abort>,
}

/// The requests that a node got after its last output.
struct Silence {
    /// The time of the first.
    since_us: u64,
    /// The partition during which all of them came, if there is one. It excuses the silence: a correct node may be waiting for
    /// one that it cannot reach.
    partition: Option<usize>,
}

struct Runner<'a, H> {
    test: &'a Test,
    host: &'a mut H,
    world: World<Node>,
    recorder: Recorder,
    phase: Phase,
    partitions: usize,
    messages: u64,
    lag_us: u64,
    latencies: Stream,
    /// The lowest key that the clients use.
    first_key: u64,
    /// The replies to the setup client, by the id of their request.
    setup_replies: BTreeMap<u64, Message>,
    /// The nodes that have printed nothing since a client's request.
    silences: BTreeMap<usize, Silence>,
}

/// Runs a test to its end, or until a node breaks the protocol.
pub fn run(test: &Test, host: &mut impl Host) -> Recording {
    let mut cluster = ClusterConfig::of(test.id(Role::Client(test.clients)).0);
    cluster.link.latency_us = (0, 0);
    cluster.bell = false;
    let mut recorder = Recorder::default();
    let world = World::new(test.seed, test.clone(), cluster, &mut recorder);
    let (setup_replies, silences) = (BTreeMap::new(), BTreeMap::new());
    let mut runner = Runner {
        test,
        host,
        world,
        recorder,
        phase: Phase::Setup,
        partitions: 0,
        messages: 0,
        lag_us: 0,
        latencies: Stream::new(test.seed, Domain::Faults, 1),
        first_key: 0,
        setup_replies,
        silences,
    };
    let abort = runner.run().err();
    let Runner { recorder: Recorder { history, traffic, .. }, partitions, lag_us, .. } = runner;
    Recording { history, traffic, partitions, lag_us, abort }
}

impl<H: Host> Runner<'_, H> {
    fn run(&mut self) -> Result<(), Abort> {
        let test = self.test;
        self.set_latency();
        self.set_up(0, |node| json!({"type": "init", "node_id": node, "node_ids": test.nodes}))?;
        if test.workload == Workload::Broadcast {
            let topology = test.topology.neighbors(&test.nodes);
            self.set_up(test.nodes.len() as u64, |_| json!({"type": "topology", "topology": topology}))?;
        }
        self.run_load()?;
        self.phase = Phase::Recovery;
        self.finish_open_operations()?;
        if test.workload.has_final_reads() {
            self.advance(self.world.time_us() + test.recovery_us, |_| false)?;
            self.phase = Phase::FinalReads;
            self.tell_clients(&Op::FinalRead(FinalPolls::new(&self.recorder.history.ops)));
            self.advance(self.world.time_us() + FINAL_READS_US, |Self { recorder, .. }| {
                recorder.finished_clients == test.clients || !recorder.history.has_room_for_final_reads()
            })?;
            self.tell_clients(&Op::Stop);
            self.finish_open_operations()?;
        }
        self.check_for_silence()
    }

    fn note_request(&mut self, node: usize, time_us: u64) {
        let partition = (self.phase == Phase::Partitioned).then_some(self.partitions);
        let silence = self.silences.entry(node).or_insert(Silence { since_us: time_us, partition });
        if silence.partition != partition {
            silence.partition = None;
        }
    }

    fn check_for_silence(&self) -> Result<(), Abort> {
        let unexcused = self.silences.iter().filter(|(_, silence)| silence.partition.is_none());
        match unexcused.map(|(&node, silence)| (self.world.time_us() - silence.since_us, node)).max() {
            Some((silence_us @ SILENCE_US.., node)) => {
                let problem =
                    format!("printed nothing in the last {} s, although it got requests", silence_us / 1_000_000);
                Err(Abort::Node { node, kind: "node-hung", problem })
            }
            _ => Ok(()),
        }
    }

    fn command(&mut self, command: &Command<Op>) {
        self.world.command(command, &mut self.recorder);
    }

    fn tell_clients(&mut self, op: &Op) {
        for client in 0..self.test.clients {
            self.command(&Command::Request { node: self.test.id(Role::Client(client)), op: op.clone() });
        }
    }

    fn move_keys(&mut self) {
        let first_key = keys::first_key(self.test, &self.recorder.history);
        if first_key > self.first_key && matches!(self.phase, Phase::Load | Phase::Partitioned) {
            self.first_key = first_key;
            self.tell_clients(&Op::MoveKeys(first_key));
        }
    }

    fn set_latency(&mut self) {
        for high in 0..self.test.id(Role::Setup).0 {
            for low in 0..=high {
                let change = LinkChange { latency_us: Some(self.test.latency_us), ..LinkChange::default() };
                self.command(&Command::Link { from: NodeId(low), to: NodeId(high), both: true, change });
            }
        }
    }

    /// Draws exponential latencies for the next message on a link and for a service's reply. The simulator's are uniform.
    fn redraw_latency(&mut self, node: NodeId, dest: NodeId) {
        let mean_us = self.test.latency_us.0.midpoint(self.test.latency_us.1) as f64;
        for (from, to) in [(node, dest), (dest, node)] {
            let uniform = self.latencies.range(1, u32::MAX.into()) as f64 / f64::from(u32::MAX);
            let latency_us = (-mean_us * uniform.ln()) as u64;
            let change = LinkChange { latency_us: Some((latency_us, latency_us)), ..LinkChange::default() };
            self.command(&Command::Link { from, to, both: false, change });
        }
    }

    /// Sends each node a request with an id above `last_id`, and waits until all have succeeded.
    fn set_up(&mut self, last_id: u64, request: impl Fn(&str) -> Value) -> Result<(), Abort> {
        let (test, client) = (self.test, self.test.id(Role::Setup));
        let ids = last_id + 1..=last_id + test.nodes.len() as u64;
        let mut kind = String::new();
        for ((node, name), id) in test.nodes.iter().enumerate().zip(ids.clone()) {
            let mut body = request(name);
            body["msg_id"] = id.into();
            kind = body["type"].as_str().unwrap_or_default().to_owned();
            let op = Op::Send(test.id(Role::Server(node)), Message::new(client, body));
            self.command(&Command::Request { node: client, op });
        }
        let all_replied = |runner: &Self| runner.setup_replies.range(ids.clone()).count() == test.nodes.len();
        self.advance(self.world.time_us() + SETUP_TIMEOUT_US, all_replied)?;
        for (node, id) in ids.enumerate() {
            let problem = match self.setup_replies.get(&id) {
                Some(reply) if reply.body["type"] == format!("{kind}_ok") => {
                    match histories::extra_field(test.workload, &kind, &reply.body) {
                        // Maelstrom has no schema for `init_ok`.
                        Some(field) if kind != "init" => {
                            format!("answered {kind} with the field {}, which is not allowed", quote(&field.into()))
                        }
                        _ => continue,
                    }
                }
                Some(reply) => format!("answered {kind} with {}, not with {kind}_ok", quote(&reply.body)),
                None => format!(
                    "did not answer {kind} within {} s; it has to print a reply with \"in_reply_to\": {id}, end the line and flush stdout",
                    SETUP_TIMEOUT_US / 1_000_000,
                ),
            };
            return Err(Abort::Node { node, kind: "setup-failed", problem });
        }
        Ok(())
    }

    fn run_load(&mut self) -> Result<(), Abort> {
        let start_us = self.world.time_us();
        let is_full = |runner: &Self| runner.recorder.history.is_full();
        self.phase = Phase::Load;
        self.tell_clients(&Op::Start);
        for Partition { from_us, until_us, cuts, shape } in nemesis::plan(self.test) {
            self.advance(start_us + from_us, is_full)?;
            if is_full(self) {
                break;
            }
            for (from, to) in cuts {
                self.command(&Command::Cut { from: NodeId(from as u32), to: NodeId(to as u32), both: true });
            }
            self.recorder.history.add_fault(self.world.time_us(), "start-partition", &shape);
            (self.phase, self.partitions) = (Phase::Partitioned, self.partitions + 1);
            self.advance(start_us + until_us, is_full)?;
            self.command(&Command::HealAll);
            self.recorder.history.add_fault(self.world.time_us(), "stop-partition", &Value::Null);
            self.phase = Phase::Load;
        }
        self.advance(start_us + self.test.time_limit_us, is_full)?;
        self.tell_clients(&Op::Stop);
        Ok(())
    }

    /// Waits for every open operation. Each has a timeout, so this ends.
    fn finish_open_operations(&mut self) -> Result<(), Abort> {
        self.advance(u64::MAX, |runner| !runner.recorder.history.has_open_operations())
    }

    /// Lets time pass up to `until_us`, or until `is_done`.
    fn advance(&mut self, until_us: u64, is_done: impl Fn(&Self) -> bool) -> Result<(), Abort> {
        loop {
            self.move_keys();
            self.run_events_until(self.world.time_us())?;
            self.host.show_progress(self.phase, self.recorder.history.ops.len());
            if is_done(self) || self.world.time_us() >= until_us {
                return Ok(());
            }
            let wake_us = self.world.next_event_us().map_or(until_us, |due_us| due_us.min(until_us));
            match self.host.next_output(wake_us)? {
                None => self.run_events_until(wake_us)?,
                Some(output) => {
                    self.run_events_until(output.time_us.clamp(self.world.time_us(), until_us))?;
                    self.send(&output)?;
                }
            }
        }
    }

    fn run_events_until(&mut self, time_us: u64) -> Result<(), Abort> {
        while self.world.next_event_us().is_some_and(|due_us| due_us <= time_us) {
            self.world.step(&mut self.recorder);
        }
        self.world.idle_until(time_us);
        for Transit { sent_us, time_us, id, message, is_lost } in std::mem::take(&mut self.recorder.transits) {
            self.messages += 1;
            let json = message.to_json(self.messages, id.to, self.test);
            let from = message.forwarder.unwrap_or(id.from);
            self.host.log(&LoggedMessage { sent_us, time_us, from: &self.test.name(from), json: &json, is_lost });
            match (self.test.role(id.to), message.body["in_reply_to"].as_u64()) {
                _ if is_lost => {}
                (Role::Server(node), _) => {
                    if matches!(self.test.role(from), Role::Client(_)) {
                        self.note_request(node, time_us);
                    }
                    if self.phase != Phase::Setup {
                        self.lag_us = self.lag_us.max(self.host.lag_us(time_us));
                    }
                    self.host.deliver(node, json)?;
                }
                (Role::Setup, Some(request)) if self.phase == Phase::Setup => {
                    drop(self.setup_replies.insert(request, message))
                }
                _ => {}
            }
        }
        Ok(())
    }

    /// Puts a line that a node printed on the network.
    fn send(&mut self, Output { node, line, .. }: &Output) -> Result<(), Abort> {
        let (node, line) = (*node, line.trim_start_matches('\u{feff}').trim());
        if line.is_empty() {
            return Ok(());
        }
        self.silences.remove(&node);
        let (dest, mut message) = Message::parse(line, self.test).map_err(|problem| {
            let problem = format!("printed {}, which {problem}", quote(&line.into()));
            Abort::Node { node, kind: "invalid-output", problem }
        })?;
        let mut from = self.test.id(Role::Server(node));
        if matches!(self.test.role(message.src), Role::Client(_)) {
            // As in Maelstrom, it travels on the client's link, which has no latency and is never cut.
            (message.forwarder, from) = (Some(from), message.src);
        } else if self.test.is_latency_exponential && matches!(self.test.role(dest), Role::Server(_) | Role::Service(_))
        {
            self.redraw_latency(from, dest);
        }
        self.command(&Command::Request { node: from, op: Op::Send(dest, message) });
        if self.world.queue_len() > IN_FLIGHT_MAX {
            let problem = format!("keeps sending while {IN_FLIGHT_MAX} messages are in flight");
            return Err(Abort::Node { node, kind: "message-flood", problem });
        }
        Ok(())
    }
}
