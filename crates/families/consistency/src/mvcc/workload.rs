//! The transactions that clients generate on their own.

use sim::Fx;

use super::client::{Client, DRAW_TURN, Job};
use super::{ALICE, CHECKING, CLIENTS, Config, LIKES, Node, ORDER1, Row, SAVINGS, Table, Timer, Topic};

/// The number of turns for which clients stay with one topic.
const TURNS: u64 = 3;

impl Client {
    /// Schedules the first turn. Clients that are added later generate no transactions.
    pub fn start_workload(fx: &mut Fx<'_, Node>) {
        if fx.me().0 <= CLIENTS {
            Self::schedule_next_turn(fx);
        }
    }

    pub fn on_turn(&mut self, fx: &mut Fx<'_, Node>) {
        // A transaction that the user has opened by hand is left alone.
        if self.jobs.current.is_none() && self.tx == 0 {
            let topic = Self::topic(fx.config(), fx.monotonic_us());
            if self.jobs.submit(None, Self::job_for(topic, fx.me().0)) {
                self.send_next_statement(fx);
            }
        }
        Self::schedule_next_turn(fx);
    }

    /// The topic of the transactions that are generated at this local time.
    pub fn topic(config: &Config, now_us: u64) -> Topic {
        let turn = now_us.checked_div(config.begin_us).unwrap_or(0);
        match (config.workload, turn / TURNS % 4) {
            (Topic::All, 0) => Topic::Doctors,
            (Topic::All, 1) => Topic::Counter,
            (Topic::All, 2) => Topic::Transfers,
            (Topic::All, _) => Topic::Orders,
            (topic, _) => topic,
        }
    }

    /// A client's next transaction: c1 and c2 update the same table, and c3 reads it.
    fn job_for(topic: Topic, me: u32) -> Job {
        let second = me.is_multiple_of(2);
        let of = |row: Row| row + Row::from(second);
        match (topic, me < CLIENTS) {
            (Topic::Doctors | Topic::All, true) => Job::Leave(of(ALICE)),
            (Topic::Counter, true) => Job::Add(LIKES),
            (Topic::Transfers, true) if second => Job::Transfer(CHECKING, SAVINGS, 10),
            (Topic::Transfers, true) => Job::Transfer(SAVINGS, CHECKING, 10),
            (Topic::Orders, true) => Job::Toggle(of(ORDER1)),
            (Topic::Doctors | Topic::All, false) => Job::Report(Table::Doctors),
            (Topic::Counter, false) => Job::Report(Table::Posts),
            (Topic::Transfers, false) => Job::Report(Table::Accounts),
            (Topic::Orders, false) => Job::Report(Table::Orders),
        }
    }

    /// All clients begin at nearly the same time, so that their transactions conflict.
    fn schedule_next_turn(fx: &mut Fx<'_, Node>) {
        let every_us = fx.config().begin_us;
        if every_us > 0 {
            let after_us = every_us - fx.monotonic_us() % every_us + fx.draw(DRAW_TURN, 0, every_us / 50);
            fx.set_timer(Timer::Turn, after_us);
        }
    }
}
