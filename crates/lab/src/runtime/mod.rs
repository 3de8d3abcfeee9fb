//! Plays a lab. [`entry`] and [`erased`] hide its types behind one interface, so that sessions and searches are compiled once for all labs.
//!
//! [`checks`], [`bands`] and `adherence` observe the steps. [`state`], [`summary`], [`violation`], [`goal`] and [`trace`] are
//! what a session shows of them. [`probe`] is a lean run of a user's system.

pub(crate) mod adherence;
pub mod bands;
mod causes;
pub mod checks;
pub mod entry;
pub mod erased;
pub mod goal;
pub mod probe;
pub mod state;
pub mod summary;
pub mod trace;
pub mod typed;
pub mod violation;
