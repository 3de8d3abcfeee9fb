//! Claims about the numbers that an exercise asks for.

use lab::info::scenario::NumbersOf;
use sim::NodeId;

#[derive(Clone, Debug, PartialEq)]
pub enum NumbersClaim {
    /// `log A is 1 1 2`, `A records 9`
    Are(NumbersOf, Vec<u64>),
    /// `index 3 is committed`
    Committed(u64),
    /// `tea is chosen`
    Chosen(String),
    /// `B delivers m1, m2`: in this order, perhaps among others.
    Delivered(NodeId, Vec<String>),
}

/// Writes numbers with spaces between them, or a word if there are none.
pub fn spaced(numbers: &[u64], none: &str) -> String {
    if numbers.is_empty() { none.to_owned() } else { numbers.iter().map(u64::to_string).collect::<Vec<_>>().join(" ") }
}
