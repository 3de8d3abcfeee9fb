//! Runs test programs, shows their output as it comes, counts their results, and prints a table.

use std::process::Command;
use std::time::{Duration, Instant};
use std::{panic, thread};

use super::timing::{self, CpuTicks, Timings};
use crate::{proc, stopwatch};

/// How many of the slowest entries a breakdown lists.
const SLOWEST: usize = 12;

#[derive(Default)]
pub struct Report {
    rows: Vec<Row>,
    /// Where the suites' time went, each with a heading.
    breakdowns: Vec<(String, Timings)>,
    /// The first lines of each failed test's error message.
    failures: Vec<String>,
}

struct Row {
    name: &'static str,
    count: Count,
    seconds: f64,
    idle_percent: Option<u64>,
    note: String,
}

/// The clocks at the start of a suite.
struct Start {
    time: Instant,
    cpu: Option<CpuTicks>,
}

impl Start {
    fn now() -> Self {
        Self { time: Instant::now(), cpu: CpuTicks::now() }
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Count {
    passed: u32,
    failed: u32,
}

impl Report {
    /// Something that is right or wrong as a whole, like formatting.
    pub fn step(&mut self, name: &'static str, command: Command) -> bool {
        self.act(name, || match proc::stream(command, name, |line| println!("{line}"))?.ok {
            true => Ok(()),
            false => Err("see its output above".into()),
        })
    }

    pub fn act(&mut self, name: &'static str, action: impl FnOnce() -> Result<(), String>) -> bool {
        self.produce(name, action).is_some()
    }

    /// Like [`Self::act`], and returns the action's value.
    pub fn produce<T>(&mut self, name: &'static str, action: impl FnOnce() -> Result<T, String>) -> Option<T> {
        println!("\n== {name}");
        let started = Start::now();
        let result = action();
        let count = Count { passed: u32::from(result.is_ok()), failed: u32::from(result.is_err()) };
        self.push(name, started, count, result.as_ref().err().cloned().unwrap_or_default());
        result.ok()
    }

    /// A program that runs many tests and prints how many. One that runs none has failed.
    pub fn suite(&mut self, name: &'static str, command: Result<Command, String>, count: fn(&str) -> Count) {
        println!("\n== {name}");
        let started = Start::now();
        let finished = command.and_then(|command| proc::stream(command, name, |line| println!("{line}")));
        let (count, note) = match finished {
            Ok(finished) => {
                for (kind, timings) in timing::breakdowns(&finished.text) {
                    self.breakdowns.push((format!("{name}, slowest {kind}"), timings));
                }
                self.failures.extend(failures(&finished.text).map(str::to_owned));
                verdict(count(&finished.text), finished.ok)
            }
            Err(message) => (Count { passed: 0, failed: 1 }, message),
        };
        self.push(name, started, count, note);
    }

    /// Runs two sequences of suites at the same time, and returns the result of the first.
    pub fn in_parallel<T>(&mut self, first: impl FnOnce(&mut Self) -> T, second: impl FnOnce(&mut Self) + Send) -> T {
        let mut other = Self::default();
        let result = thread::scope(|scope| {
            let running = scope.spawn(|| second(&mut other));
            let result = first(self);
            running.join().unwrap_or_else(|cause| panic::resume_unwind(cause));
            result
        });
        self.rows.extend(other.rows);
        self.breakdowns.extend(other.breakdowns);
        self.failures.extend(other.failures);
        result
    }

    /// Records that a suite did not run, and why. That is neither a pass nor a failure.
    pub fn not_run(&mut self, name: &'static str, reason: &str) {
        self.push(name, Start::now(), Count::default(), format!("not run: {reason}"));
    }

    fn push(&mut self, name: &'static str, started: Start, count: Count, note: String) {
        if !note.is_empty() {
            println!("{name}: {note}");
        }
        let idle_percent = CpuTicks::now().zip(started.cpu).and_then(|(now, before)| now.idle_percent_since(before));
        self.rows.push(Row { name, count, seconds: started.time.elapsed().as_secs_f64(), idle_percent, note });
    }

    pub fn failed(&self) -> u32 {
        self.rows.iter().map(|row| row.count.failed).sum()
    }

    /// `elapsed` is less than the sum of the rows where suites ran in parallel.
    pub fn print(&self, elapsed: Duration) {
        let page_build = ("page build, steps".to_owned(), timing::totals(stopwatch::steps()));
        for (heading, timings) in self.breakdowns.iter().chain([&page_build]).filter(|(_, all)| !all.is_empty()) {
            println!("\n{heading}, in seconds");
            for (name, seconds) in timings.iter().take(SLOWEST) {
                println!("{seconds:>8.1}  {name}");
            }
        }
        println!("\n{:<14}{:>8}{:>8}{:>9}{:>10}", "suite", "passed", "failed", "seconds", "CPU idle");
        for Row { name, count, seconds, idle_percent, note } in &self.rows {
            let idle = idle_percent.map(|percent| format!("{percent} %")).unwrap_or_default();
            println!("{name:<14}{:>8}{:>8}{seconds:>9.1}{idle:>10}  {note}", count.passed, count.failed);
        }
        println!("{:<30}{:>9.1}", "total", elapsed.as_secs_f64());
        // Failures are repeated here, because CI often keeps only the end of a log.
        if !self.failures.is_empty() {
            println!("\nwhat failed\n{}", self.failures.join("\n"));
        }
        let passed: u32 = self.rows.iter().map(|row| row.count.passed).sum();
        println!("\n{passed} passed, {} failed", self.failed());
    }
}

/// Holds the counts against the exit status: a crash or a compile error fails without any failed test.
fn verdict(count: Count, ok: bool) -> (Count, String) {
    if !ok && count.failed == 0 {
        return (Count { failed: 1, ..count }, "ended with an error".into());
    }
    if count == Count::default() {
        return (Count { passed: 0, failed: 1 }, "no test was executed".into());
    }
    (count, String::new())
}

/// Adds up cargo's lines `test result: ok. 5 passed; 0 failed; 0 ignored; …`.
pub fn count_cargo(text: &str) -> Count {
    let lines = text.lines().filter_map(|line| line.strip_prefix("test result: "));
    lines.fold(Count::default(), |sum, line| Count {
        passed: sum.passed + number_before(line, "passed"),
        failed: sum.failed + number_before(line, "failed"),
    })
}

/// The first lines of each failure report: cargo's `---- name stdout ----`, Playwright's `  1) file › name`.
fn failures(text: &str) -> impl Iterator<Item = &str> {
    let numbered =
        |line: &str| line.trim().split_once(") e2e").is_some_and(|(number, _)| number.parse::<u32>().is_ok());
    let mut left = 0_u32;
    let lines = text.lines().filter(|line| !line.trim().is_empty()).filter(move |line| {
        left = if numbered(line) || line.ends_with(" stdout ----") { 20 } else { left.saturating_sub(1) };
        left > 0
    });
    lines.take(80)
}

/// Reads Playwright's closing lines `  2 failed`, `  5 passed (3.1s)`. What did not run or passed only at the second
/// try counts as failed.
pub fn count_playwright(text: &str) -> Count {
    let mut count = Count::default();
    for line in text.lines() {
        let Some((number, rest)) = line.trim().split_once(' ') else { continue };
        let Ok(number) = number.parse::<u32>() else { continue };
        match rest {
            "failed" | "flaky" | "interrupted" | "skipped" | "did not run" => count.failed += number,
            _ if rest == "passed" || rest.starts_with("passed (") => count.passed += number,
            _ => {}
        }
    }
    count
}

/// Reads a line that is `N passed, N failed`.
pub fn count_plain(text: &str) -> Count {
    let is_count = |line: &&str| line.ends_with(" failed") && line.contains(" passed, ");
    let line = text.lines().rfind(is_count).unwrap_or_default();
    Count { passed: number_before(line, "passed"), failed: number_before(line, "failed") }
}

fn number_before(line: &str, word: &str) -> u32 {
    let words: Vec<&str> = line.split([' ', ';', ',']).filter(|part| !part.is_empty()).collect();
    let at = words.iter().position(|other| *other == word);
    at.and_then(|at| words.get(at.checked_sub(1)?)?.parse().ok()).unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_failure_beside_other_suites_is_counted() {
        let mut report = Report::default();
        let passes = |report: &mut Report| report.act("first", || Ok(()));
        assert!(report.in_parallel(passes, |report| assert!(!report.act("second", || Err("broken".into())))));
        assert_eq!(report.rows.iter().map(|row| row.name).collect::<Vec<_>>(), ["first", "second"]);
        assert_eq!(report.failed(), 1);
    }

    #[test]
    fn cargos_counts_add_up() {
        let text = "test result: ok. 5 passed; 0 failed; 0 ignored; 0 measured; 0 filtered out; finished in 0.01s\n\
                    test result: FAILED. 2 passed; 1 failed; 0 ignored\n";
        assert_eq!(count_cargo(text), Count { passed: 7, failed: 1 });
        assert_eq!(count_cargo("error: could not compile"), Count::default());
    }

    #[test]
    fn playwrights_counts_are_read() {
        let text = "Running 9 tests using 1 worker\n  1 failed\n    a.spec.mjs:3:1 › 4 passed\n  1 did not run\n  7 passed (12.3s)\n";
        assert_eq!(count_playwright(text), Count { passed: 7, failed: 2 });
        assert_eq!(count_playwright("  2 passed (1.0m)\n  1 flaky\n"), Count { passed: 2, failed: 1 });
    }

    #[test]
    fn what_failed_is_found_again() {
        let text = "  ✓ 1 e2e/a.spec.mjs › fine\n  1) e2e/b.spec.mjs:3:1 › broken\n\n    Expected: 2\n";
        assert_eq!(failures(text).collect::<Vec<_>>(), ["  1) e2e/b.spec.mjs:3:1 › broken", "    Expected: 2"]);
        assert_eq!(failures("test a ... ok\n---- b stdout ----\npanicked").count(), 2);
    }

    #[test]
    fn plain_counts_are_read() {
        assert_eq!(count_plain("x\n4 passed, 1 failed\n"), Count { passed: 4, failed: 1 });
        assert_eq!(count_plain("nothing"), Count::default());
    }

    #[test]
    fn silence_and_crashes_are_failures() {
        assert_eq!(verdict(Count::default(), true).0.failed, 1);
        assert_eq!(verdict(Count::default(), false).0.failed, 1);
        assert_eq!(verdict(Count { passed: 3, failed: 0 }, false).0.failed, 1);
        assert_eq!(verdict(Count { passed: 3, failed: 0 }, true).0, Count { passed: 3, failed: 0 });
        assert_eq!(verdict(Count { passed: 3, failed: 2 }, false).0, Count { passed: 3, failed: 2 });
    }
}
