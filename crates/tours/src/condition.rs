//! What can be so in a run: what a step waits for, what a goal asks for, and what says which answer of a prediction came
//! true.

use serde_json::Value;

use lab::state::NodeState;
use session::Session;

/// Most steps of the simulation that one look goes through; what is left waits for the next one.
const LOOK_STEPS: u64 = 5_000;

/// Something that is so at some moment of a run, or not.
#[derive(Clone, Debug, PartialEq)]
pub enum Condition {
    /// A node says something about itself.
    Note {
        /// What it says, such as `became-leader`.
        note: String,
        /// Which node; any, when it does not say.
        node: Option<String>,
    },
    /// A property stands in some way.
    Property {
        /// The property's identifier.
        property: String,
        /// How it has to stand, such as `violated`.
        status: String,
        /// Whether a safety property that broke where it is not promised counts too. Tours before format 3 wait for the anomalies
        /// of weak stores as `violated`.
        or_conceded: bool,
    },
    /// One of the lab's numbers.
    Metric {
        /// Its name.
        metric: String,
        /// What it has to be.
        wanted: Wanted,
    },
    /// What a node has, as its state says.
    Field {
        /// Which node.
        node: String,
        /// `role`, `label`, `up`, or a place in the node's `detail`, such as `ring.keys`.
        field: String,
        /// What it has to be.
        wanted: Wanted,
    },
}

/// What a value has to be.
#[derive(Clone, Debug, PartialEq)]
pub enum Wanted {
    /// This.
    Is(Value),
    /// A number from one to the other, both included. What is not there counts as 0.
    Within(i64, i64),
}

impl Wanted {
    fn fits(&self, value: Option<&Value>) -> bool {
        match self {
            Self::Is(wanted) => value == Some(wanted),
            Self::Within(least, most) => {
                let number = value.filter(|value| !value.is_null()).map_or(Some(0), Value::as_i64);
                number.is_some_and(|number| (*least..=*most).contains(&number))
            }
        }
    }

    fn describe(&self) -> String {
        match self {
            Self::Is(wanted) => format!("is {wanted}"),
            Self::Within(least, i64::MAX) => format!("is at least {least}"),
            Self::Within(i64::MIN, most) => format!("is at most {most}"),
            Self::Within(least, most) => format!("is from {least} to {most}"),
        }
    }
}

impl Condition {
    /// The condition in words, for lists.
    #[must_use]
    pub fn describe(&self) -> String {
        match self {
            Self::Note { note, node } => format!("{} notes {note}", node.as_deref().unwrap_or("a node")),
            Self::Property { property, status, .. } => format!("{property} is {status}"),
            Self::Metric { metric, wanted } => format!("{metric} {}", wanted.describe()),
            Self::Field { node, field, wanted } => format!("{node}'s {field} {}", wanted.describe()),
        }
    }

    /// Since when it is so, in µs; of a note only [`Watch`] knows.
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
                // A verdict that rests on a step came true there; another one at some time up to now.
                found.map(|verdict| verdict.time_us.filter(|time_us| *time_us >= from_us).unwrap_or(now_us))
            }
            Self::Metric { wanted, .. } => wanted.fits(self.value(session).as_ref()).then_some(now_us),
            Self::Field { node, field, wanted } => {
                let node = session.state().nodes.into_iter().find(|found| found.id == *node)?;
                wanted.fits(field_of(node, field).as_ref()).then_some(now_us)
            }
        }
    }

    /// The present value of the property, metric or field.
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

    /// Checks it at the end of a step that began at `start`. A missing field fails, so that a misspelled one cannot pass as 0.
    pub(crate) fn assert(&self, session: &Session, start: (u64, u64)) -> Result<(), String> {
        let holds = Watch::came_true(session, std::slice::from_ref(self), start);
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

/// Watches a run for conditions that all have to be so: notes since the beginning, everything else at the same moment.
#[derive(Clone, Debug)]
pub(crate) struct Watch {
    /// The last step of the simulation that was looked at.
    scanned: u64,
    /// When each note was made, in µs.
    noted: Vec<Option<u64>>,
}

impl Watch {
    /// Looks at what comes after a step of the simulation.
    pub const fn new(base_step: u64) -> Self {
        Self { scanned: base_step, noted: Vec::new() }
    }

    /// When all came true, in µs, if they have: at or after `from_us`.
    pub fn look(&mut self, session: &Session, when: &[Condition], from_us: u64) -> Option<u64> {
        self.noted.resize(when.len(), None);
        let last = session.step_count().min(self.scanned + LOOK_STEPS);
        while self.scanned < last && self.misses_a_note(when) {
            self.scanned += 1;
            self.read(session.event(self.scanned).as_ref(), when, from_us);
        }
        let since =
            |(condition, noted): (&Condition, &Option<u64>)| noted.or_else(|| condition.since_us(session, from_us));
        when.iter().zip(&self.noted).map(since).try_fold(from_us, |latest, since| Some(latest.max(since?)))
    }

    /// Whether all are so by now, however long ago it began.
    pub fn came_true(session: &Session, when: &[Condition], (base_step, from_us): (u64, u64)) -> bool {
        let mut watch = Self::new(base_step);
        loop {
            let before = watch.scanned;
            let found = watch.look(session, when, from_us).is_some();
            if found || watch.scanned == before {
                return found;
            }
        }
    }

    fn misses_a_note(&self, when: &[Condition]) -> bool {
        when.iter().zip(&self.noted).any(|(one, noted)| matches!(one, Condition::Note { .. }) && noted.is_none())
    }

    fn read(&mut self, event: Option<&Value>, when: &[Condition], from_us: u64) {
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
