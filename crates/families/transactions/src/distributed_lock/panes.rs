//! Who believed when that it held the lock, and what the database made of it.

use lab::prelude::*;
use view::pane::{Block, Column, Fact, Facts, Group, Item, Lane, Lanes, Mark, Pattern, Point, Row, Span, Table};

use super::lab::LockLab;
use super::oracle::StaleWrite;
use super::words::token_hue;
use super::{Cell, DATABASE, FencingToken, Node};

pub(super) const LEASES: PaneInfo = PaneInfo { id: "leases", title: "Leases", heading: "Who thinks it holds the lock" };
pub(super) const DISKS: PaneInfo =
    PaneInfo { id: "disks", title: "Disks", heading: "What the stores and db have on disk" };

/// The pane [`LEASES`].
pub(super) fn leases(LabContext { world, oracle, names, .. }: LabContext<'_, LockLab>) -> Pane {
    let (now_us, config) = (world.time_us(), world.config());
    let window_us = 4 * config.ttl_us;
    let from_us = now_us.saturating_sub(window_us);
    let lane = |id: NodeId| {
        let mut spans = Vec::new();
        for hold in oracle.holds.iter().filter(|hold| hold.client == id) {
            let item = Item::new(format!("token {}", hold.token)).hue(token_hue(hold.token));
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
        if let Some(since_us) = world.node(id).and_then(Node::client).and_then(|client| client.waiting_since_us) {
            // By the client's own clock, which may drift.
            let waited_us = world.clock(id).monotonic_us(now_us).saturating_sub(since_us);
            let item = Item::new("waiting").pattern(Pattern::Tentative);
            spans.push(Span { item, from: now_us.saturating_sub(waited_us), until: None });
        }
        spans.retain(|span| span.until.is_none_or(|until| until > from_us));
        let point = |write: &StaleWrite| {
            let (what, pattern) =
                if write.applied { ("applied", Pattern::Fault) } else { ("rejected", Pattern::Strong) };
            let full = format!("stale write from {} with token {}: {what}", names.of(write.client), write.token);
            Point { item: Item::new(what).full(full).pattern(pattern).mark(Some(Mark::No)), at: write.at_us }
        };
        let points = oracle.stale_writes.iter().filter(|write| id == DATABASE && write.at_us >= from_us).map(point);
        Lane { head: names.item(id), depth: 0, spans, points: points.collect() }
    };
    let shown = world.node_ids().filter(|&id| id == DATABASE || config.is_client(id));
    let lanes = Lanes::recent("Leases, and stale writes that reach db", now_us, window_us, shown.map(lane).collect());
    let metrics = oracle.metrics;
    let damage = if metrics.stale_writes_applied > 0 { Pattern::Fault } else { Pattern::Plain };
    let facts = vec![
        Fact::new("Highest token at db", Item::new(oracle.highest.to_string()).hue(token_hue(oracle.highest))),
        Fact::new("Stale writes rejected", Item::new(metrics.stale_writes_rejected.to_string())),
        Fact::new("Stale writes applied", Item::new(metrics.stale_writes_applied.to_string()).pattern(damage)),
        Fact::new("Late writes applied", Item::new(metrics.late_writes_applied.to_string())),
    ];
    Pane::of([Block::Lanes(lanes), Block::Facts(Facts { groups: vec![Group { title: String::new(), facts }] })])
}

/// The pane [`DISKS`].
pub(super) fn disks(LabContext { world, names, .. }: LabContext<'_, LockLab>) -> Pane {
    let row = |id: NodeId| {
        let (record, token) = match world.disk(id).cells().iter().find(|cell| !matches!(cell, Cell::View(_))) {
            Some(Cell::Lock(lock)) => (
                lock.owner.map_or_else(|| "unlocked".into(), |it| format!("locked by {}", names.of(it.client))),
                lock.token,
            ),
            Some(Cell::Data(data)) => ("last write".into(), data.written),
            _ => ("empty".into(), FencingToken::NONE),
        };
        let head = names.item(id).pattern(if world.is_up(id) { Pattern::Plain } else { Pattern::Down });
        Row::new(head, vec![vec![Item::new(record)], vec![Item::new(token.to_string()).hue(token_hue(token))]])
    };
    Pane::of([Block::Table(Table {
        caption: "What would survive a crash".into(),
        corner: "Node".into(),
        columns: vec![Column::of_words("Record"), Column::of_numbers("Token")],
        rows: world.config().stores().chain([DATABASE]).map(row).collect(),
    })])
}
