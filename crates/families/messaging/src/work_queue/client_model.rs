//! The producer's jobs in the ledger, from the outbox until they are both processed and acknowledged, or the broker has given up.

use lab::prelude::*;

use super::lab::QueueLab;
use super::oracle::{QueueOracle, is_queued, leases, waiting};
use super::{BROKER, Config, FIRST_CONSUMER, Node, Note, Op, PRODUCER, RETRY_US, Source};
use crate::client_model::{QUEUED_WRITES, disks_keep_up};

const JOB: &str = "job";
/// More jobs than this in the outbox are an overload.
const OUTBOX_OVERLOAD: u64 = 10_000;

#[derive(Clone, Default)]
pub(super) struct QueueClients {
    /// The id of the newest job.
    published: u64,
    /// The jobs that a consumer has processed, and that the broker still holds.
    unacknowledged: sim::Set<u64>,
    /// The latest failed attempt, unless one has succeeded since.
    failure: LastSeen,
    /// The highest settings so far. An attempt that began with them runs its course.
    slowdown_max: u64,
    work_max_us: u64,
    lease_max_us: u64,
    poll_max_us: u64,
}

impl QueueClients {
    fn attempt_us(&self, config: &Config) -> u64 {
        self.work_max_us.max(config.work_us) * self.slowdown_max.max(1)
    }
}

impl ClientModel<QueueLab> for QueueClients {
    const UNIT: &'static str = JOB;
    const STORES_DATA: bool = true;
    const SURVIVES_CRASH: bool = true;

    fn observe(&mut self, record: &Record<Node>, world: &World<Node>, oracle: &QueueOracle, ledger: &mut ClientLedger) {
        self.work_max_us = self.work_max_us.max(world.config().work_us);
        self.lease_max_us = self.lease_max_us.max(world.config().ack_timeout_us);
        self.poll_max_us = self.poll_max_us.max(world.config().poll_interval_us);
        let before = std::mem::replace(&mut self.published, oracle.metrics.published);
        for id in before + 1..self.published + 1 {
            ledger.begin(PRODUCER, id, JOB);
        }
        // A producer that restarts has forgotten the jobs that were not on its disk.
        for id in (self.published + 1..before + 1).chain(oracle.given_up.iter().copied()) {
            ledger.end(PRODUCER, id, Service::Failed);
        }
        if let Event::Command(Command::Request { node: PRODUCER, op: Op::Publish(count) }) = record.event
            && self.published == before
        {
            (0..count).for_each(|_| ledger.record(PRODUCER, JOB, Service::Failed));
        }
        for note in record.notes() {
            match *note {
                // The work has no other effect in this model, so the note is the effect.
                Note::Processed(id) => {
                    self.unacknowledged.insert(id);
                    self.failure = LastSeen::default();
                }
                Note::Failed(_) => self.failure.mark(record.time_us),
                Note::Slowed(times) => self.slowdown_max = self.slowdown_max.max(times),
                _ => {}
            }
        }

        while let Some(id) = self.unacknowledged.iter().copied().find(|&id| !is_queued(id, world)) {
            self.unacknowledged.remove(&id);
            ledger.end(PRODUCER, id, Service::Served);
        }
    }

    fn limits(&self, config: &Config, cluster: &ClusterConfig) -> ServiceLimits {
        let poll_us = match config.source {
            Source::Broker => 0,
            Source::Table => self.poll_max_us.max(config.poll_interval_us) + round_trip_us(cluster),
        };
        let usual_us =
            poll_us + self.attempt_us(config) + 3 * round_trip_us(cluster) + 2 * QUEUED_WRITES * cluster.disk_sync_us.1;
        // A lost delivery costs a whole lease.
        let lease_us = self.lease_max_us.max(config.ack_timeout_us);
        ServiceLimits::new(usual_us, lease_us * 9 / 8 + 2 * (RETRY_US + usual_us))
    }

    fn can_serve(
        &self,
        _: ClientFlow,
        health: Health<'_>,
        world: &World<Node>,
        oracle: &QueueOracle,
    ) -> Result<(), Cause> {
        let (config, consumers) = (world.config(), world.node_ids().filter(|&node| node >= FIRST_CONSUMER));
        health.path(&[PRODUCER, BROKER])?;
        health.reaches(BROKER, consumers, 1, "the queue has no working consumer")?;
        disks_keep_up(&[PRODUCER, BROKER], world)?;
        let Some(waiting) = waiting(world) else { return Ok(()) };
        let is_stranded = waiting == 0 && {
            let leases = leases(world);
            !leases.is_empty() && health.reachable(BROKER, leases.iter().map(|&(holder, _)| holder)).is_empty()
        };
        let held =
            world.node_ids().filter_map(|node| Some(world.node(node)?.consumer()?.inbox.len())).fold(1, usize::max);
        if self.failure.is_within(2 * self.limits(config, world.cluster()).usual_us, world.time_us()) {
            Err(Cause::Other("the work itself fails"))
        } else if is_stranded {
            Err(Cause::Consequence("a failed consumer still has the lease"))
        } else if config.ack_timeout_us <= held as u64 * self.attempt_us(config) + round_trip_us(world.cluster()) {
            Err(Cause::Other("the lease is shorter than the work"))
        } else if oracle.metrics.unfinished > u64::from(config.buffer) + OUTBOX_OVERLOAD {
            Err(Cause::Other("the load exceeds the capacity"))
        } else {
            Ok(())
        }
    }

    fn lost_writes(&self, _: &World<Node>, oracle: &QueueOracle) -> u64 {
        oracle.metrics.lost
    }
}

#[cfg(test)]
mod tests {
    use testkit::Scenario;

    use super::*;
    use crate::work_queue::ENTRY;

    #[test]
    fn latency_includes_the_wait_at_the_producer() {
        let run = Scenario::<QueueLab>::new(&ENTRY)
            .set("consumers=1 publish-every-ms=0")
            .at_ms(1_000, cmd::request("p1", Op::Publish(200)))
            .run_until_ms(30_000);
        let figures = run.metrics(["client-served", "client-failed", "client-waiting"]);
        let last_ack_ms = run.metric("client-max-latency-ms") - run.metric("done-at-ms");
        assert!((1..100).contains(&last_ack_ms), "{last_ack_ms} ms");
        assert_eq!((figures, run.service_text().as_str()), ([200, 0, 0], "200 jobs have succeeded"));
    }

    #[test]
    fn jobs_wait_at_a_producer_that_is_cut_off() {
        let run = Scenario::<QueueLab>::new(&ENTRY).at_ms(1_000, cmd::cut("p1", "n1")).run_until_ms(30_000);
        let figures = run.metrics(["client-served", "client-failed", "client-waiting"]);
        assert_eq!(
            (figures, run.service_text().as_str()),
            ([4, 0, 146], "No job has succeeded for 29 s: the link between p1 and n1 is cut")
        );
    }

    #[test]
    fn a_dead_letter_is_a_failed_job() {
        let run = Scenario::<QueueLab>::new(&ENTRY)
            .set("publish-every-ms=0")
            .at_ms(1_000, cmd::request("p1", Op::Poison))
            .run_until_ms(1_700);
        let figures = run.metrics(["client-served", "client-failed", "client-waiting"]);
        assert_eq!((figures, run.service_text().as_str()), ([0, 1, 0], "The last job failed: the work itself fails"));
    }

    #[test]
    fn a_growing_backlog_is_an_overload() {
        let mut run = Scenario::<QueueLab>::new(&ENTRY).seed(7_000_011).set("work-ms=1000").start();
        for time_ms in (30_000..40_000).step_by(170) {
            let text = run.run_until_ms(time_ms).service_text();
            assert!(text.ends_with(": the system is overloaded"), "{time_ms} ms: {text}");
        }
    }

    #[test]
    fn jobs_that_finish_late_do_not_hide_a_dead_producer() {
        let mut run = Scenario::<QueueLab>::new(&ENTRY)
            .seed(7_000_001)
            .set("work-ms=1000")
            .at_ms(2_000, cmd::crash("p1"))
            .start();
        for time_ms in (30_000..40_000).step_by(170) {
            let text = run.run_until_ms(time_ms).service_text();
            assert!(text == "New jobs may fail: p1 is down", "{time_ms} ms: {text}");
        }
    }
}
