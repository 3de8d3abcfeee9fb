//! Grids: many small cells of one size, such as the entries of logs, with signs that say how things stand around them.

use serde::Serialize;

use super::{Item, sentence};

/// A grid: a heading for each row and each column, and a cell for each of both.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Grid {
    /// What it shows, in a few words.
    pub caption: String,
    /// What the headings of the rows are.
    pub corner: String,
    /// The headings of the columns.
    pub columns: Vec<String>,
    /// The rows.
    pub rows: Vec<Line>,
    /// Looks of cells, with texts that say what they mean. Cells say the same to those who do not see them.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub legend: Vec<Cell>,
}

/// A row of a grid.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Line {
    /// Its heading.
    pub head: Item,
    /// Its cells; those that are missing are empty.
    pub cells: Vec<Cell>,
}

/// A cell of a grid.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Cell {
    /// What is in it; without a text it is empty.
    pub item: Item,
    /// How many columns it takes: at least one.
    pub span: u32,
    /// What stands around its text.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub signs: Vec<Sign>,
}

/// Something at the edge of a cell.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Sign {
    /// A pointer at its beginning.
    Before,
    /// A short line below its text.
    Below,
    /// A thick line at its end.
    After,
}

impl Sign {
    /// The name used in data and in style sheets.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Before => "before",
            Self::Below => "below",
            Self::After => "after",
        }
    }
}

impl Cell {
    /// A cell of one column.
    #[must_use]
    pub const fn new(item: Item) -> Self {
        Self { item, span: 1, signs: Vec::new() }
    }

    /// The same with a sign, if it has that.
    #[must_use]
    pub fn sign(mut self, sign: Sign, has: bool) -> Self {
        self.signs.extend(has.then_some(sign));
        self
    }
}

impl Grid {
    pub(super) fn spoken(&self) -> String {
        let mut sentences = vec![sentence(&self.caption)];
        for row in &self.rows {
            let mut place = 0;
            let mut cells = Vec::new();
            for cell in &row.cells {
                let Some(title) = self.columns.get(place) else { break };
                if !cell.item.text.is_empty() {
                    cells.push(format!("{title} {}", cell.item.spoken()).trim().to_owned());
                }
                place += cell.span.max(1) as usize;
            }
            let colon = if cells.is_empty() { "" } else { ": " };
            sentences.push(sentence(&format!("{}{colon}{}", row.head.spoken(), cells.join("; "))));
        }
        sentences.retain(|sentence| !sentence.is_empty());
        sentences.join(" ")
    }
}
