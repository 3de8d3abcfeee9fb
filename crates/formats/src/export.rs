//! What is taken away from a run: a picture of a moment, or its steps as text. The page and the command line both come here, so
//! that they make the same files.

use view::{PaneInfo, Picture};

use crate::shiviz::{Export, Mermaid};
use lab::error::InputError;
use lab::info::LabInfo;
use session::run::Run;

/// Most frames of one clip.
pub const FRAMES_MAX: usize = 10_000;

/// What a picture shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Subject {
    /// One of the stages.
    Stage(Picture),
    /// One of the lab's panes.
    Pane(&'static PaneInfo),
}

impl Subject {
    /// All that can be drawn of a lab, by name. `stage` is the lab's own; the ring goes by that name only, since a pane is called `ring`.
    #[must_use]
    pub fn all(lab: &'static LabInfo) -> Vec<(&'static str, Self)> {
        let mut all = vec![("stage", Self::Stage(lab.picture))];
        all.extend([Picture::Network, Picture::SpaceTime].map(|picture| (picture.id(), Self::Stage(picture))));
        all.extend(lab.panes().map(|pane| (pane.id, Self::Pane(pane))));
        all
    }

    /// The one of this name; the error lists the others.
    pub fn find(lab: &'static LabInfo, id: &str) -> Result<Self, InputError> {
        let all = Self::all(lab);
        all.iter().find(|(known, _)| *known == id).map(|(_, subject)| *subject).ok_or_else(|| {
            let known: Vec<&str> = all.iter().map(|(known, _)| *known).collect();
            InputError::new("", format!("\"{id}\" cannot be drawn here; {} can", known.join(", ")))
        })
    }
}

/// What a trace is written as.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TraceFormat {
    /// A JSON object for each step.
    Jsonl,
    /// A ShiViz log.
    Shiviz,
    /// A sequence diagram for Mermaid.
    Mermaid,
}

impl TraceFormat {
    /// The one of this name.
    #[must_use]
    pub fn parse(name: &str) -> Option<Self> {
        Some(match name {
            "jsonl" => Self::Jsonl,
            "shiviz" => Self::Shiviz,
            "mermaid" => Self::Mermaid,
            _ => return None,
        })
    }
}

/// Writes a run up to `horizon_us`, piece by piece. Says how many messages and notes a diagram had no room for.
pub fn trace<E: From<InputError>>(
    run: &Run,
    horizon_us: u64,
    format: TraceFormat,
    mut write: impl FnMut(&str) -> Result<(), E>,
) -> Result<u64, E> {
    let mut session = run.open()?;
    let mut export = Export::new(session.processes());
    let mut diagram = Mermaid::new(session.processes());
    let mut told = 0;
    loop {
        let arrived = session.advance(horizon_us, 1);
        for step in told + 1..=session.step_count() {
            match format {
                TraceFormat::Jsonl => {
                    if let Some(event) = session.event(step) {
                        write(&format!("{event}\n"))?;
                    }
                }
                TraceFormat::Shiviz => {
                    if let Some(moment) = session.moment(step)
                        && let Some(lines) = export.lines(&moment)?
                    {
                        write(&lines)?;
                    }
                }
                TraceFormat::Mermaid => {
                    if let Some(moment) = session.moment(step) {
                        diagram.add(&moment);
                    }
                }
            }
        }
        told = session.step_count();
        if arrived {
            break;
        }
    }
    if format != TraceFormat::Mermaid {
        return Ok(0);
    }
    let (text, left_out) = diagram.finish();
    write(&text).map(|()| left_out)
}
