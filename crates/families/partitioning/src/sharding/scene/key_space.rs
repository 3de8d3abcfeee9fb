//! The key space as one bar that is cut into shards and heated by writes.

use lab::prelude::*;

use super::traffic::Traffic;
use super::{BOUNDARY, FEWER, MORE, RouterState, SCAN, server_hue};
use crate::sharding::words::shard_name;
use crate::sharding::workload::HOT_STREAK;
use crate::sharding::{Key, Node, PER_MILLE, ROUTER, SHARDS_MAX, Step, Timer};
use algorithms::shard_map::{Range, Shard, ShardKey, ShardMap, Strategy, fnv1};

/// With more ranges than this, the bar has no handles.
const HANDLES_MAX: usize = 12;
const BARS_MAX: usize = 120;
const HEAT_SLICES: usize = 25;
/// The heat that one write adds. A slice with a third of the recent writes is at the maximum.
const HEAT_PER_WRITE: u32 = 3_000 / HOT_STREAK;
/// The distance between a boundary's positions.
const DRAG_STEP: u64 = 10;

pub(super) fn part(router: &RouterState, traffic: &Traffic, hot: Option<Shard>, world: &World<Node>) -> BoardPart {
    let mut heat = vec![0; HEAT_SLICES];
    for write in traffic.recent_writes(world) {
        let slice = key_position(write.key, router) as usize * HEAT_SLICES / (PER_MILLE as usize + 1);
        heat[slice] = (heat[slice] + HEAT_PER_WRITE).min(1_000);
    }
    let ranges = Ranges {
        rows: vec![BarRow { bars: bars(router, hot, world), ..BarRow::default() }],
        probe: traffic.marked_key(world).map(|key| (key.name(), key_position(key, router))),
        heat,
        heat_label: "load".into(),
        ..Ranges::default()
    };
    let (shards, is_up) = (router.planned_shards(), world.is_up(ROUTER));
    let button = |text, id, label, enabled: bool| Button::new(text, Press::new(id, label).enabled_if(enabled && is_up));
    BoardPart::new(title(router.plan.routing.map.strategy()), Content::Ranges(ranges))
        .owned_by(ROUTER.index())
        .button(button("Scan", SCAN, "Scan the last ten keys", router.key_count > 0))
        .button(button("−", FEWER, "Remove a shard", shards > 1))
        .button(button("+", MORE, "Add a shard", shards < SHARDS_MAX))
}

const fn title(strategy: Strategy) -> &'static str {
    match strategy {
        Strategy::KeyRange => "Shards by key range",
        Strategy::HashRange => "Shards by hash of the key",
        Strategy::Modulo => "Keys by hash modulo n",
        Strategy::Directory => "Keys in 120 hash slots",
        Strategy::Compound => "Keys by hash of tenant",
        Strategy::Tokens => "The token ring, unrolled",
    }
}

/// Returns a point's position on the bar.
fn position(point: u64, router: &RouterState) -> u32 {
    let extent = router.plan.routing.map.extent(router.key_count);
    ((point.min(extent) * PER_MILLE + extent / 2) / extent) as u32
}

/// Returns a key's position on the bar. Keys with the same remainder are spread over their shard's range.
fn key_position(key: Key, router: &RouterState) -> u32 {
    let map = &router.plan.routing.map;
    let (low, high) = (position(map.point(&key), router), position(map.point(&key) + 1, router));
    let spread = if map.strategy() == Strategy::Modulo { fnv1(key.name().as_bytes()) % 997 } else { 500 };
    low + (high - low) * spread / 1_000
}

/// Returns the pieces of the key space, each with the shard that it is moving to.
fn pieces(current: &ShardMap, next: &ShardMap) -> Vec<(Range, Option<Shard>)> {
    let pieces: Vec<_> = match current.overlay(next) {
        Some(pieces) => pieces.into_iter().map(|(range, shard)| (range, Some(shard))).collect(),
        None => current.ranges().map(|range| (range, None)).collect(),
    };
    if pieces.len() <= BARS_MAX {
        return pieces;
    }
    // Thinner bars would be all outline, so each run of pieces is drawn like its widest one.
    let join = |run: &[(Range, Option<Shard>)]| {
        let &(widest, next) = run.iter().max_by_key(|(range, _)| range.end - range.start)?;
        Some((Range { start: run.first()?.0.start, end: run.last()?.0.end, ..widest }, next))
    };
    pieces.chunks(pieces.len().div_ceil(BARS_MAX)).filter_map(join).collect()
}

fn bars(router: &RouterState, hot: Option<Shard>, world: &World<Node>) -> Vec<Bar> {
    let (current, target) = (&router.plan.routing.map, &router.plan.target().map);
    let ranges: Vec<Range> = target.ranges().collect();
    let has_room = current.ranges().count().max(ranges.len()) <= HANDLES_MAX;
    let can_drag = has_room && target.strategy() != Strategy::Modulo && world.is_up(ROUTER);
    let scans = world.node(ROUTER).and_then(Node::router).map(|router| &router.scans.open);
    let is_scanned =
        |shard| scans.is_some_and(|scans| scans.values().rev().take(8).any(|scan| scan.missing.contains(&shard)));
    let slow = slow_shards(world);
    let mut bars = Vec::new();
    for (range, next) in pieces(current, target) {
        let (low, high) = (position(range.start, router), position(range.end, router));
        if low == high {
            continue;
        }
        let (host, name) = (world.config().host(range.shard), shard_name(range.shard));
        let trouble =
            if slow.contains(&range.shard) { Some("slow") } else { (hot == Some(range.shard)).then_some("hot") };
        let state = match next {
            _ if !world.is_up(host) => CellState::Hollow,
            _ if slow.contains(&range.shard) => CellState::AtRisk,
            _ if is_scanned(range.shard) && has_room => CellState::Active,
            // A bold outline would cover a thin bar.
            _ if is_scanned(range.shard) => CellState::Waiting,
            Some(shard) if shard == range.shard && trouble.is_some() => CellState::AtRisk,
            Some(shard) if shard == range.shard => CellState::Plain,
            _ if router.plan.step == Step::CatchUp => CellState::Waiting,
            _ => CellState::Pending,
        };
        let text = match (next, trouble) {
            (Some(shard), _) if shard != range.shard => format!("{name} to {}", shard_name(shard)),
            (_, Some(trouble)) => format!("{name} {trouble}"),
            _ => name,
        };
        let boundary = ranges.iter().skip(1).position(|right| right.start == range.end);
        let key = |point: u64| if current.strategy() == Strategy::KeyRange { point.to_string() } else { String::new() };
        bars.push(Bar {
            low: (key(range.start), low),
            high: (key(range.end.min(current.extent(router.key_count)) - 1), high),
            text,
            hue: server_hue(host),
            state,
            tie: has_room.then(|| Tie { node: host.index(), hue: server_hue(host) }),
            drag: match boundary {
                Some(left) if can_drag && next.is_some() => drag(left, ranges[left], ranges[left + 1], router),
                _ => None,
            },
        });
    }
    bars
}

/// Returns the shards that are holding up a scan.
fn slow_shards(world: &World<Node>) -> sim::Set<Shard> {
    let timers = world.config().server_ids().flat_map(|id| world.timers(id));
    timers
        .filter_map(|running| if let Timer::SlowScan(_, shard) = running.timer { Some(shard) } else { None })
        .collect()
}

/// Returns the handle of the boundary after the range with this index, unless it has no room to move.
fn drag(index: usize, left: Range, right: Range, router: &RouterState) -> Option<Drag> {
    let min = (u64::from(position(left.start + 1, router)) / DRAG_STEP + 1) * DRAG_STEP;
    let max = u64::from(position(right.end.saturating_sub(1), router)).saturating_sub(1) / DRAG_STEP * DRAG_STEP;
    let label = format!("Boundary between {} and {}", shard_name(left.shard), shard_name(right.shard));
    (min < max).then_some(Drag { id: BOUNDARY + 1 + index as u32, label, min, max, step: DRAG_STEP })
}
