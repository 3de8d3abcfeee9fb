//! Tests of a single process.

use std::collections::BTreeSet;

use sim::NodeId;
use sim::testing::{Bench, Unsynced};

use super::{Config, Process};
use crate::stamp::machine_of;

#[test]
fn a_restarted_process_gets_a_new_id() {
    let (mut bench, _) = Bench::<Process>::boot(NodeId(1), 3, Config::default());
    let boots = 2_000;

    let mut ids = BTreeSet::new();
    for _ in 0..boots {
        let id = bench.node().me;
        assert_eq!(machine_of(id), NodeId(1));
        ids.insert(id);
        bench.reboot(Unsynced::Kept);
    }

    assert_eq!(ids.len(), boots);
}
