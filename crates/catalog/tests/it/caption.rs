//! Every lab has one caption at every moment, and its subject is on the stage. `--nocapture` prints the captions of each guide.

use player::{CaptionSource, Event};
use proptest::prelude::*;
use proptest::strategy::ValueTree;
use proptest::test_runner::TestRunner;
use render::{Rect, draw};
use serde_json::json;

use crate::systems::entries;
use crate::viewer::{FRAME_MS, Viewer};

fn assert_caption(viewer: &Viewer) {
    let (run, caption) = (viewer.run(), viewer.caption());
    let place =
        || format!("{} at {} µs: {caption:?}", run.session().run_as_opened().entry.info.id, run.session().time_us());
    assert!(!caption.title.is_empty(), "{}", place());
    let is_violated = run
        .session()
        .violation()
        .is_some_and(|it| it.time_us <= run.stage().time_us && !run.session().is_expected(&it));
    assert_eq!(caption.source == CaptionSource::Violation, is_violated, "{}", place());
    let Some(subject) = caption.subject else {
        return assert_ne!(caption.source, CaptionSource::Callout, "{}", place());
    };
    let (stage, layout) = (run.stage(), run.layout().unwrap());
    let bounds = Rect::new(0.0, 0.0, stage.size().0, stage.size().1);
    assert!(bounds.contains(layout.target_box(stage, stage.scene.as_ref().unwrap(), subject).center()), "{}", place());
    assert!(!draw::halo(stage, layout, subject).is_empty(), "{}", place());
}

#[test]
fn the_guide_has_one_caption_about_something_on_the_stage() {
    for entry in entries() {
        let (mut viewer, mut title, mut viewed_ms) = (Viewer::open(entry), String::new(), 0.0);
        let mut watch = |viewer: &mut Viewer, limit_ms, done: &dyn Fn(&Viewer) -> bool| {
            viewer.watch(limit_ms, |viewer| {
                assert_caption(viewer);
                if viewer.caption().title != title {
                    title.clone_from(&viewer.caption().title);
                    println!("{} {:.1} s {:?}: {title}", entry.info.id, viewed_ms / 1e3, viewer.caption().source);
                }
                viewed_ms += FRAME_MS;
                done(viewer)
            })
        };
        // A step may need both of its buttons.
        for _ in 0..=2 * entry.info.hints.len() {
            watch(&mut viewer, 4_000.0, &|_| false);
            let reached = viewer.session().goal().done.len();
            if reached == entry.info.hints.len() {
                break;
            }
            viewer.press();
            watch(&mut viewer, 20_000.0, &|viewer| viewer.session().goal().done.len() > reached);
        }
        println!("{} reached {} of {}", entry.info.id, viewer.session().goal().done.len(), entry.info.hints.len());
    }
}

#[test]
fn random_faults_leave_one_caption_about_something_on_the_stage() {
    for entry in entries() {
        let (mut viewer, mut runner) = (Viewer::open(entry), TestRunner::deterministic());
        let mut below = |end: usize| (0..end).new_tree(&mut runner).unwrap().current();
        for _ in 0..10 {
            let ids: Vec<String> = viewer.run().stage().nodes.iter().map(|node| node.id.clone()).collect();
            let mut groups = vec![Vec::new(); 3];
            for id in &ids {
                groups[below(3)].push(id);
            }
            groups.retain(|group| !group.is_empty());
            let (node, other) = (&ids[below(ids.len())], &ids[below(ids.len())]);
            viewer.send(Event::ExecuteJson(match below(7) {
                0 if groups.len() > 1 => json!({"do": "partition", "groups": groups}),
                1 if node != other => json!({"do": "cut", "from": node, "to": other}),
                2 if node != other => json!({"do": "remove-node", "node": node}),
                3 => json!({"do": "heal-all"}),
                4 => json!({"do": "restart", "node": node}),
                5 => json!({"do": "pause", "node": node}),
                _ => json!({"do": "crash", "node": node}),
            }));
            viewer.watch(3_000.0, |viewer| {
                assert_caption(viewer);
                false
            });
        }
    }
}

#[test]
fn an_opening_question_stays_and_its_run_does_not_race_ahead() {
    for entry in entries() {
        let mut viewer = Viewer::open(entry);
        let (question, start_us) = (viewer.caption().title.clone(), viewer.session().time_us());
        let viewed_ms = viewer.watch(8_000.0, |viewer| {
            let step = viewer.run().guide_step();
            let is_open = step.is_pending && step.goal.done.is_empty() && viewer.run().violation().is_none();
            assert!(!is_open || viewer.caption().title == question, "{}: {:?}", entry.info.id, viewer.caption());
            !is_open
        });
        let played_ms = (viewer.session().time_us() - start_us) as f64 / 1e3;
        assert!(played_ms <= 2.0 * entry.info.speed * viewed_ms, "{}: {played_ms} ms", entry.info.id);
    }
}
