//! Checkers for the histories of Jepsen's and Maelstrom's workloads.
//!
//! Each checker takes a complete history of [`Op`]s in invocation order, and adds what it finds to an [`Analysis`]. None
//! of them searches: time and memory are close to linear in the size of the history. Linearizability is in `check`.
#![deny(missing_docs)]

mod analysis;
pub mod bank;
pub mod counter;
mod history;
pub mod kafka;
pub mod replies;
pub mod set;
#[cfg(test)]
mod testing;
pub mod txn;

pub use analysis::{Analysis, Anomaly};
pub use history::{Event, Locator, Malformed, Op, Outcome, quote};
