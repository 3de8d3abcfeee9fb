//! The geometry of nodes, links and messages on the stage, plus text anchors and the number of hues.

use std::f64::consts::{FRAC_PI_2, TAU};

use crate::geometry::Point;
use crate::placement::Outline;
use crate::stage::{Condition, Message, Node, Stage};

/// The radius of a node, in stage units.
pub const NODE_RADIUS: f64 = 38.0;
/// The radius of a node that is drawn small.
pub const SMALL_RADIUS: f64 = 24.0;
/// The number of ordinary hues, after which they repeat: the Okabe–Ito palette without black and gray.
pub const HUES: u32 = 7;
/// The number of extra hues, which only [`distinct_hue`] returns.
pub const EXTRA_HUES: u32 = 6;
/// The first extra hue. Labs use counters as hues, and no counter reaches this value.
const FIRST_EXTRA_HUE: u32 = u32::MAX - EXTRA_HUES + 1;

/// Returns the hue for one of up to twelve things that are shown side by side. Skips the last ordinary hue, which is a
/// second blue.
#[must_use]
pub const fn distinct_hue(index: u32) -> u32 {
    let ordinary = HUES - 1;
    let index = index % (ordinary + EXTRA_HUES);
    if index < ordinary { index } else { FIRST_EXTRA_HUE + (index - ordinary) }
}

/// Returns the index of a hue's color in the palette.
#[must_use]
pub const fn palette_index(hue: u32) -> usize {
    (if hue < FIRST_EXTRA_HUE { hue % HUES } else { HUES + (hue - FIRST_EXTRA_HUE) }) as usize
}

/// The horizontal alignment of a text relative to its anchor point.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Anchor {
    /// The text starts at the point.
    Start,
    /// The text is centered on the point.
    Middle,
    /// The text ends at the point.
    End,
}

/// Returns the radius of a node, in stage units.
#[must_use]
pub fn radius(node: &Node) -> f64 {
    match node.outline {
        Some(Outline::Round(radius)) => return radius,
        Some(Outline::Card(half_width, half_height)) => return half_width.min(half_height),
        None => {}
    }

    match node.crowd {
        Some(radius) => f64::from(radius),
        None if node.small => SMALL_RADIUS,
        None => NODE_RADIUS,
    }
}

/// Returns a node's hit radius: a little beyond its rim, and in a crowd at most halfway to its neighbor.
#[must_use]
pub fn reach(node: &Node) -> f64 {
    radius(node) + if node.crowd.is_some() { 1.5 } else { 4.0 }
}

/// Whether a pointer at this spot hits a node.
#[must_use]
pub fn hits(node: &Node, Point { x, y }: Point) -> bool {
    if !node.is_drawn() {
        return false;
    }

    let (dx, dy) = (x - f64::from(node.position.x), y - f64::from(node.position.y));
    match node.outline {
        Some(Outline::Card(half_width, half_height)) => dx.abs() <= half_width + 2.0 && dy.abs() <= half_height + 2.0,
        _ => dx.hypot(dy) <= reach(node),
    }
}

/// Returns the arc that shows the time left on a node's timer at `time_us`, as start and end angles in radians. The arc
/// runs clockwise from the top. Returns `None` if no timer is running.
#[must_use]
pub fn timer_arc(node: &Node, time_us: f64) -> Option<(f64, f64)> {
    let (set_us, due_us) = node.timer_us?;
    let left = ((due_us as f64 - time_us) / (due_us - set_us).max(1) as f64).clamp(0.0, 1.0);
    (node.condition == Condition::Up && left > 0.0).then_some((-FRAC_PI_2, -FRAC_PI_2 + TAU * left))
}

/// Returns the strength of a timer arc's pulse, from 0 to 1, during the last fifth of the timer. Returns `None` before
/// that.
#[must_use]
pub fn pulse((start, end): (f64, f64)) -> Option<f64> {
    let left = (end - start) / TAU;
    (left < 0.2).then(|| (left / 0.2 * 3.0 * std::f64::consts::PI).sin().powi(2))
}

/// Returns a message's position at `time_us` on its path from rim to rim, in stage units.
#[must_use]
pub fn message_position(stage: &Stage, message: &Message, time_us: f64) -> Point {
    point_on_link(stage, (message.from, message.to), message.progress(time_us))
}

/// Returns the point at a fraction `share`, from 0 to 1, of the path from one node to another.
#[must_use]
pub fn point_on_link(stage: &Stage, (from, to): (usize, usize), share: f64) -> Point {
    match stage.placement.as_ref().and_then(|placement| placement.route(from, to)) {
        Some(route) => along(route, if from < to { share } else { 1.0 - share }),
        None => along(&rim_to_rim(&stage.nodes[from], &stage.nodes[to]), share),
    }
}

/// Returns the point at a fraction `share` of a polyline through two or more evenly spaced points.
#[must_use]
pub fn along(points: &[Point], share: f64) -> Point {
    let position = share.clamp(0.0, 1.0) * (points.len() - 1) as f64;
    let index = (position as usize).min(points.len() - 2);
    let (start, end) = (points[index], points[index + 1]);
    let fraction = position - index as f64;
    start.lerp(end, fraction)
}

/// Returns the evenly spaced points of a link, from the rim of one node to the rim of the other.
#[must_use]
pub fn route(stage: &Stage, from: usize, to: usize) -> Vec<Point> {
    match stage.placement.as_ref().and_then(|placement| placement.route(from, to)) {
        Some(route) if from < to => route.to_vec(),
        Some(route) => route.iter().rev().copied().collect(),
        None => rim_to_rim(&stage.nodes[from], &stage.nodes[to]).to_vec(),
    }
}

/// Returns the part of the line between two nodes that lies outside both of them.
#[must_use]
pub fn rim_to_rim(from: &Node, to: &Node) -> [Point; 2] {
    let (a, b) = (from.position, to.position);
    let (dx, dy) = (f64::from(b.x - a.x), f64::from(b.y - a.y));
    let length = dx.hypot(dy).max(1.0);

    // Overlapping nodes have no gap between them, so the line shrinks to its midpoint.
    let inset = |node: &Node| (radius(node) + 4.0).min(length / 2.0) / length;
    let (start, end) = (inset(from), 1.0 - inset(to));
    let (ax, ay) = (f64::from(a.x), f64::from(a.y));
    [Point::new(ax + dx * start, ay + dy * start), Point::new(ax + dx * end, ay + dy * end)]
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scene::Work;
    use crate::stage::{Loss, LossPhase, MessageShape};

    fn node_at(x: i32, y: i32) -> Node {
        Node {
            id: "n1".into(),
            role: "follower".into(),
            label: "term 1".into(),
            position: crate::layout::Position { x, y },
            condition: Condition::Up,
            hue: Some(0),
            in_charge: false,
            contends: false,
            remark: None,
            small: false,
            crowd: None,
            timer_us: Some((1_000, 3_000)),
            work: Work::default(),
            ..Node::default()
        }
    }

    fn message_of(sent_us: u64, latency_us: u64) -> Message {
        Message {
            id: "n1>n2#1".into(),
            from: 0,
            to: 1,
            kind: "request-vote".into(),
            shape: MessageShape::Triangle,
            hue: Some(0),
            sent_us,
            latency_us,
            due_us: sent_us + latency_us,
            held_at_ppm: None,
            label: None,
        }
    }

    #[test]
    fn a_message_travels_from_rim_to_rim() {
        let stage = Stage { nodes: vec![node_at(0, 0), node_at(200, 0)], ..Stage::default() };
        let message = message_of(1_000, 2_000);
        assert_eq!(message_position(&stage, &message, 1_000.0), Point::new(42.0, 0.0));
        assert_eq!(message_position(&stage, &message, 2_000.0), Point::new(100.0, 0.0));
        assert_eq!(message_position(&stage, &message, 9_000.0), Point::new(158.0, 0.0));

        let held = Message { held_at_ppm: Some(250_000), ..message };
        assert_eq!(message_position(&stage, &held, 9_000.0), Point::new(71.0, 0.0));
    }

    #[test]
    fn a_lost_message_flies_to_the_point_of_loss_and_bursts_there() {
        let loss = Loss {
            from: 0,
            to: 1,
            shape: MessageShape::Circle,
            hue: Some(2),
            lost_us: 2_000,
            at_ppm: 500_000,
            flight_us: 1_000,
            burst_us: 2_000,
            label: None,
        };

        assert_eq!(loss.phase_at(999.0), None);
        assert_eq!(loss.phase_at(1_000.0), Some(LossPhase::Flying(0.0)));
        assert_eq!(loss.phase_at(1_500.0), Some(LossPhase::Flying(0.25)));
        assert_eq!(loss.phase_at(2_000.0), Some(LossPhase::Bursting(0.0)));
        assert_eq!(loss.phase_at(3_000.0), Some(LossPhase::Bursting(0.5)));
        assert_eq!(loss.phase_at(4_000.0), None);
    }

    #[test]
    fn a_message_between_coincident_nodes_has_a_finite_position() {
        let stage = Stage { nodes: vec![node_at(50, 50), node_at(50, 50)], ..Stage::default() };
        let Point { x, y } = message_position(&stage, &message_of(0, 0), 0.0);
        assert!(x.is_finite() && y.is_finite());
    }

    #[test]
    fn a_timer_pulses_in_its_last_fifth() {
        let left = |share: f64| pulse((0.0, TAU * share));
        assert_eq!((left(1.0), left(0.21)), (None, None));
        assert!(left(1.0 / 6.0).unwrap() > 0.99 && left(0.2 / 3.0).unwrap() < 0.01);
    }

    #[test]
    fn a_timer_runs_down_clockwise_from_the_top() {
        let node = node_at(0, 0);
        let (start, end) = timer_arc(&node, 2_000.0).expect("half of the time is left");
        assert_eq!(start, -FRAC_PI_2);
        assert!((end - FRAC_PI_2).abs() < 1e-9);
        assert_eq!(timer_arc(&node, 3_000.0), None);
        assert_eq!(timer_arc(&Node { condition: Condition::Crashed, ..node }, 2_000.0), None);
    }

    #[test]
    fn a_spoken_node_includes_its_condition_role_and_label() {
        let node = node_at(0, 0);
        assert_eq!(node.spoken(), "n1, follower, term 1");
        let crashed = Node { condition: Condition::Crashed, label: "disk kept".into(), ..node.clone() };
        assert_eq!(crashed.spoken(), "n1, crashed, disk kept");
        assert_eq!(Node { condition: Condition::Paused, ..node }.spoken(), "n1, paused, follower, term 1");
    }
}
