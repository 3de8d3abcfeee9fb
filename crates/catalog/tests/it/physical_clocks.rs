//! The clock synchronization lab from a user's point of view: asymmetric latency, clocks that are set by hand, and the
//! error chart at any moment of a run.

use serde_json::{Value, json};
use session::{Run, Session};
use testkit::scene::status;
use view::PaneQuery;
use view::pane::{Block, Chart, Facts, Pane, Table};

fn open(variant: &str, set: &[(&str, &str)], commands: &Value) -> Session {
    let mut run = Run::of_lab(catalog::catalog(), "physical-clocks").unwrap();
    run.variant = run.entry.info.variant(variant).unwrap();
    for (key, value) in set {
        run.settings.set(run.entry.info.params, key, value).unwrap();
    }
    run.set_commands(commands).unwrap();
    run.open().unwrap()
}

/// Settings for clocks without skew or drift, and a network without jitter.
const EXACT: [(&str, &str); 4] = [("skew-ms", "0"), ("drift-ppm", "0"), ("wait-us", "0"), ("latency-ms", "10")];

/// Returns the blocks of the clock error pane for a time window, or by default for the whole run.
fn blocks(session: &Session, window: Option<&str>) -> (Facts, Chart, Table) {
    let args = window.map(|window| ("window".to_owned(), window.to_owned())).into_iter().collect();
    let Pane { blocks, .. } = session.pane("clock-error", &PaneQuery { args }).unwrap();
    match <[Block; 3]>::try_from(blocks) {
        Ok([Block::Chart(chart), Block::Facts(facts), Block::Table(table)]) => (facts, chart, table),
        other => panic!("a chart, facts and a table, not {other:?}"),
    }
}

/// The chart of the whole run.
fn chart(session: &Session) -> Chart {
    blocks(session, None).1
}

/// Returns how far a node's clock is ahead now, followed by the node's own estimate of that offset and the estimate's
/// uncertainty, all in µs. Returns `None` while the node is down.
pub fn reading(session: &Session, node: &str) -> Option<(i64, Option<(i64, i64)>)> {
    let series = chart(session).series.into_iter().find(|series| series.item.text == node).unwrap();
    let (at_us, error_us) = *series.line.last().unwrap();
    assert_eq!(at_us, session.time_us());
    let band = series.band.last().and_then(|(_, band)| *band);
    Some((error_us?, band.map(|(low, high)| ((low + high) / 2, (high - low) / 2))))
}

/// Like [`reading`], for a node that must be running.
fn live_reading(session: &Session, node: &str) -> (i64, Option<(i64, i64)>) {
    reading(session, node).expect("it runs")
}

/// Returns a node's label and remark on the stage.
fn label(session: &Session, node: &str) -> (String, Option<String>) {
    let node = session.stage().nodes.into_iter().find(|known| known.id == node).unwrap();
    (node.label, node.remark)
}

#[test]
fn latencies_of_60_and_10_ms_cause_a_25_ms_error_that_the_client_cannot_see() {
    for scheme in ["0", "2", "3"] {
        let set = [&EXACT[..], &[("towards-ms", "50"), ("scheme", scheme), ("serve-us", "0")]].concat();
        let mut session = open("correct", &set, &json!([]));
        session.seek(6_000_000);
        assert_eq!(live_reading(&session, "n2").0, 25_000, "scheme {scheme}");
        assert_eq!(label(&session, "n2"), ("+25 ms".to_owned(), Some("estimates 0.0 ms".to_owned())));
        assert_eq!(label(&session, "n1").1.as_deref(), Some("+50 ms inbound"));
        assert_eq!((status(&session, "confidently-wrong"), status(&session, "converges")), ("met", "pending"));
        assert_eq!(status(&session, "within-half-the-delay"), "holds");

        // Once the latency is symmetric again, the clocks converge.
        session.apply(&json!({"do": "set", "key": "towards-ms", "value": 0})).unwrap();
        session.seek(9_000_000);
        assert_eq!((live_reading(&session, "n2").0, status(&session, "converges")), (0, "met"));
    }
}

#[test]
fn half_of_the_server_processing_time_adds_to_cristians_error_but_not_to_ntps() {
    // Each direction takes 10 ms, and the server 8 ms. Cristian's clients know that the minimum latency is 10 ms.
    for (scheme, error_us, bound_us) in [("0", 4_000, 4_000), ("2", 0, 10_000)] {
        let mut session =
            open("correct", &[&EXACT[..], &[("scheme", scheme), ("serve-us", "8000")]].concat(), &json!([]));
        session.seek(4_000_000);
        let (now_us, claim) = live_reading(&session, "n2");
        let (believed_us, stated_us) = claim.expect("it has measured");
        assert_eq!((now_us, believed_us), (error_us, 0), "scheme {scheme}");
        assert!((bound_us..bound_us + 200).contains(&stated_us), "scheme {scheme}: {stated_us}");
        assert_eq!((status(&session, "truth-in-band"), status(&session, "converges")), ("holds", "met"));
    }
}

#[test]
fn a_clock_that_is_set_ahead_slews_back_without_running_backward() {
    let ahead = json!([{"at_us": 2_000_000, "do": "clock", "node": "n3", "offset_us": 80_000}]);
    let mut session = open("correct", &EXACT, &ahead);
    session.seek(2_000_000);
    assert_eq!(live_reading(&session, "n3"), (80_000, live_reading(&session, "n3").1));

    let mut before_us = 80_000;
    for moment in 0..40u64 {
        session.seek(2_000_000 + moment * 100_000);
        let (error_us, _) = live_reading(&session, "n3");
        // Slewing removes at most 5 ms (5 %) of the error per 100 ms, so the clock never runs backward.
        assert!((before_us - 5_001..=before_us).contains(&error_us), "{error_us} after {before_us}");
        before_us = error_us;
    }
    assert_eq!(before_us, 0);
    assert_eq!(status(&session, "never-back"), "holds");

    let mut session = open("steps-backwards", &EXACT, &ahead);
    session.seek(4_000_000);
    assert_eq!((status(&session, "never-back"), live_reading(&session, "n3").0), ("violated", 0));
}

#[test]
fn the_chart_is_the_same_after_seeking_as_in_a_fresh_run() {
    let commands = json!([
        {"at_us": 1_500_000, "do": "crash", "node": "n2"},
        {"at_us": 2_500_000, "do": "restart", "node": "n2"},
        {"at_us": 3_000_000, "do": "clock", "node": "n3", "offset_us": -40_000, "drift_ppm": 300},
        {"at_us": 3_500_000, "do": "set", "key": "towards-ms", "value": 30},
    ]);
    let chart = |session: &mut Session, at_us: u64| -> Chart {
        session.seek(at_us);
        chart(session)
    };
    let moments = [4_000_000, 700_000, 30_000_000, 2_000_000, 12_345_678, 2_000_001];

    let mut session = open("correct", &[], &commands);
    for at_us in moments {
        let here = chart(&mut session, at_us);
        assert_eq!(here, chart(&mut open("correct", &[], &commands), at_us), "at {at_us}");
        assert_eq!((here.now, here.series.len()), (Some(at_us), 4));
        for series in &here.series {
            let line = &series.line;
            assert!(line.len() <= 513 && line.is_sorted_by_key(|(spot_us, _)| spot_us));
            assert_eq!((line[0].0, line.last().unwrap().0), (0, at_us));
        }
    }

    // While a node is down, its clock has no reading, and the pane says that it is down.
    let here = chart(&mut session, 2_000_000);
    let server = &here.series[0];
    assert!(server.band.is_empty() && server.line.iter().all(|(_, error_us)| *error_us == Some(0)));
    let spoken = session.pane("clock-error", &PaneQuery::default()).unwrap().spoken();
    assert!(reading(&session, "n2").is_none() && spoken.contains("n2, down: Offset down."), "{spoken}");
}

#[test]
fn the_table_agrees_with_the_chart_and_a_short_window_shows_the_end_of_the_run() {
    let mut session = open("correct", &[&EXACT[..], &[("towards-ms", "50")]].concat(), &json!([]));
    session.seek(6_000_000);
    let (facts, all, table) = blocks(&session, None);

    assert_eq!(live_reading(&session, "n2"), (25_000, Some((0, 35_001))));
    let cells =
        |row: usize| table.rows[row].cells.iter().map(|cell| cell.iter().map(|item| item.text.as_str()).collect());
    assert_eq!(cells(0).collect::<Vec<String>>(), ["0.0 ms", "reference", ""]);
    assert_eq!(cells(1).collect::<Vec<String>>(), ["+25.0 ms", "0.0 ms", "± 35.0 ms"]);

    let acts = |facts: &Facts| -> Vec<String> {
        facts.groups[0].facts[0].value[0].acts.iter().map(|act| act.title.clone()).collect()
    };
    assert_eq!((acts(&facts), all.from), (vec!["Shorter window".to_owned()], 0));

    let (facts, chart, _) = blocks(&session, Some("0"));
    assert_eq!((acts(&facts), chart.from), (vec!["Longer window".to_owned()], 5_000_000));
    // The window changes only the visible range, not the series.
    assert_eq!(chart.series, all.series);

    for nonsense in ["", "-1", "99999999999999999999", "five"] {
        assert_eq!(blocks(&session, Some(nonsense)).1, all);
    }
}

#[test]
fn only_the_polling_side_of_a_scheme_acts_on_a_poll_request() {
    for (scheme, poller, non_poller) in [("0", "n2", "n1"), ("1", "n1", "n2"), ("2", "n4", "n1"), ("3", "n1", "n3")] {
        let mut session = open("correct", &[("scheme", scheme), ("poll-ms", "60000"), ("wait-us", "0")], &json!([]));
        session.seek(1_000);
        let before = session.state().in_flight.len();
        session.apply(&json!({"do": "request", "node": non_poller, "op": "poll"})).unwrap();
        assert!(session.sentence(session.step_count()).unwrap().text.contains("in this scheme others do"));
        assert_eq!(session.state().in_flight.len(), before, "scheme {scheme}");
        session.apply(&json!({"do": "request", "node": poller, "op": "poll"})).unwrap();
        assert!(session.state().in_flight.len() > before, "scheme {scheme}");
    }

    let mut session = open("correct", &[], &json!([]));
    let error = session.apply(&json!({"do": "request", "node": "n2", "op": "ask"})).unwrap_err().to_string();
    assert!(error.contains("unknown operation \"ask\"; expected one of \"poll\""), "{error}");
    let error = session.apply(&json!({"do": "request", "node": "n2", "op": {"poll": 1}})).unwrap_err().to_string();
    assert_eq!(error, "op.poll: takes no arguments; write it as a string");
}

#[test]
fn a_client_that_is_cut_off_keeps_polling_and_reports_no_measurement() {
    let cut = json!([{"at_us": 100_000, "do": "cut", "from": "n1", "to": "n2"}]);
    let mut session = open("correct", &EXACT, &cut);
    session.seek(5_000_000);
    let node = session.state().nodes.into_iter().find(|node| node.id == "n2").unwrap();
    assert!(node.detail["unanswered"].as_u64().unwrap() >= 3 && node.detail["waits"] == true, "{:?}", node.detail);
    assert_eq!(label(&session, "n2").1.as_deref(), Some("no measurement yet"));
    assert!(session.metrics()["unanswered"].as_u64().unwrap() >= 3);
}

#[test]
fn the_lab_opens_just_before_the_first_poll() {
    for scheme in ["0", "1", "2", "3"] {
        let mut session = open("correct", &[("scheme", scheme), ("wait-us", "0")], &json!([]));
        let opening_us = session.opening_us();
        session.seek(opening_us);
        assert!(session.state().in_flight.is_empty());
        session.seek(opening_us + 5_000);
        assert!(!session.state().in_flight.is_empty(), "scheme {scheme}");
    }
}

#[test]
fn live_settings_follow_a_seek_into_the_past() {
    let commands = json!([
        {"at_us": 1_000_000, "do": "set", "key": "towards-ms", "value": 50},
        {"at_us": 2_000_000, "do": "set", "key": "latency-ms", "value": "3..9"},
    ]);
    let mut session = open("correct", &[("scheme", "3")], &commands);
    let mut now = |at_us: u64| -> Vec<(u64, u64)> {
        session.seek(at_us);
        let settings = session.live_settings();
        let of = |key: &str| settings.iter().find(|(param, _)| param.key == key).unwrap().1;
        ["scheme", "towards-ms", "latency-ms"].map(|key| (of(key).low, of(key).high)).to_vec()
    };

    assert_eq!(now(2_500_000), [(3, 3), (50, 50), (3, 9)]);
    assert_eq!(now(1_500_000), [(3, 3), (50, 50), (8, 14)]);
    assert_eq!(now(500_000), [(3, 3), (0, 0), (8, 14)]);
}

#[test]
fn the_convergence_check_allows_time_to_recover_from_a_held_reply() {
    let run = r#"{"lab": "physical-clocks", "seed": 2962063, "set": {"skew-ms": 37, "drift-ppm": 103, "poll-ms": 177}, "commands": [
        {"at_us": 4160981, "do": "set", "key": "scheme", "value": "berkeley"},
        {"at_us": 4563642, "do": "crash", "node": "n2"},
        {"at_us": 4573965, "do": "restart", "node": "n2"},
        {"at_us": 4744369, "do": "hold", "from": "n1", "to": "n2"},
        {"at_us": 4787612, "do": "set", "key": "scheme", "value": "ntp"},
        {"at_us": 5223649, "do": "crash", "node": "n1"},
        {"at_us": 5245007, "do": "restart", "node": "n1"},
        {"at_us": 5694742, "do": "release", "from": "n1", "to": "n2"}]}"#;
    let mut session = Run::from_text(catalog::catalog(), run).unwrap().open().unwrap();
    for (until_us, expected) in [(13_000_000, "pending"), (16_000_000, "met")] {
        session.seek(until_us);
        assert_eq!(session.verdicts().iter().find(|verdict| verdict.property == "converges").unwrap().status, expected);
    }
}
