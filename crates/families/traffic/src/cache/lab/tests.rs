//! What caches are said to do, held against the lab.

use session::{Run, Session};
use sim::testing::Bench;

use super::*;

/// A run that has been played for so many seconds.
fn play(variant: &str, settings: &str, commands: &Value, until_s: u64) -> Session {
    let mut run = Run { variant: INFO.variant(variant).unwrap(), ..Run::of_entry(&ENTRY) };
    for (key, value) in settings.split(' ').filter_map(|set| set.split_once('=')) {
        run.settings.set(INFO.params, key, value).unwrap();
    }
    run.set_commands(commands).unwrap();
    let mut session = run.open().unwrap();
    session.seek(until_s * 1_000_000);
    session
}

fn metric(session: &Session, key: &str) -> u64 {
    session.metrics()[key].as_u64().unwrap()
}

/// Some of the metrics after a minute without writes.
fn minute<const N: usize>(variant: &str, settings: &str, keys: [&str; N]) -> [u64; N] {
    let session = play(variant, &format!("write-every-ms=0 {settings}"), &json!([]), 60);
    keys.map(|key| metric(&session, key))
}

#[test]
fn one_expired_value_sends_everybody_to_the_database() {
    // It expires about 30 times. Each time some 24 reads come until n1 has it again, with 100 a second.
    let [one, p99_ms] = minute("correct", "", ["origin-calls", "p99-ms"]);
    let [all, worst_ms] = minute("no-single-flight", "", ["origin-calls", "p99-ms"]);
    assert!((25..=31).contains(&one) && all > one * 15, "{one} calls, and {all}");
    assert!(p99_ms < 300 && worst_ms > 2 * p99_ms, "{p99_ms} ms, and {worst_ms} ms");
}

#[test]
fn a_version_that_is_still_right_takes_a_tenth_of_the_time() {
    let [whole_ms] = minute("correct", "", ["p99-ms"]);
    let [short_ms] = minute("correct", "etag=on", ["p99-ms"]);
    assert!(short_ms * 2 < whole_ms, "{short_ms} ms, and {whole_ms} ms");
}

#[test]
fn a_value_that_is_written_through_is_not_fetched_again() {
    let calls = |policy: &str| {
        let settings = format!("policy={policy} write-every-ms=500 ttl-ms=10000");
        metric(&play("correct", &settings, &json!([]), 60), "origin-calls")
    };
    let (aside, through) = (calls("aside"), calls("write-through"));
    assert!(through <= 3 && aside > 60, "{aside} calls, and {through}");
}

#[test]
fn mistakes_show_old_values_until_these_expire() {
    let stale_ms = |variant| metric(&play(variant, "write-every-ms=300", &json!([]), 60), "stale-max-ms");
    // From the moment at which n2 has the new value to that at which n1 has heard of it.
    assert!(stale_ms("correct") <= 35);
    for variant in ["invalidate-before-commit", "stale-refill"] {
        let stale_ms = stale_ms(variant);
        assert!((500..=2_000).contains(&stale_ms), "{variant}: {stale_ms} ms");
    }
}

#[test]
fn without_its_cache_the_database_gets_everything() {
    let crash = json!([{"at_us": 5_000_000, "do": "crash", "node": "n1"}]);
    let session = play("correct", "write-every-ms=0", &crash, 10);
    // 100 reads a second, of which n2 can answer 20.
    assert!(metric(&session, "origin-calls") > 400 && metric(&session, "failed") > 200);
}

#[test]
fn a_line_that_is_as_long_as_a_ttl_keeps_itself_up_until_only_one_fetches() {
    let restart = json!([
        {"at_us": 4_000_000, "do": "crash", "node": "n1"},
        {"at_us": 4_500_000, "do": "restart", "node": "n1"}
    ]);
    // How many reads fail in the last five seconds of twenty.
    let failing = |settings: &str| {
        let mut session = play("correct", &format!("write-every-ms=0 {settings}"), &restart, 15);
        let before = metric(&session, "failed");
        session.seek(20_000_000);
        metric(&session, "failed") - before
    };
    assert!(failing("single-flight=off") > 300);
    assert_eq!((failing("single-flight=on"), failing("single-flight=off ttl-ms=10000")), (0, 0));
}

const C1: NodeId = NodeId(2);
const C2: NodeId = NodeId(3);

#[test]
fn a_delete_ends_the_right_to_fill_in_what_was_read_before() {
    let config = Config { ttl_us: 1_000_000, keys: 1, single_flight: true, ..Config::default() };
    let (mut bench, _) = Bench::<Node>::boot(CACHE, 5, config);
    let lease = |bench: &mut Bench<Node>, read| match &bench.message(C1, Msg::Get { read, key: 1 }).sent()[..] {
        [sent] => match sent.msg {
            Msg::Miss { lease_us, .. } => lease_us,
            _ => panic!("{sent:?}"),
        },
        sent => panic!("{sent:?}"),
    };
    let old_us = lease(&mut bench, 1);
    let origin = algorithms::client::Origin { client: C2, session: 1, number: 1 };
    bench.message(C2, Msg::Delete { origin, key: 1 });
    assert!(bench.message(C1, Msg::Fill { key: 1, lease_us: old_us, version: 1 }).notes().is_empty());
    let new_us = lease(&mut bench, 2);
    // Meanwhile another one waits, and has the value as soon as it is there.
    assert_eq!(bench.message(C2, Msg::Get { read: 7, key: 1 }).sent()[0].msg, Msg::Wait(7));
    let filled = bench.message(C1, Msg::Fill { key: 1, lease_us: new_us, version: 2 });
    assert_eq!(filled.sent()[0].msg, Msg::Hit { read: 7, version: 2 });
}
