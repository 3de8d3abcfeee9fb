//! The lab's set-up and words in scenarios.

use lab::prelude::*;

use super::state::{AcceptorState, ProposerState};
use crate::paxos::Node;

pub(super) const SCENARIO: ScenarioInfo = ScenarioInfo {
    settings: &[("duel", "off"), ("backoff", "on")],
    speed: 0.015,
    named: "n",
    aliases: &[("p1", "proposer|p1"), ("p2", "proposer|p2")],
    store: Some(Store::new("propose", "", &["Value"])),
    nouns: "value|proposal",
    events: &[
        ("decision|decisions|consensus|decided|decides|chosen", "chosen"),
        ("promise|promises|promised", "promised"),
        ("accept|accepts|accepted", "accepted"),
    ],
    // A value stays chosen, so a wait does not need another decision.
    claims: &[("consensus|decision|decided|chosen|value chosen|value is chosen", "chosen so far")],
    ..ScenarioInfo::DEFAULT
};

pub fn stored(node: &Node) -> Option<Values> {
    let value = match ProposerState::of(node) {
        Some(proposer) => Some(proposer.learned?.value),
        None => AcceptorState::in_memory(node).votes.last().map(|vote| vote.decree.value),
    };
    Some(register(value))
}
