//! Helps the pointer catch a moving message: playback slows near one, and a click allows for reaction time.

use render::Rect;
use render::hit::{self, Messages};
use view::geometry::Spot;
use view::pointer::{self, MessageHit};
use view::shapes::hits;

use crate::gesture::{CLICK_SLACK, LINK_REACH};

/// The distance within which a pointer hits a message, in stage units.
const REACH: f64 = 16.0;
/// The same for a long press.
const LONG_PRESS_REACH: f64 = 44.0;
/// The distance within which a message slows playback.
const SLOWDOWN_REACH: f64 = 34.0;
/// Human reaction time: a click is aimed at what was on screen up to this long ago.
const REACTION_MS: f64 = 300.0;
/// If more simulated time than this passed within the reaction time, messages were too fast to aim at.
const BLUR_US: f64 = 300_000.0;
/// A pointer that has not moved for this long no longer slows playback.
const IDLE_MS: f64 = 4_000.0;

/// The message under the pointer.
#[derive(Clone, Debug, PartialEq)]
pub struct HoveredMessage {
    pub pointer: Spot,
    pub bounds: Rect,
    /// Its route, kind and time to arrival.
    pub text: String,
}

/// A press, which may mean a message or else the node or link below it.
#[derive(Clone, Copy)]
pub(crate) struct Aim {
    pub spot: Spot,
    pub is_paused: bool,
    pub is_long_press: bool,
}

impl Aim {
    /// The message that the press means, among those that passed it during a span of simulated time.
    fn message<'a>(self, messages: &Messages<'a>, span_us: [f64; 2]) -> Option<MessageHit<'a>> {
        let (spot, stage, now_us) = (self.spot, messages.stage, span_us[1]);
        if let Some(node) = stage.nodes.iter().rfind(|node| hits(node, spot)) {
            return self.message_on_node(messages, (node.position.x.into(), node.position.y.into()), now_us);
        }
        if self.is_long_press {
            return messages.passing(spot, span_us, LONG_PRESS_REACH);
        }
        // Routine traffic would take most clicks on a busy link. While the run is paused, the link keeps only its midpoint.
        if !self.is_paused && hit::nearest_wire(stage, spot, LINK_REACH).is_some() {
            return messages.passing_where(spot, span_us, REACH, |it| it.label.is_some() || it.held_at_ppm.is_some());
        }
        if self.is_paused && pointer::on_link_midpoint(stage, spot) && !messages.on_label(spot, now_us) {
            return None;
        }
        messages.passing(spot, span_us, REACH)
    }

    /// A message that has just left overlaps its node. In a paused run it takes a press that is nearer to it than to the
    /// node's center, unless it is routine traffic.
    fn message_on_node<'a>(self, messages: &Messages<'a>, center: Spot, now_us: f64) -> Option<MessageHit<'a>> {
        if !self.is_paused {
            return None;
        }
        let distance = |(x, y): Spot| (x - self.spot.0).hypot(y - self.spot.1);
        let found = messages.passing(self.spot, [now_us; 2], REACH)?;
        let to_message = distance(messages.bounds(&found.message.id, now_us)?.center());
        (found.message.label.is_some() && to_message.max(CLICK_SLACK) < distance(center)).then_some(found)
    }
}

/// A message that a press was aimed at.
pub(crate) struct AimedMessage {
    pub id: String,
    /// The time at which it was under the pointer.
    pub at_us: u64,
}

impl AimedMessage {
    /// Finds the message that a press means, during a span of simulated time.
    pub fn find(messages: &Messages<'_>, aim: Aim, span_us: [f64; 2]) -> Option<Self> {
        let found = aim.message(messages, span_us)?;
        // At its due time the message is already delivered.
        let at_us = found.at_us.min(found.message.due_us as f64 - 1.0) as u64;
        Some(Self { id: found.message.id.clone(), at_us })
    }
}

struct ShownFrame {
    at_ms: f64,
    time_us: f64,
}

/// The pointer over the first stage.
#[derive(Default)]
pub(crate) struct Pointer {
    spot: Option<Spot>,
    moved_ms: f64,
    is_near_message: bool,
    /// How far playback is slowed, from 0 to 1.
    slowdown: f64,
    /// The frames within the reaction time, oldest first.
    recent: Vec<ShownFrame>,
}

impl Pointer {
    pub fn move_to(&mut self, spot: Option<Spot>, now_ms: f64) {
        (self.spot, self.moved_ms) = (spot, now_ms);
    }

    pub fn on_pause(&mut self) {
        (self.is_near_message, self.slowdown) = (false, 0.0);
        self.recent.clear();
    }

    /// Records a frame, and checks for a message that is near the pointer or will be before playback has slowed.
    pub fn on_frame(&mut self, messages: &Messages<'_>, shown_us: f64, speed: f64, now_ms: f64) {
        self.recent.retain(|frame| now_ms - frame.at_ms <= REACTION_MS);
        self.recent.push(ShownFrame { at_ms: now_ms, time_us: shown_us });
        let braking_us = pointer::EASE_MS / 3.0 * 1_000.0 * speed * (1.0 - self.slowdown);
        self.is_near_message = now_ms - self.moved_ms < IDLE_MS
            && self.spot.is_some_and(|spot| {
                !pointer::on_node(messages.stage, spot)
                    && messages.passing(spot, [shown_us, shown_us + braking_us], SLOWDOWN_REACH).is_some()
            });
    }

    /// Eases the slowdown in or out, and applies it to a speed. With reduced motion it changes at once.
    pub fn slow_down(&mut self, speed: f64, elapsed_ms: f64, is_motion_reduced: bool) -> f64 {
        let eased_ms = if is_motion_reduced { pointer::EASE_MS } else { elapsed_ms };
        self.slowdown = pointer::ease_slowdown(self.slowdown, self.is_near_message, eased_ms);
        pointer::slowed_speed(speed, self.slowdown)
    }

    pub fn is_slowing(&self, speed: f64) -> bool {
        self.is_near_message && speed > pointer::HOVER_SPEED_MAX
    }

    /// The earliest simulated time that a click now may be aimed at.
    pub fn aimed_from_us(&self, shown_us: f64) -> f64 {
        match self.recent.first() {
            Some(frame) if (0.0..BLUR_US).contains(&(shown_us - frame.time_us)) => frame.time_us,
            _ => shown_us,
        }
    }

    pub fn hovered(&self, messages: &Messages<'_>, shown_us: f64, is_paused: bool) -> Option<HoveredMessage> {
        let pointer = self.spot?;
        let aim = Aim { spot: pointer, is_paused, is_long_press: false };
        let message = aim.message(messages, [shown_us; 2])?.message;
        let bounds = messages.bounds(&message.id, shown_us)?;
        Some(HoveredMessage { pointer, bounds, text: pointer::tooltip(messages.stage, message, shown_us) })
    }
}
