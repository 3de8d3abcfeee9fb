//! The order of commands and events within one instant, and commands that have no effect.

use sim::{Command, Event, MessageAct, NodeId, Outcome, Record, Stamped};

use crate::toy::{N1, N2, N3, Note, Op, Toy, at, message, quiet, request, send};

/// Describes the steps at 1,000 µs, when three messages from n1 arrive in the order in which they were sent.
fn steps_at_1ms(commands: &[Stamped<Op>]) -> Vec<String> {
    let mut plan = vec![send(0, N1, N2, 1), send(0, N1, N3, 2), send(0, N1, N2, 3)];
    plan.extend_from_slice(commands);
    let run = quiet().run(&plan, 1_000);
    run.log.iter().filter(|record| record.time_us == 1_000).map(label).collect()
}

/// Labels a step. Messages to n2 are numbered from 1, and messages to n3 from 11.
fn label(record: &Record<Toy>) -> String {
    match &record.event {
        Event::Deliver { id, .. } => format!("message {}", id.number + u64::from(id.to == N3) * 10),
        Event::Command(Command::Request { op: Op::Save(n), .. }) => format!("command {n}"),
        Event::Synced(_) => "synced".into(),
        other => format!("{other:?}"),
    }
}

/// A command at 1,000 µs that waits for `after` events, and is labeled with `n`.
fn command(after: u32, n: u64) -> Stamped<Op> {
    Stamped { at_us: 1_000, after, command: Command::Request { node: N1, op: Op::Save(n) } }
}

#[test]
fn a_command_applies_before_the_events_of_its_instant() {
    assert_eq!(steps_at_1ms(&[command(0, 7)]), ["command 7", "message 1", "message 11", "message 2"]);
}

#[test]
fn a_command_with_after_k_waits_for_k_events() {
    assert_eq!(steps_at_1ms(&[command(1, 7)]), ["message 1", "command 7", "message 11", "message 2"]);
    assert_eq!(steps_at_1ms(&[command(3, 7)]), ["message 1", "message 11", "message 2", "command 7"]);
}

#[test]
fn a_command_waits_for_all_events_if_after_exceeds_their_number() {
    assert_eq!(steps_at_1ms(&[command(9, 7)]), ["message 1", "message 11", "message 2", "command 7"]);
    assert_eq!(steps_at_1ms(&[command(u32::MAX, 7)]).last().unwrap(), "command 7");
}

#[test]
fn simultaneous_commands_apply_in_list_order() {
    let both = steps_at_1ms(&[command(0, 8), command(0, 7)]);
    assert_eq!(both, ["command 8", "command 7", "message 1", "message 11", "message 2"]);

    // List order takes precedence: the second command waits for the first, regardless of its `after`.
    let waits = steps_at_1ms(&[command(2, 8), command(0, 7)]);
    assert_eq!(waits, ["message 1", "message 11", "command 8", "command 7", "message 2"]);
}

#[test]
fn commands_do_not_count_as_events() {
    let counted = steps_at_1ms(&[command(0, 6), command(0, 7), command(1, 8)]);
    assert_eq!(counted, ["command 6", "command 7", "message 1", "command 8", "message 11", "message 2"]);
}

#[test]
fn initial_boots_do_not_count_as_events() {
    let run =
        quiet().run(&[Stamped { at_us: 0, after: 2, command: Command::Crash(N1) }, at(0, Command::Crash(N2))], 10);
    let crashed: Vec<NodeId> = run.log.iter().skip(3).filter_map(|record| record.event.node()).collect();
    assert_eq!(crashed, [N1, N2], "nothing else happens at time 0, so both apply");
}

#[test]
fn a_command_beyond_the_horizon_does_not_apply() {
    let run = quiet().run(&[send(0, N1, N2, 1), at(1_001, Command::Crash(N2))], 1_000);
    assert!(run.world.is_up(N2));
    assert_eq!(run.world.time_us(), 1_000);
    assert_eq!(run.received(), [(1_000, N1, N2, 1)], "an event at the horizon runs");
}

#[test]
fn redundant_commands_are_no_ops_and_would_change_reports_it() {
    let world = quiet().run(&[at(1, Command::Crash(N1))], 10).world;
    for command in [
        Command::Crash(N1),
        Command::Pause(N1),
        Command::Resume(N1),
        Command::Restart(N2),
        Command::Resume(N2),
        Command::Heal { from: N1, to: N2, both: true },
        Command::Release { from: N1, to: N2, both: true },
        Command::HealAll,
        Command::Message { id: message(N1, N2, 1, 0), act: MessageAct::Drop },
    ] {
        assert!(!world.would_change(&command), "{command:?}");

        let run = quiet().run(&[at(1, Command::Crash(N1)), at(5, command.clone())], 10);
        let outcomes = &run.log.last().unwrap().outcomes;
        assert!(matches!(outcomes[..], [] | [Outcome::Missed(_)]), "{command:?}");
        assert_eq!(run.world.is_up(N2), world.is_up(N2));
    }

    for command in [
        Command::Crash(N2),
        Command::Restart(N1),
        Command::Pause(N2),
        Command::Cut { from: N1, to: N2, both: false },
        Command::Hold { from: N1, to: N2, both: false },
    ] {
        assert!(world.would_change(&command), "{command:?}");
    }
}

#[test]
fn simultaneous_requests_get_distinct_ids() {
    let run = quiet().run(&[request(5, N1, Op::Put(1)), request(5, N1, Op::Put(2)), request(5, N2, Op::Put(3))], 1_000);
    let mut replies: Vec<_> = run
        .log
        .iter()
        .flat_map(|record| &record.outcomes)
        .filter_map(|outcome| match outcome {
            Outcome::Replied { id, ret } => Some((id.at_us, id.node, id.ordinal, *ret)),
            _ => None,
        })
        .collect();
    replies.sort_unstable();
    assert_eq!(replies, [(5, N1, 0, 1), (5, N1, 1, 2), (5, N2, 0, 3)]);

    let last_ordinal = |node| run.world.last_request(node).map(|id| id.ordinal);
    assert_eq!([N1, N2, N3, NodeId(99)].map(last_ordinal), [Some(1), Some(0), None, None]);
}

#[test]
fn a_request_to_a_crashed_or_paused_node_is_refused() {
    for command in [Command::Crash(N1), Command::Pause(N1)] {
        let run = quiet().run(&[at(1, command), request(5, N1, Op::Clock)], 10);
        assert!(matches!(run.log.last().unwrap().outcomes[..], [Outcome::Refused(_)]));
        assert!(!run.notes().iter().any(|(_, _, note)| matches!(note, Note::Clock { .. })));
    }
}
