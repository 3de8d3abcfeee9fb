//! The parts that this family's client models share: time limits, and the feed from the request tracker.

use lab::clients::sent_id;
use lab::prelude::*;
use sim::Protocol;

use super::requests::Requests;

const PATIENCE_MIN_US: u64 = 10_000_000;

/// The wait in a queue after which a request counts as failed, for clients that have no timeout of their own.
pub(crate) fn patience_us(service_us: u64) -> u64 {
    PATIENCE_MIN_US.max(100 * service_us)
}

/// The limits of servers with queues and random service times, which take `detection_us` to notice a fault.
pub(crate) fn queue_limits(service_us: u64, network_us: u64, detection_us: u64) -> ServiceLimits {
    let usual_us = 40 * service_us + network_us;
    ServiceLimits::new(usual_us, usual_us * 5 / 4 + 2 * detection_us).with_timeout(patience_us(service_us) + network_us)
}

/// Checks that a call between two nodes fits its timeout, with a margin for clock drift.
pub(crate) fn check_timeout<P: Protocol>(
    world: &World<P>,
    [from, to]: [NodeId; 2],
    work_us: u64,
    timeout_us: u64,
) -> Result<(), Cause> {
    let network_us = world.longest_way_us(from, to) + world.longest_way_us(to, from);
    if network_us * 9 / 8 + work_us * 5 / 4 < timeout_us {
        Ok(())
    } else {
        Err(Cause::Other("the timeout is too short for a call"))
    }
}

/// The time until a server has finished all the work that it has started.
pub(crate) fn longest_timer_us<P: Protocol>(world: &World<P>, server: NodeId) -> u64 {
    world.timers(server).map(|timer| timer.due_us.saturating_sub(world.time_us())).max().unwrap_or(0)
}

impl<T> Requests<T> {
    /// Enters the step that was just observed in the ledger. Answers name no request, so only this tracker can match them.
    #[inline]
    pub fn feed<P: Protocol>(
        &self,
        record: &Record<P>,
        world: &World<P>,
        ledger: &mut ClientLedger,
        kind: &'static str,
        service_of: impl FnOnce(&P::Msg) -> Service,
    ) {
        let Some(client) = record.event.node().filter(|&node| node >= self.first_client) else { return };
        if let (Event::Deliver { msg, .. }, Some(number)) = (&record.event, self.answered) {
            return ledger.end(client, number, service_of(msg));
        }
        for outcome in &record.outcomes {
            if let Some(id) = sent_id(outcome)
                && id.from == client
                && world.is_up(client)
            {
                ledger.begin(client, id.number, kind);
            }
        }
    }
}
