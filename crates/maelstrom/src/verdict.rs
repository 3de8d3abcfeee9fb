//! Judges the recording of a test.

use histories::performance::quantiles_us;
use histories::{Analysis, Malformed, Options, Stable, availability};
use serde_json::{Value, json};

use crate::history::{FunctionStats, History};
use crate::numbers;
use crate::runner::{Abort, Recording};
use crate::settings::Test;

/// One `cas` in five matches, so about one correct test in a thousand begins with this many mismatches.
const MISMATCHES_MAX: u64 = 30;
/// With fewer requests than this, a low rate may be chance.
const RATE_SAMPLE_MIN: u64 = 100;
/// A delivery that is later than this can cause timeouts.
const LAG_MAX_US: u64 = 1_000_000;

/// The verdict on a test, with its latencies.
#[derive(Clone, Debug, Default)]
pub struct Report {
    /// The anomalies. Their witnesses refer to the lines of [`History::text`].
    pub analysis: Analysis,
    /// The time from request to reply of each successful operation, ascending.
    pub latencies_us: Vec<u64>,
    /// For sets and broadcasts, the time from each element's acknowledgment until the last read that missed it, ascending.
    pub stable_latencies_us: Vec<u64>,
}

/// Checks a recording against its workload, the protocol and the required availability.
#[must_use]
pub fn analyze(test: &Test, recording: &Recording) -> Report {
    let history = &recording.history;
    let mut report = Report::default();
    let options = Options { isolation: test.isolation.clone(), ..Options::default() };
    if let Err(Malformed { line, problem }) =
        histories::check_workload(test.workload, &history.ops, &options, &mut report.analysis)
    {
        report.analysis.report("malformed-reply", line, || format!("line {line}: {problem}"));
    }
    if test.interval_us.is_none() {
        // Without a load, only a failed final read leaves something unchecked.
        if history.ops.iter().rev().take(test.clients as usize).all(|read| read.result().is_some()) {
            report.analysis.inconclusive = None;
        }
        report.analysis.warnings.push("the rate is 0, so only the setup and any final reads were tested".into());
    }
    if recording.abort.is_some() || !history.malformed.is_empty() {
        // The cause is reported instead.
        report.analysis.anomalies.retain(|anomaly| anomaly.kind != "missing-echo");
    }
    check_replies(history, &mut report.analysis);
    match &recording.abort {
        None => {
            availability::check(&history.ops, test.availability_ppm, &mut report.analysis);
            check_rate(test, history, &mut report.analysis);
        }
        Some(Abort::Interrupted) => report.analysis.inconclusive = Some("the test was interrupted".into()),
        Some(Abort::Node { node, kind, problem }) => {
            report.analysis.report(kind, history.lines(), || format!("{} {problem}", test.nodes[*node]));
        }
    }
    if recording.lag_us > LAG_MAX_US {
        report.analysis.warnings.push(format!(
            "messages were delivered up to {} ms late, so an overloaded machine may have affected the verdict",
            recording.lag_us / 1_000
        ));
    }
    if history.is_full() {
        report.analysis.warnings.push("the history reached its size limit, so the load stopped early".into());
    }
    for text in report.analysis.anomalies.iter_mut().flat_map(|anomaly| &mut anomaly.witness) {
        *text = numbers::unwrap_text(text);
    }
    report.latencies_us =
        history.ops.iter().filter_map(|op| Some(history.span_us(op.call.order, op.result()?.order))).collect();
    report.latencies_us.sort_unstable();
    let spread_us = |stable: &Stable| stable.last_missed.map_or(0, |missed| history.span_us(stable.known, missed));
    report.stable_latencies_us = report.analysis.stable.iter().map(spread_us).collect();
    report.stable_latencies_us.sort_unstable();
    report
}

/// Warns if the clients sent less than half of the load.
fn check_rate(test: &Test, history: &History, analysis: &mut Analysis) {
    let planned = test.interval_us.map_or(0, |interval_us| test.time_limit_us / interval_us);
    let sent = history.ops.iter().filter(|op| !op.is_final).count() as u64;
    if planned >= RATE_SAMPLE_MIN && 2 * sent < planned && !history.is_full() {
        analysis.warnings.push(format!(
            "the clients sent only {sent} of about {planned} requests, because they waited for replies; \
             the nodes are slow or cut off, or the machine is overloaded"
        ));
    }
}

/// Reports malformed replies, and functions that the nodes never carried out.
fn check_replies(history: &History, analysis: &mut Analysis) {
    for (index, problem) in &history.malformed {
        let op = &history.ops[*index];
        analysis.report("malformed-reply", op.line(), || format!("in the reply to {}, {problem}", op.name()));
    }
    if !history.malformed.is_empty() {
        return;
    }
    for (f, stats) in history.stats.iter().filter(|(_, stats)| stats.ok == 0) {
        let first_error = history.ops.iter().filter(|op| op.f == *f).find_map(|op| Some((op, op.error.as_ref()?)));
        let Some((op, error)) = first_error else { continue };
        if (1..MISMATCHES_MAX).contains(&stats.mismatched) {
            analysis.inconclusive = Some("no cas succeeded, which may be chance in so short a test".into());
        } else {
            let sentence =
                || format!("no {f} succeeded, out of {}; {} got {error}", stats.fail + stats.info, op.name());
            analysis.report("never-succeeds", op.line(), sentence);
        }
    }
}

impl Report {
    /// Appends an excerpt of stderr and the path of its log to the witness against the node that ended the test.
    pub fn add_stderr(&mut self, recording: &Recording, lines: Vec<String>, log: &str) {
        if let Some(Abort::Node { kind, .. }) = &recording.abort
            && let Some(anomaly) = self.analysis.anomalies.iter_mut().find(|anomaly| anomaly.kind == *kind)
        {
            anomaly.witness.extend(lines.into_iter().map(|line| format!("stderr: {line}")));
            anomaly.witness.push(format!("full log: {log}"));
        }
    }

    /// Returns the output of `netsplit test --json`.
    #[must_use]
    pub fn to_json(&self, test: &Test, recording: &Recording) -> Value {
        let quantiles = |latencies_us| {
            quantiles_us(latencies_us).map(|[median, p99, max]| json!({"median": median, "p99": p99, "max": max}))
        };
        let mut json = self.analysis.to_json();
        json["workload"] = test.workload.name().into();
        json["seed"] = test.seed.into();
        json["operations"] = recording.history.ops.len().into();
        json["functions"] = json!({});
        for (f, FunctionStats { ok, fail, info, .. }) in &recording.history.stats {
            json["functions"][f] = json!({"ok": ok, "fail": fail, "info": info});
        }
        json["partitions"] = recording.partitions.into();
        let traffic = recording.traffic;
        json["messages"] = json!({"clients": traffic.client_messages, "servers": traffic.server_messages, "lost": traffic.lost_messages});
        json["messages_per_operation"] = recording.messages_per_operation().into();
        json["messages_per_maelstrom_operation"] = recording.messages_per_maelstrom_operation().into();
        json["latency_us"] = quantiles(&self.latencies_us).into();
        json["stable_latency_us"] = quantiles(&self.stable_latencies_us).into();
        json
    }
}

impl Recording {
    /// Returns the index of the node that ended the test.
    #[must_use]
    pub const fn culprit(&self) -> Option<usize> {
        match self.abort {
            Some(Abort::Node { node, .. }) => Some(node),
            _ => None,
        }
    }

    /// Returns the number of messages among nodes and services, per client operation.
    #[must_use]
    pub fn messages_per_operation(&self) -> f64 {
        self.traffic.server_messages as f64 / self.history.ops.len().max(1) as f64
    }

    /// Like [`messages_per_operation`](Self::messages_per_operation), as Maelstrom counts: a commit is part of its poll.
    #[must_use]
    pub fn messages_per_maelstrom_operation(&self) -> f64 {
        let operations = self.history.ops.iter().filter(|op| op.f != "commit_offsets").count();
        self.traffic.server_messages as f64 / operations.max(1) as f64
    }
}
