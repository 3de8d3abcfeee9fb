//! The space-time diagram that a page shows: its source, which is the run, a preview or a log, and the data derived from that.

use render::diagrams::space_time::{Axis, TimeScale};
use session::Session;
use session::space_time::DiagramBuilder;
use view::lens::space_time::{DotId, Folded, Index, Relation, SpaceTime};

/// Routine events are folded where at least this many follow each other.
const FOLD_LEAST: usize = 3;

/// One execution of a log.
#[derive(Debug)]
pub struct Recorded {
    /// Its name in the log, or an empty string if there is only one.
    pub label: String,
    pub diagram: SpaceTime,
    /// The log's errors, each with its line.
    pub malformed: Vec<(u32, String)>,
}

/// The reader's choices that the derived data depends on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Options {
    /// Whether routine events are folded.
    pub fold: bool,
    pub axis: Axis,
}

/// The result of following a run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Followed {
    /// Whether the diagram has started over, because the run or its past is another one.
    pub is_new: bool,
    pub has_changed: bool,
}

/// After changing a source or `pause_us`, call [`Self::recompute`].
#[derive(Debug, Default)]
pub struct DiagramState {
    builder: DiagramBuilder,
    /// The story's version when the builder was started.
    story_version: Option<u32>,
    /// The executions of a log.
    pub recorded: Vec<Recorded>,
    /// The index of the execution that is shown in place of the run.
    pub shown: usize,
    /// The diagram that a dragged clock would lead to. It is shown until the drag ends.
    pub preview: Option<SpaceTime>,
    /// The longest pause that is drawn to scale, if the run is a conversation.
    pub pause_us: Option<u64>,

    pub index: Index,
    /// The logical step of each event, or nothing if the axis shows time.
    pub columns: Vec<u32>,
    pub folded: Option<Folded>,
    /// Whether there is anything to fold.
    pub has_routine: bool,
    pub scale: TimeScale,
}

impl DiagramState {
    #[must_use]
    pub fn diagram(&self) -> &SpaceTime {
        match self.recorded.get(self.shown) {
            Some(recorded) => &recorded.diagram,
            None => self.preview.as_ref().unwrap_or_else(|| self.builder.diagram()),
        }
    }

    /// Adds the run's new steps, up to the future step `ahead` if the branch has reached it.
    pub fn follow(&mut self, session: &Session, story_version: u32, ahead: u64, options: Options) -> Followed {
        let previous = self.story_version.replace(story_version);
        let is_new = previous.unwrap_or(0) != story_version;
        if is_new || previous.is_none() {
            self.builder = DiagramBuilder::for_display();
            self.preview = None;
        }

        let has_changed = self.builder.follow_to(session, ahead) || is_new;
        if has_changed {
            self.recompute(options);
        }
        Followed { is_new, has_changed }
    }

    pub fn recompute(&mut self, Options { fold, axis }: Options) {
        self.index = self.diagram().index();
        self.columns = if axis == Axis::Steps || !self.recorded.is_empty() { self.index.columns() } else { Vec::new() };

        let folded = self.diagram().folded(FOLD_LEAST);
        self.has_routine = folded.marks.len() < self.diagram().events.len();
        self.folded = (fold && self.has_routine).then_some(folded);
        self.scale = match self.pause_us {
            Some(pause_us) if self.columns.is_empty() => TimeScale::with_short_pauses(self.diagram(), pause_us),
            _ => TimeScale::default(),
        };
    }

    /// An event in words, with its causal relation to the first selected one.
    #[must_use]
    pub fn spoken(&self, dot: DotId, first: Option<DotId>) -> Option<String> {
        let diagram = self.diagram();
        let number = diagram.find(dot)?;
        let event = &diagram.events[number as usize];
        let folded = self.folded.as_ref().and_then(|folded| {
            let mark = &folded.marks[*folded.mark_of.get(number as usize)? as usize];
            (mark.events.len() > 1).then(|| diagram.label(mark))
        });

        let process = diagram.processes.get(event.process as usize).map_or("", String::as_str);
        let text = folded.unwrap_or_else(|| event.text.clone());
        let text = if text.starts_with(process) { text } else { format!("{process}: {text}") };
        let first = first.filter(|&first| first != dot).and_then(|first| diagram.find(first));
        let relation = first.map_or("", |first| match diagram.relation(number, first) {
            Relation::Before => " · happened before 1",
            Relation::After => " · 1 happened before it",
            Relation::Equal | Relation::Concurrent => " · concurrent with 1",
        });
        Some(text + relation)
    }
}
