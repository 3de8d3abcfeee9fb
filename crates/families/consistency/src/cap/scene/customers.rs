//! The customers' recent experience: their answers, the latest incident, and the headline figures.

use lab::prelude::*;

use super::sites;
use crate::cap::lab::PACE;
use crate::cap::lab::ShopLab;
use crate::cap::oracle::ShopOracle;
use crate::cap::{Books, Config, Note, Ret, Seating, Site, Store};

const OUTCOMES_MAX: usize = 7;

/// An event that deserves a callout.
#[derive(Clone, Copy)]
pub enum Incident {
    TimedOut { site: NodeId, reached: u32 },
    StaleRead { site: NodeId, answer: u64, sold: u64 },
    SoldTwice { seat: u64, first: NodeId, second: NodeId },
    Oversold { site: NodeId },
    Apology,
}

/// One site's latest answers.
#[derive(Clone, Default)]
pub struct AnswerLog {
    pub last: Option<Ret>,
    pub outcomes: Vec<CallOutcome>,
}

/// A sale whose announcement is in flight.
#[derive(Clone, Copy)]
struct Announcement {
    site: NodeId,
    seat: u64,
    until_us: u64,
}

#[derive(Clone)]
pub struct Customers {
    pub logs: Vec<AnswerLog>,
    /// The latest incident and its time.
    incident: Option<(Incident, u64)>,
    key_until_us: u64,
    announcement: Option<Announcement>,
    /// The number of customers who left without an answer.
    failed: Level,
    oversold: Level,
}

impl Customers {
    pub fn new(config: &Config) -> Self {
        Self {
            logs: vec![AnswerLog::default(); config.nodes as usize],
            incident: None,
            key_until_us: 0,
            announcement: None,
            failed: Level::new(PACE.window_us),
            oversold: Level::new(PACE.window_us),
        }
    }

    pub fn observe(
        &mut self,
        record: &Record<Site>,
        LabContext { world, oracle, ledger, .. }: LabContext<'_, ShopLab>,
    ) {
        let now_us = record.time_us;
        self.announcement.take_if(|announcement| announcement.until_us < now_us);
        self.failed.set(now_us, ledger.totals().failed);
        for (site, note) in record.noted() {
            match *note {
                Note::Answered { ret, took_us } => self.answered(site, ret, took_us, world, oracle),
                Note::Apologizes(_) => self.report(Incident::Apology, now_us),
            }
        }
        if oracle.oversold > self.oversold.get()
            && let Some(site) = record.event.node()
        {
            self.oversold.set(now_us, oracle.oversold);
            self.sold_twice(site, now_us, oracle);
        }
    }

    fn answered(&mut self, site: NodeId, ret: Ret, took_us: u64, world: &World<Site>, oracle: &ShopOracle) {
        let (now_us, config) = (world.time_us(), world.config());
        let sold = match config.seating {
            Seating::General => oracle.sold.values().sum::<u64>().min(config.stock),
            Seating::Reserved => oracle.bookings.keys().next_back().copied().unwrap_or(0),
        };
        let mut outcome = CallOutcome::Ok;
        match ret {
            Ret::Refused => {
                outcome = CallOutcome::TimedOut;
                self.report(Incident::TimedOut { site, reached: sites::reached(site, world) }, now_us);
            }
            // A read that takes time may rightly miss a sale that overlaps it.
            Ret::Count(answer) if took_us == 0 && answer < sold => {
                outcome = CallOutcome::Failed;
                self.report(Incident::StaleRead { site, answer, sold }, now_us);
            }
            Ret::Booked(seat) => {
                let way_us = config.sites().map(|other| world.longest_way_us(site, other)).max().unwrap_or(0);
                self.announcement = Some(Announcement { site, seat, until_us: now_us + way_us + way_us / 4 });
            }
            Ret::Sold | Ret::SoldOut | Ret::Count(_) => {}
        }
        let log = &mut self.logs[site.index()];
        log.last = Some(ret);
        if log.outcomes.len() == OUTCOMES_MAX {
            log.outcomes.remove(0);
        }
        log.outcomes.push(outcome);
    }

    /// Reports a site's latest sale of a seat that was already sold.
    fn sold_twice(&mut self, site: NodeId, now_us: u64, oracle: &ShopOracle) {
        let is_resold_here = |sales: &[(NodeId, u64)]| sales[1..].iter().any(|&(seller, _)| seller == site);
        let (incident, ret) = match oracle.bookings.iter().rfind(|(_, sales)| is_resold_here(sales)) {
            Some((&seat, sales)) => (Incident::SoldTwice { seat, first: sales[0].0, second: site }, Ret::Booked(seat)),
            None => (Incident::Oversold { site }, Ret::Sold),
        };
        self.report(incident, now_us);
        let log = &mut self.logs[site.index()];
        if log.last == Some(ret)
            && let Some(outcome) = log.outcomes.last_mut()
        {
            *outcome = CallOutcome::Failed;
        }
    }

    fn report(&mut self, incident: Incident, now_us: u64) {
        let kind = std::mem::discriminant::<Incident>;
        if self.incident(now_us).is_none_or(|shown| kind(&shown) != kind(&incident)) {
            self.key_until_us = now_us + PACE.key_moment_us;
        }
        self.incident = Some((incident, now_us));
    }

    pub fn incident(&self, now_us: u64) -> Option<Incident> {
        self.incident.and_then(|(incident, at_us)| (now_us < at_us + PACE.callout_us).then_some(incident))
    }

    /// The incident that happened at exactly this time, if any.
    pub fn incident_at(&self, time_us: u64) -> Option<Incident> {
        self.incident.and_then(|(incident, at_us)| (at_us == time_us).then_some(incident))
    }

    pub const fn is_key_moment(&self, now_us: u64) -> bool {
        now_us < self.key_until_us
    }

    /// The seat whose sale these books announce. Periodic gossip announces none.
    pub fn announced_seat(&self, books: &Books) -> Option<u64> {
        let Announcement { site, seat, .. } = self.announcement?;
        (books.last_seat() == seat && books.sellers(seat) == 1 << site.0).then_some(seat)
    }

    pub fn headlines(&self, world: &World<Site>, oracle: &ShopOracle) -> Vec<Headline> {
        let (now_us, config) = (world.time_us(), world.config());
        // Customers who are overdue, or who wait at a site without a quorum, count as unanswered.
        let mut unanswered = self.failed.clone();
        for (&site, line) in &oracle.lines {
            let is_stuck = config.store == Store::Cp && sites::is_cut_off(site, world);
            let overdue = line.iter().filter(|arrival| is_stuck || arrival.time_us + config.patience_us < now_us);
            unanswered.set(now_us, unanswered.get() + overdue.count() as u64);
        }
        vec![
            unanswered.headline("Unanswered customers", now_us).warn_above(0),
            self.oversold.headline("Seats sold twice", now_us).warn_above(0),
        ]
    }
}
