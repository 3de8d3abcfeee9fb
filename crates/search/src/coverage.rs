//! The coverage signal for guided search.
//!
//! A situation is a note, the role of the node that emitted it, and how the leader compared with
//! the other servers when it was elected. Node names and absolute numbers are left out, or every
//! run would look new.

use serde_json::Value;
use sim::NodeId;
use sim::hash::StableHasher;

use crate::space::Space;
use lab::input::names::Names;
use lab::runtime::erased::Core;

/// The size of the hash table of situations.
pub(crate) const SLOTS: usize = 1 << 16;

/// An event that a move can use as its trigger.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) struct Event {
    note: &'static str,
    role: Role,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Role {
    NewestLeader,
    OlderLeader,
    Other,
}

impl Event {
    /// A node becomes leader, whatever name its lab has for that role.
    pub const ELECTED: Self = Self { note: "", role: Role::NewestLeader };

    pub fn is_at_leader(self) -> bool {
        self.role == Role::NewestLeader
    }
}

/// One occurrence of a situation in a run.
#[derive(Clone, Copy)]
pub(crate) struct Visit {
    pub slot: usize,
    pub event: Event,
    /// The number of moves applied before it.
    pub moves: usize,
    pub step: u64,
}

/// The situations that one run has visited.
#[derive(Default)]
pub(crate) struct Coverage {
    pub visits: Vec<Visit>,
    /// Each elected node and its term, in order.
    leaders: Vec<(NodeId, u64)>,
    /// A hash of the newest leader's [`compare_logs`] result.
    leader_hash: u64,
    /// The most recent trigger that fired.
    pub trigger: Option<Event>,
}

impl Coverage {
    /// Records the step that just ran and returns its event, if it had one.
    pub fn observe(&mut self, core: &Core, names: &Names, space: &Space, moves: usize) -> Option<(NodeId, Event)> {
        let (net, spans, servers) = (core.net(), core.spans(), space.model.servers);
        let (step, node, note) = spans.noted.filter(|(step, ..)| *step == net.step_count())?;
        let event = match spans.roles().find(|&(other, leads, _)| leads && other == node).map(|(n, _, t)| (n, t)) {
            None => Event { note, role: Role::Other },
            Some(leader) if self.leaders.last() == Some(&leader) => Event { note, role: Role::NewestLeader },
            Some(leader) if self.leaders.contains(&leader) => Event { note, role: Role::OlderLeader },
            Some(leader) => {
                let returns = self.leaders.iter().rev().nth(1).is_some_and(|&(earlier, _)| earlier == node);
                // Comparing states is slow, so do it only where it matters most: for a former
                // leader that returns with its old state.
                self.leader_hash =
                    StableHasher::of(&(servers, returns.then(|| compare_logs(core, names, node, space))));
                self.leaders.push(leader);
                Event::ELECTED
            }
        };
        // A move can only wait for the first event of its kind since the previous move.
        if !self.visits.iter().rev().take_while(|visit| visit.moves == moves).any(|visit| visit.event == event) {
            let reaches = |&other: &NodeId| other == node || (net.is_up(other) && net.link_up(node, other));
            let reached = (0..servers).map(NodeId).filter(reaches).count() as u32;
            let hash = match event.role {
                Role::NewestLeader => StableHasher::of(&(event, self.leader_hash)),
                _ if self.leaders.is_empty() => StableHasher::of(&(event, reached * 2 / servers, self.trigger)),
                _ => StableHasher::of(&(event, spans.count_in_charge().min(2) as u32)),
            };
            self.visits.push(Visit { slot: (hash % SLOTS as u64) as usize, event, moves, step });
        }
        Some((node, event))
    }
}

/// Compares the lists in a node's state, such as its log, with those of the other servers. Returns
/// its largest lead on a logarithmic scale, and whether another server has an entry that it lacks.
fn compare_logs(core: &Core, names: &Names, node: NodeId, space: &Space) -> (Option<u32>, bool) {
    let states: Vec<Value> = (0..space.model.servers).map(|server| core.detail(NodeId(server), names)).collect();
    let (mut ahead, mut diverged) = (0, false);
    for (key, own) in states.get(node.index()).and_then(Value::as_object).into_iter().flatten() {
        let Some(own) = own.as_array() else { continue };
        for other in states.iter().filter_map(|state| state[key].as_array()) {
            ahead = ahead.max(own.len().saturating_sub(other.len()));
            diverged |= other.last().is_some_and(|last| !own.iter().rev().any(|item| item == last));
        }
    }
    (ahead.checked_ilog(4), diverged)
}
