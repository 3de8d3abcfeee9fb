//! Replays a script's run to its starting point in slices, because a stranger's script can make every step slow.

use super::Playground;
use crate::platform::timers;

/// The work of the first slice, in ordinary steps. It covers a typical shrunk run.
const FIRST_SLICE_STEPS: u32 = 30_000;
const SLICE_STEPS: u32 = 8_000;
/// The number of slices after which the replay waits for the user.
const SLICES_MAX: u32 = 200;

impl Playground {
    /// Advances the open run to `until_us`, and then calls `then`. It stops if the user plays, seeks or opens another run.
    pub(super) fn catch_up(self, until_us: u64, then: impl FnOnce() + 'static) {
        self.run_slice(until_us, 0, Box::new(then));
    }

    fn run_slice(self, until_us: u64, done: u32, then: Box<dyn FnOnce()>) {
        let steps = if done == 0 { FIRST_SLICE_STEPS } else { SLICE_STEPS };
        if self.with_session(|session| session.advance(until_us, steps)) {
            return then();
        }
        self.publish();
        if done == SLICES_MAX {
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
