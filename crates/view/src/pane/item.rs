//! Items: the styled pieces of text that every block of a pane is made of.

use serde::Serialize;

use super::{ItemButton, PaneAction};

/// A piece of content: the text and style of a cell, a span or a graph node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Item {
    /// The entity that the item represents, if the entity is also shown elsewhere.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub id: Option<Id>,
    /// The text.
    pub text: String,
    /// A longer text, shown on hover. Screen readers get it in place of the text, pattern and mark.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub full: Option<String>,
    /// The style.
    #[serde(flatten)]
    pub style: ItemStyle,
    /// The fill level of a bar beside the text, in parts per million. The text gives the same value.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub filled_ppm: Option<u32>,
    /// The bar's target level, in parts per million, drawn as a dashed line. A bar with a target is drawn longer.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub due_ppm: Option<u32>,
    /// The item's buttons, the most likely choice first.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub acts: Vec<ItemButton>,
}

/// The style of an item. Color never carries meaning alone: the text names the term, ballot or shard that the hue
/// stands for, and screen readers get patterns and marks as words.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct ItemStyle {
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
        self.style.hue = hue;
        self
    }

    /// Sets the pattern.
    #[must_use]
    pub const fn pattern(mut self, pattern: Pattern) -> Self {
        self.style.pattern = pattern;
        self
    }

    /// Sets the icon before the text.
    #[must_use]
    pub const fn mark(mut self, mark: Option<Mark>) -> Self {
        self.style.mark = mark;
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
    pub const fn filled_with_target(mut self, ppm: u32, target_ppm: u32) -> Self {
        self.filled_ppm = Some(ppm);
        self.due_ppm = Some(target_ppm);
        self
    }

    /// Creates an item that shows the time left on a timeout, as text and as a bar: `1.4 s left`.
    #[must_use]
    pub fn time_left(left_us: u64, timeout_us: u64) -> Self {
        let tenths = left_us.div_ceil(100_000);
        let ppm = u128::from(left_us) * 1_000_000 / u128::from(timeout_us.max(1));
        Self::new(format!("{}.{} s left", tenths / 10, tenths % 10)).filled(ppm.min(1_000_000) as u32)
    }

    /// Adds a button.
    #[must_use]
    pub fn act(mut self, title: impl Into<String>, action: PaneAction) -> Self {
        self.acts.push(ItemButton { title: title.into(), action });
        self
    }

    /// Returns the item's buttons. An item without buttons that represents a node, link or message gets a "Select"
    /// button.
    #[must_use]
    pub fn buttons(&self) -> Vec<ItemButton> {
        match &self.id {
            Some(id @ (Id::Node(_) | Id::Link(..) | Id::Message(_))) if self.acts.is_empty() => {
                vec![ItemButton { title: format!("Select {}", self.text), action: PaneAction::Select(id.clone()) }]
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

        let words = [self.style.mark.map(Mark::spoken), self.style.pattern.spoken()];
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
pub(super) fn spoken_items(items: &[Item]) -> String {
    items.iter().map(Item::spoken).filter(|spoken| !spoken.is_empty()).collect::<Vec<_>>().join(", ")
}
