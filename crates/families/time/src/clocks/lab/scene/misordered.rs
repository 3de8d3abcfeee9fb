//! The headlines: the number of recent events that each clock fails to order after their causes.

use std::collections::VecDeque;

use algorithms::clocks::Order;
use lab::scene::{Headline, Level};

use crate::clocks::lab::PACE;
use crate::clocks::oracle::ClocksOracle;
use crate::stamp::Stamp;

/// The number of events that count as recent: the sends and receives of four messages.
const RECENT_MAX: usize = 8;

/// An event, and whether each clock gave it a timestamp that is no larger than that of a cause.
#[derive(Clone)]
struct RecentEvent {
    stamp: Stamp,
    is_wall_error: bool,
    is_lamport_error: bool,
}

/// The recent events, and how many of them the wall clock and the Lamport clock each misorder.
#[derive(Clone)]
pub struct Misordered {
    recent: VecDeque<RecentEvent>,
    /// The time of the latest event. The sparklines pause while there are no events.
    latest_us: u64,
    wall: Level,
    lamport: Level,
}

impl Misordered {
    pub fn new() -> Self {
        Self {
            recent: VecDeque::new(),
            latest_us: 0,
            wall: Level::new(PACE.window_us),
            lamport: Level::new(PACE.window_us),
        }
    }

    /// Adds a step's last event. `remote_cause` is the send that it receives or replies to, which may no longer be recent.
    pub fn add(&mut self, stamp: &Stamp, remote_cause: Option<&Stamp>, now_us: u64, oracle: &ClocksOracle) {
        let is_cause = |other: &&Stamp| oracle.order(other.event, stamp.event) == Some(Order::Before);
        let causes: Vec<&Stamp> =
            self.recent.iter().map(|event| &event.stamp).filter(is_cause).chain(remote_cause).collect();
        let is_wall_error = causes.iter().any(|cause| cause.wall_us >= stamp.wall_us);
        let is_lamport_error = causes.iter().any(|cause| cause.lamport.0 >= stamp.lamport.0);

        if self.recent.len() == RECENT_MAX {
            self.recent.pop_front();
        }
        self.recent.push_back(RecentEvent { stamp: stamp.clone(), is_wall_error, is_lamport_error });

        self.latest_us = now_us;
        self.wall.set(now_us, self.recent.iter().filter(|event| event.is_wall_error).count() as u64);
        self.lamport.set(now_us, self.recent.iter().filter(|event| event.is_lamport_error).count() as u64);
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
}
