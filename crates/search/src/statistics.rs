//! Sharded statistics for one metric over many seeds. Metrics are integers and the histogram counts
//! each value, so shards merge exactly.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use serde_json::{Value, json};

use crate::distribution;
use crate::distribution::{Distribution, Probe};
use lab::InputError;
use lab::commands::TIME_US_MAX;
use lab::input::json::Fields;
use session::run::Run;

/// One shard of a sweep: the seeds with (seed − start) mod `of` = `number` − 1.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Shard {
    /// The seeds of the whole sweep.
    pub seeds: Range<u64>,
    /// The 1-based shard number.
    pub number: u64,
    /// The total number of shards.
    pub of: u64,
}

impl Shard {
    fn count(&self) -> u64 {
        self.seeds.end.saturating_sub(self.seeds.start).saturating_sub(self.number - 1).div_ceil(self.of)
    }
}

/// The distribution of a metric over the seeds of a shard.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Statistics {
    /// The metric's name.
    pub metric: String,
    /// The seeds that were measured.
    pub shard: Shard,
    /// The number of seeds that produced each value.
    pub histogram: BTreeMap<u64, u64>,
    /// The number of seeds that violated a property. The histogram includes them.
    pub violations: u64,
    /// The run as JSON, without a seed.
    run: Value,
    /// The time at which the metric was read, in µs.
    time_us: u64,
}

impl Statistics {
    /// Plays the run under each seed, with its own commands and no other faults, and reads the
    /// metric at `time_us`.
    pub fn measure(run: &Run, time_us: u64, metric: &str, shard: Shard) -> Result<Self, InputError> {
        let probe =
            Probe { metric: distribution::metric_index(run, metric)?, time_us: time_us.min(TIME_US_MAX), until: None };
        let (mut run, mut histogram, mut violations) = (Run { end: None, ..run.clone() }, BTreeMap::new(), 0);
        for index in 0..shard.count() {
            run.set_seed(shard.seeds.start + (shard.number - 1) + index * shard.of)?;
            let sample = distribution::sample(&run, probe)?;
            *histogram.entry(sample.value.unwrap_or(0)).or_default() += 1;
            violations += u64::from(sample.violated);
        }
        let mut run = run.for_readers().to_json();
        if let Some(fields) = run.as_object_mut() {
            fields.shift_remove("seed");
        }
        Ok(Self { metric: metric.to_owned(), shard, histogram, violations, run, time_us })
    }

    /// Merges shards into the result of an unsharded sweep. `parts` must hold every shard of one
    /// sweep exactly once, in any order.
    pub fn merge(parts: &[Self]) -> Result<Self, InputError> {
        let refuse = |problem: String| Err(InputError::new("", problem));
        let Some(first) = parts.first() else { return refuse("there are no shards to merge".into()) };
        let shard = Shard { seeds: first.shard.seeds.clone(), number: 1, of: 1 };
        let mut merged = Self { shard, histogram: BTreeMap::new(), violations: 0, ..first.clone() };
        let mut seen = BTreeSet::new();
        for part in parts {
            let Shard { seeds, number, of } = &part.shard;
            let agreements = [
                ("metric", part.metric == first.metric),
                ("range of seeds", *seeds == first.shard.seeds),
                ("number of shards", *of == first.shard.of),
                ("run", part.run == first.run),
                ("duration", part.time_us == first.time_us),
            ];
            if let Some((what, _)) = agreements.iter().find(|(_, agrees)| !agrees) {
                return refuse(format!("shard {number}/{of} belongs to another sweep: the {what} differs"));
            }
            if !seen.insert(*number) {
                return refuse(format!("shard {number}/{of} is given twice"));
            }
            merged.violations += part.violations;
            for (&value, count) in &part.histogram {
                *merged.histogram.entry(value).or_default() += count;
            }
        }
        match (1..=first.shard.of).find(|number| !seen.contains(number)) {
            Some(number) => refuse(format!("shard {number}/{} is missing", first.shard.of)),
            None => Ok(merged),
        }
    }

    /// Converts the histogram to a [`Distribution`], for percentiles and the mean.
    #[must_use]
    pub fn distribution(&self) -> Distribution {
        Distribution { histogram: self.histogram.clone().into_iter().collect(), timed_out: 0 }
    }

    /// Returns the output of `sweep --json`.
    #[must_use]
    pub fn to_json(&self) -> Value {
        let Shard { seeds, number, of } = &self.shard;
        let found = self.distribution();
        json!({
            "metric": self.metric, "seeds": format!("{}..{}", seeds.start, seeds.end), "n": found.count(),
            "min": found.percentile(0), "p5": found.percentile(5), "p50": found.percentile(50), "mean": found.mean(),
            "p95": found.percentile(95), "max": found.percentile(100),
            "histogram": found.histogram, "violations": self.violations,
            "shard": format!("{number}/{of}"), "time_us": self.time_us, "run": self.run,
        })
    }

    /// Parses the output of [`Self::to_json`], ignoring fields derived from the histogram.
    pub fn from_json(value: &Value) -> Result<Self, InputError> {
        let wrong = |field: &str| InputError::new(field, "is not what sweep --json prints");
        let split_numbers = |text: &str, mark: &str| {
            let (first, second) = text.split_once(mark)?;
            first.parse::<u64>().ok().zip(second.parse::<u64>().ok())
        };
        let mut fields = Fields::of(value, "a sweep")?;
        let metric = fields.text("metric")?.to_owned();
        let (start, end) = split_numbers(fields.text("seeds")?, "..").ok_or_else(|| wrong("seeds"))?;
        let shard = split_numbers(fields.text("shard")?, "/").filter(|(number, of)| (1..=*of).contains(number));
        let shard = shard.map(|(number, of)| Shard { seeds: start..end, number, of }).ok_or_else(|| wrong("shard"))?;
        let bar = |bar: &Value| bar[0].as_u64().zip(bar[1].as_u64().filter(|&count| count > 0));
        let histogram = fields.need("histogram")?.as_array().and_then(|bars| bars.iter().map(bar).collect());
        let histogram: BTreeMap<u64, u64> = histogram.ok_or_else(|| wrong("histogram"))?;
        if histogram.values().try_fold(0, |sum, &count| count.checked_add(sum)) != Some(shard.count()) {
            return Err(InputError::new("histogram", "does not count each seed of the shard once"));
        }
        let violations = fields.whole("violations", shard.count())?.ok_or_else(|| wrong("violations"))?;
        let time_us = fields.whole("time_us", u64::MAX)?.ok_or_else(|| wrong("time_us"))?;
        let mut run = fields.need("run")?.clone();
        // A system's comments do not tell two sweeps apart.
        if let Some(Value::String(system)) = run.get_mut("system") {
            *system = session::readers::system_for_readers(system).into_owned();
        }
        Ok(Self { metric, shard, histogram, violations, run, time_us })
    }
}
