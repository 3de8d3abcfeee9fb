//! A parsed history of a workload with a checker of its own, and the verdict on it.

use histories::{Analysis, Checker, Malformed, Model, Op, Options, Parts};
use serde_json::Value;

use super::{Source, bad_init, malformed};
use lab::InputError;
use lab::input::text::escape_controls;

/// A history for a [`Checker`].
pub struct WorkloadHistory {
    source: Source,
    parts: Parts,
}

/// The verdict on a [`WorkloadHistory`].
pub struct WorkloadVerdict {
    /// The findings. Their text has no control characters.
    pub analysis: Analysis,
    /// The name of the format, given or detected.
    pub format: &'static str,
    /// The name of the model, given or detected.
    pub model: &'static str,
    /// The names of the isolation levels that were checked; empty without transactions.
    pub isolation: Vec<&'static str>,
    /// The number of invocations.
    pub operations: usize,
    /// The number of non-blank lines without a client event.
    pub skipped_lines: usize,
}

impl WorkloadHistory {
    pub(super) fn new(source: Source, ops: Vec<Op>, checker: Checker) -> Result<Self, Malformed> {
        Ok(Self { source, parts: Parts::new(ops, checker)? })
    }

    /// Returns the checker, given or detected.
    #[must_use]
    pub const fn checker(&self) -> Checker {
        self.parts.checker()
    }

    /// Checks the history.
    ///
    /// # Errors
    ///
    /// Fails if a value or the initial value does not fit the workload.
    pub fn judge(&self, options: &Options) -> Result<WorkloadVerdict, InputError> {
        let (checker, mut analysis) = (self.checker(), Analysis::default());
        checker.check_init(&options.init).map_err(bad_init)?;
        self.parts.check(options, &mut analysis).map_err(malformed)?;
        let mut warnings = self.source.warnings(Model::Checker(checker), analysis.valid() == Some(false));
        warnings.append(&mut analysis.warnings);
        analysis.warnings = warnings;
        let witnesses = analysis.anomalies.iter_mut().flat_map(|anomaly| &mut anomaly.witness);
        for text in witnesses.chain(&mut analysis.inconclusive).chain(&mut analysis.warnings) {
            *text = escape_controls(text);
        }
        Ok(WorkloadVerdict {
            analysis,
            format: self.source.format.name(),
            model: Model::Checker(checker).name(),
            isolation: checker.isolation(options).iter().map(|level| level.name()).collect(),
            operations: self.parts.operations(),
            skipped_lines: self.source.skipped_lines,
        })
    }
}

impl WorkloadVerdict {
    /// Returns the output of `check-history --json`.
    #[must_use]
    pub fn to_json(&self) -> Value {
        let mut json = self.analysis.to_json();
        json["operations"] = self.operations.into();
        json["skipped_lines"] = self.skipped_lines.into();
        json["format"] = self.format.into();
        json["model"] = self.model.into();
        json["consistency_models"] = self.isolation.as_slice().into();
        json
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::super::{Parsed, parse};
    use super::*;

    fn judge(log: &str, workload: Option<Checker>, init: Value) -> Result<WorkloadVerdict, InputError> {
        match parse(&log.replace(';', "\n"), None, workload.map(Model::Checker))? {
            Parsed::Workload(history) => history.judge(&Options { init, ..Options::default() }),
            Parsed::Object(_) => panic!("detected as an object"),
        }
    }

    #[test]
    fn detects_each_workload_and_finds_its_anomaly() {
        for (log, model, kind) in [
            ("0 :invoke :add 2;0 :ok :add 2;1 :invoke :read nil;1 :ok :read 1", "counter", "read-too-low"),
            (
                "0 :invoke :add [7 2];0 :ok :add [7 2];1 :invoke :read [7 nil];1 :ok :read [7 3]",
                "counter",
                "read-too-high",
            ),
            ("0 :invoke :transfer {:amount 6};1 :invoke :read nil;1 :ok :read {0 -1, 1 11}", "bank", "negative-value"),
            (
                "0 :invoke :txn [[:append 1 1]];0 :fail :txn nil;1 :invoke :txn [[:r 1 nil]];1 :ok :txn [[:r 1 [1]]]",
                "list-append",
                "G1a",
            ),
            (
                "0 :invoke :write [[:w 1 1]];0 :fail :write nil;1 :invoke :read [[:r 1 nil]];1 :ok :read [[:r 1 1]]",
                "rw-register",
                "G1a",
            ),
            (
                "{:process 0 :type :invoke :value [[:w :x 1]]};{:process 0 :type :ok :value [[:w :x 1] [:r :x 2]]}",
                "rw-register",
                "garbage-read",
            ),
        ] {
            let verdict = judge(log, None, Value::Null).unwrap();
            assert_eq!((verdict.model, verdict.analysis.kinds()), (model, vec![kind]), "{log}");
        }
    }

    #[test]
    fn reads_the_short_forms_of_elle() {
        let stale = "{@ :type :invoke :value [[:append 1 2]]};{@ :type :ok :value [[:append 1 2]]};\
                     {@ :type :invoke :value [[:r 1]]};{@ :type :ok :value [[:r 1 nil]]}";
        let kinds = |log: &str| judge(log, None, Value::Null).unwrap().analysis.kinds().join(" ");
        assert_eq!(kinds(&stale.replace('@', "")), "G-single-realtime");
        assert!(kinds(&stale.replace('@', ":process 0 :f nil")).starts_with("G-single-process"));
        assert_eq!(kinds("{:type :ok :value [[:w 1 2]]};{:type :ok :value [[:r 1 nil]]}"), "");
        assert_eq!(kinds("0 :ok :txn [[:r 1 nil] [:w 2 1]];1 :ok :txn [[:r 2 nil] [:w 1 1]]"), "G2-item");
        assert_eq!(kinds("0 :fail :txn [[:r 1] [:w 1 2]];1 :ok :txn [[:r 1 2]]"), "G1a");
        let truncated = judge("0 :ok :txn [[:w 1 1]];0 :invoke :txn [[:w 1 2]]", None, Value::Null).err().unwrap();
        assert_eq!(truncated.to_string(), "line 1: process 0 completes an operation that it has not invoked");
    }

    #[test]
    fn registers_may_have_an_initial_value() {
        let log = "0 :ok :txn [[:r 1 0] [:w 1 4]];1 :ok :txn [[:r 1 4]]";
        assert_eq!(judge(log, None, json!(0)).unwrap().analysis.valid(), Some(true));
        let analysis = judge(log, None, Value::Null).unwrap().analysis;
        assert!(analysis.anomalies[0].witness[0].ends_with("an unset key must read as null"));
        assert!(judge(log, None, json!(4)).err().unwrap().to_string().contains("4 is also the initial value"));
    }

    #[test]
    fn independent_sets_are_checked_one_by_one() {
        let log = "0 :invoke :add [1 5];0 :ok :add [1 5];0 :invoke :read [1 nil];0 :ok :read [1 #{5}];\
                   0 :invoke :read [2 nil];0 :ok :read [2 #{}];0 :invoke :read [1 nil];0 :ok :read [5]";
        assert_eq!(judge(log, Some(Checker::SetFull), Value::Null).unwrap().analysis.valid(), Some(true));
    }

    #[test]
    fn final_reads_are_honored_and_an_assumed_model_is_named() {
        let counter = "{:process 0 :type :invoke :f :add :value 3};{:process 0 :type :ok :f :add :value 3};\
                       {:process 1 :type :invoke :f :read};{:process 1 :type :ok :f :read :value 0};\
                       {:process 1 :type :invoke :f :read @};{:process 1 :type :ok :f :read :value 3 @}";
        let marked = counter.replace('@', ":final? true");
        let analysis = |log: &str, checker| judge(log, checker, Value::Null).unwrap().analysis;
        assert_eq!(analysis(&marked, None).valid(), Some(true));
        assert!(analysis(&marked, None).warnings[0].ends_with("the model counter checks every read"));
        assert_eq!(analysis(&marked.replace(":value 3 :", ":value 2 :"), None).kinds(), ["wrong-sum"]);
        let strict = analysis(&marked, Some(Checker::Counter));
        assert_eq!((strict.kinds(), strict.warnings.len()), (vec!["read-too-low"], 0));
        let unmarked = counter.replace('@', "");
        assert!(analysis(&unmarked, None).warnings[0].starts_with("the model counter was assumed"));
        assert_eq!(analysis(&unmarked, Some(Checker::EventualCounter)).valid(), None);
    }

    #[test]
    fn errors_name_their_place() {
        let error = |log, workload, init| judge(log, Some(workload), init).err().unwrap().to_string();
        let read = "0 :invoke :read nil;0 :ok :read 5";
        assert_eq!(
            error(read, Checker::Bank, Value::Null),
            "line 2: value: must be a map from accounts to integer balances, not 5"
        );
        assert_eq!(error(read, Checker::Counter, json!(3)), "init: cannot be set for the model counter");
        assert_eq!(
            error("0 :invoke :cas [1 2]", Checker::Counter, Value::Null),
            "line 1: f: this model has no \"cas\"; it has read, add"
        );
    }
}
