//! The oracle against hand-built traces and mutants.

use std::cell::RefCell;
use std::rc::Rc;

use algorithms::client::Origin;
use algorithms::crdt::Stamp;
use check::memory::{CAUSAL, SEQUENTIAL};
use check::sessions::{MONOTONIC_READS, MONOTONIC_WRITES, READ_YOUR_WRITES, WRITES_FOLLOW_READS};
use check::{Oracle, Property};
use sim::{Command, MessageAct, Observer};
use testkit::Trace;

use super::*;
use crate::consistency_models::{Op, PEOPLE, Stored};

const fn stored(value: i64) -> Stored {
    Stored { stamp: Stamp { time_us: value as u64, node: NodeId(0) }, value }
}

/// A write that starts in this round, ends before the next one, and returns the step in which it started.
fn write(trace: &mut Trace<TalkLab>, round: u64, client: &str, value: i64) -> u64 {
    let origin = Origin { client: trace.id(client), session: 1, number: round };
    let key = key(1, origin.client.0 - PEOPLE);
    let step = trace.at_ms(2 * round).note(client, Note::Writes { origin, key, value }).last_step();
    trace.at_ms(2 * round + 1).note(client, Note::Wrote { origin, key, stored: stored(value) });
    step
}

fn read(trace: &mut Trace<TalkLab>, round: u64, client: &str, seen: [i64; 3]) {
    let origin = Origin { client: trace.id(client), session: 1, number: round };
    let seen = seen.map(|value| (value > 0).then(|| stored(value)));
    trace.at_ms(2 * round).note(client, Note::Reads { origin, thread: 1 });
    trace.at_ms(2 * round + 1).note(client, Note::Saw { origin, thread: 1, seen });
}

#[test]
fn each_read_is_held_against_all_models() {
    let mut trace = talk().trace();
    let question = write(&mut trace, 1, "c1", 1);
    read(&mut trace, 2, "c2", [1, 0, 0]);
    let answer = write(&mut trace, 3, "c2", 2);
    assert!(trace.violated().is_empty());
    // c3 is late, which only one up-to-date copy forbids.
    read(&mut trace, 4, "c3", [0, 0, 0]);
    assert_eq!(trace.violated(), ["linearizability"]);
    read(&mut trace, 5, "c3", [0, 2, 0]);
    let all = ["linearizability", "sequential-consistency", "causal-consistency", "writes-follow-reads"];
    assert_eq!((trace.violated(), trace.metric("replies-without-comment")), (all.to_vec(), 1));
    let reason = trace.violation(&CAUSAL);
    assert_eq!(reason, "c3 does not see “Lunch today?”, but has seen a message that came after it");
    let citations = trace.oracle().citations(&CAUSAL, trace.time_us()).unwrap();
    assert_eq!(citations.involved, ["c1", "c2", "c3"].map(|client| trace.id(client)));
    assert_eq!(citations.steps, [question, answer, trace.last_step()]);
}

#[test]
fn two_who_do_not_see_each_other_are_causal_and_not_sequential() {
    let mut trace = talk().trace();
    write(&mut trace, 1, "c2", 1);
    write(&mut trace, 2, "c3", 2);
    read(&mut trace, 3, "c2", [0, 1, 0]);
    read(&mut trace, 4, "c3", [0, 0, 2]);
    assert_eq!(trace.violated(), ["linearizability", "sequential-consistency"]);
}

/// Whether the eventual store, on a slow link, violates a guarantee: under its own name, and when it is called strong.
fn violations(property: &Property) -> [bool; 2] {
    let mut found = [false; 2];
    for seed in 0..12 {
        let slow_link = cmd::delay(NodeId(seed % 3), NodeId((seed + 2) % 3), 400).one_way();
        let mut run = talk().seed(seed.into()).set("store=eventual thread-every-ms=300").at_ms(0, slow_link).start();
        // A second oracle sees the same steps in the world of a strong store.
        let strong = talk().start();
        let claimed = Rc::new(RefCell::new(strong.oracle().clone()));
        let observer = claimed.clone();
        run.tamper(move |record, _| observer.borrow_mut().observe(record, strong.world())).run_until_ms(8_000);
        testkit::witness(claimed.borrow().verdicts(0));
        for (found, oracle) in found.iter_mut().zip([run.oracle(), &claimed.borrow()]) {
            *found |= oracle.board().unwrap().status(property, 0) == Status::Violated;
        }
    }
    found
}

#[test]
fn violates_sequential_consistency_when_an_eventual_store_is_called_strong() {
    let _proof = testkit::must_violate("sequential-consistency");
    assert_eq!(violations(&SEQUENTIAL), [false, true]);
}

#[test]
fn violates_read_your_writes_when_an_eventual_store_is_called_strong() {
    let _proof = testkit::must_violate("read-your-writes");
    assert_eq!(violations(&READ_YOUR_WRITES), [false, true]);
}

#[test]
fn violates_monotonic_reads_when_an_eventual_store_is_called_strong() {
    let _proof = testkit::must_violate("monotonic-reads");
    assert_eq!(violations(&MONOTONIC_READS), [false, true]);
}

#[test]
fn violates_writes_follow_reads_when_an_eventual_store_is_called_strong() {
    let _proof = testkit::must_violate("writes-follow-reads");
    assert_eq!(violations(&WRITES_FOLLOW_READS), [false, true]);
}

#[test]
fn violates_monotonic_writes_when_an_eventual_store_is_called_strong() {
    let _proof = testkit::must_violate("monotonic-writes");
    assert_eq!(violations(&MONOTONIC_WRITES), [false, true]);
}

/// The properties that are violated when these messages are dropped, unseen by the oracle.
fn violated_without(drops: fn(&Msg) -> bool) -> Vec<&'static str> {
    let mut run = talk().set("thread-every-ms=300").start();
    for time_ms in 0..6_000 {
        let flights = run.run_until_ms(time_ms).world().flights();
        for id in flights.iter().filter(|flight| drops(flight.msg)).map(|flight| flight.id).collect::<Vec<_>>() {
            run.apply_unobserved(Command::<Op>::Message { id, act: MessageAct::Drop });
        }
    }
    run.violated()
}

#[test]
fn violates_eventual_delivery_when_copies_never_arrive() {
    let _proof = testkit::must_violate("eventual-delivery");
    assert_eq!(violated_without(|msg| matches!(msg, Msg::Copy(_))), ["eventual-delivery"]);
    assert!(violated_without(|_| false).is_empty());
}

#[test]
fn violates_termination_when_writes_are_never_acknowledged() {
    let _proof = testkit::must_violate("termination");
    assert_eq!(violated_without(|msg| matches!(msg, Msg::Written { .. })), ["termination"]);
}

#[test]
fn the_replica_that_shows_an_answer_without_its_question_is_blamed() {
    let scenario = talk().variant("reply-before-comment").at_ms(0, cmd::delay("n1", "n3", 400).one_way());
    let run = scenario.run_until_ms(2_000);
    assert_eq!(run.oracle().citations(&CAUSAL, run.time_us()).unwrap().at_fault, [run.id("n3")]);
}
