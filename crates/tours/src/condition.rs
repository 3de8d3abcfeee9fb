//! Conditions on a run, used by waits, goals, assertions and the answers of a prediction.

use serde_json::Value;

use lab::state::NodeState;
use session::Session;

/// The maximum number of simulation steps that one poll scans. The rest wait for the next poll.
const POLL_STEPS_MAX: u64 = 5_000;

/// A predicate on a run at one moment.
#[derive(Clone, Debug, PartialEq)]
pub enum Condition {
    /// A node has emitted a note.
    Note {
        /// The note's id, such as `became-leader`.
        note: String,
        /// The node, or `None` for any node.
        node: Option<String>,
    },
    /// A property has a given status.
    Property {
        /// The property's id.
        property: String,
        /// The required status, such as `violated`.
        status: String,
        /// Whether to also match a safety property that failed where it is not guaranteed. Tours
        /// before format 3 wait for the anomalies of weak stores as `violated`.
        or_conceded: bool,
    },
    /// A metric has a given value.
    Metric {
        /// The metric's name.
        metric: String,
        /// The required value.
        constraint: Constraint,
    },
    /// A field of a node's state has a given value.
    Field {
        /// The node's name.
        node: String,
        /// `role`, `label`, `up`, or a path into the node's `detail`, such as `ring.keys`.
        field: String,
        /// The required value.
        constraint: Constraint,
    },
}

/// A constraint on a value.
#[derive(Clone, Debug, PartialEq)]
pub enum Constraint {
    /// The value equals this one.
    Is(Value),
    /// The value is an integer in this inclusive range. A missing or null value counts as 0.
    Within(i64, i64),
}

impl Constraint {
    fn matches(&self, value: Option<&Value>) -> bool {
        match self {
            Self::Is(constraint) => value == Some(constraint),
            Self::Within(least, most) => {
                let number = value.filter(|value| !value.is_null()).map_or(Some(0), Value::as_i64);
                number.is_some_and(|number| (*least..=*most).contains(&number))
            }
        }
    }

    fn describe(&self) -> String {
        match self {
            Self::Is(constraint) => format!("is {constraint}"),
            Self::Within(least, i64::MAX) => format!("is at least {least}"),
            Self::Within(i64::MIN, most) => format!("is at most {most}"),
            Self::Within(least, most) => format!("is from {least} to {most}"),
        }
    }
}

impl Condition {
    /// Describes the condition in English, for listings.
    #[must_use]
    pub fn describe(&self) -> String {
        match self {
            Self::Note { note, node } => format!("{} notes {note}", node.as_deref().unwrap_or("a node")),
            Self::Property { property, status, .. } => format!("{property} is {status}"),
            Self::Metric { metric, constraint } => format!("{metric} {}", constraint.describe()),
            Self::Field { node, field, constraint } => format!("{node}'s {field} {}", constraint.describe()),
        }
    }

    /// Whether a property, metric or field has the required value now.
    pub(crate) fn holds(&self, session: &Session) -> bool {
        self.since_us(session, 0).is_some()
    }

    /// Returns the time since which the condition has held, in µs. Always `None` for notes, which
    /// [`Watch`] tracks.
    fn since_us(&self, session: &Session, from_us: u64) -> Option<u64> {
        let now_us = session.time_us();
        match self {
            Self::Note { .. } => None,
            Self::Property { property, status, or_conceded } => {
                let verdicts = session.verdicts();
                let found = verdicts.iter().find(|verdict| {
                    let conceded = verdict.kind == "always" && verdict.suspended.is_some();
                    verdict.property == *property && (verdict.status == *status || *or_conceded && conceded)
                });
                // A verdict tied to a step became true at that step. For any other, use the current
                // time.
                found.map(|verdict| verdict.time_us.filter(|time_us| *time_us >= from_us).unwrap_or(now_us))
            }
            Self::Metric { constraint, .. } => constraint.matches(self.value(session).as_ref()).then_some(now_us),
            Self::Field { node, field, constraint } => {
                let node = session.state().nodes.into_iter().find(|found| found.id == *node)?;
                constraint.matches(field_of(node, field).as_ref()).then_some(now_us)
            }
        }
    }

    /// Returns the current value of the property, metric or field.
    fn value(&self, session: &Session) -> Option<Value> {
        match self {
            Self::Note { .. } => None,
            Self::Property { property, .. } => {
                session.verdicts().iter().find(|verdict| verdict.property == *property).map(|found| found.status.into())
            }
            Self::Metric { metric, .. } => session.metrics().get(metric).cloned(),
            Self::Field { node, field, .. } => {
                field_of(session.state().nodes.into_iter().find(|found| found.id == *node)?, field)
            }
        }
    }

    /// Checks the condition at the end of a tour step that began at `start`. A missing field fails,
    /// so that a misspelled one cannot pass as 0.
    pub(crate) fn assert(&self, session: &Session, start: (u64, u64)) -> Result<(), String> {
        let holds = Watch::all_hold(session, std::slice::from_ref(self), start);
        let found = match (self, self.value(session)) {
            (Self::Note { .. }, _) | (_, Some(_)) if holds => return Ok(()),
            (Self::Note { .. }, _) => "that does not happen in this step".to_owned(),
            (_, Some(value)) => format!("it is {value} when the step ends"),
            (_, None) => "it has no such field when the step ends".to_owned(),
        };
        Err(format!("expected that {}, but {found}", self.describe()))
    }
}

fn field_of(node: NodeState, field: &str) -> Option<Value> {
    match field {
        "role" => Some(node.role.into()),
        "label" => Some(node.label.into()),
        "up" => Some(node.up.into()),
        _ => node.detail.pointer(&format!("/{}", field.replace('.', "/"))).cloned(),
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
            self.scan_event(session.event(self.scanned).as_ref(), when, from_us);
        }
        let since =
            |(condition, noted): (&Condition, &Option<u64>)| noted.or_else(|| condition.since_us(session, from_us));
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
        when.iter().zip(&self.noted).any(|(one, noted)| matches!(one, Condition::Note { .. }) && noted.is_none())
    }

    fn scan_event(&mut self, event: Option<&Value>, when: &[Condition], from_us: u64) {
        let Some(event) = event else { return };
        let time_us = event["time_us"].as_u64().unwrap_or(0);
        for (condition, noted) in when.iter().zip(&mut self.noted) {
            if let Condition::Note { note, node } = condition
                && noted.is_none()
                && time_us >= from_us
                && has_note(event, note, node.as_deref())
            {
                *noted = Some(time_us);
            }
        }
    }
}

fn has_note(event: &Value, note: &str, node: Option<&str>) -> bool {
    let noted = |outcome: &Value| outcome["what"] == "noted" && outcome["note"] == note;
    node.is_none_or(|node| event["node"] == node)
        && event["outcomes"].as_array().is_some_and(|all| all.iter().any(noted))
}
