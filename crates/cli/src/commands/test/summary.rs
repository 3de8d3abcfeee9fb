//! The statistics of a test, and its output in a terminal.

use std::io::{self, Write};
use std::path::Path;

use histories::performance::quantiles_us;
use maelstrom::{FunctionStats, Recording, Report, Test, Traffic, Workload};

use super::{next_steps, store};
use crate::anomalies;

/// A finished test.
pub struct Summary<'a> {
    pub test: &'a Test,
    pub recording: &'a Recording,
    pub report: &'a Report,
    pub folder: &'a Path,
}

fn latencies(latencies_us: &[u64]) -> Option<String> {
    let [median, p99, max] = quantiles_us(latencies_us)?.map(|us| us as f64 / 1_000.0);
    Some(format!("median {median:.1} ms, p99 {p99:.1} ms, max {max:.1} ms"))
}

impl Summary<'_> {
    /// Returns the statistics as labeled lines. An empty label continues the line before.
    pub fn statistics(&self) -> Vec<(&'static str, String)> {
        let Self { test, recording, report, .. } = self;
        let (nodes, clients, partitions, seed) = (test.nodes.len(), test.clients, recording.partitions, test.seed);
        let workload = test.workload.name();
        let mut lines = vec![
            ("test", format!("{workload}, nodes: {nodes}, clients: {clients}, partitions: {partitions}, seed: {seed}")),
            ("operations", format!("{}{}", recording.history.ops.len(), anomalies::counts(&report.analysis))),
        ];
        for (f, FunctionStats { ok, fail, info, .. }) in &recording.history.stats {
            lines.push(("", format!("{f}: {ok} ok, {fail} failed, {info} unknown")));
        }
        let Traffic { server_messages, lost_messages, .. } = recording.traffic;
        let per_operation = recording.messages_per_operation();
        lines.push((
            "messages",
            format!("{server_messages} between servers, {per_operation:.1} per operation, {lost_messages} lost"),
        ));
        if test.workload == Workload::Kafka {
            let per_operation = recording.messages_per_maelstrom_operation();
            lines.push((
                "",
                format!("{per_operation:.1} per operation if a commit is part of its poll, as in Maelstrom"),
            ));
        }
        lines.extend(latencies(&report.latencies_us).map(|text| ("latency", text)));
        lines.extend(latencies(&report.stable_latencies_us).map(|text| ("stable in", text)));
        lines
    }

    pub fn print(&self, out: &mut impl Write) -> io::Result<()> {
        anomalies::print(&self.report.analysis, out)?;
        let mut lines = self.statistics();
        lines.push(("files", self.folder.display().to_string()));
        lines.push(("report", self.folder.join(store::REPORT).display().to_string()));
        lines.extend(next_steps::open(self.folder).map(|command| ("replay", command)));
        writeln!(out)?;
        lines.iter().try_for_each(|(label, text)| writeln!(out, "{label:12}{text}"))
    }
}
