//! Runs the checkers of whole histories on a live one, after each successful operation.
//!
//! An open operation counts as one with an unknown outcome, so a violation in a prefix is a violation. To stay small, the history
//! keeps only what later operations can contradict: the adds of sets and counters, ids, and the latest rounds of logs and
//! transactions, whose keys are disjoint.

use std::rc::Rc;

use check::{At, Property};
use histories::{Analysis, Checker, Completion, Event, Locator, Malformed, Model, Op, Options, Outcome};
use sim::Map;

use super::super::{Config, Invocation, Workload};
use super::{CONVERGENCE, ECHO, ISOLATION, LOG_ORDER, NO_PHANTOMS, Reply, UNIQUE_IDS, VALID_REPLIES};

/// The number of ids that later ones are compared with.
const IDS_MAX: usize = 2_000;
/// The most bytes of replies that a round keeps. Later operations are checked, but then count as unanswered.
const ROUND_BYTES_MAX: u32 = 256 << 10;

#[derive(Clone, Debug, Default)]
struct Round {
    ops: Vec<Op>,
    bytes: u32,
}

#[derive(Clone, Debug, Default)]
pub(super) struct History {
    /// Workloads without keys have one round.
    rounds: Map<u64, Rc<Round>>,
    /// The number of invocations and completions.
    events: u32,
    /// Whether some reply was not kept.
    is_partial: bool,
}

/// The result of checking one operation.
#[derive(Default)]
pub(super) struct Judged {
    pub violation: Option<(Property, String)>,
    /// The cost of the check, in ordinary steps.
    pub work: u64,
}

const fn round_of(invocation: &Invocation, config: &Config) -> u64 {
    match config.workload {
        Workload::Kafka | Workload::TxnRwRegister | Workload::TxnListAppend => invocation.round,
        _ => 0,
    }
}

impl History {
    pub fn basis(&self, succeeded: u64) -> String {
        format!("{succeeded} replies checked{}", if self.is_partial { ", not all against each other" } else { "" })
    }

    pub fn invoke(&mut self, at: At, client: &str, invocation: &Invocation, config: &Config) {
        let round = round_of(invocation, config);
        let newest = self.rounds.keys().last().map_or(round, |&newest| newest.max(round));
        self.rounds.retain(|&kept, _| kept + 1 >= newest);
        // A client whose clock is far behind uses keys whose history is gone.
        if round + 1 < newest {
            self.is_partial = true;
            return;
        }
        self.events += 1;
        let call = Event { order: self.events, line: at.step as usize, value: invocation.value.clone() };
        let op = Op::invoked(client.to_owned(), invocation.f, call, Locator::Step);
        Rc::make_mut(self.rounds.entry(round).or_default()).ops.push(op);
    }

    /// Records the end of a client's open operation. `is_final` says that the cluster had time to converge before it.
    pub fn complete(&mut self, at: At, client: &str, reply: Reply<'_>, is_final: bool, config: &Config) -> Judged {
        let Some(round) = self.rounds.get_mut(&round_of(reply.invocation, config)) else { return Judged::default() };
        let Round { ops, bytes } = Rc::make_mut(round);
        let Some(index) = ops.iter().rposition(|op| op.process == client) else { return Judged::default() };
        self.events += 1;
        let op = &mut ops[index];
        let value = if let Completion::Ok(value) = reply.completion { value } else { &op.call.value };
        op.end = Some(Event { order: self.events, line: at.step as usize, value: value.clone() });
        (op.outcome, op.is_final) = (reply.completion.outcome(op.f), is_final);

        let is_add = matches!(op.f, "add" | "broadcast");
        let judged = match op.outcome {
            Outcome::Ok if !is_add => Judged { violation: check(ops, is_final, config), work: ops.len() as u64 / 4 },
            _ => Judged::default(),
        };
        let has_room = *bytes + reply.bytes <= ROUND_BYTES_MAX;
        match (config.workload, ops[index].f) {
            _ if is_add => {}
            (Workload::Echo, _) | (_, "read") => drop(ops.remove(index)),
            (Workload::UniqueIds, _) if ops.len() > IDS_MAX || !has_room => {
                self.is_partial = true;
                ops.remove(index);
            }
            _ if has_room => *bytes += reply.bytes,
            _ => {
                self.is_partial = true;
                (ops[index].end, ops[index].outcome) = (None, Outcome::Unknown);
            }
        }
        judged
    }
}

/// Returns the first violation in a history whose latest operation has succeeded.
fn check(ops: &[Op], is_final: bool, config: &Config) -> Option<(Property, String)> {
    let Model::Checker(checker) = config.mix().workload.model() else { return None };
    if checker == Checker::EventualCounter && !is_final {
        return None;
    }
    let (options, mut analysis) =
        (Options { isolation: vec![config.isolation()], ..Options::default() }, Analysis::default());
    let result = checker.check(ops, &options, &mut analysis);
    // Only a final read has to be complete.
    analysis.anomalies.retain(|anomaly| is_final || anomaly.kind != "lost");
    let property = match checker {
        Checker::Echo => ECHO,
        Checker::UniqueIds => UNIQUE_IDS,
        Checker::Kafka => LOG_ORDER,
        Checker::ListAppend | Checker::RwRegister => ISOLATION,
        _ if analysis.kinds().first() == Some(&"unexpected") => NO_PHANTOMS,
        _ => CONVERGENCE,
    };
    match result {
        Ok(()) => analysis.anomalies.first().map(|anomaly| (property, anomaly.witness.join("; "))),
        Err(Malformed { problem, .. }) => Some((VALID_REPLIES, problem)),
    }
}
