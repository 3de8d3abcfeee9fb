//! What many parts do to the time of the whole, held against the lab.

use session::{Run, Session};

use super::*;

/// A run that has been played for so many seconds.
fn play(variant: &str, settings: &str, until_s: u64) -> Session {
    let mut run = Run { variant: INFO.variant(variant).unwrap(), ..Run::of_entry(&ENTRY) };
    for (key, value) in settings.split(' ').filter_map(|set| set.split_once('=')) {
        run.settings.set(INFO.params, key, value).unwrap();
    }
    let mut session = run.open().unwrap();
    session.seek(until_s * 1_000_000);
    session
}

fn metrics<const N: usize>(session: &Session, keys: [&str; N]) -> [u64; N] {
    let metrics = session.metrics();
    keys.map(|key| metrics[key].as_u64().unwrap())
}

#[test]
fn with_n_parts_each_slow_one_time_in_a_hundred_one_minus_099_to_the_nth_of_the_pages_are() {
    // Of about 5,000 pages; in brackets is what theory says, in ppm.
    for (parts, theory) in [(1, 10_000), (10, 95_618), (30, 260_300), (100, 633_968)] {
        let config = Config { parts, slow_percent: 1, ..Config::default() };
        assert_eq!(theory_ppm(&config), theory);
        let session = play("correct", &format!("parts={parts} arrivals-per-s=100"), 50);
        let [pages, slow_ppm] = metrics(&session, ["pages", "slow-ppm"]);
        // Four standard deviations.
        let variance = theory * (1_000_000 - theory) / pages;
        assert!(slow_ppm.abs_diff(theory) <= 4 * variance.isqrt(), "{parts} parts: {slow_ppm} ppm of {pages} pages");
    }
}

#[test]
fn a_timeout_costs_one_part_or_the_whole_page() {
    let settings = "timeout-ms=150 arrivals-per-s=100";
    let keys = ["complete", "partial", "failed", "slow-ppm", "p99-ms"];
    let [complete, partial, failed, slow_ppm, p99_ms] = metrics(&play("correct", settings, 20), keys);
    // The timeout, and two trips of up to 15 ms between client and gateway.
    assert!(
        partial > 100 && failed == 0 && slow_ppm == 0 && (160..=182).contains(&p99_ms),
        "{partial}, {failed}, {p99_ms} ms"
    );
    let [all, none, thrown_away, ..] = metrics(&play("all-or-nothing", settings, 20), keys);
    assert_eq!((all, none, thrown_away), (complete, 0, partial), "the same pages are late");
}
