//! Checks the graph of calls: it has no cycle, and its load stays within what can be simulated.

use super::RATE_MAX;
use super::value::{Result, Table, Value};
use crate::own_system::system::{Change, Component, Kind, System};
use crate::own_system::words::decimal;

/// The most attempts that one request may cause, if every retry and hedge is used.
const ATTEMPTS_MAX: u64 = 10_000;
/// The same for all requests of one second.
const ATTEMPTS_PER_SECOND_MAX: u64 = 1_000_000;
/// The most messages that those attempts may keep in flight.
const MESSAGES_MAX: u64 = 50_000;

/// Checks the system, and sets the depth of each component. `calls` has the value of each call of each component.
pub(super) fn check(system: &mut System, tables: &[Table<'_>], calls: &[Vec<Value<'_>>]) -> Result<()> {
    check_routes(system, tables, calls)?;
    let mut callees_first = Vec::new();
    for index in 0..system.components.len() {
        visit(system, calls, &mut vec![index], &mut callees_first)?;
    }
    for &index in callees_first.iter().rev() {
        let depth = system.components[index].depth.max(usize::from(system.components[index].kind != Kind::Client));
        system.components[index].depth = depth;
        for callee in system.components[index].callees() {
            system.components[callee].depth = system.components[callee].depth.max(depth + 1);
        }
    }
    system.messages_max = check_load(system, tables, &callees_first)?;
    Ok(())
}

/// Refuses a call that names no route of a service that has only routes. It would succeed without reaching anything.
fn check_routes(system: &System, tables: &[Table<'_>], calls: &[Vec<Value<'_>>]) -> Result<()> {
    for (component, values) in system.components.iter().zip(calls) {
        for (call, value) in component.calls.iter().zip(values) {
            let callee = system.callee(call);
            if let Some(route) = callee.routes.get(1)
                && call.route == 0
                && tables[callee.index].get("calls").is_none()
            {
                let (name, route) = (&callee.name, &route.name);
                return Err(value.error(format!("\"{name}\" has only routes; call one, such as \"{name}.{route}\"")));
            }
        }
    }
    Ok(())
}

/// Searches depth-first from the last component of `path`.
fn visit(system: &System, calls: &[Vec<Value<'_>>], path: &mut Vec<usize>, done: &mut Vec<usize>) -> Result<()> {
    let index = path[path.len() - 1];
    if done.contains(&index) {
        return Ok(());
    }
    for (call, value) in system.components[index].calls.iter().zip(&calls[index]) {
        let start = path.iter().position(|&other| other == call.callee);
        path.push(call.callee);
        if let Some(start) = start {
            let names: Vec<&str> = path[start..].iter().map(|&index| system.components[index].name.as_str()).collect();
            return Err(value.error(format!("the calls form a cycle: {}; remove one of them", names.join(" → "))));
        }
        visit(system, calls, path, done)?;
        path.pop();
    }
    done.push(index);
    Ok(())
}

/// Returns [`System::messages_max`].
fn check_load(system: &System, tables: &[Table<'_>], callees_first: &[usize]) -> Result<u64> {
    // The most attempts that one request to each route of each component causes.
    let mut attempts = vec![Vec::<u64>::new(); system.components.len()];
    for &index in callees_first {
        let component = &system.components[index];
        for route in &component.routes {
            let calls = route.steps.iter().flat_map(Clone::clone).map(|site| &component.calls[usize::from(site)]);
            let caused = calls.map(|call| {
                let sent = u64::from(call.backoff.tries) * (1 + u64::from(call.hedge_us.is_some()));
                sent * (1 + attempts[call.callee][usize::from(call.route)])
            });
            let caused: u64 = caused.sum();
            if caused > ATTEMPTS_MAX {
                let problem = format!(
                    "one request can cause {caused} attempts; the limit is {ATTEMPTS_MAX}, so use fewer retries or calls"
                );
                return Err(tables[index].value.error(problem));
            }
            attempts[index].push(caused);
        }
    }
    let (mut rate_milli, mut attempts_milli, mut messages) = (0, 0, 0);
    for client in system.components.iter().filter(|component| component.kind == Kind::Client) {
        let (peak_milli, value) = (peak_rate_milli(system, client), tables[client.index].need("rate")?);
        rate_milli += peak_milli;
        attempts_milli += peak_milli * attempts[client.index][0];
        if rate_milli > RATE_MAX * 1_000 {
            let rate = decimal(rate_milli, 3);
            return Err(
                value.error(format!("the clients send up to {rate} requests a second; the limit is {RATE_MAX}"))
            );
        }
        if attempts_milli > ATTEMPTS_PER_SECOND_MAX * 1_000 {
            let (attempts, limit) = (attempts_milli / 1_000, ATTEMPTS_PER_SECOND_MAX);
            let problem = format!(
                "the clients can cause {attempts} attempts a second; the limit is {limit}, so lower the rate or the retries"
            );
            return Err(value.error(problem));
        }
        messages = attempts_milli / 1_000 * 2 * system.latency_us.1 / 1_000_000;
        if messages > MESSAGES_MAX {
            let problem = format!(
                "up to {messages} messages can be in flight; the limit is {MESSAGES_MAX}, so lower the rate, the latency or the retries"
            );
            return Err(value.error(problem));
        }
    }
    for queue in system.components.iter().filter(|component| component.kind == Kind::Queue) {
        // While its deliveries fail, a queue repeats all that it has room for.
        let room = (system.in_flight_max() as u64 / 2).min(queue.queue.map_or(u64::MAX, u64::from));
        let attempts = u64::from(queue.replicas) * room * attempts[queue.index][0];
        messages += attempts * 2 * system.latency_us.1 / queue.redeliver_us;
        if messages > MESSAGES_MAX {
            let problem = format!(
                "with redelivery, up to {messages} messages can be in flight; the limit is {MESSAGES_MAX}, so raise `redeliver`, or lower `queue` or the retries"
            );
            return Err(tables[queue.index].value.error(problem));
        }
    }
    Ok(messages)
}

fn peak_rate_milli(system: &System, client: &Component) -> u64 {
    let events = system.events.iter().filter(|event| event.nodes.contains(&client.first_node));
    let rates = events.filter_map(|event| if let Change::RateMilli(rate) = event.change { Some(rate) } else { None });
    rates.fold(client.rate_milli, u64::max)
}
