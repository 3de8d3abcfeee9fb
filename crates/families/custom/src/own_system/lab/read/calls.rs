//! Reads the calls of a component's routes, with their policies.

use algorithms::traffic::breaker::Rules;
use algorithms::traffic::{Backoff, Jitter, Policy};
use lab::input::unicode::{find_by_name, position_by_name};

use super::value::{Result, Table, Value, suggestion};
use super::{COUNT_MAX, find_component};
use crate::own_system::system::{BreakerOptions, Call, CallId, Component, FailureRate, Kind, RouteId};

/// The most calls in all routes of one component.
const CALLS_MAX: usize = 100;
const RETRIES_MAX: u32 = 20;
/// Each wait before a retry is twice the previous one, up to this many times the first.
const BACKOFF_GROWTH_MAX: u64 = 32;
const DEFAULT_BREAKER: Rules = Rules { failures: 5, open_us: 5_000_000, probes: 2 };
const DEFAULT_BREAKER_WINDOW: u32 = 100;
const BREAKER_WINDOW_MAX: u32 = 1_000;

const KEYS: &[&str] = &[
    "to", "timeout", "deadline", "retries", "backoff", "jitter", "budget", "breaker", "limit", "wait", "hedge",
    "balance", "optional",
];
const JITTERS: &[(&str, Jitter)] =
    &[("none", Jitter::None), ("full", Jitter::Full), ("equal", Jitter::Equal), ("decorrelated", Jitter::Decorrelated)];
const BALANCERS: &[(&str, Policy)] = &[
    ("round-robin", Policy::RoundRobin),
    ("random", Policy::Random),
    ("least-connections", Policy::LeastConnections),
    ("two-choices", Policy::TwoChoices),
    ("latency-aware", Policy::LatencyAware),
];

/// Fills in the calls of one component, and returns the value of each for later errors.
pub(super) fn read_routes<'a>(components: &mut [Component], index: usize, table: &Table<'a>) -> Result<Vec<Value<'a>>> {
    let named = table.read("route", Value::entries)?.unwrap_or_default();
    let lists = std::iter::once(table.get("calls")).chain(named.iter().map(|(_, list)| Some(list)));
    let mut values = Vec::new();
    for (route, list) in lists.enumerate() {
        let Some(list) = list else { continue };
        for step in list.as_list().ok_or_else(|| list.expected("a list of calls, such as [\"Database\"]"))? {
            let first = values.len() as CallId;
            for value in step.as_list().unwrap_or_else(|| vec![step.clone()]) {
                if values.len() == CALLS_MAX {
                    return Err(value.error(format!("a component may have at most {CALLS_MAX} calls")));
                }
                let mut call = read_call(components, &value)?;
                let caller = &mut components[index];
                if caller.kind == Kind::Queue {
                    call.timeout_us.get_or_insert(caller.redeliver_us);
                }
                caller.calls.push(call);
                values.push(value);
            }
            components[index].routes[route].steps.push(first..values.len() as CallId);
        }
    }
    Ok(values)
}

fn read_call(components: &[Component], value: &Value<'_>) -> Result<Call> {
    if value.as_text().is_some() {
        return plain_call(components, value);
    }
    if !value.is_table() {
        return Err(value.expected("a name, or a table such as { to = \"Database\", timeout = \"1s\" }"));
    }
    let table = value.table(KEYS)?;
    let plain = plain_call(components, table.need("to")?)?;
    let base_us = table.read("backoff", Value::time_us)?.unwrap_or(0);
    let retries = table.read("retries", |value| value.count(0, RETRIES_MAX))?.unwrap_or(0);
    let repeats = retries > 0 || table.get("hedge").is_some();
    let (breaker, breaker_options) = table.read("breaker", |value| read_breaker(value, repeats))?.unwrap_or_default();
    table.require("wait", table.get("limit").is_some(), "`limit`, the size of the pool")?;
    Ok(Call {
        timeout_us: table.read("timeout", Value::period_us)?,
        deadline_us: table.read("deadline", Value::period_us)?,
        backoff: Backoff {
            tries: 1 + retries,
            base_us,
            cap_us: base_us * BACKOFF_GROWTH_MAX,
            jitter: table.read("jitter", read_jitter)?.unwrap_or(Jitter::None),
            ..plain.backoff
        },
        budget_percent: table.read("budget", Value::share_ppm)?.map(|ppm| ppm.div_ceil(10_000)),
        breaker,
        breaker_options,
        limit: table.read("limit", |value| value.count(1, COUNT_MAX))?,
        wait_us: table.read("wait", Value::period_us)?,
        hedge_us: table.read("hedge", Value::period_us)?,
        balance: table.read("balance", |value| value.choice(BALANCERS))?.unwrap_or(plain.balance),
        optional: table.read("optional", Value::flag)?.unwrap_or(false),
        ..plain
    })
}

/// Reads `"Shop"` or `"Shop.browse"` as a call without policies.
fn plain_call(components: &[Component], value: &Value<'_>) -> Result<Call> {
    let (callee, route) = find_target(components, value)?;
    if callee.kind == Kind::Client {
        return Err(value.error(format!("\"{}\" is a client, and takes no calls", callee.name)));
    }
    Ok(Call {
        callee: callee.index,
        route,
        timeout_us: None,
        deadline_us: None,
        backoff: Backoff { tries: 1, base_us: 0, cap_us: 0, factor: 2, jitter: Jitter::None },
        budget_percent: None,
        breaker: None,
        breaker_options: BreakerOptions::default(),
        limit: None,
        wait_us: None,
        hedge_us: None,
        balance: Policy::RoundRobin,
        optional: false,
    })
}

/// Names may contain dots, so the longest name that fits wins.
fn find_target<'a>(components: &'a [Component], value: &Value<'_>) -> Result<(&'a Component, RouteId)> {
    let target = value.text()?;
    let named = |name| find_by_name(components, name, |component| &component.name);
    if let Some(callee) = named(target) {
        return Ok((callee, 0));
    }
    let split = |(dot, _): (usize, &str)| Some((named(&target[..dot])?, &target[dot + 1..]));
    let Some((callee, route)) = target.rmatch_indices('.').find_map(split) else {
        let name = target.rsplit_once('.').map_or(target, |(name, _)| name);
        return find_component(components, name, value).map(|callee| (callee, 0));
    };
    Ok((callee, find_route(callee, route, value)?))
}

pub(super) fn find_route(callee: &Component, route: &str, value: &Value<'_>) -> Result<RouteId> {
    let routes: Vec<&str> = callee.routes[1..].iter().map(|route| route.name.as_str()).collect();
    match position_by_name(&routes, route, |name| name) {
        Some(index) => Ok(index as RouteId + 1),
        None => {
            Err(value.error(format!("\"{}\" has no route \"{route}\"; {}", callee.name, suggestion(route, &routes))))
        }
    }
}

fn read_jitter(value: &Value<'_>) -> Result<Jitter> {
    match value.as_bool() {
        Some(on) => Ok(if on { Jitter::Full } else { Jitter::None }),
        None => value.choice(JITTERS),
    }
}

/// `repeats` says whether the call has retries or a hedge.
fn read_breaker(value: &Value<'_>, repeats: bool) -> Result<(Option<Rules>, BreakerOptions)> {
    if let Some(on) = value.as_bool() {
        return Ok((on.then_some(DEFAULT_BREAKER), BreakerOptions::default()));
    }
    if !value.is_table() {
        let expected =
            |_| value.expected("true, a number of failures, or a table such as { rate = \"50%\", open = \"5s\" }");
        let failures = value.count(1, COUNT_MAX).map_err(expected)?;
        return Ok((Some(Rules { failures, ..DEFAULT_BREAKER }), BreakerOptions::default()));
    }
    let table = value.table(&[
        "failures",
        "rate",
        "window",
        "open",
        "probes",
        "probe-rate",
        "probe-timeout",
        "retries-only",
    ])?;
    let options = BreakerOptions {
        rate: read_failure_rate(&table)?,
        retries_only: table.read("retries-only", Value::flag)?.unwrap_or(false),
        probe_timeout_us: table.read("probe-timeout", Value::period_us)?,
        probe_rate_ppm: table.read("probe-rate", read_rate_ppm)?,
    };
    table.require("retries-only", repeats || !options.retries_only, "`retries`")?;
    // With a rate, the window reports a single failure to open the breaker.
    let default_failures = if options.rate.is_some() { 1 } else { DEFAULT_BREAKER.failures };
    let rules = Rules {
        failures: table.read("failures", |value| value.count(1, COUNT_MAX))?.unwrap_or(default_failures),
        open_us: table.read("open", Value::period_us)?.unwrap_or(DEFAULT_BREAKER.open_us),
        probes: table.read("probes", |value| value.count(1, COUNT_MAX))?.unwrap_or(DEFAULT_BREAKER.probes),
    };
    Ok((Some(rules), options))
}

fn read_failure_rate(table: &Table<'_>) -> Result<Option<FailureRate>> {
    table.require("window", table.get("rate").is_some(), "`rate`")?;
    let window = table.read("window", |value| value.count(1, BREAKER_WINDOW_MAX))?.unwrap_or(DEFAULT_BREAKER_WINDOW);
    table.read("rate", |value| {
        if table.get("failures").is_some() {
            return Err(value.error("a breaker cannot have both `failures` and `rate`; remove one of them"));
        }
        Ok(FailureRate { ppm: read_rate_ppm(value)?, window })
    })
}

fn read_rate_ppm(value: &Value<'_>) -> Result<u32> {
    match value.share_ppm()? {
        0 => Err(value.expected("above \"0%\"")),
        ppm => Ok(ppm),
    }
}
