//! Known answers and property tests for the partitioned log.

use proptest::prelude::*;
use sim::NodeId;

use super::*;

fn partitions(topics: u32, per_topic: u32) -> Vec<Partition> {
    (0..topics).flat_map(|topic| (0..per_topic).map(move |index| Partition { topic, index })).collect()
}

fn members(mask: u32) -> Vec<NodeId> {
    (0..6).filter(|bit| mask & (1 << bit) != 0).map(NodeId).collect()
}

fn load(assignment: &Assignment, member: NodeId) -> usize {
    assignment.values().filter(|&&owner| owner == member).count()
}

fn log_of(records: impl IntoIterator<Item = u64>) -> Log<u64> {
    let mut log = Log::default();
    for record in records {
        log.append(record);
    }
    log
}

#[test]
fn murmur2_agrees_with_kafka() {
    let known = [
        ("21", -973_932_308, 3),
        ("foobar", -790_332_482, 0),
        ("a-little-bit-long-string", -985_981_536, 1),
        ("abc", 479_470_107, 4),
    ];
    for (key, expected, index) in known {
        let hash = murmur2(key.as_bytes());
        assert_eq!((hash as i32, Partition::of_hash(0, hash, 7).index), (expected, index), "{key}");
    }
}

#[test]
fn patterns_match_whole_names() {
    for (pattern, expected) in
        [("*", true), ("t*", true), ("*2", true), ("t[01]2", true), ("t1", false), ("t[1", false)]
    {
        assert_eq!(matches(pattern.as_bytes(), b"t12"), expected, "{pattern}");
    }
}

#[test]
fn a_group_fences_old_generations_and_a_commit_does_not_undo_a_rewind() {
    let all = partitions(1, 1);
    let [a, b] = [0, 1].map(NodeId);
    let offsets = |offset| Offsets::from_iter([(all[0], offset)]);
    let mut group = Group::expecting([a, b]);

    group.join(a, 1);
    assert!(!group.finish_rebalance(Assignor::Range, &all) && group.awaits(b));
    group.join(b, 1);
    assert!(group.finish_rebalance(Assignor::Range, &all) && group.is_current(a, 1));

    group.join(a, 1);
    assert!(!group.is_rebalancing(), "a repeated request changes nothing");

    group.commit(&offsets(8));
    group.commit(&offsets(4));
    assert_eq!(group.assigned(a), offsets(8));

    group.rewind(all[0], 2);
    group.commit(&offsets(9));
    group.remove(a);
    group.join(b, 2);
    assert!(group.finish_rebalance(Assignor::Range, &all));
    assert_eq!(group.assigned(b), offsets(2));
    assert!(!group.is_current(a, 2) && !group.is_current(b, 1));
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(64))]

    #[test]
    fn a_log_keeps_offsets_through_retention(steps in prop::collection::vec((0..150_u64, 0..200_u64), 1..6)) {
        let mut log = Log::default();
        let mut start = 0;
        let mut end = 0;

        for (appended, retained) in steps {
            let snapshot = log.clone();
            for offset in end..end + appended {
                log.append(offset);
            }
            log.retain_last(retained);
            prop_assert!(snapshot.read(0).map(|(_, record)| *record).eq(start..end));

            end += appended;
            start = start.max(end.saturating_sub(retained));
            prop_assert!(log.read(0).map(|(offset, record)| (offset, *record)).eq((start..end).zip(start..end)));
        }
    }

    #[test]
    fn one_delta_repairs_any_follower(
        shared in 0..99_u64,
        ahead in 0..99_u64,
        diverged in 0..3_u64,
        retained in 1..200_u64,
    ) {
        let mut leader = log_of(0..shared + ahead);
        leader.retain_last(retained);
        let mut follower = log_of((0..shared).chain(1_000..1_000 + diverged));

        if let Some(delta) = leader.delta(&follower.tail()) {
            follower.apply(delta);
        }

        prop_assert!(follower.read(leader.start()).eq(leader.read(0)));
        prop_assert!(leader.delta(&follower.tail()).is_none());
    }

    #[test]
    fn assignors_are_complete_and_balanced(
        topics in 1..5_u32,
        per_topic in 1..9_u32,
        before in 0..64_u32,
        after in 1..64_u32,
    ) {
        let all = partitions(topics, per_topic);
        let group = members(after);
        for assignor in [Assignor::Range, Assignor::RoundRobin, Assignor::Sticky] {
            let previous = assignor.assign(&all, &members(before), &Assignment::new());
            let assignment = assignor.assign(&all, &group, &previous);
            prop_assert!(assignment.keys().eq(&all) && assignment.values().all(|owner| group.contains(owner)));

            let loads = || group.iter().map(|&member| load(&assignment, member));
            let spread_max = if assignor == Assignor::Range { topics as usize } else { 1 };
            prop_assert!(loads().max().unwrap() - loads().min().unwrap() <= spread_max);
        }
    }

    #[test]
    fn sticky_starts_like_round_robin_and_moves_the_minimum(
        per_topic in 1..30_u32,
        before in 1..64_u32,
        after in 1..64_u32,
    ) {
        let all = partitions(1, per_topic);
        let group = members(after);
        let none = Assignment::new();
        let previous = Assignor::Sticky.assign(&all, &members(before), &none);
        prop_assert_eq!(&previous, &Assignor::RoundRobin.assign(&all, &members(before), &none));

        let next = Assignor::Sticky.assign(&all, &group, &previous);
        let kept = all.iter().filter(|partition| previous.get(*partition) == next.get(*partition)).count();

        let share = all.len() / group.len();
        let extra = all.len() % group.len();
        let loads = || group.iter().map(|&member| load(&previous, member));
        let kept_within_share: usize = loads().map(|load| load.min(share)).sum();
        let kept_extras = loads().filter(|&load| load > share).count().min(extra);
        prop_assert_eq!(kept, kept_within_share + kept_extras);
    }
}
