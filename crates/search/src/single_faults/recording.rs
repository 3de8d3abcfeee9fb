//! Plays a system's run, and keeps its figures for each second. All times in this search are whole seconds.

use lab::InputError;
use session::{Run, Session};
use view::lens::system::{self, Objective, System};

pub(super) const SECOND_US: u64 = 1_000_000;

/// Rounds a time up to seconds.
pub(super) const fn seconds(time_us: u64) -> usize {
    time_us.div_ceil(SECOND_US) as usize
}

/// The totals of a component, and its queue.
#[derive(Clone, Copy)]
pub(super) struct Load {
    pub received: u64,
    pub processed: u64,
    /// For a queue, these are its deliveries.
    pub succeeded: u64,
    pub queued: u64,
}

impl Load {
    /// Whether more work has arrived than was processed, by three standard deviations of a Poisson process.
    pub const fn falls_behind(&self, earlier: &Self) -> bool {
        let (received, processed) =
            (self.received - earlier.received, self.processed.saturating_sub(earlier.processed));
        received > processed + 3 * received.isqrt()
    }

    /// Whether work has waited all the time, and none was processed.
    pub const fn is_stalled(&self, earlier: &Self) -> bool {
        earlier.queued > 0 && self.processed <= earlier.processed
    }
}

pub(super) struct Reading {
    pub loads: Vec<Load>,
    pub objectives: Vec<Objective>,
}

impl Reading {
    fn of(system: &System) -> Self {
        let load = |it: &system::Component| Load {
            received: it.figures.received,
            processed: it.processed,
            succeeded: if it.kind == "queue" { it.processed } else { it.figures.succeeded },
            queued: it.queued,
        };
        Self { loads: system.components.iter().map(load).collect(), objectives: system.objectives.clone() }
    }
}

pub(super) struct Recording {
    pub session: Session,
    /// The latest state.
    pub system: System,
    /// By second.
    pub readings: Vec<Reading>,
}

impl Recording {
    pub fn open(run: &Run) -> Result<Self, InputError> {
        let session = run.open()?;
        let no_system = || InputError::new("", format!("{} has no system; own-system does", run.entry.info.id));
        let system = session.ask(&system::Query).ok_or_else(no_system)?;
        Ok(Self { session, readings: vec![Reading::of(&system)], system })
    }

    pub const fn now_s(&self) -> usize {
        self.readings.len() - 1
    }

    pub fn play_until(&mut self, time_s: usize) {
        for second in self.readings.len()..=time_s {
            self.session.seek(second as u64 * SECOND_US);
            self.system = self.session.ask(&system::Query).unwrap_or_default();
            self.readings.push(Reading::of(&self.system));
        }
    }

    pub fn load(&self, component: usize, time_s: usize) -> &Load {
        &self.readings[time_s].loads[component]
    }

    /// The windows after a time that missed an objective: the end of each, and its number of bad results.
    pub fn misses(&self, objective: usize, after_s: usize) -> impl Iterator<Item = (usize, u64)> {
        let misses =
            self.readings[after_s..].iter().filter_map(move |reading| reading.objectives[objective].latest_miss);
        misses.map(|(time_us, bad)| (seconds(time_us), bad)).filter(move |&(time_s, _)| time_s > after_s)
    }

    /// The indices of the components that have an objective and traffic.
    pub fn judged(&self) -> impl Iterator<Item = usize> {
        self.system.objectives.iter().map(|it| it.component).filter(|&index| !self.system.components[index].is_idle)
    }
}
