//! Stacks a process's simultaneous events across its line, so that each has its own dot on a linear time axis.

use super::{Plot, Viewport};

/// The distance between stacked dots, in pixels.
const PITCH: f64 = 13.0;
/// The share of the gap between two lines that a stack may take.
const GAP_SHARE: f64 = 0.6;

/// An event's place in its stack, in pixels from the line.
#[derive(Clone, Copy, Default)]
pub(super) struct Stacked {
    pub offset: f64,
    /// The offset of the outermost dot.
    pub reach: f64,
}

impl Plot<'_> {
    pub(super) fn stacked(&self, viewport: &Viewport, event: u32) -> Stacked {
        if self.is_conversation || !self.has_time_axis() || self.folded_mark(event).is_some() {
            return Stacked::default();
        }
        let moment = self.moment(event);
        let instant = self.events_within(self.event(event).process as usize, moment, moment);
        if instant.len() < 2 {
            return Stacked::default();
        }
        let gaps = (instant.len() - 1) as f64;
        let pitch = PITCH.min(self.gap(viewport) * GAP_SHARE / gaps);
        let reach = pitch * gaps / 2.0;
        Stacked { offset: pitch * instant.partition_point(|&other| other < event) as f64 - reach, reach }
    }

    /// An event's position across the axis.
    pub(super) fn across(&self, viewport: &Viewport, event: u32) -> f64 {
        self.lane(self.event(event).process) + self.stacked(viewport, event).offset
    }
}
