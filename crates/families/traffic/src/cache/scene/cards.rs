//! The cards and queues of the clients, the cache and the database.

use lab::prelude::*;
use sim::cell;

use super::reads::{ReadResult, Reads};
use crate::cache::cache_server::CacheEntry;
use crate::cache::database::Task;
use crate::cache::words::version_name;
use crate::cache::{CACHE, Cell as DiskCell, DATABASE, Msg, Node, TIMEOUT_US};

const CLIENT_TIER: usize = 0;
const SERVER_TIER: usize = 1;
/// The number of rows that fit on a card.
const ROWS: usize = 3;
const KEY_LABELS: [&str; ROWS] = ["Key 1", "Key 2", "Key 3"];
/// The database is overloaded once its queue holds this many tasks per worker.
const OVERLOAD: usize = 2;
/// An entry shows its TTL once this much of it is left.
const COUNTDOWN_US: u64 = 60_000_000;

pub(super) fn client(client: NodeId, reads: &Reads, world: &World<Node>, names: &Names) -> Card {
    let (text, hue, is_wrong) = match reads.results(client).last() {
        None => (String::new(), None, false),
        Some(ReadResult::TimedOut) => ("timeout".into(), None, true),
        Some(ReadResult::Answered { version, stale: true, .. }) => {
            (format!("stale {}", names.version(version)), None, true)
        }
        Some(ReadResult::Answered { version, hit: true, .. }) => {
            (format!("hit {}", names.version(version)), hue(version), false)
        }
        Some(ReadResult::Answered { version, hit: false, .. }) => {
            (format!("miss {}", names.version(version)), None, false)
        }
    };
    let icon = |result| match result {
        ReadResult::Answered { stale: false, .. } => CallOutcome::Ok,
        ReadResult::Answered { stale: true, .. } => CallOutcome::Failed,
        ReadResult::TimedOut => CallOutcome::TimedOut,
    };
    let last = world.node(client).and_then(Node::client).and_then(|it| it.last);
    Card {
        rows: vec![running_row("Read", text).hue(hue).mark_if(is_wrong, Mark::Wrong)],
        outcomes: Some(reads.results(client).map(icon).collect()),
        chars: 14,
        ..with_version(Card::new(client.index(), CLIENT_TIER).role("client").small(), last.map(|it| it.1), world, names)
    }
}

/// Returns the number of keys that have a row of their own. With more keys than rows, the last row counts them all.
pub(super) const fn listed_keys(keys: u64) -> usize {
    if keys <= ROWS as u64 { keys as usize } else { ROWS - 1 }
}

pub(super) fn cache(reads: &Reads, world: &World<Node>, names: &Names) -> Card {
    let (keys, entries) = (world.config().keys, entries(world));
    let mut rows = Vec::new();
    for (index, label) in KEY_LABELS.into_iter().enumerate().take(listed_keys(keys)) {
        let label = names.datum(label);
        let written = reads.written(index as u64 + 1);
        rows.push(match entries.get(index) {
            Some(entry) => entry_row(label, entry, written, world, names),
            None => Row::new(label, ""),
        });
    }
    let cached = entries.iter().filter(|entry| ttl_left_us(entry, world) > 0).count();
    if keys > ROWS as u64 {
        rows.push(running_row("Cached", format!("{cached} of {keys}")));
    }
    let status = match waiters(world) {
        0 if cached == 0 && world.is_up(CACHE) => Some(Status::new(StatusKind::Idle, "Cold")),
        0 => None,
        1 => Some(Status::new(StatusKind::Blocked, "Holding 1 read")),
        count => Some(Status::new(StatusKind::Blocked, format!("Holding {count} reads"))),
    };
    let mut card = Card { rows, status, chars: 19, ..Card::new(CACHE.index(), SERVER_TIER).role("cache") };
    card.remark = Some("cache".into());
    card.pools = vec![Pool { workers: Some(0), waiting: waiters(world), ..Pool::default() }];
    let [entry] = entries else { return Card { label: format!("{cached}/{} fresh", entries.len()), ..card } };
    card.label = if entry.version == 0 { "empty" } else { "expired" }.into();
    if cached == 0 {
        return card;
    }
    let until_us = world.clock(CACHE).true_time_of(entry.expires_us, world.time_us());
    card.timer_us = Some((until_us.saturating_sub(world.config().ttl_us), until_us));
    with_version(card, Some(entry.version), world, names)
}

fn entry_row(label: String, entry: &CacheEntry, written: u64, world: &World<Node>, names: &Names) -> Row {
    let gone = |text| Row { mark: Mark::Stale, ..Row::new(label.clone(), text) };
    match ttl_left_us(entry, world) {
        0 if is_expired(entry, world) => gone("expired"),
        0 if entry.version == 0 => gone("empty"),
        0 => gone("deleted"),
        left_us => {
            let text = if left_us > COUNTDOWN_US {
                format!("{} cached", names.version(entry.version))
            } else {
                format!("{} TTL {}", names.version(entry.version), duration(left_us.next_multiple_of(100_000)))
            };
            running_row(label.clone(), text).hue(hue(entry.version)).mark_if(entry.version < written, Mark::Wrong)
        }
    }
}

pub(super) fn database(written_key: Option<u64>, world: &World<Node>, names: &Names) -> Card {
    let config = world.config();
    let version = |key| cell!(world.disk(DATABASE), DiskCell::Table).map_or(1, |table| table.version(key));
    let data = match written_key {
        _ if config.keys == 1 => Row::new(names.datum("Key 1"), names.version(version(1))).hue(hue(version(1))),
        Some(key) => Row::new("Wrote", version_name(key, version(key), names)).hue(hue(version(key))),
        None => Row::new("Can serve", format!("{}/s", u64::from(config.workers) * 1_000_000 / config.service_us)),
    };
    let wait_us = queued(world).next().map_or(0, |task| age_us(task, world));
    let wait =
        running_row("Queue time", duration(wait_us)).mark_if(wait_us + config.service_us > TIMEOUT_US, Mark::Wrong);
    let in_memory = world.node(DATABASE).and_then(Node::database).map(|it| it.table.version(1));
    Card {
        rows: vec![wait, data],
        status: is_overloaded(world).then(|| Status::new(StatusKind::Trouble, "Overloaded")),
        chars: 19,
        remark: Some("database".into()),
        pools: vec![Pool {
            workers: Some(config.workers),
            running: world.timers(DATABASE).count(),
            waiting: queued(world).count(),
            ..Pool::default()
        }],
        ..with_version(Card::new(DATABASE.index(), SERVER_TIER).role("database"), in_memory, world, names)
    }
}

/// Returns the database's queue. A query is red if its turn would come too late for its client.
pub(super) fn database_queue(world: &World<Node>) -> Shelf {
    let config = world.config();
    let cell = |(ahead, task): (u64, &Task)| {
        let reply_us = age_us(task, world) + (ahead / u64::from(config.workers) + 1) * config.service_us;
        let is_late = matches!(task.msg, Msg::Read { .. }) && reply_us > TIMEOUT_US;
        Cell::default().state(if is_late { CellState::AtRisk } else { CellState::Plain })
    };
    Shelf {
        owner: DATABASE.index(),
        kind: ShelfKind::Queue,
        cells: (0..).zip(queued(world)).take(Shelf::CELLS_MAX).map(cell).collect(),
        more: queued(world).skip(Shelf::CELLS_MAX).count() as u64,
        ..Shelf::default()
    }
}

/// Returns the cache's entries, or none while it is down.
pub(super) fn entries(world: &World<Node>) -> &[CacheEntry] {
    world.node(CACHE).and_then(Node::cache).map_or(&[], |cache| &cache.entries)
}

pub(super) fn ttl_left_us(entry: &CacheEntry, world: &World<Node>) -> u64 {
    entry.expires_us.saturating_sub(world.clock(CACHE).monotonic_us(world.time_us()))
}

/// Whether an entry's TTL has run out. An empty or deleted entry has none.
pub(super) fn is_expired(entry: &CacheEntry, world: &World<Node>) -> bool {
    entry.version != 0 && entry.expires_us != 0 && ttl_left_us(entry, world) == 0
}

pub(super) fn waiters(world: &World<Node>) -> usize {
    entries(world).iter().map(|entry| entry.waiting.len()).sum()
}

/// Returns the tasks in the database's queue, oldest first.
pub(super) fn queued(world: &World<Node>) -> impl Iterator<Item = &Task> {
    let database = world.node(DATABASE).and_then(Node::database);
    database.into_iter().flat_map(|database| database.pool.queue().iter()).map(|call| &call.id)
}

pub(super) fn is_overloaded(world: &World<Node>) -> bool {
    queued(world).count() >= OVERLOAD * world.config().workers as usize
}

fn age_us(task: &Task, world: &World<Node>) -> u64 {
    world.clock(DATABASE).monotonic_us(world.time_us()).saturating_sub(task.arrived_us)
}

/// Labels a node with the version that it has, if there is only one key.
fn with_version(card: Card, version: Option<u64>, world: &World<Node>, names: &Names) -> Card {
    match version {
        Some(version @ 1..) if world.config().keys == 1 => {
            Card { label: names.version(version), hue: hue(version), ..card }
        }
        _ => card,
    }
}
