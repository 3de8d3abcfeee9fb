//! Every lab has one caption at every moment, and its subject is on the stage. `--nocapture` prints the captions of each guide.

use lab::VariantKind;
use netsplit_player::{CaptionSource, Event};
use proptest::prelude::*;
use proptest::strategy::ValueTree;
use proptest::test_runner::TestRunner;
use render::{Rect, draw};
use serde_json::json;

use super::entries;
use crate::page::Page;

/// Opens a lab at a low frame rate, so that the whole catalog plays quickly.
fn open(entry: &'static lab::Entry) -> Page {
    let mut page = Page::of_lab(entry);
    page.frame_ms = 100.0;
    page
}

fn assert_caption(page: &Page) {
    let (run, caption) = (page.run(), page.caption());
    let place =
        || format!("{} at {} µs: {caption:?}", run.session().run_as_opened().entry.info.id, run.session().time_us());
    assert!(!caption.title.is_empty(), "{}", place());
    let move_step = run.session().latest_move().map_or(0, |latest| latest.step);
    let violation = run.session().violation_since(move_step).filter(|it| !run.session().is_expected(it));
    if caption.source == CaptionSource::Violation {
        assert_eq!(violation.map(|it| it.title()).as_ref(), Some(&caption.title), "{}", place());
    } else {
        assert!(violation.is_none_or(|it| it.time_us > run.stage().time_us), "{}", place());
    }
    let Some(subject) = caption.subject else {
        return assert_ne!(caption.source, CaptionSource::Callout, "{}", place());
    };
    let (stage, layout) = (run.stage(), run.layout().unwrap());
    let bounds = Rect::new(0.0, 0.0, stage.size().width, stage.size().height);
    assert!(bounds.contains(layout.target_box(stage, stage.scene.as_ref().unwrap(), subject).center()), "{}", place());
    assert!(!draw::halo(stage, layout, subject).is_empty(), "{}", place());
}

#[test]
fn the_guide_has_one_caption_about_something_on_the_stage() {
    for entry in entries() {
        let (mut page, mut title, mut viewed_ms) = (open(entry), String::new(), 0.0);
        let mut watch = |page: &mut Page, limit_ms, done: &dyn Fn(&Page) -> bool| {
            page.watch(limit_ms, |page| {
                assert_caption(page);
                if page.caption().title != title {
                    title.clone_from(&page.caption().title);
                    println!("{} {:.1} s {:?}: {title}", entry.info.id, viewed_ms / 1e3, page.caption().source);
                }
                viewed_ms += page.frame_ms;
                done(page)
            })
        };
        // A step may need both of its buttons.
        for _ in 0..=2 * entry.info.guide.hints.len() {
            watch(&mut page, 4_000.0, &|_| false);
            let reached = page.session().goal().done.len();
            if reached == entry.info.guide.hints.len() {
                break;
            }
            let is_pressed = page.press();
            assert!(!is_pressed || !page.session().progress().is_press_partial, "{}, step {reached}", entry.info.id);
            watch(&mut page, 20_000.0, &|page| page.session().goal().done.len() > reached);
        }
        if page.session().run_as_opened().variant.kind == VariantKind::Correct {
            assert_eq!(page.session().goal().done.len(), entry.info.guide.hints.len(), "{}", entry.info.id);
        }
    }
}

#[test]
fn random_faults_leave_one_caption_about_something_on_the_stage() {
    for entry in entries() {
        let (mut page, mut runner) = (open(entry), TestRunner::deterministic());
        let mut below = |end: usize| (0..end).new_tree(&mut runner).unwrap().current();
        for _ in 0..10 {
            let ids: Vec<String> = page.run().stage().nodes.iter().map(|node| node.id.clone()).collect();
            let mut groups = vec![Vec::new(); 3];
            for id in &ids {
                groups[below(3)].push(id);
            }
            groups.retain(|group| !group.is_empty());
            let (node, other) = (&ids[below(ids.len())], &ids[below(ids.len())]);
            page.send(Event::ExecuteJson(match below(7) {
                0 if groups.len() > 1 => json!({"do": "partition", "groups": groups}),
                1 if node != other => json!({"do": "cut", "from": node, "to": other}),
                2 if node != other => json!({"do": "remove-node", "node": node}),
                3 => json!({"do": "heal-all"}),
                4 => json!({"do": "restart", "node": node}),
                5 => json!({"do": "pause", "node": node}),
                _ => json!({"do": "crash", "node": node}),
            }));
            page.watch(3_000.0, |page| {
                assert_caption(page);
                false
            });
        }
    }
}

#[test]
fn an_opening_question_stays_and_its_run_does_not_race_ahead() {
    for entry in entries() {
        let mut page = open(entry);
        let (question, start_us) = (page.caption().title.clone(), page.session().time_us());
        let viewed_ms = page.watch(8_000.0, |page| {
            let step = page.run().guide_step();
            let is_open = step.is_pending && step.goal.done.is_empty() && page.run().violation().is_none();
            assert!(!is_open || page.caption().title == question, "{}: {:?}", entry.info.id, page.caption());
            !is_open
        });
        let played_ms = (page.session().time_us() - start_us) as f64 / 1e3;
        assert!(played_ms <= 2.0 * entry.info.opening.speed * viewed_ms, "{}: {played_ms} ms", entry.info.id);
    }
}
