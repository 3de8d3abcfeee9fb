//! Nodes that are close to the line between valid and invalid.

use serde_json::{Value, json};

use super::host::{Handler, Peer, SimulatedHost};
use super::{judge, nodes, reply_to_requests, test_of};
use crate::{Test, Workload, analyze, run};

/// One node and one client, without faults. The final reads begin after 12 s.
fn single(workload: Workload) -> Test {
    Test {
        nodes: vec!["n0".into()],
        clients: 1,
        interval_us: Some(10_000),
        latency_us: (0, 0),
        partition_interval_us: None,
        ..test_of(workload)
    }
}

/// Returns "valid", "unknown" or the kinds of anomalies.
fn verdict(test: &Test, handler: Handler) -> String {
    let analysis = judge(test, handler, false).1.analysis;
    match analysis.valid() {
        Some(true) => "valid".into(),
        Some(false) => analysis.kinds().join(" "),
        None => "unknown".into(),
    }
}

fn fail(peer: &mut Peer, message: &Value, code: u64) {
    reply_to_requests(peer, message, json!({"type": "error", "code": code}));
}

/// A log that returns one message per poll, from the first `visible` of each key, and refuses to poll unknown keys.
fn log(peer: &mut Peer, message: &Value, visible: usize) {
    let body = &message["body"];
    let reply = match body["type"].as_str().unwrap() {
        "send" => {
            let log =
                peer.state.entry(body["key"].as_str().unwrap().into()).or_insert(json!([])).as_array_mut().unwrap();
            log.push(body["msg"].clone());
            json!({"offset": log.len() - 1})
        }
        "poll" => {
            let mut found = json!({});
            for (key, from) in body["offsets"].as_object().unwrap() {
                let Some(log) = peer.state.get(key) else { return fail(peer, message, 20) };
                let from = from.as_u64().unwrap() as usize;
                if from < visible && !log[from].is_null() {
                    found = json!({key: [[from, log[from]]]});
                }
            }
            json!({"msgs": found})
        }
        "list_committed_offsets" => json!({"offsets": {}}),
        _ => json!({}),
    };
    reply_to_requests(peer, message, reply);
}

#[test]
fn final_polls_reach_the_end_of_every_used_log() {
    let test = Test { key_count: 40, ..single(Workload::Kafka) };
    assert_eq!(verdict(&test, |peer, message| log(peer, &message, usize::MAX)), "valid");
    assert_eq!(verdict(&test, |peer, message| log(peer, &message, 8)), "unseen");
}

#[test]
fn final_polls_outlast_lag_and_timeouts() {
    let handler: Handler = |peer, message| match peer.now_us {
        11_000_000..13_000_000 => {}
        0..19_000_000 => log(peer, &message, 0),
        _ => log(peer, &message, usize::MAX),
    };
    assert_eq!(verdict(&single(Workload::Kafka), handler), "valid");
}

#[test]
fn unfinished_final_polls_are_not_valid() {
    let handler: Handler = |peer, message| match peer.now_us {
        11_000_000.. => fail(peer, &message, 11),
        _ => log(peer, &message, usize::MAX),
    };
    assert_eq!(verdict(&single(Workload::Kafka), handler), "unknown");
}

#[test]
fn a_final_read_is_retried_for_a_while() {
    let handler: Handler = |peer, message| match peer.now_us {
        11_000_000..30_000_000 => fail(peer, &message, 11),
        _ => nodes::pn_counter(peer, message),
    };
    assert_eq!(verdict(&single(Workload::PnCounter), handler), "unknown");
    assert_eq!(verdict(&Test { recovery_us: 15_000_000, ..single(Workload::PnCounter) }, handler), "valid");
}

#[test]
fn some_cas_has_to_succeed() {
    let handler: Handler = |peer, message| {
        if message["body"]["type"] == "cas" { fail(peer, &message, 22) } else { nodes::lin_kv(peer, message) }
    };
    assert_eq!(verdict(&single(Workload::LinKv), handler), "never-succeeds");
    assert_eq!(verdict(&Test { time_limit_us: 300_000, ..single(Workload::LinKv) }, handler), "unknown");
}

#[test]
fn every_echo_has_to_come_back() {
    let handler: Handler = |peer, message| {
        if message["body"]["msg_id"] == 7 { fail(peer, &message, 13) } else { nodes::echo(peer, message) }
    };
    assert_eq!(verdict(&single(Workload::Echo), handler), "missing-echo");
}

#[test]
fn a_reply_has_no_extra_fields() {
    let handler: Handler = |peer, message| reply_to_requests(peer, &message, json!({"id": peer.now_us, "msg_id": 1}));
    assert_eq!(verdict(&single(Workload::UniqueIds), handler), "valid");
    assert_eq!(verdict(&single(Workload::Broadcast), handler), "setup-failed");
    let extra: Handler = |peer, message| reply_to_requests(peer, &message, json!({"id": peer.now_us, "node": 1}));
    assert_eq!(verdict(&single(Workload::UniqueIds), extra), "malformed-reply");
}

#[test]
fn wide_ids_are_compared_and_reported_exactly() {
    let handler: Handler = |peer, message| {
        let id = (1_u128 << 70) + u128::from(if peer.is_buggy { 1 } else { peer.now_us });
        reply_to_requests(peer, &message, json!({"id": "wide"}));
        for line in &mut peer.printed {
            *line = line.replace("\"wide\"", &id.to_string());
        }
    };
    assert_eq!(verdict(&single(Workload::UniqueIds), handler), "valid");
    let (recording, report) = judge(&single(Workload::UniqueIds), handler, true);
    assert!(report.analysis.anomalies[0].witness[0].ends_with("the id 1180591620717411303425"));
    assert!(recording.history.text.contains(r#""value":1180591620717411303425,"#));
}

#[test]
fn a_register_may_return_an_integer_as_a_double() {
    let handler: Handler = |peer, message| {
        let (body, key) = (&message["body"], message["body"]["key"].to_string());
        let held = peer.state.get(&key).and_then(Value::as_f64);
        if body["type"] == "read" {
            reply_to_requests(peer, &message, json!({"value": held}));
        } else if body["type"] == "cas" && held != body["from"].as_f64() {
            fail(peer, &message, 22);
        } else {
            peer.state.insert(key, body.get("to").unwrap_or(&body["value"]).clone());
            reply_to_requests(peer, &message, json!({}));
        }
    };
    assert_eq!(verdict(&single(Workload::LinKv), handler), "valid");
}

#[test]
fn transactions_write_from_one() {
    let history = judge(&test_of(Workload::TxnRwRegister), nodes::txn, false).0.history;
    let events: Vec<Value> = history.text.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    let steps =
        events.iter().filter(|event| event["type"] == "invoke").flat_map(|event| event["value"].as_array().unwrap());
    assert_eq!(steps.filter_map(|step| step[2].as_u64()).min(), Some(1));
}

#[test]
fn a_request_forwarded_in_its_clients_name_is_not_delayed_cut_or_counted() {
    let handler: Handler = |peer, mut message| {
        if peer.name == "n0" {
            nodes::echo(peer, message);
        } else if message["body"]["type"] == "echo" {
            message["dest"] = "n0".into();
            peer.printed.push(message.to_string());
        }
    };
    let (recording, report) = judge(&test_of(Workload::Echo), handler, false);
    assert_eq!((report.analysis.valid(), report.latencies_us.last()), (Some(true), Some(&0)));
    assert!(recording.partitions > 0 && recording.traffic.server_messages == 0);
}

#[test]
fn a_commit_is_part_of_its_poll_in_maelstroms_count() {
    let test = test_of(Workload::Kafka);
    let (recording, report) = judge(&test, nodes::kafka, false);
    let others = recording.history.ops.iter().filter(|op| op.f != "commit_offsets").count();
    assert!(others < recording.history.ops.len());
    let expected = recording.traffic.server_messages as f64 / others as f64;
    assert_eq!(report.to_json(&test, &recording)["messages_per_maelstrom_operation"], expected);
}

#[test]
fn the_saved_history_gets_the_same_verdict() {
    let handlers: [Handler; 10] = [
        nodes::echo,
        nodes::unique_ids,
        nodes::set,
        nodes::set,
        nodes::g_counter,
        nodes::pn_counter,
        nodes::lin_kv,
        nodes::kafka,
        nodes::txn,
        nodes::txn,
    ];
    for ((name, workload), handler) in Workload::ALL.into_iter().zip(handlers) {
        for is_buggy in [false, true] {
            let (recording, report) = judge(&test_of(workload), handler, is_buggy);
            let request = json!({"text": recording.history.text}).to_string();
            let saved: Value = serde_json::from_str(&formats::jepsen::page::answer(&request).unwrap()).unwrap();
            assert_eq!(saved["model"], workload.model().name());
            let anomalies = &report.analysis.anomalies;
            if workload == Workload::LinKv {
                assert_eq!(saved["first_unexplained"], json!(anomalies.first().map(|anomaly| anomaly.line)));
                continue;
            }
            let found =
                saved["anomalies"].as_array().unwrap().iter().map(|it| json!([it["kind"], it["count"], it["line"]]));
            let expected = anomalies.iter().map(|it| json!([it.kind, it.count, it.line]));
            assert_eq!(found.collect::<Value>(), expected.collect::<Value>(), "{name}");
            assert_eq!(saved["valid"], json!(report.analysis.valid()), "{name}");
        }
    }
}

#[test]
fn a_rate_of_zero_tests_the_setup() {
    let idle = Test { interval_us: None, ..single(Workload::Broadcast) };
    assert_eq!(verdict(&idle, nodes::set), "valid");
    assert_eq!(verdict(&idle, |_, _| {}), "setup-failed");
    let refuses_reads: Handler = |peer, message| {
        if message["body"]["type"] == "read" && peer.name == "n1" {
            fail(peer, &message, 11)
        } else {
            nodes::set(peer, message)
        }
    };
    assert_eq!(verdict(&Test { interval_us: None, ..test_of(Workload::Broadcast) }, refuses_reads), "unknown");
}

#[test]
fn warns_when_the_load_falls_behind() {
    let warnings = |latency_us| {
        judge(&Test { latency_us, ..single(Workload::LinKv) }, nodes::lin_kv, false).1.analysis.warnings.concat()
    };
    assert_eq!(warnings((0, 0)), "");
    assert!(warnings((50_000, 50_000)).starts_with("the clients sent only 100 of about 1000 requests"));
}

#[test]
fn warns_when_deliveries_fall_behind() {
    let (test, mut host) = (single(Workload::Echo), SimulatedHost::new(1, nodes::echo, false));
    host.lag_us = 2_500_000;
    assert!(analyze(&test, &run(&test, &mut host)).analysis.warnings[0].contains("up to 2500 ms late"));
}
