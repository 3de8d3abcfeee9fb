//! The history behind a Gantt chart, shared by the scenes of this family.

pub mod common;
