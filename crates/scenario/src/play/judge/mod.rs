//! Decides whether a claim is true, and says what is true instead.
//!
//! A claim that the run cannot decide, such as one about the data of a crashed node, is `None`. Its negation is `None` too,
//! so neither passes.

pub(super) mod clocks;
mod evidence;
mod failures;
mod numbers;
mod ring;

use std::ops::RangeInclusive;

use lab::clients::Service;
use lab::info::predicate::{Constraint, Predicate};
use lab::runtime::state::VerdictState;

use super::fact::Fact;
use super::history::Attempt;
use super::playhead::Playhead;
use crate::problem::Problem;
use crate::story::Dialect;
use crate::story::bound::Bound;
use crate::story::cast::MemberId;
use crate::story::claim::{Claim, NodeClaim, NodeTest, Quantifier, RequestClaim, RequestTest, Selection, Tense, Word};
use crate::story::datum::{Datum, Kind};
use crate::story::nodes::{Node, Nodes};
use crate::words::is_listed;
pub use evidence::count_fates;
pub use failures::ClaimedFailure;

/// Whether a claim holds, if that can be told, and the evidence as a clause.
#[derive(Default)]
struct Verdict {
    truth: Option<bool>,
    evidence: String,
}

impl Verdict {
    const fn new(is_true: bool, evidence: String) -> Self {
        Self { truth: Some(is_true), evidence }
    }
}

/// Judges claims that the playhead has [bound](Playhead::bind).
#[derive(Clone, Copy)]
pub struct Judge<'a> {
    playhead: &'a Playhead,
    /// The index of the first note that counts.
    first_note: usize,
}

impl<'a> Judge<'a> {
    /// Events count from the beginning of the story.
    pub const fn for_expect(playhead: &'a Playhead) -> Self {
        Self { playhead, first_note: 0 }
    }

    /// Events count from the latest fault, repair or request.
    pub const fn for_wait(playhead: &'a Playhead) -> Self {
        Self { playhead, first_note: playhead.history.old_notes }
    }

    /// Fails if a claim is about a request, a key or an event that the story does not have.
    pub fn check_subjects(&self, claim: &Claim) -> Result<(), Problem> {
        claim.atoms().into_iter().try_for_each(|atom| match atom {
            Claim::Request(claim) if self.attempts(claim).is_empty() => {
                let noun = match claim.kind {
                    Some(Kind::Read) => "read",
                    Some(Kind::Write) => "write",
                    _ => "request",
                };
                let node = claim.node.as_ref().and_then(Node::id);
                let place = node.map(|node| format!(" at {}", self.playhead.cast[node].name)).unwrap_or_default();
                let has_traffic = self.playhead.metric("client-served") + self.playhead.metric("client-failed") > 0;
                let has_other = self.playhead.history.attempts.iter().any(|it| it.kind == Kind::Other);
                let advice = if has_other && claim.kind.is_some() {
                    "For any other operation, claim its `request`: `request succeeds`"
                } else if has_traffic && node.is_none() {
                    "For all clients' work, use a metric: `no client-failed`"
                } else {
                    ""
                };
                Err(Problem::in_run(format!("no earlier line makes a {noun}{place}")).advising(advice))
            }
            Claim::Request(claim)
                if matches!(claim.test, RequestTest::Stale | RequestTest::Fresh | RequestTest::Returns(_))
                    && self.attempts(claim).iter().any(|it| it.is_served() && it.result.is_none()) =>
            {
                Err(Problem::in_run("this lab does not report what that read returns").advising("Claim `safe` instead"))
            }
            Claim::Node(NodeClaim { test: NodeTest::Owns(key), .. }) => self.playhead.owner(key).map(drop),
            Claim::Ring(claim) => ring::judge(self.playhead, claim).map(drop),
            Claim::Clock(claim) => clocks::judge(self.playhead, claim).map(drop),
            _ => Ok(()),
        })
    }

    pub fn holds(&self, claim: &Claim) -> bool {
        self.truth(claim) == Some(true)
    }

    fn truth(&self, claim: &Claim) -> Option<bool> {
        let (playhead, present) = (self.playhead, self.playhead.present());
        let has_held = |fact: Fact| playhead.first_held_us(&fact).is_some();
        Some(match claim {
            Claim::Violated(property) => self.violations(*property).next().is_some(),
            Claim::Node(claim) => {
                let truths =
                    ids(&claim.nodes).into_iter().map(|node| Some(self.node_truth(node, claim)? != claim.is_negated));
                return if claim.quantifier == Quantifier::Any { any(truths) } else { all(truths) };
            }
            Claim::Role { role, is_new } => playhead.cast.present().any(|node| {
                let before = playhead.cast_before_fault.members.get(node);
                let had_role = before.is_some_and(|it| it.is_running() && it.has_role(role));
                present.is(node, role) && !(*is_new && had_role)
            }),
            Claim::OneLeader => present.leaders().len() == 1,
            Claim::TwoLeaders(Tense::Now) => return present.truth(&Fact::TwoLeaders),
            Claim::TwoLeaders(Tense::Ever) => has_held(Fact::TwoLeaders),
            Claim::Agree(nodes) => {
                let nodes = nodes.as_ref().map_or_else(|| self.stores(), ids);
                let copies: Vec<_> = nodes.into_iter().map(|node| present.stored(node)).collect::<Option<_>>()?;
                if copies.iter().all(|copy| copy.is_empty()) {
                    return None;
                }
                copies.iter().all(|copy| *copy == copies[0])
            }
            Claim::Everywhere(datum) => !self.stores().is_empty() && self.holders(datum) == self.stores(),
            Claim::Committed(datum) => has_held(Fact::OnMajority(datum.clone())),
            Claim::Uncommitted(datum) => {
                !has_held(Fact::OnMajority(datum.clone())) && !self.writes_of(datum).any(Attempt::is_served)
            }
            Claim::Lost(datum) => !self.is_held_by_member(datum) && self.why_not_lost(datum).is_none(),
            Claim::Event(event, count) => count.admits(self.occurrences(*event, None)),
            Claim::Metric { id, factor, bound } => constraint(*bound, *factor)
                .is_some_and(|constraint| Predicate::Metric { metric: *id, constraint }.holds(&present)),
            Claim::Request(claim) => {
                // A read without an answer has returned nothing wrong.
                let is_any = claim.selection == Selection::Any;
                let truth = |it: &Attempt| {
                    self.attempt_truth(it, &claim.test).or((is_any && it.result.is_none()).then_some(false))
                };
                let truths = self.attempts(claim).into_iter().map(truth);
                return if is_any { any(truths) } else { all(truths) };
            }
            Claim::Ring(claim) => ring::judge(playhead, claim).ok()?.truth?,
            Claim::Clock(claim) => clocks::judge(playhead, claim).ok()?.truth?,
            Claim::Numbers(claim) => numbers::judge(playhead, claim).truth?,
            Claim::Named(_, claim) => return self.truth(claim),
            Claim::SoFar(claim) => return Self::for_expect(playhead).truth(claim),
            Claim::All(claims) => return all(claims.iter().map(|claim| self.truth(claim))),
            Claim::Any(claims) => return any(claims.iter().map(|claim| self.truth(claim))),
            Claim::Not(claim) => !self.truth(claim)?,
        })
    }

    /// The properties that have broken, whether or not the lab guarantees them in this run.
    fn violations(&self, property: Option<&'static str>) -> impl Iterator<Item = VerdictState> {
        let present = self.playhead.present();
        self.playhead.session.verdicts().into_iter().filter(move |verdict| {
            let is_broken = Predicate::Property { property: verdict.property, status: "violated", or_conceded: true };
            property.is_none_or(|id| id == verdict.property) && verdict.status != "holds" && is_broken.holds(&present)
        })
    }

    fn node_truth(&self, node: MemberId, claim: &NodeClaim) -> Option<bool> {
        let (playhead, cast) = (self.playhead, &self.playhead.cast);
        Some(match &claim.test {
            NodeTest::Owns(key) => playhead.owner(key).ok()? == node,
            NodeTest::Keys(count) => {
                let (owned, all) = ring::keys_of(playhead, node)?;
                count.admits_part(owned, all)
            }
            NodeTest::Event(event, _) if self.is_others_event(*event, node) => return None,
            NodeTest::Event(event, count) => count.admits(self.occurrences(*event, Some(node))),
            NodeTest::Extreme(event, order) => {
                let count = |node| Self::for_expect(playhead).occurrences(*event, Some(node));
                cast.servers().filter(|&other| other != node).all(|other| count(node).cmp(&count(other)) == *order)
            }
            test if claim.tense == Tense::Ever => playhead.first_held_us(&Fact::Node(node, test.clone())).is_some(),
            test => playhead.present().truth(&Fact::Node(node, test.clone()))?,
        })
    }

    fn occurrences(&self, event: Word, node: Option<MemberId>) -> usize {
        let notes = self.playhead.history.notes[self.first_note..].iter();
        notes.filter(|note| is_listed(event.meaning, note.name) && node.is_none_or(|node| note.concerns(node))).count()
    }

    /// Whether only other kinds of nodes have had an event, so that its absence at this one proves nothing.
    fn is_others_event(&self, event: Word, node: MemberId) -> bool {
        let (cast, judge) = (&self.playhead.cast, Self::for_expect(self.playhead));
        let has_any = |node| judge.occurrences(event, node) > 0;
        has_any(None) && !(0..cast.members.len()).any(|it| cast[it].is_like(&cast[node]) && has_any(Some(it)))
    }

    /// The running nodes that store data.
    fn stores(&self) -> Vec<MemberId> {
        self.playhead.cast.present().filter(|&node| self.playhead.stored(node).is_some()).collect()
    }

    fn holders(&self, datum: &Datum) -> Vec<MemberId> {
        let has = |&node: &MemberId| self.playhead.stored(node).is_some_and(|data| datum.is_in(&data));
        self.playhead.cast.present().filter(has).collect()
    }

    fn is_held_by_member(&self, datum: &Datum) -> bool {
        self.holders(datum).into_iter().any(|node| !self.is_evicted(node))
    }

    /// Whether a server is off a hash ring, so that no read reaches its values.
    fn is_evicted(&self, node: MemberId) -> bool {
        let playhead = self.playhead;
        Dialect::of(playhead.info()) == Dialect::Ring
            && playhead.ring(None).is_ok_and(|ring| {
                let server = ring.servers.iter().find(|server| server.name == playhead.cast[node].id);
                server.is_none_or(|server| server.weight.is_none() && server.next_weight.is_none())
            })
    }

    fn writes_of(&self, datum: &'a Datum) -> impl DoubleEndedIterator<Item = &'a Attempt> + use<'a> {
        self.playhead.history.writes(&datum.key).filter(|write| write.datum.value == datum.value)
    }

    /// The reason why a datum that no running node has is not lost.
    fn why_not_lost(&self, datum: &Datum) -> Option<String> {
        let (playhead, cast) = (self.playhead, &self.playhead.cast);
        let write = Judge::for_expect(playhead).writes_of(datum).next_back();
        if write.is_some_and(|write| self.is_waiting(write) && cast[write.node].is_running()) {
            return Some("its write is still waiting".to_owned());
        }

        let replaces = |write: &&Attempt| {
            write.datum.value != datum.value && datum.is_in(&write.found) && (write.is_served() || !write.is_work)
        };
        if let Some(write) = playhead.history.writes(&datum.key).find(replaces) {
            return Some(format!("{} has replaced it", write.datum.text()));
        }

        // A leader's data wins over that of a node that comes back.
        let is_down = |node: MemberId| playhead.present().is(node, "down") && !self.is_evicted(node);
        let keeper = playhead.history.data_at_crash.iter().find(|&(&node, data)| is_down(node) && datum.is_in(data));
        let (&node, _) = keeper?;
        cast.leader().is_none().then(|| format!("{} had it when it crashed", cast[node].name))
    }

    /// The requests that a claim is about.
    fn attempts(&self, claim: &RequestClaim) -> Vec<&'a Attempt> {
        self.attempt_indexes(claim).into_iter().map(|index| &self.playhead.history.attempts[index]).collect()
    }

    /// The same, as indexes into the history.
    fn attempt_indexes(&self, claim: &RequestClaim) -> Vec<usize> {
        let attempts = &self.playhead.history.attempts;
        let node = claim.node.as_ref().and_then(Node::id);
        let fits = |it: &Attempt| {
            claim.kind.is_none_or(|kind| it.kind == kind)
                && node.is_none_or(|node| it.node == node || it.server == Some(node))
        };

        let Some(last) = attempts.iter().rposition(fits) else { return Vec::new() };
        let is_selected = |it: &Attempt| match claim.selection {
            Selection::Last => false,
            Selection::Recent => {
                it.kind == attempts[last].kind
                    && (it.at_us > self.playhead.fault_us || it.at_us == attempts[last].at_us)
            }
            Selection::Any => true,
        };
        (0..last).filter(|&index| fits(&attempts[index]) && is_selected(&attempts[index])).chain([last]).collect()
    }

    pub fn is_waiting(&self, attempt: &Attempt) -> bool {
        let member = &self.playhead.cast[attempt.node];
        // A busy client queues its requests.
        let is_open = || (attempt.is_work || member.id.starts_with('c')) && self.playhead.metric("client-waiting") > 0;
        attempt.end.is_none() && (!member.is_running() || is_open())
    }

    fn attempt_truth(&self, attempt: &Attempt, test: &RequestTest) -> Option<bool> {
        let is_unanswered = || self.is_waiting(attempt) || attempt.end.is_some_and(|end| end.is_unanswered);
        let is_rejected = attempt
            .end
            .is_some_and(|end| !end.is_unanswered && ![Service::Served, Service::Degraded].contains(&end.service));
        Some(match test {
            RequestTest::Succeeds => attempt.is_served(),
            RequestTest::Fails => is_rejected || is_unanswered(),
            RequestTest::Rejected => is_rejected,
            RequestTest::Unanswered => is_unanswered(),
            RequestTest::Degraded => attempt.end.is_some_and(|end| end.service == Service::Degraded),
            RequestTest::Stale => self.playhead.history.is_stale(attempt)?,
            RequestTest::Fresh => !self.playhead.history.is_stale(attempt)?,
            RequestTest::Returns(datum) => datum.is_in(attempt.result.as_ref()?),
        })
    }
}

fn ids(nodes: &Nodes) -> Vec<MemberId> {
    nodes.ids().expect("a bound claim names its nodes")
}

/// The values of a metric whose product with a factor is within a bound.
fn constraint(bound: Bound, factor: u64) -> Option<Constraint> {
    let (least, most) = bound.range().map(RangeInclusive::into_inner)?;
    Some(Constraint::Within(
        i64::try_from(least.div_ceil(factor)).ok()?,
        i64::try_from(most / factor).unwrap_or(i64::MAX),
    ))
}

/// Three-valued AND: one false value decides it, even if others are unknown.
fn all(truths: impl Iterator<Item = Option<bool>>) -> Option<bool> {
    any(truths.map(|truth| truth.map(|it| !it))).map(|it| !it)
}

/// Three-valued OR: one true value decides it, even if others are unknown.
fn any(truths: impl Iterator<Item = Option<bool>>) -> Option<bool> {
    let mut result = Some(false);
    for truth in truths {
        match truth {
            Some(true) => return truth,
            Some(false) => {}
            None => result = None,
        }
    }
    result
}
