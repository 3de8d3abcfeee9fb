//! The stage: two columns of leaders, each with its title and siblings in the colors of their authors.

mod answers;
mod callout;
#[cfg(test)]
mod tests;

use algorithms::clocks::VectorClock;
use lab::prelude::*;
use sim::cell;

use self::callout::{Notice, are_concurrent};
use super::lab::LeadersLab;
use super::oracle::{LeadersMetrics, LeadersOracle};
use super::words::{author_hue, city};
use super::{Cell, Config, Leader, Msg, Policy, State, Version, neighbors};
use crate::multi_leader::lab::PACE;

/// The time before a conflicting write arrives in which playback slows.
const APPROACH_US: u64 = 50_000;
/// The room for a row's label and value.
const ROW_CHARS: usize = 22;
const LABEL_CHARS: usize = 18;

#[derive(Clone, Debug)]
pub(super) struct LeadersScene {
    /// The oracle's counts after the previous step.
    counts: LeadersMetrics,
    /// The latest loss or resolution. It stays until the next write.
    notice: Option<Notice>,
    /// The servers that held siblings after their previous step.
    conflicted: sim::Set<NodeId>,
    /// The number of writes that some server lacks.
    unreplicated: Level,
    /// The writes that every server has. A copy of only those is routine.
    everywhere: VectorClock,
    /// Whether the last write wins.
    compares_timestamps: bool,
    lost_or_failed: Level,
    conflicts: Level,
}

/// A server's state, or the one on its disk while it is down.
fn state_of(world: &World<Leader>, node: NodeId) -> Option<&State> {
    world.node(node).map(|leader| &leader.state).or_else(|| cell!(world.disk(node), Cell::State))
}

/// The writes that any server has.
fn all_writes(world: &World<Leader>) -> VectorClock {
    let mut all = VectorClock::EMPTY;
    for state in world.node_ids().filter_map(|node| state_of(world, node)) {
        all.merge(&state.heard);
    }
    all
}

/// The number of writes by `author` that a server has.
fn heard(world: &World<Leader>, node: NodeId, author: NodeId) -> u64 {
    state_of(world, node).map_or(0, |state| state.heard.get(author))
}

/// The length of the longest of the lab's own labels. An author's key takes no more room from its value.
const OWN_LABEL_CHARS: usize = "Timestamp".len();

fn row(label: &str, value: &str) -> Row {
    Row::new(label.to_owned(), clipped(value, ROW_CHARS - label.len().min(OWN_LABEL_CHARS)))
}

fn version_row(label: &str, version: Option<&Version>) -> Row {
    version.map_or_else(|| row(label, ""), |it| row(label, &it.text).hue(author_hue(it.clock.dot.node)))
}

/// The row for the last of the versions that fit on a card, or their number if there are several.
fn last_row(label: &str, rest: &[Version]) -> Row {
    if rest.len() > 1 { row(label, &format!("{} more", rest.len())) } else { version_row(label, rest.first()) }
}

fn rows(state: &State, config: &Config, oracle: &LeadersOracle, names: &Names) -> Vec<Row> {
    let versions = &state.versions[..];
    let key = names.datum("Title");
    let title = version_row(&key, versions.first());
    let counts = config.bugs.counter_called_vector_clock;
    let shows_stamp = counts || config.policy() == Policy::LastWriteWins;
    let lost = versions.first().and_then(|kept| {
        oracle
            .writes
            .iter()
            .rfind(|write| write.lost_to.as_ref() == Some(kept) && write.version.clock.dot.is_in(&state.heard))
    });
    match versions {
        [only] if shows_stamp || lost.is_some() => {
            let lost = row("Lost", lost.map_or("", |write| &write.version.text)).mark_if(lost.is_some(), Mark::Wrong);
            let stamp = only.stamp.time_us;
            let stamp = if counts { row("Counter", &stamp.to_string()) } else { row("Timestamp", &timestamp(stamp)) };
            vec![title, lost, stamp]
        }
        [first, rest @ ..]
            if !rest.is_empty() && matches!(config.policy(), Policy::Concatenate | Policy::MergeWords) =>
        {
            let text = state.title(config.policy());
            let is_wrong = config.policy() == Policy::MergeWords && oracle.edits.fault(versions, &text).is_some();
            let merged = row(&key, if text.is_empty() { "(no words left)" } else { &text });
            vec![merged.mark_if(is_wrong, Mark::Wrong), version_row("Edit", Some(first)), last_row("Edit", rest)]
        }
        [first, second, rest @ ..] => {
            let last = if rest.is_empty() { authors_row(versions, names) } else { last_row("Also", rest) };
            vec![version_row(&format!("{key} 1"), Some(first)), version_row(&format!("{key} 2"), Some(second)), last]
        }
        _ => vec![title, version_row("Sibling", None), authors_row(versions, names)],
    }
}

fn authors_row(versions: &[Version], names: &Names) -> Row {
    let authors: Vec<String> = versions.iter().map(|version| city(version.clock.dot.node, names)).collect();
    row("From", &authors.join(", "))
}

fn card(world: &World<Leader>, oracle: &LeadersOracle, node: NodeId, all: &VectorClock, names: &Names) -> Card {
    let empty = State::default();
    let state = state_of(world, node).unwrap_or(&empty);
    let behind: u64 = all.entries().map(|(author, count)| count - state.heard.get(author)).sum();
    let has_conflict = state.versions.len() > 1 && world.config().policy() == Policy::Keep;
    let status = if !world.is_up(node) || world.is_paused(node) {
        None
    } else if has_conflict {
        Some(Status::new(StatusKind::Trouble, "Conflict"))
    } else {
        (behind > 0).then(|| Status::new(StatusKind::Blocked, format!("Behind by {behind}")))
    };
    let token = Token { kind: TokenKind::Crown, label: "leader".into(), hue: author_hue(node), valid: true };
    let title = |id| world.node(id).map(|leader| leader.state.title(world.config().policy()));
    Card {
        chars: ROW_CHARS,
        rows: rows(state, world.config(), oracle, names),
        status,
        token: world.is_up(node).then_some(token),
        remark: title(node).as_deref().map(shortened),
        hue: hues(&world.node_ids().map(title).collect::<Vec<_>>())[stage_index(world, node)],
        ..Card::new(node.index(), usize::from(node.index() >= world.machine_count() / 2))
            .role("leader")
            .label(has_conflict.then_some("conflict"))
    }
}

fn wires(world: &World<Leader>) -> Vec<Wire> {
    let mut wires: Vec<Wire> = Vec::new();
    for from in world.node_ids() {
        for to in neighbors(world.config().topology, from, world.machine_count() as u32) {
            if !wires.contains(&Wire::new(to.index(), from.index())) {
                wires.push(Wire::new(from.index(), to.index()));
            }
        }
    }
    wires
}

/// Whether a write is about to reach a server that holds a concurrent one.
fn is_conflict_arriving(world: &World<Leader>) -> bool {
    world.flights().iter().any(|flight| {
        let (Msg::Copy { state, .. }, Some(receiver)) = (flight.msg, world.node(flight.id.to)) else { return false };
        let is_near = (world.time_us()..world.time_us() + APPROACH_US).contains(&flight.due_us);
        is_near && !flight.held() && are_concurrent(state, &receiver.state)
    })
}

impl LeadersScene {
    pub fn new() -> Self {
        Self {
            counts: LeadersMetrics::default(),
            notice: None,
            conflicts: Level::new(PACE.window_us),
            conflicted: sim::Set::new(),
            everywhere: VectorClock::EMPTY,
            unreplicated: Level::new(PACE.window_us),
            compares_timestamps: false,
            lost_or_failed: Level::new(PACE.window_us),
        }
    }

    fn headlines(&self, now_us: u64, config: &Config) -> Vec<Headline> {
        vec![
            self.unreplicated.headline("Writes not yet everywhere", now_us),
            if config.policy() == Policy::Keep && (self.conflicts.get() > 0 || self.lost_or_failed.get() == 0) {
                self.conflicts.headline("Servers with a conflict", now_us).warn_above(0)
            } else {
                self.lost_or_failed.headline("Lost or failed so far", now_us).warn_above(0)
            },
        ]
    }
}

fn timestamp(wall_us: u64) -> String {
    signed(sim::clock::since_start_us(wall_us), view::timeline::seconds)
}

impl SceneModel<LeadersLab> for LeadersScene {
    fn observe(&mut self, record: &Record<Leader>, LabContext { world, oracle, .. }: LabContext<'_, LeadersLab>) {
        let config = world.config();
        self.compares_timestamps = config.policy() == Policy::LastWriteWins && !config.bugs.counter_called_vector_clock;
        let counts = oracle.metrics();
        let before = std::mem::replace(&mut self.counts, counts);
        self.lost_or_failed.set(record.time_us, counts.lost_updates + counts.failed);
        let mut unreplicated = 0;
        self.everywhere = VectorClock::EMPTY;
        for (author, count) in all_writes(world).entries() {
            let shared = world.node_ids().map(|node| heard(world, node, author)).min().unwrap_or(count);
            self.everywhere.raise(author, shared);
            unreplicated += count - shared;
        }
        self.unreplicated.set(record.time_us, unreplicated);

        let Some(node) = record.event.node().filter(|node| node.index() < world.machine_count()) else { return };
        let was_conflicted = self.conflicted.remove(&node);
        if world.node(node).is_some_and(|leader| leader.state.versions.len() > 1) {
            self.conflicted.insert(node);
        }
        self.conflicts.set(record.time_us, self.conflicted.len() as u64);
        if counts.writes > before.writes {
            let resolves = was_conflicted && world.config().policy() == Policy::Keep;
            self.notice = resolves.then_some(Notice::Resolved(node));
        }
        if counts.lost_updates > before.lost_updates {
            self.notice = oracle.latest_loss.clone().map(|(lost, kept)| Notice::Lost {
                node,
                lost: lost.into(),
                kept: kept.into(),
            });
        }
    }

    fn identity(&self, node: NodeId, names: &Names) -> Identity {
        Identity::new(city(node, names), NodeKind::Database)
    }

    fn scene(&self, LabContext { world, oracle, names, .. }: LabContext<'_, LeadersLab>) -> Scene {
        let all = all_writes(world);
        let is_first_conflict = self.conflicted.is_empty() && !matches!(self.notice, Some(Notice::Lost { .. }));
        Scene {
            flow: Flow::Right,
            cards: world.node_ids().map(|node| card(world, oracle, node, &all, names)).collect(),
            wires: wires(world),
            headlines: self.headlines(world.time_us(), world.config()),
            controls: vec![Control::switch("conflicts", "On conflict"), Control::switch("topology", "Topology")],
            key_moment: is_first_conflict && is_conflict_arriving(world),
            ..Scene::default()
        }
    }

    fn answers(&self) -> Option<&dyn Answers<LeadersLab>> {
        Some(self)
    }

    fn callout(&self, LabContext { world, oracle, names, .. }: LabContext<'_, LeadersLab>) -> Option<Finding> {
        callout::callout(world, oracle, self.notice.as_ref(), names)
    }

    fn label(&self, msg: &Msg, names: &Names) -> Option<MessageLabel> {
        let Msg::Copy { state, .. } = msg else { return Some(MessageLabel::routine("ack")) };
        if state.heard.at_most(&self.everywhere) {
            return None;
        }
        let text = match &state.versions[..] {
            [only] => clipped(&only.text, LABEL_CHARS),
            siblings => format!("{} siblings", siblings.len()),
        };
        let label = MessageLabel::new(text).leaves(Slot::Row(0)).lands(Slot::Row(0));
        Some(match &state.versions[..] {
            [only] if self.compares_timestamps => {
                label.in_diagram(format!("{}={} at {}", names.datum("Title"), only.text, timestamp(only.stamp.time_us)))
            }
            [only] => label.in_diagram(format!("{}={}", names.datum("Title"), only.text)),
            _ => label,
        })
    }

    fn stored(&self, node: NodeId, context: LabContext<'_, LeadersLab>) -> Option<Values> {
        Some(crate::multi_leader::scenario::stored(context.world.node(node)?, context.world))
    }
}
