//! A deterministic simulator for distributed protocols, with network, disk and clock faults and exact replay.
//!
//! A [`Protocol`] is a sans-IO state machine: it gets time, randomness and I/O only through [`Fx`]. A [`World`] runs a
//! cluster of such nodes one event at a time, a [`Driver`] adds scheduled [`Command`]s, and a [`Timeline`] adds seeking
//! and branching. To unit-test a single node, use [`testing::Bench`].
//!
//! Start with the example on [`Protocol`]. The derive macros expect this crate to be imported under the name `sim`.
//!
//! # Guarantees
//!
//! - The same seed, configuration and commands produce the same steps and [`World::digest`] on every platform, native
//!   or wasm.
//! - Every random draw is keyed by its purpose (see [`random`]), so removing a message or a command changes no other
//!   draw.
//! - Time is an integer number of simulated microseconds. No floating-point value affects a run.
//! - A crash loses a node's memory and keeps its synced writes (see [`disk`]).
//! - Every [`Record`] names the step that caused it.
//!
//! # Limitations
//!
//! Queues are unbounded, and disk reads never fail.
#![deny(missing_docs)]

pub mod actor;
mod bug;
mod cell;
pub mod clock;
pub mod command;
pub mod disk;
pub mod driver;
pub mod hash;
pub mod inspect;
pub mod manual;
pub mod map;
pub mod metrics;
#[doc(hidden)]
pub mod name_probe;
pub mod network;
pub mod operation;
pub mod order;
pub mod params;
pub mod protocol;
mod queue;
pub mod random;
pub mod recorder;
pub mod simulation;
pub mod testing;
pub mod timeline;
pub mod topology;
pub mod world;

pub use actor::Actor;
pub use command::{Command, MessageAct, Stamped};
pub use derive::{Flags, Inspect, Message, Metrics, Named, Operation, Param, Params, Shared, Variants};
pub use disk::{Disk, DiskMode, Storage, Write};
pub use driver::Driver;
pub use inspect::{Inspect, Message};
pub use manual::Manual;
pub use map::{Map, Set};
pub use metrics::Metrics;
pub use network::{Flight, InFlight, LinkChange, LinkProfile, LossReason, MessageId, NodeId};
pub use operation::{Arg, Args, Operation};
pub use params::{ParamKey, ParamSpec, Params};
pub use protocol::{Data, Flag, Flags, Fx, Named, Protocol, RequestId};
pub use recorder::Recorder;
pub use timeline::{BranchId, Timeline};
pub use topology::Topology;
pub use world::record::{Event, Observer, Outcome, Record};
pub use world::{ClusterConfig, Net, Presence, World};
