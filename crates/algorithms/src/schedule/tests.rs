//! Property tests of the scheduler, and known makespans.

use proptest::prelude::*;

use super::{Assignment, Event, Policy, Scheduler, Task};

/// Returns the finished tasks, in the order in which they ended.
fn run(mut scheduler: Scheduler) -> Vec<Assignment> {
    let mut finished = Vec::new();
    let mut now = Some(0);
    while let Some(now_us) = now {
        for event in scheduler.advance(now_us, |count| now_us as usize % count) {
            if let Event::Finished(assignment) = event {
                finished.push(assignment);
            }
        }
        now = scheduler.next_end_us();
    }

    assert!(scheduler.is_done());
    finished
}

/// Creates independent tasks, divided among four workers in consecutive blocks.
fn blocks(durations_us: &[u64]) -> Vec<Task> {
    let task = |(index, &duration_us)| Task { duration_us, home: index * 4 / durations_us.len(), after: Vec::new() };
    durations_us.iter().enumerate().map(task).collect()
}

fn makespan(tasks: &[Task], policy: Policy, take_us: u64) -> u64 {
    run(Scheduler::new(tasks, 4, policy, take_us)).last().map_or(0, |assignment| assignment.end_us)
}

proptest! {
    #[test]
    fn each_task_runs_once_after_its_dependencies_and_alone_on_its_worker(
        specs in prop::collection::vec((0..9_u64, 0..3_usize, prop::collection::vec(0..20_usize, 0..3)), 0..20),
        policy in prop::sample::select(vec![Policy::Static, Policy::SharedQueue, Policy::Stealing]),
        take_us in 0..3_u64,
    ) {
        let task = |(index, (duration_us, home, after)): (usize, (u64, usize, Vec<usize>))| {
            Task { duration_us, home, after: after.into_iter().filter(|&dependency| dependency < index).collect() }
        };
        let tasks: Vec<Task> = specs.into_iter().enumerate().map(task).collect();

        let mut finished = run(Scheduler::new(&tasks[..], 3, policy, take_us));

        for worker in 0..3 {
            let own: Vec<_> = finished.iter().filter(|assignment| assignment.worker == worker).collect();
            prop_assert!(own.windows(2).all(|pair| pair[0].end_us <= pair[1].taken_us));
        }

        finished.sort_by_key(|assignment| assignment.task);
        prop_assert!(finished.iter().map(|assignment| assignment.task).eq(0..tasks.len()));
        for (assignment, task) in finished.iter().zip(&tasks) {
            prop_assert!(task.after.iter().all(|&dependency| finished[dependency].end_us <= assignment.start_us));
            prop_assert!(policy != Policy::Static || assignment.worker == task.home);
        }
    }

    #[test]
    fn greedy_policies_meet_grahams_bound(durations in prop::collection::vec(0..500_u64, 1..40)) {
        let work = durations.iter().sum::<u64>();
        let longest = *durations.iter().max().unwrap();
        for policy in [Policy::SharedQueue, Policy::Stealing] {
            prop_assert!(4 * makespan(&blocks(&durations), policy, 0) <= work + 3 * longest);
        }
    }
}

#[test]
fn stealing_balances_like_a_shared_queue_without_its_lock() {
    let skewed = blocks(&[vec![500; 5], vec![20; 15]].concat());
    let policies = [Policy::Static, Policy::SharedQueue, Policy::Stealing];
    assert_eq!(policies.map(|policy| makespan(&skewed, policy, 0)), [2_500, 1_000, 1_000]);
    assert_eq!(policies.map(|policy| makespan(&blocks(&[1; 1_000]), policy, 1)), [250, 1_001, 250]);
}

#[test]
fn a_slowed_worker_finishes_later_and_dropped_tasks_never_run() {
    let mut scheduler = Scheduler::new(blocks(&[10; 8]), 4, Policy::Static, 0);
    scheduler.slow_down(3, 5);
    scheduler.advance(0, |_| 0);

    assert_eq!(scheduler.drop_untaken(), [1, 3, 5, 7]);
    assert_eq!(run(scheduler).iter().map(|assignment| assignment.end_us).collect::<Vec<_>>(), [10, 10, 10, 50]);
}
