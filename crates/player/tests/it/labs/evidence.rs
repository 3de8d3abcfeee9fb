//! A guide's conclusion appears with the figure that shows it, and stays. Captions and cards agree with moves that no guide foresaw.

use std::ops::RangeInclusive;

use netsplit_player::{CaptionSource, Event};
use serde_json::{Value, json};

use super::entry;
use crate::page::{Page, crash};

fn open(lab: &str) -> Page {
    let mut page = Page::of_lab(entry(lab));
    page.frame_ms = 100.0;
    page.wait(4_000);
    page
}

/// Presses each button as soon as its step has been read, until the caption shows the hint with this number, counted from 1.
fn follow_guide(lab: &str, hint: usize) -> Page {
    let mut page = open(lab);
    for reached in 1..=hint {
        if reached > 1 {
            page.wait(5_000);
        }
        if page.session().goal().done.len() < reached {
            page.press();
        }
        let is_shown = |page: &Page| {
            let goal = page.session().goal();
            goal.done.len() >= reached
                && page.caption().source == CaptionSource::Guide
                && page.caption().title == goal.title
        };
        assert!(page.watch(20_000.0, is_shown) < 20_000.0, "{lab}, hint {reached}: {:?}", page.caption());
    }
    page
}

fn row(page: &Page, node: &str, label: &str) -> Option<String> {
    let index = page.stage().nodes.iter().position(|it| it.id == node)?;
    let card = page.stage().scene.as_ref()?.cards.iter().find(|card| card.node == index)?;
    Some(card.rows.iter().find(|row| row.label == label)?.value.clone())
}

/// The titles that the caption shows in the ten seconds after a command.
fn titles_after(page: &mut Page, command: Value) -> Vec<String> {
    page.send(Event::ExecuteJson(command));
    let mut titles = Vec::new();
    page.watch(10_000.0, |page| {
        titles.push(page.caption().title.clone());
        false
    });
    titles.dedup();
    titles
}

#[test]
fn a_conclusion_appears_with_its_figure_and_stays() {
    let cases: [(&str, usize, usize, RangeInclusive<u64>); 10] = [
        ("cqrs", 1, 0, 1..=1),
        ("worker-pool", 2, 1, 1_000_000..=2_000_000),
        ("sharding", 3, 0, 0..=60),
        ("load-balancing", 1, 0, 0..=450_000),
        ("service-discovery", 4, 0, 0..=0),
        ("cache", 3, 1, 0..=750_000),
        ("pipeline", 3, 0, 25..=35),
        ("bulkhead", 1, 0, 20..=100),
        ("bulkhead", 2, 0, 0..=0),
        ("own-system", 2, 0, 85..=100),
    ];
    for (lab, hint, headline, range) in cases {
        let mut page = follow_guide(lab, hint);
        let figure = page.stage().scene.as_ref().unwrap().headlines[headline].figure();
        assert!(figure.is_some_and(|figure| range.contains(&figure)), "{lab}: {figure:?}");

        let title = page.caption().title.clone();
        page.watch(7_000.0, |page| page.caption().title != title);
        assert_eq!(page.caption().title, title, "{lab}");
    }
}

#[test]
fn conclusions_follow_a_press_within_seconds() {
    let mut late = Vec::new();
    for (lab, hints, limit_ms) in [
        ("circuit-breaker", &[1, 2][..], 6_000.0),
        // Its bursts wait for the end of a window.
        ("rate-limiting", &[1, 2, 3], 11_000.0),
        ("load-balancing", &[1, 2, 3, 4], 6_000.0),
        ("service-discovery", &[2, 3], 6_000.0),
    ] {
        let mut page = open(lab);
        for &hint in hints {
            page.press();
            let waited_ms = page.watch(20_000.0, |page| {
                page.session().goal().done.len() >= hint && page.caption().title == page.session().goal().title
            });
            if waited_ms > limit_ms {
                late.push((lab, hint, waited_ms));
            }
            page.watch(limit_ms + 1_500.0 - waited_ms, |_| false);
        }
    }
    assert_eq!(late, []);
}

#[test]
fn a_pressed_button_is_withdrawn_until_its_hint_is_due() {
    let mut page = follow_guide("sharding", 1);
    assert_eq!(page.run().guide_step().underway, None);
    page.press();
    assert_eq!(page.run().guide_step().underway, Some("Use timestamp keys"));

    // A step with two buttons keeps both.
    let mut page = open("event-sourcing");
    page.press();
    assert_eq!(page.run().guide_step().underway, None);
}

#[test]
fn no_common_answer_replaces_the_watch_text_on_the_way_to_a_hint() {
    let mut page = open("circuit-breaker");
    page.press();
    let named = page.caption().clone();
    page.watch(10_000.0, |page| *page.caption() != named);
    assert_eq!(page.caption().title, "The breaker has tripped.");
}

#[test]
fn a_crashed_server_is_no_good_news_for_the_load_balancer() {
    let mut page = open("load-balancing").unhurried();
    page.press();
    let titles = titles_after(&mut page, json!({"do": "crash", "node": "n4"}));
    let results = ["Server C is silent, but still in rotation.", "Health checks ejected Server C."];
    assert_eq!(titles[1..], results);
}

#[test]
fn the_load_balancers_cards_count_only_requests_that_flow() {
    let mut page = follow_guide("load-balancing", 2);
    assert_eq!(row(&page, "n1", "Load").unwrap(), "114 %");
    page.send(Event::ExecuteJson(json!({"do": "set", "key": "queue-chart", "value": "off"})));
    assert_eq!(row(&page, "n3", "Gets").unwrap(), "0/s");

    page.send(Event::ExecuteJson(json!({"do": "crash", "node": "c1"}))).wait(200);
    assert_eq!(row(&page, "n1", "Load").unwrap(), "76 %");
}

#[test]
fn a_failover_without_losses_marks_the_lost_posts_as_earlier() {
    assert_eq!(row(&follow_guide("single-leader", 1), "c1", "Posts").unwrap(), "2 lost");
    assert_eq!(row(&follow_guide("single-leader", 3), "c1", "Lost earlier").unwrap(), "2");
}

#[test]
fn a_release_that_was_rolled_back_does_not_become_the_old_version() {
    let page = follow_guide("canary", 2);
    assert_eq!(row(&page, "n2", "Old version").unwrap(), "v2");
    assert_eq!(row(&page, "n5", "New version").unwrap(), "v4");
}

#[test]
fn an_outage_that_goes_on_is_not_told_in_the_past_tense() {
    let mut page = open("state-machine");
    page.send(Event::ExecuteJson(json!({"do": "pause", "node": "n1"})));
    page.send(Event::ExecuteJson(json!({"do": "pause", "node": "n3"}))).wait(4_000);
    let titles = titles_after(&mut page, json!({"do": "cut", "from": "n2", "to": "log"}));
    assert_eq!(page.run().status().unwrap().brief, "No recent command succeeded");
    assert!(titles.iter().all(|title| !title.contains("for a while")), "{titles:?}");
}

#[test]
fn the_status_marks_harm_from_an_earlier_step_as_earlier() {
    let brief = |page: &Page| page.run().status().unwrap().brief;
    assert_eq!(brief(&follow_guide("cqrs", 2)), "Earlier: 1 stale read");

    let mut page = follow_guide("rate-limiting", 2);
    page.send(Event::ExecuteJson(json!({"do": "request", "node": "c1", "op": {"burst": 1}})));
    assert_eq!(brief(&page), "Earlier: 20 requests got past a limit of 10", "before the twin has run");
    assert_eq!(brief(&follow_guide("rate-limiting", 3)), "Checks hold", "each algorithm starts afresh");

    let mut page = follow_guide("pub-sub", 4);
    page.send(Event::ExecuteJson(json!({"do": "set", "key": "publish-every-ms", "value": 400})));
    page.wait(12_000).send(Event::ExecuteJson(json!({"do": "crash", "node": "n1"}))).wait(8_000);
    assert!(brief(&page).starts_with("No "), "{}", brief(&page));
}

#[test]
fn slow_evidence_arrives_before_the_guide_offers_to_try_again() {
    let mut run = catalog::opening_run(entry("physical-clocks")).unwrap().into_plain().unwrap();
    // NTP trusts the fastest of its last eight samples.
    for (key, value) in [("scheme", "ntp"), ("latency-ms", "8..14")] {
        run.settings.set(run.entry.info.params, key, value).unwrap();
    }
    let mut session = run.open().unwrap();
    session.seek(session.opening_us() + 300_000);
    session.execute_all(&session.goal().actions[0].1).unwrap();

    session.seek(session.goal_deadline_us() - 200_000);
    assert_eq!(session.goal().title, "Syncing now steers a clock to the wrong time.");
}

#[test]
fn the_second_press_is_answered_within_seconds() {
    for lab in ["worker-pool", "cqrs"] {
        let mut page = follow_guide(lab, 1);
        page.wait(5_000);
        page.press();
        let is_shown =
            |page: &Page| page.session().goal().done.len() == 2 && page.caption().source == CaptionSource::Guide;
        let waited_ms = page.watch(20_000.0, is_shown);
        assert!(waited_ms < 7_500.0, "{lab}: {waited_ms} ms");
    }
}

#[test]
fn an_outage_from_before_the_move_is_left_to_the_status() {
    let mut page = open("pipeline");
    page.press();
    page.wait(3_000).send(Event::ExecuteJson(json!({"do": "crash", "node": "n1"}))).wait(4_000);
    let titles = titles_after(&mut page, json!({"do": "set", "key": "buffer", "value": 1}));

    assert!(matches!(&titles[..], [only] if only.starts_with("You set ")), "{titles:?}");
    assert!(page.run().status().unwrap().text.contains("is down"));
}

#[test]
fn waiting_posts_are_acknowledged_once_replication_is_asynchronous() {
    let mut page = open("single-leader");
    page.send(Event::ExecuteJson(json!({"do": "set", "key": "mode", "value": "semi-sync"})));
    page.send(crash("n2")).send(crash("n3")).wait(10_000);
    let served = page.session().facts().totals.served;

    page.send(Event::ExecuteJson(json!({"do": "set", "key": "mode", "value": "async"}))).wait(15_000);
    assert!(page.session().facts().totals.served > served + 2);
}

#[test]
fn a_healthy_client_of_a_system_is_not_said_to_fail() {
    let page = open("own-system");
    let client = page.stage().nodes.iter().find(|node| node.identity.name == "Browsers").unwrap();
    assert_eq!(page.session().explain_node(&client.id, &[]).unwrap().title, "Browsers is running.");
}

#[test]
fn a_drawn_message_gets_its_answer_and_leaves_the_guide_where_it_is() {
    let mut page = open("clocks");
    page.send(Event::SendMessage { sender: 0, receiver: 2, at_us: None }).wait(4_000);
    assert_eq!((page.caption().source, page.session().goal().done.len()), (CaptionSource::Answer, 0));
    page.press();
    assert_eq!(page.session().goal().done.len(), 1);

    let mut page = open("vector-clocks");
    page.send(Event::SendMessage { sender: 0, receiver: 2, at_us: None });
    assert_eq!(page.caption().title, "You sent a message from Alice to Carol.");
}

#[test]
fn an_earlier_takeover_is_no_result_of_a_restart() {
    let mut page = open("pbft");
    let titles = titles_after(&mut page, json!({"do": "crash", "node": "n1"}));
    assert!(titles.iter().any(|title| title.contains("took over")), "{titles:?}");

    page.send(Event::ExecuteJson(json!({"do": "restart", "node": "n1"}))).wait(3_000).send(crash("n2")).wait(300);
    let titles = titles_after(&mut page, json!({"do": "restart", "node": "n2"}));
    assert!(!titles.iter().any(|title| title.starts_with("Lima took over")), "{titles:?}");
}

#[test]
fn a_sequencer_that_is_cut_off_stalls_every_replica() {
    let mut page = open("global-transaction-clock");
    let titles = titles_after(&mut page, json!({"do": "partition", "groups": [["seq"], ["n1", "n2", "n3"]]}));
    assert!(titles.iter().any(|title| title == "No replica can reach the sequencer."), "{titles:?}");
    assert!(!titles.iter().any(|title| title.contains("cannot hear")), "{titles:?}");
}

#[test]
fn a_replayed_interleaving_is_not_credited_to_the_reader() {
    let mut page = open("race");
    let restarts = |id: &u32| matches!(page.session().board_effect(*id, 0), Ok(session::BoardEffect::Restart(_)));
    let id = (0..1_000).find(restarts).unwrap();
    page.send(Event::ActOnBoard { id, value: 0 });
    page.watch(30_000.0, |page| {
        assert!(!format!("{:?}", page.caption()).contains("You ran"), "{:?}", page.caption());
        false
    });
    assert_eq!(page.caption().title, "Lost update");
}

#[test]
fn a_waiting_command_is_not_blamed_on_a_fault_of_the_read_side() {
    let mut page = open("event-sourcing");
    let projection = page.stage().nodes.iter().find(|node| node.identity.name == "Projection").unwrap().id.clone();
    let deposit = || Event::ExecuteJson(json!({"do": "request", "node": "c1", "op": {"deposit": 100}}));
    page.send(crash(&projection)).send(deposit()).wait(15_000).send(deposit());
    let facts = page.wait(200).session().facts();
    assert!(facts.findings.iter().any(|it| it.explanation.text.contains("Projection is down")));
    let request = facts.findings.iter().find(|it| it.key.id == lab::facts::REQUEST).unwrap();
    assert_eq!(request.explanation.title, "Your command has no result yet.");
    assert_eq!(request.explanation.text, "");
}

#[test]
fn a_button_on_the_board_names_its_move() {
    let mut page = Page::of_lab(entry("service-mesh"));
    page.wait(4_000);
    let button = page.stage().scene.as_ref().unwrap().board[0].buttons[0].clone();
    page.send(Event::ActOnBoard { id: button.press.id, value: 0 });
    let session = page.session();
    assert_eq!(session.name_move(&session.latest_move().unwrap()), "You pressed “Drain Instance 3”.");
}

#[test]
fn a_repair_that_leaves_another_fault_offers_to_repair_that() {
    let mut page = open("tracing");
    page.send(crash("n1")).wait(500).send(crash("n2")).wait(8_000);
    page.send(Event::ExecuteJson(json!({"do": "restart", "node": "n2"}))).wait(6_000);
    assert_eq!(page.caption().title, "Another fault remains: Web is down.");
    assert_eq!(page.caption().next_step.as_ref().unwrap().label, "Restart");

    page.send(Event::TakeNextStep).wait(10_000);
    assert!(!page.caption().title.contains("remains"), "{:?}", page.caption());
}

#[test]
fn a_pause_without_a_result_says_what_it_does_to_its_node() {
    let mut page = open("tracing");
    page.send(crash("n1")).wait(8_000);
    page.send(Event::ExecuteJson(json!({"do": "pause", "node": "n3"}))).wait(6_000);
    assert_eq!(page.caption().title, "Billing keeps its memory, and its messages and timers wait.");
}
