//! Hit testing for moving messages, and the slowdown of playback near one.
//!
//! A click lags by the user's reaction time, so a message is searched for along its recent path.

use crate::geometry::Spot;
use crate::shapes::{hits, message_position, on_way};
use crate::stage::{Message, Stage};

/// The top speed while the pointer is near a message, in simulated seconds per real second.
pub const SLOWEST: f64 = 1.0 / 200.0;
/// The time that playback takes to slow down or to recover, in ms.
pub const EASE_MS: f64 = 150.0;
/// The radius around a link's midpoint that belongs to the link, in stage units.
const MIDPOINT_REACH: f64 = 7.0;

/// A message that passed a spot.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Passing<'a> {
    /// The message.
    pub message: &'a Message,
    /// When it was nearest, in simulated µs.
    pub at_us: f64,
}

/// Of the messages that come within `within` units of a spot between two moments, in simulated µs, the one that is nearest
/// to it at the end.
#[must_use]
pub fn passing(stage: &Stage, spot: Spot, [from_us, until_us]: [f64; 2], within: f64) -> Option<Passing<'_>> {
    let mut best = None;
    for message in &stage.messages {
        let from_us = from_us.max(message.sent_us as f64).min(until_us);
        let (start, end) = (message_position(stage, message, from_us), message_position(stage, message, until_us));
        let (dx, dy) = (end.0 - start.0, end.1 - start.1);
        let length = dx * dx + dy * dy;
        let share = if length > 0.0 {
            (((spot.0 - start.0) * dx + (spot.1 - start.1) * dy) / length).clamp(0.0, 1.0)
        } else {
            1.0
        };
        let far = |x: f64, y: f64| (x - spot.0).hypot(y - spot.1);
        if far(start.0 + dx * share, start.1 + dy * share) > within {
            continue;
        }
        let left = far(end.0, end.1);
        if best.is_none_or(|(nearest, _)| left < nearest) {
            // It may have arrived before the end.
            let until_us = until_us.min((message.due_us as f64).max(from_us));
            best = Some((left, Passing { message, at_us: from_us + (until_us - from_us) * share }));
        }
    }
    best.map(|(_, passing)| passing)
}

/// Whether a spot is on a node, which takes precedence over messages.
#[must_use]
pub fn on_node(stage: &Stage, spot: Spot) -> bool {
    stage.nodes.iter().any(|node| hits(node, spot))
}

/// Whether a spot is at the midpoint of a link. While the run is paused, a click there means the link and not a message on it.
#[must_use]
pub fn on_link_midpoint(stage: &Stage, (x, y): Spot) -> bool {
    stage.links.iter().any(|link| {
        let middle = on_way(stage, (link.a, link.b), 0.5);
        (middle.0 - x).hypot(middle.1 - y) <= MIDPOINT_REACH
    })
}

/// The slowdown after another `elapsed_ms`, from 0 to 1.
#[must_use]
pub fn ease(slowed: f64, near: bool, elapsed_ms: f64) -> f64 {
    let step = elapsed_ms / EASE_MS;
    (if near { slowed + step } else { slowed - step }).clamp(0.0, 1.0)
}

/// Applies a slowdown to a speed. It brakes early and recovers late, so that few messages slip past.
#[must_use]
pub fn pace(speed: f64, slowed: f64) -> f64 {
    let (set, slowest) = (1.0 / speed, 1.0 / speed.min(SLOWEST));
    1.0 / (set + (slowest - set) * slowed)
}

/// The tooltip of a message at `time_us`: `n2 → n3 · vote granted · lands in 4 ms`.
#[must_use]
pub fn words(stage: &Stage, message: &Message, time_us: f64) -> String {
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
    use crate::layout::Point;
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
            position: Point { x, y: 100 },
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

    /// From rim to rim it is 300 units; the first message goes there within 10 ms, the second one back.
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

    fn found(stage: &Stage, spot: Spot, span: [f64; 2]) -> Option<(&str, f64)> {
        passing(stage, spot, span, 16.0).map(|passing| (passing.message.id.as_str(), passing.at_us.round()))
    }

    #[test]
    fn a_late_hand_means_what_has_just_passed() {
        let stage = stage();
        // The first message is 240 units on its way at 8 ms; it was under this spot at 2 ms.
        let spot = (42.0 + 60.0, 104.0);
        assert_eq!(found(&stage, spot, [8_000.0, 8_000.0]), None);
        assert_eq!(found(&stage, spot, [1_000.0, 8_000.0]), Some(("0", 2_000.0)));
        assert_eq!(found(&stage, spot, [4_000.0, 8_000.0]), None, "too long ago");
        assert_eq!(found(&stage, (102.0, 130.0), [1_000.0, 8_000.0]), None, "beside its way");
    }

    #[test]
    fn of_several_the_nearest_now_is_meant() {
        let stage = stage();
        // At 8.2 ms they have just met, and both have passed either spot.
        assert_eq!(found(&stage, (285.0, 100.0), [0.0, 8_200.0]).map(|(id, _)| id), Some("0"));
        assert_eq!(found(&stage, (275.0, 100.0), [0.0, 8_200.0]).map(|(id, _)| id), Some("1"));
    }

    #[test]
    fn what_has_arrived_was_nearest_before_that() {
        let stage = stage();
        assert_eq!(found(&stage, (342.0, 100.0), [5_000.0, 10_000.0]), Some(("0", 10_000.0)));
    }

    #[test]
    fn only_the_middle_of_a_link_is_its_midpoint() {
        let stage = Stage { links: vec![link(0, 1)], ..stage() };
        assert!(on_link_midpoint(&stage, (192.0, 106.0)));
        assert!(!on_link_midpoint(&stage, (200.0, 100.0)));
    }

    #[test]
    fn play_slows_within_its_time_and_comes_back() {
        let slowed = ease(ease(0.0, true, 100.0), true, 100.0);
        assert_eq!(slowed, 1.0);
        assert!((pace(0.05, slowed) - SLOWEST).abs() < 1e-12);
        assert!((pace(0.05, ease(slowed, false, EASE_MS)) - 0.05).abs() < 1e-12);
        assert!((pace(0.001, 1.0) - 0.001).abs() < 1e-12, "what is slower stays as it is");
        assert!(pace(0.05, 0.2) < 0.02, "it brakes early");
    }

    #[test]
    fn a_message_is_told_with_the_time_that_it_has_left() {
        let mut stage = stage();
        assert_eq!(words(&stage, &stage.messages[0], 6_000.0), "n2 → n3 · vote granted · lands in 4 ms");
        assert_eq!(words(&stage, &stage.messages[0], 9_700.0), "n2 → n3 · vote granted · lands in 0.3 ms");
        stage.messages[0].held_at_ppm = Some(1);
        assert_eq!(words(&stage, &stage.messages[0], 0.0), "n2 → n3 · vote granted · held");
        assert!(on_node(&stage, (30.0, 110.0)) && !on_node(&stage, (60.0, 100.0)));
    }
}
