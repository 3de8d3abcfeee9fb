//! The stage and its buttons.

use testkit::scene::{act_on_board, callout_id, check, problems, save, scene, title};
use view::scene::Content;

use super::*;
use crate::lsm_tree::scene::{DELETE, FILL, GET, MISS, PUT};

fn opening() -> Scenario<LsmLab> {
    Scenario::opening(&ENTRY)
}

/// The callout's title, and the lookup's result in each row that it has reached. Saves the picture too.
fn shown(scenario: &Scenario<LsmLab>, time_ms: u64, name: &str) -> (String, Vec<String>) {
    let mut session = scenario.session_at_ms(time_ms);
    save(&session, name);
    let scene = scene(&session);
    assert_eq!(problems(&mut session, time_ms * 1_000, 1), [""; 0], "{name}");
    let Content::Ranges(ranges) = &scene.board[1].content else { panic!("the tree is the second part") };
    let results = ranges.rows.iter().filter_map(|row| Some(row.result.clone()?.1)).collect();
    (title(&scene).to_owned(), results)
}

#[test]
fn a_read_falls_through_one_run_after_another() {
    let read = opening().at_ms(595, get("mango"));
    assert_eq!(shown(&read, 590, "opening").1.len(), 0);
    assert_eq!(shown(&read, 608, "falling").1.len(), 3);
    assert!(scene(&read.session_at_ms(622)).key_moment);
    let (title, results) = shown(&read, 660, "key");
    assert_eq!(title, "Found after reading 1 of 8 files.");
    assert_eq!((results.len(), results[5].as_str()), (6, "found"));
    let (title, _) = shown(&read.set("bloom-bits=0"), 660, "no-filter");
    assert_eq!(title, "Found after reading 5 of 8 files.");
}

#[test]
fn the_first_read_is_the_readers_and_its_answer_stays() {
    assert_eq!(opening().run_until_ms(2_000).metric("lookups"), 0);
    assert_eq!(shown(&opening().at_ms(650, get("mango")), 2_000, "answer").0, "Found after reading 1 of 8 files.");
}

#[test]
fn filters_get_no_credit_for_a_key_outside_every_range() {
    let callout = scene(&opening().at_ms(595, get("zzz")).session_at_ms(700)).callout.unwrap();
    assert!(callout.text.contains("key range"), "{}", callout.text);
}

#[test]
fn callouts_explain_tombstones_crashes_and_merges() {
    let run = opening().at_ms(590, delete("mango")).at_ms(590, get("mango"));
    assert_eq!(shown(&run, 620, "tombstone").0, "A tombstone hides the key.");
    let run = run.at_ms(630, cmd::crash("n1")).at_ms(650, cmd::restart("n1"));
    assert_eq!(shown(&run, 640, "crashed").0, "The crash wiped the memtable.");
    assert_eq!(shown(&run, 655, "recovered").0, "Recovery replayed 2 log records.");
    let fill = opening().set("puts=69").at_ms(600, request(Op::Fill(3)));
    assert_eq!(shown(&fill, 680, "compacted").0, "Compaction merged runs into level 3.");
    let bug = scenario("puts=15").variant("drops-tombstones-early").at_ms(200, delete("mango"));
    assert_eq!(shown(&bug, 300, "violation").0, "A deleted key came back.");
}

#[test]
fn the_scene_fits_while_the_workload_runs() {
    check(&mut opening().set("write-every-ms=20").session_at_ms(590), 4_000_000);
}

#[test]
fn the_scene_fits_with_extreme_settings_and_each_bug() {
    let fits = |scenario: Scenario<LsmLab>| {
        let mut session = scenario.at_ms(700, cmd::crash("n1")).at_ms(750, cmd::restart("n1")).session_at_ms(0);
        assert_eq!(problems(&mut session, 2_000_000, 4), [""; 0]);
    };
    fits(scenario("memtable-entries=1 size-ratio=2 keys=1 bloom-bits=0"));
    fits(scenario("memtable-entries=1 size-ratio=32 compaction=tiered keys=100000 preload=200"));
    fits(scenario("memtable-entries=1024 size-ratio=32 keys=100000 puts=2000 bloom-bits=32"));
    for variant in &ENTRY.info.variants[1..] {
        fits(scenario("").variant(variant.id));
    }
}

#[test]
fn each_button_has_its_effect() {
    let press = |id| {
        let mut session = scenario("puts=30").at_ms(300, get("mango")).session_at_ms(400);
        act_on_board(&mut session, id, 0);
        session.advance(500_000, u32::MAX);
        session
    };
    assert_eq!(press(PUT).metrics()["writes"], 31);
    assert!(press(FILL).metrics()["writes"].as_u64() > Some(31));
    for (id, lookup, live_keys) in [(GET, "found-in-file", 30), (MISS, "not-found", 30), (DELETE, "tombstone", 29)] {
        let session = press(id);
        assert_eq!(callout_id(&session), lookup);
        assert_eq!([&session.metrics()["lookups"], &session.metrics()["live-keys"]], [2, live_keys]);
    }
}

#[test]
fn write_amplification_counts_a_merge_before_the_next_write() {
    let shown = |settings| {
        let scenario = Scenario::<LsmLab>::new(&ENTRY).set(settings);
        testkit::scene::headline_values(&scenario.session_at_ms(100)).remove(1)
    };
    assert_eq!([shown("puts=3"), shown("puts=4")], ["–", "1.0×"]);
}

/// The answer to the latest move, as of the session's present time.
fn answer(session: &session::Session) -> session::answer::Answer {
    let latest = session.latest_move().unwrap();
    let effects = session::answer::Experiment::start(session, &latest).finish(session);
    session.answer_move(&latest, Some(&effects), &session.facts(), session::answer::Pacing::Steady)
}

#[test]
fn a_put_that_sets_off_merges_is_answered_with_them_long_after() {
    let run = opening().set("puts=71").at_ms(700, request(Op::Put("zest".into(), 1)));
    let answer = answer(&run.session_at_ms(1_000));
    assert_eq!(answer.title, "A flush set off compaction, down to level 3.");
    assert!(answer.text.starts_with("You put “zest”. For 1 write, "), "{}", answer.text);
}

#[test]
fn each_button_is_named_by_what_it_did() {
    for (id, ending) in [(FILL, "You put 20 keys."), (MISS, "s”."), (DELETE, "”, and looked it up.")] {
        let mut session = opening().session_at_ms(600);
        act_on_board(&mut session, id, 0);
        let named = session.name_move(&session.latest_move().unwrap());
        assert!(named.ends_with(ending) && !named.contains("sent"), "{named}");
    }
}

#[test]
fn neighboring_keys_of_the_memtable_do_not_cover_each_other() {
    let put = |key: &str| request(Op::Put(key.into(), 1));
    let run = opening().set("puts=4").at_ms(600, put("mango")).at_ms(610, put("maple")).at_ms(620, put("onion"));
    let scene = scene(&run.session_at_ms(700));
    let Content::Ranges(ranges) = &scene.board[1].content else { panic!("the tree is the second part") };
    let positions: Vec<u32> = ranges.rows[0].keys.iter().map(|key| key.1).collect();
    assert_eq!(positions, [375, 625, 875]);
}

#[test]
fn the_guide_ends_with_a_compaction_that_it_has_shown() {
    let mut session = opening().session_at_ms(600);
    for _ in 0..5 {
        testkit::scene::press_first_button(&mut session);
        testkit::scene::play_ms(&mut session, 250);
    }
    assert_eq!(session.goal().title, "A full level merges into the next, larger one.");
}
