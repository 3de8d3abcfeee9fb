//! Each anomaly on a hand-built history, and soundness on the histories of model databases.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use super::*;
use crate::testing::history;
use crate::{Event, Outcome};

fn level(name: &str) -> Isolation {
    Isolation::ALL.into_iter().find(|&(known, _)| known == name).unwrap().1
}

fn analyze(ops: &[Op], name: &str) -> Analysis {
    let mut analysis = Analysis::default();
    let datatype = if has_lists(ops) { Datatype::List } else { Datatype::Register };
    check(ops, datatype, &Value::Null, &[level(name)], &mut analysis).unwrap();
    analysis
}

/// Builds a history of successful transactions on different clients, all concurrent. `a` stands for `"append"`.
fn concurrent(transactions: &[&str]) -> Vec<Op> {
    let events = |kind: &str| -> Vec<String> {
        transactions.iter().enumerate().map(|(process, txn)| format!("{process} {kind} txn {txn}")).collect()
    };
    parse(&[events("invoke"), events("ok")].concat().join(";"))
}

fn parse(text: &str) -> Vec<Op> {
    history(text.replace("[a,", r#"["append","#).replace("[r,", r#"["r","#).replace("[w,", r#"["w","#).leak())
}

/// Asserts that `forbidding` reports exactly `kinds`, and that `allowing` reports nothing.
#[track_caller]
fn assert_anomalies(ops: &[Op], kinds: &[&str], forbidding: &str, allowing: Option<&str>) {
    let analysis = analyze(ops, forbidding);
    let mut found = analysis.kinds();
    found.sort_unstable();
    assert_eq!(found, kinds);
    let mut compacted = ops.to_vec();
    compacted.iter_mut().for_each(Op::compact);
    assert_eq!(analyze(&compacted, forbidding), analysis);
    if let Some(allowing) = allowing {
        assert_eq!(analyze(ops, allowing).anomalies, []);
    }
}

#[test]
fn finds_each_class_of_cycle_at_its_level() {
    let g0 = concurrent(&["[[a,1,1],[a,2,1]]", "[[a,1,2],[a,2,2]]", "[[r,1,[1,2]],[r,2,[2,1]]]"]);
    assert_anomalies(&g0, &["G0"], "read-uncommitted", None);
    let g1c = concurrent(&["[[w,1,1],[r,2,1]]", "[[w,2,1],[r,1,1]]"]);
    assert_anomalies(&g1c, &["G1c"], "read-committed", Some("read-uncommitted"));
    let read_skew = concurrent(&["[[a,1,1],[a,2,1]]", "[[r,1,[]],[r,2,[1]]]"]);
    assert_anomalies(&read_skew, &["G-single"], "snapshot-isolation", Some("read-committed"));
    let long_fork = concurrent(&["[[w,1,1]]", "[[w,2,1]]", "[[r,1,1],[r,2,null]]", "[[r,1,null],[r,2,1]]"]);
    assert_anomalies(&long_fork, &["G-nonadjacent"], "snapshot-isolation", Some("read-committed"));
    let write_skew = concurrent(&["[[r,1,null],[a,2,1]]", "[[r,2,null],[a,1,1]]"]);
    assert_anomalies(&write_skew, &["G2-item"], "serializable", Some("strong-snapshot-isolation"));
}

#[test]
fn a_stale_read_needs_process_or_realtime_order() {
    let own = parse("0 done txn [[a,1,1]]; 0 done txn [[r,1,null]]");
    assert_anomalies(&own, &["G-single-process"], "strong-session-serializable", Some("serializable"));
    let other = parse("0 done txn [[w,1,1]]; 1 done txn [[w,1,2]]; 3 done txn [[w,5,5]]; 2 done txn [[r,1,1]]");
    assert_anomalies(&other, &["G-single-realtime"], "strict-serializable", Some("strong-session-serializable"));
    assert_eq!(
        analyze(&other, "strict-serializable").anomalies[0].witness,
        [
            "2 transactions each have to come before the next, in a cycle: a read that misses an earlier write",
            "line 2 before line 4: line 2 finished before line 4 began",
            "line 4 before line 2: line 4 read 1 from key 1, which is older than the 2 that line 2 wrote",
        ]
    );
}

#[test]
fn finds_the_anomalies_that_need_no_cycle() {
    let aborted = parse("0 invoke txn [[w,1,1]]; 0 fail txn; 1 done txn [[r,1,1]]");
    assert_anomalies(&aborted, &["G1a"], "read-committed", Some("read-uncommitted"));
    let intermediate = concurrent(&["[[a,1,1],[a,1,2]]", "[[r,1,[1]]]"]);
    assert_anomalies(&intermediate, &["G1b"], "serializable", Some("read-uncommitted"));
    let forked = concurrent(&["[[a,1,1]]", "[[a,1,2]]", "[[r,1,[1]]]", "[[r,1,[2]]]"]);
    assert_anomalies(&forked, &["incompatible-order"], "read-committed", Some("read-uncommitted"));
    assert_anomalies(&concurrent(&["[[w,1,1],[r,1,null]]"]), &["internal"], "serializable", Some("read-committed"));
    assert_anomalies(&concurrent(&["[[r,1,[1]],[a,1,1]]"]), &["future-read"], "read-committed", None);
    assert_anomalies(&concurrent(&["[[w,1,1]]", "[[r,1,9]]"]), &["garbage-read"], "read-uncommitted", None);
    assert_anomalies(&concurrent(&["[[a,1,1]]", "[[r,1,[1,1]]]"]), &["duplicate-elements"], "read-uncommitted", None);
    let lost = concurrent(&["[[w,1,1]]", "[[r,1,1],[w,1,2]]", "[[r,1,1],[w,1,3]]"]);
    assert_anomalies(&lost, &["lost-update"], "snapshot-isolation", Some("read-committed"));
}

#[test]
fn an_unknown_outcome_may_commit_late_or_never() {
    let late = parse("0 invoke txn [[a,1,1]]; 0 info txn; 0 done txn [[r,1,[]]]; 0 done txn [[r,1,[1]]]");
    assert_eq!(analyze(&late, "strict-serializable").valid(), Some(true));
    let undone = parse("0 invoke txn [[a,1,1]]; 0 info txn; 1 done txn [[r,1,[1]]]; 2 done txn [[r,1,[]]]");
    assert_anomalies(&undone, &["G-single-realtime"], "strict-serializable", Some("serializable"));
}

#[test]
fn refuses_a_value_that_is_written_twice() {
    let ops = parse("0 done txn [[w,1,5]]; 0 done txn [[w,1,5]]");
    let error = check(&ops, Datatype::Register, &Value::Null, &[], &mut Analysis::default()).unwrap_err();
    assert_eq!((error.line, error.problem.contains("also written to key 1 on line 1")), (2, true));
}

#[test]
fn a_diverging_read_does_not_hide_a_write_cycle() {
    for diverging in ["[[r,1,[2]]]", "[[r,1,[2,1]]]"] {
        let ops = concurrent(&["[[a,1,1],[a,2,1]]", "[[a,1,2],[a,2,2]]", "[[r,1,[1,2]],[r,2,[2,1]]]", diverging]);
        assert_anomalies(&ops, &["G0"], "read-uncommitted", None);
    }
}

#[test]
fn a_read_precedes_any_number_of_unordered_writes() {
    for (f, count) in [("a", 15), ("a", 16), ("a", 90), ("w", 16), ("w", 90)] {
        let with = |rest: &[&str]| {
            let mut all: Vec<String> = (1..=count).map(|value| format!("[[{f},1,{value}]]")).collect();
            all.extend(rest.iter().map(|txn| txn.replace('f', f)));
            all.extend(["[[r,1,null]]".into(), format!("[[{f},1,100]]")]);
            concurrent(&all.iter().map(String::as_str).collect::<Vec<_>>())
        };
        let (writer, reader) = ("[[f,1,99],[r,2,null]]", "[[r,1,null],[f,2,1]]");
        for skew in [with(&[writer, reader]), with(&[reader, writer])] {
            assert_anomalies(&skew, &["G2-item"], "serializable", Some("snapshot-isolation"));
            let witness = &analyze(&skew, "serializable").anomalies[0].witness;
            assert!(witness.len() == 3 && witness.concat().contains("the 99 that"), "{witness:?}");
        }
        assert_eq!(analyze(&with(&["[[r,1,null],[f,1,99]]"]), "serializable").valid(), Some(true));
    }
}

#[test]
fn register_versions_follow_reads_sessions_and_real_time() {
    let overwrites = concurrent(&["[[w,1,1],[r,2,2],[w,2,1]]", "[[r,1,1],[w,1,2],[w,2,2]]"]);
    assert_anomalies(&overwrites, &["G0"], "read-uncommitted", None);
    let forgotten = parse("0 done txn [[w,1,1]]; 0 done txn [[w,1,2]]; 0 done txn [[r,1,1]]");
    assert_anomalies(&forgotten, &["G0-process"], "strong-session-serializable", Some("serializable"));
    let flips = parse(
        "0 invoke txn [[w,1,1]]; 1 done txn [[w,1,2]]; 0 ok txn [[w,1,1]]; \
         2 done txn [[r,1,1]]; 3 done txn [[r,1,2]]; 4 done txn [[r,1,1]]",
    );
    assert_anomalies(&flips, &["G0-realtime"], "strict-serializable", Some("strong-session-serializable"));
}

/// The state that a model database's transaction reads.
#[derive(Clone, Copy, PartialEq)]
enum Model {
    /// The state at its commit: strict serializability.
    Serial,
    /// The state at its start, where the first committer of a key wins: strong snapshot isolation.
    Snapshot,
    /// The state at its start, without conflict detection: read committed at best.
    Unchecked,
}

/// Runs `count` random transactions of five clients. A tenth of the commits lose their reply.
fn simulate(model: Model, datatype: Datatype, count: usize, mut seed: u64) -> Vec<Op> {
    let mut draw = move |below: u64| {
        seed = seed.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (seed >> 33) % below
    };
    let (mut ops, mut state) = (Vec::<Op>::new(), BTreeMap::<u64, Vec<Value>>::new());
    let mut open = BTreeMap::new();
    for order in 1.. {
        let client = draw(5);
        let event = |value| Event { order, line: order as usize, value };
        let Some((index, snapshot)) = open.remove(&client) else {
            if ops.len() == count {
                break;
            }
            let write = if datatype == Datatype::List { "append" } else { "w" };
            let first_key = ops.len() as u64 / 20;
            state.retain(|&key, _| key + 5 > first_key);
            let step = |step| match (draw(2), first_key + draw(3)) {
                (0, key) => json!(["r", key, null]),
                (_, key) => json!([write, key, order * 4 + step]),
            };
            let call = event((0..3).map(step).collect());
            open.insert(client, (ops.len(), state.clone()));
            ops.push(Op::invoked(client.to_string(), "txn", call, crate::Locator::Line));
            continue;
        };
        let mut view = if model == Model::Serial { state.clone() } else { snapshot.clone() };
        let (mut steps, mut writes) = (ops[index].call.value.clone(), Vec::new());
        for step in steps.as_array_mut().unwrap() {
            let key = step[1].as_u64().unwrap();
            let list = view.entry(key).or_default();
            if step[0] != "r" {
                list.push(step[2].clone());
                writes.push((key, step[2].clone()));
            } else if datatype == Datatype::List {
                step[2] = list.clone().into();
            } else {
                step[2] = list.last().cloned().unwrap_or_default();
            }
        }
        let conflicts = model == Model::Snapshot && writes.iter().any(|(key, _)| state.get(key) != snapshot.get(key));
        if !conflicts {
            for (key, value) in writes {
                state.entry(key).or_default().push(value);
            }
        }
        let acknowledged = if conflicts { Outcome::Failed } else { Outcome::Ok };
        (ops[index].end, ops[index].outcome) =
            (Some(event(steps)), if draw(10) == 0 { Outcome::Unknown } else { acknowledged });
    }
    ops
}

#[test]
fn model_databases_keep_their_own_level_and_break_the_next() {
    for datatype in [Datatype::List, Datatype::Register] {
        for seed in 0..10 {
            let run = |model| simulate(model, datatype, 400, seed);
            assert_eq!(analyze(&run(Model::Serial), "strict-serializable").anomalies, []);
            assert_eq!(analyze(&run(Model::Snapshot), "strong-snapshot-isolation").anomalies, []);
        }
        let unchecked = simulate(Model::Unchecked, datatype, 2_000, 1);
        assert!(analyze(&unchecked, "snapshot-isolation").kinds().contains(&"lost-update"));
        let skewed = simulate(Model::Snapshot, datatype, 2_000, 1);
        assert_eq!(analyze(&skewed, "serializable").kinds(), ["G2-item"]);
    }
}
