//! Audits every lab's scene for overlap, clipping and small text, as it opens and at each step of its tours.

use render::{Arranger, Viewport, audit};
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
