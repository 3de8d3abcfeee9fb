//! The caption: the one place on screen that describes the run in words.
//!
//! It shows the first of these: a violation since the reader's latest move, nothing during a tour or a challenge, the state of a
//! selected node or message, the answer to the latest move, and the guide's step. A step replaces the answer when the guide
//! concludes from that move. Only the caption is announced to screen readers.
//!
//! - The scene's callouts describe a run that has neither a move to answer nor hints: a figure, or the demonstration of a bug.
//! - A move that gives no command gets a [`remark`], which comes before all but a violation until it has been read. In free
//!   play, that of an undo stays until the next move.
//! - An edit of a system is the latest move, although it replays older ones. Once its answer is read, callouts follow it up.
//! - A stroke that cuts nothing and a setting that restarts the run have no twin, so the caption only reports them.
//! - A reader who does only part of what a guide's button does gets the answer to that move, and not the guide's conclusion.
//! - An answer stays until the next move. If it stops being true, it leaves or turns into the past tense.
//! - A violation that the reader's move has caused is explained by that move. *Causes* has the check's own reason.
//! - While a button is pending, pacing is at most twice the lab's speed, so that an idle run does not race ahead.
//! - A caption stays until it can have been read, at three words a second. A command, a seek or a violation replaces it at once,
//!   and so does the end of the predicate that makes it true.
//! - At Auto speed, playback hurries to the main result of the reader's move, which replaces any earlier one at once.
//! - It then slows so that an answer stays true until it has been read. It stands still while a step waits for its
//!   turn, and for 1.2 s at a step, a violation and a key moment, so that the picture and the caption show one instant.

mod answers;
mod hurry;
pub(crate) mod remark;
mod selection;
mod selector;
mod step;
mod system_edit;

use std::ops::Range;

use lab::info::predicate::Predicate;
use session::answer::{Answer, Evidence, NextStep};
use view::Stage;
use view::scene::Target;

pub(crate) use answers::Answers;
pub(crate) use selector::{CaptionSelector, Moment};
pub use step::GuideStep;
pub(crate) use system_edit::SystemEdit;

/// The sources that a caption may use, after a violation.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum CaptionMode {
    /// The answers to moves and selections, and the guide's steps.
    #[default]
    Guide,
    /// The same, but of the guide only the opening prompt.
    Embed,
    /// The callouts, or else the faults: for a figure without a guide, and for each side of a comparison.
    Callouts,
    /// None, because a tour or a challenge supplies the words.
    Lesson,
}

impl CaptionMode {
    pub(crate) const fn has_guide(self) -> bool {
        matches!(self, Self::Guide | Self::Embed)
    }
}

/// The origin of a caption's words.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum CaptionSource {
    #[default]
    Guide,
    Callout,
    /// The answer to the latest move.
    Answer,
    /// The state of the selected node or message.
    Selection,
    Violation,
    /// A violation that the reader has rewound from.
    ViolationAhead,
}

/// A sentence, an optional smaller line, and the part of the picture that they are about.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Caption {
    pub source: CaptionSource,
    pub title: String,
    pub text: String,
    pub subject: Option<Target>,
    /// The button that [`Event::TakeNextStep`](crate::Event::TakeNextStep) presses.
    pub next_step: Option<NextStep>,
    /// The predicate that makes the sentence true. The caption changes when it ends.
    pub basis: Option<Predicate>,
    /// For an answer, the step of its move.
    pub move_step: Option<u64>,
    /// For the result of a move, the reason to attribute it to that move.
    pub evidence: Option<Evidence>,
}

impl Caption {
    /// A caption about the first node that its title names, if it names one.
    fn of_guide(title: &str, text: &str, stage: &Stage) -> Self {
        let mentions = (0..stage.nodes.len()).filter_map(|index| Some((index, find_name(title, stage.name(index))?)));
        let first = mentions.min_by_key(|(_, range)| (range.start, std::cmp::Reverse(range.end)));
        let subject = first.map(|(index, _)| Target::Node(index));
        Self { source: CaptionSource::Guide, title: title.into(), text: text.into(), subject, ..Self::default() }
    }

    fn of_answer(answer: &Answer, source: CaptionSource) -> Self {
        let Answer { title, text, subject, next_step, basis, move_step, evidence, .. } = answer.clone();
        Self { source, title, text, subject, next_step, basis, move_step, evidence }
    }

    /// The title and the smaller line as one text.
    pub fn sentences(&self) -> String {
        let Self { title, text, .. } = self;
        let stop = if title.is_empty() || title.ends_with(['.', '!', '?']) { "" } else { "." };
        format!("{title}{stop} {text}").trim().to_owned()
    }

    /// The index of the node that it is about.
    pub const fn node(&self) -> Option<usize> {
        match self.subject {
            Some(Target::Node(node) | Target::Shelf(node)) => Some(node),
            _ => None,
        }
    }

    /// The bytes of the title that are its subject's name.
    pub fn name_range(&self, stage: &Stage) -> Option<Range<usize>> {
        find_name(&self.title, stage.name(self.node().filter(|&node| node < stage.nodes.len())?))
    }
}

/// Finds a node's name as whole words. "The cache" names the node Cache, but "a" does not name the node A.
fn find_name(text: &str, name: &str) -> Option<Range<usize>> {
    text.char_indices().map(|(start, _)| start..start + name.len()).find(|range| {
        let Some(found) = text.get(range.clone()) else { return false };
        let (before, after) = (&text[..range.start], &text[range.end..]);
        let has_article = before.ends_with("the ") || before.ends_with("The ");
        (found == name || has_article && found.eq_ignore_ascii_case(name))
            && !before.ends_with(char::is_alphanumeric)
            && !after.starts_with(char::is_alphanumeric)
    })
}

#[cfg(test)]
mod tests {
    use view::Node;
    use view::scene::Identity;

    use super::*;

    #[test]
    fn a_step_is_about_the_first_node_that_it_names_unambiguously() {
        let node = |name: &str| Node {
            id: "n9".into(),
            identity: Identity { name: name.into(), ..Identity::default() },
            ..Node::default()
        };
        let names = ["Cache", "Bob", "Bob’s bank", "Worker", "Worker", "n1", "A", "東京"];
        let stage = Stage { nodes: names.map(node).into(), ..Stage::default() };
        for (title, name) in [
            ("What if the cache goes down?", Some("cache")),
            ("Bob’s bank pays Bob.", Some("Bob’s bank")),
            ("Worker asks 東京.", Some("東京")),
            ("n12 and Bobby cache a value.", None),
        ] {
            assert_eq!(Caption::of_guide(title, "", &stage).name_range(&stage).map(|range| &title[range]), name);
        }
    }
}
