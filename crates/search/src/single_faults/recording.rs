//! Plays a system's run, and keeps its figures for each second. All times in this search are whole seconds.

use std::ops::Range;

use lab::InputError;
use lab::runtime::erased::Opened;
use lab::runtime::probe::{Load, Objective, OpenProbe, Probe, Sample, Totals};
use session::Run;
use view::lens::system::{Component, System};

use super::steady::Share;

pub(super) const SECOND_US: u64 = 1_000_000;

/// Rounds a time up to seconds.
pub(super) const fn seconds(time_us: u64) -> usize {
    time_us.div_ceil(SECOND_US) as usize
}

pub(super) struct Recording {
    pub probe: Box<dyn Probe>,
    /// The system at the start.
    pub system: System,
    pub objectives: Vec<Objective>,
    /// By second.
    samples: Vec<Sample>,
}

impl Recording {
    /// Opens a run without its commands.
    pub fn open(run: &Run) -> Result<Self, InputError> {
        let Opened { core, names, .. } = (run.entry.open)(run.config(), run.seed, &[])?;
        let answer = core.answer(&OpenProbe, &names).and_then(|answer| answer.downcast::<Box<dyn Probe>>().ok());
        let no_system = || InputError::new("", format!("{} has no system; own-system does", run.entry.info.id));
        let probe = *answer.ok_or_else(no_system)?;
        Ok(Self { system: probe.system(), objectives: probe.objectives(), samples: vec![probe.sample()], probe })
    }

    pub const fn now_s(&self) -> usize {
        self.samples.len() - 1
    }

    pub fn play_until(&mut self, time_s: usize) {
        for second in self.samples.len()..=time_s {
            self.probe.run_before(second as u64 * SECOND_US);
            self.samples.push(self.probe.sample());
        }
    }

    pub const fn component_indices(&self) -> Range<usize> {
        0..self.system.components.len()
    }

    pub const fn objective_indices(&self) -> Range<usize> {
        0..self.objectives.len()
    }

    pub fn component(&self, index: usize) -> &Component {
        &self.system.components[index]
    }

    /// The indices of the clients that send requests.
    pub fn clients(&self) -> impl Iterator<Item = usize> {
        self.component_indices()
            .filter(|&index| self.component(index).kind == "client" && !self.component(index).is_idle)
    }

    /// The indices of the components that have traffic and an objective of the user's. Without any, those of all clients.
    pub fn judged(&self) -> impl Iterator<Item = usize> {
        let has_own = self.objectives.iter().any(|objective| !objective.is_assumed);
        let objectives = self.objectives.iter().filter(move |objective| objective.is_assumed != has_own);
        objectives.map(|objective| objective.component).filter(|&index| !self.component(index).is_idle)
    }

    pub fn load(&self, component: usize, time_s: usize) -> &Load {
        &self.samples[time_s].loads[component]
    }

    pub fn load_now(&self, component: usize) -> &Load {
        self.load(component, self.now_s())
    }

    pub fn totals(&self, objective: usize, time_s: usize) -> &Totals {
        &self.samples[time_s].totals[objective]
    }

    pub fn received(&self, component: usize, from_s: usize, until_s: usize) -> u64 {
        self.load(component, until_s).received - self.load(component, from_s).received
    }

    /// The requests that all clients have sent since a time.
    pub fn sent_since(&self, time_s: usize) -> u64 {
        self.clients().map(|client| self.received(client, time_s, self.now_s())).sum()
    }

    pub fn processed(&self, component: usize, from_s: usize, until_s: usize) -> u64 {
        self.load(component, until_s).processed.saturating_sub(self.load(component, from_s).processed)
    }

    /// Whether more work has arrived since a time than was processed, by three standard deviations of a Poisson process.
    pub fn falls_behind(&self, component: usize, since_s: usize) -> bool {
        let received = self.received(component, since_s, self.now_s());
        received > self.processed(component, since_s, self.now_s()) + 3 * received.isqrt()
    }

    /// Whether work has waited since a time, and none was processed.
    pub fn is_stalled(&self, component: usize, since_s: usize) -> bool {
        self.load(component, since_s).queued > 0 && self.processed(component, since_s, self.now_s()) == 0
    }

    /// The results that an objective judged in a period.
    pub fn share(&self, objective: usize, from_s: usize, until_s: usize) -> Share {
        let [from, until] = [from_s, until_s].map(|time_s| self.totals(objective, time_s));
        Share { bad: until.bad - from.bad, all: until.judged - from.judged }
    }

    /// The windows after a time that missed an objective: the end of each, and its number of bad results.
    pub fn misses(&self, objective: usize, after_s: usize) -> impl DoubleEndedIterator<Item = (usize, u64)> {
        let misses = self.samples[after_s..].iter().filter_map(move |sample| sample.totals[objective].latest_miss);
        misses.map(|(time_us, bad)| (seconds(time_us), bad)).filter(move |&(time_s, _)| time_s > after_s)
    }
}
