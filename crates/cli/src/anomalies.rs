//! Prints the analysis of a history, for `check-history` and `test`.

use std::io::{self, Write};

use console::style;
use histories::{Analysis, Anomaly};
use lab::input::text::escape_controls;

/// Prints the verdict, then a witness for each kind of anomaly.
pub fn print(analysis: &Analysis, out: &mut impl Write) -> io::Result<()> {
    match (analysis.valid(), &analysis.inconclusive) {
        (Some(false), _) => writeln!(out, "{}: {}", style("invalid").red().bold(), analysis.kinds().join(", "))?,
        (_, Some(reason)) => writeln!(out, "{}: {}", style("unknown").yellow(), escape_controls(reason))?,
        _ => writeln!(out, "{}", style("valid").green())?,
    }
    for Anomaly { kind, count, witness, .. } in &analysis.anomalies {
        let more = if *count > 1 { format!(" (first of {count})") } else { String::new() };
        for (index, text) in witness.iter().map(|text| escape_controls(text)).enumerate() {
            match index {
                0 => writeln!(out, "  {}{more}: {text}", style(kind).bold())?,
                _ => writeln!(out, "    {text}")?,
            }
        }
    }
    Ok(())
}

/// Returns the analysis's totals as "name: count, …", each with a comma before it.
pub fn counts(analysis: &Analysis) -> String {
    analysis.counts.iter().map(|(name, count)| format!(", {name}: {count}")).collect()
}
