//! Judges the claims about an exercise's numbers.

use lab::info::scenario::NumbersOf;
use sim::NodeId;

use super::Verdict;
use crate::play::playhead::Playhead;
use crate::story::numbers::{NumbersClaim, spaced};
use crate::words::listed;

pub(super) fn judge(playhead: &Playhead, claim: &NumbersClaim) -> Verdict {
    let ask = |subject| playhead.session.ask(&subject);
    match claim {
        NumbersClaim::Are(subject, expected) => {
            let actual = ask(*subject);
            let evidence = describe(playhead, *subject, actual.as_deref());
            Verdict { truth: actual.map(|actual| actual == *expected), evidence }
        }
        NumbersClaim::Delivered(node, expected) => {
            let name = &playhead.cast[node.index()].name;
            let Some(stored) = playhead.history.stored(&playhead.session, node.index()) else {
                return Verdict { truth: None, evidence: format!("{name} is down") };
            };
            let posts: Vec<_> = stored.iter().map(|datum| datum.value.as_str()).collect();
            let mut later = posts.iter();
            let is_in_order = expected.iter().all(|post| later.any(|it| it == post));
            let delivered = if posts.is_empty() { "nothing".to_owned() } else { posts.join(", ") };
            Verdict::new(is_in_order, format!("{name} delivers {delivered}"))
        }
        NumbersClaim::Committed(index) => {
            let highest = ask(NumbersOf::Committed).and_then(|it| it.first().copied()).unwrap_or(0);
            Verdict::new(highest >= *index, format!("the highest committed index is {highest}"))
        }
        NumbersClaim::Chosen(value) => {
            let codes = ask(NumbersOf::Chosen).unwrap_or_default();
            let chosen: Vec<String> = codes.into_iter().map(|code| playhead.history.dictionary.word(code)).collect();
            let evidence = match &chosen.iter().map(String::as_str).collect::<Vec<_>>()[..] {
                [] => "no value is chosen".to_owned(),
                [only] => format!("{only} is chosen"),
                both => format!("{} are both chosen", listed(both)),
            };
            Verdict::new(chosen.contains(value), evidence)
        }
    }
}

fn describe(playhead: &Playhead, subject: NumbersOf, actual: Option<&[u64]>) -> String {
    let name = |node: NodeId| &playhead.cast[node.index()].name;
    match (subject, actual) {
        (NumbersOf::Log(node), Some(terms)) => format!("the log of {} is {}", name(node), spaced(terms, "empty")),
        (NumbersOf::Log(node), None) => format!("{} has no whole log", name(node)),
        (NumbersOf::Fingers(node), Some(all)) => format!("the fingers of {} are {}", name(node), spaced(all, "empty")),
        (NumbersOf::Fingers(node), None) => format!("{} does not know all its fingers", name(node)),
        (NumbersOf::Recorded(node), Some(balance)) => format!("{} records {}", name(node), spaced(balance, "nothing")),
        (NumbersOf::Recorded(node), None) => format!("{} has not recorded its balance", name(node)),
        (NumbersOf::Channel { from, to }, Some(amounts)) => {
            format!("{} -> {} records {}", name(from), name(to), spaced(amounts, "nothing"))
        }
        (NumbersOf::Channel { from, to }, None) => {
            format!("{} has not finished recording a channel from {}", name(to), name(from))
        }
        (NumbersOf::Committed | NumbersOf::Chosen | NumbersOf::Round(_), _) => String::new(),
    }
}
