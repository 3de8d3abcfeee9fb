//! Charges against intents under loss, and what the server does with a key it knows.

use check::Oracle;
use sim::testing::{Bench, Sent, Unsynced};

use super::*;
use crate::mutants;

/// The metrics after a minute, and whether a check failed.
fn play(settings: &str) -> ([u64; METRICS.len()], bool) {
    let mut run = session::Run::of_entry(&ENTRY);
    for (key, value) in settings.split(' ').filter_map(|set| set.split_once('=')) {
        run.settings.set(INFO.params, key, value).unwrap();
    }
    let Setup { config, cluster, mut oracle, .. } = Setup::<IdempotencyLab>::of(run.config());
    let mut world = World::new(run.seed, config, cluster, &mut oracle);
    while world.next_event_us().is_some_and(|at_us| at_us <= 60_000_000) {
        world.step(&mut oracle);
    }
    (oracle.metrics().try_into().unwrap(), oracle.violated())
}

#[test]
fn with_keys_charges_equal_intents_at_any_loss() {
    for loss in [0, 100_000, 300_000, 500_000] {
        let ([intents, charges, .., under_way, _], violated) = play(&format!("key=on loss-ppm={loss}"));
        assert!(!violated && intents > 50 && under_way <= 2, "{loss}");
        assert!((intents - under_way..=intents).contains(&charges), "{loss}: {charges} of {intents}");
    }
}

#[test]
fn retries_charge_again_without_keys_or_after_they_expire() {
    for weakened in ["key=off", "key-ttl-ms=100"] {
        let ([intents, charges, ..], violated) = play(&format!("{weakened} loss-ppm=300000"));
        assert!(violated && charges > intents, "{weakened}");
        assert!(!play(&format!("{weakened} loss-ppm=0")).1);
    }
}

#[test]
fn a_known_key_gets_a_conflict_then_its_receipt_and_never_another_amount() {
    let client = NodeId(1);
    let intent = (client, 1);
    let charge = |amount| Msg::Charge(Charge { intent, key: Some(intent), amount });
    let mut server = Bench::<Node>::boot(SERVER, 2, Config { ttl_us: 60_000_000, ..Config::default() }).0;
    server.message(client, charge(50));
    assert_eq!(server.message(client, charge(50)).sent(), [Sent::durable(client, Msg::InProgress)]);
    let receipt = server.fire(Timer::Commit(1)).sent();
    server.reboot(Unsynced::Kept);
    assert_eq!(server.message(client, charge(50)).sent(), receipt);
    assert_eq!(server.message(client, charge(60)).sent(), [Sent::durable(client, Msg::Mismatch(intent))]);
    assert_eq!(server.node().server().unwrap().ledger.charges, 1);
}

fn violated(settings: &str, mutate: fn(&mut Record<Node>)) -> Vec<&'static str> {
    mutants::violated(mutants::setup::<IdempotencyLab>(&ENTRY, settings), &[], mutate)
}

#[test]
fn violates_answered_when_the_server_stays_silent() {
    let silent = |record: &mut Record<Node>| {
        if record.event.node() == Some(SERVER) {
            record.outcomes.retain(|outcome| !matches!(outcome, Outcome::Sent { .. } | Outcome::Lost { .. }));
        }
    };
    assert_eq!([violated("", |_| {}), violated("", silent)], [&[][..], &["answered"]]);
}

#[test]
fn violates_at_most_once_although_the_server_reports_no_charge() {
    let reports_nothing = |record: &mut Record<Node>| {
        record.outcomes.retain(|outcome| !matches!(outcome, Outcome::Noted(Note::Charged(_))));
    };
    assert_eq!(["key=on", "key=off"].map(|key| violated(key, reports_nothing)), [&[][..], &["at-most-once"]]);
}
