//! Fact lists (names and values) and text blocks (sentences).

use serde::Serialize;

use super::{Item, sentence, spoken_items};

/// Names and values, in groups.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Facts {
    /// The groups.
    pub groups: Vec<Group>,
}

/// Facts that belong together.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Group {
    /// The heading. May be empty.
    pub title: String,
    /// The facts.
    pub facts: Vec<Fact>,
}

/// A name and its value.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Fact {
    /// The name.
    pub name: String,
    /// The value.
    pub value: Vec<Item>,
}

impl Fact {
    /// Creates a fact with a single value.
    #[must_use]
    pub fn new(name: &str, value: Item) -> Self {
        Self { name: name.to_owned(), value: vec![value] }
    }
}

impl Facts {
    pub(super) fn spoken(&self) -> String {
        let mut sentences = Vec::new();
        for group in &self.groups {
            let facts = group.facts.iter().map(|fact| format!("{} {}", fact.name, spoken_items(&fact.value)));
            let facts = facts.collect::<Vec<_>>().join("; ");
            let head = if group.title.is_empty() { String::new() } else { format!("{}: ", group.title) };
            sentences.push(sentence(&format!("{head}{facts}")));
        }
        sentences.join(" ")
    }
}

/// A block of sentences.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Text {
    /// The sentences, one per line.
    pub lines: Vec<Item>,
}

impl Text {
    pub(super) fn spoken(&self) -> String {
        self.lines.iter().map(|line| sentence(&line.spoken())).collect::<Vec<_>>().join(" ")
    }
}
