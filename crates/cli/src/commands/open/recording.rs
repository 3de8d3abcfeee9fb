//! Turns the folder of a `netsplit test` into a ShiViz log, which the page shows as a space-time diagram.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use lab::text::escape_controls;
use serde_json::Value;

use crate::exit::Failure;
use crate::input;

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

/// Whether a path is the folder of a test.
pub fn is_recording(path: &str) -> bool {
    Path::new(path).join("messages.jsonl").is_file()
}

/// Returns the log, and whether it has all events.
pub fn to_log(folder: &Path) -> Result<(String, bool), Failure> {
    let mut events = messages(folder)?;
    events.extend(stderr(folder)?);
    events.extend(partitions_and_verdict(folder)?);
    events.sort_by_key(|event| (event.time_us, event.kind));
    // The vector clock of each host, and of each message in flight.
    let mut clocks: BTreeMap<&str, BTreeMap<&str, u64>> = BTreeMap::new();
    let (mut in_flight, mut log) = (BTreeMap::new(), String::new());
    for (count, Event { time_us, kind, host, text }) in events.iter().enumerate() {
        if count == EVENTS_MAX || log.len() > BYTES_MAX {
            return Ok((log, false));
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
    Ok((log, true))
}

fn read(path: &Path) -> Result<String, Failure> {
    input::read_at_most(&path.to_string_lossy(), 128 << 20)
}

fn json_lines(path: &Path) -> Result<Vec<Value>, Failure> {
    let parse = |(index, line): (usize, &str)| {
        let not_json = |error| Failure::Input(format!("{}: line {}: {error}", path.display(), index + 1));
        if line.trim().is_empty() { Ok(Value::Null) } else { serde_json::from_str(line).map_err(not_json) }
    };
    read(path)?.lines().enumerate().map(parse).collect()
}

fn micros(nanos: &Value) -> u64 {
    nanos.as_u64().unwrap_or(0) / 1_000
}

fn messages(folder: &Path) -> Result<Vec<Event>, Failure> {
    let (path, mut events) = (folder.join("messages.jsonl"), Vec::new());
    // A log that has reached its limit ends with a string.
    for (line, entry) in json_lines(&path)?.iter().enumerate().filter(|(_, entry)| entry.is_object()) {
        let (Some(from), Some(to)) = (entry["from"].as_str(), entry["message"]["dest"].as_str()) else {
            return Err(Failure::Input(format!(
                "{}: line {}: it names no sender or receiver",
                path.display(),
                line + 1
            )));
        };
        let (body, is_lost) = (&entry["message"]["body"], entry["lost"] == true);
        let kind = body["type"].as_str().unwrap_or("a message");
        let text = format!("sends {kind} to {to}{}: {body}", if is_lost { ", which is lost" } else { "" });
        let send = if is_lost { Kind::Local } else { Kind::Message { line, has_arrived: false } };
        events.push(Event { time_us: micros(&entry["sent"]), kind: send, host: from.into(), text });
        if !is_lost {
            let (text, kind) =
                (format!("receives {kind} from {from}: {body}"), Kind::Message { line, has_arrived: true });
            events.push(Event { time_us: micros(&entry["time"]), kind, host: to.into(), text });
        }
    }
    Ok(events)
}

fn stderr(folder: &Path) -> Result<Vec<Event>, Failure> {
    let entries = fs::read_dir(folder).map_err(|error| Failure::Input(format!("{}: {error}", folder.display())))?;
    let mut names: Vec<String> = entries.flatten().filter_map(|entry| entry.file_name().into_string().ok()).collect();
    names.sort();
    let mut events = Vec::new();
    for (name, node) in names.iter().filter_map(|name| Some((name, name.strip_suffix(".log")?))) {
        for line in read(&folder.join(name))?.lines() {
            let (seconds, text) = line.trim_start().split_once(' ').unwrap_or((line, ""));
            if let Ok(seconds) = seconds.parse::<f64>() {
                let (time_us, text) = ((seconds * 1e6).round() as u64, format!("stderr: {text}"));
                events.push(Event { time_us, kind: Kind::Local, host: node.into(), text });
            }
        }
    }
    Ok(events)
}

fn partitions_and_verdict(folder: &Path) -> Result<Vec<Event>, Failure> {
    let history = json_lines(&folder.join("history.jsonl"))?;
    let event =
        |entry: &Value, text| Event { time_us: micros(&entry["time"]), kind: Kind::Local, host: TEST.into(), text };
    let mut events = Vec::new();
    for entry in history.iter().filter(|entry| entry["process"] == "nemesis") {
        let is_start = entry["f"] == "start-partition";
        events.push(event(
            entry,
            if is_start { format!("partition: {}", entry["value"]) } else { "the partition heals".into() },
        ));
    }
    let path = folder.join("result.json");
    let result: Value =
        serde_json::from_str(&read(&path)?).map_err(|error| input::in_file(&path.to_string_lossy(), &error))?;
    for anomaly in result["anomalies"].as_array().into_iter().flatten() {
        let entry = anomaly["line"]
            .as_u64()
            .and_then(|line| history.get((line as usize).checked_sub(1)?))
            .unwrap_or(&Value::Null);
        let [kind, sentence] = [&anomaly["kind"], &anomaly["witness"][0]].map(|text| text.as_str().unwrap_or_default());
        let mut violation = event(entry, format!("violation ({kind}): {sentence}"));
        // It belongs to the client that saw it.
        if let Some(client) = entry["process"].as_str().filter(|process| *process != "nemesis") {
            violation.host = client.into();
        }
        events.push(violation);
    }
    Ok(events)
}
