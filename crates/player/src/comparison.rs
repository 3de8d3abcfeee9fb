//! A second run beside the first: the same commands under another variant or other settings, or another branch.
//!
//! The second run takes no commands of its own. It is derived again whenever the first one changes.

use lab::InputError;
use lab::runtime::state::Figure;
use serde_json::Value;
use session::period::Readings;
use session::{Catalog, Contrast, Run, Session};

use crate::run_view::{RunView, open_session};

/// One of two runs side by side. A single run is the first.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Side {
    First,
    Second,
}

/// An open comparison.
pub struct Comparison {
    pub contrast: Contrast,
    /// The ids of the nodes whose state differs.
    pub differing: Vec<String>,
    /// The time at which the runs first diverge, once that is known.
    pub divergence_us: Option<u64>,
    pub(crate) second: RunView,
    /// The first run, as it was when the second was derived.
    source: Value,
    /// `None` if the runs are compared from time 0.
    period: Option<Period>,
}

/// The part of two runs that is compared, if the first run has changed a compared setting on its way.
struct Period {
    start_us: u64,
    /// The metrics at that time, for each [`Side`].
    readings: [Readings; 2],
}

impl Period {
    fn of(contrast: &Contrast, first: &Run, second: &mut Session) -> Result<Option<Self>, InputError> {
        let start_us = contrast.start_us(first);
        if start_us == 0 {
            return Ok(None);
        }
        let readings = [&mut first.open()?, second].map(|session| {
            session.seek(start_us);
            session.readings()
        });
        Ok(Some(Self { start_us, readings }))
    }
}

impl Comparison {
    pub(crate) fn open(catalog: &Catalog, contrast: Contrast, first: &Session) -> Result<Self, InputError> {
        let run = endless_run(first);
        let mut second = derive(catalog, &contrast, first)?;
        let period = Period::of(&contrast, &run, &mut second)?;
        let second = RunView::new(second);
        Ok(Self { contrast, differing: Vec::new(), divergence_us: None, second, source: run.to_json(), period })
    }

    /// The time from which the runs are compared, in µs.
    pub fn start_us(&self) -> u64 {
        self.period.as_ref().map_or(0, |period| period.start_us)
    }

    /// One side's metrics from [`Comparison::start_us`] on. Before that time there are none.
    pub(crate) fn figures(&self, side: Side, session: &Session) -> Vec<Figure> {
        match &self.period {
            None => session.figures(),
            Some(period) if session.time_us() < period.start_us => Vec::new(),
            Some(period) => session.figures_since(&period.readings[side as usize]),
        }
    }

    /// Brings the second run to the first one's commands and time.
    pub(crate) fn follow(&mut self, catalog: &Catalog, first: &Session) -> Result<(), InputError> {
        let run = endless_run(first);
        let source = run.to_json();
        if source != self.source {
            let mut second = derive(catalog, &self.contrast, first)?;
            self.period = Period::of(&self.contrast, &run, &mut second)?;
            self.second.replace_session(second);
            self.source = source;
        }
        self.second.session.seek(first.time_us());
        Ok(())
    }

    /// A short name for one side: its variant, its settings or `Branch b`.
    pub(crate) fn title(&self, side: Side, first: &Session) -> String {
        match (self.branch(side, first), side) {
            (Some(id), _) => format!("Branch {id}"),
            (None, Side::First) => self.contrast.label(first),
            (None, Side::Second) => self.contrast.label(&self.second.session),
        }
    }

    /// The title, and for a branch what was done in it.
    pub(crate) fn label(&self, side: Side, first: &Session) -> String {
        let title = self.title(side, first);
        let Some(id) = self.branch(side, first) else { return title };
        let name = first.strip().branches.into_iter().find(|branch| branch.id == id).map(|branch| branch.name);
        format!("{title}: {}", name.unwrap_or_default())
    }

    /// The branch that a side shows, if the two differ by branch.
    fn branch(&self, side: Side, first: &Session) -> Option<String> {
        let other = self.contrast.branch()?;
        Some(if side == Side::Second { other.to_owned() } else { first.branch() })
    }
}

/// A session's run without its end, which changes during playback.
pub(crate) fn endless_run(session: &Session) -> Run {
    Run { end: None, ..session.run() }
}

fn derive(catalog: &Catalog, contrast: &Contrast, first: &Session) -> Result<Session, InputError> {
    let run = match contrast.branch() {
        Some(id) => first.run_of_branch(id).ok_or_else(|| InputError::new("", format!("there is no branch \"{id}\""))),
        None => contrast.derive(catalog, &endless_run(first)),
    };
    run.and_then(|run| open_session(&run)).map_err(|error| error.within("compare"))
}
