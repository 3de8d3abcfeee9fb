//! A story that passes a limit is refused as soon as that is known.

use super::{compile, errors};

#[test]
fn too_many_requests_or_hours_are_refused_before_any_line_plays() {
    let requests = format!("load-balancing: A, B, C\n{}", "send 100 requests\n".repeat(160));
    for (text, error) in [
        (requests.as_str(), "line 102: a story makes at most 10000 requests"),
        ("raft: 3\nwait 40m\nwait 40m", "line 3: a scenario covers at most one simulated hour"),
    ] {
        assert_eq!(errors(text), [error]);
        assert_eq!(scenario::check(catalog::catalog(), text).outcomes.len(), 1, "only the first line has an outcome");
    }
}

#[test]
fn a_long_wait_within_the_limit_still_sees_its_events() {
    compile("raft: 3\ncrash leader\nexpect no leader so far\nwait 30s\nexpect new leader");
}

#[test]
fn a_wait_that_a_script_cannot_finish_is_refused() {
    let found = errors("own-node: 5\ntraffic\nwait 50m");
    assert_eq!(found, ["line 3: the run passes the limit of 20000 events here; wait less, or lower the load"]);
}

#[test]
fn the_diagram_of_a_large_cluster_is_refused_without_a_list_of_its_nodes() {
    let found = errors("gossip: 60\nshow sequence\nwrite x=1");
    assert_eq!(found, ["line 2: this sequence diagram has over 12 lifelines, which is the limit; use fewer nodes"]);
}
