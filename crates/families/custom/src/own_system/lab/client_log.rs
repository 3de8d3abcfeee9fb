//! The results of one client's requests by the second in which they began, for the search for single faults.
//!
//! The search counts every client, so this also assumes a success objective for a client that has none.

use std::ops::Range;

use check::Property;
use lab::runtime::probe::Requests;
use sim::NodeId;

use crate::common::intern;
use crate::own_system::oracle::{Monitor, TICK_US, Tally, Target};
use crate::own_system::system::{Component, System};
use crate::own_system::{Answer, Note, timing};

const SECOND_US: u64 = 1_000_000;
const ASSUMED_SUCCESS_PPM: u32 = 990_000;
const ASSUMED_WINDOW_US: u64 = 5_000_000;

#[derive(Clone, Debug)]
pub(super) struct ClientLog {
    pub client: NodeId,
    /// The time after which a request counts as failed.
    pub deadline_us: u64,
    p99_us: Option<u64>,
    pub assumed: Option<Monitor>,
    next_tick_us: u64,
    /// A request counts as failed until it succeeds.
    seconds: Vec<Requests>,
}

impl ClientLog {
    /// `has_objectives` is false if the run leaves out the objectives of its file.
    pub fn new(system: &System, client: &Component, has_objectives: bool) -> Self {
        let objective = if has_objectives { client.objective } else { Default::default() };
        let deadline_us = match objective.success_ppm {
            Some(_) => objective.deadline_us,
            None => timing::overdue_us(system, client).max(objective.p99_us.unwrap_or(0)),
        };

        let assumed = objective.success_ppm.is_none().then(|| {
            let name = intern::text(&format!("{}: assumed 99 % success target", client.name));
            let target = Target::Success { ppm: ASSUMED_SUCCESS_PPM, deadline_us };
            Monitor::new(Property::always("assumed", name, name), client.node(0), target, ASSUMED_WINDOW_US)
        });
        let p99_us = objective.p99_us;
        Self { client: client.node(0), deadline_us, p99_us, assumed, next_tick_us: TICK_US, seconds: Vec::new() }
    }

    /// Records a note of the client, before its tally does.
    pub fn observe(&mut self, note: Note, requests: &Tally, now_us: u64) {
        match note {
            Note::Started(_) => {
                let second = self.second_mut(now_us);
                second.sent += 1;
                second.failed += 1;
            }
            Note::Ended(id, answer) => {
                // A request that ends in its first step is not in the tally.
                let began_us = requests.began_us((self.client, id)).unwrap_or(now_us);
                if let Some(monitor) = &mut self.assumed {
                    monitor.on_end(id, answer, now_us - began_us, now_us);
                }
                if answer.is_success() && now_us - began_us <= self.deadline_us {
                    let is_slow = self.p99_us.is_some_and(|limit_us| now_us - began_us > limit_us);
                    let second = self.second_mut(began_us);
                    second.failed -= 1;
                    second.slow += u64::from(is_slow);
                    second.degraded += u64::from(answer == Answer::Degraded);
                }
            }
            _ => {}
        }
    }

    /// Slides the window of the assumed objective up to a time.
    pub fn advance(&mut self, requests: &Tally, now_us: u64) {
        let Some(monitor) = &mut self.assumed else { return };
        while self.next_tick_us <= now_us {
            monitor.tick(requests, self.next_tick_us);
            self.next_tick_us += TICK_US;
        }
    }

    pub fn requests(&self, period_s: Range<usize>) -> Requests {
        let mut sum = Requests::default();
        for second in self.seconds.iter().take(period_s.end).skip(period_s.start) {
            sum.sent += second.sent;
            sum.failed += second.failed;
            sum.slow += second.slow;
            sum.degraded += second.degraded;
        }
        sum
    }

    fn second_mut(&mut self, time_us: u64) -> &mut Requests {
        let index = (time_us / SECOND_US) as usize;
        if index >= self.seconds.len() {
            self.seconds.resize(index + 1, Requests::default());
        }
        &mut self.seconds[index]
    }
}
