//! The rules for what the caption and the status may say. They read an answer's data and replay runs, and never read English.

use lab::facts::{Facts, Finding, SERVING, TROUBLE};
use lab::runtime::summary::Severity;
use netsplit_player::{Caption, CaptionSource};
use session::answer::{Evidence, LatestMove};
use session::{Run, Session};
use view::Stage;
use view::scene::{CallOutcome, Mark, StatusKind};

use crate::page::Page;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rule {
    /// An answer is about the latest move.
    LatestMove,
    /// A sentence about the present holds in the moment that is shown.
    HoldsNow,
    /// An answer that reports a finding has evidence for it. Earlier trouble belongs to the status.
    HasEvidence,
    BeganAfterMove,
    TwinLacksIt,
    /// A recovery needs work that has succeeded since the move.
    WorkSucceeded,
    /// A step of the guide about the node in charge does not outlast that node's replacement.
    GuideSubjectInCharge,
    /// A green status stands beside no card in trouble, and the ledger has none either.
    GreenIsTrue,
    /// A client that gets no service does not show only successes.
    CardShowsWait,
}

/// What the reader sees at one moment.
#[derive(Clone)]
pub struct Screen {
    pub caption: Caption,
    pub severity: Option<Severity>,
    pub stage: Stage,
    /// The node that was in charge when the guide's present step appeared, if that step is about it.
    pub guide_leader: Option<usize>,
}

impl Screen {
    pub fn of(page: &Page, guide_leader: Option<usize>) -> Self {
        let severity = page.run().status().map(|line| line.severity);
        Self { caption: page.caption().clone(), severity, stage: page.stage().clone(), guide_leader }
    }

    /// The rules that can be checked in every frame.
    pub fn broken_rules(&self, session: &Session) -> Vec<Rule> {
        let facts = session.facts();
        let caption = &self.caption;
        let is_answer = caption.source == CaptionSource::Answer;
        let latest_step = session.latest_move().map(|latest| latest.step);
        let checks = [
            (Rule::LatestMove, caption.move_step.is_none() || caption.move_step == latest_step),
            (Rule::HoldsNow, caption.basis.is_none_or(|basis| basis.holds(&facts))),
            (Rule::HasEvidence, !is_answer || caption.basis.is_none() || caption.evidence.is_some()),
            (Rule::GuideSubjectInCharge, caption.source != CaptionSource::Guide || !self.is_guide_leader_replaced()),
            (Rule::GreenIsTrue, self.severity != Some(Severity::Ok) || !self.shows_trouble(session, &facts)),
            (Rule::CardShowsWait, !self.hides_wait(session)),
        ];
        checks.into_iter().filter(|(_, holds)| !holds).map(|(rule, _)| rule).collect()
    }

    fn is_guide_leader_replaced(&self) -> bool {
        let nodes = &self.stage.nodes;
        let leader = self.guide_leader.filter(|&leader| self.caption.node() == Some(leader));
        leader.is_some_and(|leader| !nodes[leader].in_charge && nodes.iter().any(|node| node.in_charge))
    }

    fn shows_trouble(&self, session: &Session, facts: &Facts) -> bool {
        let mut cards = self.stage.scene.iter().flat_map(|scene| &scene.cards);
        let has_troubled_card = cards.any(|card| {
            card.status.as_ref().is_some_and(|status| status.kind == StatusKind::Trouble)
                || card.rows.iter().any(|row| row.mark == Mark::Wrong)
        });
        has_troubled_card || !session.is_by_hand() && facts.findings.iter().any(|finding| finding.key.id == TROUBLE)
    }

    fn hides_wait(&self, session: &Session) -> bool {
        let stalled = session.unserved_clients();
        self.stage.scene.iter().flat_map(|scene| &scene.cards).any(|card| {
            let node = &self.stage.nodes[card.node];
            let shows_success = card
                .outcomes
                .as_ref()
                .is_some_and(|all| !all.is_empty() && all.iter().all(|it| *it == CallOutcome::Ok));
            shows_success
                && node.condition == view::Condition::Up
                && stalled.contains(&session.node_id(&node.id).unwrap())
        })
    }
}

/// The rules for a result, which need replays of the run and of its twin.
pub fn broken_evidence_rules(session: &Session, latest: &LatestMove, evidence: Evidence) -> Vec<Rule> {
    let Some(key) = evidence.finding else { return Vec::new() };
    let real = facts_at(&run_of(session, latest, |_| true), evidence.seen_us);
    let is_move = |index| latest.commands.contains(&index) || latest.later_commands.contains(&index);
    let twin_run = run_of(session, latest, |index| !is_move(index));
    let before = facts_before(&twin_run, latest);
    let twin = facts_at(&twin_run, evidence.seen_us);

    let has_it = |other: &Facts| other.finding(key).is_some() && !is_more_harmed(&real, other);
    // Older commands after the move have other steps in the twin. Equal words show a key that depends on those.
    let words = real.finding(key).map(words_of);
    let has_same_words = latest.older_end > latest.commands.end
        && !is_more_harmed(&real, &twin)
        && twin.findings.iter().any(|it| it.key.id == key.id && Some(words_of(it)) == words);
    let checks = [
        (Rule::HoldsNow, words.is_some()),
        (Rule::BeganAfterMove, !has_it(&before)),
        (Rule::TwinLacksIt, !has_it(&twin) && !has_same_words),
        (Rule::WorkSucceeded, key.id != SERVING || successes(&real) > successes(&before)),
    ];
    checks.into_iter().filter(|(_, holds)| !holds).map(|(rule, _)| rule).collect()
}

fn words_of(finding: &Finding) -> (&str, &str) {
    (&finding.explanation.title, &finding.explanation.text)
}

/// Harm only grows, so a finding about it may be a result although it is not new.
fn is_more_harmed(real: &Facts, other: &Facts) -> bool {
    let failures = |facts: &Facts| facts.totals.failed + facts.totals.aborted;
    failures(real) > failures(other)
        || real.harm.lost_writes > other.harm.lost_writes
        || real.harm.damage != other.harm.damage
}

const fn successes(facts: &Facts) -> u64 {
    facts.totals.served + facts.totals.degraded
}

/// The session's run up to the move and the older commands that follow it, with those commands that `keeps` accepts.
fn run_of(session: &Session, latest: &LatestMove, keeps: impl Fn(usize) -> bool) -> Run {
    let mut run = Run { end: None, ..session.run() };
    run.commands =
        (0..latest.older_end).filter(|&index| keeps(index)).map(|index| run.commands[index].clone()).collect();
    run
}

/// The facts after the last step before a move. That step may have the move's own time.
fn facts_before(run: &Run, latest: &LatestMove) -> Facts {
    let mut session = run.open().unwrap().with_display_names();
    session.seek(latest.time_us.saturating_sub(1));
    if session.step_count() + 1 < latest.step {
        session.seek_step(latest.step - 1);
    }
    session.facts()
}

fn facts_at(run: &Run, time_us: u64) -> Facts {
    let mut session = run.open().unwrap().with_display_names();
    session.seek(time_us);
    session.facts()
}
