//! The board: pictures of the data and work inside machines.
//!
//! In a lab with one node, the board fills the stage. In a cluster, a part hangs below the card of its owner, or below
//! all nodes if it has no owner. The fields that are documented as *fixed* decide a part's size, so keep them the same
//! throughout a run.

mod charts;
mod controls;
mod graph;
mod ruler;
mod spoken;
mod strips;

pub use charts::{Bar, BarRow, Column, Curve, Lane, Lanes, Marker, Ranges, Series, Span, SpanState};
pub use graph::{Arrangement, Arrow, Graph, Tile};
pub use ruler::{Ruler, RulerRow};
pub use strips::{Strip, StripCursor, Strips};

use std::borrow::Cow;

use serde::Serialize;

use super::{Row, Status};

/// One picture on the board.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct BoardPart {
    /// The heading. Whether it is empty is fixed.
    pub title: String,
    /// The node that the part hangs from. A node can own one part. Fixed.
    pub owner: Option<usize>,
    /// Whether the part starts a new row even if there is room beside the previous one. Fixed.
    #[serde(skip)]
    pub starts_row: bool,
    /// The buttons at the right end of the heading. Whether there are any is fixed.
    pub buttons: Vec<Button>,
    /// The picture.
    pub content: Content,
}

impl BoardPart {
    /// Creates a part without an owner or buttons.
    #[must_use]
    pub fn new(title: impl Into<String>, content: Content) -> Self {
        Self { title: title.into(), owner: None, starts_row: false, buttons: Vec::new(), content }
    }

    /// Hangs the part below a node's card. The node's links then end at the frame around both.
    #[must_use]
    pub fn owned_by(self, node: usize) -> Self {
        Self { owner: Some(node), ..self }
    }

    /// Puts the part on a new row.
    #[must_use]
    pub fn on_new_row(self) -> Self {
        Self { starts_row: true, ..self }
    }

    /// Adds a button to the heading.
    #[must_use]
    pub fn button(mut self, button: Button) -> Self {
        self.buttons.push(button);
        self
    }

    /// Updates the references to nodes, and drops those for which `update` returns false.
    pub(super) fn retain_nodes(&mut self, update: &dyn Fn(&mut usize) -> bool) {
        self.owner.take_if(|node| !update(node));
        match &mut self.content {
            Content::Strips(strips) => {
                for row in &mut strips.rows {
                    row.ties.retain_mut(|tie| update(&mut tie.node));
                }
            }
            Content::Ranges(ranges) => {
                for bar in ranges.rows.iter_mut().flat_map(|row| &mut row.bars) {
                    bar.tie.take_if(|tie| !update(&mut tie.node));
                }
            }
            _ => {}
        }
    }
}

/// The picture of a [`BoardPart`]. Each variant documents the meaning of a [`Place`]'s row and column.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Content {
    /// Code with a program counter, and values. A place's row is one of the values.
    Listing(Listing),
    /// Rows of cells: partitions, channels, deques, tables. A place is a strip and a position in it.
    Strips(Strips),
    /// A Gantt chart. A place is a lane and a time.
    Lanes(Lanes),
    /// Rows of key ranges. A place is a row and a position from 0 to 1,000.
    Ranges(Ranges),
    /// Up to twelve columns. A place's column is one of them.
    Histogram(Vec<Column>),
    /// Lines and measured points. Every place is the current point.
    Curve(Curve),
    /// Tiles joined by arrows: stages, trees, a wait-for graph. A place's row is a tile.
    Graph(Graph),
    /// Clocks on one scale, with their error bounds. A place's row is a clock.
    Ruler(Ruler),
}

/// Code with a program counter, above labeled values. Without code it is a box of values, such as shared memory.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Listing {
    /// Up to eight lines of 20 characters, or of 13 if three listings share a phone's width. The line count is fixed.
    pub lines: Vec<String>,
    /// The line that runs next.
    pub current: Option<usize>,
    /// The hue of the thread.
    pub hue: Option<u32>,
    /// The values below the code. Their number is fixed.
    pub rows: Vec<Row>,
    /// The strip at the foot.
    pub status: Option<Status>,
}

/// The address of an item on the board. A place that is out of view is drawn at the nearest place in view.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Place {
    /// The index in [`Scene::board`](super::Scene::board).
    pub part: usize,
    /// The row; see [`Content`].
    pub row: usize,
    /// The column; see [`Content`].
    pub column: u64,
}

impl Place {
    /// Creates a place.
    #[must_use]
    pub const fn new(part: usize, row: usize, column: u64) -> Self {
        Self { part, row, column }
    }
}

/// A value that glides from one place to another. It is only drawn: in the run, the hand-over takes no time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Move {
    /// The start.
    pub from: Place,
    /// The end.
    pub to: Place,
    /// The text, in at most 18 characters.
    pub text: String,
    /// The hue of the value.
    pub hue: Option<u32>,
    /// The time of the hand-over, in simulated µs.
    pub at_us: u64,
    /// The duration of the animation, in simulated µs.
    pub lasts_us: u64,
}

impl Move {
    /// Returns the fraction of its path that the value has covered, or `None` if it is not moving.
    #[must_use]
    pub fn progress(&self, time_us: f64) -> Option<f64> {
        let share = (time_us - self.at_us as f64) / self.lasts_us.max(1) as f64;
        (0.0..1.0).contains(&share).then_some(share)
    }
}

/// A target that the user can press. The lab's scene model turns its id into commands.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Press {
    /// The id, which is unique among the scene's presses and drags, and the same from frame to frame.
    pub id: u32,
    /// The accessible name and tooltip: "Step thread A".
    pub label: String,
    /// False while pressing would have no effect.
    pub enabled: bool,
}

impl Press {
    /// Creates an enabled press.
    #[must_use]
    pub fn new(id: u32, label: impl Into<String>) -> Self {
        Self { id, label: label.into(), enabled: true }
    }

    /// Enables the press only if `enabled` holds.
    #[must_use]
    pub fn enabled_if(self, enabled: bool) -> Self {
        Self { enabled, ..self }
    }
}

/// A small button.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Button {
    /// The text: "Step", "+".
    pub text: Cow<'static, str>,
    /// The effect of pressing the button.
    pub press: Press,
}

impl Button {
    /// Creates a button.
    #[must_use]
    pub const fn new(text: &'static str, press: Press) -> Self {
        Self { text: Cow::Borrowed(text), press }
    }
}

/// The range in which the user can drag a cursor, marker or boundary, in the unit of its position.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Drag {
    /// The id, which is unique among the scene's presses and drags, and the same from frame to frame.
    pub id: u32,
    /// The accessible name and tooltip: "Offset of billing in partition 0".
    pub label: String,
    /// The lowest position.
    pub min: u64,
    /// The highest position.
    pub max: u64,
    /// The distance between positions.
    pub step: u64,
}

/// A line from a strip to a node on its right, or from a key range to a node below it. The line is omitted if the
/// layout puts the node elsewhere, so also name the node in the row's note or the bar's text.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Tie {
    /// The node.
    pub node: usize,
    /// The hue of the node's group.
    pub hue: Option<u32>,
}

/// Whether a result on the board is good or bad.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Verdict {
    /// Neither.
    #[default]
    Neutral,
    /// Good.
    Good,
    /// Bad.
    Bad,
}
