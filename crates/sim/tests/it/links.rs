//! Directed links: cuts, partitions, holds, loss, duplication, bandwidth and ordering.

use sim::{Command, Event, LinkChange, LossReason, NodeId, Outcome, Stamped};

use crate::toy::{N1, N2, N3, Op, Run, at, quiet, send};

/// Returns the sender, receiver, number and loss reason of each lost message.
fn lost(run: &Run) -> Vec<(NodeId, NodeId, u64, LossReason)> {
    let outcomes = run.log.iter().flat_map(|record| &record.outcomes);
    outcomes
        .filter_map(|outcome| match outcome {
            Outcome::Lost { id, why, .. } => Some((id.from, id.to, id.number, *why)),
            _ => None,
        })
        .collect()
}

fn cut(at_us: u64, from: NodeId, to: NodeId, both: bool) -> Stamped<Op> {
    at(at_us, Command::Cut { from, to, both })
}

/// Sends a ping from n1 to n2 at time 0, runs the commands, and returns the ping's arrival time.
fn arrival(commands: &[Stamped<Op>]) -> Option<u64> {
    let mut plan = vec![send(0, N1, N2, 1)];
    plan.extend_from_slice(commands);
    quiet().run(&plan, 100_000).received().iter().find(|(_, _, to, _)| *to == N2).map(|(time_us, ..)| *time_us)
}

#[test]
fn a_one_way_cut_drops_messages_in_that_direction_only() {
    let plan = [send(0, N1, N2, 1), send(0, N2, N1, 2), send(0, N1, N3, 3), cut(500, N1, N2, false)];
    let run = quiet().run(&plan, 900);
    assert_eq!(lost(&run), [(N1, N2, 1, LossReason::Cut)]);
    assert!(!run.world.link_up(N1, N2) && run.world.link_up(N2, N1));

    let run = quiet().run(&plan, 10_000);
    let received: Vec<u64> = run.received().iter().map(|(_, _, _, n)| *n).collect();

    // n1 receives n2's ping, but its pong is lost on the cut link. n3 is unaffected.
    assert_eq!(received, [2, 3, 3]);
}

#[test]
fn a_two_way_cut_drops_messages_in_both_directions() {
    let plan = [send(0, N1, N2, 1), send(0, N2, N1, 2), cut(500, N2, N1, true)];
    assert_eq!(lost(&quiet().run(&plan, 10_000)), [(N2, N1, 1, LossReason::Cut), (N1, N2, 1, LossReason::Cut)]);
}

#[test]
fn a_message_sent_over_a_cut_link_stays_lost_after_a_heal() {
    let heal = at(300, Command::Heal { from: N1, to: N2, both: true });
    let plan = [cut(0, N1, N2, true), send(100, N1, N2, 1), heal, send(400, N1, N2, 2)];
    let run = quiet().run(&plan, 10_000);
    assert_eq!(lost(&run), [(N1, N2, 1, LossReason::Cut)]);
    assert_eq!(run.received()[0], (1_400, N1, N2, 2));
}

#[test]
fn a_one_way_heal_leaves_the_reverse_direction_cut() {
    let run = quiet().run(&[cut(0, N1, N2, true), at(1, Command::Heal { from: N2, to: N1, both: false })], 10);
    assert_eq!((run.world.link_up(N1, N2), run.world.link_up(N2, N1)), (false, true));
}

#[test]
fn a_partition_cuts_between_groups_and_nowhere_else() {
    let mut setup = quiet();
    setup.cluster.nodes = 6;
    let node = NodeId;
    let groups = vec![vec![node(0), node(1)], vec![node(2)], vec![node(3)]];

    let world = setup.run(&[at(0, Command::Partition(groups))], 10).world;
    let group = |id: NodeId| [Some(0), Some(0), Some(1), Some(2), None, None][id.index()];

    for a in world.node_ids() {
        for b in world.node_ids() {
            let apart = group(a) != group(b) && group(a).is_some() && group(b).is_some();
            assert_eq!(world.link_up(a, b), !apart, "{a:?} to {b:?}");
        }
    }

    let healed =
        setup.run(&[at(0, Command::Partition(vec![vec![node(0)], vec![node(1)]])), at(1, Command::HealAll)], 10);
    assert!(healed.world.node_ids().all(|a| healed.world.node_ids().all(|b| healed.world.link_up(a, b))));
}

#[test]
fn a_partition_drops_the_messages_in_flight_between_groups() {
    let plan = [send(0, N1, N2, 1), send(0, N1, N3, 2), at(500, Command::Partition(vec![vec![N1], vec![N2]]))];
    let run = quiet().run(&plan, 10_000);
    assert_eq!(lost(&run), [(N1, N2, 1, LossReason::Cut)]);
}

fn hold(at_us: u64, both: bool) -> Stamped<Op> {
    at(at_us, Command::Hold { from: N1, to: N2, both })
}

fn release(at_us: u64) -> Stamped<Op> {
    at(at_us, Command::Release { from: N1, to: N2, both: true })
}

#[test]
fn a_held_message_arrives_its_remaining_latency_after_the_release() {
    assert_eq!(arrival(&[]), Some(1_000));
    assert_eq!(arrival(&[hold(400, false)]), None);
    assert_eq!(arrival(&[hold(400, false), release(5_000)]), Some(5_600));
    assert_eq!(arrival(&[hold(400, false), release(500), hold(700, false), release(9_000)]), Some(9_400));
    assert_eq!(
        arrival(&[hold(400, false), hold(600, false), release(5_000)]),
        Some(5_600),
        "a second hold has no effect"
    );

    // The link is released before the original arrival time, so the message's old queue entry must be ignored.
    assert_eq!(arrival(&[hold(400, false), release(900)]), Some(1_500));
    assert_eq!(arrival(&[hold(400, false), release(400)]), Some(1_000));
}

#[test]
fn holding_the_reverse_direction_does_not_delay_a_message() {
    assert_eq!(arrival(&[at(400, Command::Hold { from: N2, to: N1, both: false })]), Some(1_000));
}

#[test]
fn a_message_sent_on_a_held_link_takes_its_full_latency_after_the_release() {
    let run = quiet().run(&[hold(0, true), send(100, N1, N2, 1), release(2_000)], 10_000);
    assert_eq!(run.received()[0], (3_000, N1, N2, 1));

    let held = quiet().run(&[hold(0, true), send(100, N1, N2, 1)], 10_000).world;
    let flight = held.flights()[0];
    assert!(flight.held() && flight.progress_ppm(9_000) == 0);
}

#[test]
fn a_held_message_keeps_its_progress_and_is_dropped_by_a_cut() {
    let world = quiet().run(&[send(0, N1, N2, 1), hold(250, true)], 50_000).world;
    assert_eq!(world.flights()[0].progress_ppm(50_000), 250_000);
    assert_eq!(arrival(&[hold(250, true), cut(300, N1, N2, true), release(5_000)]), None);
}

#[test]
fn a_duplicate_has_the_same_payload_and_its_own_latency() {
    let mut setup = quiet();
    setup.cluster.link.duplicate_ppm = 1_000_000;
    setup.cluster.link.latency_us = (100, 5_000);
    let run = setup.run(&[send(0, N1, N2, 4)], 4_999);

    let mut copies = Vec::new();
    let mut payloads = Vec::new();
    let mut times_us = Vec::new();
    for record in &run.log {
        if let Event::Deliver { id, msg } = &record.event
            && id.to == N2
        {
            copies.push((id.number, id.copy));
            payloads.push(msg);
            times_us.push(record.time_us);
        }
    }
    copies.sort_unstable();

    assert_eq!(copies, [(1, 0), (1, 1)]);
    assert_ne!(times_us[0], times_us[1], "each copy must draw its own latency");
    assert_eq!(payloads[0], payloads[1]);
}

#[test]
fn a_link_change_sets_the_loss_rate_and_latency_of_later_messages() {
    let change =
        |at_us, latency_us, loss_ppm| link(at_us, LinkChange { latency_us, loss_ppm, ..LinkChange::default() });
    let mut plan = vec![change(0, None, Some(250_000))];
    plan.extend((0..4_000).map(|n| send(n, N1, N2, 1)));

    let run = quiet().run(&plan, 20_000);
    let losses = lost(&run).iter().filter(|(.., why)| *why == LossReason::Random).count();
    assert!((900..1_100).contains(&losses), "expected about 1,000 losses, found {losses}");
    assert_eq!(arrival(&[change(500, Some((5, 5)), None)]), Some(1_000), "a message in flight keeps its latency");

    let run = quiet().run(&[change(0, Some((5, 5)), None), send(1, N1, N2, 1), send(1, N2, N1, 2)], 10_000);
    assert_eq!(run.received()[0], (6, N1, N2, 1));

    let reverse = run.received().iter().find(|(_, _, to, n)| *to == N1 && *n == 2).copied();
    assert_eq!(reverse, Some((1_001, N2, N1, 2)), "the reverse direction is unaffected");
}

#[test]
fn messages_to_a_crashed_machine_vanish() {
    let plan =
        [send(0, N1, N2, 1), at(500, Command::Crash(N2)), at(5_000, Command::Restart(N2)), send(5_000, N1, N2, 2)];
    let run = quiet().run(&plan, 20_000);
    assert!(run.log.iter().any(|record| matches!(record.event, Event::Vanish { id, .. } if id.number == 1)));
    assert_eq!(run.received()[0], (6_000, N1, N2, 2));

    // A node that restarts in time receives the message, because a crash does not affect the network.
    assert_eq!(arrival(&[at(500, Command::Crash(N2)), at(600, Command::Restart(N2))]), Some(1_000));

    // The sender's crash does not affect a message that has already left.
    assert_eq!(arrival(&[at(500, Command::Crash(N1))]), Some(1_000));
}

fn link(at_us: u64, change: LinkChange) -> Stamped<Op> {
    at(at_us, Command::Link { from: N1, to: N2, both: false, change })
}

#[test]
fn a_bandwidth_limit_queues_messages() {
    // 8 Mbit/s is one byte per µs, and a ping's size in bytes equals its payload `n`.
    let slow = link(0, LinkChange { bandwidth_bps: Some(8_000_000), ..LinkChange::default() });
    let received = |plan: &[Stamped<Op>]| -> Vec<(u64, u64)> {
        let run = quiet().run(plan, 100_000);
        run.received().into_iter().filter(|(_, _, to, _)| *to == N2).map(|(time_us, _, _, n)| (time_us, n)).collect()
    };
    let plan =
        [slow.clone(), send(10, N1, N2, 100), send(10, N1, N2, 300), send(50, N1, N2, 7), send(9_000, N1, N2, 5)];
    assert_eq!(received(&plan), [(1_110, 100), (1_410, 300), (1_417, 7), (10_005, 5)]);

    let run = quiet().run(&plan, 20);
    let flight = run.world.flights()[1];
    assert_eq!((flight.sent_us, flight.latency_us, flight.due_us), (10, 1_400, 1_410));

    let reverse = quiet().run(&[slow.clone(), send(10, N2, N1, 100)], 10_000).received();
    assert_eq!(reverse[0].0, 1_010, "the other direction has no such limit");

    // A cut empties the send queue, and a message that is sent after the limit is lifted bypasses the queue.
    let heal = at(20, Command::Heal { from: N1, to: N2, both: false });
    assert_eq!(
        received(&[slow.clone(), send(10, N1, N2, 5_000), cut(20, N1, N2, false), heal, send(30, N1, N2, 1)]),
        [(1_031, 1)]
    );

    let unlimited = link(20, LinkChange { bandwidth_bps: Some(0), ..LinkChange::default() });
    assert_eq!(
        received(&[slow, send(10, N1, N2, 5_000), unlimited, send(30, N1, N2, 1)]),
        [(1_030, 1), (6_010, 5_000)]
    );
}

#[test]
fn reordering_delays_some_messages_so_that_others_overtake_them() {
    let reordering = link(0, LinkChange { reorder_ppm: Some(200_000), ..LinkChange::default() });
    let mut plan = vec![reordering];
    plan.extend((0..1_000).map(|n| send(n * 10, N1, N2, n)));
    let run = quiet().run(&plan, 100_000);
    let late =
        run.latencies().into_iter().filter(|(id, _)| (id.from, id.to) == (N1, N2)).map(|(_, latency_us)| latency_us);
    let late: Vec<u64> = late.filter(|&latency_us| latency_us != 1_000).collect();

    assert!((150..250).contains(&late.len()), "expected about 200 delayed messages, found {}", late.len());
    assert!(late.iter().all(|latency_us| (1_001..=2_000).contains(latency_us)));

    let order: Vec<u64> = run.received().into_iter().filter(|(_, _, to, _)| *to == N2).map(|(.., n)| n).collect();
    assert!(order.len() == 1_000 && !order.is_sorted());
}

#[test]
fn bandwidth_reordering_and_loss_change_no_latency_draw() {
    let mut setup = quiet();
    setup.cluster.link.latency_us = (100, 5_000);
    let latencies = |change: LinkChange| {
        let mut plan = vec![link(0, change)];
        plan.extend((0..300).map(|n| send(n * 10_000, N1, N2, 3)));
        setup.run(&plan, 4_000_000).latencies()
    };
    let none = LinkChange::default();
    let plain = latencies(none);

    let limited = latencies(LinkChange { bandwidth_bps: Some(8_000_000), ..none });
    assert!(plain.iter().all(|(id, us)| limited[id] == us + if id.from == N1 { 3 } else { 0 }));

    let late = latencies(LinkChange { reorder_ppm: Some(300_000), ..none });
    assert!(plain.iter().all(|(id, us)| late[id] >= *us) && late != plain);

    let lossy = latencies(LinkChange { loss_ppm: Some(300_000), duplicate_ppm: Some(300_000), ..none });
    assert!(lossy.len() != plain.len() && plain.iter().all(|(id, us)| lossy.get(id).is_none_or(|other| other == us)));
}

#[test]
fn an_empty_change_resets_a_link_to_the_default() {
    let custom = LinkChange { latency_us: Some((5, 5)), loss_ppm: Some(9), ..LinkChange::default() };
    let world = quiet().run(&[link(0, custom)], 10).world;
    assert_eq!(world.link_profile(N1, N2).latency_us, (5, 5));

    let reset = Command::Link { from: N1, to: N2, both: false, change: LinkChange::default() };
    assert!(
        world.would_change(&reset)
            && !world.would_change(&Command::Link { from: N1, to: N2, both: false, change: custom })
    );

    let world = quiet().run(&[link(0, custom), at(5, reset.clone())], 10).world;
    assert_eq!(world.link_profile(N1, N2), world.cluster().link);
    assert!(!world.would_change(&reset));
}

#[test]
fn in_order_delivery_preserves_the_send_order() {
    let receive_order = |in_order: bool, commands: &[Stamped<Op>]| -> Vec<u64> {
        let mut setup = quiet();
        setup.cluster.in_order = in_order;
        setup.cluster.link.latency_us = (100, 9_000);
        setup.cluster.link.reorder_ppm = 100_000;

        let mut plan: Vec<_> = (0..200).map(|n| send(50 * n, N1, N2, n)).collect();
        plan.extend_from_slice(commands);
        plan.sort_by_key(|command| command.at_us);

        let received = setup.run(&plan, 100_000).received();
        received.into_iter().filter(|(_, _, to, _)| *to == N2).map(|(.., n)| n).collect()
    };
    let sent: Vec<u64> = (0..200).collect();

    assert_ne!(receive_order(false, &[]), sent);
    assert_eq!(receive_order(true, &[]), sent);

    // The order also holds across a hold and release, and when a command enables FIFO delivery.
    let hold_and_release = [
        at(3_000, Command::Hold { from: N1, to: N2, both: true }),
        at(6_000, Command::Release { from: N1, to: N2, both: true }),
    ];
    assert_eq!(receive_order(true, &hold_and_release), sent);
    assert_eq!(receive_order(false, &[at(0, Command::Set { key: sim::ParamKey::IN_ORDER, value: (1, 1) })]), sent);
}
