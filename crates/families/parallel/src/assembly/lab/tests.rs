//! Tests of whole runs, and of the stage.

use lab::cmd;
use lab::prelude::Content;
use session::BoardEffect;
use testkit::Scenario;
use testkit::scene::{bug_run, callout_id, callout_title, check, key_moment, save, scene};

use super::super::oracle::FAITHFUL_CONTIGS;
use super::{AssemblyLab, ENTRY};
use crate::jobs::common::testing;
use crate::jobs::oracle::TERMINATION;

fn job(settings: &str) -> Scenario<AssemblyLab> {
    Scenario::new(&ENTRY).set(settings)
}

fn result<const N: usize>(settings: &str, metrics: [&str; N]) -> [u64; N] {
    job(settings).run_until_ms(5_000).assert_no_violation().metrics(metrics)
}

#[test]
fn contigs_end_at_the_gaps() {
    assert_eq!(result("gaps=0", ["contigs", "longest-contig"]), [1, 1_300]);
    assert_eq!(result("gaps=3", ["contigs", "longest-contig"]), [4, 340]);
    assert_eq!(result("gaps=1 workers=5", ["contigs", "longest-contig"]), [2, 980]);
    assert_eq!(result("min-overlap=21", ["contigs", "longest-contig"]), [64, 40]);
}

#[test]
fn more_workers_stop_helping() {
    assert_eq!([1, 8, 16, 64].map(|it| result(&format!("workers={it}"), ["done-at-ms"])[0]), [3_200, 700, 600, 650]);
    assert_eq!(result("workers=8", ["utilisation-ppm"]), [696_428]);
}

#[test]
fn short_overlaps_match_by_chance() {
    let is_wrong = |&seed: &u64| {
        job("gaps=0").variant("short-overlap").seed(seed).run_until_ms(1_000).violated() == [FAITHFUL_CONTIGS.id]
    };
    assert!((0..20).filter(is_wrong).count() >= 18);
}

#[test]
fn violates_termination_if_the_process_stops_for_no_known_reason() {
    let _proof = testkit::must_violate("termination");
    let mut run = job("workers=8").run_until_ms(10);
    assert_eq!(run.apply_unobserved(cmd::pause("n1")).run_until_ms(5_000).violated(), [TERMINATION.id]);
}

#[test]
fn a_column_runs_the_job_on_that_many_workers() {
    let mut session = key_moment(&ENTRY);
    save(&session, "key");
    session.seek(1_500_000);
    let BoardEffect::Commands(commands) = session.board_effect(64, 0).unwrap() else { panic!("a restart") };
    session.execute(&commands[0]).unwrap();
    session.seek(2_500_000);
    save(&session, "slower");
    assert_eq!(callout_title(&session), "64 workers are slower than 16.");
}

#[test]
fn the_tree_halves_at_each_level_and_an_early_press_keeps_the_opening_time() {
    let board = scene(&job("").at_ms(100, cmd::set_text("workers", "16")).session_at_ms(1_000)).board;
    let [Content::Ranges(tree), Content::Histogram(times)] = [&board[0].content, &board[1].content] else {
        panic!("{board:?}")
    };
    assert_eq!(tree.rows.iter().map(|row| row.bars.len()).collect::<Vec<_>>(), [16, 8, 4, 2, 1, 0, 0]);
    let times: Vec<_> = times.iter().map(|it| (it.label.as_str(), it.count)).collect();
    assert_eq!(times, [("try 4", 0), ("8*", 700), ("16", 600), ("try 32", 0), ("try 64", 0)]);
    assert_eq!(board[1].title, "Job time in ms (* projected)");
}

#[test]
fn a_job_that_has_finished_is_not_called_projected() {
    let late = job("").at_ms(1_000, cmd::set_text("workers", "16"));
    let repeated = job("").at_ms(100, cmd::set_text("workers", "16")).at_ms(1_000, cmd::set_text("workers", "8"));
    for scenario in [late, repeated] {
        assert_eq!(scene(&scenario.session_at_ms(2_000)).board[1].title, "Job time in ms, by workers");
    }
}

#[test]
fn the_layout_has_no_faults() {
    check(&mut job("workers=1").at_ms(100, cmd::set_text("workers", "64")).session_at_ms(0), 800_000);
    let (mut session, end_us) = bug_run(&ENTRY, "short-overlap");
    session.seek(end_us);
    check(&mut session, end_us + 300_000);
    assert_eq!(callout_id(&session), "false-contig");
}

#[test]
fn each_button_works_early_late_twice_and_with_its_setting_already_chosen() {
    testing::check_buttons::<AssemblyLab>(&ENTRY);
}

#[test]
fn a_pause_is_not_blamed_on_the_merges() {
    let more = job("workers=8").at_ms(1_000, cmd::set_text("workers", "16"));
    let paused = more.at_ms(1_100, cmd::pause("n1")).at_ms(2_000, cmd::resume("n1"));
    assert_eq!(callout_id(&paused.session_at_ms(4_000)), "merges-idle-workers");
}

#[test]
fn a_crash_fails_the_job_and_a_restart_serves_the_next() {
    testing::check_crash_and_restart::<AssemblyLab>(&ENTRY);
}

#[test]
fn a_paused_job_is_reported() {
    testing::check_pause::<AssemblyLab>(&ENTRY);
}
