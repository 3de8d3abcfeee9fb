//! Bounded model checking: a breadth-first search of every state that a small cluster can reach within [`Bounds`].
//!
//! The search drives the real simulator and oracles with ordinary commands, so a counterexample is a replayable run.
//! [`Space::successors`] defines the moves, and [`State::fingerprint`] defines which states are equivalent. Only safety
//! is checked exhaustively.

mod identity;
mod moves;

use std::collections::{BTreeSet, VecDeque};

use sim::{Map, NodeId, Protocol, Stamped, World};

use crate::verdict::Oracle;

pub use identity::Identity;
pub use moves::{Space, State};

/// An oracle that supports exhaustive search.
pub trait Searchable<P: Protocol>: Oracle<P> {
    /// The scopes, in the order in which they are searched. Several small ones are far cheaper than one that covers
    /// them all.
    const SCOPES: &'static [Scope<P>];

    /// Adds to `identity` all oracle state that a later safety verdict can depend on. Leaving some out can hide a
    /// violation.
    fn identify(&self, identity: &mut Identity);

    /// Evaluates named conditions that show that a scope is not vacuous. They may read only data that is part of the
    /// state's identity.
    fn landmarks(&self, world: &World<P>) -> Vec<(&'static str, bool)>;

    /// Returns the requests that are enabled in this state, in addition to the scope's.
    ///
    /// The search branches on each request, for example to choose the next thread to run. The requests must eventually
    /// run out, or the search ends only at its limits.
    fn enabled_requests(_world: &World<P>) -> Requests<P> {
        Vec::new()
    }

    /// Returns the number of interchangeable nodes, starting at node 0, for symmetry reduction.
    ///
    /// These nodes must not draw random numbers, receive requests, or be named in a message or on a disk. Use
    /// [`Identity::add_to`] for any other state that names such a node.
    fn symmetric(_config: &P::Config) -> u32 {
        0
    }

    /// Returns whether a node depends on its incarnation, either by reading it or by drawing random numbers, which are
    /// keyed by it.
    fn uses_incarnation(_config: &P::Config, _id: NodeId) -> bool {
        true
    }

    /// Adds a node's in-memory state to the identity.
    fn identify_node(id: NodeId, node: &P, identity: &mut Identity) {
        identity.add_to(id, node);
    }

    /// Returns whether the receiver will ignore this message, now and at any later time, even after a restart.
    fn is_obsolete(_config: &P::Config, _from: NodeId, _msg: &P::Msg, _receiver: &P) -> bool {
        false
    }
}

/// Client operations, each with the node that receives it.
pub type Requests<P> = Vec<(NodeId, <P as Protocol>::Op)>;

/// A small configuration to search, with its workload and fault bounds.
pub struct Scope<P: Protocol> {
    /// A kebab-case name.
    pub name: &'static str,
    /// The protocol's parameters, as `key=value` separated by spaces.
    pub set: &'static str,
    /// Returns the requests, which are submitted in order at time 0 and interleaved with any other moves.
    pub requests: fn(&P::Config) -> Requests<P>,
    /// Returns the allowed faults and the time horizon.
    pub bounds: fn(&P::Config) -> Bounds,
}

/// The limits on time and faults that make a scope finite.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Bounds {
    /// The time horizon, in µs. Timers that are due later never fire.
    pub horizon_us: u64,
    /// The allowed node fault.
    pub fault: Fault,
    /// The network model.
    pub network: Network,
}

/// A node fault that the search may inject.
///
/// A run has at most one fault, at any node and between any two moves. A crash may also occur before any write is
/// synced.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fault {
    /// All nodes keep running.
    None,
    /// The node crashes and restarts immediately.
    Reboot,
    /// The node crashes, and restarts at any later point, or never.
    Outage,
    /// The process is paused, and resumes at any later point, or never. Messages to it stay in flight meanwhile.
    Pause,
}

/// The network model of a search. In both models, messages in flight can arrive in any order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Network {
    /// Time jumps from timer to timer. A lost message is one that is never delivered.
    Lossy {
        /// The number of messages per run that may stay in flight while time passes. After the last timer, any number
        /// may be lost.
        late: u32,
    },
    /// Every message arrives within a bound, for protocols that assume a synchronous network.
    Timely {
        /// The exclusive upper bound on a message's latency, in µs.
        latency_us: u64,
        /// The tick length, in µs. Time stops at each tick and at each timer.
        tick_us: u64,
        /// Whether one node may be permanently cut off from the rest.
        partition: bool,
    },
}

/// Resource limits that stop a search before it has covered its scope.
#[derive(Clone, Copy, Debug)]
pub struct Limits {
    /// The maximum number of moves from the initial state.
    pub depth: Option<u64>,
    /// The maximum number of states. Each takes several KB until it is expanded.
    pub states: u64,
}

impl Default for Limits {
    fn default() -> Self {
        Self { depth: None, states: 300_000 }
    }
}

/// The reason that a search stopped early.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cut {
    /// The search reached [`Limits::depth`].
    Depth,
    /// The search reached [`Limits::states`].
    States,
    /// The search found a violation.
    Violation,
}

/// Statistics on the part of a scope that was searched.
#[derive(Clone, Debug, Default)]
pub struct Coverage {
    /// The fingerprints of the states visited.
    pub states: BTreeSet<u64>,
    /// The number of moves tried, including those that led to a known state.
    pub transitions: u64,
    /// The greatest depth of a visited state, in moves.
    pub depth: u64,
    /// The reason for stopping early, or `None` if the search was complete.
    pub cut: Option<Cut>,
    /// The number of states in which each landmark holds.
    pub reached: Map<&'static str, u64>,
}

impl<P: Protocol, O: Searchable<P>> Space<P, O> {
    /// Visits each state once. Stops at a violation, and returns the commands of a path to it with the fewest moves.
    #[must_use]
    pub fn search(&self, limits: Limits) -> (Coverage, Option<Vec<Stamped<P::Op>>>) {
        let mut coverage = Coverage::default();
        let mut queue = VecDeque::new();
        let mut depth = 0;
        let mut successors = vec![self.start()];

        loop {
            for state in successors {
                let fingerprint = state.fingerprint();
                if !state.violated() && coverage.states.contains(&fingerprint) {
                    continue;
                }
                if limits.depth.is_some_and(|limit| depth > limit) {
                    return (Coverage { cut: Some(Cut::Depth), ..coverage }, None);
                }
                if coverage.states.len() as u64 >= limits.states {
                    return (Coverage { cut: Some(Cut::States), ..coverage }, None);
                }

                coverage.states.insert(fingerprint);
                coverage.depth = depth;
                if state.violated() {
                    return (Coverage { cut: Some(Cut::Violation), ..coverage }, Some(state.commands()));
                }

                for (name, holds) in state.landmarks() {
                    *coverage.reached.entry(name).or_default() += u64::from(holds);
                }
                queue.push_back((depth, state));
            }

            let Some((parent_depth, state)) = queue.pop_front() else { return (coverage, None) };
            depth = parent_depth + 1;
            successors = self.successors(&state);
            coverage.transitions += successors.len() as u64;
        }
    }
}
