//! The explainers with cuts, intervals and waits draw what their captions name.

use render::layout::reveal::Part;
use session::{Session, diagram_sheet};
use tours::words::Span;

use crate::tours::{follow, player};

const SIZES: [(f64, f64); 2] = [(390.0, 452.0), (1_100.0, 454.0)];

fn shows(session: &Session, size: (f64, f64), wanted: &str) -> bool {
    diagram_sheet::on_stage(session, size, None).texts().any(|(text, _)| text.contains(wanted))
}

#[test]
fn every_quoted_text_is_in_the_picture() {
    for id in ["snapshots-explained", "true-time-explained", "broadcast-explained"] {
        let mut player = player(id);
        for index in 0..player.tour().steps.len() {
            let session = follow(&mut player, index);
            for span in player.step().words.iter().flatten() {
                let Span::Code(text) = span else { continue };
                assert!(SIZES.iter().all(|&size| shows(&session, size, text)), "{id}, step {}: no {text}", index + 1);
            }
        }
    }
}

#[test]
fn annotations_are_drawn_unless_their_part_or_node_is_hidden() {
    for (id, step, text, part, node) in [
        ("snapshots-explained", 6, "$20 is missing", Part::Values, "n3"),
        ("snapshots-explained", 13, "in flight", Part::Values, "n3"),
        ("true-time-explained", 3, "now is in here", Part::Timers, "n1"),
        ("true-time-explained", 9, "commit wait", Part::Timers, "n1"),
        ("broadcast-explained", 7, "held", Part::Timers, "n3"),
    ] {
        let mut session = follow(&mut player(id), step - 1);
        assert!(SIZES.iter().all(|&size| shows(&session, size, text)), "{id}: no {text}");
        let (mut without_part, mut without_node) = (session.reveal().clone(), session.reveal().clone());
        without_part.set_part(part, false);
        without_node.set_node(node, false);
        for reveal in [without_part, without_node] {
            session.set_reveal(reveal);
            assert!(!shows(&session, SIZES[1], text), "{id}: {text} is not hidden");
        }
    }
}
