//! Thins routine traffic, which would otherwise make up most of a busy lab's file.
//!
//! A message with a label is never left out, and nor is one that is in flight at the end of a step.

use std::collections::BTreeMap;

use render::output::animation::FRAME_MS;
use view::Stage;

/// The routine messages that may start in each second of viewing time, and at once.
const MESSAGES_PER_SECOND: f64 = 16.0;
const BURST: f64 = 24.0;
/// A message that is seen in fewer frames would only flicker.
const FRAMES_MIN: u64 = 2;

/// A token bucket for routine messages.
pub struct Traffic {
    tokens: f64,
    /// Whether each message in flight is shown, by its id.
    verdicts: BTreeMap<String, bool>,
}

impl Default for Traffic {
    fn default() -> Self {
        Self { tokens: BURST, verdicts: BTreeMap::new() }
    }
}

impl Traffic {
    /// Removes messages from the stage of the next frame. `times_us` has that frame's time, and those of the rest of its step.
    pub fn thin(&mut self, stage: &mut Stage, times_us: &[u64]) {
        self.tokens = (self.tokens + MESSAGES_PER_SECOND * f64::from(FRAME_MS) / 1_000.0).min(BURST);

        let earlier = std::mem::take(&mut self.verdicts);
        for message in &stage.messages {
            let frames = times_us.partition_point(|&time_us| time_us < message.due_us);
            let is_kept = message.label.is_some() || message.held_at_ppm.is_some() || frames == times_us.len();
            let is_shown = match earlier.get(&message.id) {
                _ if is_kept => true,
                Some(&was_shown) => was_shown,
                None => frames as u64 >= FRAMES_MIN && self.take_token(),
            };
            self.verdicts.insert(message.id.clone(), is_shown);
        }
        stage.messages.retain(|message| self.verdicts[&message.id]);
    }

    fn take_token(&mut self) -> bool {
        let has_token = self.tokens >= 1.0;
        if has_token {
            self.tokens -= 1.0;
        }
        has_token
    }
}
