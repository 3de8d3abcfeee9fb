//! Places a sequence diagram's texts where they cover no other text, and the fewest arrows.

use std::hash::Hash;

use view::geometry::{Point, Size};
use view::lens::sequence::Arrow;
use view::shapes::Anchor;

use crate::shapes::color::Color;
use crate::shapes::figure::{Drawing, Figure, fill};
use crate::shapes::rect::Rect;
use crate::shapes::text::Font;

const HEIGHT: f64 = 14.0;
/// The longest text, in pixels.
const WIDTH_MAX: f64 = 220.0;
/// The places along an arrow at which its label may stand, the best first.
const SHARES: [f64; 7] = [0.5, 0.38, 0.62, 0.26, 0.74, 0.14, 0.86];
/// The cost of covering a text, in arrows.
const OVERLAP_COST: usize = 100;

pub struct Labels<'a> {
    routes: &'a [[Point; 2]],
    bounds: Rect,
    placed: Vec<Rect>,
    out: Drawing,
}

impl<'a> Labels<'a> {
    pub fn new(routes: &'a [[Point; 2]], Size { width, height }: Size) -> Self {
        let bounds = Rect::new(1.0, 30.0, width - 2.0, height - 31.0);
        Self { routes, bounds, placed: Vec::new(), out: Drawing::default() }
    }

    /// Puts a text beside or above a point.
    pub fn place_note(&mut self, key: impl Hash, text: &str, at: Point, color: Color) {
        let text = Font::SMALL.shorten(text, WIDTH_MAX);
        let beside = plate(at, &text, Font::SMALL).width / 2.0 + 6.0;
        let spots = [at.moved(beside, -3.0), at.moved(-beside, -3.0), at.moved(0.0, -12.0), at.moved(0.0, 12.0)];
        self.place(key, &text, Font::SMALL, color, &spots);
    }

    /// Labels the arrows. Those of one broadcast share a label.
    pub fn place_arrow_labels(&mut self, arrows: &[Arrow]) {
        for (index, arrow) in arrows.iter().enumerate() {
            let is_sibling = |other: &Arrow| {
                (other.from, other.sender) == (arrow.from, arrow.sender) && other.look.text == arrow.look.text
            };
            if arrows[..index].iter().any(is_sibling) {
                continue;
            }

            let text = Font::SMALL_BOLD.shorten(&arrow.look.text, WIDTH_MAX);
            let width = plate(Point::default(), &text, Font::SMALL_BOLD).width;
            let routes = arrows.iter().zip(self.routes).filter(|(other, _)| is_sibling(other));
            let spots: Vec<_> = routes.flat_map(|(_, &route)| spots_along(route, width)).collect();
            self.place((arrow.sender, &arrow.look.text), &text, Font::SMALL_BOLD, Color::Ink, &spots);
        }
    }

    pub fn into_figures(self) -> Vec<Figure> {
        self.out.figures
    }

    /// Draws a text at the first of the spots that cost least.
    #[track_caller]
    fn place(&mut self, key: impl Hash, text: &str, font: Font, color: Color, spots: &[Point]) {
        let cost = |rect: &Rect| {
            let overlaps = self.placed.iter().filter(|other| other.intersects(rect)).count();
            OVERLAP_COST * overlaps + self.routes.iter().filter(|&&route| crosses(route, rect)).count()
        };
        if let Some(rect) = spots.iter().map(|&spot| plate(spot, text, font).within(&self.bounds)).min_by_key(cost) {
            draw_on_plate(&mut self.out.scope(key), rect.center(), text, font, color);
            self.placed.push(rect);
        }
    }
}

/// Draws a text on a plate that hides the lines behind it.
pub fn draw_on_plate(out: &mut Drawing, center: Point, text: &str, font: Font, color: Color) {
    out.rect(plate(center, text, font), 3.0, fill(Color::Ground));
    out.text(center, text, font, Anchor::Middle, color);
}

fn plate(center: Point, text: &str, font: Font) -> Rect {
    Rect::around(center, font.width(text) + 4.0, HEIGHT)
}

/// The centers at which a label of this width touches an arrow with one corner, above it and below it.
fn spots_along([from, to]: [Point; 2], width: f64) -> impl Iterator<Item = Point> {
    let side = if to.x < from.x { -1.0 } else { 1.0 };
    let spot = move |share: f64, away: f64| {
        from.lerp(to, share).moved(away * side * (width / 2.0 + 1.0), -away * (HEIGHT / 2.0 + 1.0))
    };
    // The label's center, and not its corner, is to be near the given share of the way.
    let shift = (width / 2.0 / (to.x - from.x).abs().max(1.0)).min(0.4);
    let spots = move |share: f64| [spot((share - shift).max(0.05), 1.0), spot((share + shift).min(0.95), -1.0)];
    SHARES.into_iter().flat_map(spots)
}

/// Whether an arrow, which never points upward, passes through a rectangle.
fn crosses([from, to]: [Point; 2], rect: &Rect) -> bool {
    let top = rect.y.max(from.y);
    let bottom = rect.bottom().min(to.y);
    let x_at = |y: f64| from.x + (to.x - from.x) * (y - from.y) / (to.y - from.y);
    top < bottom && x_at(top).min(x_at(bottom)) < rect.right() && x_at(top).max(x_at(bottom)) > rect.x
}
