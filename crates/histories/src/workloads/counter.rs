//! Counters that start at zero, with `add` of an integer and `read`.

use super::Schema;
use crate::op::successful;
use crate::{Analysis, Draw, Malformed, Op, Outcome, Request, Workload};

/// The most separate ranges of possible sums that [`converged`] tracks.
const RANGES_MAX: usize = 4_096;

pub(super) fn request(workload: Workload, draw: Draw<'_>) -> Request {
    match (draw(0, 1), workload) {
        (0, _) => Request::bare("read"),
        (_, Workload::GCounter) => Request::with("add", "delta", draw(0, 4)),
        _ => Request::with("add", "delta", draw(0, 9) as i64 - 5),
    }
}

pub(super) fn schema(f: &str) -> Option<Schema> {
    (f == "read").then_some(Schema::integer("value"))
}

/// Running totals of increments and of decrements, by event order.
struct Totals(Vec<(u32, i128, i128)>);

impl Totals {
    fn new(mut deltas: Vec<(u32, i128)>) -> Self {
        deltas.sort_unstable();
        let (mut up, mut down) = (0, 0);
        let accumulate = |(order, delta): (u32, i128)| {
            (up, down) = (up + delta.max(0), down + delta.min(0));
            (order, up, down)
        };
        Self(deltas.into_iter().map(accumulate).collect())
    }

    /// Returns the sum of the increments and the sum of the decrements before an event.
    fn before(&self, order: u32) -> (i128, i128) {
        let earlier = &self.0[..self.0.partition_point(|total| total.0 < order)];
        earlier.last().map_or((0, 0), |&(_, up, down)| (up, down))
    }
}

/// Returns the adds that may have taken effect, with their amounts.
fn adds(history: &[Op]) -> Result<Vec<(&Op, i128)>, Malformed> {
    let possible = history.iter().filter(|op| op.f == "add" && op.outcome != Outcome::Failed);
    possible.map(|op| Ok((op, op.call.integer()?))).collect()
}

/// Checks that every read includes the adds acknowledged before it began, and no add that began after it ended. This is
/// Jepsen's `counter` check, extended to decrements.
pub(super) fn bounded(history: &[Op], analysis: &mut Analysis) -> Result<(), Malformed> {
    let adds = adds(history)?;
    let attempted = Totals::new(adds.iter().map(|&(op, delta)| (op.call.order, delta)).collect());
    let acknowledged = Totals::new(adds.iter().filter_map(|&(op, delta)| Some((op.result()?.order, delta))).collect());
    let mut reads = 0;
    for (read, result) in successful(history, "read") {
        reads += 1;
        let value = result.integer()?;
        let (certain_up, certain_down) = acknowledged.before(read.call.order);
        let (possible_up, possible_down) = attempted.before(result.order);
        let (low, high) = (certain_up + possible_down, possible_up + certain_down);
        if value < low {
            analysis.report("read-too-low", result.line, || {
                format!("{} returned {value}, but the adds up to then make at least {low}", read.name())
            });
        } else if value > high {
            analysis.report("read-too-high", result.line, || {
                format!("{} returned {value}, but the adds up to then make at most {high}", read.name())
            });
        }
    }
    analysis.count("reads", reads);
    if reads == 0 {
        analysis.inconclusive = Some("no read succeeded".into());
    }
    Ok(())
}

/// Returns every sum of `base` and a subset of `deltas` as ascending inclusive ranges, or `None` if there are too many.
fn subset_sums(base: i128, deltas: &[i128]) -> Option<Vec<(i128, i128)>> {
    let mut ranges = vec![(base, base)];
    for delta in deltas {
        let mut merged: Vec<(i128, i128)> = Vec::new();
        let mut without = ranges.iter().copied().peekable();
        let mut with = ranges.iter().map(|(low, high)| (low + delta, high + delta)).peekable();
        while let Some((low, high)) =
            without.next_if(|range| with.peek().is_none_or(|other| range < other)).or_else(|| with.next())
        {
            match merged.last_mut() {
                Some((_, end)) if low <= *end + 1 => *end = high.max(*end),
                _ => merged.push((low, high)),
            }
        }
        if merged.len() > RANGES_MAX {
            return None;
        }
        ranges = merged;
    }
    Some(ranges)
}

/// Checks that every final read is the sum of all acknowledged adds and of some adds with an unknown outcome.
pub(super) fn converged(history: &[Op], analysis: &mut Analysis) -> Result<(), Malformed> {
    let (mut certain, mut uncertain) = (0, Vec::new());
    for (op, delta) in adds(history)? {
        if op.outcome == Outcome::Ok {
            certain += delta;
        } else {
            uncertain.push(delta);
        }
    }
    let sums = subset_sums(certain, &uncertain);
    let low = certain + uncertain.iter().map(|&delta| delta.min(0)).sum::<i128>();
    let high = certain + uncertain.iter().map(|&delta| delta.max(0)).sum::<i128>();
    let mut reads = 0;
    for (read, result) in successful(history, "read").filter(|(read, _)| read.is_final) {
        reads += 1;
        let value = result.integer()?;
        if !sums.as_deref().unwrap_or(&[(low, high)]).iter().any(|&(low, high)| (low..=high).contains(&value)) {
            analysis.report("wrong-sum", result.line, || {
                let rest = match uncertain.len() {
                    0 => String::new(),
                    count => format!(", and the adds with an unknown outcome ({count}) cannot make up the difference"),
                };
                format!("{} returned {value}, but the acknowledged adds sum to {certain}{rest}", read.name())
            });
        }
    }
    analysis.count("final-reads", reads);
    if reads == 0 {
        analysis.inconclusive = Some("no final read succeeded".into());
    } else if sums.is_none() {
        analysis.inconclusive = Some("the adds with an unknown outcome have too many possible sums to check".into());
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{analyze, history};

    #[test]
    fn a_read_may_include_any_concurrent_add() {
        for text in [
            "0 done add 2; 1 invoke add 5; 2 invoke add -3; 0 done read -1",
            "0 done add 2; 1 invoke add 5; 2 invoke add -3; 0 done read 7",
            "0 invoke read; 1 done add 4; 0 ok read 0",
        ] {
            assert_eq!(analyze(text, bounded).valid(), Some(true), "{text}");
        }
    }

    #[test]
    fn a_read_misses_no_acknowledged_add_and_sees_no_failed_one() {
        let stale = analyze("0 done add 2; 1 done read 0", bounded);
        let expected = "the read on line 2 (process 1) returned 0, but the adds up to then make at least 2";
        assert_eq!(stale.anomalies[0].witness, [expected]);
        assert_eq!(analyze("0 invoke add 2; 0 fail add 2; 1 done read 2", bounded).kinds(), ["read-too-high"]);
        assert_eq!(analyze("1 done read 2; 0 done add 2", bounded).kinds(), ["read-too-high"]);
    }

    #[test]
    fn a_final_read_is_a_possible_sum_and_not_just_in_range() {
        let possible = "0 done add 1; 1 invoke add 5; 2 invoke add -2; 0 done read 99; 0 final read; 0 ok read 4";
        assert_eq!(analyze(possible, converged).valid(), Some(true));
        let between = "0 done add 1; 1 invoke add 5; 2 invoke add -2; 0 final read; 0 ok read 3";
        assert_eq!(analyze(between, converged).kinds(), ["wrong-sum"]);
        assert_eq!(analyze("0 done add 1; 0 final read; 0 info read", converged).valid(), None);
    }

    #[test]
    fn many_possible_sums_never_pass_unchecked() {
        let judge = |deltas: Vec<u64>, read: u64| {
            let adds: String = deltas.iter().map(|delta| format!("1 invoke add {delta};")).collect();
            analyze(format!("{adds} 0 final read; 0 ok read {read}").leak(), converged).valid()
        };
        let dense = || [2].into_iter().chain([3; 2_000]).chain([4]).collect();
        assert_eq!([judge(dense(), 1), judge(dense(), 5_000)], [Some(false), Some(true)]);
        let sparse = || (1..15).map(|power| 1 << power).collect();
        assert_eq!([judge(sparse(), 3), judge(sparse(), 1 << 15)], [None, Some(false)]);
    }

    #[test]
    fn names_the_line_of_a_fraction() {
        let error = bounded(&history("0 done add 1; 0 done add 0.5"), &mut Analysis::default()).unwrap_err();
        assert_eq!((error.line, error.problem.as_str()), (2, "value: must be an integer of at most 64 bits, not 0.5"));
    }
}
