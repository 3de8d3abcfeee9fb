//! Hit testing for moving messages, and the slowdown of playback while the pointer is near a message.
//!
//! A click lags by the user's reaction time, so a message is searched for along its recent path.

use crate::geometry::Point;
use crate::shapes::{hits, message_position, point_on_link};
use crate::stage::{Message, Stage};

/// The top speed while the pointer is near a message, in simulated seconds per real second.
pub const HOVER_SPEED_MAX: f64 = 1.0 / 200.0;
/// The time that playback takes to slow down or to recover, in ms.
pub const EASE_MS: f64 = 150.0;
/// The radius around a link's midpoint within which a click hits the link, in stage units.
const MIDPOINT_REACH: f64 = 7.0;

/// A message that passed near the pointer.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct MessageHit<'a> {
    /// The message.
    pub message: &'a Message,
    /// The time of its closest approach, in simulated µs.
    pub at_us: f64,
}

/// Finds the messages that come within `radius` of a spot between two times, in simulated µs, and returns the one that
/// is nearest to the spot at `until_us`.
#[must_use]
pub fn find_message(stage: &Stage, spot: Point, [from_us, until_us]: [f64; 2], radius: f64) -> Option<MessageHit<'_>> {
    let distance = |x: f64, y: f64| (x - spot.x).hypot(y - spot.y);

    let mut best = None;
    for message in &stage.messages {
        let from_us = from_us.max(message.sent_us as f64).min(until_us);
        let start = message_position(stage, message, from_us);
        let end = message_position(stage, message, until_us);

        // Project the spot onto the path from `start` to `end`.
        let (dx, dy) = (end.x - start.x, end.y - start.y);
        let length_squared = dx * dx + dy * dy;
        let share = if length_squared > 0.0 {
            (((spot.x - start.x) * dx + (spot.y - start.y) * dy) / length_squared).clamp(0.0, 1.0)
        } else {
            1.0
        };
        if distance(start.x + dx * share, start.y + dy * share) > radius {
            continue;
        }

        let final_distance = distance(end.x, end.y);
        if best.is_none_or(|(nearest, _)| final_distance < nearest) {
            // The message may have arrived before `until_us`.
            let until_us = until_us.min((message.due_us as f64).max(from_us));
            best = Some((final_distance, MessageHit { message, at_us: from_us + (until_us - from_us) * share }));
        }
    }

    best.map(|(_, hit)| hit)
}

/// Whether a spot is on a node, which takes precedence over messages.
#[must_use]
pub fn on_node(stage: &Stage, spot: Point) -> bool {
    stage.nodes.iter().any(|node| hits(node, spot))
}

/// Whether a spot is at the midpoint of a link. While the run is paused, a click there hits the link, not a message on
/// the link.
#[must_use]
pub fn on_link_midpoint(stage: &Stage, Point { x, y }: Point) -> bool {
    stage.links.iter().any(|link| {
        let middle = point_on_link(stage, (link.a, link.b), 0.5);
        (middle.x - x).hypot(middle.y - y) <= MIDPOINT_REACH
    })
}

/// Returns the slowdown, from 0 to 1, after another `elapsed_ms`. It grows while the pointer is near a message, and
/// shrinks otherwise.
#[must_use]
pub fn ease_slowdown(slowdown: f64, is_near_message: bool, elapsed_ms: f64) -> f64 {
    let step = elapsed_ms / EASE_MS;
    (if is_near_message { slowdown + step } else { slowdown - step }).clamp(0.0, 1.0)
}

/// Applies a slowdown to a speed. Playback brakes early and recovers late, so that few messages slip past.
#[must_use]
pub fn slowed_speed(speed: f64, slowdown: f64) -> f64 {
    let normal_period = 1.0 / speed;
    let slowest_period = 1.0 / speed.min(HOVER_SPEED_MAX);
    1.0 / (normal_period + (slowest_period - normal_period) * slowdown)
}

/// Returns the tooltip of a message at `time_us`: `n2 → n3 · vote granted · lands in 4 ms`.
#[must_use]
pub fn tooltip(stage: &Stage, message: &Message, time_us: f64) -> String {
    let (from, to) = (stage.nodes[message.from].short_name(), stage.nodes[message.to].short_name());
    let kind = message.kind.replace('-', " ");

    let left_us = (message.due_us as f64 - time_us).max(0.0);
    let lands = match left_us {
        _ if message.held_at_ppm.is_some() => "held".to_owned(),
        _ if left_us < 1_000.0 => format!("lands in {:.1} ms", left_us / 1e3),
        _ if left_us < 1e6 => format!("lands in {:.0} ms", left_us / 1e3),
        _ => format!("lands in {:.1} s", left_us / 1e6),
    };
    format!("{from} → {to} · {kind} · {lands}")
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;
    use crate::scene::Work;
    use crate::stage::{Condition, Link, MessageShape, Node};

    pub(crate) fn link(a: usize, b: usize) -> Link {
        Link { a, b, forward: true, backward: true, held: false }
    }

    pub(crate) fn node(id: &str, x: i32) -> Node {
        Node {
            id: id.into(),
            role: "follower".into(),
            label: String::new(),
            position: crate::layout::Position { x, y: 100 },
            condition: Condition::Up,
            hue: None,
            in_charge: false,
            contends: false,
            remark: None,
            small: false,
            crowd: None,
            timer_us: None,
            work: Work::default(),
            ..Node::default()
        }
    }

    /// Two nodes whose rims are 300 units apart. The first message goes from n2 to n3 in 10 ms, and the second goes
    /// back.
    pub(crate) fn stage() -> Stage {
        let message = |from: usize, sent_us: u64| Message {
            id: format!("{from}"),
            from,
            to: 1 - from,
            kind: "vote-granted".into(),
            shape: MessageShape::Diamond,
            hue: None,
            sent_us,
            latency_us: 10_000,
            due_us: sent_us + 10_000,
            held_at_ppm: None,
            label: None,
        };

        Stage {
            nodes: vec![node("n2", 0), node("n3", 384)],
            messages: vec![message(0, 0), message(1, 6_000)],
            ..Stage::default()
        }
    }

    fn hit_at(stage: &Stage, spot: Point, span: [f64; 2]) -> Option<(&str, f64)> {
        find_message(stage, spot, span, 16.0).map(|hit| (hit.message.id.as_str(), hit.at_us.round()))
    }

    #[test]
    fn a_late_click_hits_the_message_that_has_just_passed() {
        let stage = stage();
        // At 8 ms the first message has traveled 240 units. It was under this spot at 2 ms.
        let spot = Point::new(42.0 + 60.0, 104.0);

        assert_eq!(hit_at(&stage, spot, [8_000.0, 8_000.0]), None);
        assert_eq!(hit_at(&stage, spot, [1_000.0, 8_000.0]), Some(("0", 2_000.0)));
        assert_eq!(hit_at(&stage, spot, [4_000.0, 8_000.0]), None, "too long ago");
        assert_eq!(hit_at(&stage, Point::new(102.0, 130.0), [1_000.0, 8_000.0]), None, "too far from its path");
    }

    #[test]
    fn among_several_hits_the_currently_nearest_message_wins() {
        let stage = stage();
        // At 8.2 ms the two messages have just met, and both have passed both spots.
        assert_eq!(hit_at(&stage, Point::new(285.0, 100.0), [0.0, 8_200.0]).map(|(id, _)| id), Some("0"));
        assert_eq!(hit_at(&stage, Point::new(275.0, 100.0), [0.0, 8_200.0]).map(|(id, _)| id), Some("1"));
    }

    #[test]
    fn a_click_at_the_receiver_hits_a_message_at_its_arrival_time() {
        let stage = stage();
        assert_eq!(hit_at(&stage, Point::new(342.0, 100.0), [5_000.0, 10_000.0]), Some(("0", 10_000.0)));
    }

    #[test]
    fn only_the_middle_of_a_link_is_its_midpoint() {
        let stage = Stage { links: vec![link(0, 1)], ..stage() };
        assert!(on_link_midpoint(&stage, Point::new(192.0, 106.0)));
        assert!(!on_link_midpoint(&stage, Point::new(200.0, 100.0)));
    }

    #[test]
    fn playback_slows_down_and_recovers_within_the_easing_time() {
        let slowdown = ease_slowdown(ease_slowdown(0.0, true, 100.0), true, 100.0);
        assert_eq!(slowdown, 1.0);
        assert!((slowed_speed(0.05, slowdown) - HOVER_SPEED_MAX).abs() < 1e-12);
        assert!((slowed_speed(0.05, ease_slowdown(slowdown, false, EASE_MS)) - 0.05).abs() < 1e-12);
        assert!((slowed_speed(0.001, 1.0) - 0.001).abs() < 1e-12, "a speed below the limit is unchanged");
        assert!(slowed_speed(0.05, 0.2) < 0.02, "playback brakes early");
    }

    #[test]
    fn a_tooltip_shows_the_time_until_arrival() {
        let mut stage = stage();
        assert_eq!(tooltip(&stage, &stage.messages[0], 6_000.0), "n2 → n3 · vote granted · lands in 4 ms");
        assert_eq!(tooltip(&stage, &stage.messages[0], 9_700.0), "n2 → n3 · vote granted · lands in 0.3 ms");

        stage.messages[0].held_at_ppm = Some(1);
        assert_eq!(tooltip(&stage, &stage.messages[0], 0.0), "n2 → n3 · vote granted · held");

        assert!(on_node(&stage, Point::new(30.0, 110.0)) && !on_node(&stage, Point::new(60.0, 100.0)));
    }
}
