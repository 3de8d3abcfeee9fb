//! Reads a system's file. `docs/OWN-SYSTEM.md` documents the format. Each error names its line.

mod calls;
mod check_cost;
mod events;
mod fleet;
mod graph;
mod syntax;
mod value;
mod warnings;
mod workload;

use algorithms::traffic::Discipline;
use lab::input::unicode::find_by_name;
use sim::Named;
use toml::de::{DeTable, DeValue};

use crate::own_system::system::{Component, Kind, Objective, Route, System, Takes};
use value::{Result, Table, Value, suggestion};

/// The newest format, which is also that of a file that declares none.
const FORMAT: u32 = 2;
const COMPONENTS_MAX: usize = 50;
const MACHINES_MAX: u32 = 150;
/// The most requests a second of all clients together.
const RATE_MAX: u64 = 20_000;
const NAME_CHARS_MAX: usize = 24;
const ROUTES_MAX: usize = 50;
const COUNT_MAX: u32 = 1_000_000;
const KEYS_MAX: u32 = 10_000;
const LATENCY_US_MAX: u64 = 1_000_000;

const DEFAULT_LATENCY_US: u64 = 1_000;
const DEFAULT_KEYS: u32 = 100;
const DEFAULT_WINDOW_US: u64 = 5_000_000;
const DEFAULT_DEADLINE_US: u64 = 5_000_000;
const DEFAULT_REDELIVER_US: u64 = 5_000_000;

const ORDERS: &[(&str, Discipline)] = &[("fifo", Discipline::Fifo), ("lifo", Discipline::Lifo)];
pub(super) const KINDS: [Kind; 5] = [Kind::Client, Kind::Service, Kind::Cache, Kind::Database, Kind::Queue];

/// Parses and validates a system.
pub(in crate::own_system) fn read(text: &str) -> Result<System> {
    let document = DeTable::parse(text).map_err(|error| syntax::explain(text, &error))?;
    let document = DeValue::Table(document.into_inner());
    let root = Value::root(text, &document);
    // A newer format may have keys that this one does not know.
    let format = match root.entries()?.iter().find(|(key, _)| *key == "format") {
        Some((_, format)) => {
            format.count(1, FORMAT).map_err(|_| format.expected("1 or 2, the formats that this netsplit reads"))?
        }
        None => FORMAT,
    };
    let root =
        root.table(&["format", "title", "latency", "client", "service", "cache", "database", "queue", "event"])?;
    root.read("title", Value::text)?;
    let latency_us = root.read("latency", read_latency)?.unwrap_or((DEFAULT_LATENCY_US, DEFAULT_LATENCY_US));
    let mut system = System { source: text.into(), latency_us, ..System::default() };
    let mut tables = Vec::new();
    for (kind, name, value) in declarations(&root)? {
        check_name(name, &system.components, &value)?;
        check_kind_of_keys(kind, &value)?;
        let table = value.table(&keys_of(kind))?;
        system.components.push(read_component(system.components.len(), kind, name, &table, format)?);
        tables.push(table);
    }
    assign_machines(&mut system, &tables)?;
    let mut call_values = Vec::new();
    for (index, table) in tables.iter().enumerate() {
        call_values.push(calls::read_routes(&mut system.components, index, table)?);
    }
    system.events = root.read("event", |value| events::read(&system, value))?.unwrap_or_default();
    graph::check(&mut system, &tables, &call_values)?;
    system.warnings = warnings::find(&system, &root, &tables, &call_values);
    Ok(system)
}

fn read_latency(value: &Value<'_>) -> Result<(u64, u64)> {
    let range_us = value.as_range_us().filter(|&(_, high_us)| high_us <= LATENCY_US_MAX);
    range_us.ok_or_else(|| value.expected("a time of up to 1 s, such as \"1ms\" or \"5..15ms\""))
}

/// Lists the components' tables in the order of the file.
fn declarations<'a>(root: &Table<'a>) -> Result<Vec<(Kind, &'a str, Value<'a>)>> {
    let mut declared = Vec::new();
    for kind in KINDS {
        for (name, value) in root.read(kind.name(), Value::entries)?.unwrap_or_default() {
            if !value.is_table() {
                return Err(value.error(format!("a {0} needs a name in its heading, such as [{0}.Name]", kind.name())));
            }
            declared.push((kind, name, value));
        }
    }
    declared.sort_by_key(|(_, _, value)| value.offset);
    if let Some((_, _, value)) = declared.get(COMPONENTS_MAX) {
        return Err(value.error(format!("the system has {} components; the limit is {COMPONENTS_MAX}", declared.len())));
    }
    if declared.is_empty() {
        return Err(root.value.error("the system has no component; start with a table such as [client.Users]"));
    }
    Ok(declared)
}

fn check_name(name: &str, others: &[Component], value: &Value<'_>) -> Result<()> {
    if name.trim().is_empty() || name.chars().count() > NAME_CHARS_MAX || name.chars().any(char::is_control) {
        return Err(value.error(format!("a name must be one line of 1 to {NAME_CHARS_MAX} characters")));
    }
    match others.iter().find(|other| other.name == name) {
        Some(other) => Err(value.error(format!("a {} already has this name", other.kind.name()))),
        None => Ok(()),
    }
}

fn keys_of(kind: Kind) -> Vec<&'static str> {
    let own: &[&str] = match kind {
        Kind::Client => return vec!["rate", "users", "think", "calls", "objective"],
        Kind::Service => &["route", "rate-limit", "order", "drop-expired", "health", "autoscale"],
        Kind::Cache => &["keys", "ttl", "single-flight", "warm", "skew", "order", "drop-expired", "health"],
        Kind::Database => &["failover", "order", "drop-expired", "health"],
        Kind::Queue => &["redeliver", "objective"],
    };
    [&["replicas", "workers", "queue", "takes", "errors", "calls"], own].concat()
}

/// Refuses a key that belongs to another kind of component.
fn check_kind_of_keys(kind: Kind, component: &Value<'_>) -> Result<()> {
    for (key, value) in component.entries()? {
        let owners: Vec<&str> = KINDS.iter().filter(|&&it| keys_of(it).contains(&key)).map(Named::name).collect();
        if !owners.is_empty() && !owners.contains(&kind.name()) {
            return Err(value.error(format!("is not for a {}, only for a {}", kind.name(), owners.join(" or a "))));
        }
    }
    Ok(())
}

/// Reads all of a component but its calls.
fn read_component(index: usize, kind: Kind, name: &str, table: &Table<'_>, format: u32) -> Result<Component> {
    let failover_us = table.read("failover", |value| value.time_us_within(100_000, 600_000_000))?;
    let replicas = match table.get("replicas") {
        Some(value) if failover_us.is_some() => {
            value.count(1, 1).map_err(|_| value.error("a database with `failover` has one primary and one standby"))?
                + 1
        }
        Some(value) => value.count(1, MACHINES_MAX)?,
        None => 1 + u32::from(failover_us.is_some()),
    };
    let mut routes = vec![Route::default()];
    for (name, value) in table.read("route", Value::entries)?.unwrap_or_default() {
        check_name(name, &[], &value)?;
        if routes.len() > ROUTES_MAX {
            return Err(value.error(format!("a service may have at most {ROUTES_MAX} routes")));
        }
        routes.push(Route { name: name.to_owned(), steps: Vec::new() });
    }
    let redeliver_us = table.read("redeliver", |value| value.time_us_within(100_000, 600_000_000))?;
    let users = workload::read_users(table)?;
    let rate_milli = match users {
        Some(users) => users.rate_milli(),
        None if kind == Kind::Client => table.need("rate")?.rate_milli(RATE_MAX)?,
        None => 0,
    };
    let (objective, age_max_us) = match kind {
        Kind::Queue => (None, table.read("objective", read_age)?),
        _ => (table.read("objective", read_objective)?, None),
    };
    let keys = table.read("keys", |value| value.count(1, KEYS_MAX))?.unwrap_or(DEFAULT_KEYS);
    let mut component = Component {
        index,
        name: name.to_owned(),
        kind,
        first_node: 0,
        replicas,
        depth: 0,
        workers: table.read("workers", |value| value.count(1, COUNT_MAX))?,
        queue: table.read("queue", |value| value.count(0, COUNT_MAX))?,
        takes: table.read("takes", Value::takes)?.unwrap_or(Takes::Constant(0)),
        errors_ppm: table.read("errors", Value::share_ppm)?.unwrap_or(0),
        calls: Vec::new(),
        routes,
        rate_milli,
        objective: objective.unwrap_or_default(),
        rate_limit: table.read("rate-limit", |value| value.count(1, COUNT_MAX))?,
        keys,
        ttl_us: table.read("ttl", Value::time_us)?,
        single_flight: table.read("single-flight", Value::flag)?.unwrap_or(false),
        failover_us,
        redeliver_us: redeliver_us.unwrap_or(DEFAULT_REDELIVER_US),
        age_max_us,
        order: table.read("order", |value| value.choice(ORDERS))?.unwrap_or_default(),
        drops_expired: table.read("drop-expired", Value::flag)?.unwrap_or(false),
        health: None,
        autoscale: None,
        is_warm: table.read("warm", Value::flag)?.unwrap_or(false),
        skew: table.read("skew", |value| workload::read_skew(value, keys))?,
        users,
    };
    fleet::read(&mut component, table, format)?;
    let has_room_for = |count| component.workers.is_some() && component.queue.is_none_or(|queue| queue >= count);
    table.require(
        "order",
        component.order == Discipline::Fifo || has_room_for(2),
        "`workers` and a `queue` of at least 2",
    )?;
    table.require("drop-expired", !component.drops_expired || has_room_for(1), "`workers` and a `queue` above 0")?;
    table.require("warm", !component.is_warm || component.ttl_us != Some(0), "a `ttl` above 0")?;
    Ok(component)
}

fn read_age(value: &Value<'_>) -> Result<u64> {
    value.table(&["age"])?.need("age")?.time_us_within(1_000, 600_000_000)
}

fn read_objective(value: &Value<'_>) -> Result<Objective> {
    let table = value.table(&["success", "p99", "window", "deadline"])?;
    let window_us =
        table.read("window", |value| value.time_us_within(1_000_000, 60_000_000))?.unwrap_or(DEFAULT_WINDOW_US);
    let deadline_us = table.read("deadline", |value| value.time_us_within(100, 60_000_000))?;
    Ok(Objective {
        success_ppm: table.read("success", Value::share_ppm)?,
        p99_us: table.read("p99", |value| value.time_us_within(100, 60_000_000))?,
        window_us,
        deadline_us: deadline_us.unwrap_or(window_us.min(DEFAULT_DEADLINE_US)),
    })
}

/// Numbers the machines: the servers first, then the clients.
fn assign_machines(system: &mut System, tables: &[Table<'_>]) -> Result<()> {
    let total: u32 = system.components.iter().map(|component| component.replicas).sum();
    if total > MACHINES_MAX {
        let largest = system.components.iter().max_by_key(|component| component.replicas).map_or(0, |it| it.index);
        let table = &tables[largest];
        let value = table.get("autoscale").or(table.get("replicas")).unwrap_or(&table.value);
        return Err(value.error(format!("the system has {total} machines; the limit is {MACHINES_MAX}")));
    }
    for is_client in [false, true] {
        for component in system.components.iter_mut().filter(|it| (it.kind == Kind::Client) == is_client) {
            component.first_node = system.machines.len() as u32;
            system.machines.extend(component.nodes().map(|_| component.index as u16));
        }
    }
    Ok(())
}

/// Finds a component by a name that `value` contains.
fn find_component<'a>(components: &'a [Component], name: &str, value: &Value<'_>) -> Result<&'a Component> {
    find_by_name(components, name, |component| &component.name).ok_or_else(|| {
        let names: Vec<&str> = components.iter().map(|component| component.name.as_str()).collect();
        value.error(format!("there is no component \"{name}\"; {}", suggestion(name, &names)))
    })
}
