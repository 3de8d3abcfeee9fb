//! Narration and drawings that the traffic labs share.

use lab::prelude::*;
use sim::Protocol;
use view::pane::{Block, Chart, Fact, Group, Item, Scale, Series};

use super::{Station, Times, quantiles};

/// Narrates a delivery that has no note.
pub(crate) fn narrate_delivery(sender: &str, msg: &impl Named) -> Narration {
    routine(format!("hears from {sender}")).because(msg.name())
}

/// Counts a station's running and queued calls.
pub(crate) fn pool<P: Protocol>(
    world: &World<P>,
    id: NodeId,
    (station, workers): (&Station, u32),
    serves: impl Fn(P::Timer) -> bool,
) -> Pool {
    let running = world.timers(id).filter(|running| serves(running.timer));
    Pool { workers: Some(workers), running: running.count(), waiting: station.pool.queue().len(), ..Pool::default() }
}

/// Median, p95 and p99 of each of the last seconds.
pub(crate) fn percentiles(times: &Times, now_us: u64) -> Block {
    let window_us = Times::KEPT / 2 * 1_000_000;
    let from = now_us.saturating_sub(window_us);
    let series = |(place, name): (usize, &str)| Series {
        item: Item::new(name),
        line: times.seconds.iter().map(|&(at_us, took_us)| (at_us, Some(took_us[place] as i64))).collect(),
        band: Vec::new(),
    };
    Block::Chart(Chart {
        caption: "Response times of the requests that ended in each second".into(),
        unit: "ms".into(),
        decimals: 3,
        scale: Scale::Linear,
        from,
        until: from + window_us,
        now: Some(now_us),
        reach: (0, 100_000),
        series: ["p50", "p95", "p99"].into_iter().enumerate().map(series).collect(),
        ..Chart::default()
    })
}

/// The median and p99 of the last seconds, measured at the clients. `ages_us` has the requests that are still waiting.
pub(crate) fn recent(times: &Times, ages_us: impl Iterator<Item = u64>, now_us: u64) -> Group {
    let mut recent = times.recent(now_us);
    let ended = recent.count();
    ages_us.for_each(|age_us| recent.record(age_us));
    let [p50_ms, _, p99_ms] = quantiles(&recent).map(|time_us| time_us / 1_000);
    let facts = vec![
        Fact::new("Median, p99", Item::new(format!("{p50_ms} ms, {p99_ms} ms"))),
        Fact::new("Still waiting", Item::new((recent.count() - ended).to_string())),
    ];
    Group { title: format!("The last {} seconds, at the clients", Times::RECENT_S), facts }
}
