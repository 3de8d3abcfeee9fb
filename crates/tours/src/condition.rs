//! Evaluates a file's predicates on a session, for waits, goals, assertions and the answers of a prediction.

use lab::info::predicate::{FactSource, Predicate};
use lab::runtime::state::VerdictState;
use serde_json::Value;
use session::Session;

/// The maximum number of simulation steps that one poll scans. The rest wait for the next poll.
const POLL_STEPS_MAX: u64 = 5_000;

/// A predicate that was read from a file.
pub type Condition = Predicate<String>;

/// A constraint that was read from a file.
pub type Constraint = lab::info::predicate::Constraint<String>;

/// The present state of a session. Its notes are events, which a [`Watch`] looks for.
pub(crate) struct Present<'a>(pub &'a Session);

impl FactSource for Present<'_> {
    fn verdict(&self, property: &str) -> Option<VerdictState> {
        self.0.verdicts().into_iter().find(|verdict| verdict.property == property)
    }

    fn metric(&self, name: &str) -> Option<u64> {
        self.0.metrics().get(name)?.as_u64()
    }

    fn field(&self, node: &str, field: &str) -> Option<Option<Value>> {
        let node = self.0.state().nodes.into_iter().find(|found| found.id == node)?;
        Some(match field {
            "role" => Some(node.role.into()),
            "label" => Some(node.label.into()),
            "up" => Some(node.up.into()),
            _ => node.detail.pointer(&format!("/{}", field.replace('.', "/"))).cloned(),
        })
    }
}

impl Present<'_> {
    /// Returns the time since which a condition has held, in µs. A verdict that is tied to a step became true at that step,
    /// and anything else counts from now.
    fn since_us(&self, condition: &Condition, from_us: u64) -> Option<u64> {
        let verdict_us = || match condition {
            Predicate::Property { property, .. } => {
                self.verdict(property)?.time_us.filter(|time_us| *time_us >= from_us)
            }
            _ => None,
        };
        condition.holds(self).then(|| verdict_us().unwrap_or(self.0.time_us()))
    }

    /// Returns the current value of a condition's property, metric or field.
    fn value(&self, condition: &Condition) -> Option<Value> {
        match condition {
            Predicate::Property { property, .. } => Some(self.verdict(property)?.status.into()),
            Predicate::Metric { metric, .. } => self.metric(metric).map(Value::from),
            Predicate::Field { node, field, .. } => self.field(node, field)?,
            _ => None,
        }
    }
}

/// Checks a condition at the end of a tour step that began at `start`. A missing field fails, so that a misspelled one cannot
/// pass as 0.
pub(crate) fn assert(condition: &Condition, session: &Session, start: (u64, u64)) -> Result<(), String> {
    let holds = Watch::all_hold(session, std::slice::from_ref(condition), start);
    let found = match Present(session).value(condition) {
        Some(_) if holds => return Ok(()),
        None if holds && condition.is_note() => return Ok(()),
        None if condition.is_note() => "that does not happen in this step".to_owned(),
        Some(value) => format!("it is {value} when the step ends"),
        None => "it has no such field when the step ends".to_owned(),
    };
    Err(format!("expected that {}, but {found}", condition.describe()))
}

/// The notes of one step.
struct StepNotes(Vec<lab::runtime::state::NoteState>);

impl FactSource for StepNotes {
    fn has_note(&self, note: &str, node: Option<&str>) -> bool {
        self.0.iter().any(|it| it.note == note && node.is_none_or(|node| it.node == node))
    }
}

/// Watches a run for a conjunction of conditions. Notes may occur at any time after the start; all
/// other conditions must hold at the same moment.
#[derive(Clone, Debug)]
pub(crate) struct Watch {
    /// The last simulation step scanned.
    scanned: u64,
    /// The time at which each condition's note occurred, in µs.
    noted: Vec<Option<u64>>,
}

impl Watch {
    /// Starts watching after simulation step `base_step`.
    pub const fn new(base_step: u64) -> Self {
        Self { scanned: base_step, noted: Vec::new() }
    }

    /// Scans new steps. If all conditions hold, returns the time at which they became true, in µs
    /// and no earlier than `from_us`.
    pub fn poll(&mut self, session: &Session, when: &[Condition], from_us: u64) -> Option<u64> {
        self.noted.resize(when.len(), None);
        let last = session.step_count().min(self.scanned + POLL_STEPS_MAX);
        while self.scanned < last && self.has_pending_note(when) {
            self.scanned += 1;
            self.scan_notes(&StepNotes(session.notes(self.scanned)), when, from_us);
        }
        let since = |(condition, noted): (&Condition, &Option<u64>)| {
            noted.or_else(|| Present(session).since_us(condition, from_us))
        };
        when.iter().zip(&self.noted).map(since).try_fold(from_us, |latest, since| Some(latest.max(since?)))
    }

    /// Returns whether all conditions hold now, scanning the whole run since `base_step`.
    pub fn all_hold(session: &Session, when: &[Condition], (base_step, from_us): (u64, u64)) -> bool {
        let mut watch = Self::new(base_step);
        loop {
            let before = watch.scanned;
            let found = watch.poll(session, when, from_us).is_some();
            if found || watch.scanned == before {
                return found;
            }
        }
    }

    fn has_pending_note(&self, when: &[Condition]) -> bool {
        when.iter().zip(&self.noted).any(|(condition, noted)| condition.is_note() && noted.is_none())
    }

    fn scan_notes(&mut self, notes: &StepNotes, when: &[Condition], from_us: u64) {
        let Some(time_us) = notes.0.first().map(|note| note.time_us).filter(|&time_us| time_us >= from_us) else {
            return;
        };
        for (condition, noted) in when.iter().zip(&mut self.noted) {
            if noted.is_none() && condition.is_note() && condition.holds(notes) {
                *noted = Some(time_us);
            }
        }
    }
}
