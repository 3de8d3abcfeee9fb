//! Scans over tombstones, and the two operations that write and drop them.

use testkit::scene::{callout_title, check};

use super::*;
use crate::lsm_tree::scene::{COMPACT, SCAN};

const FIGURES: [&str; 4] = ["scan-keys", "scan-tombstones", "scan-entries", "scan-ms"];

fn scan() -> LabCommand {
    request(Op::Scan("a".into(), "z".into()))
}

/// 80 keys in one run, of which 67 are then deleted.
fn purged() -> Scenario<LsmLab> {
    scenario("compaction=tiered puts=108 scan-step-ms=1").at_ms(2_000, request(Op::Purge("a".into(), "rice".into())))
}

#[test]
fn deletes_slow_a_scan_down_until_a_compaction() {
    let run =
        purged().at_ms(1_500, scan()).at_ms(3_000, scan()).at_ms(4_000, request(Op::Compact)).at_ms(4_500, scan());
    assert_eq!(run.run_until_ms(1_900).metrics(FIGURES), [80, 0, 80, 80]);
    assert_eq!(run.run_until_ms(3_900).metrics(FIGURES), [13, 67, 147, 147]);
    let end = run.run_until_ms(5_000);
    assert_eq!(end.metrics(FIGURES), [13, 0, 13, 13]);
    assert_eq!(end.metrics(["runs", "entries-on-disk", "waiting", "client-waiting"]), [1, 13, 0, 0]);
    end.assert_no_violation();
}

#[test]
fn a_scan_stops_at_its_limit_of_live_keys() {
    let run = scenario("puts=300 keys=300 scan-step-ms=1").at_ms(5_000, scan()).run_until_ms(6_000);
    assert_eq!(run.metrics(FIGURES), [100, 0, 100, 100]);
}

#[test]
fn a_crash_during_a_full_compaction_brings_no_key_back() {
    for crash_ms in 4_000..4_015 {
        let crashed = purged().at_ms(4_000, request(Op::Compact)).at_ms(crash_ms, cmd::crash("n1"));
        let run = crashed.at_ms(4_100, cmd::restart("n1")).at_ms(4_500, scan()).run_until_ms(5_000);
        assert_eq!(run.assert_no_violation().metric("scan-keys"), 13);
    }
}

#[test]
fn an_empty_tree_can_be_purged_and_compacted() {
    let empty = scenario("preload=0 write-every-ms=0").at_ms(10, request(Op::Purge("a".into(), "z".into())));
    assert_eq!(empty.at_ms(20, request(Op::Compact)).run_until_ms(100).metrics(["waiting", "failed", "runs"]), [0; 3]);
}

#[test]
fn the_buttons_scan_and_compact() {
    let mut session = purged().session_at_ms(3_000);
    let mut press = |id| {
        let Ok(session::BoardEffect::Commands(commands)) = session.board_effect(id, 0) else { panic!("no commands") };
        session.execute_all(&commands).unwrap();
        let until_us = session.time_us() + 200_000;
        check(&mut session, until_us);
        callout_title(&session)
    };
    assert_eq!(press(SCAN), "The scan read 147 entries for 13 keys.");
    press(COMPACT);
    assert_eq!(press(SCAN), "The scan read 13 entries for 13 keys.");
}
