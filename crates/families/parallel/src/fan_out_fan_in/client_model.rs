//! The job in the client ledger. The process is its own client, and waits for the sum.

use algorithms::traffic;
use lab::prelude::*;

use super::lab::FanLab;
use super::oracle::{FanOracle, LONGEST_DRAW};
use super::process::Process;
use super::{Config, Note, PROCESS};
use crate::jobs::client_model::{JOB, JOB_ID, limits_for, start_over};
use crate::jobs::oracle::notes;

#[derive(Clone, Default)]
pub(super) struct FanClients;

impl ClientModel<FanLab> for FanClients {
    const UNIT: &'static str = JOB;

    fn observe(&mut self, record: &Record<Process>, _: &World<Process>, oracle: &FanOracle, ledger: &mut ClientLedger) {
        for note in notes(record) {
            match note {
                Note::Started => start_over(ledger),
                Note::Finished => ledger.end(PROCESS, JOB_ID, Service::served_if(oracle.facts.metrics.errors == 0)),
                _ => {}
            }
        }
    }

    fn limits(&self, config: &Config, _: &ClusterConfig) -> ServiceLimits {
        let spread = if config.service == traffic::Service::Constant { 1 } else { LONGEST_DRAW };
        let width = if config.window == 0 { config.workers } else { config.workers.min(config.window) };
        limits_for(spread * (config.first_item_us + u64::from(config.items.div_ceil(width)) * config.item_us))
    }

    fn can_serve(&self, _: ClientFlow, _: Health<'_>, _: &World<Process>, oracle: &FanOracle) -> Result<(), Cause> {
        if oracle.facts.metrics.errors > 0 { Err(Cause::Other("an item returned an error")) } else { Ok(()) }
    }
}

#[cfg(test)]
mod tests {
    use testkit::Scenario;

    use super::*;
    use crate::fan_out_fan_in::{ENTRY, Op};

    #[test]
    fn a_job_that_starts_over_counts_once() {
        let run = Scenario::<FanLab>::new(&ENTRY).at_ms(100, cmd::request("n1", Op::Run)).run_until_ms(3_000);
        let figures = run.metrics(["client-served", "client-failed", "client-waiting"]);
        assert_eq!((figures, run.service_text().as_str()), ([1, 0, 0], "1 job has succeeded"));
    }

    #[test]
    fn an_error_fails_the_job() {
        let run = Scenario::<FanLab>::new(&ENTRY).set("fail-item=5").run_until_ms(3_000);
        let figures = run.metrics(["client-served", "client-failed", "client-waiting"]);
        assert_eq!(
            (figures, run.service_text().as_str()),
            ([0, 1, 0], "The last job failed: an item returned an error")
        );
    }
}
