//! Text for the lenses that all labs share: a node's state, metrics and counts of routine steps.

use std::fmt::Write as _;

use serde_json::Value;
use sim::DiskMode;
use view::lens::inspector::{Field, Group, Part};

use lab::narration::Topic;
use lab::narration::commands;
use lab::runtime::erased::NodeSnapshot;
use lab::runtime::state::Figure;

/// Counts topics, the most frequent first: `9 heartbeats, 1 disk sync`.
pub(crate) fn tally(topics: impl Iterator<Item = Topic>) -> String {
    let mut counts: Vec<(Topic, u32)> = Vec::new();
    for topic in topics {
        match counts.iter_mut().find(|(known, _)| *known == topic) {
            Some((_, count)) => *count += 1,
            None => counts.push((topic, 1)),
        }
    }
    format_counts(counts)
}

fn format_counts(mut counts: Vec<(Topic, u32)>) -> String {
    counts.sort_by_key(|&(_, count)| std::cmp::Reverse(count));
    let mut text = String::new();
    for ((one, many), count) in counts {
        let comma = if text.is_empty() { "" } else { ", " };
        let _ = write!(text, "{comma}{count} {}", if count == 1 { one } else { many });
    }
    text
}

/// Builds the inspector's field groups for a node.
pub(crate) fn groups(node: &NodeSnapshot) -> Vec<Group> {
    let mut groups = Vec::new();
    if let Value::Object(fields) = &node.detail {
        let fields = fields.iter().map(|(name, value)| field(name, value)).collect();
        groups.push(Group { title: "State", fields });
    }
    if !node.timers.is_empty() {
        let timers = node.timers.iter().map(|&(timer, left_us)| line(timer, format!("in {}", milliseconds(left_us))));
        groups.push(Group { title: "Timers", fields: timers.collect() });
    }
    groups.push(Group { title: "Machine", fields: machine(node) });
    groups
}

fn machine(node: &NodeSnapshot) -> Vec<Field> {
    let (mode, sync_us) = node.disk;
    let mut disk = match mode {
        DiskMode::Normal => "normal",
        DiskMode::LoseUnsynced => "loses unsynced writes",
        DiskMode::Torn => "tears records on a crash",
        DiskMode::Slow => "slow",
        DiskMode::Full => "full",
    }
    .to_owned();
    if let Some((low, high)) = sync_us {
        let _ = write!(disk, ", {} to {} per write", milliseconds(low), milliseconds(high));
    }
    let skew = match node.clock {
        (0, 0) => "none".to_owned(),
        (offset_us, 0) => signed_milliseconds(offset_us),
        (0, drift_ppm) => format!("{drift_ppm:+} ppm"),
        (offset_us, drift_ppm) => format!("{}, {drift_ppm:+} ppm", signed_milliseconds(offset_us)),
    };
    let mut durable = match node.records {
        1 => "1 record".to_owned(),
        count => format!("{count} records"),
    };
    for cell in &node.cells {
        let _ = write!(durable, ", {cell}");
    }
    if node.torn {
        durable.push_str(", a corrupt record");
    }
    let process = match (node.up, node.paused) {
        (false, _) => "down",
        (true, true) => "paused",
        (true, false) => "running",
    };
    vec![
        line("process", process.to_owned()),
        line("clock fault", skew),
        line("disk", disk),
        line("on disk", durable),
        line("unsynced writes", node.unsynced.to_string()),
        line("incarnation", node.incarnation.to_string()),
    ]
}

fn milliseconds(time_us: u64) -> String {
    format!("{}.{} ms", time_us / 1_000, time_us / 100 % 10)
}

fn signed_milliseconds(offset_us: i64) -> String {
    let sign = if offset_us < 0 { '−' } else { '+' };
    format!("{sign}{}", milliseconds(offset_us.unsigned_abs()))
}

fn line(name: &str, value: String) -> Field {
    Field { name: name.to_owned(), value, changed: false, parts: Vec::new() }
}

/// Formats a field of a node's detail. Lists of scalars take one line, and other compound values can be expanded.
fn field(name: &str, value: &Value) -> Field {
    let parts: Vec<Part> = match value {
        Value::Object(map) => map.iter().map(|(name, value)| part(name.clone(), value)).collect(),
        Value::Array(items) if items.iter().any(|item| item.is_object() || item.is_array()) => {
            let numbered = items.iter().enumerate().map(|(position, item)| {
                let index = item.get("index").and_then(Value::as_u64);
                part(index.map_or_else(|| (position + 1).to_string(), |index| index.to_string()), item)
            });
            numbered.collect()
        }
        _ => Vec::new(),
    };
    let (name, text) = quantity(name, value);
    let value = match value {
        Value::Object(map) if map.is_empty() => "empty".to_owned(),
        Value::Array(items) if items.is_empty() => "empty".to_owned(),
        _ if !parts.is_empty() => parts.len().to_string(),
        _ => text,
    };
    Field { name, value, changed: false, parts }
}

fn part(name: String, value: &Value) -> Part {
    let (name, value) = quantity(&name, value);
    Part { name, value, changed: false }
}

/// Formats a name and value for display, moving the unit from the name to the value: `wall_us: 460000` becomes
/// `wall: 460 ms`.
fn quantity(name: &str, value: &Value) -> (String, String) {
    let with_unit = |unit: fn(u64) -> String| {
        let sign = value.as_i64().filter(|number| *number < 0).map_or("", |_| "−");
        let size = value.as_u64().or_else(|| value.as_i64().map(i64::unsigned_abs));
        size.map_or_else(|| one_line(value), |size| format!("{sign}{}", unit(size)))
    };
    let (name, text) = if let Some(name) = name.strip_suffix("_us") {
        (name, with_unit(commands::milliseconds))
    } else if let Some(name) = name.strip_suffix("_ppm") {
        (name, with_unit(|ppm| format!("{} %", commands::percent(ppm))))
    } else {
        (name, one_line(value))
    };
    (name.replace('_', " "), text)
}

/// Formats a metric for display: `mean-response-us` becomes `Mean response`, in ms.
pub(crate) fn figure(metric: &'static str, value: u64) -> Figure {
    let (name, text) = match metric.strip_suffix("-ms") {
        Some(name) => (name.to_owned(), format!("{value} ms")),
        None => quantity(&metric.replace('-', "_"), &Value::from(value)),
    };
    let name = name.replace('-', " ");
    // Percentiles such as p99 stay lowercase.
    let is_short = name.as_bytes().get(1).is_some_and(u8::is_ascii_digit);
    Figure { name: if is_short { name } else { commands::capital(&name) }, text, value }
}

/// Formats a value on one line: `term 2, x=1`.
fn one_line(value: &Value) -> String {
    match value {
        Value::Null => "none".to_owned(),
        Value::String(text) => text.clone(),
        Value::Array(items) => items.iter().map(one_line).collect::<Vec<_>>().join(" "),
        Value::Object(map) => {
            // The index is already the part's name, and strings need no label.
            let parts = map.iter().filter(|(name, _)| *name != "index").map(|(name, value)| match value {
                Value::String(text) => text.clone(),
                value => {
                    let (name, text) = quantity(name, value);
                    format!("{name} {text}")
                }
            });
            parts.collect::<Vec<_>>().join(", ")
        }
        value => value.to_string(),
    }
}

/// Replaces the value of the field with this name.
pub(crate) fn set_value(groups: &mut [Group], name: &str, value: &str) {
    if let Some(field) = groups.iter_mut().flat_map(|group| &mut group.fields).find(|field| field.name == name) {
        value.clone_into(&mut field.value);
    }
}

/// Replaces the node ids in all values, and in the names of parts. `with_names` does so for one text.
pub(crate) fn put_names(groups: &mut [Group], with_names: &dyn Fn(&str) -> String) {
    let edit = |text: &mut String| {
        // Names may contain spaces, so a list of them needs commas.
        let is_list = text.split(' ').all(|word| with_names(word) != word);
        *text = if is_list { text.split(' ').map(with_names).collect::<Vec<_>>().join(", ") } else { with_names(text) };
    };

    for field in groups.iter_mut().flat_map(|group| &mut group.fields) {
        edit(&mut field.value);
        for part in &mut field.parts {
            edit(&mut part.name);
            edit(&mut part.value);
        }
    }
}

/// Marks the fields that differ from `before`. Groups and fields are matched by name.
pub(crate) fn mark_changes(now: &mut [Group], before: &[Group]) {
    for group in now {
        // A timer's remaining time changes at every step, so marking it would be noise.
        if group.title == "Timers" {
            continue;
        }
        let before = before.iter().find(|known| known.title == group.title);
        for field in &mut group.fields {
            let before = before.and_then(|group| group.fields.iter().find(|known| known.name == field.name));
            for part in &mut field.parts {
                let before = before.and_then(|field| field.parts.iter().find(|known| known.name == part.name));
                part.changed = before.is_none_or(|known| known.value != part.value);
            }
            field.changed = before
                .is_none_or(|known| known.value != field.value || known.parts.len() != field.parts.len())
                || field.parts.iter().any(|part| part.changed);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn routine_is_counted_by_topic() {
        let (beat, sync) = (("heartbeat", "heartbeats"), ("disk sync", "disk syncs"));
        assert_eq!(tally([sync, beat, beat].into_iter()), "2 heartbeats, 1 disk sync");
        assert_eq!(tally(std::iter::empty()), "");
    }

    #[test]
    fn nested_data_becomes_lines_that_can_be_read() {
        let log = field("log", &json!([{"index": 7, "term": 2, "what": "x=1"}]));
        assert_eq!((log.value.as_str(), log.parts.len()), ("1", 1));
        assert_eq!((log.parts[0].name.as_str(), log.parts[0].value.as_str()), ("7", "term 2, x=1"));
        assert_eq!(field("voted_for", &Value::Null), line("voted for", "none".into()));
        assert_eq!(field("members", &json!(["n1", "n2"])), line("members", "n1 n2".into()));
        assert_eq!(field("map", &json!({})).value, "empty");
        assert_eq!(field("wall_us", &json!(460_000)), line("wall", "460 ms".into()));
        assert_eq!(field("added_us", &json!(-1_500)), line("added", "−1.5 ms".into()));
        assert_eq!(field("delay_us", &Value::Null), line("delay", "none".into()));
        let ring = field("ring", &json!({"hybrid": {"count": 1, "wall_us": 160_000}, "share_ppm": 291_500}));
        let parts: Vec<_> = ring.parts.iter().map(|part| (part.name.as_str(), part.value.as_str())).collect();
        assert_eq!(parts, [("hybrid", "count 1, wall 160 ms"), ("share", "29.15 %")]);
        let progress = field("progress", &json!({"n2": {"next": 3, "matched": 2}}));
        assert_eq!(progress.parts[0].value, "next 3, matched 2");
    }

    #[test]
    fn metrics_are_read_with_their_units() {
        let told = |metric, value| {
            let figure = figure(metric, value);
            (figure.name, figure.text)
        };
        let read = |name: &str, text: &str| (name.to_owned(), text.to_owned());
        assert_eq!(told("mean-response-us", 12_500), read("Mean response", "12.5 ms"));
        assert_eq!(told("utilisation-ppm", 900_000), read("Utilisation", "90 %"));
        assert_eq!(told("longest-wait-ms", 70), read("Longest wait", "70 ms"));
        assert_eq!(told("p99-us", 1_000), read("p99", "1 ms"));
        assert_eq!(told("entries-committed", 7), read("Entries committed", "7"));
    }

    #[test]
    fn what_differs_is_marked_and_nothing_else() {
        let group = |term: u64, log: Value| {
            vec![Group { title: "State", fields: vec![field("term", &json!(term)), field("log", &log)] }]
        };
        let entry = |index: u64| json!({"index": index, "term": 1, "what": "x=1"});
        let before = group(1, json!([entry(1)]));
        let mut now = group(1, json!([entry(1), entry(2)]));
        mark_changes(&mut now, &before);
        let [term, log] = &now[0].fields[..] else { panic!("there are two fields") };
        assert!(!term.changed && log.changed);
        assert_eq!(log.parts.iter().map(|part| part.changed).collect::<Vec<_>>(), [false, true]);
        let mut back = group(1, json!([entry(1)]));
        mark_changes(&mut back, &now);
        assert!(back[0].fields[1].changed, "what has become shorter has changed");
    }
}
