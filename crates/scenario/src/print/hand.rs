//! Prints the lines of delivery by hand, and the claims of exercises.

use lab::info::scenario::NumbersOf;
use sim::NodeId;

use super::names::{name, node, nodes, word};
use crate::story::cast::Cast;
use crate::story::hand::{Hand, Messages, verb_of};
use crate::story::nodes::Node;
use crate::story::numbers::{NumbersClaim, spaced};

pub fn hand(hand: &Hand, cast: &Cast) -> String {
    match hand {
        Hand::Start => "by hand".to_owned(),
        Hand::Stop => "automatic".to_owned(),
        Hand::DeliverAll => "deliver all".to_owned(),
        Hand::Act(act, messages) => {
            let next = if messages.is_next { " next" } else { "" };
            let kind = match messages.kind.as_str() {
                "" if messages.is_next => " message".to_owned(),
                "" => String::new(),
                kind => format!(" {}", name(kind)),
            };
            format!("{}{next}{kind}{}", verb_of(*act), ends(messages, cast))
        }
        Hand::TimeOut(owner, timer) => format!("time out {} {timer}", node(owner, cast)).trim_end().to_owned(),
    }
}

/// ` from A to B`
pub fn ends(messages: &Messages, cast: &Cast) -> String {
    let end =
        |word, list: &Option<_>| list.as_ref().map(|it| format!(" {word} {}", nodes(it, cast))).unwrap_or_default();
    end("from", &messages.from) + &end("to", &messages.to)
}

pub fn numbers(claim: &NumbersClaim, cast: &Cast) -> String {
    let named = |id: NodeId| node(&Node::Named(id.index()), cast);
    match claim {
        NumbersClaim::Committed(index) => format!("index {index} is committed"),
        NumbersClaim::Chosen(value) => format!("{} is chosen", word(value)),
        NumbersClaim::Delivered(id, posts) => {
            format!("{} delivers {}", named(*id), posts.iter().map(|post| word(post)).collect::<Vec<_>>().join(", "))
        }
        NumbersClaim::Are(subject, all) => match *subject {
            NumbersOf::Log(id) => format!("log {} is {}", named(id), spaced(all, "empty")),
            NumbersOf::Fingers(id) => format!("fingers of {} are {}", named(id), spaced(all, "empty")),
            NumbersOf::Recorded(id) => format!("{} records {}", named(id), spaced(all, "nothing")),
            NumbersOf::Channel { from, to } => {
                format!("{} -> {} records {}", named(from), named(to), spaced(all, "nothing"))
            }
            NumbersOf::Committed | NumbersOf::Chosen | NumbersOf::Round(_) => String::new(),
        },
    }
}
