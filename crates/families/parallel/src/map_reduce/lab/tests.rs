//! Tests of whole runs.

use lab::cmd;
use serde_json::json;
use sim::{NodeId, Outcome, Write};
use testkit::Scenario;
use testkit::scene::{bug_run, press_first_button, step_until};

use super::super::oracle::{BACKUP_WINS, MATCHES_SEQUENTIAL, ONE_COMMIT_PER_TASK, TERMINATION};
use super::super::{Cell, Op};
use super::{ENTRY, MapReduceLab, TEXT_CHARS_MAX};

const PAIRS: [&str; 3] = ["words-counted", "pairs-shuffled", "largest-reducer-pairs"];

fn watched() -> Scenario<MapReduceLab> {
    Scenario::of_story(&ENTRY)
}

fn instant(settings: &str) -> Scenario<MapReduceLab> {
    Scenario::new(&ENTRY).set("latency-ms=0..0 disk-sync-ms=0..0").set(settings)
}

#[test]
fn a_hot_key_loads_one_reducer_unless_a_combiner_folds_it() {
    for (settings, figures) in [
        ("combiner=off", [2_088, 2_088, 792]),
        ("combiner=on", [2_088, 480, 128]),
        ("combiner=off hot-words=1000", [10_088, 10_088, 8_792]),
        ("combiner=on hot-words=1000", [10_088, 480, 128]),
    ] {
        let run = instant(settings).run_until_ms(10_000);
        assert_eq!(run.assert_no_violation().metrics(PAIRS), figures, "{settings}");
        assert_eq!(run.metric("job-ms"), 2_000 + figures[2] / 2, "{settings}");
    }
}

#[test]
fn a_backup_beats_a_straggler() {
    for (settings, figures) in
        [("", [2_000, 8, 0]), ("straggler=10", [3_000, 10, 1]), ("straggler=10 backups=off", [10_000, 8, 0])]
    {
        for seed in 1..=4 {
            let run = instant(settings).seed(seed).run_until_ms(11_000);
            let measured = run.assert_no_violation().metrics(["maps-done-ms", "map-attempts", "backups-won"]);
            assert_eq!(measured, figures, "{settings}");
            assert_eq!(run.verdict(&BACKUP_WINS).evidence.is_some(), figures[2] > 0, "{settings}");
        }
    }
    assert_eq!(instant("").variant("no-backups").run_until_ms(11_000).metric("maps-done-ms"), 10_000);
}

#[test]
fn a_dead_workers_running_and_finished_maps_run_again() {
    let scenario = instant("backups=off dead-after-ms=1000").at_ms(1_500, cmd::crash("n1"));
    let run = scenario.run_until_ms(20_000);
    let figures = ["map-attempts", "words-counted", "pairs-shuffled"];
    assert_eq!(run.assert_no_violation().metrics(figures), [10, 2_088, 480]);
    let lost = scenario.variant("keeps-lost-map-output").run_until_ms(20_000);
    assert_eq!((lost.metrics(figures), lost.violated()), ([9, 1_827, 480], vec![MATCHES_SEQUENTIAL.id]));
}

#[test]
fn map_output_survives_a_quick_restart() {
    let scenario = instant("backups=off").at_ms(1_500, cmd::crash("n1")).at_ms(1_600, cmd::restart("n1"));
    let run = scenario.run_until_ms(5_000);
    assert_eq!(run.assert_no_violation().metrics(["map-attempts", "words-counted"]), [9, 2_088]);
}

#[test]
fn a_death_during_the_shuffle_restarts_the_waiting_reducers() {
    let run = instant("backups=off latency-ms=100..100").at_ms(2_450, cmd::crash("n2")).run_until_ms(20_000);
    assert_eq!(run.assert_no_violation().metrics(["map-attempts", "reduce-attempts", "words-counted"]), [10, 7, 2_088]);
}

#[test]
fn a_restarted_reducer_does_not_wait_for_lost_output() {
    let scenario = instant("workers=2 splits=2 reducers=1 pair-us=40000 backups=off").at_ms(1_100, cmd::crash("n2"));
    let run = scenario.at_ms(2_500, cmd::crash("n1")).at_ms(2_600, cmd::restart("n1")).run_until_ms(20_000);
    assert_eq!(run.assert_no_violation().metric("words-counted"), 522);
}

#[test]
fn counting_every_attempt_inflates_the_result() {
    let run = instant("").variant("double-counts-retries").run_until_ms(20_000);
    assert_eq!(run.violated(), [MATCHES_SEQUENTIAL.id, ONE_COMMIT_PER_TASK.id]);
    assert!(run.metric("words-counted") > 2_088);
}

#[test]
fn violates_termination_when_the_result_is_never_written() {
    let _proof = testkit::must_violate("termination");
    let run = instant("").mutant_until_ms(20_000, |record, _| {
        record.outcomes.retain(|it| !matches!(it, Outcome::Wrote { write: Write::Save(Cell::Result(_)), .. }));
    });
    assert_eq!(run.violated(), [TERMINATION.id]);
}

#[test]
fn the_entity_graph_is_the_same_on_any_cluster() {
    let result = |settings: &str| {
        let run = instant("job=entity-graph splits=1 hot-words=100").set(settings).run_until_ms(5_000);
        run.assert_no_violation().detail("m1")["result"].clone()
    };
    let alone = result("workers=1 reducers=1 combiner=off");
    assert_eq!(alone, result("workers=8 reducers=5"));
    // Some ordinary sentences mention the hot pair too.
    assert!(alone["e1-e2"].as_u64().unwrap() > 100, "{alone}");
}

#[test]
fn a_new_job_replaces_the_files_of_the_old_one() {
    let scenario = instant("").at_ms(3_000, cmd::set_text("combiner", "off")).at_ms(6_000, cmd::request("n2", Op::Run));
    assert_eq!(scenario.run_until_ms(5_900).metrics(PAIRS), [2_088, 2_088, 792]);
    assert_eq!(scenario.run_until_ms(6_100).metric("words-counted"), 0);
    let run = scenario.at_ms(7_500, cmd::crash("m1")).at_ms(8_000, cmd::restart("m1")).run_until_ms(15_000);
    assert_eq!(run.assert_no_violation().metrics(PAIRS), [2_088, 2_088, 792]);
    assert_eq!((0..4).map(|worker| run.world().disk(NodeId(worker)).files().len()).sum::<usize>(), 8);
}

#[test]
fn bad_input_is_refused_and_changes_nothing() {
    let mut session = instant("").session_at_ms(100);
    let digest = session.state_hash();
    for (command, part) in [
        (json!({"do": "request", "node": "m1", "op": "sort"}), "sort"),
        (json!({"do": "set", "key": "straggler", "value": 0}), "100"),
        (json!({"do": "set", "key": "reducers", "value": 2}), "cannot be changed"),
    ] {
        let error = session.apply(&command).unwrap_err().to_string();
        assert!(error.contains(part), "{error}");
    }
    assert_eq!(session.state_hash(), digest);
}

#[test]
fn each_hint_follows_its_button_whenever_that_is_pressed() {
    for seed in 1..=6 {
        for scenario in [Scenario::<MapReduceLab>::new(&ENTRY), watched(), watched().set("input=text")] {
            let mut session = scenario.seed(seed).session_at_ms(300 + (seed - 1) * 900);
            for done in 1..=5 {
                press_first_button(&mut session);
                let limit_us = session.time_us() + 4_000_000;
                let is_reached = step_until(&mut session, limit_us, |it| it.goal().done.len() == done);
                assert!(is_reached, "seed {seed}: {:?}", session.goal());
                session.advance(session.time_us() + 1_000, u32::MAX);
            }
            assert_eq!(session.goal().tour, "map-reduce");
        }
    }
}

#[test]
fn the_crash_is_among_the_causes_of_a_wrong_result() {
    let (mut session, end_us) = bug_run(&ENTRY, "keeps-lost-map-output");
    session.seek(end_us);
    let causes = session.causes(&session.violation().unwrap());
    assert!(causes.len() <= 4 && causes.iter().any(|cause| cause.text.contains("crashes")), "{causes:?}");
}

#[test]
fn the_hints_advance_if_the_worker_is_slow_already() {
    let mut session = watched().set("straggler=10").session_at_ms(300);
    for done in 1..=5 {
        press_first_button(&mut session);
        session.seek(session.time_us() + 15_000_000);
        assert_eq!(session.goal().done.len(), done, "{:?}", session.goal());
    }
}

fn fill_disk(worker: &str) -> cmd::LabCommand {
    cmd::disk(worker, sim::DiskMode::Full)
}

#[test]
fn a_stalled_task_goes_to_another_worker() {
    let faults: [fn(&str) -> cmd::LabCommand; 2] = [fill_disk, |worker| cmd::cut("m1", worker).one_way()];
    for fault in faults {
        for settings in ["backups=off", "backups=on"] {
            for workers in [&["n1"][..], &["n1", "n2", "n3"]] {
                let run =
                    instant(settings).commands(workers.iter().map(|it| fault(it).at_ms(500))).run_until_ms(60_000);
                assert_eq!(run.assert_no_violation().metric("words-counted"), 2_088, "{settings} {workers:?}");
            }
        }
    }
}

#[test]
fn termination_is_required_while_one_worker_is_healthy() {
    let scenario = instant("workers=2 backups=off").at_ms(500, fill_disk("n1"));
    let run = scenario.mutant_until_ms(60_000, |record, _| record.outcomes.clear());
    assert_eq!(run.violated(), [TERMINATION.id]);
    let run = scenario.at_ms(500, fill_disk("n2")).run_until_ms(60_000);
    assert_eq!(run.suspension(&TERMINATION), Some("a disk that it depends on is full"));
}

#[test]
fn the_last_callout_points_at_the_reducer_with_the_most_pairs() {
    let session = watched().set("hot-words=500").session_at_ms(20_000);
    let callout = testkit::scene::scene(&session).callout.unwrap();
    assert!(callout.text.contains("the most pairs"), "{callout:?}");
    assert!(matches!(callout.target, lab::prelude::Target::Board(place) if place.row == 1), "{callout:?}");
}

fn count(text: &str) -> cmd::LabCommand {
    cmd::request("m1", Op::Count(text.into()))
}

#[test]
fn the_counts_of_a_text_are_those_of_a_plain_count() {
    let longest = "ab c ".repeat(TEXT_CHARS_MAX / 5);
    for (text, counts) in [
        ("?! …", json!({})),
        ("one", json!({"one": 1})),
        ("To be, or not to be.", json!({"to": 2, "be": 2, "or": 1, "not": 1})),
        ("Été, ÉTÉ et cafe\u{301}: größe 日本", json!({"été": 2, "et": 1, "cafe\u{301}": 1, "größe": 1, "日本": 1})),
        ("it's 'well-known' - it's", json!({"it's": 2, "well-known": 1})),
        ("<b>hi</b>", json!({"b": 2, "hi": 1})),
        (&longest, json!({"ab": 40, "c": 40})),
    ] {
        for settings in ["combiner=off", "combiner=on input=text", "workers=1 splits=1 reducers=1 job=entity-graph"] {
            let run = instant(settings).at_ms(100, count(text)).run_until_ms(5_000);
            let coordinator = run.assert_no_violation().detail("m1");
            assert_eq!(
                (&coordinator["result"], &coordinator["finished"]),
                (&counts, &json!(true)),
                "{text}: {settings}"
            );
            assert_eq!(run.metric("client-waiting"), 0);
        }
    }
}

#[test]
fn an_empty_text_and_one_past_the_limit_are_refused() {
    let mut session = instant("").session_at_ms(100);
    let digest = session.state_hash();
    for text in [String::new(), "é".repeat(TEXT_CHARS_MAX + 1)] {
        let error = session.apply(&json!({"do": "request", "node": "m1", "op": {"count": text}})).unwrap_err();
        assert!(error.to_string().contains("takes a string of 1 to 200 characters"), "{error}");
    }
    assert_eq!(session.state_hash(), digest);
    session.apply(&json!({"do": "request", "node": "m1", "op": {"count": "é".repeat(TEXT_CHARS_MAX)}})).unwrap();
}

#[test]
fn a_text_survives_crashes_and_the_corpus_comes_back() {
    let scenario = instant("input=text").at_ms(100, count("a b a")).at_ms(500, cmd::crash("m1"));
    let scenario = scenario.at_ms(600, cmd::restart("m1")).at_ms(900, cmd::crash("n1"));
    assert_eq!(scenario.run_until_ms(5_000).assert_no_violation().detail("m1")["result"], json!({"a": 2, "b": 1}));
    let run = scenario.at_ms(5_000, cmd::set_text("input", "corpus")).run_until_ms(15_000);
    assert_eq!(run.assert_no_violation().metric("words-counted"), 2_088);
}

#[test]
fn a_wrong_count_of_a_text_is_a_violation() {
    let scenario = instant("input=text backups=off latency-ms=100..100").at_ms(1_250, cmd::crash("n1"));
    assert_eq!(scenario.run_until_ms(10_000).assert_no_violation().metric("words-counted"), 6);
    assert_eq!(scenario.variant("keeps-lost-map-output").run_until_ms(10_000).violated(), [MATCHES_SEQUENTIAL.id]);
}
