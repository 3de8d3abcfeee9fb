//! Shapes keep their ids while they move, and while earlier siblings go.

use netsplit_render::{Arranger, Figure, ShapeId, draw};
use view::scene::Content;
use view::stage::Loss;
use view::{MessageShape, Stage};

use crate::{DESKTOP, board_examples, examples, texts};

/// The id of the last shape with this text.
fn id_of(text: &str, stage: &Stage, time_us: f64) -> ShapeId {
    let mut stage = stage.clone();
    let layout = Arranger::default().arrange(&mut stage, DESKTOP).unwrap();
    let figures = draw::all(&stage, &layout, time_us);
    let index = figures.chunks(1).rposition(|figure| texts(figure) == [text]).expect(text);
    ShapeId::of_frame(figures.iter().map(Figure::key))[index]
}

#[track_caller]
fn assert_id_survives(text: &str, mut stage: Stage, change: impl FnOnce(&mut Stage)) {
    let before = id_of(text, &stage, 500.0);
    change(&mut stage);
    assert_eq!(id_of(text, &stage, 600.0), before);
}

#[test]
fn a_moving_message_keeps_its_id_when_an_earlier_one_arrives() {
    let message =
        |to, text: &str| view::Message { id: text.into(), ..examples::message(0, to, MessageShape::Circle, text) };
    let stage = Stage { messages: vec![message(1, "one"), message(4, "two")], ..examples::commit(4) };
    assert_id_survives("two", stage, |stage| drop(stage.messages.remove(0)));
}

#[test]
fn a_lost_message_keeps_its_id_when_an_earlier_one_fades() {
    let loss = |to, text: &str| Loss {
        from: 0,
        to,
        shape: MessageShape::Circle,
        hue: None,
        lost_us: 0,
        at_ppm: 500_000,
        flight_us: 550,
        burst_us: 1_000,
        label: Some(text.into()),
    };
    let stage = Stage { messages: Vec::new(), losses: vec![loss(1, "one"), loss(4, "two")], ..examples::commit(4) };
    assert_id_survives("two", stage, |stage| drop(stage.losses.remove(0)));
}

#[test]
fn a_row_keeps_its_id_when_an_earlier_node_is_hidden() {
    assert_id_survives("Voted", examples::commit(4), |stage| stage.nodes[1].is_hidden = true);
}

#[test]
fn a_log_entry_keeps_its_id_when_the_log_is_trimmed() {
    let (_, mut stage) = examples::all(3).into_iter().find(|(name, _)| *name == "logs").unwrap();
    stage.scene.as_mut().unwrap().shelves[0].cells.last_mut().unwrap().text = "z".into();
    assert_id_survives("z", stage, |stage| {
        let log = &mut stage.scene.as_mut().unwrap().shelves[0];
        log.first += log.cells.drain(..log.cells.len() - 1).count() as u64;
    });
}

#[test]
fn a_cell_and_a_cursor_keep_their_ids_when_their_strip_scrolls() {
    for text in ["112", "billing read"] {
        assert_id_survives(text, board_examples::partitions(), |stage| {
            let Content::Strips(strips) = &mut stage.scene.as_mut().unwrap().board[0].content else { panic!() };
            strips.rows[1].follow = Some(116);
            strips.rows[1].cursors.remove(0);
        });
    }
}

#[test]
fn a_running_span_keeps_its_id_when_it_ends() {
    assert_id_survives("store", board_examples::threads(), |stage| {
        let Content::Lanes(lanes) = &mut stage.scene.as_mut().unwrap().board[3].content else { panic!() };
        for lane in &mut lanes.lanes {
            lane.spans[2].running = false;
        }
    });
}
