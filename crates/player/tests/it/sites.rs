//! Dragging servers between sites.

use lab::input::sites::SiteFault;
use netsplit_player::{Event, Side};
use serde_json::json;

use crate::page::Page;

fn open() -> Page {
    let sites = json!([{"name": "Oslo", "servers": ["n1", "n2"]}, {"name": "Lima", "servers": ["n3"]}]);
    let mut page = Page::open(&json!({"format": 6, "lab": "raft-election", "sites": sites}));
    page.send(Event::Seek(1_000_000));
    page
}

fn drag_to_site(page: &mut Page, id: &str, site: usize) {
    let spot = page.player.run(Side::First).layout().unwrap().sites()[site].rect.center();
    page.drag(id, spot).wait(100);
}

fn sizes(page: &Page) -> Vec<usize> {
    page.session().sites().list().iter().map(|site| site.servers.len()).collect()
}

#[test]
fn a_drop_in_another_site_moves_the_server_and_keeps_the_time() {
    let mut page = open();
    drag_to_site(&mut page, "n1", 1);
    assert_eq!((sizes(&page), page.time_us()), (vec![1, 2], 1_000_000));

    page.send(Event::SummarizeSites { verdict: "Writes stop if you lose Lima.".into(), details: String::new() });
    let caption = page.player.run(Side::First).caption();
    assert_eq!(caption.title, "Writes stop if you lose Lima.");
    assert!(caption.text.ends_with("to Lima."), "{}", caption.text);

    assert_eq!(page.play().wait(20_000).player.run(Side::First).caption().title, "Writes stop if you lose Lima.");
}

#[test]
fn undo_takes_back_faults_and_edits_in_their_order() {
    let mut page = open();
    drag_to_site(&mut page, "n1", 1);
    drag_to_site(&mut page, "n2", 1);
    page.send(crate::page::crash("n3"));

    assert_eq!((sizes(page.send(Event::Undo)), page.commands().len()), (vec![0, 3], 0));
    assert_eq!(sizes(page.send(Event::Undo)), [1, 2]);
    assert_eq!(sizes(page.send(Event::Undo)), [2, 1]);
    assert!(!page.player.can_undo());
}

#[test]
fn the_instructions_stay_through_the_first_election() {
    let mut page = open();
    page.send(Event::Seek(0)).play().wait(20_000);
    assert_eq!(page.player.run(Side::First).caption().title, "Will this cluster survive?");
}

#[test]
fn a_client_stays_in_its_site() {
    let mut page = open();
    drag_to_site(&mut page, "c1", 1);
    assert_eq!(sizes(&page), [2, 1]);
    assert_eq!(page.player.run(Side::First).caption().title, "That one stays in its site.");
}

#[test]
fn an_arrow_key_moves_a_server_to_the_next_site() {
    let mut page = open();
    page.send(Event::NudgeNode { node: "n3".into(), dx: 16, dy: 0 }).wait(100);
    assert_eq!(sizes(&page), [3, 0]);
}

#[test]
fn losing_half_of_the_servers_is_explained_by_the_lost_majority() {
    let sites = json!([
        {"name": "Oslo", "servers": ["n1", "n4"]},
        {"name": "Lima", "servers": ["n2"]},
        {"name": "Rome", "servers": ["n3"]},
    ]);
    let set = json!({"pre-vote": "on", "check-quorum": "on", "election-timeout-ms": "200..400"});
    let mut page = Page::open(&json!({"format": 6, "lab": "raft-election", "sites": sites, "set": set}));
    page.send(Event::Seek(1_500_000)).send(Event::ApplySiteFaults(vec![SiteFault::Crash(0)])).play();

    let mut captions = Vec::new();
    for _ in 0..40 {
        captions.push(page.wait(500).player.run(Side::First).caption().sentences());
    }
    captions.dedup();
    assert!(captions.iter().all(|caption| !caption.contains("pre-vote")), "{captions:#?}");
    assert!(captions.last().unwrap().contains("has only 2 of 4 members"), "{captions:#?}");
    assert_eq!(page.stage().scene.as_ref().unwrap().callout.as_ref().unwrap().title, "No majority is left.");
}

#[test]
fn the_survival_verdict_is_withdrawn_while_the_membership_is_another() {
    let verdict = "Writes stop if you lose Oslo.";
    let mut page = open();
    page.send(Event::SummarizeSites { verdict: verdict.into(), details: String::new() }).send(crate::page::crash("n3"));
    assert_eq!(page.session().goal().title, verdict, "a fault changes no membership");

    page.send(Event::ExecuteJson(json!({"do": "request", "node": "n1", "op": {"remove-server": "n3"}})));
    assert!(page.session().has_changed_membership());
    assert_eq!(page.session().goal().title, "Will this cluster survive?");
    assert_eq!(page.send(Event::Undo).session().goal().title, verdict);
}
