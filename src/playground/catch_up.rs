//! Simulates up to a distant time in slices, so that the page keeps responding.

use session::Session;

use super::Playground;
use crate::platform::timers;

/// The sizes of slices, in ordinary steps.
#[derive(Clone, Copy)]
struct Slices {
    first: u32,
    later: u32,
    /// The number of slices after which the replay waits for the user.
    count_max: u32,
}

/// A stranger's script can make every step slow. The first slice covers a typical shrunk run.
const OF_SCRIPT: Slices = Slices { first: 30_000, later: 8_000, count_max: 200 };
/// The first slice covers any step of a tour.
const OF_LAB: Slices = Slices { first: 400_000, later: 40_000, count_max: u32::MAX };

impl Playground {
    /// Like [`Playground::seek`], but the part that has not been simulated yet may finish later.
    pub fn seek_in_slices(self, time_us: u64) {
        let explored_us = self.read(Session::explored_us);
        self.seek(time_us.min(explored_us));
        if time_us > explored_us {
            self.catch_up(time_us, move || self.seek(time_us));
        }
    }

    /// Advances the open run to `until_us`, and then calls `then`. It stops if the user plays, seeks or opens another run.
    pub fn catch_up(self, until_us: u64, then: impl FnOnce() + 'static) {
        self.run_slice(until_us, 0, Box::new(then));
    }

    fn run_slice(self, until_us: u64, done: u32, then: Box<dyn FnOnce()>) {
        let slices = if self.lab.get_untracked().takes_script() { OF_SCRIPT } else { OF_LAB };
        let steps = if done == 0 { slices.first } else { slices.later };
        if self.with_session(|session| session.advance(until_us, steps)) {
            return then();
        }
        self.publish();
        if done == slices.count_max {
            let seconds = until_us.div_ceil(1_000_000);
            let notice =
                format!("This run is long, so it opens before its end at {seconds} s. Press Play to continue.");
            return self.notices.problem.set(Some(notice));
        }
        let position = move || self.read(|session| (session.step_count(), session.digest()));
        let reached = position();
        timers::after_ms(0.0, move || {
            if !self.playing.get_untracked() && position() == reached {
                self.run_slice(until_us, done + 1, then);
            }
        });
    }
}
