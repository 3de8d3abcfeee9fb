//! Shrinks a hit by reducing its commands, nodes, parameters and duration until nothing gets
//! smaller.
//!
//! It tries these changes, and keeps each one after which the same property is still violated:
//!
//! - removing commands, first by delta debugging and then in pairs;
//! - removing nodes;
//! - restoring default settings;
//! - shortening the gaps between commands.

use crate::replay::{Hit, horizon_us, replay};
use crate::space::{SIZE_PARAMS, free_params};
use lab::input::params::{ParamInfo, Setting};
use session::run::Run;

/// Removing pairs and closing gaps take quadratic time, so runs with more commands than this skip
/// both.
const QUADRATIC_COMMANDS_MAX: usize = 20;

/// The smallest amount by which a gap between commands is shortened, in µs.
const GAP_US_MIN: u64 = 50_000;

struct Shrinker {
    best: Hit,
    horizon_us: u64,
    steps: u64,
}

impl Hit {
    /// Returns a violation of the same property, under the same seed, from which no single command
    /// can be removed. Settings made by `base` are preserved.
    #[must_use]
    pub fn shrunk(self, base: &Run) -> Self {
        shrink(self, base).0
    }
}

/// Returns the shrunk hit and the number of steps spent.
pub(crate) fn shrink(hit: Hit, base: &Run) -> (Hit, u64) {
    let full_us = horizon_us(&hit.run);
    let mut shrinker = Shrinker { best: hit, horizon_us: full_us, steps: 0 };
    loop {
        let before = shrinker.best.run.clone();
        // Most candidates pass, so running each one to the full horizon would dominate the cost.
        shrinker.horizon_us = full_us.min(shrinker.end_us() + full_us / 16);
        shrinker.remove_commands();
        shrinker.remove_pairs();
        shrinker.reduce_nodes(base);
        shrinker.reset_parameters(base);
        shrinker.close_gaps();
        shrinker.horizon_us = full_us;
        shrinker.remove_commands();
        if shrinker.len() == before.commands.len() && shrinker.best.run.settings == before.settings {
            return (shrinker.best, shrinker.steps);
        }
    }
}

impl Shrinker {
    fn len(&self) -> usize {
        self.best.run.commands.len()
    }

    fn end_us(&self) -> u64 {
        self.best.run.end.as_ref().map_or(0, |end| end.time_us)
    }

    /// Keeps a candidate if it violates the same property.
    fn attempt(&mut self, run: &Run) -> bool {
        let Ok(outcome) = replay(run, self.horizon_us) else { return false };
        self.steps += outcome.steps;
        // A run that refers to a node it never adds would produce a link that does not open.
        let readable = |run: &Run| run.clone().set_commands(&run.to_json()["commands"]).is_ok();
        let hit = outcome.hit.filter(|hit| hit.verdict.property == self.best.verdict.property && readable(&hit.run));
        hit.map(|hit| self.best = hit).is_some()
    }

    fn remove_commands(&mut self) {
        let mut run = self.best.run.clone();
        check::shrink(&std::mem::take(&mut run.commands), |kept| {
            run.commands = kept.to_vec();
            self.attempt(&run)
        });
    }

    /// Removes commands in pairs, because a fault and its repair often cannot be removed
    /// separately.
    fn remove_pairs(&mut self) {
        if self.len() > QUADRATIC_COMMANDS_MAX {
            return;
        }
        for second in (1..self.len()).rev() {
            for first in 0..second {
                if second < self.len() {
                    let mut run = self.best.run.clone();
                    run.commands.remove(second);
                    run.commands.remove(first);
                    self.attempt(&run);
                }
            }
        }
    }

    fn reduce_nodes(&mut self, base: &Run) {
        for param in free_params(base) {
            let Some(&(_, fewest)) = SIZE_PARAMS.iter().find(|(key, _)| *key == param.key) else { continue };
            for count in fewest.max(param.min)..self.best.run.config().range(param).0 {
                if self.resized(param, count).is_some_and(|run| self.attempt(&run)) {
                    break;
                }
            }
        }
    }

    /// Returns the best run with a size parameter set to `count`. The remaining nodes keep their
    /// names but not their ids, so the commands are converted through JSON.
    fn resized(&self, param: &ParamInfo, count: u64) -> Option<Run> {
        let mut old = self.best.run.clone();
        let mut new = Run { commands: Vec::new(), ..old.clone() };
        new.settings.put(param, Setting::number(count));
        let (old_names, new_names) = (old.names(), new.names());
        old.commands
            .retain_mut(|stamped| stamped.command.keep_nodes(&|node| new_names.find(old_names.of(node)).is_ok()));
        new.set_commands(&old.to_json()["commands"]).ok().map(|()| new)
    }

    /// Resets the parameters that the search changed to their defaults, except for sizes.
    fn reset_parameters(&mut self, base: &Run) {
        for param in free_params(base) {
            let mut run = self.best.run.clone();
            let resized = SIZE_PARAMS.iter().any(|(key, _)| *key == param.key)
                && run.config().range(param).0 != param.default.low;
            if run.settings.has(param) && !resized {
                run.settings.reset(param);
                self.attempt(&run);
            }
        }
    }

    /// Shifts each command and all later ones earlier, provided the violation comes no later.
    fn close_gaps(&mut self) {
        if self.len() > QUADRATIC_COMMANDS_MAX {
            return;
        }
        for index in 0..self.len() {
            for eighths in [7, 6, 4, 2, 1] {
                let mut run = self.best.run.clone();
                let Some(next) = run.commands.get(index) else { return };
                let gap_us = next.at_us - run.commands[..index].last().map_or(0, |before| before.at_us);
                let saved_us = gap_us / 8 * eighths;
                if saved_us >= GAP_US_MIN {
                    run.commands[index..].iter_mut().for_each(|stamped| stamped.at_us -= saved_us);
                    self.horizon_us = self.end_us();
                    self.attempt(&run);
                }
            }
        }
    }
}
