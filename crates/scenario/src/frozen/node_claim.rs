//! Claims about nodes and their data in loose words.

use std::cmp::Ordering;

use super::claim::{AGREE, COPULAS, CURRENT, ClaimReader, DIFFER, Reading, STALE};
use super::stems::means;
use super::{card, nodes};
use crate::problem::Problem;
use crate::resolve::claim::CONDITIONS;
use crate::story::bound::Bound;
use crate::story::claim::{Claim, DisplayTest, NodeClaim, NodeTest, Quantifier, RequestClaim, Selection, Tense};
use crate::story::datum::{Datum, Kind};
use crate::story::nodes::{Node, Nodes};
use crate::words::{after, after_any, is_listed, skip, splits};

const HAS: &[&str] = &[
    "has", "have", "to have", "holds", "contains", "stores", "sees", "see", "knows", "know", "shows", "reads",
    "agree on", "learns",
];

impl ClaimReader<'_> {
    /// `x=2 at A`, `x=2`, `x is gone`.
    pub fn of_value(&self, text: &str) -> Option<Reading> {
        let scope = self.scope;
        if !scope.has_data {
            return None;
        }

        for preposition in [" on ", " at ", " in "] {
            let Some((value, list)) = splits(text, preposition).pop() else { continue };
            let is_outside_quotes = value.matches('"').count() % 2 == 0;
            if is_outside_quotes {
                let has_value = |nodes| Claim::Node(NodeClaim::new(nodes, NodeTest::Has(self.datum(value))));
                return Some(nodes::list(scope, list).map(has_value));
            }
        }

        for (value, fate) in splits(text, " ") {
            let datum = match scope.last_write(value) {
                Some(written) if scope.is_key(value) => written.clone(),
                _ => self.datum(value),
            };
            let nowhere =
                NodeClaim { is_negated: true, ..NodeClaim::new(Nodes::Servers, NodeTest::Has(datum.clone())) };
            let claim = match fate {
                _ if means("lost|discarded", fate) => Claim::Lost(datum.clone()),
                _ if means("gone|overwritten", fate) => Claim::Node(nowhere),
                _ if means("not committed|uncommitted", fate) => Claim::Uncommitted(datum.clone()),
                _ if means("everywhere|wins|replicated", fate) => return Some(Ok(Claim::Everywhere(datum))),
                _ if means("committed|chosen", fate) => return Some(Ok(Claim::Committed(datum))),
                _ => continue,
            };
            return Some(scope.check_written(&datum).map(|()| claim));
        }

        // `the decision is 7`
        let datum = self.datum(skip(skip(skip(text, &["the"]), &["chosen", "decided", "decision", "final"]), &["is"]));
        let is_value =
            text.contains('=') || text.contains(" is ") && (datum.key.is_empty() || scope.is_key(&datum.key));
        let has_valid_key = !datum.key.contains(' ') || scope.is_key(&datum.key);
        (is_value && has_valid_key).then_some(Ok(Claim::Everywhere(datum)))
    }

    /// A claim that begins with its nodes.
    pub fn of_nodes(&self, text: &str) -> Option<Reading> {
        let (scope, cast) = (self.scope, &self.scope.cast);
        // `of_subject` replaces the empty test.
        let template = |nodes| NodeClaim::new(nodes, NodeTest::Is(String::new()));
        // `leader is Oslo`
        if let Some((role, name)) = splits(text, " is ").pop()
            && let (None, Some(node)) = (cast.named(role), cast.named(skip(name, &["not"])))
            && self.is_role(skip(skip(role, &["the"]), &["new"]))
        {
            let claim = self.of_subject(&template(Nodes::named([node])), role);
            return Some(if after(name, "not").is_some() { claim.map(|it| denied(it, Tense::Now)) } else { claim });
        }

        // The subject is the longest prefix that is a list of nodes.
        let after_quantifier = after(text, "any");
        let mut longest_first = splits(after_quantifier.unwrap_or(text), " ").into_iter().rev();
        let (nodes, subject, rest) = longest_first.find_map(|(subject, rest)| {
            let list = skip(subject, &["either"]).replace(" or ", ",");
            Some((nodes::list(scope, &list).ok()?, subject, rest))
        })?;

        if means(AGREE, skip(rest, HAS)) && scope.has_data {
            return Some(Ok(Claim::Agree(Some(nodes).filter(|nodes| !nodes.is_single()))));
        }
        if means(DIFFER, skip(rest, HAS)) && !nodes.is_single() && scope.has_data {
            return Some(Ok(Claim::Agree(Some(nodes)).negated()));
        }
        let is_any = after_quantifier.is_some() || subject.contains(" or ");
        let quantifier = if is_any { Quantifier::Any } else { Quantifier::All };
        Some(self.of_subject(&NodeClaim { quantifier, ..template(nodes) }, rest))
    }

    /// Reads the words after the nodes of `subject`.
    fn of_subject(&self, subject: &NodeClaim, whole: &str) -> Reading {
        let claim = |test| Claim::Node(NodeClaim { test, ..subject.clone() });
        let text = skip(skip(skip(whole, &["still", "now"]), COPULAS), &["still", "now"]);
        // `gets no requests`
        if text.contains(" no ")
            && let Some((event, count)) = self.event(&text.replace(" no ", " 0 "))
        {
            return Ok(claim(NodeTest::Event(event, count)));
        }
        if let Some(rest) =
            after_any(text, &["not", "never", "no longer", "does not", "doesn't", "has no", "lacks", "missing"])
        {
            let positive = self.without_guesses().of_subject(subject, rest)?;
            if let Claim::Node(NodeClaim { test: NodeTest::Has(datum), is_negated: false, .. }) = &positive
                && datum.value.parse::<i64>().is_err()
            {
                self.scope.check_written(datum)?;
            }
            return Ok(denied(positive, if after(text, "never").is_some() { Tense::Ever } else { Tense::Now }));
        }

        if let Some(test) = self.state_word(text).map(NodeTest::State).or_else(|| self.role(text)) {
            let tense =
                if after(whole, "was").is_some() && matches!(test, NodeTest::Is(_)) { Tense::Ever } else { Tense::Now };
            return Ok(Claim::Node(NodeClaim { test, tense, ..subject.clone() }));
        }
        let object = skip(text, HAS);
        let event = self.event(text).or_else(|| self.event(object)).map(|(event, count)| NodeTest::Event(event, count));
        if let Some(test) = event.or_else(|| self.extreme(text)) {
            return Ok(claim(test));
        }

        // `c1 sees 7` is about the client's latest read.
        let has_verb = object != text;
        if let Some(&[node]) = subject.nodes.ids().as_deref()
            && self.scope.cast[node].is_client
            && has_verb
            && self.scope.last_request(Some(Kind::Read)).is_some()
        {
            let (node, test) = (Some(Node::Named(node)), self.result(object));
            return Ok(Claim::Request(RequestClaim { kind: Some(Kind::Read), selection: Selection::Last, node, test }));
        }

        match self.of_data(subject, text, object) {
            Some(data_claim) if self.scope.has_data => Ok(data_claim),
            _ if self.may_guess => {
                Ok(claim(NodeTest::Displays(DisplayTest { words: object.to_owned(), matches: card::shows })))
            }
            _ => Err(Problem::new("there is no such state")),
        }
    }

    fn role(&self, text: &str) -> Option<NodeTest> {
        let role = skip(skip(skip(text, &["elected"]), &["a", "an", "the"]), &["new"]).to_lowercase();
        let role = match role.as_str() {
            "crashed" | "dead" => "down",
            "alive" | "running" => "up",
            "" | "leads" | "promoted" | "takes over" => "leader",
            plural if self.is_role(plural.trim_end_matches('s')) => plural.trim_end_matches('s'),
            other => other,
        };
        (self.is_role(role) || is_listed(CONDITIONS, role)).then(|| NodeTest::Is(role.to_owned()))
    }

    /// `has the fewest requests`
    fn extreme(&self, text: &str) -> Option<NodeTest> {
        [("fewest|fewer|least", Ordering::Less), ("most|more", Ordering::Greater)].into_iter().find_map(
            |(words, order)| {
                let word = text.split(' ').find(|word| is_listed(words, word))?;
                Some(NodeTest::Extreme(self.event_word(&text.replace(word, ""))?, order))
            },
        )
    }

    /// `object` is `text` without its verb.
    fn of_data(&self, subject: &NodeClaim, text: &str, object: &str) -> Option<Claim> {
        let scope = self.scope;
        let has = |datum: Datum| Claim::Node(NodeClaim { test: NodeTest::Has(datum), ..subject.clone() });
        let has_verb = object != text;
        let is_value = has_verb
            || text.contains(['=', '"'])
            || text.split_once(" is ").is_some_and(|(key, _)| scope.is_key(key) || key == "value")
            || text.rsplit(' ').next().is_some_and(|it| it.parse::<i64>().is_ok());

        Some(match scope.last_write("").cloned() {
            _ if self.is_written(object) => has(self.datum(object)),
            Some(latest) if means(CURRENT, object) => has(latest),
            Some(latest) if means(STALE, object) => denied(has(latest), Tense::Now),
            // `A has x` means that its value of x is not empty.
            _ if scope.is_key(object) => denied(has(Datum::new(object, "")), Tense::Now),
            _ if !is_value => return None,
            _ if object.contains('"') => has(self.datum(object)),
            _ => Claim::join(
                object.split(',').flat_map(|it| it.split(" and ")).map(|it| has(self.datum(it))).collect(),
                Claim::All,
            ),
        })
    }
}

/// Denies a claim of each of its nodes.
fn denied(claim: Claim, tense: Tense) -> Claim {
    let Claim::Node(claim) = claim else { return claim.negated() };
    Claim::Node(match claim.test {
        NodeTest::Event(event, Bound::SOME) => NodeClaim { test: NodeTest::Event(event, Bound::NONE), ..claim },
        NodeTest::Is(_) | NodeTest::State(_) | NodeTest::Has(_) => {
            NodeClaim { is_negated: !claim.is_negated, tense, ..claim }
        }
        _ => return Claim::Node(claim).negated(),
    })
}
