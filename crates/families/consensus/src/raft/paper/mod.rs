//! The claims of the Raft paper and of Ongaro's dissertation, one test each, and the harness that they share.
//!
//! Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm (Extended Version)", 2014; sections and
//! figures are that paper's. Ongaro, "Consensus: Bridging Theory and Practice", 2014, is cited as "diss. §".
//!
//! Most tests trigger elections manually. Their timeouts are at least 10 s, every message takes 10 ms, and every write
//! takes 1 ms. A server that is told to time out therefore leads 23 ms later, and its first entry reaches the followers
//! after another 11 ms.

mod downtime;
mod elections;
mod leadership;
mod logs;
mod members;
mod reads;
mod sessions;
mod snapshots;
mod storm;

use check::{FaultKind, FaultModel, Kind, Names, Oracle, Property, Status};
use sim::{
    ClusterConfig, Command, Driver, Event, LinkProfile, NodeId, Observer, Outcome, Record, RequestId, Stamped, World,
};

use super::{
    AppendEntries, Bugs, Config, Entry, KvOp, Msg, Note, Op, Payload, Raft, RaftOracle, Reads, Ret, Role, Server, Term,
};

const N1: NodeId = NodeId(0);
const N2: NodeId = NodeId(1);
const N3: NodeId = NodeId(2);
const N4: NodeId = NodeId(3);
const N5: NodeId = NodeId(4);
const N6: NodeId = NodeId(5);
const N7: NodeId = NodeId(6);

const MS: u64 = 1_000;

/// Records every step of a run.
#[derive(Clone, Default)]
struct Trace {
    records: Vec<Record<Raft>>,
    states: Vec<StateChange>,
    sent: Vec<Sent>,
}

/// A server's term and role after a step that changed either.
#[derive(Clone)]
struct StateChange {
    step: u64,
    node: NodeId,
    term: Term,
    role: &'static str,
}

/// A message that left its sender.
#[derive(Clone)]
struct Sent {
    time_us: u64,
    from: NodeId,
    to: NodeId,
    msg: Msg,
}

impl Observer<Raft> for Trace {
    fn observe(&mut self, record: &Record<Raft>, world: &World<Raft>) {
        self.records.push(record.clone());
        for (id, msg) in record.sent(world) {
            self.sent.push(Sent { time_us: record.time_us, from: id.from, to: id.to, msg: msg.clone() });
        }

        let Some(node) = record.event.node() else { return };
        let Some(server) = world.node(node).and_then(Raft::server) else { return };
        let term = server.current_term;
        let role = role_name(&server.role);
        let previous = self.states.iter().rfind(|change| change.node == node);
        if previous.is_none_or(|previous| previous.term != term || previous.role != role) {
            self.states.push(StateChange { step: record.step, node, term, role });
        }
    }
}

fn role_name(role: &Role) -> &'static str {
    match role {
        Role::Follower { .. } => "follower",
        Role::PreCandidate { .. } => "pre-candidate",
        Role::Candidate { .. } => "candidate",
        Role::Leader(_) => "leader",
    }
}

/// The settings of a test cluster.
#[derive(Clone)]
struct Cluster {
    seed: u64,
    config: Config,
    /// The number of extra machines, which are outside the configuration.
    spare: u32,
    latency_us: (u64, u64),
    disk_sync_us: (u64, u64),
}

/// Returns a cluster whose timeouts are so long that elections must be triggered manually.
fn manual_cluster(servers: u32) -> Cluster {
    let config =
        Config { servers, election_timeout_us: (10_000 * MS, 20_000 * MS), heartbeat_us: 50 * MS, ..Config::default() };
    Cluster { seed: 1, config, spare: 0, latency_us: (10 * MS, 10 * MS), disk_sync_us: (MS, MS) }
}

/// Returns five servers with the lab's timeouts and latencies.
fn timed_cluster(seed: u64) -> Cluster {
    let mut cluster = Cluster { seed, latency_us: (5 * MS, 15 * MS), ..manual_cluster(5) };
    cluster.config.election_timeout_us = (150 * MS, 300 * MS);
    cluster
}

impl Cluster {
    fn with(mut self, change: impl FnOnce(&mut Config)) -> Self {
        change(&mut self.config);
        self
    }

    fn start(&self) -> Run {
        let link = LinkProfile { latency_us: self.latency_us, ..LinkProfile::default() };
        let Config { servers, clients, .. } = self.config;
        let oracle = RaftOracle::new(&self.config, Names::servers_and_clients(servers, clients));
        let machines = ClusterConfig {
            link,
            disk_sync_us: self.disk_sync_us,
            ..ClusterConfig::of(servers + clients + self.spare)
        };

        let driver = Driver::new(self.seed, self.config.clone(), machines, (Trace::default(), oracle));
        Run { driver }
    }
}

/// A run in progress, which a test drives and inspects.
struct Run {
    driver: Driver<Raft, (Trace, RaftOracle)>,
}

/// Runs a cluster with these commands, and asserts that every safety property holds.
fn run_safely(cluster: &Cluster, commands: &[Stamped<Op>], until_us: u64) -> Run {
    let run = run_unchecked(cluster, commands, until_us);
    run.assert_safe();
    run
}

/// Runs a cluster with these commands, without asserting anything.
fn run_unchecked(cluster: &Cluster, commands: &[Stamped<Op>], until_us: u64) -> Run {
    let mut run = cluster.start();
    run.driver.run_until(commands, until_us);
    run
}

/// Driving a run.
impl Run {
    /// Advances the simulated time.
    fn wait_ms(&mut self, ms: u64) {
        let until_us = self.driver.world.time_us() + ms * MS;
        self.driver.run_until(&[], until_us);
    }

    fn apply(&mut self, command: &Command<Op>) {
        self.driver.world.command(command, &mut self.driver.observer);
    }

    /// Submits an operation. [`Run::answer`] returns its result.
    fn request(&mut self, node: NodeId, op: Op) -> RequestId {
        let at_us = self.driver.world.time_us();
        let earlier = self.trace().records.iter().filter(|record| {
            record.time_us == at_us
                && matches!(&record.event, Event::Command(Command::Request { node: other, .. }) if *other == node)
        });
        let id = RequestId { at_us, node, ordinal: earlier.count() as u32 };

        self.apply(&Command::Request { node, op });
        id
    }

    /// Submits a write to `x`.
    fn put(&mut self, node: NodeId, value: i64) -> RequestId {
        self.request(node, Op::Kv(KvOp::Put { key: "x".into(), value }))
    }

    /// Submits a read of `x`.
    fn get(&mut self, node: NodeId) -> RequestId {
        self.request(node, Op::Kv(KvOp::Get { key: "x".into() }))
    }

    /// Forces an election, and waits until the server leads and every reachable follower has its first entry.
    fn elect(&mut self, node: NodeId) {
        self.request(node, Op::TimeOut);
        self.wait_ms(60);
        assert!(self.server(node).is_leader(), "expected {node:?} to be elected, found {:?}", self.server(node).role);
    }

    /// Lets a server win an election, but mutes it before it sends its first entry.
    fn elect_and_mute(&mut self, node: NodeId) {
        self.request(node, Op::TimeOut);
        // The vote requests arrive after 11 ms, and the replies after 23 ms.
        self.wait_ms(15);
        self.mute(node);
        self.wait_ms(15);
        assert!(self.server(node).is_leader(), "expected {node:?} to be elected, found {:?}", self.server(node).role);
    }

    /// Cuts a node's outgoing links.
    fn mute(&mut self, from: NodeId) {
        for to in self.world().node_ids().filter(|to| *to != from).collect::<Vec<_>>() {
            self.apply(&Command::Cut { from, to, both: false });
        }
    }

    fn partition(&mut self, groups: &[&[NodeId]]) {
        self.apply(&Command::Partition(groups.iter().map(|group| group.to_vec()).collect()));
    }

    fn heal(&mut self) {
        self.apply(&Command::HealAll);
    }

    /// Crashes a node and restarts it at once.
    fn restart(&mut self, node: NodeId) {
        self.apply(&Command::Crash(node));
        self.apply(&Command::Restart(node));
    }
}

/// Inspecting a run.
impl Run {
    fn world(&self) -> &World<Raft> {
        &self.driver.world
    }

    fn trace(&self) -> &Trace {
        &self.driver.observer.0
    }

    fn oracle(&self) -> &RaftOracle {
        &self.driver.observer.1
    }

    fn server(&self, node: NodeId) -> &Server {
        self.world().node(node).and_then(Raft::server).expect("the server is up")
    }

    fn leaders(&self) -> Vec<NodeId> {
        self.world().node_ids().filter(|&node| self.world().node(node).is_some_and(Raft::is_leader)).collect()
    }

    /// Returns the terms of a server's entries after its snapshot.
    fn log_terms(&self, node: NodeId) -> Vec<Term> {
        self.server(node).log.entries().iter().map(|entry| entry.term).collect()
    }

    /// Returns the value of `x` in a server's state machine.
    fn x_at(&self, node: NodeId) -> Option<i64> {
        self.server(node).kv.values().get("x").copied()
    }

    /// Returns a request's result, if it has one yet.
    fn answer(&self, id: RequestId) -> Option<&Ret> {
        self.trace().records.iter().flat_map(|record| &record.outcomes).find_map(|outcome| match outcome {
            Outcome::Replied { id: other, ret } if *other == id => Some(ret),
            _ => None,
        })
    }

    /// Returns a server's notes, each with its time.
    fn notes(&self, node: NodeId) -> Vec<(u64, Note)> {
        let records = self.trace().records.iter().filter(|record| record.event.node() == Some(node));
        records.flat_map(|record| record.notes().map(|note| (record.time_us, note.clone()))).collect()
    }

    fn has_note(&self, node: NodeId, note: &Note) -> bool {
        self.notes(node).iter().any(|(_, other)| other == note)
    }

    fn status(&self, property: Property) -> Status {
        let verdicts = self.oracle().verdicts(self.world().time_us());
        verdicts
            .into_iter()
            .find(|verdict| verdict.property == property)
            .expect("the oracle checks this property")
            .status
    }

    /// Returns the ids of the violated properties.
    fn violated(&self) -> Vec<&'static str> {
        let verdicts = self.oracle().verdicts(self.world().time_us()).into_iter();
        verdicts.filter(|verdict| verdict.status == Status::Violated).map(|verdict| verdict.property.id).collect()
    }

    fn assert_safe(&self) {
        for verdict in self.oracle().verdicts(self.world().time_us()) {
            if verdict.property.kind == Kind::Always {
                assert_eq!(verdict.status, Status::Holds, "{:?}", verdict.evidence);
            }
        }
    }
}

fn at(ms: u64, command: Command<Op>) -> Stamped<Op> {
    Stamped::at(ms * MS, command)
}

fn time_out(ms: u64, node: NodeId) -> Stamped<Op> {
    at(ms, Command::Request { node, op: Op::TimeOut })
}

/// Holds all messages from the nodes in `from` to those in `to`.
fn hold(ms: u64, from: &[NodeId], to: &[NodeId]) -> Vec<Stamped<Op>> {
    links(from, to).map(|(from, to)| at(ms, Command::Hold { from, to, both: false })).collect()
}

fn release(ms: u64, from: &[NodeId], to: &[NodeId]) -> Vec<Stamped<Op>> {
    links(from, to).map(|(from, to)| at(ms, Command::Release { from, to, both: false })).collect()
}

fn links(from: &[NodeId], to: &[NodeId]) -> impl Iterator<Item = (NodeId, NodeId)> {
    from.iter().flat_map(move |&a| to.iter().map(move |&b| (a, b)).filter(|(a, b)| a != b))
}

/// Concatenates lists of commands, which must be in time order.
fn in_order(parts: &[&[Stamped<Op>]]) -> Vec<Stamped<Op>> {
    let commands = parts.concat();
    assert!(commands.is_sorted_by_key(|command| command.at_us), "commands must be in time order");
    commands
}

/// Returns a random plan of crashes, cuts, partitions, pauses and message loss.
fn faults(seed: u64) -> Vec<Stamped<Op>> {
    let kinds = [FaultKind::Crash, FaultKind::Cut, FaultKind::Partition, FaultKind::Pause, FaultKind::Loss];
    let model = FaultModel { interval_us: 80 * MS, ..FaultModel::of(&kinds, 4_000 * MS, 2_000 * MS) };
    model.plan(seed, 5)
}
