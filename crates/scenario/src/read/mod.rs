//! Reads a text into a [`Story`].

pub mod diagnose;
mod doubts;
mod given;
mod interpret;
mod line;
mod mistakes;
pub mod places;
pub mod ring_positions;
pub mod set_up;
mod sites;

use lab::commands::MessageAct;
use session::catalog::Catalog;
use tours::TourError;

use crate::parse::lines::{Line, empty_error};
use crate::parse::read_lines;
use crate::print;
use crate::problem::Problem;
use crate::report::{Diagnostic, Severity};
use crate::resolve::settings::changed_settings;
use crate::resolve::{implied, stages};
use crate::story::action::{Action, Settings};
use crate::story::cast::Cast;
use crate::story::hand::Hand;
use crate::story::{Setup, Story, StoryLine};
use diagnose::{invalid, suspicious};
pub use doubts::names_as_comments;
pub use interpret::{settings_of, statement};
pub use line::scope_of;

/// The line that starts delivery by hand. A line such as `B receives m1` implies it.
pub const BY_HAND: &str = "by hand";

/// A story, and what reading it has found.
pub struct Reading {
    pub story: Story,
    pub diagnostics: Vec<Diagnostic>,
    /// The settings that the story has implied, such as `anti-entropy = off`.
    pub implied: Settings,
    /// Whether a line such as `B receives m1` has implied [`BY_HAND`].
    pub implies_by_hand: bool,
    /// The first line of the story that could not be read.
    pub first_unread: Option<u32>,
    /// The number and the canonical text of each line.
    canonical: Vec<(u32, String)>,
}

/// Reads a story. If not even its run can be set up, it returns the diagnostics so far.
pub fn story(catalog: &Catalog, lines: &[Line]) -> Result<Reading, Vec<Diagnostic>> {
    let mut diagnostics = Vec::new();
    match read(catalog, lines, &mut diagnostics) {
        Ok(reading) => Ok(Reading { diagnostics: [diagnostics, reading.diagnostics].concat(), ..reading }),
        Err(fatal) => Err([diagnostics, vec![fatal]].concat()),
    }
}

fn read(catalog: &Catalog, lines: &[Line], diagnostics: &mut Vec<Diagnostic>) -> Result<Reading, Diagnostic> {
    let (header, rest) = lines.split_first().ok_or_else(|| Diagnostic::of_error(&empty_error()))?;
    let in_header = |problem: Problem| invalid(header, problem);
    let (mut builder, mut sources) = set_up::read(catalog, header, rest, diagnostics)?;

    // The lines decide some settings, and those may change the nodes that the lines can name.
    let before = builder.setup.run.settings.clone();
    let mut body = read_body(&builder.setup, &sources).map_err(in_header)?;
    let implies_by_hand = needs_by_hand(&body.lines);
    if implies_by_hand {
        sources.insert(0, Line::generated(header.number, BY_HAND, String::new()));
        body = read_body(&builder.setup, &sources).map_err(in_header)?;
    }
    implied::apply(&mut builder, &body.lines).map_err(in_header)?;
    let run = &builder.setup.run;
    if run.settings != before {
        body = read_body(&builder.setup, &sources).map_err(in_header)?;
    }

    for (number, warning) in stages::merge(&mut body.lines) {
        let source = sources.iter().find(|source| source.number == number).unwrap_or(header);
        body.diagnostics.push(suspicious(source, warning));
    }
    let implied = [builder.implied.clone(), changed_settings(run, &before)].concat();
    let starts_cold = !run.settings.state.is_empty() || starts_cold(&body.lines);
    let mut story = Story { setup: builder.setup, lines: body.lines, starts_cold, places: Vec::new() };

    let place_lines: Vec<&Line> = rest.iter().filter(|line| places::is_line(builder.info, line)).collect();
    body.canonical.extend(places::read(&mut story, &place_lines, &body.cast, &mut body.diagnostics));
    body.canonical.sort_by_key(|(number, _)| *number);

    body.diagnostics.extend(doubts::unlisted_clients(&story, rest, &body.cast));
    body.diagnostics.extend(doubts::masked_variant(&story, &implied, header));
    body.diagnostics.extend(ring_positions::positions_in_names(&story, header));
    body.diagnostics.extend(ring_positions::check_story(&story, rest, diagnostics));
    for line in lines {
        let has_error = |it: &Diagnostic| it.line == line.number && it.severity == Severity::Error;
        if !body.diagnostics.iter().any(has_error) {
            body.diagnostics.extend(doubts::unclear_hash(line, line.number == header.number, &body.cast));
        }
    }
    Ok(Reading {
        story,
        diagnostics: body.diagnostics,
        implied,
        implies_by_hand,
        first_unread: body.first_unread,
        canonical: body.canonical,
    })
}

struct Body {
    /// The nodes, including those that the lines add.
    cast: Cast,
    lines: Vec<StoryLine>,
    diagnostics: Vec<Diagnostic>,
    first_unread: Option<u32>,
    canonical: Vec<(u32, String)>,
}

fn read_body(setup: &Setup, sources: &[Line]) -> Result<Body, Problem> {
    let mut scope = scope_of(&setup.run)?;
    scope.record_keys(&setup.keys);
    let mut body = Body {
        cast: scope.cast.clone(),
        lines: Vec::new(),
        diagnostics: Vec::new(),
        first_unread: None,
        canonical: Vec::new(),
    };
    for source in sources {
        match line::read(&scope, source, &mut body.lines) {
            Ok(line) => {
                body.canonical.push((line.number, print::statement(&line.statement, &scope.cast)));
                if let Some(action) = line.action() {
                    scope.record(action);
                }
                body.lines.push(line);
            }
            Err(problem) => {
                // After another error, it may be a mere consequence.
                if body.first_unread.is_none() || !problem.depends_on_run {
                    body.diagnostics.push(mistakes::error_of(&scope, source, &problem));
                }
                body.first_unread.get_or_insert(source.number);
            }
        }
    }
    Ok(Body { cast: scope.cast, ..body })
}

/// Whether a story has a line such as `B receives m1`, and nothing else that makes the message wait for it.
fn needs_by_hand(lines: &[StoryLine]) -> bool {
    let is_receipt = |line: &StoryLine| line.phrasing.is_receipt && matches!(line.action(), Some(Action::Hand(_)));
    let holds =
        |line: &StoryLine| matches!(line.action(), Some(Action::Hand(Hand::Start | Hand::Act(MessageAct::Hold, _))));
    lines.iter().any(is_receipt) && !lines.iter().any(holds)
}

fn starts_cold(lines: &[StoryLine]) -> bool {
    let first = lines.iter().find(|line| line.action().is_some_and(|action| !matches!(action, Action::Say)));
    first.is_none_or(|line| {
        line.phrasing.starts_cold
            || matches!(line.action(), Some(Action::Elect(_) | Action::Wait(_) | Action::WaitFor(_) | Action::Settle))
    })
}

/// The canonical statement of each line after the set-up, with its line number.
///
/// # Errors
///
/// Fails if the run cannot be set up. It leaves out the lines that cannot be read.
pub fn canonical_lines(catalog: &Catalog, text: &str) -> Result<Vec<(u32, String)>, TourError> {
    let reading = read(catalog, &read_lines(text)?, &mut Vec::new());
    reading.map(|it| it.canonical).map_err(|fatal| TourError::on_line(fatal.line, fatal.message))
}
