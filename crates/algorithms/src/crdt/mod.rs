//! Conflict-free replicated data types (CRDTs): replicas are updated without coordination, and converge once they have
//! received the same updates.
//!
//! Marc Shapiro, Nuno Preguiça, Carlos Baquero, Marek Zawirski, "A comprehensive study of Convergent and Commutative
//! Replicated Data Types", INRIA RR-7506, 2011. There are two kinds:
//!
//! - *State-based* (CvRDT): replicas send their whole state, and the receiver [merges](Join) it. Messages may be lost,
//!   duplicated and reordered. [`GCounter`], [`PnCounter`], [`LwwRegister`] and [`OrSet`] are state-based.
//! - *Operation-based* (CmRDT): replicas send operations. Every replica must apply each operation exactly once and in
//!   causal order, which [`CausalBuffer`](crate::clocks::CausalBuffer) ensures. The text type [`Rga`] is
//!   operation-based.
//!
//! Left out: delta CRDTs, maps, graphs and multi-value registers (but see [`crate::clocks::sync`]).

mod counter;
mod register;
mod set;
mod text;

pub use counter::{GCounter, PnCounter};
pub use register::{LwwRegister, Stamp};
pub use set::OrSet;
pub use text::{Edit, Letter, LetterId, Rga};

/// A state that can be merged with that of any other replica. The result is their least upper bound (a join), so
/// merging is commutative, associative and idempotent (RR-7506, §2.3).
pub trait Join {
    /// Merges another replica's state into this one.
    fn merge(&mut self, other: &Self);
}
