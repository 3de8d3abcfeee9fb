//! Retries with exponential backoff and jitter. An attempt limit, a deadline and a retry budget keep retries from doing more harm
//! than the failure.
//!
//! Clients call the service (n1), directly or through n3 and n2, and every layer retries. A call that `failed` or was `rejected`
//! had no effect. One that `timed-out` may have had one, so a payment is not retried after a timeout.
//!
//! In the scenario `row`, clients update one row with optimistic locking: each reads its version and writes, and after a conflict
//! backs off and starts over. They have no timeout, so a lost message stops its client.
//!
//! Sources: Marc Brooker, "Exponential Backoff And Jitter", AWS Architecture Blog, 2015. The retry budget follows Finagle.
//!
//! Tolerates: crashes, pauses, cut links, lost messages and any delay. A payment that the network duplicates is made twice.
//! Left out: idempotency keys, which would prevent that.

mod caller;
mod lab;
mod oracle;
mod panes;
mod words;
mod workload;
mod writer;

use algorithms::traffic::{Backoff, Jitter, Outcome};
use sim::{Actor, Disk, Flags, Fx, Named, NodeId, Operation, Param, Params, Protocol, Variants, bug};

use crate::services::Service;
use caller::Caller;
pub use lab::{ENTRY, PANES};
use workload::Server;
use writer::Writer;

const SERVICE: NodeId = NodeId(0);

/// RNG stream ids.
const DRAW_PAYMENT: u32 = 1;
const DRAW_WAIT: u32 = 2;

const JITTERS: [(&str, &str); 4] =
    [("none", "none"), ("full", "full"), ("equal", "equal"), ("decorrelated", "decorrelated")];

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Params)]
struct Config {
    #[param(title = "What clients want")]
    scenario: Scenario,
    #[param(title = "Clients", default = 3, bounds = 1..=200)]
    clients: u32,
    #[param(title = "Layers that retry", default = 3, bounds = 1..=3)]
    layers: u32,
    #[param("call-every-ms", title = "Interval of calls (0 = off)", default = 100, bounds = 0..=60_000, live)]
    request_interval_us: u64,
    #[param(title = "Tries of a call", default = 3, bounds = 1..=100)]
    tries: u32,
    /// 0 selects the scenario's default, as it does for the cap.
    #[param("base-ms", title = "First wait (0 = 100 ms; row: 5 ms)", default = 0, bounds = 0..=60_000)]
    base_us: u64,
    #[param("cap-ms", title = "Longest wait (0 = 1 s; row: 2 s)", default = 0, bounds = 0..=600_000)]
    cap_us: u64,
    #[param(title = "Jitter", default = Jitter::Full, choices = JITTERS)]
    jitter: Jitter,
    #[param("timeout-ms", title = "Timeout of a try", default = 1_000, bounds = 1..=60_000)]
    timeout_us: u64,
    #[param("deadline-ms", title = "Deadline of a call", default = 5_000, bounds = 1..=600_000)]
    deadline_us: u64,
    #[param("budget-percent", title = "Retries for 100 calls", default = 20, bounds = 0..=1_000)]
    budget: u32,
    #[param("budget-reserve", title = "Retries in reserve", default = 10, bounds = 0..=100_000)]
    reserve: u32,
    #[param(title = "Circuit breaker")]
    breaker: BreakerPosition,
    bugs: Bugs,
}

/// The workload: endless calls to a service, or one update of the same row per client.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Param)]
enum Scenario {
    #[default]
    #[choice("Calls to a service")]
    Service,
    #[choice("One update each of the same row")]
    Row,
}

/// The position of a circuit breaker relative to the retry loop.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Param)]
enum BreakerPosition {
    #[default]
    #[choice("none")]
    None,
    /// Every attempt goes through the breaker.
    #[choice("inside, for each try")]
    Inside,
    /// A call goes through the breaker once, with all its attempts.
    #[choice("outside, for each call")]
    Outside,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Flags)]
struct Bugs {
    /// Waits double without an upper limit. After some failures a client sleeps long after the service is back.
    #[title("no cap")]
    uncapped: bool,
    /// A call is tried until it succeeds: no number of tries, no deadline and no budget ends that.
    #[title("retries for ever")]
    infinite_retries: bool,
    /// After a timeout a payment is tried again. But the first try may have been made, and only its answer was late.
    #[title("retries payments")]
    retry_non_idempotent: bool,
}

impl Config {
    /// Returns the number of nodes that are not clients: the service and the layers in front of it.
    const fn servers(&self) -> u32 {
        if matches!(self.scenario, Scenario::Row) { 1 } else { self.layers }
    }

    const fn cap_us(&self) -> u64 {
        match (self.cap_us, self.scenario) {
            (0, Scenario::Service) => 1_000_000,
            (0, Scenario::Row) => 2_000_000,
            (cap_us, _) => cap_us,
        }
    }

    const fn backoff(&self) -> Backoff {
        let base_us = match (self.base_us, self.scenario) {
            (0, Scenario::Service) => 100_000,
            (0, Scenario::Row) => 5_000,
            (base_us, _) => base_us,
        };
        let tries = if matches!(self.scenario, Scenario::Row) { u32::MAX } else { self.tries };
        let mut backoff = Backoff { tries, base_us, cap_us: self.cap_us(), factor: 2, jitter: self.jitter };
        if bug!(self, infinite_retries) {
            // No number of attempts is too many.
            backoff.tries = u32::MAX;
        }
        if bug!(self, uncapped) {
            // The wait keeps doubling.
            backoff.cap_us = u64::MAX;
        }
        backoff
    }
}

/// Identifies a call at its caller, also across restarts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct CallId {
    /// When the call started, on the caller's monotonic clock.
    started_us: u64,
    /// Counts calls since the caller booted.
    number: u64,
}

/// A client's request. Every layer passes it on unchanged.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Intent {
    client: NodeId,
    id: CallId,
    /// A payment is not idempotent: it must not be executed twice.
    is_payment: bool,
}

/// Identifies one attempt of a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Attempt {
    caller: NodeId,
    call: CallId,
    /// Counts from 1.
    number: u32,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Named)]
enum Msg {
    /// Caller to the next layer.
    #[named(if attempt.number == 1 { "call" } else { "retry" })]
    Call {
        attempt: Attempt,
        intent: Intent,
    },
    /// The response to an attempt.
    #[named(outcome.name())]
    Answer {
        attempt: Attempt,
        outcome: Outcome,
    },
    /// Asks for the row’s version.
    Read,
    Version(u64),
    /// Writes the row, if it still has this version.
    Write(u64),
    #[named(if *done { "written" } else { "conflict" })]
    Written {
        done: bool,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Named)]
enum Timer {
    /// Client: the next call is due.
    Request,
    /// Caller: the call's latest attempt has timed out.
    #[named("time-out")]
    Timeout(CallId),
    /// Caller or writer: the backoff is over.
    Retry(CallId),
    /// Service: an attempt is done.
    Serve(Attempt),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Named, Operation)]
enum Op {
    /// Makes a client call the service.
    Call,
    /// Makes a client send a payment.
    Pay,
    /// Sets the service's failure mode.
    #[inner]
    SetMode(Service),
}

/// No node writes to its disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Named)]
enum Cell {}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Named)]
enum Note {
    /// A client started a request.
    Wants(Intent),
    /// An attempt failed, and the node backs off.
    Waits { tries: u32, wait_us: u64 },
    /// The service executed a request.
    Done { attempt: Attempt, intent: Intent },
    /// A client's request ended after this many attempts.
    #[named(outcome.name())]
    Ended { intent: Intent, outcome: Outcome, tries: u32 },
    #[inner]
    ModeSet(Service),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Variants)]
enum Node {
    Server(Server),
    Caller(Caller),
    Writer(Writer),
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
        match (fx.me(), fx.config().scenario) {
            (SERVICE, _) => Self::Server(Actor::boot(disk, fx)),
            (_, Scenario::Service) => Self::Caller(Actor::boot(disk, fx)),
            (_, Scenario::Row) => Self::Writer(Actor::boot(disk, fx)),
        }
    }

    fn load_timer(&self, me: NodeId, config: &Config) -> Option<(Timer, u64)> {
        (matches!(self, Self::Caller(_)) && me.0 >= config.servers() && config.request_interval_us > 0)
            .then(|| (Timer::Request, config.request_interval_us * u64::from(me.0 - config.servers() + 1)))
    }

    sim::actors!(Server, Caller, Writer);
}
