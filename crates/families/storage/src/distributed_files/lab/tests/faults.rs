//! Service, checks and figures under faults that last or follow each other.

use check::Status;
use lab::cmd;
use sim::{DiskMode, LinkChange};

use super::{crash, quiet};
use crate::distributed_files::Op;
use crate::distributed_files::oracle::{DURABILITY, RE_REPLICATED};
use crate::distributed_files::placement::spans_racks;

#[test]
fn writes_avoid_a_full_disk() {
    for placement in ["placement=rack-aware", "placement=random", "placement=copysets"] {
        let scenario = quiet("write-every-ms=1000").set(placement).at_ms(1_000, cmd::disk("d1", DiskMode::Full));
        assert_eq!(scenario.run_until_ms(60_000).assert_no_violation().metrics(["files-written", "failed"]), [59, 0]);
    }
}

#[test]
fn a_read_asks_each_holder_once() {
    for seed in 1..=10 {
        let cuts = ["d1", "d2"].map(|node| cmd::cut("c1", node).at_ms(1_000));
        let scenario = quiet("data-nodes=3").seed(seed).commands(cuts).at_ms(1_000, cmd::request("c1", Op::Read(0)));
        assert_eq!(scenario.run_until_ms(4_500).metrics(["reads", "pending"]), [2, 0]);
    }
}

#[test]
fn a_removal_that_leaves_a_chunk_in_one_rack_is_repaired() {
    let removed = crash(quiet(""), 2_000, &["d2"]).at_ms(8_000, cmd::remove_node("d4"));
    for scenario in [removed.clone(), removed.at_ms(8_000, cmd::restart("d2"))] {
        let run = scenario.run_until_ms(15_000);
        assert_eq!(run.assert_no_violation().status(&RE_REPLICATED), Status::Met);
        let census = &run.oracle().census;
        assert!(census.chunks().all(|chunk| spans_racks(census.stored(chunk), run.world().config())));
    }
}

#[test]
fn the_stored_file_is_checked_although_a_node_missed_its_share() {
    let others = ["d2", "d3", "d4", "d5", "d6", "d7", "d8", "d9"];
    for outage_ms in [500, 6_000] {
        let run = crash(crash(quiet(""), 1, &["d1"]), outage_ms, &others).run_until_ms(7_000);
        assert_eq!(run.assert_no_violation().metrics(["chunks", "chunks-lost"]), [16, 16]);
        assert!(run.suspended().contains(&DURABILITY.id));
    }
}

#[test]
fn repair_time_leaves_out_the_pause_between_two_repairs() {
    let cuts = [cmd::cut("d4", "d5").at_ms(50_000), cmd::cut("d7", "d8").at_ms(50_000), cmd::heal_all().at_ms(55_000)];
    let mut run = crash(quiet("write-every-ms=1000"), 2_000, &["d1"]).commands(cuts).run_until_ms(49_000);
    let copies = run.metric("re-replicated");
    assert!(run.run_until_ms(60_000).metric("re-replicated") > copies);
    assert!((100..5_000).contains(&run.metric("repair-ms")));
}

#[test]
fn trimming_restores_the_copysets_after_an_outage() {
    let outage = crash(quiet("placement=copysets file-bytes=204800"), 2_000, &["d1"]);
    let mut run = outage.at_ms(10_000, cmd::restart("d1")).run_until_ms(9_000);
    assert!(run.metric("copysets") > 3);
    assert_eq!(run.run_until_ms(30_000).assert_no_violation().metrics(["copysets", "replicas-stored"]), [3, 600]);
    assert_eq!(run.apply(cmd::request("n1", Op::Balance)).run_until_ms(35_000).metric("copysets"), 3);
}

#[test]
fn a_narrow_link_suspends_the_repair_deadline() {
    let narrow = LinkChange { bandwidth_bps: Some(10), ..LinkChange::default() };
    let links = ["d2", "d3", "d4"].map(|node| cmd::link("n1", node, narrow).one_way().at_ms(1_000));
    let run = crash(quiet("data-nodes=4").commands(links), 1_000, &["d1"]).run_until_ms(10_000);
    assert_eq!(run.assert_no_violation().suspended(), [RE_REPLICATED.id]);
}
