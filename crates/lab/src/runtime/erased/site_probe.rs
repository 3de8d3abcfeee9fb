//! Lean copies of a run with sites, for the survival table.

use serde_json::Value;
use sim::{Command, MessageId, NodeId, Stamped};

use super::operations::{read_command, read_ops};
use crate::definition::{Lab, RunConfig};
use crate::info::LabInfo;
use crate::input::error::InputError;
use crate::input::names::Names;
use crate::input::sites::{ClientProgress, SiteProbe};
use crate::runtime::checks::Checks;
use crate::runtime::typed::{AnyLab, AnyOp, AnySetup, make_setup};

#[derive(Clone)]
struct Probe {
    lab: Box<dyn AnyLab>,
    checks: Checks,
    runs_oracle: bool,
    commands: Vec<Stamped<AnyOp>>,
    names: Names,
    info: &'static LabInfo,
}

/// Opens a probe at time 0.
pub fn open_probe<L: Lab>(
    run: RunConfig<'_>,
    seed: u64,
    commands: &[Stamped<Value>],
) -> Result<Box<dyn SiteProbe>, InputError> {
    open(make_setup::<L>(run), run, seed, commands)
}

fn open(
    setup: Box<dyn AnySetup>,
    run: RunConfig<'_>,
    seed: u64,
    commands: &[Stamped<Value>],
) -> Result<Box<dyn SiteProbe>, InputError> {
    let ids = setup.names().clone();
    let names = Names::from(ids.clone());
    let commands = read_ops(commands, &names, run.info.ops, setup.op_parser())?;
    let boots = setup.node_count();

    let lab = setup.start(seed);
    let mut probe =
        Probe { checks: Checks::new(run, ids, &*lab), lab, runs_oracle: true, commands, names, info: run.info };
    for _ in 0..boots {
        probe.step(0);
    }
    Ok(Box::new(probe))
}

impl Probe {
    fn step(&mut self, horizon_us: u64) -> bool {
        if !self.lab.step(&self.commands, horizon_us) {
            return false;
        }

        if self.runs_oracle {
            self.lab.observe_oracle();
        }
        self.checks.observe_for_probe(&mut *self.lab);
        true
    }
}

impl SiteProbe for Probe {
    fn copy(&self) -> Box<dyn SiteProbe> {
        Box::new(self.clone())
    }

    fn time_us(&self) -> u64 {
        self.lab.net().time_us()
    }

    fn execute(&mut self, command: Command<Value>) -> Result<(), InputError> {
        let command = read_command(command, &self.names, self.info.ops, self.lab.cluster().op_parser())?;
        let now_us = self.time_us();
        self.commands.push(Stamped::at(now_us, command));
        while self.lab.cluster().applied_count() < self.commands.len() && self.step(now_us) {}
        Ok(())
    }

    fn run_until(&mut self, time_us: u64) {
        while self.step(time_us) {}
        if time_us > self.time_us() {
            self.lab.cluster_mut().idle(time_us);
        }
    }

    fn serve(&mut self, clients: &[NodeId], until_us: u64) {
        while clients.iter().any(|&client| self.checks.ledger().waiting(client).next().is_some()) {
            if !self.step(until_us) {
                return self.run_until(until_us);
            }
        }
    }

    fn run_until_send(&mut self, client: NodeId, until_us: u64) -> bool {
        let earlier = self.in_flight();
        while self.step(until_us) && self.progress(client).is_waiting {
            if self.in_flight().iter().any(|id| id.from == client && !earlier.contains(id)) {
                return true;
            }
        }
        false
    }

    fn progress(&self, client: NodeId) -> ClientProgress {
        self.checks.ledger().progress_of(client)
    }

    fn in_flight(&self) -> Vec<MessageId> {
        self.lab.net().flight_slots().iter().map(|(_, flight)| flight.id).collect()
    }

    fn lost_writes(&self) -> u64 {
        self.checks.lost_writes(&*self.lab).unwrap_or(0)
    }

    fn skip_oracle(&mut self) {
        self.runs_oracle = false;
    }
}
