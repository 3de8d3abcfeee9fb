//! Exports panes as SVG, from the same drawings that the page shows.

use view::{Pane, Theme};

use super::drawing::{Draw, Drawing};
use super::svg::{self, Number, put};
use crate::svg::document_head;

/// Room around the blocks, in pixels.
const MARGIN: f64 = 20.0;
/// Room between two blocks, in pixels.
const BLOCK_GAP: f64 = 18.0;

/// A drawing as SVG without styles, for the page, whose style sheet has the same classes.
#[must_use]
pub fn inline_svg(drawing: &Drawing) -> String {
    let (wide, high) = (Number(drawing.width.ceil()), Number(drawing.height.ceil()));
    let mut out = format!("<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 {wide} {high}\">");
    for shape in drawing.parts.iter().flat_map(|part| &part.shapes) {
        svg::write_shape(&mut out, shape);
    }
    out + "</svg>"
}

/// Returns a pane as a standalone SVG document, about `width` pixels wide.
#[must_use]
pub fn picture(pane: &Pane, width: f64, theme: Theme, title: &str) -> String {
    let drawings: Vec<_> = pane.blocks.iter().map(|block| block.draw(width - 2.0 * MARGIN)).collect();
    let wide = drawings.iter().map(|drawing| drawing.width).fold(0.0, f64::max) + 2.0 * MARGIN;
    let between = BLOCK_GAP * drawings.len().saturating_sub(1) as f64;
    let high = drawings.iter().map(|drawing| drawing.height).sum::<f64>() + between + 2.0 * MARGIN;
    let (wide, high) = (wide.ceil(), high.ceil());
    let mut out = document_head((wide, high), theme, title, &pane.spoken());
    svg::style(&mut out, theme);
    svg::hatch(&mut out, theme);
    put(&mut out, format_args!("<rect class=\"fill-ground\" width=\"{wide}\" height=\"{high}\"/>\n"));
    let mut top = MARGIN;
    for drawing in &drawings {
        put(&mut out, format_args!("<g transform=\"translate({} {})\">\n", Number(MARGIN), Number(top)));
        for part in &drawing.parts {
            for shape in &part.shapes {
                svg::write_shape(&mut out, shape);
            }
            out.push('\n');
        }
        out.push_str("</g>\n");
        top += drawing.height + BLOCK_GAP;
    }
    out.push_str("</svg>\n");
    out
}
