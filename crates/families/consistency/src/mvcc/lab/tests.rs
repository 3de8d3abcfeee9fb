//! Which anomaly shows at which isolation level: Berenson et al., table 4, and Hermitage's for PostgreSQL.

use session::{Run, Session};

use super::*;

fn play(variant: &str, settings: &[(&str, &str)], until_s: u64) -> Session {
    let mut run = Run { variant: INFO.variant(variant).unwrap(), ..Run::of_entry(&ENTRY) };
    for (key, value) in settings {
        run.settings.set(INFO.params, key, value).unwrap();
    }
    let mut session = run.open().unwrap();
    session.seek(until_s * 1_000_000);
    session
}

/// The safety properties that are broken, whether or not the level promises them.
fn broken(session: &Session) -> Vec<&'static str> {
    let verdicts = session.verdicts().into_iter();
    verdicts
        .filter(|verdict| verdict.kind == "always" && verdict.reason.is_some())
        .map(|verdict| verdict.property)
        .collect()
}

#[test]
fn each_level_shows_what_it_allows_and_nothing_else() {
    let all =
        ["no-dirty-read", "no-nonrepeatable-read", "no-phantom", "no-lost-update", "no-write-skew", "serializability"];
    for (level, shows) in
        [("read-uncommitted", &all[..]), ("read-committed", &all[1..]), ("snapshot", &all[4..]), ("serializable", &[])]
    {
        let session = play("correct", &[("isolation", level)], 5);
        assert_eq!((broken(&session), session.violation()), (shows.to_vec(), None), "{level}");
    }
    assert_eq!(broken(&play("no-conflict-check", &[], 5)), all[3..]);
}

#[test]
fn a_transfer_is_lost_while_the_sum_stays() {
    let end = |level| {
        let session = play("correct", &[("isolation", level), ("workload", "transfers")], 10);
        let state = serde_json::to_value(session.state()).unwrap();
        let rows = &state["nodes"][0]["detail"]["rows"];
        let total = rows["savings"].as_i64().unwrap() + rows["checking"].as_i64().unwrap();
        (total, broken(&session).contains(&"no-lost-update"))
    };
    // Each transfer writes both accounts, so whoever comes last overwrites both.
    assert_eq!(["read-committed", "snapshot", "serializable"].map(end), [(200, true), (200, false), (200, false)]);
}

#[test]
fn versions_do_not_pile_up() {
    let session = play("correct", &[], 60);
    let state = serde_json::to_value(session.state()).unwrap();
    let versions = state["nodes"][0]["detail"]["versions"].as_u64().unwrap();
    assert!(session.metrics()["committed"].as_u64().unwrap() > 300);
    assert!(versions <= ROWS.len() as u64 * 4, "{versions}");
}
