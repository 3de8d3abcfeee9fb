//! Finds the message or link under a pointer, as it is drawn. In a scene, a message's label counts as the message.

use view::Stage;
use view::geometry::{Point, distance_to_segment};
use view::pointer::{self, MessageHit};
use view::shapes;

use crate::draw::{self, MessagePlace};
use crate::layout::Layout;
use crate::shapes::rect::Rect;

/// The radius of a message without a label, which a pointer's reach includes.
const DOT_RADIUS: f64 = 10.0;

/// The messages of a stage as they are drawn.
#[derive(Clone, Copy)]
pub struct Messages<'a> {
    pub stage: &'a Stage,
    /// The stage's layout, if it has a scene.
    pub layout: Option<&'a Layout>,
    /// Whether a scene's messages rest at the middle of their links.
    pub still: bool,
}

impl<'a> Messages<'a> {
    fn places(self, time_us: f64) -> Vec<MessagePlace> {
        let Self { stage, layout, still } = self;
        let dot = |message| MessagePlace { center: shapes::message_position(stage, message, time_us), label: None };
        match stage.scene.as_ref().zip(layout) {
            Some((scene, layout)) => draw::message_places(stage, scene, layout, time_us, still),
            None => stage.messages.iter().map(dot).collect(),
        }
    }

    /// The box of the message with this id.
    #[must_use]
    pub fn bounds(self, id: &str, time_us: f64) -> Option<Rect> {
        let index = self.stage.messages.iter().position(|message| message.id == id)?;
        let MessagePlace { center, label } = *self.places(time_us).get(index)?;
        Some(label.unwrap_or(Rect::around(center, 2.0 * DOT_RADIUS, 2.0 * DOT_RADIUS)))
    }

    /// Whether a spot is on a message's label.
    #[must_use]
    pub fn on_label(self, spot: Point, time_us: f64) -> bool {
        self.layout.is_some() && self.places(time_us).iter().filter_map(|it| it.label).any(|it| it.contains(spot))
    }

    /// The message that comes within `reach` of a spot between two times, in simulated µs. Later times take precedence.
    #[must_use]
    pub fn passing(self, spot: Point, [from_us, until_us]: [f64; 2], reach: f64) -> Option<MessageHit<'a>> {
        let on_path = || pointer::find_message(self.stage, spot, [from_us, until_us], reach);
        if self.layout.is_none() {
            return on_path();
        }
        let at = |at_us| self.nearest(spot, at_us, reach);
        if self.still || from_us == until_us {
            return at(until_us);
        }
        at(until_us).or_else(on_path).or_else(|| at(f64::midpoint(from_us, until_us))).or_else(|| at(from_us))
    }

    fn nearest(self, spot: Point, at_us: f64, reach: f64) -> Option<MessageHit<'a>> {
        let distance = |place: MessagePlace| match place.label {
            Some(label) if label.contains(spot) => 0.0,
            Some(label) => label.nearest(spot).distance(spot) + DOT_RADIUS,
            None => place.center.distance(spot),
        };
        let messages = self.stage.messages.iter().zip(self.places(at_us).into_iter().map(distance));
        let near = messages.filter(|(message, distance)| *distance <= reach && message.sent_us as f64 <= at_us);
        near.min_by(|a, b| a.1.total_cmp(&b.1)).map(|(message, _)| MessageHit { message, at_us })
    }
}

/// The ends of the nearest link within `reach` of a spot, among those that a scene draws.
#[must_use]
pub fn nearest_wire(stage: &Stage, spot: Point, reach: f64) -> Option<(usize, usize)> {
    stage.scene.as_ref()?;
    let (mut nearest, mut least) = (None, reach);
    for link in stage.links.iter().filter(|link| stage.shows_link(link)) {
        for piece in shapes::route(stage, link.a, link.b).windows(2) {
            let distance = distance_to_segment(spot, [piece[0], piece[1]]);
            if distance <= least {
                (nearest, least) = (Some((link.a, link.b)), distance);
            }
        }
    }
    nearest
}

#[cfg(test)]
mod tests {
    use std::rc::Rc;

    use view::scene::{Card, MessageLabel, Scene, Wire};
    use view::{Link, Message, MessageShape, Node};

    use super::*;
    use crate::{Arranger, Viewport};

    /// Two cards side by side, and a labeled message that takes 10 ms from one to the other.
    fn stage() -> (Stage, Rc<Layout>) {
        let message = Message {
            id: "n1>n2#1".into(),
            from: 0,
            to: 1,
            kind: "write".into(),
            shape: MessageShape::Triangle,
            hue: None,
            sent_us: 0,
            latency_us: 10_000,
            due_us: 10_000,
            held_at_ppm: None,
            label: Some(MessageLabel::new("write x=5")),
        };
        let scene =
            Scene { cards: vec![Card::new(0, 0), Card::new(1, 1)], wires: vec![Wire::new(0, 1)], ..Scene::default() };
        let mut stage = Stage {
            nodes: ["n1", "n2"].map(|id| Node { id: id.into(), ..Node::default() }).to_vec(),
            links: vec![Link { a: 0, b: 1, forward: true, backward: true, held: false }],
            messages: vec![message],
            scene: Some(scene),
            ..Stage::default()
        };
        let layout = Arranger::default().arrange(&mut stage, Viewport::new(960.0, 560.0)).unwrap();
        (stage, layout)
    }

    #[test]
    fn the_end_of_a_label_counts_as_its_message() {
        let (stage, layout) = stage();
        let messages = Messages { stage: &stage, layout: Some(&layout), still: false };
        let label = messages.bounds("n1>n2#1", 5_000.0).unwrap();
        let end = Point::new(label.right() - 1.0, label.center().y);
        assert!(pointer::find_message(&stage, end, [5_000.0; 2], 16.0).is_none(), "it is out of the dot's reach");
        assert!(messages.on_label(end, 5_000.0) && messages.passing(end, [5_000.0; 2], 16.0).is_some());
        assert!(messages.passing(Point::new(end.x + 12.0, end.y), [5_000.0; 2], 16.0).is_none());
    }

    #[test]
    fn with_reduced_motion_a_message_is_found_at_the_middle_of_its_link() {
        let (stage, layout) = stage();
        let messages = Messages { stage: &stage, layout: Some(&layout), still: true };
        let at = |share| messages.passing(shapes::point_on_link(&stage, (0, 1), share), [0.0, 100.0], 16.0).is_some();
        assert!(at(0.5) && !at(0.0));
    }

    #[test]
    fn only_a_drawn_link_is_a_wire() {
        let (mut stage, _) = stage();
        let Point { x, y } = shapes::point_on_link(&stage, (0, 1), 0.5);
        assert_eq!(nearest_wire(&stage, Point::new(x, y + 10.0), 13.0), Some((0, 1)));
        assert_eq!(nearest_wire(&stage, Point::new(x, y + 40.0), 13.0), None);
        stage.scene.as_mut().unwrap().wires.clear();
        assert_eq!(nearest_wire(&stage, Point::new(x, y), 13.0), None);
        stage.links[0].forward = false;
        assert_eq!(nearest_wire(&stage, Point::new(x, y), 13.0), Some((0, 1)));
    }
}
