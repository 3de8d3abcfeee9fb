//! The move that the reader made most recently owns the caption, wherever its commands are in time, and Undo takes it back.

use lab::commands::{LinkRef, NamedCommand};
use lab::input::params::Setting;
use netsplit_player::Event;
use serde_json::{Value, json};
use session::Edit;
use session::answer::{Experiment, Pacing};

use super::{entry, open};
use crate::page::{Page, crash};

fn set(page: &mut Page, key: &str, value: u64) {
    let param = page.session().run_as_opened().entry.info.params.iter().find(|param| param.key == key).unwrap();
    page.send(Event::ChangeSetting { param, setting: Setting::number(value) });
}

fn partition(groups: &[&[&str]]) -> NamedCommand {
    NamedCommand::Partition(groups.iter().map(|group| group.iter().map(|&id| id.to_owned()).collect()).collect())
}

fn verbs(page: &Page) -> Vec<Value> {
    page.commands().iter().map(|command| command["do"].clone()).collect()
}

/// Asserts that the caption names a move now, and throughout the next seconds.
#[track_caller]
fn assert_keeps_naming(page: &mut Page, sentence: &str, seconds: u32) {
    for _ in 0..seconds * 2 {
        assert!(page.caption().sentences().contains(sentence), "{:?}", page.caption());
        page.wait(500);
    }
}

/// The clocks lab after a change of latency, and then a cut that is drawn at an earlier time.
fn cut_before_setting() -> Page {
    let mut page = open("clocks");
    let earlier_us = page.time_us() / 2;
    set(&mut page, "latency-ms", 140);
    let command = partition(&[&["n1", "n2"], &["n3"]]);
    page.wait(2_000).send(Event::ExecuteAt { command, at_us: Some(earlier_us) });
    page
}

/// Bully with a crash and a restart of n6, which are then replayed with Ring. n3 crashes just before that restart.
fn crash_before_replayed_restart() -> Page {
    let mut page = open("classic-election");
    page.send(crash("n6")).wait(3_000).send(Event::Execute(NamedCommand::Restart("n6".into())));
    let restart_us = page.time_us();
    set(page.wait(500), "algorithm", 1);
    page.send(Event::Seek(restart_us - 10_000)).send(crash("n3")).play();
    page
}

#[test]
fn a_cut_that_is_drawn_before_a_setting_gets_its_own_result() {
    let mut page = cut_before_setting();
    assert_keeps_naming(&mut page, "You cut off Carol.", 4);
    assert!(page.caption().title.ends_with("are concurrent."), "{:?}", page.caption());
}

#[test]
fn the_twin_of_an_inserted_move_has_the_later_commands() {
    let mut page = open("raft-election");
    let earlier_us = page.time_us() - 1_000;
    let leader = page.stage().nodes.iter().find(|node| node.in_charge).unwrap().id.clone();
    page.send(crash(&leader)).wait(500);

    // Without the crash, the twin would keep its leader, and the election would seem to follow from the cut.
    let command = NamedCommand::Cut(LinkRef::between("c1", "c2"));
    page.send(Event::ExecuteAt { command, at_us: Some(earlier_us) });
    let latest = page.session().latest_move().unwrap();
    assert_eq!((latest.commands.clone(), latest.older_end), (0..1, 2));
    let effects = Experiment::start(page.session(), &latest).finish(page.session());
    let answer = page.session().answer_move(&latest, Some(&effects), &page.session().facts(), Pacing::Hurried);
    assert_eq!(answer.hurries_to, None);
    assert_eq!(answer.basis, None);
}

#[test]
fn each_skew_is_answered_although_it_applies_from_the_start() {
    let mut page = open("vector-clocks");
    for chatter_ms in [300, 500] {
        set(&mut page, "act-every-ms", chatter_ms);
        assert!(page.caption().title.starts_with("You set “Chatter every” to"), "{:?}", page.caption());

        page.wait(1_000).send(Event::ShiftClock { node: "n2".into(), by_us: 50_000 });
        assert_keeps_naming(&mut page, "You skewed the clock of Bob.", 3);
    }
}

#[test]
fn a_setting_that_is_moved_to_the_start_stays_the_latest_move() {
    let mut session = open("vector-clocks").session().run().open().unwrap().with_display_names();
    session.seek(100_000);
    session.execute(&NamedCommand::Crash("n1".into())).unwrap();
    session.seek(200_000);
    session.apply(&json!({"do": "set", "key": "causal-delivery", "value": "off"})).unwrap();
    session.apply_from_start(session.applied() - 1).unwrap();

    let latest = session.latest_move().unwrap();
    assert_eq!((latest.time_us, session.name_move(&latest).as_str()), (0, "You set “Causal delivery” to off."));
}

#[test]
fn an_edit_of_the_command_list_is_answered() {
    let mut page = open("raft-election");
    let first_us = page.time_us();
    page.send(crash("n1")).wait(1_000).send(crash("n2")).wait(1_000);

    assert_eq!(page.send(Event::Edit(Edit::Move(0, first_us - 1_000))).caption().title, "You crashed Paris.");
    assert_eq!(page.send(Event::Edit(Edit::Mute(0))).caption().title, "You muted “crash Paris”.");
    assert_eq!(page.send(Event::Undo).caption().title, "Your last edit is undone.");
}

#[test]
fn a_replayed_fault_does_not_replace_the_answer() {
    let mut page = crash_before_replayed_restart();
    assert_keeps_naming(&mut page, "You crashed n3.", 6);
    assert_eq!(page.session().applied(), 3);
}

#[test]
fn the_end_of_an_older_pause_does_not_replace_the_answer() {
    let mut page = open("raft-election");
    page.send(Event::PauseNode { node: "n1".into(), length_us: 50_000 });
    page.send(Event::Seek(page.time_us() + 40_000)).send(crash("n2"));
    let named = page.caption().title.clone();
    assert_keeps_naming(page.play(), &named, 4);
    assert_eq!(page.session().applied(), 3);
}

#[test]
fn undo_takes_back_an_inserted_move_and_names_it() {
    let mut page = cut_before_setting();
    assert!(page.send(Event::Undo).caption().text.starts_with("It was: You cut off Carol."), "{:?}", page.caption());
    assert!(!verbs(&page).contains(&json!("partition")) && verbs(&page).contains(&json!("set")));
}

#[test]
fn undo_spares_replayed_faults_and_then_takes_back_the_setting() {
    let mut page = crash_before_replayed_restart();
    page.wait(3_000).send(Event::Undo);
    assert!(page.caption().text.starts_with("It was: You crashed n3."), "{:?}", page.caption());
    assert_eq!((verbs(&page), page.session().applied()), (vec![json!("crash"), json!("restart")], 2));

    page.send(Event::Undo);
    assert!(page.caption().text.starts_with("It was: You set “Algorithm” to Ring."), "{:?}", page.caption());
    assert_eq!(page.session().run().to_json()["set"].get("algorithm"), None);
    assert_eq!(verbs(&page), ["crash", "restart"]);
}

#[test]
fn undo_reverts_a_setting_that_replayed_the_run_and_keeps_the_crash() {
    let mut page = open("hash-ring");
    let before = page.send(crash("n2")).wait(1_000).session().run().to_json();
    set(&mut page, "replicas", 3);

    page.wait(1_000).send(Event::Undo);
    assert_eq!(page.caption().text, "It was: You set “Replicas” to 3. The earlier run is back.");
    assert_eq!(page.session().run().to_json(), before);
    assert!(page.is_playing());
    assert!(page.send(Event::Undo).commands().is_empty());
}

#[test]
fn undo_reverts_settings_in_a_run_without_commands() {
    let mut page = open("hash-ring");
    let before = page.session().run().to_json();
    set(&mut page, "replicas", 3);
    set(&mut page, "replicas", 4);

    assert_eq!(page.send(Event::Undo).session().run().to_json()["set"]["replicas"], 3);
    assert_eq!(page.send(Event::Undo).session().run().to_json(), before);
    assert!(!page.player.can_undo() && page.player.previous_label().is_none());
}

#[test]
fn undo_names_only_the_gesture_that_it_takes_back() {
    let mut page = open("raft-election");
    page.send(Event::Pause).send(crash("n2")).send(crash("n1")).send(Event::Undo);
    assert!(page.caption().text.starts_with("It was: You crashed Paris. "), "{:?}", page.caption());
}

#[test]
fn every_setting_is_named_by_the_label_of_its_control() {
    for entry in super::entries() {
        let session = catalog::opening_run(entry).unwrap().open().unwrap();
        for control in session.stage().scene.iter().flat_map(|scene| &scene.controls) {
            let param = entry.info.params.iter().find(|param| param.key == control.key).unwrap();
            let sentence = session.name_setting(param, Setting::number(control.min));
            let label = sentence.split(['“', '”']).nth(1).unwrap();
            assert!(control.label.starts_with(label), "{}: {sentence}", entry.info.id);
        }
    }
}

#[test]
fn a_dragged_arrow_is_said_to_be_delayed_or_to_arrive_earlier() {
    for (by_us, words) in [(20_000, "You delayed a message from "), (-1_000, " arrive earlier.")] {
        let mut page = open("vector-clocks");
        let session = page.session();
        let is_delivery = |step: &u64| session.event(*step).is_some_and(|event| event["what"] == "deliver");
        let step = (1..=session.step_count()).find(is_delivery).unwrap();
        let at_us = session.event(step).unwrap()["time_us"].as_u64().unwrap().saturating_add_signed(by_us);

        page.send(Event::Retime { step, at_us });
        assert!(page.caption().title.contains(words), "{:?}", page.caption());
        assert!(page.send(Event::Undo).caption().text.contains(words), "{:?}", page.caption());
    }
}

#[test]
fn a_leader_is_cut_off_only_once_its_last_link_is_cut() {
    let mut page = open("raft-election");
    let cuts = |peers: &[&str]| peers.iter().map(|peer| NamedCommand::Cut(LinkRef::between("n3", peer))).collect();
    page.send(Event::Pause).send(Event::ExecuteAll(cuts(&["n1", "n2", "n5"])));
    assert_eq!(page.caption().title, format!("Tokyo reaches only {}.", page.stage().name(3)));

    page.send(Event::ExecuteAll(cuts(&["n4"])));
    assert_eq!(page.session().goal().title, "Tokyo is cut off.");
}

#[test]
fn a_partition_that_leaves_links_does_not_cut_off() {
    let mut page = Page::of_lab(entry("clocks"));
    page.send(Event::Execute(partition(&[&["n1"], &["n3"]])));
    assert_eq!(page.caption().title, "You separated Alice from Carol.");
}

#[test]
fn a_rewind_past_a_move_says_that_play_repeats_it() {
    let mut page = open("raft-election");
    let move_us = page.time_us();
    page.send(crash("n1")).wait(4_000).send(Event::SeekInSlices(move_us + 1));
    assert!(page.caption().sentences().contains("You crashed"), "{:?}", page.caption());

    page.send(Event::SeekInSlices(move_us / 2));
    assert!(page.caption().title.ends_with("before your latest move."), "{:?}", page.caption());
    page.play().wait(20_000);
    assert!(page.caption().sentences().contains("You crashed"), "{:?}", page.caption());
}

#[test]
fn an_undo_is_not_followed_by_the_answer_to_an_older_move() {
    let mut page = open("raft-election");
    page.send(crash("n1")).wait(4_000).send(crash("n2")).wait(4_000).send(Event::Undo).play();
    assert_keeps_naming(&mut page, "Your last move is undone.", 15);
    assert!(page.send(crash("n4")).caption().title.starts_with("You crashed"));
}
