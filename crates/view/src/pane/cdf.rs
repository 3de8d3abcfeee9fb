//! Cumulative distributions. They summarize many runs, so they are not a pane block.

use super::Scale;

/// For each value, the share of samples that do not exceed it. Values are whole numbers as in a [chart](super::Chart).
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Cdf {
    /// What is counted.
    pub caption: String,
    /// What the values are, with their unit.
    pub axis: String,
    /// How many decimals of the unit a value has.
    pub decimals: u8,
    /// How values are spread along the axis.
    pub scale: Scale,
    /// The lowest and the highest value that the axis shows at least.
    pub reach: Option<(i64, i64)>,
    /// The distributions. Several get a legend.
    pub curves: Vec<CdfCurve>,
}

/// One distribution.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CdfCurve {
    /// Its name in the legend.
    pub label: String,
    /// Each value and how often it occurred, in ascending order.
    pub counts: Vec<(i64, u64)>,
    /// How many samples there are. If some have no value, the line ends below 100 %.
    pub total: u64,
    /// A median to compare with, marked by a diamond.
    pub reference: Option<i64>,
}
