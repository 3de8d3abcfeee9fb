//! The steps in which a variant's bug acts, and the one of them that has led to a violation.
//!
//! A bug *acts* in a step if that step, from the same state but with the bug flags off, has other effects or leaves its node in
//! another state. A variant that only changes settings has no such step.

use std::cmp::Reverse;
use std::ops::RangeInclusive;

use lab::narration::record::{PlainEvent, PlainRecord};
use lab::{VariantKind, Violation};
use sim::NodeId;
use view::narration::Sentence;

use crate::causes::decision;
use crate::explanation::Past;
use crate::session::Session;
use crate::space_time::STEPS_MAX;

/// How far back the search for a violation's decisive step goes, in periods of [`STEPS_MAX`] steps. It also covers the boots.
const PERIODS_MAX: u64 = 25;

/// A step in which the bug acts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BugStep {
    pub step: u64,
    /// Whether the lab narrates the step differently without the bug.
    pub is_visible: bool,
    /// The name of the message or the timer that the step handles, or else the kind of its event.
    pub kind: &'static str,
    node: Option<NodeId>,
    cause: Option<u64>,
}

impl Session {
    /// Whether the run's variant is a bug.
    #[must_use]
    pub fn has_bug(&self) -> bool {
        self.run_as_opened().variant.kind == VariantKind::Bug
    }

    /// Returns those of `steps` in which the variant's bug acts, in order. It replays each step twice, unless there is no bug.
    #[must_use]
    pub fn bug_steps(&self, steps: RangeInclusive<u64>) -> Vec<BugStep> {
        let bug_step = |without: PlainRecord| {
            let kind = match &without.event {
                PlainEvent::Deliver(_, name) | PlainEvent::Vanish(_, name) | PlainEvent::Timer(_, name) => *name,
                PlainEvent::Command(command) => command.name(),
                PlainEvent::Boot(_) => "boot",
                PlainEvent::Synced(_) => "synced",
            };
            let is_visible = self.narration(without.step)?.statement != without.narration.statement;
            Some(BugStep { step: without.step, is_visible, kind, node: without.node(), cause: without.cause })
        };
        self.steps_without_bug(steps).into_iter().filter_map(bug_step).collect()
    }

    /// Narrates a step in which the bug acts, and names the bug. If the bug leaves out something more notable than what the step
    /// does, the sentence tells that too.
    #[must_use]
    pub fn bug_sentence(&self, step: u64) -> Option<Sentence> {
        let without = self.steps_without_bug(step..=step).pop()?.narration;
        let mut remark = format!("bug: {}", self.run_as_opened().variant.title);
        let actual = self.narration(step)?;
        if without.weight > actual.weight && without.statement.action != actual.statement.action {
            remark = format!("{remark}; without it, {}", self.reworded(&without.statement.headline()));
        }

        let mut sentence = self.sentence(step)?;
        sentence.statement.action = format!("{} ({remark})", sentence.statement.action);
        sentence.text = sentence.statement.text();
        Some(sentence)
    }

    /// Returns the step in which the bug has acted and thereby led to a violation. Among several, it is:
    ///
    /// 1. the latest that the violation cites or occurs in, and whose narration shows the bug;
    /// 2. or else the nearest to a cited step on its chain of causes, trying the oldest citation first;
    /// 3. or else the best by being in the violation's past, showing the bug, running at a node that is at fault, and being recent.
    #[must_use]
    pub fn decisive_step(&self, violation: &Violation) -> Option<u64> {
        let candidates = self.latest_bug_steps(violation);
        if candidates.is_empty() {
            return None;
        }

        let mut cited = violation.citations.steps.clone();
        cited.sort_unstable();
        cited.push(violation.step);
        let cited: Vec<u64> =
            cited.into_iter().filter_map(|step| Some(decision(self, self.look(step)?).step)).collect();
        if let Some(shown) = candidates.iter().rfind(|it| it.is_visible && cited.contains(&it.step)) {
            return Some(shown.step);
        }

        let cone = Past::of(self, violation).cone;
        let is_past = |candidate: &BugStep| cone.binary_search(&candidate.step).is_ok();
        for &step in &cited {
            let is_next = |it: &&BugStep| it.step == step || (it.cause == Some(step) && is_past(it));
            let next = candidates.iter().find(is_next).map(|it| it.step);
            if let Some(linked) = next.or_else(|| self.first_cause_among(&candidates, step)) {
                return Some(linked);
            }
        }

        // A deadline is missed because of what happened when the wait began.
        let is_overdue = violation.property.kind == check::Kind::Eventually;
        let moment = cited.first().copied().filter(|_| is_overdue).unwrap_or(violation.step);
        let is_at_fault = |it: &BugStep| it.node.is_some_and(|node| violation.citations.at_fault.contains(&node));
        let rank = |it: &&BugStep| (is_past(it), it.is_visible, is_at_fault(it), Reverse(it.step.abs_diff(moment)));
        candidates.iter().max_by_key(rank).map(|it| it.step)
    }

    /// The bug's steps in the latest period before a violation that has any, and among the older steps that it cites.
    fn latest_bug_steps(&self, violation: &Violation) -> Vec<BugStep> {
        if !self.has_bug() {
            return Vec::new();
        }

        let mut found = Vec::new();
        let mut first = violation.step + 1;
        for _ in 0..PERIODS_MAX {
            let last = first - 1;
            first = last.saturating_sub(STEPS_MAX) + 1;
            found = self.bug_steps(first..=last);
            if !found.is_empty() || first == 1 {
                break;
            }
        }
        if found.is_empty() && first > 1 {
            found = self.bug_steps(1..=self.names().len() as u64);
        }

        for &step in violation.citations.steps.iter().filter(|&&step| step < first) {
            found.extend(self.bug_steps(step..=step));
        }
        found.sort_by_key(|it| it.step);
        found
    }

    /// Follows the causes of a step back to one of `candidates`. A chain ends with the step that has set a timer.
    fn first_cause_among(&self, candidates: &[BugStep], mut step: u64) -> Option<u64> {
        for _ in 0..STEPS_MAX {
            let record = self.look(step)?;
            step = record.cause?;
            if candidates.binary_search_by_key(&step, |it| it.step).is_ok() {
                return Some(step);
            }
            if matches!(record.event, PlainEvent::Timer(..)) {
                break;
            }
        }
        None
    }

    /// Narrates one of a violation's causes.
    pub(crate) fn cause_sentence(&self, step: u64, decisive_step: Option<u64>) -> Option<Sentence> {
        if decisive_step == Some(step) { self.bug_sentence(step) } else { self.sentence(step) }
    }
}
