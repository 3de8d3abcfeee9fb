//! Draws groups behind their members.

use view::geometry::Point;
use view::scene::Scene;
use view::shapes::Anchor;

use crate::layout::{Layout, groups};
use crate::shapes::color::Color;
use crate::shapes::figure::{Drawing, fill};
use crate::shapes::rect::Rect;
use crate::shapes::text::Font;

pub fn draw(out: &mut Drawing, scene: &Scene, layout: &Layout) {
    let seats = groups::place(&layout.plan, scene);
    for seat in &seats {
        let out = &mut out.scope(seat.group);
        let hue = scene.groups[seat.group].hue;
        let style = fill(hue.map_or(Color::None, Color::Wash)).stroke(hue.map_or(Color::Cut, Color::Hue), 1.5);
        for outline in &seat.outlines {
            out.rect(*outline, 13.0, style.dashed_if(seat.is_second_on_tier));
        }
    }
    for seat in &seats {
        let out = &mut out.scope(seat.group);
        let label =
            Font::SMALL_BOLD.shorten(&scene.groups[seat.group].label[..seat.label_bytes], seat.label.width + 0.5);
        let is_crossed = |outline: &Rect| outline.intersects(&seat.label) && !outline.encloses(&seat.label);
        if seats.iter().flat_map(|other| &other.outlines).any(is_crossed) {
            out.rect(Rect::around(seat.label.center(), seat.label.width + 6.0, 15.0), 4.0, fill(Color::Panel));
        }
        for (index, rect) in seat.labels().enumerate() {
            out.scope(index).text(
                Point::new(rect.x, rect.center().y),
                &label,
                Font::SMALL_BOLD,
                Anchor::Start,
                Color::Ink,
            );
        }
    }
}
