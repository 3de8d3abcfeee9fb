//! The stage: each thread's code and register around the shared memory, this interleaving, and all the others.

mod answers;
mod board;
mod callout;
#[cfg(test)]
mod tests;

use algorithms::bounded::LastN;
use algorithms::threads::{Instruction, Machine};
use lab::prelude::*;

use super::Settings;
use super::lab::{PACE, RaceLab};
use super::oracle::counter;
use crate::threads::common::{endings, play, step_by_hand};
use crate::threads::oracle::Replay;
use crate::threads::{INSTRUCTION_US, Process, Step};

/// The number of instructions in the chart of this interleaving. With more, a phone has no room for their text.
const STEPS_SHOWN: usize = 6;
/// The ids of the histogram's columns start here. Those below are threads.
const FIRST_COLUMN: u32 = 100;

/// An instruction, with the counter after it.
#[derive(Clone, Copy)]
struct Executed {
    step: Step,
    counter: u64,
    at_us: u64,
}

#[derive(Clone)]
pub(super) struct RaceScene {
    settings: Settings,
    replay: Replay,
    recent: LastN<Executed, STEPS_SHOWN>,
    counter: Level,
    lost: Level,
}

impl RaceScene {
    pub fn new(settings: Settings) -> Self {
        let (replay, level) = (Replay::new(&super::program::program(&settings)), Level::new(PACE.window_us));
        Self { settings, replay, recent: LastN::new(), counter: level.clone(), lost: level }
    }

    const fn machine(&self) -> &Machine {
        &self.replay.machine
    }

    /// The counter's value if no update is lost.
    fn goal(&self) -> u64 {
        u64::from(self.settings.threads * self.settings.increments)
    }

    /// Returns the value that a thread has loaded, if the counter has changed since.
    fn stale_value(&self, thread: usize, world: &World<Process>) -> Option<u64> {
        let (machine, program) = (self.machine(), &world.config().program);
        let has_added = matches!(machine.next(program, thread)?, Instruction::Store(_));
        let loaded = machine.threads[thread].register? - u64::from(has_added);
        (program.variables == 1 && loaded != machine.memory[0]).then_some(loaded)
    }

    /// The latest load or store, on its way between the register and the memory.
    fn moving_value(&self) -> Option<Move> {
        let Executed { step, at_us, .. } = *self.recent.back()?;
        let (register, memory) = (self.register_place(step.thread), self.memory_place());
        let (from, to, text) = match step.instruction {
            Instruction::Load(_) => (memory, register, format!("load {}", step.value)),
            Instruction::Store(_) => (register, memory, format!("store {}", step.value)),
            Instruction::AtomicAdd(_) => (register, memory, "+1".to_owned()),
            _ => return None,
        };
        Some(Move { from, to, text, hue: board::thread_hue(step.thread), at_us, lasts_us: INSTRUCTION_US * 4 / 5 })
    }
}

impl SceneModel<RaceLab> for RaceScene {
    fn observe(&mut self, record: &Record<Process>, LabContext { world, oracle, .. }: LabContext<'_, RaceLab>) {
        if self.replay.restarts(world) {
            self.recent.clear();
        }
        self.replay.observe(record, world, |step, machine| {
            self.recent.push(Executed { step, counter: counter(machine), at_us: record.time_us });
        });
        self.counter.set(record.time_us, oracle.counter());
        self.lost.set(record.time_us, oracle.lost());
    }

    fn identity(&self, _: NodeId, _: &Names) -> Identity {
        Identity::new("Process", NodeKind::Service)
    }

    fn scene(&self, context: LabContext<'_, RaceLab>) -> Scene {
        let (world, now_us) = (context.world, context.world.time_us());
        let (counter, lost) = (self.counter.get(), self.lost.get());
        let value = if self.goal() < 100 { format!("{counter} of {}", self.goal()) } else { counter.to_string() };
        let controls = vec![Control::switch("scheduler", "Scheduler"), Control::switch("guard", "Guard")];
        let is_stale = |thread| self.stale_value(thread, world).is_some();
        Scene {
            cards: vec![Card::new(0, 0).role("process")],
            board: self.board(context),
            moves: self.moving_value().into_iter().collect(),
            headlines: vec![
                self.counter.headline("Counter", now_us).showing(value),
                self.lost.headline("Lost updates", now_us).warn_if(lost > 0),
            ],
            controls,
            key_moment: lost == 0 && (0..self.machine().threads.len()).any(is_stale),
            ..Scene::default()
        }
    }

    fn callout(&self, context: LabContext<'_, RaceLab>) -> Option<Finding> {
        self.explain(context)
    }

    fn answers(&self) -> Option<&dyn Answers<RaceLab>> {
        Some(self)
    }

    fn act(&self, id: u32, _: u64, LabContext { world, .. }: LabContext<'_, RaceLab>) -> Reaction {
        let Some(value) = id.checked_sub(FIRST_COLUMN) else { return step_by_hand(id as usize, world) };
        let endings = endings(&world.config().program);
        let ending = endings.as_ref().iter().flatten().find(|ending| counter(&ending.machine) == u64::from(value));
        ending.map_or(Reaction::Commands(Vec::new()), |ending| Reaction::Restart(play(&ending.schedule)))
    }
}
