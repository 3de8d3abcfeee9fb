//! Servers that keep their rows in LSM trees, and range queries over them.

use lab::cmd;
use lab::prelude::{CellState, Content};
use sim::{Event, Map};
use testkit::scene::{callout_title, check, save, scene, step_to_callout};
use testkit::{Scenario, Trial};

use super::{ENTRY, ShardingLab, ask, quiet, sharding};
use crate::sharding::oracle::COMPLETE_RANGE;
use crate::sharding::store::Store;
use crate::sharding::tree::Tree;
use crate::sharding::{Key, Msg, Op, RETAINED, Version};

fn lsm(settings: &str) -> Scenario<ShardingLab> {
    quiet("storage=lsm slow-percent=0").set(settings)
}

/// Writes the keys, one per millisecond from `from_ms` on.
fn put(scenario: Scenario<ShardingLab>, from_ms: u64, keys: impl IntoIterator<Item = u32>) -> Scenario<ShardingLab> {
    (from_ms..).zip(keys).fold(scenario, |scenario, (time_ms, key)| scenario.at_ms(time_ms, ask(Op::Put(key))))
}

fn tree<'a>(run: &'a Trial<ShardingLab>, server: &str) -> &'a Tree {
    run.node(server).server().unwrap().store.tree().unwrap()
}

/// Returns the number of entries in the memtable and in each table.
fn sizes(run: &Trial<ShardingLab>, server: &str) -> Vec<usize> {
    tree(run, server).sources(Key::MIN, Key::MAX).iter().map(|source| source.entries.len()).collect()
}

fn result(run: &Trial<ShardingLab>) -> Vec<(u32, Version)> {
    let (_, result) = run.node("r1").router().unwrap().scans.last_result().unwrap();
    result.rows.iter().map(|(key, &version)| (key.0, version)).collect()
}

#[test]
fn a_full_memtable_becomes_a_table_and_a_fourth_table_starts_a_compaction() {
    let mut run = put(lsm("shards=1 servers=1 keys=30"), 1, 0..24).start();
    for (time_ms, expected) in [(7, &[7, 30][..]), (8, &[0, 8, 30]), (23, &[7, 8, 8, 30]), (24, &[0, 30])] {
        assert_eq!(sizes(run.run_until_us(time_ms * 1_000 + 500), "n1"), expected, "{time_ms} ms");
    }
    assert_eq!(run.world().disk(run.id("n1")).files().len(), 1);
}

#[test]
fn a_query_takes_the_newest_version_from_the_memtable_and_the_tables() {
    let scenario = put(lsm("shards=1 servers=1 keys=30"), 1, (0..8).chain([7]));
    let run = scenario.at_ms(20, ask(Op::Scan(6, 3))).run_until_ms(30);
    assert_eq!(sizes(&run, "n1"), [1, 8, 30]);
    assert_eq!(result(run.assert_no_violation()), [(6, 7), (7, 9), (8, 0)]);
}

#[test]
fn a_query_returns_its_range_under_every_strategy() {
    for strategy in ["key-range", "hash-range", "modulo", "directory", "compound", "tokens"] {
        let run = lsm(&format!("strategy={strategy} shards=7")).at_ms(10, ask(Op::Scan(40, 100))).run_until_ms(20);
        assert!(result(run.assert_no_violation()).iter().map(|row| row.0).eq(40..140), "{strategy}");
    }
}

#[test]
fn a_query_at_any_moment_of_a_move_returns_each_key() {
    let moving = lsm("strategy=modulo shards=3 keys=40 latency-ms=10..30 write-every-ms=10");
    for time_ms in (100..700).step_by(20) {
        let scenario = moving.clone().at_ms(100, ask(Op::Reshard(4))).at_ms(time_ms, ask(Op::Scan(0, 40)));
        let run = scenario.run_until_ms(time_ms + 1_500);
        assert_eq!(run.assert_no_violation().metrics(["moves", "rows-scanned"]), [1, 40], "{time_ms} ms");
    }
}

#[test]
fn scans_wait_for_a_handover_that_an_idle_server_holds_up() {
    let scenario = sharding("storage=lsm shards=3 latency-ms=10..10").at_ms(100, ask(Op::Reshard(2)));
    let mut run = scenario.at_ms(200, cmd::crash("n4")).at_ms(10_000, cmd::restart("n4")).run_until_ms(9_000);
    assert_eq!((run.metric("rows-scanned"), run.service().is_violated()), (0, false));
    assert!(run.service_text().ends_with("n4 is down"), "{}", run.service_text());
    assert!(run.run_until_ms(13_000).assert_no_violation().metric("rows-scanned") > 0);
}

#[test]
fn keys_that_move_away_leave_tombstones() {
    let run = lsm("strategy=key-range shards=1 servers=2 keys=20").at_ms(10, ask(Op::Split(1))).run_until_ms(1_000);
    assert_eq!((sizes(&run, "n1"), tree(&run, "n1").key_count), (vec![0, 10, 20], 10));
    assert_eq!(tree(&run, "n1").get(Key(15)), None);
    assert_eq!(tree(&run, "n2").get(Key(15)), Some(0));
}

#[test]
fn a_crash_during_a_flush_or_a_compaction_loses_no_acknowledged_write() {
    let busy = lsm("shards=1 servers=1 keys=40 write-every-ms=10 disk-sync-ms=2..2");
    for crash_ms in 70..420 {
        let scenario = busy.clone().at_ms(crash_ms, cmd::crash("n1")).at_ms(crash_ms + 1, cmd::restart("n1"));
        let run = scenario.at_ms(crash_ms + 2, ask(Op::Scan(0, 40))).run_until_ms(crash_ms + 400);
        assert_eq!(run.assert_no_violation().metric("rows-scanned"), 40, "{crash_ms} ms");
    }
}

#[test]
fn both_kinds_of_storage_end_with_the_same_rows() {
    let rows = |storage: &str| -> Vec<Map<Key, Version>> {
        let scenario = quiet(&format!("storage={storage} keys=60 write-every-ms=7"));
        let run = scenario.at_ms(500, ask(Op::Reshard(2))).at_ms(1_500, ask(Op::Reshard(7))).run_until_ms(3_000);
        let store = |server| &run.node(server).server().unwrap().store;
        let stores: [&Store; 4] = ["n1", "n2", "n3", "n4"].map(store);
        assert!(stores.iter().all(|store| store.key_count() == store.rows().len()));
        stores.map(|store| store.rows().into_owned()).into()
    };
    assert_eq!(rows("lsm"), rows("checkpoints"));
}

#[test]
fn compaction_drops_old_timestamp_keys() {
    let run = lsm("shards=1 servers=1 keys=0 key-pattern=timestamp write-every-ms=1").run_until_ms(4_500);
    assert!((RETAINED as usize..RETAINED as usize + 24).contains(&tree(&run, "n1").key_count));
}

#[test]
fn violates_complete_range_when_a_server_has_missed_a_write() {
    let _proof = testkit::must_violate("complete-range");
    let scenario = lsm("").at_ms(10, ask(Op::Get(7))).at_ms(20, ask(Op::Scan(5, 5)));
    scenario.run_until_ms(30).assert_no_violation();
    // The oracle sees the read return a version that the server's tree does not have.
    let run = scenario.mutant_until_ms(30, |record, _| {
        if let Event::Deliver { msg: Msg::Response { value, .. }, .. } = &mut record.event {
            *value = Some(1);
        }
    });
    assert_eq!(run.violated(), [COMPLETE_RANGE.id]);
    assert!(run.violation(&COMPLETE_RANGE).contains("has an old value of key-7"));
}

#[test]
fn the_background_scans_return_rows() {
    let run = sharding("storage=lsm slow-percent=30").run_until_ms(10_400);
    assert!(run.assert_no_violation().metric("rows-scanned") > 150);
    assert_eq!(run.metric("client-failed"), 0);
}

#[test]
fn the_scene_shows_the_runs_that_a_scan_has_merged() {
    let scenario = Scenario::<ShardingLab>::of_story(&ENTRY).set("storage=lsm keys=48");
    let mut session = scenario.at_ms(3_500, ask(Op::Scan(38, 10))).session_at_ms(3_400);
    save(&session, "lsm-idle");
    step_to_callout(&mut session, "scan-returned", 5_000_000);
    assert!(callout_title(&session).contains("10 rows"));
    save(&session, "lsm-scan");
    let Content::Strips(strips) = &scene(&session).board[1].content else { panic!("the tree has no strips") };
    let (result, sources) = strips.rows.split_last().unwrap();
    let visible = sources.iter().flat_map(|row| &row.cells).filter(|cell| cell.state == CellState::Plain);
    let mut keys: Vec<&String> = visible.map(|cell| &cell.text).collect();
    keys.sort();
    assert!(keys.into_iter().eq(result.cells.iter().map(|cell| &cell.text)));
    assert!(sources.iter().flat_map(|row| &row.cells).any(|cell| cell.state == CellState::Hollow));
}

#[test]
fn the_tree_fits_every_window() {
    for settings in ["keys=1000", "servers=1 shards=1 keys=10", "servers=8 shards=8 key-pattern=timestamp"] {
        let scenario = Scenario::<ShardingLab>::of_story(&ENTRY).set("storage=lsm").set(settings);
        let scenario = scenario.at_ms(500, ask(Op::Scan(0, 500))).at_ms(1_000, ask(Op::Reshard(5)));
        check(&mut scenario.at_ms(4_000, cmd::crash("n1")).session_at_ms(0), 5_000_000);
    }
}
