//! Describes the evidence for or against a claim.

use lab::clients::Service;
use view::duration;

use super::{Judge, clocks, ids, ring};
use crate::play::fact::Fact;
use crate::play::history::Attempt;
use crate::print;
use crate::story::bound::Unit;
use crate::story::cast::{Member, MemberId};
use crate::story::claim::{Claim, NodeClaim, NodeTest, RequestTest, Tense, Word};
use crate::story::datum::{self, Datum};
use crate::words::{first, is_listed, listed};

/// The most nodes or requests that a sentence lists.
const LISTED_MAX: usize = 9;

impl Judge<'_> {
    /// The facts that decide a claim, as a clause.
    pub fn evidence(&self, claim: &Claim) -> String {
        let (playhead, cast) = (self.playhead, &self.playhead.cast);
        match claim {
            Claim::Violated(property) => match self.violations(*property).chain(self.violations(None)).next() {
                Some(verdict) => {
                    let reason = verdict.template.as_deref().or(verdict.suspended).unwrap_or_default();
                    format!("{} is violated: {}", verdict.property, playhead.session.reason(reason))
                }
                None => "no property is violated".to_owned(),
            },
            Claim::Node(NodeClaim { nodes, test: NodeTest::Is(state), tense: Tense::Now, .. })
                if state == "isolated" =>
            {
                let verb = |node| if cast.is_isolated(node) { "is cut off" } else { "still reaches another server" };
                joined(ids(nodes).into_iter().map(|node| format!("{} {}", cast[node].name, verb(node))), ", ")
            }
            Claim::Node(NodeClaim { test: NodeTest::Is(_), tense: Tense::Now, .. })
            | Claim::Role { .. }
            | Claim::OneLeader => cast.describe(),
            Claim::TwoLeaders(Tense::Now) => cast.describe() + &self.demotion(claim),
            Claim::Node(claim) => joined(ids(&claim.nodes).into_iter().map(|node| self.about_node(node, claim)), ", "),
            Claim::TwoLeaders(Tense::Ever) => match playhead.first_held_us(&Fact::TwoLeaders) {
                Some(time_us) => format!("two nodes led at {}", duration(time_us)),
                None => "two nodes never led at once".to_owned() + &self.demotion(claim),
            },
            Claim::Agree(Some(nodes)) => joined(ids(nodes).into_iter().map(|node| self.copy(node)), ", "),
            Claim::Agree(None) | Claim::Everywhere(_) => self.copies(),
            Claim::Committed(datum) | Claim::Uncommitted(datum) => self.commitment(datum),
            Claim::Lost(datum) if !self.is_held_by_member(datum) => {
                self.why_not_lost(datum).unwrap_or_else(|| self.copies())
            }
            Claim::Lost(_) => self.copies(),
            Claim::Event(event, _) => self.tally(*event),
            Claim::Numbers(claim) => super::numbers::judge(playhead, claim).evidence,
            Claim::Metric { id, factor, bound } => match (playhead.metric(id), bound.unit) {
                (value, Unit::Count) => format!("{id} is {value}"),
                (ppm, Unit::Ppm) => format!("it is {}", print::share(ppm)),
                (time, Unit::Microseconds) => format!("it is {}", print::duration(time.saturating_mul(*factor))),
            },
            Claim::Request(claim) => match &self.attempts(claim)[..] {
                [only] => format!("it {}", self.fate_with_staleness(only, &claim.test)),
                several => {
                    format!(
                        "of these requests, {}",
                        count_fates(several, |it| self.fate_with_staleness(it, &claim.test))
                    )
                }
            },
            Claim::Ring(claim) => ring::judge(playhead, claim).unwrap_or_default().evidence,
            Claim::Clock(claim) => clocks::judge(playhead, claim).unwrap_or_default().evidence,
            Claim::Named(_, claim) | Claim::Not(claim) => self.evidence(claim),
            Claim::SoFar(claim) => Judge::for_expect(playhead).evidence(claim),
            Claim::All(claims) | Claim::Any(claims) => {
                let deciding = claims.iter().filter(|part| self.holds(part) == self.holds(claim));
                joined(deciding.map(|part| self.evidence(part)), "; ")
            }
        }
    }

    /// A further sentence for a false claim of two leaders, if the earlier one has crashed and restarted in another role.
    fn demotion(&self, two_leaders: &Claim) -> String {
        let crashed = self.playhead.history.crashed_leaders.iter().map(|&node| &self.playhead.cast[node]);
        match crashed.rev().find(|member| member.is_running() && !member.has_role("leader")) {
            Some(Member { name, role, .. }) if !self.holds(two_leaders) => format!(
                ". {name} lost its role in the crash, and restarted as {role}. To let it keep the role, use `isolate {name}` and no crash"
            ),
            _ => String::new(),
        }
    }

    fn about_node(&self, node: MemberId, claim: &NodeClaim) -> String {
        let playhead = self.playhead;
        let name = &playhead.cast[node].name;
        let ever = |what: String, never: String| match playhead.first_held_us(&Fact::Node(node, claim.test.clone())) {
            Some(time_us) => format!("{name} {what} at {}", duration(time_us)),
            None => format!("{name} {never}"),
        };
        match (&claim.test, claim.tense) {
            (NodeTest::Is(state), Tense::Ever) => ever(format!("was {state}"), format!("was never {state}")),
            (NodeTest::State(state), Tense::Ever) => {
                ever(format!("was {}", state.text), format!("was never {}", state.text))
            }
            (NodeTest::Has(datum), Tense::Ever) => {
                ever(format!("had {}", datum.text()), format!("never had {}", datum.text()))
            }
            (NodeTest::Has(_), _) => self.copy(node),
            (NodeTest::Owns(key), _) => playhead
                .owner(key)
                .map_or_else(|problem| problem.text, |owner| format!("{} owns {key}", playhead.cast[owner].name)),
            (NodeTest::Keys(_), _) => {
                let (owned, _) = ring::keys_of(playhead, node).unwrap_or_default();
                format!("{name} has {}", view::lens::ring::count(owned, "key"))
            }
            (NodeTest::Event(event, _), _) if self.is_others_event(*event, node) => {
                format!("{}; name that node, or none", self.tally(*event))
            }
            (NodeTest::Event(event, _), _) => self.tally(*event),
            (NodeTest::Extreme(event, _), _) => Judge::for_expect(playhead).tally(*event),
            (test, _) => self.describe_states(node, test),
        }
    }

    /// A node's current states, and the last line after which it was in the tested one.
    fn describe_states(&self, node: MemberId, test: &NodeTest) -> String {
        let playhead = self.playhead;
        let member = &playhead.cast[node];
        let name = &member.name;
        let is_in = |entry: &&(&'static str, &'static str)| {
            playhead.present().truth(&Fact::Node(node, NodeTest::State(Word::of(entry)))) == Some(true)
        };
        let states: Vec<_> =
            playhead.info().scenario.states.iter().filter(is_in).map(|(words, _)| first(words)).collect();
        let now = match test {
            _ if !states.is_empty() => format!("{name} is {}", listed(&states)),
            NodeTest::State(state) if member.is_running() => format!("{name} is not {}", state.text),
            _ => format!("{name} is {}", member.state()),
        };

        if let NodeTest::State(state) = test
            && !states.contains(&state.text)
            && let Some(line) = playhead.lines.last_line_in(*state, node)
        {
            return format!("{now} (it was last {} after line {line})", state.text);
        }
        now
    }

    fn copy(&self, node: MemberId) -> String {
        let member = &self.playhead.cast[node];
        match self.playhead.stored(node) {
            Some(data) => format!("{} has {}", member.name, datum::describe(&data)),
            None if member.is_running() => format!("{} stores no data", member.name),
            None => format!("{} is {}, so its data cannot be read", member.name, member.state()),
        }
    }

    fn copies(&self) -> String {
        let stores = self.stores();
        if stores.is_empty() {
            "all nodes with data are down".to_owned()
        } else {
            joined(stores.into_iter().map(|node| self.copy(node)), ", ")
        }
    }

    fn commitment(&self, datum: &Datum) -> String {
        match self.playhead.first_held_us(&Fact::OnMajority(datum.clone())) {
            Some(time_us) => format!("a majority stored it at {}", duration(time_us)),
            None if Judge::for_expect(self.playhead).writes_of(datum).any(Attempt::is_served) => {
                "its write was acknowledged, though no majority has stored it".to_owned()
            }
            None => "no majority has stored it".to_owned(),
        }
    }

    fn fate_with_staleness(&self, attempt: &Attempt, test: &RequestTest) -> String {
        let is_about_age = matches!(test, RequestTest::Stale | RequestTest::Fresh) && attempt.result.is_some();
        let remark = match self.playhead.history.is_stale(attempt) {
            Some(true) if is_about_age => ", which is stale",
            None if is_about_age => ", and the story's writes alone do not tell whether that is stale",
            _ => "",
        };
        format!("{}{remark}", self.fate(attempt))
    }

    /// Like [`Self::fate`], and tells a stale read from a fresh one, and a fast error from a timeout.
    pub fn detailed_fate(&self, attempt: &Attempt) -> String {
        let fate = self.fate(attempt);
        let fate = match attempt.end {
            Some(_) if self.playhead.history.is_stale(attempt) == Some(true) => format!("{fate}, which is stale"),
            Some(end) if end.service == Service::Failed && !end.is_unanswered => match end.time_us - attempt.at_us {
                0 => format!("{fate} at once"),
                after_us => format!("{fate} after {}", duration(after_us)),
            },
            _ => fate,
        };
        match self.reason_for_failure(attempt) {
            Some(reason) => format!("{fate}, because {reason}"),
            None => fate,
        }
    }

    /// The reason that a reply gives for a request that was not served.
    pub fn reason_for_failure(&self, attempt: &Attempt) -> Option<String> {
        if attempt.is_served() {
            return None;
        }
        self.playhead.history.outcome_of(attempt)?.reason_naming(&self.playhead.cast[attempt.node].name)
    }

    /// The result of a request, as a phrase that follows "it".
    pub fn fate(&self, attempt: &Attempt) -> String {
        let Some(end) = attempt.end else {
            return if self.is_waiting(attempt) {
                "has no answer yet"
            } else {
                "is no client's request, so it has no result"
            }
            .to_owned();
        };
        match (end.service, &attempt.result) {
            (Service::Served, Some(data)) => format!("returns {}", datum::describe(data)),
            (Service::Served, None) => "succeeds".to_owned(),
            (Service::Degraded, _) => "gets a degraded answer".to_owned(),
            (Service::Aborted, _) => "is aborted".to_owned(),
            (Service::Declined, _) => "is declined".to_owned(),
            _ if end.is_unanswered => "gets no answer".to_owned(),
            _ => "gets an error".to_owned(),
        }
    }

    /// Says where an event has occurred.
    fn tally(&self, event: Word) -> String {
        let notes = &self.playhead.history.notes[self.first_note..];
        let places = self.playhead.cast.members.iter().enumerate().filter_map(|(node, member)| {
            match notes.iter().filter(|note| note.node == node && is_listed(event.meaning, note.name)).count() {
                0 => None,
                1 => Some(format!("once at {}", member.name)),
                count => Some(format!("{count} times at {}", member.name)),
            }
        });

        let places = joined(places, ", ");
        let earlier = Judge::for_expect(self.playhead).occurrences(event, None) - self.occurrences(event, None);
        match (places.as_str(), earlier) {
            ("", 0) => "it has not happened".to_owned(),
            ("", _) => {
                let latest = self.playhead.history.notes.iter().rposition(|note| is_listed(event.meaning, note.name));
                match latest.and_then(|index| self.playhead.lines.line_of_note(index)) {
                    Some(line) => format!("it has happened by the end of line {line}, and does not happen again"),
                    None => "it has happened earlier, and does not happen again".to_owned(),
                }
            }
            (_, 0) => format!("it happens {places}"),
            _ => format!("it happens {places} since the latest fault or request"),
        }
    }
}

/// Counts the [fates](Judge::fate) of requests in a row: "3 succeed, then 1 is rejected". Those of a burst have no order.
pub fn count_fates(attempts: &[&Attempt], fate: impl Fn(&Attempt) -> String) -> String {
    let mut fates: Vec<String> = attempts.iter().map(|attempt| fate(attempt)).collect();
    let is_burst = attempts.iter().all(|it| it.at_us == attempts[0].at_us);
    if is_burst {
        fates.sort_by(|one, other| other.cmp(one));
    }

    let clause = |same: &[String]| {
        let (verb, rest) = same[0].split_at(same[0].find(' ').unwrap_or(same[0].len()));
        let verb = match verb {
            _ if same.len() == 1 => verb,
            "is" => "are",
            "has" => "have",
            _ => verb.trim_end_matches('s'),
        };
        format!("{} {verb}{rest}", same.len())
    };
    let clauses: Vec<String> = fates.chunk_by(|a, b| a == b).map(clause).collect();
    match &clauses[..] {
        [others @ .., last] if is_burst && !others.is_empty() => format!("{}, and {last}", others.join(", ")),
        _ => joined(clauses.into_iter(), ", then "),
    }
}

fn joined(clauses: impl Iterator<Item = String>, separator: &str) -> String {
    let mut clauses: Vec<_> = clauses.collect();
    clauses.dedup();
    let more = if clauses.len() > LISTED_MAX { ", …" } else { "" };
    clauses.truncate(LISTED_MAX);
    clauses.join(separator) + more
}
