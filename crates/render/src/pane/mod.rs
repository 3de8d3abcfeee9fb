//! Lays out and draws the blocks of a pane.
//!
//! [`Draw`] turns a block into [`Shape`]s, which the page shows as SVG elements and [`picture()`] writes as a document.

mod cdf;
mod chart;
mod drawing;
mod facts;
mod graph;
mod grid;
mod histogram;
mod lanes;
mod picture;
mod shapes;
mod svg;
mod table;

use view::pane::Block;

pub use drawing::{Draw, Drawing, Part, TimeAxis, mark_shapes};
pub use picture::{inline_svg, picture};
pub use shapes::{AREA_OPACITY, PILL_RADIUS, Paint, Shape, TextStyle, dash_array};
pub use svg::write_shape;

impl Draw for Block {
    fn draw(&self, width: f64) -> Drawing {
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
