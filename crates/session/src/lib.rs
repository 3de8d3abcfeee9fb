//! Runs and sessions. A [`Run`] is data, stored as JSON or a link. A [`Session`] plays a run: it advances, seeks, branches and
//! explains.
//!
//! Apart from the table in [`migration`], this crate names no lab. Callers pass in the [`Catalog`].

mod alias;
pub mod answer;
mod bug;
pub mod catalog;
pub mod causes;
pub mod comparison;
pub mod contrast;
pub mod custom_names;
pub mod diagram_sheet;
pub mod explanation;
mod given;
mod identifiers;
mod inspector;
pub mod link;
pub mod migration;
pub mod moment;
mod operation;
pub mod period;
pub mod picture;
mod positions;
pub mod readers;
pub mod retime;
pub mod run;
pub mod sequence;
mod session;
pub mod sites;
pub mod sorting;
pub mod space_time;
pub mod story_log;
mod system;
pub mod toml_text;

pub use bug::BugStep;
pub use catalog::{
    Catalog, Code, Family, LabListing, LabTexts, Lazy, LoadError, Loading, ModelLimits, TourEntry, TourText,
};
pub use contrast::Contrast;
pub use diagram_sheet::{SequenceCode, SpaceTimeCode};
pub use readers::Audience;
pub use run::{ENGINE_VERSION, End, FORMAT_VERSION, Run};
#[cfg(not(target_family = "wasm"))]
pub use session::diff;
pub use session::{
    BoardEffect, Divergence, Edit, EngineStats, Handled, LabAction, ListedCommand, Session, Undone, WAITING_MAX,
    WaitingMessage, compare, measured_peers,
};
