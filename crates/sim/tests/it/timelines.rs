//! Seeking, branching and undo are exact: every position matches a reference run that was executed from start to end.

use std::cell::Cell;
use std::rc::Rc;

use proptest::prelude::*;
use sim::hash::StableHasher;
use sim::{BranchId, Command, Event, NodeId, Observer, Record, Stamped, Timeline, World};

use crate::plans::{SPAN_US, command, plan, proptest_cases};
use crate::toy::{Log, N1, N2, Op, Run, Setup, Toy, at, busy, quiet, send};

/// Long enough for several keyframes.
const END_US: u64 = 4 * SPAN_US;

type ToyTimeline = Timeline<Toy, Log>;

fn open(setup: &Setup, commands: &[Stamped<Op>]) -> ToyTimeline {
    Timeline::new(setup.seed, setup.config(), setup.cluster.clone(), Log::default(), commands.to_vec())
}

/// Checks that a timeline's current state, records and observer match the reference run.
fn assert_matches_reference(timeline: &ToyTimeline, reference: &Run) {
    let step = timeline.world().step_count();
    assert_eq!(timeline.world().state_hash(), reference.digest(step), "digest after step {step}");

    let trace: Vec<u64> = (1..=step)
        .map(|step| StableHasher::of(&*timeline.record(step).expect("every past step has a record")))
        .collect();
    assert_eq!(trace, reference.trace(step), "records up to step {step}");

    // The observer has seen exactly the same steps.
    let observed: Vec<u64> = timeline.observer().0.iter().map(StableHasher::of).collect();
    assert_eq!(observed, trace);
}

/// A way to move along a timeline.
#[derive(Clone, Debug)]
enum Move {
    Seek(u64),
    SeekStep(u64),
    Step(u8),
    RunUntil(u64),
    /// Sets a bookmark, plays on for this long, and seeks back.
    LookAhead(u64),
}

fn movement() -> impl Strategy<Value = Move> {
    prop_oneof![
        3 => (0..END_US).prop_map(Move::Seek),
        2 => (0u64..1_000).prop_map(Move::SeekStep),
        2 => (1u8..20).prop_map(Move::Step),
        1 => (0..END_US).prop_map(Move::RunUntil),
        1 => (0..END_US).prop_map(Move::LookAhead),
    ]
}

fn perform(timeline: &mut ToyTimeline, movement: &Move) {
    match *movement {
        Move::Seek(time_us) => timeline.seek(time_us),
        Move::SeekStep(step) => timeline.seek_step(step),
        Move::Step(count) => {
            for _ in 0..count {
                timeline.step_until(END_US);
            }
        }
        Move::RunUntil(time_us) => timeline.run_until(time_us),
        Move::LookAhead(length_us) => {
            let start_us = timeline.world().time_us();
            timeline.bookmark();
            timeline.run_until(END_US.min(start_us + length_us));
            timeline.seek(start_us);
        }
    }
}

proptest! {
    #![proptest_config(proptest_cases(60))]

    #[test]
    fn seeking_and_stepping_in_any_order_is_exact(seed: u64, plan in plan(), moves in proptest::collection::vec(movement(), 1..12)) {
        let reference = busy(seed).run(&plan, END_US);
        let mut timeline = open(&busy(seed), &plan);

        for movement in moves {
            let movement = match movement {
                Move::SeekStep(step) => Move::SeekStep(step.min(reference.log.len() as u64)),
                movement => movement,
            };
            perform(&mut timeline, &movement);
            assert_matches_reference(&timeline, &reference);

            let time_us = timeline.world().time_us();
            let step = timeline.world().step_count();
            let steps_until = |time_us| reference.log.iter().filter(|record| record.time_us <= time_us).count() as u64;
            match movement {
                Move::Seek(target_us) => {
                    prop_assert_eq!(time_us, target_us);
                    prop_assert_eq!(step, steps_until(target_us));
                }
                Move::SeekStep(target) => {
                    prop_assert_eq!(step, target.max(3));
                    prop_assert_eq!(time_us, reference.log[step as usize - 1].time_us);
                }
                Move::Step(_) => {}
                Move::LookAhead(_) => prop_assert_eq!(step, steps_until(time_us)),
                Move::RunUntil(target_us) => prop_assert!(time_us >= target_us),
            }
        }
    }
}

#[derive(Clone, Debug)]
enum Edit {
    Move(Move),
    Apply(Command<Op>),
    Undo,
    Switch(prop::sample::Index),
}

fn edit() -> impl Strategy<Value = Edit> {
    prop_oneof![
        5 => movement().prop_map(Edit::Move),
        3 => command().prop_map(Edit::Apply),
        2 => Just(Edit::Undo),
        2 => any::<prop::sample::Index>().prop_map(Edit::Switch),
    ]
}

/// Models the removal of orphaned commands: undoing an `AddNode` also drops the scheduled commands for that node.
fn drop_orphans(commands: &mut Vec<Stamped<Op>>, from: usize, undone: &Command<Op>) {
    let Command::AddNode(node) = *undone else { return };
    let adds = |stamped: &Stamped<Op>| stamped.command == Command::AddNode(node);
    if node.0 < 3 || commands[..from].iter().any(adds) {
        return;
    }

    let until = commands[from..].iter().position(adds).map_or(commands.len(), |offset| from + offset);
    let mut planned = commands.split_off(from);
    let rest = planned.split_off(until - from);
    for mut stamped in planned {
        // A command's debug output contains every node that it refers to.
        let mentions_node = format!("{:?}", stamped.command).contains(&format!("{node:?}"));
        if let Command::Partition(groups) = &mut stamped.command {
            for group in groups {
                group.retain(|member| *member != node);
            }
        } else if mentions_node
            && !matches!(&stamped.command, Command::Request { node: receiver, .. } if *receiver != node)
        {
            continue;
        }
        commands.push(stamped);
    }
    commands.extend(rest);
}

proptest! {
    #![proptest_config(proptest_cases(120))]

    /// After any sequence of edits, the current position matches a reference run of the branch's commands, and the
    /// other branches are unchanged.
    #[test]
    fn branches_and_undo_are_exact(seed: u64, plan in plan(), edits in proptest::collection::vec(edit(), 1..16)) {
        let setup = busy(seed);
        let mut timeline = open(&setup, &plan);
        let mut commands_by_branch = vec![plan];

        for edit in &edits {
            let before = timeline.commands().to_vec();
            let applied = timeline.applied();
            let branch_before = timeline.branch();
            let now_us = timeline.world().time_us();

            match edit {
                Edit::Move(movement) => perform(&mut timeline, movement),
                Edit::Apply(command) => {
                    timeline.apply(command.clone());
                    prop_assert_eq!(timeline.world().time_us(), now_us);
                    prop_assert_eq!(timeline.applied(), applied + 1);
                    prop_assert_eq!(&timeline.commands()[..applied], &before[..applied], "the past has changed");
                    prop_assert_eq!(&timeline.commands()[applied].command, command);
                    if timeline.branch() == branch_before {
                        prop_assert_eq!(&timeline.commands()[applied + 1..], &before[applied..], "a scheduled command was dropped");
                    }
                }
                Edit::Undo => {
                    let mut expected = before.clone();
                    prop_assert_eq!(timeline.undo(), applied > 0);
                    if applied > 0 {
                        let undone = expected.remove(applied - 1);
                        drop_orphans(&mut expected, applied - 1, &undone.command);
                    }
                    prop_assert_eq!(timeline.commands(), &expected[..]);
                    prop_assert_eq!(timeline.world().time_us(), now_us);
                }
                Edit::Switch(index) => {
                    let branch = BranchId(index.index(commands_by_branch.len()) as u32);
                    timeline.switch(branch);
                    prop_assert_eq!(timeline.branch(), branch);
                    prop_assert_eq!(timeline.commands(), &commands_by_branch[branch.0 as usize][..], "an inactive branch has changed");
                    prop_assert_eq!(timeline.world().time_us(), now_us);
                }
            }

            let branch = timeline.branch().0 as usize;
            commands_by_branch.resize(timeline.branches().count(), Vec::new());
            commands_by_branch[branch] = timeline.commands().to_vec();
            assert_matches_reference(&timeline, &setup.run(timeline.commands(), END_US.max(timeline.world().time_us())));
        }
    }
}

#[test]
fn a_command_in_the_past_starts_a_branch_and_keeps_the_old_one() {
    let setup = busy(3);
    let mut timeline = open(&setup, &[]);
    timeline.run_until(40_000);
    let old = timeline.world().state_hash();
    timeline.seek(20_000);
    assert_eq!(timeline.explored_us(), 40_000, "seeking backward keeps the explored range");

    let shared = timeline.world().step_count();
    timeline.apply(Command::Crash(N1));
    assert_eq!(
        timeline.branches().collect::<Vec<_>>(),
        [(BranchId(0), None, 0), (BranchId(1), Some(BranchId(0)), 20_000)]
    );

    timeline.run_until(40_000);
    assert_ne!(timeline.world().state_hash(), old);
    assert_matches_reference(&timeline, &setup.run(&[at(20_000, Command::Crash(N1))], 40_000));

    let record = timeline.record(shared).unwrap().clone();
    timeline.switch(BranchId(0));
    assert_eq!((timeline.world().time_us(), timeline.world().state_hash()), (40_000, old));
    assert_eq!(
        StableHasher::of(&*record),
        StableHasher::of(&*timeline.record(shared).unwrap()),
        "branches share their past"
    );
    assert_matches_reference(&timeline, &setup.run(&[], 40_000));
}

#[test]
fn a_command_at_the_last_simulated_step_does_not_branch() {
    let mut timeline = open(&busy(3), &[]);
    timeline.run_until(20_000);
    timeline.apply(Command::Crash(N1));
    timeline.apply(Command::Crash(N2));
    assert_eq!(timeline.branches().count(), 1);

    timeline.step();
    timeline.apply(Command::Restart(N1));
    assert_eq!(timeline.branches().count(), 1);

    timeline.seek_step(timeline.world().step_count() - 1);
    timeline.apply(Command::Restart(N2));
    assert_eq!(timeline.branches().count(), 2, "a command one step back starts a branch");
}

#[test]
fn a_command_within_simulated_idle_time_starts_a_branch() {
    let mut timeline = open(&quiet(), &[]);
    timeline.run_until(90_000);
    timeline.seek(50_000);
    timeline.apply(Command::Crash(N1));
    assert_eq!(timeline.branches().count(), 2, "the idle time until 90,000 µs was already simulated");

    timeline.switch(BranchId(0));
    timeline.seek(90_000);
    timeline.apply(Command::Crash(N1));
    assert_eq!((timeline.branches().count(), timeline.branch()), (2, BranchId(0)));
}

#[test]
fn scheduled_commands_survive_new_commands_and_forks() {
    let setup = busy(4);
    let plan = [at(10_000, Command::Crash(N1)), at(30_000, Command::Restart(N1)), at(50_000, Command::Crash(N2))];
    let mut timeline = open(&setup, &plan);

    timeline.run_until(20_000);
    timeline.apply(Command::Pause(N2));
    let times = |timeline: &ToyTimeline| timeline.commands().iter().map(|stamped| stamped.at_us).collect::<Vec<_>>();
    assert_eq!(times(&timeline), [10_000, 20_000, 30_000, 50_000]);

    // A new branch keeps the commands that are still scheduled. Later commands that were already applied stay on the
    // old branch only.
    timeline.run_until(40_000);
    timeline.seek(25_000);
    timeline.apply(Command::Resume(N2));
    assert_eq!(times(&timeline), [10_000, 20_000, 25_000, 50_000]);

    timeline.run_until(60_000);
    assert!(!timeline.world().is_up(N1) && !timeline.world().is_up(N2));
    assert_matches_reference(&timeline, &setup.run(timeline.commands(), 60_000));
}

#[test]
fn a_fork_keeps_an_unapplied_command_at_the_last_simulated_instant() {
    // One message arrives at 1,000 µs. The crash is scheduled after it, and has never been applied.
    let setup = quiet();
    let plan = [send(0, N1, N2, 1), Stamped { at_us: 1_000, after: 1, command: Command::Crash(N2) }];
    let mut timeline = open(&setup, &plan);
    timeline.seek_step(5);
    assert_eq!((timeline.world().time_us(), timeline.applied()), (1_000, 1));

    timeline.seek_step(4);
    timeline.apply(Command::Pause(N1));
    assert_eq!(timeline.branches().count(), 2);
    assert_eq!(timeline.commands().len(), 3);

    timeline.run_until(2_000);
    assert!(!timeline.world().is_up(N2));
}

#[test]
fn undo_can_remove_a_command_from_before_the_fork() {
    let setup = busy(5);
    let mut timeline = open(&setup, &[]);
    timeline.run_until(10_000);
    timeline.apply(Command::Crash(N1));
    timeline.run_until(40_000);
    timeline.seek(20_000);
    timeline.apply(Command::Crash(N2));
    timeline.run_until(30_000);

    assert!(timeline.undo());
    assert_matches_reference(&timeline, &setup.run(&[at(10_000, Command::Crash(N1))], 30_000));
    assert!(timeline.undo());
    assert_matches_reference(&timeline, &setup.run(&[], 30_000));
    assert!(!timeline.undo(), "no command is left to undo");

    let forked_us = timeline.branches().nth(1).unwrap().2;
    assert_eq!(forked_us, 10_000, "the branches diverge at the undone command");

    timeline.switch(BranchId(0));
    assert_matches_reference(&timeline, &setup.run(&[at(10_000, Command::Crash(N1))], 30_000));
}

#[test]
fn undo_in_a_parent_does_not_change_its_child_branches() {
    let setup = busy(6);
    let mut timeline = open(&setup, &[]);
    timeline.run_until(10_000);
    timeline.apply(Command::Crash(N1));
    timeline.run_until(40_000);
    timeline.seek(20_000);
    timeline.apply(Command::Crash(N2));
    timeline.seek(15_000);
    timeline.apply(Command::Pause(N2));
    timeline.switch(BranchId(0));

    assert!(timeline.undo());
    assert_matches_reference(&timeline, &setup.run(&[], 15_000));

    for branch in [1, 2] {
        timeline.switch(BranchId(branch));
        timeline.run_until(30_000);
        let commands = timeline.commands().to_vec();
        assert_eq!(commands[0], at(10_000, Command::Crash(N1)));
        assert_matches_reference(&timeline, &setup.run(&commands, 30_000));
    }
}

#[test]
fn a_long_run_limits_its_keyframes_and_still_seeks_exactly() {
    let setup = busy(8);
    let mut timeline = open(&setup, &[]);
    timeline.seek_step(40_000);
    assert!((16..=32).contains(&timeline.keyframe_count()));

    let digest = timeline.world().state_hash();
    let mut driver = setup.driver();

    for step in 4..=40_000u64 {
        driver.step(&[], u64::MAX);
        if step % 3_989 == 0 || step == 40_000 {
            timeline.seek_step(step);
            assert_eq!(timeline.world().state_hash(), driver.world.state_hash(), "step {step}");
        }
    }

    assert_eq!(timeline.world().state_hash(), digest);
}

#[test]
fn seeking_to_a_step_excludes_later_idle_time_and_stops_at_the_last_step() {
    let mut timeline = open(&quiet(), &[send(0, N1, N2, 1)]);
    timeline.run_until(90_000);
    let last = timeline.world().step_count();
    timeline.seek_step(last);
    assert_eq!(timeline.world().time_us(), 2_000, "idle time after the step is excluded");

    timeline.seek_step(last + 10);
    assert_eq!(timeline.world().step_count(), last, "the seek stops at the last step");
}

#[test]
fn records_can_be_read_in_any_order() {
    let setup = busy(8);
    let reference = setup.run(&[at(90_000, Command::Crash(N1)), at(95_000, Command::Restart(N1))], 1_000_000);
    let mut timeline = open(&setup, &[at(90_000, Command::Crash(N1)), at(95_000, Command::Restart(N1))]);
    timeline.run_until(1_000_000);
    let last = timeline.world().step_count();
    assert!(last > 10_000 && timeline.record(last + 1).is_none() && timeline.record(0).is_none());

    let forward = 1..=last;
    let backward = (1..=last).rev();
    let scattered = (0..200).map(|n| 1 + n * 7_919 % last);

    for step in backward.chain(scattered).chain(forward) {
        let record = timeline.record(step).expect("the step has been simulated");
        assert_eq!(record.step, step);
        assert_eq!(StableHasher::of(&*record), StableHasher::of(&reference.log[step as usize - 1]), "step {step}");
    }

    // Any simulated step can be read from any position, without moving the timeline.
    timeline.seek(50_000);
    let digest = timeline.world().state_hash();
    assert_eq!(timeline.record(last).unwrap().step, last);
    assert_eq!((timeline.world().state_hash(), timeline.world().time_us()), (digest, 50_000));

    // A new branch shares the records before the fork, and has its own after it.
    let shared = timeline.world().step_count();
    timeline.apply(Command::Crash(N2));
    assert!(timeline.record(shared + 2).is_none(), "the step has not been simulated on this branch");
    assert!(matches!(timeline.record(shared + 1).unwrap().event, Event::Command(Command::Crash(N2))));
    assert_eq!(
        StableHasher::of(&*timeline.record(shared).unwrap()),
        StableHasher::of(&reference.log[shared as usize - 1])
    );

    timeline.run_until(60_000);
    assert!(timeline.undo());
    assert_eq!(
        StableHasher::of(&*timeline.record(shared + 1).unwrap()),
        StableHasher::of(&reference.log[shared as usize])
    );
}

/// Counts the steps that are actually executed. All clones share one counter.
#[derive(Clone, Default)]
struct StepCounter(Rc<Cell<u64>>);

impl Observer<Toy> for StepCounter {
    fn observe(&mut self, _: &Record<Toy>, _: &World<Toy>) {
        self.0.set(self.0.get() + 1);
    }
}

#[test]
fn a_seek_replays_at_most_one_keyframe_interval() {
    let setup = busy(8);
    let counter = StepCounter::default();
    let mut timeline = Timeline::new(setup.seed, setup.config(), setup.cluster.clone(), counter.clone(), vec![]);
    timeline.run_until(3_000_000);
    let steps = timeline.world().step_count();
    let spacing = (steps / 16).clamp(256, 4_096);

    for n in 0..300u64 {
        let before = counter.0.get();
        // Seek in both directions, over short and long distances.
        timeline.seek(n * 1_999_993 % 3_000_000);
        timeline.seek_step(3 + n * 7_919 % steps);
        let cost = counter.0.get() - before;
        assert!(cost <= 2 * spacing, "{cost} steps executed of {steps}");
    }

    let before = counter.0.get();
    for step in (4..=steps).rev().step_by(97) {
        assert_eq!(timeline.record(step).unwrap().step, step);
    }

    assert_eq!(counter.0.get(), before, "reading records does not call the observer");
}

#[test]
fn dropping_an_add_node_command_drops_the_commands_for_that_node() {
    let added = NodeId(3);
    let partition = Command::Partition(vec![vec![N1, added], vec![N2]]);
    let plan = [
        at(1_000, Command::AddNode(added)),
        at(2_000, Command::Crash(added)),
        at(3_000, partition),
        at(3_500, Command::Cut { from: N2, to: added, both: true }),
        at(4_000, Command::AddNode(added)),
        at(5_000, Command::Restart(added)),
    ];
    let schedule = |timeline: &ToyTimeline| -> Vec<(u64, Command<Op>)> {
        timeline.commands().iter().map(|stamped| (stamped.at_us, stamped.command.clone())).collect()
    };
    let remaining = vec![
        (3_000, Command::Partition(vec![vec![N1], vec![N2]])),
        (4_000, Command::AddNode(added)),
        (5_000, Command::Restart(added)),
    ];

    let mut timeline = open(&quiet(), &plan);
    timeline.run_until(1_500);
    assert!(timeline.undo());
    assert_eq!(schedule(&timeline), remaining);

    timeline.run_until(6_000);
    assert!(timeline.world().is_up(added));

    // A branch that forks before the node was added drops the same commands.
    let mut timeline = open(&quiet(), &plan);
    timeline.run_until(1_500);
    timeline.seek(500);
    timeline.apply(Command::Crash(N1));
    assert_eq!(schedule(&timeline)[0], (500, Command::Crash(N1)));
    assert_eq!(schedule(&timeline)[1..], remaining);

    // Commands for an initial node are kept, whichever command is undone.
    let readded = [at(1_000, Command::AddNode(N1)), at(2_000, Command::Crash(N1))];
    let mut timeline = open(&quiet(), &readded);
    timeline.run_until(1_500);
    assert!(timeline.undo());
    assert_eq!(schedule(&timeline), [(2_000, Command::Crash(N1))]);

    let mut timeline = open(&quiet(), &[at(1_000, Command::Crash(N1)), at(2_000, Command::Restart(N1))]);
    timeline.run_until(1_500);
    assert!(timeline.undo());
    assert_eq!(schedule(&timeline), [(2_000, Command::Restart(N1))]);
}

#[test]
fn facts_count_the_queue_keyframes_and_records() {
    let mut timeline = open(&busy(4), &[]);
    let first = timeline.facts();
    assert_eq!((first.keyframes, first.records), (1, 3), "one keyframe, three boots");
    assert!(first.keyframe_bytes > 100);

    timeline.run_until(1_000_000);
    let later = timeline.facts();
    assert_eq!(later.queue, timeline.world().queue_len());
    assert_eq!(later.keyframes, timeline.keyframe_count());
    assert!(later.keyframe_bytes > first.keyframe_bytes * 2);

    // A new branch shares its parent's keyframes from before the fork.
    timeline.seek(500_000);
    timeline.apply(Command::Crash(N1));
    assert_eq!(timeline.facts().keyframes, later.keyframes);
    assert!(timeline.record(5).is_some());
    assert!(timeline.facts().records > first.records);
}
