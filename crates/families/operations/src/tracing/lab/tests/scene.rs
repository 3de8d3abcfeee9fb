//! The scene at the key moments of each variant.

use lab::cmd;
use lab::prelude::{Content, Scene};
use session::BoardEffect;
use testkit::Scenario;
use testkit::scene::{callout_id, check, headline_values, key_moment, save, scene, step_to_callout, step_until};
use view::PaneQuery;
use view::pane::Block;

use super::{ENTRY, TracingLab, fail};
use crate::tracing::panes::LOGS;

fn opening() -> Scenario<TracingLab> {
    Scenario::opening(&ENTRY)
}

/// Returns the texts in the first lane of a waterfall.
fn roots(scene: &Scene, part: usize) -> Vec<String> {
    let Content::Lanes(lanes) = &scene.board[part].content else { panic!("the part has no lanes") };
    lanes.lanes[0].spans.iter().map(|span| span.text.clone()).collect()
}

#[test]
fn the_key_moment_ends_with_an_error_that_has_no_trace() {
    let mut session = key_moment(&ENTRY);
    save(&session, "key");
    for time_us in [8_080_000, 8_200_000] {
        session.seek(time_us);
        assert_eq!(callout_id(&session), "error-not-sampled");
        let scene = scene(&session);
        let slot = roots(&scene, 0).iter().position(|text| text.ends_with("failed")).unwrap();
        assert_eq!(roots(&scene, 1)[slot], "no trace");
        assert_eq!(headline_values(&session)[0], "0 of 1");
    }
}

#[test]
fn the_lab_opens_on_a_trace() {
    let session = opening().session_at_opening();
    save(&session, "opening");
    assert_eq!(callout_id(&session), "first-trace");
}

#[test]
fn the_first_button_surprises_within_ten_seconds_of_viewing() {
    for press_ms in (5_700..30_000).step_by(1_100) {
        let mut session = opening().at_ms(press_ms, fail(3)).session_at_ms(press_ms);
        assert!(step_to_callout(&mut session, "error-not-sampled", (press_ms + 20_000) * 1_000).key_moment);
        assert!(
            (session.time_us() - press_ms * 1_000) as f64 / ENTRY.info.opening.speed < 10e6,
            "pressed at {press_ms} ms"
        );
    }
}

#[test]
fn the_board_button_fails_a_request_that_tail_sampling_keeps() {
    let mut session = opening().set("sampling=tail").session_at_ms(5_700);
    let id = scene(&session).board[0].buttons[0].press.id;
    let Ok(BoardEffect::Commands(commands)) = session.board_effect(id, 0) else { panic!("the button does nothing") };
    session.execute(&commands[0]).unwrap();
    assert!(roots(&step_to_callout(&mut session, "error-kept", 20_000_000), 1).contains(&"#6 failed".to_owned()));
    session.seek(session.time_us() + 1_000_000);
    save(&session, "tail");
}

#[test]
fn each_bug_has_a_callout_that_correct_tracing_never_gets() {
    for (variant, id) in
        [("drops-context", "trace-split"), ("each-decides", "trace-hole"), ("averages-percentiles", "averaged-p99")]
    {
        let mut session = opening().variant(variant).session_at_ms(0);
        step_to_callout(&mut session, id, 20_000_000);
        save(&session, variant);
        check(&mut session, 9_000_000);
        assert!(!step_until(&mut opening().session_at_ms(0), 9_000_000, |it| callout_id(it) == id));
    }
}

#[test]
fn faults_are_explained() {
    for (name, fault, id) in [
        ("timeout", cmd::crash("n3"), "timeout-traced"),
        ("lost-span", cmd::cut("n3", "m1"), "span-lost"),
        ("web-down", cmd::crash("n1"), "first-service-down"),
        ("collector-down", cmd::crash("m1"), "collector-down"),
    ] {
        let mut session = opening().set("sample-percent=100").at_ms(5_700, fault).session_at_ms(5_700);
        step_to_callout(&mut session, id, 20_000_000);
        save(&session, name);
    }
}

#[test]
fn the_logs_show_an_error_whose_trace_is_gone() {
    for (sampling, trace) in [("sampling=head", "none"), ("sampling=tail", "kept")] {
        let session = opening().set(sampling).at_ms(5_900, fail(1)).session_at_ms(8_000);
        let pane = session.pane(LOGS.id, &PaneQuery::default()).unwrap();
        let [Block::Table(table)] = &pane.blocks[..] else { panic!("the pane has no table") };
        let cells: Vec<_> = table.rows.iter().flat_map(|row| row.cells.iter().flatten()).map(|it| &it.text).collect();
        assert_eq!(cells, [trace, "error", "error", "error"]);
    }
}

#[test]
fn the_scene_fits_every_window() {
    for (name, scenario) in [
        ("usual", opening()),
        ("four", opening().set("services=4")),
        ("smallest", opening().set("services=1 sample-percent=0")),
        ("largest", opening().set("services=8 sampling=tail interval-ms=200 timeout-ms=60000")),
    ] {
        let mut session = scenario.at_ms(2_000, fail(2)).at_ms(6_500, cmd::crash("n1")).session_at_ms(0);
        check(&mut session, 7_000_000);
        save(&session, name);
    }
}
