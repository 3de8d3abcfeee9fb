//! The table of lamps: one row per event, and one for the next event, in which the user places the crash.

use lab::prelude::*;

use crate::delivery_guarantees::oracle::{DeliveryOracle, History, is_in_memory};
use crate::delivery_guarantees::{Config, CrashPoint, Node, Op, QUEUE, Status as EventStatus};

const HEADINGS: [&str; 5] = ["accepted", "fetched", "effect", "stored", "dequeued"];
pub(super) const EFFECT: u64 = 2;
pub(super) const STORED: u64 = 3;
pub(super) const DEQUEUED: u64 = 4;
/// The crash points in the order of their gaps, from the one before the effect. The last is behind all lamps.
const GAPS: [CrashPoint; 4] =
    [CrashPoint::BeforeEffect, CrashPoint::AfterEffect, CrashPoint::AfterStore, CrashPoint::None];
/// The number of events in the table.
const EVENTS: usize = 3;

/// Vermilion, which sets the marker of a crash apart from the outlines around it.
const CRASH_HUE: Option<u32> = Some(5);

const SEND_BUTTON: u32 = 1;
const CRASH_CURSOR: u32 = 2;

/// Picks the events for the table, oldest first: the callout's, and the latest ones up to the front of the backlog.
pub(super) fn shown<'a>(oracle: &'a DeliveryOracle, subject: Option<&'a History>) -> Vec<&'a History> {
    let waiting = oracle.ledger.newest_first().take_while(|it| it.deliveries == 0 && !it.lost).count();
    let latest = oracle.ledger.newest_first().skip(waiting.saturating_sub(EVENTS - 1));
    let others = latest.filter(|it| subject.is_none_or(|subject| subject.event.id != it.event.id));
    let mut shown: Vec<&History> = Vec::new();
    for history in subject.into_iter().chain(others).take(EVENTS) {
        shown.insert(shown.partition_point(|other| other.event.id < history.event.id), history);
    }
    shown
}

pub(super) fn table(
    shown: &[&History],
    crash_of: &dyn Fn(u64) -> Option<CrashPoint>,
    world: &World<Node>,
) -> BoardPart {
    let mut rows: Vec<Strip> = shown.iter().map(|it| event_row(it, crash_of(it.event.id), world)).collect();
    rows.resize(EVENTS, Strip::default());
    rows.push(next_row(world.config()));
    let headings = HEADINGS.map(Into::into).into();
    let strips = Strips { columns: HEADINGS.len(), chars: 6, label_chars: 6, note_chars: 0, headings, rows };
    BoardPart::new("Each event’s progress", Content::Strips(strips))
        .button(Button::new("Send", Press::new(SEND_BUTTON, "Send an event")))
}

/// Returns the commands for a press of the button or a drag of the crash.
pub(super) fn commands(id: u32, position: u64) -> Vec<LabCommand> {
    let send = cmd::request("c1", Op::Send(1));
    match (id, GAPS.into_iter().find(|&point| gap(point) == position)) {
        (SEND_BUTTON, _) => vec![send],
        (CRASH_CURSOR, Some(point)) => vec![cmd::set(Config::CRASH_AT, point), cmd::set(Config::CRASH_EVERY, 1), send],
        _ => Vec::new(),
    }
}

/// Returns the position of the first lamp after a crash point.
fn gap(point: CrashPoint) -> u64 {
    EFFECT + GAPS.iter().take_while(|&&other| other != point).count() as u64
}

fn next_row(config: &Config) -> Strip {
    let label = match (config.crash_at, config.crash_every) {
        (CrashPoint::None, _) => "no worker crash planned".into(),
        (_, 1) => "next crash".into(),
        (_, every) => format!("crash 1 in {every}"),
    };
    let drag = Drag { id: CRASH_CURSOR, label: "Crash point".into(), min: EFFECT, max: gap(CrashPoint::None), step: 1 };
    let cursor = StripCursor { label, before: gap(config.crash_at), hue: None, filled: false, drag: Some(drag) };
    Strip { label: "Next".into(), cells: vec![lamp(0); HEADINGS.len()], cursors: vec![cursor], ..Strip::default() }
}

fn event_row(history: &History, crash: Option<CrashPoint>, world: &World<Node>) -> Strip {
    let effect = match history.effects {
        0 if history.lost => Cell::new("lost", None).state(CellState::Lost),
        1 if history.deliveries > 1 => Cell::new("1×", None).state(CellState::Done),
        count @ 2.. => lamp(count).state(CellState::AtRisk),
        count => lamp(count),
    };
    let stored = match history.result {
        Some(EventStatus::Failed) => Cell::new("failed", None).state(CellState::AtRisk),
        result => lamp(result.is_some().into()),
    };
    let dequeued = match lease(history.event.id, world) {
        _ if is_stuck(history.event.id, world) => Cell::new("stuck", None).state(CellState::AtRisk),
        Some([from_us, until_us]) => Cell::new("lease", None).state(CellState::Leased { from_us, until_us }),
        None => lamp(history.dequeued.into()),
    };
    let cursor = |point| StripCursor {
        label: "worker crashed".into(),
        before: gap(point),
        hue: CRASH_HUE,
        filled: true,
        drag: None,
    };
    Strip {
        label: format!("#{}", history.event.id),
        cells: vec![lamp(history.accepted.is_some().into()), lamp(history.deliveries), effect, stored, dequeued],
        cursors: crash.map(cursor).into_iter().collect(),
        ..Strip::default()
    }
}

/// Returns the lamp of a step that has happened `count` times.
fn lamp(count: u32) -> Cell {
    match count {
        0 => Cell::default().state(CellState::Hollow),
        1 => Cell::default().state(CellState::Done),
        _ => Cell::new(format!("{count}×"), None).state(CellState::Waiting),
    }
}

/// Returns the start and the end of an event's lease, if it has one.
fn lease(id: u64, world: &World<Node>) -> Option<[u64; 2]> {
    let shards = &world.node(QUEUE)?.broker()?.shards;
    let lease = shards.iter().flat_map(|shard| shard.queue.leases()).find(|lease| lease.entry.body.id == id)?;
    Some([lease.since_us, lease.until_us].map(|us| world.clock(QUEUE).true_time_of(us, 0)))
}

/// Returns whether an event that no worker holds has a lease that the queue should have reclaimed.
pub(super) fn is_stuck(id: u64, world: &World<Node>) -> bool {
    !world.is_paused(QUEUE)
        && lease(id, world).is_some_and(|[_, until_us]| until_us < world.time_us())
        && !is_in_memory(id, world)
}
