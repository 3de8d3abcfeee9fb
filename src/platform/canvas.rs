//! The canvas backend: paints figures in the current theme's colors.

use lab::Map;
use render::output::svg;
use render::output::thumbnail;
use render::{Arranger, Color, Layout, draw};
use view::geometry::{Point, Size};
use view::zoom::Zoom;
use view::{Stage, Theme};
use wasm_bindgen::JsCast;
use web_sys::{CanvasRenderingContext2d, Element, HtmlCanvasElement};

use super::{figures, media};

/// Draws what moves every frame.
pub struct Painter {
    canvas: HtmlCanvasElement,
    context: CanvasRenderingContext2d,
    colors: Map<&'static str, String>,
    /// Lays out the scenes of thumbnails.
    arranger: Arranger,
    /// The SVG group that has the figures while a dragged node carries a part of the board. Most of the stage is then repainted in
    /// each frame, and without a GPU, compositing the canvas over it costs more than a few more elements.
    group: Option<Element>,
    /// Whether a highlight's veil lies over the canvas. The figures then go into that group too, which is above it.
    pub is_above_veil: bool,
}

impl Painter {
    /// A painter for a canvas; `None` where canvases do not work.
    pub fn new(canvas: HtmlCanvasElement) -> Option<Self> {
        let context = canvas.get_context("2d").ok()??.dyn_into::<CanvasRenderingContext2d>().ok()?;
        let arranger = Arranger::default();
        let mut painter = Self { canvas, context, colors: Map::new(), arranger, group: None, is_above_veil: false };
        painter.read_theme();
        painter.resize();
        Some(painter)
    }

    /// Sets the SVG group that can replace the canvas.
    pub fn with_group(self, group: Element) -> Self {
        Self { group: Some(group), ..self }
    }

    /// Reads the theme's colors anew.
    pub fn read_theme(&mut self) {
        let Some(window) = web_sys::window() else { return };
        let Some(root) = window.document().and_then(|document| document.document_element()) else { return };
        let Ok(Some(style)) = window.get_computed_style(&root) else { return };
        for (name, _) in Color::palette(Theme::Light) {
            let value = style.get_property_value(&format!("--{name}")).unwrap_or_default();
            self.colors.insert(name, value.trim().to_owned());
        }
    }

    /// Fits the canvas to its box and the device's pixels, as `preserveAspectRatio="xMidYMid meet"`
    /// fits the layers of SVG.
    pub fn resize(&mut self) {
        let ratio = web_sys::window().map_or(1.0, |window| window.device_pixel_ratio());
        self.canvas.set_width((f64::from(self.canvas.client_width()) * ratio).round() as u32);
        self.canvas.set_height((f64::from(self.canvas.client_height()) * ratio).round() as u32);
    }

    /// Draws timers and messages as they are at `time_us`.
    pub fn draw(&self, stage: &Stage, layout: &Layout, time_us: f64, zoom: Zoom) {
        let motion = draw::motion(stage, layout, time_us, media::prefers_reduced_motion());
        if let Some(group) = &self.group {
            let uses_group = self.is_above_veil || layout.carried_origin().is_some();
            if uses_group || group.has_child_nodes() {
                group.set_inner_html(&svg::markup(if uses_group { &motion } else { &[] }));
            }
            if self.canvas.class_list().toggle_with_force("replaced", uses_group) == Ok(true) {
                return;
            }
        }
        self.clear(stage, zoom);
        figures::paint(&self.context, &self.colors, &motion);
    }

    /// Draws a thumbnail of a session's stage at `time_us`.
    pub fn draw_thumbnail(&mut self, mut stage: Stage, time_us: f64) {
        thumbnail::remove_labels(&mut stage);
        let Some(layout) = self.arranger.arrange(&mut stage, thumbnail::viewport()) else { return };
        let area = thumbnail::focus(&stage, &layout, &render::layout::reveal::Reveal::default());
        let (width, height) = (f64::from(self.canvas.width()), f64::from(self.canvas.height()));
        let (scale, Point { x, y }) = ((width / area.width).min(height / area.height), area.center());
        let context = &self.context;
        context.clear_rect(0.0, 0.0, width, height);
        context.save();
        let _ = context.set_transform(scale, 0.0, 0.0, scale, width / 2.0 - x * scale, height / 2.0 - y * scale);
        context.begin_path();
        context.rect(area.x, area.y, area.width, area.height);
        context.clip();
        figures::paint(context, &self.colors, &draw::all(&stage, &layout, time_us));
        context.restore();
    }

    /// Clears the canvas, and sets its transform to the units of `stage`.
    fn clear(&self, stage: &Stage, zoom: Zoom) {
        let context = &self.context;
        let (width, height) = (f64::from(self.canvas.width()), f64::from(self.canvas.height()));
        let Size { width: stage_width, height: stage_height } = stage.size();
        let fit = (width / stage_width).min(height / stage_height);
        let origin = |size: f64, stage: f64, corner: f64| (size - stage * fit) / 2.0 * zoom.scale + corner * size;
        let (left, top) = (origin(width, stage_width, zoom.corner.x), origin(height, stage_height, zoom.corner.y));
        let scale = fit * zoom.scale;
        let _ = context.reset_transform();
        context.clear_rect(0.0, 0.0, width, height);
        let _ = context.set_transform(scale, 0.0, 0.0, scale, left, top);
    }
}
