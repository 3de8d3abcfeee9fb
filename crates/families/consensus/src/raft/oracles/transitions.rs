//! Counts the servers' state transitions (Figure 4). This is a statistic, not a check; it is kept with the oracles so
//! that it is exact at any point of a run.

use sim::{Command, Event, NodeId, Record, World};

use super::{Note, Raft};
use crate::raft::{Role, Server};

/// A server's role, or `Crashed` if it is down.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ServerState {
    /// Responds to candidates and leaders.
    Follower,
    /// Collects pre-votes.
    PreCandidate,
    /// Collects votes.
    Candidate,
    /// Replicates the log.
    Leader,
    /// Not running.
    Crashed,
}

impl ServerState {
    /// The number of states.
    const COUNT: usize = 5;

    /// Returns the state of a running server.
    #[must_use]
    pub const fn of(server: &Server) -> Self {
        match server.role {
            Role::Follower { .. } => Self::Follower,
            Role::PreCandidate { .. } => Self::PreCandidate,
            Role::Candidate { .. } => Self::Candidate,
            Role::Leader(_) => Self::Leader,
        }
    }
}

/// The servers' current states, and the transition counts.
#[derive(Clone, Debug, Default)]
pub(super) struct Transitions {
    /// The states by node index. Clients and removed machines have `None`.
    states: Vec<Option<ServerState>>,
    /// The counts, indexed by the old state and then the new one.
    counts: [[u32; ServerState::COUNT]; ServerState::COUNT],
}

impl Transitions {
    pub(super) fn count(&self, from: ServerState, to: ServerState) -> u64 {
        u64::from(self.counts[from as usize][to as usize])
    }

    /// Returns a server's state according to its notes.
    #[cfg(test)]
    pub(super) fn state_of(&self, node: NodeId) -> Option<ServerState> {
        self.states.get(node.index()).copied().flatten()
    }

    pub(super) fn observe(&mut self, record: &Record<Raft>, world: &World<Raft>) {
        let Some(node) = record.event.node() else { return };

        match &record.event {
            Event::Boot(_) | Event::Command(Command::AddNode(_)) => {
                if world.node(node).is_some_and(|raft| raft.server().is_some()) {
                    self.add_server(node);
                }
            }
            Event::Command(Command::Crash(_)) => self.transition(node, ServerState::Crashed),
            Event::Command(Command::Restart(_)) => {
                // Restarting a running server changes nothing.
                if self.states.get(node.index()) == Some(&Some(ServerState::Crashed)) {
                    self.transition(node, ServerState::Follower);
                }
            }
            Event::Command(Command::RemoveNode(_)) => {
                if let Some(slot) = self.states.get_mut(node.index()) {
                    *slot = None;
                }
            }
            Event::Command(_)
            | Event::Deliver { .. }
            | Event::Vanish { .. }
            | Event::Timer { .. }
            | Event::Synced(_) => {}
        }

        for note in record.notes() {
            match note {
                Note::BecamePreCandidate { .. } => self.transition(node, ServerState::PreCandidate),
                Note::BecameCandidate { .. } => self.transition(node, ServerState::Candidate),
                Note::BecameLeader { .. } => self.transition(node, ServerState::Leader),
                Note::SteppedDown { .. } => self.transition(node, ServerState::Follower),
                _ => {}
            }
        }
    }

    /// Starts to track a server, as a follower.
    fn add_server(&mut self, node: NodeId) {
        if self.states.len() <= node.index() {
            self.states.resize(node.index() + 1, None);
        }
        self.states[node.index()] = Some(ServerState::Follower);
    }

    /// Moves a server to a state, and counts the transition.
    fn transition(&mut self, node: NodeId, to: ServerState) {
        let Some(Some(state)) = self.states.get_mut(node.index()) else { return };

        // Only a repeated campaign counts as a transition to the same state.
        let is_unchanged = match to {
            ServerState::Crashed => *state == ServerState::Crashed,
            ServerState::Follower => *state == ServerState::Follower,
            ServerState::PreCandidate | ServerState::Candidate | ServerState::Leader => false,
        };
        if !is_unchanged {
            let count = &mut self.counts[*state as usize][to as usize];
            *count = count.saturating_add(1);
            *state = to;
        }
    }
}
