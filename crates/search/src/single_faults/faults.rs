//! The single faults of a system.

use lab::InputError;
use serde_json::{Value, json};
use session::Run;
use view::duration;
use view::lens::system::{Component, Machine, System, TimeLimit};

/// A slow component takes this many times as long as usual, within the range below.
const SLOWDOWN: u64 = 10;
const SLOW_US_MIN: u64 = 3_000_000;
const SLOW_US_MAX: u64 = 600_000_000;
/// A brownout takes this percentage of a caller's time limit.
const BROWNOUT_PERCENT: u64 = 90;
/// The name of a brownout mentions the calls and latency that take this percentage of the limit.
const NOTABLE_OVERHEAD_PERCENT: u64 = 5;
/// The factor by which a spike raises the traffic.
const SPIKE: u64 = 3;

/// A fault as commands without times.
#[derive(Default)]
pub(super) struct Fault {
    pub name: String,
    pub inject: Vec<Value>,
    pub repair: Vec<Value>,
    /// The components that need traffic for the fault to have an effect.
    pub components: Vec<usize>,
    /// The time for which work that the fault has slowed outlasts the repair, in µs.
    pub lingers_us: u64,
    /// A cache in front of the fault, whose entries can hide it. Of several, the one whose entries last longest.
    pub behind_cache: Option<usize>,
}

impl Fault {
    /// Whether this is the run without a fault.
    pub const fn is_none(&self) -> bool {
        self.inject.is_empty()
    }

    /// Whether it is over at once, like a flush.
    pub const fn is_instant(&self) -> bool {
        !self.is_none() && self.repair.is_empty()
    }
}

/// Lists the faults. The first is no fault at all.
pub(super) fn list(system: &System, run: &Run) -> Result<Vec<Fault>, InputError> {
    let mut faults = vec![Fault { name: "No fault".into(), ..Fault::default() }];
    for (index, component) in system.components.iter().enumerate() {
        if component.kind != "client" {
            faults.extend(of_server(system, index));
        }
        faults.extend(
            component.callees.iter().filter(|&&callee| callee != index).map(|&callee| cut(system, index, callee)),
        );
    }
    let traffic = run.entry.info.schema().live_param("traffic")?;
    let usual = run.config().range(traffic).0;
    let spike = (SPIKE * usual).min(traffic.max);
    let [inject, repair] =
        [spike, usual].map(|percent| vec![json!({"do": "set", "key": traffic.key, "value": percent})]);
    faults.push(Fault { name: format!("Traffic rises to {spike} %"), inject, repair, ..Fault::default() });
    Ok(faults)
}

fn of_server(system: &System, index: usize) -> Vec<Fault> {
    let component = &system.components[index];
    let first = &component.machines[0];
    let [crash, restart] = ["crash", "restart"].map(|action| vec![json!({"do": action, "node": first.id})]);
    let mut faults =
        vec![Fault { name: format!("{} crashes", first.name), inject: crash, repair: restart, ..Fault::default() }];

    faults.extend(misbehavior(system, component, &component.name, &component.machines));
    // A standby gets no requests, so a bad primary is the same as a bad database.
    if component.machines.len() > 1 && !component.has_standby {
        faults.extend(misbehavior(system, component, &first.name, &component.machines[..1]));
    }
    if component.kind == "cache" {
        let inject = requests(&component.machines, &json!("flush"));
        faults.push(Fault { name: format!("{} is flushed", component.name), inject, ..Fault::default() });
    }

    let behind_cache = cache_before(system, index);
    faults.into_iter().map(|fault| Fault { components: vec![index], behind_cache, ..fault }).collect()
}

fn requests(machines: &[Machine], op: &Value) -> Vec<Value> {
    machines.iter().map(|machine| json!({"do": "request", "node": machine.id, "op": op})).collect()
}

/// The ways in which some machines of a component answer badly: very slowly, just within a time limit, or with errors.
fn misbehavior(system: &System, component: &Component, subject: &str, machines: &[Machine]) -> Vec<Fault> {
    let fault = |name: String, op: Value, lingers_us| Fault {
        name,
        inject: requests(machines, &op),
        repair: requests(machines, &json!("recover")),
        lingers_us,
        ..Fault::default()
    };
    let slow = |slow_us: u64, reason: &str| {
        fault(format!("{subject} is slow ({}{reason})", duration(slow_us)), json!({"slow": slow_us / 1_000}), slow_us)
    };

    let mut faults = Vec::new();
    let slow_us = (SLOWDOWN * component.takes_us).next_multiple_of(1_000_000).clamp(SLOW_US_MIN, SLOW_US_MAX);
    if slow_us > component.takes_us {
        faults.push(slow(slow_us, ""));
    }
    for limit in &component.time_limits {
        let slow_us = two_digits_us((limit.limit_us * BROWNOUT_PERCENT / 100).saturating_sub(limit.overhead_us));
        let is_new = faults.iter().all(|fault| fault.lingers_us != slow_us);
        if is_new && (component.takes_us + 1..=SLOW_US_MAX).contains(&slow_us) {
            faults.push(slow(slow_us, &brownout_reason(system, component, limit)));
        }
    }
    faults.push(fault(format!("{subject} returns errors"), json!({"errors": 100}), 0));
    faults
}

/// Explains the time of a brownout: " plus up to 170 ms in calls and latency, just within the 300 ms timeout of Routing".
fn brownout_reason(system: &System, component: &Component, limit: &TimeLimit) -> String {
    let caller = &system.components[limit.caller];
    let timeout = if caller.kind == "queue" { "redelivery timeout" } else { "timeout" };
    let within = format!("just within the {} {timeout} of {}", duration(limit.limit_us), caller.name);

    // The overhead is all that tells two routes under the same limit apart.
    let is_twin =
        |other: &TimeLimit| other != limit && (other.caller, other.limit_us) == (limit.caller, limit.limit_us);
    let is_notable = 100 * limit.overhead_us >= NOTABLE_OVERHEAD_PERCENT * limit.limit_us;
    if is_notable || limit.overhead_us > 0 && component.time_limits.iter().any(is_twin) {
        let source =
            if component.callees.is_empty() || component.kind == "queue" { "latency" } else { "calls and latency" };
        format!(" plus up to {} in {source}, {within}", duration(limit.overhead_us))
    } else {
        format!(", {within}")
    }
}

/// Rounds a time down to whole milliseconds with two significant digits.
fn two_digits_us(time_us: u64) -> u64 {
    let unit_us = 10_u64.pow(time_us.max(10_000).ilog10() - 1);
    time_us / unit_us * unit_us
}

/// Of the caches whose misses can reach a component, the one whose entries last longest.
fn cache_before(system: &System, index: usize) -> Option<usize> {
    let mut callers = Vec::new();
    let mut unvisited = vec![index];
    while let Some(callee) = unvisited.pop() {
        for (caller, component) in system.components.iter().enumerate() {
            if component.callees.contains(&callee) && !callers.contains(&caller) {
                callers.push(caller);
                unvisited.push(caller);
            }
        }
    }
    longest_lasting_cache(system, callers)
}

fn longest_lasting_cache(system: &System, components: impl IntoIterator<Item = usize>) -> Option<usize> {
    let caches = components.into_iter().filter(|&index| system.components[index].kind == "cache");
    caches.max_by_key(|&index| system.components[index].ttl_us.unwrap_or(u64::MAX))
}

fn cut(system: &System, caller: usize, callee: usize) -> Fault {
    let components = vec![caller, callee];
    let behind_cache = longest_lasting_cache(system, cache_before(system, caller).into_iter().chain([caller]));
    let (caller, callee) = (&system.components[caller], &system.components[callee]);
    let mut inject = Vec::new();
    for from in &caller.machines {
        inject.extend(callee.machines.iter().map(|to| json!({"do": "cut", "from": from.id, "to": to.id})));
    }
    let name = format!("{} cannot reach {}", caller.name, callee.name);
    Fault { name, inject, repair: vec![json!({"do": "heal-all"})], components, lingers_us: 0, behind_cache }
}
