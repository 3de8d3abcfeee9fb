//! Follows recent requests through the layers, and counts the calls that each one causes.

use algorithms::bounded::LastN;
use algorithms::traffic::Outcome;
use lab::prelude::*;
use sim::Map;

use super::tree::CallTree;
use crate::retry_backoff::{Attempt, CallId, Intent, Msg, Node, Note, SERVICE, Timer};

/// The most requests that are followed at once. Under heavier traffic they are a sample.
const FOLLOWED_MAX: usize = 64;
/// A request that has ended is forgotten when another starts this long after its last call.
const HOLD_US: u64 = 1_500_000;
/// The number of outcomes that a card shows.
const OUTCOMES: usize = 7;
const SERVERS_MAX: usize = 3;

/// The calls that one request has caused.
#[derive(Clone)]
pub(super) struct Fanout {
    pub client: NodeId,
    /// The calls that have reached each server, by node index.
    calls: [u32; SERVERS_MAX],
    pub tree: CallTree,
    /// `None` while the client waits.
    pub outcome: Option<Outcome>,
    /// The time of its latest call, or of its end.
    active_us: u64,
}

impl Fanout {
    pub fn calls_at(&self, server: NodeId) -> u32 {
        self.calls.get(server.index()).copied().unwrap_or(0)
    }

    /// Returns whether more than one layer has added calls.
    pub fn is_multiplied(&self) -> bool {
        let [database, second, third] = self.calls;
        [database > second.max(1), second > third.max(1), third > 1].into_iter().filter(|&grew| grew).count() > 1
    }
}

#[derive(Clone, Default)]
pub(super) struct Requests {
    followed: Map<Intent, Fanout>,
    /// The latest requests of each client, oldest first.
    outcomes: Map<NodeId, LastN<(CallId, CallOutcome), OUTCOMES>>,
    /// When a request last failed after causing more calls than any other that had ended.
    pub record_us: Option<u64>,
}

impl Requests {
    pub fn observe(&mut self, record: &Record<Node>, world: &World<Node>) {
        let now_us = record.time_us;
        match record.event {
            Event::Deliver { id, msg: Msg::Call { intent, attempt, .. } } => {
                if let Some(fanout) = self.followed.get_mut(&intent)
                    && let Some(calls) = fanout.calls.get_mut(id.to.index())
                {
                    *calls += 1;
                    fanout.active_us = now_us;
                    let onward = record.sent(world).find_map(|(_, msg)| match *msg {
                        Msg::Call { attempt, .. } => Some(attempt),
                        _ => None,
                    });
                    fanout.tree.on_call(attempt, onward);
                }
            }
            Event::Deliver { msg: Msg::Answer { attempt, outcome, .. }, .. } => {
                self.on_outcome(|it| it == attempt, outcome)
            }
            Event::Timer { node, timer: Timer::Timeout(call), .. } => {
                self.on_outcome(|it| (it.caller, it.call) == (node, call), Outcome::TimedOut);
            }
            Event::Command(Command::Crash(node) | Command::RemoveNode(node)) => self.abandon(node),
            _ => {}
        }
        for note in record.notes() {
            match *note {
                Note::Wants(intent) => self.start(intent, now_us),
                Note::Ended { intent, outcome, .. } => self.end(intent, outcome, now_us),
                _ => {}
            }
        }
    }

    fn on_outcome(&mut self, is_meant: impl Fn(Attempt) -> bool, outcome: Outcome) {
        for fanout in self.followed.values_mut() {
            fanout.tree.on_outcome(&is_meant, outcome);
        }
    }

    fn start(&mut self, intent: Intent, now_us: u64) {
        self.outcomes.entry(intent.client).or_default().push((intent.id, CallOutcome::Waiting));
        self.followed.retain(|_, fanout| fanout.outcome.is_none() || now_us < fanout.active_us + HOLD_US);
        if self.followed.len() < FOLLOWED_MAX {
            let (calls, tree) = ([0; SERVERS_MAX], CallTree::default());
            let fanout = Fanout { client: intent.client, calls, tree, outcome: None, active_us: now_us };
            self.followed.insert(intent, fanout);
        }
    }

    fn end(&mut self, intent: Intent, outcome: Outcome, now_us: u64) {
        if let Some(latest) = self.outcomes.get_mut(&intent.client)
            && let Some((_, icon)) = latest.iter_mut().find(|(id, _)| *id == intent.id)
        {
            *icon = match outcome {
                Outcome::Succeeded => CallOutcome::Ok,
                Outcome::TimedOut => CallOutcome::TimedOut,
                Outcome::Failed | Outcome::Rejected | Outcome::Cancelled => CallOutcome::Failed,
            };
        }
        let ended = self.followed.values().filter(|fanout| fanout.outcome.is_some());
        let most_calls = ended.map(|fanout| fanout.calls_at(SERVICE)).max().unwrap_or(0);
        let Some(fanout) = self.followed.get_mut(&intent) else { return };
        (fanout.outcome, fanout.active_us) = (Some(outcome), now_us);
        if outcome == Outcome::Failed && fanout.is_multiplied() && fanout.calls_at(SERVICE) > most_calls {
            self.record_us = Some(now_us);
        }
    }

    /// Fails the open requests of a client that has crashed.
    fn abandon(&mut self, client: NodeId) {
        self.followed.retain(|intent, _| intent.client != client);
        let Some(latest) = self.outcomes.get_mut(&client) else { return };
        for (_, icon) in latest.iter_mut().filter(|(_, icon)| *icon == CallOutcome::Waiting) {
            *icon = CallOutcome::Failed;
        }
    }

    /// Returns the recent request that has caused the most calls. Among equals, one that has ended wins.
    pub fn peak(&self) -> Option<&Fanout> {
        self.followed.values().max_by_key(|fanout| (fanout.calls.iter().sum::<u32>(), fanout.outcome.is_some()))
    }

    pub fn outcomes(&self, client: NodeId) -> Vec<CallOutcome> {
        self.outcomes.get(&client).map_or_else(Vec::new, |latest| latest.iter().map(|&(_, icon)| icon).collect())
    }
}
