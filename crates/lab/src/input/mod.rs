//! Reads and validates a run's input: settings, names, sites and given state. Every error names its place.

pub mod error;
pub mod given;
pub mod identifiers;
pub mod json;
pub mod names;
pub mod params;
pub mod sites;
pub mod text;
