//! Lanes: what lasts, what happens, and what leads from one lane to another, along an axis of time or of order.

use serde::Serialize;

use super::{Item, sentence};

/// Lanes along one axis.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Lanes {
    /// What they show, in a few words.
    pub caption: String,
    /// What the axis counts.
    pub axis: Axis,
    /// Where the axis begins.
    pub from: u64,
    /// Where it ends.
    pub until: u64,
    /// The present moment, where it is worth a line.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub now: Option<u64>,
    /// Places that all lanes have to do with, such as a deadline, in order.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub marks: Vec<Point>,
    /// The lanes, from the top down.
    pub lanes: Vec<Lane>,
    /// What leads from one lane to another.
    pub arrows: Vec<Arrow>,
}

/// What an axis counts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Axis {
    /// Simulated time, in µs.
    #[default]
    Time,
    /// Places in an order.
    Order,
}

/// A lane.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Lane {
    /// Whose it is.
    pub head: Item,
    /// How deep it is within those above it: a call within a call. Its head is indented by that.
    #[serde(skip_serializing_if = "is_zero")]
    pub depth: u32,
    /// What lasts. Spans that overlap stand below each other.
    pub spans: Vec<Span>,
    /// What happens at one place.
    pub points: Vec<Point>,
}

/// Something that lasts.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Span {
    /// What.
    pub item: Item,
    /// Where it begins.
    pub from: u64,
    /// Where it ends; none while it goes on.
    pub until: Option<u64>,
}

/// Something that happens.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Point {
    /// What.
    pub item: Item,
    /// Where.
    pub at: u64,
}

/// Something that leads from one place of a lane to one of another.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Arrow {
    /// What.
    pub item: Item,
    /// The lane in which it begins, by position, and where.
    pub from: (usize, u64),
    /// The lane in which it ends, by position, and where.
    pub to: (usize, u64),
}

fn is_zero(depth: &u32) -> bool {
    *depth == 0
}

impl Lanes {
    /// What was going on in the last `window_us` before `now_us`.
    #[must_use]
    pub fn recent(caption: &str, now_us: u64, window_us: u64, lanes: Vec<Lane>) -> Self {
        let from = now_us.saturating_sub(window_us);
        let (caption, until, now) = (caption.to_owned(), from + window_us, Some(now_us));
        Self { caption, from, until, now, lanes, ..Self::default() }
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
        sentences.extend(
            self.marks.iter().map(|mark| sentence(&format!("{} at {}", mark.item.spoken(), self.axis_label(mark.at)))),
        );
        for lane in &self.lanes {
            let span = |span: &Span| {
                let (what, from) = (span.item.spoken(), self.axis_label(span.from));
                let said = match span.until {
                    _ if span.item.full.is_some() => what,
                    Some(until) => format!("{what} from {from} to {}", self.axis_label(until)),
                    None => format!("{what} since {from}"),
                };
                said.trim_start().to_owned()
            };
            let point = |point: &Point| format!("{} at {}", point.item.spoken(), self.axis_label(point.at));
            // In the order in which things begin, as somebody reads the picture.
            let mut told: Vec<(u64, String)> = lane.spans.iter().map(|it| (it.from, span(it))).collect();
            told.extend(lane.points.iter().map(|it| (it.at, point(it))));
            told.sort_by_key(|(at, _)| *at);
            let told: Vec<String> = told.into_iter().map(|(_, told)| told).collect();
            let told = if told.is_empty() { "nothing".to_owned() } else { told.join("; ") };
            sentences.push(sentence(&format!("{}: {told}", lane.head.spoken())));
        }
        for arrow in &self.arrows {
            let end = |(lane, at): (usize, u64)| {
                let lane = self.lanes.get(lane)?;
                Some(format!("{} at {}", lane.head.text, self.axis_label(at)))
            };
            if let (Some(from), Some(to)) = (end(arrow.from), end(arrow.to)) {
                let what = arrow.item.spoken();
                let what = if what.is_empty() { "an arrow".to_owned() } else { format!("{what},") };
                sentences.push(sentence(&format!("{what} from {from} to {to}")));
            }
        }
        sentences.retain(|sentence| !sentence.is_empty());
        sentences.join(" ")
    }
}

/// A time in µs, as short as it can be told exactly: `1.25 s`, `40 ms`, `7 µs`.
#[must_use]
pub fn time(us: u64) -> String {
    let told = |whole: u64, rest: u64, digits: usize, unit: &str| {
        let rest = format!("{rest:0digits$}");
        let rest = rest.trim_end_matches('0');
        let point = if rest.is_empty() { "" } else { "." };
        format!("{whole}{point}{rest} {unit}")
    };
    match us {
        0 => "0 s".to_owned(),
        1..1_000 => format!("{us} µs"),
        1_000..1_000_000 => told(us / 1_000, us % 1_000, 3, "ms"),
        _ => told(us / 1_000_000, us % 1_000_000, 6, "s"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_are_told_exactly_and_short() {
        let told = [0, 7, 1_000, 1_500, 40_000, 1_000_000, 1_250_000, 61_000_001].map(time);
        assert_eq!(told, ["0 s", "7 µs", "1 ms", "1.5 ms", "40 ms", "1 s", "1.25 s", "61.000001 s"]);
    }
}
