//! Explainers that authors write: the picture in any lab, the reader's moves, and errors.

use render::layout::reveal::{Part, Reveal};
use render::{Arranger, Viewport, draw};
use serde_json::{Value, json};
use tours::{Player, StepStatus, Tour};

use crate::systems::entries;
use crate::tours::show;

const TEXT: &str = r#"format = 6
explainer = true
id = "a"
title = "A"
summary = "B"
lab = "raft-election"
set = { nodes = 3 }

[[step]]
words = "Cut"
show = ["servers", "links", "terms"]
at = "300ms"

[step.try]
label = "Cut"
gesture = { cut = ["n3"] }
do = [{ do = "partition", groups = [["n3"], ["n1", "n2"]] }]
otherwise = [{ says = "Still leads", when = { node = "n3", field = "role", is = "leader" } }]

[[step]]
words = "Tap"
variant = "correct"
hide = ["n2", "terms"]
try = { label = "Crash", gesture = { tap = "n1" }, do = [{ do = "crash", node = "n1" }, { do = "heal-all" }] }
"#;

fn read(text: &str) -> Result<Player, String> {
    Tour::read(catalog::catalog(), text).and_then(Player::new).map_err(|error| error.to_string())
}

fn after(commands: &[Value]) -> (Player, StepStatus) {
    let mut player = read(TEXT).unwrap();
    let mut session = show(player.enter(0));
    let mut status = player.look(&session);
    for command in commands {
        session.apply(command).unwrap();
        status = player.look(&session);
    }
    (player, status)
}

#[test]
fn what_is_shown_carries_over_and_leaves_the_state_alone() {
    let session = show(read(TEXT).unwrap().enter(1));
    let stage = session.revealed_stage();
    assert_eq!(stage.shown_nodes().map(|node| stage.name(node)).collect::<Vec<_>>(), ["n1", "n3"]);
    assert_eq!((stage.links.len(), &*stage.nodes[0].label), (1, ""));
    assert_eq!((session.state().nodes.len(), &*session.state().nodes[0].label), (4, "term 0"));
}

#[test]
fn a_cut_counts_by_its_result() {
    let cut = |from, to| json!({"do": "cut", "from": from, "to": to});
    let (mut player, _) = after(&[cut("n1", "n3"), cut("n3", "n2")]);
    assert!(player.has_requested_move());
    player.attempt();
    assert_eq!(player.index(), 1);
    assert!(!after(&[cut("n1", "n3")]).0.has_requested_move());
    assert!(!after(&[cut("n1", "n2"), cut("n1", "n3"), cut("n3", "n2")]).0.has_requested_move());
}

#[test]
fn another_move_gets_an_answer_only_while_that_is_true() {
    for (node, answer) in [("n1", Some("Still leads")), ("n3", None)] {
        let (player, status) = after(&[json!({"do": "crash", "node": node})]);
        assert_eq!((status, player.progress().other_answer.as_deref()), (StepStatus::Away, answer));
    }
}

#[test]
fn a_tap_on_another_node_applies_the_action_there() {
    let mut player = read(TEXT).unwrap();
    player.enter(1);
    assert_eq!(player.commands_for_tap("n3"), [json!({"do": "crash", "node": "n3"})]);
}

#[test]
fn a_mistake_is_reported_with_its_line_and_field() {
    for (right, wrong, error) in [
        ("\"links\"", "\"linx\"", "line 11, step 1: show[1]: \"linx\" is neither"),
        ("cut = [\"n3\"]", "cut = [\"n9\"]", "line 16, step 1: try.gesture.cut[0]:"),
        ("field = \"role\", is", "note", "line 18, step 1: try.otherwise[0].when: must describe the current state"),
    ] {
        let found = read(&TEXT.replace(right, wrong)).unwrap_err();
        assert!(found.contains(error), "{found}");
    }
}

#[test]
fn free_play_keeps_a_tap_and_reports_mistakes() {
    let with = |fields: &str| {
        read(&format!("{}[[step]]\nwords = \"Play\"\n{fields}\n", TEXT.replace("format = 6", "format = 7")))
    };
    let mut player = with(r#"free_play.tap = { do = "pause", node = "n1" }"#).unwrap();
    player.enter(2);
    assert_eq!(player.commands_for_tap("n3"), [json!({"do": "pause", "node": "n3"})]);

    for (fields, error) in [
        (r#"free_play.tap = { do = "heal-all" }"#, "step 3: free_play.tap.do: must be a command with a `node`"),
        (r#"free_play.tap = { do = "pause", node = "n9" }"#, "step 3: free_play.tap.node: "),
        (r#"free_play.tap = { do = "pause", node = "n1", at = "1s" }"#, "step 3: free_play.tap.at: is not possible"),
        (r#"free_play.concurrent = "Yes""#, "step 3: free_play.concurrent: needs show"),
        ("free_play = {}\nwait.time = \"1s\"", "step 3: free_play: needs a last step"),
        ("free_play = {}\n[[step]]\nwords = \"More\"", "step 3: free_play: needs a last step"),
    ] {
        let found = with(fields).unwrap_err();
        assert!(found.contains(error), "{found}");
    }
}

#[test]
fn the_schema_and_the_manual_list_every_part() {
    let schema: Value = serde_json::from_str(include_str!("../../../../docs/tour.schema.json")).unwrap();
    let listed = schema["definitions"]["parts"]["items"]["anyOf"].as_array().unwrap();
    let ids: Vec<&str> = Part::ALL.iter().map(|(id, _)| *id).collect();
    assert_eq!(listed.iter().filter_map(|part| part["const"].as_str()).collect::<Vec<_>>(), ids);
    for id in ids {
        assert!(include_str!("../../../../docs/TOURS.md").contains(&format!("`{id}`")), "{id}");
    }
}

#[test]
fn every_lab_can_hide_any_part() {
    for entry in entries() {
        let (run, time_us) = crate::pictures::starter_moment(entry);
        let mut session = run.open().unwrap();
        session.seek(time_us);
        let (whole, mut arranger) = (session.stage(), Arranger::default());
        let mut figures = |shows: &dyn Fn(Part) -> bool| {
            let (mut reveal, mut stage) = (Reveal::nothing(), whole.clone());
            for &(_, part) in Part::ALL {
                reveal.set_part(part, shows(part));
            }
            reveal.apply(&mut stage);
            let layout = arranger.arrange(&mut stage, Viewport::page(1_100.0, 454.0)).unwrap();
            draw::all(&stage, &layout, stage.time_us as f64)
        };
        assert_eq!(figures(&|_| false), [], "{}", entry.info.id);
        for &(id, hidden) in Part::ALL.iter().filter(|(_, part)| ![Part::Servers, Part::Clients].contains(part)) {
            assert!(!figures(&|part| part != hidden).is_empty(), "{} without {id}", entry.info.id);
        }
    }
}
