//! The panes of a recording: its verdict, latency and throughput over time, stderr, and messages.

use lab::prelude::*;
use view::pane::{Block, Chart, Column, Item, PaneAction, Pattern, Point, Row, Series, Table};
use view::seconds;

use super::{Interval, Recording};

pub(super) const VERDICT: PaneInfo = PaneInfo { id: "verdict", title: "Verdict", heading: "Verdict of the test" };
pub(super) const PLOTS: PaneInfo = PaneInfo { id: "plots", title: "Plots", heading: "Latency and throughput" };
pub(super) const STDERR: PaneInfo = PaneInfo { id: "stderr", title: "Stderr", heading: "Stderr of the nodes" };
pub(super) const MESSAGES: PaneInfo = PaneInfo { id: "bodies", title: "Bodies", heading: "Latest messages" };

/// The number of lines and messages that a table shows.
const ROWS: usize = 20;

pub(super) fn pane(id: &str, recording: &Recording, now_us: u64) -> Pane {
    match id {
        _ if id == VERDICT.id => verdict(recording),
        _ if id == PLOTS.id => plots(recording, now_us),
        _ if id == STDERR.id => stderr(recording, now_us),
        _ => messages(recording, now_us),
    }
}

fn sentence(text: impl Into<String>) -> Pane {
    Pane::of([Block::text([Item::new(text)])])
}

fn verdict(recording: &Recording) -> Pane {
    let mut lines = Vec::new();
    for anomaly in &recording.anomalies {
        let heading = format!("{}: {} in all, this one at {}", anomaly.kind, anomaly.count, seconds(anomaly.time_us));
        lines.push(Item::new(heading).pattern(Pattern::Fault).act("Go there", PaneAction::Seek(anomaly.time_us)));
        lines.extend(anomaly.witness.iter().map(|line| Item::new(line.as_str())));
    }
    match &recording.inconclusive {
        _ if !lines.is_empty() => Pane::of([Block::text(lines)]),
        Some(why) => sentence(format!("Unknown: {why}.")),
        None => sentence("Valid: the test found no anomaly."),
    }
}

fn plots(recording: &Recording, now_us: u64) -> Pane {
    if recording.intervals.is_empty() {
        return sentence("No operation has ended in this test.");
    }
    let series = |item: Item, value: fn(&Interval) -> Option<u64>| {
        let point = |interval: &Interval| (interval.middle_us, value(interval).and_then(|it| i64::try_from(it).ok()));
        Series { item, line: recording.intervals.iter().map(point).collect(), ..Series::default() }
    };
    let chart = |caption: &str, unit: &str, series| {
        Block::Chart(Chart {
            caption: caption.into(),
            unit: unit.into(),
            decimals: 3,
            until: recording.end_us,
            now: Some(now_us.min(recording.end_us)),
            series,
            points: events(recording),
            ..Chart::default()
        })
    };
    let latency = vec![
        series(Item::new("median").hue(Some(0)), |it| Some(it.latency_us?.0)),
        series(Item::new("max").hue(Some(1)), |it| Some(it.latency_us?.1)),
    ];
    let throughput = vec![
        series(Item::new("ok").hue(Some(0)), |it| Some(it.ok_rate)),
        series(Item::new("not ok").pattern(Pattern::Fault), |it| Some(it.failed_rate)),
    ];
    Pane::of([chart("Latency of successful operations", "ms", latency), chart("Throughput", "ops/s", throughput)])
}

/// The partitions and the anomalies.
fn events(recording: &Recording) -> Vec<Point> {
    let point = |at, item: Item| Point { at, item: item.act("Go there", PaneAction::Seek(at)) };
    let mut points: Vec<Point> = Vec::new();
    for stamped in &recording.commands {
        if points.last().is_none_or(|last| last.at != stamped.at_us) {
            let text = if stamped.command == Command::HealAll { "heal" } else { "partition" };
            points.push(point(stamped.at_us, Item::new(text)));
        }
    }
    let anomalies = recording.anomalies.iter();
    points.extend(anomalies.map(|it| point(it.time_us, Item::new(it.kind.as_str()).pattern(Pattern::Fault))));
    points
}

/// A table of the latest of some items, each with its node, time and text.
fn latest<T>(items: &[T], corner: &str, column: &str, row: impl Fn(&T) -> (Item, u64, Item)) -> Pane {
    let row = |item| {
        let (head, time_us, text) = row(item);
        Row::new(head, vec![vec![Item::new(seconds(time_us).replace(' ', "\u{a0}"))], vec![text]])
    };
    Pane::of([Block::Table(Table {
        caption: "Up to this moment, newest first".into(),
        corner: corner.into(),
        columns: vec![Column::of_numbers("Time"), Column::of_words(column)],
        rows: items.iter().rev().take(ROWS).map(row).collect(),
    })])
}

fn stderr(Recording { stderr, names, .. }: &Recording, now_us: u64) -> Pane {
    match &stderr[..stderr.partition_point(|line| line.time_us <= now_us)] {
        [] if stderr.is_empty() => sentence("No node has printed to stderr."),
        [] => sentence("Nothing is printed up to this moment."),
        lines => latest(lines, "Node", "Text", |line| {
            (Item::node(&names[line.node.index()]), line.time_us, Item::new(line.text.as_str()))
        }),
    }
}

fn messages(Recording { messages, names, .. }: &Recording, now_us: u64) -> Pane {
    match &messages[..messages.partition_point(|message| message.ended_us <= now_us)] {
        [] => sentence("No message has arrived up to this moment."),
        ended => latest(ended, "Link", "Body", |message| {
            let link = Item::new(format!("{} → {}", names[message.from.index()], names[message.to.index()]));
            let body = if message.is_lost {
                Item::new(format!("lost: {}", message.body)).pattern(Pattern::Fault)
            } else {
                Item::new(message.body.as_str())
            };
            (link, message.ended_us, body)
        }),
    }
}
