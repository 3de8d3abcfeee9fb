//! A short notation for histories in tests.

use serde_json::Value;

use crate::{Analysis, Checker, Event, Locator, Malformed, Op, Options, Outcome};

/// Parses events of the form `PROCESS TYPE F [VALUE]`, separated by semicolons. The nth event is on line n. The type
/// `final` invokes a final operation, and `done` is an invocation directly followed by its `ok`, on one line.
pub fn history(text: &'static str) -> Vec<Op> {
    let mut ops: Vec<Op> = Vec::new();
    for (line, entry) in (1..).zip(text.split(';')) {
        let mut words = entry.trim().splitn(4, ' ');
        let [process, kind, f] = [(); 3].map(|()| words.next().unwrap());
        let value: Value = words.next().map_or(Value::Null, |json| serde_json::from_str(json).unwrap());
        let event = |offset| Event { order: 2 * line as u32 + offset, line, value: value.clone() };
        if matches!(kind, "invoke" | "final" | "done") {
            let op = Op::invoked(process.to_owned(), f, event(0), Locator::Line);
            ops.push(Op { is_final: kind == "final", ..op });
        }
        let outcome = match kind {
            "ok" | "done" => Outcome::Ok,
            "fail" => Outcome::Failed,
            "info" => Outcome::Unknown,
            _ => continue,
        };
        let op = ops.iter_mut().rfind(|op| op.process == process).unwrap();
        (op.end, op.outcome) = (Some(event(1)), outcome);
    }
    ops
}

/// Runs a checker on a history in the notation of [`history`].
pub fn analyze(text: &'static str, checker: impl Fn(&[Op], &mut Analysis) -> Result<(), Malformed>) -> Analysis {
    let mut analysis = Analysis::default();
    checker(&history(text), &mut analysis).unwrap();
    analysis
}

/// Like [`analyze`], for a whole checker with its default options.
pub fn judge(text: &'static str, checker: Checker) -> Analysis {
    analyze(text, |history, analysis| checker.check(history, &Options::default(), analysis))
}
