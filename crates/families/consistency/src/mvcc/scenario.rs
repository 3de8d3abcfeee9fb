//! The lab's set-up and words in scenarios.

use lab::info::scenario::Rows;
use lab::prelude::*;

use super::{Node, Note, Ret};

pub(super) const SCENARIO: ScenarioInfo = ScenarioInfo {
    settings: &[("begin-every-ms", "0"), ("latency-ms", "10..11")],
    speed: 0.015,
    named: "c",
    traffic: &["begin-every-ms"],
    nouns: "transaction",
    aliases: &[("n1", "db|postgres")],
    phrases: &[Phrase::new("start", "begin"), Phrase::new("roll back", "abort")],
    // The free rows start at 0, and the first two are drawn together.
    rows: Rows { fixed: &["alice", "bob", "savings", "checking", "order1"], free: &["order3", "order2", "likes"] },
    ..ScenarioInfo::DEFAULT
};

pub(super) fn access(record: &Record<Node>) -> Option<Access> {
    if let Some(Ret::Value(value)) = record.reply() {
        return Some(Access::Read(register(Some(value))));
    }
    record.notes().find_map(|note| match *note {
        Note::Began { tx, client } => Some(Access::Begin { label: format!("T{tx}"), client }),
        _ => None,
    })
}
