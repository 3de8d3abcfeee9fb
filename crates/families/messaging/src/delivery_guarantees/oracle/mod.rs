//! The checks. They read effects, results and the queue's contents from the disks, and ignore all notes.

mod ledger;
mod no_loss;

use check::works::Backlogs;
use check::{At, Board, Names, Oracle, Property, Reason};
use sim::{Command, Event, NodeId, Observer, Outcome, Record, Set, World, Write};

use super::journal::{Entry, Fact};
use super::{CallId, Guarantee, Job, Msg, Node, PROCESSOR, Response, SENDER, Status, TARGET};
use ledger::Ledger;
pub(super) use ledger::{DeliveryMetrics, History};
pub(super) use no_loss::is_in_memory;

pub(super) const AT_MOST_ONCE: Property =
    Property::always("at-most-once", "At most once", "No event has its effect twice");
pub(super) const NO_LOSS: Property =
    Property::eventually("no-loss", "No loss", "Every acknowledged event is processed and gets a result");
pub(super) const TRUE_RESULTS: Property = Property::always(
    "true-results",
    "True results",
    "An event that succeeded had its effect, and one that failed had none",
);
pub(super) const REDELIVERY: Property = Property::sometimes("redelivery", "Redelivery", "An event is delivered again");

#[derive(Clone, Debug)]
pub(super) struct DeliveryOracle {
    board: Board,
    pub ledger: Ledger,
    totals: DeliveryMetrics,
    latency_sum_us: u64,
    /// The position up to which each node's disk has been read.
    positions: [u64; SENDER.index() + 1],
    /// The number of results that each node has stored.
    results_at: sim::Map<NodeId, u64>,
    /// The latest reason why an event or a result was lost without a violation.
    allowed_loss: Option<&'static str>,
    backlogs: Backlogs,
    /// The latest fetch that was answered for each shard, to tell deliveries from duplicated packets.
    fetches: sim::Map<u32, (CallId, u64)>,
    /// The acknowledged events that have been promised a result and have none.
    owed: Set<u64>,
    /// The events for which [`History::is_at_risk`] holds.
    at_risk: Set<u64>,
    /// The owed event whose deadline is running.
    pub watched: Option<u64>,
    /// The latest event that was found to be lost.
    pub last_lost: Option<u64>,
    /// The events that got their result in the latest step, or were found to be beyond getting one.
    pub settled: Vec<u64>,
}

impl DeliveryOracle {
    pub fn new(names: Names) -> Self {
        Self {
            board: Board::new(&[AT_MOST_ONCE, NO_LOSS, REDELIVERY, TRUE_RESULTS], names),
            ledger: Ledger::default(),
            totals: DeliveryMetrics::default(),
            latency_sum_us: 0,
            positions: Default::default(),
            results_at: sim::Map::new(),
            allowed_loss: None,
            backlogs: Backlogs::default(),
            fetches: sim::Map::new(),
            owed: Set::new(),
            at_risk: Set::new(),
            watched: None,
            last_lost: None,
            settled: Vec::new(),
        }
    }

    pub fn metrics(&self) -> DeliveryMetrics {
        let DeliveryMetrics { sent, results, .. } = self.totals;
        let mean_latency_ms = (self.latency_sum_us.checked_div(results).unwrap_or(0) + 500) / 1_000;
        DeliveryMetrics { unfinished: sent.saturating_sub(results), mean_latency_ms, ..self.totals }
    }

    /// Follows an entry that has become durable.
    fn on_durable(&mut self, at: At, node: NodeId, Entry { id, fact }: Entry) {
        let Some(history) = self.ledger.get_mut(id) else {
            // A worker can hold an event that it has dequeued for longer than the ledger does.
            self.totals.effects += u64::from(matches!(fact, Fact::Applied(_) | Fact::Committed));
            return;
        };
        match fact {
            Fact::Created(_) => self.totals.sent += 1,
            Fact::Accepted => {
                history.accepted = Some(at.step);
                self.totals.accepted += 1;
            }
            Fact::Enqueued(_) => history.enqueued = Some(at.step),
            Fact::Dequeued => history.dequeued = true,
            Fact::Applied(_) => self.on_effect(at, id),
            Fact::Committed => {
                self.on_effect(at, id);
                self.on_result(at, node, id, Status::Succeeded);
            }
            Fact::Stored(status) => self.on_result(at, node, id, status),
            Fact::Canceled => {}
        }
        if let Some(status) = self.ledger.get(id).and_then(|history| history.result) {
            self.check_result(at, id, status);
        }
        self.track(id);
    }

    /// Compares a result, on a disk or in the answer to a lookup, with the event's effects.
    fn check_result(&mut self, at: At, id: u64, status: Status) {
        let Some(history) = self.ledger.get(id) else { return };
        let contradiction = match (status, history.effects) {
            (Status::Succeeded, 0) => "succeeded, but the card was not charged",
            (Status::Failed, 1..) => "failed, but the card was charged",
            _ => return,
        };
        self.board.violate_with(&TRUE_RESULTS, at, |_| {
            let text = format!("the result says that event {id} {contradiction}");
            Reason::new(text).blames([PROCESSOR]).involves([TARGET]).cites([history.last_step])
        });
    }

    fn on_effect(&mut self, at: At, id: u64) {
        let Some(history) = self.ledger.get_mut(id) else { return };
        history.effects += 1;
        self.totals.effects += 1;
        let delivered = std::mem::replace(&mut history.last_step, at.step);
        if history.effects == 1 {
            return;
        }
        self.totals.duplicates += 1;
        let reason = |names: &Names| {
            let text = format!("{} applies the effect of event {id} a second time", names.of(TARGET));
            Reason::new(text).blames([PROCESSOR]).involves([TARGET]).cites([delivered])
        };
        if history.event.guarantee == Guarantee::AtLeastOnce {
            self.board.concede_with(&AT_MOST_ONCE, at, "the guarantee is only at least once", reason);
        } else {
            self.board.violate_with(&AT_MOST_ONCE, at, reason);
        }
    }

    fn on_result(&mut self, at: At, node: NodeId, id: u64, status: Status) {
        if let Some(history) = self.ledger.get_mut(id)
            && history.result.is_none()
        {
            history.result = Some(status);
            self.settled.push(id);
            self.totals.results += 1;
            *self.results_at.entry(node).or_default() += 1;
            self.totals.failures += u64::from(status == Status::Failed);
            self.latency_sum_us += at.time_us - history.sent_us;
        }
    }

    fn on_delivery(&mut self, at: At, call: CallId, job: Job) {
        let id = job.event.id;
        if self.fetches.get(&call.shard).is_some_and(|&latest| call < latest.0 || (call, id) == latest) {
            return;
        }
        self.fetches.insert(call.shard, (call, id));
        let Some(history) = self.ledger.get_mut(id) else { return };
        history.deliveries += 1;
        history.last_step = at.step;
        self.totals.deliveries += 1;
        if history.deliveries > 1 {
            self.totals.redeliveries += 1;
            self.board.see(&REDELIVERY, at, |names| format!("{} gets event {id} again", names.of(PROCESSOR)));
        }
    }
}

impl Observer<Node> for DeliveryOracle {
    fn observe(&mut self, record: &Record<Node>, world: &World<Node>) {
        let at = At::of(record);
        self.board.observe(at);
        self.settled.clear();
        for outcome in &record.outcomes {
            if let Outcome::Wrote { write: Write::Append(Entry { fact: Fact::Created(event), .. }), .. } = outcome {
                self.ledger.create(History::new(*event, at.time_us));
            }
        }
        match record.event {
            Event::Deliver { msg: Msg::Response { call, response }, .. } => match response {
                Response::Job(job) => self.on_delivery(at, call, job),
                Response::Found(id, Some(status)) => self.check_result(at, id, status),
                _ => {}
            },
            Event::Command(Command::RemoveNode(node)) => self.on_removed(node),
            _ => {}
        }
        if let Some(node) = record.event.node().filter(|&node| node <= SENDER) {
            let disk = world.disk(node);
            let position = std::mem::replace(&mut self.positions[node.index()], disk.end());
            for &entry in disk.entries().iter().skip(position.saturating_sub(disk.first()) as usize) {
                self.on_durable(at, node, entry);
            }
        }
        self.find_losses(at, world);
        self.check_progress(record, world);
    }
}

impl Oracle<Node> for DeliveryOracle {
    fn board(&self) -> Option<&Board> {
        Some(&self.board)
    }

    /// A loss stays the reason while later events are under way, so that the summary does not flicker.
    fn suspension(&self, property: &Property) -> Option<&'static str> {
        let loss =
            if *property == NO_LOSS && self.board.evidence(&NO_LOSS).is_none() { self.allowed_loss } else { None };
        self.board.suspension(property).or(loss)
    }

    fn basis(&self, property: &Property, _now_us: u64) -> String {
        let DeliveryMetrics { effects, duplicates, results, failures, .. } = self.totals;
        match *property {
            AT_MOST_ONCE => format!("{effects} effects, {duplicates} repeated"),
            NO_LOSS => format!("{results} results, {failures} of them failures"),
            TRUE_RESULTS => format!("{results} results checked"),
            _ => String::new(),
        }
    }
}
