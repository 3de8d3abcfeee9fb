//! Whole tests, against nodes that run in simulated time.

mod host;
mod nodes;
mod verdicts;

use histories::performance::quantiles_us;
use serde_json::json;

use self::host::{Handler, SimulatedHost};
use crate::{Recording, Report, Test, Workload, analyze, run};

/// Three nodes, six clients and 20 requests a second for ten seconds, with partitions and some latency.
fn test_of(workload: Workload) -> Test {
    Test {
        workload,
        nodes: ["n0", "n1", "n2"].map(String::from).into(),
        clients: 6,
        interval_us: Some(50_000),
        time_limit_us: 10_000_000,
        recovery_us: 2_000_000,
        latency_us: (0, 20_000),
        partition_interval_us: Some(2_000_000),
        ..Test::default()
    }
}

fn judge(test: &Test, handler: Handler, is_buggy: bool) -> (Recording, Report) {
    let recording = run(test, &mut SimulatedHost::new(test.nodes.len(), handler, is_buggy));
    let report = analyze(test, &recording);
    (recording, report)
}

/// Asserts that the correct node passes under three seeds, and that its buggy form shows `kind` with `words` in the witness.
#[track_caller]
fn assert_tells_apart(test: &Test, handler: Handler, kind: &str, words: &str) {
    for seed in 1..=3 {
        let analysis = judge(&Test { seed, ..test.clone() }, handler, false).1.analysis;
        assert_eq!(analysis.valid(), Some(true), "{analysis:#?}");
    }
    let analysis = judge(test, handler, true).1.analysis;
    let anomaly = analysis.anomalies.iter().find(|anomaly| anomaly.kind == kind);
    assert!(anomaly.is_some_and(|anomaly| anomaly.witness.join("\n").contains(words)), "{analysis:#?}");
}

#[test]
fn echo() {
    assert_tells_apart(&test_of(Workload::Echo), nodes::echo, "wrong-echo", "but got back \"Please echo 1");
}

#[test]
fn unique_ids() {
    let test = Test { interval_us: Some(1_000), time_limit_us: 200_000, ..test_of(Workload::UniqueIds) };
    assert_tells_apart(&test, nodes::unique_ids, "duplicate-id", "both got the id");
}

#[test]
fn broadcast_and_g_set() {
    for workload in [Workload::Broadcast, Workload::GSet] {
        assert_tells_apart(&test_of(workload), nodes::set, "lost", "is missing from the final read");
        let calm = Test { partition_interval_us: None, ..test_of(workload) };
        assert_eq!(judge(&calm, nodes::set, true).1.analysis.valid(), Some(true));
    }
}

#[test]
fn counters() {
    assert_tells_apart(&test_of(Workload::GCounter), nodes::g_counter, "wrong-sum", "the acknowledged adds sum to");
    assert_tells_apart(&test_of(Workload::PnCounter), nodes::pn_counter, "wrong-sum", "the acknowledged adds sum to");
}

#[test]
fn lin_kv() {
    assert_tells_apart(&test_of(Workload::LinKv), nodes::lin_kv, "not-linearizable", "no order of the operations");
}

#[test]
fn kafka() {
    assert_tells_apart(&test_of(Workload::Kafka), nodes::kafka, "poll-skip", "skips offset");
}

#[test]
fn transactions() {
    assert_tells_apart(&test_of(Workload::TxnRwRegister), nodes::txn, "G-single-realtime", "which is older than");
    assert_tells_apart(&test_of(Workload::TxnListAppend), nodes::txn, "incompatible-order", "neither is a prefix");
}

#[test]
fn nodes_that_cannot_keep_up_with_the_rate_still_get_conflicts() {
    let slow = |workload| Test { interval_us: Some(100), latency_us: (100_000, 200_000), ..test_of(workload) };
    assert_tells_apart(
        &Test { clients: 3, latency_us: (50_000, 100_000), ..slow(Workload::LinKv) },
        nodes::lin_kv,
        "not-linearizable",
        "no order of the operations",
    );
    assert_tells_apart(&slow(Workload::TxnListAppend), nodes::txn, "incompatible-order", "neither is a prefix");
}

#[test]
fn counts_messages_and_the_time_until_stable() {
    let test = Test { partition_interval_us: None, latency_us: (100_000, 100_000), ..test_of(Workload::Broadcast) };
    let (recording, report) = judge(&test, nodes::set, true);
    let operations = recording.history.ops.len() as u64;
    assert!((170..=230).contains(&operations), "{operations}");
    // Each broadcast goes to all three nodes. Each node also gets `init` and `topology`.
    assert_eq!(recording.traffic.server_messages, 3 * recording.history.stats["broadcast"].ok);
    assert_eq!(recording.traffic.client_messages, 2 * (operations + 6));
    assert_eq!(quantiles_us(&report.latencies_us), Some([0, 0, 0]));
    assert!((80_000..=100_000).contains(report.stable_latencies_us.last().unwrap()));
}

#[test]
fn exponential_latencies_keep_their_mean_and_have_a_long_tail() {
    let test = Test { is_latency_exponential: true, interval_us: Some(10_000), ..test_of(Workload::LinKv) };
    let latencies_us = judge(&test, nodes::lin_kv, false).1.latencies_us;
    let mean_us = latencies_us.iter().sum::<u64>() / latencies_us.len() as u64;
    let [median, p99, _] = quantiles_us(&latencies_us).unwrap();
    // A round trip is the sum of two latencies with a mean of 10 ms. Uniform ones would never exceed 40 ms.
    assert!((18_000..22_000).contains(&mean_us) && (15_000..19_000).contains(&median) && p99 > 55_000);
}

#[test]
fn a_node_that_breaks_the_protocol_gets_a_clear_message() {
    let cases: [(Workload, Handler, &str, &str); 6] = [
        (
            Workload::Echo,
            |peer, _| peer.printed.push("Got it".into()),
            "invalid-output",
            "printed \"Got it\", which is not a message (not JSON",
        ),
        (
            Workload::Echo,
            |peer, _| peer.send("n7", json!({})),
            "invalid-output",
            "has the \"dest\" \"n7\", but no node",
        ),
        (
            Workload::Echo,
            |peer, message| {
                if peer.name != "n1" {
                    nodes::echo(peer, message)
                }
            },
            "node-hung",
            "n1 printed nothing in the last",
        ),
        (Workload::Broadcast, |_, _| {}, "setup-failed", "n0 did not answer topology within 10 s"),
        (
            Workload::UniqueIds,
            |peer, message| reply_to_requests(peer, &message, json!({})),
            "malformed-reply",
            "\"id\" must be present",
        ),
        (
            Workload::Echo,
            |peer, message| reply_to_requests(peer, &message, json!({"type": "error", "code": 10})),
            "never-succeeds",
            "got error 10",
        ),
    ];
    for (workload, handler, kind, words) in cases {
        let analysis = judge(&test_of(workload), handler, false).1.analysis;
        assert_eq!(analysis.kinds(), [kind]);
        assert!(analysis.anomalies[0].witness[0].contains(words), "{analysis:#?}");
    }
}

#[test]
fn a_node_may_be_silent_during_a_partition() {
    let test = Test { partition_interval_us: Some(60_000_000), ..test_of(Workload::UniqueIds) };
    let handler: Handler = |peer, message| {
        if peer.name != "n1" || peer.now_us < 6_000_000 {
            nodes::unique_ids(peer, message);
        }
    };
    assert_eq!(judge(&test, handler, false).1.analysis.valid(), Some(true));
    let calm = Test { partition_interval_us: None, ..test };
    assert_eq!(judge(&calm, handler, false).1.analysis.kinds(), ["node-hung"]);
}

fn reply_to_requests(peer: &mut host::Peer, message: &serde_json::Value, body: serde_json::Value) {
    if message["body"]["type"] != "tick" {
        peer.reply(message, body);
    }
}

#[test]
fn errors_are_definite_or_not_and_count_against_availability() {
    let handler: Handler = |peer, message| match peer.name.as_str() {
        "n0" => reply_to_requests(peer, &message, json!({"type": "error", "code": 11})),
        "n1" => reply_to_requests(peer, &message, json!({"type": "error", "code": 13})),
        _ => nodes::unique_ids(peer, message),
    };
    let (recording, report) = judge(&test_of(Workload::UniqueIds), handler, false);
    let count = |node: &str| recording.history.ops.iter().filter(|op| op.process.ends_with(node)).count() as u64;
    let stats = recording.history.stats["generate"];
    assert_eq!([stats.fail, stats.info, stats.ok], ["n0", "n1", "n2"].map(count));
    assert_eq!(report.analysis.valid(), Some(true));
    let demanding = Test { availability_ppm: 500_000, ..test_of(Workload::UniqueIds) };
    assert_eq!(judge(&demanding, handler, false).1.analysis.kinds(), ["unavailable"]);
}
