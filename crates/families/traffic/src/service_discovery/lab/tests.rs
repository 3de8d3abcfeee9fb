//! The figures of heartbeats, expiry and sweeps, and what storms, caches and partitions do.

use super::*;

/// The metrics of a run in which this is done, at times in ms, played for so many seconds.
fn play(seed: u64, settings: &str, commands: &[(u64, Command<Op>)], until_s: u64) -> [u64; METRICS.len()] {
    let mut run = session::Run { seed, ..session::Run::of_entry(&ENTRY) };
    for (key, value) in settings.split(' ').filter_map(|set| set.split_once('=')) {
        run.settings.set(INFO.params, key, value).unwrap();
    }
    let Setup { config, cluster, mut oracle, .. } = Setup::<DiscoveryLab>::of(run.config());
    let mut world = World::new(run.seed, config, cluster, &mut oracle);
    let end = (until_s * 1_000, Command::HealAll);
    for (at_ms, command) in commands.iter().chain([&end]) {
        while world.next_event_us().is_some_and(|at_us| at_us <= at_ms * 1_000) {
            world.step(&mut oracle);
        }
        world.command(command, &mut oracle);
    }
    assert!(!check::Oracle::violated(&oracle), "{settings}, seed {seed}");
    oracle.metrics().try_into().unwrap()
}

const N1: NodeId = REGISTRY;
const N2: NodeId = Config::instance(0);

#[test]
fn a_crash_is_detected_within_expiry_and_sweep() {
    // 5 s and 2.5 s. In ten seconds heartbeats and sweeps meet in all ways that they ever do.
    let crash = |seed, at_ms| play(seed, "crash-every-ms=0", &[(at_ms, Command::Crash(N2))], 30)[0];
    let each = (1..=3).flat_map(|seed| (10_000..20_000).step_by(50).map(move |at_ms| crash(seed, at_ms)));
    let (shortest, longest) = each.fold((u64::MAX, 0), |(low, high), ms| (low.min(ms), high.max(ms)));
    // The last heartbeat is up to two seconds older than the crash.
    assert!((3_000..3_500).contains(&shortest) && (7_000..=7_500).contains(&longest), "{shortest} to {longest} ms");
}

#[test]
fn an_instance_crashes_by_itself_and_is_detected_in_time() {
    let each = (1..=50).map(|seed| {
        let [detection_ms, answered, timed_out, ..] = play(seed, "", &[], 10);
        assert!((3_000..=7_500).contains(&detection_ms) && answered > 10, "{detection_ms} ms");
        timed_out
    });
    assert!(each.sum::<u64>() > 50, "and meanwhile clients call it");
}

#[test]
fn nobody_misses_who_stops_gracefully() {
    let lost = |settings: &str, end: Command<Op>| {
        let settings = format!("crash-every-ms=0 {settings}");
        (1..=10).map(|seed| play(seed, &settings, &[(3_000, end.clone())], 12)[2]).sum::<u64>()
    };
    let stop = || Command::Request { node: N2, op: Op::Stop };
    assert_eq!((lost("", stop()), lost("cache-ms=3000", stop())), (0, 0));
    // A quarter of the calls of some six seconds. Caches add three more.
    let (crash, cached) = (lost("", Command::Crash(N2)), lost("cache-ms=3000", Command::Crash(N2)));
    assert!(crash > 20 && cached > crash, "{crash} and {cached}");
}

#[test]
fn jitter_spreads_a_registration_storm() {
    let restart = [(5_000, Command::Crash(N1)), (6_000, Command::Restart(N1))];
    let queue = |jitter: &str| play(1, &format!("instances=100 crash-every-ms=0 jitter={jitter}"), &restart, 12)[5];
    let (storm, spread) = (queue("off"), queue("on"));
    assert!(storm > 80 && spread < 40, "{storm} and {spread}");
}

#[test]
fn a_registry_takes_a_partition_for_a_crash_and_clients_do_without_it() {
    let cut = |to| Command::Cut { from: N1, to, both: true };
    let partition = [(3_000, cut(N2)), (12_000, Command::HealAll)];
    let [_, _, timed_out, _, removed_alive, _] = play(1, "crash-every-ms=0", &partition, 20);
    assert_eq!((removed_alive, timed_out), (1, 0));
    // Without a registry each call waits for a list, and goes by the last one.
    let gone = [(3_000, Command::Crash(N1))];
    let [_, answered, timed_out, nobody, ..] = play(1, "crash-every-ms=0 request-every-ms=1000", &gone, 20);
    assert_eq!((answered, timed_out, nobody), (19, 0, 0));
}
