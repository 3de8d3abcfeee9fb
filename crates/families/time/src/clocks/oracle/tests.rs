//! The checks against traces that break them.

use check::testing::at;

use super::super::Bugs;
use super::*;

use algorithms::clocks::{Hybrid, LamportClock};

const A: NodeId = NodeId(0);
const B: NodeId = NodeId(1);

fn oracle() -> ClocksOracle {
    let config = Config {
        chat: false,
        synchronized: false,
        lag_us: 0,
        skew_us: 0,
        offset_max_us: 1_000,
        act_us: 0,
        bugs: Bugs::default(),
    };
    ClocksOracle::new(&config)
}

const fn event(process: NodeId, number: u64) -> EventId {
    EventId { process, number }
}

/// An event whose wall clock is right.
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

/// A1 sends, B1 is local, B2 receives, as it should be.
fn good() -> ClocksOracle {
    let mut oracle = oracle();
    oracle.happened(at(1), &stamp(A, 1, 1, 1, &[(A, 1)]), EventKind::Sent(B));
    oracle.happened(at(2), &stamp(B, 1, 2, 1, &[(B, 1)]), EventKind::Local);
    oracle.happened(at(3), &stamp(B, 2, 3, 2, &[(A, 1), (B, 2)]), EventKind::Received(event(A, 1)));
    assert!(!oracle.violated());
    oracle
}

#[test]
fn a_lamport_clock_that_does_not_grow_is_rejected() {
    let mut oracle = good();
    oracle.happened(at(4), &stamp(B, 3, 4, 2, &[(A, 1), (B, 3)]), EventKind::Local);
    assert_eq!(
        oracle.board.evidence(&CLOCK_CONDITION).unwrap().reason,
        "event 2 of n2 happened before event 3 of n2, but its Lamport clock is 2, not less than 2"
    );
    // So is one that stands still from a send to its receipt.
    let mut oracle = good();
    oracle.happened(at(4), &stamp(A, 2, 4, 7, &[(A, 2)]), EventKind::Sent(B));
    oracle.happened(at(5), &stamp(B, 3, 5, 7, &[(A, 2), (B, 3)]), EventKind::Received(event(A, 2)));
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
    let mut oracle = good();
    let mut late = stamp(B, 3, 3, 3, &[(A, 1), (B, 3)]);
    late.hybrid.count = 0;
    oracle.happened(at(3), &late, EventKind::Local);
    assert!(oracle.board.evidence(&CLOCK_CONDITION).unwrap().reason.contains("hybrid clock is not less"));
}

#[test]
fn a_vector_clock_that_forgets_or_invents_is_rejected() {
    for (vector, wanted) in [
        (&[(B, 3)][..], "is before event 3 of n2, and the vector clocks say concurrent"),
        (&[(A, 1), (B, 2)], "event 2 of n2 is before event 3 of n2, and the vector clocks say equal"),
    ] {
        let mut oracle = good();
        oracle.happened(at(4), &stamp(B, 3, 4, 3, vector), EventKind::Local);
        let reason = &oracle.board.evidence(&VECTOR_CHARACTERIZES).unwrap().reason;
        assert!(reason.contains(wanted), "{reason}");
    }
    // It claims to know of an event of A that it has not heard of.
    let mut oracle = good();
    oracle.happened(at(4), &stamp(A, 2, 4, 2, &[(A, 2)]), EventKind::Local);
    oracle.happened(at(5), &stamp(B, 3, 5, 3, &[(A, 2), (B, 3)]), EventKind::Local);
    assert_eq!(
        oracle.board.evidence(&VECTOR_CHARACTERIZES).unwrap().reason,
        "event 2 of n1 is concurrent with event 3 of n2, and the vector clocks say before"
    );
}

#[test]
fn a_hybrid_clock_that_is_not_the_largest_wall_clock_known_is_rejected() {
    // A1, by A's wall clock, is heard of at B1, whose own wall clock and l are these.
    let with = |sent_us: u64, wall_us: u64, l_us: u64| {
        let mut oracle = oracle();
        let mut sent = stamp(A, 1, 5_000, 1, &[(A, 1)]);
        (sent.wall_us, sent.hybrid.wall_us) = (WALL_AT_START_US + sent_us, WALL_AT_START_US + sent_us);
        oracle.happened(at(5_000), &sent, EventKind::Sent(B));
        let mut heard = stamp(B, 1, 5_000, 2, &[(A, 1), (B, 1)]);
        heard.wall_us = WALL_AT_START_US + wall_us;
        heard.hybrid = Hybrid { wall_us: WALL_AT_START_US + l_us, count: 1 };
        oracle.happened(at(5_000), &heard, EventKind::Received(event(A, 1)));
        oracle
    };
    for (l_us, said) in [(5_200, "5.2"), (5_399, "5.399"), (4_999, "4.999")] {
        let oracle = with(5_400, 5_000, l_us);
        let reason = &oracle.board.evidence(&HYBRID_BOUNDS).unwrap().reason;
        let wanted = format!(
            "the hybrid clock of event 1 of n2 shows {said} ms, and the largest wall clock that it knows of is 5.4 ms"
        );
        assert_eq!(*reason, wanted);
    }
    let good = with(5_400, 5_000, 5_400);
    assert!(!good.violated() && good.board.evidence(&HYBRID_CARRIED).is_some());
    // One's own wall clock counts as well, and what is ahead of every one is rejected however little it is.
    assert!(!with(5_000, 5_400, 5_400).violated());
    assert!(with(5_000, 5_400, 5_401).board.evidence(&HYBRID_BOUNDS).is_some());
    // It carries on: a later event of the same process knows of it too.
    let mut oracle = good;
    oracle.happened(at(5_100), &stamp(B, 2, 5_100, 3, &[(A, 1), (B, 2)]), EventKind::Local);
    assert!(oracle.board.evidence(&HYBRID_BOUNDS).unwrap().reason.contains("shows 5.1 ms, and the largest wall clock"));
}

#[test]
fn a_hybrid_clock_further_ahead_than_wall_clocks_may_differ_is_rejected() {
    // The largest wall clock known of is right, and further ahead than two wall clocks that keep to the maximum.
    let with = |ahead_us: u64, wall_us: u64| {
        let mut oracle = oracle();
        let mut known = stamp(A, 1, 5_000, 1, &[(A, 1)]);
        known.wall_us = WALL_AT_START_US + wall_us;
        known.hybrid.wall_us = known.wall_us + ahead_us;
        oracle.judge_hybrid(at(5_000), &known, known.hybrid.wall_us);
        oracle
    };
    assert!(!with(1_000, 5_000).violated());
    assert!(with(1_001, 5_000).board.evidence(&HYBRID_BOUNDS).unwrap().reason.contains("1.001 ms ahead"));
    // Where a wall clock is further off than is allowed that is not promised.
    assert!(!with(1_502, 4_499).violated());
}

#[test]
fn what_is_said_the_wrong_way_round_is_rejected_whatever_it_goes_by() {
    for by in [By::Wall, By::Vector] {
        let mut oracle = good();
        oracle.compared(at(4), NodeId(0), event(A, 1), event(B, 2), Order::After, by);
        assert_eq!(
            oracle.board.evidence(&NO_REVERSAL).unwrap().reason,
            "event 1 of n1 happened before event 2 of n2, but the process orders it after"
        );
    }
    let mut oracle = good();
    oracle.compared(at(4), NodeId(0), event(A, 1), event(B, 1), Order::After, By::Wall);
    assert!(!oracle.violated(), "of concurrent events a wall clock may say what it likes");
    assert!(oracle.board.evidence(&CONCURRENT_SEEN).is_some());
}

#[test]
fn a_verdict_that_is_not_exact_is_rejected() {
    for (first, second, said, wanted) in [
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
        let mut oracle = good();
        oracle.compared(at(4), NodeId(0), first, second, said, By::Vector);
        assert_eq!(oracle.board.evidence(&EXACT_VERDICTS).unwrap().reason, wanted);
    }
    let mut oracle = good();
    oracle.compared(at(4), NodeId(0), event(A, 1), event(B, 2), Order::Before, By::Vector);
    oracle.compared(at(4), NodeId(0), event(A, 1), event(B, 1), Order::Concurrent, By::Vector);
    oracle.compared(at(4), NodeId(0), event(B, 2), event(B, 2), Order::Equal, By::Vector);
    assert!(!oracle.violated());
}

#[test]
fn what_the_oracle_takes_for_the_truth_is_what_happened() {
    // Its truth is a vector of its own; here it is held against the graph.
    use algorithms::clocks::Execution;
    use sim::random::{Domain, Stream};
    let mut stream = Stream::new(5, Domain::Faults, 1);
    let (mut oracle, mut graph, mut events) = (oracle(), Execution::default(), Vec::<EventId>::new());
    let mut counts = [0u64; 4];
    for time_us in 0..120 {
        let process = stream.range(0, 3) as u32;
        counts[process as usize] += 1;
        let source = (!events.is_empty() && stream.happens(500_000)).then(|| stream.range(0, events.len() as u64 - 1));
        let id = event(NodeId(process), counts[process as usize]);
        graph.add(process, source.map(|source| source as u32));
        let kind = source.map_or(EventKind::Local, |source| EventKind::Received(events[source as usize]));
        oracle.happened(at(time_us), &stamp(id.process, id.number, time_us, 0, &[]), kind);
        events.push(id);
    }
    for (first, a) in events.iter().enumerate() {
        for (second, b) in events.iter().enumerate() {
            let order = oracle.known[a].truth.compare(&oracle.known[b].truth);
            assert_eq!(order, graph.order(first as u32, second as u32));
        }
    }
}
