//! Grids: many small cells of one size, such as log entries, with optional markers at their edges.

use serde::Serialize;

use super::{Item, sentence};

/// A grid of cells, with a heading for each row and each column.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Grid {
    /// A short caption.
    pub caption: String,
    /// The text in the top left corner, above the row headings.
    pub corner: String,
    /// The headings of the columns.
    pub columns: Vec<String>,
    /// The rows.
    pub rows: Vec<Line>,
    /// One sample cell for each style, labeled with the style's meaning. Screen readers skip the legend.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub legend: Vec<Cell>,
}

/// A row of a grid.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Line {
    /// The heading.
    pub head: Item,
    /// The cells. Missing ones are empty.
    pub cells: Vec<Cell>,
}

/// A cell of a grid.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Cell {
    /// The content. A cell without text is empty.
    pub item: Item,
    /// The number of columns that the cell spans, at least one.
    pub span: u32,
    /// The markers around the text.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub signs: Vec<Sign>,
}

/// A marker at the edge of a cell.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Sign {
    /// A pointer at the start of the cell.
    Before,
    /// A short line below the text.
    Below,
    /// A thick line at the end of the cell.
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
    /// Creates a cell that spans one column.
    #[must_use]
    pub const fn new(item: Item) -> Self {
        Self { item, span: 1, signs: Vec::new() }
    }

    /// Adds a marker if `condition` holds.
    #[must_use]
    pub fn sign(mut self, sign: Sign, condition: bool) -> Self {
        if condition {
            self.signs.push(sign);
        }
        self
    }
}

impl Grid {
    pub(super) fn spoken(&self) -> String {
        let mut sentences = vec![sentence(&self.caption)];
        for row in &self.rows {
            let mut column = 0;
            let mut cells = Vec::new();
            for cell in &row.cells {
                let Some(title) = self.columns.get(column) else { break };
                if !cell.item.text.is_empty() {
                    cells.push(format!("{title} {}", cell.item.spoken()).trim().to_owned());
                }
                column += cell.span.max(1) as usize;
            }

            let colon = if cells.is_empty() { "" } else { ": " };
            sentences.push(sentence(&format!("{}{colon}{}", row.head.spoken(), cells.join("; "))));
        }

        sentences.retain(|sentence| !sentence.is_empty());
        sentences.join(" ")
    }
}
