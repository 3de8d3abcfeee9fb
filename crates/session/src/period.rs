//! A run's metrics over a period that begins after its start.
//!
//! Labs keep their metrics for the whole run. A count's change over a period is the difference of two readings, and so is the sum
//! behind the clients' mean latency. A percentile or a share cannot be derived that way, so a period leaves them out.

use lab::clients::Totals;
use lab::runtime::state::Figure;

use crate::{Session, inspector};

const MEAN_LATENCY: &str = "client-mean-latency-ms";
/// A metric with one of these words in its id is no count.
const UNITS: [&str; 4] = ["ms", "us", "ppm", "percent"];

/// The metrics of a run at one moment.
#[derive(Clone, Debug)]
pub struct Readings {
    values: Vec<u64>,
    totals: Totals,
}

impl Session {
    /// Reads the metrics, for the start of a period.
    #[must_use]
    pub fn readings(&self) -> Readings {
        Readings { values: self.core().metrics(), totals: self.facts().totals }
    }

    /// The metrics of the period from `start` until now.
    #[must_use]
    pub fn figures_since(&self, start: &Readings) -> Vec<Figure> {
        let now = self.readings();
        let mut figures = Vec::new();
        for (index, metric) in self.run_as_opened().entry.metrics().into_iter().enumerate() {
            if metric == MEAN_LATENCY {
                figures.insert(0, mean_latency(&start.totals, &now.totals));
            } else if !metric.split('-').any(|word| UNITS.contains(&word)) {
                figures.push(change(metric, start.values[index], now.values[index]));
            }
        }
        figures
    }
}

fn mean_latency(start: &Totals, end: &Totals) -> Figure {
    let count = (end.served + end.degraded).saturating_sub(start.served + start.degraded);
    match end.latency_sum_us.saturating_sub(start.latency_sum_us).checked_div(count) {
        Some(mean_us) => inspector::figure(MEAN_LATENCY, mean_us / 1_000),
        None => Figure { text: "–".to_owned(), ..inspector::figure(MEAN_LATENCY, 0) },
    }
}

/// A count's change. A decrease has the value 0, so that it gets no ratio.
fn change(metric: &'static str, start: u64, end: u64) -> Figure {
    let sign = if end < start { '−' } else { '+' };
    Figure { text: format!("{sign}{}", end.abs_diff(start)), ..inspector::figure(metric, end.saturating_sub(start)) }
}
