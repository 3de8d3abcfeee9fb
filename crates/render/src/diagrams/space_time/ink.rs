//! The classes of arrows and dots, and their styles.

use crate::shapes::color::Color;
use crate::shapes::figure::{Drawing, Figure, Style, fill};

/// A kind of arrow or dot. They are drawn in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Class {
    /// A message between routine events.
    Quiet,
    /// A message that has nothing to do with the event in focus.
    Dim,
    /// A message.
    Arrow,
    /// The part of a message's way that is still to come.
    Expected,
    /// A message that never arrives.
    Lost,
    /// A message within the past of the event in focus.
    PastArrow,
    /// A message within its future.
    FutureArrow,
    /// The causal chain between the compared events.
    Chain,
    /// Many routine events as one.
    Fold,
    /// A routine event.
    Routine,
    /// An event.
    Dot,
    /// A receipt in a conversation: hollow.
    Receipt,
    /// A milestone.
    Major,
    /// Concurrent with the event in focus: a diamond.
    Concurrent,
    /// In its past: full.
    Past,
    /// In its future: hollow.
    Future,
    /// After the present moment.
    ToCome,
    /// The process begins.
    Up,
    /// The process stops: a cross.
    Down,
    /// A ring around a search result.
    Found,
    /// The event in focus.
    Focus,
    /// The events that are compared.
    Picked,
}

impl Class {
    /// All classes, in drawing order.
    pub const ALL: [Self; 22] = [
        Self::Quiet,
        Self::Dim,
        Self::Arrow,
        Self::Expected,
        Self::Lost,
        Self::PastArrow,
        Self::FutureArrow,
        Self::Chain,
        Self::Fold,
        Self::Routine,
        Self::Dot,
        Self::Receipt,
        Self::Major,
        Self::Concurrent,
        Self::Past,
        Self::Future,
        Self::ToCome,
        Self::Up,
        Self::Down,
        Self::Found,
        Self::Focus,
        Self::Picked,
    ];

    /// Gives a path this class's style.
    #[must_use]
    pub fn figure(self, d: String) -> Figure {
        let mut out = Drawing::of(self);
        out.push(d, self.style());
        out.figures.remove(0)
    }

    pub(super) fn style(self) -> Style {
        let (ground, edge, width) = match self {
            Self::Quiet => (Color::Cut, Color::Cut, 0.8),
            Self::Dim => (Color::Cut, Color::Cut, 1.2),
            Self::Arrow => (Color::Frame, Color::Frame, 1.5),
            Self::Expected => (Color::Mute, Color::Mute, 1.5),
            Self::Lost => (Color::None, Color::Fault, 1.8),
            Self::PastArrow => (Color::Ink, Color::Ink, 2.2),
            Self::FutureArrow => (Color::Accent, Color::Accent, 2.2),
            Self::Chain => (Color::Accent, Color::Accent, 5.0),
            Self::Fold => (Color::Ground, Color::Mute, 1.5),
            Self::Routine => (Color::Mute, Color::None, 0.0),
            Self::Dot | Self::Past => (Color::Ink, Color::Ground, 1.5),
            Self::Major => (Color::Ink, Color::Ground, 2.0),
            Self::Concurrent => (Color::Ground, Color::Mute, 1.8),
            Self::Future => (Color::Ground, Color::Accent, 3.0),
            Self::ToCome => (Color::Ground, Color::Cut, 1.5),
            Self::Receipt => (Color::Panel, Color::Ink, 1.6),
            Self::Up => (Color::Panel, Color::Ink, 2.0),
            Self::Down => (Color::None, Color::Fault, 3.0),
            Self::Found => (Color::None, Color::Fault, 2.5),
            Self::Focus => (Color::Accent, Color::Ink, 2.0),
            Self::Picked => (Color::Accent, Color::Ink, 2.5),
        };
        let dash: &[f64] = match self {
            Self::Dim => &[2.0, 4.0],
            Self::Expected => &[1.5, 5.0],
            _ => &[],
        };
        fill(ground).stroke(edge, width).dashed(dash)
    }
}
