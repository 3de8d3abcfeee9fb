//! Checks the pictures of `hashing-explained` against its runs, and the claims that the tour format cannot assert.

use std::rc::Rc;

use render::diagrams::ring::{Frame, Input, RingArranger};
use render::layout::reveal::{Part, Reveal};
use render::{Color, Figure, Layout, Viewport, draw};
use serde_json::json;
use session::Session;
use view::Stage;
use view::lens::ring::Query;

use crate::tours::{follow, player, show};

const TOUR: &str = "hashing-explained";
const PHONE: Viewport = Viewport::page(390.0, 452.0);

fn end_of_step(number: usize) -> Session {
    follow(&mut player(TOUR), number - 1)
}

fn lay_out(session: &Session) -> (Stage, Rc<Layout>) {
    let mut stage = session.revealed_stage();
    let ring = session.ask(&Query::default()).unwrap();
    let layout = RingArranger::default().arrange(&mut stage, ring, &Input::default(), session.reveal(), PHONE);
    (stage, layout)
}

fn figures(session: &Session) -> Vec<Figure> {
    let (stage, layout) = lay_out(session);
    draw::all(&stage, &layout, 0.0)
}

fn description(session: &Session) -> String {
    lay_out(session).1.custom.as_ref().unwrap().description.clone()
}

#[test]
fn each_key_lies_on_the_server_of_its_remainder_and_is_marked_if_it_moved() {
    for (step, servers) in [(4, 3), (7, 4)] {
        let session = end_of_step(step);
        let (stage, layout) = lay_out(&session);
        let ring = session.ask(&Query::default()).unwrap();
        let sprites = &layout.custom.as_ref().unwrap().sprites;
        assert_eq!(sprites.len(), 24);

        for (key, sprite) in ring.keys.iter().zip(sprites) {
            let owner = format!("n{}", key.position % servers + 1);
            let node = stage.nodes.iter().find(|node| node.id == owner).unwrap();
            assert!((sprite.center.x - f64::from(node.position.x)).abs() < 1.0, "{}", key.name);
            let is_marked = matches!(sprite.figures[0], Figure::Path { fill: Color::Hue(_), .. });
            assert_eq!(is_marked, key.position % 3 != key.position % servers, "{}", key.name);
        }
    }
}

#[test]
fn the_description_mentions_only_revealed_parts() {
    for (step, ending) in [
        (1, "A row of servers. 24 items of data."),
        (3, "data. kiwi, hash 2,545,215,683, ÷ 3 leaves remainder 2."),
        (7, "A 4, B 4, C 7, D 9. 17 of 24 keys moved."),
        (8, "A ring. kiwi, hash 2,545,215,683."),
        (14, "A 5, B 13, C 1, D 5. 5 of 24 keys moved."),
        (22, "5 keys out of reach. Keys per server: A 5, B 13, C 1, D 5. kiwi, out of reach."),
        (24, "data. Keys per server: A 5, B 13, C 1, D 5. kiwi, belongs to A, copies on D, B."),
    ] {
        let text = description(&end_of_step(step));
        assert!(text.ends_with(ending), "step {step}: {text}");
    }
}

#[test]
fn each_part_changes_the_picture_and_leaves_a_large_ring_in_place() {
    let mut session = end_of_step(14);
    let mut reveal = Reveal::nothing();
    let frame = Frame::new(PHONE, &reveal);
    assert!(2.0 * frame.radius + frame.band >= 0.8 * PHONE.width);

    session.set_reveal(reveal.clone());
    assert!(figures(&session).is_empty());

    for part in [Part::Ring, Part::Hash, Part::Keys, Part::Servers, Part::Lookup, Part::Owners, Part::Bars, Part::Moves]
    {
        let before = figures(&session);
        reveal.set_part(part, true);
        session.set_reveal(reveal.clone());
        assert!(figures(&session) != before, "{part:?}");
        assert_eq!(Frame::new(PHONE, &reveal), frame);
    }
}

#[test]
fn a_hidden_server_appears_neither_by_name_nor_by_color() {
    for step in [7, 14, 19, 24] {
        let mut session = end_of_step(step);
        let hue = session.ask(&Query::default()).unwrap().server("n2").unwrap().hue;
        let is_trace = |figure: &Figure| match figure {
            Figure::Text { text, .. } => text.contains('B'),
            Figure::Path { fill, stroke, .. } => {
                [Color::Hue(hue), Color::Tint(hue)].iter().any(|it| it == fill || it == stroke)
            }
            _ => false,
        };

        assert!(figures(&session).iter().any(is_trace));

        let mut reveal = session.reveal().clone();
        reveal.set_node("n2", false);
        session.set_reveal(reveal);
        assert!(!figures(&session).iter().any(is_trace) && !description(&session).contains('B'), "step {step}");
    }
}

#[test]
fn with_replicas_every_key_can_be_read_after_the_crash() {
    let mut session = end_of_step(24);
    let ring = session.ask(&Query::default()).unwrap();
    for key in ring.keys.iter() {
        session.apply(&json!({"do": "request", "node": "c1", "op": {"get": key.name}})).unwrap();
        session.seek(session.time_us() + 2_000_000);
    }
    assert_eq!(session.metrics()["operations-answered"], 1 + ring.keys.len());
}

#[test]
fn tapping_an_unexpected_server_gets_an_answer_for_that_server() {
    let mut player = player(TOUR);
    for (step, node, answer) in [
        (5, "n2", "No key moved."),
        (13, "n1", "No key has moved."),
        (16, "n2", "You removed B."),
        (16, "n4", "You removed D."),
        (21, "n3", "Server C crashed"),
    ] {
        let mut session = show(player.enter(step - 1));
        player.look(&session);
        for command in player.commands_for_tap(node) {
            session.apply(&command).unwrap();
        }
        session.seek(session.time_us() + 500_000);
        player.look(&session);
        let said = player.progress().other_answer.clone().unwrap_or_default();
        assert!(said.starts_with(answer), "step {step}, {node}: {said}");
    }
}
