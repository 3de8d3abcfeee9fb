//! The scheduler: it picks a runnable thread and executes one of its instructions.

use std::rc::Rc;

use algorithms::threads::{Instruction, Machine, Program};
use sim::{Disk, Fx, NodeId, Protocol, RequestId};

use super::{Config, INSTRUCTION_US, Note, Op, Scheduler, Step, Timer, Unused};

/// RNG stream id.
const DRAW_THREAD: u32 = 1;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Process {
    /// The program that it has loaded. The machine's lines and locks mean nothing in another one.
    program: Rc<Program>,
    pub machine: Machine,
    /// The thread whose turn it is under round robin.
    turn: usize,
}

impl Protocol for Process {
    type Config = Config;
    type Msg = Unused;
    type Timer = Timer;
    type Op = Op;
    type Ret = ();
    type Cell = Unused;
    type Entry = ();
    type Note = Note;

    fn boot(_: &Disk<Self>, fx: &mut Fx<'_, Self>) -> Self {
        let program = Rc::clone(&fx.config().program);
        let process = Self { machine: Machine::new(&program), program, turn: 0 };
        process.schedule(fx);
        process
    }

    fn on_message(&mut self, _: NodeId, _: Unused, _: &mut Fx<'_, Self>) {}

    fn on_timer(&mut self, _: Timer, fx: &mut Fx<'_, Self>) {
        // A blocked thread is never scheduled.
        let runnable: Vec<usize> = self.machine.runnable(&self.program).collect();
        let Some(&first) = runnable.first() else { return };
        let thread = match fx.config().scheduler {
            Scheduler::Random => runnable[fx.draw(DRAW_THREAD, 0, runnable.len() as u64 - 1) as usize],
            Scheduler::RoundRobin => runnable.into_iter().find(|&thread| thread >= self.turn).unwrap_or(first),
            Scheduler::ByHand => return,
        };
        self.turn = thread + 1;
        self.run(thread, 1, fx);
        self.schedule(fx);
    }

    fn on_request(&mut self, id: RequestId, op: Op, fx: &mut Fx<'_, Self>) {
        let Op::Step(number, count) = op;
        if (1..=self.machine.threads.len() as u64).contains(&number) {
            self.run(number as usize - 1, count, fx);
        } else {
            fx.note(Note::NoSuchThread(number));
        }
        fx.reply(id, ());
    }

    /// Restarts the scheduler when the user hands control back to it.
    fn load_timer(&self, _: NodeId, config: &Config) -> Option<(Timer, u64)> {
        let has_work = self.machine.runnable(&self.program).next().is_some();
        (has_work && config.scheduler != Scheduler::ByHand).then_some((Timer::Tick, INSTRUCTION_US))
    }
}

impl Process {
    fn schedule(&self, fx: &mut Fx<'_, Self>) {
        if let Some((timer, after_us)) = self.load_timer(fx.me(), fx.config()) {
            fx.set_timer(timer, after_us);
        }
    }

    /// Runs up to `most` instructions of one thread.
    fn run(&mut self, thread: usize, most: u64, fx: &mut Fx<'_, Self>) {
        let (program, before) = (&self.program, self.machine.memory.clone());
        let (mut last, mut count, mut overwrote) = (None, 0, None);
        while count < most
            && let Some(step) = execute(&mut self.machine, program, thread)
        {
            (last, count) = (Some(step), count + 1);
            if overwrote.is_none() && step.is_stale_store() {
                overwrote = Some(step);
            }
        }
        let Some(last) = last else { return fx.note(Note::NotRunnable(thread)) };
        fx.note(Note::Ran { last, count });
        if let Some(step) = overwrote {
            fx.note(Note::Overwrote(step));
        }
        self.report(thread, &before, fx);
    }

    /// Notes what a thread's instructions mean for the others. `before` is the memory before them.
    fn report(&self, thread: usize, before: &[u64], fx: &mut Fx<'_, Self>) {
        let (machine, program) = (&self.machine, &self.program);
        let has_loaded = |other: &usize| *other != thread && machine.threads[*other].register.is_some();
        if let Some(other) = (0..machine.threads.len()).find(has_loaded)
            && program.variables == 1
            && machine.memory != before
        {
            fx.note(Note::Stale(other));
        }
        if machine.is_finished(program) {
            fx.note(Note::Finished);
        } else if machine.is_deadlocked(program) {
            fx.note(Note::Deadlocked);
        }
    }
}

/// Executes a thread's next instruction, unless it is blocked or has finished.
pub fn execute(machine: &mut Machine, program: &Program, thread: usize) -> Option<Step> {
    let variable = match machine.next(program, thread)? {
        Instruction::Store(variable) | Instruction::AtomicAdd(variable) => Some(variable),
        _ => None,
    };
    let replaced = variable.map_or(0, |variable| machine.memory[variable]);
    let instruction = machine.step(program, thread)?;
    let state = machine.threads[thread];
    let value = variable.map_or(state.register.unwrap_or(0), |variable| machine.memory[variable]);
    let failed = matches!(instruction, Instruction::TryLock(_, otherwise) if state.pc == otherwise);
    Some(Step { thread, instruction, value, replaced, failed })
}
