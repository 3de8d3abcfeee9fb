//! Reads and validates a run's input: settings, names, sites and given state. Every error names its place.
//!
//! [`params`], [`names`], [`identifiers`], [`sites`], [`given`] and [`positions`] each hold one kind of input. [`text`] decodes
//! files, [`unicode`] compares names, [`json`] reads objects strictly, and all fail with an [`error::InputError`].

pub mod error;
pub mod given;
pub mod identifiers;
pub mod json;
pub mod names;
pub mod params;
pub mod positions;
pub mod prose;
pub mod sites;
pub mod text;
pub mod unicode;
