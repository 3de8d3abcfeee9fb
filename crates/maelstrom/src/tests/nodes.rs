//! A correct node for each workload. With [`Peer::is_buggy`], each makes one plausible mistake.

use serde_json::{Map, Value, json};

use super::host::Peer;

fn kind(message: &Value) -> &str {
    message["body"]["type"].as_str().unwrap()
}

/// The bug: the payload is cut to a buffer that fits the first hundred requests.
pub fn echo(peer: &mut Peer, message: Value) {
    if let Some(text) = message["body"]["echo"].as_str() {
        let length = if peer.is_buggy { text.len().min(14) } else { text.len() };
        peer.reply(&message, json!({"echo": text[..length]}));
    }
}

/// The bug: the id is only the node's name and the millisecond.
pub fn unique_ids(peer: &mut Peer, message: Value) {
    if kind(&message) == "generate" {
        let count = peer.state.get("count").and_then(Value::as_u64).unwrap_or(0) + 1;
        peer.state.insert("count".into(), count.into());
        let suffix = if peer.is_buggy { peer.now_us / 1_000 } else { count };
        peer.reply(&message, json!({"id": [peer.name, suffix]}));
    }
}

fn gossip(peer: &mut Peer, state: Value) {
    for other in peer.all.clone() {
        peer.send(&other, json!({"type": "gossip", "state": state}));
    }
}

/// Serves `broadcast` and `g-set`. The bug: each element is sent once and never again, so a partition loses it.
pub fn set(peer: &mut Peer, message: Value) {
    let body = &message["body"];
    match kind(&message) {
        "topology" => {
            peer.has_topology = true;
            peer.reply(&message, json!({}));
        }
        "broadcast" | "add" => {
            let element = body.get("message").unwrap_or(&body["element"]);
            peer.state.insert(element.to_string(), element.clone());
            gossip(peer, json!({element.to_string(): element}));
            peer.reply(&message, json!({}));
        }
        "read" => {
            let elements: Value = peer.state.values().cloned().collect();
            let field = if peer.has_topology { "messages" } else { "value" };
            peer.reply(&message, json!({field: elements}));
        }
        "gossip" => peer.state.extend(body["state"].as_object().unwrap().clone()),
        _ if peer.is_buggy => {}
        _ => gossip(peer, json!(peer.state)),
    }
}

/// A PN-counter. The bug: a node keeps one net total, so merging by maximum undoes its decrements.
pub fn pn_counter(peer: &mut Peer, message: Value) {
    let total = |peer: &Peer, slot: &str| peer.state.get(slot).and_then(Value::as_i64);
    match kind(&message) {
        "add" => {
            let delta = message["body"]["delta"].as_i64().unwrap();
            let (sign, amount) = if delta < 0 && !peer.is_buggy { ('-', -delta) } else { ('+', delta) };
            let slot = format!("{sign}{}", peer.name);
            peer.state.insert(slot.clone(), (total(peer, &slot).unwrap_or(0) + amount).into());
            peer.reply(&message, json!({}));
        }
        "read" => {
            let signed = |slot: &String| total(peer, slot).unwrap() * if slot.starts_with('-') { -1 } else { 1 };
            peer.reply(&message, json!({"value": peer.state.keys().map(signed).sum::<i64>()}));
        }
        "gossip" => {
            for (slot, theirs) in message["body"]["state"].as_object().unwrap() {
                peer.state.insert(slot.clone(), total(peer, slot).max(theirs.as_i64()).into());
            }
        }
        _ => gossip(peer, json!(peer.state)),
    }
}

/// Computes a reply from a request's body and a state, which it may change.
type Update = fn(&Value, &mut Value, bool) -> Value;

/// Runs a request against one key of a service, with a read and a compare-and-set, and retries on a conflict. A blind update
/// writes instead, and so can overwrite a concurrent one.
fn update(peer: &mut Peer, service: &'static str, message: Value, is_blind: bool, apply: Update) {
    peer.call(service, json!({"type": "read", "key": "state"}), move |peer, read| {
        let mut state = read["value"].clone();
        let reply = apply(&message["body"], &mut state, peer.is_buggy);
        if state == read["value"] {
            return peer.reply(&message, reply);
        }
        let request = json!({
            "type": if is_blind { "write" } else { "cas" }, "key": "state", "value": state,
            "from": read["value"], "to": state, "create_if_not_exists": true,
        });
        peer.call(service, request, move |peer, stored| match stored["type"].as_str() {
            Some("error") => update(peer, service, message, is_blind, apply),
            _ => peer.reply(&message, reply),
        });
    });
}

/// A counter in `seq-kv`. The bug: a read trusts the service, without first writing something new to catch up.
pub fn g_counter(peer: &mut Peer, message: Value) {
    let apply: Update = |body, state, _| {
        if let Some(delta @ 1..) = body["delta"].as_i64() {
            *state = (state.as_i64().unwrap_or(0) + delta).into();
        }
        if body["type"] == "add" { json!({}) } else { json!({"value": state.as_i64().unwrap_or(0)}) }
    };
    match kind(&message) {
        "read" if !peer.is_buggy => {
            let barrier =
                json!({"type": "write", "key": peer.name, "value": [message["src"], message["body"]["msg_id"]]});
            peer.call("seq-kv", barrier, move |peer, _| update(peer, "seq-kv", message, false, apply));
        }
        "read" | "add" => update(peer, "seq-kv", message, false, apply),
        _ => {}
    }
}

/// Passes each request on to a service. The bug: that is only sequentially consistent.
pub fn lin_kv(peer: &mut Peer, message: Value) {
    if kind(&message) != "tick" {
        let service = if peer.is_buggy { "seq-kv" } else { "lin-kv" };
        peer.call(service, message["body"].clone(), move |peer, reply| peer.reply(&message, reply));
    }
}

/// Logs in `lin-kv`. The bug: a poll begins after the requested offset.
pub fn kafka(peer: &mut Peer, message: Value) {
    let apply: Update = |body, state, is_buggy| {
        let offsets = body["offsets"].as_object().into_iter().flatten();
        match body["type"].as_str().unwrap() {
            "send" => {
                let log = &mut state["logs"][body["key"].as_str().unwrap()];
                let mut entries = log.as_array().cloned().unwrap_or_default();
                let offset = entries.len() + 1;
                entries.push(json!([offset, body["msg"]]));
                *log = entries.into();
                json!({"offset": offset})
            }
            "poll" => {
                let batch = |(key, from): (&String, &Value)| {
                    let from = from.as_u64().unwrap() + u64::from(is_buggy);
                    let entries = state["logs"][key].as_array().into_iter().flatten();
                    (key.clone(), entries.filter(|entry| entry[0].as_u64() >= Some(from)).take(3).cloned().collect())
                };
                json!({"msgs": offsets.map(batch).collect::<Map<_, _>>()})
            }
            "commit_offsets" => {
                for (key, offset) in offsets {
                    state["committed"][key] = offset.clone();
                }
                json!({})
            }
            _ => json!({"offsets": state["committed"].as_object().cloned().unwrap_or_default()}),
        }
    };
    if kind(&message) != "tick" {
        update(peer, "lin-kv", message, false, apply);
    }
}

/// Both kinds of transactions, on one value in `lin-kv`. The bug: the new state is written without a compare-and-set.
pub fn txn(peer: &mut Peer, message: Value) {
    let apply: Update = |body, state, _| {
        let mut steps = body["txn"].clone();
        for step in steps.as_array_mut().unwrap() {
            let key = step[1].to_string();
            match step[0].as_str().unwrap() {
                "r" => step[2] = state.get(key).cloned().unwrap_or_default(),
                "w" => state[key] = step[2].clone(),
                _ => state[&key] = state[&key].as_array().into_iter().flatten().chain([&step[2]]).cloned().collect(),
            }
        }
        json!({"txn": steps})
    };
    if kind(&message) == "txn" {
        update(peer, "lin-kv", message, peer.is_buggy, apply);
    }
}
