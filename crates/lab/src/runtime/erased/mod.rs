//! The type-erased interface between a session and its lab.
//!
//! [`Core`] is kept small because it is compiled once per lab, which adds to the page's size. Everything else lives in
//! `session::Session`. `typed_core` implements it for a lab's types, `observers` follows each step, and `operations` and
//! `records` erase the types. `sweeps`, `scopes`, `fork` and `site_probe` play runs that are not shown.

mod fork;
mod losses;
mod node_facts;
mod observers;
mod operations;
mod records;
mod request_log;
mod scene_cache;
#[cfg(not(target_family = "wasm"))]
pub mod scopes;
mod site_probe;
#[cfg(not(target_family = "wasm"))]
pub mod sweeps;
mod tracker;
mod typed_core;

use std::any::Any;
use std::ops::{Range, RangeInclusive};

use check::Verdict;
use check::transcript::Transcript;
use serde_json::Value;
use sim::disk::DiskManners;
use sim::timeline::Facts as EngineStats;
use sim::world::RunningTimer;
use sim::{BranchId, Command, Flight, MessageId, Net, NodeId, ParamKey, Presence, Stamped};
use view::MessageShape;
use view::layout::Position;
use view::pane::{Pane, PaneQuery};
use view::scene::{Identity, MessageLabel};
use view::stage::Stage;

pub use fork::Fork;
pub use observers::Vocabulary;
pub use site_probe::open_probe;
pub(crate) use typed_core::{open, workload};

use crate::clients::ServiceReport;
use crate::definition::{RunConfig, Selected, SelectionAction};
use crate::facts::{Effect, Explanation, Facts};
use crate::info::LabInfo;
use crate::info::hints::Progress;
use crate::input::error::InputError;
use crate::input::names::Names;
use crate::narration::record::PlainRecord;
use crate::runtime::bands::Spans;
use crate::runtime::summary::Damage;
use losses::Lost;

/// A newly opened run at time 0, with its initial metadata.
pub struct Opened {
    pub core: Box<dyn Core>,
    /// The names of the initial machines.
    pub names: Names,
    /// Their default positions.
    pub layout: Vec<Position>,
    /// The time at which the lab opens, in µs.
    pub opening_us: u64,
}

/// The current position in a run's branches.
#[derive(Clone, Copy, Debug)]
pub struct TimelinePosition {
    pub branch: BranchId,
    /// The furthest simulated time on this branch, in µs.
    pub explored_us: u64,
    /// The last step that has been simulated.
    pub explored_step: u64,
    /// How many of its commands have been applied up to now.
    pub applied: usize,
    /// Whether later steps have been simulated, so that a command would start a new branch.
    pub would_fork: bool,
}

/// A message in flight, with its appearance.
#[derive(Clone, Debug)]
pub struct InFlightMessage {
    pub flight: Flight,
    pub kind: &'static str,
    pub shape: MessageShape,
    pub hue: Option<u32>,
    pub label: Option<MessageLabel>,
}

/// A message with its label, even if that is routine.
#[derive(Clone, Debug)]
pub struct SentMessage {
    pub id: MessageId,
    pub kind: &'static str,
    pub shape: MessageShape,
    pub label: Option<MessageLabel>,
}

/// The state of a node and its machine, for the inspector.
#[derive(Clone, Debug)]
pub struct NodeSnapshot {
    /// The protocol's state as JSON; null while the machine is down.
    pub detail: Value,
    /// The kind of node; empty while the machine is down.
    pub actor: &'static str,
    /// The active timers and their remaining times, in µs.
    pub timers: Vec<(&'static str, u64)>,
    pub presence: Presence,
    pub up: bool,
    pub paused: bool,
    /// The clock's offset in µs, and its drift in parts per million.
    pub clock: (i64, i32),
    pub disk: DiskManners,
    /// The number of records on the disk.
    pub records: usize,
    /// The names of the disk's cells.
    pub cells: Vec<&'static str>,
    pub torn: bool,
    pub unsynced: usize,
    pub incarnation: u32,
}

/// A type-erased running simulation.
pub trait Core {
    /// Returns the protocol-independent state.
    fn net(&self) -> &Net;
    fn digest(&self) -> u64;
    fn state_hash(&self) -> u64;
    fn position(&self) -> TimelinePosition;
    /// Returns all branches, each with its parent and fork time in µs.
    fn branches(&self) -> Vec<(BranchId, Option<BranchId>, u64)>;
    /// Returns a branch's applied and scheduled commands, and its furthest simulated time in µs.
    fn course(&self, branch: BranchId, names: &Names) -> (Vec<Stamped<Value>>, u64);
    /// Returns a number that changes whenever a branch's commands do, or another branch becomes the current one.
    fn commands_revision(&self) -> u64;
    /// Returns the number of the current branch's applied and scheduled commands.
    fn command_count(&self) -> usize;
    /// Returns the times of the current branch's applied and scheduled commands, in µs.
    fn command_times_us(&self) -> Vec<u64>;

    /// Executes the next step if it is due at or before `time_us`. Returns false otherwise.
    fn step_until(&mut self, time_us: u64) -> bool;
    /// Advances the clock to `time_us` if nothing is due by then.
    fn settle(&mut self, time_us: u64);
    fn next_us(&mut self) -> Option<u64>;
    /// See [`sim::Timeline::next_pick`].
    fn next_pick(&mut self, horizon_us: u64) -> Option<&mut MessageId>;
    fn seek_step(&mut self, step: u64);
    fn seek(&mut self, time_us: u64);
    /// See [`sim::Timeline::bookmark`].
    fn bookmark(&mut self);
    /// Applies a command now. Fails if it requests an operation that the lab does not have.
    fn apply(&mut self, command: Command<Value>, names: &Names, info: &LabInfo) -> Result<(), InputError>;
    /// Whether setting a parameter to `value` would change it.
    fn would_set(&self, key: ParamKey, value: (u64, u64)) -> bool;
    fn would_apply_manual(&self, command: sim::Manual) -> bool;
    /// Returns the value that the latest command up to now has given a parameter.
    fn latest_setting(&self, key: ParamKey) -> Option<(u64, u64)>;
    /// Returns a disk's failure mode and, if a command has set it, its sync time in µs.
    fn disk_mode(&self, node: NodeId) -> DiskManners;
    fn pause_for(&mut self, node: NodeId, length_us: u64);
    fn fork(&mut self);
    fn undo(&mut self) -> bool;
    /// Starts a branch with new commands, which must match the current ones before `fork_us`, and moves to a point
    /// before that time.
    fn revise(
        &mut self,
        commands: &[Stamped<Value>],
        fork_us: u64,
        names: &Names,
        info: &LabInfo,
    ) -> Result<(), InputError>;
    fn switch(&mut self, branch: BranchId);

    fn verdicts(&self) -> Vec<Verdict>;
    fn violated(&self) -> bool;
    fn suspension(&self, property: &check::Property) -> Option<&'static str>;
    fn citations(&self, property: &check::Property) -> Option<check::Citations>;
    /// Returns the state of the service, if the lab has a workload.
    fn service(&self) -> Option<ServiceReport>;
    fn damage(&self, names: &Names) -> Damage;
    fn metrics(&self) -> Vec<u64>;
    /// See [`sim::Observer::extra_work`].
    fn extra_work(&self) -> u64;
    /// Returns the leadership history.
    fn spans(&self) -> &Spans;
    /// Returns the progress through the lab's hints.
    fn progress(&self) -> &Progress;
    /// Returns a step's record, or `None` if this branch has not reached it.
    fn look(&self, step: u64, names: &Names, info: &LabInfo) -> Option<PlainRecord>;
    /// Returns those of `steps` in which the variant's bug acts, each as it would have been with the bug flags off.
    /// See [`sim::Timeline::counterfactuals`].
    fn steps_without_bug(&self, steps: RangeInclusive<u64>, run: RunConfig<'_>, names: &Names) -> Vec<PlainRecord>;
    /// Returns the messages that the latest step has sent, including those that were lost at once.
    fn sent_messages(&self, names: &Names) -> Vec<SentMessage>;
    /// Returns the messages in flight, ordered by id. They get labels only if `names` is given.
    fn in_flight(&self, names: Option<&Names>) -> Vec<InFlightMessage>;
    /// Returns the timers of a node that wait to be fired by hand, in the order of their deadlines.
    fn waiting_timers(&self, node: NodeId) -> Vec<RunningTimer<&'static str>>;
    /// Returns the recently lost messages.
    fn losses(&self, names: &Names) -> Vec<Lost>;
    /// Adds the scene to the stage, and removes the links that the lab does not use.
    fn complete_stage(&self, names: &Names, stage: &mut Stage);
    /// Returns a node's display name and kind.
    fn identity(&self, node: NodeId, names: &Names) -> Identity;
    /// Returns the effect of a gesture on the board.
    fn act(&self, id: u32, value: u64, names: &Names) -> crate::commands::builders::Reaction;
    /// Returns the lab's buttons for the selection.
    fn actions(&self, selected: Selected, names: &Names) -> Vec<SelectionAction>;
    /// Builds one of the lab's panes.
    fn pane(&self, id: &str, query: &PaneQuery, names: &Names) -> Pane;
    /// Returns the client history.
    fn transcript(&self, names: &Names) -> Option<Transcript>;
    /// Returns a node's state as JSON, or null while it is down.
    fn detail(&self, node: NodeId, names: &Names) -> Value;
    /// Returns a node's snapshot, now or right after `step` on this branch. Returns `None` if the step has not been
    /// simulated or the node does not exist.
    fn snapshot(&self, step: Option<u64>, node: NodeId, names: &Names) -> Option<NodeSnapshot>;
    /// Returns the present lengths of the links.
    fn distances(&self) -> &crate::commands::distance::Distances;
    /// Returns the role of each of this branch's commands.
    fn command_roles(&self) -> Vec<crate::commands::distance::CommandRole>;
    fn engine_stats(&self) -> EngineStats;
    /// Returns the facts of the present moment.
    fn facts(&self, names: Vocabulary<'_>) -> Facts;
    /// Copies the run from a point before the command with index `first`. The copy gets only the first `count` commands.
    fn copy_before(&self, first: usize, count: usize) -> Box<dyn Fork>;
    /// Returns the commands of a move, without those that only keep distances.
    fn move_commands(&self, commands: Range<usize>, names: &Names) -> Vec<Stamped<Value>>;
    /// Returns the lab's own words for the move that consists of these commands.
    fn name_move(&self, commands: Range<usize>, names: &Names) -> Option<String>;
    /// Returns the lab's reason for an effect of that move.
    fn explain_move(&self, commands: Range<usize>, effect: Effect, names: &Names) -> Option<Explanation>;
    /// Says what a node waits for, and why.
    fn explain_node(&self, node: NodeId, peers: Vec<NodeId>, names: Vocabulary<'_>) -> Explanation;
    fn answer(&self, question: &dyn Any, names: &Names) -> Option<Box<dyn Any>>;
}

impl dyn Core + '_ {
    /// Whether a command would change anything now.
    pub fn would_change(&self, command: &Command<Value>) -> bool {
        self.net().would_change(
            command,
            |node| self.disk_mode(node),
            |key, value| self.would_set(key, value),
            |manual| self.would_apply_manual(manual),
        )
    }
}
