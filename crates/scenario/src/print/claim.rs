//! Writes a claim.

use std::cmp::Ordering;

use view::lens::space_time::Relation;

use super::names::{datum, duration, name, node, nodes, share, word};
use crate::story::bound::{Bound, COMPARISONS, Comparison, Unit};
use crate::story::cast::Cast;
use crate::story::claim::{
    Claim, ClockClaim, KeySet, NodeClaim, NodeTest, Quantifier, REQUEST_TESTS, RequestClaim, RequestTest, RingClaim,
    Selection, Tense,
};
use crate::story::datum::Kind;

pub fn claim(claim: &Claim, cast: &Cast) -> String {
    let join = |claims: &[Claim], word| claims.iter().map(|it| self::claim(it, cast)).collect::<Vec<_>>().join(word);
    match claim {
        Claim::Violated(None) => "violated".to_owned(),
        Claim::Violated(Some(property)) => format!("violated {property}"),
        Claim::Node(it) => node_claim(it, cast),
        Claim::Role { role, is_new } => format!("{}{role}", if *is_new { "new " } else { "" }),
        Claim::OneLeader => "one leader".to_owned(),
        Claim::TwoLeaders(_) => "split brain".to_owned(),
        Claim::Agree(None) => "converged".to_owned(),
        Claim::Agree(Some(list)) => format!("{} agree", nodes(list, cast)),
        Claim::Everywhere(it) => format!("{} is everywhere", datum(it)),
        Claim::Committed(it) => format!("{} is committed", datum(it)),
        Claim::Uncommitted(it) => format!("{} is not committed", datum(it)),
        Claim::Lost(it) => format!("{} is lost", datum(it)),
        Claim::Event(event, Bound::SOME) => event.text.to_owned(),
        // With `no`, the word would mean the lab's own claim of that name.
        Claim::Event(event, Bound::NONE) if is_lab_claim(event.text, cast) => format!("{} = 0", event.text),
        Claim::Event(event, count) => format!("{} {}", amount(*count), event.text),
        Claim::Metric { id, bound, .. } => {
            let name = if bound.unit == Unit::Count { id } else { id.rsplit_once('-').map_or(*id, |(name, _)| name) };
            // Without `is` or `=`, the word would mean the lab's event of that name.
            let is_event = cast.info.scenario.events.iter().any(|(words, _)| crate::words::is_listed(words, name));
            let verb = if is_event && bound.comparison != Comparison::Exactly { " is" } else { "" };
            format!("{name}{verb} {}", comparison(*bound))
        }
        Claim::Request(it) => request_claim(it, cast),
        Claim::Ring(it) => ring_claim(it, cast),
        Claim::Clock(it) => clock_claim(it),
        Claim::Numbers(it) => super::hand::numbers(it, cast),
        Claim::Named(words, _) => (*words).to_owned(),
        Claim::SoFar(it) => format!("{} so far", self::claim(it, cast)),
        Claim::All(claims) => join(claims, " and "),
        Claim::Any(claims) => join(claims, " or "),
        Claim::Not(it) => negation(it, cast),
    }
}

fn negation(denied: &Claim, cast: &Cast) -> String {
    let text = claim(denied, cast);
    let covers_history = denied.clone().at_any_time() == *denied;
    match denied {
        Claim::Violated(None) => "safe".to_owned(),
        Claim::Agree(None) => "diverged".to_owned(),
        Claim::Agree(Some(list)) => format!("{} disagree", nodes(list, cast)),
        Claim::Not(it) => claim(it, cast),
        Claim::Role { .. } | Claim::TwoLeaders(_) | Claim::Named(..) | Claim::Request(_) if covers_history => {
            format!("no {}", text.trim_start_matches("any "))
        }
        _ => format!("not {text}"),
    }
}

/// `= 3`, `under 200ms`
fn comparison(bound: Bound) -> String {
    let word = COMPARISONS.iter().find(|(_, it)| *it == bound.comparison).map_or("", |(words, _)| words[0]);
    let number = match bound.unit {
        Unit::Count => bound.number.to_string(),
        Unit::Ppm => share(bound.number),
        Unit::Microseconds => duration(bound.number),
    };
    format!("{word} {number}")
}

/// The same before a noun: `no`, `3`, `under 40% of`.
fn amount(bound: Bound) -> String {
    let of = if bound.unit == Unit::Ppm { " of" } else { "" };
    match bound {
        Bound::NONE => "no".to_owned(),
        _ => format!("{}{of}", comparison(bound).trim_start_matches("= ")),
    }
}

fn is_lab_claim(word: &str, cast: &Cast) -> bool {
    cast.info.scenario.claims.iter().any(|(words, _)| crate::words::is_listed(words, word))
}

fn node_claim(claim: &NodeClaim, cast: &Cast) -> String {
    let is_any = claim.quantifier == Quantifier::Any;
    let list = nodes(&claim.nodes, cast);
    let subject = if is_any { format!("any {}", list.trim_start_matches("all ")) } else { list };
    let (is, was, has, lacks) =
        if claim.nodes.is_single() { ("is", "was", "has", "lacks") } else { ("are", "were", "have", "lack") };
    let to_be = match (claim.tense, claim.is_negated) {
        (Tense::Now, false) => is.to_owned(),
        (Tense::Now, true) => format!("{is} not"),
        (Tense::Ever, false) => format!("{was} ever"),
        (Tense::Ever, true) => format!("{was} never"),
    };

    let predicate = match &claim.test {
        NodeTest::Is(role) => format!("{to_be} {role}"),
        NodeTest::State(state) => format!("{to_be} {}", state.text),
        NodeTest::Has(it) => match (claim.tense, claim.is_negated) {
            (Tense::Now, true) if it.value.is_empty() && !it.key.is_empty() => format!("{has} {}", word(&it.key)),
            (Tense::Now, false) => format!("{has} {}", datum(it)),
            (Tense::Now, true) => format!("{lacks} {}", datum(it)),
            (Tense::Ever, false) => format!("had {}", datum(it)),
            (Tense::Ever, true) => format!("never had {}", datum(it)),
        },
        NodeTest::Owns(key) => format!("owns {}", word(key)),
        NodeTest::Keys(count) => format!("{has} {} keys", amount(*count)),
        NodeTest::Event(event, Bound::SOME) => return format!("{} at {subject}", event.text),
        NodeTest::Event(event, count) => return format!("{} {} at {subject}", amount(*count), event.text),
        NodeTest::Extreme(event, order) => {
            format!("{has} the {} {}", if *order == Ordering::Less { "fewest" } else { "most" }, event.text)
        }
    };
    format!("{subject} {predicate}")
}

fn request_claim(claim: &RequestClaim, cast: &Cast) -> String {
    let (noun, preposition) = match claim.kind {
        Some(Kind::Read) => ("read", "from"),
        Some(Kind::Write) => ("write", "to"),
        _ => ("request", "to"),
    };
    let is_plural = claim.selection == Selection::Recent;
    let test = match &claim.test {
        RequestTest::Returns(it) => format!("{} {}", if is_plural { "return" } else { "returns" }, datum(it)),
        test => {
            let words = REQUEST_TESTS.into_iter().find(|(.., known)| known == test);
            words.map_or("", |(singular, plural, _)| if is_plural { plural } else { singular }).to_owned()
        }
    };

    let place = claim.node.as_ref().map(|it| format!(" {preposition} {}", node(it, cast))).unwrap_or_default();
    match claim.selection {
        Selection::Last => format!("{noun}{place} {test}"),
        Selection::Recent => format!("all {noun}s{place} {test}"),
        Selection::Any => format!("any {noun}{place} {test}"),
    }
}

fn ring_claim(claim: &RingClaim, cast: &Cast) -> String {
    let (keys, is_move, target) = match claim {
        RingClaim::Balanced => return "balanced".to_owned(),
        RingClaim::Holders { key, servers } => return format!("holders of {} are {}", word(key), nodes(servers, cast)),
        RingClaim::Moves { keys, is_move, target } => (keys, is_move, target),
    };
    let subject = match keys {
        KeySet::Amount(Bound { comparison: Comparison::Above, number: 0, .. }) => "at least 1 key".to_owned(),
        KeySet::Amount(count) if amount(*count) == "at least 1" => "at least 1 key".to_owned(),
        KeySet::Amount(count) => format!("{} keys", amount(*count)),
        KeySet::OnlyOf(servers) => {
            format!("only {}'s keys", servers.iter().map(|it| node(it, cast)).collect::<Vec<_>>().join(", "))
        }
        KeySet::One(key) => word(key),
    };
    let target = target.as_ref().map(|it| format!(" to {}", node(it, cast))).unwrap_or_default();
    format!("{subject} {}{target}", if *is_move { "moved" } else { "stayed" })
}

fn clock_claim(claim: &ClockClaim) -> String {
    match claim {
        ClockClaim::Stamp(subject, entries) if entries.len() == 1 => format!("{} is {}", name(subject), entries[0]),
        ClockClaim::Stamp(subject, entries) => {
            format!("{} is {}", name(subject), format!("{entries:?}").replace(',', ""))
        }
        ClockClaim::Order(first, relation, second) => {
            let word = match relation {
                Relation::Before => "before",
                Relation::After => "after",
                _ => "concurrent with",
            };
            format!("{} {word} {}", name(first), name(second))
        }
    }
}
