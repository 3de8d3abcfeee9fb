//! The stage: the three machines, above the rows of the table and the copy, and the changes on their way.

mod board;
mod callout;
#[cfg(test)]
mod tests;

use lab::prelude::*;

use super::connector::Phase;
use super::database::BACKLOG_MAX;
use super::lab::{CaptureLab, PACE};
use super::oracle::{CaptureOracle, Commit};
use super::table::{Change, Kind};
use super::words::seconds;
use super::{CONNECTOR, Capture, DATABASE, Msg, Node, Query, SINK};

type Context<'a> = LabContext<'a, CaptureLab>;

/// The time for which catching up is reported. It comes long after the repair, where an answer would miss a usual callout.
const CAUGHT_UP_US: u64 = 3 * PACE.callout_us;

/// The state of a committed change.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Fate {
    Captured,
    Waiting,
    /// The copy will never get it.
    Missed,
}

/// Returns whether the copy has a change, or can still get it.
fn fate(commit: &Commit, LabContext { world, oracle, .. }: Context<'_>) -> Fate {
    let change = &commit.change;
    let is_missed = match world.config().method() {
        Capture::Poll => {
            let is_overwritten = oracle.copy.version(change.key).is_some_and(|row| row.lsn > change.lsn);
            is_overwritten || oracle.is_hidden_from_polls(change)
        }
        Capture::Log | Capture::Trigger => change.lsn < oracle.copied_lsn,
    };
    match (commit.captured, is_missed) {
        (true, _) => Fate::Captured,
        (false, true) => Fate::Missed,
        (false, false) => Fate::Waiting,
    }
}

/// A change in a few characters: "a=3", or "−a" for a delete. Values wrap around at 100.
fn change_text(change: &Change) -> String {
    match change.kind {
        Kind::Delete => format!("−{}", change.key),
        Kind::Insert | Kind::Update => format!("{}={}", change.key, change.value % 100),
    }
}

#[derive(Clone)]
pub(super) struct CaptureScene {
    wrong: Level,
    missed: Level,
    /// Whether the copy went stale during a fault, and has not matched the table since.
    is_catching_up: bool,
    caught_up: LastSeen,
}

impl CaptureScene {
    pub fn new() -> Self {
        Self {
            wrong: Level::new(PACE.window_us),
            missed: Level::new(PACE.window_us),
            is_catching_up: false,
            caught_up: LastSeen::default(),
        }
    }
}

/// Whether a fault keeps changes from reaching the copy.
fn is_interrupted(world: &World<Node>) -> bool {
    [DATABASE, CONNECTOR, SINK].into_iter().any(|node| stopped(world, node).is_some())
        || [DATABASE, SINK].into_iter().any(|peer| !passes(world, CONNECTOR, peer) || !passes(world, peer, CONNECTOR))
}

fn cards(world: &World<Node>, oracle: &CaptureOracle) -> Vec<Card> {
    let method = world.config().method();
    let connector = world.node(CONNECTOR).and_then(Node::connector);
    let offset = connector.and_then(|it| it.offset);
    let (reads, position) = match method {
        Capture::Log => ("log", Row::new("Offset", offset.map_or(String::new(), |it| it.lsn.to_string()))),
        Capture::Trigger => ("side table", Row::new("Last", offset.map_or(String::new(), |it| it.lsn.to_string()))),
        Capture::Poll => ("polls", Row::new("Cursor", offset.map_or(String::new(), |it| seconds(it.timestamp_us)))),
    };
    let is_full = world.node(DATABASE).and_then(Node::database).is_some_and(|it| it.backlog.len() >= BACKLOG_MAX);
    let is_idle = connector.is_some_and(|it| it.phase == Phase::Idle);
    let count = |label, count: u64| vec![Row::new(label, count.to_string()).mark_if(true, Mark::Running)];
    vec![
        Card {
            rows: count("Changes", oracle.metrics.changes),
            status: is_full.then(|| Status::new(StatusKind::Trouble, "Full: refuses writes")),
            ..Card::new(DATABASE.index(), 0).role("database")
        },
        Card {
            rows: vec![position, Row::new(if method == Capture::Poll { "Method" } else { "Reads" }, reads)],
            status: is_idle.then(|| Status::new(StatusKind::Idle, "Idle until next poll")),
            ..Card::new(CONNECTOR.index(), 1).role("connector")
        },
        Card { rows: count("Captured", oracle.metrics.captured), ..Card::new(SINK.index(), 2).role("copy") },
    ]
}

impl SceneModel<CaptureLab> for CaptureScene {
    fn observe(&mut self, record: &Record<Node>, context: Context<'_>) {
        if matches!(record.event, Event::Synced(_) | Event::Boot(_) | Event::Command(_)) {
            let missed = context.oracle.recent.iter().filter(|it| fate(it, context) == Fate::Missed);
            self.missed.set(record.time_us, missed.count() as u64);
            self.wrong.set(record.time_us, context.oracle.metrics.rows_wrong);

            if context.oracle.metrics.rows_wrong > 0 {
                self.is_catching_up |= is_interrupted(context.world);
            } else if std::mem::take(&mut self.is_catching_up) {
                self.caught_up.mark(record.time_us);
            }
        }
    }

    fn identity(&self, node: NodeId, _: &Names) -> Identity {
        match node {
            DATABASE => Identity::new("Database", NodeKind::Database),
            CONNECTOR => Identity::new("Connector", NodeKind::Worker),
            _ => Identity::new("Copy", NodeKind::Database),
        }
    }

    fn scene(&self, context: Context<'_>) -> Scene {
        let LabContext { world, oracle, .. } = context;
        let (config, keys) = (world.config(), board::shown_keys(context));

        let mut controls = vec![Control::switch("capture", "Capture")];
        controls.push(match config.method() {
            Capture::Poll => Control::slider("poll-ms", "Poll every", (1_000, 10_000), 500),
            Capture::Log | Capture::Trigger => Control::slider("write-every-ms", "Update every", (0, 3_000), 100),
        });
        let is_lost = oracle.wrong.keys().any(|&key| board::is_lost(key, context));
        let newest = oracle.recent.back().filter(|it| it.change.kind != Kind::Update);
        Scene {
            cards: cards(world, oracle),
            wires: [DATABASE, SINK].map(|peer| Wire::new(CONNECTOR.index(), peer.index())).to_vec(),
            board: vec![board::rows(&keys, context), board::changes(context)],
            headlines: vec![
                self.wrong.headline("Rows that differ", world.time_us()).warn_if(is_lost),
                self.missed.headline("Recent changes missed", world.time_us()).warn_above(0),
            ],
            controls,
            key_moment: config.method() != Capture::Poll && newest.is_some_and(|it| fate(it, context) == Fate::Waiting),
            ..Scene::default()
        }
    }

    fn callout(&self, context: Context<'_>) -> Option<Finding> {
        let is_recent = self.caught_up.is_within(CAUGHT_UP_US, context.world.time_us());
        let has_caught_up = is_recent && !is_interrupted(context.world);
        callout::callout(&board::shown_keys(context), context)
            .filter(|finding| !has_caught_up || finding.key.id != callout::CHANGE_SKIPPED)
            .or_else(|| has_caught_up.then(callout::caught_up))
    }

    fn label(&self, msg: &Msg, _: &Names) -> Option<MessageLabel> {
        let text = match msg {
            Msg::Query { query: Query::Poll(0), .. } => "anything new?".to_owned(),
            Msg::Query { query: Query::Poll(after_us), .. } => format!("after {}?", seconds(*after_us)),
            Msg::Query { .. } | Msg::Applied { .. } => return None,
            Msg::Rows { batch, .. } | Msg::Apply { batch, .. } => match (&*batch.changes, batch.snapshot_lsn) {
                (_, Some(_)) => "snapshot".to_owned(),
                ([change], _) if change.kind == Kind::Delete => format!("delete {}", change.key),
                (changes @ ([_] | [_, _]), _) => changes.iter().map(change_text).collect::<Vec<_>>().join(", "),
                (changes, _) => quantity(changes.len(), "row"),
            },
        };
        Some(MessageLabel::new(text))
    }
}
