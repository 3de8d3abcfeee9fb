//! The figures of the patterns, and what the variants cost.

use session::{Run, Session};

use super::*;

/// A run that has been played for so long.
fn play(variant: &str, settings: &str, seed: u64, commands: &Value, until_us: u64) -> Session {
    let mut run = Run { seed, variant: INFO.variant(variant).unwrap(), ..Run::of_entry(&ENTRY) };
    for (key, value) in settings.split(' ').filter_map(|set| set.split_once('=')) {
        run.settings.set(INFO.params, key, value).unwrap();
    }
    run.set_commands(commands).unwrap();
    let mut session = run.open().unwrap();
    session.seek(until_us);
    session
}

/// Of a pattern's 20 calls: how many succeed, fail and are rejected, and how often the breaker changes.
fn pattern(settings: &str, seed: u64) -> [u64; 4] {
    let metrics = play("correct", settings, seed, &json!([]), 20_000_000).metrics();
    assert_eq!(metrics["total"], 20);
    ["succeeded", "failed", "rejected", "transitions"].map(|key| metrics[key].as_u64().unwrap())
}

#[test]
fn of_twenty_calls_one_succeeds_where_eight_could() {
    for seed in 1..=50 {
        assert_eq!(pattern("pattern=three-of-five open-ms=2000", seed), [1, 5, 14, 5]);
        assert_eq!(pattern("pattern=three-of-five breaker=off", seed), [8, 12, 0, 0]);
    }
}

#[test]
fn most_calls_of_a_service_that_fails_for_seventy_percent_are_rejected() {
    let sum = |settings: &str| {
        let each = (1..=200).map(|seed| pattern(settings, seed));
        each.fold([0; 4], |sum, run| [0, 1, 2, 3].map(|at| sum[at] + run[at]))
    };
    let [succeeded, failed, ..] = sum("pattern=seventy-percent breaker=off");
    assert!((2_700..2_900).contains(&failed) && succeeded + failed == 4_000, "{failed}");
    let [_, failed, rejected, _] = sum("pattern=seventy-percent");
    assert!(rejected > 2_000 && failed < 1_400, "{rejected} rejected, {failed} failed");
}

#[test]
fn with_a_lock_held_during_calls_a_line_grows_though_nothing_fails() {
    let slow = json!([{"at_us": 1_000_000, "do": "request", "node": "n2", "op": {"slow": 300}}]);
    let longest_ms = |variant| {
        let metrics = play(variant, "", 1, &slow, 10_000_000).metrics();
        assert_eq!((&metrics["failed"], &metrics["rejected"]), (&json!(0), &json!(0)));
        metrics["longest-wait-ms"].as_u64().unwrap()
    };
    assert!(longest_ms("correct") <= 380, "the service, and there and back");
    assert!(longest_ms("lock-held-during-call") > 2_000);
}

#[test]
fn a_shared_breaker_rejects_calls_to_a_service_that_works() {
    let fail = json!([{"at_us": 1_000_000, "do": "request", "node": "n2", "op": "fails"}]);
    let succeeded = |variant| play(variant, "", 1, &fail, 6_000_000).metrics()["succeeded"].as_u64().unwrap();
    assert!(succeeded("correct") > succeeded("shared-breaker") + 10);
}

/// The diagram of the states: what is in each, and how often each way was taken.
fn machine(session: &Session) -> (Vec<String>, Vec<(String, u64)>) {
    let Block::Graph(graph) = session.pane("breakers", &PaneAsk::default()).unwrap().blocks.swap_remove(0) else {
        panic!("the states come first")
    };
    let state = |node: &Spot| {
        let all = node.holds.iter().flatten().chain(&node.remark).map(|item| item.text.as_str());
        all.filter(|text| !text.is_empty()).collect::<Vec<_>>().join(" ")
    };
    let way = |edge: &Edge| (edge.item.text.clone(), edge.count.unwrap());
    (graph.nodes.iter().map(state).collect(), graph.edges.iter().map(way).collect())
}

#[test]
fn the_states_show_where_each_breaker_is_and_what_has_led_there() {
    let settings = "pattern=three-of-five open-ms=2000";
    let (states, ways) = machine(&play("correct", settings, 1, &json!([]), 7_000_000));
    let ways: Vec<(&str, u64)> = ways.iter().map(|(cause, count)| (cause.as_str(), *count)).collect();
    assert_eq!(ways, [("3 failures in a row", 1), ("2 s are over", 2), ("a failure", 2), ("2 successes", 0)]);
    assert_eq!((states[0].as_str(), states[2].as_str()), ("n3", ""));
    assert!(states[1].starts_with("n2 ") && states[1].ends_with(" s left"), "{states:?}");
    // One breaker for both services is in one state.
    assert!(machine(&play("shared-breaker", settings, 1, &json!([]), 7_000_000)).0[1].starts_with("n2 n3 "));
}

#[test]
fn a_late_success_that_closes_a_breaker_is_a_way_of_its_own() {
    let run: Value = serde_json::from_str(include_str!("../bugs/late-result-counts.json")).unwrap();
    let late = |variant| {
        let (_, ways) = machine(&play(variant, "", 20, &run["commands"], 2_000_000));
        ways.into_iter().find(|(cause, _)| cause == "a late success").map(|(_, count)| count)
    };
    assert_eq!((late("late-result-counts"), late("correct")), (Some(1), None));
}

#[test]
fn the_stage_shows_calls_in_progress_and_who_waits_for_the_lock() {
    let slow = json!([{"at_us": 1_000_000, "do": "request", "node": "n2", "op": {"slow": 300}}]);
    // The most that are ever seen waiting at n1 for a call to n2, and in progress at n2.
    let most = |variant| {
        let mut session = play(variant, "", 1, &slow, 2_000_000);
        let seen = (20..50).map(|tenth| {
            session.seek(tenth * 100_000);
            let nodes = session.stage().nodes;
            let waiting = nodes[0].work.pools.first().map_or(0, |pool| pool.waiting.len());
            (waiting, nodes[1].work.pools[0].running.len())
        });
        seen.fold((0, 0), |most, now| (most.0.max(now.0), most.1.max(now.1)))
    };
    let (waiting, running) = most("correct");
    assert!(waiting == 0 && running > 1, "{waiting} wait, {running} in progress");
    let (waiting, running) = most("lock-held-during-call");
    assert!(waiting > 3 && running == 1, "{waiting} wait, {running} in progress");
}
