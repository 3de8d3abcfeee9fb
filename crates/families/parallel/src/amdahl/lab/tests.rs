//! Tests of whole runs, and of the stage.

use lab::cmd;
use lab::prelude::Content;
use testkit::Scenario;
use testkit::scene::{callout_id, callout_title, check, key_moment, save, scene};

use super::super::oracle::{BARRIER, SPEEDUP_BOUND};
use super::{AmdahlLab, ENTRY};
use crate::jobs::common::testing;
use crate::jobs::oracle::TERMINATION;

fn job(settings: &str) -> Scenario<AmdahlLab> {
    Scenario::new(&ENTRY).set(settings)
}

fn speedup(scenario: &Scenario<AmdahlLab>) -> u64 {
    scenario.run_until_ms(60_000).assert_no_violation().metric("speedup-ppm")
}

#[test]
fn measured_speedups_follow_the_laws() {
    for (settings, expected) in [
        ("workers=1", 1_000_000),
        ("workers=4", 3_076_923),
        ("workers=16", 6_400_000),
        ("workers=64", 8_767_123),
        ("workers=16 law=scaled", 14_500_000),
        ("workers=16 exchange-ppm=1000", 5_839_416),
        ("workers=30 exchange-ppm=1000", 6_289_308),
        ("workers=64 exchange-ppm=1000", 5_647_723),
        ("workers=7 parallel-percent=100", 7_000_000),
        ("workers=7 parallel-percent=0", 1_000_000),
    ] {
        let measured = speedup(&job(settings));
        assert!(measured.abs_diff(expected) <= expected / 100_000, "{settings}: {measured}");
    }
}

#[test]
fn imbalance_and_exchanges_cost_speedup() {
    assert!(speedup(&job("workers=16").variant("uneven-split")) < 5_000_000);
    let [few, many] = ["workers=16", "workers=64"].map(|it| speedup(&job(it).variant("all-to-all")));
    assert!(many < few, "{few}, {many}");
}

#[test]
fn violates_speedup_bound_without_the_barrier() {
    let _proof = testkit::must_violate("speedup-bound");
    assert_eq!(job("workers=16").variant("no-barrier").run_until_ms(2_000).violated(), [BARRIER.id, SPEEDUP_BOUND.id]);
}

#[test]
fn violates_termination_if_the_process_stops_for_no_known_reason() {
    let _proof = testkit::must_violate("termination");
    let mut run = job("workers=4").run_until_ms(10);
    assert_eq!(run.apply_unobserved(cmd::pause("n1")).run_until_ms(5_000).violated(), [TERMINATION.id]);
}

#[test]
fn each_number_of_workers_runs_the_job_again() {
    let session = key_moment(&ENTRY);
    save(&session, "key");
    assert_eq!(callout_title(&session), "16 workers give a speedup of 6.4×.");
    assert_eq!(session.metrics()["done-at-ms"], 1_000);
}

#[test]
fn the_law_appears_with_the_first_parallel_run() {
    for (settings, points, top) in [("workers=1", 1, "2×"), ("workers=2", 64, "10×")] {
        let scene = scene(&job(settings).session_at_ms(7_000));
        let Content::Curve(curve) = &scene.board[1].content else { panic!("no curve") };
        assert_eq!((curve.series[0].points.len(), &*curve.y_max.1), (points, top));
    }
}

#[test]
fn the_layout_has_no_faults() {
    for (variant, settings) in [
        ("correct", "workers=1"),
        ("correct", "workers=64 law=scaled"),
        ("all-to-all", "workers=30"),
        ("uneven-split", "parallel-percent=100"),
        ("no-barrier", "workers=4"),
    ] {
        check(&mut job(settings).variant(variant).session_at_ms(0), 7_000_000);
    }
}

#[test]
fn each_button_works_early_late_twice_and_with_its_setting_already_chosen() {
    testing::check_buttons::<AmdahlLab>(&ENTRY);
}

#[test]
fn a_pause_is_not_blamed_on_the_serial_part() {
    let paused = job("workers=16").at_ms(100, cmd::pause("n1")).at_ms(2_000, cmd::resume("n1"));
    assert_eq!(callout_id(&paused.session_at_ms(4_000)), "run-disturbed");
}

#[test]
fn the_sparkline_ends_at_the_current_speedup_and_the_callout_points_at_the_exchange() {
    let fewer = job("workers=64 exchange-ppm=1000").at_ms(2_000, cmd::set_text("workers", "30"));
    let shown = scene(&fewer.session_at_ms(4_000));
    assert_eq!(shown.headlines[0].history.last(), Some(&speedup(&fewer)));
    assert!(matches!(shown.callout.unwrap().target, lab::prelude::Target::Board(place) if place.row == 1));
}

#[test]
fn a_drifting_clock_changes_neither_the_speedup_nor_its_check() {
    for drift_ppm in [-500_000, 500_000] {
        let drifting = job("workers=64").at_ms(0, cmd::clock("n1", 0, drift_ppm));
        assert_eq!(speedup(&drifting) / 1_000, 8_767);
        assert!(drifting.variant("no-barrier").run_until_ms(3_000).violated().contains(&SPEEDUP_BOUND.id));
    }
}

#[test]
fn the_checks_need_no_notes() {
    for (variant, violated) in [("correct", &[][..]), ("no-barrier", &[BARRIER.id, SPEEDUP_BOUND.id])] {
        let mut run = job("workers=16").variant(variant).start();
        run.tamper(|record, _| record.outcomes.clear()).run_until_ms(5_000);
        assert_eq!(run.violated(), violated);
    }
}

#[test]
fn announcing_the_end_does_not_satisfy_termination() {
    let mut trace = job("workers=4").run_until_ms(10).into_trace();
    trace.note("n1", crate::jobs::Note::Done).at_ms(5_000);
    assert_eq!(trace.violated(), [TERMINATION.id]);
}

#[test]
fn a_crash_fails_the_job_and_a_restart_serves_the_next() {
    testing::check_crash_and_restart::<AmdahlLab>(&ENTRY);
}

#[test]
fn a_paused_job_is_reported() {
    testing::check_pause::<AmdahlLab>(&ENTRY);
}

#[test]
fn an_early_press_keeps_the_opening_speedup() {
    let measured = |press_ms| {
        let mut scene = scene(&job("").at_ms(press_ms, cmd::set_text("workers", "16")).session_at_ms(9_000));
        let Content::Curve(mut curve) = scene.board.remove(1).content else { panic!("the curve comes second") };
        curve.series.remove(1).points
    };
    assert_eq!(measured(100), [(4, 3_076_923), (16, 6_400_000)]);
    assert_eq!(measured(100), measured(5_000));
}
