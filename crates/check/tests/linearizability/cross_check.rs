//! Compares all checkers with each other after every event, and validates their witnesses.

use netsplit_check::linearizability::{Incremental, Limits, Model, check};
use netsplit_check::operations::OpId;

use crate::AMPLE_STATES;
use crate::brute_force::{brute_force, is_valid_order};
use crate::events::{Event, feed, verdict_name};
use crate::store::{Kv, KvStore, Op, Ret, key};

/// Asserts that all checkers agree after every event, and returns the final verdict.
pub fn cross_check(events: &[Event]) -> &'static str {
    let tight = Limits { configurations_max: 1, search_states_max: AMPLE_STATES, ..Limits::default() };
    let ample = Limits { states_max: AMPLE_STATES, configurations_max: u32::MAX, search_states_max: 0, ..tight };

    let mut verdicts = Vec::new();
    let mut checker = Incremental::<Kv>::new(ample);
    feed(&mut checker, events, 2, |checker| {
        let prefix = &events[..=verdicts.len()];
        let history = checker.history();
        let batch = verdict_name(&check::<Kv>(history, AMPLE_STATES));
        assert_eq!(verdict_name(&checker.judgement()), batch, "incremental against batch, after {prefix:?}");

        let without_reads = verdict_name(&check::<KvStore<false>>(history, AMPLE_STATES));
        assert_eq!(batch, without_reads, "batch with and without declared reads, after {prefix:?}");

        if history.len() <= 6 {
            let reference = if brute_force(history) { "linearizable" } else { "violated" };
            assert_eq!(batch, reference, "batch against brute force, after {prefix:?}");
        }
        verdicts.push(batch);
    });

    assert_verdicts::<Kv>(tight, events, &verdicts, "with one configuration");
    assert_verdicts::<KvStore<false>>(ample, events, &verdicts, "without declared reads");
    // Discarding the history changes no verdict, as long as the checker needs no full search.
    assert_verdicts::<Kv>(Limits { operations_min: 1, ..ample }, events, &verdicts, "with minimal history");

    check_witness(&checker, events, &verdicts);
    verdicts.last().copied().unwrap_or("linearizable")
}

/// Asserts that an incremental checker with these limits gives the `expected` verdict after each event.
fn assert_verdicts<M: Model<Op = Op, Ret = Ret>>(limits: Limits, events: &[Event], expected: &[&str], label: &str) {
    let mut index = 0;
    feed(&mut Incremental::<M>::new(limits), events, 2, |checker| {
        assert_eq!(verdict_name(&checker.judgement()), expected[index], "{label}, after {:?}", &events[..=index]);
        index += 1;
    });
}

fn checker_after(events: &[Event]) -> Incremental<Kv> {
    let mut checker = Incremental::default();
    feed(&mut checker, events, 2, |_| {});
    checker
}

/// If the checker has a witness, asserts that every claim in the witness is true.
fn check_witness(checker: &Incremental<Kv>, events: &[Event], verdicts: &[&str]) {
    let Some((violated_key, witness)) = checker.violation() else { return };
    let history = checker.history();
    let find = |id: &OpId| history.iter().find(|operation| operation.id == *id).unwrap();

    let (event, observed) = find(&witness.answer).answer().unwrap();
    let first = verdicts.iter().position(|verdict| *verdict == "violated").unwrap();
    assert_eq!(event as usize, first, "the witness names the first violating response");

    // The partial linearization is valid in the history up to that response.
    let at_violation = checker_after(&events[..=first]);
    let order: Vec<_> = witness
        .order
        .iter()
        .map(|id| at_violation.history().iter().find(|operation| operation.id == *id).unwrap())
        .collect();
    assert!(is_valid_order(order.iter().copied()), "{witness:?}");
    assert!(order.iter().all(|operation| key(operation.op) == *violated_key));

    // No stuck operation can extend it.
    assert!(!witness.stuck.is_empty());
    for stuck in &witness.stuck {
        assert!(!witness.order.contains(stuck));
        let next = find(stuck);
        assert!(!is_valid_order(order.iter().copied().chain([next])), "{stuck:?} could come next in {witness:?}");
    }

    // Exactly the listed responses would have been valid.
    if !witness.possible.is_empty() && *observed != Ret::Done {
        for number in 0..12 {
            let mut changed = events[..=first].to_vec();
            let Event::Respond(_, ret) = &mut changed[first] else { panic!("the violating event is a response") };
            *ret = Ret::Number(number);

            let possible = witness.possible.contains(&number.to_string());
            let verdict = verdict_name(&check::<Kv>(checker_after(&changed).history(), AMPLE_STATES));
            assert_eq!(verdict == "linearizable", possible, "{number} in {witness:?}");
        }
    }
}
