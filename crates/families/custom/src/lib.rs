//! Your own algorithm: one folder per lab.
//!
//! `own_node` is a lab of the catalog. `recording` is not listed, because it needs the recording of a test.

mod common;
pub mod own_node;
pub mod recording;

#[test]
fn recorded_runs_replay() {
    testkit::check_family(&[&own_node::ENTRY]);
}
