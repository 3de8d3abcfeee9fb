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
        out.text(Point::new(seat.label.x, seat.label.center().y), &label, Font::SMALL_BOLD, Anchor::Start, Color::Ink);

        // A partition splits a group, and each part needs the name.
        let side_at = |rect: &Rect| layout.plan.regions.as_ref().and_then(|regions| regions.side_at(rect.center()));
        let is_apart = |outline: &&Rect| side_at(outline) != side_at(&seat.label) && !outline.intersects(&seat.label);
        for (index, outline) in seat.outlines.iter().filter(is_apart).enumerate() {
            if !seat.is_second_on_tier && seat.label.width + 20.0 <= outline.width {
                let start = Point::new(outline.x + 10.0, outline.bottom() - 2.0 - seat.label.height / 2.0);
                out.scope(index).text(start, &label, Font::SMALL_BOLD, Anchor::Start, Color::Ink);
            }
        }
    }
}
