//! The side panes: a trace waterfall and the latency distribution.

use lab::prelude::*;
use view::pane::{Block, Fact, Facts, Group, Item, Lane, Lanes, Pattern, Point, Span, time};

use super::lab::GatewayLab;
use super::oracle::{SLOW_US, Trace};
use super::words::{part_name, percent};
use super::{Config, Outcome, service_of};
use crate::serving::lab as serving;

/// The most parts that get a lane.
const LANES: usize = 12;

/// Draws the slowest recent page as a waterfall of its parts.
pub(super) fn trace(look: LabContext<'_, GatewayLab>) -> Pane {
    let took_us = |trace: &&Trace| trace.ended.map_or(0, |(took_us, _)| took_us);
    let Some(trace) = look.oracle.recent.iter().max_by_key(took_us) else {
        return Pane::of([Block::text([Item::new("No page has been answered yet.")])]);
    };
    let (ended_us, outcome) = trace.ended.unwrap_or((0, Outcome::Failed));
    let ms = |us: u64| time(us / 1_000 * 1_000);
    let page =
        Span { item: Item::new(format!("{}, {}", ms(ended_us), outcome.name())), from: 0, until: Some(ended_us) };
    let lane = |(part, back_us): (u32, Option<u64>)| {
        let service = service_of(part);
        let late = back_us.is_none_or(|back_us| back_us > ended_us);
        let (said, pattern) = match back_us {
            Some(back_us) if late => (format!("{}, too late", ms(back_us)), Pattern::Off),
            Some(back_us) => (ms(back_us), Pattern::Plain),
            None => ("missing".into(), Pattern::Off),
        };
        let item = Item::new(said).pattern(pattern).hue(hue(service.0.into()).filter(|_| !late));
        Lane {
            head: Item::new(part_name(part)),
            depth: 1,
            spans: vec![Span { item, from: 0, until: back_us }],
            ..Lane::default()
        }
    };
    let mut parts: Vec<(u32, Option<u64>)> =
        (0..).zip(trace.parts.iter().map(|part| part.map(|part| part.after_us))).collect();
    // With a large fan-out, only the slowest parts fit.
    let shown = parts.len().min(LANES);
    if parts.len() > LANES {
        parts.sort_by_key(|(_, back_us)| std::cmp::Reverse(back_us.unwrap_or(u64::MAX)));
    }
    let lanes = std::iter::once(Lane { head: Item::new("page"), spans: vec![page], ..Lane::default() });
    let last_us = parts.iter().filter_map(|(_, back_us)| *back_us).fold(ended_us, u64::max);
    let timeout_us = look.world.config().timeout_us;
    let until = last_us + last_us / 4;
    let caption =
        if shown < parts.len() { format!("The slowest {shown} of {} parts", parts.len()) } else { String::new() };
    let lanes = Lanes {
        caption,
        until,
        marks: (timeout_us < until).then(|| Point { item: Item::new("timeout"), at: timeout_us }).into_iter().collect(),
        lanes: lanes.chain(parts.into_iter().take(shown).map(lane)).collect(),
        ..Lanes::default()
    };
    Pane::of([Block::Lanes(lanes)])
}

/// The expected share of pages with a slow call, in ppm: 1 − (1 − p)ⁿ.
pub(super) fn theory_ppm(config: &Config) -> u64 {
    const ONE: u64 = 1 << 40;
    let fast = (0..config.parts).fold(ONE, |fast, _| fast / 100 * (100 - config.slow_percent.min(100)));
    ((u128::from(ONE - fast) * 1_000_000 + u128::from(ONE / 2)) / u128::from(ONE)) as u64
}

pub(super) fn times(look: LabContext<'_, GatewayLab>) -> Pane {
    let (oracle, config) = (look.oracle, look.world.config());
    let facts = vec![
        Fact::new(&format!("Pages over {}", time(SLOW_US)), Item::new(percent(oracle.slow_ppm()))),
        Fact::new("Pages with a slow call, in theory", Item::new(percent(theory_ppm(config)))),
        Fact::new("Extra load from hedging", Item::new(percent(oracle.extra_load_ppm()))),
    ];
    let (requests, took) = (&oracle.requests, oracle.requests.latencies());
    let all = Group { title: format!("All {} requests", took.count()), facts };
    let groups = vec![all, serving::recent(&requests.times, requests.ages_us(), look.world.time_us())];
    Pane::of([
        Block::Histogram(latencies("Page latency, measured at the clients", &took)),
        Block::Facts(Facts { groups }),
    ])
}
