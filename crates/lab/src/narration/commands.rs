//! Text descriptions of commands, shared by all labs.

use serde_json::Value;
use sim::{Command, DiskMode, LinkChange, Manual, MessageAct, NodeId, ParamKey, Stamped};
use view::timeline::MarkKind;

use crate::info::LabInfo;
use crate::input::names::Names;
use crate::input::params::{ParamInfo, Setting, Shape};
use crate::narration::record::{PlainEvent, PlainOutcome};
use crate::narration::{Narration, milestone, routine};

/// Narrates a step that is the same in every lab; none for steps in which the algorithm acts.
pub fn common(event: &PlainEvent, outcomes: &[PlainOutcome], names: &Names, info: &LabInfo) -> Option<Narration> {
    match event {
        PlainEvent::Boot(_) | PlainEvent::Deliver(..) | PlainEvent::Timer(..) => None,
        PlainEvent::Command(what) => command(what, outcomes, names, info),
        PlainEvent::Vanish(id, kind) => {
            let narration = routine(format!("{kind} reaches {}, which is down", names.of(id.to)));
            Some(
                narration
                    .by(names.of(id.from))
                    .possessive()
                    .counted(("message to a crashed node", "messages to crashed nodes")),
            )
        }
        PlainEvent::Synced(_) => Some(routine("write is on disk").possessive().counted(("disk sync", "disk syncs"))),
    }
}

/// Adds the effect of a command that sets a wall clock back past its earliest reading.
pub(crate) fn with_stopped_clock(narration: Narration, event: &PlainEvent, time_us: u64, info: &LabInfo) -> Narration {
    let PlainEvent::Command(Command::Clock { offset_us: offset_us @ ..0, .. }) = *event else { return narration };
    match offset_us.unsigned_abs().saturating_sub(info.wall_at_start_us + time_us) {
        0 => narration,
        stopped_us => narration
            .because(format!("that is before its epoch, so it stands still for {}", view::duration(stopped_us))),
    }
}

/// Narrates a command. Requests are left to the lab.
fn command(command: &Command<Value>, outcomes: &[PlainOutcome], names: &Names, info: &LabInfo) -> Option<Narration> {
    let losses = match outcomes.iter().filter(|outcome| matches!(outcome, PlainOutcome::Lost(..))).count() {
        0 => String::new(),
        1 => "; a message in flight is lost".to_owned(),
        lost => format!("; {lost} messages in flight are lost"),
    };
    let link = |from: &NodeId, to: &NodeId, both: &bool, action: &str| {
        let arrow = if *both { "–" } else { "→" };
        milestone(format!("The link {}{arrow}{} {action}", names.of(*from), names.of(*to))).no_subject()
    };
    let machine = |node: &NodeId, action: &str| milestone(action).by(names.of(*node));
    Some(match command {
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
            machine(node, "crashes").because(format!("its memory is gone, {disk}"))
        }
        Command::Pause(node) => machine(node, "is paused; incoming messages wait"),
        Command::Resume(node) => machine(node, "resumes, and handles what has been waiting"),
        Command::Cut { from, to, both } => link(from, to, both, &format!("is cut{losses}")),
        Command::Heal { from, to, both } => link(from, to, both, "is healed"),
        Command::Partition(groups) => {
            milestone("The network splits").no_subject().because(list_sides(groups, names) + &losses)
        }
        Command::HealAll => milestone("All links are healed").no_subject(),
        Command::Link { from, to, both, change } => link(from, to, both, &describe_link_change(change)),
        Command::Hold { from, to, both } => link(from, to, both, "holds its messages"),
        Command::Release { from, to, both } => link(from, to, both, "releases its messages"),
        Command::Message { id, act } => {
            let missed = outcomes.iter().any(|outcome| matches!(outcome, PlainOutcome::Missed(_)));
            let copied = outcomes.iter().any(|outcome| matches!(outcome, PlainOutcome::Sent(..)));
            let message = |action: &str| {
                milestone(format!("A message from {} to {} {action}", names.of(id.from), names.of(id.to))).no_subject()
            };
            match act {
                _ if missed => message("is no longer in flight").because("nothing changes"),
                MessageAct::Duplicate if !copied => message("is not duplicated").because("its link is cut"),
                MessageAct::Drop => message("is dropped"),
                MessageAct::Hold => message("is held"),
                MessageAct::Release => message("is released"),
                MessageAct::Duplicate => message("is duplicated"),
                MessageAct::Deliver => message("is delivered now"),
            }
        }
        Command::Clock { node, offset_us: 0, drift_ppm: 0 } => machine(node, "clock is reset").possessive(),
        Command::Clock { node, offset_us, drift_ppm } => {
            // A lab may give a clock a skew of its own, so the offset is not its distance from the true time.
            let moved = format!(
                "is moved {} {}",
                milliseconds(offset_us.unsigned_abs()),
                if *offset_us < 0 { "back" } else { "forward" }
            );
            let runs =
                format!("runs {} ppm {}", drift_ppm.unsigned_abs(), if *drift_ppm < 0 { "slow" } else { "fast" });
            let change = match (offset_us, drift_ppm) {
                (_, 0) => format!("{moved} from its initial setting"),
                (0, _) => runs,
                _ => format!("{moved} and {runs}"),
            };
            machine(node, &format!("clock {change}")).possessive()
        }
        Command::Disk { node, mode, sync_us } => {
            let sync = match sync_us {
                None => String::new(),
                Some((low, high)) if low == high => format!("; a write takes {}", milliseconds(*low)),
                Some((low, high)) => format!("; a write takes {} to {}", milliseconds(*low), milliseconds(*high)),
            };
            let disk = |action: &str| machine(node, &format!("disk {action}{sync}"));
            let narration = match mode {
                DiskMode::Normal => disk("works normally"),
                DiskMode::LoseUnsynced => disk("will lose unsynced writes on a crash"),
                DiskMode::Torn => disk("will leave a corrupt record on a crash"),
                DiskMode::Slow => disk("is slow"),
                DiskMode::Full => machine(node, "disk is full").because(format!("nothing more becomes durable{sync}")),
            };
            narration.possessive()
        }
        Command::AddNode(node) => machine(node, "joins the network with an empty disk"),
        Command::RemoveNode(node) => machine(node, &format!("is removed for good, with its disk{losses}")),
        _ if let Some(manual) = Manual::of(command) => match manual {
            Manual::Start => milestone("Messages and timers now wait to be chosen by hand").no_subject(),
            Manual::Stop => milestone("Messages and timers run by themselves again").no_subject(),
            Manual::Fire { node, .. } => routine("timer is chosen to fire").by(names.of(node)).possessive(),
        },
        Command::Set { key: ParamKey::DISTANCE_US, value: (0, _) } => {
            milestone("Latency no longer depends on distance").no_subject()
        }
        Command::Set { key: ParamKey::DISTANCE_US, value: (us, _) } => {
            milestone("Latency now grows with distance").no_subject().because(format!("{} per unit", milliseconds(*us)))
        }
        Command::Set { key, value: (low, high) } => {
            let text = match info.schema().param_set_by(*key) {
                Some(param) if param.shape == Shape::Switch => {
                    format!("“{}” is switched {}", param.short_title(), if *low == 0 { "off" } else { "on" })
                }
                Some(param) if *high == 0 && param.title.ends_with("(0 = off)") => {
                    format!("“{}” is turned off", param.short_title())
                }
                Some(param) => format!("“{}” is set to {}", param.short_title(), format_setting(param, (*low, *high))),
                None => "A parameter is set".to_owned(),
            };
            milestone(text).no_subject()
        }
        Command::Move { node, .. } => machine(node, "is moved"),
        Command::Restart(node) => machine(node, "restarts from its disk"),
        Command::Request { .. } => return None,
    })
}

/// A short description of a command, used in timeline marks, lists, branch names and sentences.
pub struct Words {
    /// The target: `n3`, `n1–n2`, `n3's disk`.
    object: String,
    /// The imperative and the past participle: `hold` and `held`.
    verb: [&'static str; 2],
    /// The text after the object: ` off`, ` to 5 ms`.
    rest: String,
    /// The kind of timeline mark.
    pub kind: MarkKind,
}

impl Words {
    /// Describes a command. `message` is the kind of the message that it targets, if known.
    pub fn of(command: &Command<Value>, message: Option<&str>, names: &Names, info: &LabInfo) -> Self {
        use MarkKind::{Fault, Repair, Request};
        let name = |node: &NodeId| names.of(*node).to_owned();
        let link = |from: &NodeId, to: &NodeId, both: &bool| {
            let arrow = if *both { "–" } else { "→" };
            format!("{}{arrow}{}", names.of(*from), names.of(*to))
        };
        let mut rest = String::new();
        let (object, verb, kind) = match command {
            // Labs with services share the operations that set a service's failure mode.
            Command::Request { node, op } => match op_name(op) {
                "fails" => (name(node), ["break", "broken"], Fault),
                "slow" => (name(node), ["slow", "slowed"], Fault),
                "works" => (name(node), ["repair", "repaired"], Repair),
                id => {
                    let title = info.ops.iter().find(|op| op.id == id).map_or(id, |op| op.title);
                    rest = format!(" at {}", names.of(*node));
                    (format!("“{title}”"), ["request", "requested"], Request)
                }
            },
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
                    let group = |group: &Vec<NodeId>| list_side(group, names, " ");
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
            _ if let Some(manual) = Manual::of(command) => match manual {
                Manual::Start => ("delivery by hand".to_owned(), ["start", "started"], Request),
                Manual::Stop => ("delivery by hand".to_owned(), ["end", "ended"], Request),
                Manual::Fire { node, .. } => (format!("{}'s timer", name(&node)), ["fire", "fired"], Request),
            },
            Command::Set { key, value } => {
                let param = info.schema().param_set_by(*key);
                rest = param.map_or_else(String::new, |param| format!(" to {}", format_setting(param, *value)));
                (param.map_or("a parameter", ParamInfo::short_title).to_owned(), ["set", "set"], Request)
            }
            Command::Move { node, .. } => (name(node), ["move", "moved"], Request),
        };
        Self { object, verb, rest, kind }
    }

    /// Returns the imperative form: `cut n3 off`.
    pub fn action(&self) -> String {
        format!("{} {}{}", self.verb[0], self.object, self.rest)
    }

    /// Returns the target and the past form: `n3`, `cut off`.
    pub fn done(self) -> (String, String) {
        (self.object, format!("{}{}", self.verb[1], self.rest))
    }
}

/// Formats a parameter's value with its unit.
pub fn format_setting(param: &ParamInfo, (low, high): (u64, u64)) -> String {
    let value = match (param.shape, param.to_json(Setting { low, high })) {
        (Shape::Choice(words), _) => words[low as usize].1.to_owned(),
        _ if param.is_share() => return format!("{} %", percent(low)),
        (_, Value::String(text)) => text,
        (_, other) => other.to_string(),
    };
    format!("{value} {}", param.unit).trim_end().to_owned()
}

/// Returns the time and a description of the first fault, for the recipient of a shared run. Falls back to the first
/// command, and returns `None` if there are no commands.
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

/// Returns the name of an operation in JSON form.
fn op_name(op: &Value) -> &str {
    let fields = || op.as_object()?.keys().next().map(String::as_str);
    op.as_str().or_else(fields).unwrap_or("a request")
}

/// Names the sides of a partition: `n1, n2 | n3`.
#[must_use]
pub fn list_sides(sides: &[Vec<NodeId>], names: &Names) -> String {
    sides.iter().map(|side| list_side(side, names, ", ")).collect::<Vec<_>>().join(" | ")
}

/// Names the nodes on one side of a partition, or counts them if there are many.
fn list_side(nodes: &[NodeId], names: &Names, separator: &str) -> String {
    const NAMED_MAX: usize = 12;
    if nodes.len() > NAMED_MAX {
        return format!("{} and {} others", names.of(nodes[0]), nodes.len() - 1);
    }
    nodes.iter().map(|&node| names.of(node)).collect::<Vec<_>>().join(separator)
}

/// Describes a link's new conditions.
fn describe_link_change(change: &LinkChange) -> String {
    if change.resets() {
        return "is reset to the default".to_owned();
    }
    let LinkChange { latency_us, loss_ppm, duplicate_ppm, reorder_ppm, bandwidth_bps } = change;
    let mut parts = Vec::new();
    if let Some((low, high)) = latency_us {
        let range =
            if low == high { milliseconds(*low) } else { format!("{} to {}", milliseconds(*low), milliseconds(*high)) };
        parts.push(format!("has a latency of {range}"));
    }
    for (verb, ppm) in [("loses", loss_ppm), ("duplicates", duplicate_ppm), ("reorders", reorder_ppm)] {
        if let Some(ppm) = ppm {
            parts.push(format!("{verb} {} % of its messages", percent(u64::from(*ppm))));
        }
    }
    match bandwidth_bps {
        Some(0) => parts.push("has unlimited bandwidth".to_owned()),
        Some(bps) => parts.push(format!("has a bandwidth of {} kbit/s", thousandths(*bps))),
        None => {}
    }
    parts.join(", ")
}

/// Formats µs as milliseconds: `0.04 ms`, `5 ms`.
pub fn milliseconds(us: u64) -> String {
    format!("{} ms", thousandths(us))
}

/// Formats ppm as a percentage, without the percent sign: `2.5`.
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
