//! A setting that restarts the run is answered, although it gives no command.

use lab::input::params::Setting;
use netsplit_player::{CaptionSource, Event};
use serde_json::json;

use super::entry;
use crate::page::{Page, crash};

fn set(page: &mut Page, key: &str, value: u64) {
    let param = page.session().run_as_opened().entry.info.params.iter().find(|param| param.key == key).unwrap();
    page.send(Event::ChangeSetting { param, setting: Setting::number(value) });
}

#[test]
fn a_restart_is_named_until_it_has_been_read() {
    let mut page = Page::of_lab(entry("hash-ring"));
    let prompt = page.caption().title.clone();
    set(&mut page, "replicas", 3);
    assert_eq!(page.caption().title, "The run started over.");
    assert!(page.caption().text.starts_with("You set “Replicas” to 3. More copies survive"), "{:?}", page.caption());
    assert_eq!(page.wait(2_000).caption().source, CaptionSource::Answer);
    assert_eq!(page.wait(7_000).caption().title, prompt);
}

#[test]
fn a_changed_ring_is_said_to_be_replayed_until_the_next_move() {
    let mut page = Page::of_lab(entry("hash-ring"));
    set(page.wait(1_000).send(Event::AddServer).wait(1_000), "replicas", 2);
    assert_eq!(page.wait(1_000).caption().title, "The run was replayed from the start.");
    assert_eq!(page.send(crash("n1")).caption().title, "You crashed Paris.");
}

#[test]
fn faults_are_said_to_be_repeated_only_if_they_are() {
    for (key, value, is_repeated) in [("keys", 2, true), ("n", 7, false)] {
        let mut page = Page::of_lab(entry("quorum"));
        set(page.wait(1_000).send(crash("n1")), key, value);
        assert_eq!(page.caption().title.ends_with("will repeat your faults."), is_repeated, "{:?}", page.caption());
        assert_eq!(page.commands().iter().any(|command| command["do"] == "crash"), is_repeated);
    }
}

#[test]
fn a_slowed_service_is_among_the_repeated_faults() {
    let mut page = Page::of_lab(entry("bulkhead"));
    page.wait(1_000).send(Event::ExecuteJson(json!({"do": "request", "node": "n3", "op": {"slow": 2000}})));
    let param = page.session().run_as_opened().entry.info.params.iter().find(|param| !param.live).unwrap();
    let session = page.wait(1_000).session();
    let run = session.restarted_with(param, session.run_as_opened().settings.get(&[], param));
    assert!(run.commands.iter().any(|it| matches!(it.command, lab::prelude::Command::Request { .. })));
}

#[test]
fn a_repeated_fault_is_announced_after_a_newer_move() {
    let mut page = Page::of_lab(entry("quorum"));
    set(page.wait(8_000).send(crash("n1")), "keys", 2);
    page.wait(500).send(crash("n2"));

    page.watch(20_000.0, |it| it.caption().title == "An earlier fault is repeated.");
    assert!(page.caption().text.starts_with("It was: You crashed "), "{:?}", page.caption());
    assert_eq!(page.stage().nodes[0].condition, view::Condition::Crashed);
}

#[test]
fn a_step_knows_when_a_carried_setting_disables_its_button() {
    let mut page = Page::of_lab(entry("race"));
    assert!(!page.run().guide_step().is_blocked_by_settings);

    let commands = page.run().guide_step().goal.actions[0].1.clone();
    page.send(Event::ExecuteAll(commands)).wait(2_000);
    assert!(!page.run().guide_step().is_blocked_by_settings);

    set(&mut page, "guard", 2);
    assert!(page.wait(1_000).run().guide_step().is_blocked_by_settings);
}

#[test]
fn an_old_failure_is_not_held_against_a_repair() {
    let mut page = Page::of_lab(entry("two-phase-commit"));
    page.send(crash("n3")).wait(1_000);
    let request = json!({"do": "request", "node": "n1", "op": {"transfer": ["n2", ["n3"], 10]}});
    page.send(Event::ExecuteJson(request)).wait(15_000);
    let totals = page.session().facts().totals;
    assert!(totals.failed + totals.aborted > 0, "{totals:?}");

    page.send(Event::ExecuteJson(json!({"do": "restart", "node": "n3"})));
    assert_eq!(page.wait(4_000).caption().basis, None);
    set(&mut page, "timeout-ms", 10);
    assert_eq!(page.wait(4_000).caption().basis, None);
}
