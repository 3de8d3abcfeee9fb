//! Draws a moved node's home, and the latencies of its links.

use view::Stage;
use view::geometry::Point;
use view::placement::Outline;
use view::shapes::{self, Anchor};

use crate::layout::Layout;
use crate::shapes::color::Color;
use crate::shapes::figure::{Drawing, Figure, fill, stroke};
use crate::shapes::rect::Rect;
use crate::shapes::text::Font;

const LABEL_HEIGHT: f64 = 20.0;
/// The space between a label's text and each of its ends.
const LABEL_PADDING: f64 = 6.0;
/// The shares of a link at which its label is tried, from the moved node on. Links are farthest apart at their other ends.
const SHARES: [f64; 9] = [0.55, 0.65, 0.45, 0.75, 0.35, 0.85, 0.25, 0.93, 0.15];
/// The offsets from the link that are tried. A label that is beside its link still touches it.
const OFFSETS: [Point; 5] =
    [Point::new(0.0, 0.0), Point::new(0.0, -0.5), Point::new(0.0, 0.5), Point::new(-0.5, 0.0), Point::new(0.5, 0.0)];

/// The distances of one node.
#[derive(Clone, Debug, PartialEq)]
pub struct DistanceMarks {
    pub node: usize,
    /// Its body at its default place, unless it is there.
    pub home: Option<Rect>,
    /// The other end and the mean one-way latency in µs of each link that gets a label, most important first.
    pub latencies_us: Vec<(usize, u64)>,
    /// Whether it is being dragged. Otherwise the marks are faint.
    pub is_held: bool,
}

impl DistanceMarks {
    /// The dashed outline of the node's home. It belongs below the nodes.
    #[must_use]
    pub fn ghost(&self, stage: &Stage) -> Vec<Figure> {
        let Some((home, node)) = self.home.zip(stage.nodes.get(self.node)) else { return Vec::new() };
        let mut out = Drawing::of(&node.id);
        let radius = if let Some(Outline::Round(radius)) = node.outline { radius } else { 10.0 };
        out.rect(home, radius.min(home.height / 2.0), stroke(Color::Mute, 1.2).dashed(&[4.0, 4.0]));
        out.figures
    }

    /// The labels. One that finds no free place is left out.
    #[must_use]
    pub fn labels(&self, stage: &Stage, layout: &Layout) -> Vec<Figure> {
        let mut out = Drawing::default();
        if layout.scale < 1.0 || stage.nodes.len() != layout.plan.seats.len() {
            return out.figures;
        }

        let (font, ink, rim) = if self.is_held {
            (Font::SMALL_BOLD, Color::Accent, Color::Accent)
        } else {
            (Font::SMALL, Color::Ink, Color::Line)
        };
        let mut placer = Placer::new(stage, layout);
        let mut labels = Drawing::default();
        for &(peer, latency_us) in &self.latencies_us {
            let text = view::duration(latency_us);
            let route = shapes::route(stage, self.node, peer);
            let Some(rect) = placer.place(&route, font.width(&text) + 2.0 * LABEL_PADDING) else { continue };
            let key = super::link_key(stage, (self.node, peer));
            if !is_link_drawn(stage, self.node, peer) {
                out.scope(key).line(&route, stroke(Color::Cut, 0.35));
            }
            let labels = &mut labels.scope(key);
            labels.rect(rect, LABEL_HEIGHT / 2.0, fill(Color::Panel).stroke(rim, 1.2));
            labels.text(rect.center(), &text, font, Anchor::Middle, ink);
        }
        out.figures.extend(labels.figures);
        out.figures
    }
}

fn is_link_drawn(stage: &Stage, a: usize, b: usize) -> bool {
    stage.links.iter().any(|link| (link.a, link.b) == (a.min(b), a.max(b)) && stage.shows_link(link))
}

/// Finds free places for labels.
struct Placer {
    bounds: Rect,
    /// The things that are drawn, including earlier labels.
    solid: Vec<Rect>,
    /// The room that nodes keep for their notes and badges. It is often empty.
    reserved: Vec<Rect>,
    /// The nodes' bodies, until the first label is placed. That one may cover anything else, so that a drag always shows a latency.
    bodies: Option<Vec<Rect>>,
}

impl Placer {
    fn new(stage: &Stage, layout: &Layout) -> Self {
        let mut solid: Vec<Rect> = layout.plan.board.iter().flatten().copied().collect();
        for seat in &layout.plan.seats {
            solid.push(if seat.detail.has_corners() { seat.extent() } else { seat.body.grown(2.0) });
            solid.extend(seat.shelf.map(|shelf| shelf.room));
        }
        solid.extend(layout.gates.iter().flat_map(|gate| [gate.switch].into_iter().chain(gate.text)));
        solid.extend(stage.links.iter().filter_map(|link| crate::draw::cut_box(stage, link)));
        let bodies = Some(layout.plan.seats.iter().map(|seat| seat.body.grown(2.0)).collect());
        Self { bounds: layout.plan.bounds, solid, reserved: layout.taken(), bodies }
    }

    fn place(&mut self, route: &[Point], width: f64) -> Option<Rect> {
        let at = |share: f64, offset: Point| {
            let rect = Rect::around(shapes::along(route, share), width, LABEL_HEIGHT);
            rect.moved(Point::new(offset.x * width, offset.y * LABEL_HEIGHT)).within(&self.bounds)
        };

        let mut candidates = OFFSETS.into_iter().flat_map(|offset| SHARES.map(|share| at(share, offset)));
        let free: Vec<Rect> = candidates.clone().filter(|rect| rect.is_clear_of(&self.solid)).collect();
        let best = free.iter().find(|rect| rect.is_clear_of(&self.reserved)).or(free.first()).copied();
        let rect =
            best.or_else(|| candidates.find(|rect| self.bodies.as_ref().is_some_and(|it| rect.is_clear_of(it))))?;
        self.bodies = None;
        self.solid.push(rect.grown(2.0));
        Some(rect)
    }
}
