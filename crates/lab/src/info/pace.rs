//! The times for which displays stay, derived from a lab's playback speed so that they last equally long on screen in every lab.

use crate::info::LabInfo;

/// Display times, in simulated µs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Pace {
    /// The time for which a callout outlasts its event: three seconds on screen.
    pub callout_us: u64,
    /// The time for which playback slows at a key moment: 0.3 seconds on screen, before slowing.
    pub key_moment_us: u64,
    /// The length of the [`Window`](crate::clients::recent::Window) that figures and the status cover: four seconds on screen.
    pub window_us: u64,
}

impl Pace {
    /// The pace of a lab at its default speed.
    #[must_use]
    pub const fn of(info: &LabInfo) -> Self {
        let second_us = (info.opening.speed * 1e6) as u64;
        Self { callout_us: 3 * second_us, key_moment_us: 3 * second_us / 10, window_us: 4 * second_us }
    }
}

/// The time of the latest event of some kind, for a callout or a key moment.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct LastSeen(Option<u64>);

impl LastSeen {
    /// Records the event.
    pub const fn mark(&mut self, time_us: u64) {
        self.0 = Some(time_us);
    }

    /// Whether the event happened less than `span_us` before `now_us`.
    #[must_use]
    pub fn is_within(self, span_us: u64, now_us: u64) -> bool {
        self.0.is_some_and(|at_us| now_us < at_us.saturating_add(span_us))
    }
}
