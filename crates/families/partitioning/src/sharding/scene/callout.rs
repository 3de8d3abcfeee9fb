//! Chooses the callout that explains the current situation.

use lab::prelude::*;

use super::{RouterState, ShardingScene};
use crate::sharding::lab::{PACE, ShardingLab};
use crate::sharding::oracle::{StaleRead, Switch};
use crate::sharding::words::{refusal_text, shard_name};
use crate::sharding::{KeyPattern, Node, ROUTER, Step};
use algorithms::shard_map::{Shard, ShardKey, Strategy};

pub(super) fn explain(
    scene: &ShardingScene,
    router: &RouterState,
    hot: Option<Shard>,
    LabContext { world, oracle, names, .. }: LabContext<'_, ShardingLab>,
) -> Option<Callout> {
    let is_news = |time_us: u64| world.time_us() < time_us + PACE.callout_us;
    let map = &router.plan.routing.map;
    if let Some(read) = oracle.stale_read.filter(|read| is_news(read.time_us)) {
        return Some(stale_read(read));
    }
    if let Some((refusal, _)) = scene.refusal.filter(|&(_, time_us)| is_news(time_us)) {
        return Some(at_router("The operation was refused.", format!("Nothing changed: {}.", refusal_text(refusal))));
    }
    if !router.plan.moves.is_empty() && router.plan.step != Step::Delete {
        return Some(moving(router, world, names));
    }
    if let Some(callout) = scene.tree.explain(world, names) {
        return Some(callout);
    }
    let switch = oracle.switch.filter(|switch| is_news(switch.time_us));
    if let Some(scan) = scene.traffic.range_scan.filter(|scan| is_news(scan.time_us))
        && oracle.switch.is_none_or(|switch| switch.time_us < scan.time_us)
    {
        let text = if map.strategy() == Strategy::KeyRange {
            "Key ranges keep neighboring keys together."
        } else {
            "Any shard may hold some of the keys. This is scatter-gather."
        };
        return Some(at_router(format!("The scan asked {} of {} shards.", scan.asked, scan.shards), text));
    }
    if let Some(switch) = switch {
        return Some(switched(switch, router));
    }
    if let Some(shard) = hot {
        let text = if map.strategy() == Strategy::KeyRange && world.config().key_pattern == KeyPattern::Timestamp {
            "A timestamp key always sorts last, so it lands in the last range."
        } else {
            "The other shards get none of the load."
        };
        return Some(at_router(format!("{} takes every write.", shard_name(shard)), text));
    }
    let is_wide = map.shards().len() >= 10 && world.config().scan_interval_us > 0;
    (is_wide && scene.traffic.slow_scans.get() >= 30).then(|| {
        at_router(
            "A scan waits for its slowest shard.",
            "The more shards it asks, the more likely one of them is slow.",
        )
    })
}

/// Points at the router, which keeps the callout clear of the messages below the key space.
fn at_router(title: impl Into<String>, text: impl Into<String>) -> Callout {
    Callout::new(Target::Node(ROUTER.index()), title, text)
}

fn stale_read(read: StaleRead) -> Callout {
    let result = if read.is_missing { "found nothing" } else { "was stale" };
    let title = format!("A read of {} {result}.", read.key.name());
    Callout::new(
        Target::Node(read.server.index()),
        title,
        "This server answered without having the key’s current data.",
    )
}

fn moving(router: &RouterState, world: &World<Node>, names: &Names) -> Callout {
    let is_missing = |&id: &NodeId| {
        !world.is_up(id)
            || world.is_paused(id)
            || (id != ROUTER && !(world.link_up(ROUTER, id) && world.link_up(id, ROUTER)))
    };
    if let Some(id) = (0..=world.config().servers).map(NodeId).find(is_missing) {
        let title = format!("The move needs {}.", if id == ROUTER { "the router" } else { names.of(id) });
        return at_router(title, "It resumes when that node is back. Nothing is deleted before the switch.");
    }
    if router.plan.step == Step::Copy {
        at_router("Copying keys to their new shard.", "The old owner keeps taking writes meanwhile.")
    } else {
        at_router("Catching up and handing over.", "The old owner sends the latest writes, and redirects new requests.")
    }
}

fn switched(switch: Switch, router: &RouterState) -> Callout {
    let title = format!("Switched: {} % of the keys moved.", switch.percent());
    let text = format!(
        "The router uses map version {}. Only now may the old owners delete their copies.",
        router.plan.routing.epoch
    );
    at_router(title, text)
}
