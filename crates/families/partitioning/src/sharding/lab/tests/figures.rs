//! The published figures: keys moved, the hot shard and slow scans.

use lab::cmd;

use super::{ask, quiet};
use crate::sharding::Op;

#[test]
fn going_from_three_shards_to_four_moves_what_the_strategy_predicts() {
    for (strategy, expected) in [("modulo", 7_486..=7_486), ("hash-range", 5_027..=5_027), ("directory", 2_150..=2_850)]
    {
        let scenario = quiet("keys=10000 shards=3 read-every-ms=10").set(&format!("strategy={strategy}"));
        let run = scenario.at_ms(1_000, ask(Op::Reshard(4))).run_until_ms(2_000);
        run.assert_no_violation();
        assert!(expected.contains(&run.metric("keys-moved")), "{strategy}: {}", run.metric("keys-moved"));
        assert_eq!(run.metrics(["shards", "moves", "unanswered"]), [4, 1, 0]);
        let stored = ["n1", "n2", "n3", "n4"].map(|name| run.detail(name)["keys"].as_u64().unwrap());
        assert!(stored.iter().sum::<u64>() == 10_000 && stored[3] > 2_000, "{strategy}: {stored:?}");
    }
}

#[test]
fn timestamp_keys_make_a_hot_shard_unless_they_are_hashed() {
    let hottest = |strategy: &str| {
        let run = quiet("key-pattern=timestamp write-every-ms=1").set(strategy).run_until_ms(2_000);
        assert_eq!(run.metric("writes"), 2_000);
        run.metric("hottest-shard-ppm")
    };
    assert_eq!(hottest("strategy=key-range"), 1_000_000);
    assert!(hottest("strategy=hash-range") <= 300_000);
}

#[test]
fn slow_scans_grow_with_the_fan_out() {
    for (shards, expected, tolerance) in [(10, 95_600, 24_000), (100, 634_000, 39_000)] {
        let run = quiet("slow-percent=1 scan-every-ms=20").set(&format!("shards={shards}")).run_until_ms(50_000);
        assert_eq!(run.metrics(["scans", "scan-fan-out"]), [2_500, shards]);
        assert!(run.metric("slow-scans-ppm").abs_diff(expected) <= tolerance, "{}", run.metric("slow-scans-ppm"));
    }
}

#[test]
fn the_cost_variants_show_their_costs_and_break_no_check() {
    let hot = quiet("write-every-ms=10").variant("timestamp-key").run_until_ms(500);
    assert_eq!(hot.assert_no_violation().metric("hottest-shard-ppm"), 1_000_000);
    let resize = quiet("keys=1000").variant("modulo-resize").at_ms(10, ask(Op::Reshard(4))).run_until_ms(500);
    assert!(resize.assert_no_violation().metric("keys-moved").abs_diff(750) < 50);
}

#[test]
fn a_scan_is_slow_by_its_duration() {
    for (latency_ms, slow) in [(149, 0), (150, 1), (900, 1)] {
        let scenario = quiet("slow-percent=0").at_ms(0, cmd::delay("r1", "n1", latency_ms));
        assert_eq!(scenario.at_ms(100, ask(Op::Scan(0, 200))).run_until_ms(3_000).metric("slow-scans"), slow);
    }
}

#[test]
fn a_response_after_the_router_gave_up_is_no_answer() {
    for (latency_ms, unanswered) in [(1_000, 0), (1_500, 1)] {
        let scenario = quiet("shards=1").at_ms(0, cmd::delay("r1", "n1", latency_ms));
        assert_eq!(scenario.at_ms(100, ask(Op::Get(0))).run_until_ms(6_000).metric("unanswered"), unanswered);
    }
}

#[test]
fn a_compound_scan_asks_only_the_shards_of_its_tenants() {
    for (keys, shards) in [(1, 1), (100, 4)] {
        let run = quiet("strategy=compound").at_ms(100, ask(Op::Scan(5, keys))).run_until_ms(1_000);
        assert_eq!(run.metric("scan-fan-out"), shards);
    }
}
