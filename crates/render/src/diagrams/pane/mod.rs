//! Lays out and draws the blocks of a pane.
//!
//! [`Draw`] turns a block into [`Figure`](crate::Figure)s, which the page shows as SVG elements and [`output::pane`](crate::output::pane) writes as a document.

mod cdf;
mod chart;
mod drawing;
mod facts;
mod graph;
mod grid;
mod histogram;
mod item;
mod lanes;
mod lines;
mod plot;
mod table;
mod text;

use view::pane::Block;

pub use drawing::{BlockDrawing, Draw, Part, TimeAxis};
pub use item::mark_figures;

impl Draw for Block {
    fn draw(&self, width: f64) -> BlockDrawing {
        match self {
            Self::Table(table) => table.draw(width),
            Self::Grid(grid) => grid.draw(width),
            Self::Chart(chart) => chart.draw(width),
            Self::Histogram(histogram) => histogram.draw(width),
            Self::Lanes(lanes) => lanes.draw(width),
            Self::Graph(graph) => graph.draw(width),
            Self::Facts(facts) => facts.draw(width),
            Self::Text(text) => text.draw(width),
            Self::Editor(editor) => editor.facts().draw(width),
        }
    }
}
