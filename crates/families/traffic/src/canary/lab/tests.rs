//! Who gets a new version, and what it costs them.

use session::{Run, Session};

use super::*;

/// A run that has been played for so long.
fn play(variant: &str, settings: &str, commands: &Value, until_us: u64) -> Session {
    let mut run = Run { variant: INFO.variant(variant).unwrap(), ..Run::of_entry(&ENTRY) };
    for (key, value) in settings.split(' ').filter_map(|set| set.split_once('=')) {
        run.settings.set(INFO.params, key, value).unwrap();
    }
    run.set_commands(commands).unwrap();
    let mut session = run.open().unwrap();
    session.seek(until_us);
    session
}

fn metric(session: &Session, key: &str) -> u64 {
    session.metrics()[key].as_u64().unwrap()
}

#[test]
fn as_many_users_as_were_said_have_the_new_version() {
    for percent in [0, 1, 5, 20, 50, 100] {
        let session = play("correct", &format!("percent={percent}"), &json!([]), 10_000_000);
        let (served, wanted) = (metric(&session, "served-new-ppm"), percent * 10_000);
        assert!(served.abs_diff(wanted) <= 20_000 && (served > 0) == (percent > 0), "{percent} %: {served} ppm");
        assert_eq!(metric(&session, "share-percent"), percent, "nothing rolls out by itself");
    }
}

#[test]
fn the_place_of_a_user_is_a_crc_32_mod_100() {
    // CRC-32 (IEEE) of "user-1" and "v2:user-1", by zlib.
    let unsalted = Config { bugs: Bugs { unsalted_hash: true, ..Bugs::default() }, ..Config::default() };
    assert_eq!((unsalted.place(2, 1), unsalted.place(3, 1)), (24, 24));
    assert_eq!(Config::default().place(2, 1), 78);
}

#[test]
fn nobody_flips_back_while_the_share_grows() {
    let set = |at_us: u64, percent: u64| json!({"at_us": at_us, "do": "set", "key": "percent", "value": percent});
    let growing: Value = (0..=100).step_by(5).map(|percent| set(percent * 200_000, percent)).collect();
    let flipped = |variant, strategy| {
        let settings = format!("arrivals-per-s=500 strategy={strategy}");
        metric(&play(variant, &settings, &growing, 25_000_000), "users-flipped-back")
    };
    assert_eq!(flipped("correct", "canary"), 0);
    let (random, rolling) = (flipped("random-per-request", "canary"), flipped("correct", "rolling"));
    assert!(random > 200 && rolling > 200, "{random} and {rolling}");
}

/// How many users see an error until a version that fails for half of all requests is rolled back.
fn users_failed(strategy: &str) -> u64 {
    let settings = format!("strategy={strategy} rollout=on new-fails-percent=50");
    let session = play("correct", &settings, &json!([]), 30_000_000);
    assert_eq!(metric(&session, "share-percent"), 0, "{strategy} is rolled back");
    metric(&session, "users-failed")
}

#[test]
fn a_canary_spares_nearly_everybody() {
    let [canary, blue_green, rolling] = ["canary", "blue-green", "rolling"].map(users_failed);
    assert!(canary <= 6 && rolling > canary && blue_green > 2 * rolling, "{canary}, {blue_green}, {rolling}");
}

#[test]
fn a_version_that_works_gets_to_everybody() {
    for strategy in ["canary", "blue-green", "rolling"] {
        let session = play("correct", &format!("strategy={strategy} rollout=on"), &json!([]), 30_000_000);
        assert_eq!((metric(&session, "share-percent"), metric(&session, "failed")), (100, 0), "{strategy}");
    }
}

#[test]
fn without_the_release_in_the_hash_the_same_people_are_always_first() {
    let release = |number: u64| json!({"at_us": number * 10_500_000, "do": "request", "node": "n1", "op": "release"});
    let releases: Value = (1..=4).map(release).collect();
    let always = |variant| metric(&play(variant, "percent=1", &releases, 52_500_000), "users-always-first");
    assert_eq!(always("correct"), 0);
    assert!((5..=20).contains(&always("unsalted-hash")), "{}", always("unsalted-hash"));
}
