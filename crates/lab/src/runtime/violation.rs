//! A violated property and its evidence.

use check::{Citations, Property};
use view::narration::{Sentence, SentenceKind, Statement, Weight};
use view::timeline::{Mark, MarkKind};

/// A violated property and its evidence.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    pub property: Property,
    /// Why, as a sentence. It is only displayed.
    pub reason: String,
    /// The nodes and steps behind it.
    pub citations: Citations,
    /// The step at which it showed.
    pub step: u64,
    pub time_us: u64,
}

impl Violation {
    /// The anomaly that a property such as "No Write Skew" forbids, as "Write skew".
    fn anomaly(&self) -> Option<String> {
        let (first, rest) = self.property.name.strip_prefix("No ")?.split_at_checked(1)?;
        Some(format!("{}{}", first.to_ascii_uppercase(), rest.to_ascii_lowercase()))
    }

    /// A short title: "Agreement is violated", or "Write skew".
    #[must_use]
    pub fn title(&self) -> String {
        self.anomaly().unwrap_or_else(|| format!("{} is violated", self.property.name))
    }

    /// Its line in the story.
    #[must_use]
    pub fn sentence(&self) -> Sentence {
        let headline = self.anomaly().unwrap_or_else(|| format!("{} violated", self.property.name));
        let statement = Statement::clause(headline, Some(self.reason.clone()));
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
            short: self.anomaly().unwrap_or_else(|| self.property.name.to_owned()),
            text: self.sentence().text,
            step: Some(self.step),
            at_us: self.time_us,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn violation(name: &'static str) -> Violation {
        let property = Property::always("id", name, "");
        Violation { property, reason: String::new(), citations: Citations::default(), step: 0, time_us: 0 }
    }

    #[test]
    fn a_title_has_no_double_negative() {
        let title = |name| violation(name).title();
        assert_eq!(violation("No overselling").mark().short, "Overselling");
        assert_eq!(title("No Write Skew"), "Write skew");
        assert_eq!(title("Agreement"), "Agreement is violated");
        assert_eq!(title("Non-Blocking"), "Non-Blocking is violated");
    }
}
