//! The checks. They work out who holds which fork from each philosopher's place in the code.

use std::rc::Rc;

use algorithms::threads::{Instruction, Machine, Program};
use check::{At, Board, Names, Oracle, Property, Reason};
use sim::{Metrics, Observer, Record, World};

use super::SEATS;
use super::words::NAMES;
use crate::threads::oracle::{Replay, blocked_thread, expect_progress, held_locks};
use crate::threads::{PROCESS, Process, Step};

pub(super) const DEADLOCK_FREEDOM: Property =
    Property::always("deadlock-freedom", "Deadlock Freedom", "Some hungry philosopher can always continue");
pub(super) const FORK_EXCLUSION: Property =
    Property::always("fork-exclusion", "Fork Exclusion", "No two philosophers hold the same fork");
pub(super) const PROGRESS: Property = Property::eventually("progress", "Progress", "Somebody finishes a meal");
const CONTENTION: Property = Property::sometimes("contention", "Contention", "A philosopher has to wait");

/// The properties, in display order.
const PROPERTIES: [Property; 4] = [DEADLOCK_FREEDOM, FORK_EXCLUSION, PROGRESS, CONTENTION];

#[derive(Clone, Copy, Debug, Default, Metrics)]
pub(super) struct DinnerMetrics {
    /// The meals of all philosophers, also those before a crash.
    pub meals_eaten: u64,
    pub most_eating: u64,
    /// 1 once the philosophers have deadlocked.
    pub deadlocked: u64,
    pub instructions: u64,
    /// These two are 0 if there are too many interleavings to count.
    pub interleavings: u64,
    pub deadlocking_interleavings: u64,
}

#[derive(Clone, Debug)]
pub(super) struct DinnerOracle {
    board: Board,
    pub program: Rc<Program>,
    replay: Replay,
    /// Evidence: the step in which each philosopher last took a fork.
    take_steps: Vec<u64>,
    pub metrics: DinnerMetrics,
}

/// Returns the forks in a philosopher's hands.
pub(super) fn forks(machine: &Machine, program: &Program, philosopher: usize) -> Vec<usize> {
    let mut held = held_locks(machine, program, philosopher);
    held.retain(|&lock| lock != SEATS);
    held
}

impl DinnerOracle {
    pub fn new(names: Names, program: Rc<Program>) -> Self {
        let (board, replay, take_steps) =
            (Board::new(&PROPERTIES, names), Replay::new(&program), vec![0; program.threads.len()]);
        Self { board, program, replay, take_steps, metrics: DinnerMetrics::default() }
    }

    fn on_step(&mut self, at: At, step: Step, machine: &Machine) {
        let (me, program) = (step.thread, Rc::clone(&self.program));
        let hands: Vec<Vec<usize>> = (0..machine.threads.len()).map(|it| forks(machine, &program, it)).collect();
        let metrics = &mut self.metrics;
        metrics.instructions += 1;
        metrics.most_eating = metrics.most_eating.max(hands.iter().filter(|hand| hand.len() == 2).count() as u64);
        let is_release = matches!(step.instruction, Instruction::Unlock(_));
        // A meal ends when the second fork is put down.
        metrics.meals_eaten += u64::from(is_release && hands[me].len() == 1);
        if !is_release && !step.failed {
            self.take_steps[me] = at.step;
        }
        let shares = |&other: &usize| other != me && hands[other].iter().any(|fork| hands[me].contains(fork));
        if let Some(other) = (0..hands.len()).find(shares) {
            self.board.violate_with(&FORK_EXCLUSION, at, |_| {
                let text = format!("philosophers {} and {} hold the same fork", other + 1, me + 1);
                Reason::new(text).blames([PROCESS]).cites([self.take_steps[other]])
            });
        }
        if let Some(waiter) = blocked_thread(machine, &program).or(step.failed.then_some(me)) {
            self.board.see(&CONTENTION, at, |_| format!("{} has to wait", NAMES[waiter]));
        }
        if machine.is_deadlocked(&program) {
            metrics.deadlocked = 1;
            self.board.violate_with(&DEADLOCK_FREEDOM, at, |_| {
                let text = format!("all {} philosophers hold one fork and wait for the next", hands.len());
                let earlier = self.take_steps.iter().copied().filter(|&step| step < at.step);
                Reason::new(text).blames([PROCESS]).cites(earlier.take(3))
            });
        }
    }
}

impl Observer<Process> for DinnerOracle {
    fn observe(&mut self, record: &Record<Process>, world: &World<Process>) {
        let at = At::of(record);
        self.board.observe(at);
        let (mut replay, eaten) = (std::mem::take(&mut self.replay), self.metrics.meals_eaten);
        replay.observe(record, world, |step, machine| self.on_step(at, step, machine));
        self.replay = replay;
        let has_eaten = self.metrics.meals_eaten > eaten;
        expect_progress(&mut self.board, &PROGRESS, "nobody has finished a meal", has_eaten, at, world);
    }
}

impl Oracle<Process> for DinnerOracle {
    fn board(&self) -> Option<&Board> {
        Some(&self.board)
    }

    fn basis(&self, property: &Property, _now_us: u64) -> String {
        match *property {
            DEADLOCK_FREEDOM => format!("{} meals so far", self.metrics.meals_eaten),
            _ => String::new(),
        }
    }
}
