//! Tests of the checks, on hand-built traces that violate them.

use algorithms::clocks::{Execution, Hybrid, LamportClock};
use check::testing::at;
use sim::random::{Domain, Stream};

use super::*;

const A: NodeId = NodeId(0);
const B: NodeId = NodeId(1);

fn oracle() -> ClocksOracle {
    ClocksOracle::new(&Config { offset_max_us: 1_000, ..Config::default() })
}

const fn event(process: NodeId, number: u64) -> EventId {
    EventId { process, number }
}

/// Builds the timestamps of an event whose wall clock is exact.
fn stamp(process: NodeId, number: u64, time_us: u64, lamport: u64, vector: &[(NodeId, u64)]) -> Stamp {
    let wall_us = WALL_AT_START_US + time_us;
    Stamp {
        event: event(process, number),
        wall_us,
        lamport: LamportClock(lamport),
        vector: VectorClock::of(vector.iter().copied()),
        hybrid: Hybrid { wall_us, count: 0 },
    }
}

/// Returns an oracle after a correct trace: A1 sends, B1 is local, and B2 receives.
fn after_correct_trace() -> ClocksOracle {
    let mut oracle = oracle();
    oracle.on_event(at(1), &stamp(A, 1, 1, 1, &[(A, 1)]), EventKind::Sent(B));
    oracle.on_event(at(2), &stamp(B, 1, 2, 1, &[(B, 1)]), EventKind::Local);
    oracle.on_event(at(3), &stamp(B, 2, 3, 2, &[(A, 1), (B, 2)]), EventKind::Received(event(A, 1)));
    assert!(!oracle.violated());
    oracle
}

#[test]
fn a_lamport_clock_that_does_not_grow_is_rejected() {
    let mut oracle = after_correct_trace();
    oracle.on_event(at(4), &stamp(B, 3, 4, 2, &[(A, 1), (B, 3)]), EventKind::Local);
    assert_eq!(
        oracle.board.evidence(&CLOCK_CONDITION).unwrap().reason,
        "event 2 of n2 happened before event 3 of n2, but its Lamport clock is 2, not less than 2"
    );

    // The clock must also grow from a send to its receive.
    let mut oracle = after_correct_trace();
    oracle.on_event(at(4), &stamp(A, 2, 4, 7, &[(A, 2)]), EventKind::Sent(B));
    oracle.on_event(at(5), &stamp(B, 3, 5, 7, &[(A, 2), (B, 3)]), EventKind::Received(event(A, 2)));
    assert!(
        oracle
            .board
            .evidence(&CLOCK_CONDITION)
            .unwrap()
            .reason
            .starts_with("event 2 of n1 happened before event 3 of n2")
    );
}

#[test]
fn a_hybrid_clock_that_goes_back_is_rejected() {
    let mut oracle = after_correct_trace();
    let mut late = stamp(B, 3, 3, 3, &[(A, 1), (B, 3)]);
    late.hybrid.count = 0;

    oracle.on_event(at(3), &late, EventKind::Local);

    assert!(oracle.board.evidence(&CLOCK_CONDITION).unwrap().reason.contains("hybrid clock is not less"));
}

#[test]
fn a_vector_clock_that_omits_or_invents_a_cause_is_rejected() {
    for (vector, expected) in [
        (&[(B, 3)][..], "is before event 3 of n2, and the vector clocks say concurrent"),
        (&[(A, 1), (B, 2)], "event 2 of n2 is before event 3 of n2, and the vector clocks say equal"),
    ] {
        let mut oracle = after_correct_trace();
        oracle.on_event(at(4), &stamp(B, 3, 4, 3, vector), EventKind::Local);
        let reason = &oracle.board.evidence(&VECTOR_CHARACTERIZES).unwrap().reason;
        assert!(reason.contains(expected), "{reason}");
    }

    // B's vector counts an event of A that B has not heard of.
    let mut oracle = after_correct_trace();
    oracle.on_event(at(4), &stamp(A, 2, 4, 2, &[(A, 2)]), EventKind::Local);
    oracle.on_event(at(5), &stamp(B, 3, 5, 3, &[(A, 2), (B, 3)]), EventKind::Local);
    assert_eq!(
        oracle.board.evidence(&VECTOR_CHARACTERIZES).unwrap().reason,
        "event 2 of n1 is concurrent with event 3 of n2, and the vector clocks say before"
    );
}

#[test]
fn a_hybrid_clock_that_differs_from_the_largest_known_wall_clock_is_rejected() {
    // A1 is sent at wall time `sent_us`. B1 receives it at wall time `wall_us`, with the physical part `l_us`.
    let observe = |sent_us: u64, wall_us: u64, l_us: u64| {
        let mut oracle = oracle();
        let mut sent = stamp(A, 1, 5_000, 1, &[(A, 1)]);
        sent.wall_us = WALL_AT_START_US + sent_us;
        sent.hybrid.wall_us = sent.wall_us;
        oracle.on_event(at(5_000), &sent, EventKind::Sent(B));

        let mut received = stamp(B, 1, 5_000, 2, &[(A, 1), (B, 1)]);
        received.wall_us = WALL_AT_START_US + wall_us;
        received.hybrid = Hybrid { wall_us: WALL_AT_START_US + l_us, count: 1 };
        oracle.on_event(at(5_000), &received, EventKind::Received(event(A, 1)));
        oracle
    };

    for (l_us, reported) in [(5_200, "5.2"), (5_399, "5.399"), (4_999, "4.999")] {
        let oracle = observe(5_400, 5_000, l_us);
        let reason = &oracle.board.evidence(&HYBRID_BOUNDS).unwrap().reason;
        let expected = format!(
            "the hybrid clock of event 1 of n2 shows {reported} ms, and the largest wall clock that it knows of is 5.4 ms"
        );
        assert_eq!(*reason, expected);
    }

    let correct = observe(5_400, 5_000, 5_400);
    assert!(!correct.violated() && correct.board.evidence(&HYBRID_CARRIED).is_some());

    // The receiver's own wall clock counts too. A timestamp even 1 µs ahead of all wall clocks is rejected.
    assert!(!observe(5_000, 5_400, 5_400).violated());
    assert!(observe(5_000, 5_400, 5_401).board.evidence(&HYBRID_BOUNDS).is_some());

    // Later events of the same process inherit the maximum.
    let mut oracle = correct;
    oracle.on_event(at(5_100), &stamp(B, 2, 5_100, 3, &[(A, 1), (B, 2)]), EventKind::Local);
    assert!(oracle.board.evidence(&HYBRID_BOUNDS).unwrap().reason.contains("shows 5.1 ms, and the largest wall clock"));
}

#[test]
fn a_hybrid_clock_that_leads_by_more_than_the_maximum_offset_is_rejected() {
    // The hybrid clock shows the largest known wall clock, which is `ahead_us` ahead of the local wall clock.
    let observe = |ahead_us: u64, wall_us: u64| {
        let mut oracle = oracle();
        let mut stamped = stamp(A, 1, 5_000, 1, &[(A, 1)]);
        stamped.wall_us = WALL_AT_START_US + wall_us;
        stamped.hybrid.wall_us = stamped.wall_us + ahead_us;
        oracle.check_hybrid(at(5_000), &stamped, stamped.hybrid.wall_us);
        oracle
    };

    assert!(!observe(1_000, 5_000).violated());
    assert!(observe(1_001, 5_000).board.evidence(&HYBRID_BOUNDS).unwrap().reason.contains("1.001 ms ahead"));
    // The bound does not apply once a wall clock is further off than assumed.
    assert!(!observe(1_502, 4_499).violated());
}

#[test]
fn a_reversed_comparison_is_rejected_for_both_wall_and_vector_clocks() {
    for by in [ComparedBy::Wall, ComparedBy::Vector] {
        let mut oracle = after_correct_trace();
        oracle.on_comparison(at(4), NodeId(0), event(A, 1), event(B, 2), Order::After, by);
        assert_eq!(
            oracle.board.evidence(&NO_REVERSAL).unwrap().reason,
            "event 1 of n1 happened before event 2 of n2, but the process orders it after"
        );
    }

    let mut oracle = after_correct_trace();
    oracle.on_comparison(at(4), NodeId(0), event(A, 1), event(B, 1), Order::After, ComparedBy::Wall);
    assert!(!oracle.violated(), "wall clocks may order concurrent events either way");
    assert!(oracle.board.evidence(&CONCURRENT_SEEN).is_some());
}

#[test]
fn an_inexact_vector_comparison_is_rejected() {
    for (first, second, reported, expected) in [
        (
            event(A, 1),
            event(A, 1),
            Order::Before,
            "event 1 of n1 is the same as event 1 of n1, but the comparison says before",
        ),
        (
            event(B, 2),
            event(A, 1),
            Order::Concurrent,
            "event 2 of n2 is after event 1 of n1, but the comparison says concurrent",
        ),
        (
            event(A, 1),
            event(B, 1),
            Order::Before,
            "event 1 of n1 is concurrent with event 1 of n2, but the comparison says before",
        ),
    ] {
        let mut oracle = after_correct_trace();
        oracle.on_comparison(at(4), NodeId(0), first, second, reported, ComparedBy::Vector);
        assert_eq!(oracle.board.evidence(&EXACT_VERDICTS).unwrap().reason, expected);
    }

    let mut oracle = after_correct_trace();
    oracle.on_comparison(at(4), NodeId(0), event(A, 1), event(B, 2), Order::Before, ComparedBy::Vector);
    oracle.on_comparison(at(4), NodeId(0), event(A, 1), event(B, 1), Order::Concurrent, ComparedBy::Vector);
    oracle.on_comparison(at(4), NodeId(0), event(B, 2), event(B, 2), Order::Equal, ComparedBy::Vector);
    assert!(!oracle.violated());
}

#[test]
fn the_oracles_causal_histories_match_a_search_of_the_event_graph() {
    let mut stream = Stream::new(5, Domain::Faults, 1);
    let mut oracle = oracle();
    let mut graph = Execution::default();
    let mut events: Vec<EventId> = Vec::new();
    let mut counts = [0u64; 4];

    for time_us in 0..120 {
        let process = stream.range(0, 3) as u32;
        counts[process as usize] += 1;
        let source = (!events.is_empty() && stream.happens(500_000)).then(|| stream.range(0, events.len() as u64 - 1));
        let id = event(NodeId(process), counts[process as usize]);
        graph.add(process, source.map(|source| source as u32));
        let kind = source.map_or(EventKind::Local, |source| EventKind::Received(events[source as usize]));
        oracle.on_event(at(time_us), &stamp(id.process, id.number, time_us, 0, &[]), kind);
        events.push(id);
    }

    for (first, a) in events.iter().enumerate() {
        for (second, b) in events.iter().enumerate() {
            let order = oracle.events[a].history.compare(&oracle.events[b].history);
            assert_eq!(order, graph.order(first as u32, second as u32));
        }
    }
}
