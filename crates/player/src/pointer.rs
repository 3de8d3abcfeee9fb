//! Helps the pointer catch a moving message: playback slows near one, and a click allows for reaction time.

use render::Rect;
use render::hit::Messages;
use view::geometry::Spot;
use view::hand;

/// The distance within which a pointer hits a message, in stage units.
pub(crate) const REACH: f64 = 16.0;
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

/// A message that a press was aimed at.
pub(crate) struct AimedMessage {
    pub id: String,
    /// The time at which it was under the pointer.
    pub at_us: u64,
}

impl AimedMessage {
    /// Finds the nearest message that passed a spot during a span of simulated time.
    pub fn find(messages: &Messages<'_>, spot: Spot, span_us: [f64; 2], reach: f64) -> Option<Self> {
        let found = messages.passing(spot, span_us, reach)?;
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
        let braking_us = hand::EASE_MS / 3.0 * 1_000.0 * speed * (1.0 - self.slowdown);
        self.is_near_message = now_ms - self.moved_ms < IDLE_MS
            && self.spot.is_some_and(|spot| {
                !hand::on_node(messages.stage, spot)
                    && messages.passing(spot, [shown_us, shown_us + braking_us], SLOWDOWN_REACH).is_some()
            });
    }

    /// Eases the slowdown in or out, and applies it to a speed. With reduced motion it changes at once.
    pub fn slow_down(&mut self, speed: f64, elapsed_ms: f64, is_motion_reduced: bool) -> f64 {
        let eased_ms = if is_motion_reduced { hand::EASE_MS } else { elapsed_ms };
        self.slowdown = hand::ease(self.slowdown, self.is_near_message, eased_ms);
        hand::pace(speed, self.slowdown)
    }

    pub fn is_slowing(&self, speed: f64) -> bool {
        self.is_near_message && speed > hand::SLOWEST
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
        if hand::on_node(messages.stage, pointer) || is_paused && is_link_midpoint(messages, pointer, shown_us) {
            return None;
        }
        let message = messages.passing(pointer, [shown_us; 2], REACH)?.message;
        let bounds = messages.bounds(&message.id, shown_us)?;
        Some(HoveredMessage { pointer, bounds, text: hand::words(messages.stage, message, shown_us) })
    }
}

/// Whether a spot belongs to a link although a message may be there. That applies only while the run is paused.
pub(crate) fn is_link_midpoint(messages: &Messages<'_>, spot: Spot, shown_us: f64) -> bool {
    hand::on_link_midpoint(messages.stage, spot) && !messages.on_label(spot, shown_us)
}
