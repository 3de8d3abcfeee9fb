//! Tables: a heading for each row and each column, and cells of several items.

use serde::Serialize;

use super::{Item, sentence, spoken_items};

/// A table.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Table {
    /// What it shows, in a few words.
    pub caption: String,
    /// What the headings of the rows are.
    pub corner: String,
    /// The columns.
    pub columns: Vec<Column>,
    /// The rows.
    pub rows: Vec<Row>,
}

/// A column.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Column {
    /// What stands above it.
    pub title: String,
    /// Where its cells stand.
    pub align: Align,
}

/// Where the cells of a column stand.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Align {
    /// To the left, as words do.
    #[default]
    Start,
    /// To the right, as numbers do.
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
    /// Its heading.
    pub head: Item,
    /// A list of items for each column; those that are missing are empty.
    pub cells: Vec<Vec<Item>>,
    /// Rows that belong to it. Rows of these are not shown.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub rows: Vec<Row>,
}

impl Column {
    /// A column of words.
    #[must_use]
    pub fn of_words(title: &str) -> Self {
        Self { title: title.to_owned(), align: Align::Start }
    }

    /// A column of numbers.
    #[must_use]
    pub fn of_numbers(title: &str) -> Self {
        Self { title: title.to_owned(), align: Align::End }
    }
}

impl Row {
    /// A row of these cells, to which no others belong.
    #[must_use]
    pub const fn new(head: Item, cells: Vec<Vec<Item>>) -> Self {
        Self { head, cells, rows: Vec::new() }
    }
}

impl Table {
    /// All rows in the order in which they are shown, with how deep each lies.
    pub fn lines(&self) -> impl Iterator<Item = (&Row, bool)> {
        self.rows.iter().flat_map(|row| std::iter::once((row, false)).chain(row.rows.iter().map(|inner| (inner, true))))
    }

    pub(super) fn spoken(&self) -> String {
        let mut sentences = vec![sentence(&self.caption)];
        for row in &self.rows {
            sentences.push(self.spoken_row(row, ""));
            let outer = format!("{}, ", row.head.spoken());
            sentences.extend(row.rows.iter().map(|inner| self.spoken_row(inner, &outer)));
        }
        sentences.retain(|sentence| !sentence.is_empty());
        sentences.join(" ")
    }

    fn spoken_row(&self, row: &Row, outer: &str) -> String {
        let cell = |(column, items): (&Column, &Vec<Item>)| {
            let spoken = spoken_items(items);
            (!spoken.is_empty()).then(|| format!("{} {spoken}", column.title).trim().to_owned())
        };
        let cells: Vec<String> = self.columns.iter().zip(&row.cells).filter_map(cell).collect();
        let head = format!("{outer}{}", row.head.spoken());
        if cells.is_empty() { sentence(&head) } else { sentence(&format!("{head}: {}", cells.join("; "))) }
    }
}
