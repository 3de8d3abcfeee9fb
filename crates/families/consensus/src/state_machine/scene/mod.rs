//! The lab's scene: the log as a tape, and each replica with the commands it applied and the resulting state.

mod callout;
mod tapes;
#[cfg(test)]
mod tests;

use std::borrow::Cow;

use lab::prelude::*;

use self::tapes::{Differ, Tapes, entry};
use super::lab::{MachineLab, machine_hues};
use super::{Input, Log, Machine, Msg, Node, Op, Replica, State};
use crate::state_machine::lab::PACE;

/// The number of the newest positions that the tapes show.
const CELLS_SHOWN: u64 = 10;
/// The backlog that normal traffic stays within.
const NORMAL_BACKLOG: u64 = 2;

/// The history that the scene shows. Everything else is read from the world.
#[derive(Clone)]
pub(super) struct MachineScene {
    log: NodeId,
    /// Whether the log has booted yet.
    has_started: bool,
    tapes: Tapes,
    diverged: Level,
    backlog: Level,
    /// The time at which the replicas last went from agreeing to differing.
    forked_us: Option<u64>,
}

impl SceneModel<MachineLab> for MachineScene {
    fn observe(&mut self, record: &Record<Node>, LabContext { world, .. }: LabContext<'_, MachineLab>) {
        self.has_started |= world.node(self.log).is_some();
        self.tapes.observe(record, world);
        let log = current_log(world);
        let diverged = self.diverged(&log, world).count() as u64;
        if diverged > 0 && self.diverged.get() == 0 {
            self.forked_us = Some(record.time_us);
        }
        self.diverged.set(record.time_us, diverged);
        self.backlog.set(record.time_us, backlog(&log, world));
    }

    fn identity(&self, node: NodeId, names: &Names) -> Identity {
        if node == self.log {
            Identity::new("Log", NodeKind::Queue)
        } else {
            Identity::new(self.name(node, names), NodeKind::Database)
        }
    }

    fn scene(&self, LabContext { world, .. }: LabContext<'_, MachineLab>) -> Scene {
        let (log, now_us) = (current_log(world), world.time_us());
        let running = replicas(world).filter_map(|node| world.node(node)?.replica());
        let newest = running.map(applied_count).fold(log.last_index(), u64::max);
        let first = newest.saturating_sub(CELLS_SHOWN) + 1;
        let last = log.entries.back().map(|last| format!("entry {}: {}", log.last_index(), last.op.name()));
        let remark = last.or_else(|| Some("no commands yet".into()));
        let hues = machine_hues(world);
        let mut scene = Scene {
            flow: Flow::Down,
            cards: vec![Card { remark, ..Card::new(self.log.index(), 0).role("log") }],
            shelves: vec![self.log_shelf(&log, first)],
            headlines: vec![
                self.diverged.headline("Diverged replicas", now_us).warn_above(0),
                self.backlog.headline("Commands still to apply", now_us).warn_above(NORMAL_BACKLOG),
            ],
            controls: vec![Control::switch("local-clock", "Replicas call now()")],
            key_moment: self.forked_us.is_some_and(|at_us| now_us < at_us + PACE.key_moment_us),
            ..Scene::default()
        };
        for node in replicas(world) {
            let replica = world.node(node).and_then(Node::replica);
            scene.cards.push(self.replica_card(node, replica, &log, hues[stage_index(world, node)]));
            scene.shelves.push(self.replica_shelf(node, replica, &log, first));
            scene.wires.push(Wire::new(self.log.index(), node.index()));
        }
        scene
    }

    fn callout(&self, LabContext { world, names, .. }: LabContext<'_, MachineLab>) -> Option<Finding> {
        self.choose_callout(&current_log(world), world, names)
    }

    fn label(&self, msg: &Msg, _: &Names) -> Option<MessageLabel> {
        let (after, snapshot, entries) = match msg {
            Msg::Submit(input) => return Some(MessageLabel::new(stamped(input))),
            Msg::Fetch(after) => return Some(MessageLabel::routine(format!("entries after {after}?"))),
            Msg::Entries { after, snapshot, entries } => (after, snapshot, entries),
        };
        let text = match entries.as_slice() {
            _ if snapshot.is_some() => "snapshot + entries".to_owned(),
            [input] => stamped(input),
            _ => format!("{} entries", entries.len()),
        };
        let newest = Slot::Cell(after + entries.len() as u64);
        Some(MessageLabel::new(text).leaves(newest).lands(newest))
    }
}

impl MachineScene {
    pub fn new(log: NodeId) -> Self {
        Self {
            log,
            has_started: false,
            tapes: Tapes::default(),
            diverged: Level::new(PACE.window_us),
            backlog: Level::new(PACE.window_us),
            forked_us: None,
        }
    }

    /// A replica's display name. The log takes up an id, but no letter.
    fn name(&self, node: NodeId, names: &Names) -> String {
        let number = node.0 - u32::from(node > self.log);
        let own = format!("Replica {}", char::from(b'A' + (number % 26) as u8));
        names.custom_or(node, own)
    }

    fn diverged(&self, log: &Log, world: &World<Node>) -> impl Iterator<Item = NodeId> {
        replicas(world).filter(move |&node| self.tapes.has_diverged(node, log, Machine::ne))
    }

    fn log_shelf(&self, log: &Log, first: u64) -> Shelf {
        let cells = (first..=log.last_index()).map(|index| cell(entry(log, index))).collect();
        Shelf { owner: self.log.index(), label: "Commands, in order", first, cells, ..Shelf::default() }
    }

    fn replica_card(&self, node: NodeId, replica: Option<&Replica>, log: &Log, hue: Option<u32>) -> Card {
        let machine = replica.map(|replica| replica.machine);
        let changed = machine.filter(|machine| machine.state != State::Init);
        let row = |label, value: Option<String>, differ: Differ| {
            Row::new(label, value.unwrap_or_default()).mark_if(self.tapes.has_diverged(node, log, differ), Mark::Wrong)
        };
        let rows = vec![
            row("Job", machine.map(|it| it.state.title().to_owned()), |a, b| a.state != b.state),
            row("Ran for", machine.map(|it| duration(it.ran_ms)), |a, b| a.ran_ms != b.ran_ms),
            row("Since", changed.map(|it| duration(it.since_ms)), |a, b| a.since_ms != b.since_ms),
        ];
        let has_diverged = self.tapes.has_diverged(node, log, Machine::ne);
        let status = has_diverged.then(|| Status::new(StatusKind::Trouble, "Diverged"));
        Card {
            rows,
            status,
            hue,
            remark: machine.as_ref().map(remark),
            ..Card::new(node.index(), 1).role("replica").label(Some("replica"))
        }
    }

    /// The commands in the order in which the replica applied them. Red ones ran out of order or gave a different state.
    fn replica_shelf(&self, node: NodeId, replica: Option<&Replica>, log: &Log, first: u64) -> Shelf {
        let applied = replica.map_or(0, applied_count);
        let cell_at = |position| {
            let Some(step) = self.tapes.of(node).and_then(|tape| tape.at(position)) else { return cell(None) };
            let state = if self.tapes.is_out_of_order(step, log) || self.tapes.is_fork(step, log, Machine::ne) {
                CellState::AtRisk
            } else if position > log.last_index() {
                CellState::Pending
            } else {
                CellState::Plain
            };
            cell(Some(step.input)).state(state)
        };
        let behind = log.last_index().saturating_sub(applied);
        Shelf {
            owner: node.index(),
            label: "Commands, in order",
            first,
            cells: (first..=applied).map(cell_at).collect(),
            cursors: vec![Cursor { label: "applied", before: applied + 1, hue: None }],
            gap: (behind > 0).then(|| format!("behind by {behind}")),
            ..Shelf::default()
        }
    }
}

/// The replicas, running or not.
fn replicas(world: &World<Node>) -> impl Iterator<Item = NodeId> {
    world.node_ids().filter(|&node| node != world.config().log())
}

/// The log in memory, or on disk while its node is down.
fn current_log(world: &World<Node>) -> Cow<'_, Log> {
    let node = world.config().log();
    world.node(node).and_then(Node::log).map_or_else(|| Cow::Owned(Log::on(world.disk(node))), Cow::Borrowed)
}

fn applied_count(replica: &Replica) -> u64 {
    replica.index + u64::from(replica.ahead)
}

/// Counts the commands that wait to get into the log, and the entries that the slowest replica lacks.
fn backlog(log: &Log, world: &World<Node>) -> u64 {
    let (mut unlogged, mut slowest) = (0, log.last_index());
    for node in replicas(world) {
        let replica = world.node(node).and_then(Node::replica);
        slowest = slowest.min(replica.map_or(0, |replica| replica.index));
        let pending = replica.iter().flat_map(|replica| &replica.pending);
        unlogged += pending.filter(|input| !log.contains(input)).count() as u64;
    }
    unlogged + log.last_index() - slowest
}

/// The hue of a kind of command, on the tapes and on messages.
pub(super) fn command_hue(op: Op) -> Option<u32> {
    match op {
        Op::Start => hue(2),
        Op::Stop => hue(1),
        Op::Ping => None,
    }
}

fn cell(input: Option<Input>) -> Cell {
    match input {
        Some(input) => Cell::new(input.op.name(), command_hue(input.op)),
        None => Cell::default().state(CellState::Hollow),
    }
}

/// A command with its timestamp.
fn stamped(input: &Input) -> String {
    format!("{} at {}", input.op.name(), duration(input.time_ms))
}

fn duration(ms: i64) -> String {
    match ms.unsigned_abs() {
        ..1_000_000 => format!("{ms} ms"),
        1_000_000..10_000_000_000 => format!("{} s", ms / 1_000),
        _ => format!("{} d", ms / 86_400_000),
    }
}

fn remark(machine: &Machine) -> String {
    match (machine.state, machine.since_ms) {
        (State::Init, _) => "INIT".into(),
        (state, ms @ -99_999..1_000_000) => format!("{} at {ms} ms", state.title()),
        (state, ms) => shortened(&format!("{} {ms} ms", state.title())),
    }
}
