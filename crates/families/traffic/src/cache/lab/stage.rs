//! The roles, labels and queues that a run's JSON state reports.

use lab::prelude::*;
use view::stage::Pool;

use crate::cache::cache_server::CacheEntry;
use crate::cache::{CACHE, Cache, DATABASE, Database, Node, SERVERS, WritePolicy};

pub(super) fn summarizer(world: &World<Node>) -> impl Fn(NodeId, &mut view::Node) {
    let config = world.config();
    // With a single key, each node shows its version.
    let show_version = move |node: &mut view::Node, version: u64| {
        if config.keys == 1 && version > 0 {
            (node.label, node.hue) = (format!("v{version}"), hue(version));
        }
    };
    move |id, node| {
        node.small = id.0 >= SERVERS;
        match world.node(id) {
            Some(Node::Cache(cache)) => {
                (node.role, node.remark) = ("cache".into(), Some("cache".into()));
                let (clock, now_us) = (world.clock(id), world.time_us());
                let fresh = |entry: &&CacheEntry| entry.expires_us > clock.monotonic_us(now_us);
                if let [entry] = &cache.entries[..] {
                    node.label = if entry.version == 0 { "empty" } else { "expired" }.into();
                    if fresh(&entry) {
                        show_version(node, entry.version);
                        let until_us = clock.true_time_of(entry.expires_us, now_us);
                        node.timer_us = Some((until_us.saturating_sub(config.ttl_us), until_us));
                    }
                } else {
                    let count = cache.entries.iter().filter(fresh).count();
                    node.label = format!("{count}/{} fresh", cache.entries.len());
                }
                node.work.pools = vec![readers(cache)];
            }
            Some(Node::Database(database)) => {
                (node.role, node.remark) = ("database".into(), Some("database".into()));
                show_version(node, database.table.version(1));
                node.work.pools = vec![calls(world, database)];
            }
            Some(Node::Client(client)) => {
                node.role = "client".into();
                if let Some((_, version)) = client.last {
                    show_version(node, version);
                }
            }
            None => {}
        }
    }
}

pub(super) fn uses_link(world: &World<Node>, link: LinkContext<'_>) -> bool {
    // Clients do not talk to each other, and the cache talks to the database only in write-through.
    let (database, through) = (DATABASE.index(), world.config().policy == WritePolicy::WriteThrough);
    link.a <= database && (link.b > database || through && link.ids.contains(&CACHE))
}

/// The reads that wait at the cache for a fill.
fn readers(cache: &Cache) -> Pool {
    let waiting = cache.entries.iter().flat_map(|entry| &entry.waiting);
    Pool { workers: Some(0), waiting: waiting.count(), ..Pool::default() }
}

/// The database's running and queued tasks.
fn calls(world: &World<Node>, database: &Database) -> Pool {
    Pool {
        workers: Some(world.config().workers),
        running: world.timers(DATABASE).count(),
        waiting: database.pool.queue().len(),
        ..Pool::default()
    }
}
