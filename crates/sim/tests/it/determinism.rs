//! Determinism: a run repeats exactly, and adding a fault or removing a message or command does not shift other random
//! draws.

use std::collections::{BTreeMap, BTreeSet};

use proptest::prelude::*;
use sim::{Command, Event, MessageAct, NodeId, Outcome, Stamped};

use crate::plans::{SPAN_US, plan, proptest_cases};
use crate::toy::{Msg, N1, N2, Note, Op, Run, at, busy, quiet, request};

/// Returns whether a command can change latencies or peers, even though the random draws stay the same.
fn changes_latencies_or_peers(command: &Command<Op>) -> bool {
    matches!(command, Command::Link { .. } | Command::Set { .. } | Command::AddNode(_) | Command::RemoveNode(_))
}

proptest! {
    #![proptest_config(proptest_cases(60))]

    #[test]
    fn runs_with_the_same_seed_and_plan_match_at_every_step(seed: u64, plan in plan()) {
        let first = busy(seed).run(&plan, 2 * SPAN_US);
        let second = busy(seed).run(&plan, 2 * SPAN_US);
        prop_assert_eq!(&first.digests, &second.digests);
        prop_assert_eq!(first.trace(u64::MAX), second.trace(u64::MAX));

        let distinct: BTreeSet<_> = first.digests.iter().collect();
        prop_assert_eq!(distinct.len(), first.digests.len(), "every step must change the digest");

        let other = busy(seed ^ 1).run(&plan, 2 * SPAN_US);
        prop_assert_ne!(first.digests.last(), other.digests.last());
    }

    #[test]
    fn every_command_applies_at_its_time_in_list_order(seed: u64, plan in plan()) {
        let run = busy(seed).run(&plan, 2 * SPAN_US);
        let applied: Vec<_> = run.log.iter().filter_map(|record| match &record.event {
            Event::Command(command) => Some((record.time_us, command.clone())),
            _ => None,
        }).collect();
        let planned: Vec<_> = plan.iter().map(|stamped| (stamped.at_us, stamped.command.clone())).collect();

        prop_assert_eq!(applied, planned);
    }

    #[test]
    fn removing_a_command_changes_no_earlier_step_and_no_later_draw(seed: u64, plan in plan(), pick: prop::sample::Index) {
        prop_assume!(!plan.is_empty());
        let plan: Vec<_> = plan.into_iter().filter(|stamped| !changes_latencies_or_peers(&stamped.command)).collect();
        prop_assume!(!plan.is_empty());

        let removed = pick.index(plan.len());
        let mut shorter_plan = plan.clone();
        shorter_plan.remove(removed);

        let with = busy(seed).run(&plan, 2 * SPAN_US);
        let without = busy(seed).run(&shorter_plan, 2 * SPAN_US);
        let before = with.log.iter().filter(|record| record.time_us < plan[removed].at_us).count() as u64;
        prop_assert_eq!(with.trace(before), without.trace(before));

        let with = with.latencies();
        let without = without.latencies();
        for (id, latency_us) in &with {
            if let Some(other_us) = without.get(id) {
                prop_assert_eq!(latency_us, other_us, "{:?}", id);
            }
        }
    }
}

/// Returns the random draw that each delivered ping carries, by sender and tick.
fn ping_draws(run: &Run) -> BTreeMap<(NodeId, u64), u64> {
    let mut draws = BTreeMap::new();
    for record in &run.log {
        if let Event::Deliver { id, msg: Msg::Ping { n, drawn } } = &record.event {
            draws.insert((id.from, *n), *drawn);
        }
    }
    draws
}

#[test]
fn dropping_a_message_changes_no_other_draw() {
    let setup = busy(11);
    let baseline = setup.run(&[], 40_000);

    // Pick a message from the middle of the run, and drop it just before it arrives.
    let (id, due_us) = baseline
        .log
        .iter()
        .filter(|record| record.time_us > 10_000)
        .flat_map(|record| &record.outcomes)
        .find_map(|outcome| match outcome {
            Outcome::Sent { id, due_us, .. } => Some((*id, *due_us)),
            _ => None,
        })
        .expect("a busy cluster sends messages");
    let drop = at(due_us - 1, Command::Message { id, act: MessageAct::Drop });
    let dropped = setup.run(&[drop], 40_000);
    let lost = dropped.log.iter().find(|record| matches!(record.event, Event::Command(_))).unwrap();

    assert_eq!(lost.outcomes.len(), 1, "the command drops a message in flight");
    assert!(!dropped.log.iter().any(|record| matches!(record.event, Event::Deliver { id: other, .. } if other == id)));

    let baseline_latencies = baseline.latencies();
    let latencies = dropped.latencies();
    let shared = latencies.iter().filter(|(id, latency_us)| baseline_latencies.get(id) == Some(latency_us)).count();
    let differing = latencies
        .iter()
        .filter(|(id, latency_us)| baseline_latencies.get(id).is_some_and(|expected| expected != *latency_us));

    assert_eq!(differing.count(), 0, "a latency has shifted");
    assert!(shared > 50, "only {shared} messages are in both runs");

    // The nodes' draws do not shift either: a ping carries its sender's n-th draw in both runs.
    let before = ping_draws(&baseline);
    let after = ping_draws(&dropped);
    assert!(after.len() > 20);
    assert!(after.iter().all(|(key, drawn)| before.get(key).is_none_or(|original| original == drawn)));
}

#[test]
fn loss_and_duplication_do_not_shift_latencies() {
    let plain = busy(5);
    let mut lossy = busy(5);
    lossy.cluster.link.loss_ppm = 300_000;
    lossy.cluster.link.duplicate_ppm = 300_000;

    let plain = plain.run(&[], 60_000).latencies();
    let lossy = lossy.run(&[], 60_000).latencies();
    let copies = lossy.keys().filter(|id| id.copy == 1).count();
    let both: Vec<_> = lossy.iter().filter(|(id, _)| plain.contains_key(id)).collect();

    assert!(
        copies > 10 && both.len() > 50 && both.len() * 10 < plain.len() * 9,
        "{copies} copies, {} common",
        both.len()
    );
    assert!(both.iter().all(|(id, latency_us)| plain[id] == **latency_us));
}

#[test]
fn a_nodes_draws_depend_on_purpose_incarnation_and_count_only() {
    let draw = |at_us, purpose| request(at_us, N1, Op::Draw { purpose });
    let drawn = |plan: &[Stamped<Op>]| -> Vec<Note> {
        let run = quiet().run(plan, 10_000);
        run.notes().into_iter().filter(|(_, node, _)| *node == N1).map(|(_, _, note)| note).collect()
    };
    let plain = drawn(&[draw(1, 0), draw(2, 0)]);

    // Other nodes, other purposes and messages in between do not matter.
    let mixed = drawn(&[
        request(0, N2, Op::Draw { purpose: 0 }),
        draw(1, 0),
        draw(2, 1),
        request(2, N1, Op::Send { to: N2, n: 2 }),
        draw(3, 0),
    ]);

    assert_eq!([&mixed[0], &mixed[2]], [&plain[0], &plain[1]]);
    assert_ne!(mixed[1], mixed[0], "two purposes must not share a draw");
    assert_ne!(plain[0], plain[1], "consecutive draws must differ");

    let rebooted = drawn(&[draw(1, 0), at(2, Command::Crash(N1)), at(3, Command::Restart(N1)), draw(4, 0)]);
    assert_eq!(rebooted[0], plain[0]);
    assert!(!plain.contains(&rebooted[1]), "a new incarnation must not repeat earlier draws");
}
