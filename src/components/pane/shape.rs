//! Draws a pane's shapes as SVG elements.

use std::fmt::Write as _;

use leptos::prelude::*;
use render::pane::{AREA_OPACITY, PILL_RADIUS, Paint, Shape, TextStyle, dash_array};
use view::shapes::Anchor;

/// The name of a paint as a class, for SVG.
fn paint_class(prefix: &str, paint: Paint) -> String {
    format!("{prefix}-{}", paint.name())
}

/// Draws a shape as an element of SVG. Colors come from classes, so that a theme needs no redraw.
pub fn shape_view(shape: &Shape) -> AnyView {
    match shape {
        Shape::Circle { x, y, r, fill, stroke, width, dashed } => {
            let class = format!("{} {}", paint_class("fill", *fill), paint_class("stroke", *stroke));
            let dashed = dashed.then_some("9 6");
            view! { <circle class=class cx=*x cy=*y r=*r stroke-width=*width stroke-dasharray=dashed></circle> }
                .into_any()
        }
        Shape::Polygon { points, fill, stroke, width } => {
            let class = format!("{} {}", paint_class("fill", *fill), paint_class("stroke", *stroke));
            let points = points.iter().map(|(x, y)| format!("{x:.2},{y:.2}")).collect::<Vec<_>>().join(" ");
            view! { <polygon class=class points=points stroke-width=*width></polygon> }.into_any()
        }
        Shape::Strokes { lines, stroke, width } => {
            let class = format!("fill-none {}", paint_class("stroke", *stroke));
            let d: String = lines
                .iter()
                .map(|[from, to]| format!("M{:.2} {:.2}L{:.2} {:.2}", from.0, from.1, to.0, to.1))
                .collect();
            view! { <path class=class d=d stroke-width=*width></path> }.into_any()
        }
        Shape::Line { points, stroke, width, dash } => {
            let class = format!("line fill-none {}", paint_class("stroke", *stroke));
            let mut d = String::new();
            for (place, (x, y)) in points.iter().enumerate() {
                let _ = write!(d, "{}{x:.1} {y:.1}", if place == 0 { 'M' } else { 'L' });
            }
            view! { <path class=class d=d stroke-width=*width stroke-linejoin="round" stroke-dasharray=dash_array(*dash)></path> }
                .into_any()
        }
        Shape::Area { points, fill } => {
            let points = points.iter().map(|(x, y)| format!("{x:.1},{y:.1}")).collect::<Vec<_>>().join(" ");
            let class = format!("area {}", paint_class("fill", *fill));
            view! { <polygon class=class points=points fill-opacity=AREA_OPACITY></polygon> }.into_any()
        }
        Shape::Pill { x, y, width, height, fill, stroke } => {
            let class = format!("{} {}", paint_class("fill", *fill), paint_class("stroke", *stroke));
            view! { <rect class=class x=*x y=*y width=*width height=*height rx=(height / 2.0).min(width / 2.0).min(PILL_RADIUS) stroke-width="1.5"></rect> }
                .into_any()
        }
        Shape::Text { x, y, text, style, anchor, fill } => {
            let style = match style {
                TextStyle::Label => "label",
                TextStyle::Badge => "badge",
                TextStyle::Remark => "remark",
            };
            let anchor = match anchor {
                Anchor::Start => "start",
                Anchor::Middle => "middle",
                Anchor::End => "end",
            };
            let class = format!("text-{style} {}", paint_class("fill", *fill));
            view! { <text class=class x=*x y=*y text-anchor=anchor>{text.clone()}</text> }.into_any()
        }
    }
}
