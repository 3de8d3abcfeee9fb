//! Checks the answers that customers get and the books that sites keep, and measures availability.

mod history;
mod majority;

use std::collections::VecDeque;

use algorithms::traffic::Histogram;
use check::clients::LINEARIZABILITY;
use check::convergence::{Deliveries, EVENTUAL_DELIVERY, Reach, Received};
use check::{At, Board, Names, Oracle, Property, Reason};
use sim::{Command, Event, Map, Metrics, NodeId, Observer, Record, World};

use super::{BOOKS_US, Books, Config, Msg, Note, Ret, Seating, Site, Timer};
use history::{Answer, History};
use majority::Majorities;

pub(super) const NO_OVERSELLING: Property =
    Property::always("no-overselling", "No overselling", "No seat is sold twice, and no more are sold than exist");
pub(super) const MAJORITY_SERVES: Property = Property::always(
    "majority-serves",
    "The majority side stays available",
    "A site that can reach a majority answers in time, unless it loses a seat to a rival, and then sales go on",
);
pub(super) const COMPLETE_BOOKS: Property =
    Property::always("complete-books", "No lost sales", "A site counts every sale that it has been told about");
const REFUSAL: Property = Property::sometimes("refusal", "Timeout", "A customer times out");

/// Contention excuses this many refusals at one site while no site sells anything.
const FRUITLESS_REFUSALS_MAX: u32 = 3;

/// The properties, in display order.
const PROPERTIES: [Property; 6] =
    [NO_OVERSELLING, LINEARIZABILITY, MAJORITY_SERVES, COMPLETE_BOOKS, EVENTUAL_DELIVERY, REFUSAL];

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Metrics)]
pub(super) struct ShopMetrics {
    pub sold: u64,
    pub refused: u64,
    pub oversold: u64,
    pub apologies: u64,
    pub availability_ppm: u64,
    pub answer_us_p50: u64,
    pub failed: u64,
    pub waiting: u64,
    pub reads: u64,
}

/// Sales on either store have to reach every site.
impl Received for Books {
    fn at_most(&self, other: &Self) -> bool {
        self.sold.at_most(&other.sold) && self.owners.keys().all(|ticket| other.owners.contains_key(ticket))
    }

    fn merge(&mut self, other: &Self) {
        Books::merge(self, other);
    }
}

/// The reason for a recent refusal on the majority side.
#[derive(Clone, Copy, Debug)]
struct Excuse {
    site: NodeId,
    why: &'static str,
    /// It stands at least until this time, in µs, and then for as long as the site's majority is faulty.
    until_us: u64,
}

#[derive(Clone, Debug)]
pub(super) struct ShopOracle {
    board: Board,
    deliveries: Deliveries<Books>,
    reach: Reach,
    majorities: Majorities,
    excuse: Option<Excuse>,
    history: History,
    /// The sales of each reserved seat that customers were told of: the site and the step.
    pub bookings: Map<u64, Vec<(NodeId, u64)>>,
    reads: u64,
    /// The arrivals of the customers who wait at each site, oldest first.
    pub lines: Map<NodeId, VecDeque<At>>,
    /// The step of each site's latest sale.
    last_sales: Map<NodeId, u64>,
    /// Customers who found the site down or its line full, or who were in line when it crashed.
    pub failed: u64,
    /// Customers who arrived before this moment have waited beyond their timeout, in µs.
    overdue_us: u64,
    now_us: u64,
    /// The numbers of sales and of timeouts, by site.
    pub sold: Map<NodeId, u64>,
    pub refused: Map<NodeId, u64>,
    apologies: u64,
    pub oversold: u64,
    took: Histogram,
}

impl ShopOracle {
    pub fn new(names: Names) -> Self {
        Self {
            board: Board::new(&PROPERTIES, names),
            deliveries: Deliveries::default(),
            reach: Reach::default(),
            majorities: Majorities::default(),
            excuse: None,
            history: History::default(),
            bookings: Map::new(),
            reads: 0,
            lines: Map::new(),
            last_sales: Map::new(),
            failed: 0,
            overdue_us: 0,
            now_us: 0,
            sold: Map::new(),
            refused: Map::new(),
            apologies: 0,
            oversold: 0,
            took: Histogram::new(),
        }
    }

    pub fn metrics(&self) -> ShopMetrics {
        let [sold, refused] = [&self.sold, &self.refused].map(|counts| counts.values().sum::<u64>());
        let waiting = || self.lines.values().flatten();
        let (mut took, mut unserved) = (self.took.clone(), refused + self.failed);
        for arrival in waiting().filter(|arrival| arrival.time_us < self.overdue_us) {
            took.record(self.now_us - arrival.time_us);
            unserved += 1;
        }
        let served = sold + self.reads;
        ShopMetrics {
            sold,
            refused,
            oversold: self.oversold,
            apologies: self.apologies,
            availability_ppm: (served * 1_000_000).checked_div(served + unserved).unwrap_or(1_000_000),
            answer_us_p50: took.quantile(500_000).unwrap_or(0),
            failed: self.failed,
            waiting: waiting().count() as u64,
            reads: self.reads,
        }
    }

    /// The first customer in a site's line has an answer.
    fn answered(&mut self, at: At, node: NodeId, ret: Ret, config: &Config) {
        let arrival = self.lines.entry(node).or_default().pop_front().unwrap_or(at);
        match ret {
            Ret::Sold => {
                *self.sold.entry(node).or_default() += 1;
                let sold: u64 = self.sold.values().sum();
                // An apology takes a ticket back.
                let there_are = config.stock + self.apologies;
                self.oversold = self.oversold.max(sold.saturating_sub(there_are) + self.apologies);
                if sold > there_are {
                    self.board.violate_with(&NO_OVERSELLING, at, |names| {
                        let other_sales = || self.last_sales.iter().filter(|(site, _)| **site != node);
                        Reason::new(format!(
                            "{} sells ticket number {sold}, but there are only {there_are}",
                            names.of(node)
                        ))
                        .blames([node])
                        .involves(other_sales().map(|(site, _)| *site))
                        .cites(other_sales().map(|(_, step)| *step).max())
                        .cites([self.majorities.last_fault_step])
                    });
                }
                self.last_sales.insert(node, at.step);
            }
            Ret::Refused => {
                *self.refused.entry(node).or_default() += 1;
                self.board.see(&REFUSAL, at, |names| format!("a customer of {} times out", names.of(node)));
                self.refusal(at, arrival, node, config);
            }
            Ret::Booked(_) => {
                *self.sold.entry(node).or_default() += 1;
                self.last_sales.insert(node, at.step);
            }
            Ret::Count(_) => self.reads += 1,
            Ret::SoldOut => {}
        }
        if matches!(ret, Ret::Sold | Ret::Booked(_)) {
            self.majorities.on_sale();
        }
        if ret != Ret::SoldOut {
            self.took.record(at.time_us - arrival.time_us);
        }
    }

    /// Judges an answer that has reached its customer.
    fn judge(&mut self, at: At, node: NodeId, Answer { ret, anomaly }: Answer, config: &Config) {
        let fault_step = self.majorities.last_fault_step;
        if let Ret::Booked(seat) = ret {
            let sales = self.bookings.entry(seat).or_default();
            if let Some(&(seller, step)) = sales.first() {
                self.oversold += 1;
                self.board.violate_with(&NO_OVERSELLING, at, |names| {
                    Reason::new(format!("{} sells seat {seat}, which {} has sold", names.of(node), names.of(seller)))
                        .blames([node])
                        .involves([seller])
                        .cites([fault_step, step])
                });
            }
            sales.push((node, self.last_sales.get(&node).copied().unwrap_or(at.step)));
        }
        let Some(anomaly) = anomaly else { return };
        let reason = |_: &Names| anomaly.blames([node]).cites([fault_step]);
        match config.seating {
            Seating::Reserved => self.board.violate_with(&LINEARIZABILITY, at, reason),
            Seating::General => {
                self.board.concede_with(&LINEARIZABILITY, at, "general admission only limits the total", reason);
            }
        }
    }

    /// Judges a refusal. Work from before the majority was there may take up one more timeout.
    fn refusal(&mut self, at: At, arrival: At, node: NodeId, config: &Config) {
        let window_us = 2 * config.patience_us;
        let Some(since_us) = self.majorities.since_us(node, config) else {
            if self.majorities.is_connected(node) {
                let why = "its majority is too slow or unreliable for the customer timeout";
                self.excuse = Some(Excuse { site: node, why, until_us: at.time_us + window_us });
                self.board.concede(&MAJORITY_SERVES, at, why, |names| format!("{} refuses a customer", names.of(node)));
            }
            return;
        };
        let reached_us = at.time_us.saturating_sub(since_us);
        if reached_us <= window_us {
            return;
        }
        let is_excused = self.majorities.contended_since(node, at.time_us - window_us)
            && self.majorities.count_refusal(node) <= FRUITLESS_REFUSALS_MAX;
        let reason = |names: &Names| {
            let (site, reached_ms) = (names.of(node), reached_us / 1_000);
            Reason::new(format!("{site} refuses a customer despite reaching a majority for {reached_ms} ms"))
                .blames([node])
                .cites([self.majorities.last_fault_step, arrival.step])
        };
        if is_excused {
            // Only one of the rivals can win a seat.
            let why = "proposals were competing for the same seat";
            self.excuse = Some(Excuse { site: node, why, until_us: at.time_us + window_us });
            self.board.concede_with(&MAJORITY_SERVES, at, why, reason);
        } else {
            self.board.violate_with(&MAJORITY_SERVES, at, reason);
        }
    }

    /// Checks a site's books after it has merged those of `sender`.
    fn audit(&mut self, at: At, node: NodeId, books: &Books, sender: NodeId, told: &Books, config: &Config) {
        let mut sold = books.sold.clone();
        sold.merge(&told.sold);
        let missing = told.owners.iter().filter(|(ticket, owner)| books.owners.get(ticket) != Some(owner)).count();
        let count = books.count(config) + books.owners.len() as u64;
        let heard = sold.entries().map(|(_, count)| count).sum::<u64>() + (books.owners.len() + missing) as u64;
        if count != heard {
            self.board.violate_with(&COMPLETE_BOOKS, at, |names| {
                Reason::new(format!("{} has {count} sales in its books, but was told about {heard}", names.of(node)))
                    .blames([node])
                    .involves([sender])
                    .cites([node, sender].iter().filter_map(|site| self.last_sales.get(site).copied()))
            });
        }
    }

    /// Follows the customers of a site through a step.
    fn customers(&mut self, node: NodeId, record: &Record<Site>, world: &World<Site>) {
        let at = At::of(record);
        if let Event::Timer { timer: Timer::Customer, .. } | Event::Command(Command::Request { .. }) = record.event {
            self.lines.entry(node).or_default().push_back(at);
        }
        for note in record.notes() {
            match note {
                Note::Answered { ret, .. } => self.answered(at, node, *ret, world.config()),
                Note::Apologizes(count) => self.apologies += count,
            }
        }
        // A customer who has no answer and is not in the site's line will never get one.
        if let Some(line) = self.lines.get_mut(&node) {
            let customers = world.node(node).map(|site| &site.customers);
            let length = customers.map_or(0, |line| line.waiting() + usize::from(line.current.is_some()));
            self.failed += line.len().saturating_sub(length) as u64;
            line.truncate(length);
        }
    }

    fn deliver(&mut self, at: At, world: &World<Site>) {
        let members = self.deliveries.members();
        let heard: Vec<Books> = members.iter().filter_map(|&id| Some(world.node(id)?.books.clone())).collect();
        // Around a cut link, the books may have to pass every site.
        let bound_us = members.len() as u64 * (2 * BOOKS_US + self.reach.hop_us());
        self.deliveries.look(&mut self.board, at, bound_us, &heard);
    }
}

impl Observer<Site> for ShopOracle {
    fn observe(&mut self, record: &Record<Site>, world: &World<Site>) {
        let (at, config) = (At::of(record), world.config());
        self.board.observe(at);
        (self.now_us, self.overdue_us) = (at.time_us, at.time_us.saturating_sub(config.patience_us));
        self.majorities.observe(record, world);
        let has_faulty_majority =
            |site| self.majorities.is_connected(site) && self.majorities.since_us(site, config).is_none();
        self.excuse.take_if(|excuse| at.time_us > excuse.until_us && !has_faulty_majority(excuse.site));
        if self.reach.observe(record, world) {
            let sites: Vec<NodeId> = config.sites().collect();
            self.deliveries.regroup(&mut self.board, self.reach.group(world, &sites, false, |_, _| true));
        }
        let Some(node) = record.event.node() else { return };
        self.customers(node, record, world);
        for answer in self.history.observe(node, record, world) {
            self.judge(at, node, answer, config);
        }
        let Some(site) = world.node(node) else { return };
        match &record.event {
            // A sale that was not on disk at the crash had not been confirmed to anybody.
            Event::Boot(_) | Event::Command(Command::Restart(_)) => {
                self.sold.insert(node, site.sales(node));
                if node == NodeId(0) {
                    self.apologies = site.books.apologies;
                }
            }
            Event::Deliver { id, msg: Msg::Books(told) } => {
                self.audit(at, node, &site.books, id.from, told, config);
                if !record.outcomes.is_empty() {
                    self.deliver(at, world);
                }
            }
            Event::Timer { timer: Timer::Books, .. } => self.deliver(at, world),
            _ => {}
        }
    }
}

impl Oracle<Site> for ShopOracle {
    fn basis(&self, property: &Property, _now_us: u64) -> String {
        let metrics = self.metrics();
        match *property {
            NO_OVERSELLING => format!("{} seats sold", metrics.sold),
            LINEARIZABILITY => self.history.basis(),
            MAJORITY_SERVES => format!("{} customers timed out", metrics.refused),
            EVENTUAL_DELIVERY => format!("within {} ms", self.deliveries.longest_us() / 1_000),
            _ => String::new(),
        }
    }

    fn suspension(&self, property: &Property) -> Option<&'static str> {
        let first = self.board.suspension(property)?;
        if *property == MAJORITY_SERVES { self.excuse.map(|excuse| excuse.why) } else { Some(first) }
    }

    fn board(&self) -> Option<&Board> {
        Some(&self.board)
    }
}
