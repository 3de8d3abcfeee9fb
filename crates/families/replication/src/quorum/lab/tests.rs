//! Whole runs that test the textbook claims about quorums.

use check::Status::{self, Holds, Met, Violated};
use testkit::{OfLab, Options, Scenario, Script, Trial};

use super::*;
use crate::quorum::panes::fresh_ppm;
use crate::quorum::{Note, Op};

fn quorum(settings: &str) -> Scenario<QuorumLab> {
    Scenario::new(&ENTRY).set(settings)
}

fn status(run: &Trial<QuorumLab>, property: &str) -> Status {
    run.verdicts().iter().find(|verdict| verdict.property.id == property).unwrap().status
}

#[test]
fn without_spreading_the_share_of_fresh_reads_matches_the_formula() {
    for ((n, r, w), expected_ppm) in [((3, 1, 1), 333_334), ((5, 2, 2), 700_000), ((5, 3, 3), 1_000_000)] {
        assert_eq!(fresh_ppm(n, r, w), expected_ppm);

        let run = quorum(&format!("n={n} r={r} w={w} spread=off")).run_until_ms(400_000);
        let reads = run.metric("reads");
        let fresh = run.metric("fresh-reads");
        let measured_ppm = fresh * 1_000_000 / reads;
        assert!(reads > 2_500 && measured_ppm.abs_diff(expected_ppm) < 30_000, "{n}/{r}/{w}: {fresh} of {reads}");
        assert_eq!((run.metric("repairs"), run.metric("stale-reads")), (0, reads - fresh));
    }
}

/// c1 writes 7, and then 8, which reaches only n1. Then c2 reads. Finally c3 reads, but cannot reach n1.
fn partial_write(settings: &str) -> Scenario<QuorumLab> {
    let cuts = [("c1", "n2"), ("c1", "n3"), ("c1", "n4"), ("c1", "n5"), ("c3", "n1")];
    quorum("request-every-ms=0 latency-ms=10 timeout-ms=1000 read-repair=off anti-entropy=off")
        .set(settings)
        .at_ms(100, cmd::request("c1", Op::Write(1, 7)))
        .at_ms(500, cmd::request("c1", Op::Write(1, 8)))
        .commands(cuts.map(|(from, to)| cmd::cut(from, to).one_way().at_ms(515)))
        .at_ms(600, cmd::request("c2", Op::Read(1)))
        .at_ms(700, cmd::request("c3", Op::Read(1)))
}

#[test]
fn overlapping_quorums_are_not_enough_without_a_write_back() {
    let read = |settings: &str| {
        let run = partial_write(settings).run_until_ms(1_000);
        let value = |client: &str| run.detail(client)["value"].clone();
        (value("c2"), value("c3"), status(&run, "linearizability"), status(&run, "quorum-intersection"))
    };

    assert_eq!(read("write-back=on"), (json!("8"), json!("8"), Holds, Holds));
    assert_eq!(read("write-back=off"), (json!("8"), json!("7"), Violated, Holds));
}

#[test]
fn disjoint_quorums_give_stale_reads_without_any_fault() {
    let verdict = |settings: &str| status(&quorum(settings).run_until_ms(60_000), "linearizability");
    assert_eq!((verdict(""), verdict("r=1 w=1"), verdict("r=2 w=2 spread=off")), (Holds, Violated, Violated));
}

/// A partition isolates c1 with n1, n2 and the spare servers for two seconds.
fn partitioned() -> Scenario<QuorumLab> {
    quorum("")
        .at_ms(1_000, cmd::partition(&[&["c1", "n1", "n2", "n6", "n7"], &["c2", "c3", "n3", "n4", "n5"]]))
        .at_ms(3_000, cmd::heal_all())
}

#[test]
fn a_sloppy_quorum_converges_after_a_partition_but_is_not_linearizable() {
    let verdicts = |variant: &str| {
        let mut run = partitioned().variant(variant).run_until_ms(3_000);
        let during = status(&run, "linearizability");
        run.run_until_ms(9_000);
        (during, status(&run, "convergence"))
    };
    assert_eq!((verdicts("correct"), verdicts("sloppy")), ((Holds, Met), (Violated, Met)));
}

#[test]
fn one_crashed_replica_blocks_only_clients_that_wait_for_all() {
    let answered = |variant: &str| {
        quorum("").variant(variant).at_ms(1_000, cmd::crash("n5")).run_until_ms(10_000).metric("operations-answered")
    };
    let with_quorum = answered("correct");
    let with_all = answered("waits-for-all");
    assert!(
        with_quorum > 100 && with_all < with_quorum / 4,
        "{with_quorum} operations with a quorum, {with_all} when waiting for all"
    );
}

#[test]
fn a_smaller_quorum_answers_sooner() {
    let mean_ms = |variant: &str| quorum("").variant(variant).run_until_ms(60_000).metric("mean-ms");
    assert!(mean_ms("w1-r1") * 3 < mean_ms("correct") * 2);
}

#[test]
fn nearest_quorums_stay_linearizable_and_available_through_crashes() {
    let scenario = quorum("nearest-first=on").at_ms(1_000, cmd::crash("n1")).at_ms(2_000, cmd::crash("n5"));
    let run = scenario.run_until_ms(20_000);
    assert!(run.assert_no_violation().metric("operations-answered") > 100);
}

#[test]
fn a_client_that_prefers_fast_replicas_times_out_only_once_on_a_crashed_one() {
    let mean_ms = |settings: &str| {
        let scenario = Scenario::<QuorumLab>::of_story(&ENTRY).set(settings).at_ms(399, cmd::crash("n3"));
        scenario.run_until_ms(20_000).assert_no_violation().metric("mean-ms")
    };
    let with_timeouts = mean_ms("prefer-fastest=off");
    let without = mean_ms("prefer-fastest=on");
    assert!(without + 50 < with_timeouts, "{without} ms instead of {with_timeouts} ms");
}

#[test]
fn the_writer_holds_back_after_a_users_write_only_if_it_is_set_to() {
    let value_read_at_ms = |settings: &str, time_ms| {
        let write = cmd::request("c1", Op::Write(1, 99));
        let run = Scenario::<QuorumLab>::of_story(&ENTRY).set(settings).at_ms(500, write).run_until_ms(time_ms);
        run.detail("c2")["value"].clone()
    };
    assert_ne!(value_read_at_ms("hold-back-ms=0", 1_700), "99");
    assert_eq!(value_read_at_ms("hold-back-ms=1200", 1_700), "99");
    assert_ne!(value_read_at_ms("hold-back-ms=1200", 2_100), "99");
}

/// Prints notes with the lab's narration, so that a script reads like a log.
struct QuorumScript;

impl Script for QuorumScript {
    type Protocol = Node;
    type Oracle = QuorumOracle;

    fn cluster(&self, options: &mut Options<'_>) -> testkit::Setup<Self> {
        let testkit::Setup { config, cluster, oracle, names, sound } = OfLab::<QuorumLab>::new(&ENTRY).cluster(options);
        testkit::Setup { config, cluster, oracle, names, sound }
    }

    fn note(note: &Note, names: &check::Names) -> Option<String> {
        let narration = words::narrate_note(note, &names.clone().into());
        (narration.weight > Weight::Routine).then(|| narration.statement.text())
    }

    fn reply(_: &crate::quorum::Ret, _: &check::Names) -> Option<String> {
        None
    }

    fn see(node: &Node, what: &str, names: &check::Names) -> Option<String> {
        OfLab::<QuorumLab>::see(node, what, names)
    }
}

#[test]
fn scripts() {
    testkit::check_folder(&QuorumScript, "src/quorum/scripts");
}
