//! The usual implementations of `Lab`'s methods, which follow from a lab's types and modules.

use serde_json::Value;
use sim::inspect::{Detail, MessageKind};
use sim::{Inspect, Message};
use view::MessageShape;

use crate::definition::helpers::hue;
use crate::input::names::Names;

/// Implements the listed methods inside `impl Lab`: `lab::derived!(detail, message_look, narrate, metrics);`.
///
/// | Method | Comes from |
/// | --- | --- |
/// | `detail` | the protocol's `#[derive(Inspect)]` |
/// | `message_look` | the message's `#[derive(Message)]` |
/// | `narrate` | `words::narrate(record, names)`, where `words` is a module in scope |
/// | `metrics` | the oracle's method `metrics()`, whose result has `#[derive(Metrics)]` |
/// | `metrics`, listed as `metrics_field` | the oracle's field `metrics`, for an oracle that only counts |
#[macro_export]
macro_rules! derived {
    (detail) => {
        fn detail(node: &Self::Protocol, names: &$crate::input::names::Names) -> ::serde_json::Value {
            $crate::definition::delegates::detail(node, names)
        }
    };
    (message_look) => {
        fn message_look(
            msg: &<Self::Protocol as ::sim::Protocol>::Msg,
        ) -> (::view::MessageShape, Option<u32>) {
            $crate::definition::delegates::message_look(msg)
        }
    };
    (narrate) => {
        fn narrate(
            record: &::sim::Record<Self::Protocol>,
            names: &$crate::input::names::Names,
        ) -> $crate::narration::Narration {
            words::narrate(record, names)
        }
    };
    (metrics) => {
        fn metrics(oracle: &Self::Oracle, _: &$crate::clients::ClientLedger, _: u64) -> Vec<u64> {
            ::sim::Metrics::values(&oracle.metrics())
        }
    };
    (metrics_field) => {
        fn metrics(oracle: &Self::Oracle, _: &$crate::clients::ClientLedger, _: u64) -> Vec<u64> {
            ::sim::Metrics::values(&oracle.metrics)
        }
    };
    ($first:ident, $($rest:ident),+) => {
        $crate::derived!($first);
        $crate::derived!($($rest),+);
    };
}

/// The shape and hue of a message.
pub fn message_look(msg: &impl Message) -> (MessageShape, Option<u32>) {
    let shape = match msg.kind() {
        MessageKind::Request => MessageShape::Triangle,
        MessageKind::Reply => MessageShape::Diamond,
        MessageKind::Refusal => MessageShape::Square,
        MessageKind::Data => MessageShape::Circle,
        MessageKind::Ack => MessageShape::Ring,
    };
    (shape, msg.hue().and_then(hue))
}

/// The visible state of a node as JSON, with names in place of node ids.
pub fn detail(node: &impl Inspect, names: &Names) -> Value {
    to_json(node.inspect(), names)
}

fn to_json(detail: Detail, names: &Names) -> Value {
    match detail {
        Detail::None => Value::Null,
        Detail::Bool(flag) => flag.into(),
        Detail::Signed(number) => number.into(),
        Detail::Unsigned(number) => number.into(),
        Detail::Text(text) => text.into(),
        Detail::Node(node) => names.of(node).into(),
        Detail::List(items) => items.into_iter().map(|item| to_json(item, names)).collect(),
        Detail::Map(entries) => {
            let entries = entries.into_iter().map(|(key, value)| (to_key(key, names), to_json(value, names)));
            Value::Object(entries.collect())
        }
    }
}

fn to_key(key: Detail, names: &Names) -> String {
    match to_json(key, names) {
        Value::String(text) => text,
        other => other.to_string(),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;
    use sim::{Map, NodeId};

    use super::*;

    #[derive(Message)]
    enum Msg {
        #[kind(Request)]
        #[hue(*field_0)]
        RequestVote(u64),
        #[kind(if *granted { Reply } else { Refusal })]
        Vote {
            granted: bool,
        },
        Heartbeat,
    }

    #[test]
    fn a_message_looks_as_its_attributes_say() {
        assert_eq!(message_look(&Msg::RequestVote(2)), (MessageShape::Triangle, Some(1)));
        assert_eq!(message_look(&Msg::Vote { granted: true }), (MessageShape::Diamond, None));
        assert_eq!(message_look(&Msg::Vote { granted: false }), (MessageShape::Square, None));
        assert_eq!(message_look(&Msg::Heartbeat), (MessageShape::Circle, None));
    }

    #[derive(Inspect)]
    enum Node {
        Server(Box<Server>),
        NotStarted,
    }

    #[derive(Inspect)]
    struct Server {
        #[inspect("leader")]
        known_leader: Option<NodeId>,
        #[inspect]
        next_index: Map<NodeId, u64>,
        #[inspect]
        votes: Map<u64, Vec<NodeId>>,
        timeout_us: u64,
    }

    #[test]
    fn detail_has_the_marked_fields_with_node_names() {
        let names = Names::from(check::Names::servers(2));
        let server = Server {
            known_leader: None,
            next_index: Map::from([(NodeId(1), 4)]),
            votes: Map::from([(3, vec![NodeId(0)])]),
            timeout_us: 100,
        };
        let expected = json!({"leader": null, "next_index": {"n2": 4}, "votes": {"3": ["n1"]}});
        assert_eq!(detail(&Node::Server(Box::new(server)), &names), expected);
        assert_eq!(detail(&Node::NotStarted, &names), json!("not-started"));
    }
}
