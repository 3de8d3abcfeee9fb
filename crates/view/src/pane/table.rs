//! Tables: a heading for each row and each column, and cells of several items.

use serde::Serialize;

use super::{Item, sentence, spoken_items};

/// A table.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Table {
    /// A short caption.
    pub caption: String,
    /// The text in the top left corner, above the row headings.
    pub corner: String,
    /// The columns.
    pub columns: Vec<Column>,
    /// The rows.
    pub rows: Vec<Row>,
}

/// A column.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Column {
    /// The heading.
    pub title: String,
    /// The alignment of the cells.
    pub align: Align,
}

/// The alignment of a column's cells.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Align {
    /// Left-aligned, for text.
    #[default]
    Start,
    /// Right-aligned, for numbers.
    End,
}

impl Align {
    /// The name used in data and in style sheets.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Start => "start",
            Self::End => "end",
        }
    }
}

/// A row.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Row {
    /// The heading.
    pub head: Item,
    /// A list of items for each column. Missing cells are empty.
    pub cells: Vec<Vec<Item>>,
    /// Nested rows. Only one level of nesting is shown.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub rows: Vec<Row>,
}

impl Column {
    /// Creates a left-aligned column for text.
    #[must_use]
    pub fn of_words(title: &str) -> Self {
        Self { title: title.to_owned(), align: Align::Start }
    }

    /// Creates a right-aligned column for numbers.
    #[must_use]
    pub fn of_numbers(title: &str) -> Self {
        Self { title: title.to_owned(), align: Align::End }
    }
}

impl Row {
    /// Creates a row without nested rows.
    #[must_use]
    pub const fn new(head: Item, cells: Vec<Vec<Item>>) -> Self {
        Self { head, cells, rows: Vec::new() }
    }
}

impl Table {
    /// Returns all rows in display order, each with whether it is nested.
    pub fn lines(&self) -> impl Iterator<Item = (&Row, bool)> {
        self.rows.iter().flat_map(|row| std::iter::once((row, false)).chain(row.rows.iter().map(|inner| (inner, true))))
    }

    pub(super) fn spoken(&self) -> String {
        let mut sentences = vec![sentence(&self.caption)];
        for row in &self.rows {
            sentences.push(self.spoken_row(row, ""));
            let prefix = format!("{}, ", row.head.spoken());
            sentences.extend(row.rows.iter().map(|inner| self.spoken_row(inner, &prefix)));
        }
        sentences.retain(|sentence| !sentence.is_empty());
        sentences.join(" ")
    }

    fn spoken_row(&self, row: &Row, prefix: &str) -> String {
        let cell = |(column, items): (&Column, &Vec<Item>)| {
            let spoken = spoken_items(items);
            (!spoken.is_empty()).then(|| format!("{} {spoken}", column.title).trim().to_owned())
        };
        let cells: Vec<String> = self.columns.iter().zip(&row.cells).filter_map(cell).collect();

        let head = format!("{prefix}{}", row.head.spoken());
        if cells.is_empty() { sentence(&head) } else { sentence(&format!("{head}: {}", cells.join("; "))) }
    }
}
