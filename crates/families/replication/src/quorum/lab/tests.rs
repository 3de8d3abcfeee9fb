//! What quorums are said to do, held against the lab.

use session::{Run, Session};
use testkit::{OfLab, Options, Script};

use super::*;
use crate::quorum::Note;
use crate::quorum::panes::fresh_ppm;

/// A run that has been played for so many seconds.
fn play(variant: &str, settings: &str, commands: &Value, until_s: u64) -> Session {
    let mut run = Run { variant: INFO.variant(variant).unwrap(), ..Run::of_entry(&ENTRY) };
    for (key, value) in settings.split(' ').filter_map(|set| set.split_once('=')) {
        run.settings.set(INFO.params, key, value).unwrap();
    }
    run.set_commands(commands).unwrap();
    let mut session = run.open().unwrap();
    session.seek(until_s * 1_000_000);
    session
}

fn metric(session: &Session, key: &str) -> u64 {
    session.metrics()[key].as_u64().unwrap()
}

fn status(session: &Session, property: &str) -> &'static str {
    session.verdicts().iter().find(|verdict| verdict.property == property).unwrap().status
}

#[test]
fn where_nothing_spreads_reads_are_as_fresh_as_the_formula_says() {
    for ((n, r, w), wanted_ppm) in [((3, 1, 1), 333_334), ((5, 2, 2), 700_000), ((5, 3, 3), 1_000_000)] {
        assert_eq!(fresh_ppm(n, r, w), wanted_ppm);
        let session = play("correct", &format!("n={n} r={r} w={w} spread=off"), &json!([]), 400);
        let (reads, fresh) = (metric(&session, "reads"), metric(&session, "fresh-reads"));
        let measured_ppm = fresh * 1_000_000 / reads;
        assert!(reads > 2_500 && measured_ppm.abs_diff(wanted_ppm) < 30_000, "{n}/{r}/{w}: {fresh} of {reads}");
        assert_eq!((metric(&session, "repairs"), metric(&session, "stale-reads")), (0, reads - fresh));
    }
}

/// c1 writes 7, and then 8, which reaches n1 only. c2 reads, and after that c3, which does not hear n1.
fn half_a_write() -> Value {
    let request =
        |at_ms: u64, node: &str, op: Value| json!({"at_us": at_ms * 1_000, "do": "request", "node": node, "op": op});
    let cut = |from: &str, to: &str| json!({"at_us": 515_000, "do": "cut", "from": from, "to": to, "both": false});
    json!([
        request(100, "c1", json!({"write": [1, 7]})),
        request(500, "c1", json!({"write": [1, 8]})),
        cut("c1", "n2"),
        cut("c1", "n3"),
        cut("c1", "n4"),
        cut("c1", "n5"),
        cut("c3", "n1"),
        request(600, "c2", json!({"read": 1})),
        request(700, "c3", json!({"read": 1})),
    ])
}

#[test]
fn overlapping_quorums_are_not_enough_without_a_write_back() {
    let read = |settings: &str| {
        let quiet = "request-every-ms=0 latency-ms=10 timeout-ms=1000 read-repair=off anti-entropy=off";
        let session = play("correct", &format!("{quiet} {settings}"), &half_a_write(), 1);
        let value =
            |client: &str| session.state().nodes.iter().find(|node| node.id == client).unwrap().detail["value"].clone();
        (value("c2"), value("c3"), status(&session, "linearizability"), status(&session, "quorum-intersection"))
    };
    assert_eq!(read("write-back=on"), (json!("8"), json!("8"), "holds", "holds"));
    assert_eq!(read("write-back=off"), (json!("8"), json!("7"), "violated", "holds"));
}

#[test]
fn without_overlap_reads_are_old_though_nothing_fails() {
    let verdict = |settings: &str| status(&play("correct", settings, &json!([]), 60), "linearizability");
    assert_eq!((verdict(""), verdict("r=1 w=1"), verdict("r=2 w=2 spread=off")), ("holds", "violated", "violated"));
}

/// c1 is alone with n1, n2 and the spare servers for two seconds.
fn cut() -> Value {
    let groups = json!([["c1", "n1", "n2", "n6", "n7"], ["c2", "c3", "n3", "n4", "n5"]]);
    json!([{"at_us": 1_000_000, "do": "partition", "groups": groups}, {"at_us": 3_000_000, "do": "heal-all"}])
}

#[test]
fn a_sloppy_quorum_goes_on_behind_a_cut_and_is_not_linearizable() {
    let seen = |variant: &str| {
        let mut session = play(variant, "", &cut(), 3);
        let during = status(&session, "linearizability");
        session.seek(9_000_000);
        (during, status(&session, "convergence"))
    };
    assert_eq!((seen("correct"), seen("sloppy")), (("holds", "met"), ("violated", "met")));
}

#[test]
fn one_replica_that_is_down_stops_only_those_who_wait_for_all() {
    let crash = json!([{"at_us": 1_000_000, "do": "crash", "node": "n5"}]);
    let writes = |variant: &str| metric(&play(variant, "", &crash, 10), "operations-answered");
    let (three, all) = (writes("correct"), writes("waits-for-all"));
    assert!(three > 100 && all < three / 4, "{three}, and {all}");
}

#[test]
fn a_smaller_quorum_answers_sooner() {
    let mean_ms = |variant: &str| metric(&play(variant, "", &json!([]), 60), "mean-ms");
    assert!(mean_ms("w1-r1") * 3 < mean_ms("correct") * 2);
}

/// The lab’s own words, so that a script reads like a log.
struct Words;

impl Script for Words {
    type Protocol = Node;
    type Oracle = QuorumOracle;

    fn cluster(&self, options: &mut Options<'_>) -> testkit::Setup<Self> {
        let testkit::Setup { config, cluster, oracle, names, sound } = OfLab::<QuorumLab>::new(&ENTRY).cluster(options);
        testkit::Setup { config, cluster, oracle, names, sound }
    }

    fn note(note: &Note, names: &check::Names) -> Option<String> {
        let (text, weight) = words::note(note, "", &names.clone().into());
        (weight > Weight::Routine).then(|| text.trim_start().to_owned())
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
    testkit::check_folder(&Words, "src/quorum/scripts");
}
