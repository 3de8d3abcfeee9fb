//! Makes a [`Sequence`] diagram of a run, from the data that its lab gives the stage and the client ledger.
//!
//! | Module | Job |
//! | --- | --- |
//! | `states` | Reads the roles, tokens, statuses and values on a stage |
//! | `trace` | Replays the run, and records every step, message, request and change of a state |
//! | `changes` | Tells the changes of a state from those of a counter |
//! | `select` | Leaves out the messages that are idle |
//! | `repeats` | Counts the messages that repeat |
//! | `events` | Lists what is drawn, in the order of time |
//! | `order` | Puts the two ends of an arrow into one row, wherever that keeps each lifeline's order |
//! | `live` | Follows a run that a reader plays |
//! | `step_arrows` | Sums up one step's arrows, for a still of the stage |
//! | `link_faults` | Lists the slow and lossy links, for that still |

mod changes;
mod events;
mod link_faults;
mod live;
mod order;
mod repeats;
mod select;
mod states;
mod step_arrows;
mod trace;

use lab::InputError;
use render::layout::annotations::{Annotations, StillMarks};
use render::layout::reveal::Reveal;
use sim::{Command, Set};
use view::Stage;
use view::lens::sequence::{ARROWS_MAX, LIFELINES_MAX, Sequence};

use crate::run::Run;
use crate::session::Session;
use changes::ChangeFilter;
use events::Event;
pub use live::LiveSequence;
use trace::{Trace, Tracer};

/// The most simulation steps that a story's diagram covers.
const STEPS_MAX: usize = 60_000;
/// The most kinds of message, and the most nodes, that an error offers to hide.
const KINDS_MAX: usize = 3;
const HIDDEN_NAMES_MAX: usize = 8;

/// A story to draw.
pub struct Story<'a> {
    pub run: &'a Run,
    /// The author's words, and the nodes, parts and kinds of message that are hidden.
    pub reveal: &'a Reveal,
    /// Never empty.
    pub steps: Vec<StoryStep>,
    /// The names in the order in which the author has listed them.
    pub listed_names: &'a [String],
}

#[derive(Clone, Debug, Default)]
pub struct StoryStep {
    /// The last simulation step before it.
    pub base_step: u64,
    pub end_us: u64,
    /// The author's caption, or nothing.
    pub heading: String,
    /// Its highlights, and the notes that begin in it.
    pub annotations: Annotations,
}

/// Plays a story, and makes its diagram.
///
/// # Errors
///
/// Fails if the lab has no network, or the diagram would be too large. The error names what to hide.
pub fn of_story(story: &Story<'_>) -> Result<Sequence, InputError> {
    let info = story.run.entry.info;
    if !info.has_network() {
        return Err(refusal(format!("{} runs on one machine, so it has no sequence diagram", info.id)));
    }

    let end_us = story.steps[story.steps.len() - 1].end_us;
    let mut tracer = Tracer::new(story.run, story.reveal, story.steps[0].base_step)?;
    for (step, next) in story.steps.iter().zip(story.steps.iter().skip(1).map(Some).chain([None])) {
        while next.is_none_or(|next| tracer.session.step_count() < next.base_step) && tracer.step_until(end_us) {
            if tracer.trace.steps.len() > STEPS_MAX {
                return Err(refusal(format!(
                    "a sequence diagram covers at most {STEPS_MAX} events; shorten the story, or begin later with `start here`"
                )));
            }
            // A large cluster is slow to trace, so this does not wait for the end.
            if tracer.trace.steps.len().is_power_of_two() && nodes_with_states(&tracer.trace) > 2 * LIFELINES_MAX {
                return Err(refusal(format!(
                    "this sequence diagram has over {LIFELINES_MAX} lifelines, which is the limit; use fewer nodes"
                )));
            }
        }
        tracer.wait_until(step.end_us.saturating_sub(1));
    }

    let (sequence, events) = list(&tracer, &story.steps, story.listed_names);
    if sequence.arrows.len() > ARROWS_MAX {
        let count = sequence.arrows.len();
        return Err(refusal(format!(
            "this sequence diagram has {count} arrows, and the limit is {ARROWS_MAX}; add `hide {}`, or begin later with `start here`",
            commonest_kinds(&sequence).join(", ")
        )));
    }
    if sequence.lifelines.len() > LIFELINES_MAX {
        let count = sequence.lifelines.len();
        let extra: Vec<&str> = sequence.lifelines[LIFELINES_MAX..].iter().map(|it| it.name.as_str()).collect();
        let advice = match extra.len() {
            ..=HIDDEN_NAMES_MAX => format!(", or add a line such as `hide {}`", extra.join(", ")),
            _ => String::new(),
        };
        return Err(refusal(format!(
            "this sequence diagram has {count} lifelines, and the limit is {LIFELINES_MAX}; use fewer nodes{advice}"
        )));
    }
    Ok(with_rows(sequence, events, &tracer))
}

fn refusal(problem: String) -> InputError {
    InputError::new("", problem)
}

/// The number of nodes that have had a change of state which would be drawn.
fn nodes_with_states(trace: &Trace) -> usize {
    let filter = ChangeFilter::new(trace, &vec![0; trace.steps.len()]);
    let changes = trace.steps[1..].iter().flat_map(|step| step.changes.iter().filter(|it| Some(it.node) == step.node));
    changes.filter(|change| filter.is_drawn(change)).map(|change| change.node).collect::<Set<_>>().len()
}

fn diagram(tracer: &Tracer, steps: &[StoryStep], listed_names: &[String]) -> Sequence {
    let (sequence, events) = list(tracer, steps, listed_names);
    with_rows(sequence, events, tracer)
}

/// The diagram without its rows, and the events that become its rows.
fn list(tracer: &Tracer, steps: &[StoryStep], listed_names: &[String]) -> (Sequence, Vec<Event>) {
    let selection = select::select(&tracer.trace, steps, tracer.session.reveal());
    events::list(tracer, &selection, steps, listed_names)
}

fn with_rows(sequence: Sequence, events: Vec<Event>, tracer: &Tracer) -> Sequence {
    let (_, usual_latency_us) = tracer.session.core().net().cluster().link.latency_us;
    Sequence { rows: order::rows(&sequence, events, usual_latency_us), ..sequence }
}

/// The types of message with the most arrows, until the rest would fit.
fn commonest_kinds(sequence: &Sequence) -> Vec<&'static str> {
    let mut arrows: Vec<&'static str> = sequence.arrows.iter().map(|arrow| arrow.kind).collect();
    let mut kinds = Vec::new();
    while arrows.len() > ARROWS_MAX && kinds.len() < KINDS_MAX {
        let count = |kind: &&&str| arrows.iter().filter(|other| other == kind).count();
        let Some(&kind) = arrows.iter().max_by_key(count) else { break };
        arrows.retain(|other| *other != kind);
        kinds.push(kind);
    }
    kinds
}

/// A step of a story, for its still.
#[derive(Clone, Debug)]
pub struct StillStep {
    /// The last simulation step before it.
    pub base_step: u64,
    pub start_us: u64,
    /// Whether to leave out the requests that the story does not tell.
    pub hides_traffic: bool,
    /// The ids of the senders and receivers whose next message it has ordered dropped.
    pub pending_drops: Vec<[String; 2]>,
}

/// The marks for a still of a step, at a session's present moment.
#[must_use]
pub fn still_marks(session: &Session, step: &StillStep) -> StillMarks {
    let stage = session.revealed_stage();
    let mut arrows = step_arrows::step_arrows(session, step);
    render::annotate::make_way_for_ties(&mut arrows, &stage);
    let mut repairs = repairs(session, step);
    // A node that sends is visibly back.
    repairs.retain(|(id, _)| arrows.iter().all(|arrow| arrow.from != *id));
    StillMarks {
        planned_arrows: arrows.clone(),
        arrows,
        repairs,
        blank_parts: render::annotate::blank_parts(&stage),
        blank_shelves: render::annotate::blank_shelves(&stage),
        ..fault_marks_on(&stage, session, step)
    }
}

/// The nodes that a step has restarted or resumed so far. They would look as if nothing had happened to them.
fn repairs(session: &Session, step: &StillStep) -> Vec<(String, String)> {
    let core = session.core();
    let (commands, _) = core.course(core.position().branch, session.names());
    let mut repairs = Vec::new();
    for stamped in commands.iter().take(session.applied()).filter(|it| it.at_us >= step.start_us) {
        let (node, word) = match stamped.command {
            Command::Restart(node) => (node, "Restarted"),
            Command::Resume(node) => (node, "Resumed"),
            _ => continue,
        };
        repairs.push((session.names().of(node).to_owned(), session.renames().reword(word)));
    }
    repairs
}

/// Only the marks of slow, lossy and cut links.
#[must_use]
pub fn fault_marks(session: &Session, step: &StillStep) -> StillMarks {
    fault_marks_on(&session.revealed_stage(), session, step)
}

fn fault_marks_on(stage: &Stage, session: &Session, step: &StillStep) -> StillMarks {
    StillMarks {
        link_faults: link_faults::link_faults(session, stage, &step.pending_drops),
        general_loss: link_faults::general_loss(session),
        ..StillMarks::default()
    }
}
