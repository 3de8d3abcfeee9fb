//! Answers a press of Step with the thread and the instruction that ran.

use algorithms::threads::Instruction;
use lab::prelude::*;

use super::RaceScene;
use crate::race::lab::RaceLab;
use crate::race::words;
use crate::threads::common::is_stepped_by;
use crate::threads::{Op, Step};

type Context<'a> = LabContext<'a, RaceLab>;

impl RaceScene {
    fn step_of(&self, made: UserMove<'_, Op>) -> Option<Step> {
        self.recent.back().filter(|it| is_stepped_by(made, it.step, it.at_us)).map(|it| it.step)
    }

    fn code(&self, instruction: Instruction, context: Context<'_>) -> &'static str {
        words::line(instruction, &self.settings, context.world.config().program.variables > 1)
    }
}

impl Answers<RaceLab> for RaceScene {
    fn name_move(&self, made: UserMove<'_, Op>, context: Context<'_>) -> Option<String> {
        let step = self.step_of(made)?;
        Some(format!("You ran “{}” in Thread {}.", self.code(step.instruction, context), step.thread + 1))
    }

    fn explain_move(&self, made: UserMove<'_, Op>, effect: Effect, context: Context<'_>) -> Option<Explanation> {
        if effect != Effect::None {
            return None;
        }

        let step = self.step_of(made)?;
        let text = match self.machine().next(&context.world.config().program, step.thread) {
            Some(next) => format!("Its next instruction is “{}”.", self.code(next, context)),
            None => "That was its last instruction.".to_owned(),
        };
        Some(Explanation::new(format!("Thread {} {}.", step.thread + 1, words::action(step)), text))
    }
}
