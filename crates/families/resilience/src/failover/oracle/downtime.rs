//! Measures how long writes are unavailable, in total and for each change of the primary.

use algorithms::bounded::LastN;
use sim::NodeId;

use super::KEPT;

/// A change of the primary.
#[derive(Clone, Copy, Debug)]
pub(in crate::failover) struct Promotion {
    pub at_us: u64,
    pub to: NodeId,
    /// The number of acknowledged writes that the new primary lacked.
    pub lost: u64,
    /// The length of the outage around it, once that has ended.
    pub down_us: Option<u64>,
}

#[derive(Clone, Debug, Default)]
pub(in crate::failover) struct Downtime {
    last_success_us: u64,
    /// The start of the current outage.
    pub since_us: Option<u64>,
    /// The length of all outages that have ended.
    past_us: u64,
    pub promotions: LastN<Promotion, KEPT>,
}

impl Downtime {
    pub fn write_succeeds(&mut self, now_us: u64) {
        if let Some(since_us) = self.since_us.take() {
            let down_us = now_us - since_us;
            self.past_us += down_us;
            if let Some(last) = self.promotions.back_mut().filter(|last| last.at_us >= since_us) {
                last.down_us.get_or_insert(down_us);
            }
        }
        self.last_success_us = now_us;
    }

    /// Starts an outage, unless another write has succeeded since this one started.
    pub fn write_fails(&mut self, started_us: u64) {
        if started_us >= self.last_success_us {
            self.since_us.get_or_insert(started_us);
        }
    }

    pub fn total_ms(&self, now_us: u64) -> u64 {
        (self.past_us + self.since_us.map_or(0, |since_us| now_us - since_us)) / 1_000
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn writes_are_down_from_the_first_that_fails_until_one_succeeds() {
        let mut downtime = Downtime::default();
        downtime.write_succeeds(0);
        downtime.write_fails(0);
        downtime.write_fails(50_000);
        assert_eq!(downtime.total_ms(1_100_000), 1_100);
        downtime.promotions.push(Promotion { at_us: 1_000_000, to: NodeId(2), lost: 0, down_us: None });
        downtime.write_succeeds(1_200_000);
        assert_eq!((downtime.total_ms(1_200_000), downtime.promotions[0].down_us), (1_200, Some(1_200_000)));
        // An older write fails late.
        downtime.write_fails(400_000);
        downtime.write_succeeds(1_400_000);
        assert_eq!(downtime.total_ms(1_400_000), 1_200);
    }
}
