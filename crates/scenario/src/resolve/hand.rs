//! Resolves the lines of delivery by hand, and the claims of exercises.

use lab::commands::MessageAct;
use lab::info::scenario::NumbersOf;
use sim::NodeId;

use super::scope::Scope;
use crate::parse::hand::{self as syntax, Numbers};
use crate::parse::token::{Words, locate, text};
use crate::problem::Problem;
use crate::story::action::Action;
use crate::story::claim::Claim;
use crate::story::hand::{Hand, Messages};
use crate::story::numbers::NumbersClaim;
use crate::words::unquoted;

/// Resolves a line such as `deliver all`, if the words have the form of one.
pub fn action(scope: &Scope, words: Words<'_>) -> Option<Result<Action, Problem>> {
    Some(resolve(scope, syntax::hand(words)?).map(Action::Hand))
}

fn resolve(scope: &Scope, syntax: syntax::Hand<'_>) -> Result<Hand, Problem> {
    if !scope.info.has_network() {
        return Err(Problem::new("this lab runs on one machine, so it has no messages to choose among"));
    }

    Ok(match syntax {
        syntax::Hand::Start if scope.is_by_hand => return Err(Problem::new("an earlier line has said `by hand`")),
        syntax::Hand::Start => Hand::Start,
        syntax::Hand::Stop => Hand::Stop,
        syntax::Hand::DeliverAll => Hand::DeliverAll,
        syntax::Hand::Act(MessageAct::Hold, _) if scope.is_by_hand => {
            return Err(Problem::new("after `by hand`, every message waits without `hold`"));
        }
        syntax::Hand::Act(act, messages) => {
            let nodes = |list: &Option<_>| list.as_ref().map(|list| scope.nodes(list)).transpose();
            let kind = unquoted(&text(messages.kind)).replace(" = ", "=");
            Hand::Act(
                act,
                Messages { is_next: messages.is_next, kind, from: nodes(&messages.from)?, to: nodes(&messages.to)? },
            )
        }
        syntax::Hand::TimeOut(_) if !scope.is_by_hand => {
            return Err(Problem::new("`time out` needs `by hand` above it"));
        }
        syntax::Hand::TimeOut(words)
            if words.iter().any(|token| token.is(&[",", "and"])) && scope.node(words).is_err() =>
        {
            return Err(locate(
                Problem::new("such a line looks like `time out A, B` or `time out A, B heartbeat`"),
                words,
            ));
        }
        syntax::Hand::TimeOut(words) => match scope.leading_node(words) {
            Some((node, timer)) => Hand::TimeOut(node, text(timer)),
            None => Hand::TimeOut(scope.node(words)?, String::new()),
        },
    })
}

/// Resolves a claim about an exercise's numbers, if the words have the form of one and the lab has those numbers.
pub fn claim(scope: &Scope, words: Words<'_>) -> Option<Result<Claim, Problem>> {
    let syntax = syntax::numbers(words)?;
    let has_given_field =
        |key| scope.info.capabilities.given.is_some_and(|given| given.fields.iter().any(|field| field.key == key));
    let is_offered = match syntax {
        Numbers::Log(..) | Numbers::Committed(..) => has_given_field("log"),
        Numbers::Chosen(..) => has_given_field("accepted"),
        Numbers::Recorded(..) | Numbers::Channel(..) => has_given_field("balance"),
        Numbers::Delivered(..) => scope.info.id == "broadcast",
        Numbers::Fingers(..) => scope.info.params.iter().any(|param| param.key == "fingers"),
    };
    is_offered.then(|| resolve_claim(scope, syntax))
}

fn resolve_claim(scope: &Scope, syntax: Numbers<'_>) -> Result<Claim, Problem> {
    let node = |words| named_node(scope, words);
    let are = |subject, numbers| Claim::Numbers(NumbersClaim::Are(subject, numbers));
    let negated_if =
        |is_negated, claim| if is_negated { Claim::Numbers(claim).negated() } else { Claim::Numbers(claim) };
    Ok(match syntax {
        Numbers::Log(words, terms) => are(NumbersOf::Log(node(words)?), terms),
        Numbers::Fingers(words, fingers) => are(NumbersOf::Fingers(node(words)?), fingers),
        Numbers::Recorded(words, balance) => are(NumbersOf::Recorded(node(words)?), balance),
        Numbers::Channel(link, amounts) => {
            are(NumbersOf::Channel { from: node(link.from)?, to: node(link.to)? }, amounts)
        }
        Numbers::Delivered(words, posts) => {
            Claim::Numbers(NumbersClaim::Delivered(node(words)?, posts.iter().map(|it| it.text.clone()).collect()))
        }
        Numbers::Committed(0, _) => return Err(Problem::new("indexes count from 1")),
        Numbers::Committed(index, is_negated) => negated_if(is_negated, NumbersClaim::Committed(index)),
        Numbers::Chosen(value, is_negated) => negated_if(is_negated, NumbersClaim::Chosen(value.text.clone())),
    })
}

/// A node that is named, and not found by its role.
pub fn named_node(scope: &Scope, words: Words<'_>) -> Result<NodeId, Problem> {
    let member = scope.node(words)?.id();
    member
        .map(|id| NodeId(id as u32))
        .ok_or_else(|| locate(Problem::new("this needs a node's name, not a role"), words))
}
