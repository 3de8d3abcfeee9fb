//! The headlines: the number of recent events that each clock fails to order after their causes.

use std::collections::VecDeque;

use algorithms::clocks::Order;
use lab::prelude::*;

use crate::clocks::lab::PACE;
use crate::clocks::oracle::ClocksOracle;
use crate::stamp::Stamp;

/// The number of recent events in the sorted lists below the diagram.
const LISTED: usize = 4;

/// The recent events, and how many of them the wall clock and the Lamport clock each misorder.
#[derive(Clone)]
pub struct Misordered {
    listed: VecDeque<Stamp>,
    /// The time of the latest event. The sparklines pause while there are no events.
    latest_us: u64,
    wall: Level,
    lamport: Level,
}

impl Misordered {
    pub fn new() -> Self {
        Self {
            listed: VecDeque::new(),
            latest_us: 0,
            wall: Level::new(PACE.window_us),
            lamport: Level::new(PACE.window_us),
        }
    }

    /// Adds a send or a local event.
    pub fn add(&mut self, stamp: &Stamp, now_us: u64, oracle: &ClocksOracle) {
        if self.listed.len() == LISTED {
            self.listed.pop_front();
        }
        self.listed.push_back(stamp.clone());

        self.latest_us = now_us;
        self.wall.set(now_us, self.count(oracle, |stamp| stamp.wall_us));
        self.lamport.set(now_us, self.count(oracle, |stamp| stamp.lamport.0));
    }

    pub fn by_wall_clock(&self) -> Headline {
        self.headline(&self.wall, "Recent wall-clock errors")
    }

    pub fn by_lamport(&self) -> Headline {
        self.headline(&self.lamport, "Recent Lamport errors")
    }

    fn headline(&self, level: &Level, label: &'static str) -> Headline {
        level.headline(label, self.latest_us).warn_if(level.get() > 0)
    }

    /// Counts the listed events whose `timestamp` is no larger than that of a listed cause.
    fn count(&self, oracle: &ClocksOracle, timestamp: fn(&Stamp) -> u64) -> u64 {
        let is_misordered = |effect: &&Stamp| {
            let mut causes =
                self.listed.iter().filter(|other| oracle.order(other.event, effect.event) == Some(Order::Before));
            causes.any(|cause| timestamp(cause) >= timestamp(effect))
        };
        self.listed.iter().filter(is_misordered).count() as u64
    }
}
