//! The account's stream on the board: versions with their snapshots, events with the cursor, and the append that bounced.

use std::borrow::Cow;

use lab::prelude::*;
use sim::cell;

use super::{BOUNCE_US, BankScene, client_hue};
use crate::event_sourcing::lab::BankLab;
use crate::event_sourcing::{Cell as DiskCell, Node, words};
use crate::events::{ACCOUNT, Host, Log, STORE, Store};

/// The ids of the cursor and the buttons.
pub(super) const CURSOR: u32 = 0;
pub(super) const OPEN: u32 = 1;
pub(super) const DEPOSIT: u32 = 2;
pub(super) const WITHDRAW: u32 = 3;

const COLUMNS: u64 = 8;
const SNAPSHOT_HUE: Option<u32> = Some(4);

/// Returns the slot that follows a version.
pub(super) const fn event_after(version: u64) -> Place {
    Place::new(0, 1, version)
}

/// Returns the place below that slot, where a rejected append lands.
pub(super) const fn rejected_after(version: u64) -> Place {
    Place::new(0, 2, version)
}

/// Returns the store's log, from its disk while it is down.
fn log(world: &World<Node>) -> Cow<'_, Log> {
    if let Some(Node::Store(node)) = world.node(STORE) {
        return Cow::Borrowed(&node.store.log);
    }
    let disk = world.disk(STORE);
    Cow::Owned(Store::recover(cell!(disk, DiskCell::Checkpoint), disk.entries(), Node::settings(world.config())).log)
}

/// Returns the first column on the board, and the column to keep in view.
fn window(log: &Log, cursor: u64) -> (u64, u64) {
    let follow = (cursor + 1).min(log.version(ACCOUNT));
    let oldest = log.archive().stream(ACCOUNT).version;
    ((follow + 1).saturating_sub(COLUMNS).max(oldest), follow)
}

/// Whether a version on the board has no event.
pub(super) fn has_gap(model: &BankScene, world: &World<Node>) -> bool {
    let log = log(world);
    let replay = log.load(ACCOUNT, model.cursor.map(|(version, _)| version));
    let (first, _) = window(&log, replay.version);
    let mut shown = first + 1..=(first + COLUMNS).min(log.version(ACCOUNT));
    shown.any(|version| log.records(ACCOUNT).all(|record| record.version != version))
}

/// Adds the stream to a scene.
pub(super) fn add(model: &BankScene, context: LabContext<'_, BankLab>, scene: &mut Scene) {
    let LabContext { world, oracle, .. } = context;
    let log = log(world);
    let (oldest, head) = (log.archive().stream(ACCOUNT).version, log.version(ACCOUNT));
    let replay = log.load(ACCOUNT, model.cursor.map(|(version, _)| version));
    let (first, follow) = window(&log, replay.version);
    let strip = |label: &str| Strip { label: label.into(), first, follow: Some(follow), ..Strip::default() };
    let mut versions = strip("Version");
    let mut events = strip("Event");
    // The row keeps its room, but stays blank until an append bounces.
    let mut rejected = Strip { capacity: Some(0), ..strip("") };
    let (shown, empty) = (first + 1..=(first + COLUMNS).min(head + 1), Cell::default().state(CellState::Hollow));
    for version in shown.clone() {
        let text = if version < 10_000 { version.to_string() } else { format!("…{:03}", version % 1_000) };
        versions.cells.push(Cell { text, ..empty.clone() });
        events.cells.push(if version > head { empty.clone() } else { Cell::new("gap", None).state(CellState::AtRisk) });
    }
    for record in log.records(ACCOUNT).filter(|record| shown.contains(&record.version)) {
        let column = (record.version - first - 1) as usize;
        let state = if record.version > replay.version {
            // The cursor is in the past, and this event does not count toward its balance.
            CellState::Hollow
        } else if record.position > oracle.head {
            CellState::Pending
        } else {
            CellState::Plain
        };
        let author = record.event.command.and_then(|id| client_hue(id.client));
        events.cells[column] = Cell::new(words::change(record.event.change), author).state(state);
        versions.cells[column].state = CellState::Plain;
        if record.snapshot.is_some() {
            versions.cells[column].hue = SNAPSHOT_HUE;
        }
    }
    if replay.snapshot.version > first {
        let label = format!("snapshot: {}", words::money(replay.snapshot.state.balance));
        versions.cursors.push(StripCursor {
            label,
            before: replay.snapshot.version,
            hue: SNAPSHOT_HUE,
            filled: true,
            drag: None,
        });
    }
    let name = if replay.version < head { "balance then" } else { "balance" };
    events.cursors.push(StripCursor {
        label: format!("{name}: {}", words::money(replay.fold().state.balance)),
        before: replay.version,
        hue: None,
        filled: true,
        drag: Some(Drag {
            id: CURSOR,
            label: "Version to read the account at".into(),
            min: oldest,
            max: head,
            step: 1,
        }),
    });
    if let Some((Some(version), append, at_us)) = model.bounced.map(|(append, at_us)| (append.expected, append, at_us))
        && shown.contains(&(version + 1))
    {
        let (text, hue) = (words::change(append.change), client_hue(append.id.client));
        rejected.label = "Rejected".into();
        rejected.cells = vec![empty; (version - first) as usize];
        rejected.cells.push(Cell::new(text.clone(), hue).state(CellState::AtRisk));
        let (from, to) = (event_after(version), rejected_after(version));
        scene.moves.push(Move { from, to, text, hue, at_us, lasts_us: BOUNCE_US });
    }

    let rows = vec![versions, events, rejected];
    let strips = Strips { columns: COLUMNS as usize, chars: 4, label_chars: 8, rows, ..Strips::default() };
    let button = |text, id, label: &str| Button::new(text, Press::new(id, label));
    let add = if head == 0 { button("Open", OPEN, "Open the account") } else { button("+100", DEPOSIT, "Deposit 100") };
    let part = BoardPart::new("Bank account", Content::Strips(strips)).owned_by(STORE.index());
    scene.board.push(part.button(add).button(button("−100", WITHDRAW, "Withdraw 100")));
    scene.lesson = Some(Lesson::Part(0));
}
