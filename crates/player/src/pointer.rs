//! Decides when a press means a message. While the run plays, a click belongs to the link below, and only a long press picks a
//! message. It allows for reaction time, and playback slows while it rests near one.

use render::Rect;
use render::interaction::hit::Messages;
use view::geometry::Point;
use view::pointer::{self, MessageHit};
use view::shapes::hits;

/// A pointer that moves less than this has clicked, in stage units.
pub const CLICK_SLACK: f64 = 6.0;
/// The distance within which a pointer hits a message, in stage units.
const REACH: f64 = 16.0;
/// The same for a finger that rests.
const LONG_TOUCH_REACH: f64 = 44.0;
/// The distance within which a message slows playback.
const SLOWDOWN_REACH: f64 = 34.0;
/// Human reaction time: a press is aimed at what was on screen up to this long ago.
const REACTION_MS: f64 = 300.0;
/// If more simulated time than this passed within the reaction time, messages were too fast to aim at.
const BLUR_US: f64 = 300_000.0;
/// A press slows playback only after this long, so that a click does not.
const SLOWDOWN_DELAY_MS: f64 = 200.0;

/// The way in which a pointer presses.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PressKind {
    /// A click or a tap.
    Click,
    /// A mouse button or a pen that stays down.
    LongClick,
    /// A finger that stays down. It reaches further.
    LongTouch,
}

/// The message under the pointer.
#[derive(Clone, Debug, PartialEq)]
pub struct HoveredMessage {
    pub pointer: Point,
    pub bounds: Rect,
    /// Its route, kind and time to arrival.
    pub text: String,
}

/// A press, which may mean a message or else the node or link below it.
#[derive(Clone, Copy)]
pub(crate) struct Aim {
    pub spot: Point,
    pub is_paused: bool,
    pub kind: PressKind,
}

impl Aim {
    /// Whether the press can pick a message at all. Traffic would otherwise take most clicks on a busy link.
    pub fn may_pick(self) -> bool {
        self.is_paused || self.kind != PressKind::Click
    }

    /// The message that the press means, among those that passed it during a span of simulated time.
    fn message<'a>(self, messages: &Messages<'a>, span_us: [f64; 2]) -> Option<MessageHit<'a>> {
        if !self.may_pick() {
            return None;
        }

        let (spot, stage, now_us) = (self.spot, messages.stage, span_us[1]);
        if let Some(node) = stage.nodes.iter().rfind(|node| hits(node, spot)) {
            return self.message_on_node(messages, Point::new(node.position.x.into(), node.position.y.into()), now_us);
        }
        match self.kind {
            // While the run is paused, a link keeps its midpoint.
            PressKind::Click if pointer::on_link_midpoint(stage, spot) && !messages.on_label(spot, now_us) => None,
            PressKind::Click | PressKind::LongClick => messages.passing(spot, span_us, REACH),
            PressKind::LongTouch => messages.passing(spot, span_us, LONG_TOUCH_REACH),
        }
    }

    /// A message that has just left overlaps its node. In a paused run it takes a press that is nearer to it than to the
    /// node's center, unless it is routine traffic.
    fn message_on_node<'a>(self, messages: &Messages<'a>, center: Point, now_us: f64) -> Option<MessageHit<'a>> {
        if !self.is_paused {
            return None;
        }
        let distance = |Point { x, y }: Point| (x - self.spot.x).hypot(y - self.spot.y);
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
    spot: Option<Point>,
    /// The real time at which a press came down at the spot, while it rests there.
    pressed_ms: Option<f64>,
    is_near_message: bool,
    /// How far playback is slowed, from 0 to 1.
    slowdown: f64,
    /// The frames that a press may be aimed at, oldest first.
    recent: Vec<ShownFrame>,
}

impl Pointer {
    pub const fn move_to(&mut self, spot: Option<Point>) {
        self.spot = spot;
        self.pressed_ms = None;
    }

    pub const fn press(&mut self, spot: Point, now_ms: f64) {
        self.spot = Some(spot);
        self.pressed_ms = Some(now_ms);
    }

    pub fn on_pause(&mut self) {
        (self.is_near_message, self.slowdown) = (false, 0.0);
        self.recent.clear();
    }

    /// Records a frame, and checks for a message that is near a resting press or will be before playback has slowed.
    pub fn on_frame(&mut self, messages: &Messages<'_>, shown_us: f64, speed: f64, now_ms: f64) {
        // A long press may mean any message that passed before playback began to slow for it.
        let is_resting = self.pressed_ms.is_some_and(|pressed_ms| now_ms - pressed_ms >= SLOWDOWN_DELAY_MS);
        if !is_resting {
            let aimed_ms = self.pressed_ms.unwrap_or(now_ms);
            self.recent.retain(|frame| aimed_ms - frame.at_ms <= REACTION_MS);
            self.recent.push(ShownFrame { at_ms: now_ms, time_us: shown_us });
        }

        let braking_us = pointer::EASE_MS / 3.0 * 1_000.0 * speed * (1.0 - self.slowdown);
        self.is_near_message = is_resting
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

    /// The simulated time that was on screen around the start of a press. There is none while the run is paused.
    pub fn aimed_span_us(&self) -> Option<[f64; 2]> {
        let from_us = self.recent.first()?.time_us;
        let until_us = self.recent.last()?.time_us;
        Some([if (0.0..BLUR_US).contains(&(until_us - from_us)) { from_us } else { until_us }, until_us])
    }

    /// The simulated time that was on screen when the press came down.
    pub fn pressed_us(&self) -> Option<f64> {
        let pressed_ms = self.pressed_ms?;
        self.recent.iter().rfind(|frame| frame.at_ms <= pressed_ms).or(self.recent.first()).map(|frame| frame.time_us)
    }

    pub fn hovered(&self, messages: &Messages<'_>, shown_us: f64, is_paused: bool) -> Option<HoveredMessage> {
        let pointer = self.spot?;
        let aim = Aim { spot: pointer, is_paused, kind: PressKind::Click };
        let message = aim.message(messages, [shown_us; 2])?.message;
        let bounds = messages.bounds(&message.id, shown_us)?;
        Some(HoveredMessage { pointer, bounds, text: pointer::tooltip(messages.stage, message, shown_us) })
    }
}
