//! What is said of leases and fencing, held against the lab.

use serde_json::{Value, json};
use session::{Run, Session};

use super::ENTRY;

/// Commands are a time in ms, what is done, and to whom.
fn play(variant: &str, settings: &[(&str, &str)], commands: &[(u64, &str, &str)], until_ms: u64) -> Session {
    let mut run = Run { variant: ENTRY.info.variant(variant).unwrap(), ..Run::of_entry(&ENTRY) };
    for (key, value) in settings {
        run.settings.set(ENTRY.info.params, key, value).unwrap();
    }
    let commands = commands.iter().map(|(ms, what, node)| json!({"at_us": ms * 1_000, "do": what, "node": node}));
    run.set_commands(&commands.collect::<Value>()).unwrap();
    let mut session = run.open().unwrap();
    session.seek(until_ms * 1_000);
    session
}

fn metrics<const N: usize>(session: &Session, keys: [&str; N]) -> [u64; N] {
    keys.map(|key| session.metrics()[key].as_u64().unwrap())
}

#[test]
fn after_a_pause_of_twelve_seconds_only_fencing_stops_the_write() {
    let pause = [(1_000, "pause", "c1"), (13_000, "resume", "c1")];
    for store in ["single", "replicated", "majority"] {
        for (fencing, applied, status) in [("on", 0, "holds"), ("off", 1, "violated")] {
            let mut session = play("correct", &[("store", store), ("fencing", fencing)], &pause, 12_000);
            assert_eq!(session.stage().nodes.iter().filter(|node| node.in_charge).count(), 2);
            session.seek(15_000_000);
            let keys = ["acquired", "expired", "stale-writes-applied", "stale-writes-rejected"];
            assert_eq!(metrics(&session, keys), [2, 1, applied, 1 - applied], "{store}");
            assert_eq!((session.verdicts()[0].status, session.verdicts()[1].status), (status, "holds"));
        }
    }
}

#[test]
fn the_holder_renews_three_times_per_ttl_and_the_waiter_has_a_deadline() {
    for (ttl, renewals) in [("5000", 6), ("10000", 3)] {
        let session = play("correct", &[("ttl-ms", ttl), ("deadline-ms", "8000")], &[], 10_500);
        assert_eq!(metrics(&session, ["acquired", "renewals", "timed-out"]), [1, renewals, 1]);
    }
}

#[test]
fn a_lease_that_nobody_asks_about_is_cleaned_up_after_ten_seconds() {
    let expired = |ms| metrics(&play("correct", &[], &[(500, "crash", "c1"), (500, "crash", "c2")], ms), ["expired"]);
    assert_eq!([9_999, 10_001].map(expired), [[0], [1]]);
}

#[test]
fn the_holder_outlives_a_store_only_if_there_is_another() {
    for (store, holds) in [("single", false), ("replicated", true), ("majority", true)] {
        let session = play("correct", &[("store", store)], &[(200, "crash", "n1")], 9_000);
        assert_eq!((session.stage().nodes[0].in_charge, metrics(&session, ["acquired"])), (holds, [1]), "{store}");
    }
}

#[test]
fn a_waiter_with_a_stale_clock_reading_misses_the_expiry() {
    let acquired = |variant| metrics(&play(variant, &[], &[(1_000, "crash", "c1")], 9_000), ["acquired"]);
    assert_eq!(["correct", "stale-now"].map(acquired), [[2], [1]]);
}
