//! Claims in loose words.

use super::operation::quoted_datum;
use super::stems::{is_noun, look_up, means, stems, without_nouns};
use super::{bound, lab_words, nodes};
use crate::problem::Problem;
use crate::resolve::claim::{LOST_WRITES, endings, violated};
use crate::resolve::scope::Scope;
use crate::story::bound::{Bound, Unit};
use crate::story::cast::{FOLLOWER, LEADER};
use crate::story::claim::{Claim, RequestClaim, RequestTest, Selection, Tense, Word};
use crate::story::datum::Datum;
use crate::story::nodes::Node;
use crate::story::request::Kind;
use crate::words::{self, after, after_any, is_listed, skip, splits, unquoted};

pub const AGREE: &str = "agree|agreement|converged|convergence|consistent|in sync|sync|replication|propagation|match|logs match|equal|same|same value|merged";
pub const DIFFER: &str = "diverged|divergence|inconsistent|disagree|differ|different|different values|out of sync";
pub const CURRENT: &str = "up to date|caught up|catches up|fresh|latest|latest value|new value";
pub const STALE: &str = "stale|behind|old|old value|stale value|stale data|outdated";
pub const COPULAS: &[&str] = &["is", "are", "was", "to be", "becomes", "to become", "stays", "remains", "==", "="];
const ENDS: [(&str, RequestTest); 4] = [
    (
        "succeeds|success|successful|ok|works|accepted|acknowledged|committed|completes|allowed|served",
        RequestTest::Succeeds,
    ),
    ("fails|failure|unavailable|error", RequestTest::Fails),
    ("rejected|refused|denied|throttled", RequestTest::Rejected),
    ("times out|blocked|hangs", RequestTest::Unanswered),
];

const NEGATIONS_MAX: usize = 4;

pub type Reading = Result<Claim, Problem>;

#[derive(Clone, Copy)]
pub struct ClaimReader<'a> {
    pub scope: &'a Scope,
    /// Whether events count only from an earlier fault.
    ignores_past: bool,
    /// Whether words that the lab does not declare may match a card, or a part of a note's name.
    pub may_guess: bool,
}

impl<'a> ClaimReader<'a> {
    pub const fn for_expect(scope: &'a Scope) -> Self {
        Self { scope, ignores_past: false, may_guess: true }
    }

    pub const fn for_wait(scope: &'a Scope) -> Self {
        Self { scope, ignores_past: scope.has_faults, may_guess: true }
    }

    pub const fn without_guesses(self) -> Self {
        Self { may_guess: false, ..self }
    }

    pub fn read(&self, text: &str) -> Reading {
        let (scope, text) = (self.scope, skip(text, &["that", "there is", "there are"]));
        if let Some((words, meaning)) = self.look_up(scope.lab_claims.iter(), text) {
            return Ok(Claim::Named(words::first(words), Box::new(meaning.clone())));
        }
        if let Some((_, meaning)) = self.look_up(lab_words::of(scope.info.id).claims.iter(), text) {
            let parts = meaning.split(" or ").map(|part| self.conjunction(part).map_or_else(|| self.plain(part), Ok));
            return Ok(Claim::join(parts.collect::<Result<_, _>>()?, Claim::Any));
        }
        self.conjunction(text).map_or_else(|| self.plain(text), Ok)
    }

    /// `A is leader and B is down`
    fn conjunction(&self, text: &str) -> Option<Claim> {
        let read =
            |part: &str| self.without_guesses().plain(part).ok().filter(|_| nodes::list(self.scope, part).is_err());
        splits(text, " and ").into_iter().find_map(|(first, second)| {
            // In `A has x=1 and y=2`, the second part has no subject of its own.
            let is_whole =
                second.replace(" = ", "=").contains(' ') && !first.contains('"') && !second.contains(" and ");
            if is_whole { Some(Claim::All(vec![read(first)?, read(second)?])) } else { None }
        })
    }

    fn plain(&self, text: &str) -> Reading {
        if let Some(text) = text.strip_suffix(" so far") {
            return Ok(Claim::SoFar(Box::new(Self { ignores_past: false, ..*self }.plain(text)?)));
        }
        if let Some(claim) =
            self.of_run(text).or_else(|| self.event(text).map(|(event, count)| occurrence(self.scope, event, count)))
        {
            return Ok(claim);
        }
        if let Some(rest) = after_any(text, &["no", "not"]) {
            // Each negation reads the rest again.
            if text.split(' ').take_while(|word| is_listed("no|not", word)).count() > NEGATIONS_MAX {
                return Err(Problem::new("there are too many negations"));
            }
            return Ok(match self.without_guesses().read(rest)? {
                Claim::Event(event, Bound::SOME) => Claim::Event(event, Bound::NONE),
                Claim::Metric { id, factor, bound: Bound::SOME } => Claim::Metric { id, factor, bound: Bound::NONE },
                claim if after(text, "no").is_some() => claim.at_any_time().negated(),
                claim => claim.negated(),
            });
        }
        let with_subject = self.of_request(text).or_else(|| self.of_nodes(text));
        if let Some(reading) = with_subject.or_else(|| self.of_metric(text).map(Ok)).or_else(|| self.of_value(text)) {
            return reading;
        }

        let text = skip(text, &["a", "an", "the"]);
        if let Some(name) = after_any(text, &["violated", "violation", "violations", "unsafe"]) {
            return violated(self.scope, name);
        }
        let role = skip(text, &["new"]).to_lowercase();
        if is_listed("election|failover", &role) {
            Ok(Claim::Role { role: "leader".to_owned(), is_new: true })
        } else if self.is_role(&role) {
            Ok(Claim::Role { is_new: after(text, "new").is_some(), role })
        } else {
            self.notes_with(text).ok_or_else(|| Problem::new("there is no such claim"))
        }
    }

    pub fn is_role(&self, word: &str) -> bool {
        self.scope.is_role(word) || [LEADER, FOLLOWER, "candidate"].iter().any(|list| is_listed(list, word))
    }

    /// The claim that any of the notes occurs whose names have these words in them.
    fn notes_with(&self, text: &str) -> Option<Claim> {
        let words = stems(&without_nouns(&self.scope.info.scenario, text));
        let has_words = |name: &&str| !words.is_empty() && stems(name).windows(words.len()).any(|it| it == words);
        let notes = self.scope.notes.iter().copied().filter(has_words);
        let claims: Vec<_> = notes.map(|name| Claim::Event(self.scope.note_word(name), Bound::SOME)).collect();
        (self.may_guess && !claims.is_empty()).then(|| Claim::join(claims, Claim::Any))
    }

    fn look_up<'t, T>(
        &self,
        table: impl Iterator<Item = &'t (&'static str, T)> + Clone,
        text: &str,
    ) -> Option<&'t (&'static str, T)> {
        // In `A commits`, the first word is no article.
        if text.starts_with("A ") { None } else { look_up(&self.scope.info.scenario, table, text) }
    }

    /// A word of the lab, or a loose one under the lab's word with the same meaning.
    fn word(&self, own: lab::info::scenario::Pairs, loose: lab::info::scenario::Pairs, text: &str) -> Option<Word> {
        let &(_, meaning) = self.look_up(own.iter().chain(loose), text)?;
        Some(own.iter().find(|entry| entry.1 == meaning).map_or(Word { text: meaning, meaning }, Word::of))
    }

    pub fn event_word(&self, text: &str) -> Option<Word> {
        self.word(self.scope.info.scenario.events, lab_words::of(self.scope.info.id).events, text)
    }

    pub fn state_word(&self, text: &str) -> Option<Word> {
        self.word(self.scope.info.scenario.states, lab_words::of(self.scope.info.id).states, text)
    }

    fn of_run(&self, text: &str) -> Option<Claim> {
        let scope = self.scope;
        let metric = |name: &str, bound| {
            Some(Claim::Metric { id: scope.metrics.iter().copied().find(|id| *id == name)?, factor: 1, bound })
        };
        Some(match text {
            _ if means("safe", text) => Claim::Violated(None).negated(),
            _ if means(AGREE, text) && scope.has_data => Claim::Agree(None),
            _ if means(DIFFER, text) && scope.has_data => Claim::Agree(None).negated(),
            _ if means("nothing waits", text) => metric("client-waiting", Bound::NONE)?,
            _ if means("data loss|data lost|lost write|lost update", text) && scope.info.scenario.store.is_some() => {
                metric(LOST_WRITES, Bound::SOME)?
            }
            _ if is_listed("errors|failures|failed requests", text) => metric("client-failed", Bound::SOME)?,
            _ if means("two leaders|2 leaders|two primaries|split brain", text) => Claim::TwoLeaders(Tense::Now),
            _ if means("one leader|1 leader|single leader|one primary", text) => Claim::OneLeader,
            _ => return None,
        })
    }

    /// `compensation`, `3 jobs are done`, `charged once`.
    pub fn event(&self, text: &str) -> Option<(Word, Bound)> {
        let (count, words) = bound::take(text).unwrap_or_else(|| (Bound::SOME, text.to_owned()));
        self.event_word(&words).filter(|_| count.unit == Unit::Count).map(|event| (event, count))
    }

    /// `duplicates`, `at most 2 failed requests`.
    fn of_metric(&self, text: &str) -> Option<Claim> {
        let (bound, words) = bound::take(text).unwrap_or_else(|| (Bound::SOME, text.to_owned()));
        let words = words.trim_end_matches(" is");
        // Without a number, only a plural is a metric, and not in a wait that must ignore earlier events.
        let is_event = || self.ignores_past && self.notes_with(text).is_some() || !text.ends_with('s');
        if self.scope.is_key(words) || words == text && is_event() {
            return None;
        }

        let bare = without_nouns(&self.scope.info.scenario, words).replace(" latency", "").replace(" rate", "");
        let bare = match bare.as_str() {
            other if means("errors|failures", other) => "failed",
            other if means("succeed|successful", other) => "served",
            other => other,
        };
        self.scope.metrics.iter().find_map(|&id| {
            let (name, factor) =
                endings(bound.unit).iter().find_map(|&(end, factor)| Some((id.strip_suffix(end)?, factor)))?;
            (means(name, words) || means(name.trim_start_matches("client-"), bare)).then_some(Claim::Metric {
                id,
                factor,
                bound,
            })
        })
    }

    /// `the last write is refused`, `read gives 2`, `success`.
    fn of_request(&self, text: &str) -> Option<Reading> {
        let scope = self.scope;
        let text = if means("stale read", text) { "read is stale" } else { text };
        let text = if means("success|failure|error|unavailable", text) { &format!("request {text}") } else { text };
        let (noun, rest) = skip(skip(skip(text, &["the"]), &["all"]), &["last"]).split_once(' ')?;
        let end = |text: &str| ENDS.into_iter().find(|(words, _)| means(words, text)).map(|(_, test)| test);
        let kind = match noun {
            _ if scope.cast.named(noun).is_some() => return None,
            _ if means("read|result", noun) && !scope.metrics.contains(&noun) => Some(Kind::Read),
            _ if means("write", noun) => Some(Kind::Write),
            _ if is_noun(&scope.info.scenario, noun) && end(rest).is_some() => None,
            _ => return None,
        };

        let datum = scope.last_request(kind).cloned().unwrap_or_default();
        let rest = skip(rest, &[&datum.text(), &datum.key]);
        let place = after_any(rest, &["to", "from", "at", "on"]).map(|place| splits(place, " ")).unwrap_or_default();
        let named = place.into_iter().find_map(|(name, rest)| Some((Some(Node::Named(scope.cast.named(name)?)), rest)));
        let (node, rest) = named.unwrap_or((None, rest));
        let claim = |selection, test| Ok(Claim::Request(RequestClaim { kind, selection, node, test }));
        match (kind, end(rest)) {
            (_, Some(test)) => Some(claim(if noun.ends_with('s') { Selection::Recent } else { Selection::Last }, test)),
            (Some(Kind::Write), _) if means("lost", rest) => {
                Some(scope.check_written(&datum).map(|()| Claim::Lost(datum)))
            }
            (Some(Kind::Read), _) => Some(claim(Selection::Last, self.result(rest))),
            _ => None,
        }
    }

    /// `returns 2`, `is stale`.
    pub fn result(&self, text: &str) -> RequestTest {
        let text = skip(skip(text, &["returns", "returned", "to return", "gives", "gets", "sees"]), COPULAS);
        match text {
            _ if self.is_written(text) => RequestTest::Returns(self.datum(text)),
            _ if means(STALE, text) => RequestTest::Stale,
            _ if means(CURRENT, text) => RequestTest::Fresh,
            _ => RequestTest::Returns(self.datum(text)),
        }
    }

    pub fn is_written(&self, value: &str) -> bool {
        self.scope.is_value(unquoted(value))
    }

    pub fn datum(&self, text: &str) -> Datum {
        let parts = text.split_once("==").or_else(|| text.split_once('=')).or_else(|| text.split_once(" is "));
        let (key, value) = parts.unwrap_or(("", skip(text, &["value", "count", "counter"])));
        let is_keyless = is_listed("value|count|counter", key.trim()) && !self.scope.is_key(key.trim());
        let is_nothing = is_listed("nothing|null|none|nil|empty", value.trim()) && !self.is_written(value.trim());
        quoted_datum(if is_keyless { "" } else { key }, if is_nothing { "" } else { value })
    }
}

/// The claim that an event has occurred so often. A word that only this module has becomes the names of its notes.
fn occurrence(scope: &Scope, event: Word, count: Bound) -> Claim {
    if event.text != event.meaning || count != Bound::SOME {
        return Claim::Event(event, count);
    }
    let notes = event.meaning.split('|').map(|name| Claim::Event(scope.note_word(name), count));
    Claim::join(notes.collect(), Claim::Any)
}
