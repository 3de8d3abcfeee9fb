//! The run that the search for single faults plays, and the figures that it reads each second.

use std::ops::Range;

use lab::InputError;
use lab::prelude::*;
use lab::runtime::probe::{self, Load, Objective, Probe, Requests, Sample};
use lab::runtime::state::{End, digest_text};
use sim::{Driver, Observer, Stamped};
use view::lens::system;

use super::client_log::ClientLog;
use super::{INFO, report, setup};
use crate::own_system::machine::{Machine, Origin};
use crate::own_system::oracle::{Monitor, SystemOracle, Totals};
use crate::own_system::replica_state::ReplicaState;
use crate::own_system::system::{Component, Kind, System};
use crate::own_system::{Node, Op, timing};

/// After this many lookups for each key, a cache has 95 % of its keys.
const WARMING_LOOKUPS: u64 = 3;

#[derive(Clone)]
struct Observers {
    oracle: SystemOracle,
    clients: Vec<ClientLog>,
    /// A miss before this time is not the first one.
    armed_us: u64,
    first_miss: Option<End>,
}

impl Observer<Node> for Observers {
    fn observe(&mut self, record: &Record<Node>, world: &World<Node>) {
        if let Some(log) = record.event.node().and_then(|node| self.clients.iter_mut().find(|log| log.client == node)) {
            let requests = &self.oracle.tallies[log.client.index()];
            log.advance(requests, record.time_us);
            for &note in record.notes() {
                log.observe(note, requests, record.time_us);
            }
        }

        let missed_ms = self.oracle.metrics.missed_ms;
        self.oracle.observe(record, world);
        if self.oracle.metrics.missed_ms > missed_ms && self.first_miss.is_none() && record.time_us > self.armed_us {
            self.first_miss = Some(end_of(world));
        }
    }
}

fn end_of(world: &World<Node>) -> End {
    End { step: world.step_count(), time_us: world.time_us(), digest: digest_text(world.digest()) }
}

pub(super) struct SystemProbe {
    driver: Driver<Node, Observers>,
    commands: Vec<Stamped<Op>>,
    names: Names,
    /// For each component, the age at which its requests are overdue.
    overdue_us: Vec<u64>,
}

impl SystemProbe {
    /// Starts the run of a world again.
    pub fn new(world: &World<Node>, names: &Names) -> Self {
        let config = world.config();
        let system = &config.system;
        let clients = system.components.iter().filter(|component| component.kind == Kind::Client);
        let clients: Vec<_> = clients.map(|client| ClientLog::new(system, client, config.objectives)).collect();

        let overdue_us = |component: &Component| match clients.iter().find(|log| log.client == component.node(0)) {
            Some(log) => log.deadline_us,
            None => timing::overdue_us(system, component),
        };
        let overdue_us = system.components.iter().map(overdue_us).collect();

        let observers = Observers { oracle: setup::oracle_of(config), clients, armed_us: 0, first_miss: None };
        let driver = Driver::new(world.seed(), config.clone(), world.cluster().clone(), observers);
        Self { driver, commands: Vec::new(), names: names.clone(), overdue_us }
    }

    fn design(&self) -> &System {
        &self.driver.world.config().system
    }

    /// The user's objectives for clients, and then the assumed ones.
    fn monitors(&self) -> impl Iterator<Item = &Monitor> {
        let Observers { oracle, clients, .. } = &self.driver.observer;
        oracle.monitors.iter().chain(clients.iter().filter_map(|log| log.assumed.as_ref()))
    }

    fn load(&self, component: &Component) -> Load {
        let world = &self.driver.world;
        let overdue_before_us = world.time_us().saturating_sub(self.overdue_us[component.index]);
        let mut load = Load::default();
        let mut backlog = 0;

        for node in component.nodes() {
            let tally = &self.driver.observer.oracle.tallies[node.index()];
            load.received += tally.received;
            load.succeeded += tally.succeeded;
            load.processed += tally.succeeded + tally.failed - tally.refused;
            if let Some(machine) = world.node(node).and_then(Node::machine) {
                add_open_work(&mut load, machine, component, overdue_before_us);
                backlog += machine.backlog;
                load.is_near_limit |= 2 * machine.jobs.len() > self.design().in_flight_max();
            }
        }

        if component.kind == Kind::Queue {
            load.succeeded = load.succeeded.saturating_sub(backlog);
            load.processed = load.succeeded;
        }
        load
    }

    fn has_filled(&self, cache: &Component) -> bool {
        let lookups: u64 = cache.nodes().map(|node| self.driver.observer.oracle.tallies[node.index()].received).sum();
        cache.is_warm
            || cache.ttl_us.is_some_and(|ttl_us| ttl_us <= self.driver.world.time_us() + 1)
            || !(1..WARMING_LOOKUPS * u64::from(cache.keys * cache.replicas)).contains(&lookups)
    }

    /// Whether autoscaling has had the time for two steps, and is not taking another.
    fn has_scaled(&self, component: &Component) -> bool {
        let world = &self.driver.world;
        component.autoscale.is_none_or(|rules| {
            world.time_us() > 2 * (rules.every_us + rules.delay_us)
                && component.elastic_nodes().all(|node| ReplicaState::of(node, world) != ReplicaState::Starting)
        })
    }
}

/// Adds the requests, calls and messages that one replica holds.
fn add_open_work(load: &mut Load, machine: &Machine, component: &Component, overdue_before_us: u64) {
    let deliveries = u64::from(machine.deliveries);
    let pooled = machine.caller.pooled() as u64;
    load.held += machine.backlog + machine.jobs.len() as u64 - deliveries;
    load.queued += machine.backlog + machine.pool.as_ref().map_or(0, |pool| pool.queue().len() as u64);
    if component.kind != Kind::Queue {
        load.queued += pooled;
        load.pooled += pooled;
    }
    load.deliveries += deliveries;

    let requests = || machine.jobs.values().filter(|job| job.origin != Origin::Delivery).map(|job| job.began_us);
    let overdue = requests().take_while(|&began_us| began_us < overdue_before_us).count() as u64;
    load.overdue += overdue;
    load.oldest_us = load.oldest_us.into_iter().chain(requests().next()).min();

    let places = component.pool_size().map_or(0, |workers| workers + component.queue.unwrap_or(0));
    let overdue_calls = machine.caller.calls.values().take_while(|call| call.began_us < overdue_before_us);
    let in_bulkheads =
        overdue_calls.filter(|call| !call.is_waiting() && component.calls[usize::from(call.site)].limit.is_some());
    load.clogged += overdue.min(places.into()) + in_bulkheads.count() as u64;
    if component.queue.is_some() {
        load.clogged += machine.backlog.saturating_sub(deliveries);
    }
}

impl Probe for SystemProbe {
    fn set_commands(&mut self, commands: &[Stamped<Value>]) -> Result<(), InputError> {
        self.commands.clear();
        for Stamped { at_us, after, command } in commands.iter().cloned() {
            let command = command.try_map_op(|op| ops::read(&op, &self.names, INFO.ops))?;
            self.commands.push(Stamped { at_us, after, command });
        }
        self.driver.observer.armed_us = commands.first().map_or(0, |first| first.at_us);
        Ok(())
    }

    fn run_before(&mut self, time_us: u64) {
        let now_us = time_us.saturating_sub(1);
        self.driver.run_until(&self.commands, now_us);

        let Observers { oracle, clients, .. } = &mut self.driver.observer;
        for log in clients {
            log.advance(&oracle.tallies[log.client.index()], now_us);
        }
    }

    fn end(&self) -> End {
        end_of(&self.driver.world)
    }

    fn first_miss(&self) -> Option<End> {
        self.driver.observer.first_miss.clone()
    }

    fn system(&self) -> system::System {
        report::describe(&self.driver.world, &self.driver.observer.oracle, &self.names)
    }

    fn objectives(&self) -> Vec<Objective> {
        let oracle = &self.driver.observer.oracle;
        let component = |node: NodeId| self.design().machines[node.index()].into();
        let of_clients = self.monitors().enumerate().map(|(index, monitor)| Objective {
            name: monitor.property.name,
            component: component(monitor.client),
            is_assumed: index >= oracle.monitors.len(),
            window_us: monitor.window_us,
            patience_us: monitor.target.patience_us(),
            allowed_ppm: monitor.target.allowed_ppm(),
        });
        let of_queues = oracle.ages.iter().map(|age| Objective {
            name: age.property.name,
            component: component(age.queue),
            is_assumed: false,
            window_us: 0,
            patience_us: age.limit_us,
            allowed_ppm: 0,
        });
        of_clients.chain(of_queues).collect()
    }

    fn is_warm(&self) -> bool {
        self.design().components.iter().all(|it| (it.kind != Kind::Cache || self.has_filled(it)) && self.has_scaled(it))
    }

    fn sample(&self) -> Sample {
        let of_queues = self.driver.observer.oracle.ages.iter().map(|age| age.totals);
        let convert = |Totals { judged, bad, latest_bad_us, latest_miss }| probe::Totals {
            judged,
            bad,
            latest_bad_us,
            latest_miss,
        };
        Sample {
            loads: self.design().components.iter().map(|component| self.load(component)).collect(),
            totals: self.monitors().map(|monitor| monitor.totals).chain(of_queues).map(convert).collect(),
        }
    }

    fn requests(&self, component: usize, period_s: Range<usize>) -> Requests {
        let node = self.design().components[component].node(0);
        let log = self.driver.observer.clients.iter().find(|log| log.client == node);
        log.map(|log| log.requests(period_s)).unwrap_or_default()
    }
}
