//! Tests of the logical clocks lab: mutants for its checks, and the timestamps in its diagram.

use algorithms::clocks::LamportClock;
use testkit::{Scenario, notes_mut};

use super::*;
use crate::clocks::{EventKind, Note};
use crate::stamp::Stamp;

const N1: NodeId = NodeId(0);
const N3: NodeId = NodeId(2);

/// Returns the violations when n1 asks n2, and n2's receive event is altered on its way to the oracle.
fn violations_with_receive(alter: fn(&mut Stamp, &mut EventKind)) -> Vec<&'static str> {
    let scenario = Scenario::<ClocksLab>::new(&ENTRY)
        .set("nodes=2 skew-ms=0 act-every-ms=0 latency-ms=10")
        .at_ms(1, cmd::request("n1", Op::Send(N2)));
    let mutant = scenario.mutant_until_ms(15, move |record, _| {
        for note in notes_mut(record) {
            if let Note::Happened { stamp, kind: kind @ EventKind::Received(_) } = note {
                alter(stamp, kind);
            }
        }
    });
    mutant.violated()
}

#[test]
fn violates_hybrid_bounds_if_a_receive_ignores_its_wall_clock() {
    let _proof = testkit::must_violate("hybrid-bounds");
    assert_eq!(violations_with_receive(|_, _| {}), [""; 0]);
    assert_eq!(violations_with_receive(|stamp, _| stamp.hybrid.wall_us -= 1), ["hybrid-bounds"]);
}

#[test]
fn violates_clock_condition_even_if_a_receive_is_reported_as_local() {
    let _proof = testkit::must_violate("clock-condition");
    let unmerged = |stamp: &mut Stamp, kind: &mut EventKind| {
        stamp.lamport = LamportClock(1);
        *kind = EventKind::Local;
    };
    assert_eq!(violations_with_receive(unmerged), ["clock-condition"]);
}

fn quiet() -> Scenario<ClocksLab> {
    Scenario::new(&ENTRY).set("skew-ms=0 act-every-ms=0 latency-ms=10")
}

/// Returns the left edge of each vector timestamp in the exported diagram.
fn exported_timestamps(session: &session::Session) -> sim::Map<String, f64> {
    let sheet = session::diagram_sheet::whole_run(session, session.time_us() as f64, None);
    let mut timestamps = sim::Map::new();
    // The lists below the diagram repeat some timestamps, so only the first occurrence counts.
    for (text, rect) in sheet.texts().filter(|(text, _)| text.starts_with('[')) {
        timestamps.entry(text.replace('\u{a0}', "")).or_insert(rect.x);
    }
    timestamps
}

#[test]
fn an_export_shows_the_timestamp_of_every_event() {
    let mut scenario = quiet();
    for (round, (from, to)) in (0..).zip([(N2, N1), (N1, N3), (N3, N2), (N2, N1), (N3, N1), (N1, N2)]) {
        scenario = scenario
            .at_ms(200 * round + 100, cmd::request(from, Op::Say(to, "a".into())))
            .at_ms(200 * round + 200, cmd::request(to, Op::Local));
    }

    assert_eq!(exported_timestamps(&scenario.session_at_ms(1_400)).len(), 18);
}

#[test]
fn events_at_one_instant_are_drawn_apart_with_their_own_timestamps() {
    let scenario = quiet().commands((0..3).map(|_| cmd::request(N1, Op::Local).at_us(50_000)));

    let timestamps = exported_timestamps(&scenario.session_at_ms(100));
    let left_edges = ["[1 0 0]", "[2 0 0]", "[3 0 0]"].map(|text| timestamps[text]);
    assert!(left_edges.is_sorted_by(|left, right| left + 16.0 < *right), "{left_edges:?}");
}

#[test]
fn a_wall_clock_keeps_running_below_zero() {
    for (at_ms, wall_us) in [(1_000, -4_000_000), (2_000, -3_000_000)] {
        let scenario = quiet().at_ms(1, cmd::clock(N1, -5_000_000, 0)).at_ms(at_ms, cmd::request(N1, Op::Local));
        assert_eq!(scenario.run_until_ms(3_000).detail("n1")["wall_us"], wall_us);
        let diagram = scenario.session_at_ms(3_000).displayed_space_time();
        assert_eq!(diagram.events.last().unwrap().stamp.wall_us, Some(wall_us));
    }
}

#[test]
fn a_receive_and_its_answer_have_their_own_dots_and_timestamps() {
    let question = cmd::request("n1", Op::Send(N2));
    let scenario = Scenario::<ClocksLab>::new(&ENTRY).set("act-every-ms=0").at_ms(10, question);

    let diagram = scenario.session_at_ms(300).displayed_space_time();
    let ends: Vec<u32> =
        diagram.messages.iter().flat_map(|message| [message.from.unwrap(), message.to.unwrap()]).collect();
    let lamport: Vec<_> = ends.iter().filter_map(|&event| diagram.events[event as usize].stamp.lamport).collect();
    assert_eq!(lamport, [1, 2, 3, 4]);
    for event in ends {
        assert_eq!(diagram.find(diagram.dot(event).unwrap()), Some(event));
    }
}
