//! Lean copies of a run with sites, for the survival table.

use serde_json::Value;
use sim::{Command, Driver, MessageId, NodeId, Protocol, Stamped};

use super::observers::Observers;
use super::operations::read_ops;
use crate::commands::ops;
use crate::definition::{Lab, RunConfig, Setup};
use crate::input::error::InputError;
use crate::input::names::Names;
use crate::input::sites::{ClientProgress, SiteProbe};

/// The parts of the checks that a probe runs.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Probing {
    WithOracle,
    ClientsOnly,
}

struct TypedProbe<L: Lab> {
    /// With a session's observers, so that the page needs no second copy of the simulator's code.
    driver: Driver<L::Protocol, Observers<L>>,
    commands: Vec<Stamped<<L::Protocol as Protocol>::Op>>,
}

/// Opens a probe at time 0.
pub fn open_probe<L: Lab>(
    run: RunConfig<'_>,
    seed: u64,
    commands: &[Stamped<Value>],
) -> Result<Box<dyn SiteProbe>, InputError> {
    let setup = Setup::<L>::of(run);
    let commands = read_ops::<L>(commands, &Names::from(setup.names.clone()), run.info.ops)?;
    let observers = Observers { probing: Some(Probing::WithOracle), ..Observers::new(run, &setup) };
    Ok(Box::new(TypedProbe::<L> { driver: Driver::new(seed, setup.config, setup.cluster, observers), commands }))
}

impl<L: Lab> SiteProbe for TypedProbe<L> {
    fn copy(&self) -> Box<dyn SiteProbe> {
        Box::new(Self { driver: self.driver.clone(), commands: self.commands.clone() })
    }

    fn time_us(&self) -> u64 {
        self.driver.world.time_us()
    }

    fn execute(&mut self, command: Command<Value>) -> Result<(), InputError> {
        let Observers { names, info, .. } = &self.driver.observer;
        let command = command.try_map_op(|op| ops::read(&op, names, info.ops))?;
        let now_us = self.time_us();
        self.commands.push(Stamped::at(now_us, command));
        while self.driver.applied() < self.commands.len() && self.driver.step(&self.commands, now_us) {}
        Ok(())
    }

    fn run_until(&mut self, time_us: u64) {
        self.driver.run_until(&self.commands, time_us);
    }

    fn serve(&mut self, clients: &[NodeId], until_us: u64) {
        while clients.iter().any(|&client| self.driver.observer.checks.ledger().waiting(client).next().is_some()) {
            if !self.driver.step(&self.commands, until_us) {
                return self.run_until(until_us);
            }
        }
    }

    fn run_until_send(&mut self, client: NodeId, until_us: u64) -> bool {
        let earlier = self.in_flight();
        while self.driver.step(&self.commands, until_us) && self.progress(client).is_waiting {
            if self.in_flight().iter().any(|id| id.from == client && !earlier.contains(id)) {
                return true;
            }
        }
        false
    }

    fn progress(&self, client: NodeId) -> ClientProgress {
        self.driver.observer.checks.ledger().progress_of(client)
    }

    fn in_flight(&self) -> Vec<MessageId> {
        self.driver.world.flights().iter().map(|flight| flight.id).collect()
    }

    fn lost_writes(&self) -> u64 {
        self.driver.observer.checks.lost_writes(&self.driver.world).unwrap_or(0)
    }

    fn skip_oracle(&mut self) {
        self.driver.observer.probing = Some(Probing::ClientsOnly);
    }
}
