//! Resolves a claim.

use super::node_claim::{self, PRESENT};
use super::scope::Scope;
use super::{counter, exercise, hand, ring, ring_positions};
use crate::parse::syntax::{self, Answer, Form, Subject, Term};
use crate::parse::token::{Words, locate, text};
use crate::parse::{self, synonyms};
use crate::problem::{Problem, first_valid};
use crate::story::Dialect;
use crate::story::bound::{Bound, Comparison, Unit};
use crate::story::claim::{
    Claim, ClockClaim, NodeTest, Quantifier, RequestClaim, RequestTest, RingClaim, Selection, Tense,
};
use crate::story::nodes::Nodes;
use crate::words::{self, after, after_any, is_listed, kebab, skip};

/// The metric behind `data loss`.
const LOST_WRITES: &str = "client-lost-writes";

/// The most synonyms that apply to one claim, each to the result of the previous one.
const SYNONYMS_MAX: usize = 3;

pub fn claim(scope: &Scope, syntax: &syntax::Claim<'_>) -> Result<Claim, Problem> {
    with_synonyms(scope, syntax, SYNONYMS_MAX)
}

/// Resolves the claim after `before`.
pub fn deadline(scope: &Scope, syntax: &syntax::Claim<'_>) -> Result<Claim, Problem> {
    let claim = claim(scope, syntax)?;
    // After `wait for`, these words mean the end of a process. After `before`, a reader takes them for its start.
    match syntax.words.last() {
        Some(word) if claim == Claim::Agree(None) && word.is(&["replication", "sync"]) => {
            let problem = Problem::new(format!(
                "`before {}` cannot stop the messages that are already on their way. To keep a write on one server, put a `cut` or \
                 a `hold` above that write. To act before every server has it, write `before converged`",
                word.text
            ));
            Err(locate(problem, syntax.words))
        }
        _ => Ok(claim),
    }
}

fn with_synonyms(scope: &Scope, syntax: &syntax::Claim<'_>, synonyms_left: usize) -> Result<Claim, Problem> {
    match terms(scope, syntax, synonyms_left) {
        // A synonym may have an `and` or an `or` in it.
        Err(problem) if syntax.terms.len() > 1 => {
            let claim = synonym(scope, syntax.words, problem, synonyms_left)?;
            Ok(if syntax.is_so_far { Claim::SoFar(Box::new(claim)) } else { claim })
        }
        result => result,
    }
}

/// Resolves words that have a `problem` as they stand. That problem stays, unless a synonym reveals a typo.
fn synonym(scope: &Scope, words: Words<'_>, mut problem: Problem, synonyms_left: usize) -> Result<Claim, Problem> {
    let Some(synonyms_left) = synonyms_left.checked_sub(1) else { return Err(problem) };
    for meant in synonyms::of_claim(scope.dialect, words) {
        match parse::claim(&meant).and_then(|syntax| with_synonyms(scope, &syntax, synonyms_left)) {
            Ok(claim) => return Ok(claim),
            Err(other) if problem.replacement.is_none() && other.replacement.is_some() => problem = other,
            Err(_) => {}
        }
    }
    Err(problem)
}

fn terms(scope: &Scope, syntax: &syntax::Claim<'_>, synonyms_left: usize) -> Result<Claim, Problem> {
    // In a list of holders, `and` may join servers.
    if syntax.terms.len() > 1
        && !syntax.is_disjunction
        && !syntax.is_so_far
        && let Some(Ok(claim)) = ring_positions::holders(scope, syntax.words)
    {
        return Ok(claim);
    }

    let mut claims = Vec::new();
    for term in &syntax.terms {
        if syntax.terms.len() > 1 && scope.nodes(&vec![term.words]).is_ok() {
            return Err(locate(
                Problem::new("in a claim, commas join nodes: `A, B are up`, `any A, B is leader`"),
                syntax.words,
            ));
        }
        let claim = self::term(scope, term).or_else(|problem| synonym(scope, term.words, problem, synonyms_left))?;
        claims.push(if term.is_negated { claim.negated() } else { claim });
    }

    if let Some(last) = claims.pop_if(|_| syntax.is_so_far) {
        claims.push(Claim::SoFar(Box::new(last)));
    }
    Ok(Claim::join(claims, if syntax.is_disjunction { Claim::Any } else { Claim::All }))
}

fn term(scope: &Scope, term: &Term<'_>) -> Result<Claim, Problem> {
    let words = term.words;
    // In `a cache miss`, the article belongs to the phrase, and not to a node that is called Cache.
    let has_article = words.len() > 2 && words[0].text != "A" && words[0].is(&["a", "an"]);
    let phrase = || fixed_phrase(scope, words).or_else(|| fixed_phrase(scope, &words[usize::from(has_article)..]));
    if let Some(claim) = phrase().or_else(|| ring_positions::holders(scope, words)) {
        return claim;
    }

    // Without a number, `job is done` could mean any job, or the last one.
    let has_is_or_are = words.iter().any(|token| token.is(&["is", "are"]));
    let is_about_request = term.forms.iter().any(|form| matches!(form, Form::Request { .. }));
    let is_exact_event = scope.info.scenario.events.iter().any(|(list, _)| is_listed(list, &text(words)));
    let is_ambiguous = has_is_or_are || is_about_request;
    let may_be_event = is_exact_event || !is_ambiguous;
    if may_be_event && let Some(event) = counter::declared_event(scope, words) {
        return Ok(Claim::Event(event, Bound::SOME));
    }

    // In `decision at Proposer 2`, the number belongs to the name, and is no count.
    let is_at_node = |at: usize| words[at].is(&["at"]) && scope.cast.named(&text(&words[at + 1..])).is_some();
    if (1..words.len()).any(is_at_node)
        && let Some(claim) = counter::event_at_nodes(scope, words, Bound::SOME)
    {
        return Ok(claim);
    }

    let as_event = || match counter::note(scope, words) {
        Some(note) if !has_is_or_are => Some(Ok(Claim::Event(note, Bound::SOME))),
        _ => counter::event_at_nodes(scope, words, Bound::SOME).map(Ok),
    };
    // The readings in order of precedence. The first valid one wins.
    hand::claim(scope, words)
        .into_iter()
        .chain(term.forms.iter().filter_map(|it| form(scope, it, words)))
        .chain(node_claim::with_lab_verb(scope, words))
        .chain(ring::moves(scope, None, words).map(Ok))
        .chain(as_event())
        .reduce(first_valid)
        .unwrap_or_else(|| Err(unknown_claim(scope, words)))
}

/// A claim that is a fixed phrase, or a role.
fn fixed_phrase(scope: &Scope, words: Words<'_>) -> Option<Result<Claim, Problem>> {
    let written = text(words).to_lowercase();
    if let Some((list, meaning)) = scope.lab_claims.iter().find(|(list, _)| is_listed(list, &written)) {
        return Some(Ok(Claim::Named(words::first(list), Box::new(meaning.clone()))));
    }
    if let Some(name) = after_any(&written, &["violated", "violation", "violations"]) {
        return Some(violated(scope, name).map_err(|problem| locate(problem, &words[1..])));
    }

    let role = skip(skip(&written, &["a"]), &["new"]);
    let has_leaders = scope.is_role("leader");
    Some(Ok(match written.as_str() {
        "safe" => Claim::Violated(None).negated(),
        "converged" | "convergence" if scope.has_full_copies() => Claim::Agree(None),
        "diverged" if scope.has_full_copies() => Claim::Agree(None).negated(),
        "failover" if has_leaders && counter::declared_event(scope, words).is_none() => {
            Claim::Role { role: "leader".to_owned(), is_new: true }
        }
        "one leader" if has_leaders => Claim::OneLeader,
        "two leaders" | "split brain" if has_leaders => Claim::TwoLeaders(Tense::Now),
        "data loss"
            if (scope.info.scenario.store.is_some() || scope.dialect == Dialect::Ring)
                && scope.metrics.contains(&LOST_WRITES) =>
        {
            Claim::Metric { id: LOST_WRITES, factor: 1, bound: Bound::SOME }
        }
        "balanced" if scope.dialect == Dialect::Ring => Claim::Ring(RingClaim::Balanced),
        _ if scope.is_role(role) && counter::declared_event(scope, words).is_none() => {
            Claim::Role { role: role.to_owned(), is_new: after(skip(&written, &["a"]), "new").is_some() }
        }
        _ => return None,
    }))
}

/// The claim that the named property is violated. An empty name means any property.
fn violated(scope: &Scope, name: &str) -> Result<Claim, Problem> {
    let property = scope.properties.iter().copied().find(|id| *id == kebab(name));
    if name.is_empty() || property.is_some() {
        Ok(Claim::Violated(property))
    } else {
        Err(Problem::unknown("property", name, &scope.properties))
    }
}

/// Resolves one form of a term, unless this lab has no claims of that form.
fn form(scope: &Scope, form: &Form<'_>, words: Words<'_>) -> Option<Result<Claim, Problem>> {
    let is_clocks = scope.dialect == Dialect::Clocks;
    Some(match form {
        Form::Request { kind, selection, is_negated, node, test } => {
            let test = match test {
                Answer::Test(test) => Ok(test.clone()),
                Answer::Returns(datum) => node_claim::datum(scope, *datum).map(RequestTest::Returns),
            };
            test.and_then(|test| {
                let node = node.map(|words| scope.node(words)).transpose()?;
                let claim = Claim::Request(RequestClaim { kind: *kind, selection: *selection, node, test });
                Ok(match counter::declared_event(scope, words) {
                    // If the lab has its own event for a rejection, other errors do not count as one.
                    Some(event) if *selection == Selection::Last => {
                        let parts = vec![Claim::SoFar(Box::new(claim)), Claim::Event(event, Bound::SOME)];
                        Claim::Named("request is rejected", Box::new(Claim::All(parts)))
                    }
                    _ if *is_negated => claim.negated(),
                    _ => claim,
                })
            })
        }
        Form::Vector(subject, entries) if is_clocks => exercise::stamp(subject, entries.clone()),
        Form::Compare(subject, Bound { comparison: Comparison::Exactly, number, unit: Unit::Count })
            if is_clocks && !scope.metrics.contains(&text(subject).as_str()) =>
        {
            exercise::stamp(subject, vec![*number])
        }
        Form::Order(first, relation, second) if is_clocks => {
            Ok(Claim::Clock(ClockClaim::Order(exercise::name(first), *relation, exercise::name(second))))
        }
        Form::Vector(..) | Form::Order(..) => return None,
        Form::Compare(name, bound) => {
            let is_id = scope.metrics.contains(&text(name).as_str());
            match counter::metric(scope, name, *bound) {
                Some(claim) if is_id && words[name.len()].is(&["=", "is"]) => Ok(claim),
                _ => counter::counted(scope, name, *bound),
            }
        }
        Form::Count(bound, counted) => count(scope, *bound, counted),
        Form::Is(subject, verb, state) => node_claim::is(scope, subject, *verb, state),
        Form::Has(subject, verb, object) => node_claim::has(scope, subject, *verb, object),
        Form::Owns(subject, key) => {
            let has_owners = scope.dialect == Dialect::Ring || scope.has_numbered_keys;
            has_owners.then(|| node_claim::about(scope, subject, vec![(PRESENT, NodeTest::Owns(key.text.clone()))]))?
        }
        Form::Agree(subject, agrees) if scope.has_data && subject.quantifier == Quantifier::All => {
            let claim = scope.nodes(&subject.nodes).map(|nodes| Claim::Agree(Some(nodes)));
            if *agrees { claim } else { claim.map(Claim::negated) }
        }
        Form::Agree(..) if scope.has_data => return None,
        Form::Agree(subject, agrees) => agreement_without_data(scope, subject, *agrees, words),
        Form::On(datum, nodes) => {
            let subject = Subject { quantifier: Quantifier::All, is_negated: false, nodes: nodes.clone() };
            node_claim::stores(scope, PRESENT, *datum).and_then(|test| node_claim::about(scope, &subject, vec![test]))
        }
        Form::Fate(datum, verb, fate) => node_claim::fate(scope, *datum, *verb, fate),
    })
}

/// A lab without values may have its own meaning of `all nodes agree`.
fn agreement_without_data(
    scope: &Scope,
    subject: &Subject<'_>,
    agrees: bool,
    words: Words<'_>,
) -> Result<Claim, Problem> {
    const AGREEMENT: &str = "all nodes agree";
    let Some((_, meaning)) = scope.lab_claims.iter().find(|(list, _)| is_listed(list, AGREEMENT)) else {
        return Err(locate(Problem::new("the nodes of this lab store no values to compare"), words));
    };
    if subject.quantifier != Quantifier::All || scope.nodes(&subject.nodes)? != Nodes::Servers {
        return Err(locate(Problem::new("this lab compares only all nodes: `all nodes agree`"), words));
    }

    let claim = Claim::Named(AGREEMENT, Box::new(meaning.clone()));
    Ok(if agrees { claim } else { claim.negated() })
}

/// Resolves a count: `3 retries`. A count of zero can also negate a fixed phrase: `no split brain`.
fn count(scope: &Scope, bound: Bound, words: Words<'_>) -> Result<Claim, Problem> {
    if let Some(claim) = ring::moves(scope, Some(bound), words) {
        return Ok(claim);
    }
    match fixed_phrase(scope, words) {
        Some(claim) if bound == Bound::NONE => Ok(claim?.at_any_time().negated()),
        _ => counter::counted(scope, words, bound),
    }
}

/// The error for words that fit no form.
fn unknown_claim(scope: &Scope, words: Words<'_>) -> Problem {
    let written = text(words);
    if counter::metric(scope, words, Bound::SOME).is_some() {
        let problem = Problem::new(format!("a metric needs a number: `{written} over 0`"));
        return locate(problem.replaced_by(format!("{written} over 0")), words);
    }

    let known = suggestions(scope, words);
    locate(Problem::unknown("claim", &written, &known.iter().map(String::as_str).collect::<Vec<_>>()), words)
}

/// The claims to suggest in place of `words`. Those about a node use the one that `words` begin with, or the first server.
fn suggestions(scope: &Scope, words: Words<'_>) -> Vec<String> {
    let name = match scope.leading_node(words) {
        Some((_, rest)) if !rest.is_empty() => text(&words[..words.len() - rest.len()]),
        _ => scope.cast.servers().next().map_or("A", |node| &scope.cast[node].name).to_owned(),
    };

    let scenario = &scope.info.scenario;
    let mut known: Vec<String> =
        scenario.claims.iter().chain(scenario.events).map(|(list, _)| words::first(list).to_owned()).collect();
    known.extend(scenario.states.iter().map(|(list, _)| format!("{name} is {}", words::first(list))));
    if scope.is_role("leader") {
        known.extend(["leader".to_owned(), "new leader".to_owned(), format!("{name} is leader")]);
    }
    if scope.has_full_copies() {
        known.push("converged".to_owned());
    }
    known.extend(["request succeeds", "request fails", "safe", "violated"].map(str::to_owned));
    let notes: Vec<_> = scope.notes.iter().map(|&note| note.to_owned()).filter(|note| !known.contains(note)).collect();
    known.extend(notes);
    known
}
