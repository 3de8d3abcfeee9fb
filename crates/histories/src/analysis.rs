//! The result of checking a history.

use serde_json::{Map, Value, json};

/// One kind of violation, with its earliest instance.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Anomaly {
    /// The stable name of the kind, such as `lost` or `G1c`.
    pub kind: String,
    /// The number of instances.
    pub count: u64,
    /// The line at which the earliest instance is complete.
    pub line: usize,
    /// That instance in plain words: a sentence, then any steps that it refers to.
    pub witness: Vec<String>,
}

/// The life of an element that reached all readers in the end.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Stable {
    /// The event at which it became known.
    pub known: u32,
    /// The invocation of the last read that missed it, if that came later.
    pub last_missed: Option<u32>,
}

/// The findings of one or more checkers.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Analysis {
    /// The violations, earliest first.
    pub anomalies: Vec<Anomaly>,
    /// Named totals, such as the number of stale elements.
    pub counts: Vec<(&'static str, u64)>,
    /// The reason why the history cannot show that the system is correct.
    pub inconclusive: Option<String>,
    /// Assumptions, and findings that are not violations.
    pub warnings: Vec<String>,
    /// For a set, the elements that reached all readers.
    pub stable: Vec<Stable>,
}

impl Analysis {
    /// Returns whether the history is valid, or `None` if it is inconclusive.
    #[must_use]
    pub fn valid(&self) -> Option<bool> {
        match (self.anomalies.is_empty(), &self.inconclusive) {
            (false, _) => Some(false),
            (true, Some(_)) => None,
            (true, None) => Some(true),
        }
    }

    /// Records an instance of an anomaly. `sentence` is called only if it is the earliest of its kind so far.
    pub fn report(&mut self, kind: &str, line: usize, sentence: impl FnOnce() -> String) {
        self.report_steps(kind, line, || vec![sentence()]);
    }

    /// Like [`report`](Self::report), for a witness with steps.
    pub fn report_steps(&mut self, kind: &str, line: usize, witness: impl FnOnce() -> Vec<String>) {
        let mut count = 1;
        if let Some(position) = self.anomalies.iter().position(|known| known.kind == kind) {
            self.anomalies[position].count += 1;
            if self.anomalies[position].line <= line {
                return;
            }
            count = self.anomalies.remove(position).count;
        }
        let position = self.anomalies.partition_point(|known| known.line <= line);
        self.anomalies.insert(position, Anomaly { kind: kind.to_owned(), count, line, witness: witness() });
    }

    /// Adds to a named total.
    pub fn count(&mut self, name: &'static str, amount: usize) {
        match self.counts.iter_mut().find(|(known, _)| *known == name) {
            Some((_, total)) => *total += amount as u64,
            None => self.counts.push((name, amount as u64)),
        }
    }

    /// Returns the kinds of the anomalies, earliest first.
    #[must_use]
    pub fn kinds(&self) -> Vec<&str> {
        self.anomalies.iter().map(|anomaly| anomaly.kind.as_str()).collect()
    }

    /// Returns the fields `valid`, `anomalies`, `inconclusive`, `counts` and `warnings`.
    #[must_use]
    pub fn to_json(&self) -> Value {
        let anomaly = |Anomaly { kind, count, line, witness }: &Anomaly| json!({"kind": kind, "count": count, "line": line, "witness": witness});
        let mut counts = Map::new();
        for &(name, count) in &self.counts {
            counts.insert(name.into(), count.into());
        }
        json!({
            "valid": self.valid(), "anomalies": self.anomalies.iter().map(anomaly).collect::<Vec<_>>(),
            "inconclusive": self.inconclusive, "counts": counts, "warnings": self.warnings,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keeps_the_earliest_instance_of_each_kind_in_line_order() {
        let mut analysis = Analysis::default();
        for (kind, line) in [("a", 9), ("b", 5), ("a", 3), ("a", 7)] {
            analysis.report(kind, line, || format!("at {line}"));
        }
        assert_eq!(analysis.kinds(), ["a", "b"]);
        assert_eq!((analysis.anomalies[0].count, analysis.anomalies[0].witness[0].as_str()), (3, "at 3"));
    }
}
