//! Purposes: what each role, link and setting of a lab is for.
//!
//! A purpose is help for a selected node or a control, and the reason in an answer for which the lab has no finding. It is static,
//! so each of its sentences must be true in every state of a run.
//!
//! A lab lists them in `GuideInfo::purposes`:
//!
//! ```text
//! const PURPOSES: &[Purpose] = &[
//!     role("monitor", "The monitor promotes a replica when the primary fails.", "Nothing can replace a failed primary now.")
//!         .shown_by(action("Crash the primary", || vec![cmd::crash(cmd::LEADER)])),
//!     link(["primary", "replica"], "The primary streams its log to each replica.", "That replica gets no new writes from now on."),
//!     setting("async-delay-ms", "A replica applies each write this long after the primary.", "The delay decides how much a failover can lose."),
//! ];
//! ```
//!
//! - Both sentences must be true under every setting and variant. Use no node ids, and no numbers that a setting can
//!   change.
//! - The first purpose that matches counts.
//! - A lab that is idle until the reader acts sets `GuideInfo::workload` to harmless work, which an answer without a
//!   result then offers.
//!
//! The player's test `labs::purposes` fails if a role, a link or a live setting has no purpose, or if the caption after
//! a move on one of them only names that move.

use sim::ParamKey;

use super::LabInfo;
use super::hints::Action;
use crate::input::params::{DISTANCE, IN_ORDER, ParamInfo, Setting};

/// Matches every node, in place of a role.
pub const ANY: &str = "*";

/// The purpose of one part of a lab.
#[derive(Clone, Copy, Debug)]
pub struct Purpose {
    pub part: LabPart,
    /// What the part is for, in at most 90 characters: "The monitor promotes a replica when the primary fails."
    pub text: &'static str,
    /// The answer's title when a move shows no result, in at most 60 characters. For a role or a link, it says what fails without
    /// it or what takes over: "Nothing can replace a failed primary now." For a setting, it says when that matters.
    pub consequence: &'static str,
    /// The button beside that answer.
    pub demo: Demo,
    /// For a setting, the sentences that take the place of `text` in an answer. The first one that fits the change counts.
    pub by_value: &'static [(NewValue, &'static str)],
}

/// A setting's value after a move. A switch is higher when it is on, and a choice counts by its position.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NewValue {
    Lower,
    Higher,
    Is(u64),
}

/// The subject of a [`Purpose`]. A node is given by the role on its card, by the start of its name, or as [`ANY`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LabPart {
    Role(&'static str),
    /// The link between two nodes, in either order.
    Link(&'static str, &'static str),
    /// A setting, by its key.
    Setting(&'static str),
}

/// The way to show the effect of a move that has had none so far.
#[derive(Clone, Copy, Debug)]
pub enum Demo {
    /// The lab's [`workload`](super::GuideInfo::workload), if no client is busy.
    Workload,
    Action(Action),
    /// The run so far, with the setting in force from its start.
    Replay,
}

/// The purpose of the nodes with a role or a name.
#[must_use]
pub const fn role(node: &'static str, text: &'static str, consequence: &'static str) -> Purpose {
    Purpose { part: LabPart::Role(node), text, consequence, demo: Demo::Workload, by_value: &[] }
}

/// The purpose of the links between two kinds of node.
#[must_use]
pub const fn link(ends: [&'static str; 2], text: &'static str, consequence: &'static str) -> Purpose {
    Purpose { part: LabPart::Link(ends[0], ends[1]), text, consequence, demo: Demo::Workload, by_value: &[] }
}

/// The purpose of the setting with a key.
#[must_use]
pub const fn setting(key: &'static str, text: &'static str, consequence: &'static str) -> Purpose {
    Purpose { part: LabPart::Setting(key), text, consequence, demo: Demo::Workload, by_value: &[] }
}

impl Purpose {
    /// Offers an action that shows the consequence.
    #[must_use]
    pub const fn shown_by(self, action: Action) -> Self {
        Self { demo: Demo::Action(action), ..self }
    }

    /// Offers a replay, for a live setting that matters for what has already happened.
    #[must_use]
    pub const fn shown_by_replay(self) -> Self {
        Self { demo: Demo::Replay, ..self }
    }

    /// Says what a setting does at each end, in at most 90 characters each: `&[(NewValue::Is(0), "Nothing is retried now.")]`.
    #[must_use]
    pub const fn by_value(self, by_value: &'static [(NewValue, &'static str)]) -> Self {
        Self { by_value, ..self }
    }

    /// The sentence about a change of the setting.
    #[must_use]
    pub fn text_for_change(&self, before: Setting, after: Setting) -> &'static str {
        let order = (after.low, after.high).cmp(&(before.low, before.high));
        let fits = |value: NewValue| match value {
            NewValue::Lower => order.is_lt(),
            NewValue::Higher => order.is_gt(),
            NewValue::Is(number) => after == Setting::number(number),
        };
        self.by_value.iter().find(|(value, _)| fits(*value)).map_or(self.text, |(_, text)| text)
    }
}

/// The settings that the simulator applies. A lab may give them purposes of its own.
static COMMON: [Purpose; 3] = [
    setting(
        "latency-ms",
        "Every message takes this long to cross a link.",
        "Latency only adds to the time of each exchange.",
    ),
    setting(
        DISTANCE.key,
        "A message takes longer on a longer link.",
        "Distance only adds to the time of each exchange.",
    ),
    setting(
        IN_ORDER.key,
        "With this on, a link delivers messages in the order in which they were sent.",
        "It matters when one message could overtake another.",
    ),
];

/// A node as purposes know it.
#[derive(Clone, Copy, Debug)]
pub struct NodeRole<'a> {
    /// The role on its card.
    pub role: &'a str,
    /// The lab's name for it, without a run's custom names.
    pub name: &'a str,
}

impl NodeRole<'_> {
    /// Whether a purpose that is written for `node` applies to this one.
    #[must_use]
    pub fn matches(self, node: &str) -> bool {
        node == ANY || node == self.role || self.name.starts_with(node)
    }
}

impl LabInfo {
    /// In a user's own system, a name says nothing about the node: a service may be called `cache-api`.
    fn without_users_name<'a>(&self, node: NodeRole<'a>) -> NodeRole<'a> {
        if self.takes_system() { NodeRole { name: "", ..node } } else { node }
    }

    /// The first purpose that applies to a node.
    #[must_use]
    pub fn role_purpose(&self, node: NodeRole<'_>) -> Option<&'static Purpose> {
        let node = self.without_users_name(node);
        self.guide.purposes.iter().find(|purpose| matches!(purpose.part, LabPart::Role(role) if node.matches(role)))
    }

    /// The first purpose that applies to the link between two nodes.
    #[must_use]
    pub fn link_purpose(&self, one: NodeRole<'_>, other: NodeRole<'_>) -> Option<&'static Purpose> {
        let one = self.without_users_name(one);
        let other = self.without_users_name(other);
        self.guide.purposes.iter().find(|purpose| match purpose.part {
            LabPart::Link(a, b) => one.matches(a) && other.matches(b) || one.matches(b) && other.matches(a),
            LabPart::Role(_) | LabPart::Setting(_) => false,
        })
    }

    /// The purpose of a setting.
    #[must_use]
    pub fn setting_purpose(&self, key: ParamKey) -> Option<&'static Purpose> {
        let is_wanted = |purpose: &&Purpose| matches!(purpose.part, LabPart::Setting(own) if ParamKey::of(own) == key);
        self.guide.purposes.iter().chain(&COMMON).find(is_wanted)
    }

    /// The help for a setting: its purpose, or else its title.
    #[must_use]
    pub fn setting_help(&self, param: &ParamInfo) -> &'static str {
        self.setting_purpose(param.id()).map_or(param.title, |purpose| purpose.text)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_sentence_that_fits_a_change_replaces_the_help() {
        let purpose =
            setting("retries", "Help.", "").by_value(&[(NewValue::Is(0), "None."), (NewValue::Lower, "Fewer.")]);
        let texts = [0, 1, 3].map(|after| purpose.text_for_change(Setting::number(2), Setting::number(after)));
        assert_eq!(texts, ["None.", "Fewer.", "Help."]);
    }
}
