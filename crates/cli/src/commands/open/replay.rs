//! Turns a recording into the JSON that the page replays on its stage. `recording/read.rs` in the family `custom` reads it.

use std::collections::{BTreeMap, BTreeSet};

use histories::performance::{Series, Timings};
use serde_json::{Value, json};

use super::recording::{Recording, micros};

/// The page's limit on nodes, services and clients together.
pub const NODES_MAX: usize = 100;
const MESSAGES_MAX: usize = 100_000;
const LOG_LINES_MAX: usize = 100_000;
const TEXT_CHARS_MAX: usize = 240;
/// The most points of a plot.
const INTERVALS_MAX: u64 = 60;

/// The client that sends `init`.
const SETUP: &str = "c0";

/// The anomalies that end a test, and so belong to no operation.
const FATAL: [&str; 5] = ["setup-failed", "node-exited", "invalid-output", "node-hung", "message-flood"];

pub struct Replay {
    pub json: String,
    /// Whether it has all messages and all of stderr.
    pub is_whole: bool,
}

/// The nodes, the clients and the services, in the order of the stage.
#[derive(Default)]
struct Nodes<'a> {
    listed: Vec<(&'a str, &'static str)>,
    indices: BTreeMap<&'a str, usize>,
    /// The node on whose side of a partition each client is drawn.
    homes: BTreeMap<usize, usize>,
}

impl<'a> Nodes<'a> {
    fn of(recording: &'a Recording) -> Self {
        let mut nodes = Self::default();
        let ends = || recording.messages.iter().flat_map(|message| [&message.from, &message.to]);
        for message in recording.messages.iter().filter(|message| message.from == SETUP) {
            nodes.add(&message.to, "server");
        }
        let mut clients: Vec<&str> = calls(recording).filter_map(|entry| entry["process"].as_str()).collect();
        clients.sort_unstable_by_key(|name| (name.len(), *name));
        for name in calls(recording).filter_map(|entry| entry["node"].as_str()) {
            nodes.add(name, "server");
        }
        for name in clients {
            nodes.add(name, "client");
        }
        nodes.add(SETUP, "setup");
        for name in ends() {
            nodes.add(name, if histories::SERVICES.contains(&name.as_str()) { "service" } else { "client" });
        }
        nodes.find_homes(recording);
        nodes
    }

    /// A client that has only one partner may as well be cut off with it. Services join all sides, so then there are none to draw.
    fn find_homes(&mut self, recording: &Recording) {
        if self.listed.iter().any(|&(_, role)| role == "service") {
            return;
        }
        let mut partners: BTreeMap<usize, BTreeSet<usize>> = BTreeMap::new();
        for message in &recording.messages {
            for (end, other) in
                [(&message.from, &message.to), (&message.src, &message.to), (&message.to, &message.from)]
            {
                if let Some(&client) = self.indices.get(&**end).filter(|&&index| self.listed[index].1 == "client") {
                    partners.entry(client).or_default().insert(self.indices[&**other]);
                }
            }
        }
        partners.retain(|_, partners| partners.len() == 1);
        self.homes.extend(partners.iter().filter_map(|(&client, partners)| Some((client, *partners.first()?))));
        // The setup is over before the first partition.
        self.homes.insert(self.indices[SETUP], 0);
    }

    /// Returns the nodes of one side of a partition, with their clients.
    fn side(&self, names: &Value) -> Vec<usize> {
        let servers = self.group(names);
        let clients = self.homes.iter().filter(|(_, home)| servers.contains(home)).map(|(&client, _)| client);
        servers.iter().copied().chain(clients).collect()
    }

    fn add(&mut self, name: &'a str, role: &'static str) {
        if !self.indices.contains_key(name) {
            self.indices.insert(name, self.listed.len());
            self.listed.push((name, role));
        }
    }

    fn index(&self, name: &Value) -> Option<usize> {
        self.indices.get(name.as_str()?).copied()
    }

    fn group(&self, names: &Value) -> Vec<usize> {
        names.as_array().into_iter().flatten().filter_map(|name| self.index(name)).collect()
    }
}

fn calls(recording: &Recording) -> impl Iterator<Item = &Value> {
    recording.history.iter().filter(|entry| entry["process"].is_string() && entry["process"] != "nemesis")
}

fn clip(text: &str) -> String {
    let ellipsis = text.chars().nth(TEXT_CHARS_MAX).map(|_| '…');
    lab::input::text::escape_controls(&text.chars().take(TEXT_CHARS_MAX).chain(ellipsis).collect::<String>())
}

/// Returns `None` if the test has more than [`NODES_MAX`] participants.
pub fn to_json(recording: &Recording) -> Option<Replay> {
    let nodes = Nodes::of(recording);
    if nodes.listed.len() > NODES_MAX {
        return None;
    }
    let mut timings = Timings::default();
    for entry in &recording.history {
        timings.add(entry);
    }
    let mut stderr: Vec<_> = recording.stderr.iter().filter(|line| nodes.indices.contains_key(&*line.node)).collect();
    stderr.sort_by_key(|line| line.time_us);
    let last_times_us = [recording.messages.last().map(|it| it.ended_us), stderr.last().map(|it| it.time_us)];
    let end_us = last_times_us.into_iter().flatten().fold(timings.end_us, u64::max);

    let kept = &recording.messages[..recording.messages.len().min(MESSAGES_MAX)];
    let lacks_messages = recording.lacks_messages || kept.len() < recording.messages.len();
    let messages = kept.iter().map(|it| {
        // A request that is forwarded in a client's name takes that client's link, which no partition cuts.
        let may_cross_cut = !it.is_lost
            && it.sent_us == it.ended_us
            && timings.partitions_us().any(|partition| partition.contains(&it.sent_us));
        let from = nodes.indices.get(&*it.src).filter(|_| may_cross_cut).unwrap_or(&nodes.indices[&*it.from]);
        json!([it.sent_us, it.ended_us, from, nodes.indices[&*it.to], it.is_lost, it.kind, clip(&it.body)])
    });
    // The last lines say most about a node that has failed.
    let dropped_lines = stderr.len().saturating_sub(LOG_LINES_MAX);
    let lines = stderr[dropped_lines..].iter().map(|it| json!([it.time_us, nodes.indices[&*it.node], clip(&it.text)]));
    let faults = recording.history.iter().filter(|entry| entry["process"] == "nemesis");
    let json = json!({
        "title": recording.title,
        "nodes": nodes.listed,
        "messages": messages.collect::<Value>(),
        "messages_end": kept.last().filter(|_| lacks_messages).map(|message| message.ended_us),
        "calls": calls(recording).filter_map(|entry| call(entry, &nodes)).collect::<Value>(),
        "stderr": lines.collect::<Value>(),
        "faults": faults.map(|entry| fault(entry, &nodes)).collect::<Value>(),
        "anomalies": recording.anomalies().map(|(it, entry)| anomaly(it, entry, recording, &nodes, end_us)).collect::<Value>(),
        "inconclusive": recording.result["inconclusive"],
        "intervals": intervals(&timings),
        "end": end_us,
    });
    Some(Replay { json: json.to_string(), is_whole: !lacks_messages && dropped_lines == 0 })
}

fn call(entry: &Value, nodes: &Nodes<'_>) -> Option<Value> {
    let text = match (entry["error"].as_str(), &entry["value"]) {
        (Some(error), _) => clip(error),
        (None, Value::Null) => String::new(),
        (None, value) => clip(&value.to_string()),
    };
    let (client, server) = (nodes.index(&entry["process"])?, nodes.index(&entry["node"])?);
    Some(json!([micros(&entry["time"]), client, server, entry["type"], entry["f"], text]))
}

/// Converts the start or the end of a partition. That is a list of groups, or a ring in which each node reaches its neighbors.
fn fault(entry: &Value, nodes: &Nodes<'_>) -> Value {
    let (time_us, shape) = (micros(&entry["time"]), &entry["value"]);
    if entry["f"] != "start-partition" {
        return json!({"time": time_us});
    }
    if let Some(groups) = shape.as_array() {
        return json!({"time": time_us, "groups": groups.iter().map(|group| nodes.side(group)).collect::<Vec<_>>()});
    }
    let (ring, reach) = (nodes.group(&shape["ring"]), shape["reach"].as_u64().unwrap_or(0) as usize);
    let pairs = (0..ring.len()).flat_map(|high| (0..high).map(move |low| (low, high)));
    let cuts = pairs.filter(|&(low, high)| (high - low).min(low + ring.len() - high) > reach);
    json!({"time": time_us, "cuts": cuts.map(|(low, high)| [ring[low], ring[high]]).collect::<Vec<_>>()})
}

fn anomaly(anomaly: &Value, entry: &Value, recording: &Recording, nodes: &Nodes<'_>, end_us: u64) -> Value {
    let (time_us, node) = match nodes.index(&entry["process"]) {
        Some(client) if !FATAL.iter().any(|kind| anomaly["kind"] == *kind) => (micros(&entry["time"]), client),
        _ => (end_us, nodes.indices[SETUP]),
    };
    let calls = if anomaly["kind"] == "lost" { lost_add(recording, &entry["value"]) } else { None };
    json!({"time": time_us, "node": node, "calls": calls.map_or_else(Vec::new, Vec::from), "kind": anomaly["kind"], "count": anomaly["count"], "witness": anomaly["witness"]})
}

/// Returns the calls that began and ended the first acknowledged add that a read of a set lacks.
fn lost_add(recording: &Recording, read: &Value) -> Option<[usize; 2]> {
    let members: BTreeSet<String> = read.as_array()?.iter().map(Value::to_string).collect();
    let (mut invocations, mut lost) = (BTreeMap::new(), Vec::new());
    for (index, entry) in calls(recording).enumerate().filter(|(_, entry)| entry["f"] != "read") {
        let process = entry["process"].as_str();
        if entry["type"] == "invoke" {
            invocations.insert(process, index);
        } else if entry["type"] == "ok" && !members.contains(&entry["value"].to_string()) {
            lost.push([*invocations.get(&process)?, index]);
        }
    }
    lost.into_iter().min()
}

/// Returns the middle of each interval, its rates in operations per 1,000 s, and its median and maximum latency.
fn intervals(timings: &Timings) -> Value {
    if timings.operations.is_empty() {
        return json!([]);
    }
    // With fewer than a few operations in an interval, a plot shows only noise.
    let Series { bucket_us, buckets } = timings.series((timings.operations.len() as u64 / 6).clamp(4, INTERVALS_MAX));
    let rate = |count: u64| count * 1_000_000_000 / bucket_us;
    let intervals = buckets.iter().map(|it| {
        let (median, max) = it.latency_us.map(|[median, _, max]| (median, max)).unzip();
        let middle_us = timings.end_us.min(it.from_us + bucket_us / 2);
        json!([middle_us, rate(it.ok), rate(it.failed + it.unknown), median, max])
    });
    intervals.collect()
}
