//! The history behind the scene: each call as its client saw it, and as the network and the server handled it.

use algorithms::bounded::LastN;
use algorithms::traffic::Outcome;
use lab::prelude::*;
use sim::Map;

use crate::rpc::{CallId, Cell, Msg, Node, Note, Numbers, SERVER};

/// The number of calls to remember, for callouts and late executions.
const CALLS_PER_CLIENT: usize = 7;

/// The end of a call, at its client.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum End {
    Answered(u32),
    Refused,
    TimedOut,
    /// The client returned a number that did not come from the server.
    Swallowed(u32),
}

#[derive(Clone, Default)]
pub(super) struct Call {
    id: CallId,
    pub numbers: Numbers,
    sent_us: u64,
    pub request_lost: bool,
    /// The time at which its first reply was lost.
    pub reply_lost_us: Option<u64>,
    /// Whether the server has resent a saved reply.
    pub deduplicated: bool,
    /// The positions of its executions in the server's log.
    pub executions: Vec<u64>,
    /// The time of its latest execution.
    pub executed_us: u64,
    pub end: Option<End>,
    pub ended_us: u64,
}

impl Call {
    pub fn is_answered(&self) -> bool {
        matches!(self.end, Some(End::Answered(_)))
    }

    pub fn has_run(&self) -> bool {
        !self.executions.is_empty()
    }

    /// Returns whether the call is still waiting after one timeout.
    pub fn is_overdue(&self, world: &World<Node>) -> bool {
        self.end.is_none() && world.time_us() - self.sent_us >= world.config().timeout_us
    }

    /// Returns whether the server is executing the call now.
    pub fn is_running(&self, client: NodeId, world: &World<Node>) -> bool {
        let server = world.node(SERVER).and_then(Node::server);
        server.is_some_and(|server| server.running.values().any(|it| (it.client, it.id) == (client, self.id)))
    }
}

/// An entry in the server's log.
#[derive(Clone)]
pub(super) struct Execution {
    pub position: u64,
    pub client: NodeId,
    /// The arguments, unless the call is too old to be remembered.
    pub numbers: Option<Numbers>,
    pub is_duplicate: bool,
}

#[derive(Clone)]
pub(super) struct Calls {
    by_client: Map<NodeId, LastN<Call, CALLS_PER_CLIENT>>,
    pub log: LastN<Execution, { Shelf::CELLS_MAX }>,
    /// The calls that ended without a result from the server.
    pub failed: Samples,
    /// The failed calls that the server executed.
    pub failed_but_executed: Samples,
}

impl Calls {
    pub fn new() -> Self {
        Self { by_client: Map::new(), log: LastN::new(), failed: Samples::EMPTY, failed_but_executed: Samples::EMPTY }
    }

    /// Returns a client's latest call.
    pub fn latest(&self, client: NodeId) -> Option<&Call> {
        self.by_client.get(&client)?.back()
    }

    /// Returns the latest calls of all clients, each client's newest first.
    pub fn all(&self) -> impl Iterator<Item = (NodeId, &Call)> {
        self.by_client.iter().flat_map(|(&client, calls)| calls.iter().rev().map(move |call| (client, call)))
    }

    fn find(&mut self, client: NodeId, id: CallId) -> Option<&mut Call> {
        self.by_client.get_mut(&client)?.iter_mut().find(|call| call.id == id)
    }

    pub fn observe(&mut self, record: &Record<Node>, world: &World<Node>, window: Window) {
        match record.event.node() {
            Some(SERVER) => self.observe_server(record, world, window),
            Some(client) => self.observe_client(client, record, world, window),
            None => {}
        }
        for outcome in &record.outcomes {
            let sim::Outcome::Lost { id: message, msg, .. } = outcome else { continue };
            if let Msg::Call { id, .. } = *msg
                && let Some(call) = self.find(message.from, id)
            {
                call.request_lost = true;
            } else if let Msg::Result { id, .. } = *msg
                && let Some(call) = self.find(message.to, id)
            {
                call.reply_lost_us.get_or_insert(record.time_us);
            }
        }
    }

    fn observe_server(&mut self, record: &Record<Node>, world: &World<Node>, window: Window) {
        let server = world.node(SERVER).and_then(Node::server);
        let executed = server.map_or_else(|| executed_on_disk(world), |server| server.ledger.executed);
        for note in record.notes() {
            if let Note::Executed { client, id } = *note {
                self.on_executed(client, id, executed - 1, window);
            } else if let Note::Repeated { client, id } = *note
                && let Some(call) = self.find(client, id)
            {
                call.deduplicated = true;
            }
        }
        // A crash undoes the executions that had not reached the disk.
        if self.log.back().is_some_and(|newest| newest.position >= executed) {
            self.log.retain(|execution| execution.position < executed);
            for call in self.by_client.values_mut().flat_map(LastN::iter_mut) {
                call.executions.retain(|&position| position < executed);
            }
        }
    }

    fn on_executed(&mut self, client: NodeId, id: CallId, position: u64, window: Window) {
        let mut execution = Execution { position, client, numbers: None, is_duplicate: false };
        if let Some(call) = self.find(client, id) {
            (execution.numbers, execution.is_duplicate) = (Some(call.numbers), call.has_run());
            call.executions.push(position);
            call.executed_us = window.now_us();
            if !execution.is_duplicate && call.end.is_some() && !call.is_answered() {
                let ended_us = call.ended_us;
                // The two headlines cover the same calls.
                if window.contains(ended_us) {
                    self.failed_but_executed.add(window, 1);
                }
            }
        }
        self.log.push(execution);
    }

    fn observe_client(&mut self, client: NodeId, record: &Record<Node>, world: &World<Node>, window: Window) {
        for note in record.notes() {
            let Note::Ended { id, outcome, sum, .. } = *note else { continue };
            let Some(call) = self.find(client, id) else { continue };
            call.ended_us = record.time_us;
            call.end = Some(match (sum, &record.event) {
                (Some(sum), Event::Deliver { msg: Msg::Result { .. }, .. }) => End::Answered(sum),
                (Some(sum), _) => End::Swallowed(sum),
                (None, _) if outcome == Outcome::Rejected => End::Refused,
                (None, _) => End::TimedOut,
            });
            if !call.is_answered() {
                if call.has_run() {
                    self.failed_but_executed.add(window, 1);
                }
                self.failed.add(window, 1);
            }
        }
        let waiting = world.node(client).and_then(Node::client).and_then(|client| client.call);
        let calls = self.by_client.entry(client).or_default();
        // A client that crashes forgets the call that it was waiting for.
        calls.retain(|call| call.end.is_some() || waiting.is_some_and(|waiting| waiting.id == call.id));
        if let Some(waiting) = waiting
            && calls.back().is_none_or(|call| call.id != waiting.id)
        {
            calls.push(Call { id: waiting.id, numbers: waiting.numbers, sent_us: record.time_us, ..Call::default() });
        }
    }
}

/// Returns the number of executions that would survive a crash.
pub(super) fn executed_on_disk(world: &World<Node>) -> u64 {
    sim::cell!(world.disk(SERVER), Cell::Ledger).map_or(0, |ledger| ledger.executed)
}
