//! The CRDT scene at its key moments.

use lab::cmd;
use lab::prelude::{CellState, Content, Mark};
use session::Session;
use sim::NodeId;
use testkit::Scenario;
use testkit::scene::{
    bug_run, callout_id, callout_title, card, check, headline_values, key_moment, message_labels, save, scene,
    step_to_callout, values,
};

use crate::crdt::lab::CrdtLab;
use crate::crdt::words::author_hue;
use crate::crdt::{ENTRY, Op};

fn idle(settings: &str) -> Scenario<CrdtLab> {
    Scenario::of_story(&ENTRY).set(settings)
}

#[test]
fn generated_edits_never_repeat_a_word() {
    let mut session = idle("update-every-ms=200")
        .at_ms(2_000, cmd::partition(&[&["n1"], &["n2", "n3"]]))
        .at_ms(4_000, cmd::heal_all())
        .session_at_ms(0);
    let mut longest = 0;
    for time_ms in (0..10_000).step_by(100) {
        session.seek(time_ms * 1_000);
        for shelf in scene(&session).shelves {
            let words: sim::Set<&str> = shelf.cells.iter().map(|cell| cell.text.as_str()).collect();
            assert_eq!(words.len(), shelf.cells.len(), "at {time_ms} ms: {:?}", shelf.cells);
            longest = longest.max(words.len());
        }
    }
    assert!(longest >= 5);
}

/// Alice and Bob make one update each at 500 ms, across a partition that heals after one second.
fn partitioned(settings: &str, alice: Op, bob: Op) -> Scenario<CrdtLab> {
    idle(settings)
        .at_ms(500, cmd::partition(&[&["n1"], &["n2", "n3"]]))
        .at_ms(500, cmd::request("n1", alice))
        .at_ms(500, cmd::request("n2", bob))
        .at_ms(1_000, cmd::heal_all())
}

fn cells(session: &Session, node: usize) -> Vec<String> {
    scene(session).shelves[node].cells.iter().map(|cell| cell.text.clone()).collect()
}

#[test]
fn the_first_button_merges_two_words_at_every_replica() {
    let commands = (ENTRY.info.guide.actions[0].commands)().into_iter().map(|command| command.at_ms(3_000));
    let session = idle("").commands(commands).session_at_ms(5_000);
    assert_eq!([0, 1, 2].map(|node| cells(&session, node)), [["eggs", "milk"]; 3]);
}

#[test]
fn a_plain_opening_draws_each_list_once_below_its_owner() {
    let mut session = session::Run::of_opening(&ENTRY).unwrap().into_plain().unwrap().open().unwrap();
    session.go_to_opening();

    for expected in [
        ["eggs 1B, milk 1A"; 3],
        ["tea 7A, eggs 1B, milk 1A", "jam 7B, eggs 1B, milk 1A", "jam 7B, eggs 1B, milk 1A"],
        ["jam 7B, tea 7A, eggs 1B, milk 1A"; 3],
        ["Fri, Mon"; 3],
    ] {
        session.execute_all(&session.goal().actions[0].1).unwrap();
        let until_us = session.time_us() + 2_000_000;
        check(&mut session, until_us);

        let scene = scene(&session);
        assert!(scene.shelves.is_empty() && scene.cards.iter().all(|card| card.rows.is_empty()));
        assert_eq!(scene.board.len(), 3);
        for (node, part) in scene.board.iter().enumerate() {
            let Content::Strips(strips) = &part.content else { panic!("no list") };
            let words: Vec<_> = strips.rows[0].cells.iter().map(|cell| cell.text.as_str()).collect();
            assert_eq!((part.owner, words.join(", ").as_str()), (Some(node), expected[node]));
        }
    }
}

#[test]
fn a_run_with_generated_edits_opens_with_a_word_on_its_way() {
    let mut session = idle("update-every-ms=800").session_at_opening();
    save(&session, "opening");
    assert!(message_labels(&session).len() >= 2);
    check(&mut session, 4_000_000);
}

#[test]
fn the_merged_text_keeps_the_colors_of_its_authors() {
    let session = key_moment(&ENTRY);
    save(&session, "key");
    assert_eq!(callout_id(&session), "converged");
    for node in 0..3 {
        assert_eq!(cells(&session, node), ["eggs", "milk", "tea"]);
        let hues: Vec<_> = scene(&session).shelves[node].cells.iter().map(|cell| cell.hue).collect();
        assert_eq!(hues, [1, 0, 2].map(|author| author_hue(NodeId(author))));
    }
}

#[test]
fn texts_diverge_across_a_partition_and_playback_slows_for_the_merge() {
    let mut session = partitioned("", Op::Insert(0, "milk ".into()), Op::Insert(0, "eggs ".into())).session_at_ms(570);
    save(&session, "diverged");
    assert_eq!(callout_id(&session), "diverged");
    assert_eq!([cells(&session, 0), cells(&session, 1)], [["milk"], ["eggs"]]);
    assert_eq!(headline_values(&session), ["2", "0"]);
    assert!((100..200).any(|tick| {
        session.seek(tick * 10_000);
        scene(&session).key_moment
    }));
    step_to_callout(&mut session, "converged", 2_500_000);
    assert!(!scene(&session).key_moment);
}

#[test]
fn a_counter_shows_one_count_per_author() {
    let session = partitioned("type=counter", Op::Add(4), Op::Add(-1)).session_at_ms(2_000);
    save(&session, "counter");
    assert_eq!(cells(&session, 2), ["+4", "−1", "0"]);
    assert_eq!(values(&card(&session, "n1")), ["3", "+4"]);
}

#[test]
fn a_concurrent_add_wins_with_its_own_tag() {
    let session = partitioned("type=set", Op::RemoveItem("tea".into()), Op::AddItem("tea".into()))
        .at_ms(0, cmd::request("n1", Op::AddItem("tea".into())))
        .session_at_ms(2_000);
    assert_eq!(cells(&session, 0), ["tea"]);
    assert_eq!(scene(&session).shelves[0].cells[0].hue, author_hue(NodeId(1)));
}

#[test]
fn a_register_shows_its_lost_sibling_until_the_next_write() {
    let mut session = partitioned("type=register", Op::Write("red".into()), Op::Write("blue".into()))
        .at_ms(2_100, cmd::request("n3", Op::Write("pink".into())))
        .session_at_ms(2_000);
    save(&session, "register");
    assert_eq!(callout_id(&session), "write-dropped");
    assert_eq!(cells(&session, 0), ["blue", "red"]);
    assert_eq!(scene(&session).shelves[0].cells[1].state, CellState::Lost);
    assert_eq!(headline_values(&session), ["0", "1"]);
    session.seek(3_000_000);
    assert_eq!((cells(&session, 0), callout_title(&session)), (vec!["pink".to_owned()], String::new()));
}

#[test]
fn a_crashed_replica_shows_its_disk_and_fails_writes() {
    let session = idle("")
        .at_ms(0, cmd::request("n2", Op::Insert(0, "bananas".into())))
        .at_ms(300, cmd::crash("n2"))
        .at_ms(400, cmd::request("n2", Op::Insert(0, "tea ".into())))
        .at_ms(400, cmd::request("n1", Op::Insert(0, "jam ".into())))
        .session_at_ms(1_000);
    assert_eq!(cells(&session, 1), ["bana", "nas"]);
    assert_eq!(headline_values(&session), ["1", "1"]);
}

#[test]
fn an_edit_that_overtakes_its_dependency_is_held_back() {
    let session = idle("latency-ms=20..20")
        .at_ms(0, cmd::delay("n1", "n3", 900))
        .at_ms(0, cmd::request("n1", Op::Insert(0, "tea ".into())))
        .at_ms(25, cmd::request("n2", Op::Insert(4, "milk ".into())))
        .session_at_ms(47);
    assert_eq!(callout_id(&session), "held-back");
    assert!(cells(&session, 2).is_empty());
}

#[test]
fn each_bug_is_explained() {
    for (variant, id) in [
        ("counter-by-last-write", "wrong-count"),
        ("set-without-tags", "not-removed"),
        ("rga-without-causality", "texts-differ"),
    ] {
        let (mut session, end_us) = bug_run(&ENTRY, variant);
        session.seek(end_us);
        save(&session, variant);
        assert_eq!(callout_id(&session), id);
        assert!(scene(&session).cards.iter().any(|card| card.rows[0].mark == Mark::Wrong));
        check(&mut session, 2_000_000);
    }
}

#[test]
fn the_smallest_and_largest_clusters_fit() {
    for (name, settings) in [("two", "nodes=2 type=set"), ("five", "nodes=5 type=register"), ("nine", "nodes=9")] {
        let mut session = idle("update-every-ms=800").set(settings).session_at_ms(1_000);
        save(&session, name);
        check(&mut session, 1_400_000);
    }
}

#[test]
fn the_cards_show_the_ids_that_order_concurrent_insertions() {
    let scenario = partitioned("", Op::Insert(0, "milk ".into()), Op::Insert(0, "eggs ".into()));
    let diverged = scenario.session_at_ms(570);
    for (node, id) in [("n1", "ID 1A"), ("n2", "ID 1B")] {
        assert!(card(&diverged, node).rows.iter().any(|row| row.label == id), "{:?}", card(&diverged, node).rows);
    }
    assert_eq!(cells(&scenario.session_at_ms(3_000), 0), ["eggs", "milk"], "the higher ID comes first");
}
