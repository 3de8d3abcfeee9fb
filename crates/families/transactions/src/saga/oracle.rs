//! The saga's guarantees, judged by the services' disks: work that a crash undoes has not happened.

use check::works::Backlogs;
use check::{At, Board, Names, Oracle, Property, Reason};
use sim::{Command, Event, Map, Metrics, NodeId, Observer, Outcome, Record, World, cell};

use super::{BROKER, Cell, Node, ORDERS, Phase, Route, SERVICES, STEPS, Saga, Work};
use crate::deadlines::{Allowance, BACKLOG, Deadlines, Wait, any_latency, round_trip_us, write_delay_us};

const ATOMICITY: Property =
    Property::always("semantic-atomicity", "Semantic atomicity", "A saga ends with all its steps in effect, or none");
const ONCE: Property =
    Property::always("net-effect-once", "At most once", "No step and no compensation takes effect twice");
const REVERSE: Property =
    Property::always("reverse-order", "Reverse order", "Later steps are compensated before earlier ones");
const TERMINATION: Property = Property::eventually("termination", "Termination", "Every saga that starts also ends");
const UNKNOWN: Property =
    Property::sometimes("unknown-outcome", "Unknown outcome", "An order times out although its card was charged");

/// `executed` and `compensated` count steps, and `net-effects` is how far the two differ. `refused` counts the requested
/// orders that were turned away or found the order service down. The others count sagas.
#[derive(Clone, Copy, Debug, Default, PartialEq, Metrics)]
pub(super) struct SagaMetrics {
    pub started: u64,
    pub completed: u64,
    pub aborted: u64,
    pub executed: u64,
    pub compensated: u64,
    pub net_effects: u64,
    pub open: u64,
    pub refused: u64,
}

/// The number of orders that are remembered. Open ones are forgotten last.
const ORDERS_KEPT: usize = 64;

/// A saga may take this many timeouts, plus [`HOPS`] messages with the writes that they wait for, but at least [`SLACK_US`].
const TIMEOUTS: u64 = 8;
/// Forward and back through the broker is 16 messages. Twice that leaves room for waiting behind other sagas.
const HOPS: u64 = 32;
const SLACK_US: u64 = 2_500_000;

/// A service's durable work on an order, and when it was last executed and compensated.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct StepHistory {
    pub work: Work,
    pub executed: Option<At>,
    pub compensated: Option<At>,
}

/// An order's history, as recorded on the disks.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct OrderHistory {
    pub end: Option<Phase>,
    /// The step that it is being compensated from, or else the one that will decline it; 0 for neither.
    last_step: u32,
    pub steps: [StepHistory; STEPS as usize],
    started: Option<At>,
    pub timed_out: Option<At>,
    ended: Option<At>,
}

impl OrderHistory {
    /// Returns a service whose step is in effect, and stays so if the saga never ends.
    fn service_in_effect(&self) -> Option<NodeId> {
        (1..=STEPS).map(NodeId).rfind(|service| self.steps[service.index() - 1].work.in_effect())
    }
}

#[derive(Clone, Debug)]
pub(super) struct SagaOracle {
    board: Board,
    backlogs: Backlogs,
    /// The fault, if any, and the round trip in µs between each node and the hub. Only boots and commands change them.
    spokes: Vec<(Option<&'static str>, u64)>,
    pub route: Route,
    pub orders: Map<u64, OrderHistory>,
    deadlines: Deadlines<u64>,
    counts: SagaMetrics,
}

impl SagaOracle {
    pub fn new(names: Names, route: Route) -> Self {
        Self {
            board: Board::new(&[ATOMICITY, ONCE, REVERSE, TERMINATION, UNKNOWN], names),
            backlogs: Backlogs::default(),
            spokes: Vec::new(),
            route,
            orders: Map::new(),
            deadlines: Deadlines::new(TERMINATION, "the services and links needed have worked", "a saga has not ended"),
            counts: SagaMetrics::default(),
        }
    }

    pub fn metrics(&self) -> SagaMetrics {
        let net_effects = self.counts.executed.abs_diff(self.counts.compensated);
        SagaMetrics { net_effects, open: self.open(), ..self.counts }
    }

    const fn open(&self) -> u64 {
        self.counts.started - self.counts.completed - self.counts.aborted
    }

    fn start_up_to(&mut self, at: At, newest: u64) {
        while self.counts.started < newest {
            self.counts.started += 1;
            self.orders.insert(self.counts.started, OrderHistory { started: Some(at), ..OrderHistory::default() });
            if self.orders.len() > ORDERS_KEPT {
                let ended = self.orders.iter().find(|(_, history)| history.end.is_some());
                if let Some((&oldest, _)) = ended.or(self.orders.first_key_value()) {
                    self.orders.remove(&oldest);
                }
            }
        }
    }

    /// Checks a service's durable work on an order.
    fn on_work(&mut self, at: At, id: u64, service: NodeId, work: Work) {
        let index = service.index() - 1;
        let Some(history) = self.orders.get_mut(&id).filter(|history| history.steps[index].work != work) else {
            return;
        };
        let before = history.steps[index];
        let service_name = SERVICES[service.index()];
        history.steps[index].work = work;
        if work.executed > before.work.executed {
            self.counts.executed += work.executed - before.work.executed;
            history.steps[index].executed = Some(at);
        }
        if work.compensated > before.work.compensated {
            self.counts.compensated += work.compensated - before.work.compensated;
            history.steps[index].compensated = Some(at);
            let is_later = |other| self.route.place(other) > self.route.place(service.0);
            let mut steps = (1..).zip(history.steps);
            if let Some((later, step)) = steps.find(|(other, step)| is_later(*other) && step.work.in_effect()) {
                self.board.violate_with(&REVERSE, at, |_| {
                    Reason::new(format!("{service_name} compensates order {id} before a later step"))
                        .involves([service, NodeId(later)])
                        .cites(steps_of([step.executed]))
                });
            }
        }
        if work.executed > 1 || work.compensated > work.executed {
            let verb = if work.executed > 1 { "executes" } else { "compensates" };
            self.board.violate_with(&ONCE, at, |_| {
                Reason::new(format!("the {service_name} service {verb} its step of order {id} twice"))
                    .blames([service])
                    .involves([ORDERS])
                    .cites(steps_of([before.executed, before.compensated]))
            });
        }
        self.check_end(at, id);
    }

    /// Takes a saga's latest durable log record.
    fn on_log_record(&mut self, at: At, id: u64, Saga { order, phase, timed_out, .. }: Saga) {
        let Some(history) = self.orders.get_mut(&id).filter(|history| history.end.is_none()) else { return };
        if !phase.is_open() {
            history.end = Some(phase);
            history.ended = Some(at);
        }
        history.timed_out = timed_out.then(|| history.timed_out.unwrap_or(at));
        history.last_step = if let Phase::Compensating(step) = phase { step } else { order.fails_at };
        self.counts.completed += u64::from(phase == Phase::Completed);
        self.counts.aborted += u64::from(phase == Phase::Aborted);
        self.check_end(at, id);
    }

    fn check_end(&mut self, at: At, id: u64) {
        let history = &self.orders[&id];
        if history.timed_out.is_some() && history.steps[0].work.executed > 0 {
            self.board.see(&UNKNOWN, at, |_| format!("order {id} timed out, and its card was charged"));
        }
        let Some(completed) = history.end.map(|end| end == Phase::Completed) else { return };
        if let Some(index) = history.steps.iter().rposition(|step| step.work.in_effect() != completed) {
            self.board.violate_with(&ATOMICITY, at, |_| {
                let (end, state) = if completed { ("completed", "not") } else { ("aborted", "still") };
                let service = NodeId(index as u32 + 1);
                let step = SERVICES[service.index()];
                // If the step changed only after the end, the oracle cannot tell who should have prevented that.
                let ends_now = history.ended == Some(at);
                Reason::new(format!("order {id} is {end}, but its {step} step is {state} in effect"))
                    .blames(ends_now.then_some(ORDERS))
                    .involves([ORDERS, service])
                    .cites(steps_of([history.steps[index].executed, history.timed_out, history.ended]))
            });
        }
    }

    /// Rechecks each node and its link to the hub. No other link carries messages.
    fn survey(&mut self, world: &World<Node>) {
        let (bounds, hub) = (any_latency(world), hub(world));
        let spoke = |node| (bounds.fault(world, &[hub, node]), round_trip_us(world, hub, node));
        self.spokes = (0..world.config().nodes()).map(NodeId).map(spoke).collect();
    }

    /// The time that a saga has to end. An orchestrator never calls the services after its last step; a choreography that
    /// times out is compensated by all of them.
    fn allowance(&self, history: &OrderHistory, world: &World<Node>) -> Allowance {
        let config = world.config();
        let needs_all = config.has_broker() || history.last_step == 0;
        let mut hop_us = 0;
        for (node, &(fault, round_trip_us)) in (0..).map(NodeId).zip(&self.spokes) {
            if !needs_all && self.route.place(node.0) > self.route.place(history.last_step) {
                continue;
            }
            if let Some(why) = fault.or(self.backlogs.contains(node).then_some(BACKLOG)) {
                return Err(why);
            }
            hop_us = hop_us.max(round_trip_us / 2 + write_delay_us(world, node));
        }
        Ok(TIMEOUTS * config.timeout_us + SLACK_US.max(HOPS * hop_us))
    }
}

/// The node that all messages pass through: the broker, or else the order service.
pub(super) fn hub(world: &World<Node>) -> NodeId {
    if world.config().has_broker() { BROKER } else { ORDERS }
}

/// The simulation steps of those moments that have happened.
fn steps_of<const N: usize>(moments: [Option<At>; N]) -> impl Iterator<Item = u64> {
    moments.into_iter().flatten().map(|at| at.step)
}

impl Observer<Node> for SagaOracle {
    fn observe(&mut self, record: &Record<Node>, world: &World<Node>) {
        let at = At::of(record);
        self.board.observe(at);
        self.backlogs.observe(record, world);
        let node = record.event.node().filter(|node| node.0 <= STEPS).unwrap_or(ORDERS);
        if let Some(db) = cell!(world.disk(node), Cell::Database)
            && matches!(record.event, Event::Synced(_) | Event::Command(Command::Crash(_)))
        {
            self.start_up_to(at, db.newest);
            for (&id, &saga) in &db.log {
                self.on_log_record(at, id, saga);
            }
            for (&id, &work) in &db.work {
                self.on_work(at, id, node, work);
            }
        }
        if let Event::Command(Command::Request { node: ORDERS, .. }) = record.event {
            self.counts.refused += u64::from(!record.outcomes.iter().any(|it| matches!(it, Outcome::Wrote { .. })));
        }
        if matches!(record.event, Event::Boot(_) | Event::Command(_)) {
            self.survey(world);
        }
        let open = self.orders.iter().rev().filter(|(_, history)| history.end.is_none()).take(self.open() as usize);
        let wait = |(&id, history): (&u64, &OrderHistory)| Wait {
            key: id,
            allowance: self.allowance(history, world),
            nodes: [ORDERS, history.service_in_effect().unwrap_or(hub(world))],
            step: history.started.unwrap_or(at).step,
        };
        let waits: Vec<_> = open.map(wait).collect();
        self.deadlines.update(&mut self.board, at, waits);
    }
}

impl Oracle<Node> for SagaOracle {
    fn basis(&self, property: &Property, _now_us: u64) -> String {
        match *property {
            ATOMICITY => format!("{} completed, {} aborted", self.counts.completed, self.counts.aborted),
            ONCE => format!("{} executed, {} compensated", self.counts.executed, self.counts.compensated),
            _ => String::new(),
        }
    }

    fn board(&self) -> Option<&Board> {
        Some(&self.board)
    }
}

#[cfg(test)]
mod tests {
    use check::testing::at;

    use super::super::Order;
    use super::*;

    /// Order 1, after each of these: a step, how often it was executed, and how often compensated.
    fn after(trace: &[(u32, u64, u64)]) -> SagaOracle {
        let mut oracle = SagaOracle::new(Names::servers_and_clients(4, 0), Route::ChargeFirst);
        oracle.start_up_to(at(0), 1);
        for &(step, executed, compensated) in trace {
            oracle.on_work(at(0), 1, NodeId(step), Work { status: None, executed, compensated });
        }
        oracle
    }

    #[test]
    fn a_saga_that_ends_half_done_is_rejected() {
        for (end, timed_out) in [(Phase::Completed, false), (Phase::Aborted, true)] {
            let mut oracle = after(&[(1, 1, 0)]);
            assert!(!oracle.violated());
            let order = Order { id: 1, fails_at: 0, hangs: false };
            oracle.on_log_record(at(0), 1, Saga { order, phase: end, tries: 1, timed_out });
            assert!(oracle.board.evidence(&ATOMICITY).is_some());
            assert_eq!(oracle.board.evidence(&UNKNOWN).is_some(), timed_out);
        }
    }

    #[test]
    fn a_second_charge_or_refund_is_rejected() {
        assert!(after(&[(1, 2, 0)]).board.evidence(&ONCE).is_some());
        assert!(after(&[(1, 1, 2)]).board.evidence(&ONCE).is_some());
    }

    #[test]
    fn compensating_out_of_order_is_rejected() {
        assert!(!after(&[(1, 1, 0), (2, 1, 0), (2, 1, 1), (1, 1, 1)]).violated());
        assert!(after(&[(1, 1, 0), (2, 1, 0), (1, 1, 1)]).board.evidence(&REVERSE).is_some());
        let mut oracle = SagaOracle { route: Route::ReserveFirst, ..after(&[(2, 1, 0), (1, 1, 0)]) };
        oracle.on_work(at(0), 1, NodeId(2), Work { status: None, executed: 1, compensated: 1 });
        assert!(oracle.board.evidence(&REVERSE).is_some());
    }
}
