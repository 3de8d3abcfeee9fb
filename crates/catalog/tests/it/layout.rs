//! Audits every lab's scene for overlap, clipping and small text, as it opens and at each step of its tours.

use render::{Arranger, Figure, Viewport, audit, draw};
use session::{Run, Session};

use crate::systems::entries;
use crate::tours::{follow, player, show};

const NARROW_PX: f64 = 500.0;

fn problems(session: &Session, viewport: Viewport, moment: &str) -> Vec<String> {
    let mut stage = session.stage();
    let layout = Arranger::default().arrange(&mut stage, viewport).expect("the lab has a scene");
    let place = format!("{moment}, {} × {}", viewport.width, viewport.height);
    audit::problems(&stage, &layout).iter().map(|problem| format!("{place}: {problem}")).collect()
}

#[test]
fn every_lab_opens_with_a_clean_scene() {
    let mut found = Vec::new();
    for entry in entries() {
        let mut session = Run::of_opening(entry).unwrap().open().unwrap();
        session.seek(session.opening_us());
        for viewport in audit::VIEWPORTS {
            found.extend(problems(&session, viewport, entry.info.id));
        }
    }
    assert!(found.is_empty(), "{}", found.join("\n"));
}

#[test]
fn every_tour_step_starts_and_ends_with_a_clean_scene() {
    let mut found = Vec::new();
    for tour in entries().into_iter().flat_map(|entry| catalog::catalog().tours_of(entry.info.id)) {
        let mut player = player(tour.id);
        for index in 0..player.tour().steps.len() {
            for (moment, session) in [("start", show(player.enter(index))), ("end", follow(&mut player, index))] {
                let moment = format!("{}, {moment} of step {}", tour.id, index + 1);
                for viewport in audit::VIEWPORTS {
                    let mut problems = problems(&session, viewport, &moment);
                    // Tours write values of their own, and a narrow card may end those in an ellipsis.
                    problems.retain(|problem| viewport.width > NARROW_PX || !problem.ends_with("…\" is shortened"));
                    found.extend(problems);
                }
            }
        }
    }
    assert!(found.is_empty(), "{}", found.join("\n"));
}

#[test]
fn no_link_passes_behind_a_node_in_raft() {
    for entry in entries().into_iter().filter(|entry| entry.info.id.starts_with("raft-")) {
        for viewport in audit::VIEWPORTS {
            let mut stage = Run::of_opening(entry).unwrap().open().unwrap().stage();
            let layout = Arranger::default().arrange(&mut stage, viewport).unwrap();
            assert_eq!(audit::hidden_links(&stage, &layout), [""; 0], "{} in {viewport:?}", entry.info.id);
        }
    }
}

#[test]
fn physical_clocks_keeps_its_names_and_its_ruler_on_a_phone_and_a_laptop() {
    let entry = catalog::catalog().find("physical-clocks").unwrap().entry().unwrap();
    let session = Run::of_opening(entry).unwrap().open().unwrap();
    for (width, height) in [(390.0, 336.0), (1058.0, 409.0)] {
        let mut stage = session.stage();
        let layout = Arranger::default().arrange(&mut stage, Viewport::new(width, height)).unwrap();
        let is_name = |figure: &Figure| matches!(figure, Figure::Text { text, .. } if text == "Client A");
        assert!(layout.shows_part(0) && draw::node(&stage, &layout, 1).iter().any(is_name), "{width} × {height}");
    }
}
