//! The checks and metrics. Payments and charges count once they are on disk, because a crash can undo them until then.

use std::collections::VecDeque;

use check::works::Backlogs;
use check::{At, Board, Names, Oracle, Property, Reason};
use sim::{Command, Event, Map, Metrics, NodeId, Observer, Outcome, Record, World, Write, cell};

use super::{Cell, Charge, End, Intent, Key, Msg, Node, Note, SERVER, Timer};
use crate::deadlines::{BACKLOG, Deadlines, Wait, any_latency, write_delay_us};
use crate::outages::Outages;

const AT_MOST_ONCE: Property = Property::always("at-most-once", "No Double Charge", "No payment is charged twice");
const PAID: Property =
    Property::always("paid-means-charged", "Paid means charged", "A payment that gets a receipt was charged");
const ANSWERED: Property =
    Property::eventually("answered", "Requests are answered", "A request that reaches the server is paid or rejected");
const DEDUPLICATION: Property =
    Property::sometimes("deduplication", "Deduplication", "A retry gets the stored receipt");

#[derive(Clone, Copy, Debug, Default, PartialEq, Metrics)]
pub(super) struct ChargeMetrics {
    pub intents: u64,
    pub charges: u64,
    pub double_charges: u64,
    pub replayed: u64,
    pub paid: u64,
    pub rejected: u64,
    pub gave_up: u64,
    pub under_way: u64,
    pub refused: u64,
}

/// This many ended payments are remembered.
const KEPT: usize = 200;
/// The server has this long to answer, in µs, on top of the time that its writes take.
const ANSWER_US: u64 = 1_000_000;

/// The reason why a retry was charged again.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Cause {
    NoKey,
    KeyStoredLate,
    KeyExpired,
}

/// The attempts, charges and outcome of a payment.
#[derive(Clone, Copy, Debug)]
pub(super) struct PaymentHistory {
    pub intent: Intent,
    pub amount: u32,
    pub tries: u32,
    pub charges: u32,
    pub end: Option<End>,
    /// The number of its key.
    pub key: u64,
    /// Whether a request without a key was charged.
    charged_without_key: bool,
    /// The first and the latest try, in µs on the client's clock.
    tried_us: (u64, u64),
    /// The latest charge, in µs on the server's clock.
    charged_us: u64,
    /// The steps of the latest charge and of the latest stored receipt that the server resent.
    charged_step: Option<u64>,
    replayed_step: Option<u64>,
}

impl PaymentHistory {
    pub fn is_paid_without_charge(&self) -> bool {
        self.charges == 0 && self.end == Some(End::Paid)
    }

    pub fn is_billed_wrongly(&self) -> bool {
        self.charges > 1 || self.is_paid_without_charge()
    }
}

/// A charge that the server has written to its ledger.
#[derive(Clone, Copy, Debug)]
struct WrittenCharge {
    charge: Charge,
    step: u64,
    /// On the server's clock.
    written_us: u64,
}

#[derive(Clone, Debug)]
pub(super) struct ChargeOracle {
    board: Board,
    /// The newest last.
    pub payments: VecDeque<PaymentHistory>,
    pub latest_double_charge: Option<(Intent, Cause)>,
    /// The number of payments that got a receipt and were never charged.
    pub paid_without_charge: u64,
    /// The number of intents of each client.
    intents: Map<NodeId, u64>,
    /// The request behind each of the server's open transactions.
    transactions: Map<u64, Charge>,
    /// The charges that are written and not yet durable.
    unsynced: VecDeque<WrittenCharge>,
    /// The keys that the server has received and not yet answered, each with the step of its first request.
    unanswered: Map<Key, u64>,
    deadlines: Deadlines<Key>,
    backlogs: Backlogs,
    outages: Outages,
    counts: ChargeMetrics,
}

impl ChargeOracle {
    pub fn new(names: Names) -> Self {
        Self {
            board: Board::new(&[AT_MOST_ONCE, PAID, ANSWERED, DEDUPLICATION], names),
            payments: VecDeque::new(),
            latest_double_charge: None,
            paid_without_charge: 0,
            intents: Map::new(),
            transactions: Map::new(),
            unsynced: VecDeque::new(),
            unanswered: Map::new(),
            deadlines: Deadlines::new(ANSWERED, "the server has had a request", "it has not answered"),
            backlogs: Backlogs::default(),
            outages: Outages::default(),
            counts: ChargeMetrics::default(),
        }
    }

    pub fn metrics(&self) -> ChargeMetrics {
        let ChargeMetrics { paid, rejected, gave_up, .. } = self.counts;
        let intents = self.intents.values().sum();
        ChargeMetrics { intents, under_way: intents - paid - rejected - gave_up, ..self.counts }
    }

    pub fn payment(&self, intent: Intent) -> Option<&PaymentHistory> {
        self.payments.iter().rev().find(|history| history.intent == intent)
    }

    fn find(&mut self, intent: Intent) -> Option<&mut PaymentHistory> {
        self.payments.iter_mut().rev().find(|history| history.intent == intent)
    }

    fn intend(&mut self, intent: Intent, (key, amount): (u64, u32), now_us: u64) {
        if self.intents.get(&intent.0).is_some_and(|known| *known >= intent.1) {
            return;
        }
        self.intents.insert(intent.0, intent.1);
        let tried_us = (now_us, now_us);
        self.payments.push_back(PaymentHistory {
            intent,
            amount,
            tries: 1,
            charges: 0,
            end: None,
            key,
            charged_without_key: false,
            tried_us,
            charged_us: 0,
            charged_step: None,
            replayed_step: None,
        });
        let oldest = self.payments.iter().position(|history| history.end.is_some());
        if let Some(index) = oldest.filter(|_| self.payments.len() > KEPT) {
            self.payments.remove(index);
        }
    }

    fn charge(&mut self, at: At, written: WrittenCharge, ttl_us: u64) {
        let WrittenCharge { charge: Charge { intent, key, amount }, step, written_us } = written;
        self.counts.charges += 1;
        let Some(history) = self.find(intent) else { return };
        let gap_us = written_us - std::mem::replace(&mut history.charged_us, written_us);
        let retried_for_us = history.tried_us.1 - history.tried_us.0;
        let earlier_step = history.charged_step.replace(step);
        history.charges += 1;
        history.charged_without_key |= key.is_none();
        let Some(earlier_step) = earlier_step else { return };
        let cause = if history.charged_without_key {
            Cause::NoKey
        } else if gap_us < ttl_us {
            Cause::KeyStoredLate
        } else {
            Cause::KeyExpired
        };
        self.latest_double_charge = Some((intent, cause));
        self.counts.double_charges += 1;
        let reason = |names: &Names| {
            let client = intent.0;
            let at_fault = match key {
                None => Some(client),
                Some(_) if gap_us < ttl_us => Some(SERVER),
                // The key has expired, which is no node's mistake.
                Some(_) => None,
            };
            Reason::new(format!("{} charges {} twice for one payment of ${amount}", names.of(SERVER), names.of(client)))
                .blames(at_fault)
                .involves([SERVER, client])
                .cites([earlier_step, step])
                .cites(self.outages.after(SERVER, earlier_step))
        };
        // A lifetime shorter than the retries is a bad setting, not bad luck.
        if key.is_some() && retried_for_us < ttl_us && gap_us >= ttl_us {
            self.board.concede_with(&AT_MOST_ONCE, at, "a request was delayed until its key had expired", reason);
        } else {
            self.board.violate_with(&AT_MOST_ONCE, at, reason);
        }
    }

    fn end(&mut self, at: At, intent: Intent, end: End) {
        let Some(history) = self.find(intent).filter(|history| history.end.is_none()) else { return };
        history.end = Some(end);
        let PaymentHistory { amount, charges, key, replayed_step, .. } = *history;
        match end {
            End::Paid => self.counts.paid += 1,
            End::Rejected => self.counts.rejected += 1,
            End::GaveUp => self.counts.gave_up += 1,
        }
        if end == End::Paid && charges == 0 {
            self.paid_without_charge += 1;
            self.board.violate_with(&PAID, at, |names| {
                let (client, server) = (names.of(intent.0), names.of(SERVER));
                let same_key = self.payments.iter().filter(|other| other.intent.0 == intent.0 && other.key == key);
                Reason::new(format!("{client} believes it paid ${amount}, which {server} never charged"))
                    .blames([SERVER])
                    .involves([intent.0])
                    .cites(same_key.filter_map(|other| other.charged_step).next_back())
                    .cites(replayed_step)
            });
        }
    }

    /// The client and key number that a payment's requests are answered under.
    pub fn key_of(&self, intent: Intent) -> Option<Key> {
        self.payment(intent).map(|history| (intent.0, history.key))
    }

    fn observe_client(&mut self, node: NodeId, record: &Record<Node>, world: &World<Node>) {
        let now_us = world.clock(node).monotonic_us(record.time_us);
        if let Some(client) = cell!(world.disk(node), Cell::Payments) {
            for (&number, payment) in &client.open {
                self.intend((node, number), (payment.key, payment.amount), now_us);
            }
        }
        if matches!(record.event, Event::Command(Command::Request { .. })) && record.notes().next().is_none() {
            self.counts.refused += 1;
        }
        for note in record.notes() {
            match *note {
                Note::Tried(charge, tries) => {
                    if let Some(history) = self.find(charge.intent) {
                        (history.tries, history.tried_us.1) = (history.tries.max(tries), now_us);
                    }
                }
                Note::Ended { intent, end, .. } => self.end(At::of(record), intent, end),
                _ => {}
            }
        }
    }

    /// A charge is a rise of the ledger's count. It belongs to the request that the step delivers, or whose transaction it ends.
    fn follow_charges(&mut self, record: &Record<Node>, world: &World<Node>) {
        let request = match record.event {
            Event::Deliver { msg: Msg::Charge(charge), .. } => Some(charge),
            Event::Timer { timer: Timer::Commit(transaction), .. } => self.transactions.remove(&transaction),
            _ => None,
        };
        for outcome in &record.outcomes {
            match (outcome, request) {
                (Outcome::TimerSet { timer: Timer::Commit(transaction), .. }, Some(request)) => {
                    self.transactions.insert(*transaction, request);
                }
                (Outcome::Wrote { write: Write::Save(Cell::Ledger(ledger)), .. }, Some(request)) => {
                    let now_us = world.clock(SERVER).monotonic_us(record.time_us);
                    let known = self.counts.charges + self.unsynced.len() as u64;
                    let written = WrittenCharge { charge: request, step: record.step, written_us: now_us };
                    self.unsynced.extend((known..ledger.charges).map(|_| written));
                }
                _ => {}
            }
        }
        for _ in self.counts.charges..cell!(world.disk(SERVER), Cell::Ledger).map_or(0, |ledger| ledger.charges) {
            let Some(charge) = self.unsynced.pop_front() else { break };
            self.charge(At::of(record), charge, world.config().ttl_us);
        }
    }

    /// "In progress" is no answer: the request waits for the one that holds its key.
    fn follow_answers(&mut self, record: &Record<Node>, world: &World<Node>) {
        if let Event::Deliver { msg: Msg::Charge(charge), .. } = record.event
            && let Some(key) = self.key_of(charge.intent)
        {
            self.unanswered.entry(key).or_insert(record.step);
        }
        for (_, msg) in record.sent(world) {
            if let Msg::Receipt(intent, _) | Msg::Mismatch(intent) = *msg
                && let Some(key) = self.key_of(intent)
            {
                self.unanswered.remove(&key);
            }
        }
    }

    fn observe_server(&mut self, record: &Record<Node>, world: &World<Node>) {
        let at = At::of(record);
        self.follow_charges(record, world);
        self.follow_answers(record, world);
        for note in record.notes() {
            if let Note::Replayed(Charge { intent, .. }) = *note {
                self.counts.replayed += 1;
                if let Some(history) = self.find(intent) {
                    history.replayed_step = Some(at.step);
                }
                self.board.see(&DEDUPLICATION, at, |names| {
                    format!("{} sends {} a stored receipt", names.of(SERVER), names.of(intent.0))
                });
            }
        }
        if !world.is_up(SERVER) {
            self.transactions.clear();
            self.unsynced.clear();
            self.unanswered.clear();
        }
        let fault = any_latency(world).node_fault(world, SERVER).or(self.backlogs.contains(SERVER).then_some(BACKLOG));
        let allowance = fault.map_or_else(|| Ok(ANSWER_US + 2 * write_delay_us(world, SERVER)), Err);
        let waits = self.unanswered.iter().map(|(&key, &step)| Wait { key, allowance, nodes: [SERVER, key.0], step });
        self.deadlines.update(&mut self.board, at, waits);
    }
}

impl Observer<Node> for ChargeOracle {
    fn observe(&mut self, record: &Record<Node>, world: &World<Node>) {
        self.board.observe(At::of(record));
        self.backlogs.observe(record, world);
        self.outages.observe(record);
        match record.event.node() {
            Some(SERVER) => self.observe_server(record, world),
            Some(client) => self.observe_client(client, record, world),
            None => {}
        }
    }
}

impl Oracle<Node> for ChargeOracle {
    fn basis(&self, property: &Property, _now_us: u64) -> String {
        match *property {
            AT_MOST_ONCE => format!("{} charged", self.counts.charges),
            PAID => format!("{} paid", self.counts.paid),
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

    use super::*;

    /// One payment is charged at these times, in seconds, and gets its receipt. Keys last a minute.
    fn paid_after(charges: &[u64]) -> Board {
        let (mut oracle, intent) = (ChargeOracle::new(Names::servers_and_clients(1, 1)), (NodeId(1), 1));
        oracle.intend(intent, (1, 50), 0);
        for seconds in charges {
            let at = at(seconds * 1_000_000);
            let charge = Charge { intent, key: Some(intent), amount: 50 };
            oracle.charge(at, WrittenCharge { charge, step: at.step, written_us: at.time_us }, 60_000_000);
        }
        oracle.end(at(0), intent, End::Paid);
        oracle.board
    }

    #[test]
    fn a_second_charge_is_rejected_while_the_key_lasts() {
        assert_eq!(
            paid_after(&[1, 2]).evidence(&AT_MOST_ONCE).unwrap().reason,
            "n1 charges c1 twice for one payment of $50"
        );
        assert!(paid_after(&[1, 60]).violated() && !paid_after(&[1, 62]).violated());
    }

    #[test]
    fn a_receipt_without_a_charge_is_rejected() {
        assert!(paid_after(&[]).evidence(&PAID).is_some() && !paid_after(&[1]).violated());
    }
}
