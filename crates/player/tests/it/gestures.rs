//! Gestures, from the pointer's path to the run's commands.

use std::f64::consts::TAU;

use netsplit_player::gesture::{Action, Gesture, Target};
use netsplit_player::{Event, Selection, Side};
use serde_json::json;
use view::cut::CutPreview;
use view::geometry::Point;

use crate::page::{Page, crash};

fn perform(page: &mut Page, actions: Vec<Action>) {
    for action in actions {
        let Action::Send(event) = action else { continue };
        page.send(event);
    }
}

/// Presses at the first spot and moves through the others.
fn drag(page: &mut Page, target: Target, path: &[Point]) -> Gesture {
    let mut gesture = Gesture::default();
    gesture.press(target, path[0]);
    for &spot in &path[1..] {
        perform(page, gesture.move_to(spot));
    }
    gesture
}

fn drag_and_release(page: &mut Page, target: Target, path: &[Point]) -> Gesture {
    let mut gesture = drag(page, target, path);
    let actions = gesture.release(page.stage(), &CutPreview::of_stroke(page.stage(), gesture.stroke(), true), false);
    perform(page, actions);
    gesture
}

fn node(page: &Page, id: &str) -> (Target, Point) {
    (Target::Node { id: id.into(), center: page.center(id) }, page.center(id))
}

fn circle(Point { x, y }: Point) -> Vec<Point> {
    (0..=16)
        .map(|at| (f64::from(at) / 16.0 * TAU).sin_cos())
        .map(|(sin, cos)| Point::new(x + 75.0 * cos, y + 75.0 * sin))
        .collect()
}

#[test]
fn a_shaky_click_selects_a_node_and_the_background_deselects() {
    let mut page = Page::raft();
    let (target, Point { x, y }) = node(&page, "n1");
    drag_and_release(&mut page, target, &[Point::new(x, y), Point::new(x + 3.0, y + 3.0)]);
    assert_eq!(
        (page.center("n1"), &page.player.display().selected),
        (Point::new(x, y), &Some(Selection::Node("n1".into())))
    );
    drag_and_release(&mut page, Target::Background, &[Point::new(1.0, 1.0)]);
    assert_eq!(page.player.display().selected, None);
}

#[test]
fn a_drag_keeps_its_grip_and_changes_only_the_layout() {
    let mut page = Page::raft();
    let (target, Point { x, y }) = node(&page, "n1");
    assert!(
        drag_and_release(&mut page, target, &[Point::new(x + 10.0, y), Point::new(x + 50.0, y + 30.0)]).takes_click()
    );
    let moved = page.center("n1");
    assert!((moved.x - x - 40.0).hypot(moved.y - y - 30.0) < 3.0, "{moved:?} from {x}, {y}");
    assert!(page.commands().is_empty() && page.player.display().selected.is_none());
    assert!(page.session().run().to_json()["layout"]["n1"].is_array());
}

#[test]
fn a_fixed_node_neither_moves_nor_is_selected_by_a_drag() {
    let mut page = Page::raft();
    let start = page.center("n1");
    assert!(drag_and_release(&mut page, Target::FixedNode("n1".into()), &[start, Point::new(5.0, 5.0)]).takes_click());
    assert_eq!((page.center("n1"), &page.player.display().selected), (start, &None));
}

#[test]
fn a_stroke_cuts_links_as_one_step_for_undo() {
    let mut page = Page::raft();
    let Point { x, y } = page.center("n1");
    drag_and_release(
        &mut page,
        Target::Background,
        &[Point::new(x - 60.0, y + 90.0), Point::new(x, y + 100.0), Point::new(x + 60.0, y + 90.0)],
    );
    let cuts: Vec<_> = page.commands().iter().map(|it| json!([it["do"], it["from"], it["to"]])).collect();
    assert_eq!(cuts, [json!(["cut", "n1", "n3"]), json!(["cut", "n1", "n4"])]);
    assert!(page.send(Event::Undo).commands().is_empty());
}

#[test]
fn a_loop_partitions_and_a_node_dragged_inside_changes_sides() {
    let mut page = Page::raft();
    let inside = page.center("n2");
    drag_and_release(&mut page, Target::Background, &circle(inside));
    assert_eq!(page.commands()[0]["groups"][0], json!(["n2"]));
    let are_together = |page: &Page| page.stage().sides.of(0) == page.stage().sides.of(1);
    let inside = page.wait(500).center("n2");
    let (target, start) = node(&page, "n1");
    drag_and_release(&mut page, target, &[start, inside]);
    assert!(are_together(&page));
    assert!(!are_together(page.send(Event::Undo)));
    assert!(are_together(page.send(Event::ChangeSide("n1".into()))));
}

#[test]
fn a_canceled_stroke_cuts_nothing() {
    let mut page = Page::raft();
    let path = circle(page.center("n2"));
    let mut gesture = drag(&mut page, Target::Background, &path);
    assert!(gesture.is_dragging());
    perform(&mut page, gesture.cancel());
    assert!(gesture.stroke().is_empty() && !gesture.is_pressed() && page.commands().is_empty());
}

#[test]
fn a_moved_cut_is_answered_with_its_consistency() {
    let mut page = Page::raft();
    let mut title_after = |inconsistency: Option<&str>| {
        page.send(Event::MoveCut(inconsistency.map(str::to_owned)));
        page.player.run(Side::First).caption().title.clone()
    };
    assert_eq!(title_after(None), "Your cut is consistent.");
    assert_eq!(title_after(Some("m arrives unsent")), "Your cut is inconsistent: m arrives unsent.");
}

#[test]
fn a_stroke_that_cuts_nothing_says_so_and_the_earlier_answer_returns() {
    let mut page = Page::raft();
    let caption = |page: &Page| page.player.run(Side::First).caption().clone();
    page.send(crash("n1")).send(Event::Select(Some(Selection::Node("n2".into()))));

    drag_and_release(
        &mut page,
        Target::Background,
        &[Point::new(2.0, 2.0), Point::new(40.0, 4.0), Point::new(90.0, 2.0)],
    );
    assert_eq!(caption(&page).title, "Your line cut nothing.");
    assert_eq!(page.commands().len(), 1);

    page.send(Event::Select(None)).play().wait(6_000);
    assert!(caption(&page).sentences().contains("You crashed n1."), "{:?}", caption(&page));
}
