//! The state of a story at the end of each line, so that a message can say where something happened.

use std::ops::RangeInclusive;

use lab::info::scenario::States;
use view::narration::Weight;

use super::history::Note;
use super::playhead::Playhead;
use crate::story::cast::MemberId;
use crate::story::claim::Word;
use crate::words::is_listed;

/// The most sentences for one line, and the most steps that are read for them at each of its ends.
const SENTENCES_MAX: usize = 6;
const STEPS_READ_MAX: usize = 100;

#[derive(Clone, Debug)]
struct LineEnd {
    number: u32,
    /// The number of notes so far.
    notes: usize,
    /// The last simulation step.
    step: u64,
    /// By node.
    states: Vec<States>,
}

#[derive(Clone, Debug, Default)]
pub struct LineLog {
    /// The last simulation step before the first line.
    pub start_step: u64,
    ends: Vec<LineEnd>,
}

impl LineLog {
    /// The latest line at whose end a node was in a state.
    pub fn last_line_in(&self, state: Word, node: MemberId) -> Option<u32> {
        let has_state = |states: &States| states.iter().any(|tag| is_listed(state.meaning, tag));
        self.ends.iter().rfind(|end| end.states.get(node).is_some_and(has_state)).map(|end| end.number)
    }

    /// The line during which the note at `index` was emitted.
    pub fn line_of_note(&self, index: usize) -> Option<u32> {
        self.ends.iter().find(|end| index < end.notes).map(|end| end.number)
    }

    /// Each line's number, with the simulation steps that ran during it.
    pub fn steps_by_line(&self) -> impl Iterator<Item = (u32, RangeInclusive<u64>)> {
        let starts = std::iter::once(self.start_step).chain(self.ends.iter().map(|end| end.step));
        starts.zip(&self.ends).map(|(before, end)| (end.number, before + 1..=end.step))
    }

    /// The line during which a simulation step ran.
    pub fn line_of_step(&self, step: u64) -> Option<u32> {
        self.ends.iter().find(|end| step <= end.step).map(|end| end.number)
    }
}

impl Playhead {
    pub fn end_line(&mut self, number: u32) {
        let states_of = |node| self.present().facts(node).map(|facts| facts.states).unwrap_or_default();
        let has_states = !self.info().scenario.states.is_empty();
        let states = if has_states { (0..self.cast.members.len()).map(states_of).collect() } else { Vec::new() };
        self.lines.ends.push(LineEnd {
            number,
            notes: self.history.notes.len(),
            step: self.session.step_count(),
            states,
        });
    }

    /// The lab's narration from `note_index` on: its milestones, or its other events if there are none. A long one is
    /// shortened in the middle.
    pub fn narration_since(&self, note_index: usize) -> Vec<String> {
        let notes: &[Note] = self.history.notes.get(note_index..).unwrap_or_default();
        let mut steps: Vec<u64> = notes.iter().map(|note| note.step).collect();
        steps.dedup();
        let has_gap = keep_ends(&mut steps, STEPS_READ_MAX);

        let sentences: Vec<_> = steps.into_iter().filter_map(|step| self.session.sentence(step)).collect();
        let has = |weight: &Weight| sentences.iter().any(|it| it.weight == *weight);
        // A routine note on its own is the result of the line's request, such as the value that it has read.
        let fallback = if sentences.len() == 1 { Weight::Routine } else { Weight::Event };
        let wanted = [Weight::Milestone, Weight::Event].into_iter().find(has).unwrap_or(fallback);
        let mut texts: Vec<_> = sentences.into_iter().filter(|it| it.weight == wanted).map(|it| it.text).collect();
        texts.dedup();

        if keep_ends(&mut texts, SENTENCES_MAX / 2) {
            texts.insert(SENTENCES_MAX / 2, "…".to_owned());
        } else if has_gap && !texts.is_empty() {
            texts.push("…".to_owned());
        }
        texts
    }
}

/// Keeps `count` items at each end of a list, and returns whether it has dropped any.
fn keep_ends<T>(items: &mut Vec<T>, count: usize) -> bool {
    let is_long = items.len() > 2 * count;
    if is_long {
        items.drain(count..items.len() - count);
    }
    is_long
}
