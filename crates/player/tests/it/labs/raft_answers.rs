//! The answers of the Raft labs. Tokyo (n3) is the first leader.

use netsplit_player::{Event, Selection};
use serde_json::json;
use testkit::scene::card;

use super::{entry, make, open, request, status};
use crate::page::Page;

fn on_nodes(page: &mut Page, command: &str, nodes: &[&str]) {
    for node in nodes {
        make(page, json!({"do": command, "node": node}));
    }
}

/// Gives the commands of a drag, which set the one-way latency of a server's links.
fn drag(page: &mut Page, node: &str, latency_ms: u64) {
    make(page, json!({"do": "move", "node": node, "x": 990, "y": 300}));
    for peer in ["n1", "n2", "n3", "n4", "n5", "c1", "c2"].into_iter().filter(|&peer| peer != node) {
        make(page, json!({"do": "link", "from": node, "to": peer, "latency_us": latency_ms * 1_000}));
    }
}

fn add_server(page: &mut Page) {
    let action = page.session().cluster_actions().swap_remove(0);
    assert_eq!(action.label, "Add a server");
    page.send(Event::ExecuteAll(action.commands));
}

fn press_on(page: &mut Page, node: &str, label: &str) {
    let action = page.session().lab_actions(node).into_iter().find(|action| action.label == label).unwrap();
    page.send(Event::ExecuteAll(action.commands));
}

/// Watches until the caption has this title, and a text that contains this one.
#[track_caller]
fn expect(page: &mut Page, title: &str, text: &str) {
    let is_shown = |page: &Page| page.caption().title == title && page.caption().text.contains(text);
    page.watch(30_000.0, is_shown);
    assert!(is_shown(page), "{:?}", page.caption());
}

/// Cuts off Tokyo and Paris, and waits until Lima leads the others.
fn with_two_leaders() -> Page {
    let mut page = open("raft-election");
    make(&mut page, json!({"do": "partition", "groups": [["n1", "n3"], ["n2", "n4", "n5", "c1", "c2"]]}));
    expect(&mut page, "Two leaders.", "Lima leads term 2");
    page.wait(2_000);
    page
}

#[track_caller]
fn take_next_step(page: &mut Page, label: &str) {
    assert_eq!(page.caption().next_step.as_ref().map(|step| step.label), Some(label));
    page.send(Event::TakeNextStep);
}

fn ask(page: &mut Page, node: &str) -> String {
    page.send(Event::Select(Some(Selection::Node(node.to_owned()))));
    format!("{} {}", page.caption().title, page.caption().text)
}

fn card_status(page: &Page, node: &str) -> Option<String> {
    card(page.session(), node).status.map(|status| status.text)
}

#[test]
fn a_follower_without_heartbeats_forces_an_election_unless_it_needs_a_pre_vote() {
    let mut page = open("raft-election");
    make(&mut page, json!({"do": "cut", "from": "n3", "to": "n4"}));
    expect(&mut page, "Oslo heard no heartbeats, so it forced an election.", "You ");

    take_next_step(&mut page, "Replay with pre-vote");
    expect(&mut page, "Oslo loses its pre-vote, so Tokyo still leads.", "You cut Tokyo – Oslo.");
    assert_eq!(status(&page), "Progress is not guaranteed");
}

#[test]
fn a_fault_between_followers_matters_only_to_an_election() {
    for command in [
        json!({"do": "cut", "from": "n1", "to": "n2"}),
        json!({"do": "link", "from": "n1", "to": "n2", "latency_us": 400_000}),
        json!({"do": "link", "from": "n1", "to": "n2", "loss_ppm": 500_000}),
    ] {
        let mut page = open("raft-election");
        make(&mut page, command);
        expect(&mut page, "Tokyo stays the leader.", "but a candidate would.");
        assert_eq!(status(&page), "Progress is not guaranteed", "the link could spoil the next election");
    }
}

#[test]
fn a_lossy_link_to_the_leader_is_answered_before_it_causes_an_election() {
    let mut page = open("raft-log").unhurried();
    make(&mut page, json!({"do": "link", "from": "n2", "to": "n3", "loss_ppm": 500_000}));
    expect(&mut page, "Lima can miss some of Tokyo's heartbeats.", "Raft repeats what is lost");
    assert_eq!(status(&page), "Progress is not guaranteed");
}

#[test]
fn a_far_follower_costs_nothing_and_a_far_leader_slows_every_write() {
    let mut page = open("raft-election");
    drag(&mut page, "n1", 60);
    expect(&mut page, "A far follower costs nothing.", "nearest 3 of 5 members: about 20 ms");

    request(&mut page, "c2", json!({"put": ["x", 7]}));
    expect(&mut page, "x = 7 is committed.", "You asked to write x = 7.");

    drag(&mut page, "n3", 50);
    expect(&mut page, "The majority is farther away, so every write is slower.", "about 100 ms");
    assert!(page.caption().text.ends_with("instead of 20 ms."), "{:?}", page.caption());

    request(&mut page, "c2", json!({"put": ["x", 8]}));
    expect(&mut page, "x = 8 is committed.", "and the one before it");
}

#[test]
fn caption_and_status_agree_after_a_node_changes_sides() {
    let mut page = open("raft-election");
    make(&mut page, json!({"do": "partition", "groups": [["n2", "n3", "c2"], ["n1", "n4", "n5", "c1"]]}));
    expect(&mut page, "Two leaders.", "Rome");

    make(&mut page, json!({"do": "partition", "groups": [["n1"], ["n4", "n5", "c1"]]}));
    for peer in ["n2", "n3", "c2"] {
        make(&mut page, json!({"do": "heal", "from": "n1", "to": peer}));
    }
    expect(&mut page, "Rome still thinks it is the leader.", "With 2 of 5 members");
    assert_eq!(status(&page), "Rome: Isolated: 2 of 5");
}

#[test]
fn a_write_without_a_majority_says_what_it_waits_for_and_commits_after_the_repair() {
    const SHORTAGE: &str = "only 2 of 5 members: Paris, Lima and Oslo are down.";
    let mut page = open("raft-log");
    on_nodes(&mut page, "crash", &["n1", "n2", "n4"]);
    expect(&mut page, "Tokyo still leads, but cannot commit.", SHORTAGE);
    assert!(!page.caption().text.contains("would still lead"));

    request(&mut page, "c1", json!({"put": ["x", 7]}));
    expect(&mut page, "Tokyo still takes writes, but cannot commit them.", "Retries add copies");
    for node in ["c1", "n5", "n3"] {
        assert!(ask(&mut page, node).contains(SHORTAGE), "{node}");
    }

    take_next_step(&mut page, "Restart");
    expect(&mut page, "x = 7 is committed.", "");
}

#[test]
fn a_change_at_an_old_leader_is_lost_only_once_that_steps_down() {
    let mut page = with_two_leaders();
    request(&mut page, "n3", json!({"add-server": "n6"}));
    expect(&mut page, "The change is stuck at an old leader.", "Tokyo does not know that Lima leads term 2.");

    make(&mut page, json!({"do": "heal-all"}));
    expect(&mut page, "The change was lost.", "Lima leads now, and its log does not have the change.");
}

#[test]
fn the_cluster_is_not_called_leaderless_while_an_old_leader_has_its_crown() {
    let mut page = open("raft-election");
    make(&mut page, json!({"do": "partition", "groups": [["n3"], ["n1", "n2", "n4", "n5", "c1", "c2"]]}));
    expect(&mut page, "Two leaders.", "");
    let leads = |node: &&str| card(page.session(), node).token.is_some_and(|token| token.valid);
    let leader = ["n1", "n2", "n4", "n5"].into_iter().find(leads).unwrap();

    on_nodes(&mut page, "crash", &[leader]);
    let findings = page.session().facts().findings;
    let vacancy = findings.iter().find(|finding| finding.key.id == "no-leader").unwrap();
    assert_eq!(vacancy.explanation.title, "The majority has no leader.");
}

#[test]
fn an_old_leader_that_reaches_everybody_lacks_no_members() {
    let mut page = with_two_leaders();
    make(&mut page, json!({"do": "heal-all"}));
    let answer = ask(&mut page, "n3");
    assert!(answer.contains("Tokyo steps down once it hears of that."), "{answer}");
}

#[test]
fn a_joint_configuration_does_not_wait_for_a_removal() {
    let mut page = open("raft-log");
    request(&mut page, "n3", json!({"change-members": ["n1", "n2", "n3", "n6", "n7"]}));
    expect(&mut page, "Cairo and Delhi are missing, but still count.", "For now, a commit needs majorities");
}

#[test]
fn a_server_that_has_only_voted_is_not_said_to_ask_for_votes() {
    let mut page = open("raft-election");
    make(&mut page, json!({"do": "partition", "groups": [["n1", "n2"], ["n3", "n4", "n5", "c1", "c2"]]}));

    let has_one_voter = (0..60).any(|_| {
        page.wait(500);
        let answers = format!("{} {}", ask(&mut page, "n1"), ask(&mut page, "n2"));
        answers.contains("asks for votes in vain") && answers.contains("cannot win an election")
    });
    assert!(has_one_voter, "{:?}", page.caption());
}

#[test]
fn a_candidate_with_a_full_disk_forces_no_election() {
    let mut page = open("raft-log");
    make(&mut page, json!({"do": "disk", "node": "n2", "mode": "full"}));
    request(page.wait(3_000), "n2", json!("time-out"));
    expect(&mut page, "Lima cannot ask for votes.", "the disk is full");
}

#[test]
fn a_leader_with_a_bare_majority_speaks_only_for_itself() {
    let mut page = open("raft-log");
    for peer in ["n4", "n5"] {
        make(&mut page, json!({"do": "cut", "from": "n3", "to": peer}));
    }
    let answer = ask(&mut page, "n3");
    assert!(answer.contains("the leader has no member to spare"), "{answer}");
}

#[test]
fn a_lossy_link_between_a_client_and_the_leader_affects_that_client() {
    let mut page = open("raft-log");
    make(&mut page, json!({"do": "link", "from": "n3", "to": "c1", "loss_ppm": 500_000}));
    expect(&mut page, "Only Alice's own requests feel that.", "must be sent again");
}

#[test]
fn a_client_that_only_misses_the_replies_still_reaches_the_leader() {
    let mut page = open("raft-log");
    make(&mut page, json!({"do": "cut", "from": "n3", "to": "c2", "both": false}));
    expect(&mut page, "Bob gets no replies from the leader.", "A write can still commit");
    let answer = ask(&mut page, "c2");
    assert!(answer.contains("could reach the leader, Tokyo, but would get no answer"), "{answer}");

    request(&mut page, "c2", json!({"put": ["x", 7]}));
    expect(&mut page, "x = 7 gets no answer from the leader.", "the replies do not get through");
}

#[test]
fn a_client_whose_requests_are_cut_cannot_reach_the_leader() {
    let mut page = open("raft-log");
    make(&mut page, json!({"do": "cut", "from": "c2", "to": "n3", "both": false}));
    expect(&mut page, "Bob cannot reach the leader.", "a write would wait");
}

#[test]
fn a_handover_gets_credit_only_for_an_election_that_it_started() {
    let mut page = open("raft-election");
    request(&mut page, "n3", json!({"transfer": "n2"}));
    expect(&mut page, "Tokyo has handed over to Lima.", "Lima started an election at once");

    let mut page = with_two_leaders();
    request(&mut page, "n3", json!({"transfer": "n2"}));
    expect(&mut page, "Lima leads, but not through the handover.", "Lima won term 2 in an election of its own.");
}

#[test]
fn a_lease_changes_the_answers_about_reads_and_drift() {
    let mut run = catalog::opening_run(entry("raft-log")).unwrap().into_plain().unwrap().to_json();
    run["set"]["lease-reads"] = json!(1);
    let mut page = Page::open(&run);
    page.frame_ms = 100.0;
    page.play();

    request(page.wait(5_000), "c2", json!({"get": "x"}));
    expect(&mut page, "The read found no value for x.", "A leader that holds a lease reads without asking a majority.");

    make(&mut page, json!({"do": "clock", "node": "n1", "offset_us": 0, "drift_ppm": 10_000}));
    let is_shown = |page: &Page| page.caption().text.contains("only while the drift stays small");
    page.watch(30_000.0, is_shown);
    assert!(is_shown(&page), "{:?}", page.caption());
}

#[test]
fn a_refusal_gives_its_reason() {
    let mut page = open("raft-election");
    request(&mut page, "n1", json!({"transfer": "c1"}));
    expect(&mut page, "Paris refused the request.", "Only a leader can do that.");

    take_next_step(&mut page, "Ask the leader");
    expect(&mut page, "Tokyo refused the request.", "Alice is not a member.");
}

#[test]
fn one_press_adds_or_removes_a_server_and_the_leader_stays() {
    for lab in ["raft-election", "raft-log"] {
        let mut page = open(lab);
        add_server(&mut page);
        assert_eq!(card_status(&page, "n6").as_deref(), Some("Joining"));
        expect(&mut page, "Cairo is a member now.", "4 of 6 members");
        assert_eq!(card_status(&page, "n6"), None);

        press_on(&mut page, "n2", "Remove from cluster");
        assert_eq!(card_status(&page, "n2").as_deref(), Some("Leaving"));
        expect(&mut page, "Lima has left the cluster.", "asks for votes in vain");
        page.wait(20_000);
        assert_eq!((card_status(&page, "n2").as_deref(), card(page.session(), "n2").tally), (Some("Removed"), None));
        assert_eq!(ask(&mut page, "n3").split_once(". ").unwrap().0, "Tokyo leads term 1");

        press_on(&mut page, "n2", "Add to cluster");
        expect(&mut page, "Lima is a member now.", "4 of 6 members");
    }
}

#[test]
fn removed_machines_still_count_until_the_leader_drops_them() {
    let mut page = open("raft-election");
    on_nodes(&mut page, "remove-node", &["n1", "n2"]);
    expect(&mut page, "Paris and Lima are missing, but still count.", "3 of 5 members");

    on_nodes(&mut page, "crash", &["n4"]);
    add_server(&mut page);
    expect(&mut page, "The change cannot commit yet.", "only 3 of 6 members: Paris and Lima are missing");

    take_next_step(&mut page, "Restart");
    expect(&mut page, "Cairo is a member now.", "Paris and Lima are missing");
    take_next_step(&mut page, "Remove from cluster");
    expect(&mut page, "Paris has left the cluster.", "Lima is missing");
    press_on(&mut page, "n3", "Remove missing member");
    expect(&mut page, "Lima has left the cluster.", "3 of 4 members");
}

#[test]
fn a_server_that_could_not_join_is_reused_by_the_next_press() {
    let mut page = open("raft-election");
    on_nodes(&mut page, "crash", &["n1", "n2", "n3"]);
    add_server(&mut page);
    expect(&mut page, "Cairo was not added.", "Paris, Lima and Tokyo are down.");
    assert_eq!(card_status(&page, "n6").as_deref(), Some("Non-member"));

    take_next_step(&mut page, "Restart");
    page.watch(30_000.0, |it| it.caption().title.contains("won the election"));
    add_server(page.wait(2_000));
    expect(&mut page, "Cairo is a member now.", "4 of 6 members");
}

#[test]
fn a_side_with_a_client_and_servers_is_not_called_cut_off() {
    for (groups, named) in [
        (json!([["n1", "n2"], ["n3", "n4", "n5", "c1", "c2"]]), "You cut off Paris and Lima."),
        (json!([["n1", "c1"], ["n2", "n3", "n4", "n5", "c2"]]), "You separated Paris and Alice from the rest."),
    ] {
        let mut page = open("raft-election");
        make(&mut page, json!({"do": "partition", "groups": groups}));
        assert_eq!(page.caption().title, named);
    }
}

#[test]
fn the_link_to_the_server_that_a_client_asks_first_matters() {
    let answer_to_cut = |server: &str| {
        let mut page = open("raft-log");
        make(&mut page, json!({"do": "cut", "from": server, "to": "c1"}));
        page.wait(5_000);
        page.caption().clone()
    };
    assert!(answer_to_cut("n4").text.contains("It will ask Oslo first"), "{:?}", answer_to_cut("n4"));
    assert!(answer_to_cut("n2").text.contains("only while it searches for the leader"), "{:?}", answer_to_cut("n2"));
}

#[test]
fn a_follower_that_has_lost_its_log_is_no_spare() {
    let mut page = open("raft-log");
    request(&mut page, "n5", json!("wipe-disk"));
    page.wait(5_000).send(Event::Select(Some(Selection::Node("n3".to_owned()))));
    assert!(page.caption().text.ends_with("Rome cannot help: the log is lost."), "{:?}", page.caption());
}

#[test]
fn a_headline_does_not_delay_the_result_of_a_write() {
    let mut page = open("raft-log");
    request(&mut page, "c1", json!({"add": ["x", 1]}));
    page.watch(3_000.0, |it| it.caption().title.starts_with("The addition is committed"));
    assert_eq!(page.caption().title, "The addition is committed: x = 1.");
}
