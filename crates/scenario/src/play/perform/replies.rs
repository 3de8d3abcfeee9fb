//! Rewrites the description of a line whose requests were not accepted, and reports a fault that was refused.

use lab::clients::requests::{RequestOutcome, RequestState};
use lab::commands::ops::OpFault;

use super::Performer;
use crate::play::remark::{Remark, Remedy};
use crate::story::action::Action;
use crate::story::nodes::Nodes;
use crate::story::request::op_with_id;

/// A request that the current line has made.
pub struct SentRequest {
    /// The index of the description that assumes its success.
    description: usize,
    /// The words after "the request": "to remove B".
    purpose: String,
    /// The step of its command.
    step: u64,
}

impl Performer {
    /// Follows the request of the latest command to its reply.
    pub(super) fn follow_reply(&mut self, purpose: String) {
        let step = self.playhead.session.step_count();
        self.playhead.history.follow_latest_request(&self.playhead.session);
        if let Some(description) = self.requesting {
            self.sent.push(SentRequest { description, purpose, step });
        }
    }

    /// Replaces each description whose requests were not all accepted with their outcomes, and returns whether there was one.
    pub fn describe_replies(&mut self) -> bool {
        let mut has_changed = false;
        for group in std::mem::take(&mut self.sent).chunk_by(|one, other| one.description == other.description) {
            let mut sentences: Vec<String> = Vec::new();
            let mut are_accepted = true;
            for sent in group {
                let Some(state) = self.playhead.history.requests.iter().find(|it| it.step == sent.step) else {
                    continue;
                };
                // The result of a client's work follows the description.
                if !state.is_work {
                    self.is_turned_down |= matches!(state.outcome, RequestOutcome::Refused(_));
                    are_accepted &= state.outcome == RequestOutcome::Accepted;
                    let sentence = self.describe_reply(state, &sent.purpose);
                    self.remarks.extend(self.check_refusal(state, &sentence));
                    sentences.push(sentence);
                }
            }

            if !are_accepted && let Some(description) = self.descriptions.get_mut(group[0].description) {
                *description = counted(&sentences);
                has_changed = true;
            }
        }
        has_changed
    }

    /// A refused request is a result of the story, but a refused fault or repair is a mistake in it.
    fn check_refusal(&self, state: &RequestState, sentence: &str) -> Option<Remark> {
        if !matches!(state.outcome, RequestOutcome::Refused(_)) {
            return None;
        }
        let node = state.id.node.index();
        let op = op_with_id(self.playhead.info(), state.op)?;
        match op.id {
            "works" => Some(Remark::Warning(format!("this has no effect: {sentence}"), None)),
            _ if op.fault == OpFault::Never => None,
            "fails" if self.playhead.cast[node].is_running() => {
                let crash = Remedy::Replace(Action::Crash(Nodes::named([node])));
                Some(Remark::RefusedFault(sentence.to_owned(), Some(crash)))
            }
            _ => Some(Remark::RefusedFault(sentence.to_owned(), None)),
        }
    }

    fn describe_reply(&self, state: &RequestState, purpose: &str) -> String {
        let name = self.name(state.id.node.index());
        match state.outcome {
            RequestOutcome::Accepted => format!("{name} accepts the request {purpose}"),
            RequestOutcome::Waiting => format!("The request {purpose} is still pending at {name}"),
            RequestOutcome::Refused(reason) => format!("{name} refuses the request {purpose}, because {reason}"),
            RequestOutcome::Unknown(_) => {
                let reason = state.outcome.reason_naming(&name).unwrap_or_default();
                format!("The request {purpose} has no known result, because {reason}")
            }
        }
    }
}

/// Joins sentences, with a count in place of repetitions.
fn counted(sentences: &[String]) -> String {
    let mut parts = Vec::new();
    for same in sentences.chunk_by(|one, other| one == other) {
        parts.push(match same {
            [only] => format!("{only}."),
            _ => format!("{} ({} times).", same[0], same.len()),
        });
    }
    parts.join(" ")
}
