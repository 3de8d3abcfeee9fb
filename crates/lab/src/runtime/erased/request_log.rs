//! Follows a run's latest requests to their [outcomes](crate::clients::requests).

use std::rc::Rc;

use sim::{Command, Named, NodeId, RequestId};

use super::tracker::LatestStep;
use crate::clients::reach::stopped;
use crate::clients::requests::{RequestOutcome, RequestState};
use crate::clients::{Cause, Service};
use crate::facts::FollowedRequest;
use crate::narration::record::PlainOutcome;
use crate::runtime::typed::{AnyLab, AnyOp, AnyOutcome, AnyRecord, OpenRequest};

/// The number of requests whose outcomes are kept.
const KEPT_MAX: usize = 16;

/// The latest requests, oldest first. Keyframes share them until they change.
#[derive(Clone, Default)]
pub(super) struct RequestLog {
    states: Rc<Vec<RequestState>>,
    /// The operation of each.
    ops: Rc<Vec<AnyOp>>,
}

impl RequestLog {
    pub fn states(&self) -> &[RequestState] {
        &self.states
    }

    /// Observes a step. `work` is the client's work that the latest request has begun.
    pub fn observe(&mut self, step: LatestStep<'_>, lab: &dyn AnyLab, work: Option<FollowedRequest>) {
        match step.command {
            Some(Command::Request { node, op }) => {
                let id = lab.net().last_request(*node).filter(|id| id.at_us == step.at.time_us);
                let id = id.unwrap_or(RequestId { at_us: step.at.time_us, node: *node, ordinal: 0 });
                let outcome = refusal_of(stopped(lab.net(), *node));
                let units = work.map_or(0, |work| work.units);
                self.push(
                    RequestState { id, step: step.at.step, op: op.name(), is_work: units > 0, units, outcome },
                    op,
                );
            }
            Some(Command::Crash(node) | Command::RemoveNode(node)) => {
                abandon(Rc::make_mut(&mut self.states).as_mut_slice(), *node);
            }
            _ => {}
        }

        if !self.states.iter().any(|state| state.outcome.is_open()) {
            return;
        }
        let record = lab.cluster().record();
        let acting_node = record.head().node;
        for index in 0..self.states.len() {
            let state = self.states[index];
            if !state.outcome.is_open() {
                continue;
            }

            let is_first = state.step == step.at.step;
            let is_own_step = state.outcome == RequestOutcome::Waiting && acting_node == Some(state.id.node);
            if is_first || is_own_step || step.outcomes.has_replies && replies_to(record, state.id) {
                let has_failed = work.and_then(|it| it.result).is_some_and(|it| it.service == Service::Failed);
                let has_failed_at_once = is_first && has_failed;
                let outcome =
                    lab.outcome(OpenRequest { id: state.id, op: &self.ops[index], is_first, has_failed_at_once });
                if outcome != state.outcome {
                    Rc::make_mut(&mut self.states)[index].outcome = outcome;
                }
            }
        }
    }

    fn push(&mut self, state: RequestState, op: &AnyOp) {
        let states = Rc::make_mut(&mut self.states);
        let ops = Rc::make_mut(&mut self.ops);
        if states.len() == KEPT_MAX {
            // A request that still waits outlasts those that have ended.
            let oldest = states.iter().position(|it| it.outcome != RequestOutcome::Waiting).unwrap_or(0);
            states.remove(oldest);
            ops.remove(oldest);
        }
        states.push(state);
        ops.push(op.clone());
    }
}

fn replies_to(record: &dyn AnyRecord, request: RequestId) -> bool {
    record.outcomes().any(|outcome| matches!(outcome, AnyOutcome::Other(PlainOutcome::Replied(id)) if id == request))
}

/// The first outcome of a request, given the reason for which its node does not run.
const fn refusal_of(cause: Option<Cause>) -> RequestOutcome {
    match cause {
        None => RequestOutcome::Waiting,
        Some(Cause::Paused(_)) => RequestOutcome::Refused("it is paused"),
        Some(Cause::Removed(_)) => RequestOutcome::Refused("it has been removed"),
        Some(_) => RequestOutcome::Refused("it is down"),
    }
}

/// Gives up on the replies of a node that has lost its memory.
fn abandon(states: &mut [RequestState], node: NodeId) {
    for state in states {
        if state.id.node == node && state.outcome == RequestOutcome::Waiting {
            state.outcome = RequestOutcome::Unknown("it went down before it replied");
        }
    }
}
