//! Edits of the open run's system.

use lab::InputError;
use session::{Contrast, Run};

use super::Playground;

/// An edit of a run with more steps than this starts it over, because replaying it would keep the user waiting.
const REPLAYED_STEPS_MAX: u64 = 400_000;

impl Playground {
    /// Replaces the system, and replays the user's faults up to the present.
    pub fn set_system(self, text: &str) -> Result<(), InputError> {
        let (run, time_us, steps) = self.read(|session| (session.run(), session.time_us(), session.step_count()));
        let (run, was_playing) = (run.with_system(text)?, self.is_playing_freely());
        self.notices.clear();
        self.replace(&run, None);
        self.catch_up(if steps <= REPLAYED_STEPS_MAX { time_us } else { 0 }, move || {
            self.seek(self.read(session::Session::time_us));
            if was_playing {
                self.play();
            }
        });
        Ok(())
    }

    /// Plays the run from its start, beside the same run under an earlier system.
    pub fn compare_system(self, before: &str) -> Result<(), InputError> {
        let run = Run { end: None, ..self.read(|session| session.run()) };
        let contrast = Contrast::of_system(&run.with_system(before)?);
        self.replace(&run, Some(0));
        self.contrast.set(Some(contrast));
        self.play();
        Ok(())
    }
}
