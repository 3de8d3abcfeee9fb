//! The kit with which a lab is written, and the runtime that plays it.
//!
//! To write a lab, start with the [`prelude`], which has a worked example. Each folder uses only those above it:
//!
//! | Folder | Job |
//! | --- | --- |
//! | [`input`] | Reads and validates a run's settings, names, sites and given state |
//! | [`commands`] | Builds, validates and serializes faults and requests |
//! | [`clients`] | Measures the service that clients get |
//! | [`info`] | A lab's static data: variants, hints and scenario words |
//! | [`narration`] | Describes a step |
//! | [`facts`] | Describes a state, with findings |
//! | [`definition`] | The traits that a lab implements |
//! | [`runtime`] | Plays any lab behind one interface, for sessions and searches |

pub mod clients;
pub mod commands;
pub mod definition;
pub mod facts;
pub mod info;
pub mod input;
pub mod narration;
pub mod prelude;
pub mod runtime;

pub use algorithms::{clocks as clock_types, hashing};
pub use commands::builders as cmd;
pub use commands::ops::{OpInfo, OpTarget};
pub use info::{Card, ExportInfo, LabInfo, Roles, VariantInfo, VariantKind};
pub use input::error::InputError;
pub use runtime::entry::Entry;
pub use runtime::goal::Goal;
pub use runtime::state::State;
pub use runtime::violation::Violation;
pub use sim::{Map, Set};
