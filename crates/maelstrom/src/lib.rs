//! Tests nodes that speak Maelstrom's JSON protocol.
//!
//! The network, the clients, the services and the faults are simulated. The nodes under test live outside the simulator,
//! behind a [`Host`]: each message that reaches one is handed to the host, and each line that it prints enters the simulator as
//! a command. [`run`] drives a [`Test`], and [`analyze`] judges its history.
#![deny(missing_docs)]

mod client;
mod final_polls;
mod history;
mod keys;
mod nemesis;
mod node;
mod numbers;
mod protocol;
mod recorder;
mod runner;
mod settings;
#[cfg(test)]
mod tests;
mod verdict;

pub use histories::{Topology, Workload};
pub use history::{FunctionStats, History};
pub use recorder::Traffic;
pub use runner::{Abort, Host, LoggedMessage, Output, Phase, Recording, run};
pub use settings::Test;
pub use verdict::{Report, analyze};
