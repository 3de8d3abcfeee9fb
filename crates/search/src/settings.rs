//! Random valid settings, so that sweeps test more than a lab's defaults.
//!
//! | Settings | Values |
//! | --- | --- |
//! | About half of those with at most 16 values | Any, with extra weight on the first and the last |
//! | About half of the others | From an eighth to eight times the default |
//! | Up to three of the others | The minimum or the maximum, one time in six each, or else any value on a logarithmic scale |
//! | Sites, in one seed of four | Two to five sites with random servers and latencies. In Raft, most have a preferred site |

use sim::NodeId;
use sim::random::{Domain, Stream};

use crate::space::free_params;
use lab::info::SiteInfo;
use lab::input::params::{ParamInfo, Setting, Shape};
use lab::input::sites::{LATENCY_US_MAX, SERVERS_MAX, SITES_MAX, Sites};
use session::run::Run;

/// The RNG stream id, distinct from those of fault plans and guided search.
const STREAM: u64 = u64::MAX - 1;

/// A parameter with at most this many values can take any of them in every seed.
const FEW_VALUES: u64 = 16;

/// The most parameters of one seed that are drawn from their whole range. With many extreme values at once, a lab
/// would rarely get any work done.
const WIDE_PARAMS_MAX: u64 = 3;

/// The share of seeds with sites, in a lab that takes them, in parts per million.
const SITES_PPM: u32 = 250_000;

/// The number of draws to try before falling back to the run's own settings.
const DRAWS_MAX: usize = 64;

/// Randomizes the parameters that neither the run nor its variant sets. Settings that deliberately give up a guarantee
/// ([`Lab::is_sound`](lab::definition::Lab::is_sound)) are redrawn.
#[must_use]
pub fn with_random_settings(base: &Run, seed: u64) -> Run {
    let base = crate::for_search(base);
    let mut draws = random_settings(&base, seed).take(DRAWS_MAX);
    draws.find(|run| (run.entry.is_sound)(run.config())).unwrap_or_else(|| base.clone())
}

/// An endless series of random settings for one seed, including those that give up a guarantee.
pub fn random_settings(base: &Run, seed: u64) -> impl Iterator<Item = Run> {
    let mut random = Stream::new(seed, Domain::Faults, STREAM);
    std::iter::repeat_with(move || draw_run(base, &mut random))
}

/// Moves about half of the parameters a little, and a few of them anywhere.
fn draw_run(base: &Run, random: &mut Stream) -> Run {
    let mut run = base.clone();
    for param in free_params(base) {
        if random.happens(500_000) {
            run.settings.put(param, draw_near_default(param, random));
        }
    }

    let wide: Vec<&ParamInfo> = free_params(base).filter(|param| !has_few_values(param)).collect();
    for _ in 0..random.range(0, WIDE_PARAMS_MAX) {
        if let Some(param) = crate::space::choose(&wide, random) {
            run.settings.put(param, draw_anywhere(param, random));
        }
    }

    // Sites decide the number of servers and clients, so they are drawn only if the run leaves both open.
    let is_free = |key| free_params(base).any(|param| param.key == key);
    if let Some(info) = base.entry.info.capabilities.sites
        && base.sites().is_empty()
        && is_free(base.entry.info.scenario.size)
        && is_free("clients")
        && random.happens(SITES_PPM)
    {
        let sites = draw_sites(&run, info, random);
        run.set_sites(sites).expect("the sites are within the limits");
    }
    run
}

const fn has_few_values(param: &ParamInfo) -> bool {
    param.max - param.min < FEW_VALUES
}

fn draw_near_default(param: &ParamInfo, random: &mut Stream) -> Setting {
    if has_few_values(param) {
        return draw_anywhere(param, random);
    }

    let one = draw_near(param, param.default.high, random);
    if param.shape != Shape::Range {
        return Setting::number(one);
    }
    between(one, draw_near(param, param.default.low, random))
}

/// Draws log-uniformly between an eighth of the default and eight times the default, or over the whole range if the
/// default is 0.
fn draw_near(param: &ParamInfo, default: u64, random: &mut Stream) -> u64 {
    if default == 0 {
        return random.range(param.min, param.max) >> random.range(0, 6);
    }
    let low = (default * 4) >> random.range(0, 5);
    random.range(low, (2 * low).max(1))
}

fn draw_anywhere(param: &ParamInfo, random: &mut Stream) -> Setting {
    let one = draw_with_ends(param.min, param.max, random);
    if param.shape != Shape::Range {
        return Setting::number(one);
    }

    // Two independent draws would rarely give a narrow range, or a single value.
    let other = match random.range(0, 2) {
        0 => one,
        1 => (one / 2).max(param.min),
        _ => draw_with_ends(param.min, param.max, random),
    };
    between(one, other)
}

fn between(one: u64, other: u64) -> Setting {
    Setting { low: one.min(other), high: one.max(other) }
}

/// Draws each end of the range one time in six. The other draws are uniform in a short range, and log-uniform in a long one.
fn draw_with_ends(min: u64, max: u64, random: &mut Stream) -> u64 {
    let span = max - min;
    match random.range(0, 5) {
        0 => min,
        1 => max,
        _ if span < FEW_VALUES => random.range(min, max),
        _ => {
            let limit = span >> random.range(0, u64::from(span.ilog2()));
            min + random.range(limit / 2, limit)
        }
    }
}

/// Places the servers in two or more sites, and usually prefers one of them.
fn draw_sites(run: &Run, info: &SiteInfo, random: &mut Stream) -> Sites {
    let mut sites = Sites::default();
    let count = random.range(2, SITES_MAX as u64);
    for number in 1..=count {
        sites.add_site(&format!("Site {number}")).expect("the name is new, and there is room");
    }

    for server in 0..draw_with_ends(1, SERVERS_MAX as u64, random) {
        sites.place(NodeId(server as u32), random.range(0, count - 1) as usize);
    }

    // Liveness is promised only if the lab's timeout covers a few round trips, so most draws stay just within that.
    let timeout = run.entry.info.params.iter().find(|param| param.key == info.timeout_key);
    let tolerated_us = timeout.map_or(0, |param| run.config().range_us(param).0 / 5).min(LATENCY_US_MAX);
    let is_tolerated = random.happens(650_000);
    for (a, b) in sites.pairs() {
        let latency_us = if is_tolerated {
            random.range(tolerated_us / 4, tolerated_us)
        } else {
            draw_with_ends(0, LATENCY_US_MAX, random)
        };
        sites.set_latency(a, b, latency_us).expect("the latency is within the limit");
    }

    if info.has_leader && random.happens(750_000) {
        sites.preferred = Some(random.range(0, count - 1) as usize);
    }
    sites
}
