//! Watches the claims that an action must come `before`. Such a claim may be true only for a moment.

use super::history::History;
use super::judge::Judge;
use super::playhead::Playhead;
use super::trace::{Delivery, direct_cause};
use crate::print;
use crate::story::action::Action;
use crate::story::claim::Claim;
use crate::story::{Story, StoryLine};

#[derive(Clone, Debug)]
pub struct Deadline {
    claim: Claim,
    is_true: bool,
    /// The step that made it true, unless it has been false since the latest request or fault.
    passed_step: Option<u64>,
}

impl History {
    /// A new request or fault has deadlines of its own: only a claim that is still true counts against it.
    pub fn restart_deadlines(&mut self) {
        for deadline in self.deadlines.iter_mut().filter(|it| !it.is_true) {
            deadline.passed_step = None;
        }
    }
}

impl Playhead {
    /// Begins to watch the deadlines of a story.
    pub fn set_deadlines(&mut self, story: &Story) {
        for action in story.lines.iter().filter_map(StoryLine::action).flat_map(Action::parts) {
            if let Action::Before(_, claim) = action {
                let deadline = Deadline { claim: claim.clone(), is_true: self.is_true(claim), passed_step: None };
                self.history.deadlines.push(deadline);
            }
        }
    }

    pub(super) fn watch_deadlines(&mut self) {
        for index in 0..self.history.deadlines.len() {
            let is_true = self.is_true(&self.history.deadlines[index].claim);
            let deadline = &mut self.history.deadlines[index];
            if is_true && !deadline.is_true {
                deadline.passed_step = Some(self.session.step_count());
            }
            deadline.is_true = is_true;
        }
    }

    fn is_true(&self, claim: &Claim) -> bool {
        self.judgeable(claim).is_some_and(|claim| Judge::for_wait(self).holds(&claim))
    }

    /// Whether the next action with a deadline would come too late.
    pub fn is_late(&self) -> bool {
        self.history.deadlines.first().is_some_and(|it| it.passed_step.is_some() || self.is_true(&it.claim))
    }

    /// Ends the next deadline, whose claim is given with its nodes. If it has passed, returns the evidence and the advice.
    pub fn end_deadline(&mut self, claim: &Claim) -> Option<String> {
        let is_late = self.is_late();
        let passed_step = self.history.deadlines.remove(0).passed_step;
        if !is_late {
            return None;
        }

        let judge = Judge::for_wait(self);
        let evidence = if judge.holds(claim) {
            judge.evidence(claim)
        } else {
            format!("\"{}\" has already been true", print::claim(claim, &self.cast))
        };
        Some(match passed_step.and_then(|step| self.advise_hold(step, claim)) {
            Some(advice) => format!("{evidence}. {advice}"),
            None => evidence,
        })
    }

    /// Names the `hold` that stops the message behind a step, unless a timer or a command has caused that step.
    fn advise_hold(&self, step: u64, claim: &Claim) -> Option<String> {
        let mut delivery = None;
        let mut origin = step;
        while let Some(record) = self.session.look(origin) {
            delivery = delivery.or_else(|| Delivery::of(&record));
            let Some(cause) = direct_cause(&record) else { break };
            origin = cause;
        }

        // Any receiver could make a claim about the whole cluster true.
        let delivery = delivery?;
        let is_about_receiver = matches!(claim, Claim::Node(it) if it.nodes.ids() == Some(vec![delivery.to]));
        let hold = delivery.hold_line(None, is_about_receiver.then_some(delivery.to), &self.cast);
        let line = self.lines.line_of_step(origin)?;
        Some(format!("To come first, put `{hold}` above line {line}, and `automatic` below this one"))
    }
}
