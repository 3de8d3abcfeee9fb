//! Swimlane diagrams: spans, point events and arrows between lanes, along an axis of time or of order.

use serde::Serialize;

use super::{Item, sentence};

/// Lanes along one axis.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Lanes {
    /// A short caption.
    pub caption: String,
    /// The unit of the axis.
    pub axis: Axis,
    /// The start of the axis.
    pub from: u64,
    /// The end of the axis.
    pub until: u64,
    /// The current time, if it should be marked with a line.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub now: Option<u64>,
    /// Positions that are marked across all lanes, such as a deadline, in order.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub marks: Vec<Point>,
    /// The lanes, from the top down.
    pub lanes: Vec<Lane>,
    /// The arrows between lanes.
    pub arrows: Vec<Arrow>,
}

/// The unit of an axis.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Axis {
    /// Simulated time, in µs.
    #[default]
    Time,
    /// Positions in a sequence.
    Order,
}

/// A lane.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Lane {
    /// The heading.
    pub head: Item,
    /// The nesting depth, such as that of a call within a call. It sets the heading's indentation.
    #[serde(skip_serializing_if = "is_zero")]
    pub depth: u32,
    /// The spans. Overlapping ones are stacked.
    pub spans: Vec<Span>,
    /// The point events.
    pub points: Vec<Point>,
}

/// An interval in a lane.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Span {
    /// The label and style.
    pub item: Item,
    /// The start.
    pub from: u64,
    /// The end, or `None` while the span is open.
    pub until: Option<u64>,
}

/// An event at one position of the axis.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Point {
    /// The label and style.
    pub item: Item,
    /// The position on the axis.
    pub at: u64,
}

/// An arrow from a position in one lane to a position in another.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Arrow {
    /// The label and style.
    pub item: Item,
    /// The tail: a lane index and a position on the axis.
    pub from: (usize, u64),
    /// The head: a lane index and a position on the axis.
    pub to: (usize, u64),
}

fn is_zero(depth: &u32) -> bool {
    *depth == 0
}

impl Lanes {
    /// Creates lanes that show the last `window_us` before `now_us`.
    #[must_use]
    pub fn recent(caption: &str, now_us: u64, window_us: u64, lanes: Vec<Lane>) -> Self {
        let from = now_us.saturating_sub(window_us);
        let until = from + window_us;
        Self { caption: caption.to_owned(), from, until, now: Some(now_us), lanes, ..Self::default() }
    }

    /// Formats a position on the axis.
    #[must_use]
    pub fn axis_label(&self, at: u64) -> String {
        match self.axis {
            Axis::Time => time(at),
            Axis::Order => at.to_string(),
        }
    }

    pub(super) fn spoken(&self) -> String {
        let mut sentences = vec![sentence(&self.caption)];
        sentences.extend(self.marks.iter().map(|mark| sentence(&self.spoken_point(mark))));
        sentences.extend(self.lanes.iter().map(|lane| sentence(&self.spoken_lane(lane))));
        sentences.extend(self.arrows.iter().filter_map(|arrow| self.spoken_arrow(arrow)).map(|text| sentence(&text)));

        sentences.retain(|sentence| !sentence.is_empty());
        sentences.join(" ")
    }

    /// Describes a lane's spans and points in order of their start, as a sighted reader would scan them.
    fn spoken_lane(&self, lane: &Lane) -> String {
        let mut entries: Vec<(u64, String)> =
            lane.spans.iter().map(|span| (span.from, self.spoken_span(span))).collect();
        entries.extend(lane.points.iter().map(|point| (point.at, self.spoken_point(point))));
        entries.sort_by_key(|(at, _)| *at);

        let phrases: Vec<String> = entries.into_iter().map(|(_, phrase)| phrase).collect();
        let summary = if phrases.is_empty() { "nothing".to_owned() } else { phrases.join("; ") };
        format!("{}: {summary}", lane.head.spoken())
    }

    fn spoken_span(&self, span: &Span) -> String {
        let label = span.item.spoken();
        let from = self.axis_label(span.from);
        let text = match span.until {
            _ if span.item.full.is_some() => label,
            Some(until) => format!("{label} from {from} to {}", self.axis_label(until)),
            None => format!("{label} since {from}"),
        };
        text.trim_start().to_owned()
    }

    fn spoken_point(&self, point: &Point) -> String {
        format!("{} at {}", point.item.spoken(), self.axis_label(point.at))
    }

    /// Describes an arrow, or returns `None` if one of its lanes does not exist.
    fn spoken_arrow(&self, arrow: &Arrow) -> Option<String> {
        let end = |(lane, at): (usize, u64)| {
            let lane = self.lanes.get(lane)?;
            Some(format!("{} at {}", lane.head.text, self.axis_label(at)))
        };
        let (from, to) = (end(arrow.from)?, end(arrow.to)?);

        let label = arrow.item.spoken();
        let label = if label.is_empty() { "an arrow".to_owned() } else { format!("{label},") };
        Some(format!("{label} from {from} to {to}"))
    }
}

/// Formats a time in µs exactly, in its shortest form: `1.25 s`, `40 ms`, `7 µs`.
#[must_use]
pub fn time(us: u64) -> String {
    let decimal = |whole: u64, fraction: u64, digits: usize, unit: &str| {
        let fraction = format!("{fraction:0digits$}");
        let fraction = fraction.trim_end_matches('0');
        let point = if fraction.is_empty() { "" } else { "." };
        format!("{whole}{point}{fraction} {unit}")
    };
    match us {
        0 => "0 s".to_owned(),
        1..1_000 => format!("{us} µs"),
        1_000..1_000_000 => decimal(us / 1_000, us % 1_000, 3, "ms"),
        _ => decimal(us / 1_000_000, us % 1_000_000, 6, "s"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_are_formatted_exactly_without_trailing_zeros() {
        let texts = [0, 7, 1_000, 1_500, 40_000, 1_000_000, 1_250_000, 61_000_001].map(time);
        assert_eq!(texts, ["0 s", "7 µs", "1 ms", "1.5 ms", "40 ms", "1 s", "1.25 s", "61.000001 s"]);
    }
}
