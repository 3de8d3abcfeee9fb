//! Panes: the tables, charts and text that a lab shows beside the stage, as plain data in a small closed vocabulary.
//!
//! A lab fills in blocks. [`Block::spoken`] turns a block into text for screen readers, and `render::pane` draws it.
//! A new kind of block is added here, for all labs.

mod cdf;
mod chart;
mod editor;
mod facts;
mod graph;
mod grid;
mod histogram;
mod labels;
mod lanes;
mod paging;
mod table;

use std::collections::BTreeMap;

use serde::Serialize;

pub use cdf::{Cdf, CdfCurve};
pub use chart::{Chart, Limit, Pieces, Scale, Series, axis_fraction, format_value, ticks};
pub use editor::{Edit, Editor};
pub use facts::{Fact, Facts, Group, Text};
pub use graph::{Edge, Graph, Layout, Node};
pub use grid::{Cell, Grid, Line, Sign};
pub use histogram::{Bars, Histogram};
pub use lanes::{Arrow, Axis, Lane, Lanes, Point, Span, time};
pub use paging::Page;
pub use table::{Align, Column, Row, Table};

/// A pane that a lab offers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct PaneInfo {
    /// The stable kebab-case identifier.
    pub id: &'static str,
    /// The label of the pane's button.
    pub title: &'static str,
    /// The heading above the pane.
    pub heading: &'static str,
}

/// The content of a pane at one moment.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Pane {
    /// The blocks, from the top down.
    pub blocks: Vec<Block>,
    /// The toolbar buttons above the pane.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub tools: Vec<Tool>,
    /// Whether part of the content is still being computed. Each further request returns more, until it is complete.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub pending: bool,
    /// A run of another lab that must be played before the pane can show more.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub needs: Option<RunAt>,
}

/// A moment of a run of any lab.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct RunAt {
    /// The run, as JSON.
    pub run: &'static str,
    /// The moment, in µs.
    pub at_us: u64,
}

/// A button above a pane.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Tool {
    /// The symbol on the button.
    pub sign: String,
    /// The button's name.
    pub title: String,
    /// The action, or `None` while the button is disabled.
    #[serde(flatten)]
    pub does: Option<Does>,
}

/// A part of a pane.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(tag = "kind", rename_all = "kebab-case")]
pub enum Block {
    /// Rows and columns.
    Table(Table),
    /// Many small cells.
    Grid(Grid),
    /// Values over time.
    Chart(Chart),
    /// The number of values in each bucket.
    Histogram(Histogram),
    /// Spans and events along an axis.
    Lanes(Lanes),
    /// Nodes and directed edges.
    Graph(Graph),
    /// Names and values.
    Facts(Facts),
    /// Sentences.
    Text(Text),
    /// An editable line of text.
    Editor(Editor),
}

/// A piece of content: the text and style of a cell, a span or a graph node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Item {
    /// The entity that the item represents, if that is also shown elsewhere.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub id: Option<Id>,
    /// The text.
    pub text: String,
    /// A longer text, shown on hover. Screen readers get it in place of the text, pattern and mark.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub full: Option<String>,
    /// The style.
    #[serde(flatten)]
    pub ink: Ink,
    /// The fill level of a bar beside the text, in parts per million. The text gives the same value.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub filled_ppm: Option<u32>,
    /// The bar's target level, in parts per million, drawn as a dashed line. A bar with a target is drawn longer.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub due_ppm: Option<u32>,
    /// The item's buttons, the most likely choice first.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub acts: Vec<Act>,
}

/// The style of an item. Color never carries meaning alone: the text names the term, ballot or shard that the hue
/// stands for, and screen readers get patterns and marks as words.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Ink {
    /// The hue of the item's term, ballot or shard.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub hue: Option<u32>,
    /// The emphasis.
    #[serde(skip_serializing_if = "Pattern::is_plain")]
    pub pattern: Pattern,
    /// An icon before the text.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub mark: Option<Mark>,
}

/// The emphasis of an item.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Pattern {
    /// No emphasis.
    #[default]
    Plain,
    /// Important: bold.
    Strong,
    /// Less important: pale.
    Faint,
    /// Not settled yet: a dashed outline.
    Tentative,
    /// Down: hatched.
    Down,
    /// Canceled or blocking, as the text explains: also hatched.
    Off,
    /// Wrong: in the fault color.
    Fault,
}

impl Pattern {
    fn is_plain(&self) -> bool {
        *self == Self::Plain
    }

    /// The name used in data and in style sheets.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Plain => "plain",
            Self::Strong => "strong",
            Self::Faint => "faint",
            Self::Tentative => "tentative",
            Self::Down => "down",
            Self::Off => "off",
            Self::Fault => "fault",
        }
    }

    /// The pattern in words, for screen readers.
    #[must_use]
    pub const fn spoken(self) -> Option<&'static str> {
        match self {
            Self::Plain | Self::Strong | Self::Faint | Self::Off => None,
            Self::Tentative => Some("not settled"),
            Self::Down => Some("down"),
            Self::Fault => Some("wrong"),
        }
    }
}

/// An icon before an item's text.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Mark {
    /// A crown, as on the stage.
    Leads,
    /// A check mark.
    Yes,
    /// A cross.
    No,
    /// Three dots.
    Waits,
    /// A question mark.
    Doubt,
}

impl Mark {
    /// The icon in words, for screen readers.
    #[must_use]
    pub const fn spoken(self) -> &'static str {
        match self {
            Self::Leads => "leads",
            Self::Yes => "yes",
            Self::No => "no",
            Self::Waits => "waiting",
            Self::Doubt => "in doubt",
        }
    }
}

/// The entity that an item represents. An entity may appear on the stage and in several panes, and is highlighted in
/// all of them.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Id {
    /// A machine, by name.
    Node(String),
    /// A link, by the names of its ends.
    Link(String, String),
    /// A message in flight.
    Message(String),
    /// A client's operation, by its number.
    Op(u64),
    /// A key in a map.
    Key(String),
    /// A step of the run.
    Step(u64),
    /// An entity that is specific to the lab.
    Own(String),
}

/// A button on an item.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Act {
    /// The label.
    pub title: String,
    /// The action.
    #[serde(flatten)]
    pub does: Does,
}

/// The action of a button in a pane.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Does {
    /// Issues a command, given as JSON without a time.
    Run(String),
    /// Seeks to a time, in µs.
    Seek(u64),
    /// Selects an entity, on the stage too.
    Select(Id),
    /// Sets an argument of the pane: its name and its new value.
    Ask(String, String),
    /// Opens another run in its own lab.
    Open(RunAt),
}

/// A request for a pane's content, with the choices that the user has made in the pane.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PaneAsk {
    /// Arguments by name, as [`Does::Ask`] sets them.
    pub args: BTreeMap<String, String>,
}

impl PaneAsk {
    /// Returns the value of an argument.
    #[must_use]
    pub fn arg(&self, name: &str) -> Option<&str> {
        self.args.get(name).map(String::as_str)
    }
}

impl Tool {
    /// Creates a button. Without an action, the button is disabled.
    #[must_use]
    pub fn new(sign: &str, title: String, does: Option<Does>) -> Self {
        Self { sign: sign.to_owned(), title, does }
    }
}

impl Item {
    /// Creates an item with a text.
    #[must_use]
    pub fn new(text: impl Into<String>) -> Self {
        Self { text: text.into(), ..Self::default() }
    }

    /// Creates an item for the machine with this name.
    #[must_use]
    pub fn node(name: &str) -> Self {
        Self { id: Some(Id::Node(name.to_owned())), ..Self::new(name) }
    }

    /// Sets the entity that the item represents.
    #[must_use]
    pub fn id(mut self, id: Id) -> Self {
        self.id = Some(id);
        self
    }

    /// Sets the longer text.
    #[must_use]
    pub fn full(mut self, full: impl Into<String>) -> Self {
        self.full = Some(full.into());
        self
    }

    /// Sets the hue.
    #[must_use]
    pub const fn hue(mut self, hue: Option<u32>) -> Self {
        self.ink.hue = hue;
        self
    }

    /// Sets the pattern.
    #[must_use]
    pub const fn pattern(mut self, pattern: Pattern) -> Self {
        self.ink.pattern = pattern;
        self
    }

    /// Sets the icon before the text.
    #[must_use]
    pub const fn mark(mut self, mark: Option<Mark>) -> Self {
        self.ink.mark = mark;
        self
    }

    /// Adds a bar with this fill level.
    #[must_use]
    pub const fn filled(mut self, ppm: u32) -> Self {
        self.filled_ppm = Some(ppm);
        self
    }

    /// Adds a long bar with a fill level and a target level.
    #[must_use]
    pub const fn filled_of(mut self, ppm: u32, target_ppm: u32) -> Self {
        self.filled_ppm = Some(ppm);
        self.due_ppm = Some(target_ppm);
        self
    }

    /// Creates an item that shows the time left on a timeout, as text and as a bar: `1.4 s left`.
    #[must_use]
    pub fn left(left_us: u64, timeout_us: u64) -> Self {
        let tenths = left_us.div_ceil(100_000);
        let ppm = u128::from(left_us) * 1_000_000 / u128::from(timeout_us.max(1));
        Self::new(format!("{}.{} s left", tenths / 10, tenths % 10)).filled(ppm.min(1_000_000) as u32)
    }

    /// Adds a button.
    #[must_use]
    pub fn act(mut self, title: impl Into<String>, does: Does) -> Self {
        self.acts.push(Act { title: title.into(), does });
        self
    }

    /// Returns the item's buttons. An item that has none and represents something on the stage gets one that selects
    /// it.
    #[must_use]
    pub fn offered(&self) -> Vec<Act> {
        match &self.id {
            Some(id @ (Id::Node(_) | Id::Link(..) | Id::Message(_))) if self.acts.is_empty() => {
                vec![Act { title: format!("Select {}", self.text), does: Does::Select(id.clone()) }]
            }
            _ => self.acts.clone(),
        }
    }

    /// Describes the item for a screen reader.
    #[must_use]
    pub fn spoken(&self) -> String {
        if let Some(full) = &self.full {
            return full.clone();
        }

        let words = [self.ink.mark.map(Mark::spoken), self.ink.pattern.spoken()];
        // Skip words that would only repeat the text.
        let suffixes = words.into_iter().flatten().filter(|word| !word.eq_ignore_ascii_case(&self.text));

        let mut text = self.text.clone();
        for word in suffixes {
            text.truncate(text.trim_end_matches('.').len());
            text.push_str(if text.is_empty() { "" } else { ", " });
            text.push_str(word);
        }
        text
    }
}

/// Describes several items for a screen reader.
fn spoken_items(items: &[Item]) -> String {
    items.iter().map(Item::spoken).filter(|spoken| !spoken.is_empty()).collect::<Vec<_>>().join(", ")
}

/// Appends a period, unless the text is empty or already ends in punctuation.
fn sentence(text: &str) -> String {
    let ended = text.is_empty() || text.ends_with(['.', '!', '?', ':']);
    if ended { text.to_owned() } else { format!("{text}.") }
}

impl Block {
    /// Creates a text block from lines.
    pub fn text(lines: impl IntoIterator<Item = Item>) -> Self {
        Self::Text(Text { lines: lines.into_iter().collect() })
    }

    /// The block's caption. Empty if the pane's heading is enough.
    #[must_use]
    pub fn caption(&self) -> &str {
        match self {
            Self::Table(table) => &table.caption,
            Self::Grid(grid) => &grid.caption,
            Self::Chart(chart) => &chart.caption,
            Self::Histogram(histogram) => &histogram.caption,
            Self::Lanes(lanes) => &lanes.caption,
            Self::Graph(graph) => &graph.caption,
            Self::Facts(_) | Self::Text(_) | Self::Editor(_) => "",
        }
    }

    /// Sets the current time, in µs, if the block is a chart or lanes.
    #[must_use]
    pub fn at(mut self, now_us: u64) -> Self {
        if let Self::Chart(Chart { now, .. }) | Self::Lanes(Lanes { now, .. }) = &mut self {
            *now = Some(now_us);
        }
        self
    }

    /// Describes everything in the block for a screen reader, in whole sentences.
    #[must_use]
    pub fn spoken(&self) -> String {
        match self {
            Self::Table(table) => table.spoken(),
            Self::Grid(grid) => grid.spoken(),
            Self::Chart(chart) => chart.spoken(),
            Self::Histogram(histogram) => histogram.spoken(),
            Self::Lanes(lanes) => lanes.spoken(),
            Self::Graph(graph) => graph.spoken(),
            Self::Facts(facts) => facts.spoken(),
            Self::Text(text) => text.spoken(),
            Self::Editor(editor) => editor.facts().spoken(),
        }
    }
}

impl Pane {
    /// Creates a pane of blocks, from the top down.
    #[must_use]
    pub fn of<const N: usize>(blocks: [Block; N]) -> Self {
        Self { blocks: blocks.into(), ..Self::default() }
    }

    /// Sets the toolbar buttons.
    #[must_use]
    pub fn with(mut self, tools: Vec<Tool>) -> Self {
        self.tools = tools;
        self
    }

    /// Describes the pane for a screen reader.
    #[must_use]
    pub fn spoken(&self) -> String {
        self.blocks.iter().map(Block::spoken).filter(|spoken| !spoken.is_empty()).collect::<Vec<_>>().join(" ")
    }
}
