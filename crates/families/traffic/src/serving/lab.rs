//! What the labs of this family offer and draw alike.

use lab::prelude::*;
use sim::Protocol;
use view::pane::{Block, Chart, Fact, Group, Item, Scale, Series};
use view::stage::{Pool, Running, Waiting};

use super::{Station, Times, quantiles};

/// How many requests come in a second, from all clients together.
pub(crate) const ARRIVALS_PER_S: ParamInfo =
    live(params::number("arrivals-per-s", "Requests per second", 100, (1, 100_000), ""));
/// How long a worker needs for one.
pub(crate) const SERVICE_MS: ParamInfo = live(params::number("service-ms", "Mean service time", 50, (1, 60_000), "ms"));
/// How both are spread, in the order of [`algorithms::traffic::Arrivals`] and [`algorithms::traffic::Service`].
pub(crate) const ARRIVALS: ParamInfo =
    choice("arrivals", "Requests come", &[("constant", "evenly"), ("poisson", "by chance (Poisson)")]).by_default(1);
pub(crate) const SERVICE: ParamInfo =
    choice("service", "Service times", &[("constant", "all equal"), ("exponential", "exponential")]).by_default(1);

/// A station as it is drawn.
pub(crate) fn pool<P: Protocol>(
    world: &World<P>,
    id: NodeId,
    (station, workers): (&Station, u32),
    hue: Option<u32>,
    serves: impl Fn(P::Timer) -> bool,
) -> Pool {
    let clock = world.clock(id);
    let wait = |call: &algorithms::traffic::Call<super::Visit>| Waiting {
        hue,
        since_us: clock.true_time_of(call.id.came_us, 0),
    };
    let running = world.timers(id).filter(|running| serves(running.timer));
    Pool {
        workers: Some(workers),
        running: running.map(|timer| Running { hue, since_us: timer.set_us, due_us: timer.due_us }).collect(),
        waiting: station.pool.queue().iter().map(wait).collect(),
        ..Pool::default()
    }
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
