//! Reads the JSON that `netsplit open` makes of the folder of a test. Times are in µs, and nodes are indices into `nodes`.

use serde_json::Value;
use sim::{Command, NodeId, Stamped};

use super::schedule::CUT_DELAY_US;
use super::{Anomaly, Call, Interval, LogLine, Message, Phase, Recording, Role};
use crate::common::intern;

/// Each keyframe has a link for every pair of nodes.
const NODES_MAX: usize = 100;
const TIME_US_MAX: u64 = 24 * 3_600 * 1_000_000;

/// Reads every item of a list, and names the first that cannot be read.
fn list<T>(json: &Value, name: &str, read: impl Fn(&Value) -> Option<T>) -> Result<Vec<T>, String> {
    let items = json[name].as_array().ok_or_else(|| format!("it has no list \"{name}\""))?;
    items
        .iter()
        .enumerate()
        .map(|(index, item)| read(item).ok_or_else(|| format!("{name}[{index}] is damaged")))
        .collect()
}

fn time_us(value: &Value) -> Option<u64> {
    value.as_u64().filter(|&us| us <= TIME_US_MAX)
}

fn text(value: &Value) -> Option<String> {
    value.as_str().map(str::to_owned)
}

fn role(value: &Value) -> Option<Role> {
    Some(match value.as_str()? {
        "server" => Role::Server,
        "client" => Role::Client,
        "service" => Role::Service,
        "setup" => Role::Setup,
        _ => return None,
    })
}

fn phase(value: &Value) -> Option<Phase> {
    Some(match value.as_str()? {
        "invoke" => Phase::Invoked,
        "ok" => Phase::Ok,
        "fail" => Phase::Failed,
        "info" => Phase::Unknown,
        _ => return None,
    })
}

/// Reads `{time, groups}` or `{time, cuts}`, which start a partition, or `{time}`, which ends it.
fn commands(fault: &Value, node: &dyn Fn(&Value) -> Option<NodeId>) -> Option<Vec<Stamped<Value>>> {
    let at_us = time_us(&fault["time"])?;
    let cut = |command| Stamped::at(at_us + CUT_DELAY_US, command);
    if let Some(groups) = fault["groups"].as_array() {
        let groups = groups.iter().map(|group| group.as_array()?.iter().map(node).collect());
        return Some(vec![cut(Command::Partition(groups.collect::<Option<_>>()?))]);
    }
    let Some(cuts) = fault["cuts"].as_array() else { return Some(vec![Stamped::at(at_us, Command::HealAll)]) };
    cuts.iter().map(|pair| Some(cut(Command::Cut { from: node(&pair[0])?, to: node(&pair[1])?, both: true }))).collect()
}

pub(super) fn read(json: &Value) -> Result<Recording, String> {
    let (names, roles): (Vec<_>, Vec<_>) =
        list(json, "nodes", |it| Some((text(&it[0])?, role(&it[1])?)))?.into_iter().unzip();
    let count = names.len();
    if !(1..=NODES_MAX).contains(&count) {
        return Err(format!("it has {count} nodes and clients; the stage shows 1 to {NODES_MAX}"));
    }
    let node = |value: &Value| value.as_u64().filter(|&index| index < count as u64).map(|index| NodeId(index as u32));
    let mut commands: Vec<_> = list(json, "faults", |it| commands(it, &node))?.concat();
    let mut latest_us = 0;
    for stamped in &mut commands {
        latest_us = stamped.at_us.max(latest_us);
        stamped.at_us = latest_us;
    }
    Ok(Recording {
        title: text(&json["title"]).ok_or("it has no title")?,
        names,
        roles,
        messages: list(json, "messages", |it| {
            Some(Message {
                sent_us: time_us(&it[0])?,
                ended_us: time_us(&it[1])?,
                from: node(&it[2])?,
                to: node(&it[3])?,
                is_lost: it[4].as_bool()?,
                kind: intern::word(it[5].as_str()?),
                body: text(&it[6])?,
            })
        })?,
        messages_end_us: time_us(&json["messages_end"]),
        calls: list(json, "calls", |it| {
            Some(Call {
                time_us: time_us(&it[0])?,
                client: node(&it[1])?,
                server: node(&it[2])?,
                phase: phase(&it[3])?,
                f: intern::word(it[4].as_str()?),
                text: text(&it[5])?,
            })
        })?,
        stderr: list(json, "stderr", |it| {
            Some(LogLine { time_us: time_us(&it[0])?, node: node(&it[1])?, text: text(&it[2])? })
        })?,
        commands,
        anomalies: list(json, "anomalies", |it| {
            Some(Anomaly {
                time_us: time_us(&it["time"])?,
                node: node(&it["node"])?,
                kind: text(&it["kind"])?,
                count: it["count"].as_u64()?,
                calls: it["calls"]
                    .as_array()?
                    .iter()
                    .map(|call| Some(call.as_u64()? as usize))
                    .collect::<Option<_>>()?,
                witness: it["witness"].as_array()?.iter().map(text).collect::<Option<_>>()?,
            })
        })?,
        inconclusive: text(&json["inconclusive"]),
        intervals: list(json, "intervals", |it| {
            Some(Interval {
                middle_us: time_us(&it[0])?,
                ok_rate: it[1].as_u64()?,
                failed_rate: it[2].as_u64()?,
                latency_us: time_us(&it[3]).zip(time_us(&it[4])),
            })
        })?,
        end_us: time_us(&json["end"]).ok_or("it has no end")?,
    })
}
