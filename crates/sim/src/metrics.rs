//! The numbers that a run reports.

/// A set of metrics, with their ids and order declared once. See [`macro@crate::Metrics`].
pub trait Metrics {
    /// The stable ids of the metrics. If a metric has a unit, its id ends in that unit.
    const IDS: &'static [&'static str];

    /// Returns the values, in the order of [`Metrics::IDS`].
    fn values(&self) -> Vec<u64>;
}
