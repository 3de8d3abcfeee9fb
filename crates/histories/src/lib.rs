//! Jepsen's and Maelstrom's workloads: the requests of clients, the schemas of replies, and the checks of histories.
//!
//! A history is a list of [`Op`]s in invocation order. [`Workload::model`] names its specification: either a linearizable
//! [`Object`], which takes a search, or a [`Checker`], whose time and memory are close to linear.
//!
//! Nothing here knows where a history comes from. `maelstrom` records one from processes, the lab `own-node` from scripts, and
//! `formats` reads one from a file.
#![deny(missing_docs)]

mod analysis;
pub mod availability;
pub mod errors;
mod generator;
mod keys;
pub mod linearizability;
mod model;
mod op;
mod parts;
pub mod performance;
mod replies;
mod service;
#[cfg(test)]
mod testing;
mod topology;
mod workload;
mod workloads;

pub use analysis::{Analysis, Anomaly, Stable};
pub use generator::{Draw, Generator, Mix, Request};
pub use linearizability::Object;
pub use model::{Model, check_workload};
pub use op::{Event, InitError, Locator, Malformed, OPERATIONS_MAX, Op, Outcome, items, quote};
pub use parts::Parts;
pub use replies::{Completion, extra_field, interpret};
pub use service::{SERVICES, Service};
pub use topology::Topology;
pub use workload::Workload;
pub use workloads::txn::{Isolation, is_transaction};
pub use workloads::{Checker, Options};
