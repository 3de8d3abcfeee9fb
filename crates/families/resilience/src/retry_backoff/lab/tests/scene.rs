//! The scene at the key moments, and the way through the hints.

use lab::cmd;
use lab::prelude::{Bar, BarRow, CellState, Content};
use session::{Run, Session};
use testkit::scene::{
    bug_run, callout_id, callout_title, card, headline_values, key_moment, message_labels, problems, save, scene,
    step_to_callout, step_until, values,
};

use super::{ENTRY, fail_service, retry, slowdown, watched};
use crate::retry_backoff::{Config, Op};

fn tree(session: &Session) -> [BarRow; 4] {
    let Content::Ranges(ranges) = scene(session).board.remove(0).content else { panic!("the tree comes first") };
    ranges.rows.try_into().unwrap()
}

/// Returns the count beside each row of the tree.
fn counters(session: &Session) -> [String; 4] {
    tree(session).map(|row| row.result.unwrap().1)
}

/// Returns the budget gauges, from the client to the backend.
fn gauges(session: &Session) -> [String; 3] {
    ["c1", "n3", "n2"].map(|node| values(&card(session, node))[0].to_owned())
}

#[test]
fn the_key_moment_counts_1_3_9_27() {
    let session = key_moment(&ENTRY);
    save(&session, "key");
    assert_eq!(counters(&session), ["1 request", "3 calls", "9 calls", "27 calls"]);
    let rows = tree(&session);
    assert_eq!(rows.each_ref().map(|row| row.bars.len()), [1, 3, 9, 27]);
    assert!(rows.iter().flat_map(|row| &row.bars).all(|bar| bar.state == CellState::AtRisk));
    assert_eq!(rows[3].bars[9].low, rows[1].bars[1].low, "the tenth call is the first of the client's second try");
    assert_eq!(callout_title(&session), "One request became 27 calls.");
    assert_eq!(headline_values(&session)[1], "0 %");
}

#[test]
fn a_healthy_chain_makes_one_call_per_request() {
    let session = watched().session_at_ms(3_000);
    save(&session, "healthy");
    assert_eq!(counters(&session), ["1 request", "1 call", "1 call", "1 call"]);
    assert_eq!((callout_title(&session).as_str(), headline_values(&session)[1].as_str()), ("", "100 %"));
}

#[test]
fn retries_multiply_within_ten_seconds_of_viewing() {
    for press_ms in [0, 530, 900, 1_290] {
        let mut session = watched().at_ms(press_ms, fail_service()).session_at_ms(press_ms);
        let limit_us = press_ms * 1_000 + (6e6 * ENTRY.info.opening.speed) as u64;
        step_to_callout(&mut session, "retries-multiply", limit_us);
        assert!(step_until(&mut session, limit_us + 2_000_000, |it| scene(it).key_moment));
        assert_eq!(callout_title(&session), "One request became 27 calls.");
    }
}

#[test]
fn the_gauges_drain_from_the_database_outward() {
    let mut session = watched().set("budget=on").at_ms(500, fail_service()).session_at_ms(400);
    assert_eq!(gauges(&session), ["|||||||||| 10"; 3]);
    session.seek(2_000_000);
    save(&session, "budget");
    assert_eq!(callout_id(&session), "budget-spent");
    assert_eq!(gauges(&session), ["||||||||·· 8", "||········ 2", "|········· 1"]);
    assert_eq!(card(&session, "n2").status.unwrap().text, "Low retry budget");
}

#[test]
fn a_storm_fills_the_queue_with_abandoned_calls_until_load_is_shed() {
    let mut session = slowdown().at_ms(7_000, cmd::set(Config::SHEDDING, true)).session_at_ms(6_900);
    save(&session, "storm");
    assert_eq!(callout_id(&session), "retry-storm");
    assert_eq!(headline_values(&session)[1], "0 %");
    let queue = scene(&session).shelves.pop().unwrap();
    assert!(queue.more > 0 && queue.cells.iter().all(|cell| cell.state == CellState::Lost));
    assert!(message_labels(&session).contains(&"too late".to_owned()));
    session.seek(8_000_000);
    save(&session, "shedding");
    assert_eq!(callout_id(&session), "load-shedding");
    assert!(scene(&session).shelves.pop().unwrap().cells.len() <= 2);
}

#[test]
fn shedding_gets_no_credit_when_every_call_times_out() {
    let mut session = retry().set("capacity=1 shedding=on").session_at_ms(0);
    assert_eq!(problems(&mut session, 4_000_000, 4), [""; 0]);
    assert_eq!(callout_id(&session), "database-too-slow");
    assert_eq!(headline_values(&session)[1], "0 %");
}

#[test]
fn each_bug_is_explained_at_the_end_of_its_run() {
    for (variant, id) in [
        ("uncapped", "backoff-over-cap"),
        ("infinite-retries", "endless-retries"),
        ("retry-non-idempotent", "double-payment"),
        ("unprotected", "retry-storm"),
    ] {
        let (mut session, end_us) = bug_run(&ENTRY, variant);
        let faults = problems(&mut session, end_us, 4);
        save(&session, variant);
        assert_eq!((callout_id(&session), faults), (id, vec![]));
    }
}

#[test]
fn the_callout_on_endless_retries_accounts_for_the_payments_that_give_up() {
    let session = retry().variant("infinite-retries").at_ms(300, fail_service()).session_at_ms(3_000);
    assert!(session.metrics()["failed"].as_u64().unwrap() > 0);
    assert_eq!(callout_id(&session), "endless-retries");
    assert!(scene(&session).callout.unwrap().text.ends_with("A timed-out payment is not retried."));
}

#[test]
fn the_row_scene_counts_the_clients_that_are_done() {
    let row = |jitter: &str| retry().set(&format!("scenario=row clients=50 jitter={jitter}")).session_at_ms(4_000);
    save(&row("none"), "row");
    assert_eq!(callout_id(&row("none")), "retries-collide");
    assert_eq!(callout_title(&row("full")), "Every client has updated the row.");
    assert_eq!(headline_values(&row("full"))[1], "50/50");
}

#[test]
fn the_scene_fits_every_window() {
    let faults = [
        ("opening", watched().at_ms(500, fail_service()), 4_000),
        ("slowdown", slowdown(), 9_000),
        ("crashes", watched().at_ms(500, cmd::crash("n1")).at_ms(2_000, cmd::crash("n3")), 4_000),
        ("added", watched().at_ms(0, cmd::add_node("n4")).at_ms(0, fail_service()), 2_000),
        ("smallest", retry().set("layers=1 clients=1").at_ms(0, fail_service()), 2_000),
        ("largest", retry().set("clients=200").at_ms(0, fail_service()), 1_000),
        ("small-row", retry().set("scenario=row"), 100),
        ("large-row", retry().set("scenario=row clients=50"), 300),
    ]
    .map(|(name, scenario, until_ms)| {
        let mut session = scenario.session_at_ms(0);
        let faults = problems(&mut session, until_ms * 1_000, 6);
        save(&session, name);
        faults.into_iter().take(3).map(move |fault| format!("{name}: {fault}"))
    });
    assert_eq!(faults.into_iter().flatten().collect::<Vec<_>>(), [""; 0]);
}

/// Presses the guide's button, and plays until the next hint.
fn follow_hint(session: &mut Session) {
    let done = session.goal().done.len();
    session.execute_all(&session.goal().actions[0].1).unwrap();
    let limit_us = session.time_us() + 3_000_000;
    while session.goal().done.len() == done {
        assert!(session.time_us() < limit_us, "{:?}", session.goal());
        session.advance(session.time_us() + 50_000, u32::MAX);
    }
    session.seek(session.time_us() + 1_000_000);
}

/// Returns the bars of each request on the timeline that have a state.
fn timeline_bars(session: &Session, state: CellState) -> Vec<Vec<Bar>> {
    let Content::Ranges(ranges) = scene(session).board.remove(0).content else { panic!("there is no timeline") };
    let rows = ranges.rows.into_iter().skip(1);
    rows.map(|row| row.bars.into_iter().filter(|bar| bar.state == state).collect()).collect()
}

/// Returns the distance between the first and the last successful attempt, in thousandths of the axis.
fn spread(session: &Session) -> u32 {
    let starts: Vec<u32> = timeline_bars(session, CellState::Done).iter().map(|bars| bars[0].low.1).collect();
    starts.iter().max().unwrap() - starts.iter().min().unwrap()
}

#[test]
fn backoff_outlasts_an_outage_and_jitter_spreads_the_retries() {
    let plain = Run::of_opening(&ENTRY).unwrap().into_plain().unwrap();
    for (start, seed) in [plain, Run::of_opening(&ENTRY).unwrap()].iter().flat_map(|it| [(it, 1), (it, 2), (it, 3)]) {
        let mut session = Run { seed, ..start.clone() }.open().unwrap();
        session.seek(2_000_000);

        follow_hint(&mut session);
        assert_eq!(headline_values(&session), ["0 of 5", "20"]);

        follow_hint(&mut session);
        assert_eq!(headline_values(&session)[0], "5 of 5");
        let waits = timeline_bars(&session, CellState::Hollow).remove(0);
        let texts: Vec<_> = waits.iter().take(3).map(|bar| bar.text.replace('\u{a0}', " ")).collect();
        assert_eq!(texts, ["100 ms", "200 ms", "400 ms"]);
        let in_step = spread(&session);

        follow_hint(&mut session);
        assert_eq!(headline_values(&session)[0], "5 of 5");
        assert!(spread(&session) > 2 * in_step, "seed {seed}: {in_step}, then {}", spread(&session));
        let until_us = session.time_us() + 100_000;
        assert_eq!(problems(&mut session, until_us, 1), [""; 0]);
    }
}

#[test]
fn a_new_failure_mode_calls_off_the_end_of_a_brief_outage() {
    let outage = watched().at_ms(100, fail_service()).at_ms(100, cmd::request("n1", Op::RecoverAfter(1_000)));
    let status = |session: Session| card(&session, "n1").status.map(|status| status.text);

    assert_eq!(status(outage.session_at_ms(1_099)).unwrap(), "Failing");
    assert_ne!(status(outage.session_at_ms(1_101)).as_deref(), Some("Failing"));
    assert_eq!(status(outage.at_ms(500, fail_service()).session_at_ms(1_101)).unwrap(), "Failing");
}
