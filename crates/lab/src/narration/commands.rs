//! Narrates commands and the other steps that are the same in every lab.

use serde_json::Value;
use sim::{Command, DiskMode, LinkChange, Manual, MessageAct, MessageId, NodeId, ParamKey};

pub use super::format::{capital, format_setting, list_sides, milliseconds, percent};
use super::format::{millisecond_range, thousandths};
pub use super::words::{Words, first_fault};
use crate::info::LabInfo;
use crate::input::names::Names;
use crate::input::params::Shape;
use crate::narration::record::{PlainEvent, PlainOutcome};
use crate::narration::{Narration, milestone, routine};

/// Narrates a step that is the same in every lab; none for steps in which the algorithm acts.
pub(crate) fn common(
    event: &PlainEvent,
    outcomes: &[PlainOutcome],
    names: &Names,
    info: &LabInfo,
) -> Option<Narration> {
    match event {
        PlainEvent::Boot(_) | PlainEvent::Deliver(..) | PlainEvent::Timer(..) => None,
        PlainEvent::Command(what) => command(what, outcomes, names, info),
        PlainEvent::Vanish(id, kind) => {
            let narration = routine(format!("{kind} reaches {}, which is down", names.of(id.to)));
            let topic = ("message to a crashed node", "messages to crashed nodes");
            Some(narration.by(names.of(id.from)).possessive().counted(topic))
        }
        PlainEvent::Synced(_) => Some(routine("write is on disk").possessive().counted(("disk sync", "disk syncs"))),
    }
}

/// Narrates a command. Requests are left to the lab.
#[warn(clippy::wildcard_enum_match_arm)]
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
        Command::Crash(node) => crash(outcomes).by(names.of(*node)),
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
        Command::Message { id, act } => message_act(*id, *act, outcomes, names),
        Command::Clock { node, offset_us, drift_ppm } => {
            clock_change(*offset_us, *drift_ppm).by(names.of(*node)).possessive()
        }
        Command::Disk { node, mode, sync_us } => disk_change(*mode, *sync_us).by(names.of(*node)).possessive(),
        Command::AddNode(node) => machine(node, "joins the network with an empty disk"),
        Command::RemoveNode(node) => machine(node, &format!("is removed for good, with its disk{losses}")),
        Command::Manual(manual) => match *manual {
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
        Command::Set { key, value } => setting_change(*key, *value, names, info),
        Command::Move { node, .. } => machine(node, "is moved"),
        Command::Restart(node) if info.capabilities.forgets_on_restart => machine(node, "restarts as a new process"),
        Command::Restart(node) => machine(node, "restarts from its disk"),
        Command::Request { .. } => return None,
        _ => unreachable!("clippy reports a command that is missing here"),
    })
}

fn crash(outcomes: &[PlainOutcome]) -> Narration {
    let unsynced = outcomes.iter().find_map(|outcome| match outcome {
        PlainOutcome::WritesLost(count) => Some(*count),
        _ => None,
    });
    let disk = match unsynced {
        None => "its disk is kept".to_owned(),
        Some(1) => "its disk is kept, but for one write that was not synced".to_owned(),
        Some(count) => format!("its disk is kept, but for {count} writes that were not synced"),
    };
    milestone("crashes").because(format!("its memory is gone, {disk}"))
}

fn message_act(id: MessageId, act: MessageAct, outcomes: &[PlainOutcome], names: &Names) -> Narration {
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

fn clock_change(offset_us: i64, drift_ppm: i32) -> Narration {
    // A lab may give a clock a skew of its own, so the offset is not its distance from the true time.
    let direction = if offset_us < 0 { "back" } else { "forward" };
    let moved = format!("is moved {} {direction}", milliseconds(offset_us.unsigned_abs()));
    let runs = format!("runs {} ppm {}", drift_ppm.unsigned_abs(), if drift_ppm < 0 { "slow" } else { "fast" });

    match (offset_us, drift_ppm) {
        (0, 0) => milestone("clock is reset"),
        (_, 0) => milestone(format!("clock {moved} from its initial setting")),
        (0, _) => milestone(format!("clock {runs}")),
        _ => milestone(format!("clock {moved} and {runs}")),
    }
}

fn disk_change(mode: DiskMode, sync_us: Option<(u64, u64)>) -> Narration {
    let sync = match sync_us {
        None => String::new(),
        Some((low, high)) => format!("; a write takes {}", millisecond_range(low, high)),
    };
    let disk = |action: &str| milestone(format!("disk {action}{sync}"));

    match mode {
        DiskMode::Normal => disk("works normally"),
        DiskMode::LoseUnsynced => disk("will lose unsynced writes on a crash"),
        DiskMode::Torn => disk("will leave a corrupt record on a crash"),
        DiskMode::Slow => disk("is slow"),
        DiskMode::Full => milestone("disk is full").because(format!("nothing more becomes durable{sync}")),
    }
}

fn setting_change(key: ParamKey, (low, high): (u64, u64), names: &Names, info: &LabInfo) -> Narration {
    let text = match info.schema().param_set_by(key) {
        Some(param) if param.shape == Shape::Switch => {
            format!("“{}” is switched {}", param.short_title(), if low == 0 { "off" } else { "on" })
        }
        Some(param) if high == 0 && param.title.ends_with("(0 = off)") => {
            format!("“{}” is turned off", param.short_title())
        }
        Some(param) => {
            format!("“{}” is set to {}", param.short_title(), names.custom_for(format_setting(param, (low, high))))
        }
        None => "A parameter is set".to_owned(),
    };
    milestone(text).no_subject()
}

/// The rest of a sentence about a link: "loses 30 % of its messages".
#[must_use]
pub fn describe_link_change(change: &LinkChange) -> String {
    if change.resets() {
        return "is reset to the default".to_owned();
    }

    let LinkChange { latency_us, loss_ppm, duplicate_ppm, reorder_ppm, bandwidth_bps } = change;
    let mut parts = Vec::new();
    if let Some((low, high)) = latency_us {
        parts.push(format!("has a latency of {}", millisecond_range(*low, *high)));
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
