//! Cumulative distributions. They summarize many runs, so they are not a pane block.

use super::Scale;

/// A cumulative distribution: for each value, the share of samples that do not exceed it. Values are fixed-point
/// integers, as in a [chart](super::Chart).
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Cdf {
    /// The caption.
    pub caption: String,
    /// The label of the value axis, with its unit.
    pub axis: String,
    /// The number of decimal places in a value.
    pub decimals: u8,
    /// The scale of the value axis.
    pub scale: Scale,
    /// The smallest range that the axis covers.
    pub reach: Option<(i64, i64)>,
    /// The distributions. If there are several, they get a legend.
    pub curves: Vec<CdfCurve>,
}

/// One distribution.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CdfCurve {
    /// The name in the legend.
    pub label: String,
    /// Each value and how often it occurred, in ascending order.
    pub counts: Vec<(i64, u64)>,
    /// The number of samples. If some have no value, the line ends below 100 %.
    pub total: u64,
    /// A median to compare with, marked by a diamond.
    pub reference: Option<i64>,
}
