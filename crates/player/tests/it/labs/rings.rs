//! Free play in the hash ring and in Chord: the answers to the moves that readers make first.

use netsplit_player::ring::RingEvent;
use netsplit_player::{Event, Selection};
use serde_json::{Value, json};
use view::geometry::{Point, Size};

use super::entry;
use crate::page::{Page, crash};

fn open(lab: &str) -> Page {
    let mut page = Page::of_lab(entry(lab));
    page.frame_ms = 100.0;
    page.wait(2_000);
    page
}

fn request(node: &str, op: Value) -> Event {
    Event::ExecuteJson(json!({"do": "request", "node": node, "op": op}))
}

fn partition(one: &[&str], other: &[&str]) -> Event {
    Event::ExecuteJson(json!({"do": "partition", "groups": [one, other]}))
}

/// Watches until the caption has a title, and returns its smaller line.
#[track_caller]
fn watch_for(page: &mut Page, title: &str) -> String {
    for _ in 0..300 {
        if page.caption().title == title {
            return page.caption().text.clone();
        }
        page.frame();
    }
    panic!("no “{title}”, but {:?}", page.caption());
}

fn description(page: &Page) -> &str {
    &page.run().layout().unwrap().custom.as_ref().unwrap().description
}

fn second_headline(page: &Page) -> String {
    let headline = &page.stage().scene.as_ref().unwrap().headlines[1];
    format!("{}: {}", headline.label, headline.value)
}

#[test]
fn a_crash_costs_only_that_servers_keys_and_three_replicas_mask_it() {
    let mut page = open("hash-ring");
    let text = watch_for(page.send(crash("n3")), "1 of 24 keys is out of reach.");
    assert!(text.ends_with("Other keys can be read, but wait behind each timeout."), "{text}");
    assert!(description(&page).contains("1 key out of reach"));

    let totals = page.send(Event::Seek(30_000_000)).session().facts().totals;
    assert!(totals.failed > 0 && totals.served > 10 * totals.failed, "{totals:?}");
    assert!(page.run().violation().is_none());

    watch_for(page.wait(3_000).send(Event::TakeNextStep).play(), "Every key still has a quorum.");
}

#[test]
fn a_line_around_two_servers_names_them_and_their_keys() {
    let mut page = open("hash-ring");
    page.send(Event::ExecuteJson(json!({"do": "partition", "groups": [["n2", "n3"], ["n1", "n4", "c1", "a1"]]})));
    let text = watch_for(&mut page, "14 of 24 keys are out of reach.");
    assert!(text.contains("Client gets no reply from Lima and Tokyo"), "{text}");
    assert!(description(&page).contains("14 keys out of reach"));

    watch_for(page.send(Event::ExecuteJson(json!({"do": "heal-all"}))), "Every key is within reach.");
}

#[test]
fn a_dead_server_blocks_its_handoff_until_it_is_forced_out_with_its_keys() {
    let mut page = open("hash-ring");
    page.send(crash("n2")).wait(1_000).send(Event::Ring(RingEvent::ToggleMember("n2".into())));
    let text = watch_for(&mut page, "The handoff is waiting for Lima.");
    assert!(text.contains("Lima is down, so the switch to this new ring cannot finish."), "{text}");
    assert_eq!(second_headline(&page), "Keys last moved: –");

    watch_for(page.send(Event::TakeNextStep), "13 of 24 keys were lost.");
    assert_eq!(second_headline(&page), "Keys lost: 13");
    assert!(description(&page).contains("13 keys lost") && !description(&page).contains("moved"));
    assert_eq!(page.session().facts().harm.lost_writes, 13);
}

#[test]
fn a_running_server_that_is_forced_out_hands_over_some_of_its_keys() {
    let mut page = open("hash-ring");
    let text = watch_for(page.send(request("a1", json!({"force-remove": "n2"}))), "9 of 24 keys were lost.");
    assert!(text.ends_with("4 other keys moved."), "{text}");
}

#[test]
fn a_handoff_that_waits_for_one_server_names_it_in_its_reason() {
    let mut page = open("hash-ring");
    page.send(partition(&["n4"], &["n1", "n2", "n3", "c1", "a1"])).wait(4_000);
    page.send(request("a1", json!({"virtual-nodes": 16}))).wait(4_000);

    let text = watch_for(&mut page, "The handoff is waiting for Oslo.");
    assert!(text.contains("gets no reply from Oslo, so the switch to this new ring cannot finish."), "{text}");
}

#[test]
fn a_full_disk_blocks_only_writes() {
    let mut page = open("hash-ring");
    page.send(Event::ExecuteJson(json!({"do": "disk", "node": "n4", "mode": "full"})));
    watch_for(&mut page, "5 of 24 keys are read-only.");

    page.send(Event::Select(Some(Selection::Node("n4".into()))));
    assert_eq!(page.caption().text, "Oslo has a full disk, so writes to it time out.");
    page.send(Event::Select(Some(Selection::Node("c1".into()))));
    assert_eq!(page.caption().title, "Client’s writes to 1 server time out.");
}

#[test]
fn new_names_are_not_said_to_place_a_server_that_was_moved_by_hand() {
    let mut page = open("hash-ring");
    page.send(request("a1", json!({"token": ["n2", 0, 1_u32 << 31]}))).wait(8_000);
    page.send(request("a1", json!({"hash-names": "cache-a, cache-b"})));

    let text = watch_for(&mut page, "The ring now hashes the new names.");
    assert!(text.ends_with("owns 41% of the ring."), "{text}");
}

#[test]
fn the_answer_to_a_drag_counts_the_keys_of_its_preview() {
    let mut page = open("hash-ring");
    let grab = RingEvent::Grab { node: Some("n1".into()), spot: page.center("n1") };
    let Size { width, height } = page.stage().size();
    page.send(Event::Ring(grab)).send(Event::Ring(RingEvent::Drag(Point::new(width / 2.0, height))));
    let preview = description(&page).split("would move: ").nth(1).unwrap().split('.').next().unwrap().to_owned();
    assert_ne!(preview, "0 of 24");

    let caption = page.send(Event::Ring(RingEvent::Drop)).wait(10_000).caption();
    assert!(caption.title.starts_with(&format!("{preview} keys moved")), "{preview}: {caption:?}");
    assert!(caption.text.starts_with("You moved Paris."), "{caption:?}");
}

#[test]
fn refusals_give_their_reasons() {
    for (node, op, title, reason) in [
        ("a1", json!({"add-server": "n2"}), "The ring does not change.", "Lima is already on the ring."),
        ("n1", json!({"get": "fig"}), "Paris refused your read.", "Only a client takes reads and writes"),
    ] {
        let text = watch_for(open("hash-ring").send(request(node, op)), title);
        assert!(text.contains(reason), "{text}");
    }
}

#[test]
fn a_late_refusal_is_not_blamed_on_the_next_move() {
    let mut page = open("hash-ring").unhurried();
    watch_for(page.send(request("a1", json!({"add-server": "n6"}))), "Admin is waiting for Cairo.");

    page.send(Event::ExecuteJson(json!({"do": "cut", "from": "n1", "to": "n2"})));
    assert_eq!(page.wait(20_000).caption().title, "Requests are not affected.");
}

#[test]
fn a_lookup_after_a_crash_keeps_its_answer_and_names_the_heir() {
    let mut page = open("chord");
    watch_for(page.send(crash("n7")), "Node 48 took over keys 39–42.");

    let text = watch_for(page.send(request("n2", json!({"lookup": 40}))), "Node 48 owns key 40.");
    assert!(text.contains("Node 42 is gone"), "{text}");
    assert_eq!(page.wait(15_000).caption().title, "Node 48 owns key 40.");
}

#[test]
fn a_moved_node_ends_up_with_the_keys_of_its_preview() {
    let mut page = open("chord");
    let text = watch_for(page.send(request("n7", json!({"rejoin": 28}))), "Node 28 now owns keys 22–28.");
    assert_eq!(text, "You moved Node 42 to 28. Node 32 was the owner, and Node 48 took over keys 39–42.");
}

#[test]
fn a_node_that_was_cut_off_stays_apart_until_it_restarts() {
    let mut page = open("chord");
    let others: Vec<String> = (2..=10).map(|number| format!("n{number}")).collect();
    page.send(Event::ExecuteJson(json!({"do": "partition", "groups": [["n1"], others]})));
    watch_for(&mut page, "Node 1 is in a ring of its own.");

    page.wait(10_000).send(Event::ExecuteJson(json!({"do": "heal-all"}))).wait(8_000);
    assert_eq!(page.run().status().unwrap().brief, "2 separate rings");
    watch_for(page.send(Event::TakeNextStep), "Node 1 now owns keys 57–1.");
}

#[test]
fn a_heal_after_a_short_split_is_followed_until_the_ring_is_whole() {
    let mut page = open("chord").unhurried();
    page.send(partition(&["n1", "n2", "n3", "n4", "n5"], &["n6", "n7", "n8", "n9", "n10"])).wait(4_000);
    watch_for(page.send(Event::ExecuteJson(json!({"do": "heal-all"}))), "The ring is not whole yet.");

    let text = watch_for(&mut page, "The members form one ring.");
    assert!(text.contains("Every member has the right successor."), "{text}");
}

#[test]
fn separate_rings_that_a_leftover_pointer_merges_are_not_said_to_stay_apart() {
    let mut page = open("chord").unhurried();
    page.send(Event::Seek(1_500_000));
    page.send(partition(&["n1", "n3", "n4", "n6", "n9", "n10"], &["n2", "n5", "n7", "n8"]));
    page.send(Event::Seek(2_500_000)).send(Event::Play);
    page.send(Event::ExecuteJson(json!({"do": "heal-all"})));

    let text = watch_for(&mut page, "There are still 2 separate rings.");
    assert!(text.contains("Unless a leftover one links the rings"), "{text}");
    watch_for(&mut page, "The ring is not whole yet.");
}

#[test]
fn stabilizing_is_not_promised_to_find_a_node_behind_a_cut_link() {
    let mut page = open("chord");
    page.wait(4_000).send(Event::ExecuteJson(json!({"do": "cut", "from": "n8", "to": "n9"})));
    page.wait(8_000).send(request("n1", json!({"rejoin": 49})));

    let reason = "Node 48 cannot find Node 49: stabilizing stops at Node 51";
    page.watch(40_000.0, |it| it.caption().text.contains(reason));
    assert!(page.caption().text.contains(reason), "{:?}", page.caption());

    page.wait(20_000).send(Event::Select(Some(Selection::Node("n8".to_owned()))));
    assert!(page.caption().text.contains(reason), "{:?}", page.caption());
}

#[test]
fn lookups_that_fail_after_a_move_do_not_hide_the_new_owner() {
    let mut page = open("chord");
    page.wait(4_000).send(request("n1", json!({"rejoin": 30})));

    let title = "Node 30 now owns keys 22–30.";
    page.watch(40_000.0, |it| it.caption().title == title || it.caption().title.ends_with("failed."));
    assert_eq!(page.caption().title, title);
    assert!(page.session().facts().totals.failed > 0);
}

#[test]
fn a_whole_ring_does_not_promise_the_lookups_whose_answers_were_lost() {
    let mut page = open("chord");
    page.wait(3_000).send(Event::ExecuteJson(json!({"do": "cut", "from": "n1", "to": "n2", "both": false})));
    page.wait(20_000).send(Event::ExecuteJson(json!({"do": "heal-all"})));

    let text = watch_for(&mut page, "The members form one ring.");
    assert!(text.contains("A lookup that began earlier can still fail."), "{text}");
    let failed = page.session().facts().totals.failed;
    assert!(page.wait(20_000).session().facts().totals.failed > failed);
}

#[test]
fn a_pause_is_answered_while_another_node_is_taken_for_dead() {
    let mut page = open("chord");
    let pause = |node: &str| Event::ExecuteJson(json!({"do": "pause", "node": node}));
    watch_for(page.send(pause("n4")), "Node 21 is taken for dead.");

    watch_for(page.send(pause("n6")), "Node 38 answers nobody.");
    watch_for(&mut page, "Several live nodes are taken for dead.");
}

#[test]
fn a_lookup_that_fails_with_its_node_does_not_hide_the_takeover() {
    let mut page = open("chord");
    page.wait(5_000).send(Event::ExecuteJson(json!({"do": "remove-node", "node": "n10"})));
    watch_for(&mut page, "Node 1 took over keys 52–56.");
    assert!(page.session().facts().totals.failed > 0);
}

#[test]
fn a_newcomer_that_crashes_before_it_is_linked_leaves_nothing_to_repair() {
    let mut page = open("chord");
    page.send(Event::ExecuteJson(json!({"do": "add-node", "node": "n11"}))).wait(500);
    let text = watch_for(page.send(crash("n11")), "Node 32 owns keys 22–26.");
    assert!(text.contains("Node 21 was not pointing to Node 26"), "{text}");
}

#[test]
fn two_nodes_that_join_with_one_identifier_are_both_reported() {
    let mut page = open("chord").unhurried();
    page.send(request("n9", json!({"rejoin": 30}))).wait(5_000);
    watch_for(page.send(request("n10", json!({"rejoin": 30}))), "Two nodes have identifier 30.");

    let caption = page.wait(20_000).caption();
    assert!(caption.text.contains("Both have joined"), "{caption:?}");
}

#[test]
fn a_node_that_moves_during_a_split_joins_one_of_the_rings() {
    let mut page = open("chord");
    page.send(partition(&["n1", "n3", "n5", "n7", "n9"], &["n2", "n4", "n6", "n8", "n10"])).wait(25_000);
    watch_for(page.send(request("n4", json!({"rejoin": 18}))), "Node 18 has joined, and the rings stay apart.");
}

#[test]
fn loss_on_a_cut_link_is_not_said_to_unsettle_its_ends() {
    let mut page = open("chord");
    page.send(partition(&["n6"], &["n1", "n2", "n3", "n4", "n5", "n7", "n8", "n9", "n10"])).wait(8_000);
    page.send(Event::ExecuteJson(json!({"do": "link", "from": "n6", "to": "n7", "loss_ppm": 500_000})));
    let text = watch_for(&mut page, "Nothing changes.");
    assert!(text.ends_with("That link is cut, so it carries nothing anyway."), "{text}");
}

#[test]
fn a_node_that_stops_during_a_split_is_not_said_to_split_the_ring() {
    for (word, node) in [("crash", "n1"), ("remove-node", "n1"), ("remove-node", "n4")] {
        let mut page = open("chord");
        page.send(partition(&["n1", "n5", "n8"], &["n2", "n3", "n4", "n6", "n7", "n9", "n10"])).wait(8_000);
        page.send(Event::ExecuteJson(json!({"do": word, "node": node}))).watch(15_000.0, |it| {
            let words = it.caption().sentences();
            assert!(!words.contains("each side drops"), "{words}");
            false
        });
    }
}

#[test]
fn a_lookup_that_a_later_move_only_reorders_is_not_its_result() {
    for wait_ms in (3_000..6_000).step_by(600) {
        let mut page = open("chord");
        page.wait(wait_ms).send(request("n1", json!({"lookup": 54}))).wait(8_000);
        page.send(Event::ExecuteJson(json!({"do": "link", "from": "n7", "to": "n8", "latency_us": 400_000})));
        page.watch(5_000.0, |it| {
            assert!(!it.caption().title.starts_with("Your lookup"), "{:?}", it.caption());
            false
        });
    }
}

#[test]
fn a_predecessor_is_not_credited_with_the_timeout_of_another_node() {
    let mut page = open("chord").unhurried();
    page.wait(3_000).send(partition(&["n2", "n5", "n6"], &["n1", "n3", "n4", "n7", "n8", "n9", "n10"])).wait(8_000);
    let text = watch_for(page.send(crash("n2")), "Node 14 owns keys 2–8.");
    assert!(text.contains("Node 1 was not pointing to Node 8"), "{text}");

    page.watch(15_000.0, |it| it.caption().text.contains("Node 1 got no reply"));
    assert!(!page.caption().text.contains("Node 1 got no reply"), "{:?}", page.caption());
}

#[test]
fn forcing_out_a_removed_server_is_not_called_a_risk() {
    let mut page = open("hash-ring");
    page.send(Event::ExecuteJson(json!({"do": "remove-node", "node": "n3"}))).wait(2_000);
    page.send(request("n1", json!({"weight": ["n2", 3]})));
    let text = watch_for(&mut page, "The handoff is waiting for Tokyo.");
    assert!(text.ends_with("Forcing Tokyo out loses nothing more."), "{text}");
}

#[test]
fn loss_on_a_link_that_is_cut_is_not_blamed() {
    let lossy = |server| Event::ExecuteJson(json!({"do": "link", "from": server, "to": "c1", "loss_ppm": 300_000}));
    let has_finding = |page: &Page| page.session().facts().findings.iter().any(|it| it.key.id == "lossy-owner");

    let mut page = open("hash-ring");
    assert!(has_finding(page.send(lossy("n4"))));
    assert!(!has_finding(page.send(Event::ExecuteJson(json!({"do": "cut", "from": "n4", "to": "c1"})))));
}

#[test]
fn samples_that_have_moved_to_a_removed_server_count_as_lost() {
    let mut page = open("hash-ring");
    page.send(request("n1", json!({"remove-server": "n3"}))).wait(20_000);
    for node in ["n1", "n2", "n4"] {
        page.send(Event::ExecuteJson(json!({"do": "remove-node", "node": node})));
    }
    assert_eq!(page.wait(500).session().metrics()["client-lost-writes"], 24);
}

#[test]
fn a_change_behind_a_stalled_handoff_says_so() {
    let mut page = open("hash-ring");
    page.send(crash("n2")).wait(1_000);
    page.send(request("n1", json!({"weight": ["n3", 3]}))).wait(5_000);
    page.send(request("n1", json!({"remove-server": "n2"})));
    let text = watch_for(&mut page, "That change waits for an earlier handoff.");
    assert!(text.ends_with("The handoff is waiting for Lima."), "{text}");
    assert_eq!(page.caption().next_step.as_ref().unwrap().label, "Force it out");
}

#[test]
fn a_new_node_is_not_blamed_for_an_older_isolation() {
    let mut page = open("chord");
    let others: Vec<String> = (1..=9).map(|number| format!("n{number}")).collect();
    page.send(Event::ExecuteJson(json!({"do": "partition", "groups": [["n10"], others]}))).wait(30_000);
    page.send(Event::ExecuteJson(json!({"do": "add-node", "node": "n11"})));
    page.watch(30_000.0, |page| {
        assert!(!page.caption().title.contains("taken for dead"), "{:?}", page.caption());
        false
    });
}
