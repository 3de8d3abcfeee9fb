//! The distribution of a metric over seeds, shared by the page and the CLI.

use check::Status;
use serde_json::{Value, json};

use lab::InputError;
use lab::input::names::Names;
use lab::runtime::erased::{Core, Opened};
use session::run::Run;
use view::lens::system::{self, Figures, System};

/// Selects a metric and when to read it. Metrics are indices into [`metric_names`].
#[derive(Clone, Copy, Debug)]
pub struct Probe {
    /// The metric to read.
    pub metric: usize,
    /// The time of the reading, in µs. With `until`, this is the timeout.
    pub time_us: u64,
    /// A metric and a threshold: take the reading as soon as that metric reaches it.
    pub until: Option<(usize, u64)>,
}

/// The measurement from one seed.
#[derive(Clone, Copy, Debug)]
pub struct Sample {
    /// The metric's value, or `None` if the run timed out before the probe's `until`.
    pub value: Option<u64>,
    /// Whether a property was violated.
    pub violated: bool,
}

/// Reads one figure of a system's component.
type Figure = fn(&Figures) -> u64;

/// The metrics `COMPONENT.ID` of a system. They follow the lab's own, by component.
const FIGURES: [(&str, Figure); 4] = [
    // A request that is still open has not succeeded.
    ("success-ppm", |it| (1_000_000 * it.succeeded).checked_div(it.received).unwrap_or(0)),
    ("mean-us", |it| it.mean_us),
    ("p50-us", |it| it.p50_us),
    ("p99-us", |it| it.p99_us),
];

/// Lists the metrics that can be measured in a run.
pub fn metric_names(run: &Run) -> Result<Vec<String>, InputError> {
    let mut names: Vec<String> = run.entry.metrics().into_iter().map(str::to_owned).collect();
    if run.entry.read_system.is_some() {
        for component in run.open()?.ask(&system::Query).unwrap_or_default().components {
            names.extend(FIGURES.map(|(id, _)| format!("{}.{id}", component.name)));
        }
    }
    Ok(names)
}

/// Looks up the index of a metric by name.
pub fn metric_index(run: &Run, name: &str) -> Result<usize, InputError> {
    let names = metric_names(run)?;
    let known: Vec<&str> = names.iter().map(String::as_str).collect();
    let unknown = || InputError::unknown("metric", "metric", name, &known);
    known.iter().position(|metric| *metric == name).ok_or_else(unknown)
}

fn read(core: &Core, names: &Names, index: usize) -> u64 {
    let mut values = core.metrics();
    if index >= values.len()
        && let Some(system) = core.answer(&system::Query, names).and_then(|answer| answer.downcast::<System>().ok())
    {
        values.extend(system.components.iter().flat_map(|it| FIGURES.map(|(_, figure)| figure(&it.figures))));
    }
    values.get(index).copied().unwrap_or(0)
}

/// Plays the run with its own commands and no other faults, then reads a metric.
pub fn sample(run: &Run, probe: Probe) -> Result<Sample, InputError> {
    let Opened { mut core, names, .. } = (run.entry.open)(run.config(), run.seed, &run.commands)?;
    let mut in_time = true;
    match probe.until {
        None => core.seek(probe.time_us),
        Some((metric, wanted)) => {
            while in_time && read(&core, &names, metric) < wanted {
                in_time = core.step_until(probe.time_us);
            }
        }
    }
    let violated = core.verdicts().iter().any(|verdict| verdict.status == Status::Violated);
    Ok(Sample { value: in_time.then(|| read(&core, &names, probe.metric)), violated })
}

/// A histogram of the samples from many seeds.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Distribution {
    /// `(value, count)` pairs in ascending order of value.
    pub histogram: Vec<(u64, u64)>,
    /// The number of seeds that timed out. They rank above all values.
    pub timed_out: u64,
}

impl Distribution {
    /// Adds `count` occurrences of a [`Sample::value`].
    pub fn add(&mut self, value: Option<u64>, count: u64) {
        let Some(value) = value else {
            self.timed_out += count;
            return;
        };
        match self.histogram.binary_search_by_key(&value, |&(known, _)| known) {
            Ok(index) => self.histogram[index].1 += count,
            Err(index) => self.histogram.insert(index, (value, count)),
        }
    }

    /// Returns the number of seeds measured, including timeouts.
    #[must_use]
    pub fn count(&self) -> u64 {
        self.histogram.iter().map(|(_, count)| count).sum::<u64>() + self.timed_out
    }

    /// Returns the nearest-rank percentile, or `None` if that rank falls among the timeouts or
    /// there are no samples.
    #[must_use]
    pub fn percentile(&self, percent: u8) -> Option<u64> {
        let (wanted, mut below) = (u128::from(self.count()) * u128::from(percent), 0);
        self.histogram.iter().find_map(|&(value, count)| {
            below += u128::from(count);
            (below * 100 >= wanted).then_some(value)
        })
    }

    /// Returns the mean, or `None` if there are no samples or any seed timed out.
    #[must_use]
    pub fn mean(&self) -> Option<f64> {
        let sum: u128 = self.histogram.iter().map(|&(value, count)| u128::from(value) * u128::from(count)).sum();
        (self.count() > 0 && self.timed_out == 0).then(|| sum as f64 / self.count() as f64)
    }

    /// Returns summary statistics with the keys that `sweep --json` uses.
    #[must_use]
    pub fn summary(&self) -> Value {
        let [min, p5, p50, p95, max] = [0, 5, 50, 95, 100].map(|percent| self.percentile(percent));
        json!({
            "n": self.count(), "min": min, "p5": p5, "p50": p50, "mean": self.mean(), "p95": p95, "max": max,
            "timed_out": self.timed_out,
        })
    }
}
