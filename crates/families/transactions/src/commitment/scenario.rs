//! The lab's set-up and words in scenarios.

use lab::prelude::*;

use super::{Note, Reason};

/// The event of a node that makes or learns the decision of the whole transaction.
const GLOBAL_DECISION: &str = "global-decision";

pub(crate) const SCENARIO: ScenarioInfo = ScenarioInfo {
    size: "participants",
    infrastructure: &["n1"],
    named_first: "n1",
    aliases: &[("n1", "coordinator|coord|tm|tc|manager")],
    traffic: &["transfer-every-ms"],
    settings: &[("stall", "off")],
    nouns: "transaction|tx|txn",
    mistakes: &[Mistake::new(
        "wait for [a|the] timeout",
        "wait for in-doubt or abort",
        "each node has its own timeout, so name its result",
    )],
    phrases: &[
        Phrase::new("begin|start|run|transaction|transfer", "transfer")
            .with(&["n2", "*", "10"])
            .on("n1")
            .midpoint("votes"),
        Phrase {
            is_outcome: true,
            ..Phrase::new("prepare|send prepare", "transfer")
                .with(&["n2", "*", "10"])
                .on("n1")
                .midpoint("any participants are prepared")
        },
        Phrase {
            is_outcome: true,
            ..Phrase::new("commit|send commit", "transfer").with(&["n2", "*", "10"]).on("n1").midpoint("decision")
        },
        Phrase {
            is_outcome: true,
            ..Phrase::new("vote no|refuse|reject", "transfer").with(&["", "*", "1000"]).on("n1").midpoint("abort")
        },
    ],
    events: &[
        ("abort|aborts|aborted|rollback|rolls back|rolled back", "aborted"),
        ("decision|decisions|decide|decides|decided", "committed|aborted"),
        ("global decision|global decisions", GLOBAL_DECISION),
    ],
    states: &[
        ("prepared|ready", "prepared"),
        ("voting yes|votes yes|voted yes", "voted-yes"),
        ("in doubt", "in-doubt"),
        ("committed|commits", "committed"),
        ("aborted|aborts|rolled back|rolls back", "aborted"),
        ("blocked|stuck", "blocked"),
        ("locked|holds locks|holds its lock", "locked"),
        ("pre-committed|precommitted", "pre-committed"),
    ],
    claims: &[
        (
            "all nodes agree|all agree|everyone agrees|participants agree",
            "participants are committed or participants are aborted",
        ),
        ("decision", "global decision"),
        ("votes|all votes", "participants are prepared"),
        ("precommit|pre-commit", "participants are pre-committed"),
        ("commit|transaction commits|transaction committed|transaction is committed", "participants are committed"),
    ],
    ..ScenarioInfo::DEFAULT
};

/// A participant that votes no aborts at once, but the transaction is undecided until another node has heard of that.
pub(crate) fn events<'a>(mut notes: impl Iterator<Item = &'a Note>) -> Vec<&'static str> {
    let is_vote = |why: &Reason| matches!(why, Reason::Locked(_) | Reason::Short(_) | Reason::NotVoted(_));
    let is_decision = notes.any(|note| matches!(note, Note::Decided { why, .. } if !is_vote(why)));
    state_tags(&[(GLOBAL_DECISION, is_decision)])
}
