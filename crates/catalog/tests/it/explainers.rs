//! The rules that every built-in explainer keeps.

use render::layout::gesture_hint::GestureHint;
use render::{Arranger, Viewport};
use session::picture;
use tours::{Player, Step, words};
use view::{Picture, Theme};

use crate::tours::{follow, player, shelf, show};

const WORDS_MAX: usize = 18;
/// The picture of an explainer, in pixels.
const SIZES: [(&str, (f64, f64)); 2] = [("laptop", (1_100.0, 454.0)), ("phone", (390.0, 452.0))];

fn explainers() -> impl Iterator<Item = Player> {
    shelf().filter(|tour| tour.id.ends_with("-explained")).map(|tour| player(tour.id))
}

/// Every caption that a step can show.
fn captions(step: &Step) -> Vec<String> {
    let mut captions = vec![words::plain(&step.words)];
    if let Some(asked) = &step.prediction {
        captions[0] = format!("{} {}", captions[0], asked.question);
        captions.extend(asked.answers.iter().map(|answer| format!("Not {}. {}", answer.says, asked.reveal)));
        captions.push(format!("You were right. {}", asked.reveal));
    }
    captions.extend(step.attempt.iter().flat_map(|it| &it.otherwise).map(|answer| answer.says.clone()));
    captions.extend(step.free_play.concurrent.iter().chain(&step.free_play.ordered).cloned());
    captions
}

#[test]
fn every_step_is_short_and_asserts_its_claim() {
    for player in explainers() {
        for step in &player.tour().steps {
            let captions = captions(step);
            assert!(!step.expected.is_empty(), "no `expect`: {}", captions[0]);
            for caption in captions {
                assert!(caption.split_whitespace().count() <= WORDS_MAX, "too long: {caption}");
            }
        }
    }
}

#[test]
fn every_explainer_has_three_actions_and_ends_in_free_play() {
    for mut player in explainers() {
        let actions = player.tour().steps.iter().filter(|step| step.attempt.is_some()).count();
        assert!(actions >= 3, "{}: {actions} actions", player.tour().id);
        player.enter(usize::MAX);
        assert!(player.is_free_play(), "{}", player.tour().id);
    }
}

#[test]
fn no_slide_asks_for_a_gesture() {
    for player in explainers() {
        for step in &player.tour().steps {
            let text = words::plain(if step.slide.is_empty() { &step.words } else { &step.slide }).to_lowercase();
            assert!(!["tap ", "drag ", "draw a line", "your turn"].iter().any(|word| text.contains(word)), "{text}");
        }
    }
}

#[test]
fn every_gesture_in_a_scene_has_a_ghost_stroke() {
    for mut player in explainers().filter(|it| it.tour().run().entry.info.opening.picture == Picture::Network) {
        for index in 0..player.tour().steps.len() {
            let session = show(player.enter(index));
            let gesture: Option<&GestureHint> = player.step().attempt.as_ref().and_then(|it| it.gesture.as_ref());
            let Some(gesture) = gesture else { continue };
            for (name, (width, height)) in SIZES {
                let (mut stage, viewport) = (session.revealed_stage(), Viewport::page(width, height));
                let layout = Arranger::default().arrange(&mut stage, viewport.for_reveal(session.reveal())).unwrap();
                assert!(!gesture.path(&stage, &layout).is_empty(), "{}, step {}, {name}", player.tour().id, index + 1);
            }
        }
    }
}

/// It also writes the pictures into the folder that `NETSPLIT_SCENES` names, if that is set.
#[test]
fn every_exported_step_leaves_out_the_hidden_nodes() {
    for mut player in explainers() {
        for index in 0..player.tour().steps.len() {
            let session = follow(&mut player, index);
            let (stage, view) = (session.revealed_stage(), player.tour().run().entry.info.opening.picture);
            for (name, size) in SIZES {
                let file = format!("{}-{name}-{:02}.svg", player.tour().id, index + 1);
                let svg = picture::of(view, &session, session.time_us() as f64, Theme::Light, Some(size));
                if let Some(folder) = std::env::var_os("NETSPLIT_SCENES") {
                    std::fs::write(std::path::Path::new(&folder).join(&file), &svg).unwrap();
                }
                for node in (0..stage.nodes.len()).filter(|&node| stage.nodes[node].is_hidden) {
                    assert!(!svg.contains(&format!(">{}<", stage.name(node))), "{file} shows {}", stage.name(node));
                }
            }
        }
    }
}
