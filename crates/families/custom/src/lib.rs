//! Your own algorithm: one folder per lab.
//!
//! Each `pub mod` below is a lab of the catalog.

pub mod own_node;

#[test]
fn recorded_runs_replay() {
    testkit::check_family(&[&own_node::ENTRY]);
}
