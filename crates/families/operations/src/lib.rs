//! Operations: one folder per lab.
//!
//! Each `pub mod` below is a lab of the catalog, in display order; the blank lines keep rustfmt from sorting them.
//! Code that several labs share is in private modules.

pub mod rate_limiting;

pub mod tracing;

pub mod service_mesh;

pub mod backup_restore;

#[test]
fn recorded_runs_replay() {
    testkit::check_family(&[&rate_limiting::ENTRY, &tracing::ENTRY, &service_mesh::ENTRY, &backup_restore::ENTRY]);
}
