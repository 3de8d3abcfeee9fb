//! The canvas backend: paints figures in the current theme's colors.

use std::cell::RefCell;

use lab::Map;
use render::{Arranger, Color, Layout, Viewport, draw};
use view::zoom::Zoom;
use view::{Stage, Theme};
use wasm_bindgen::JsCast;
use web_sys::{CanvasRenderingContext2d, HtmlCanvasElement};

use super::{figures, media};

/// Draws what moves every frame.
pub struct Painter {
    canvas: HtmlCanvasElement,
    context: CanvasRenderingContext2d,
    colors: Map<&'static str, String>,
    /// Lays out the scenes of thumbnails.
    arranger: RefCell<Arranger>,
}

/// A thumbnail's scene is laid out for the width of its still picture, in pixels, and scaled down.
const THUMBNAIL_WIDTH: f64 = 960.0;

impl Painter {
    /// A painter for a canvas; `None` where canvases do not work.
    pub fn new(canvas: HtmlCanvasElement) -> Option<Self> {
        let context = canvas.get_context("2d").ok()??.dyn_into::<CanvasRenderingContext2d>().ok()?;
        let mut painter = Self { canvas, context, colors: Map::new(), arranger: RefCell::default() };
        painter.read_theme();
        painter.resize();
        Some(painter)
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
        self.clear(stage, zoom);
        figures::paint(
            &self.context,
            &self.colors,
            &draw::motion(stage, layout, time_us, media::prefers_reduced_motion()),
        );
    }

    /// Draws a thumbnail of a session's stage at `time_us`.
    pub fn draw_all(&self, mut stage: Stage, time_us: f64) {
        let (width, height) = (f64::from(self.canvas.width().max(1)), f64::from(self.canvas.height().max(1)));
        let viewport = Viewport::new(THUMBNAIL_WIDTH, THUMBNAIL_WIDTH * height / width);
        let Some(layout) = self.arranger.borrow_mut().arrange(&mut stage, viewport) else { return };
        self.clear(&stage, Zoom::default());
        figures::paint(&self.context, &self.colors, &draw::all(&stage, &layout, time_us));
    }

    /// Clears the canvas, and sets its transform to the units of `stage`.
    fn clear(&self, stage: &Stage, zoom: Zoom) {
        let context = &self.context;
        let (width, height) = (f64::from(self.canvas.width()), f64::from(self.canvas.height()));
        let (stage_width, stage_height) = stage.size();
        let fit = (width / stage_width).min(height / stage_height);
        let origin = |size: f64, stage: f64, corner: f64| (size - stage * fit) / 2.0 * zoom.scale + corner * size;
        let (left, top) = (origin(width, stage_width, zoom.corner.0), origin(height, stage_height, zoom.corner.1));
        let scale = fit * zoom.scale;
        let _ = context.reset_transform();
        context.clear_rect(0.0, 0.0, width, height);
        let _ = context.set_transform(scale, 0.0, 0.0, scale, left, top);
    }
}
