//! Previews a node's move to another identifier: the keys that would change owner, as arcs and in words.

use view::geometry::Point;
use view::scene::overlay::Overlay;
use view::shapes::Anchor;

use super::circle::Circle;
use crate::shapes::color::Color;
use crate::shapes::figure::{Drawing, fill, stroke};
use crate::shapes::rect::Rect;
use crate::shapes::text::Font;

/// The number of segments in an arc.
const SEGMENTS: u32 = 24;
/// The distance between lines of text.
const LEADING: f64 = 18.0;

/// A node that is held at another identifier.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct HeldPeer {
    /// Its index on the stage.
    pub node: usize,
    /// The identifier at which it is held.
    pub position: u32,
}

/// The keys after `from`, up to and including `to`, that pass between the held node and another.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Transfer {
    from: u32,
    to: u32,
    other: u32,
    is_gain: bool,
}

/// The effect of a move on the owners of keys.
#[derive(PartialEq, Eq)]
pub struct Preview {
    size: u32,
    old_position: u32,
    position: u32,
    transfers: Vec<Transfer>,
}

impl Preview {
    /// Compares the members' keys before and after a move. Returns `None` if the node has no position.
    #[must_use]
    pub fn new(overlay: &Overlay, HeldPeer { node, position }: HeldPeer) -> Option<Self> {
        let size = overlay.size;
        let peer = overlay.peers.iter().find(|peer| peer.node == node)?;
        let old_position = peer.position;
        let mut preview = Self { size, old_position, position, transfers: Vec::new() };

        let others =
            || overlay.peers.iter().filter(|it| it.node != node && it.successor.is_some()).map(|it| it.position);
        let distance = |from: u32, to: u32| (to + size - from) % size;
        let neighbors =
            |id| others().min_by_key(|&it| distance(it, id)).zip(others().min_by_key(|&it| distance(id, it)));
        let Some(((old_predecessor, old_successor), (predecessor, successor))) =
            neighbors(old_position).zip(neighbors(position))
        else {
            return Some(preview);
        };

        let gain = Transfer { from: predecessor, to: position, other: successor, is_gain: true };
        let loss = Transfer { from: old_predecessor, to: old_position, other: old_successor, is_gain: false };
        preview.transfers = if peer.successor.is_none() {
            vec![gain]
        } else if old_successor != successor {
            vec![gain, loss]
        } else if distance(predecessor, position) > distance(predecessor, old_position) {
            vec![Transfer { from: old_position, ..gain }]
        } else {
            vec![Transfer { from: position, ..loss }]
        };
        Some(preview)
    }

    /// The move, and then each range of keys that it would move.
    #[must_use]
    pub fn lines(&self) -> Vec<String> {
        let describe = |&Transfer { from, to, other, is_gain }: &Transfer| {
            let first = (from + 1) % self.size;
            let keys = if first == to { format!("key {to}") } else { format!("keys {first}–{to}") };
            if is_gain { format!("Takes {keys} from {other}") } else { format!("Leaves {keys} to {other}") }
        };
        let title = format!("{} moves to {}", self.old_position, self.position);
        [title].into_iter().chain(self.transfers.iter().map(describe)).collect()
    }

    /// Draws an arc inside the ring for each range, dashed if the node gives it up, and the lines in the middle.
    pub(super) fn draw(&self, out: &mut Drawing, circle: &Circle, taken: &mut Vec<Rect>) {
        let frame = &circle.frame;
        let lane = -circle.node_radius - 8.0;
        for transfer in &self.transfers {
            let [start, end] = [transfer.from, transfer.to].map(|key| frame.locate(circle.key_point(key, 0.0)).0);
            let step = end.wrapping_sub(start) / SEGMENTS;
            let arc: Vec<_> = (0..=SEGMENTS).map(|index| frame.point(start.wrapping_add(index * step), lane)).collect();
            out.scope(transfer.is_gain).line(&arc, stroke(Color::Accent, 4.0).dashed_if(!transfer.is_gain));
        }

        let lines = self.lines();
        let top = frame.center.y - LEADING * (lines.len() - 1) as f64 / 2.0;
        for (index, line) in lines.iter().enumerate() {
            let out = &mut out.scope(index);
            let font = if index == 0 { Font::NAME } else { Font::BODY };
            let rect =
                Rect::around(Point::new(frame.center.x, top + LEADING * index as f64), font.width(line) + 8.0, LEADING);
            out.rect(rect, 4.0, fill(Color::Ground));
            out.text(rect.center(), line, font, Anchor::Middle, Color::Ink);
            taken.push(rect);
        }
    }
}
