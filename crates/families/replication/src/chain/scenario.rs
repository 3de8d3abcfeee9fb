//! The lab's set-up and words in scenarios.

use lab::prelude::*;

use super::{Msg, Node, Ret};

pub(super) const SCENARIO: ScenarioInfo = ScenarioInfo {
    settings: &[("latency-ms", "34..36"), ("write-percent", "60")],
    speed: 0.06,
    named: "n",
    traffic: &["request-every-ms"],
    store: Some(Store::new("write", "read", &["x"])),
    events: &[("new chain|reconfiguration|reconfigurations", "new-chain")],
    claims: &[("ack|acknowledgement", "write succeeds")],
    states: &[("head", "head|head and tail"), ("tail", "tail|head and tail"), ("joining", "starting")],
    ..ScenarioInfo::DEFAULT
};

pub(super) fn stored(node: &Node) -> Option<Values> {
    let Node::Server(server) = node else { return None };
    Some(register(server.history.newest().map(|write| write.value)))
}

pub(super) fn access(record: &Record<Node>) -> Option<Access> {
    // Cards show versions, so the picture needs the version of each value.
    if let (Event::Deliver { msg: Msg::Written { version, .. }, .. }, Some(_)) = (&record.event, record.reply()) {
        return Some(Access::Write { id: format!("v{version}"), label: format!("v{version}") });
    }
    let Ret::Value(value) = record.reply()? else { return None };
    Some(Access::Read(register(*value)))
}
