//! Canary release: a few users get the new version first, and their share grows only while it works for them.
//!
//! The router hashes each of 1,000 users, together with the release, to one of 100 buckets. Buckets below the share get the new
//! version, so raising the share never takes it away from anyone. Danilo Sato, "CanaryRelease", 2014; the hash is CRC-32 (IEEE).
//!
//! An automatic rollout steps through 1, 5, 50 and 100 %. It rolls back when the new version’s error rate is more than five
//! percentage points above the old one’s. A blue-green release is the same with a single step. In a rolling update, servers
//! install the new version one at a time and a request goes to any of them, so a user may switch back and forth.
//!
//! Tolerates: crashes, pauses, clock faults and network faults. The router keeps the rollout’s progress on disk.
//! It does not route around a faulty server, so that server’s share of the requests fails. Left out:
//! judging a canary by latency, statistical tests (an error rate within five points of the old one reaches all users),
//! installing versions ahead of a canary or blue-green release, queues at servers, health checks, and releases by region or team.

mod client_model;
mod lab;
mod oracle;
mod panes;
mod purposes;
mod router;
mod scenario;
mod scene;
mod words;
mod workload;

use algorithms::traffic::Outcome;
use sim::{Actor, Disk, Flags, Fx, Named, NodeId, Operation, Param, Params, Protocol, Variants};

use crate::serving::Client;
use router::Router;
use workload::Server;

pub use lab::ENTRY;

/// The router is the first node. The servers follow it, and then the clients.
const ROUTER: NodeId = NodeId(0);
const SERVERS: usize = 4;

/// The number of users. All of them send requests equally often.
const USERS: u64 = 1_000;

/// The router's timeout for a call to a server.
const TIMEOUT_US: u64 = 1_000_000;

/// RNG stream ids.
const DRAW_VERSION: u32 = 10;
const DRAW_FAILS: u32 = 11;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Params)]
struct Config {
    /// The percentage of users on the new version, until an automatic rollout changes it.
    #[param(title = "Users on the new version", default = 0, bounds = 0..=100, unit = "%", live)]
    percent: u32,
    #[param(title = "Release strategy")]
    strategy: Strategy,
    /// Whether the router advances and rolls back by itself.
    #[param(title = "Automatic rollout and rollback", default = false, live)]
    rollout: bool,
    #[param("step-ms", title = "Minimum time per step", default = 2_000, bounds = 100..=3_600_000, live)]
    step_us: u64,
    #[param(title = "Requests per second", default = 100, bounds = 1..=100_000, live)]
    arrivals_per_s: u64,
    /// The percentage of requests that the new version fails.
    #[param(title = "Error rate of the new version", default = 0, bounds = 0..=100, unit = "%", live)]
    new_fails_percent: u32,
    bugs: Bugs,
}

/// The way in which users move to the new version.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Param)]
enum Strategy {
    #[default]
    #[choice("Canary: 1, 5, 50, 100 %")]
    Canary,
    #[choice("Blue-green: 100 % at once")]
    BlueGreen,
    #[choice("Rolling update")]
    Rolling,
}

impl Strategy {
    /// The steps of a release, in percent of users.
    const fn steps(self) -> &'static [u32] {
        match self {
            Self::Canary => &[1, 5, 50, 100],
            Self::BlueGreen => &[100],
            Self::Rolling => &[25, 50, 75, 100],
        }
    }
}

/// Bug flags. All off is the correct algorithm.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Flags)]
struct Bugs {
    /// The router picks a version at random for each request, so users flip between the new one and the old one.
    #[title("random version per request")]
    random_per_request: bool,
    /// The hash leaves out the release, so the same few users get every new version first, with all its bugs.
    #[title("hashes only the user")]
    unsalted_hash: bool,
}

impl Config {
    /// A server's index, from 0.
    fn number_of(node: NodeId) -> Option<usize> {
        (1..=SERVERS).contains(&node.index()).then(|| node.index() - 1)
    }

    const fn server(number: usize) -> NodeId {
        NodeId(number as u32 + 1)
    }

    /// The number of servers that should run the new version at a share. Only a rolling update changes it.
    const fn servers_on_new(&self, share: u32) -> usize {
        if matches!(self.strategy, Strategy::Rolling) { SERVERS * share as usize / 100 } else { SERVERS / 2 }
    }
}

/// Identifies a call: its start on the router's clock in µs, and a sequence number.
type CallId = (u64, u64);

#[derive(Clone, Debug, PartialEq, Eq, Hash, Named)]
enum Msg {
    /// A user's request, from a client to the router.
    Request(u64),
    /// The router's response.
    #[named(outcome.name())]
    Response { outcome: Outcome },
    /// A request that the router forwards to a server.
    #[named(if *new { "call-new" } else { "call-old" })]
    Call { id: CallId, new: bool },
    /// The server's reply.
    #[named(if *ok { "result" } else { "error" })]
    Result { id: CallId, ok: bool },
    /// Tells a server to install the other version.
    Install,
    /// Confirms the installation.
    Installed,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Named)]
enum Timer {
    /// A client's next request is due.
    Request,
    /// The router evaluates the rollout.
    Look,
    /// The router's call has timed out.
    TimeOut(CallId),
    /// A server finishes a call.
    Serve { id: CallId, ok: bool },
    /// A server finishes an installation.
    Install,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Named, Operation)]
enum Op {
    /// Makes a client send a request for this user.
    Call(u64),
    /// Starts the next release. The latest version that was not rolled back becomes the old one.
    Release,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Named)]
enum Cell {
    /// The router's plan.
    Plan(Plan),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Named)]
enum Note {
    /// A user’s request goes to a server with this version.
    #[named(if *new { "gets-new" } else { "gets-old" })]
    Gets { user: u64, new: bool },
    /// The router has answered a request.
    #[named(outcome.name())]
    Ended { user: u64, new: bool, outcome: Outcome },
    /// The operator has set the share.
    Set(u32),
    /// The rollout has advanced to this share.
    Grows(u32),
    /// The new version failed too often, and its share is now 0.
    RolledBack,
    /// A server has installed the new version, or reinstalled the old one.
    #[named(if *new { "installed" } else { "uninstalled" })]
    Installed { server: NodeId, new: bool },
    /// A release begins.
    Released(u32),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Variants)]
enum Node {
    Router(Box<Router>),
    Server(Server),
    Client(Client),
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
        match fx.me() {
            ROUTER => Self::Router(Actor::boot(disk, fx)),
            node if Config::number_of(node).is_some() => Self::Server(Actor::boot(disk, fx)),
            _ => Self::Client(Actor::boot(disk, fx)),
        }
    }

    sim::actors!(Router, Server, Client);
}

/// The durable state of a rollout.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Plan {
    /// The number of the new version.
    release: u32,
    /// The percentage of users on the new version.
    share: u32,
    /// The share that the operator set last.
    given: u32,
    /// Whether the release was rolled back. It then waits for the operator.
    stopped: bool,
    /// For each server, whether it runs the new version.
    new: [bool; SERVERS],
}

impl Plan {
    /// The plan at the start of a run.
    fn initial(config: &Config) -> Self {
        Self::begin(2, config.percent, config)
    }

    /// The plan at the start of a release.
    fn begin(release: u32, share: u32, config: &Config) -> Self {
        let new = std::array::from_fn(|server| server + config.servers_on_new(share) >= SERVERS);
        Self { release, share, given: config.percent, stopped: false, new }
    }
}
