//! The lab's set-up and words in scenarios.

use lab::prelude::*;

use super::{Replica, Type};

pub(super) const SCENARIO: ScenarioInfo = ScenarioInfo {
    settings: &[("latency-ms", "130..150"), ("update-every-ms", "0"), ("own-words", "on")],
    speed: 0.2,
    traffic: &["update-every-ms"],
    nouns: "counter|like|cart|item|list",
    store: Some(Store::new("write", "", &["Register"])),
    phrases: &[
        Phrase::new("increment|inc|add|like", "add").with(&["1"]).sets(&[("type", "counter")]),
        Phrase::new("decrement|subtract", "add").with(&["-1"]).sets(&[("type", "counter")]),
        Phrase::new("add-item|add", "add-item").sets(&[("type", "set")]),
        Phrase::new("remove-item|remove", "remove-item").sets(&[("type", "set")]),
        Phrase::new("write|put|set", "write").sets(&[("type", "register")]),
        Phrase::new("insert|type", "insert").with(&["0", ""]),
    ],
    ..ScenarioInfo::DEFAULT
};

pub(super) fn stored(node: &Replica, world: &World<Replica>) -> Values {
    match world.config().shown {
        Type::Counter => register(Some(node.state.count())),
        Type::Set => node.state.items().flat_map(|item| register(Some(item))).collect(),
        kind => register(Some(node.value(kind)).filter(|value| !value.is_empty())),
    }
}
