//! The one type of condition on a run. Hints, answers, tours and challenges all use it.
//!
//! A [`Predicate`] asks a [`FactSource`] for typed facts. It never reads displayed text.

use serde_json::Value;

use crate::info::verdict::VerdictState;

/// A condition on a run. `Text` is `&'static str` in a lab's code, and `String` for conditions that are read from a file.
///
/// The first three variants are events. A hint asks whether the latest step is such an event, and a tour whether there has
/// been one since its step began. The others are about the present.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Predicate<Text = &'static str> {
    /// A node emits the note with this name.
    Note(Text),
    /// One particular node emits a note.
    NoteAt { note: Text, node: Text },
    /// A command with this name is applied (`crash`), this operation is requested (`put`), or this parameter is set to a
    /// nonzero value.
    Given(Text),
    /// This many nodes believe that they are in charge.
    InCharge(usize),
    /// The node in charge cannot reach a majority of the servers. A guide that waits for this is about a majority and a
    /// minority, so any other partition leads to free play.
    CutOff,
    /// A property has a status, such as `violated`.
    Property {
        property: Text,
        status: Text,
        /// Whether to also match a safety property that failed where it is not guaranteed. Tours before format 3 wait for the
        /// anomalies of weak stores as `violated`.
        or_conceded: bool,
    },
    /// A metric has a value.
    Metric { metric: Text, constraint: Constraint<Text> },
    /// A field of a node has a value. The field is `role`, `label`, `up`, or a path into the node's `detail`.
    Field { node: Text, field: Text, constraint: Constraint<Text> },
    /// The headline at this position shows a figure in an inclusive range, in the unit of its history.
    Figure { headline: usize, least: u64, most: u64 },
    /// The mean latency of recent work is in an inclusive range, in µs, or no work has succeeded recently.
    Latency { least_us: u64, most_us: u64 },
    /// A [finding](crate::facts::Finding) with this id holds. `about` is the rest of its key, if that matters.
    Finding { id: Text, about: Option<u64> },
}

/// A constraint on a value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Constraint<Text = &'static str> {
    /// The value equals this JSON literal.
    Is(Text),
    /// The value is an integer in this inclusive range. A missing or null value counts as 0.
    Within(i64, i64),
}

/// The nodes that believe that they are in charge.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Leaders {
    pub count: usize,
    /// Whether the newest of them cannot reach a majority of the servers.
    pub is_cut_off: bool,
}

/// Answers a predicate's questions. A source leaves out the facts that it does not have, and predicates about them are false.
pub trait FactSource {
    /// Whether a note was emitted, by one node or by any.
    fn has_note(&self, _note: &str, _node: Option<&str>) -> bool {
        false
    }

    /// See [`Predicate::Given`].
    fn was_given(&self, _name: &str) -> bool {
        false
    }

    fn leaders(&self) -> Option<Leaders> {
        None
    }

    fn verdict(&self, _property: &str) -> Option<VerdictState> {
        None
    }

    fn metric(&self, _name: &str) -> Option<u64> {
        None
    }

    /// A field of a node, or `None` if the node does not exist. The inner value is `None` if it lacks that field.
    fn field(&self, _node: &str, _field: &str) -> Option<Option<Value>> {
        None
    }

    /// The figure that a headline shows, if it shows one.
    fn figure(&self, _headline: usize) -> Option<u64> {
        None
    }

    /// The mean latency of the work that has succeeded recently, in µs.
    fn latency_us(&self) -> Option<u64> {
        None
    }

    fn has_finding(&self, _id: &str, _about: Option<u64>) -> bool {
        false
    }
}

/// The predicate that is true while a finding holds.
impl From<view::scene::FindingKey> for Predicate {
    fn from(key: view::scene::FindingKey) -> Self {
        Self::Finding { id: key.id, about: Some(key.about) }
    }
}

impl Predicate {
    /// The headline at this position shows at least this figure.
    #[must_use]
    pub const fn figure_at_least(headline: usize, least: u64) -> Self {
        Self::Figure { headline, least, most: u64::MAX }
    }

    /// The headline at this position shows at most this figure.
    #[must_use]
    pub const fn figure_at_most(headline: usize, most: u64) -> Self {
        Self::Figure { headline, least: 0, most }
    }

    /// Any finding with this id holds.
    #[must_use]
    pub const fn finding(id: &'static str) -> Self {
        Self::Finding { id, about: None }
    }
}

impl<Text: AsRef<str>> Predicate<Text> {
    /// Whether it waits for a note.
    pub const fn is_note(&self) -> bool {
        matches!(self, Self::Note(_) | Self::NoteAt { .. })
    }

    pub fn holds(&self, facts: &dyn FactSource) -> bool {
        match self {
            Self::Note(note) => facts.has_note(note.as_ref(), None),
            Self::NoteAt { note, node } => facts.has_note(note.as_ref(), Some(node.as_ref())),
            Self::Given(name) => facts.was_given(name.as_ref()),
            Self::InCharge(count) => facts.leaders().is_some_and(|leaders| leaders.count == *count),
            Self::CutOff => facts.leaders().is_some_and(|leaders| leaders.is_cut_off),
            Self::Property { property, status, or_conceded } => {
                facts.verdict(property.as_ref()).is_some_and(|verdict| {
                    let is_conceded = verdict.kind == "always" && verdict.suspended.is_some();
                    verdict.status == status.as_ref() || *or_conceded && is_conceded
                })
            }
            Self::Metric { metric, constraint } => constraint.matches(facts.metric(metric.as_ref()).map(Value::from)),
            Self::Field { node, field, constraint } => {
                facts.field(node.as_ref(), field.as_ref()).is_some_and(|value| constraint.matches(value))
            }
            Self::Figure { headline, least, most } => {
                facts.figure(*headline).is_some_and(|figure| (*least..=*most).contains(&figure))
            }
            Self::Latency { least_us, most_us } => {
                facts.latency_us().is_none_or(|latency_us| (*least_us..=*most_us).contains(&latency_us))
            }
            Self::Finding { id, about } => facts.has_finding(id.as_ref(), *about),
        }
    }

    /// Describes the predicate in English, for listings.
    pub fn describe(&self) -> String {
        match self {
            Self::Note(note) => format!("a node notes {}", note.as_ref()),
            Self::NoteAt { note, node } => format!("{} notes {}", node.as_ref(), note.as_ref()),
            Self::Given(name) => format!("{} is given", name.as_ref()),
            Self::InCharge(count) => format!("the number of leaders is {count}"),
            Self::CutOff => "the leader is cut off".to_owned(),
            Self::Property { property, status, .. } => format!("{} is {}", property.as_ref(), status.as_ref()),
            Self::Metric { metric, constraint } => format!("{} {}", metric.as_ref(), constraint.describe()),
            Self::Field { node, field, constraint } => {
                format!("{}'s {} {}", node.as_ref(), field.as_ref(), constraint.describe())
            }
            Self::Figure { headline, least, most } => format!("headline {headline} is from {least} to {most}"),
            Self::Latency { least_us, most_us } => format!("the latency is from {least_us} to {most_us} µs"),
            Self::Finding { id, .. } => format!("{} holds", id.as_ref()),
        }
    }
}

impl<Text: AsRef<str>> Constraint<Text> {
    fn matches(&self, value: Option<Value>) -> bool {
        match self {
            Self::Is(literal) => value.is_some() && serde_json::from_str::<Value>(literal.as_ref()).ok() == value,
            Self::Within(least, most) => {
                let number = value.filter(|value| !value.is_null()).map_or(Some(0), |value| value.as_i64());
                number.is_some_and(|number| (*least..=*most).contains(&number))
            }
        }
    }

    fn describe(&self) -> String {
        match self {
            Self::Is(literal) => format!("is {}", literal.as_ref()),
            Self::Within(least, i64::MAX) => format!("is at least {least}"),
            Self::Within(i64::MIN, most) => format!("is at most {most}"),
            Self::Within(least, most) => format!("is from {least} to {most}"),
        }
    }
}
