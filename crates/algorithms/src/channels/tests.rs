//! Tests of channels, select, wait groups and cancellation.

use proptest::prelude::*;

use super::{Case, Runtime, TaskId, Wake};

/// Creates a runtime with `count` running tasks.
fn running(count: usize) -> Runtime<u32> {
    let mut runtime = Runtime::new();
    for _ in 0..count {
        runtime.spawn();
    }
    wakes(&mut runtime, 0);
    runtime
}

/// Resumes every task that can run at `now_us`, and returns them in order.
fn wakes(runtime: &mut Runtime<u32>, now_us: u64) -> Vec<(TaskId, Wake<u32>)> {
    std::iter::from_fn(|| runtime.next(now_us)).collect()
}

proptest! {
    /// A producer sends numbers and closes the channel. Consumers take the given times per item.
    #[test]
    fn every_item_is_received_once_and_the_buffer_stays_bounded(
        capacity in 0..4_usize,
        count in 0..30_u32,
        work_us in prop::collection::vec(0..5_u64, 1..4),
    ) {
        let mut runtime = Runtime::new();
        let channel = runtime.channel(capacity);
        let producer = runtime.spawn();
        for _ in &work_us {
            runtime.spawn();
        }

        let mut next_item = 0;
        let mut received = Vec::new();
        let mut now = Some(0);
        while let Some(now_us) = now {
            while let Some((task, wake)) = runtime.next(now_us) {
                match wake {
                    _ if task == producer && next_item < count => {
                        runtime.wait(task, Case::Send(channel, next_item));
                        next_item += 1;
                    }
                    _ if task == producer => {
                        runtime.close(channel);
                        runtime.exit(task);
                    }
                    Wake::Received(_, item) => {
                        received.push(item);
                        runtime.wait(task, Case::Until(now_us + work_us[task - 1]));
                    }
                    Wake::Closed(_) => runtime.exit(task),
                    _ => runtime.wait(task, Case::Receive(channel)),
                }
                prop_assert!(runtime.buffer(channel).len() <= capacity);
            }
            now = runtime.next_timer_us();
        }

        prop_assert!(work_us.len() > 1 || received.is_sorted());
        received.sort_unstable();
        prop_assert_eq!(received, (0..count).collect::<Vec<_>>());
        prop_assert!((0..=work_us.len()).all(|task| runtime.has_exited(task)));
    }
}

#[test]
fn blocked_senders_are_served_first_in_first_out() {
    let mut runtime = running(3);
    let channel = runtime.channel(0);
    runtime.wait(2, Case::Send(channel, 20));
    runtime.wait(1, Case::Send(channel, 10));
    assert_eq!(runtime.try_send(channel, 5), Err(5));

    runtime.wait(0, Case::Receive(channel));
    assert_eq!(wakes(&mut runtime, 0), [(0, Wake::Received(channel, 20)), (2, Wake::Sent(channel))]);

    runtime.close(channel);
    assert_eq!(wakes(&mut runtime, 0), [(1, Wake::SendOnClosed(channel, 10))]);
}

#[test]
fn select_chooses_among_the_ready_cases_only() {
    for (choice, is_item) in [(0, true), (1, false)] {
        let mut runtime = running(1);
        let [empty, full, closed] = [1; 3].map(|capacity| runtime.channel(capacity));
        runtime.try_send(full, 7).unwrap();
        runtime.close(closed);

        runtime.select(0, [empty, full, closed].map(Case::Receive).to_vec(), |ready| ready - 2 + choice);
        assert_eq!(wakes(&mut runtime, 0), [(0, if is_item { Wake::Received(full, 7) } else { Wake::Closed(closed) })]);
    }
}

#[test]
fn cancellation_reaches_descendants_and_ends_their_work() {
    let mut runtime = running(3);
    let group = runtime.group(1);
    let root = runtime.context(None);
    let child = runtime.context(Some(root));
    runtime.wait(0, Case::Group(group));
    runtime.select(1, vec![Case::Until(90), Case::Cancelled(child)], |_| 0);
    runtime.wait(2, Case::Until(50));

    runtime.cancel(root);
    assert_eq!(wakes(&mut runtime, 10), [(1, Wake::Cancelled(child))]);

    runtime.done(group);
    assert_eq!(wakes(&mut runtime, 100), [(0, Wake::GroupDone(group)), (2, Wake::Elapsed)]);
}

#[test]
fn tasks_that_only_wait_for_each_other_are_deadlocked() {
    let mut runtime = running(2);
    let [one, other] = [0; 2].map(|capacity| runtime.channel(capacity));

    runtime.wait(0, Case::Send(one, 1));
    assert!(!runtime.is_deadlocked());

    runtime.wait(1, Case::Send(other, 2));
    assert!(runtime.is_deadlocked());
}
