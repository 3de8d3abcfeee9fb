//! Draws the start of a process's line: a badge with its name, or a person's card with a clock.

use view::geometry::Point;
use view::shapes::Anchor;
use view::{Condition, Stage};

use super::Badge;
use crate::shapes::color::Color;
use crate::shapes::dial::dial;
use crate::shapes::figure::{Drawing, Figure, fill, stroke};
use crate::shapes::rect::Rect;
use crate::shapes::text::Font;

/// The distance from a header to its halo, in pixels.
const HALO_GAP: f64 = 3.0;

/// The present state of a process.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Header {
    /// The name in the diagram.
    pub name: String,
    /// The id of its node, or `None` for a removed node or the host of a log.
    pub id: Option<String>,
    /// Whether the caption is about it, which gives it a halo.
    pub is_subject: bool,
    /// Whether an explainer has yet to show it.
    pub is_hidden: bool,
    /// The lead of its wall clock over true time, in ms, if it is a person in a conversation.
    pub skew_ms: Option<i64>,
    /// The largest skew that dragging its clock can set, in ms.
    pub skew_max_ms: i64,
    /// Whether it is running.
    pub condition: Condition,
    hue: Option<u32>,
    renames: view::Renames,
}

/// Describes a skew: `on time`, `90 ms slow`.
#[must_use]
pub fn skew_text(skew_ms: i64) -> String {
    if skew_ms == 0 {
        "on time".to_owned()
    } else {
        format!("{} {}", skew_magnitude(skew_ms), if skew_ms < 0 { "slow" } else { "fast" })
    }
}

fn skew_magnitude(skew_ms: i64) -> String {
    match skew_ms.unsigned_abs() {
        ms @ 0..1_000 => format!("{ms} ms"),
        ms => format!("{}.{} s", ms / 1_000, ms / 100 % 10),
    }
}

impl Header {
    /// The headers of the processes with these names. `ids` are their nodes on the stage, and empty for a log.
    /// `subject` is the stage index of the node that gets a halo.
    #[must_use]
    pub fn all(names: &[String], ids: &[String], stage: &Stage, subject: Option<usize>) -> Vec<Self> {
        let conversation = stage.scene.as_ref().and_then(|scene| scene.conversation.as_ref());
        let header = |(process, name): (usize, &String)| {
            let name = name.clone();
            let Some(index) = stage.nodes.iter().position(|node| Some(&node.id) == ids.get(process)) else {
                return Self { name, hue: Some(process as u32), ..Self::default() };
            };
            let node = &stage.nodes[index];
            Self {
                name,
                id: Some(node.id.clone()),
                is_subject: subject == Some(index),
                is_hidden: node.is_hidden,
                skew_ms: conversation.and_then(|it| it.skews_ms.get(index).copied()),
                skew_max_ms: conversation.map_or(0, |it| it.skew_max_ms),
                condition: node.condition,
                hue: node.hue,
                renames: stage.renames.clone(),
            }
        };
        names.iter().enumerate().map(header).collect()
    }

    /// The area of the clock, if there is one, and of the name. Both are relative to the header's center.
    #[must_use]
    pub fn areas(&self, badge: &Badge) -> (Option<Rect>, Rect) {
        let body = Rect::around(Point::default(), badge.width, badge.height);
        if !badge.is_card || self.skew_ms.is_none() {
            return (None, body);
        }
        let width = (badge.width * 0.34).round();
        (Some(Rect { width, ..body }), Rect { x: body.x + width, width: body.width - width, ..body })
    }

    /// Draws the header around a center.
    #[must_use]
    pub fn draw(&self, badge: &Badge, center: Point) -> Vec<Figure> {
        let mut out = Drawing::of(self.id.as_ref().unwrap_or(&self.name));
        let body = Rect::around(center, badge.width, badge.height);
        let is_down = self.condition == Condition::Crashed;
        let (ground, edge) = if is_down { (Color::FaultGround, Color::Fault) } else { (Color::Panel, Color::Frame) };
        let radius = if badge.is_card { 9.0 } else { badge.height };
        if self.is_subject {
            out.rect(body.grown(HALO_GAP), radius + HALO_GAP, stroke(Color::Accent, 2.5));
        }
        out.rect(body, radius, fill(ground).stroke(edge, 1.5).dashed_if(is_down));

        if let (Some(clock), text) = self.areas(badge) {
            self.draw_person(&mut out, clock.moved(center), text.moved(center));
        } else {
            if let Some(hue) = self.hue
                && !is_down
            {
                out.rect(body.grown(-2.4), radius - 2.4, stroke(Color::Hue(hue), 3.2));
            }
            let font = if badge.is_card && Font::NAME.width(&self.name) < badge.width - 12.0 {
                Font::NAME
            } else {
                Font::SMALL_BOLD
            };
            out.text(center, &badge.name(&self.name), font, Anchor::Middle, Color::Ink);
        }
        out.figures
    }

    fn draw_person(&self, out: &mut Drawing, clock: Rect, text: Rect) {
        let skew_ms = self.skew_ms.unwrap_or(0);
        let is_wide = text.width > 80.0;
        let radius = (clock.height / 2.0 - 3.0).min(if is_wide { 13.0 } else { 11.0 });
        let face = self.hue.map_or(Color::Chip, Color::Tint);
        let Point { x, y } = clock.center();
        let ink = if skew_ms == 0 { Color::Ink } else { Color::Fault };
        dial(out, Point::new(x, y), radius, skew_ms as f64 / self.skew_max_ms as f64, face, ink);

        let state = match self.condition {
            Condition::Crashed => "crashed".to_owned(),
            Condition::Paused => "paused".to_owned(),
            Condition::Up if is_wide || skew_ms == 0 => skew_text(skew_ms),
            Condition::Up => format!("{}{}", if skew_ms < 0 { '−' } else { '+' }, skew_magnitude(skew_ms)),
        };
        let (font, spread) = if text.height >= 38.0 { (Font::NAME, 9.0) } else { (Font::SMALL_BOLD, 6.0) };
        let font = if font.width(&self.name) <= text.width - 3.0 { font } else { Font::SMALL_BOLD };
        let ink = if skew_ms == 0 && self.condition == Condition::Up { Color::Mute } else { Color::Fault };
        let name = font.shorten_name(&self.name, &self.renames, text.width - 3.0);
        out.text(Point::new(text.x + 1.0, y - spread), &name, font, Anchor::Start, Color::Ink);
        let state = Font::SMALL_BOLD.shorten(&self.renames.reword(&state), text.width - 3.0);
        out.text(Point::new(text.x + 1.0, y + spread), &state, Font::SMALL_BOLD, Anchor::Start, ink);

        if is_wide {
            // Chevrons show that the clock can be dragged.
            for side in [-1.0, 1.0] {
                let base = x + side * (radius + 3.5);
                let chevron = [Point::new(base, y - 3.0), Point::new(base + side * 2.5, y), Point::new(base, y + 3.0)];
                out.line(&chevron, stroke(Color::Accent, 1.4));
            }
        }
    }
}
