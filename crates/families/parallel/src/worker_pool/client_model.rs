//! The jobs in the client ledger. The process is its own client. Its supply of jobs keeps the queue full, so a job counts from
//! when a worker takes it.

use lab::prelude::*;

use super::lab::PoolLab;
use super::oracle::PoolOracle;
use super::pool::Pool;
use super::{Config, Note, PAGE_US, PROCESS};
use crate::jobs::client_model::{JOB, limits_for};
use crate::jobs::oracle::notes;

#[derive(Clone, Default)]
pub(super) struct PoolClients;

impl ClientModel<PoolLab> for PoolClients {
    const UNIT: &'static str = JOB;

    fn observe(&mut self, record: &Record<Pool>, world: &World<Pool>, _: &PoolOracle, ledger: &mut ClientLedger) {
        for note in notes(record) {
            match note {
                Note::Took(_, job) => ledger.begin(PROCESS, job.into(), JOB),
                Note::Fetched(_, job) | Note::Stored(_, job) => ledger.end(PROCESS, job.into(), Service::Served),
                Note::Dropped(_) => ledger.record(PROCESS, JOB, Service::Failed),
                // The jobs in the queue now wait forever.
                Note::Deadlocked => {
                    for &job in world.node(PROCESS).into_iter().flat_map(|pool| pool.runtime.buffer(pool.queue)) {
                        ledger.begin(PROCESS, job.into(), JOB);
                    }
                }
                _ => {}
            }
        }
    }

    fn limits(&self, config: &Config, _: &ClusterConfig) -> ServiceLimits {
        if config.is_crawl() {
            return limits_for(PAGE_US.1);
        }
        // A job may wait for every other worker's turn at the store, but some job finishes in each turn.
        let usual_us = limits_for(config.fetch_us + u64::from(config.workers) * config.store_us).usual_us;
        ServiceLimits { usual_us, ..limits_for(config.fetch_us + config.store_us) }
    }

    fn can_serve(&self, flow: ClientFlow, health: Health<'_>, _: &World<Pool>, _: &PoolOracle) -> Result<(), Cause> {
        health.node(flow.client)
    }
}

#[cfg(test)]
mod tests {
    use testkit::Scenario;

    use super::*;
    use crate::worker_pool::ENTRY;

    #[test]
    fn a_crawl_serves_each_page() {
        let run = Scenario::<PoolLab>::new(&ENTRY).set("scenario=crawl").run_until_ms(20_000);
        let figures = run.metrics(["client-served", "client-failed", "client-waiting"]);
        assert_eq!((figures, run.service_text().as_str()), ([121, 0, 0], "121 jobs have succeeded"));
    }

    #[test]
    fn a_crashed_pool_is_reported() {
        let run = Scenario::<PoolLab>::new(&ENTRY).at_ms(1_010, cmd::crash("n1")).run_until_ms(10_000);
        let figures = run.metrics(["client-served", "client-failed", "client-waiting"]);
        assert_eq!((figures, run.service_text().as_str()), ([14, 7, 0], "The last 7 jobs failed: n1 is down"));
    }
}
