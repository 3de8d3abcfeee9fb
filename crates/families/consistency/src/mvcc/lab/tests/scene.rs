//! The scene at its key moments.

use lab::prelude::{CellState, Content, Mark};
use session::Session;
use testkit::scene::{
    act_on_board, bug_run, callout_id, callout_title, card, check, headline_values, key_moment, message_labels, save,
    scene, step_to_callout, step_until, values,
};

use super::*;

fn opening() -> Scenario<MvccLab> {
    Scenario::opening(&ENTRY)
}

fn leave(settings: &str) -> Session {
    opening().set(settings).commands(both_leave().map(|command| command.at_ms(0))).session_at_ms(0)
}

#[track_caller]
fn play_to(session: &mut Session, id: &str) {
    let limit_us = session.time_us() + 4_000_000;
    let callout = step_to_callout(session, id, limit_us).callout.unwrap();
    assert!(callout.title.chars().count() <= 45 && callout.text.chars().count() <= 90, "{callout:?}");
}

/// Each row of the table as its label, cells and note.
fn table(session: &Session) -> Vec<String> {
    let Content::Strips(strips) = scene(session).board.remove(0).content else { panic!("no table") };
    let line = |row: lab::prelude::Strip| {
        let cells = row.cells.into_iter().map(|cell| match cell.state {
            CellState::Hollow if !cell.text.is_empty() => format!("({})", cell.text),
            _ => cell.text,
        });
        [row.label].into_iter().chain(cells).chain(row.note.map(|(_, text)| text)).collect::<Vec<_>>().join("|")
    };
    strips.rows.into_iter().map(line).collect()
}

#[test]
fn the_key_moment_ends_with_two_stale_snapshots_and_nobody_on_call() {
    let session = key_moment(&ENTRY);
    save(&session, "key");
    assert_eq!(callout_id(&session), "nobody-on-call");
    assert_eq!(table(&session), ["alice|(on call)|off|", "bob|(on call)|off|"]);
    let (alice, bob) = (card(&session, "c1"), card(&session, "c2"));
    assert_eq!(values(&alice), ["bob: on call", "alice: off"]);
    assert_eq!(values(&bob), ["alice: on call", "bob: off"]);
    assert_eq!((alice.rows[0].mark, bob.rows[0].mark), (Mark::Stale, Mark::Stale));
    assert_eq!(headline_values(&session), ["0", "0"]);
}

#[test]
fn the_write_skew_comes_within_ten_seconds() {
    save(&opening().session_at_ms(1), "opening");
    let mut session = leave("isolation=snapshot");
    session.seek(58_000);
    assert_eq!(message_labels(&session), ["2 on call", "2 on call"]);
    play_to(&mut session, "both-leaving");
    assert_eq!(table(&session), ["alice||on call|off", "bob||on call|off"]);
    session.seek(90_000);
    save(&session, "pending");
    play_to(&mut session, "nobody-on-call");
    assert!(scene(&session).key_moment && session.time_us() < 120_000);
}

#[test]
fn for_update_shows_the_locks_the_wait_and_the_abort() {
    let mut session = leave("isolation=snapshot for-update=on latency-ms=10");
    play_to(&mut session, "lock-wait");
    assert_eq!(callout_title(&session), "Bob waits for a row lock.");
    session.seek(67_000);
    save(&session, "waiting");
    assert_eq!(table(&session), ["alice||on call||locked: T1", "bob||on call||locked: T1"]);
    assert_eq!(card(&session, "c1").token.unwrap().label, "2 rows");
    assert_eq!(card(&session, "c2").status.unwrap().text, "Waiting for alice");
    assert_eq!(headline_values(&session), ["2", "1"]);
    play_to(&mut session, "locked-row-changed");
    assert_eq!(callout_title(&session), "Bob got the lock, but the row changed.");
    session.seek(97_000);
    save(&session, "aborted");
    assert_eq!((card(&session, "c1").token, headline_values(&session)), (None, vec!["1".to_owned(); 2]));
}

#[test]
fn an_old_version_stays_while_a_snapshot_sees_it() {
    let scenario =
        opening().at_ms(0, cmd::request("c2", Op::Begin)).at_ms(0, cmd::request("c1", Op::Leave("alice".into())));
    let mut session = scenario.at_ms(200, cmd::request("c2", Op::Commit)).session_at_ms(190);
    assert_eq!(table(&session)[0], "alice|on call|off|");
    session.seek(250_000);
    assert_eq!(table(&session)[0], "alice|(on call)|off|");
}

#[test]
fn each_anomaly_and_abort_is_named() {
    for (settings, id) in [
        ("isolation=read-uncommitted workload=counter", "dirty-read"),
        ("isolation=read-committed workload=counter", "lost-update"),
        ("isolation=read-committed workload=counter", "non-repeatable-read"),
        ("isolation=read-committed workload=orders", "phantom-read"),
        ("workload=counter", "write-conflict"),
        ("workload=doctors", "serialization-failure"),
        ("workload=transfers for-update=on", "deadlock-victim"),
    ] {
        let mut session = mvcc().set(settings).session_at_ms(0);
        play_to(&mut session, id);
        if id == "lost-update" {
            save(&session, "lost-update");
        }
    }
}

#[test]
fn clients_that_wait_for_a_crashed_database_are_counted() {
    let session = mvcc().at_ms(320, cmd::crash("n1")).session_at_ms(1_500);
    assert_eq!(callout_id(&session), "database-down");
    assert_eq!(headline_values(&session), ["2", "3"]);
}

#[test]
fn the_boards_button_alternates_between_leaving_and_coming_back() {
    let button = |session: &Session| scene(session).board.remove(0).buttons.remove(0);
    let mut session = opening().session_at_ms(1);
    for (text, on_call) in [("Both leave", "1"), ("Back on call", "2")] {
        assert_eq!((&*button(&session).text, button(&session).press.enabled), (text, true));
        act_on_board(&mut session, 0, 0);
        session.advance(session.time_us() + 10_000, u32::MAX);
        assert!(!button(&session).press.enabled);
        session.advance(session.time_us() + 300_000, u32::MAX);
        assert_eq!(headline_values(&session)[0], on_call);
    }
}

#[test]
fn the_boards_button_updates_the_table_that_is_shown() {
    for (row, text, rows) in [
        ("likes", "Both add one", ["likes|(1)|2|", ""]),
        ("savings", "Both move 10", ["savings|(90)|80|", "checking|(110)|120|"]),
        ("order1", "Both toggle", ["order1|(placed)|none|", "order2|(none)|placed|"]),
    ] {
        let read = opening().at_ms(0, cmd::request("c3", Op::Read(row.into())));
        let mut session = read.at_ms(100, cmd::request("c3", Op::Commit)).session_at_ms(200);
        assert_eq!(scene(&session).board[0].buttons[0].text, text);
        act_on_board(&mut session, 0, 0);
        session.advance(2_000_000, u32::MAX);
        assert_eq!(table(&session), rows);
    }
}

#[test]
fn the_hints_lead_from_write_skew_to_one_doctor_on_call() {
    for seed in 1..=6 {
        let mut session = opening().seed(seed).session_at_ms(300);
        for hint in INFO.guide.hints {
            for command in session.goal().actions.iter().flat_map(|action| &action.1) {
                session.execute(command).unwrap();
            }
            let limit_us = session.time_us() + 200_000;
            assert!(step_until(&mut session, limit_us, |it| it.goal().title == hint.title), "{seed}: {}", hint.title);
        }
        session.seek(2_000_000);
        assert_eq!(headline_values(&session)[0], "1");
    }
}

#[test]
fn each_bug_is_explained() {
    for (variant, id) in [
        ("no-conflict-check", "lost-update"),
        ("no-lock-recheck", "stale-locked-read"),
        ("no-deadlock-detection", "deadlock"),
    ] {
        let (mut session, end_us) = bug_run(&ENTRY, variant);
        check(&mut session, end_us);
        save(&session, variant);
        assert_eq!(callout_id(&session), id);
    }
}

#[test]
fn the_doctors_fit_every_window() {
    check(&mut leave("isolation=snapshot"), 130_000);
    check(&mut leave("isolation=snapshot for-update=on"), 250_000);
}

#[test]
fn every_workload_fits_every_window() {
    check(&mut mvcc().set("isolation=read-uncommitted begin-every-ms=130").session_at_ms(0), 1_700_000);
    let faults = mvcc().set("for-update=on begin-every-ms=130").at_ms(500, cmd::crash("c1"));
    check(&mut faults.at_ms(900, cmd::crash("n1")).at_ms(1_100, cmd::restart("n1")).session_at_ms(0), 1_700_000);
}

#[test]
fn extreme_settings_and_changed_clusters_fit_every_window() {
    check(&mut mvcc().set("begin-every-ms=1 latency-ms=0 disk-sync-ms=0").session_at_ms(0), 50_000);
    check(&mut mvcc().set("begin-every-ms=60000 latency-ms=10000").session_at_ms(0), 90_000_000);
    let added =
        opening().at_ms(1, cmd::add_node("n2")).at_ms(10, cmd::request("n2", Op::Write("checking".into(), -99_999)));
    let mut session = added.at_ms(10, cmd::request("c1", Op::Write("checking".into(), 999_999))).session_at_ms(0);
    check(&mut session, 100_000);
    save(&session, "added");
    assert_eq!(table(&session), ["savings||100|", "checking||100|2 writes"]);
    check(&mut mvcc().at_ms(350, cmd::remove_node("n1")).session_at_ms(300), 700_000);
}
