//! Plays a run without the lab's oracle, and counts its requests from the trace. It shares no code with the search for single faults.

use std::ops::Range;

use lab::definition::Setup;
use lab::input::names::Names;
use sim::{Command, Driver, Event, NodeId, Observer, Record, Stamped, World};

use super::*;
use crate::own_system::{Cell, Msg, Node, Note, Op};

pub(super) const SECOND_US: u64 = 1_000_000;
const DEADLINE_US: u64 = 5 * SECOND_US;
/// A window of 5 s slides in steps of 250 ms.
const TICK_US: u64 = 250_000;
const WINDOW_TICKS: usize = 20;

#[derive(Clone, Copy)]
struct Request {
    began_us: u64,
    /// The time of its end, and whether it succeeded.
    end: Option<(u64, bool)>,
}

impl Request {
    /// The time at which its result is known, and whether that is bad.
    fn result(self) -> (u64, bool) {
        match self.end {
            Some((end_us, is_success)) if end_us <= self.began_us + DEADLINE_US => (end_us, !is_success),
            _ => (self.began_us + DEADLINE_US, true),
        }
    }
}

#[derive(Clone, Default)]
struct Trace {
    /// By machine. A client numbers its requests from 1.
    requests: Vec<Vec<Request>>,
    /// By machine, the requests that it has got and not answered.
    unanswered: Vec<u64>,
}

impl Observer<Node> for Trace {
    fn observe(&mut self, record: &Record<Node>, world: &World<Node>) {
        match record.event {
            Event::Deliver { id, msg: Msg::Request { .. } } => self.unanswered[id.to.index()] += 1,
            Event::Command(Command::Crash(node)) => self.unanswered[node.index()] = 0,
            _ => {}
        }
        for (id, msg) in record.sent(world) {
            if matches!(msg, Msg::Response { .. }) {
                self.unanswered[id.from.index()] = self.unanswered[id.from.index()].saturating_sub(1);
            }
        }
        for (client, note) in record.noted() {
            let requests = &mut self.requests[client.index()];
            match *note {
                Note::Started(_) => requests.push(Request { began_us: record.time_us, end: None }),
                Note::Ended(id, answer) => requests[id as usize - 1].end = Some((record.time_us, answer.is_success())),
                _ => {}
            }
        }
    }
}

#[derive(Clone)]
pub(super) struct CountedRun {
    driver: Driver<Node, Trace>,
    names: Names,
    commands: Vec<Stamped<Op>>,
    /// By second, the unanswered requests and stored messages in all servers.
    pub held: Vec<u64>,
}

impl CountedRun {
    /// Starts a run without its commands.
    pub fn new(run: &session::Run) -> Self {
        let setup = Setup::<SystemLab>::of(run.config());
        let machines = setup.config.system.machines.len();
        let trace = Trace { requests: vec![Vec::new(); machines], unanswered: vec![0; machines] };
        let driver = Driver::new(run.seed, setup.config, setup.cluster, trace);
        Self { driver, names: setup.names.into(), commands: Vec::new(), held: vec![0] }
    }

    pub fn now_s(&self) -> u64 {
        self.held.len() as u64 - 1
    }

    /// Adds commands at the present time, whatever their own times are.
    pub fn apply(&mut self, commands: &[Stamped<serde_json::Value>]) {
        for stamped in commands {
            let command =
                stamped.command.clone().try_map_op(|op| lab::commands::ops::read(&op, &self.names, ENTRY.info.ops));
            self.commands.push(Stamped::at(self.now_s() * SECOND_US, command.unwrap()));
        }
    }

    pub fn run_until_s(&mut self, time_s: u64) {
        for second in self.now_s() + 1..=time_s {
            self.driver.run_until(&self.commands, second * SECOND_US - 1);
            let unanswered = &self.driver.observer.unanswered;
            let cells = (0..unanswered.len() as u32).flat_map(|node| self.driver.world.disk(NodeId(node)).cells());
            let stored = cells.map(|cell| if let Cell::Backlog(messages) = *cell { messages } else { 0 });
            self.held.push(unanswered.iter().sum::<u64>() + stored.sum::<u64>());
        }
    }

    fn requests_of(&self, client: &str) -> &[Request] {
        let components = &self.driver.world.config().system.components;
        &self.driver.observer.requests[components.iter().find(|it| it.name == client).unwrap().node(0).index()]
    }

    /// The requests that a client began in a period, and the bad ones among them.
    pub fn sent_and_bad(&self, client: &str, period_s: Range<u64>) -> (u64, u64) {
        let requests = self.requests_of(client).iter().filter(|it| period_s.contains(&(it.began_us / SECOND_US)));
        requests.fold((0, 0), |(sent, bad), request| (sent + 1, bad + u64::from(request.result().1)))
    }

    /// The times at which a client's requests went bad.
    pub fn bad_times_us(&self, client: &str) -> impl Iterator<Item = u64> {
        self.requests_of(client).iter().map(|it| it.result()).filter(|&(_, is_bad)| is_bad).map(|(time_us, _)| time_us)
    }

    /// The requests that a client has been waiting for since before a time.
    pub fn open_since(&self, client: &str, time_s: u64) -> u64 {
        self.requests_of(client).iter().filter(|it| it.end.is_none() && it.began_us < time_s * SECOND_US).count() as u64
    }

    /// The windows in which a client was over its error budget: the second of each one's end, and its bad requests.
    pub fn misses(&self, client: &str, budget_percent: u64) -> Vec<(u64, u64)> {
        let mut ticks = vec![(0, 0); (self.now_s() * SECOND_US / TICK_US) as usize - 1];
        for (time_us, is_bad) in self.requests_of(client).iter().map(|request| request.result()) {
            if let Some((all, bad)) = ticks.get_mut((time_us / TICK_US) as usize) {
                *all += 1;
                *bad += u64::from(is_bad);
            }
        }

        let mut misses = Vec::new();
        for (first, window) in ticks.windows(WINDOW_TICKS).enumerate() {
            let (all, bad) = window.iter().fold((0, 0), |sum, tick| (sum.0 + tick.0, sum.1 + tick.1));
            if 100 * bad > budget_percent * all {
                misses.push((((first + WINDOW_TICKS) as u64 * TICK_US).div_ceil(SECOND_US), bad));
            }
        }
        misses
    }
}
