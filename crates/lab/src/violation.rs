//! A violated property and its evidence.

use check::{Citations, Property};
use view::narration::{Sentence, SentenceKind, Statement, Weight};
use view::timeline::{Mark, MarkKind};

/// A violated property and its evidence.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    /// The property.
    pub property: Property,
    /// Why, as a sentence. It is only displayed.
    pub reason: String,
    /// The nodes and steps behind it.
    pub citations: Citations,
    /// The step at which it showed.
    pub step: u64,
    /// When, in simulated µs.
    pub time_us: u64,
}

impl Violation {
    /// Its line in the story.
    #[must_use]
    pub fn sentence(&self) -> Sentence {
        let statement = Statement::clause(format!("{} violated", self.property.name), Some(self.reason.clone()));
        Sentence {
            kind: SentenceKind::Violation,
            ..Sentence::new(self.step, self.time_us, Weight::Milestone, statement)
        }
    }

    /// Its mark on the timeline.
    #[must_use]
    pub fn mark(&self) -> Mark {
        Mark {
            kind: MarkKind::Violation,
            short: self.property.name.to_owned(),
            text: self.sentence().text,
            step: Some(self.step),
            at_us: self.time_us,
        }
    }
}
