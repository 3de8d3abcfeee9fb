//! Conflict-free replicated data types: replicas are updated without asking each other, and are equal once they have heard
//! of the same updates.
//!
//! Marc Shapiro, Nuno Preguiça, Carlos Baquero, Marek Zawirski, "A comprehensive study of Convergent and Commutative
//! Replicated Data Types", INRIA RR-7506, 2011. There are two ways to get there:
//!
//! - *State-based* (CvRDT): replicas send their states, and whoever receives one [merges](Join) it. Messages may be lost,
//!   repeated and reordered. These are [`GCounter`], [`PnCounter`], [`LwwRegister`] and [`OrSet`].
//! - *Operation-based* (CmRDT): replicas send what was done. Each operation has to be applied once everywhere, and after those
//!   that its author had applied, which [`CausalBuffer`](crate::clocks::CausalBuffer) sees to. That is [`Rga`], a text.
//!
//! Left out: deltas, maps and graphs of such types, registers that keep concurrent values (see [`crate::clocks::sync`]).

mod counter;
mod register;
mod set;
mod text;

pub use counter::{GCounter, PnCounter};
pub use register::{LwwRegister, Stamp};
pub use set::OrSet;
pub use text::{Edit, Letter, LetterId, Rga};

/// A state that can be merged with any other replica's. The result is the least state that has both (a join), so merging is
/// commutative, associative and idempotent (RR-7506, §2.3).
pub trait Join {
    /// Takes in everything that the other replica has.
    fn merge(&mut self, other: &Self);
}
