//! What queueing theory says, held against the lab.

use session::Run;

use super::*;

/// A cluster with its oracle, as somebody has set it; played until so many requests were served.
fn play(variant: &str, settings: &str, requests: u64) -> CapacityOracle {
    let mut run = Run { variant: INFO.variant(variant).unwrap(), ..Run::of_entry(&ENTRY) };
    for (key, value) in settings.split(' ').filter_map(|set| set.split_once('=')) {
        run.settings.set(INFO.params, key, value).unwrap();
    }
    let Setup { config, cluster, mut oracle, .. } = Setup::<CapacityLab>::of(run.config());
    let mut world = World::new(run.seed, config, cluster, &mut oracle);
    while oracle.times.all.count() < requests {
        world.step(&mut oracle);
    }
    oracle
}

fn config(settings: &str) -> Config {
    let mut run = Run::of_entry(&ENTRY);
    for (key, value) in settings.split(' ').filter_map(|set| set.split_once('=')) {
        run.settings.set(INFO.params, key, value).unwrap();
    }
    run.config().config()
}

/// A million requests wait as theory says, within 5 %.
#[track_caller]
fn close(settings: &str, wanted_us: u64) {
    assert_eq!(theory::wait_us(&config(settings)), Some(wanted_us), "{settings}");
    let oracle = play("correct", settings, 1_000_000);
    let [wait_us, response_us, busy_ppm] = oracle.metrics()[..3] else { unreachable!() };
    assert!(wait_us.abs_diff(wanted_us) * 20 <= wanted_us, "measured {wait_us}, and theory says {wanted_us}");
    let service_us = config(settings).service_us;
    assert!(response_us.abs_diff(wait_us + service_us) * 100 <= service_us, "{response_us}");
    assert!(busy_ppm.abs_diff(theory::load_ppm(&config(settings))) <= 5_000, "{busy_ppm}");
    assert!(!check::Oracle::violated(&oracle));
}

#[test]
fn one_worker_is_m_m_1() {
    close("arrivals-per-s=80", 40_000);
}

#[test]
fn three_workers_are_m_m_3() {
    // Erlang C of three workers at 80 % is 0.647.
    close("arrivals-per-s=240 servers=3", 10_787);
}

#[test]
fn equal_service_times_halve_the_wait() {
    close("arrivals-per-s=80 service=constant", 20_000);
}

#[test]
fn with_queues_of_their_own_four_workers_are_four_times_m_m_1() {
    let wait_us = |variant| play(variant, "servers=4 arrivals-per-s=320", 200_000).metrics()[0];
    let (shared, own) = (wait_us("correct"), wait_us("own-queues"));
    assert!((6_500..8_500).contains(&shared) && (36_000..44_000).contains(&own), "{shared} and {own} µs");
}

#[test]
fn from_70_to_90_percent_triples_the_response_time() {
    let response_us = |settings| play("correct", settings, 300_000).metrics()[1];
    let (before, after) = (response_us("arrivals-per-s=70"), response_us("arrivals-per-s=90"));
    assert!((28..=32).contains(&(after * 10 / before)), "{before} and {after} µs");
}

#[test]
fn ten_thousand_a_second_for_50_ms_are_500_in_flight() {
    let oracle = play("correct", "arrivals-per-s=10000 service-ms=50 servers=1000", 100_000);
    assert!((490..=505).contains(&oracle.in_flight(1)), "{}", oracle.in_flight(1));
    assert!(!check::Oracle::violated(&oracle));
}

#[test]
fn a_clock_that_starts_late_reports_the_service_time_alone() {
    let oracle = play("late-clock", "arrivals-per-s=90", 100_000);
    assert!((9_900..=10_100).contains(&oracle.metrics()[1]) && check::Oracle::violated(&oracle));
}

#[test]
fn the_plan_sizes_the_pool_by_erlang_c() {
    let plan = |arrivals_per_s, service_ms: u64| {
        let theory::Plan { stable, workers, busy_percent } = theory::Plan::new(arrivals_per_s, service_ms * 1_000);
        (stable, workers, busy_percent)
    };
    // At an offered load of 1.5, 24 % wait for three workers, and 7 % for four.
    assert_eq!([plan(1, 1), plan(70, 10), plan(150, 10)], [(1, 1, 0), (1, 2, 35), (2, 4, 38)]);
    // Large pools need about 1.06 √load spare workers.
    assert_eq!([plan(10_000, 50), plan(100_000, 60_000)], [(501, 525, 95), (6_000_001, 6_002_601, 100)]);
}

#[test]
fn a_hundred_workers_at_90_percent_hardly_wait() {
    assert_eq!(theory::wait_us(&config("servers=100 arrivals-per-s=9000")), Some(217));
}
