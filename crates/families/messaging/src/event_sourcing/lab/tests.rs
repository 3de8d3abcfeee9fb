//! Tests of whole runs: the figures, faults, bugs and the stage.

use algorithms::streams::Conflict;
use lab::cmd;
use lab::info::predicate::Predicate;
use lab::prelude::Content;
use serde_json::json;
use session::{BoardEffect, Run};
use sim::{Named, NodeId};
use testkit::Scenario;
use testkit::scene::{callout_title, check, headline_values, problems, save, scene};

use super::{BankLab, ENTRY, Op};
use crate::event_sourcing::Note;
use crate::events::account::Change;
use crate::events::{ACCOUNT, Append, CommandId, STORE, StoreNote};

type Bank = Scenario<BankLab>;

fn quiet(settings: &str) -> Bank {
    Scenario::new(&ENTRY).set("write-every-ms=0 latency-ms=10..10").set(settings)
}

fn at_120() -> Bank {
    let ops = [Op::Open, Op::Deposit(100), Op::Withdraw(30), Op::Deposit(50)];
    quiet("").commands(ops.map(|op| cmd::request("c1", op).at_ms(1_000)))
}

fn race(bank: Bank, at_ms: u64) -> Bank {
    bank.commands(["c1", "c2"].map(|client| cmd::request(client, Op::Withdraw(100)).at_ms(at_ms)))
}

fn watched() -> Bank {
    Scenario::of_story(&ENTRY)
}

#[test]
fn the_balance_is_the_fold_and_a_refusal_appends_nothing() {
    let run = at_120().at_ms(2_000, cmd::request("c1", Op::Withdraw(200))).run_until_ms(3_000);
    assert_eq!(run.assert_no_violation().metrics(["balance", "events", "refused"]), [120, 4, 1]);
}

#[test]
fn only_the_expected_version_prevents_a_double_spend() {
    let run = race(at_120(), 2_000).run_until_ms(3_000);
    assert_eq!(run.assert_no_violation().metrics(["conflicts", "refused", "balance"]), [1, 1, 20]);
    let run = race(at_120(), 2_000).variant("check-then-append").run_until_ms(3_000);
    assert_eq!((run.metric("overdrawn"), run.violated()), (80, vec!["no-overdraft"]));
}

#[test]
fn four_concurrent_deposits_conflict_six_times() {
    let deposits = || ["c1", "c2", "c3", "c4"].map(|client| cmd::request(client, Op::Deposit(1)).at_ms(2_000));
    for settings in ["", "disk-sync-ms=0..0", "disk-sync-ms=0..0 latency-ms=0..0"] {
        let run = at_120().set(settings).commands(deposits()).run_until_ms(3_000);
        assert_eq!(run.metrics(["conflicts", "balance"]), [6, 124], "{settings}");
    }
}

#[test]
fn snapshots_shorten_the_replay() {
    for (every, replayed) in [(100, 50), (0, 1_050)] {
        let bank = quiet(&format!("history=1050 snapshot-every={every}"));
        let run = bank.at_ms(1_000, cmd::request("c1", Op::Deposit(1))).run_until_ms(2_000);
        assert_eq!(run.metrics(["replayed-last", "events"]), [replayed, 1_051]);
    }
}

#[test]
fn only_the_outbox_survives_a_crash_after_the_append() {
    let bank = quiet("history=1").at_ms(1_000, cmd::request("c1", Op::Deposit(5)));
    let bank = bank.at_ms(1_050, cmd::crash("n1")).at_ms(1_100, cmd::restart("n1"));
    assert_eq!(bank.run_until_ms(5_000).assert_no_violation().metrics(["balance", "unpublished"]), [5, 0]);
    assert_eq!(bank.variant("append-then-publish").run_until_ms(5_000).violated(), ["published"]);
}

#[test]
fn a_lost_reply_does_not_repeat_a_deposit() {
    let bank = quiet("history=1").at_ms(1_000, cmd::request("c1", Op::Deposit(5)));
    let run = bank.at_ms(1_035, cmd::cut("n1", "c1")).at_ms(1_500, cmd::heal_all()).run_until_ms(3_000);
    assert_eq!(run.metrics(["balance", "accepted", "waiting"]), [5, 1, 0]);
}

#[test]
fn old_events_are_archived_and_both_sides_recover() {
    let bank = quiet("history=4000 write-every-ms=10 latency-ms=0..0 disk-sync-ms=0..0");
    let bank = bank.commands(["n1", "n2"].map(|node| cmd::crash(node).at_ms(2_000)));
    let run = bank.commands(["n1", "n2"].map(|node| cmd::restart(node).at_ms(2_001))).run_until_ms(2_105);
    let log = &run.assert_no_violation().node("n1").store().unwrap().store.log;
    assert!(log.archive().position > 0);
    assert_eq!(run.detail("n2")["position"], run.oracle().head);
}

#[test]
fn a_full_disk_holds_a_bounded_number_of_responses() {
    let bank = quiet("history=1").at_ms(500, cmd::disk("n1", sim::DiskMode::Full));
    let bank = bank.at_ms(1_000, cmd::request("c1", Op::Deposit(5)));
    let mut run = bank.run_until_ms(2_000_000);
    let steps = run.world().step_count();
    run.apply(cmd::disk("n1", sim::DiskMode::Normal)).run_until_ms(2_002_000);
    assert!(run.world().step_count() - steps < 600);
    assert_eq!(run.assert_no_violation().metrics(["balance", "accepted"]), [5, 1]);
}

#[test]
fn bad_operations_leave_the_run_unchanged() {
    let mut session = watched().session_at_ms(1_000);
    let digest = session.state_hash();
    for op in [json!({"deposit": 0}), json!({"withdraw": -5}), json!({"read-at": "x"}), json!("close")] {
        assert!(session.apply(&json!({"do": "request", "node": "c1", "op": op})).is_err(), "{op}");
    }
    assert!(session.apply(&json!({"do": "set", "key": "snapshot-every", "value": 10_001})).is_err());
    assert_eq!(session.state_hash(), digest);
}

#[test]
fn dragging_the_cursor_reads_the_past() {
    let mut session = watched().session_at_ms(500);
    let BoardEffect::Commands(commands) = session.board_effect(0, 3).unwrap() else { panic!("the run restarts") };
    session.execute(&commands[0]).unwrap();
    session.advance(800_000, u32::MAX);
    assert_eq!(callout_title(&session), "At version 3 the balance was 70.");
}

#[test]
fn the_guide_appends_an_event_rejects_a_double_spend_and_reads_the_past() {
    for (button, balances) in [(0, ["150", "50", "50"]), (1, ["110", "10", "10"])] {
        let mut session = Run::of_opening(&ENTRY).unwrap().into_plain().unwrap().open().unwrap();
        session.go_to_opening();
        for (step, balance) in balances.into_iter().enumerate() {
            session.execute_all(&session.goal().actions[if step == 0 { button } else { 0 }].1).unwrap();
            check(&mut session, 1_200_000 * (step as u64 + 1));
            assert_eq!((session.goal().done.len(), &*headline_values(&session)[0]), (step + 1, balance));
        }

        let Content::Strips(stream) = scene(&session).board.remove(0).content else { panic!("no strips") };
        assert_eq!(stream.rows[1].cursors[0].label, "balance then: 70");
        assert_eq!(stream.rows[2].label, "Rejected");
    }
}

#[test]
fn only_a_conflict_on_the_shown_account_advances_its_hint() {
    assert_eq!(ENTRY.info.guide.hints[1].when, Predicate::Note("conflict"));
    let id = CommandId { client: NodeId(3), incarnation: 0, number: 0 };
    for (account, name) in [(ACCOUNT, "conflict"), (ACCOUNT + 1, "conflict-elsewhere")] {
        let append = Append { id, account, expected: Some(0), change: Change::Opened };
        assert_eq!(
            Note::Store(StoreNote::Conflict { append, conflict: Conflict { expected: 0, actual: 1 } }).name(),
            name
        );
    }
}

#[test]
fn the_scene_fits() {
    save(&race(watched(), 500).session_at_ms(870), "key");
    save(&race(watched(), 500).variant("check-then-append").session_at_ms(950), "overdraft");
    save(&Bank::new(&ENTRY).variant("global-version").session_at_ms(4_015), "gaps");
    save(&watched().at_ms(500, cmd::request("c1", Op::ReadAt(3))).session_at_ms(800), "read");
    let bugs = ENTRY.info.variants[1..].iter().map(|it| Bank::new(&ENTRY).variant(it.id));
    for bank in bugs.chain([race(watched(), 500), quiet("clients=1"), race(quiet("history=4000"), 500)]) {
        let problems = problems(&mut bank.session_at_ms(0), 3_100_000, 11);
        assert!(problems.is_empty(), "{problems:#?}");
    }
}

#[test]
fn the_deadline_waits_for_writes_that_a_slow_disk_has_queued() {
    let slow =
        sim::Command::<Op>::Disk { node: STORE, mode: sim::DiskMode::Slow, sync_us: Some((3_000_000, 3_000_000)) };
    let bank =
        Bank::new(&ENTRY).set("clients=2").at_ms(2_000, slow).at_ms(6_000, cmd::disk("n1", sim::DiskMode::Normal));
    let run = bank.at_ms(30_000, cmd::set_text("write-every-ms", "0")).run_until_ms(32_000);
    assert_eq!((run.assert_no_violation().metric("unpublished"), run.suspended()), (0, vec![]));
}

#[test]
fn a_narrow_link_to_the_broker_suspends_the_deadline() {
    let narrow = sim::LinkChange { bandwidth_bps: Some(50), ..sim::LinkChange::default() };
    let run = at_120().at_ms(500, cmd::link("n1", "n3", narrow)).run_until_ms(10_000);
    assert_eq!(run.assert_no_violation().suspended(), ["published"]);
}

#[test]
fn removing_the_store_loses_its_events() {
    let run = at_120().at_ms(3_000, cmd::remove_node("n1")).run_until_ms(4_000);
    assert_eq!((run.assert_no_violation().metric("lost"), run.suspended()), (4, vec!["projection-equals-replay"]));
}

#[test]
fn a_conflict_stays_in_the_headline_while_nothing_else_happens() {
    let withdrawals = ["c1", "c2"].map(|client| cmd::request(client, Op::Withdraw(100)).at_ms(500));
    let session = Scenario::<BankLab>::of_story(&ENTRY).commands(withdrawals).session_at_ms(10_000);
    assert_eq!(headline_values(&session), ["20", "1"]);
}
