//! Tries each single fault on a user's system: which objectives does it break, and does the system recover once it is over?

use lab::InputError;
use serde_json::{Value, json};
use session::{Run, Session};
use view::lens::system::{self, Component, System};

/// The time at which each fault begins, in µs.
pub const FAULT_FROM_US: u64 = 2_000_000;
/// The time at which it is repaired, in µs.
pub const FAULT_UNTIL_US: u64 = 7_000_000;
/// The time that a system has to recover after the repair, in µs. The next window of its objectives is judged.
const RECOVERY_US: u64 = 25_000_000;
/// The time after an objective's patience in which the last hung request is certain to be judged, in µs.
const JUDGING_US: u64 = 500_000;

/// The period before the judgment in which a backlog has to shrink, in µs.
const DRAIN_US: u64 = 10_000_000;
/// A backlog counts as normal up to this many messages above twice its size before the fault.
const BACKLOG_SLACK: u64 = 100;
/// The name under which a finding lists a backlog that does not drain. Clients' objectives end at a queue's acknowledgment.
const QUEUES_DRAIN: &str = "Queues should drain";

/// The time that a slow component takes for each request, in ms.
const SLOW_MS: u64 = 3_000;
/// The factor by which a spike raises the traffic.
const SPIKE: u64 = 3;

/// A fault as commands without times.
struct Fault {
    name: String,
    inject: Vec<Value>,
    repair: Vec<Value>,
}

/// The effect of one fault.
pub struct Finding {
    /// The fault: "Payments crashes".
    pub fault: String,
    /// The names of the properties that it violates, and a backlog that does not drain.
    pub broken: Vec<&'static str>,
    /// Whether all objectives are met again, and the queues drain, at [`SingleFaults::judged_us`].
    pub recovers: bool,
    /// The run with the fault. It ends at the first violation, if there is one.
    pub run: Run,
}

/// The single faults of a system. The first is no fault at all.
pub struct SingleFaults {
    base: Run,
    faults: Vec<Fault>,
    has_objectives: bool,
    judged_us: u64,
}

impl SingleFaults {
    /// Lists the faults for a run's system. The run's commands and the system's scheduled events are left out.
    ///
    /// # Errors
    ///
    /// If the run has no system.
    pub fn new(run: &Run) -> Result<Self, InputError> {
        let mut base = Run { commands: Vec::new(), end: None, ..run.clone() };
        let info = base.entry.info;
        let session = base.open()?;
        let Some(system) = session.ask(&system::Ask) else {
            return Err(InputError::new("", format!("{} has no system; own-system does", info.id)));
        };
        base.settings.set(info.params, "events", "off")?;
        let traffic = info.live_param("traffic")?;
        let usual = base.config().range(traffic).0;
        let set_traffic = |percent: u64| vec![json!({"do": "set", "key": traffic.key, "value": percent})];
        let mut faults = vec![Fault { name: "No fault".into(), inject: Vec::new(), repair: Vec::new() }];
        for component in &system.components {
            faults.extend(component_faults(component));
            faults.extend(component.callees.iter().map(|&callee| cut(&system, component, callee)));
        }
        let spike = (SPIKE * usual).min(traffic.max);
        let name = format!("Traffic rises to {spike} %");
        faults.push(Fault { name, inject: set_traffic(spike), repair: set_traffic(usual) });
        let recovery_us = RECOVERY_US.max(1_000 * metric(&session, "patience-ms") + JUDGING_US);
        let judged_us = FAULT_UNTIL_US + recovery_us + 1_000 * metric(&session, "window-ms");
        Ok(Self { base, faults, has_objectives: !system.objectives.is_empty(), judged_us })
    }

    /// The number of faults.
    #[must_use]
    pub const fn count(&self) -> usize {
        self.faults.len()
    }

    /// Whether the system has an objective that a fault could break.
    #[must_use]
    pub const fn has_objectives(&self) -> bool {
        self.has_objectives
    }

    /// The time at which recovery is judged, in µs.
    #[must_use]
    pub const fn judged_us(&self) -> u64 {
        self.judged_us
    }

    /// Runs the system under one fault.
    ///
    /// # Errors
    ///
    /// If there is no fault with this index.
    pub fn try_fault(&self, index: usize) -> Result<Finding, InputError> {
        let missing = || InputError::new("index", format!("must be below {}", self.count()));
        let fault = self.faults.get(index).ok_or_else(missing)?;
        let mut commands = Vec::new();
        for (at_us, list) in [(FAULT_FROM_US, &fault.inject), (FAULT_UNTIL_US, &fault.repair)] {
            for command in list {
                let mut command = command.clone();
                command["at_us"] = at_us.into();
                commands.push(command);
            }
        }
        let mut run = self.base.clone();
        run.set_commands(&commands.into())?;
        let mut session = run.open()?;
        let [usual, earlier, last] = [FAULT_FROM_US - 1, self.judged_us - DRAIN_US, self.judged_us].map(|time_us| {
            session.seek(time_us);
            metric(&session, "backlog")
        });
        let is_stuck = last >= earlier && last > 2 * usual + BACKLOG_SLACK;
        let (mut broken, recovers) = (violated(&session), !is_stuck && metric(&session, "objectives-missed") == 0);
        if is_stuck {
            broken.push(QUEUES_DRAIN);
        }
        if let Some(violation) = session.violation() {
            session.seek_step(violation.step);
        }
        if !broken.is_empty() {
            run.end = session.run().end;
        }
        Ok(Finding { fault: fault.name.clone(), broken, recovers, run })
    }
}

fn metric(session: &Session, id: &str) -> u64 {
    session.metrics()[id].as_u64().unwrap_or(0)
}

fn violated(session: &Session) -> Vec<&'static str> {
    session.verdicts().iter().filter(|verdict| verdict.status == "violated").map(|verdict| verdict.name).collect()
}

fn component_faults(component: &Component) -> Vec<Fault> {
    if component.kind == "client" {
        return Vec::new();
    }
    let (name, first) = (&component.name, &component.machines[0]);
    let on_all = |op: Value| -> Vec<Value> {
        component.machines.iter().map(|machine| json!({"do": "request", "node": machine.id, "op": op})).collect()
    };
    let mut faults = vec![
        Fault {
            name: format!("{} crashes", first.name),
            inject: vec![json!({"do": "crash", "node": first.id})],
            repair: vec![json!({"do": "restart", "node": first.id})],
        },
        Fault {
            name: format!("{name} is slow ({} s)", SLOW_MS / 1_000),
            inject: on_all(json!({"slow": SLOW_MS})),
            repair: on_all(json!("recover")),
        },
        Fault {
            name: format!("{name} returns errors"),
            inject: on_all(json!({"errors": 100})),
            repair: on_all(json!("recover")),
        },
    ];
    if component.kind == "cache" {
        faults.push(Fault { name: format!("{name} is flushed"), inject: on_all(json!("flush")), repair: Vec::new() });
    }
    faults
}

fn cut(system: &System, caller: &Component, callee: usize) -> Fault {
    let callee = &system.components[callee];
    let mut inject = Vec::new();
    for from in &caller.machines {
        inject.extend(callee.machines.iter().map(|to| json!({"do": "cut", "from": from.id, "to": to.id})));
    }
    Fault {
        name: format!("{} cannot reach {}", caller.name, callee.name),
        inject,
        repair: vec![json!({"do": "heal-all"})],
    }
}
