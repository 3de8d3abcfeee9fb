//! What many parts do to the time of the whole, held against the lab.

use testkit::{Scenario, notes_mut, replace_sent};

use super::*;

fn scenario() -> Scenario<GatewayLab> {
    Scenario::new(&ENTRY)
}

#[test]
fn with_n_parts_each_slow_one_time_in_a_hundred_one_minus_099_to_the_nth_of_the_pages_are() {
    // Of about 5,000 pages; in brackets is what theory says, in ppm.
    for (parts, theory) in [(1, 10_000), (10, 95_618), (30, 260_300), (100, 633_968)] {
        let config = Config { parts, slow_percent: 1, ..Config::default() };
        assert_eq!(theory_ppm(&config), theory);
        let run = scenario().set(&format!("parts={parts} arrivals-per-s=100")).run_until_ms(50_000);
        let [pages, slow_ppm] = run.metrics(["pages", "slow-ppm"]);
        // Four standard deviations.
        let variance = theory * (1_000_000 - theory) / pages;
        assert!(slow_ppm.abs_diff(theory) <= 4 * variance.isqrt(), "{parts} parts: {slow_ppm} ppm of {pages} pages");
    }
}

#[test]
fn a_timeout_costs_one_part_or_the_whole_page() {
    let impatient = scenario().set("timeout-ms=150 arrivals-per-s=100");
    let keys = ["complete", "partial", "failed", "slow-ppm", "p99-ms"];
    let [complete, partial, failed, slow_ppm, p99_ms] = impatient.run_until_ms(20_000).metrics(keys);
    // The timeout, and two trips of up to 15 ms between client and gateway.
    assert!(
        partial > 100 && failed == 0 && slow_ppm == 0 && (160..=182).contains(&p99_ms),
        "{partial}, {failed}, {p99_ms} ms"
    );
    let [all, none, thrown_away, ..] = impatient.variant("all-or-nothing").run_until_ms(20_000).metrics(keys);
    assert_eq!((all, none, thrown_away), (complete, 0, partial), "the same pages are late");
}

/// A tenth of all parts miss the timeout, and the gateway is paused for longer than that.
fn late_parts() -> Scenario<GatewayLab> {
    scenario().set("timeout-ms=150 slow-percent=10").at_ms(1_000, cmd::pause("n1")).at_ms(1_500, cmd::resume("n1"))
}

#[test]
fn violates_aggregation_by_calling_a_partial_page_complete() {
    let run = late_parts().mutant_until_ms(4_000, |record, world| {
        let complete = Msg::Page { outcome: Outcome::Complete };
        replace_sent(record, world, |msg| matches!(msg, Msg::Page { .. }).then(|| complete.clone()));
    });
    assert_eq!(run.violated(), ["aggregation"]);
}

#[test]
fn violates_aggregation_by_leaving_out_a_part_that_came_back() {
    let run = late_parts().mutant_until_ms(4_000, |record, _| {
        for note in notes_mut(record) {
            if let Note::Answered { missing, .. } = note {
                missing.insert(0);
            }
        }
    });
    assert_eq!(run.violated(), ["aggregation"]);
}

#[test]
fn violates_deadline_by_ignoring_its_timeout() {
    let run = late_parts().mutant_until_ms(4_000, |record, _| {
        if matches!(record.event, Event::Timer { node: GATEWAY, .. }) {
            record.outcomes.clear();
        }
    });
    assert_eq!(run.violated(), ["deadline"]);
}
