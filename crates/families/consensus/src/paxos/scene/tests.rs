//! The stage at the key moments, and its layout under every kind of run.

use testkit::scene::{
    bug_run, callout_id, callout_title, card, check, headline_values, key_moment, message_labels, save, scene, values,
};

use super::*;
use crate::paxos::ENTRY;
use crate::paxos::lab::tests::{gap_in_slot_2, paxos, propose};

fn log(scene: &Scene, owner: usize) -> Vec<&str> {
    let shelf = scene.shelves.iter().find(|shelf| shelf.owner == owner).unwrap();
    shelf.cells.iter().map(|cell| cell.text.as_str()).collect()
}

#[test]
fn the_key_moment_ends_in_a_livelock() {
    let session = key_moment(&ENTRY);
    save(&session, "key");
    assert_eq!(callout_id(&session), "livelock");
    assert!(message_labels(&session).contains(&"no".to_owned()));
    assert_eq!(values(&card(&session, "n1")), ["4.1", ""]);
    assert_eq!(headline_values(&session)[1], "112 ms");
    check(&mut paxos("").session_at_ms(0), 300_000);
}

#[test]
fn a_later_proposer_adopts_the_chosen_value() {
    let scenario =
        paxos("duel=off").commands([propose(1, "p1", 10), cmd::crash("p1").at_ms(45), propose(60, "p2", 20)]);
    assert_eq!(callout_title(&scenario.session_at_ms(59)), "10 is chosen.");
    // The tour asks here what the next proposer will do.
    assert_eq!(scene(&scenario.session_at_ms(59)).callout.unwrap().text, "A quorum accepted it in the same ballot.");
    save(&scenario.session_at_ms(83), "promise");
    assert_eq!(message_labels(&scenario.session_at_ms(83))[0], "promise, has 10");
    let session = scenario.session_at_ms(91);
    save(&session, "adopted");
    assert_eq!(callout_title(&session), "Proposer 2 has to propose 10.");
    assert_eq!(values(&card(&session, "p2")), ["1.2", "20", ""]);
    assert!(scene(&session).key_moment);
    assert_eq!(scene(&session).groups[0].label, "10 accepted by 3 of 3: quorum is 2");
    assert_eq!(values(&card(&scenario.session_at_ms(200), "p2")), ["1.2", "20", "10"]);
}

#[test]
fn a_single_value_has_its_voters_outlined_instead_of_a_log() {
    let scenario = paxos("duel=off").commands([cmd::crash("n1").at_ms(0), propose(1, "p1", 10)]);
    assert!(scene(&scenario.session_at_ms(5)).groups[0].members.is_empty());
    let chosen = scene(&scenario.session_at_ms(200));
    assert_eq!(
        (chosen.groups[0].label.as_str(), &chosen.groups[0].members),
        ("10 accepted by 2 of 3: quorum is 2", &vec![1, 2])
    );
    assert!(chosen.shelves.iter().all(|shelf| shelf.label == "Ballots, in order"));
    let multi = scene(&scenario.set("multi=on").session_at_ms(200));
    assert!(multi.groups.is_empty());
    assert_eq!((log(&multi, 1), multi.shelves[1].cells[0].state), (vec!["10"], CellState::Done));
}

#[test]
fn a_gap_is_shown_then_filled_then_fetched() {
    let scenario = gap_in_slot_2().at_ms(200, cmd::restart("p1"));
    let [gap, filled, caught_up] = [118, 185, 225].map(|ms| scenario.session_at_ms(ms));
    save(&gap, "gap");
    save(&filled, "no-op");
    assert_eq!(callout_title(&gap), "Later slots wait for slot 2.");
    assert!(scene(&gap).callout.unwrap().text.starts_with("Slot 2 is a gap."));
    assert_eq!(log(&scene(&gap), 0), ["31", "", "33"]);
    assert_eq!(callout_title(&filled), "Proposer 2 fills slot 2 with a no-op.");
    assert_eq!(callout_title(&caught_up), "Proposer 1 caught up.");
    assert_eq!(log(&scene(&caught_up), 3), ["31", "noop", "33", "40"]);
    check(&mut scenario.session_at_ms(0), 300_000);
}

#[test]
fn each_bug_ends_with_its_callout() {
    for variant in &ENTRY.info.variants[1..] {
        let (mut session, end_us) = bug_run(&ENTRY, variant.id);
        check(&mut session, end_us);
        save(&session, variant.id);
        let expected = if variant.id == "leaves-gaps" { "gap" } else { "conflict" };
        assert_eq!(callout_id(&session), expected, "{}", variant.id);
    }
}

#[test]
fn the_largest_clusters_fit() {
    for (name, settings) in [("largest", "multi=on"), ("largest-pipeline", "pipeline=on")] {
        let scenario = paxos("nodes=5 proposers=3 backoff=on").set(settings).at_ms(300, cmd::crash("n1"));
        let mut session = scenario.at_ms(400, cmd::add_node("n6")).session_at_ms(0);
        save(&paxos("nodes=5 proposers=3 backoff=on").set(settings).session_at_ms(500), name);
        check(&mut session, 800_000);
    }
}
