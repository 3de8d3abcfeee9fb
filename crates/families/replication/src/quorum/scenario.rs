//! The lab's setup and vocabulary in scenarios.

use lab::prelude::*;

use super::{Node, Ret, words};

pub(super) const SCENARIO: ScenarioInfo = ScenarioInfo {
    settings: &[
        ("nearest-first", "on"),
        ("spares", "0"),
        ("clients", "2"),
        ("workload", "turns"),
        ("request-every-ms", "200"),
        ("timeout-ms", "60"),
        ("latency-ms", "19..23"),
    ],
    speed: 0.06,
    size: "n",
    majorities: &["r", "w"],
    optional_roles: &["spare"],
    traffic: &["request-every-ms"],
    store: Some(Store { contact: "contact", ..Store::new("write", "read", &["x", "y", "z"]) }),
    setting_words: &[("write-quorum", "w"), ("read-quorum", "r")],
    phrases: &[Phrase::new("read|get", "read").sets(&[("hinted-handoff", "off"), ("anti-entropy", "off")])],
    lines: &[
        ("choose availability|prefer availability|set mode = AP", "set r = 1, w = 1"),
        ("choose consistency|prefer consistency|set mode = CP", "set r = majority, w = majority"),
    ],
    claims: &[
        ("read repair", "any replicas are repaired by a read"),
        ("anti-entropy", "any replicas are repaired by anti-entropy"),
    ],
    events: &[
        ("hinted handoff|hinted handoffs|handoff|handoffs", "hint-delivered"),
        ("tombstone expiry|tombstone expires", "tombstone-expired"),
    ],
    states: &[("repaired by a read", "read-repaired"), ("repaired by anti-entropy", "synchronized")],
    ..ScenarioInfo::DEFAULT
};

pub(super) fn stored(node: &Node) -> Option<Values> {
    let Node::Replica(replica) = node else { return None };
    Some(
        replica
            .table
            .iter()
            .filter_map(|(key, stored)| Some((words::own_key_name(*key).into_owned(), stored.value?.to_string())))
            .collect(),
    )
}

pub(super) fn access(record: &Record<Node>) -> Option<Access> {
    match record.reply()? {
        Ret::Value(value) => Some(Access::Read(register(*value))),
        Ret::Siblings(values) => Some(Access::Read(values.iter().flat_map(|value| register(*value)).collect())),
        Ret::Done | Ret::Failed | Ret::Refused => None,
    }
}
