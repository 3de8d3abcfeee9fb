//! The items in the client ledger, from the input until they leave the pipeline. The process is its own client.

use lab::prelude::*;

use super::lab::PipelineLab;
use super::oracle::{PipelineOracle, longest_service_us};
use super::process::Process;
use super::{Config, Note, PROCESS, STAGES};
use crate::jobs::client_model::limits_for;
use crate::jobs::oracle::notes;

const ITEM: &str = "item";

#[derive(Clone, Default)]
pub(super) struct PipelineClients {
    inputs_read: u32,
    /// The longest that any item so far can take in one stage.
    longest_us: u64,
}

impl ClientModel<PipelineLab> for PipelineClients {
    const UNIT: &'static str = ITEM;

    fn observe(
        &mut self,
        record: &Record<Process>,
        world: &World<Process>,
        oracle: &PipelineOracle,
        ledger: &mut ClientLedger,
    ) {
        self.longest_us = oracle.job.longest_service_us + oracle.job.longest_stall_us;
        let inputs_read = world.node(PROCESS).map_or(0, |process| process.inputs_read);
        for number in std::mem::replace(&mut self.inputs_read, inputs_read)..inputs_read {
            ledger.begin(PROCESS, number.into(), ITEM);
        }
        for note in notes(record) {
            // The first stage drops a zero.
            if let Note::Processed(worker, item) = note
                && (worker.stage == STAGES - 1 || worker.stage == 0 && item.value == 0)
            {
                ledger.end(PROCESS, item.number.into(), Service::Served);
            }
        }
    }

    fn limits(&self, config: &Config, _: &ClusterConfig) -> ServiceLimits {
        limits_for(STAGES as u64 * self.longest_us.max(longest_service_us(config)))
    }

    fn can_serve(
        &self,
        flow: ClientFlow,
        health: Health<'_>,
        _: &World<Process>,
        _: &PipelineOracle,
    ) -> Result<(), Cause> {
        health.node(flow.client)
    }
}

#[cfg(test)]
mod tests {
    use testkit::Scenario;

    use super::*;
    use crate::pipeline::ENTRY;

    #[test]
    fn every_item_is_served() {
        let run = Scenario::<PipelineLab>::new(&ENTRY).run_until_ms(10_000);
        let figures = run.metrics(["client-served", "client-failed", "client-waiting"]);
        assert_eq!((figures, run.service_text().as_str()), ([201, 0, 0], "201 items have succeeded"));
    }

    #[test]
    fn items_wait_in_a_paused_pipeline() {
        let run = Scenario::<PipelineLab>::new(&ENTRY).at_ms(500, cmd::pause("n1")).run_until_ms(3_000);
        let figures = run.metrics(["client-served", "client-failed", "client-waiting"]);
        assert_eq!(
            (figures, run.service_text().as_str()),
            ([16, 0, 5], "No item has succeeded for 2.5 s: n1 is paused")
        );
    }
}
