//! Delivery by hand, as the page drives it.

use lab::commands::{MessageAct, NamedCommand};
use netsplit_player::{Event, Side};
use serde_json::json;

use crate::page::Page;

/// Proposer 1 has sent its prepares, and they wait.
fn paxos() -> Page {
    let mut page = Page::open(&json!({"lab": "paxos", "set": {"nodes": 3, "proposers": 2, "duel": "off"}}));
    page.send(Event::Seek(0)).send(Event::Execute(NamedCommand::ByHand)).wait(3_000);
    page.send(Event::ExecuteJson(json!({"do": "request", "node": "p1", "op": {"propose": 7}}))).play().wait(3_000);
    page
}

fn act_on_first(page: &mut Page, act: MessageAct) {
    let command = page.session().message_command(page.session().waiting_messages()[0].id, act);
    page.send(Event::Execute(command));
}

fn kinds(page: &Page) -> Vec<&'static str> {
    page.session().waiting_messages().iter().map(|message| message.kind).collect()
}

#[test]
fn each_step_plays_until_the_run_is_at_rest_and_gets_its_answer() {
    let mut page = paxos();
    assert_eq!((kinds(&page), page.is_playing()), (vec!["prepare"; 3], false));

    act_on_first(&mut page, MessageAct::Deliver);
    page.wait(3_000);
    assert_eq!((kinds(&page), page.is_playing()), (vec!["prepare", "prepare", "promise"], false));
    let answer = page.player.run(Side::First).caption().sentences();
    assert!(answer.contains("promises"), "{answer}");
}

#[test]
fn a_run_does_not_depend_on_how_fast_the_user_clicks() {
    let digest = |wait_ms| {
        let mut page = paxos();
        for act in [MessageAct::Deliver, MessageAct::Drop, MessageAct::Deliver] {
            act_on_first(&mut page, act);
            page.wait(wait_ms);
        }
        page.wait(3_000).session().state_hash()
    };
    assert_eq!(digest(20), digest(3_000));
}

#[test]
fn deliver_all_also_delivers_the_replies_and_play_ends_delivery_by_hand() {
    let mut page = paxos();
    page.send(Event::TakeNextStep).wait(20_000);
    assert_eq!((kinds(&page), page.is_playing()), (vec![], false));
    assert!(page.story().iter().any(|line| line.contains("chosen")), "{:?}", page.story());

    assert!(page.send(Event::TogglePlay).is_playing() && !page.session().is_by_hand());
}

#[test]
fn undo_takes_back_one_step() {
    let mut page = paxos();
    act_on_first(&mut page, MessageAct::Drop);
    assert_eq!(kinds(page.wait(3_000)).len(), 2);
    assert_eq!(kinds(page.send(Event::Undo).wait(3_000)).len(), 3);
}

#[test]
fn an_impossible_starting_log_is_refused_and_the_run_stays() {
    let mut page = Page::open(&json!({"lab": "raft-log"}));
    let before = page.player.save();
    let log = &page.session().run().entry.info.capabilities.given.unwrap().fields[0];
    let give = |text: &str| Event::GiveState { node: "n1".into(), texts: vec![(log, text.into())] };

    assert!(page.error_of(give("2 1")).contains("decrease"));
    assert_eq!(page.player.save(), before);
    assert!(page.send(give("1 1 2")).wait(3_000).session().is_by_hand());
    assert_eq!(page.session().run().to_json()["given"], json!({"n1": {"log": [1, 1, 2]}}));
}

#[test]
fn an_answer_keeps_the_spelling_of_an_id() {
    let mut page = Page::open(&json!({"lab": "raft-election"}));
    page.send(Event::Seek(0)).send(Event::Execute(NamedCommand::ByHand)).wait(3_000);
    page.send(Event::Execute(NamedCommand::Fire { node: "n2".into(), index: 0 })).wait(5_000);
    assert!(page.player.run(Side::First).caption().title.starts_with("n2 starts an election"));
}
