//! The Raft labs' settings and vocabulary in scenarios.

use lab::prelude::*;

use super::kv::KvRet;
use super::{Raft, Ret};

pub(crate) const SCENARIO: ScenarioInfo = ScenarioInfo {
    settings: &[("clients", "0"), ("write-every-ms", "0"), ("ask-nearest", "on")],
    speed: 0.05,
    traffic: &["write-every-ms"],
    store: Some(Store::new("put", "get", &[])),
    nouns: "entry",
    phrases: &[
        Phrase::new("increment", "add").with(&["x", "1"]),
        Phrase::new("wipe", "wipe-disk"),
        Phrase::new("force new cluster", "force-new-cluster"),
    ],
    events: &[
        ("step down|steps down|stepped down", "stepped-down"),
        ("vote|votes|voted", "granted-vote"),
        ("snapshot|snapshots", "took-snapshot|installed-snapshot"),
    ],
    states: &[("joining", "starting"), ("leaving", "leaving"), ("learner", "learner")],
    ..ScenarioInfo::DEFAULT
};

/// Returns a server's keys and values.
pub(super) fn stored(node: &Raft) -> Option<Values> {
    let Raft::Server(server) = node else { return None };
    Some(server.kv.values().iter().map(|(key, value)| (key.clone(), value.to_string())).collect())
}

/// Returns the value in a step's reply, if there is one.
pub(super) fn access(record: &Record<Raft>) -> Option<Access> {
    let Ret::Kv(KvRet::Value(value)) = record.reply()? else { return None };
    Some(Access::Read(register(*value)))
}
