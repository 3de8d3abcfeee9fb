//! Checks the fields `time` and `index` against the line order, which is authoritative.

use serde_json::Value;

use super::at_line;
use lab::InputError;

#[derive(Default)]
pub(super) struct Times {
    /// The time of each operation's invocation, if it is a number.
    invoked: Vec<Option<f64>>,
    longest_operation: f64,
    /// The latest time seen so far, and its line.
    latest: (Value, usize),
    first_step_back: Option<StepBack>,
    largest_step_back: Option<StepBack>,
    /// The latest index, and its line.
    latest_index: (u64, usize),
    /// The first line whose index is lower than the one before, and the line of that one.
    first_lower_index: Option<(usize, usize)>,
}

#[derive(Clone, Copy)]
struct StepBack {
    line: usize,
    /// An earlier line with a later time.
    other_line: usize,
    /// The size of the step back. Zero if the times are strings.
    length: f64,
}

impl Times {
    /// Records an event of the operation with this index. Operations must be invoked in index
    /// order.
    pub(super) fn add(&mut self, index: usize, line: usize, time: Value) {
        match (self.invoked.get(index), time.as_f64()) {
            (None, time) => self.invoked.push(time),
            (Some(Some(invoked)), Some(time)) => self.longest_operation = self.longest_operation.max(time - invoked),
            _ => {}
        }
        let (latest, other_line) = (&self.latest.0, self.latest.1);
        let length = match (latest.as_f64().zip(time.as_f64()), latest.as_str().zip(time.as_str())) {
            (Some((latest, time)), _) if time < latest => latest - time,
            // ISO 8601 times of the same precision sort as text.
            (_, Some((latest, time))) if time.len() == latest.len() && time < latest => 0.0,
            _ if time.is_null() => return,
            _ => {
                self.latest = (time, line);
                return;
            }
        };
        let step = StepBack { line, other_line, length };
        self.first_step_back.get_or_insert(step);
        if self.largest_step_back.is_none_or(|largest| largest.length < length) {
            self.largest_step_back = Some(step);
        }
    }

    /// Records the field `index` of an event.
    pub(super) fn add_index(&mut self, line: usize, index: Option<u64>) {
        let Some(index) = index else { return };
        let (latest, other_line) = std::mem::replace(&mut self.latest_index, (index, line));
        if index < latest {
            self.first_lower_index.get_or_insert((line, other_line));
        }
    }

    /// Returns a warning if the indices do not ascend. They are not sorted, because joined files each count from zero.
    pub(super) fn check_indices(&self) -> Option<String> {
        let (line, other_line) = self.first_lower_index?;
        Some(format!(
            "line {line}: index is lower than on line {other_line}; the check follows the order of the lines, so sort \
             them if the index gives the real order"
        ))
    }

    /// Rejects a history in which time goes back by more than the longest operation lasts. A
    /// smaller step back may be a race between logging threads, and only produces a warning.
    pub(super) fn check(&self) -> Result<Option<String>, InputError> {
        if let Some(StepBack { line, other_line, length }) = self.largest_step_back
            && length > self.longest_operation
        {
            let problem = format!(
                "time: is earlier than on line {other_line}, by more than any operation lasts. Were several files joined? \
                 Sort the events by time, or remove the field if the lines are in real-time order"
            );
            return Err(at_line(line, problem));
        }
        Ok(self.first_step_back.map(|StepBack { line, other_line, .. }| {
            format!("line {line}: time is earlier than on line {other_line}; the check follows the order of the lines")
        }))
    }
}
