//! The amplification of each strategy, and the false-positive rate.

use super::*;

/// Entries written, runs and entries on disk, once all puts have had 10 ms each.
fn figures(compaction: &str, size_ratio: u64, puts: u64, keys: u64) -> [u64; 3] {
    let settings =
        format!("memtable-entries=16 compaction={compaction} size-ratio={size_ratio} puts={puts} keys={keys}");
    let run = scenario(&settings).run_until_ms(10 * puts);
    run.assert_no_violation();
    assert_eq!(run.metrics(["writes", "lookups"]), [puts, 0]);
    run.metrics(["entries-written", "runs", "entries-on-disk"])
}

#[test]
fn leveling_writes_more_and_leaves_fewer_runs() {
    assert_eq!(figures("levelled", 4, 4_080, 100_000), [32_448, 4, 4_080]);
    assert_eq!(figures("tiered", 4, 4_080, 100_000), [15_024, 12, 4_080]);
}

#[test]
fn tiering_keeps_more_overwritten_entries() {
    assert_eq!(figures("levelled", 4, 4_080, 500), [26_136, 3, 740]);
    assert_eq!(figures("tiered", 4, 4_080, 500), [13_452, 12, 2_508]);
}

#[test]
fn a_size_ratio_of_ten_widens_the_gap() {
    assert_eq!(figures("levelled", 10, 15_984, 100_000), [243_040, 3, 15_984]);
    assert_eq!(figures("tiered", 10, 15_984, 100_000), [46_224, 27, 15_984]);
}

#[test]
fn the_false_positive_rate_matches_the_formula() {
    for (bits, expected_ppm, tolerance_percent) in [(10, 8_200, 20), (5, 92_000, 10)] {
        let run = scenario("compaction=tiered memtable-entries=1024 size-ratio=4 puts=3072 keys=100000")
            .set(&format!("bloom-bits={bits}"))
            .at_ms(31_000, request(Op::Probe(100_000)))
            .run_until_ms(31_001);
        let [checks, false_positives] = run.metrics(["filter-checks", "false-positives"]);
        let rate_ppm = false_positives * 1_000_000 / checks;
        assert!(checks > 290_000, "{checks} checks");
        assert!(
            rate_ppm.abs_diff(expected_ppm) <= expected_ppm * tolerance_percent / 100,
            "{bits} bits: {rate_ppm} ppm"
        );
    }
}

#[test]
fn a_scan_reads_the_blocks_of_its_range_in_every_run() {
    let scan = |low: &str, high: &str| {
        let loaded = scenario("compaction=tiered puts=320");
        let run = loaded.at_ms(4_000, request(Op::Scan(low.into(), high.into()))).run_until_ms(5_000);
        run.metrics(["blocks-read", "entries-on-disk"])
    };
    let [blocks, entries] = scan("a", "zzz");
    assert!(blocks >= entries / 4 && blocks < entries / 2, "{blocks} blocks for {entries} entries");
    assert_eq!(scan("z", "a")[0], 0);
}
