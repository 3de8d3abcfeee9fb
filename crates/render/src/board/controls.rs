//! The board's buttons and drag handles, and the areas in which the page takes input for them.

use view::geometry::Point;
use view::scene::{Button, Drag, Press};
use view::shapes::Anchor;

use crate::shapes::color::Color;
use crate::shapes::figure::{Drawing, fill, stroke};
use crate::shapes::rect::Rect;
use crate::shapes::text::Font;

/// The least width and height of a target, as WCAG 2.2 requires.
pub(super) const TARGET_MIN: f64 = 24.0;
const BUTTON_GAP: f64 = 4.0;

/// An area of the board that takes input.
#[derive(Clone, Debug, PartialEq)]
pub struct Hotspot {
    /// The id of its press or drag.
    pub id: u32,
    /// The accessible name.
    pub label: String,
    /// The area, in stage units.
    pub rect: Rect,
    pub kind: HotspotKind,
}

/// The input that a [`Hotspot`] takes.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum HotspotKind {
    /// A click.
    Press {
        /// Whether it has an effect now.
        enabled: bool,
    },
    /// A horizontal drag.
    Drag(Track),
}

/// The positions that a handle can be dragged to.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Track {
    pub value: u64,
    pub min: u64,
    pub max: u64,
    /// The distance between positions.
    pub step: u64,
    /// The x of position 0, which may be outside the stage.
    origin: f64,
    /// The stage units per unit of position.
    scale: f64,
}

impl Track {
    /// The allowed position that is nearest to `x`.
    #[must_use]
    pub fn value_at(&self, x: f64) -> u64 {
        let step = self.step.max(1);
        let steps = (((x - self.origin) / self.scale - self.min as f64) / step as f64).round() as u64;
        steps.saturating_mul(step).saturating_add(self.min).min(self.max)
    }

    /// The x of a position.
    #[must_use]
    pub fn x_of(&self, value: u64) -> f64 {
        self.origin + value as f64 * self.scale
    }
}

impl Hotspot {
    pub(super) fn press(press: &Press, rect: Rect) -> Self {
        Self::new(press.id, &press.label, rect, HotspotKind::Press { enabled: press.enabled })
    }

    /// A handle at `value` on an axis with this origin and scale.
    pub(super) fn drag(drag: &Drag, rect: Rect, value: u64, origin: f64, scale: f64) -> Self {
        let track = Track { value, min: drag.min, max: drag.max, step: drag.step, origin, scale };
        Self::new(drag.id, &drag.label, rect, HotspotKind::Drag(track))
    }

    fn new(id: u32, label: &str, rect: Rect, kind: HotspotKind) -> Self {
        let rect = Rect::around(rect.center(), rect.width.max(TARGET_MIN), rect.height.max(TARGET_MIN));
        Self { id, label: label.to_owned(), rect, kind }
    }
}

fn button_width(button: &Button) -> f64 {
    (Font::SMALL_BOLD.width(&button.text) + 14.0).max(TARGET_MIN)
}

pub fn buttons_width(buttons: &[Button]) -> f64 {
    (buttons.iter().map(|button| button_width(button) + BUTTON_GAP).sum::<f64>() - BUTTON_GAP).max(0.0)
}

/// Draws a row of buttons, starting at the middle of its left edge.
pub fn buttons(out: &mut Drawing, hotspots: &mut Vec<Hotspot>, buttons: &[Button], Point { mut x, y }: Point) {
    for button in buttons {
        let out = &mut out.scope(button.press.id);
        let rect = Rect::new(x, y - 11.0, button_width(button), 22.0);
        let (edge, ink) =
            if button.press.enabled { (Color::Accent, Color::Accent) } else { (Color::Line, Color::Mute) };
        out.rect(rect, 6.0, fill(Color::Panel).stroke(edge, 1.4));
        out.text(rect.center(), &button.text, Font::SMALL_BOLD, Anchor::Middle, ink);
        hotspots.push(Hotspot::press(&button.press, rect));
        x = rect.right() + BUTTON_GAP;
    }
}

/// Draws the knob of something that can be dragged sideways.
pub fn knob(out: &mut Drawing, center: Point) {
    out.rect(Rect::around(center, 7.0, 16.0), 3.0, fill(Color::Panel).stroke(Color::Accent, 1.8));
    out.line(&[center.moved(0.0, -3.5), center.moved(0.0, 3.5)], stroke(Color::Accent, 1.2));
}
