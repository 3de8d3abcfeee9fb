//! The scene at its key moments.

use lab::cmd;
use lab::prelude::{CellState, Mark};
use session::Session;
use testkit::Scenario;
use testkit::scene::{
    bug_run, callout_id, callout_title, card, check, headline_values, key_moment, press_first_button, save, scene,
    values,
};

use super::super::{Config, ENTRY};
use super::{MachineLab, Op};

fn opening() -> Scenario<MachineLab> {
    Scenario::opening(&ENTRY)
}

fn quiet() -> Scenario<MachineLab> {
    Scenario::new(&ENTRY).set("command-every-ms=0")
}

/// A node's tape, with a `!` after each red cell.
fn tape(session: &Session, node: &str) -> String {
    let owner = card(session, node).node;
    let shelf = scene(session).shelves.into_iter().find(|shelf| shelf.owner == owner).unwrap();
    let cells = shelf.cells.into_iter().map(|it| it.text + if it.state == CellState::AtRisk { "!" } else { "" });
    cells.collect::<Vec<_>>().join(" ")
}

#[test]
fn replicas_that_apply_the_same_log_show_the_same_state() {
    save(&opening().session_at_ms(600), "opening");
    let session = opening().session_at_ms(1_200);
    for replica in ["n1", "n2", "n3"] {
        assert_eq!(tape(&session, replica), "start stop start");
        assert_eq!(values(&card(&session, replica)), ["STARTED", "400 ms", "900 ms"]);
    }
    assert_eq!(headline_values(&session), ["0", "0"]);
    assert_eq!(callout_id(&session), "");
}

#[test]
fn the_tapes_turn_red_from_the_first_clock_read() {
    let session = key_moment(&ENTRY);
    save(&session, "key");
    assert_eq!(callout_id(&session), "diverged");
    assert_eq!(headline_values(&session), ["3", "0"]);
    assert_eq!(tape(&session, "n1"), "start stop start stop!");
    let marks: Vec<Mark> = card(&session, "n1").rows.iter().map(|row| row.mark).collect();
    assert_eq!(marks, [Mark::Plain, Mark::Wrong, Mark::Wrong]);
}

#[test]
fn the_first_button_forks_the_replicas_within_ten_seconds_of_playback() {
    let wait_ms = (10_000.0 * ENTRY.info.opening.speed) as u64;
    for time_ms in (80..1_400).step_by(110) {
        let scenario = opening().at_ms(time_ms, cmd::set(Config::LOCAL_CLOCK, true));
        assert_eq!(callout_id(&scenario.session_at_ms(time_ms + wait_ms)), "diverged");
    }
}

#[test]
fn the_hints_lead_from_the_clock_read_to_a_replay() {
    for seed in 1..=6 {
        let mut session = Scenario::<MachineLab>::new(&ENTRY).seed(seed).session_at_ms(300);
        for done in 1..=2 {
            press_first_button(&mut session);
            // The first hint waits until the headline shows a diverged replica.
            session.seek(session.time_us() + 3_000_000);
            assert_eq!(session.goal().done.len(), done, "seed {seed}: {:?}", headline_values(&session));
        }
        assert_eq!(session.goal().tour, "one-clock-read");
    }
}

#[test]
fn only_the_replica_that_left_the_log_order_is_red() {
    let race = quiet().variant("own-order").set("latency-ms=50..50");
    let race = race.at_ms(100, cmd::request("n1", Op::Start)).at_ms(101, cmd::request("n2", Op::Stop));
    let session = race.session_at_ms(500);
    save(&session, "own-order");
    assert_eq!(["n1", "n2", "n3"].map(|node| tape(&session, node)), ["start stop", "stop! start!", "start stop"]);
    assert_eq!(headline_values(&session), ["1", "0"]);
}

#[test]
fn lag_and_a_crash_are_not_divergence() {
    let cut = opening().at_ms(400, cmd::cut("log", "n3")).session_at_ms(2_000);
    assert_eq!(callout_title(&cut), "Replica C is falling behind.");
    assert_eq!(headline_values(&cut)[0], "0");
    let mut session = opening().at_ms(800, cmd::crash("n2")).at_ms(1_300, cmd::restart("n2")).session_at_ms(1_200);
    save(&session, "crashed");
    assert_eq!(callout_title(&session), "Replica B has lost its state.");
    assert_eq!(headline_values(&session), ["0", "3"]);
    session.seek(1_650_000);
    assert_eq!(callout_title(&session), "Replica B replayed the log.");
    assert_eq!(card(&session, "n2").rows, card(&session, "n1").rows);
}

#[test]
fn a_replay_that_reads_the_clock_is_called_out() {
    let scenario = opening().set("local-clock=on").at_ms(800, cmd::crash("n2")).at_ms(800, cmd::restart("n2"));
    assert_eq!(callout_id(&scenario.session_at_ms(1_200)), "replay-diverged");
}

#[test]
fn each_bug_run_ends_with_its_callout() {
    let bugs = [("reads-the-clock", "diverged"), ("own-order", "wrong-order")];
    for (variant, id) in bugs {
        let (mut session, end_us) = bug_run(&ENTRY, variant);
        check(&mut session, end_us);
        assert_eq!(callout_id(&session), id);
    }
}

#[test]
fn the_scene_fits_every_window() {
    let faults =
        opening().at_ms(900, cmd::crash("n2")).at_ms(7_500, cmd::restart("n2")).at_ms(8_500, cmd::crash("log"));
    let largest = opening().set("nodes=4 local-clock=on");
    save(&largest.session_at_ms(6_000), "largest");
    let grown = opening().set("nodes=2").at_ms(2_000, cmd::add_node("n4"));
    for scenario in [faults, largest, grown] {
        check(&mut scenario.session_at_ms(0), 9_000_000);
    }
}
