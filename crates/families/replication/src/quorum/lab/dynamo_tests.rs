//! Whole runs in Dynamo mode, with their verdicts and their scenes.

use check::Status;
use check::clients::LINEARIZABILITY;
use testkit::Scenario;
use testkit::scene::{bug_run, callout_id, card, check, save, scene};

use super::*;
use crate::quorum::{Note, Op};

fn dynamo(settings: &str) -> Scenario<QuorumLab> {
    Scenario::new(&ENTRY).set("dynamo=on n=3 r=2 w=2 clients=2 request-every-ms=0 latency-ms=20").set(settings)
}

/// Two clients write without having read. Then c1 reads, at 100 ms.
fn conflict(settings: &str) -> Scenario<QuorumLab> {
    dynamo(settings)
        .at_ms(10, cmd::request("c1", Op::Write(1, 7)))
        .at_ms(15, cmd::request("c2", Op::Write(1, 8)))
        .at_ms(100, cmd::request("c1", Op::Read(1)))
}

fn shelves(session: &session::Session) -> Vec<Vec<String>> {
    scene(session).shelves.into_iter().map(|shelf| shelf.cells.into_iter().map(|cell| cell.text).collect()).collect()
}

#[test]
fn a_write_to_one_replica_needs_one_round_and_no_read_quorum() {
    let crashes = || ["n2", "n3", "n4", "n5"].map(|node| cmd::crash(node).at_ms(1));
    let lone =
        |mode| dynamo("n=5 r=5 w=1").set(mode).commands(crashes()).at_ms(10, cmd::request("c1", Op::Write(1, 7)));
    assert_eq!(lone("dynamo=on").run_until_ms(55).metric("operations-answered"), 1);
    assert_eq!(lone("dynamo=off").run_until_ms(1_000).metric("operations-answered"), 0);

    let session = lone("dynamo=on").session_at_ms(55);
    save(&session, "dynamo-lone");
    assert_eq!(callout_id(&session), "minority-write");
}

#[test]
fn a_read_returns_all_siblings_and_the_next_write_resolves_them() {
    let scenario = conflict("").at_ms(200, cmd::request("c1", Op::Write(1, 15)));
    let mut session = scenario.session_at_ms(33);
    assert!(scene(&session).key_moment);

    session.seek(90_000);
    save(&session, "dynamo-key");
    assert_eq!(shelves(&session), [["7", "8"]; 3]);
    assert_eq!(callout_id(&session), "siblings");

    session.seek(150_000);
    save(&session, "dynamo-read");
    assert_eq!(card(&session, "c1").rows.iter().map(|row| &row.value).collect::<Vec<_>>(), ["x=7 | 8", "A1 B1"]);

    session.seek(250_000);
    assert_eq!(shelves(&session), [["15"]; 3]);
    assert_eq!(callout_id(&session), "siblings-resolved");

    let run = scenario.run_until_ms(250);
    assert_eq!(run.assert_no_violation().status(&LINEARIZABILITY), Status::Pending);
}

#[test]
fn a_write_replaces_only_what_its_client_has_seen_even_after_a_restart() {
    let scenario = conflict("").at_ms(200, cmd::crash("c2")).at_ms(210, cmd::restart("c2"));
    let run = scenario.at_ms(220, cmd::request("c2", Op::Delete(1))).run_until_ms(300);
    assert_eq!(run.assert_no_violation().detail("n1")["siblings"]["k1"], "7 | del");
}

#[test]
fn small_quorums_read_stale_data_and_only_repair_makes_replicas_converge() {
    let partitioned = |settings| {
        dynamo("n=2 r=1 w=1")
            .set(settings)
            .commands([cmd::cut("c1", "n2").at_ms(1), cmd::cut("c2", "n1").at_ms(1)])
            .at_ms(10, cmd::request("c1", Op::Write(1, 7)))
            .at_ms(100, cmd::request("c2", Op::Read(1)))
            .run_until_ms(4_000)
    };
    assert_eq!(partitioned("").assert_no_violation().metric("stale-reads"), 1);
    assert_eq!(partitioned("anti-entropy=off").violated(), ["convergence"]);
}

#[test]
fn a_read_that_drops_a_sibling_is_rejected() {
    let mut trace = conflict("").run_until_ms(110).into_trace();
    let origin = trace.node("c1").dynamo_client().unwrap().requests.origin();
    let siblings = trace.node("n1").dynamo_replica().unwrap().table[&1][..1].to_vec();

    trace.note("c1", Note::Returned { origin, op: Op::Read(1), siblings, by: [sim::NodeId(0), sim::NodeId(1)].into() });
    assert_eq!(trace.violated(), ["no-lost-siblings"]);
}

#[test]
fn last_write_wins_loses_an_acknowledged_write() {
    let (mut session, end_us) = bug_run(&ENTRY, "last-write-wins");
    check(&mut session, end_us);
    save(&session, "dynamo-last-write-wins");
    assert_eq!(callout_id(&session), "write-lost");
}

#[test]
fn the_layout_holds_for_every_cluster() {
    let huge = cmd::request("c1", Op::Write(16, -NUMBER_MAX));
    for (name, scenario) in [
        ("opening", Scenario::of_story(&ENTRY).set("dynamo=on")),
        ("smallest", dynamo("n=1 clients=1").at_ms(300, huge)),
        ("largest", dynamo("n=9 r=5 w=5 clients=4 keys=16 request-every-ms=100")),
    ] {
        let mut session = scenario.session_at_ms(0);
        check(&mut session, 700_000);
        save(&session, &format!("dynamo-{name}"));
    }
}
