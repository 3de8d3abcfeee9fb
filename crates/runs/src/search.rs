//! *Find a bug*: a sweep by the code that plays a run, so that the page needs no second copy of each lab. It finds what
//! `netsplit explore` finds, seed for seed, which is faster for being compiled over each lab's types.

use check::{Status, shrink};
use serde_json::Value;
use sim::{Command, MessageId, Stamped};

use crate::command::ADDED_MAX;
use crate::error::InputError;
use crate::lab_core::Opened;
use crate::run::Run;
use crate::state::{End, VerdictState, digest_text};

/// A violation, with the run that shows it.
#[derive(Clone, Debug)]
pub struct Hit {
    /// What was violated.
    pub verdict: VerdictState,
    /// The run, its fault plan written out as commands, ending at the violation.
    pub run: Run,
}

/// What one seed came to.
#[derive(Clone, Debug)]
pub struct Tried {
    /// Steps executed.
    pub steps: u64,
    /// How many of them were faults, repairs and requests of the plan.
    pub commands: u64,
    /// The first violation.
    pub hit: Option<Hit>,
}

impl Run {
    /// This run under another seed, with the fault plan that the seed makes written out as commands.
    #[must_use]
    pub fn planned(&self, seed: u64) -> Self {
        let (model, nodes, requests) = (self.entry.workload)(self.chosen(), seed);
        Self { seed, commands: model.plan_around(seed, nodes, requests), ..self.clone() }
    }

    /// Plays another seed of this run under its fault plan, up to the first violation.
    pub fn try_seed(&self, seed: u64) -> Result<Tried, InputError> {
        let run = self.planned(seed);
        run.try_commands(&run.commands, run.horizon_us())
    }

    fn horizon_us(&self) -> u64 {
        (self.entry.workload)(self.chosen(), self.seed).0.horizon_us
    }

    fn try_commands(&self, plan: &[Stamped<Value>], horizon_us: u64) -> Result<Tried, InputError> {
        let Opened { mut core, names, .. } = (self.entry.open)(self.chosen(), self.seed, plan)?;
        loop {
            if let Some(&mut any) = core.next_pick(horizon_us) {
                let flights = core.passing();
                let picked = check::sweep::pick(self.seed, any, flights.len()).map(|place| flights[place].flight.id);
                *core.next_pick(horizon_us).expect("it is still next") = picked.unwrap_or(MessageId::NONE);
            }
            if core.violated() {
                break;
            }
            if !core.step_until(horizon_us) {
                core.settle(horizon_us);
                break;
            }
        }
        let (step, time_us, here) = (core.net().step_count(), core.net().time_us(), core.whereabouts());
        let hit = core.verdicts().into_iter().find(|verdict| verdict.status == Status::Violated).map(|verdict| {
            let (mut commands, _) = core.course(here.branch, &names.with_added(ADDED_MAX));
            let unnamed = |command: &Command<Value>| matches!(command, Command::Message { id, .. } if id.is_any());
            commands.retain(|stamped| stamped.at_us <= time_us && !unnamed(&stamped.command));
            let end = Some(End { step, time_us, digest: digest_text(core.digest()) });
            Hit { verdict: verdict.into(), run: Self { commands, end, ..self.clone() } }
        });
        Ok(Tried { steps: step, commands: here.applied as u64, hit })
    }
}

impl Hit {
    /// A violation of the same property, from which no single command can go.
    #[must_use]
    pub fn shrunk(self) -> Self {
        let horizon_us = self.run.horizon_us();
        let again = |commands: &[Stamped<Value>]| {
            let hit = self.run.try_commands(commands, horizon_us).ok()?.hit;
            hit.filter(|hit| hit.verdict.property == self.verdict.property)
        };
        again(&shrink(&self.run.commands, |kept| again(kept).is_some())).unwrap_or(self)
    }
}
