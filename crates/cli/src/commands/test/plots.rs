//! The report's plots of latency and throughput over time.
//!
//! Horizontal positions are percentages and vertical ones pixels, so a plot fits any width without scaling its text.

use histories::performance::{Bucket, Series, round_up};
use maelstrom::History;

const BUCKETS_MAX: u64 = 60;
/// The top and the bottom of the plotted area, in pixels. Marks' labels go above, and times below.
const TOP: f64 = 22.0;
const BOTTOM: f64 = 172.0;

/// The outcomes from the bottom of a bar up, with their style classes.
const OUTCOMES: [(&str, &str); 3] = [("ok", "ok"), ("failed", "failed"), ("open", "unknown, as after a timeout")];

/// Hatching, so that color alone does not tell the outcomes apart.
const PATTERNS: &str = r#"<svg class="patterns" aria-hidden="true"><defs>
<pattern id="failed" width="5" height="5" patternUnits="userSpaceOnUse" patternTransform="rotate(45)"><rect width="3.5" height="5"/></pattern>
<pattern id="open" width="4" height="4" patternUnits="userSpaceOnUse"><rect width="4" height="2"/></pattern></defs></svg>"#;

pub struct Plots<'a> {
    history: &'a History,
    series: Series,
    violation_us: Option<u64>,
}

fn duration(us: u64) -> String {
    if us >= 1_000_000 { format!("{} s", us as f64 / 1e6) } else { format!("{} ms", us as f64 / 1e3) }
}

/// Returns the pixel row of a share of the plotted height.
fn y(share: f64) -> f64 {
    BOTTOM - share * (BOTTOM - TOP)
}

fn gridline(share: f64, label: &str) -> String {
    let y = y(share);
    format!(
        r#"<line class="grid" x2="100%" y1="{y:.1}" y2="{y:.1}"/><text class="end" x="-6" y="{y:.1}" dy="4">{label}</text>"#
    )
}

fn key(shape: &str, label: &str) -> String {
    format!(r#"<span><svg width="14" height="14" aria-hidden="true">{shape}</svg>{label}</span>"#)
}

fn swatch(class: &str, label: &str) -> String {
    key(&format!(r#"<rect class="{class}" width="14" height="14"/>"#), label)
}

impl<'a> Plots<'a> {
    /// Plots a history, with a mark at the time of its first anomaly.
    pub fn new(history: &'a History, violation_us: Option<u64>) -> Self {
        Self { history, series: history.timings.series(BUCKETS_MAX), violation_us }
    }

    pub fn html(&self) -> String {
        if self.history.timings.operations.is_empty() {
            return "<h2>Latency and throughput</h2><p>No operation completed, so there is nothing to plot.</p>".into();
        }
        format!("{PATTERNS}\n{}\n{}", self.latency(), self.throughput())
    }

    fn end_us(&self) -> u64 {
        self.series.bucket_us * self.series.buckets.len() as u64
    }

    /// Returns a time as a percentage of the width.
    fn x(&self, time_us: u64) -> f64 {
        100.0 * time_us as f64 / self.end_us() as f64
    }

    /// Draws the partitions, the time axis and the marks around some data.
    fn figure(&self, description: &str, data: &str, mut legend: String) -> String {
        let (mut svg, height) = (String::new(), BOTTOM - TOP);
        for partition in self.history.timings.partitions_us() {
            let (x, width) = (self.x(partition.start), self.x(partition.end - partition.start));
            svg += &format!(r#"<rect class="partition" x="{x:.2}%" width="{width:.2}%" y="{TOP}" height="{height}"/>"#);
        }
        if !svg.is_empty() {
            legend += &swatch("partition", "partition");
        }
        for time_us in (0..=self.end_us()).step_by(round_up(self.end_us().div_ceil(6)) as usize) {
            let (x, seconds) = (self.x(time_us), time_us as f64 / 1e6);
            svg += &format!(r#"<line class="grid" x1="{x:.2}%" x2="{x:.2}%" y1="{BOTTOM}" y2="{}"/>"#, BOTTOM + 4.0);
            svg += &format!(r#"<text class="middle" x="{x:.2}%" y="{BOTTOM}" dy="18">{seconds} s</text>"#);
        }
        svg += data;
        if let Some(x) = self.violation_us.map(|time_us| self.x(time_us)) {
            let anchor = if x > 50.0 { "end" } else { "start" };
            svg += &format!(r#"<line class="violation" x1="{x:.2}%" x2="{x:.2}%" y1="{}" y2="{BOTTOM}"/>"#, TOP - 6.0);
            svg += &format!(r#"<text class="violation {anchor}" x="{x:.2}%" y="{TOP}" dy="-10">first anomaly</text>"#);
        }
        format!(
            r#"<figure><svg class="plot" role="img" aria-label="{description}" height="{}">{svg}</svg><figcaption>{legend}</figcaption></figure>"#,
            BOTTOM + 24.0
        )
    }

    fn latency(&self) -> String {
        let measured = || self.series.buckets.iter().filter_map(|bucket| Some((bucket.from_us, bucket.latency_us?)));
        let lowest_us = measured().map(|(_, [median, ..])| median).min();
        let (Some(lowest_us), Some(highest_us)) = (lowest_us, measured().map(|(_, [.., max])| max).max()) else {
            return "<h2>Latency</h2><p>No operation succeeded.</p>".into();
        };
        let (low, high) = (lowest_us.max(1).ilog10(), highest_us.max(1).ilog10() + 1);
        let share = |us: u64| ((us.max(1) as f64).log10() - f64::from(low)) / f64::from(high - low);
        let mut svg = String::new();
        for us in (low..=high).map(|power| 10_u64.pow(power)) {
            svg += &gridline(share(us), &duration(us));
        }
        for (from_us, [median_us, _, max_us]) in measured() {
            let (x, median, max) = (self.x(from_us + self.series.bucket_us / 2), y(share(median_us)), y(share(max_us)));
            let title =
                format!("At {}: median {}, maximum {}", duration(from_us), duration(median_us), duration(max_us));
            svg += &format!(
                r#"<g><title>{title}</title><line class="range" x1="{x:.2}%" x2="{x:.2}%" y1="{median:.1}" y2="{max:.1}"/><circle class="ok" cx="{x:.2}%" cy="{median:.1}" r="2.5"/></g>"#
            );
        }
        let legend = key(r#"<circle class="ok" cx="7" cy="7" r="3"/>"#, "median")
            + &key(r#"<line class="range" x1="7" x2="7" y2="14"/>"#, "up to the maximum");
        let description = format!("Latency over time, from {} to {}", duration(lowest_us), duration(highest_us));
        format!(
            "<h2>Latency</h2><p>Successful operations in each {}, on a logarithmic scale.</p>{}",
            duration(self.series.bucket_us),
            self.figure(&description, &svg, legend)
        )
    }

    fn throughput(&self) -> String {
        let Series { bucket_us, buckets } = &self.series;
        let rate = |count: u64| count as f64 * 1e6 / *bucket_us as f64;
        let counts = |bucket: &Bucket| [bucket.ok, bucket.failed, bucket.unknown];
        let peak = rate(buckets.iter().map(|bucket| counts(bucket).iter().sum::<u64>()).max().unwrap_or(0));
        let step = round_up((peak / 4.0).ceil() as u64);
        let top = (peak.ceil() as u64).max(1).next_multiple_of(step);
        let mut svg = String::new();
        for level in (0..=top).step_by(step as usize) {
            svg += &gridline(level as f64 / top as f64, &format!("{level}/s"));
        }
        for bucket in buckets {
            let (x, width, mut base) = (self.x(bucket.from_us + bucket_us / 10), 0.8 * self.x(*bucket_us), BOTTOM);
            for ((class, label), count) in OUTCOMES.into_iter().zip(counts(bucket)).filter(|&(_, count)| count > 0) {
                let height = BOTTOM - y(rate(count) / top as f64);
                base -= height;
                svg += &format!(
                    r#"<rect class="{class}" x="{x:.2}%" width="{width:.2}%" y="{base:.1}" height="{height:.1}"><title>At {}: {count} {label}</title></rect>"#,
                    duration(bucket.from_us)
                );
            }
        }
        let legend = OUTCOMES.map(|(class, label)| swatch(class, label)).concat();
        let remark = if self.history.stats.contains_key("cas") {
            " A cas that finds another value counts as failed."
        } else if self.history.ops.iter().any(|op| op.is_final) {
            " The load stops for recovery, and the final reads come last."
        } else {
            ""
        };
        format!(
            "<h2>Throughput</h2><p>Completed operations per second.{remark}</p>{}",
            self.figure(&format!("Throughput over time, at most {peak:.1} operations per second"), &svg, legend)
        )
    }
}
