//! Runs of any lab. This code is compiled once, and reaches a lab's own code through [`typed`](super::typed).
//!
//! A session or a search plays a [`Core`], which is a timeline of a `ShownRun`. `sweeps`, `scopes`, `fork` and `site_probe` play
//! runs that are not shown.

mod checked_run;
mod core;
mod fork;
mod losses;
mod node_facts;
pub(crate) mod operations;
mod queries;
mod records;
mod request_log;
mod scene_cache;
#[cfg(not(target_family = "wasm"))]
pub mod scopes;
mod shown_run;
mod site_probe;
mod stage;
#[cfg(not(target_family = "wasm"))]
pub mod sweeps;
mod tracker;

use serde_json::Value;
use sim::disk::DiskManners;
use sim::{BranchId, Flight, MessageId, Presence};
use view::MessageShape;
use view::layout::Position;
use view::scene::MessageLabel;

pub use self::core::Core;
pub(crate) use self::core::open;
pub use fork::Fork;
pub use shown_run::Vocabulary;
pub use site_probe::open_probe;

use crate::input::names::Names;

/// A newly opened run at time 0, with its initial metadata.
pub struct Opened {
    pub core: Core,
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
