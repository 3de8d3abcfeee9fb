//! The services that nodes can call: three key-value stores with `read`, `write` and `cas`, and a timestamp oracle.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use crate::errors::{KEY_DOES_NOT_EXIST, MALFORMED_REQUEST, NOT_SUPPORTED, PRECONDITION_FAILED, error};

/// The names of the services.
pub const SERVICES: [&str; 4] = ["lin-kv", "seq-kv", "lww-kv", "lin-tso"];

/// The number of updates by which `seq-kv` may lag.
const LAG_MAX: u64 = 32;

/// A service and its data.
#[derive(Clone, Debug, Hash)]
pub struct Service(Store);

#[derive(Clone, Debug, Hash)]
enum Store {
    Versioned(KvStore),
    LastWriteWins(LwwStore),
    /// The next timestamp.
    Timestamps(u64),
}

impl Service {
    /// Creates one of [`SERVICES`].
    #[must_use]
    pub fn named(name: &str) -> Self {
        Self(match name {
            "lin-kv" => Store::Versioned(KvStore::linearizable()),
            "seq-kv" => Store::Versioned(KvStore::sequential()),
            "lww-kv" => Store::LastWriteWins(LwwStore::default()),
            _ => Store::Timestamps(0),
        })
    }

    /// Returns the most values that it keeps per key.
    #[must_use]
    pub const fn versions_max(&self) -> u64 {
        match &self.0 {
            Store::Versioned(store) => store.lag_max + 2,
            _ => 2,
        }
    }

    /// Carries out the request of a sender, and returns the body of the reply. `draw` picks a number from an inclusive range.
    pub fn handle(&mut self, sender: u32, body: &Value, draw: impl FnMut(u64, u64) -> u64) -> Value {
        let mut reply = match &mut self.0 {
            Store::Versioned(store) => store.handle(sender, body, draw),
            Store::LastWriteWins(store) => store.handle(body, draw),
            Store::Timestamps(next) if body["type"] == "ts" => {
                *next += 1;
                json!({"type": "ts_ok", "ts": *next - 1})
            }
            Store::Timestamps(_) => error(NOT_SUPPORTED, "this service supports ts"),
        };
        if let Some(id) = body.get("msg_id") {
            reply["in_reply_to"] = id.clone();
        }
        reply
    }
}

/// Returns a request's key as JSON text.
fn key_of(request: &Value) -> String {
    let mut key = request["key"].clone();
    key.sort_all_objects();
    key.to_string()
}

/// An eventually consistent store with two replicas. Each request goes to a random one, which half the time first catches up.
#[derive(Clone, Debug, Default, Hash)]
struct LwwStore {
    clock: u64,
    /// Each key's timestamp and value at both replicas.
    values: BTreeMap<String, [(u64, Option<Value>); 2]>,
}

impl LwwStore {
    fn handle(&mut self, request: &Value, mut draw: impl FnMut(u64, u64) -> u64) -> Value {
        let (replicas, chosen) = (self.values.entry(key_of(request)).or_default(), draw(0, 1) as usize);
        if draw(0, 1) == 1 && replicas[1 - chosen].0 > replicas[chosen].0 {
            replicas[chosen] = replicas[1 - chosen].clone();
        }
        let (reply, change) = apply(request, replicas[chosen].1.as_ref());
        if reply["type"] == "write_ok" || reply["type"] == "cas_ok" {
            self.clock += 1;
            replicas[chosen] = (self.clock, change.cloned().or_else(|| replicas[chosen].1.take()));
        }
        reply
    }
}

/// A store whose states are numbered by version.
///
/// A request first runs against a random version, no older than the last one that its sender saw. If it changes nothing there,
/// that is its result; otherwise it runs against the latest. This is sequential consistency, and without lag linearizability.
#[derive(Clone, Debug, Hash)]
struct KvStore {
    lag_max: u64,
    latest: u64,
    /// Each key's values by its JSON text, with the version that introduced them, oldest first.
    values: BTreeMap<String, Vec<(u64, Value)>>,
    seen_by: BTreeMap<u32, u64>,
}

/// Applies a request to a key's value. Returns the reply and any changed value.
fn apply<'a>(request: &'a Value, current: Option<&Value>) -> (Value, Option<&'a Value>) {
    let change_to = |value: &'a Value| (Some(value) != current).then_some(value);
    match (request["type"].as_str(), current) {
        (Some("read" | "write" | "cas"), _) if request.get("key").is_none() => {
            (error(MALFORMED_REQUEST, "key is missing"), None)
        }
        (Some("read"), Some(value)) => (json!({"type": "read_ok", "value": value}), None),
        (Some("write"), _) => (json!({"type": "write_ok"}), change_to(&request["value"])),
        (Some("cas"), Some(value)) if *value != request["from"] => {
            (error(PRECONDITION_FAILED, &format!("current value {value} is not {}", request["from"])), None)
        }
        (Some("cas"), _) if current.is_some() || request["create_if_not_exists"] == true => {
            (json!({"type": "cas_ok"}), change_to(&request["to"]))
        }
        (Some("read" | "cas"), _) => (error(KEY_DOES_NOT_EXIST, "key does not exist"), None),
        _ => (error(NOT_SUPPORTED, "this service supports read, write and cas"), None),
    }
}

impl KvStore {
    const fn linearizable() -> Self {
        Self { lag_max: 0, latest: 0, values: BTreeMap::new(), seen_by: BTreeMap::new() }
    }

    fn sequential() -> Self {
        Self { lag_max: LAG_MAX, ..Self::linearizable() }
    }

    fn value_at(&self, key: &str, version: u64) -> Option<&Value> {
        self.values.get(key)?.iter().rfind(|&&(since, _)| since <= version).map(|(_, value)| value)
    }

    fn handle(&mut self, sender: u32, request: &Value, draw: impl FnOnce(u64, u64) -> u64) -> Value {
        let (key, oldest) = (key_of(request), self.latest.saturating_sub(self.lag_max));
        let version = draw(self.seen_by.get(&sender).map_or(oldest, |&seen| seen.max(oldest)), self.latest);
        if let (reply, None) = apply(request, self.value_at(&key, version)) {
            self.seen_by.insert(sender, version);
            return reply;
        }
        let (reply, change) = apply(request, self.value_at(&key, self.latest));
        if let Some(value) = change {
            self.latest += 1;
            let versions = self.values.entry(key).or_default();
            versions.push((self.latest, value.clone()));
            let unreachable = versions.partition_point(|&(since, _)| since <= oldest).saturating_sub(1);
            versions.drain(..unreachable);
        }
        self.seen_by.insert(sender, self.latest);
        reply
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Sends a request that sees the oldest version allowed.
    fn ask(store: &mut KvStore, sender: u32, request: Value) -> Value {
        store.handle(sender, &request, |oldest, _| oldest)
    }

    #[test]
    fn seq_kv_is_stale_for_others_until_they_write() {
        let read = || json!({"type": "read", "key": "x"});
        for (mut store, for_others) in [(KvStore::sequential(), Value::Null), (KvStore::linearizable(), json!(1))] {
            ask(&mut store, 0, json!({"type": "write", "key": "x", "value": 1}));
            assert_eq!(ask(&mut store, 0, read())["value"], 1);
            assert_eq!(ask(&mut store, 1, read())["value"], for_others);
            ask(&mut store, 1, json!({"type": "write", "key": "y", "value": 2}));
            assert_eq!(ask(&mut store, 1, read())["value"], 1);
        }
    }

    #[test]
    fn seq_kv_lags_by_a_bounded_number_of_updates() {
        let mut store = KvStore::sequential();
        for value in 1..=100 {
            ask(&mut store, 0, json!({"type": "write", "key": 0, "value": value}));
        }
        assert_eq!(ask(&mut store, 1, json!({"type": "read", "key": 0}))["value"], 100 - LAG_MAX);
        assert!(store.values["0"].len() as u64 <= LAG_MAX + 2);
    }

    #[test]
    fn an_lww_replica_is_stale_until_it_catches_up() {
        let mut store = LwwStore::default();
        let mut ask_at = |replica, catches_up, request| {
            let mut draws = [replica, catches_up].into_iter();
            store.handle(&request, |_, _| draws.next().unwrap())
        };
        let read = || json!({"type": "read", "key": "x"});
        ask_at(0, 0, json!({"type": "write", "key": "x", "value": 1}));
        assert_eq!(ask_at(1, 0, read())["code"], KEY_DOES_NOT_EXIST);
        ask_at(1, 0, json!({"type": "write", "key": "x", "value": 2}));
        assert_eq!(
            [ask_at(0, 0, read()), ask_at(0, 1, read()), ask_at(1, 1, read())].map(|it| it["value"].clone()),
            [1, 2, 2]
        );
    }

    #[test]
    fn cas_creates_a_key_only_on_request() {
        let mut store = KvStore::linearizable();
        let cas = |create| json!({"type": "cas", "key": "x", "from": 0, "to": 1, "create_if_not_exists": create});
        assert_eq!(ask(&mut store, 0, cas(false))["code"], KEY_DOES_NOT_EXIST);
        assert_eq!(ask(&mut store, 0, cas(true))["type"], "cas_ok");
        assert_eq!(ask(&mut store, 0, cas(true))["code"], PRECONDITION_FAILED);
    }
}
