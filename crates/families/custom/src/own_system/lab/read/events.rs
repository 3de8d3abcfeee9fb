//! Reads a system's scheduled events. A table with several changes becomes one event for each.

use std::ops::Range;

use super::value::{Result, Table, Value};
use super::workload::USERS_MAX;
use super::{RATE_MAX, find_component};
use crate::own_system::system::{Change, Component, Event, Kind, System};

const EVENTS_MAX: usize = 100;
const KEYS: &[&str] = &["at", "until", "on", "replica", "takes", "errors", "rate", "users", "down", "cut", "flush"];

pub(super) fn read(system: &System, value: &Value<'_>) -> Result<Vec<Event>> {
    let tables =
        value.as_list().ok_or_else(|| value.error("each event must start with [[event]], in double brackets"))?;
    if let Some(extra) = tables.get(EVENTS_MAX) {
        return Err(extra.error(format!("the system has {} events; the limit is {EVENTS_MAX}", tables.len())));
    }
    let mut events = Vec::new();
    for table in &tables {
        events.extend(read_event(system, &table.table(KEYS)?)?);
    }
    Ok(events)
}

fn read_event(system: &System, table: &Table<'_>) -> Result<Vec<Event>> {
    let named = |value: &Value<'_>| find_component(&system.components, value.text()?, value);
    let (component, from_us) = (named(table.need("on")?)?, table.need("at")?.time_us()?);
    let until_us = table.read("until", |value| match value.time_us()? {
        until_us if until_us > from_us => Ok(until_us),
        _ => Err(value.expected("later than `at`")),
    })?;
    let nodes = match table.read("replica", |value| value.count(1, component.replicas))? {
        Some(replica) => component.first_node + replica - 1..component.first_node + replica,
        None => all_nodes(component),
    };
    let event = |nodes: Range<u32>, change| Event { from_us, until_us, nodes, change };
    let mut events: Vec<Event> =
        changes(component, table)?.into_iter().map(|change| event(nodes.clone(), change)).collect();
    if let Some(value) = table.get("cut") {
        let other = named(value)?;
        if other.index == component.index || table.get("replica").is_some() {
            return Err(value.error("separates two whole components, so it needs another name and no `replica`"));
        }
        events.push(event(nodes, Change::Cut(other.node(0))));
        events.push(event(all_nodes(other), Change::Cut(component.node(0))));
    }
    if events.is_empty() {
        return Err(table
            .value
            .error("changes nothing; add takes, errors, rate, users, down = true, cut or flush = true"));
    }
    Ok(events)
}

const fn all_nodes(component: &Component) -> Range<u32> {
    component.first_node..component.first_node + component.replicas
}

fn changes(component: &Component, table: &Table<'_>) -> Result<Vec<Change>> {
    let is_client = component.kind == Kind::Client;
    let rules = [
        ("takes", !is_client, "is not for a client"),
        ("errors", !is_client, "is not for a client"),
        ("rate", is_client, "is only for a client"),
        ("rate", component.users.is_none(), "is not for a client with `users`; change `users` instead"),
        ("users", component.users.is_some(), "is only for a client with `users`"),
        ("flush", component.kind == Kind::Cache, "is only for a cache"),
    ];
    for (key, applies, problem) in rules {
        if let Some(value) = table.get(key).filter(|_| !applies) {
            return Err(value.error(problem));
        }
    }
    let changes = [
        table.read("takes", Value::takes)?.map(Change::Takes),
        table.read("errors", Value::share_ppm)?.map(Change::ErrorsPpm),
        table.read("rate", |value| value.rate_milli(RATE_MAX))?.map(Change::RateMilli),
        table.read("users", |value| value.count(0, USERS_MAX))?.map(Change::Users),
        (table.read("down", Value::flag)? == Some(true)).then_some(Change::Down),
        (table.read("flush", Value::flag)? == Some(true)).then_some(Change::Flush),
    ];
    Ok(changes.into_iter().flatten().collect())
}
