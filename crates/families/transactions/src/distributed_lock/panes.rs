//! Who believed when that it held the lock, and what the database made of it.

use runs::prelude::*;
use view::pane::{Block, Fact, Facts, Group, Item, Lane, Lanes, Mark, Pattern, Point, Span};

use super::lab::LockLab;
use super::oracle::StaleWrite;
use super::{DATABASE, PRIMARY};

pub(super) const LEASES: PaneInfo = PaneInfo { id: "leases", title: "Leases", heading: "Who thinks it holds the lock" };

/// The pane [`LEASES`].
pub(super) fn leases(Look { world, oracle, names }: Look<'_, LockLab>) -> Pane {
    let (now_us, config) = (world.time_us(), world.config());
    let window_us = 4 * config.ttl_us;
    let from_us = now_us.saturating_sub(window_us);
    let lane = |id: NodeId| {
        let mut spans = Vec::new();
        for hold in oracle.holds.iter().filter(|hold| hold.client == id) {
            let item = Item::new(format!("token {}", hold.token)).hue(hue(hold.token));
            let overran = hold.expires_us < hold.until_us.unwrap_or(now_us);
            spans.push(Span {
                item,
                from: hold.from_us,
                until: if overran { Some(hold.expires_us) } else { hold.until_us },
            });
            if overran {
                let item = Item::new("expired").pattern(Pattern::Fault);
                spans.push(Span { item, from: hold.expires_us, until: hold.until_us });
            }
        }
        spans.retain(|span| span.until.is_none_or(|until| until > from_us));
        let point = |write: &StaleWrite| {
            let (what, pattern) =
                if write.applied { ("applied", Pattern::Fault) } else { ("rejected", Pattern::Strong) };
            let full = format!("stale write from {} with token {}: {what}", names.of(write.client), write.token);
            Point { item: Item::new(what).full(full).pattern(pattern).mark(Some(Mark::No)), at: write.at_us }
        };
        let points = oracle.stale_writes.iter().filter(|write| id == DATABASE && write.at_us >= from_us).map(point);
        Lane { head: Item::node(names.of(id)), depth: 0, spans, points: points.collect() }
    };
    let shown = world.node_ids().filter(|&id| id < PRIMARY || config.stores().all(|store| store != id));
    let lanes = Lanes::recent("Leases, and stale writes that reach db", now_us, window_us, shown.map(lane).collect());
    let damage = if oracle.counts.stale > 0 { Pattern::Fault } else { Pattern::Plain };
    let facts = vec![
        Fact::new("Highest token at db", Item::new(oracle.highest.to_string()).hue(hue(oracle.highest))),
        Fact::new("Stale writes rejected", Item::new(oracle.counts.rejected.to_string())),
        Fact::new("Stale writes applied", Item::new(oracle.counts.stale.to_string()).pattern(damage)),
    ];
    Pane::of([Block::Lanes(lanes), Block::Facts(Facts { groups: vec![Group { title: String::new(), facts }] })])
}
