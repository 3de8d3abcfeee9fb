//! Paints the figures of a scene on a canvas.

use lab::Map;
use render::{Color, Figure};
use view::shapes::Anchor;
use view::theme::FONTS;
use web_sys::{CanvasRenderingContext2d, Path2d};

/// Paints figures in the context's current transform. `colors` has the theme's values by name.
pub(super) fn paint(context: &CanvasRenderingContext2d, colors: &Map<&'static str, String>, figures: &[Figure]) {
    let paint_path = |d: &str, fill: Color, stroke: Color, width: f64| {
        let Ok(path) = Path2d::new_with_path_string(d) else { return };
        if let Some(color) = colors.get(fill.name()) {
            context.set_fill_style_str(color);
            context.fill_with_path_2d(&path);
        }
        if let Some(color) = colors.get(stroke.name()) {
            context.set_stroke_style_str(color);
            context.set_line_width(width);
            context.stroke_with_path(&path);
        }
    };
    context.save();
    context.set_line_cap("round");
    context.set_line_join("round");
    // Without this, letters are spaced for the unscaled font size. `web_sys` has no setter for it.
    let _ = js_sys::Reflect::set(context, &"textRendering".into(), &"geometricPrecision".into());
    // Setting a font is slow, and most labels share one.
    let mut font = None;
    for figure in figures {
        match figure {
            Figure::Path { d, fill, stroke, width, dash: [], .. } => paint_path(d, *fill, *stroke, *width),
            Figure::Path { d, fill, stroke, width, dash, .. } => {
                let _ = context.set_line_dash(&js_sys::Float64Array::from(*dash));
                paint_path(d, *fill, *stroke, *width);
                let _ = context.set_line_dash(&js_sys::Array::new());
            }
            Figure::Icon { d, x, y, size, stroke, fill, width, .. } => {
                context.save();
                let _ = context.transform(size / 24.0, 0.0, 0.0, size / 24.0, *x, *y);
                paint_path(d, *fill, *stroke, *width);
                context.restore();
            }
            Figure::Text { x, y, text, size, weight, anchor, fill, .. } => {
                if font.replace((*weight, *size)) != Some((*weight, *size)) {
                    context.set_font(&format!("{weight} {size}px {FONTS}"));
                }
                context.set_text_align(text_align(*anchor));
                context.set_fill_style_str(colors.get(fill.name()).map_or("", String::as_str));
                let _ = context.fill_text(text, *x, *y);
            }
        }
    }
    context.restore();
}

/// The canvas's name for an anchor.
const fn text_align(anchor: Anchor) -> &'static str {
    match anchor {
        Anchor::Start => "left",
        Anchor::Middle => "center",
        Anchor::End => "right",
    }
}
