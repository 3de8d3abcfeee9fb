//! Collects the highlights and notes of each step.
//!
//! A line that draws belongs to the step above it. With a caption, it begins a step of its own.

use std::ops::Range;

use render::annotate::ANNOTATOR;
use render::layout::annotations::{Annotations, Note, Subject};
use tours::Tour;
use view::Picture;

use super::playhead::Playhead;
use super::subjects::{Found, Named, find, is_drawn, mark_used};
use crate::problem::Problem;
use crate::story::annotation::{Annotation, Target};
use crate::story::{Shown, Statement, StoryLine};
use crate::words::listed;

/// The most notes in one picture.
const NOTES_MAX: usize = 8;

#[derive(Default)]
pub struct AnnotationLog {
    highlights: Vec<Highlight>,
    notes: Vec<LastingNote>,
    /// The lines that show or hide the majority, in order.
    majority: Vec<MajorityLine>,
    /// The latest step that `still here` has marked.
    still_step: Option<usize>,
    /// The steps that consist of a `still here` with a caption.
    marking_steps: Vec<usize>,
    /// Whether any picture so far has had a quorum.
    has_quorum: bool,
}

struct Highlight {
    line: u32,
    step: usize,
    found: Named<Found>,
}

struct LastingNote {
    line: u32,
    /// The steps that show it. The end is `usize::MAX` until it is cleared or replaced.
    steps: Range<usize>,
    subject: Named<Subject>,
    text: String,
}

struct MajorityLine {
    line: u32,
    step: usize,
    is_shown: bool,
}

impl AnnotationLog {
    /// Follows a line, after `step_count` steps.
    pub fn follow(&mut self, line: &StoryLine, step_count: usize, playhead: &mut Playhead) -> Result<(), Problem> {
        let step = if line.caption.is_empty() { step_count.saturating_sub(1) } else { step_count };
        if let Statement::Annotate(Annotation::Highlight(targets) | Annotation::Note(targets, _)) = &line.statement {
            mark_used(targets, playhead);
        }
        match &line.statement {
            Statement::Annotate(Annotation::Highlight(targets)) => self.highlight(line.number, step, targets, playhead),
            Statement::Annotate(Annotation::Note(targets, text)) => {
                self.add_notes(line.number, step, targets, text, playhead)
            }
            Statement::Annotate(Annotation::Clear) => self.clear(step),
            Statement::Still => {
                self.still_step = Some(step);
                if step == step_count {
                    self.marking_steps.push(step);
                }
                Ok(())
            }
            Statement::Show(items) | Statement::Hide(items) if items.iter().any(|it| matches!(it, Shown::Majority)) => {
                self.set_majority(line.number, step, matches!(line.statement, Statement::Show(_)))
            }
            _ => Ok(()),
        }
    }

    /// Notes whether the picture has a quorum now.
    pub fn observe(&mut self, playhead: &Playhead) {
        if !self.has_quorum && !self.majority.is_empty() {
            self.has_quorum = playhead.session.stage().scene.is_some_and(|scene| scene.quorum.is_some());
        }
    }

    fn highlight(&mut self, line: u32, step: usize, targets: &[Target], playhead: &Playhead) -> Result<(), Problem> {
        let earlier = self.highlights.len();
        for found in find(targets, playhead)? {
            match self.highlights.iter().position(|it| it.step == step && it.found.value == found.value) {
                Some(index) if index < earlier => {
                    return Err(Problem::new(format!("this step already highlights {}", found.name)));
                }
                // A group may overlap another item of the same line.
                Some(_) => {}
                None => self.highlights.push(Highlight { line, step, found }),
            }
        }
        Ok(())
    }

    fn add_notes(
        &mut self,
        line: u32,
        step: usize,
        targets: &[Target],
        text: &str,
        playhead: &Playhead,
    ) -> Result<(), Problem> {
        for Named { name, value } in find(targets, playhead)? {
            let Found::Subject(subject) = value else { continue };
            // A key's holders may change while its note stays.
            let name = if let Subject::Key { name, .. } = &subject { format!("the key {name}") } else { name };
            let is_replaced = |note: &&mut LastingNote| note.steps.contains(&step) && note.subject.name == name;
            if let Some(old) = self.notes.iter_mut().find(is_replaced) {
                if old.steps.start == step {
                    return Err(Problem::new(format!(
                        "{name} already has a note in this step, from line {}",
                        old.line
                    )));
                }
                old.steps.end = step;
            }
            let subject = Named { name, value: subject };
            self.notes.push(LastingNote { line, steps: step..usize::MAX, subject, text: text.to_owned() });
        }

        if self.notes_of(step).count() > NOTES_MAX {
            return Err(Problem::new(format!("a picture has at most {NOTES_MAX} notes; `clear` removes earlier ones")));
        }
        Ok(())
    }

    /// A note that has been made in this very step still shows in it. So does any note that `still here` has found there.
    fn clear(&mut self, step: usize) -> Result<(), Problem> {
        let step = if self.still_step == Some(step) { step + 1 } else { step };
        let mut lasting = self.notes.iter_mut().filter(|note| note.steps.end == usize::MAX).peekable();
        if lasting.peek().is_none() {
            return Err(Problem::new("there is no note to clear"));
        }
        for note in lasting {
            note.steps.end = step.max(note.steps.start + 1);
        }
        Ok(())
    }

    fn set_majority(&mut self, line: u32, step: usize, is_shown: bool) -> Result<(), Problem> {
        if self.shows_majority(step) == is_shown {
            return Err(Problem::new(if is_shown {
                "the majority is already shown"
            } else {
                "the majority is not shown"
            }));
        }
        self.majority.push(MajorityLine { line, step, is_shown });
        Ok(())
    }

    fn shows_majority(&self, step: usize) -> bool {
        self.majority.iter().rfind(|it| it.step <= step).is_some_and(|it| it.is_shown)
    }

    fn notes_of(&self, step: usize) -> impl Iterator<Item = &LastingNote> {
        self.notes.iter().filter(move |note| note.steps.contains(&step))
    }

    /// Puts the annotations into a finished tour. It returns the lines that would draw nothing there.
    pub fn apply(&self, tour: &mut Tour) -> Vec<(u32, Problem)> {
        let mut problems = Vec::new();
        if let Some(first) = self.majority.first().filter(|_| !self.has_quorum) {
            let problem = "nothing is decided by a majority in this picture; `raft`, `paxos` and `cap` have one";
            problems.push((first.line, Problem::new(problem)));
        }

        let is_annotated = !self.highlights.is_empty() || !self.notes.is_empty();
        let is_diagram = tour.run().entry.info.opening.picture == Picture::SpaceTime;
        for (index, step) in tour.steps.iter_mut().enumerate() {
            step.reveal.shows_majority = self.shows_majority(index);
            step.reveal.annotations = self.of_step(index);
            // The diagram for long runs has no room for them.
            if is_diagram && is_annotated {
                step.reveal.keeps_full_diagram = false;
            }
        }

        let highlighted = self.highlights.iter().filter_map(|it| match &it.found.value {
            Found::Subject(subject) => Some((it.line, it.step, &it.found.name, subject)),
            Found::Cone(_) => None,
        });
        let noted = self.notes.iter().map(|it| (it.line, it.steps.start, &it.subject.name, &it.subject.value));
        for (line, step, name, subject) in highlighted.chain(noted) {
            if !is_drawn(subject, &tour.steps[step].reveal) {
                problems
                    .push((line, Problem::new(format!("{name} is hidden in this step, so the line draws nothing"))));
            }
        }
        problems
    }

    fn of_step(&self, step: usize) -> Annotations {
        let mut annotations = Annotations::NONE;
        let mut names = Vec::new();
        let mut sentences = Vec::new();
        // A mark with a caption shows the picture above it again.
        let repeats = self.marking_steps.contains(&step) && self.highlights.iter().all(|it| it.step != step);
        for Highlight { found, .. } in self.highlights.iter().filter(|it| it.step + usize::from(repeats) == step) {
            match &found.value {
                Found::Subject(subject) => {
                    annotations.highlights.push(subject.clone());
                    names.push(found.name.as_str());
                }
                Found::Cone(cone) => {
                    annotations.cones.push(cone.clone());
                    sentences.push(format!("Shaded: {}.", found.name));
                }
            }
        }
        if !names.is_empty() {
            sentences.insert(0, format!("Highlighted: {}.", listed(&names)));
        }

        for LastingNote { subject, text, .. } in self.notes_of(step) {
            annotations.notes.push(Note { subject: subject.value.clone(), text: text.clone() });
            sentences.push(format!("Note on {}: “{text}”.", subject.name));
        }
        annotations.annotator = Some(ANNOTATOR);
        Annotations { description: sentences.join(" "), ..annotations }
    }
}
