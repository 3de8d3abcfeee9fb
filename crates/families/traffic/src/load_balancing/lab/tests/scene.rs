//! The scene at the key moments of each policy and variant.

use std::cell::Cell;
use std::rc::Rc;

use lab::cmd::{self, LabCommand};
use lab::prelude::{CellState, Scene, Target};
use sim::NodeId;
use testkit::Scenario;
use testkit::scene::{callout_id, check, key_moment, save, scene, title};

use super::{BalanceLab, ENTRY, OPENING_US, scenario};
use crate::load_balancing::{Config, Health, Note, Op, Strategy};

const BALANCER: usize = 0;
const SERVER_A: usize = 1;
const SERVER_B: usize = 2;
const OPENING_MS: u64 = OPENING_US / 1_000;

fn opening() -> Scenario<BalanceLab> {
    scenario().set("latency-ms=10..15")
}

fn set_server_b(health: Health) -> LabCommand {
    cmd::request("n3", Op::SetHealth(health))
}

fn queue_lengths(scene: &Scene) -> Vec<u64> {
    scene.shelves.iter().map(|shelf| shelf.cells.len() as u64 + shelf.more).collect()
}

fn load(scene: &Scene) -> &str {
    &scene.card(BALANCER).unwrap().rows[1].value
}

fn rate(scene: &Scene, server: usize) -> u64 {
    scene.card(server).unwrap().rows[0].value.strip_suffix("/s").unwrap().parse().unwrap()
}

fn response_ms(scene: &Scene) -> u64 {
    scene.headlines[0].history.last().unwrap() / 1_000
}

fn failed_percent(scene: &Scene) -> u64 {
    *scene.headlines[1].history.last().unwrap()
}

#[test]
fn the_lab_opens_with_a_long_queue_beside_an_empty_one() {
    let scene = scene(&opening().session_at_ms(OPENING_MS));
    let Target::Shelf(hotspot) = scene.callout.as_ref().unwrap().target else { panic!("{:?}", scene.callout) };
    let lengths = queue_lengths(&scene);
    assert!(lengths[hotspot - SERVER_A] >= 10 && lengths.contains(&0), "{lengths:?}");
    assert_eq!(load(&scene), "90 %");
}

#[test]
fn a_long_queue_that_drains_is_not_said_to_grow() {
    let scenario = opening().at_ms(OPENING_MS, cmd::set_text("arrivals-per-s", "5"));
    let before = scene(&scenario.session_at_ms(OPENING_MS));
    let after = scene(&scenario.session_at_ms(OPENING_MS + 300));

    let Target::Shelf(hotspot) = after.callout.as_ref().unwrap().target else { panic!("{:?}", after.callout) };
    let server = hotspot - SERVER_A;
    assert!(queue_lengths(&after)[server] < queue_lengths(&before)[server]);
    assert_eq!(title(&after), format!("Server {} has a long queue.", char::from(b'A' + server as u8)));
}

#[test]
fn each_queue_stands_at_its_server_and_a_long_one_is_amber() {
    save(&key_moment(&ENTRY), "key");
    let key = scene(&key_moment(&ENTRY));
    assert_eq!(key.callout.unwrap().target, Target::Shelf(SERVER_A + 2));
    assert!(key.board.is_empty());

    for (settings, longest) in [("", 10..=30), ("arrivals-per-s=200", 100..=1_000)] {
        let mut session = opening().set(settings).set("queue-chart=on").session_at_ms(OPENING_MS);
        let scene = scene(&session);
        let lengths = queue_lengths(&scene);
        assert!(longest.contains(lengths.iter().max().unwrap()), "{lengths:?}");

        for (shelf, length) in scene.shelves.iter().zip(lengths) {
            assert_eq!(session.stage().nodes[shelf.owner].work.pools[0].waiting as u64, length);
            assert!(shelf.cells.iter().all(|cell| (cell.state == CellState::Waiting) == (length >= 8)));
        }
        check(&mut session, OPENING_US + 200_000);
    }
}

#[test]
fn two_candidates_are_marked_only_while_the_policy_has_them() {
    let switched = opening().set("queue-chart=on").at_ms(OPENING_MS, cmd::set(Config::POLICY, Strategy::P2c));
    let switched = switched.at_ms(22_000, cmd::set(Config::POLICY, Strategy::Random));
    let colored_wires = |scene: &Scene| scene.wires.iter().filter(|wire| wire.hue.is_some()).count();
    let pick = |scene: &Scene| scene.card(BALANCER).unwrap().status.clone().map(|status| status.text);

    let mut session = switched.session_at_ms(OPENING_MS + 150);
    save(&session, "candidates");
    assert_eq!(pick(&scene(&session)).unwrap(), "Picked E over C");
    assert_eq!(colored_wires(&scene(&session)), 2);
    check(&mut session, 22_100_000);
    assert_eq!(pick(&scene(&session)), None);
    assert_eq!(colored_wires(&scene(&session)), 0);
}

#[test]
fn the_green_queue_is_never_the_longer_one() {
    let switched = opening().set("queue-chart=on").at_ms(OPENING_MS, cmd::set(Config::POLICY, Strategy::P2c));
    let mut session = switched.session_at_ms(OPENING_MS);
    let mut colored = 0;
    for step in 1..=200 {
        session.seek(OPENING_US + step * 10_000);
        let scene = scene(&session);
        let lengths = queue_lengths(&scene);
        let length =
            |hue| scene.wires.iter().find(|wire| wire.hue == Some(hue)).map(|wire| lengths[wire.to - SERVER_A]);
        assert!(length(2) <= length(1), "{lengths:?}");
        colored += u32::from(length(2).is_some());
    }
    assert!(colored > 160, "{colored}");
}

#[test]
fn the_figures_above_the_queues_show_a_broken_server_as_a_loss() {
    let session = opening().set("queue-chart=on").at_ms(5_200, set_server_b(Health::Fails)).session_at_ms(5_900);
    let headlines = scene(&session).headlines;
    assert_eq!(headlines[0].value, "5 of 6");
    assert!(headlines.iter().all(|headline| headline.warning));
}

#[test]
fn each_request_goes_to_the_less_busy_of_the_candidates_that_are_shown() {
    let scenario = scenario().set("policy=p2c unequal=on").at_ms(500, set_server_b(Health::Fails));
    let compared = Rc::new(Cell::new(0));
    let count = Rc::clone(&compared);
    let _ = scenario.mutant_until_ms(4_000, move |record, world| {
        let Some(&Note::Picked(server)) = record.notes().find(|note| matches!(note, Note::Picked(_))) else { return };
        let (picked, dispatcher) = (server.index() - SERVER_A, world.node(NodeId(0)).unwrap().dispatcher().unwrap());
        let candidates = dispatcher.latest_candidates().unwrap();
        assert!(candidates.contains(&picked), "{picked} is not in {candidates:?}");

        // The count of the picked server includes the request already.
        let servers = dispatcher.balancer.servers();
        for other in candidates.map(|number| &servers[number]) {
            assert!(servers[picked].seen * other.weight <= (other.seen + 1) * servers[picked].weight);
        }
        count.set(count.get() + 1);
    });
    assert!(compared.get() > 300);
}

#[test]
fn two_choices_show_within_seconds_however_long_the_run() {
    for press_ms in [OPENING_MS, 23_000, 30_000, 90_000] {
        let switched = opening().at_ms(press_ms, cmd::set(Config::POLICY, Strategy::P2c));
        let mut session = switched.session_at_ms(press_ms);
        let before = scene(&session);
        assert_eq!(before.callout.as_ref().unwrap().key.id, "avoiding-queues");
        while callout_id(&session) != "hotspot-gone" {
            session.seek(session.time_us() + 50_000);
            assert!(
                (session.time_us() - press_ms * 1_000) as f64 / ENTRY.info.opening.speed < 10e6,
                "after {press_ms} ms"
            );
        }
    }
    let switched = opening().at_ms(OPENING_MS, cmd::set(Config::POLICY, Strategy::P2c));
    let (before, after) = (switched.session_at_ms(OPENING_MS), switched.session_at_ms(OPENING_MS + 5_000));
    save(&after, "two-choices");
    let (before, after) = (response_ms(&scene(&before)), response_ms(&scene(&after)));
    assert!(after * 2 < before, "{before} ms, then {after} ms");
}

#[test]
fn a_failing_server_is_ejected_in_slow_motion_and_comes_back() {
    let outage = opening().at_ms(5_200, set_server_b(Health::Fails)).at_ms(7_500, set_server_b(Health::Works));
    let mut session = outage.session_at_ms(5_900);
    let failing = scene(&session);
    assert_eq!(title(&failing), "Server B fails every request.");
    assert!(failed_percent(&failing) > 0 && !failing.key_moment);
    session.seek(6_016_000);
    assert!(scene(&session).key_moment);
    session.seek(7_600_000);
    save(&session, "ejected");
    let ejected = scene(&session);
    assert_eq!(title(&ejected), "Health checks ejected Server B.");
    assert_eq!((rate(&ejected, SERVER_B), load(&ejected), failed_percent(&ejected)), (0, "108 %", 0));
    session.seek(9_000_000);
    assert!(rate(&scene(&session), SERVER_B) > 5);
    check(&mut outage.session_at_ms(5_000), 9_000_000);
}

#[test]
fn a_shallow_check_lets_a_failing_server_attract_requests() {
    let mut session = opening().variant("shallow-check").at_ms(1_000, set_server_b(Health::Fails)).session_at_ms(3_050);
    save(&session, "shallow-check");
    let scene = scene(&session);
    assert_eq!(title(&scene), "Server B fails, but passes its check.");
    assert!(rate(&scene, SERVER_B) > 2 * rate(&scene, SERVER_A) && failed_percent(&scene) > 25);
    check(&mut session, 5_000_000);
}

#[test]
fn ignored_weights_give_a_fast_server_the_same_share() {
    let mut session = scenario().variant("ignores-weights").session_at_ms(3_000);
    save(&session, "ignores-weights");
    let (bug, correct) = (scene(&session), scene(&scenario().set("policy=weighted unequal=on").session_at_ms(3_000)));
    assert_eq!(title(&bug), "Server B is twice as fast, but underused.");
    assert!(rate(&bug, SERVER_B).abs_diff(rate(&bug, SERVER_A)) <= 1);
    assert!(rate(&correct, SERVER_B).abs_diff(2 * rate(&correct, SERVER_A)) <= 3);
    check(&mut session, 5_000_000);
}

#[test]
fn a_stale_report_and_overload_are_explained() {
    let session = opening().set("policy=least-connections counts-every-ms=500").session_at_ms(32_400);
    save(&session, "herd");
    assert_eq!(callout_id(&session), "stale-load-report");
    let session = opening().set("arrivals-per-s=150").session_at_ms(OPENING_MS);
    save(&session, "overload");
    assert_eq!(callout_id(&session), "overload");
}

#[test]
fn requests_that_get_no_response_count_with_their_age() {
    let session = opening().at_ms(5_000, cmd::crash("n1")).session_at_ms(9_000);
    assert!(response_ms(&scene(&session)) > 1_800);
}

#[test]
fn requests_in_the_growing_queues_after_a_crash_count_as_stuck() {
    let mut session = opening().at_ms(5_000, cmd::crash("n2")).session_at_ms(4_900);
    assert_eq!(failed_percent(&scene(&session)), 0);
    session.seek(30_000_000);
    assert!(failed_percent(&scene(&session)) > 10);
}

#[test]
fn the_scene_fits_every_window() {
    let switched = opening().at_ms(21_000, cmd::set(Config::POLICY, Strategy::P2c)).at_ms(22_000, cmd::crash("n4"));
    check(&mut switched.session_at_ms(OPENING_MS), 25_000_000);
    for servers in [1, 12, 100] {
        let mut session =
            opening().set(&format!("servers={servers} arrivals-per-s={}", servers * 18)).session_at_ms(3_000);
        save(&session, &format!("servers-{servers}"));
        check(&mut session, 3_500_000);
    }
}

#[test]
fn a_new_policy_is_shown_beside_the_previous_one() {
    let switch = opening().at_ms(21_000, cmd::set_text("policy", "p2c"));
    let headlines = scene(&switch.session_at_ms(30_000)).headlines;
    assert_eq!(headlines[1].label, "With the previous policy");
    let before_us = *scene(&opening().session_at_ms(21_000)).headlines[0].history.last().unwrap();
    assert!(*headlines[0].history.last().unwrap() < before_us);
    assert_eq!((&headlines[1].value, headlines[1].figure()), (&lab::prelude::duration(before_us), None));
}

#[test]
fn the_guide_praises_two_choices_only_after_the_queues_have_shrunk() {
    let mut session = session::Run::of_opening(&ENTRY).unwrap().into_plain().unwrap().open().unwrap();
    session.seek(21_300_000);
    let before = response_ms(&scene(&session));
    session.execute_all(&session.goal().actions[0].1).unwrap();

    session.seek(21_900_000);
    assert!(session.goal().done.is_empty());
    session.seek(23_300_000);
    assert_eq!(session.goal().done.len(), 1);
    assert!(3 * response_ms(&scene(&session)) < 2 * before);
}

#[test]
fn only_a_broken_server_is_offered_a_repair() {
    let offer = |fault: LabCommand| {
        let facts = opening().at_ms(500, fault).session_at_ms(5_000).facts();
        let ejected = facts.findings.iter().find(|it| it.key.id == "server-ejected").unwrap();
        ejected.explanation.next_step.as_ref().map(|step| step.label)
    };
    assert_eq!(offer(set_server_b(Health::Fails)), Some("Repair"));
    assert_eq!(offer(cmd::crash("n3")), None);
}
