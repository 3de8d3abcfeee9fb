//! Tests of what the stage shows at the key moments, of its buttons and of its layout.

use session::{BoardEffect, Run, Session};
use testkit::Scenario;
use testkit::scene::{callout_id, check, headline_values, key_moment, save, scene};

use super::*;
use crate::worker_pool::ENTRY;

fn watched() -> Scenario<PoolLab> {
    Scenario::of_story(&ENTRY)
}

fn dots(session: &Session, part: usize) -> Vec<(u64, u64)> {
    let Content::Curve(curve) = &scene(session).board[part].content else { panic!("no curve") };
    curve.series[1].points.clone()
}

#[test]
fn each_pool_size_leaves_a_dot_on_both_curves() {
    let session = key_moment(&ENTRY);
    save(&session, "key");
    assert_eq!(callout_id(&session), "pool-too-large");
    assert_eq!(headline_values(&session), ["20/s", "1.4 s"]);
    assert_eq!(dots(&session, 1), [(2, 5_714), (4, 11_428), (7, 20_000), (14, 20_000), (28, 20_000)]);
    assert_eq!(dots(&session, 2), [(2, 350), (4, 350), (7, 350), (14, 700), (28, 1_400)]);
}

#[test]
fn the_throughput_axis_does_not_give_away_the_limit() {
    let scene = scene(&watched().set("workers=4").session_at_ms(3_000));
    let Content::Curve(curve) = &scene.board[1].content else { panic!("no curve") };
    assert_eq!(curve.y_max.1, "11/s");
}

#[test]
fn a_smaller_pool_is_measured_once_the_line_is_gone() {
    let session = watched().set("workers=28").at_ms(4_000, cmd::set(Config::WORKERS, 3)).session_at_ms(7_000);
    assert_eq!(dots(&session, 2), [(3, 350), (28, 1_400)]);
    assert_eq!(headline_values(&session)[1], "350 ms");
    assert_eq!(callout_id(&session), "store-idle");
}

#[test]
fn the_buttons_stop_and_rerun_the_pool() {
    let session = watched().at_ms(100, cmd::set(Config::WORKERS, 3)).session_at_ms(1_000);
    assert!(matches!(session.board_effect(STOP, 0).unwrap(), BoardEffect::Commands(commands) if commands.len() == 1));
    let BoardEffect::Restart(run) = session.board_effect(RERUN, 0).unwrap() else { panic!("no restart") };
    let mut rerun = run.open().unwrap();
    rerun.seek(2_000_000);
    assert_eq!(dots(&rerun, 2), [(3, 350)]);
}

#[test]
fn each_situation_is_explained_in_a_layout_without_faults() {
    for (name, scenario, time_ms, id) in [
        ("opening", watched(), 4_000, ""),
        ("smallest", watched().set("workers=1 frontier=0 store-ms=0"), 1_000, ""),
        ("largest", watched().set("workers=64 frontier=1000"), 7_000, "pool-too-large"),
        ("stopped", watched().at_ms(500, cmd::request(PROCESS, Op::Stop)), 2_000, "shut-down"),
        ("crawl", watched().set("scenario=crawl workers=4"), 2_500, "frontier-full"),
        ("dropped", watched().variant("mark-before-enqueue"), 4_000, "pages-dropped"),
        ("deadlock", watched().variant("blocks-on-frontier"), 3_000, "deadlock"),
    ] {
        let session = scenario.session_at_ms(time_ms);
        save(&session, name);
        assert_eq!(callout_id(&session), id);
        check(&mut scenario.session_at_ms(0), time_ms * 1_000);
    }
}

#[test]
fn the_headline_follows_the_curve_when_the_pool_shrinks() {
    let shrunk = watched().set("workers=14").at_ms(4_000, cmd::set(Config::WORKERS, 1));
    assert_eq!(headline_values(&shrunk.session_at_ms(4_100)), ["–", "–"]);
    assert_eq!(headline_values(&shrunk.session_at_ms(5_800)), ["2.86/s", "350 ms"]);
}

#[test]
fn the_guide_gains_throughput_before_it_meets_the_bottleneck() {
    let mut session = Run::of_opening(&ENTRY).unwrap().into_plain().unwrap().open().unwrap();
    session.go_to_opening();
    assert_eq!(headline_values(&session), ["5.71/s", "350 ms"]);
    for (hints, figures) in [(1, ["17/s", "350 ms"]), (2, ["20/s", "1 s"])] {
        session.execute_all(&session.goal().actions[0].1).unwrap();
        assert_eq!(session.goal().done.len(), hints - 1, "the new pool has yet to be measured");
        let until_us = session.time_us() + 5_000_000;
        check(&mut session, until_us);
        assert_eq!(session.goal().done.len(), hints);
        assert_eq!(headline_values(&session), figures);
    }
    assert_eq!(scene(&session).board[0].title, "7 busy, 13 waiting for the store");
}

#[test]
fn each_worker_is_drawn_with_its_job() {
    let tiles = |settings| {
        let Content::Graph(graph) = scene(&watched().set(settings).session_at_ms(320)).board.remove(0).content else {
            panic!("no graph")
        };
        graph.tiles.iter().map(|tile| format!("{}/{}", tile.title, tile.text)).collect::<Vec<_>>()
    };
    assert_eq!(tiles("workers=2"), ["Job queue/next: 2", "Store/job 0", "Worker 1/saves 0", "Worker 2/waiting"]);
    assert_eq!(tiles("workers=64")[21..], ["Worker 20/waiting", "+44 more/"]);
}
