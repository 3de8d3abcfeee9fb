//! The guide's step as the page shows it.

use lab::{Goal, VariantKind};
use session::Session;
use view::Stage;
use view::lens::ring::Ring;

/// The lab's prompt or hint, a variant's summary, or the state of free play.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct GuideStep {
    pub goal: Goal,
    pub is_free_play: bool,
    /// Whether it offers an action that the reader has yet to take.
    pub is_pending: bool,
}

impl GuideStep {
    /// An embed stays on the opening prompt, because its host tells the rest, unless it shows a recorded run.
    pub(super) fn of(session: &Session, stage: &Stage, ring: Option<&Ring>, is_embedded: bool) -> Self {
        let run = session.run_as_opened();
        let keeps_prompt = is_embedded && run.commands.is_empty();
        let is_free_play = session.is_free_play() && !keeps_prompt;
        let words = |(title, text): (&str, &str)| Self {
            goal: Goal { title: title.into(), text: text.into(), ..Goal::default() },
            is_free_play,
            is_pending: false,
        };
        if run.variant.kind != VariantKind::Correct {
            let title = lab::command_text::capital(run.variant.title);
            let is_pending = run.variant.kind == VariantKind::Bug && !session.can_undo();
            return Self { is_pending, ..words((&title, run.variant.summary)) };
        }
        if is_free_play {
            let Some(faults) = view::faults::describe(stage) else {
                return words(("Free play", &session.free_play_text(stage).unwrap_or_default()));
            };
            let (first, rest) = faults.split_at(faults.find(". ").map_or(faults.len(), |end| end + 1));
            return words((first, rest.trim_start()));
        }
        let goal = session.goal();
        if keeps_prompt && !goal.done.is_empty() {
            return words(run.entry.info.prompt);
        }
        if let Some(prompt) = ring.and_then(Ring::prompt)
            && goal.done.is_empty()
        {
            return words(prompt);
        }
        // The prompt's button may be waiting for a leader.
        let has_button =
            !goal.actions.is_empty() || goal.count > 0 && goal.done.is_empty() && !run.entry.info.actions.is_empty();
        let is_pending = has_button && goal.pressed.is_empty() && !session.is_free_play();
        Self { goal, is_free_play, is_pending }
    }

    /// Whether this is the opening question, which no callout may answer before the reader has tried it.
    pub(super) const fn is_open_question(&self) -> bool {
        self.is_pending && self.goal.done.is_empty()
    }

    pub(super) fn has_words_of(&self, other: &Self) -> bool {
        self.goal.title == other.goal.title && self.goal.text == other.goal.text
    }
}
