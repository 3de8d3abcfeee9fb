//! Places what waits during delivery by hand: each message in front of its receiver, and each timer beside its node.

use view::by_hand::WaitingTimer;
use view::geometry::{Point, Size, stroke_crosses};
use view::shapes::point_on_link;
use view::{MessageShape, Stage};

use crate::layout::{Layout, groups};
use crate::shapes::rect::Rect;
use crate::shapes::text::Font;

/// The most messages that are drawn apart on one link, in each direction. Later ones stack behind the last.
const UNSTACKED_MAX: usize = 3;
const LABEL_HEIGHT: f64 = 24.0;
const TIMER_SIZE: f64 = 26.0;
/// The space around a label, which holds its arrowhead.
const CLEARANCE: f64 = 9.0;
/// The number of points at which a link is searched for room.
const PROBES: u32 = 24;
/// The distances from its link at which a label is tried, in order, each with the space that it then needs around it.
const ATTEMPTS: [(f64, f64); 8] =
    [(0.0, CLEARANCE), (0.0, 2.0), (14.0, 2.0), (-14.0, 2.0), (28.0, 2.0), (-28.0, 2.0), (48.0, 1.0), (-48.0, 1.0)];
/// The distances from its link at which a label can pass the nodes at both ends.
const FAR_OFFSETS: [f64; 4] = [62.0, -62.0, 72.0, -72.0];
/// The spacing of the places that are tried for a label that fits nowhere near its link.
const SEARCH_GRID: f64 = 8.0;

/// A waiting message, and those that are stacked behind it.
#[derive(Clone, Debug, PartialEq)]
pub struct Label {
    /// The message's index in [`Stage::messages`].
    pub message: usize,
    pub rect: Rect,
    /// Its position on its link, from 0 at the sender to 1 at the receiver.
    pub share: f64,
    /// The number of later messages behind it.
    pub stacked: usize,
}

/// The places of the waiting messages and timers. It is empty unless messages are delivered by hand.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Waiting {
    /// The oldest comes first.
    pub labels: Vec<Label>,
    pub timers: Vec<(WaitingTimer, Rect)>,
    /// Each node that has a log or a queue, with its row of cells.
    pub logs: Vec<(usize, Rect)>,
}

impl Waiting {
    #[must_use]
    pub fn new(stage: &Stage, layout: &Layout) -> Self {
        let mut waiting = Self::default();
        let (Some(by_hand), Some(scene)) = (&stage.by_hand, &stage.scene) else { return waiting };
        if stage.nodes.len() != layout.plan.seats.len() {
            return waiting;
        }

        let rows = layout.plan.seats.iter().enumerate().filter(|(node, _)| stage.nodes[*node].is_drawn());
        waiting.logs = rows.filter_map(|(node, seat)| Some((node, seat.shelf?.cells))).collect();

        let mut taken = layout.taken();
        taken.extend(groups::place(&layout.plan, scene).iter().flat_map(groups::GroupSeat::labels));
        taken.extend(layout.headings.iter().map(|heading| heading.rect));
        let mut room = Room { stage, layout, taken };

        for timer in by_hand.timers.iter().filter(|timer| stage.nodes[timer.node].is_drawn()) {
            let rect = room.beside(timer.node, Size::new(TIMER_SIZE, TIMER_SIZE), 3.0).unwrap_or_else(|corner| corner);
            room.taken.push(rect);
            waiting.timers.push((*timer, rect));
        }

        let mut order: Vec<usize> = (0..stage.messages.len()).collect();
        order.sort_by_key(|&index| stage.messages[index].sent_us);
        for index in order {
            waiting.add_message(index, &mut room);
        }
        waiting
    }

    fn add_message(&mut self, index: usize, room: &mut Room<'_>) {
        let messages = &room.stage.messages;
        let message = &messages[index];
        if room.stage.nodes[message.to].is_hidden || room.stage.nodes[message.from].is_hidden {
            return;
        }

        let ends = (message.from, message.to);
        let is_on_link = |label: &Label| (messages[label.message].from, messages[label.message].to) == ends;
        let last = self.labels.iter().rposition(is_on_link);
        let is_full = self.labels.iter().filter(|label| is_on_link(label)).count() >= UNSTACKED_MAX
            || last.is_some_and(|last| self.labels[last].stacked > 0);

        let text = message.label.as_ref().map_or("", |label| &label.text);
        let icon_width = if message.shape == MessageShape::Square { 14.0 } else { 0.0 };
        let size = Size::new(Font::SMALL_BOLD.width(text) + icon_width + 16.0, LABEL_HEIGHT);
        // A later message queues up behind the earlier ones.
        let share_max = last.map_or(1.0, |last| self.labels[last].share);
        let found = if is_full { None } else { room.on_link(ends, size, share_max) };
        let (rect, share) = match (found, last) {
            (Some(found), _) => found,
            (None, Some(last)) => return self.labels[last].stacked += 1,
            (None, None) if let Some(rect) = room.along_link(ends, size) => (rect, 0.5),
            (None, None) => {
                let beside = room.beside(message.to, size, CLEARANCE);
                (beside.unwrap_or_else(|corner| room.nearest_free(corner).unwrap_or(corner)), 1.0)
            }
        };
        room.taken.push(rect);
        self.labels.push(Label { message: index, rect, share, stacked: 0 });
    }

    /// The indices of the messages whose labels a stroke crosses.
    pub fn crossed_by(&self, stroke: &[Point]) -> impl Iterator<Item = usize> {
        let is_crossed = |label: &&Label| {
            let [a, b, c, d] = label.rect.corners();
            [[a, b], [b, c], [c, d], [d, a]].into_iter().any(|edge| stroke_crosses(stroke, edge))
        };
        self.labels.iter().filter(is_crossed).map(|label| label.message)
    }
}

/// The free parts of a stage.
struct Room<'a> {
    stage: &'a Stage,
    layout: &'a Layout,
    taken: Vec<Rect>,
}

impl Room<'_> {
    fn is_free(&self, rect: &Rect, clearance: f64) -> bool {
        rect.grown(clearance).is_clear_of(&self.taken)
    }

    fn on_stage(&self, center: Point, Size { width, height }: Size) -> Rect {
        let stage_size = self.stage.size();
        Rect::around(center, width, height).within(&Rect::new(0.0, 0.0, stage_size.width, stage_size.height))
    }

    /// The free place nearest to a link's receiver, at a share of at most `share_max`. It leaves the link only if it must.
    fn on_link(&self, ends: (usize, usize), size: Size, share_max: f64) -> Option<(Rect, f64)> {
        let [from, to] = [0.0, 1.0].map(|share| point_on_link(self.stage, ends, share));
        let length = to.distance(from).max(1.0);
        let normal = Point::new((from.y - to.y) / length, (to.x - from.x) / length);

        let shares = (0..=PROBES).rev().map(|step| f64::from(step) / f64::from(PROBES));
        let points: Vec<(Point, f64)> =
            shares.filter(|&share| share <= share_max).map(|it| (point_on_link(self.stage, ends, it), it)).collect();
        let place = |(offset, clearance): (f64, f64), &(point, share): &(Point, f64)| {
            let rect = self.on_stage(point + normal * offset, size);
            self.is_free(&rect, clearance).then_some((rect, share))
        };
        ATTEMPTS.into_iter().find_map(|attempt| points.iter().find_map(|point| place(attempt, point)))
    }

    /// A free place beside the middle of a link that is shorter than its label.
    fn along_link(&self, ends: (usize, usize), size: Size) -> Option<Rect> {
        let [from, middle, to] = [0.0, 0.5, 1.0].map(|share| point_on_link(self.stage, ends, share));
        let length = to.distance(from).max(1.0);
        let normal = Point::new((from.y - to.y) / length, (to.x - from.x) / length);

        let mut places = FAR_OFFSETS.into_iter().map(|offset| self.on_stage(middle + normal * offset, size));
        places.find(|rect| self.is_free(rect, 1.0))
    }

    /// The free place on the stage that is nearest to one that is taken.
    fn nearest_free(&self, wanted: Rect) -> Option<Rect> {
        let Size { width, height } = self.stage.size();
        let distance = |rect: &Rect| (rect.x - wanted.x).hypot(rect.y - wanted.y);
        let places = wanted.positions_in(Rect::new(0.0, 0.0, width, height), SEARCH_GRID);
        places.filter(|rect| self.is_free(rect, 1.0)).min_by(|a, b| distance(a).total_cmp(&distance(b)))
    }

    /// A free place next to a node. The error is the place at its top right corner, which is not free.
    fn beside(&self, node: usize, size: Size, clearance: f64) -> Result<Rect, Rect> {
        let slot = self.layout.slot(node);
        let around = slot.grown(clearance + 1.0);
        let left = around.x - size.width / 2.0;
        let right = around.right() + size.width / 2.0;
        let above = around.y - size.height / 2.0;
        let below = around.bottom() + size.height / 2.0;
        let top = slot.y + size.height / 2.0;
        let Point { x, y } = slot.center();

        let centers = [(right, top), (left, top), (right, y), (left, y), (x, above), (x, below)];
        let mut places = centers.into_iter().map(|(x, y)| self.on_stage(Point::new(x, y), size));
        places
            .find(|rect| self.is_free(rect, clearance))
            .ok_or_else(|| self.on_stage(Point::new(slot.right(), slot.y), size))
    }
}
