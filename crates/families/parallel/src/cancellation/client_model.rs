//! The request in the client ledger. The process is its own client.

use lab::prelude::*;

use super::lab::CancellationLab;
use super::oracle::CancellationOracle;
use super::process::Process;
use super::{Cause as Failure, Config, Note, PROCESS};
use crate::jobs::client_model::limits_for;
use crate::jobs::oracle::notes;

/// There is one request each time the process starts.
const REQUEST_ID: u64 = 0;

#[derive(Clone, Default)]
pub(super) struct CancellationClients;

impl ClientModel<CancellationLab> for CancellationClients {
    fn observe(
        &mut self,
        record: &Record<Process>,
        _: &World<Process>,
        oracle: &CancellationOracle,
        ledger: &mut ClientLedger,
    ) {
        if oracle.request.first_step == record.step {
            ledger.cancel(PROCESS, REQUEST_ID);
            ledger.begin(PROCESS, REQUEST_ID, "request");
        }
        for note in notes(record) {
            match note {
                Note::Answered(Some(Failure::Caller)) => ledger.cancel(PROCESS, REQUEST_ID),
                Note::Answered(failure) => ledger.end(PROCESS, REQUEST_ID, Service::served_if(failure.is_none())),
                _ => {}
            }
        }
    }

    fn limits(&self, config: &Config, _: &ClusterConfig) -> ServiceLimits {
        limits_for(config.deadline_us + config.check_every_us)
    }

    fn can_serve(
        &self,
        _: ClientFlow,
        _: Health<'_>,
        world: &World<Process>,
        _: &CancellationOracle,
    ) -> Result<(), Cause> {
        match world.node(PROCESS).filter(|process| process.is_answered()).and_then(Process::failure) {
            Some(Failure::Deadline) => Err(Cause::Other("its deadline passed")),
            Some(Failure::Error(_)) => Err(Cause::Other("a task returned an error")),
            Some(Failure::Caller) | None => Ok(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use testkit::Scenario;

    use super::*;
    use crate::cancellation::ENTRY;

    #[test]
    fn a_request_within_its_deadline_is_served() {
        let run = Scenario::<CancellationLab>::new(&ENTRY).set("deadline-ms=2000").run_until_ms(3_000);
        let figures = run.metrics(["client-served", "client-failed", "client-waiting"]);
        assert_eq!((figures, run.service_text().as_str()), ([1, 0, 0], "1 request has succeeded"));
    }

    #[test]
    fn a_missed_deadline_fails_the_request() {
        let run = Scenario::<CancellationLab>::new(&ENTRY).set("workload=steps deadline-ms=450").run_until_ms(3_000);
        let figures = run.metrics(["client-served", "client-failed", "client-waiting"]);
        assert_eq!((figures, run.service_text().as_str()), ([0, 1, 0], "The last request failed: its deadline passed"));
    }

    #[test]
    fn a_rerun_replaces_the_request_and_its_deadline() {
        let reruns = (1..100).map(|index| cmd::request(PROCESS, crate::cancellation::Op::Rerun).at_ms(50 * index));
        let run = Scenario::<CancellationLab>::opening(&ENTRY).commands(reruns).run_until_ms(10_000);
        assert_eq!(run.assert_no_violation().context().ledger.totals().ended(), 1);
        assert!(!run.service().is_violated());
    }
}
