//! Delivery by hand: the lines that deliver, drop or hold messages, and fire timers.

use lab::commands::MessageAct;

use super::nodes::{Node, Nodes};

#[derive(Clone, Debug)]
pub enum Hand {
    /// `by hand`
    Start,
    /// `automatic`
    Stop,
    /// Delivers the waiting messages and their replies, until none waits.
    DeliverAll,
    Act(MessageAct, Messages),
    /// Fires a timer. Its name is empty if the line gives none.
    TimeOut(Node, String),
}

/// A selection of messages. A part that is empty matches all.
#[derive(Clone, Debug)]
pub struct Messages {
    /// Whether it means only one message.
    pub is_next: bool,
    /// The name of a type, or the first words of a label.
    pub kind: String,
    pub from: Option<Nodes>,
    pub to: Option<Nodes>,
}

/// The verb for each thing that a line can do to a message.
pub const MESSAGE_VERBS: [(&str, MessageAct); 4] = [
    ("deliver", MessageAct::Deliver),
    ("drop", MessageAct::Drop),
    ("duplicate", MessageAct::Duplicate),
    ("hold", MessageAct::Hold),
];

pub fn verb_of(act: MessageAct) -> &'static str {
    MESSAGE_VERBS.iter().find(|(_, known)| *known == act).map_or("release", |(verb, _)| verb)
}
