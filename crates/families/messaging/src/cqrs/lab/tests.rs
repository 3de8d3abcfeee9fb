//! Tests of whole runs: the figures, faults, bugs and the stage.

use lab::cmd;
use serde_json::json;
use session::BoardEffect;
use testkit::Scenario;
use testkit::scene::{callout_id, key_moment, problems, save, scene, step_to_callout};

use super::{CqrsLab, ENTRY, Op};

type Cqrs = Scenario<CqrsLab>;

fn instant(settings: &str) -> Cqrs {
    Scenario::new(&ENTRY).set("clients=1 write-every-ms=500 latency-ms=0..0 disk-sync-ms=0..0").set(settings)
}

fn deposit() -> Cqrs {
    Scenario::opening(&ENTRY).set("wait-for-version=on").at_ms(500, cmd::request("c1", Op::Deposit(100)))
}

#[test]
fn waiting_for_a_version_trades_stale_reads_for_latency() {
    let cqrs = instant("project-after-ms=0..200 read-after-ms=50");
    let run = cqrs.run_until_ms(1_000_000);
    let [stale_ppm, wait_us] = run.assert_no_violation().metrics(["stale-ppm", "mean-wait-us"]);
    assert!(stale_ppm == 0 && wait_us.abs_diff(56_250) <= 4_600, "{stale_ppm} ppm, {wait_us} µs");
    let run = cqrs.variant("no-version-wait").run_until_ms(1_000_000);
    assert!(run.metric("stale-ppm").abs_diff(750_000) <= 40_000, "{}", run.metric("stale-ppm"));
    assert_eq!((run.metric("mean-wait-us"), run.violated()), (0, vec!["read-your-writes"]));
}

/// For a delay D that is uniform from `low` to `high`, a query waits for max(0, D − `read`), or is stale if D > `read`.
#[test]
fn other_ranges_follow_the_same_rule() {
    for (low, high, read) in [(100, 400, 200), (40, 80, 0_u64)] {
        let cqrs = instant(&format!("project-after-ms={low}..{high} read-after-ms={read}"));
        let (least, most, width) = (u64::saturating_sub(low, read), high - read, high - low);
        let wait_us = 500 * (most * most - least * least) / width;
        let measured_us = cqrs.run_until_ms(1_000_000).assert_no_violation().metric("mean-wait-us");
        assert!(measured_us.abs_diff(wait_us) <= 26 * width, "{measured_us} µs, not {wait_us}");
        let stale_ppm = cqrs.variant("no-version-wait").run_until_ms(1_000_000).metric("stale-ppm");
        assert!(stale_ppm.abs_diff(1_000_000 * (most - least) / width) <= 45_000, "{stale_ppm} ppm");
    }
}

/// The delays include a tie, and some that are longer than the interval between writes.
#[test]
fn a_query_waits_for_the_rest_of_a_fixed_delay() {
    for (delay_ms, read_ms) in [(0, 0), (50, 50), (120, 0), (30, 80), (2_300, 50), (900, 700), (200, 1_600_u64)] {
        let cqrs = instant(&format!("project-after-ms={delay_ms}..{delay_ms} read-after-ms={read_ms}"));
        let cqrs = cqrs.at_ms(5_100, cmd::set_text("write-every-ms", "0"));
        let wait_us = 1_000 * u64::saturating_sub(delay_ms, read_ms);
        let run = cqrs.run_until_ms(9_000);
        assert_eq!(run.assert_no_violation().metrics(["answered", "mean-wait-us"]), [10, wait_us], "{delay_ms}");
        let stale = cqrs.variant("no-version-wait").run_until_ms(9_000).metric("stale");
        assert_eq!(stale, if wait_us > 0 { 10 } else { 0 }, "{delay_ms}");
    }
}

#[test]
fn the_delay_counts_from_the_append() {
    let run = deposit().set("project-after-ms=800..800 disk-sync-ms=7..7").run_until_ms(2_000);
    // The acknowledgment and the query each take 100 ms, and 50 ms lie between them.
    assert_eq!(run.metrics(["mean-wait-us", "mean-latency-us"]), [550_000, 750_000]);
}

#[test]
fn a_shared_map_shows_the_new_version_with_the_old_value() {
    let run = deposit().variant("shared-map").run_until_ms(2_000);
    assert_eq!((run.violated(), run.metric("torn")), (vec!["consistent-prefix"], 1));
    assert_eq!(run.detail("c1")["read"], 80);
}

#[test]
fn a_waiting_query_survives_a_rebuild_and_a_crash() {
    let rebuilt = deposit().at_ms(1_200, cmd::request("n2", Op::Rebuild));
    assert_eq!(rebuilt.run_until_ms(1_300).detail("n2"), json!({"version": 0, "value": 0, "waiting": 1}));
    for cqrs in [rebuilt, deposit().at_ms(1_200, cmd::crash("n2")).at_ms(1_300, cmd::restart("n2"))] {
        assert_eq!(cqrs.run_until_ms(3_000).assert_no_violation().detail("c1")["read"], 180);
    }
}

#[test]
fn a_query_without_an_answer_counts() {
    let cqrs = deposit().at_ms(600, cmd::cut("c1", "n2"));
    let [waiting, latency_us] = cqrs.run_until_ms(5_000).metrics(["waiting", "mean-latency-us"]);
    assert!(waiting == 1 && latency_us > 3_000_000, "{waiting}, {latency_us} µs");
    assert_eq!(cqrs.at_ms(2_000, cmd::crash("c1")).run_until_ms(3_000).metrics(["waiting", "dropped"]), [0, 1]);
}

#[test]
fn a_rebuild_continues_from_archived_events() {
    let cqrs = instant("history=4000 write-every-ms=2").at_ms(900, cmd::set_text("write-every-ms", "0"));
    let run = cqrs.commands(["n2", "n3"].map(|node| cmd::request(node, Op::Rebuild).at_ms(1_000))).run_until_ms(3_000);
    assert!(run.assert_no_violation().node("n1").store().unwrap().store.log.archive().position > 0);
    for node in ["n2", "n3"] {
        assert_eq!(run.detail(node)["value"], run.oracle().replay(run.id(node), run.oracle().head).unwrap());
    }
}

#[test]
fn a_full_disk_holds_a_bounded_number_of_responses() {
    let mut run = deposit().at_ms(400, cmd::disk("n1", sim::DiskMode::Full)).run_until_ms(1_000_000);
    let steps = run.world().step_count();
    run.apply(cmd::disk("n1", sim::DiskMode::Normal)).run_until_ms(1_002_000);
    assert!(run.world().step_count() - steps < 600);
    assert_eq!(run.assert_no_violation().detail("c1")["read"], 180);
}

#[test]
fn violates_catches_up_if_a_read_model_never_applies_an_event() {
    let _proof = testkit::must_violate("catches-up");
    // The world stops while the event is pending, and only time goes on.
    let mut trace = deposit().run_until_ms(1_000).into_trace();
    assert!(trace.at_ms(5_000).violated().is_empty());
    assert_eq!(trace.at_ms(20_000).violated(), ["catches-up"]);
}

#[test]
fn bad_input_leaves_the_run_unchanged() {
    let mut session = deposit().session_at_ms(1_000);
    let digest = session.state_hash();
    for op in [json!({"deposit": 0}), json!({"withdraw": -5}), json!({"query": 1}), json!("close")] {
        assert!(session.apply(&json!({"do": "request", "node": "c1", "op": op})).is_err(), "{op}");
    }
    for (key, value) in [("read-after-ms", json!(60_001)), ("project-after-ms", json!("200..100"))] {
        assert!(session.apply(&json!({"do": "set", "key": key, "value": value})).is_err(), "{key}");
    }
    assert_eq!(session.state_hash(), digest);
}

#[test]
fn the_buttons_on_the_board_lead_through_the_callouts() {
    let mut session = Cqrs::opening(&ENTRY).set("wait-for-version=on").session_at_ms(500);
    let steps = [(1, 800, "query-waiting"), (2, 300, "rebuilding")];
    for (button, after_ms, id) in steps {
        let Ok(BoardEffect::Commands(commands)) = session.board_effect(button, 0) else { panic!("no commands") };
        session.execute(&commands[0]).unwrap();
        session.advance(session.time_us() + after_ms * 1_000, u32::MAX);
        assert_eq!(callout_id(&session), id);
    }
    assert_eq!(callout_id(&key_moment(&ENTRY)), steps[0].2);
    assert_eq!(callout_id(&deposit().session_at_ms(2_000)), "fresh-read");
}

#[test]
fn the_scene_fits() {
    let (stale, torn) = (deposit().variant("no-version-wait"), deposit().variant("shared-map"));
    let rebuild = deposit().at_ms(2_000, cmd::request("n2", Op::Rebuild));
    let largest = Cqrs::new(&ENTRY).set("clients=4 history=4000");
    save(&deposit().session_at_ms(1_250), "key");
    save(&deposit().session_at_ms(300), "opening");
    save(&stale.session_at_ms(1_200), "stale");
    save(&torn.session_at_ms(1_900), "torn");
    save(&rebuild.session_at_ms(2_450), "rebuild");
    save(&largest.session_at_ms(2_130), "largest");
    for cqrs in [stale, torn, rebuild, largest, instant("history=0")] {
        let problems = problems(&mut cqrs.session_at_ms(0), 2_600_000, 11);
        assert!(problems.is_empty(), "{problems:#?}");
    }
}

#[test]
fn a_clock_offset_does_not_change_the_projection_delay() {
    let cqrs = Cqrs::new(&ENTRY).variant("no-version-wait").set("project-after-ms=800..800");
    let models_ahead = cqrs.clone().commands(["n2", "n3"].map(|node| cmd::clock(node, 1_000_000, 0).at_ms(0)));
    let store_behind = cqrs.clone().at_ms(0, cmd::clock("n1", -1_000_000, 0));
    assert_eq!([cqrs, models_ahead, store_behind].map(|it| it.run_until_ms(20_000).metric("stale")), [78; 3]);
}

#[test]
fn writes_that_wait_for_the_store_are_counted_and_shown() {
    const COMMANDS: [&str; 2] = ["waiting-commands", "dropped-commands"];
    let outage = Cqrs::new(&ENTRY).at_ms(2_003, cmd::crash("n1"));
    let mut session = outage.session_at_ms(30_000);
    let headline = scene(&session).headlines.remove(1);
    assert_eq!((&*headline.label, headline.value.as_str(), headline.warning), ("Writes waiting", "2", true));
    assert_eq!(callout_id(&session), "write-waiting");
    assert_eq!(problems(&mut session, 31_000_000, 2), [""; 0]);

    let mut run = outage.run_until_ms(30_000);
    assert_eq!(run.metrics(COMMANDS), [2, 0]);
    assert_eq!(run.apply(cmd::crash("c1")).metrics(COMMANDS), [1, 1]);
    assert_eq!(run.apply(cmd::restart("n1")).run_until_ms(32_400).metrics(COMMANDS), [0, 1]);
}

#[test]
fn removing_the_store_loses_its_events() {
    let run = deposit().at_ms(3_000, cmd::remove_node("n1")).run_until_ms(4_000);
    assert_eq!((run.assert_no_violation().metric("lost"), run.suspended()), (5, vec!["consistent-prefix"]));
}

#[test]
fn the_figures_outlast_their_query() {
    let figures = |scenario: Cqrs, time_ms| testkit::scene::headline_values(&scenario.session_at_ms(time_ms));
    assert_eq!(figures(deposit(), 20_000), figures(deposit(), 2_500));
    assert_eq!(figures(deposit(), 20_000)[0], "0");
    let stale = Cqrs::opening(&ENTRY).at_ms(500, cmd::request("c1", Op::Deposit(100)));
    assert_eq!(figures(stale, 20_000)[0], "1");
}

#[test]
fn the_opening_reads_stale_data_which_is_allowed_until_queries_wait() {
    let stale = Cqrs::opening(&ENTRY).at_ms(500, cmd::request("c1", Op::Deposit(100)));
    assert_eq!(callout_id(&stale.session_at_ms(9_000)), "stale-read");
    let fixed = stale.at_ms(3_000, cmd::set_text("wait-for-version", "on"));
    let run = fixed.at_ms(3_000, cmd::request("c1", Op::Deposit(100))).run_until_ms(6_000);
    assert_eq!(run.assert_no_violation().metrics(["answered", "stale"]), [2, 1]);
}

#[test]
fn a_stale_answer_is_held_beside_the_lagging_view() {
    use testkit::scene::{card, scene, values};
    let mut session = Cqrs::opening(&ENTRY).at_ms(500, cmd::request("c1", Op::Deposit(100))).session_at_ms(500);
    step_to_callout(&mut session, "stale-read", 5_000_000);
    assert!(scene(&session).key_moment);
    assert_eq!(values(&card(&session, "n2"))[1], "1 behind");
}

#[test]
fn the_query_path_is_drawn_before_any_query() {
    let scene = scene(&Cqrs::opening(&ENTRY).session_at_ms(300));
    let is_wired = [0, 1, 2].map(|server| scene.wire(3, server).is_some());
    assert_eq!(is_wired, [true, true, false], "the client writes to the store, and reads the balance view");
    assert_ne!(scene.wire(3, 0).unwrap().hue, scene.wire(3, 1).unwrap().hue);
}
