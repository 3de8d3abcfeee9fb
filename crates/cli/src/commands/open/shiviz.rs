//! Turns a recording into a ShiViz log, which the page shows as a space-time diagram.

use std::collections::BTreeMap;

use lab::input::text::escape_controls;
use serde_json::Value;

use super::recording::{LogLine, Message, Recording, micros};

/// The page reads logs of up to 200,000 events and 64 MiB.
const EVENTS_MAX: usize = 150_000;
const BYTES_MAX: usize = 48 << 20;
const TEXT_CHARS_MAX: usize = 400;

/// The host of the partitions and the verdict.
const TEST: &str = "test";

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Kind {
    /// The send or the arrival of the message on this line. A send sorts before its arrival.
    Message {
        line: usize,
        has_arrived: bool,
    },
    Local,
}

struct Event {
    time_us: u64,
    kind: Kind,
    host: String,
    text: String,
}

/// Returns the log, and whether it has all events.
pub fn to_log(recording: &Recording) -> (String, bool) {
    let mut events = messages(recording);
    events.extend(recording.stderr.iter().map(|LogLine { time_us, node, text }| Event {
        time_us: *time_us,
        kind: Kind::Local,
        host: node.clone(),
        text: format!("stderr: {text}"),
    }));
    events.extend(partitions_and_verdict(recording));
    events.sort_by_key(|event| (event.time_us, event.kind));
    // The vector clock of each host, and of each message in flight.
    let mut clocks: BTreeMap<&str, BTreeMap<&str, u64>> = BTreeMap::new();
    let (mut in_flight, mut log) = (BTreeMap::new(), String::new());
    for (count, Event { time_us, kind, host, text }) in events.iter().enumerate() {
        if count == EVENTS_MAX || log.len() > BYTES_MAX {
            return (log, false);
        }
        let clock = clocks.entry(host).or_default();
        *clock.entry(host).or_default() += 1;
        match *kind {
            Kind::Message { line, has_arrived: false } => drop(in_flight.insert(line, clock.clone())),
            Kind::Message { line, has_arrived: true } => {
                for (other, count) in in_flight.remove(&line).unwrap_or_default() {
                    let known = clock.entry(other).or_default();
                    *known = count.max(*known);
                }
            }
            Kind::Local => {}
        }
        let text = escape_controls(&text.chars().take(TEXT_CHARS_MAX).collect::<String>());
        log += &format!("{:.6} s: {text}\n{host} {}\n", *time_us as f64 / 1e6, serde_json::json!(clock));
    }
    (log, true)
}

fn messages(recording: &Recording) -> Vec<Event> {
    let mut events = Vec::new();
    for (line, Message { sent_us, ended_us, from, to, is_lost, kind, body, .. }) in
        recording.messages.iter().enumerate()
    {
        let text = format!("sends {kind} to {to}{}: {body}", if *is_lost { ", which is lost" } else { "" });
        let send = if *is_lost { Kind::Local } else { Kind::Message { line, has_arrived: false } };
        events.push(Event { time_us: *sent_us, kind: send, host: from.clone(), text });
        if !is_lost {
            let (text, kind) =
                (format!("receives {kind} from {from}: {body}"), Kind::Message { line, has_arrived: true });
            events.push(Event { time_us: *ended_us, kind, host: to.clone(), text });
        }
    }
    events
}

fn partitions_and_verdict(recording: &Recording) -> Vec<Event> {
    let event =
        |entry: &Value, text| Event { time_us: micros(&entry["time"]), kind: Kind::Local, host: TEST.into(), text };
    let mut events = Vec::new();
    for entry in recording.history.iter().filter(|entry| entry["process"] == "nemesis") {
        let is_start = entry["f"] == "start-partition";
        events.push(event(
            entry,
            if is_start { format!("partition: {}", entry["value"]) } else { "the partition heals".into() },
        ));
    }
    for (anomaly, entry) in recording.anomalies() {
        let [kind, sentence] = [&anomaly["kind"], &anomaly["witness"][0]].map(|text| text.as_str().unwrap_or_default());
        let mut violation = event(entry, format!("violation ({kind}): {sentence}"));
        // It belongs to the client that saw it.
        if let Some(client) = entry["process"].as_str().filter(|process| *process != "nemesis") {
            violation.host = client.into();
        }
        events.push(violation);
    }
    events
}
