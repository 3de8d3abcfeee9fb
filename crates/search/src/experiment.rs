//! Experiments: one metric measured over seeds under several settings, compared with published
//! results.
//!
//! The page's statistics for the open run are an experiment with one curve.
//!
//! To add one, put `experiments/ID.json` in a lab's folder, and declare it in the family's `catalog.json`. Its fields
//! are:
//!
//! - `title`, `summary`, `notes`: text for the page; `notes` maps headings to paragraphs.
//! - `run`, `metric`, `for`: the run as JSON, the metric, and when it is read.
//! - `until`: optional, `{"metric", "reaches"}`: read as soon as that metric reaches that value. A seed that does not
//!   by `for` has timed out: it ranks above all others, and the mean is unknown.
//! - `timed_out`: what the page shows in place of such a value.
//! - `plots[]`: `title`, `varies` (what the curves differ in), `curves`, and optionally `log` and `range` for the axis.
//! - `curves[]`: `label`, `seeds` (how many, from 0), and optionally `set`, `paper` (`p50`, `mean`, `max`) and
//!   `jitter`: each seed delays the run's last command by a random time up to this.

use serde_json::Value;
use sim::random::{Domain, in_range, keyed};

use crate::distribution;
use crate::distribution::{Probe, Sample};
use lab::InputError;
use lab::commands::{TIME_US_MAX, parse_duration};
use lab::input::json::{self, Fields};
use session::catalog::Catalog;
use session::run::Run;

/// The maximum number of seeds per curve.
pub const SEEDS_MAX: u64 = 100_000;

/// A file in a lab's `experiments/` directory.
#[derive(Clone, Copy, Debug)]
pub struct ExperimentFile {
    /// The lab's id.
    pub lab: &'static str,
    /// The file's name, without `.json`.
    pub id: &'static str,
    /// The file's contents.
    pub text: &'static str,
}

/// One configuration of an experiment, plotted as a curve.
#[derive(Clone, Debug)]
pub struct Curve {
    /// The label in the legend.
    pub label: String,
    /// The curve is measured over seeds `0..seeds`.
    pub seeds: u64,
    /// Published figures, with the keys of a summary, or null if there are none.
    pub paper: Value,
    run: Run,
    probe: Probe,
    /// Each seed delays the last command by a uniformly random time up to this bound, in µs.
    jitter_us: u64,
}

impl Curve {
    /// Measures one seed.
    pub fn sample(&self, seed: u64) -> Result<Sample, InputError> {
        let mut run = self.run.clone();
        run.set_seed(seed)?;
        if let Some(last) = run.commands.last_mut() {
            last.at_us += in_range(keyed(seed, Domain::Faults, &[]), 0, self.jitter_us);
        }
        distribution::sample(&run, self.probe)
    }

    fn read(value: &Value, mut run: Run, probe: Probe) -> Result<Self, InputError> {
        let mut fields = Fields::of(value, "a curve")?;
        if let Some(set) = fields.get("set") {
            let wrong = || InputError::expected("set", "an object", json::kind_of(set));
            for (key, value) in set.as_object().ok_or_else(wrong)? {
                run.settings.set_json(run.entry.info.params, key, value)?;
            }
        }
        let curve = Self {
            label: fields.text("label")?.to_owned(),
            seeds: whole(&mut fields, "seeds", SEEDS_MAX)?,
            paper: fields.get("paper").cloned().unwrap_or_default(),
            jitter_us: fields.get("jitter").map_or(Ok(0), |value| duration(value, "jitter"))?,
            run,
            probe,
        };
        fields.finish().map(|()| curve)
    }
}

/// Parses an experiment and returns the curves of all its plots, in order.
pub fn curves(catalog: &Catalog, experiment: &Value) -> Result<Vec<Curve>, InputError> {
    let mut fields = Fields::of(experiment, "an experiment")?;
    let run = Run::from_json(catalog, fields.need("run")?).map_err(|error| error.within("run"))?;
    let until = fields.get("until").map(|value| read_until(value, &run).map_err(|error| error.within("until")));
    let probe = Probe {
        metric: distribution::metric_index(&run, fields.text("metric")?)?,
        time_us: duration(fields.need("for")?, "for")?,
        until: until.transpose()?,
    };
    let mut curves = Vec::new();
    read_each(&mut fields, "plots", &mut |plot| {
        let mut fields = Fields::of(plot, "a plot")?;
        read_each(&mut fields, "curves", &mut |curve| {
            curves.push(Curve::read(curve, run.clone(), probe)?);
            Ok(())
        })?;
        finish(fields, &["title", "varies", "log", "range"])
    })?;
    finish(fields, &["title", "summary", "timed_out", "notes"]).map(|()| curves)
}

fn read_until(value: &Value, run: &Run) -> Result<(usize, u64), InputError> {
    let mut fields = Fields::of(value, "a condition")?;
    let until = (distribution::metric_index(run, fields.text("metric")?)?, whole(&mut fields, "reaches", u64::MAX)?);
    fields.finish().map(|()| until)
}

/// Reads each element of a list, adding the index to any error.
fn read_each(
    fields: &mut Fields<'_>,
    key: &'static str,
    read: &mut dyn FnMut(&Value) -> Result<(), InputError>,
) -> Result<(), InputError> {
    let value = fields.need(key)?;
    let list = value.as_array().ok_or_else(|| InputError::expected(key, "a list", json::kind_of(value)))?;
    let mut list = list.iter().enumerate();
    list.try_for_each(|(index, value)| read(value).map_err(|error| error.within(&format!("{key}[{index}]"))))
}

/// Rejects unknown fields, except those that only the page reads.
fn finish(mut fields: Fields<'_>, for_page: &[&'static str]) -> Result<(), InputError> {
    for key in for_page {
        fields.get(key);
    }
    fields.finish()
}

fn whole(fields: &mut Fields<'_>, key: &'static str, max: u64) -> Result<u64, InputError> {
    json::whole(fields.need(key)?, max).map_err(|error| error.within(key))
}

fn duration(value: &Value, key: &str) -> Result<u64, InputError> {
    let time_us = value.as_str().and_then(parse_duration).filter(|&time_us| time_us <= TIME_US_MAX);
    time_us.ok_or_else(|| InputError::expected(key, "a duration such as 250ms or 10s", value))
}
