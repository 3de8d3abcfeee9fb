//! The parts of a scene that a layout must not drop: the lesson, names, each node's first row, logs, queues and the board.
//!
//! Each one that a plan lacks costs [`PENALTY`], which outweighs everything else that a plan is rated by.
//!
//! If they do not fit, the picture scrolls. Only a tier of more than eight nodes may shrink to icons. A picture of a
//! fixed size, such as a thumbnail, drops names first, then parts from the end, and the lesson last.

use super::detail::Detail;
use super::plan::{Plan, Seat};
use super::spec::{NodeSpec, Spec};

/// The score that a plan loses for each essential part that it lacks.
pub const PENALTY: f64 = 10_000.0;

/// The number of penalties for a shelf or a part of the board. Where not everything fits, data outranks names.
pub const DATA_WEIGHT: usize = 20;

/// The lesson counts as this many other elements, both when it is dropped and when it is squeezed.
pub const LESSON_FACTOR: usize = 3;

/// The least radius of a peer with room for its name and its term.
pub const ROLE_RADIUS: f64 = 26.0;

/// An essential part that a plan lacks. Nodes and parts are given by their indices.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Missing {
    Name(usize),
    Value(usize),
    LessonRow(usize),
    Shelf(usize),
    Part(usize),
    /// The room for a node at an author's places.
    Room(usize),
}

/// The factor on an element's scores and penalties.
pub const fn lesson_factor(is_lesson: bool) -> usize {
    if is_lesson { LESSON_FACTOR } else { 1 }
}

/// Whether a seat lacks the row that the lesson is about.
pub fn lacks_lesson_row(node: &NodeSpec, seat: &Seat) -> bool {
    node.lesson_row.is_some_and(|row| seat.detail.rows(node.rows) <= row)
}

/// The name or value that a node lacks in a seat. A node in a large tier needs neither.
pub fn missing_label(node: &NodeSpec, seat: &Seat) -> Option<Missing> {
    match seat.detail {
        _ if node.is_one_of_many => None,
        // An unnamed dot with an annex shows its id in place of an icon.
        Detail::Dot if !node.has_name && seat.annex.is_some() => None,
        Detail::Dot => Some(Missing::Name(node.node)),
        Detail::Round => (node.has_role && seat.body.width < 2.0 * ROLE_RADIUS).then_some(Missing::Value(node.node)),
        detail => (node.rows > 0 && detail.rows(node.rows) == 0).then_some(Missing::Value(node.node)),
    }
}

/// Lists the essential parts that a plan lacks.
pub fn missing(spec: &Spec, plan: &Plan) -> Vec<Missing> {
    let mut missing = Vec::new();
    for node in spec.seated_nodes().filter(|_| !spec.is_one_machine()) {
        let seat = &plan.seats[node.node];
        let is_unnamed_client = plan.has_roles && !node.has_role && seat.detail == Detail::Round;
        missing.extend(if is_unnamed_client { Some(Missing::Name(node.node)) } else { missing_label(node, seat) });
        if lacks_lesson_row(node, seat) {
            missing.push(Missing::LessonRow(node.node));
        }
        if node.needs_shelf() && seat.shelf.is_none() {
            missing.push(Missing::Shelf(node.node));
        }
    }

    for (index, part) in spec.board.iter().enumerate() {
        let place = part.owner.map_or_else(|| plan.board[index], |owner| plan.seats[owner].annex);
        if place.is_none() {
            missing.push(Missing::Part(index));
        }
    }
    missing.extend(plan.overlap.map(|(_, node)| Missing::Room(node)));
    missing
}
