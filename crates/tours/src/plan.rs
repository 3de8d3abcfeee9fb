//! Where each step of a tour begins and ends: found by playing the tour once, as a reader would who
//! does what he is asked.

use sim::Stamped;

use crate::condition::Watch;
use crate::{Condition, Planned, Step, Tour, TourError, Wait};
use serde_json::Value;
use session::Session;
use session::run::Run;

/// Most steps of the simulation that planning a tour takes.
const BUDGET_STEPS: u64 = 400_000;

/// A step's place in time.
#[derive(Clone, Debug)]
pub struct Stop {
    /// Where it begins, in µs.
    pub start_us: u64,
    /// Where it ends, in µs: right behind what it waits for.
    pub end_us: u64,
    /// The step of the simulation right before its beginning.
    pub base_step: u64,
    /// The run with what the step does.
    pub run: Run,
    /// The same with what the reader is asked to do.
    pub tried: Option<Run>,
}

impl Stop {
    /// The run of a reader who has done what he is asked.
    #[must_use]
    pub fn full(&self) -> &Run {
        self.tried.as_ref().unwrap_or(&self.run)
    }
}

/// All steps' places.
#[derive(Clone, Debug)]
pub struct Plan {
    /// One for each step.
    pub stops: Vec<Stop>,
}

impl Plan {
    /// Plays a tour once. It fails when a wait does not come true within its bound.
    pub fn of(tour: &Tour) -> Result<Self, TourError> {
        let mut stops: Vec<Stop> = Vec::with_capacity(tour.steps.len());
        let mut budget_steps = BUDGET_STEPS;
        for (index, step) in tour.steps.iter().enumerate() {
            let before = stops.last().filter(|_| !step.anew);
            let stop = place(tour, index, step, before, &mut budget_steps)?;
            stops.push(stop);
        }
        Ok(Self { stops })
    }
}

fn place(
    tour: &Tour,
    index: usize,
    step: &Step,
    before: Option<&Stop>,
    budget_steps: &mut u64,
) -> Result<Stop, TourError> {
    let wrong = |field: &str, problem: String| tour.problem(index, field, problem);
    let start_us = match (step.at_us, before) {
        (Some(at_us), _) => at_us,
        (None, Some(before)) => before.end_us,
        // Where nothing came before, the lab knows a good moment.
        (None, None) => {
            let session = step.base.open().map_err(|error| wrong("at", error.to_string()))?;
            session.opening_us()
        }
    };
    if let Some(before) = before
        && start_us < before.start_us
    {
        let problem = format!("is before the step above, which begins at {} ms", before.start_us as f64 / 1_000.0);
        return Err(wrong("at", problem));
    }
    let mut run = before.map_or_else(|| step.base.clone(), |before| before.full().clone());
    // A step that begins a run may also say what has happened up to there.
    let earliest_us = if before.is_some() { start_us } else { 0 };
    add(tour, index, "do", &step.commands, (start_us, earliest_us), &mut run)?;
    let tried = match &step.attempt {
        Some(attempt) => {
            let mut tried = run.clone();
            add(tour, index, "try.do", &attempt.commands, (start_us, start_us), &mut tried)?;
            Some(tried)
        }
        None => None,
    };
    let mut stop = Stop { start_us, end_us: start_us, base_step: 0, run, tried };
    let mut session = stop.full().open().map_err(|error| wrong("do", error.to_string()))?;
    let too_long = || wrong("at", "is beyond what a page can play at once; the tour is too long".into());
    if !session.advance(start_us.saturating_sub(1), u32::try_from(*budget_steps).unwrap_or(u32::MAX)) {
        return Err(too_long());
    }
    stop.base_step = session.step_count();
    let commands = || step.attempt.iter().flat_map(|attempt| &attempt.commands);
    stop.end_us = match &step.wait {
        Some(Wait::Time { time_us }) => Some(start_us + time_us),
        Some(Wait::Command { word }) => {
            let given = commands().filter(|planned| planned.word == *word);
            given.map(|planned| planned.at_us.unwrap_or(start_us)).min()
        }
        _ if step.waits() => {
            let goals = step.pursued();
            let end = play(&mut session, &goals, &stop, *budget_steps);
            Some(end.map_err(|missed| match missed {
                Missed::Never(place) => {
                    let field = if step.goals.is_empty() { "wait".to_owned() } else { format!("goal[{place}]") };
                    wrong(&field, format!("never comes true: {} was expected", expected(goals[place])))
                }
                Missed::Budget => too_long(),
            })?)
        }
        _ => commands().filter_map(|planned| planned.at_us).max(),
    }
    .unwrap_or(start_us)
    .max(start_us);
    if step.prediction.is_some() || !step.expected.is_empty() {
        if !session.advance(stop.end_us, u32::try_from(*budget_steps).unwrap_or(u32::MAX)) {
            return Err(too_long());
        }
        check_prediction(step, &session, &stop).map_err(|problem| wrong("predict.answers", problem))?;
        for condition in &step.expected {
            condition.assert(&session, (stop.base_step, start_us)).map_err(|problem| wrong("expect", problem))?;
        }
    }
    *budget_steps = budget_steps.saturating_sub(session.step_count());
    Ok(stop)
}

/// Holds the answer that is marked as right against the run, at the end of its step.
fn check_prediction(step: &Step, session: &Session, stop: &Stop) -> Result<(), String> {
    let Some(prediction) = &step.prediction else { return Ok(()) };
    let right = &prediction.answers[prediction.right].says;
    let true_ones: Vec<usize> = came_true(step, session, stop).collect();
    match true_ones.as_slice() {
        [only] if *only == prediction.right => Ok(()),
        [] => Err(format!("none comes true; \"{right}\" is marked as right")),
        [only] => Err(format!("\"{right}\" is marked as right, but \"{}\" comes true", prediction.answers[*only].says)),
        several => {
            let says = several.iter().map(|place| format!("\"{}\"", prediction.answers[*place].says));
            Err(format!("only one may come true, not {}", says.collect::<Vec<_>>().join(" and ")))
        }
    }
}

/// The answers of a step's prediction that have come true by now, from 0.
pub(crate) fn came_true(step: &Step, session: &Session, stop: &Stop) -> impl Iterator<Item = usize> {
    let answers = step.prediction.iter().flat_map(|prediction| &prediction.answers).enumerate();
    answers
        .filter(|(_, answer)| Watch::came_true(session, &answer.when, (stop.base_step, stop.start_us)))
        .map(|(place, _)| place)
}

fn expected((when, within_us): (&[Condition], u64)) -> String {
    let wanted: Vec<String> = when.iter().map(Condition::describe).collect();
    format!("that {} within {} ms", wanted.join(" and "), within_us as f64 / 1_000.0)
}

/// Adds commands to a run, in the order of their times.
fn add(
    tour: &Tour,
    index: usize,
    field: &str,
    commands: &[Planned],
    (start_us, earliest_us): (u64, u64),
    run: &mut Run,
) -> Result<(), TourError> {
    for (number, planned) in commands.iter().enumerate() {
        let at_us = planned.at_us.unwrap_or(start_us);
        if at_us < earliest_us {
            let problem = format!("is before the step begins, at {} ms", start_us as f64 / 1_000.0);
            return Err(tour.problem(index, &format!("{field}[{number}].at"), problem));
        }
        run.commands.push(Stamped::<Value>::at(at_us, planned.command.clone()));
    }
    // What was planned for the same time keeps its order.
    view::order::by_key(&mut run.commands, |stamped| stamped.at_us);
    Ok(())
}

enum Missed {
    /// One of what was waited for, by its place.
    Never(usize),
    Budget,
}

/// Plays until all has come true that a step waits for; answers with the moment right behind the last of it.
fn play(session: &mut Session, pursued: &[(&[Condition], u64)], stop: &Stop, budget_steps: u64) -> Result<u64, Missed> {
    let mut watches = vec![(Watch::new(stop.base_step), None); pursued.len()];
    let until_us = stop.start_us + pursued.iter().map(|(_, within_us)| *within_us).max().unwrap_or(0);
    loop {
        let arrived = session.advance(until_us, 1);
        let now_us = session.time_us();
        for (place, ((watch, found), (when, within_us))) in watches.iter_mut().zip(pursued).enumerate() {
            if found.is_none() && now_us >= stop.start_us {
                *found = watch.look(session, when, stop.start_us).filter(|at_us| *at_us <= stop.start_us + within_us);
            }
            if found.is_none() && (arrived || now_us > stop.start_us + within_us) {
                return Err(Missed::Never(place));
            }
        }
        if let Some(last_us) = watches.iter().try_fold(0, |last, (_, found)| Some(u64::max(last, (*found)?))) {
            // What happens at the same instant has happened as well, and what comes next comes later.
            return Ok(last_us + 1);
        }
        if session.step_count() >= budget_steps {
            return Err(Missed::Budget);
        }
    }
}
