//! Pauses: a paused process handles no events, while its disk and the network keep running.

use sim::{Command, Event, Outcome, Stamped};

use crate::toy::{N1, N2, N3, Note, Op, Run, at, quiet, request, send};

fn pause(at_us: u64) -> Stamped<Op> {
    at(at_us, Command::Pause(N2))
}

fn resume(at_us: u64) -> Stamped<Op> {
    at(at_us, Command::Resume(N2))
}

fn received_by_n2(run: &Run) -> Vec<(u64, u64)> {
    run.received().into_iter().filter(|(_, _, to, _)| *to == N2).map(|(time_us, _, _, n)| (time_us, n)).collect()
}

fn alarm(at_us: u64, name: u32, after_us: u64) -> Stamped<Op> {
    request(at_us, N2, Op::Alarm { name, after_us })
}

#[test]
fn events_due_during_a_pause_run_in_order_on_resume() {
    let mut plan = [
        alarm(0, 1, 1_600),
        pause(10),
        send(1_000, N1, N2, 1),
        send(200, N3, N2, 2),
        send(800, N1, N2, 3),
        resume(5_000),
    ];
    plan.sort_by_key(|stamped| stamped.at_us);

    let run = quiet().run(&plan, 20_000);
    let notes: Vec<_> = run.notes().into_iter().filter(|(_, node, _)| *node == N2).collect();
    let received = |from, n| Note::Received { from, n };
    assert_eq!(
        notes,
        [
            (5_000, N2, received(N3, 2)),
            (5_000, N2, Note::AlarmFired(1)),
            (5_000, N2, received(N1, 3)),
            (5_000, N2, received(N1, 1)),
        ]
    );
}

#[test]
fn events_due_after_the_resume_keep_their_times() {
    // Nothing else is in the queue, so the message reaches the front long before it is due.
    let plan = [send(0, N1, N2, 1), alarm(0, 1, 2_000), pause(10), resume(500)];
    let run = quiet().run(&plan, 20_000);
    assert_eq!(received_by_n2(&run), [(1_000, 1)]);
    assert!(run.notes().contains(&(2_000, N2, Note::AlarmFired(1))));
}

#[test]
fn a_message_in_flight_survives_a_pause_crash_and_restart_of_its_receiver() {
    let plan = [send(0, N1, N2, 1), pause(10), at(400, Command::Crash(N2)), at(600, Command::Restart(N2))];
    assert_eq!(received_by_n2(&quiet().run(&plan, 20_000)), [(1_000, 1)]);
}

#[test]
fn a_crash_while_paused_drops_the_queued_events() {
    let plan = [
        send(0, N1, N2, 1),
        alarm(0, 1, 500),
        pause(10),
        at(4_000, Command::Crash(N2)),
        at(5_000, Command::Restart(N2)),
    ];

    let run = quiet().run(&plan, 20_000);
    assert_eq!(received_by_n2(&run), []);
    assert!(run.notes().is_empty());
    assert!(run.world.is_up(N2) && !run.world.is_paused(N2), "a restart ends the pause");
    assert!(run.world.flights().is_empty());
}

#[test]
fn a_paused_process_sends_nothing_while_its_disk_keeps_syncing() {
    let plan = [
        request(0, N2, Op::SendDurable { to: N1, n: 1 }),
        request(0, N2, Op::Save(1)),
        request(0, N2, Op::SendDurable { to: N1, n: 2 }),
        request(0, N2, Op::Put(3)),
        pause(50),
        resume(5_000),
    ];
    let paused = quiet().run(&plan[..5], 4_000);
    assert_eq!((paused.world.unsynced_writes(N2), paused.world.disk(N2).entries()), (0, &[3][..]));

    let run = quiet().run(&plan, 20_000);
    let from_n2: Vec<_> = run.received().into_iter().filter(|(_, from, _, _)| *from == N2).collect();
    assert_eq!(from_n2, [(1_000, N2, N1, 1), (6_000, N2, N1, 2)]);

    let replied: Vec<u64> = run
        .log
        .iter()
        .filter(|record| record.outcomes.iter().any(|outcome| matches!(outcome, Outcome::Replied { .. })))
        .map(|record| record.time_us)
        .collect();

    assert_eq!(replied, [5_000]);
}

#[test]
fn a_paused_node_takes_no_steps() {
    let plan = [alarm(0, 1, 100), send(0, N1, N2, 1), pause(50)];
    let run = quiet().run(&plan, 50_000);
    let after = run.log.iter().filter(|record| record.time_us > 50);
    assert_eq!(after.filter(|record| record.event.node() == Some(N2)).count(), 0);
    assert_eq!(run.world.time_us(), 50_000);
}

#[test]
fn a_cut_during_a_pause_drops_only_messages_that_have_not_arrived() {
    let cut = |at_us| at(at_us, Command::Cut { from: N1, to: N2, both: true });
    let early = quiet().run(&[send(0, N1, N2, 1), pause(10), cut(500), resume(3_000)], 20_000);
    assert_eq!(received_by_n2(&early), []);

    let late = quiet().run(&[send(0, N1, N2, 1), pause(10), cut(1_500), resume(3_000)], 20_000);
    assert_eq!(received_by_n2(&late), [(3_000, 1)], "the message had already reached the machine");
}

#[test]
fn a_second_pause_or_resume_has_no_effect() {
    let plan = [send(0, N1, N2, 1), pause(10), pause(2_000), resume(3_000), resume(4_000)];
    assert_eq!(received_by_n2(&quiet().run(&plan, 20_000)), [(3_000, 1)]);

    let run = quiet().run(&plan, 20_000);
    assert_eq!(run.log.iter().filter(|record| matches!(record.event, Event::Command(_))).count(), 5);
}
