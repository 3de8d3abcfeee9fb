//! How a lab describes a step.
//!
//! [`routine`], [`event`] and [`milestone`] take an action and make the acting node its subject:
//! `event(format!("votes for {candidate}")).because("its log is up to date")` reads
//! "n1 votes for n5: its log is up to date". The parts stay separate until the sentence is displayed.
//!
//! [`commands`] narrates the steps that are the same in every lab, and [`record`] holds a step with its narration.

pub mod commands;
mod format;
pub mod phrase;
pub mod record;
mod words;

use sim::{Protocol, Record};
use view::lens::annotation::Annotation;
use view::lens::space_time::Stamp;
use view::narration::{Statement, Weight};

use crate::input::names::Names;

/// A kind of routine event, in the singular and the plural.
pub type Topic = (&'static str, &'static str);

/// The topic of steps that have none of their own.
pub const OTHER: Topic = ("other step", "other steps");

/// The topic for a lab whose routine steps are mostly deliveries.
pub const MESSAGES: Topic = ("message", "messages");

/// A lab's description of a step in which its algorithm acted: a boot, a delivery, a timer or a request.
#[derive(Clone, Debug, PartialEq, Eq)]
#[must_use]
pub struct Narration {
    /// The subject, action and reason.
    pub statement: Statement,
    pub weight: Weight,
    /// A word or two beside the step's dot in the space-time diagram; by default the name of the message or timer.
    pub label: Option<String>,
    /// The step's category in a summary such as "9 heartbeats, 1 disk sync".
    pub topic: Topic,
    /// The algorithm's clocks at this step, if it keeps any.
    pub stamp: Option<Stamp>,
    /// The marks on the step's dot.
    pub annotation: Option<Box<Annotation>>,
    /// The step's events, if the page's diagram should draw several, such as a receipt and its answer.
    pub parts: Vec<Self>,
    /// Whether the subject is still to be filled in with the acting node.
    pub(crate) by_actor: bool,
}

/// A step that the story hides unless asked: a heartbeat, an acknowledgment.
pub fn routine(action: impl Into<String>) -> Narration {
    Narration::of(Weight::Routine, action)
}

/// A step that is part of the story. Nodes that do the same thing for the same reason share a line.
pub fn event(action: impl Into<String>) -> Narration {
    Narration::of(Weight::Event, action)
}

/// A turning point. It becomes the caption and is announced to screen readers.
pub fn milestone(action: impl Into<String>) -> Narration {
    Narration::of(Weight::Milestone, action)
}

impl Narration {
    /// An action of the acting node, with a computed weight.
    pub fn of(weight: Weight, action: impl Into<String>) -> Self {
        Self::of_action(weight, action.into())
    }

    /// Not generic, so that a lab's many sentences share this code.
    fn of_action(weight: Weight, action: String) -> Self {
        let statement = Statement::clause(action, None);
        Self {
            statement,
            weight,
            label: None,
            topic: OTHER,
            stamp: None,
            annotation: None,
            parts: Vec::new(),
            by_actor: true,
        }
    }

    /// Adds the reason or result, which follows a colon.
    pub fn because(mut self, reason: impl Into<String>) -> Self {
        self.statement.reason = Some(reason.into());
        self
    }

    /// Gives the action for several nodes, as in "n1 and n2 vote for n5". Without it the story says "Each of n1 and n2
    /// votes for n5".
    pub fn plural(mut self, action: impl Into<String>) -> Self {
        self.statement.plural = Some(action.into());
        self
    }

    /// Sets a subject other than the acting node.
    pub fn by(mut self, name: &str) -> Self {
        self.statement.subject = Some(name.to_owned());
        self.by_actor = false;
        self
    }

    /// Makes the action the whole clause: "The network splits".
    pub fn no_subject(mut self) -> Self {
        self.statement.subject = None;
        self.by_actor = false;
        self
    }

    /// Makes the subject possessive: `routine("timer runs out").possessive()` reads "n1's timer runs out".
    pub fn possessive(mut self) -> Self {
        self.statement.possessive = Some("'s");
        self
    }

    /// Like [`Narration::possessive`], with a typographic apostrophe: "n1’s timer runs out".
    pub fn possessive_curly(mut self) -> Self {
        self.statement.possessive = Some("’s");
        self
    }

    /// Sets the [topic](Narration::topic).
    pub fn counted(self, topic: Topic) -> Self {
        Self { topic, ..self }
    }

    /// Sets the [label](Narration::label).
    pub fn labelled(self, label: Option<String>) -> Self {
        Self { label, ..self }
    }

    /// Sets the [stamp](Narration::stamp).
    pub fn stamped(self, stamp: Option<Stamp>) -> Self {
        Self { stamp, ..self }
    }

    /// Sets the [label](Narration::label) and the [annotation](Narration::annotation).
    pub fn drawn(self, label: impl Into<String>, annotation: impl Into<Annotation>) -> Self {
        Self { label: Some(label.into()), annotation: Some(Box::new(annotation.into())), ..self }
    }

    /// Sets the [parts](Narration::parts).
    pub fn in_parts(self, parts: Vec<Self>) -> Self {
        Self { parts, ..self }
    }

    /// Fills in the acting node as the subject, unless the lab chose another subject or none.
    pub(crate) fn with_actor(mut self, name: &str) -> Self {
        self.parts = self.parts.into_iter().map(|part| part.with_actor(name)).collect();
        if self.by_actor { self.by(name) } else { self }
    }
}

/// The name of the node that acts in a step; empty for a command on the network.
#[must_use]
pub fn actor<'a, P: Protocol>(record: &Record<P>, names: &'a Names) -> &'a str {
    record.event.node().map_or("", |node| names.of(node))
}

/// Narrates a step by its weightiest note, the last one among equals. `narrate` returns a [`Narration`], or an `Option`
/// of one to skip some notes.
pub fn from_notes<P: Protocol, N: Into<Option<Narration>>>(
    record: &Record<P>,
    narrate: impl Fn(&P::Note) -> N,
) -> Option<Narration> {
    let mut weightiest = None;
    for note in record.notes() {
        keep_weightiest(&mut weightiest, narrate(note).into());
    }
    weightiest
}

fn keep_weightiest(weightiest: &mut Option<Narration>, next: Option<Narration>) {
    if let Some(next) = next
        && weightiest.as_ref().is_none_or(|earlier| next.weight >= earlier.weight)
    {
        *weightiest = Some(next);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_acting_node_is_the_default_subject() {
        let text = |narration: Narration| narration.with_actor("n1").statement.text();
        assert_eq!(text(event("votes for n5").because("its log is newer")), "n1 votes for n5: its log is newer");
        assert_eq!(text(event("asks n1").by("c2")), "c2 asks n1");
        assert_eq!(text(routine("timer runs out").possessive()), "n1's timer runs out");
        assert_eq!(text(routine("vote arrives").by("n2").possessive_curly()), "n2’s vote arrives");
        assert_eq!(text(milestone("The network splits").no_subject()), "The network splits");
    }
}
