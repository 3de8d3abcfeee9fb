//! Textbook histories, with the expected verdicts and explanations.

use netsplit_check::At;
use netsplit_check::linearizability::{Incremental, Judgement, Model, check};
use netsplit_check::operations::History;

use crate::AMPLE_STATES;
use crate::cross_check::cross_check;
use crate::events::{feed, id, parse, verdict_name};
use crate::store::{Kv, Op, Ret};

/// Checks a short history with every checker, asserts that they agree, and returns the reason for a violation.
fn violation_reason(lines: &[&str]) -> Option<String> {
    let events = parse(lines);
    let mut checker = Incremental::<Kv>::default();
    feed(&mut checker, &events, 1, |_| {});
    cross_check(&events);

    let batch = check::<Kv>(checker.history(), AMPLE_STATES);
    match (&batch, checker.judgement()) {
        (Judgement::Violated { witness, .. }, Judgement::Violated { witness: online, .. }) => {
            // The batch checker also sees the events after the violation, but must give the same witness.
            assert_eq!(*witness, online);
            Some(online.reason)
        }
        _ => None,
    }
}

fn assert_linearizable(lines: &[&str]) {
    assert_eq!(violation_reason(lines), None);
}

fn assert_violation(lines: &[&str], reason: &str) {
    assert_eq!(violation_reason(lines).as_deref(), Some(reason));
}

#[test]
fn a_stale_read_is_a_violation() {
    assert_violation(
        &["a put x 1", "a done", "a put x 2", "a done", "b get x", "b 1"],
        "get x returned 1 at step 6, but put x=2 had been answered before it was asked, at step 4; only 2 was possible",
    );

    // The first of several overwrites gets the blame.
    assert_violation(
        &["a put x 1", "a done", "a put x 2", "a done", "a put x 3", "a done", "b get x", "b 1"],
        "get x returned 1 at step 8, but put x=2 had been answered before it was asked, at step 4; only 3 was possible",
    );

    // The read is concurrent with the second write.
    assert_linearizable(&["a put x 1", "a done", "b get x", "a put x 2", "a done", "b 1"]);

    // A write to another key does not conflict.
    assert_linearizable(&["a put x 1", "a done", "a put y 2", "a done", "b get x", "b 1"]);
}

#[test]
fn a_read_of_an_unwritten_value_is_a_violation() {
    assert_violation(
        &["a put x 1", "b get x", "b 7", "a done"],
        "get x returned 7 at step 3, but only 0 or 1 was possible",
    );
}

#[test]
fn a_read_of_a_later_write_is_a_violation() {
    assert_violation(&["b get x", "b 1", "a put x 1", "a done"], "get x returned 1 at step 2, but only 0 was possible");
}

#[test]
fn a_lost_update_is_a_violation() {
    assert_violation(
        &["a add x 1", "b add x 1", "a 1", "b 1"],
        "add x+1 returned 1 at step 4, but add x+1 had returned 1 while it was under way, at step 3; only 2 was possible",
    );

    assert_linearizable(&["a add x 1", "b add x 1", "a 2", "b 1"]);

    assert_violation(
        &["a cas x 0 1", "b cas x 0 2", "a 1", "b 1"],
        "cas x:0->2 returned 1 at step 4, but cas x:0->1 had returned 1 while it was under way, at step 3; \
         only 0 was possible",
    );
}

#[test]
fn a_new_old_inversion_is_a_violation() {
    assert_violation(
        &["a put x 1", "b get x", "b 1", "c get x", "c 0", "a done"],
        "get x returned 0 at step 5, but get x had returned 1 before it was asked, at step 3; only 1 was possible",
    );

    // Concurrent reads may see either value.
    assert_linearizable(&["a put x 1", "b get x", "c get x", "b 1", "c 0", "a done"]);
}

#[test]
fn readers_that_disagree_on_the_order_of_two_writes_are_a_violation() {
    let lines = [
        "a put x 1",
        "b put x 2",
        "c get x",
        "c 1",
        "d get x",
        "d 2",
        "c get x",
        "c 2",
        "d get x",
        "d 1",
        "a done",
        "b done",
    ];

    assert_violation(
        &lines,
        "get x returned 1 at step 10, but get x had returned 2 before it was asked, at step 6; only 2 was possible",
    );
}

#[test]
fn a_pending_write_that_was_read_has_taken_effect() {
    assert_linearizable(&["a put x 1", "a gives up", "b get x", "b 1", "b get x", "b 1"]);
    assert_linearizable(&["a put x 1", "a gives up", "b get x", "b 0", "b get x", "b 1"]);
    assert_violation(
        &["a put x 1", "a gives up", "b get x", "b 1", "b get x", "b 0"],
        "get x returned 0 at step 6, but get x had returned 1 before it was asked, at step 4; only 1 was possible",
    );

    // The same holds if the write is never abandoned.
    assert_violation(
        &["a put x 1", "b get x", "b 1", "b get x", "b 0"],
        "get x returned 0 at step 5, but get x had returned 1 before it was asked, at step 3; only 1 was possible",
    );
}

#[test]
fn a_pending_write_cannot_take_effect_twice() {
    let lines =
        ["a put x 1", "a gives up", "b get x", "b 1", "b put x 2", "b done", "c get x", "c 2", "c get x", "c 1"];
    assert_violation(
        &lines,
        "get x returned 1 at step 10, but put x=2 had been answered before it was asked, at step 6; only 2 was possible",
    );

    // If no read has observed the write yet, it may still take effect.
    assert_linearizable(&["a put x 1", "a gives up", "b put x 2", "b done", "c get x", "c 2", "c get x", "c 1"]);
}

#[test]
fn unobserved_pending_operations_are_linearizable() {
    assert_linearizable(&[
        "a get x",
        "a gives up",
        "b put x 1",
        "c put x 2",
        "b gives up",
        "d get x",
        "d 0",
        "d get x",
        "d 0",
    ]);
    assert_linearizable(&[]);
    assert_linearizable(&["a put x 1"]);
}

#[test]
fn events_within_one_step_are_ordered() {
    let at = At { step: 1, time_us: 1 };
    let [put, get] = [0, 1].map(|client| id(client, 1));

    let mut sequential = History::default();
    sequential.invoke(put, at, Op::Put('x', 1));
    sequential.answer(put, at, Ret::Done);
    sequential.invoke(get, at, Op::Get('x'));
    sequential.answer(get, at, Ret::Number(0));
    assert_eq!(verdict_name(&check::<Kv>(&sequential, AMPLE_STATES)), "violated");

    let mut concurrent = History::default();
    concurrent.invoke(put, at, Op::Put('x', 1));
    concurrent.invoke(get, at, Op::Get('x'));
    concurrent.answer(put, at, Ret::Done);
    concurrent.answer(get, at, Ret::Number(0));
    assert_eq!(verdict_name(&check::<Kv>(&concurrent, AMPLE_STATES)), "linearizable");
}

#[test]
fn a_model_can_compare_only_part_of_a_response() {
    /// A counter whose clients observe only the parity of the sum.
    struct Parity;

    impl Model for Parity {
        type Op = u32;
        type Ret = u32;
        type State = u32;
        type Key = ();

        fn key(_op: &u32) {}

        fn init((): &()) -> u32 {
            0
        }

        fn step(state: &u32, op: &u32) -> (u32, u32) {
            (state + op, state + op)
        }

        fn same(expected: &u32, observed: &u32) -> bool {
            expected % 2 == observed % 2
        }

        fn op_words(op: &u32) -> String {
            format!("add {op}")
        }

        fn ret_words(ret: &u32) -> String {
            ret.to_string()
        }
    }

    let verdict = |responses: [u32; 3]| {
        let mut checker = Incremental::<Parity>::default();
        let at = At { step: 1, time_us: 1 };
        for client in 0..3 {
            checker.invoke(id(client, 1), at, client + 1);
        }
        for client in 0..3 {
            checker.answer(id(client, 1), at, responses[client as usize]);
        }

        let outcome = verdict_name(&checker.judgement());
        assert_eq!(outcome, verdict_name(&check::<Parity>(checker.history(), AMPLE_STATES)));
        outcome
    };

    // The clients add 1, 2 and 3, so the final sum is even.
    assert_eq!(verdict([1, 1, 0]), "linearizable");
    assert_eq!(verdict([1, 1, 1]), "violated");
}

#[test]
fn a_witness_lists_the_partial_linearization_and_the_stuck_operations() {
    let events = parse(&["a put x 1", "a done", "a put x 2", "a done", "b get x", "b 1", "a put x 9", "a done"]);
    let mut checker = Incremental::<Kv>::default();
    feed(&mut checker, &events, 1, |_| {});

    let (key, witness) = checker.violation().unwrap();
    assert_eq!(*key, 'x');
    let put_1 = id('a'.into(), 1);
    let put_2 = id('a'.into(), 3);
    let get = id('b'.into(), 5);
    assert_eq!(witness.order, [put_1, put_2]);
    assert_eq!((witness.answer, witness.at), (get, At { step: 6, time_us: 60 }));
    assert_eq!((&*witness.stuck, witness.blamed), (&[get][..], Some(put_2)));
    assert_eq!(witness.possible, ["2"]);
}

#[test]
fn is_open_lets_an_oracle_detect_a_duplicate_response() {
    let mut checker = Incremental::<Kv>::default();
    let at = At { step: 1, time_us: 1 };
    checker.invoke(id(1, 1), at, Op::Get('x'));
    assert!(checker.history().is_open(id(1, 1)));

    assert!(!checker.answer(id(1, 1), at, Ret::Number(0)));
    assert!(!checker.history().is_open(id(1, 1)));
}
