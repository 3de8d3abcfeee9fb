//! What commands do, in words: the same for every lab.

use serde_json::Value;
use sim::{Command, DiskMode, LinkChange, MessageAct, NodeId, ParamKey, Stamped};
use view::narration::Weight;
use view::timeline::MarkKind;

use crate::info::LabInfo;
use crate::names::Names;
use crate::params::{ParamInfo, Setting, Shape};
use crate::plain::{OTHER, PlainEvent, PlainOutcome, Topic};

/// What is said of a step that is the same in every lab, and what it is counted as; nothing for steps in which the
/// algorithm acts.
pub fn common(
    event: &PlainEvent,
    outcomes: &[PlainOutcome],
    names: &Names,
    info: &LabInfo,
) -> Option<(String, Weight, Topic)> {
    Some(match event {
        PlainEvent::Boot(_) | PlainEvent::Deliver(..) | PlainEvent::Timer(..) => return None,
        PlainEvent::Command(Command::Request { .. }) => return None,
        PlainEvent::Command(what) => (command(what, outcomes, names, info), Weight::Milestone, OTHER),
        PlainEvent::Vanish(id, kind) => {
            let text = format!("{}'s {kind} reaches {}, which is down", names.of(id.from), names.of(id.to));
            (text, Weight::Routine, ("message to a crashed node", "messages to crashed nodes"))
        }
        PlainEvent::Synced(node) => {
            (format!("{}'s write is on disk", names.of(*node)), Weight::Routine, ("disk sync", "disk syncs"))
        }
    })
}

/// Tells of a command other than a request.
fn command(command: &Command<Value>, outcomes: &[PlainOutcome], names: &Names, info: &LabInfo) -> String {
    let lost = outcomes.iter().filter(|outcome| matches!(outcome, PlainOutcome::Lost(..))).count();
    let with_losses = |text: String| match lost {
        0 => text,
        1 => format!("{text}; a message in flight is lost"),
        _ => format!("{text}; {lost} messages in flight are lost"),
    };
    let link = |from: NodeId, to: NodeId, both: bool| {
        let arrow = if both { "–" } else { "→" };
        format!("the link {}{arrow}{}", names.of(from), names.of(to))
    };
    match command {
        Command::Crash(node) => {
            let unsynced = outcomes.iter().find_map(|outcome| match outcome {
                PlainOutcome::WritesLost(count) => Some(*count),
                _ => None,
            });
            let disk = match unsynced {
                None => "its disk is kept".to_owned(),
                Some(1) => "its disk is kept, but for one write that was not synced".to_owned(),
                Some(count) => format!("its disk is kept, but for {count} writes that were not synced"),
            };
            format!("{} crashes: its memory is gone, {disk}", names.of(*node))
        }
        Command::Pause(node) => format!("{} is paused; incoming messages wait", names.of(*node)),
        Command::Resume(node) => format!("{} resumes, and handles what has been waiting", names.of(*node)),
        Command::Cut { from, to, both } => with_losses(format!("{} is cut", capital(&link(*from, *to, *both)))),
        Command::Heal { from, to, both } => format!("{} is healed", capital(&link(*from, *to, *both))),
        Command::Partition(groups) => {
            let groups: Vec<String> = groups
                .iter()
                .map(|group| group.iter().map(|&node| names.of(node)).collect::<Vec<_>>().join(", "))
                .collect();
            with_losses(format!("The network splits: {}", groups.join(" | ")))
        }
        Command::HealAll => "All links are healed".to_owned(),
        Command::Link { from, to, both, change } => {
            format!("{} {}", capital(&link(*from, *to, *both)), manners(change))
        }
        Command::Hold { from, to, both } => format!("{} holds its messages", capital(&link(*from, *to, *both))),
        Command::Release { from, to, both } => format!("{} releases its messages", capital(&link(*from, *to, *both))),
        Command::Message { id, act } => {
            let missed = outcomes.iter().any(|outcome| matches!(outcome, PlainOutcome::Missed(_)));
            let copied = outcomes.iter().any(|outcome| matches!(outcome, PlainOutcome::Sent(..)));
            let what = match act {
                _ if missed => "is no longer in flight: nothing changes",
                MessageAct::Duplicate if !copied => "is not duplicated: its link is cut",
                MessageAct::Drop => "is dropped",
                MessageAct::Hold => "is held",
                MessageAct::Release => "is released",
                MessageAct::Duplicate => "is duplicated",
                MessageAct::Deliver => "is delivered now",
            };
            format!("A message from {} to {} {what}", names.of(id.from), names.of(id.to))
        }
        Command::Clock { node, offset_us: 0, drift_ppm: 0 } => {
            format!("{}'s clock is reset", names.of(*node))
        }
        Command::Clock { node, offset_us, drift_ppm } => {
            let ahead = if *offset_us < 0 { "behind" } else { "ahead" };
            let fast = if *drift_ppm < 0 { "slow" } else { "fast" };
            format!(
                "{}'s clock is set {} {ahead} and runs {} ppm {fast}",
                names.of(*node),
                milliseconds(offset_us.unsigned_abs()),
                drift_ppm.unsigned_abs()
            )
        }
        Command::Disk { node, mode, sync_us } => {
            let what = match mode {
                DiskMode::Normal => "works normally",
                DiskMode::LoseUnsynced => "will lose unsynced writes on a crash",
                DiskMode::Torn => "will leave a corrupt record on a crash",
                DiskMode::Slow => "is slow",
                DiskMode::Full => "is full: nothing more becomes durable",
            };
            let sync = match sync_us {
                None => String::new(),
                Some((low, high)) if low == high => format!("; a write takes {}", milliseconds(*low)),
                Some((low, high)) => format!("; a write takes {} to {}", milliseconds(*low), milliseconds(*high)),
            };
            format!("{}'s disk {what}{sync}", names.of(*node))
        }
        Command::AddNode(node) => format!("{} joins the network with an empty disk", names.of(*node)),
        Command::RemoveNode(node) => with_losses(format!("{} is removed for good, with its disk", names.of(*node))),
        Command::Set { key: ParamKey::DISTANCE_US, value: (0, _) } => {
            "Latency no longer depends on distance".to_owned()
        }
        Command::Set { key: ParamKey::DISTANCE_US, value: (us, _) } => {
            format!("Latency now grows with distance: {} per unit", milliseconds(*us))
        }
        Command::Set { key, value: (low, high) } => match info.param_set_by(*key) {
            Some(param) if param.shape == Shape::Switch => {
                format!("{} is switched {}", param.title, if *low == 0 { "off" } else { "on" })
            }
            Some(param) => format!("{} is set to {}", param.title, value_of(param, (*low, *high))),
            None => "A parameter is set".to_owned(),
        },
        Command::Move { node, .. } => format!("{} is moved", names.of(*node)),
        Command::Restart(node) => format!("{} restarts from its disk", names.of(*node)),
        Command::Request { .. } => String::new(),
    }
}

/// A command in a few words, from which marks, lists, branches and sentences about it are made.
pub struct Words {
    /// What it is done to: `n3`, `n1–n2`, `n3's disk`.
    object: String,
    /// What one does, and what has been done then: `hold` and `held`.
    verb: [&'static str; 2],
    /// What belongs to the verb and stands behind the object: ` off`, ` to 5 ms`.
    rest: String,
    /// What kind of mark it makes.
    pub kind: MarkKind,
}

impl Words {
    /// The words for a command. `message` is the kind of the message that it is about, where that is known.
    pub fn of(command: &Command<Value>, message: Option<&str>, names: &Names, info: &LabInfo) -> Self {
        use MarkKind::{Fault, Repair, Request};
        let name = |node: &NodeId| names.of(*node).to_owned();
        let link = |from: &NodeId, to: &NodeId, both: &bool| {
            let arrow = if *both { "–" } else { "→" };
            format!("{}{arrow}{}", names.of(*from), names.of(*to))
        };
        let mut rest = String::new();
        let (object, verb, kind) = match command {
            Command::Request { node, op } => {
                rest = format!(" to {}", names.of(*node));
                (operation(op).to_owned(), ["send", "sent"], Request)
            }
            Command::Crash(node) => (name(node), ["crash", "crashed"], Fault),
            Command::Restart(node) => (name(node), ["restart", "restarted"], Repair),
            Command::Pause(node) => (name(node), ["pause", "paused"], Fault),
            Command::Resume(node) => (name(node), ["resume", "resumed"], Repair),
            Command::Cut { from, to, both } => (link(from, to, both), ["cut", "cut"], Fault),
            Command::Heal { from, to, both } => (link(from, to, both), ["heal", "healed"], Repair),
            Command::Partition(groups) => match groups.iter().find(|group| group.len() == 1) {
                Some(alone) if groups.len() == 2 => {
                    rest = " off".to_owned();
                    (name(&alone[0]), ["cut", "cut"], Fault)
                }
                _ => {
                    let group = |group: &Vec<NodeId>| group.iter().map(name).collect::<Vec<_>>().join(" ");
                    (groups.iter().map(group).collect::<Vec<_>>().join(" | "), ["split", "split"], Fault)
                }
            },
            Command::HealAll => ("all links".to_owned(), ["heal", "healed"], Repair),
            Command::Link { from, to, both, change } if change.resets() => {
                (link(from, to, both), ["reset", "reset"], Repair)
            }
            Command::Link { from, to, both, .. } => (link(from, to, both), ["change", "changed"], Fault),
            Command::Hold { from, to, both } => (link(from, to, both), ["hold messages on", "held"], Fault),
            Command::Release { from, to, both } => (link(from, to, both), ["release messages on", "released"], Repair),
            Command::Message { id, act } => {
                let (verb, kind) = match act {
                    MessageAct::Drop => (["drop", "dropped"], Fault),
                    MessageAct::Hold => (["hold", "held"], Fault),
                    MessageAct::Release => (["release", "released"], Repair),
                    MessageAct::Duplicate => (["duplicate", "duplicated"], Fault),
                    MessageAct::Deliver => (["deliver", "delivered"], Request),
                };
                let message = message.unwrap_or("message").replace('-', " ");
                (format!("{}→{} {message}", names.of(id.from), names.of(id.to)), verb, kind)
            }
            Command::Clock { node, offset_us: 0, drift_ppm: 0 } => {
                (format!("{}'s clock", name(node)), ["reset", "reset"], Repair)
            }
            Command::Clock { node, .. } => (format!("{}'s clock", name(node)), ["skew", "skewed"], Fault),
            Command::Disk { node, mode, .. } => {
                let (verb, how, kind) = match mode {
                    DiskMode::Normal => (["repair", "repaired"], "", Repair),
                    DiskMode::LoseUnsynced => (["set", "set"], " to lose writes", Fault),
                    DiskMode::Torn => (["set", "set"], " to tear writes", Fault),
                    DiskMode::Slow => (["slow", "slowed"], "", Fault),
                    DiskMode::Full => (["fill", "filled"], "", Fault),
                };
                rest = how.to_owned();
                (format!("{}'s disk", name(node)), verb, kind)
            }
            Command::AddNode(node) => (name(node), ["add", "added"], Request),
            Command::RemoveNode(node) => (name(node), ["remove", "removed"], Fault),
            Command::Set { key, value } => {
                let param = info.param_set_by(*key);
                rest = param.map_or_else(String::new, |param| format!(" to {}", value_of(param, *value)));
                (param.map_or("a parameter", |param| param.title).to_owned(), ["set", "set"], Request)
            }
            Command::Move { node, .. } => (name(node), ["move", "moved"], Request),
        };
        Self { object, verb, rest, kind }
    }

    /// As one would ask for it: `cut n3 off`.
    pub fn action(&self) -> String {
        format!("{} {}{}", self.verb[0], self.object, self.rest)
    }

    /// What it was done to, and what has been done: `n3`, `cut off`.
    pub fn done(self) -> (String, String) {
        (self.object, format!("{}{}", self.verb[1], self.rest))
    }
}

/// What a parameter is set to, with its unit.
fn value_of(param: &ParamInfo, (low, high): (u64, u64)) -> String {
    let value = match (param.shape, param.to_json(Setting { low, high })) {
        (Shape::Choice(words), _) => words[low as usize].1.to_owned(),
        (Shape::Number, _) if param.unit == "ppm" && param.max == 1_000_000 => return format!("{} %", percent(low)),
        (_, Value::String(text)) => text,
        (_, other) => other.to_string(),
    };
    format!("{value} {}", param.unit).trim_end().to_owned()
}

/// What somebody did to a run, as a sentence, for whoever is sent it: the first fault, or else the first thing that was
/// done. None where nothing was.
pub fn first_fault(commands: &[Stamped<Value>], words: impl Fn(&Command<Value>) -> Words) -> Option<(u64, String)> {
    let fault = |stamped: &&Stamped<Value>| words(&stamped.command).kind == MarkKind::Fault;
    let first = commands.iter().find(fault).or_else(|| commands.first())?;
    let (object, done) = words(&first.command).done();
    let text = match &first.command {
        Command::Crash(_) => format!("{object} {done}"),
        Command::HealAll => format!("{object} were {done}"),
        Command::Message { .. } => format!("the {object} was {done}"),
        Command::Partition(_) if done == "split" => "the network was split".to_owned(),
        _ => format!("{object} was {done}"),
    };
    Some((first.at_us, text))
}

/// What an operation is called.
fn operation(op: &Value) -> &str {
    let fields = || op.as_object()?.keys().next().map(String::as_str);
    op.as_str().or_else(fields).unwrap_or("a request")
}

/// How a link treats messages from now on.
fn manners(change: &LinkChange) -> String {
    if change.resets() {
        return "is reset to the default".to_owned();
    }
    let LinkChange { latency_us, loss_ppm, duplicate_ppm, reorder_ppm, bandwidth_bps } = change;
    let mut said = Vec::new();
    if let Some((low, high)) = latency_us {
        let range =
            if low == high { milliseconds(*low) } else { format!("{} to {}", milliseconds(*low), milliseconds(*high)) };
        said.push(format!("has a latency of {range}"));
    }
    for (verb, ppm) in [("loses", loss_ppm), ("duplicates", duplicate_ppm), ("reorders", reorder_ppm)] {
        if let Some(ppm) = ppm {
            said.push(format!("{verb} {} % of its messages", percent(u64::from(*ppm))));
        }
    }
    match bandwidth_bps {
        Some(0) => said.push("has unlimited bandwidth".to_owned()),
        Some(bps) => said.push(format!("has a bandwidth of {} kbit/s", thousandths(*bps))),
        None => {}
    }
    said.join(", ")
}

/// `0.04 ms`, `5 ms`.
pub fn milliseconds(us: u64) -> String {
    format!("{} ms", thousandths(us))
}

/// Millionths as percent, without the sign: `2.5`.
pub fn percent(ppm: u64) -> String {
    decimal(ppm / 10_000, format!("{:04}", ppm % 10_000))
}

fn thousandths(number: u64) -> String {
    decimal(number / 1_000, format!("{:03}", number % 1_000))
}

fn decimal(whole: u64, digits: String) -> String {
    format!("{whole}.{digits}").trim_end_matches('0').trim_end_matches('.').to_owned()
}

pub fn capital(text: &str) -> String {
    let mut characters = text.chars();
    characters
        .next()
        .map_or_else(String::new, |first| std::iter::once(first.to_ascii_uppercase()).chain(characters).collect())
}
