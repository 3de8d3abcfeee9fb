//! Resolves claims about nodes and their data.

use super::counter::{declared_event, note, quantified_nodes};
use super::scope::Scope;
use crate::parse::syntax::{self, Object, Subject, Verb};
use crate::parse::token::{Token, TokenKind, Words, locate, text, unused};
use crate::problem::Problem;
use crate::story::Dialect;
use crate::story::claim::{Claim, NodeClaim, NodeTest, Quantifier, Tense, Word};
use crate::story::datum::Datum;
use crate::story::nodes::Nodes;
use crate::words::{self, is_listed, skip};

/// The states that every node can be in.
const CONDITIONS: &str = "up|down|paused|removed|isolated";
pub const PRESENT: Verb = Verb { tense: Tense::Now, is_negated: false };

pub fn nodes_of(scope: &Scope, subject: &Subject<'_>) -> Result<Nodes, Problem> {
    if subject.quantifier == Quantifier::Any { scope.any_of(&subject.nodes) } else { scope.nodes(&subject.nodes) }
}

/// Applies tests to a subject. All of them must pass.
pub fn about(scope: &Scope, subject: &Subject<'_>, tests: Vec<(Verb, NodeTest)>) -> Result<Claim, Problem> {
    let nodes = nodes_of(scope, subject)?;
    let claims = tests.into_iter().map(|(Verb { tense, is_negated }, test)| {
        let claim =
            Claim::Node(NodeClaim { nodes: nodes.clone(), quantifier: subject.quantifier, tense, is_negated, test });
        if subject.is_negated { claim.negated() } else { claim }
    });
    Ok(Claim::join(claims.collect(), Claim::All))
}

fn state(scope: &Scope, written: &str) -> Option<NodeTest> {
    let entry = scope.info.scenario.states.iter().find(|(words, _)| is_listed(words, written))?;
    Some(NodeTest::State(Word::of(entry)))
}

/// `A is leader`, `A was never down`, `A is 3`.
pub fn is(scope: &Scope, subject: &Subject<'_>, verb: Verb, words: Words<'_>) -> Result<Claim, Problem> {
    nodes_of(scope, subject)?;
    let written = text(words).to_lowercase();
    let role = [skip(&written, &["a", "the"]), written.strip_suffix('s').unwrap_or_default()]
        .into_iter()
        .find(|role| scope.is_role(role) || is_listed(CONDITIONS, role));

    let test = match (state(scope, &written), role, words) {
        (Some(state), ..) => state,
        (_, Some("removed"), _) if !scope.has_removals => {
            let problem = "`removed` is about a node that has left the cluster, but no earlier line removes one";
            return Err(locate(Problem::new(problem).advising(&lab_states_advice(scope)), words));
        }
        (_, Some(role), _) => NodeTest::Is(role.to_owned()),
        (_, _, [value]) if scope.has_data && is_literal(scope, value) => NodeTest::Has(Datum::new("", &value.text)),
        _ if written == "caught up" && scope.has_data => {
            let problem = || locate(Problem::new("no earlier line writes a value to catch up with"), words);
            NodeTest::Has(scope.last_write().ok_or_else(problem)?.clone())
        }
        _ if let Some(event) = declared_event(scope, words).or_else(|| note(scope, words)) => {
            let problem =
                format!("\"{written}\" is an event, not a state: write `{}` alone", event.text.replace('-', " "));
            return Err(locate(Problem::new(problem).advising(&lab_states_advice(scope)), words));
        }
        _ => {
            let states = scope.info.scenario.states.iter().map(|(words, _)| words::first(words));
            let known: Vec<_> =
                states.chain(scope.roles.iter().map(String::as_str)).chain(CONDITIONS.split('|')).collect();
            return Err(locate(Problem::unknown("state", &text(words), &known), words));
        }
    };
    about(scope, subject, vec![(verb, test)])
}

/// A sentence that lists the lab's own states, if it has any.
fn lab_states_advice(scope: &Scope) -> String {
    let states: Vec<_> = scope.info.scenario.states.iter().map(|(words, _)| words::first(words)).collect();
    if states.is_empty() { String::new() } else { format!("This lab's states are: {}", states.join(", ")) }
}

/// `A has x=1`, `A has 3 messages`, `A has the fewest requests`.
pub fn has(scope: &Scope, subject: &Subject<'_>, verb: Verb, object: &Object<'_>) -> Result<Claim, Problem> {
    nodes_of(scope, subject)?;
    let counted_event = |noun: Words<'_>| {
        let is_noun = matches!(noun, [only] if scope.is_noun(&only.text));
        let work =
            scope.info.scenario.events.iter().find(|(words, _)| is_noun && is_listed(words, "has")).map(Word::of);
        let problem = || locate(Problem::new(format!("this lab does not count a node's \"{}\"", text(noun))), noun);
        work.or_else(|| declared_event(scope, noun)).ok_or_else(problem)
    };

    let test = match object {
        Object::Data(data) => {
            let tests = data.iter().map(|datum| stores(scope, verb, *datum)).collect::<Result<_, _>>()?;
            return about(scope, subject, tests);
        }
        _ if verb.is_negated || verb.tense == Tense::Ever => return Err(Problem::new("a number follows `has`")),
        Object::Amount(bound, [noun]) if scope.dialect == Dialect::Ring && noun.is(&["key", "keys"]) => {
            NodeTest::Keys(*bound)
        }
        Object::Amount(bound, noun) => NodeTest::Event(counted_event(noun)?, *bound),
        Object::Extreme(order, noun) => NodeTest::Extreme(counted_event(noun)?, *order),
    };
    about(scope, subject, vec![(verb, test)])
}

/// The test that a node stores a datum, or any value for a key.
pub fn stores(scope: &Scope, verb: Verb, syntax: syntax::Datum<'_>) -> Result<(Verb, NodeTest), Problem> {
    let word = &syntax.value.text;
    if !scope.has_data {
        return Err(Problem::new("the nodes of this lab store no values").at(syntax.value.span.clone()));
    }
    // `A has x` is the negation of `A has x=nothing`.
    if syntax.key.is_none() && scope.is_key(word) && !scope.is_value(word) && verb.tense == Tense::Now {
        return Ok((Verb { is_negated: !verb.is_negated, ..verb }, NodeTest::Has(Datum::new(word, ""))));
    }
    Ok((verb, NodeTest::Has(datum(scope, syntax)?)))
}

/// Whether a token can only be a value.
fn is_literal(scope: &Scope, token: &Token) -> bool {
    token.kind == TokenKind::Quoted || token.text.parse::<i64>().is_ok() || scope.is_value(&token.text)
}

/// A datum whose words an earlier line has used. `nothing` is the empty value.
pub fn datum(scope: &Scope, syntax::Datum { key, value }: syntax::Datum<'_>) -> Result<Datum, Problem> {
    if let Some(key) = key.filter(|key| key.kind == TokenKind::Word && !scope.is_key(&key.text)) {
        return Err(Problem::new(format!("no earlier line uses the key \"{}\"", key.text)).at(key.span.clone()));
    }

    let key = key.map_or("", |key| key.text.as_str());
    if is_literal(scope, value) {
        Ok(Datum::new(key, &value.text))
    } else if value.is(&["nothing"]) {
        Ok(Datum::new(key, ""))
    } else {
        Err(Problem::new(format!("no earlier line writes \"{}\"", value.text)).at(value.span.clone()))
    }
}

/// `x=1 is committed`, `x=1 is lost`, `x=1 is everywhere`.
pub fn fate(scope: &Scope, syntax: syntax::Datum<'_>, verb: Verb, fate: &Token) -> Result<Claim, Problem> {
    const FATES: [&str; 4] = ["committed", "chosen", "lost", "everywhere"];
    if !scope.has_data {
        return Err(unused(std::slice::from_ref(fate)));
    }
    if !fate.is(&FATES) {
        return Err(Problem::unknown("fate", &fate.text, &FATES).at(fate.span.clone()));
    }
    if fate.is(&["committed", "chosen"]) && !scope.has_full_copies() {
        let problem =
            "a key of a ring is not stored by a majority; write `write succeeds`, or name a server that has it";
        return Err(Problem::new(problem).at(fate.span.clone()));
    }

    let datum = datum(scope, syntax)?;
    let claim = if fate.is(&["everywhere"]) {
        Claim::Everywhere(datum)
    } else {
        scope.check_written(&datum)?;
        match (fate.is(&["lost"]), verb.is_negated) {
            (true, _) => Claim::Lost(datum),
            (false, true) => return Ok(Claim::Uncommitted(datum)),
            (false, false) => return Ok(Claim::Committed(datum)),
        }
    };
    if verb.tense == Tense::Ever {
        return Err(Problem::new(format!("`{}` is about the present; write `is` or `is not`", fate.text)));
    }
    Ok(if verb.is_negated { claim.negated() } else { claim })
}

/// Nodes before one of the lab's own verbs: `B holds lock`, `B delivers m1`.
pub fn with_lab_verb(scope: &Scope, words: Words<'_>) -> Option<Result<Claim, Problem>> {
    (1..words.len()).rev().find_map(|at| {
        let test = match &words[at..] {
            [verb, value] if is_listed(scope.info.scenario.holding_verbs, &verb.text) => {
                datum(scope, syntax::Datum { key: None, value }).map(NodeTest::Has)
            }
            rest => Ok(state(scope, &text(rest))?),
        };
        let (quantifier, nodes) = quantified_nodes(scope, &words[..at])?;
        Some(test.map(|test| Claim::Node(NodeClaim { quantifier, ..NodeClaim::new(nodes, test) })))
    })
}
