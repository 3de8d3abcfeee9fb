//! Prints the verdict and the statistics of a test.

use std::io::{self, Write};
use std::path::Path;

use histories::performance::quantiles_us;
use maelstrom::{FunctionStats, Recording, Report, Test, Traffic};

use crate::anomalies;

fn latencies(latencies_us: &[u64]) -> Option<String> {
    let [median, p99, max] = quantiles_us(latencies_us)?.map(|us| us as f64 / 1_000.0);
    Some(format!("median {median:.1} ms, p99 {p99:.1} ms, max {max:.1} ms"))
}

pub fn print(
    test: &Test,
    recording: &Recording,
    report: &Report,
    folder: &Path,
    out: &mut impl Write,
) -> io::Result<()> {
    anomalies::print(&report.analysis, out)?;
    let (nodes, clients, partitions, seed) = (test.nodes.len(), test.clients, recording.partitions, test.seed);
    let workload = test.workload.name();
    writeln!(
        out,
        "\ntest        {workload}, nodes: {nodes}, clients: {clients}, partitions: {partitions}, seed: {seed}"
    )?;
    writeln!(out, "operations  {}{}", recording.history.ops.len(), anomalies::counts(&report.analysis))?;
    for (f, FunctionStats { ok, fail, info, .. }) in &recording.history.stats {
        writeln!(out, "            {f}: {ok} ok, {fail} failed, {info} unknown")?;
    }
    let Traffic { server_messages, lost_messages, .. } = recording.traffic;
    let per_operation = recording.messages_per_operation();
    writeln!(
        out,
        "messages    {server_messages} between servers, {per_operation:.1} per operation, {lost_messages} lost"
    )?;
    if let Some(text) = latencies(&report.latencies_us) {
        writeln!(out, "latency     {text}")?;
    }
    if let Some(text) = latencies(&report.stable_latencies_us) {
        writeln!(out, "stable in   {text}")?;
    }
    writeln!(out, "files       {}", folder.display())?;
    writeln!(out, "diagram     netsplit open {}", folder.display())
}
