//! The lab's set-up and words in scenarios.

use lab::prelude::*;

use super::log::Entry;
use super::{Msg, Node, Op};

pub(crate) const SCENARIO: ScenarioInfo = ScenarioInfo {
    settings: &[
        ("mode", "async"),
        ("reads", "replica"),
        ("copy-every-ms", "200"),
        ("copy-delay-ms", "200"),
        ("failover-after-ms", "300"),
        ("post-every-ms", "200"),
        ("latency-ms", "42..48"),
        ("session", "off"),
    ],
    speed: 0.07,
    size: "replicas",
    named: "n",
    traffic: &["post-every-ms"],
    setting_words: &[("replication", "mode"), ("lag|replication-lag", "copy-delay-ms")],
    store: Some(Store { contact: "contact", ..Store::new("post", "read", &[]) }),
    neutral_words: &[("Posts", "Writes"), ("posts", "writes"), ("post", "write")],
    events: &[("promotion|promotions|promoted", "takes-over")],
    ..ScenarioInfo::DEFAULT
};

fn post_id(client: NodeId, session: u64, number: u64) -> String {
    format!("{}.{session}.{number}", client.0)
}

fn posts<'a>(entries: impl Iterator<Item = &'a Entry>) -> Values {
    entries
        .filter_map(|entry| entry.post)
        .map(|post| (String::new(), post_id(post.client, post.session, post.number)))
        .collect()
}

pub(super) fn stored(node: &Node) -> Option<Values> {
    Some(posts(node.server()?.log.entries().iter()))
}

pub(super) fn access(record: &Record<Node>, world: &World<Node>) -> Option<Access> {
    match &record.event {
        Event::Command(Command::Request { node, op: Op::Post }) => {
            let ops = &world.node(*node)?.client()?.ops;
            let id = post_id(*node, ops.origin().session, ops.number() + ops.waiting() as u64);
            let label = if node.0 == world.config().replicas + 1 { "A#" } else { "B#" };
            Some(Access::Write { id, label: label.to_owned() })
        }
        Event::Deliver { id, msg: Msg::Feed { at, .. } } if record.reply().is_some() => {
            let log = &world.node(id.from)?.server()?.log;
            Some(Access::Read(posts(log.entries().iter().filter(|entry| entry.at <= *at))))
        }
        _ => None,
    }
}
