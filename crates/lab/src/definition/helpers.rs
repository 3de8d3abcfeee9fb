//! Helpers for variants, parameters and cards that several labs share.

use std::borrow::Cow;
use std::fmt::Display;

use algorithms::traffic::Histogram;
use sim::{Flag, Map, NodeId, Protocol, World};
use view::pane::{self, Item, Limit};
use view::scene::{Mark, Row};
use view::shapes;

use crate::info::{VariantInfo, VariantKind};
use crate::input::params::{ParamInfo, Setting, Shape, number};

/// Declares the correct variant. `summary` explains why it is correct.
#[must_use]
pub const fn correct(summary: &'static str) -> VariantInfo {
    VariantInfo {
        id: "correct",
        title: "Correct",
        summary,
        kind: VariantKind::Correct,
        overrides: &[],
        flaw: &[],
        ignored: &[],
    }
}

/// Declares a variant with a bug that an oracle detects.
#[must_use]
pub const fn bug(flag: Flag) -> VariantInfo {
    VariantInfo {
        id: flag.name,
        title: flag.title,
        summary: flag.summary,
        kind: VariantKind::Bug,
        overrides: &[],
        flaw: &[],
        ignored: &[],
    }
}

/// Declares a variant that is correct but less efficient.
#[must_use]
pub const fn cost(flag: Flag) -> VariantInfo {
    VariantInfo { kind: VariantKind::Cost, ..bug(flag) }
}

/// Declares a parameter that is an inclusive range of integers.
#[must_use]
pub const fn range(
    key: &'static str,
    title: &'static str,
    (low, high): (u64, u64),
    (min, max): (u64, u64),
    unit: &'static str,
) -> ParamInfo {
    ParamInfo {
        shape: Shape::Range,
        default: Setting { low, high },
        ..crate::input::params::number(key, title, low, (min, max), unit)
    }
}

/// Makes a parameter changeable while the cluster runs.
#[must_use]
pub const fn live(param: ParamInfo) -> ParamInfo {
    ParamInfo { live: true, ..param }
}

/// The default one-way message latency.
pub const LATENCY: ParamInfo = live(range("latency-ms", "One-way latency", (5, 15), (0, 10_000), "ms"));

/// How long a disk takes to sync one write.
pub const DISK_SYNC: ParamInfo = range("disk-sync-ms", "Disk sync", (1, 1), (0, 10_000), "ms");

/// The number of servers.
#[must_use]
pub const fn servers(default: u64, limits: (u64, u64)) -> ParamInfo {
    number("nodes", "Servers", default, limits, "")
}

/// Maps a term or transaction number to a hue, cycling through the palette. Zero, the initial value, is gray.
#[must_use]
pub fn hue(number: u64) -> Option<u32> {
    number.checked_sub(1).map(|index| (index % u64::from(shapes::HUES)) as u32)
}

/// Converts latencies measured in µs to a pane histogram in ms, with p50, p95 and p99 marked.
#[must_use]
pub fn latencies(caption: &str, measured: &Histogram) -> pane::Histogram {
    let whole = |us: u64| i64::try_from(us).unwrap_or(i64::MAX);
    let mark = |(text, ppm)| Some(Limit { item: Item::new(text), value: whole(measured.quantile(ppm)?) });
    pane::Histogram {
        caption: caption.to_owned(),
        unit: "ms".to_owned(),
        decimals: 3,
        buckets: measured.buckets().map(|(from, until, count)| (whole(from), whole(until), count)).collect(),
        marks: [("p50", 500_000), ("p95", 950_000), ("p99", 990_000)].into_iter().filter_map(mark).collect(),
        ..pane::Histogram::default()
    }
}

/// Returns the time `lead_us` before the first timer that matches `counts` fires, in µs. Use it for
/// [`Lab::opening_us`](super::Lab::opening_us).
pub fn before_first<P: Protocol>(world: &World<P>, lead_us: u64, counts: impl Fn(NodeId, P::Timer) -> bool) -> u64 {
    let mut first_us: Option<u64> = None;
    for node in world.node_ids() {
        for running in world.timers(node) {
            if counts(node, running.timer) {
                first_us = Some(first_us.map_or(running.due_us, |first_us| first_us.min(running.due_us)));
            }
        }
    }
    first_us.unwrap_or(0).saturating_sub(lead_us)
}

/// Returns a node's index among the present nodes, in linear time. It differs from the id once a machine is removed.
pub fn stage_index<P: Protocol>(world: &World<P>, node: NodeId) -> usize {
    world.node_ids().take_while(|&id| id < node).count()
}

/// Creates a row for a clock or a fast counter, whose changes are not highlighted.
#[must_use]
pub fn running_row(label: impl Into<Cow<'static, str>>, value: impl ToString) -> Row {
    Row { mark: Mark::Running, ..Row::new(label, value.to_string()) }
}

/// Formats a number with its noun: "1 key", "1200 keys". Unlike [`count`](view::lens::ring::count), it does not group the digits.
#[must_use]
pub fn quantity<N: Display + PartialEq + From<u8>>(number: N, noun: &str) -> String {
    format!("{number} {noun}{}", if number == N::from(1) { "" } else { "s" })
}

/// Formats a number that may be negative, such as a slow clock's reading, given the format of its magnitude.
#[must_use]
pub fn signed(number: i64, format: fn(u64) -> String) -> String {
    let sign = if number < 0 { "−" } else { "" };
    format!("{sign}{}", format(number.unsigned_abs()))
}

/// Truncates a text to `chars_max` characters, including the ellipsis.
#[must_use]
pub fn clipped(text: &str, chars_max: usize) -> String {
    if text.chars().count() <= chars_max {
        return text.to_owned();
    }
    text.chars().take(chars_max.saturating_sub(1)).chain(['…']).collect()
}

/// Truncates a value to twenty characters, so that it fits beside a node.
#[must_use]
pub fn shortened(value: &str) -> String {
    const CHARS_MAX: usize = 20;
    let value = value.trim_end();
    if value.is_empty() { "empty".to_owned() } else { clipped(value, CHARS_MAX) }
}

/// Assigns equal hues to equal values and, while hues last, different hues to different values. A value's hue comes
/// from its hash, unless an earlier value has taken that hue.
#[must_use]
pub fn hues(values: &[Option<String>]) -> Vec<Option<u32>> {
    let mut taken: Map<&str, u32> = Map::new();
    for value in values.iter().flatten().filter(|value| !value.is_empty()) {
        let hash = value.bytes().fold(0_u32, |hash, byte| hash.wrapping_mul(31).wrapping_add(byte.into()));
        let preferred = hash % shapes::HUES;
        let free = (preferred..shapes::HUES).chain(0..preferred).find(|hue| taken.values().all(|other| other != hue));
        taken.entry(value).or_insert(free.unwrap_or(preferred));
    }

    values.iter().map(|value| taken.get(value.as_deref()?).copied()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_are_shown_in_twenty_letters() {
        let values = ["", "tea ", "milk eggs rice salad", "milk eggs rice salads"];
        assert_eq!(values.map(shortened), ["empty", "tea", "milk eggs rice salad", "milk eggs rice sala…"]);
    }

    #[test]
    fn equal_values_have_equal_hues_and_others_have_others() {
        let of = |values: &[&str]| hues(&values.iter().map(|value| Some((*value).to_owned())).collect::<Vec<_>>());
        let all = of(&["tea", "rice", "tea", "", "salt"]);
        assert!(all[0] == all[2] && all[3].is_none() && all[0] != all[1] && all[1] != all[4] && all[0] != all[4]);
        assert_eq!(of(&["rice", "tea"])[1], all[0], "a value keeps its hue");
    }
}
