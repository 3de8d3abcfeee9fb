//! Commands, branches, undo and the display options.

use netsplit_player::{Event, Selection, Side};
use serde_json::json;
use view::Picture;
use view::lens::LensKind;

use crate::page::{Page, buggy_run, crash, run};

#[test]
fn a_command_applies_at_the_drawn_time_and_playback_continues() {
    let mut page = Page::raft();
    page.play().wait(140).send(crash("n1"));
    assert_eq!((&page.commands()[0]["at_us"], page.is_playing()), (&json!(1_140_000), true));
}

#[test]
fn a_refused_command_changes_nothing() {
    let mut page = Page::raft();
    let before = page.player.save();
    assert!(page.error_of(crash("n9")).contains("n9"));
    assert_eq!(page.player.save(), before);
}

#[test]
fn acting_in_the_past_keeps_the_old_future_as_a_branch_with_its_own_story() {
    let mut page = Page::raft();
    let (digest, story) = (page.session().state_hash(), page.story());
    page.send(Event::Seek(500_000));
    assert!(page.handle(Side::First, crash("n3")).first.branch);
    page.send(Event::Seek(1_000_000));
    assert_ne!(page.session().state_hash(), digest);
    assert_ne!(page.story(), story);
    page.send(Event::ShowBranch("a".into()));
    assert_eq!((page.session().state_hash(), page.story()), (digest.clone(), story.clone()));
    page.send(Event::ShowBranch("b".into())).send(Event::Undo);
    assert_eq!((page.session().state_hash(), page.story()), (digest, story));
}

#[test]
fn a_message_sent_during_a_pause_plays_briefly() {
    let mut page = Page::open(&json!({"lab": "clocks"}));
    let start_us = page.send(Event::SetSpeed(Some(0.5))).time_us();
    assert!(page.send(Event::SendMessage { sender: 0, receiver: 1, at_us: None }).is_playing());
    page.wait(3_000);
    assert_eq!((page.time_us(), page.is_playing()), (start_us + 750_000, false));
}

#[test]
fn a_selected_message_is_deselected_when_it_arrives() {
    let mut page = Page::raft();
    let message = page.stage().messages[0].clone();
    page.send(Event::Select(Some(Selection::Message(message.id)))).send(Event::Seek(message.due_us - 1));
    assert!(page.player.display().selected.is_some());
    assert_eq!(page.send(Event::Seek(message.due_us)).player.display().selected, None);
}

#[test]
fn the_picture_and_the_lenses_stay_until_the_lab_changes() {
    let mut page = Page::raft();
    page.send(Event::ShowPicture(Picture::SpaceTime)).send(Event::OpenOnlyLens(LensKind::Code)).send(Event::Reset);
    let display = page.player.display();
    assert_eq!((display.picture, &display.lenses), (Picture::SpaceTime, &vec![LensKind::Code]));
    let ring = run(&json!({"lab": "hash-ring"}));
    let lenses = ring.entry.info.opening.lenses;
    let display = page.send(Event::Open { run: ring.into(), time_us: None, archives: true }).player.display();
    assert_eq!((display.picture, &display.lenses[..]), (Picture::Ring, lenses));
}

#[test]
fn an_unknown_lens_is_named_and_the_others_open() {
    let mut page = Page::raft();
    let error = page.error_of(Event::RequestNamedLenses(vec!["x-ray".into(), "checks".into()]));
    assert!(error.starts_with("lens: unknown lens x-ray; expected one of "), "{error}");
    assert_eq!(page.player.display().requested_lenses, [LensKind::Checks]);
}

#[test]
fn an_explanation_pauses_before_its_violation_but_links_to_it() {
    assert_eq!(Page::raft().error_of(Event::Explain), "this run has no violation so far");
    let mut page = Page::open(&buggy_run());
    let step = page.session().violation().unwrap().step;
    page.send(Event::Explain);
    assert_eq!((page.session().step_count(), page.player.display().picture), (step - 1, Picture::SpaceTime));
    let linked = session::link::decode(catalog::catalog(), &page.player.link().unwrap()).unwrap();
    assert_eq!(linked.end.unwrap().step, step);
    assert!(page.send(Event::Undo).player.explanation().is_none(), "it ends with its violation");
}

#[test]
fn the_timeline_follows_commands_undo_and_time() {
    let mut page = Page::raft();
    let marks = |page: &Page| page.session().strip().marks.iter().map(|mark| mark.text.clone()).collect::<Vec<_>>();
    assert_eq!(marks(page.send(crash("n1"))), ["n1 crashed"]);
    // The other command has the same step and time.
    assert_eq!(marks(page.send(Event::Undo).send(crash("n2"))), ["n2 crashed"]);
    assert_eq!(page.send(Event::Seek(3_000_000)).session().strip().branches[0].explored_us, 3_000_000);
}
