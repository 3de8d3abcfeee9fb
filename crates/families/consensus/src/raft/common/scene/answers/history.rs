//! The recent events that answers need: the user's requests, and the cause of the latest change of leader.

use lab::prelude::*;
use sim::RequestId;

use super::super::{is_active, reaches_quorum, server};
use super::quorum_ping_us;
use crate::raft::{Msg, Note, Op, Origin, Payload, Raft, Ret, StepDownReason, Term};

/// The number of requests that are followed. The guide sends two at once.
const REQUESTS_KEPT: usize = 2;

#[derive(Clone, Default)]
pub(in super::super) struct History {
    /// The user's latest requests, oldest first.
    pub(super) requests: Vec<Request>,
    /// The time of the latest command, in µs.
    pub(super) command_us: u64,
    /// The time at which the newest leader was elected, in µs.
    pub(super) elected_us: u64,
    leader_term: Term,
    /// The latest leader that has stepped down for a newer term since the latest command.
    pub(super) stepped_down: Option<NodeId>,
    /// The first time since the latest command that a follower deposed a working leader.
    pub(super) disruption: Option<Disruption>,
    /// The leader's [`quorum_ping_us`] just before the latest move, and as of the latest command or election.
    pub(super) earlier_ping_us: Option<u64>,
    ping_us: Option<u64>,
    /// The time that the user's latest successful write took, in µs.
    write_us: Option<u64>,
    /// The term and time of each server's latest campaign, unless the user or a leader asked for it.
    campaigns: sim::Map<NodeId, (Term, u64)>,
    /// The term of each server's latest campaign that a leader asked for.
    pub(super) handovers: sim::Map<NodeId, Term>,
    /// The latest time that a follower dropped conflicting entries.
    pub(super) truncation: Option<Truncation>,
}

/// The entries that a follower has dropped, by their first and last index.
#[derive(Clone, Copy)]
pub(super) struct Truncation {
    pub node: NodeId,
    pub from: u64,
    pub to: u64,
    pub time_us: u64,
}

/// An election that a follower has forced on a leader that had a majority.
#[derive(Clone, Copy)]
pub(super) struct Disruption {
    pub follower: NodeId,
    pub leader: NodeId,
    pub term: Term,
    /// Whether the follower had raised its term earlier, while the others could not hear it or ignored it.
    pub has_returned: bool,
}

/// An operation that the user has submitted.
#[derive(Clone)]
pub(super) struct Request {
    pub id: RequestId,
    pub op: Op,
    /// The node's incarnation and term when it got the request.
    pub incarnation: u32,
    pub term: Term,
    /// The id of its log entries. A client's request has none while it is queued.
    pub origin: Option<Origin>,
    pub state: RequestState,
    pub is_committed: bool,
    /// The time that the previous write took, in µs.
    pub earlier_write_us: Option<u64>,
}

#[derive(Clone)]
pub(super) enum RequestState {
    Waiting,
    /// The node was down or paused.
    Undelivered,
    /// The reply, and the time that it took in µs.
    Answered(Ret, u64),
}

impl History {
    /// Observes a step. `leader` is the newest leader before it.
    pub fn observe(&mut self, record: &Record<Raft>, leader: Option<NodeId>, world: &World<Raft>) {
        if let Event::Command(command) = &record.event {
            self.on_command(command, leader, world);
        }

        let Some(node) = record.event.node() else { return };
        for outcome in &record.outcomes {
            match outcome {
                Outcome::Noted(note) => self.on_note(node, note, record, leader, world),
                Outcome::Refused(id) => self.end_request(*id, RequestState::Undelivered),
                Outcome::Replied { id, ret } => {
                    self.end_request(*id, RequestState::Answered(ret.clone(), record.time_us - id.at_us));
                }
                _ => {}
            }
        }

        if let Some(Raft::Client(client)) = world.node(node)
            && let Some((Some(id), _)) = client.current
            && let Some(request) = self.requests.iter_mut().find(|request| request.id == id)
        {
            request.origin = Some(Origin::Session { client: node, session: client.session, number: client.number });
        }
    }

    fn on_command(&mut self, command: &Command<Op>, leader: Option<NodeId>, world: &World<Raft>) {
        if world.time_us() > self.command_us {
            self.command_us = world.time_us();
            self.earlier_ping_us = self.ping_us;
            self.disruption = None;
            self.stepped_down = None;
        }
        self.ping_us = leader.and_then(|leader| quorum_ping_us(world, leader));

        let Command::Request { node, op } = command else { return };
        let Some(id) = world.last_request(*node) else { return };
        // A manual retry takes the place of the request that it repeats, and a change may undo the previous change.
        let is_replaced = |earlier: &Request| match op {
            Op::Kv(_) => earlier.id.node == *node && earlier.op == *op,
            _ => !matches!(earlier.op, Op::Kv(_)),
        };
        self.requests.retain(|earlier| !is_replaced(earlier));
        if self.requests.len() == REQUESTS_KEPT {
            self.requests.remove(0);
        }
        self.requests.push(Request {
            id,
            op: op.clone(),
            incarnation: world.incarnation(*node),
            term: server(world, *node).map_or(0, |server| server.current_term),
            origin: (!world.config().is_client(*node)).then_some(Origin::Direct(id)),
            state: RequestState::Waiting,
            is_committed: false,
            earlier_write_us: self.write_us,
        });
    }

    fn end_request(&mut self, id: RequestId, state: RequestState) {
        let Some(request) = self.requests.iter_mut().find(|request| request.id == id) else { return };
        if let (Op::Kv(op), RequestState::Answered(Ret::Kv(_), time_us)) = (&request.op, &state)
            && !op.is_read()
        {
            self.write_us = Some(*time_us);
        }
        request.state = state;
    }

    fn on_note(
        &mut self,
        node: NodeId,
        note: &Note,
        record: &Record<Raft>,
        leader: Option<NodeId>,
        world: &World<Raft>,
    ) {
        match *note {
            Note::BecameCandidate { term } => match record.event {
                Event::Command(_) => {}
                Event::Deliver { msg: Msg::TimeoutNow { .. }, .. } => _ = self.handovers.insert(node, term),
                _ => _ = self.campaigns.insert(node, (term, record.time_us)),
            },
            Note::BecameLeader { term, .. } => {
                if let Some(leader) = leader {
                    self.on_deposed(leader, term, world);
                }
                self.elected_us = record.time_us;
                self.leader_term = term;
                self.ping_us = quorum_ping_us(world, node);
            }
            Note::SteppedDown { was_leader: true, term, reason: StepDownReason::NewerTerm } => {
                if leader == Some(node) {
                    self.on_deposed(node, term, world);
                }
                self.stepped_down = Some(node);
            }
            Note::Truncated { from, to, .. } => {
                self.truncation = Some(Truncation { node, from, to, time_us: record.time_us });
            }
            Note::Applied { ref entry } => {
                if let Payload::Command { origin, .. } = entry.payload {
                    for request in &mut self.requests {
                        request.is_committed |= request.origin == Some(origin);
                    }
                }
            }
            _ => {}
        }
    }

    /// Blames the server that first started `term`, unless the leader had lost its majority anyway.
    fn on_deposed(&mut self, leader: NodeId, term: Term, world: &World<Raft>) {
        if self.disruption.is_some() || !is_active(world, leader) || !reaches_quorum(world, leader) {
            return;
        }

        let campaigns = self.campaigns.iter().filter(|(_, (started, _))| *started == term);
        let Some((&follower, &(_, started_us))) = campaigns.min_by_key(|(_, (_, started_us))| *started_us) else {
            return;
        };
        let has_returned = started_us < self.command_us || term > self.leader_term + 1;
        self.disruption = Some(Disruption { follower, leader, term, has_returned });
    }
}
