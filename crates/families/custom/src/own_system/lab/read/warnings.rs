//! Finds the settings of a valid file that have no effect, or are likely to mislead.
//!
//! Health checks get a warning if they take longer than their timeout. They also get one if they take a tenth of the workers or rate
//! limit of their server, or of the workers of a server on their route.

use lab::input::unicode::find_by_name;
use view::duration;

use super::check_cost;
use super::value::{Table, Value};
use crate::own_system::system::{Call, Component, Kind, MILLION, RouteId, System};

const WINDOW_US_MAX: u64 = 60_000_000;

/// Returns the warnings in the order of the file. `calls` has the value of each call of each component.
pub(super) fn find(system: &System, root: &Table<'_>, tables: &[Table<'_>], calls: &[Vec<Value<'_>>]) -> Vec<String> {
    let (mut warnings, used) = (Warnings { system, found: Vec::new() }, used_routes(system));
    for ((component, table), values) in system.components.iter().zip(tables).zip(calls) {
        warnings.check_use(component, table, &used);
        warnings.check_component(component, &table.value);
        if let (Kind::Client, Some(objective)) = (component.kind, table.get("objective")) {
            warnings.check_objective(component, objective);
        }
        for (call, value) in component.calls.iter().zip(values) {
            warnings.check_call(call, value);
        }
    }
    for event in root.get("event").and_then(Value::as_list).unwrap_or_default() {
        warnings.check_event(&event);
    }
    warnings.found.sort();
    warnings.found.into_iter().map(|(_, text)| text).collect()
}

/// The components and routes that a client's request or a health check can reach.
fn used_routes(system: &System) -> Vec<(usize, RouteId)> {
    let mut used: Vec<_> =
        system.components.iter().filter(|it| it.kind == Kind::Client).map(|it| (it.index, 0)).collect();
    let mut next = 0;
    while let Some(&(index, route)) = used.get(next) {
        let component = &system.components[index];
        let calls = component.sites_of(route).map(|site| &component.calls[usize::from(site)]);
        let check = component.health_route().map(|route| (index, route));
        for target in calls.map(|call| (call.callee, call.route)).chain(check) {
            if !used.contains(&target) {
                used.push(target);
            }
        }
        next += 1;
    }
    used
}

fn field<'a>(table: &Value<'a>, key: &str) -> Option<Value<'a>> {
    table.entries().ok()?.into_iter().find(|(name, _)| *name == key).map(|(_, value)| value)
}

struct Warnings<'a> {
    system: &'a System,
    /// Each with its offset in the file.
    found: Vec<(usize, String)>,
}

impl Warnings<'_> {
    fn add(&mut self, value: &Value<'_>, problem: &str) {
        self.found.push((value.offset, value.error(problem).to_string()));
    }

    /// Warns of a key, if the table has it.
    fn no_effect(&mut self, table: &Value<'_>, key: &str, reason: &str) {
        if let Some(value) = field(table, key) {
            self.add(&value, &format!("has no effect {reason}"));
        }
    }

    fn check_use(&mut self, component: &Component, table: &Table<'_>, used: &[(usize, RouteId)]) {
        if used.iter().all(|&(index, _)| index != component.index) {
            return self.add(&table.value, "no request reaches it");
        }
        for (id, route) in (0..).zip(&component.routes).filter(|&(id, _)| !used.contains(&(component.index, id))) {
            match table.get("route") {
                Some(routes) if id > 0 => self.no_effect(routes, &route.name, "because no request takes this route"),
                _ => self.no_effect(&table.value, "calls", "because every request names a route"),
            }
        }
    }

    fn check_component(&mut self, component: &Component, table: &Value<'_>) {
        match component.kind {
            Kind::Client if component.calls.is_empty() => {
                self.add(table, "has no `calls`, so every request succeeds at once")
            }
            Kind::Queue if component.calls.is_empty() => self.add(table, "has no `calls`, so it discards its messages"),
            Kind::Cache if component.calls.is_empty() => self.no_effect(table, "single-flight", "without `calls`"),
            _ => {}
        }
        if component.kind != Kind::Queue && component.workers.is_none() {
            self.no_effect(table, "queue", "without `workers`");
        }
        if let Some(health) = field(table, "health") {
            for problem in check_cost::problems(self.system, component) {
                self.add(&health, &problem);
            }
        }
        self.check_errors(table);
    }

    fn check_errors(&mut self, table: &Value<'_>) {
        if let Some(errors) = field(table, "errors")
            && errors.as_text().is_none()
            && errors.share_ppm().is_ok_and(|ppm| ppm == MILLION)
        {
            self.add(&errors, "1.0 means that every request fails; write \"1%\" or \"100%\"");
        }
    }

    fn check_objective(&mut self, client: &Component, table: &Value<'_>) {
        let objective = client.objective;
        match (objective.success_ppm, objective.p99_us) {
            (None, None) => self.add(table, "checks nothing without `success` or `p99`"),
            (None, Some(_)) => self.no_effect(table, "deadline", "without `success`"),
            _ => {}
        }
        let budgets_ppm = [objective.success_ppm.map(|ppm| MILLION - ppm), objective.p99_us.map(|_| MILLION / 100)];
        // An objective of 100 % means that no request may fail.
        let Some(budget_ppm) = budgets_ppm.into_iter().flatten().filter(|&ppm| ppm > 0).min() else { return };
        let needed = u64::from(MILLION).div_ceil(budget_ppm.into());
        let held = client.rate_milli * objective.window_us / 1_000_000_000;
        if client.rate_milli > 0 && held < needed {
            let remedy = match (needed * 1_000).div_ceil(client.rate_milli) * 1_000_000 {
                window_us @ ..=WINDOW_US_MAX => format!("use a `window` well over {}", duration(window_us)),
                _ => "raise the `window` and the `rate`".to_owned(),
            };
            let window = duration(objective.window_us);
            self.add(
                table,
                &format!(
                    "a window of {window} holds too few requests (about {held}), so one bad request misses it; {remedy}"
                ),
            );
        }
    }

    fn check_call(&mut self, call: &Call, table: &Value<'_>) {
        if call.backoff.tries == 1 {
            for key in ["backoff", "jitter", "budget"] {
                self.no_effect(table, key, "without `retries`");
            }
        } else if call.backoff.base_us == 0 {
            self.no_effect(table, "jitter", "without `backoff`");
        }
        if call.timeout_us.is_some() && call.hedge_us >= call.timeout_us {
            self.no_effect(table, "hedge", "unless it is shorter than the `timeout`");
        }
        for (key, time_us) in [("timeout", call.timeout_us), ("hedge", call.hedge_us)] {
            if call.deadline_us.is_some() && time_us >= call.deadline_us {
                self.no_effect(table, key, "unless it is shorter than the `deadline`");
            }
        }
        let callee = self.system.callee(call);
        if !callee.is_balanced() {
            self.no_effect(table, "balance", &format!("because only one machine of \"{}\" takes calls", callee.name));
        }
    }

    fn check_event(&mut self, event: &Value<'_>) {
        let system = self.system;
        let named = |key| {
            let name = field(event, key)?.as_text()?;
            find_by_name(&system.components, name, |component| &component.name)
        };
        if let (Some(one), Some(other)) = (named("on"), named("cut"))
            && !one.callees().contains(&other.index)
            && !other.callees().contains(&one.index)
        {
            self.no_effect(
                event,
                "cut",
                &format!("because there is no call between \"{}\" and \"{}\"", one.name, other.name),
            );
        }
        if field(event, "down").is_some_and(|down| down.as_bool() == Some(false)) {
            self.no_effect(event, "down", "unless it is true; to end an outage, give its event an `until`");
        }
        if field(event, "flush").is_some_and(|flush| flush.as_bool() == Some(false)) {
            self.no_effect(event, "flush", "unless it is true");
        } else if ["takes", "errors", "rate", "users", "down", "cut"].iter().all(|key| field(event, key).is_none()) {
            self.no_effect(event, "until", "because a flush takes no time");
        }
        self.check_errors(event);
    }
}
