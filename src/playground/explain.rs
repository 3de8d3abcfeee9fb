//! Explaining the run's first violation, and trying the run again without one of the messages that led to it.

use lab::InputError;
use leptos::prelude::untrack;
use serde_json::{Value, json};
use session::{Contrast, Session};
use view::Picture;

use super::Playground;

impl Playground {
    /// Pauses one step before the first violation and shows what led to it. Returns the same as data.
    pub fn explain(self) -> Result<Value, InputError> {
        let explanation =
            self.read(Session::explain).ok_or_else(|| InputError::new("", "this run has no violation so far"))?;
        let violation = &explanation.violation;
        let story = explanation.story.iter();
        let story = story.map(|told| json!({"step": told.step, "time_us": told.time_us, "text": told.text}));
        let mut data = json!({
            "name": violation.property.name,
            "reason": violation.reason,
            "step": violation.step,
            "time_us": violation.time_us,
        });
        data["story"] = Value::Array(story.collect());
        self.contrast.set(None);
        self.select(None);
        self.seek_step(violation.step.saturating_sub(1));
        // The cards of a user's nodes show what the story is about, and their diagram is too dense to follow.
        if !untrack(|| self.is_one_machine() || self.is_recording() || self.lab.get().takes_script()) {
            self.picture.set(Picture::SpaceTime);
        }
        self.explanation.set(Some(explanation));
        Ok(data)
    }

    /// Goes back to the lab's own picture.
    pub fn close_explanation(self) {
        self.explanation.set(None);
        self.picture.set(self.lab.get_untracked().picture);
    }

    /// Drops the message that a step received, in a new branch, and shows that beside this one at the time of the violation.
    pub fn compare_without(self, step: u64) {
        let (original, violation) = self.read(|session| (session.branch(), session.violation()));
        let Some(violation) = violation else { return };
        match self.stop_and(|session| session.drop_received(step).map(|()| session.seek(violation.time_us))) {
            Ok(()) => {
                self.close_explanation();
                self.contrast.set(Some(Contrast::of_branch(&original)));
                self.update_crash_link();
            }
            Err(error) => self.report(error.to_string()),
        }
    }
}
