//! The scene at the key moments, and the way through the hints.

use lab::cmd;
use lab::scene::{BarRow, CellState, Content};
use session::Session;
use testkit::scene::{
    bug_run, callout_title, card, headline_values, message_labels, problems, save, scene, step_until, still, values,
};

use super::{ENTRY, fail_service, opening, retry, slowdown};
use crate::retry_backoff::Config;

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
fn the_showcase_counts_1_3_9_27() {
    let session = still(&ENTRY);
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
    let session = opening().session_at_ms(3_000);
    save(&session, "healthy");
    assert_eq!(counters(&session), ["1 request", "1 call", "1 call", "1 call"]);
    assert_eq!((callout_title(&session).as_str(), headline_values(&session)[1].as_str()), ("", "100 %"));
}

#[test]
fn retries_multiply_within_ten_seconds_of_viewing() {
    for press_ms in [0, 530, 900, 1_290] {
        let mut session = opening().at_ms(press_ms, fail_service()).session_at_ms(press_ms);
        let limit_us = press_ms * 1_000 + (6e6 * ENTRY.info.speed) as u64;
        assert!(step_until(&mut session, limit_us, |it| callout_title(it) == "Retries multiply at every layer."));
        assert!(step_until(&mut session, limit_us + 2_000_000, |it| scene(it).key_moment));
        assert_eq!(callout_title(&session), "One request became 27 calls.");
    }
}

#[test]
fn the_gauges_drain_from_the_database_outward() {
    let mut session = opening().set("budget=on").at_ms(500, fail_service()).session_at_ms(400);
    assert_eq!(gauges(&session), ["|||||||||| 10"; 3]);
    session.seek(2_000_000);
    save(&session, "budget");
    assert_eq!(callout_title(&session), "This retry budget ran out.");
    assert_eq!(gauges(&session), ["||||||||·· 8", "||········ 2", "|········· 1"]);
    assert_eq!(card(&session, "n2").status.unwrap().text, "Low retry budget");
}

#[test]
fn a_storm_fills_the_queue_with_abandoned_calls_until_load_is_shed() {
    let mut session = slowdown().at_ms(7_000, cmd::set(Config::SHEDDING, true)).session_at_ms(6_900);
    save(&session, "storm");
    assert_eq!(callout_title(&session), "The database is healthy, but overloaded.");
    assert_eq!(headline_values(&session)[1], "0 %");
    let queue = scene(&session).shelves.pop().unwrap();
    assert!(queue.more > 0 && queue.cells.iter().all(|cell| cell.state == CellState::Lost));
    assert!(message_labels(&session).contains(&"too late".to_owned()));
    session.seek(8_000_000);
    save(&session, "shedding");
    assert_eq!(callout_title(&session), "The database is shedding load.");
    assert!(scene(&session).shelves.pop().unwrap().cells.len() <= 2);
}

#[test]
fn shedding_gets_no_credit_when_every_call_times_out() {
    let mut session = retry().set("capacity=1 shedding=on").session_at_ms(0);
    assert_eq!(problems(&mut session, 4_000_000, 4), [""; 0]);
    assert_eq!(callout_title(&session), "The database is too slow for the timeout.");
    assert_eq!(headline_values(&session)[1], "0 %");
}

#[test]
fn each_bug_is_explained_at_the_end_of_its_run() {
    for (variant, title) in [
        ("uncapped", "This backoff has outgrown the cap."),
        ("infinite-retries", "Retries are ignoring their limits."),
        ("retry-non-idempotent", "A payment was made twice."),
        ("unprotected", "The database is healthy, but overloaded."),
    ] {
        let (mut session, end_us) = bug_run(&ENTRY, variant);
        let faults = problems(&mut session, end_us, 4);
        save(&session, variant);
        assert_eq!((callout_title(&session).as_str(), faults), (title, vec![]));
    }
}

#[test]
fn the_callout_on_endless_retries_accounts_for_the_payments_that_give_up() {
    let session = retry().variant("infinite-retries").at_ms(300, fail_service()).session_at_ms(3_000);
    assert!(session.metrics()["failed"].as_u64().unwrap() > 0);
    assert_eq!(callout_title(&session), "Retries are ignoring their limits.");
    assert!(scene(&session).callout.unwrap().text.ends_with("A timed-out payment is not retried."));
}

#[test]
fn the_row_scene_counts_the_clients_that_are_done() {
    let row = |jitter: &str| retry().set(&format!("scenario=row clients=50 jitter={jitter}")).session_at_ms(4_000);
    save(&row("none"), "row");
    assert_eq!(callout_title(&row("none")), "Clients that collide retry together.");
    assert_eq!(callout_title(&row("full")), "Every client has updated the row.");
    assert_eq!(headline_values(&row("full"))[1], "50/50");
}

#[test]
fn the_scene_fits_every_window() {
    let faults = [
        ("opening", opening().at_ms(500, fail_service()), 4_000),
        ("slowdown", slowdown(), 9_000),
        ("crashes", opening().at_ms(500, cmd::crash("n1")).at_ms(2_000, cmd::crash("n3")), 4_000),
        ("added", opening().at_ms(0, cmd::add_node("n4")).at_ms(0, fail_service()), 2_000),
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

#[test]
fn the_hints_lead_through_the_storm_from_the_opening_and_the_defaults() {
    for (start, seed, pause_us) in [opening, retry].into_iter().flat_map(|it| [(it, 1, 1_000), (it, 2, 4_000_000)]) {
        let mut session = start().seed(seed).session_at_ms(300);
        for done in 1..=ENTRY.info.hints.len() {
            session.advance(session.time_us() + pause_us, u32::MAX);
            for command in &session.goal().actions[0].1 {
                session.execute(command).unwrap();
            }
            let limit_us = session.goal_deadline_us();
            assert!(step_until(&mut session, limit_us, |it| it.goal().done.len() == done), "hint {done}");
        }
    }
}
