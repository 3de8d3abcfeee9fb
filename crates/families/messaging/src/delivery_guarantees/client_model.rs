//! The sender's events in the ledger, from their creation to their stored result. An acknowledgment alone is of no use.

use lab::prelude::*;

use super::lab::DeliveryLab;
use super::oracle::DeliveryOracle;
use super::{
    Config, CrashPoint, Guarantee, Msg, Node, Note, Op, PROCESSOR, QUEUE, RECEIVER, RESULTS, Response, SENDER, Status,
    TARGET, Timer,
};
use crate::client_model::{QUEUED_WRITES, disks_keep_up};

const EVENT: &str = "event";

#[derive(Clone, Default)]
pub(super) struct DeliveryClients {
    /// The target's latest rejection, unless an event has succeeded since.
    rejection: LastSeen,
}

impl ClientModel<DeliveryLab> for DeliveryClients {
    const UNIT: &'static str = EVENT;
    const STORES_DATA: bool = true;
    const SURVIVES_CRASH: bool = true;

    fn observe(
        &mut self,
        record: &Record<Node>,
        world: &World<Node>,
        oracle: &DeliveryOracle,
        ledger: &mut ClientLedger,
    ) {
        match record.event {
            Event::Timer { timer: Timer::Send, .. } if world.config().send_interval_us > 0 => begin(1, record, ledger),
            Event::Command(Command::Request { node: SENDER, op: Op::Urgent }) => begin(1, record, ledger),
            Event::Command(Command::Request { node: SENDER, op: Op::Send(count) }) => {
                begin(count.into(), record, ledger)
            }
            Event::Command(Command::Crash(SENDER)) => {
                let synced = oracle.metrics().sent;
                for (id, ..) in ledger.waiting(SENDER).filter(|&(id, ..)| id > synced).collect::<Vec<_>>() {
                    ledger.end(SENDER, id, Service::Failed);
                }
            }
            Event::Deliver { msg: Msg::Response { response: Response::Rejected, .. }, .. } => {
                self.rejection.mark(record.time_us)
            }
            _ => {}
        }
        for &id in &oracle.settled {
            let has_succeeded = oracle.ledger.get(id).is_some_and(|it| it.result == Some(Status::Succeeded));
            ledger.end(SENDER, id, Service::served_if(has_succeeded));
            if has_succeeded {
                self.rejection = LastSeen::default();
            }
        }
    }

    fn limits(&self, config: &Config, cluster: &ClusterConfig) -> ServiceLimits {
        let job_us = config.work_us.max(config.first_event_us) + 6 * round_trip_us(cluster);
        let retry_us = 2 * config.timeout_us + config.lease_us + 3 * (job_us + config.restart_us);
        // A crash at a set point is routine, and can also follow the redelivery after a fault.
        let crash_us =
            if config.crash_at == CrashPoint::None { 0 } else { config.lease_us + config.restart_us + job_us };
        let disks_us = 4 * QUEUED_WRITES * cluster.disk_sync_us.1;
        ServiceLimits::new(job_us + crash_us, (retry_us + crash_us) * 9 / 8 + disks_us)
    }

    fn can_serve(
        &self,
        _: ClientFlow,
        health: Health<'_>,
        world: &World<Node>,
        oracle: &DeliveryOracle,
    ) -> Result<(), Cause> {
        let config = world.config();
        let open = || oracle.ledger.newest_first().filter(|it| it.is_open() || it.is_queued());
        let guarantees = || open().map(|it| it.event.guarantee).chain([config.guarantee]);
        health.path(&[SENDER, RECEIVER, QUEUE, PROCESSOR, TARGET])?;
        if guarantees().any(|it| it != Guarantee::Transactional) {
            health.path(&[PROCESSOR, RESULTS])?;
        }
        disks_keep_up(&[SENDER, QUEUE, TARGET, RESULTS], world)?;
        let is_cut_short = matches!(config.crash_at, CrashPoint::BeforeEffect | CrashPoint::AfterEffect);
        let call_us = round_trip_us(world.cluster()) + u64::from(config.shards) * world.cluster().disk_sync_us.1;
        if is_cut_short && (config.max_attempts == 1 || guarantees().any(|it| it == Guarantee::AtMostOnce)) {
            Err(Cause::Other("the worker crashes, and nothing is retried"))
        } else if self.rejection.is_within(self.limits(config, world.cluster()).deadline_us, world.time_us()) {
            Err(Cause::Other("Payments rejects the charges"))
        } else if config.timeout_us <= call_us {
            Err(Cause::Other("calls take longer than their timeout"))
        } else {
            Ok(())
        }
    }

    fn lost_writes(&self, _: &World<Node>, oracle: &DeliveryOracle) -> u64 {
        oracle.metrics().lost
    }
}

/// Begins the events that the sender has created, and fails the rest of those that it wanted.
fn begin(mut wanted: u64, record: &Record<Node>, ledger: &mut ClientLedger) {
    for note in record.notes() {
        if let Note::Sent { first, last } = *note {
            (first..=last).for_each(|id| ledger.begin(SENDER, id, EVENT));
            wanted = wanted.saturating_sub(last + 1 - first);
        }
    }
    for _ in 0..wanted {
        ledger.record(SENDER, EVENT, Service::Failed);
    }
}

#[cfg(test)]
mod tests {
    use testkit::Scenario;

    use super::*;
    use crate::delivery_guarantees::ENTRY;

    #[test]
    fn at_least_once_serves_every_event_and_charges_twice() {
        let run = Scenario::<DeliveryLab>::new(&ENTRY)
            .set("guarantee=at-least-once crash-at=after-effect crash-every=5 send-every-ms=0")
            .at_ms(1_000, cmd::request("c1", Op::Send(10)))
            .run_until_ms(20_000);
        let figures = run.metrics(["client-served", "client-failed", "client-waiting"]);
        assert_eq!(DeliveryLab::damage(run.context()).as_deref(), Some("2 double charges"));
        assert_eq!((figures, run.service_text().as_str()), ([10, 0, 0], "10 events have succeeded"));
    }

    #[test]
    fn an_event_without_a_result_has_failed() {
        let run = Scenario::<DeliveryLab>::new(&ENTRY)
            .set("guarantee=at-most-once crash-at=after-effect crash-every=1 send-every-ms=0")
            .at_ms(1_000, cmd::request("c1", Op::Send(10)))
            .run_until_ms(60_000);
        let figures = run.metrics(["client-served", "client-failed", "client-waiting"]);
        assert_eq!(DeliveryLab::damage(run.context()).as_deref(), Some("10 lost results"));
        assert_eq!(
            (figures, run.service_text().as_str()),
            ([0, 10, 0], "The last 10 events failed: the worker crashes, and nothing is retried")
        );
    }

    #[test]
    fn events_wait_at_a_sender_that_is_cut_off() {
        let run = Scenario::<DeliveryLab>::new(&ENTRY).at_ms(1_200, cmd::cut("c1", "n1")).run_until_ms(10_200);
        let figures = run.metrics(["client-served", "client-failed", "client-waiting"]);
        assert_eq!(
            (figures, run.service_text().as_str()),
            ([2, 0, 18], "No event has succeeded for 8.7 s: the link between c1 and n1 is cut")
        );
    }
}
