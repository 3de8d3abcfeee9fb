//! The threads' rounds in the client ledger. The process is the client, and each thread waits for its current round.

use lab::prelude::*;

use super::oracle::PROGRESS_US;
use super::{Config, Note, PROCESS, Process, Scheduler};

/// A lab whose threads run rounds.
pub trait RunsRounds: Lab<Protocol = Process> {
    /// The noun for one round.
    const ROUND: &'static str;

    /// The number of rounds that the oracle has seen completed.
    fn completed(oracle: &Self::Oracle) -> u64;
}

#[derive(Clone, Default)]
pub struct ThreadClients {
    /// The rounds that each thread has completed. It is empty while the process is down.
    rounds: Vec<u32>,
    /// The oracle's count after the previous step.
    completed: u64,
}

impl<L: RunsRounds> ClientModel<L> for ThreadClients {
    const UNIT: &'static str = L::ROUND;

    fn observe(
        &mut self,
        record: &Record<Process>,
        world: &World<Process>,
        oracle: &L::Oracle,
        ledger: &mut ClientLedger,
    ) {
        let program = &world.config().program;
        if !world.is_up(PROCESS) {
            self.rounds.clear();
        } else if self.rounds.is_empty() {
            self.rounds.resize(program.threads.len(), 0);
            (0..program.threads.len() as u64).for_each(|thread| ledger.begin(PROCESS, thread, L::ROUND));
        }
        // A step runs one thread, possibly for many rounds.
        for _ in std::mem::replace(&mut self.completed, L::completed(oracle))..self.completed {
            let Some((PROCESS, Note::Ran { last, .. })) = record.noted().next() else { return };
            ledger.end(PROCESS, last.thread as u64, Service::Served);
            self.rounds[last.thread] += 1;
            if program.rounds.is_none_or(|goal| self.rounds[last.thread] < goal) {
                ledger.begin(PROCESS, last.thread as u64, L::ROUND);
            }
        }
    }

    fn limits(&self, _: &Config, _: &ClusterConfig) -> ServiceLimits {
        ServiceLimits::new(PROGRESS_US / 2, 2 * PROGRESS_US)
    }

    fn can_serve(&self, _: ClientFlow, _: Health<'_>, world: &World<Process>, _: &L::Oracle) -> Result<(), Cause> {
        let Config { scheduler, program } = world.config();
        match world.node(PROCESS).map(|process| &process.machine) {
            Some(machine) if machine.is_finished(program) => Ok(()),
            // The lab's own check reports the deadlock as a violation.
            Some(machine) if machine.is_deadlocked(program) => Err(Cause::Other("the threads are deadlocked")),
            _ if *scheduler == Scheduler::ByHand => Err(Cause::USER_SCHEDULES),
            _ => Ok(()),
        }
    }
}
