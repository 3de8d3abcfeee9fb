//! Tests of the checks, on hand-built traces that violate them.

use algorithms::physical_clocks::Measured;
use check::testing::at;

use super::*;
use crate::physical_clocks::ErrorEstimate;

const CLIENT: NodeId = NodeId(1);

fn new_oracle() -> PhysicalOracle {
    PhysicalOracle::new(Names::servers(2))
}

fn reason<'a>(oracle: &'a PhysicalOracle, property: &Property) -> Option<&'a str> {
    oracle.board.evidence(property).map(|evidence| evidence.reason.as_str())
}

const fn reading(incarnation: u32, time_us: u64) -> Reading {
    Reading { incarnation, time_us }
}

/// Builds a client's measurement of the server, with a round trip of 20 ms.
const fn measurement(offset_us: i64, latency_min_us: u64) -> Measurement {
    let measured = Measured { offset_us, delay_us: 20_000, way_min_us: latency_min_us };
    Measurement { node: CLIENT, peer: SERVER, measured, elapsed_us: 20_000 }
}

/// Reports the client's lead over the server. The error limit is 5 ms, and the client has 1 ms to converge.
fn report_lead(oracle: &mut PhysicalOracle, time_us: u64, lead_us: i64) {
    oracle.check_convergence(at(time_us), CLIENT, lead_us, 5_000, || 1_000);
}

#[test]
fn a_clock_that_goes_back_is_rejected() {
    let mut oracle = new_oracle();
    oracle.check_monotonic(at(1), CLIENT, reading(0, 1_000));
    oracle.check_monotonic(at(2), CLIENT, reading(0, 1_000));
    assert!(!oracle.violated());

    oracle.check_monotonic(at(3), CLIENT, reading(0, 990));

    assert_eq!(reason(&oracle, &NEVER_BACK).unwrap(), "n2 sets its clock back by 10 µs");
}

#[test]
fn a_clock_may_go_back_after_a_restart_or_a_clock_command() {
    let mut oracle = new_oracle();
    oracle.check_monotonic(at(1), CLIENT, reading(0, 1_000));

    oracle.check_monotonic(at(2), CLIENT, reading(1, 500));
    oracle.on_clock_set(at(3), CLIENT);
    oracle.check_monotonic(at(3), CLIENT, reading(1, 100));

    assert!(!oracle.violated());
}

#[test]
fn a_measurement_that_is_off_by_more_than_half_its_delay_is_rejected() {
    let violation = |offset_us: i64, true_offset_us: i64, drift_ppm: u64| {
        let mut oracle = new_oracle();
        oracle.check_measurement(at(9), measurement(offset_us, 0), true_offset_us, drift_ppm);
        reason(&oracle, &WITHIN_HALF).map(str::to_owned)
    };

    assert_eq!(violation(15_000, 5_000, 0), None);
    assert_eq!(violation(-5_000, 5_000, 0), None);
    assert_eq!(
        violation(15_010, 5_000, 0).unwrap(),
        "n2 measures that n1 is 15.01 ms ahead, with a round trip of 20 ms; it is really 5 ms ahead"
    );
    assert!(violation(-5_010, 5_000, 0).is_some());

    // At 1,000 ppm, the check allows for 60 µs of drift during the exchange.
    assert_eq!(violation(15_060, 5_000, 1_000), None);
    assert!(violation(15_070, 5_000, 1_000).is_some());
}

#[test]
fn cristians_error_bound_is_smaller_by_the_minimum_latency() {
    let is_rejected = |mut oracle: PhysicalOracle, offset_us: i64| {
        oracle.check_measurement(at(9), measurement(offset_us, 8_000), 0, 0);
        oracle.violated()
    };
    assert!(!is_rejected(new_oracle(), 2_000));
    assert!(is_rejected(new_oracle(), 2_010));

    // If a link is faster than that minimum, the bound is half the delay.
    let with_fast_link = || PhysicalOracle { has_fast_link: true, ..new_oracle() };
    assert!(!is_rejected(with_fast_link(), 2_010));
    assert!(is_rejected(with_fast_link(), 10_010));
}

#[test]
fn an_error_bound_that_excludes_the_true_error_is_rejected() {
    let violation = |lead_us: i64, error_us: i64, bound_us: u64| {
        let mut oracle = new_oracle();
        oracle.check_estimate(at(9), CLIENT, lead_us, ErrorEstimate { error_us, bound_us }, None);
        reason(&oracle, &TRUTH_IN_BAND).map(str::to_owned)
    };

    assert_eq!(violation(25_000, 0, 35_000), None);
    assert_eq!(violation(-10_000, 0, 10_004), None);
    assert_eq!(violation(25_000, 0, 0).unwrap(), "n2 states that it is 0 µs ahead, ± 0 µs; it is 25 ms ahead");
    assert!(violation(-10_000, 5_000, 10_000).is_some());
}

#[test]
fn a_clock_that_does_not_converge_in_time_is_rejected() {
    let mut oracle = new_oracle();
    report_lead(&mut oracle, 0, 9_000);
    report_lead(&mut oracle, 1_000, 9_000);
    assert!(!oracle.violated());

    report_lead(&mut oracle, 1_001, -9_000);

    assert_eq!(
        reason(&oracle, &CONVERGES).unwrap(),
        "n2 has been able to sync since 0 ms, but is still 9 ms behind; the limit is 5 ms"
    );
}

#[test]
fn the_deadline_restarts_after_an_obstacle_or_after_converging() {
    for (lead_us, obstacle) in [(9_000, Some("a link is cut")), (4_000, None)] {
        let mut oracle = new_oracle();
        report_lead(&mut oracle, 0, 9_000);

        oracle.record_of(CLIENT).obstacle = obstacle;
        report_lead(&mut oracle, 900, lead_us);
        oracle.record_of(CLIENT).obstacle = None;
        report_lead(&mut oracle, 1_500, 9_000);

        assert!(!oracle.violated());
    }
}
