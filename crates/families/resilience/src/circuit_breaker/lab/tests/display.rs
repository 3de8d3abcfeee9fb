//! The state machine pane and the stage.

use serde_json::Value;
use session::{Run, Session};
use view::PaneQuery;
use view::pane::{Block, Graph, Node};

use super::{ENTRY, breaker, set_n2};
use crate::services::Service;

fn state_machine(session: &Session) -> Graph {
    let mut pane = session.pane("breakers", &PaneQuery::default()).unwrap();
    let Block::Graph(graph) = pane.blocks.swap_remove(0) else { panic!("the state machine comes first") };
    graph
}

/// Returns the services in a state, followed by its countdown.
fn contents(state: &Node) -> String {
    let texts = state.holds.iter().flatten().chain(&state.remark).map(|item| item.text.as_str());
    texts.filter(|text| !text.is_empty()).collect::<Vec<_>>().join(" ")
}

/// Returns the label and the count of each edge.
fn transitions(graph: &Graph) -> Vec<(&str, u64)> {
    graph.edges.iter().map(|edge| (edge.item.text.as_str(), edge.count.unwrap())).collect()
}

#[test]
fn the_state_machine_shows_each_breaker_and_counts_transitions() {
    let scenario = breaker().set("pattern=three-of-five open-ms=2000");
    let graph = state_machine(&scenario.session_at_ms(7_000));
    let expected = [("3 failures in a row", 1), ("2 s elapsed", 2), ("a failure", 2), ("2 successes", 0)];
    assert_eq!(transitions(&graph), expected);
    let [closed, open, half_open] = [0, 1, 2].map(|index| contents(&graph.nodes[index]));
    assert_eq!((closed.as_str(), half_open.as_str()), ("n3", ""));
    assert!(open.starts_with("n2 ") && open.ends_with(" s left"), "{open}");

    let shared = state_machine(&scenario.variant("shared-breaker").session_at_ms(7_000));
    assert!(contents(&shared.nodes[1]).starts_with("n2 n3 "), "both services are in the same state");
}

#[test]
fn a_late_success_that_closes_the_breaker_gets_its_own_edge() {
    let recorded: Value = serde_json::from_str(include_str!("../../bugs/late-result-counts.json")).unwrap();
    let late_successes = |variant| {
        let mut run = Run { seed: 20, variant: ENTRY.info.variant(variant).unwrap(), ..Run::of_entry(&ENTRY) };
        run.set_commands(&recorded["commands"]).unwrap();
        let mut session = run.open().unwrap();
        session.seek(2_000_000);
        state_machine(&session)
            .edges
            .iter()
            .find(|edge| edge.item.text == "a late success")
            .map(|edge| edge.count.unwrap())
    };
    assert_eq!(late_successes("late-result-counts"), Some(1));
    assert_eq!(late_successes("correct"), None);
}

#[test]
fn the_stage_shows_calls_in_progress_and_calls_that_wait_for_the_lock() {
    // Returns the peak number of calls to n2 that wait at the caller, and that are in progress at n2.
    let peaks = |variant| {
        let mut session = breaker().variant(variant).at_ms(1_000, set_n2(Service::Slow(300))).session_at_ms(2_000);
        let (mut waiting, mut running) = (0, 0);
        for time_us in (2_000_000..5_000_000).step_by(100_000) {
            session.seek(time_us);
            let nodes = session.stage().nodes;
            waiting = nodes[0].work.pools.first().map_or(0, |pool| pool.waiting).max(waiting);
            running = nodes[1].work.pools[0].running.max(running);
        }
        (waiting, running)
    };
    let (waiting, running) = peaks("correct");
    assert!(waiting == 0 && running > 1, "{waiting} wait, {running} in progress");
    let (waiting, running) = peaks("lock-held-during-call");
    assert!(waiting > 3 && running == 1, "{waiting} wait, {running} in progress");
}
