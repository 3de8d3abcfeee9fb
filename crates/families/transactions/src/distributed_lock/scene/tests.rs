//! Tests of what the stage shows at the key moments, and of its layout.

use testkit::Scenario;
use testkit::scene::{title, values};

use super::*;
use crate::distributed_lock::ENTRY;

type Locks = Scenario<LockLab>;

fn watched() -> Locks {
    Scenario::of_story(&ENTRY)
}

/// Worker A sleeps through its lease. Its write arrives about 300 ms after it wakes up.
fn long_pause() -> Locks {
    watched().set("latency-ms=300..330").at_ms(1_200, cmd::pause("c1")).at_ms(5_200, cmd::resume("c1"))
}

/// Returns the scene at a time, and saves its picture under `name`.
fn scene_at(scenario: &Locks, time_ms: u64, name: &str) -> Scene {
    let session = scenario.session_at_ms(time_ms);
    testkit::scene::save(&session, &format!("lock-{name}"));
    session.stage().scene.unwrap()
}

#[test]
fn a_crashed_holder_keeps_its_countdown_until_the_store_frees_the_lock() {
    let scenario = watched().at_ms(1_200, cmd::crash("c1"));
    let [early, late, freed] = [1_500, 2_500, 6_000].map(|ms| scene_at(&scenario, ms, "crashed"));
    assert_eq!(title(&early), "Worker A crashed without unlocking.");
    let labels = [early, late].map(|scene| scene.cards[0].token.clone().unwrap().label);
    assert_eq!(labels, ["lease: 1.9 s left", "lease: 900 ms left"]);
    assert_eq!((freed.cards[0].token.as_ref(), values(&freed.cards[3])[0]), (None, "Worker B"));
}

#[test]
fn a_pause_leads_to_two_holders_and_a_rejected_write() {
    let calm = scene_at(&long_pause(), 1_150, "opening");
    let shown: Vec<_> = calm.cards.iter().map(values).collect();
    assert_eq!(shown, [["I hold it", "1"], ["I’m waiting", ""], ["1", "Worker A"], ["Worker A", "1"]]);
    assert_eq!(title(&calm), "");
    assert_eq!(title(&scene_at(&long_pause(), 2_000, "paused")), "Worker A is paused and cannot renew.");

    let both = scene_at(&long_pause(), 5_100, "both");
    assert_eq!(both.callout.as_ref().unwrap().key.id, "two-believers");
    assert_eq!((values(&both.cards[0]), both.cards[0].rows[0].mark), (vec!["I hold it", "1"], Mark::Stale));
    assert_eq!([0, 1].map(|worker| both.cards[worker].token.as_ref().unwrap().valid), [false, true]);
    assert!(both.headlines[0].warning && !both.key_moment);

    let writing = scene_at(&long_pause(), 5_350, "writing");
    assert_eq!((title(&writing), writing.key_moment), ("Worker A has sent a stale write.", true));

    let rejected = scene_at(&long_pause(), 5_650, "rejected");
    assert_eq!((title(&rejected), rejected.key_moment), ("Worker A slept past its lease.", true));
    assert_eq!((values(&rejected.cards[2]), rejected.headlines[1].value.as_str()), (vec!["2", "Worker B"], "1"));
    assert!(!long_pause().session_at_ms(6_000).stage().scene.unwrap().key_moment);
}

#[test]
fn a_rejected_write_stays_on_its_workers_card() {
    let status_at = |scenario: Locks, ms| scene_at(&scenario, ms, "status").cards[0].status.clone().unwrap().text;
    assert_eq!([5_350, 7_000].map(|ms| status_at(long_pause(), ms)), ["Woke after 4 s", "Rejected write"]);
    assert_eq!(status_at(long_pause().set("fencing=off"), 7_000), "Woke after 4 s");
}

#[test]
fn a_rejected_write_stays_on_the_databases_card() {
    let status_at = |scenario: Locks, ms| scene_at(&scenario, ms, "fence").cards[2].status.clone();
    let rejected = Some(Status::new(StatusKind::Done, "Rejected token 1"));
    assert_eq!([5_350, 5_650, 12_000].map(|ms| status_at(long_pause(), ms)), [None, rejected.clone(), rejected]);
    assert_eq!(status_at(long_pause().set("fencing=off"), 7_000), None);
}

#[test]
fn without_fencing_the_stale_write_lands() {
    let scene = scene_at(&long_pause().set("fencing=off latency-ms=300"), 5_500, "overwritten");
    assert_eq!(title(&scene), "Worker A overwrote newer data.");
    assert_eq!((values(&scene.cards[2]), scene.cards[2].rows[1].mark), (vec!["2", "Worker A"], Mark::Wrong));
    assert_eq!((&*scene.headlines[1].label, scene.headlines[1].warning), ("Stale writes so far", true));
}

#[test]
fn a_write_before_the_fence_is_called_out() {
    let slow = watched().at_ms(0, cmd::delay("c2", "db", 2_500)).at_ms(1_200, cmd::pause("c1"));
    let scene = scene_at(&slow.at_ms(5_200, cmd::resume("c1")), 5_650, "late");
    assert_eq!(title(&scene), "The old holder’s write still got in.");
}

#[test]
fn a_clock_jump_on_the_shared_store_gives_two_holders_only_with_wall_clock_expiry() {
    let split = watched().set("store=majority latency-ms=240").at_ms(0, cmd::cut("c1", "n3"));
    let monotonic = split.at_ms(0, cmd::cut("c2", "n1")).at_ms(2_600, cmd::clock("n2", 10_000_000, 0));
    let wall = monotonic.clone().set("wall-clock=on");
    for (scenario, name, holder) in [(&monotonic, "monotonic", "Worker A"), (&wall, "jump", "nobody")] {
        let scene = scene_at(scenario, 2_601, name);
        assert_eq!((title(&scene), values(&scene.cards[4])[0]), ("Store 2’s wall clock is ahead.", holder));
        assert_eq!(scene.cards[4].status.as_ref().unwrap().text, "Clock +10 s");
        testkit::scene::check(&mut scenario.session_at_ms(0), 6_000_000);
    }
    let both = scene_at(&wall, 4_000, "two-majorities");
    assert_eq!(both.callout.as_ref().unwrap().key.id, "leases-overlap");
    assert_eq!([3, 4, 5].map(|store| values(&both.cards[store])[0]), ["Worker A", "Worker B", "Worker B"]);
    assert_eq!(wall.run_until_ms(10_000).violated(), ["mutual-exclusion"]);
    let safe = monotonic.run_until_ms(10_000);
    assert_eq!((safe.violated().len(), safe.metric("acquired")), (0, 1));
}

#[test]
fn the_key_moment_shows_the_rejection() {
    let mut session = testkit::scene::key_moment(&ENTRY);
    session.seek(0);
    testkit::scene::check(&mut session, 7_700_000);
    testkit::scene::save(&session, "lock-key");
    let stage = session.stage();
    assert!(stage.messages.iter().filter_map(|it| it.label.as_ref()).any(|label| label.text == "rejected: 1 < 2"));
    assert_eq!(title(&stage.scene.unwrap()), "Worker A slept past its lease.");
}

#[test]
fn the_lab_opens_with_a_holder_that_keeps_its_lease() {
    for store in ["single", "replicated", "majority"] {
        let scenario = watched().set(&format!("store={store}"));
        assert_eq!(scenario.run_until_ms(20_000).metric("acquired"), 1, "{store}");
        let session = scenario.session_at_opening();
        assert!(session.stage().nodes[0].in_charge, "{store}");
    }
}

#[test]
fn the_first_button_gives_two_holders_within_ten_seconds_whenever_it_is_pressed() {
    let patience_ms = (10_000.0 * ENTRY.info.opening.speed) as u64;
    for pressed_ms in (800..5_000).step_by(130) {
        let session = watched().at_ms(pressed_ms, cmd::pause("c1")).session_at_ms(pressed_ms + patience_ms);
        let goal = session.goal();
        let third_step = goal.done.get(2).unwrap_or(&goal.title);
        assert_eq!(third_step, "Two workers think they hold the lock.", "{pressed_ms} ms");
    }
}

#[test]
fn a_hint_uses_display_names_and_its_button_uses_ids() {
    let with_ids = long_pause().session_at_ms(5_100).goal();
    let with_names = long_pause().session_at_ms(5_100).with_display_names().goal();
    assert!(with_names.done.contains(&"Worker A is paused.".to_owned()), "{with_names:?}");
    assert!(!with_names.actions.is_empty());
    assert_eq!(with_names.actions, with_ids.actions);
}

#[test]
fn each_bug_has_its_callout() {
    for (variant, expected) in [
        ("no-fencing", "Worker A overwrote newer data."),
        ("delete-without-owner-check", "Two workers have a valid lease at once."),
        ("no-ttl", "This lock never expires."),
        ("stale-now", "Two workers have a valid lease at once."),
        ("silent-renewal-loss", "Worker A keeps working without a lease."),
        ("clock-based-version", "Worker A got a smaller token."),
        ("async-failover", "Two workers have a valid lease at once."),
        ("wall-clock-expiry", "Two workers have a valid lease at once."),
    ] {
        let text = std::fs::read_to_string(format!("src/distributed_lock/bugs/{variant}.json")).unwrap();
        let run = testkit::read_run(&ENTRY, &serde_json::from_str(&text).unwrap()).unwrap();
        let mut session = run.open().unwrap();
        testkit::scene::check(&mut session, run.end.unwrap().time_us);
        testkit::scene::save(&session, &format!("lock-{variant}"));
        assert_eq!(title(&session.stage().scene.unwrap()), expected, "{variant}");
    }
}

#[test]
fn the_layout_holds_for_every_kind_of_store() {
    for store in ["single", "replicated", "majority"] {
        let scenario = watched().set(&format!("store={store}")).at_ms(1_600, cmd::pause("c1"));
        let mut session = scenario.at_ms(7_000, cmd::resume("c1")).at_ms(8_000, cmd::crash("n1")).session_at_ms(0);
        testkit::scene::check(&mut session, 7_380_000);
        testkit::scene::save(&session, &format!("lock-{store}"));
        testkit::scene::check(&mut session, 10_000_000);
    }
}

#[test]
fn an_added_node_is_another_worker() {
    let scenario = watched().at_ms(800, cmd::add_node("n2")).at_ms(800, cmd::remove_node("c2"));
    let mut session = scenario.at_ms(1_200, cmd::crash("c1")).session_at_ms(900);
    testkit::scene::check(&mut session, 6_000_000);
    assert_eq!(values(&session.stage().scene.unwrap().cards[2]), ["Worker C", "2"]);
}
