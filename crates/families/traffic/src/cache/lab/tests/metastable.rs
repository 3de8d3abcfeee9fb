//! The loop in which reads time out before they can fill the cache, and the settings that model it.

use sim::testing::Bench;

use super::*;

/// The opening run, in which the cache is down from 3.5 s to 5 s.
fn outage() -> Scenario<CacheLab> {
    Scenario::of_story(&ENTRY).set("write-every-ms=0").at_ms(3_500, cmd::crash("n1")).at_ms(5_000, cmd::restart("n1"))
}

/// Counts the answered and the failed reads between 15 s and 25 s.
fn later(scenario: &Scenario<CacheLab>) -> (u64, u64) {
    let mut run = scenario.run_until_ms(15_000);
    let [answered, failed] = run.metrics(["reads", "failed"]);
    run.run_until_ms(25_000);
    (run.metric("reads") - answered, run.metric("failed") - failed)
}

#[test]
fn a_short_outage_keeps_the_cache_cold_whatever_the_ttl() {
    for (seed, ttl_ms) in [(1, 4_000), (2, 10_000), (3, 600_000)] {
        let settings = format!("write-every-ms=0 ttl-ms={ttl_ms}");
        let (answered, failed) = later(&outage().seed(seed).set(&settings));
        assert!(answered == 0 && failed > 400, "TTL {ttl_ms}: {answered} answered, {failed} failed");
        let (answered, failed) = later(&Scenario::of_story(&ENTRY).seed(seed).set(&settings));
        assert!(answered > 400 && failed == 0, "no outage, TTL {ttl_ms}: {answered} answered, {failed} failed");
    }
}

#[test]
fn single_flight_late_fills_and_load_shedding_each_break_the_loop() {
    let stuck = || outage().set("ttl-ms=60000");
    let cures = [
        stuck().at_ms(9_000, cmd::set(Config::SINGLE_FLIGHT, true)),
        stuck().at_ms(9_000, cmd::set(Config::LATE_FILL, true)),
        stuck().at_ms(9_000, cmd::set(Config::ARRIVALS_PER_S, 5)).at_ms(14_000, cmd::set(Config::ARRIVALS_PER_S, 45)),
    ];
    for (index, cure) in cures.iter().enumerate() {
        let (answered, failed) = later(cure);
        assert!(answered > 400 && failed == 0, "cure {index}: {answered} answered, {failed} failed");
    }
}

const UNPROTECTED: &str = "single-flight=off ttl-from=fill late-fill=off";

#[test]
fn an_overload_that_outlasts_its_trigger_is_named_until_it_ends() {
    let unprotected = scenario().set(UNPROTECTED);
    let crashed = unprotected.at_ms(5_000, cmd::crash("n1")).at_ms(7_000, cmd::restart("n1"));
    let mut run = crashed.at_ms(30_000, cmd::set(Config::ARRIVALS_PER_S, 5)).run_until_ms(29_000);
    assert!(run.assert_no_violation().suspended().contains(&"availability"));
    assert!(run.service().is_outage() && !run.service().is_violated());
    assert!(run.service_text().ends_with(": without single-flight, cache misses overload the database"));
    run.run_until_ms(50_000).assert_no_violation();
    assert!(run.suspended().is_empty() && run.service().is_normal());
}

#[test]
fn violates_availability_without_single_flight_if_the_load_fits() {
    let _proof = testkit::must_violate("availability");
    let run = scenario().set(UNPROTECTED).set("arrivals-per-s=5").mutant_until_ms(14_000, |record, _| {
        for note in notes_mut(record) {
            if let Note::Got { read, hit: false, .. } = *note {
                *note = Note::Failed(read);
            }
        }
    });
    assert_eq!(run.violated(), ["availability"]);
}

fn take_lease(bench: &mut Bench<Node>, client: NodeId, read: u64) -> u64 {
    match bench.message(client, Msg::Get { read, key: 1 }).sent()[0].msg {
        Msg::Miss { lease_us, .. } => lease_us,
        ref other => panic!("{other:?}"),
    }
}

#[test]
fn a_released_lease_passes_to_the_next_waiter() {
    let config = Config { ttl_us: 1_000_000, keys: 1, single_flight: true, automatic: true, ..Config::default() };
    let (mut bench, _) = Bench::<Node>::boot(CACHE, 5, config);
    let lease_us = take_lease(&mut bench, C1, 1);
    bench.message(C2, Msg::Get { read: 7, key: 1 });
    let released = bench.message(C1, Msg::Release { key: 1, lease_us });
    assert!(matches!(released.sent()[0].msg, Msg::Miss { read: 7, .. }));
    bench.message(C2, Msg::Get { read: 8, key: 1 });
    assert!(bench.message(C1, Msg::Release { key: 1, lease_us }).sent().is_empty(), "a duplicate changes nothing");
}

#[test]
fn a_ttl_from_the_fill_caches_a_value_that_took_longer_than_the_ttl_to_fetch() {
    let queries = |start: &str| {
        let settings = format!("write-every-ms=0 ttl-ms=200 ttl-from={start}");
        scenario().set(&settings).run_until_ms(5_000).metric("origin-calls")
    };
    let (from_miss, from_fill) = (queries("miss"), queries("fill"));
    assert!(from_miss >= 20 && from_fill <= 13, "{from_miss} and {from_fill} queries");
}

#[test]
fn a_fill_that_was_delayed_for_too_long_gets_no_ttl() {
    // The only reader pauses during its query.
    let delayed_until = |resume_ms| {
        scenario()
            .set("write-every-ms=0 ttl-from=fill ttl-ms=100 arrivals-per-s=1 single-flight=off")
            .at_ms(0, cmd::crash("c3"))
            .at_ms(0, cmd::crash("c2"))
            .at_ms(1, cmd::request("c1", Op::Read(1)))
            .at_ms(100, cmd::pause("c1"))
            .at_ms(resume_ms, cmd::resume("c1"))
            .run_until_ms(resume_ms + 30)
    };
    let version =
        |resume_ms| delayed_until(resume_ms).world().node(CACHE).and_then(Node::cache).unwrap().entries[0].version;
    assert_eq!([version(3_000), version(5_000)], [1, 0]);
}
