//! Going back to earlier runs, and carrying them across a reload.

use netsplit_player::{Event, Output};
use serde_json::json;

use crate::page::{Page, buggy_run, crash};

#[test]
fn a_reset_keeps_the_run_only_if_it_was_changed() {
    let mut page = Page::raft();
    assert_eq!(page.send(Event::Reset).player.previous_label(), None);
    let left = page.send(crash("n1")).send(Event::Seek(2_000_000)).session().to_kept();
    assert!(page.send(Event::Reset).commands().is_empty());
    assert_eq!(page.send(Event::GoBack).session().to_kept(), left);
}

#[test]
fn going_back_cycles_through_the_last_five_runs() {
    let mut page = Page::raft();
    for seed in 2..=7 {
        page.send(Event::Reseed(Some(seed)));
    }
    assert_eq!(page.player.previous_label().unwrap(), "seed 6");
    let seeds: Vec<_> = (0..6).map(|_| page.send(Event::GoBack).session().run().seed).collect();
    assert_eq!(seeds, [6, 5, 4, 3, 7, 6]);
}

#[test]
fn a_restart_keeps_playing() {
    assert!(Page::raft().play().send(Event::ChooseVariant("fixed-timeout".into())).is_playing());
    assert!(!Page::raft().send(Event::ChooseVariant("fixed-timeout".into())).is_playing());
}

#[test]
fn runs_and_branches_survive_two_reloads() {
    let mut page = Page::raft();
    let left = page.send(Event::Seek(500_000)).send(crash("n3")).session().to_kept();
    let saved = page.send(Event::Reseed(Some(5))).player.save();
    let saved_again = Page::raft().send(Event::Restore(saved.clone())).player.save();
    assert_eq!(saved_again, saved);
    assert_eq!(Page::raft().send(Event::Restore(saved_again)).send(Event::GoBack).session().to_kept(), left);
}

#[test]
fn a_hundred_branches_survive_a_reload() {
    let mut page = Page::raft();
    for branch in 1..=100 {
        page.send(Event::ShowBranch("a".into())).send(Event::Seek(200_000));
        page.send(Event::Seek(branch * 1_000)).send(crash("n1"));
    }
    let saved = page.player.save();
    let mut restored = Page::raft();
    restored.send(Event::Restore(saved));
    assert_eq!(restored.session().state().branches.len(), 101);
    assert_eq!((restored.session().branch(), restored.commands()), (page.session().branch(), page.commands()));
}

#[test]
fn a_save_of_the_current_branch_restores_it_with_a_notice() {
    let mut page = Page::raft();
    page.send(Event::Reseed(Some(5))).send(Event::Seek(900_000));
    page.send(Event::Seek(500_000)).send(crash("n3")).send(Event::Seek(700_000));

    let mut restored = Page::raft();
    restored.send(Event::Restore(page.player.save_current_branch()));
    assert_eq!((restored.time_us(), restored.session().digest()), (700_000, page.session().digest()));
    assert_eq!((restored.session().state().branches.len(), restored.player.previous_label()), (1, None));
    assert!(restored.outputs.iter().any(|it| matches!(it, Output::Notice(text) if text.contains("too large"))));
}

#[test]
fn a_restored_run_tells_its_story_with_display_names() {
    let mut page = Page::open(&json!({"lab": "paxos"}));
    page.send(Event::Seek(1_000_000));
    assert_eq!(Page::raft().send(Event::Restore(page.player.save())).story(), page.story());
}

#[test]
fn a_damaged_save_changes_nothing() {
    let mut page = Page::raft();
    let before = page.send(Event::Reseed(None)).player.save();
    assert!(page.error_of(Event::Restore(json!({"open": {"run": {"lab": "nothing"}}}))).contains("nothing"));
    assert_eq!(page.player.save(), before);
}

#[test]
fn a_run_that_misses_its_recorded_end_is_reported() {
    let is_error =
        |output: &Output| matches!(output, Output::Error(text) if text.contains("differs from its recording"));
    let mut run = buggy_run();
    assert!(!Page::open(&run).outputs.iter().any(is_error));
    run["seed"] = json!(987_654);
    assert!(Page::open(&run).outputs.iter().any(is_error));
}
