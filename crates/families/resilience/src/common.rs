//! The presentation that this family's labs share.

mod ops;
mod outcomes;
mod panes;
mod stage;
#[cfg(test)]
pub mod testing;
mod words;

pub use ops::{FAILS, SLOW, WORKS};
pub use outcomes::RecentOutcomes;
pub use panes::{CALLS, CallRow, calls_table};
pub use stage::mode_label;
pub use words::{narrate_event, narrate_mode};
