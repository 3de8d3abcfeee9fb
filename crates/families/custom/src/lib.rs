//! Your own algorithm or architecture: one folder per lab.
//!
//! `own_node` and `own_system` are labs of the catalog. `recording` is not listed, because it needs the recording of a test.

mod common;
pub mod own_node;
pub mod own_system;
pub mod recording;

#[test]
fn recorded_runs_replay() {
    testkit::check_family(&[&own_node::ENTRY, &own_system::ENTRY]);
}
