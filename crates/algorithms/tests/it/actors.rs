//! Tests of the ready-made actors, in a protocol that consists only of them.

use algorithms::actors::{
    FencedMsg, FencedNote, FencedStore, LoadConfig, LoadGenerator, LoadNote, LoadTimer, Provides, RequestStats, Rpc,
    RpcId, ServerConfig, ServerTimer, WorkerServer,
};
use algorithms::embed;
use algorithms::traffic::{Arrivals, Outcome, Service};
use sim::testing::{Bench, Sent, Unsynced};
use sim::{
    Actor, ClusterConfig, Command, Disk, Driver, Fx, Named, NodeId, Observer, ParamKey, Params, Protocol, Record,
    Stamped, World,
};

const CLIENT: NodeId = NodeId(0);
const SERVER: NodeId = NodeId(1);
const STORE: NodeId = NodeId(2);

#[derive(Clone, Debug, Default, Hash, Params)]
struct Config {
    #[param("interval-ms")]
    interval_us: u64,
}

impl Provides<LoadConfig> for Config {
    fn settings(&self, _: NodeId) -> LoadConfig {
        LoadConfig { target: SERVER, arrivals: Arrivals::Constant, interval_us: self.interval_us, timeout_us: 500_000 }
    }
}

/// The capacity is 40 requests a second.
impl Provides<ServerConfig> for Config {
    fn settings(&self, _: NodeId) -> ServerConfig {
        ServerConfig { workers: 2, queue_limit: 3, service: Service::Constant, service_us: 50_000 }
    }
}

#[derive(Clone, Debug, PartialEq, Hash, Named)]
enum Msg {
    Rpc(Rpc),
    Store(FencedMsg),
}
embed!(Msg::Rpc(Rpc));
embed!(Msg::Store(FencedMsg));

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Named)]
enum Timer {
    Load(LoadTimer),
    Server(ServerTimer),
}
embed!(Timer::Load(LoadTimer));
embed!(Timer::Server(ServerTimer));

#[derive(Clone, Debug, PartialEq, Hash, Named)]
enum Note {
    Load(LoadNote),
    Store(FencedNote),
}
embed!(Note::Load(LoadNote));
embed!(Note::Store(FencedNote));

#[derive(Clone, Debug, Hash, Named)]
struct Request;

#[derive(Clone, Debug, Hash)]
enum Node {
    Client(LoadGenerator),
    Server(WorkerServer),
    Store(FencedStore),
}

impl Protocol for Node {
    type Config = Config;
    type Msg = Msg;
    type Timer = Timer;
    type Op = Request;
    type Ret = ();
    type Cell = FencedStore;
    type Entry = ();
    type Note = Note;

    fn boot(disk: &Disk<Self>, fx: &mut Fx<'_, Self>) -> Self {
        match fx.me() {
            CLIENT => Self::Client(Actor::boot(disk, fx)),
            SERVER => Self::Server(Actor::boot(disk, fx)),
            _ => Self::Store(Actor::boot(disk, fx)),
        }
    }

    fn load_timer(&self, me: NodeId, config: &Config) -> Option<(Timer, u64)> {
        if me == CLIENT { LoadGenerator::load_timer(config.settings(me)) } else { None }
    }

    sim::actors!(Client, Server, Store);
}

#[derive(Clone, Default)]
struct Stats(RequestStats);

impl Observer<Node> for Stats {
    fn observe(&mut self, record: &Record<Node>, _: &World<Node>) {
        self.0.observe(record);
        let ended = [Outcome::Succeeded, Outcome::Rejected, Outcome::TimedOut, Outcome::Cancelled];
        assert_eq!(self.0.sent(), ended.map(|outcome| self.0.count(outcome)).iter().sum::<u64>() + self.0.waiting());
    }
}

const END_US: u64 = 10_000_000;

/// Runs ten seconds with a one-way latency of 1 ms. Commands are given with their times in ms.
fn run(interval_ms: u64, commands: &[(u64, Command<Request>)]) -> RequestStats {
    let mut cluster = ClusterConfig::of(2);
    assert!(cluster.set(ParamKey::of("latency-ms"), (1, 1)));
    let commands: Vec<_> = commands.iter().map(|(ms, command)| Stamped::at(ms * 1_000, command.clone())).collect();

    let mut driver = Driver::new(1, Config { interval_us: interval_ms * 1_000 }, cluster, Stats::default());
    driver.run_until(&commands, END_US);
    driver.observer.0
}

#[test]
fn below_capacity_latency_is_service_time_plus_a_round_trip() {
    let stats = run(100, &[]);
    assert_eq!((stats.sent(), stats.count(Outcome::Succeeded), stats.waiting()), (100, 99, 1));
    assert_eq!(stats.latencies_us(END_US).total(), 99 * 52_000);
}

#[test]
fn above_capacity_the_excess_is_rejected() {
    let stats = run(10, &[]);
    assert_eq!((stats.sent(), stats.count(Outcome::TimedOut)), (1_000, 0));
    assert!((395..=400).contains(&stats.count(Outcome::Succeeded)), "{stats:?}");
    assert!((590..=600).contains(&stats.count(Outcome::Rejected)), "{stats:?}");
}

#[test]
fn timed_out_and_waiting_requests_count_toward_latency() {
    let stats = run(100, &[(0, Command::Crash(SERVER))]);
    assert_eq!((stats.count(Outcome::TimedOut), stats.waiting()), (95, 5));
    assert_eq!(stats.latencies_us(END_US).total(), 95 * 500_000 + 400_000 + 300_000 + 200_000 + 100_000);
}

#[test]
fn a_client_crash_cancels_its_requests() {
    let stats = run(100, &[(120, Command::Crash(CLIENT))]);
    assert_eq!((stats.sent(), stats.count(Outcome::Cancelled), stats.waiting()), (1, 1, 0));
}

#[test]
fn the_load_stops_at_interval_zero_and_resumes() {
    let set = |ms| Command::Set { key: ParamKey::of("interval-ms"), value: (ms, ms) };
    assert_eq!(run(100, &[(1_050, set(0))]).sent(), 10);
    assert_eq!(run(100, &[(1_050, set(0)), (9_000, set(100))]).sent(), 20);
}

#[test]
fn late_duplicate_and_pre_restart_responses_are_ignored() {
    let mut client = Bench::<Node>::boot(CLIENT, 2, Config::default()).0;
    let id = |incarnation, number| RpcId { client: CLIENT, incarnation, number };
    let response = |id| Msg::Rpc(Rpc::Response(id, Outcome::Succeeded));

    client.request(Request);
    assert_eq!(client.message(SERVER, response(id(0, 1))).notes().len(), 1);
    assert!(client.message(SERVER, response(id(0, 1))).notes().is_empty());

    client.request(Request);
    client.fire(Timer::Load(LoadTimer::Timeout(id(0, 2))));
    assert!(client.message(SERVER, response(id(0, 2))).notes().is_empty());

    client.reboot(Unsynced::Lost);
    client.request(Request);
    assert!(client.message(SERVER, response(id(0, 1))).notes().is_empty());
    assert_eq!(client.message(SERVER, response(id(1, 1))).notes().len(), 1);
}

#[test]
fn the_fence_rejects_stale_tokens_across_a_restart() {
    let mut store = Bench::<Node>::boot(STORE, 3, Config::default()).0;
    let write = |token| Msg::Store(FencedMsg::Write { token, value: token * 10 });
    let ok = |token| [Sent::durable(CLIENT, Msg::Store(FencedMsg::WriteOk(token)))];

    assert_eq!(store.message(CLIENT, write(2)).sent(), ok(2));

    store.reboot(Unsynced::Kept);
    assert_eq!(store.message(CLIENT, write(1)).sent(), [Sent::now(CLIENT, Msg::Store(FencedMsg::StaleToken(1)))]);
    assert!(matches!(store.node(), Node::Store(FencedStore { token: 2, value: 20 })));
    assert_eq!(store.message(CLIENT, write(2)).sent(), ok(2));
}
