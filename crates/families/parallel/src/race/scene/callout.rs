//! The callout: a stale register, a lost update, a blocked thread, or the result.

use lab::prelude::*;

use super::RaceScene;
use crate::race::lab::RaceLab;
use crate::threads::Step;
use crate::threads::common::grouped;
use crate::threads::oracle::{blocked_thread, held_locks};

/// The number of instructions for which a lost update is pointed out.
const LOSS_SHOWN_FOR: usize = 3;

impl RaceScene {
    pub(super) fn explain(&self, LabContext { world, oracle, .. }: LabContext<'_, RaceLab>) -> Option<Finding> {
        let (machine, program, counter) = (self.machine(), &world.config().program, oracle.counter());
        let (memory, threads) = (Target::Board(self.memory_place()), 0..machine.threads.len());
        let register = |thread| Target::Board(self.register_place(thread));
        if machine.is_finished(program) {
            let (counted, goal) = (grouped(counter), grouped(self.goal()));
            return Some(match oracle.lost() {
                0 => {
                    let text = "No increment was lost.";
                    Finding::at(memory, "count-correct", format!("The counter ends at {goal}."), text)
                }
                _ => {
                    let text = "Stores of stale values overwrote the other increments.";
                    Finding::at(memory, "count-short", format!("The counter ends at {counted}, not {goal}."), text)
                }
            });
        }
        let mut latest = self.recent.iter().rev().take(LOSS_SHOWN_FOR).map(|it| it.step);
        if let Some(Step { thread, value, replaced, .. }) = latest.find(|step| step.is_stale_store()) {
            let text = if counter == value {
                format!("It stored {value} over {replaced}, as if nothing had happened since its load.")
            } else {
                format!("It stored {value} over {replaced}. The counter has moved on to {counter} since.")
            };
            let title = format!("Thread {} overwrote another’s update.", thread + 1);
            return Some(Finding::at(memory, "lost-update", title, text));
        }
        if let Some((thread, loaded)) = threads.clone().find_map(|it| Some((it, self.stale_value(it, world)?))) {
            let text = format!("It loaded {loaded} before the counter changed, and its result builds on that.");
            let title = format!("Thread {}’s register is stale.", thread + 1);
            return Some(Finding::at(register(thread), "stale-register", title, text));
        }
        if threads.filter(|&thread| !held_locks(machine, program, thread).is_empty()).count() > 1 {
            let text = "This lock does not keep them apart, so both can load the same value.";
            return Some(Finding::at(memory, "no-exclusion", "Two threads are in the critical section.", text));
        }
        blocked_thread(machine, program)?;
        let lock = Place { row: 1, ..self.memory_place() };
        let text = "Nobody can load the counter until its holder has stored the new value.";
        Some(Finding::at(Target::Board(lock), "taking-turns", "The lock makes threads take turns.", text))
    }
}
