//! Decides which nodes and parts of the picture each step shows.

use render::layout::reveal::{Part, Reveal};

use super::playhead::Playhead;
use crate::problem::Problem;
use crate::story::action::Action;
use crate::story::annotation::Annotation;
use crate::story::cast::Cast;
use crate::story::{CLOCKS, Dialect, Shown, Statement, Story, StoryLine};

/// The parts that a scenario shows only when asked.
const OPTIONAL_PARTS: [Part; 8] = [
    Part::SurvivalTable,
    Part::Hash,
    Part::Lookup,
    Part::Order,
    Part::Comparison,
    Part::Skews,
    Part::HybridClocks,
    Part::WallClocks,
];

pub struct Picture {
    pub reveal: Reveal,
    /// The remark on a whole diagram.
    pub remark: String,
    /// Whether a line sets a wall clock.
    has_skew: bool,
    /// The picture from before the previous step, if that has looked up a key on a ring.
    before_lookup: Option<Reveal>,
    /// Whether a line has hidden the clients, so that a lookup does not bring them back.
    hides_clients: bool,
}

impl Picture {
    pub fn new(story: &Story, playhead: &Playhead) -> Result<Self, Problem> {
        let setup = &story.setup;
        let mut reveal = Reveal::nothing();
        reveal.keeps_full_diagram = true;
        reveal.places = story.places.iter().map(|it| (it.id.clone(), it.place)).collect();
        for &(_, part) in Part::ALL {
            reveal.set_part(part, !OPTIONAL_PARTS.contains(&part) && (part != Part::Figures || setup.has_traffic));
        }
        reveal.set_part(Part::Logs, uses_logs(story));
        reveal.message_kinds = message_kinds(story);
        let mut actions = story.lines.iter().filter_map(|line| line.action()).flat_map(Action::parts);
        let has_skew = actions.any(|action| matches!(action, Action::Clock(..) | Action::Drift(..)));
        reveal.set_part(Part::Skews, has_skew);

        let mut picture = Self { reveal, remark: String::new(), has_skew, before_lookup: None, hides_clients: false };
        match Dialect::of(playhead.info()) {
            Dialect::Plain => {}
            Dialect::Clocks => picture.show_clocks(&first_clocks(story)),
            Dialect::Ring => {
                // A ring's clients acknowledge each change, so they never count as idle.
                picture.reveal.set_part(Part::Clients, setup.has_clients || setup.has_traffic);
                picture.reveal.names_keys = true;
                super::ring_figure::choose(&mut picture.reveal, story, playhead)?;
                picture.reveal.set_node(&playhead.ring(None)?.admin, false);
            }
        }
        Ok(picture)
    }

    /// Restores the picture from before a lookup, unless the next statement is still about that.
    pub fn end_lookup(&mut self, line: &StoryLine, later: &[StoryLine]) {
        let is_step = |line: &StoryLine| line.action().is_some() || !line.caption.is_empty();
        let is_about_lookup = match &line.statement {
            // With a caption, a highlight is a step with a subject of its own.
            Statement::Annotate(Annotation::Highlight(_)) => line.caption.is_empty(),
            Statement::Expect(_) | Statement::Still | Statement::Annotate(_) | Statement::Act(Action::Say) => true,
            // Below the last step, they apply to that step.
            Statement::Show(_) | Statement::Hide(_) => !is_step(line) && !later.iter().any(is_step),
            _ => false,
        };
        if !is_about_lookup && let Some(before) = self.before_lookup.take() {
            self.reveal = before;
        }
    }

    /// Whether one of these lines would show a client for its lookup.
    pub fn will_show_client(&self, later: &[StoryLine]) -> bool {
        !self.hides_clients && later.iter().any(|line| is_lookup(&line.statement))
    }

    /// Changes the picture as a line asks.
    pub fn follow(&mut self, statement: &Statement, cast: &Cast) {
        match statement {
            Statement::Show(items) | Statement::Hide(items) => {
                let is_shown = matches!(statement, Statement::Show(_));
                for item in items {
                    match *item {
                        Shown::Node(node) => {
                            if let Some(member) = cast.members.get(node) {
                                self.reveal.set_node(&member.id, is_shown);
                            }
                        }
                        Shown::Part(part) => {
                            self.reveal.set_part(part, is_shown);
                            if part == Part::Clients {
                                self.hides_clients = !is_shown;
                            }
                        }
                        Shown::Majority | Shown::Kind(_) => {}
                    }
                }
            }
            Statement::ShowClocks(clocks) => self.show_clocks(clocks),
            Statement::Remark(text) => self.remark.clone_from(text),
            Statement::Act(_) if is_lookup(statement) => {
                self.before_lookup = Some(self.reveal.clone());
                self.reveal.set_part(Part::Moves, false);
                self.reveal.set_part(Part::Clients, !self.hides_clients);
                self.reveal.set_part(Part::Lookup, true);
            }
            Statement::Act(_)
            | Statement::Annotate(_)
            | Statement::Expect(_)
            | Statement::ShowVersions(_)
            | Statement::ShowSequence
            | Statement::Start
            | Statement::Still => {}
        }
    }

    fn show_clocks(&mut self, clocks: &[Part]) {
        for (_, part) in CLOCKS {
            let is_implied = part == Part::WallClocks && self.has_skew && !clocks.is_empty();
            self.reveal.set_part(part, clocks.contains(&part) || is_implied);
        }
    }
}

/// The kinds of message that the story shows or hides. Each choice holds for the whole story.
fn message_kinds(story: &Story) -> Vec<(String, bool)> {
    let mut kinds = Vec::new();
    for line in &story.lines {
        let (Statement::Show(items) | Statement::Hide(items)) = &line.statement else { continue };
        for item in items {
            if let Shown::Kind(kind) = item {
                kinds.push((kind.clone(), matches!(line.statement, Statement::Show(_))));
            }
        }
    }
    kinds
}

const fn is_lookup(statement: &Statement) -> bool {
    matches!(statement, Statement::Act(Action::Ring(action)) if action.key().is_some())
}

/// Whether a story may put something of its own into a log. Otherwise, the logs of a store show only its bookkeeping.
fn uses_logs(story: &Story) -> bool {
    let run = &story.setup.run;
    let uses = |line: &StoryLine| match &line.statement {
        Statement::Act(action) => action.parts().iter().any(|part| {
            matches!(
                part,
                Action::Request(_) | Action::Before(..) | Action::Add(..) | Action::Remove(_) | Action::Set(_)
            )
        }),
        // They are there until that line.
        Statement::Hide(items) => items.iter().any(|item| matches!(item, Shown::Part(Part::Logs))),
        _ => false,
    };
    run.entry.info.scenario.store.is_none()
        || story.setup.has_traffic
        || !run.settings.state.is_empty()
        || story.lines.iter().any(uses)
}

/// The clocks that an exercise begins with. The only `show`, below all events, is meant for the whole exercise.
fn first_clocks(story: &Story) -> Vec<Part> {
    for (index, line) in story.lines.iter().enumerate() {
        if let Statement::ShowClocks(clocks) = &line.statement {
            let has_later_event = story.lines[index..].iter().any(|it| it.action().is_some_and(Action::is_event));
            if !has_later_event && line.caption.is_empty() {
                return clocks.clone();
            }
            break;
        }
    }
    vec![story.setup.clock.unwrap_or(Part::VectorClocks)]
}
