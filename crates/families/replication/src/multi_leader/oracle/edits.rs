//! The specification of a merge, over the history of edits.
//!
//! A word belongs in a title if some edit added it and no edit that had seen that one left it out. Edits are found by
//! comparing the title that a server showed with the one it stored next. Notes and the protocol's word tags play no part.

use algorithms::bounded::LastN;
use algorithms::clocks::{Dot, VectorClock};
use check::At;
use sim::NodeId;

use super::super::versions::{Version, context};
use super::super::{Policy, State};
use super::KEPT;

/// One write, as its author experienced it.
#[derive(Clone, Debug)]
struct Edit {
    dot: Dot,
    step: u64,
    /// The writes that its author had seen.
    seen: VectorClock,
    /// The versions that it replaced.
    parents: Vec<Dot>,
    /// The title that it edited, with any siblings merged.
    before: String,
    after: String,
}

/// A word that a merge got wrong, and the edit that it ignored.
#[derive(Clone, Debug)]
pub(in super::super) struct MergeFault {
    pub word: String,
    /// True if the word came back after a deletion, false if it was added and is missing.
    pub was_deleted: bool,
    pub author: NodeId,
    pub step: u64,
}

/// The latest edits, oldest first.
#[derive(Clone, Debug, Default)]
pub(in super::super) struct EditLog {
    edits: LastN<Edit, KEPT>,
    /// The edits that no longer fit.
    forgotten: VectorClock,
}

fn has_word(title: &str, word: &str) -> bool {
    title.split_whitespace().any(|other| other == word)
}

impl Edit {
    fn fault(&self, word: &str, was_deleted: bool) -> MergeFault {
        MergeFault { word: word.to_owned(), was_deleted, author: self.dot.node, step: self.step }
    }
}

impl EditLog {
    /// Records the write, if any, that a server accepted between two of its states.
    pub fn observe(&mut self, at: At, node: NodeId, before: &State, after: &State) {
        let is_new = |dot: Dot| dot.node == node && !dot.is_in(&before.heard);
        let Some(version) = after.versions.iter().find(|version| is_new(version.clock.dot)) else { return };
        let edit = Edit {
            dot: version.clock.dot,
            step: at.step,
            seen: context(&before.versions),
            parents: before.versions.iter().map(|parent| parent.clock.dot).collect(),
            before: before.title(Policy::MergeWords),
            after: version.text.clone(),
        };
        if let Some(oldest) = self.edits.push(edit) {
            self.forgotten.raise(oldest.dot.node, oldest.dot.number);
        }
    }

    /// Drops the edits that a server lost in a crash.
    pub fn roll_back(&mut self, node: NodeId, recovered: &State) {
        self.edits.retain(|edit| edit.dot.node != node || edit.dot.is_in(&recovered.heard));
    }

    /// The edits that led to these siblings, newest first. A version vector also covers those that last write wins dropped.
    fn ancestors(&self, siblings: &[Version]) -> Vec<&Edit> {
        let mut wanted: Vec<Dot> = siblings.iter().map(|sibling| sibling.clock.dot).collect();
        let mut ancestors = Vec::new();
        for edit in self.edits.iter().rev() {
            if wanted.contains(&edit.dot) {
                wanted.retain(|&dot| dot != edit.dot);
                wanted.extend(&edit.parents);
                ancestors.push(edit);
            }
        }
        ancestors
    }

    /// Checks `title` as the merge of these siblings.
    pub fn fault(&self, siblings: &[Version], title: &str) -> Option<MergeFault> {
        if siblings.len() < 2 {
            return None;
        }
        let ancestors = self.ancestors(siblings);
        let history = || ancestors.iter().rev();
        let mut expected = Vec::new();
        for edit in history() {
            for word in edit.after.split_whitespace().filter(|word| !has_word(&edit.before, word)) {
                if history().any(|later| edit.dot.is_in(&later.seen) && !has_word(&later.after, word)) {
                    continue;
                }
                if !has_word(title, word) {
                    return Some(edit.fault(word, false));
                }
                expected.push(word);
            }
        }
        // A forgotten edit may have added the word, so a deletion counts only if it had seen all of those.
        title.split_whitespace().filter(|word| !expected.contains(word)).find_map(|word| {
            let without =
                || history().filter(|edit| !has_word(&edit.after, word) && self.forgotten.at_most(&edit.seen));
            let deletion = without().rfind(|edit| has_word(&edit.before, word)).or_else(|| without().next_back())?;
            Some(deletion.fault(word, true))
        })
    }
}
