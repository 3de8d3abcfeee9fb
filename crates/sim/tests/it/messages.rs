//! Commands on a single message: drop, hold, release, duplicate and deliver.

use sim::{Command, Event, LossReason, MessageAct, MessageId, Outcome, Stamped};

use crate::toy::{N1, N2, Op, Run, at, message, quiet, send};

/// Acts on n1's first message to n2.
fn act(at_us: u64, act: MessageAct) -> Stamped<Op> {
    at(at_us, Command::Message { id: message(N1, N2, 1, 0), act })
}

/// Runs the commands, and returns the arrival time and copy number of each copy of n1's first message to n2.
fn arrivals(commands: &[Stamped<Op>]) -> Vec<(u64, u32)> {
    arrivals_in(&run(commands))
}

/// Runs the commands after n1 has sent a message to n2 at time 0.
fn run(commands: &[Stamped<Op>]) -> Run {
    let mut plan = vec![send(0, N1, N2, 1)];
    plan.extend_from_slice(commands);
    quiet().run(&plan, 50_000)
}

fn arrivals_in(run: &Run) -> Vec<(u64, u32)> {
    let arrived = run.log.iter().filter_map(|record| match record.event {
        Event::Deliver { id: MessageId { from: N1, to: N2, number: 1, copy }, .. } => Some((record.time_us, copy)),
        _ => None,
    });
    arrived.collect()
}

#[test]
fn a_dropped_message_is_lost() {
    let run = run(&[act(500, MessageAct::Drop)]);
    assert_eq!(arrivals_in(&run), []);

    let dropped = |outcome: &Outcome<_>| matches!(outcome, Outcome::Lost { why: LossReason::Dropped, .. });
    assert!(run.log.iter().any(|record| record.outcomes.iter().any(dropped)));
    assert_eq!(arrivals(&[act(1_001, MessageAct::Drop)]), [(1_000, 0)], "a drop after the arrival has no effect");
}

#[test]
fn a_held_message_waits_until_it_is_released() {
    assert_eq!(arrivals(&[act(300, MessageAct::Hold)]), []);
    assert_eq!(arrivals(&[act(300, MessageAct::Hold), act(2_000, MessageAct::Release)]), [(2_700, 0)]);
    assert_eq!(arrivals(&[act(300, MessageAct::Release)]), [(1_000, 0)]);
}

#[test]
fn a_message_held_individually_and_by_its_link_needs_both_releases() {
    let hold = |at_us| act(at_us, MessageAct::Hold);
    let release = |at_us| act(at_us, MessageAct::Release);
    let hold_link = |at_us| at(at_us, Command::Hold { from: N1, to: N2, both: true });
    let release_link = |at_us| at(at_us, Command::Release { from: N1, to: N2, both: true });

    assert_eq!(arrivals(&[hold(300), hold_link(400), release_link(1_000)]), []);
    assert_eq!(arrivals(&[hold(300), hold_link(400), release_link(1_000), release(2_000)]), [(2_700, 0)]);
    assert_eq!(arrivals(&[hold(300), hold_link(400), release(1_000), release_link(2_000)]), [(2_700, 0)]);
}

#[test]
fn a_deliver_command_makes_a_message_arrive_immediately_and_only_once() {
    assert_eq!(arrivals(&[act(300, MessageAct::Deliver)]), [(300, 0)]);
    assert_eq!(arrivals(&[act(300, MessageAct::Hold), act(900, MessageAct::Deliver)]), [(900, 0)]);

    let held = at(100, Command::Hold { from: N1, to: N2, both: true });
    assert_eq!(arrivals(&[held, act(400, MessageAct::Deliver)]), [(400, 0)], "the command overrides a held link");
}

#[test]
fn a_duplicate_command_sends_an_independent_copy_with_its_own_id() {
    assert_eq!(arrivals(&[act(300, MessageAct::Duplicate)]), [(1_000, 0), (1_300, 2)]);

    let twice = arrivals(&[act(300, MessageAct::Duplicate), act(400, MessageAct::Duplicate)]);
    assert_eq!(twice, [(1_000, 0), (1_300, 2), (1_400, 3)]);

    let drop_copy = at(500, Command::Message { id: message(N1, N2, 1, 2), act: MessageAct::Drop });
    assert_eq!(arrivals(&[act(300, MessageAct::Duplicate), drop_copy]), [(1_000, 0)]);
}

#[test]
fn the_network_makes_copy_1_and_commands_make_later_copies() {
    let mut setup = quiet();
    setup.cluster.link.duplicate_ppm = 1_000_000;
    let copy = |at_us, copy| at(at_us, Command::Message { id: message(N1, N2, 1, copy), act: MessageAct::Duplicate });
    // Duplicating a copy yields the next copy number of the original message.
    let run = setup.run(&[send(0, N1, N2, 1), copy(100, 0), copy(200, 1), copy(300, 2)], 5_000);
    assert_eq!(arrivals_in(&run), [(1_000, 1), (1_000, 0), (1_100, 2), (1_200, 3), (1_300, 4)]);
}

#[test]
fn a_command_on_a_message_that_is_not_in_flight_is_recorded_as_missed() {
    for action in [MessageAct::Drop, MessageAct::Hold, MessageAct::Release, MessageAct::Duplicate, MessageAct::Deliver]
    {
        // A message that has already arrived, one that was never sent, and a copy that does not exist.
        for (number, copy) in [(1, 0), (9, 0), (1, 1)] {
            let id = message(N1, N2, number, copy);
            let run = run(&[at(1_500, Command::Message { id, act: action })]);
            let record = run.log.iter().find(|record| record.time_us == 1_500).unwrap();
            assert!(matches!(record.outcomes[..], [Outcome::Missed(missed)] if missed == id), "{action:?}");
        }

        let run = run(&[act(500, action)]);
        assert!(
            !run.log.iter().any(|record| record.outcomes.iter().any(|outcome| matches!(outcome, Outcome::Missed(_))))
        );
    }
}

#[test]
fn a_duplicate_is_not_sent_over_a_cut_link() {
    // The message survives the cut, because it has already reached the paused node. A copy would have to cross the
    // link.
    let plan = [
        at(0, Command::Pause(N2)),
        at(2_000, Command::Cut { from: N1, to: N2, both: true }),
        act(3_000, MessageAct::Duplicate),
        at(9_000, Command::Resume(N2)),
    ];

    assert_eq!(arrivals(&plan), [(9_000, 0)]);
}

#[test]
fn flights_lists_the_messages_in_flight_by_id() {
    let world = quiet().run(&[send(0, N1, N2, 1), send(100, N1, N2, 2), send(100, N2, N1, 3)], 600).world;
    let ids: Vec<_> = world.flights().iter().map(|flight| flight.id).collect();
    assert_eq!(ids, [message(N1, N2, 1, 0), message(N1, N2, 2, 0), message(N2, N1, 1, 0)]);

    let first = world.flights()[0];
    assert_eq!((first.sent_us, first.latency_us, first.due_us, first.held()), (0, 1_000, 1_000, false));
    assert_eq!(first.progress_ppm(600), 600_000);
}
