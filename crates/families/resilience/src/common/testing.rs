//! Small additions to `testkit` for this family's tests.

use check::{Citations, Oracle, Property};
use lab::prelude::Lab;
use sim::{LossReason, MessageId, NodeId, Outcome, Protocol, Record, World};
use testkit::{Scenario, Trial};

/// A sent message, for a hand-built step with several outcomes. The world does not hold it, so it is recorded as lost.
pub fn sent<P: Protocol>(from: NodeId, to: NodeId, msg: P::Msg) -> Outcome<P> {
    let id = MessageId { from, to, number: 1, copy: 0 };
    Outcome::Lost { id, msg, why: LossReason::Random, passed_ppm: None }
}

/// A mutation that hides all notes from the oracle.
pub fn drop_notes<P: Protocol>(record: &mut Record<P>, _: &World<P>) {
    record.outcomes.retain(|outcome| !matches!(outcome, Outcome::Noted(_)));
}

/// Returns the nodes and steps that a violation cites.
#[track_caller]
pub fn citations<L: Lab>(run: &Trial<L>, property: &Property) -> Citations {
    run.oracle().citations(property, run.time_us()).expect("the property is violated")
}

/// Plays a scenario with the seeds from 1 to `seeds`, and sums each metric over the runs.
pub fn sum_over_seeds<L: Lab, const N: usize>(
    scenario: &Scenario<L>,
    seeds: u64,
    until_ms: u64,
    metrics: [&str; N],
) -> [u64; N] {
    let mut sums = [0; N];
    for seed in 1..=seeds {
        let values = scenario.clone().seed(seed).run_until_ms(until_ms).metrics(metrics);
        for (sum, value) in sums.iter_mut().zip(values) {
            *sum += value;
        }
    }
    sums
}
