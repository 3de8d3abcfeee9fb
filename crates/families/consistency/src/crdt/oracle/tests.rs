//! The oracle's bookkeeping of additions and writes.

use check::testing::at;

use super::*;

const A: NodeId = NodeId(0);
const B: NodeId = NodeId(1);

fn oracle() -> CrdtOracle {
    CrdtOracle::new(Names::servers(2))
}

fn reason<'a>(oracle: &'a CrdtOracle, property: &Property) -> &'a str {
    &oracle.board.evidence(property).expect("it is violated").reason
}

#[test]
fn a_counter_that_drops_an_addition_is_rejected() {
    let seen = |a, b| VectorClock::of([(A, a), (B, b)]);
    let mut oracle = oracle();
    oracle.added(A, 1, 5);
    // Lost in a crash; another update has its number.
    oracle.added(A, 2, 7);
    oracle.added(A, 2, 0);
    oracle.added(A, 3, 1);
    oracle.added(B, 4, -2);
    for (a, b, count) in [(0, 3, 0), (2, 3, 5), (3, 4, 4), (9, 9, 4)] {
        oracle.check_counter(at(1_000), A, &seen(a, b), count);
    }
    assert!(!oracle.violated());
    oracle.check_counter(at(2_000), B, &seen(3, 4), 6);
    assert_eq!(reason(&oracle, &NO_LOST_UPDATE), "n2 shows 6, but the additions it received total 4");
}

#[test]
fn a_write_is_lost_only_to_one_whose_author_had_not_seen_it() {
    let mut oracle = oracle();
    let mut write = |time_us, node, seen: &[(NodeId, u64)]| {
        let seen = VectorClock::of(seen.iter().copied());
        let dot = Dot { node, number: seen.get(node) };
        let stamp = Stamp { time_us, node };
        oracle.writes.insert(stamp, Write { dot, seen, value: String::new(), lost: false });
        stamp
    };
    let first = write(1, A, &[(A, 1)]);
    let knows = write(2, A, &[(A, 2)]);
    let does_not = write(3, B, &[(A, 1), (B, 1)]);
    oracle.replaced(first, knows);
    oracle.replaced(first, does_not);
    assert_eq!(oracle.metrics().lost_updates, 0);
    oracle.replaced(knows, does_not);
    oracle.replaced(knows, does_not);
    assert_eq!(oracle.metrics().lost_updates, 1, "once, wherever it is noticed");
}
