//! The bulkhead checks. They track the calls in each pool from the caller's notes, as far as its messages and its pools
//! confirm them.

#[cfg(test)]
mod tests;

use std::collections::VecDeque;

use algorithms::traffic::Outcome;
use check::{At, Board, Names, Oracle, Property, Verdict};
use sim::{Command, Event, Observer, Record, World};

use super::{CALLER, Call, Caller, Config, Kind, Msg, Node, Note, SERVERS};
use crate::wire::{self, Unanswered};

const ISOLATION: Property =
    Property::always("isolation", "Isolation", "No call waits or is rejected because of calls to another service");
const NO_ZOMBIES: Property =
    Property::always("no-zombie-work", "No Zombie Work", "No worker is kept by a call whose client has given up");
const SPARED: Property =
    Property::sometimes("spared", "Spared", "One pool is full, and calls of another one succeed all the same");

/// What is checked, in the order in which people read it.
const PROPERTIES: [Property; 3] = [ISOLATION, NO_ZOMBIES, SPARED];

/// What is counted, as its metrics are called.
pub(super) const METRICS: [&str; 7] =
    ["accepted", "rejected", "timed-out", "done-at-ms", "payments-lost", "slowest-payment-ms", "unanswered"];

/// So many ended calls are kept to be looked at.
const KEPT: usize = 256;

/// How long after its client has given up a call may be in a pool, for clocks whose speed changes.
const SLACK_US: u64 = 1_000;

/// How the calls of a kind are.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Account {
    pub waiting: u32,
    pub busy: u32,
    pub accepted: u64,
    pub rejected: u64,
    pub timed_out: u64,
    /// Those that got an error from the service, or were lost in a crash of n1.
    failed: u64,
    /// The longest that one has been at n1, whatever became of it, in µs.
    pub slowest_us: u64,
    /// When the first one came, and how long after that one has left last, in µs.
    since_us: Option<u64>,
    done_us: u64,
}

/// A call that has ended.
#[derive(Clone, Copy, Debug)]
pub(super) struct Ended {
    pub call: Call,
    pub outcome: Outcome,
    pub at_us: u64,
    pub waited_us: u64,
}

#[derive(Clone, Debug)]
pub(super) struct BulkheadOracle {
    board: Board,
    /// By kind.
    pub accounts: [Account; 5],
    /// The newest calls that have ended.
    pub ended: VecDeque<Ended>,
    /// Calls whose clients have given up in this step, and that are still in their pools.
    dead: Vec<Call>,
    /// When n1 was resumed last, by its clock.
    resumed_us: u64,
    unanswered: Unanswered,
}

impl BulkheadOracle {
    pub fn new(names: Names) -> Self {
        let board = Board::new(&PROPERTIES, names);
        Self {
            board,
            accounts: Default::default(),
            ended: VecDeque::new(),
            dead: Vec::new(),
            resumed_us: 0,
            unanswered: Unanswered::default(),
        }
    }

    pub fn account(&self, kind: Kind) -> &Account {
        &self.accounts[kind as usize]
    }

    /// n1 says something of a call, at this time of its clock.
    fn hears(&mut self, at: At, clock_us: u64, note: Note, config: &Config) {
        match note {
            Note::Accepted(call) => {
                let account = &mut self.accounts[call.kind as usize];
                account.accepted += 1;
                account.waiting += 1;
                account.since_us.get_or_insert(clock_us);
            }
            Note::Begun(call) => {
                let account = &mut self.accounts[call.kind as usize];
                account.waiting -= 1;
                account.busy += 1;
            }
            Note::Left { call, begun } => {
                let account = &mut self.accounts[call.kind as usize];
                *(if begun { &mut account.busy } else { &mut account.waiting }) -= 1;
                account.done_us = clock_us - account.since_us.unwrap_or(clock_us);
                self.dead.retain(|dead| *dead != call);
            }
            Note::Ended { call, outcome } => self.ends(at, clock_us, call, outcome, config),
            Note::Is(_) => {}
        }
    }

    fn ends(&mut self, at: At, clock_us: u64, call: Call, outcome: Outcome, config: &Config) {
        let waited_us = clock_us - call.id.0;
        let account = &mut self.accounts[call.kind as usize];
        account.slowest_us = account.slowest_us.max(waited_us);
        match outcome {
            Outcome::Succeeded => {
                let full = |kind: &&Kind| self.is_full(**kind, config);
                if let Some(other) = config.kinds().iter().filter(|&&kind| kind != call.kind).find(full) {
                    let name = |kind: Kind| sim::Named::name(&kind);
                    self.board.see(&SPARED, at, |names| {
                        let who = names.of(CALLER);
                        format!("{who} has no room for {}, and a {} call succeeds", name(*other), name(call.kind))
                    });
                }
            }
            Outcome::TimedOut => {
                account.timed_out += 1;
                self.dead.push(call);
            }
            Outcome::Rejected => {
                account.rejected += 1;
                let taken = account.waiting + account.busy;
                let (workers, queue) = config.share(call.kind);
                if taken < workers + queue {
                    self.board.violate(&ISOLATION, at, |names| {
                        let (who, own) = (names.of(CALLER), workers + queue);
                        format!("{who} rejects call #{}, though only {taken} of its {own} places are taken", call.id.1)
                    });
                }
            }
            Outcome::Failed | Outcome::Cancelled => account.failed += 1,
        }
        self.ended.push_back(Ended { call, outcome, at_us: at.time_us, waited_us });
        self.ended.drain(..self.ended.len().saturating_sub(KEPT));
    }

    fn is_full(&self, kind: Kind, config: &Config) -> bool {
        let (account, (workers, queue)) = (self.account(kind), config.share(kind));
        account.waiting + account.busy >= workers + queue
    }

    /// A step is over: idle workers have begun what they could.
    fn settles(&mut self, at: At, config: &Config) {
        for &kind in config.kinds() {
            let (Account { waiting, busy, .. }, workers) = (*self.account(kind), config.share(kind).0);
            if waiting > 0 && busy < workers {
                let what = sim::Named::name(&kind);
                self.board.violate(&ISOLATION, at, |names| {
                    let who = names.of(CALLER);
                    format!("a {what} call waits at {who}, which has {workers} workers for these and serves {busy}")
                });
            }
        }
        for dead in std::mem::take(&mut self.dead) {
            self.report_zombie(at, dead);
        }
    }

    fn report_zombie(&mut self, at: At, call: Call) {
        self.board.violate(&NO_ZOMBIES, at, |names| {
            let [who, client] = [CALLER, call.client].map(|node| names.of(node));
            format!("{client} has given up, and {who} still keeps its call #{}", call.id.1)
        });
    }

    fn observe_caller(&mut self, record: &Record<Node>, world: &World<Node>, caller: &Caller, clock_us: u64) {
        let (at, config) = (At::of(record), world.config());
        let sent = || wire::sent_by(CALLER, record, world).map(|(_, msg)| msg);
        let mut answers = sent().filter_map(|msg| if let Msg::Response(outcome) = msg { Some(*outcome) } else { None });
        for &note in record.notes() {
            match note {
                Note::Begun(call) if !sent().any(|msg| *msg == Msg::Call(call.id)) => {}
                Note::Left { call, .. } if caller.calls.contains_key(&call.id) => {}
                Note::Ended { call, .. } => {
                    if let Some(outcome) = answers.next() {
                        self.ends(at, clock_us, call, outcome, config);
                    }
                }
                _ => self.hears(at, clock_us, note, config),
            }
        }
        self.settles(at, config);
    }

    /// Looks at the oldest calls in the pools, whether or not n1 has timed them out.
    fn observe_waiting(&mut self, at: At, world: &World<Node>, caller: &Caller, clock_us: u64) {
        if let Some(oldest) = caller.calls.values().next()
            && !world.is_paused(CALLER)
            && clock_us > (oldest.call.id.0 + world.config().patience_us).max(self.resumed_us) + SLACK_US
        {
            self.report_zombie(at, oldest.call);
        }
        let payments = &mut self.accounts[Kind::Payment as usize];
        if payments.waiting + payments.busy > 0
            && let Some(held) = caller.calls.values().find(|held| held.call.kind == Kind::Payment && !held.is_dead)
        {
            payments.slowest_us = payments.slowest_us.max(clock_us - held.call.id.0);
        }
    }

    /// The numbers of [`METRICS`].
    pub fn metrics(&self) -> Vec<u64> {
        let sum = |of: fn(&Account) -> u64| self.accounts.iter().map(of).sum();
        let payments = self.account(Kind::Payment);
        let done_us = self.accounts.iter().map(|account| account.done_us).max().unwrap_or(0);
        vec![
            sum(|account| account.accepted),
            sum(|account| account.rejected),
            sum(|account| account.timed_out),
            done_us / 1_000,
            payments.rejected + payments.timed_out + payments.failed,
            payments.slowest_us / 1_000,
            self.unanswered.count(),
        ]
    }
}

impl Observer<Node> for BulkheadOracle {
    fn observe(&mut self, record: &Record<Node>, world: &World<Node>) {
        let at = At::of(record);
        self.board.observe(at);
        let requests = |msg: &Msg| if let Msg::Request { calls, .. } = *msg { calls.into() } else { 0 };
        self.unanswered.observe(record, world, SERVERS, requests);
        let clock_us = world.clock(CALLER).monotonic_us(at.time_us);
        match record.event {
            Event::Command(Command::Crash(CALLER)) => {
                for account in &mut self.accounts {
                    account.failed += u64::from(account.waiting + account.busy);
                    (account.waiting, account.busy) = (0, 0);
                }
            }
            Event::Command(Command::Resume(CALLER)) => self.resumed_us = clock_us,
            _ => {}
        }
        let Some(caller) = world.node(CALLER).and_then(Node::caller) else { return };
        if record.event.node() == Some(CALLER) {
            self.observe_caller(record, world, caller, clock_us);
        }
        self.observe_waiting(at, world, caller, clock_us);
    }
}

impl Oracle<Node> for BulkheadOracle {
    fn verdicts(&self, now_us: u64) -> Vec<Verdict> {
        self.board.verdicts(now_us, |property| match *property {
            ISOLATION => {
                let metrics = self.metrics();
                format!("{} calls accepted, {} rejected", metrics[0], metrics[1])
            }
            NO_ZOMBIES => format!("{} clients have given up", self.metrics()[2]),
            _ => String::new(),
        })
    }

    fn violated(&self) -> bool {
        self.board.violated()
    }

    fn suspension(&self, property: &Property) -> Option<&'static str> {
        self.board.suspension(property)
    }
}
