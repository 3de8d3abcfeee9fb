//! In a plain opening, dragging a node changes the latency of its links.

use lab::clients::CLIENTS_SERVED;
use lab::commands::distance::Stretch;
use lab::commands::{LinkChange, LinkRef, NamedCommand};
use lab::facts::SERVING;
use lab::info::predicate::FactSource;
use lab::runtime::summary::Severity;
use netsplit_player::{Event, Output, Selection};
use render::{Figure, Rect, Viewport};
use serde_json::{Value, json};
use view::geometry::Point;
use view::timeline::MarkKind;

use super::{entries, entry};
use crate::page::Page;

/// A window of a phone, without the caption and the controls.
const PHONE: (f64, f64) = (390.0, 380.0);

impl Page {
    /// The plain opening of a lab, paused at a time.
    fn paused_at(lab: &str, time_us: u64) -> Self {
        let mut page = Self::of_lab(entry(lab));
        page.send(Event::Seek(time_us));
        page
    }

    fn hold(&mut self, node: &str, spot: Point) -> &mut Self {
        self.send(Event::DragNode { node: node.to_owned(), spot })
    }

    /// The point on the left or right edge of the stage that is nearer to a node.
    fn edge_beside(&self, node: &str) -> Point {
        let Point { x, y } = self.center(node);
        let width = self.stage().size().width;
        Point::new(if x < width / 2.0 { 0.0 } else { width }, y)
    }

    fn drag_to_edge(&mut self, node: &str) -> &mut Self {
        self.drag(node, self.edge_beside(node))
    }

    fn change_link(&mut self, a: &str, b: &str, change: LinkChange) -> &mut Self {
        self.send(Event::Execute(NamedCommand::Link(LinkRef::between(a, b), change)))
    }

    /// The latest `link` command between two nodes.
    fn link_command(&self, a: &str, b: &str) -> Value {
        let joins = |it: &Value| it["from"] == a && it["to"] == b || it["from"] == b && it["to"] == a;
        self.commands().into_iter().rfind(|it| it["do"] == "link" && joins(it)).unwrap()
    }

    fn stretch(&self, a: &str, b: &str) -> u64 {
        self.session().stretch(a, b).unwrap().0
    }

    fn leader(&self) -> String {
        self.stage().nodes.iter().find(|node| node.in_charge).unwrap().id.clone()
    }

    fn label_boxes(&self) -> Vec<Rect> {
        let labels = self.run().distance_marks().unwrap().labels(self.stage(), self.run().layout().unwrap());
        labels.iter().filter_map(Figure::text_box).collect()
    }
}

/// A range of latency as a run writes it, moved by the delay that a stretch adds to a latency of 10 ms.
fn delayed(low_ms: u64, high_ms: u64, stretch: u64) -> String {
    let extra_us = (stretch - 100) * 100;
    format!("{}..{}", low_ms * 1_000 + extra_us, high_ms * 1_000 + extra_us)
}

#[test]
fn a_drag_is_one_move_with_one_mark_one_line_and_one_undo() {
    let mut page = Page::paused_at("raft-election", 1_000_000);
    let size = page.stage().size();
    let Point { x, y } = page.edge_beside("n3");
    page.hold("n3", Point::new(x - 80.0, y));
    assert!((page.center("n3").x - (x - 80.0)).abs() < 2.0 && page.commands().is_empty());
    let previewed = page.run().distance_marks().unwrap().latencies_us.clone();

    page.send(Event::DropNode);
    let kinds: Vec<Value> = page.commands().iter().map(|it| it["do"].clone()).collect();
    assert_eq!(kinds[0], "move");
    assert_eq!(kinds[1..], vec![json!("link"); page.stage().nodes.len() - 1]);
    assert_eq!(page.run().distance_marks().unwrap().latencies_us, previewed);
    assert!((800..=Stretch::MAX.0).contains(&page.stretch("n3", "n4")), "{}", page.stretch("n3", "n4"));
    assert_eq!(page.link_command("n3", "n4")["latency_us"], delayed(5, 15, page.stretch("n3", "n4")));
    assert_eq!(page.stage().size(), size);

    let name = page.stage().name(2).to_owned();
    assert_eq!(page.caption().title, format!("You moved {name} away."));
    let marks = page.session().strip().marks;
    assert_eq!(
        marks.iter().map(|it| (it.kind, &*it.text)).collect::<Vec<_>>(),
        [(MarkKind::Request, &*format!("{name} moved"))]
    );
    assert_eq!(page.story().iter().filter(|line| line.contains("moved") || line.contains("link")).count(), 1);
    assert!(!page.session().is_free_play() && !page.session().goal().actions.is_empty());

    let mut reloaded = Page::open(&page.session().run().to_json());
    assert_eq!(reloaded.stretch("n3", "n4"), page.stretch("n3", "n4"));
    assert!(reloaded.send(Event::Undo).commands().is_empty() && reloaded.session().has_drag_latency());
}

#[test]
fn a_node_that_is_dropped_near_its_home_gets_the_labs_latency_back() {
    for lab in ["raft-election", "quorum"] {
        let mut page = Page::paused_at(lab, 1_000_000);
        let Point { x, y } = page.center("n2");
        page.drag_to_edge("n2").wait(100).send(Event::Seek(1_200_000)).drag("n2", Point::new(x + 9.0, y - 9.0));

        assert_eq!(page.center("n2"), Point::new(x, y), "{lab}");
        assert!(page.caption().title.ends_with(" back."), "{:?}", page.caption());
        let resets = page.commands().into_iter().filter(|it| it["at_us"] == 1_200_000 && it["do"] == "link");
        assert_eq!(resets.filter(|it| it["latency_us"].is_null()).count(), page.stage().nodes.len() - 1);
    }
}

#[test]
fn the_caption_gives_the_latencies_that_the_stage_shows() {
    let mut page = Page::paused_at("two-phase-commit", 1_000_000);
    page.drag("n2", Point::new(page.stage().size().width, 0.0));
    let [(_, latency_us)] = page.run().distance_marks().unwrap().latencies_us[..] else { panic!("one link") };
    assert_eq!(
        page.caption().text,
        format!("Its messages now take {}. Press Play to go on.", view::duration(latency_us))
    );

    let mut page = Page::paused_at("quorum", 1_000_000);
    assert_eq!(page.hold("c1", Point::new(0.0, 0.0)).run().distance_marks().unwrap().latencies_us.len(), 5);
}

#[test]
fn a_shorter_link_is_faster() {
    let mut page = Page::paused_at("raft-election", 1_000_000);
    let Point { x, y } = page.center("n1");
    page.drag("n1", Point::new(x, y + 110.0));
    assert!((Stretch::MIN.0..100).contains(&page.stretch("n1", "n3")));
    assert!(page.caption().title.ends_with(" closer."), "{:?}", page.caption());
}

#[test]
fn distance_and_the_users_faults_survive_each_other() {
    let mut page = Page::paused_at("raft-election", 1_000_000);
    let home = page.center("n3");
    let stretch = page.drag_to_edge("n3").stretch("n3", "n4");
    let reset = NamedCommand::Link(LinkRef::between("n3", "n4"), LinkChange::default());
    assert!(!page.session().has_effect(&reset));

    let fault = LinkChange { latency_us: Some((100_000, 200_000)), loss_ppm: Some(1_000), ..LinkChange::default() };
    page.send(Event::Seek(1_100_000)).change_link("n3", "n4", fault);
    assert_eq!(page.link_command("n3", "n4")["latency_us"], delayed(100, 200, stretch));
    assert!(page.caption().title.starts_with("You added message loss to"), "{:?}", page.caption());

    let count = page.commands().len();
    page.send(Event::Seek(1_200_000)).send(Event::Execute(reset));
    assert_eq!(page.link_command("n3", "n4")["latency_us"], delayed(5, 15, stretch));
    assert_eq!(page.send(Event::Undo).commands().len(), count);

    page.drag("n3", home);
    assert_eq!(page.link_command("n3", "n4")["latency_us"], "100000..200000");
    assert!(page.link_command("n3", "n4")["loss_ppm"].is_null(), "the loss stays as it is");
}

#[test]
fn stretched_links_follow_the_labs_settings() {
    let mut page = Page::paused_at("raft-election", 1_000_000);
    let stretch = page.drag_to_edge("n3").stretch("n3", "n4");
    page.send(Event::ExecuteJson(json!({"do": "set", "key": "latency-ms", "value": "1..3"})));
    let extra_us = (stretch - 100) * 20;
    assert_eq!(page.link_command("n3", "n4")["latency_us"], format!("{}..{}", 1_000 + extra_us, 3_000 + extra_us));

    page.send(Event::ExecuteJson(json!({"do": "add-node", "node": "n6"})));
    assert!(page.stretch("n3", "n6") > 500 && page.link_command("n3", "n6")["latency_us"].is_string());
}

#[test]
fn only_a_drag_within_a_side_changes_a_latency() {
    let mut page = Page::paused_at("raft-election", 1_000_000);
    let stretch = page.drag_to_edge("n3").stretch("n3", "n4");
    let count = page.commands().len();
    page.send(Event::SetViewport(Viewport::page(PHONE.0, PHONE.1)));
    page.send(Event::ExecuteJson(json!({"do": "partition", "groups": [["n1", "n3", "c1"], ["n2", "n4", "n5", "c2"]]})));
    let target = page.wait(600).center("n2");
    page.drag("n3", target);

    assert_eq!(page.stage().sides.of(2), page.stage().sides.of(1));
    assert!(page.commands()[count..].iter().all(|it| it["do"] != "link" && it["do"] != "move"));
    assert_eq!(page.stretch("n3", "n4"), stretch);
}

#[test]
fn restarts_keep_drag_latency_and_other_runs_lack_it() {
    let mut page = Page::paused_at("raft-election", 1_000_000);
    let stretch = page.drag_to_edge("n3").stretch("n3", "n4");
    let param = entry("raft-election").info.params.iter().find(|param| param.key == "pre-vote").unwrap();
    let mut restarted = page.session().restarted_with(param, lab::input::params::Setting::number(1)).open().unwrap();
    restarted.seek(2_000_000);
    assert_eq!(restarted.stretch("n3", "n4"), Some(Stretch(stretch)));

    page.send(Event::Reset);
    assert!(page.session().has_drag_latency() && page.stage().nodes.iter().all(|node| !node.moved));
    assert!(!Page::raft().session().has_drag_latency());
    for lab in ["own-system", "hash-ring", "race"] {
        assert!(!Page::of_lab(entry(lab)).session().has_drag_latency(), "{lab}");
    }
}

#[test]
fn key_presses_in_quick_succession_are_one_announced_drag() {
    let mut page = Page::paused_at("raft-election", 1_000_000);
    let nudge = || Event::NudgeNode { node: "n2".to_owned(), dx: 16, dy: 0 };
    let Point { x, .. } = page.center("n2");
    for _ in 0..10 {
        page.send(nudge()).wait(200);
    }
    assert!(page.commands().is_empty() && (page.center("n2").x - x - 160.0).abs() < 12.0);

    page.wait(600);
    assert_eq!(page.commands().iter().filter(|it| it["do"] == "move").count(), 1);
    let says_result = |text: &String| text.contains(" away.") && text.contains("Its messages now take");
    assert!(page.outputs.iter().any(|output| matches!(output, Output::Announce(text) if says_result(text))));

    let count = page.commands().len();
    assert_eq!(page.send(nudge()).send(Event::Undo).wait(1_000).commands().len(), count);
}

#[test]
fn during_playback_a_drag_is_drawn_once_in_each_frame() {
    let mut page = Page::of_lab(entry("paxos"));
    let Point { x, y } = page.center("n1");
    assert_eq!(
        page.hold("n1", Point::new(x + 50.0, y)).hold("n1", Point::new(x + 100.0, y)).center("n1"),
        Point::new(x, y)
    );
    assert_eq!(page.frame().first.stage, netsplit_player::StageChange::Everything);
    assert!((page.center("n1").x - x - 100.0).abs() < 2.0);
}

#[test]
fn labels_are_clear_of_each_other_and_of_the_nodes() {
    for lab in ["raft-election", "quorum", "cap", "load-balancing", "two-phase-commit"] {
        for (width, height) in [(1366.0, 409.0), PHONE] {
            let mut page = Page::paused_at(lab, 1_000_000);
            page.send(Event::SetViewport(Viewport::page(width, height)));
            // On a phone, the balancer with its chart is as wide as the stage.
            let node = if lab == "load-balancing" { "n2" } else { "n1" };
            page.hold(node, page.edge_beside(node));

            let labels = page.label_boxes();
            assert!(!labels.is_empty(), "{lab} at {width}");
            for (index, label) in labels.iter().enumerate() {
                assert!(labels[..index].iter().all(|other| !other.intersects(label)), "{lab} at {width}");
                assert!(
                    page.stage().nodes.iter().all(|node| !view::shapes::hits(node, label.center())),
                    "{lab} at {width}"
                );
            }
        }
    }
}

#[test]
fn the_marks_stay_until_the_next_move_and_return_with_the_selection() {
    let mut page = Page::paused_at("raft-election", 1_000_000);
    page.drag_to_edge("n3").send(crate::page::crash("n5"));
    assert!(page.run().distance_marks().is_none());
    page.send(Event::Select(Some(Selection::Node("n4".to_owned()))));
    let marks = page.run().distance_marks().unwrap();
    assert_eq!((marks.home, marks.latencies_us.len()), (None, 1));
}

#[test]
fn a_far_follower_costs_nothing_and_a_far_leader_slows_every_write() {
    let write_us = |pick: fn(&Page) -> Option<String>| {
        let mut page = Page::paused_at("raft-election", 2_000_000);
        let leader = page.leader();
        if let Some(node) = pick(&page) {
            page.drag(&node, Point::new(-300.0, -300.0));
        }
        // The first write may have to find the leader.
        for time_us in [5_000_000, 10_000_000] {
            page.send(Event::Seek(time_us));
            page.send(Event::ExecuteJson(json!({"do": "request", "node": "c1", "op": {"put": ["x", 1]}})));
        }
        page.send(Event::Seek(12_000_000));
        assert_eq!(page.leader(), leader, "{:#?}", page.story());
        assert_eq!(page.run().status().unwrap().severity, Severity::Ok);
        page.session().facts().request.unwrap().result.unwrap().latency_us
    };

    let usual_us = write_us(|_| None);
    let follower = |page: &Page| Some(if page.leader() == "n1" { "n5" } else { "n1" }.to_owned());
    assert!(write_us(follower) < usual_us * 3 / 2);
    assert!(write_us(|page| Some(page.leader())) > usual_us * 4);
}

/// The delay rises at once, so one heartbeat is late by as much. That must stay below the election timeout.
#[test]
fn a_drag_of_a_follower_starts_no_election() {
    let elections = (1..=40).filter(|&seed| {
        let run = catalog::opening_run(entry("raft-election")).unwrap().into_plain().unwrap();
        let mut session = session::Run { seed, ..run }.open().unwrap();
        session.seek(2_000_000 + 1_300 * seed);
        let leader = |session: &session::Session| session.stage().nodes.iter().position(|node| node.in_charge);
        let before = leader(&session);

        let ids = session.processes();
        let stretches: Vec<_> = ids.iter().map(|id| (&**id, Stretch::MAX)).collect();
        let follower = if before == Some(0) { "n2" } else { "n1" };
        session.drag(follower, Some(view::layout::Position { x: -500, y: 1 }), &stretches).unwrap();
        let step = session.step_count();
        session.seek(3_000_000);
        (step..=session.step_count())
            .flat_map(|step| session.sentence(step))
            .any(|it| it.text.contains("starts an election"))
    });
    assert_eq!(elections.collect::<Vec<u64>>(), [0; 0]);
}

/// Drags some nodes of each lab as far as they go, then as near, then back.
#[test]
fn distance_causes_no_violation_and_is_named_when_clients_suffer() {
    let mut problems = Vec::new();
    for entry in entries() {
        let run = catalog::opening_run(entry).unwrap().into_plain().unwrap();
        let ids = run.open().unwrap().processes();
        let deadline_us = (entry.service_limits)(run.config()).deadline_us;
        for node in [&ids[0], &ids[ids.len() / 2], &ids[ids.len() - 1]].into_iter().filter(|_| run.drag_latency) {
            let mut session = run.open().unwrap();
            let mut undisturbed = run.open().unwrap();
            let length_us = (10 * session.second_us()).max(deadline_us.saturating_mul(2).min(30_000_000));
            session.go_to_opening();

            for (stretch, x) in [(Stretch::MAX, Some(-500)), (Stretch::MIN, Some(1)), (Stretch::NONE, None)] {
                let stretches: Vec<_> = ids.iter().map(|id| (&**id, stretch)).collect();
                session.drag(node, x.map(|x| view::layout::Position { x, y: 1 }), &stretches).unwrap();
                session.advance(session.time_us() + length_us, 20_000);

                let place = format!("{} with {node} at {stretch:?}", entry.info.id);
                let line = session.checks_summary().service.filter(|line| line.severity > Severity::Ok);
                // Some labs open with a guarantee switched off, and a false failover or an overload then breaks it for real.
                let is_promised = |id: &str| (entry.is_sound)(run.config()) || id == CLIENTS_SERVED.id;
                let violation = session.violation().filter(|violation| is_promised(violation.property.id));
                if line.is_none() && violation.is_none() {
                    continue;
                }

                undisturbed.seek(session.time_us());
                if let Some(violation) = violation.filter(|_| undisturbed.violation().is_none()) {
                    problems.push(format!("{place}: {}: {}", violation.property.id, violation.reason));
                    break;
                }
                let is_usually_served =
                    undisturbed.checks_summary().service.is_none_or(|it| it.severity == Severity::Ok);
                if let Some(line) = line.filter(|_| is_usually_served && stretch == Stretch::MAX) {
                    let is_card = session.facts().has_finding(SERVING, None) && !line.brief.starts_with("Progress");
                    if !is_card && !line.text.contains("is far away") {
                        problems.push(format!("{place}: {}", line.text));
                    }
                }
            }
        }
    }
    assert!(problems.is_empty(), "{problems:#?}");
}
