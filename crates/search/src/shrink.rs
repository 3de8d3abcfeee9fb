//! Shrinks a hit: commands, then nodes, parameters and length, until none of them gets smaller.

use crate::replay::{Hit, horizon_us, replay};
use crate::space::{SIZES, free_params};
use lab::params::{ParamInfo, Setting};
use session::run::Run;

/// Removing pairs and closing gaps takes quadratic time, so longer runs go without.
const THOROUGH_MAX: usize = 20;

/// Gaps between commands are not shortened by less than this, in µs.
const GAP_US_MIN: u64 = 50_000;

struct Shrinker {
    best: Hit,
    horizon_us: u64,
    steps: u64,
}

impl Hit {
    /// A violation of the same property under the same seed, from which no single command can go. Whatever `base` sets stays set.
    #[must_use]
    pub fn shrunk(self, base: &Run) -> Self {
        shrink(self, base).0
    }
}

/// The shrunk hit, and how many steps that took.
pub(crate) fn shrink(hit: Hit, base: &Run) -> (Hit, u64) {
    let full_us = horizon_us(&hit.run);
    let mut shrinker = Shrinker { best: hit, horizon_us: full_us, steps: 0 };
    loop {
        let before = shrinker.best.run.clone();
        // Most candidates pass, and waiting for the horizon each time would be most of the work.
        shrinker.horizon_us = full_us.min(shrinker.end_us() + full_us / 16);
        shrinker.commands();
        shrinker.pairs();
        shrinker.nodes(base);
        shrinker.parameters(base);
        shrinker.length();
        shrinker.horizon_us = full_us;
        shrinker.commands();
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
        let Ok(tried) = replay(run, self.horizon_us) else { return false };
        self.steps += tried.steps;
        // A run that names a node without adding it would make a link that does not open.
        let readable = |run: &Run| run.clone().set_commands(&run.to_json()["commands"]).is_ok();
        let hit = tried.hit.filter(|hit| hit.verdict.property == self.best.verdict.property && readable(&hit.run));
        hit.map(|hit| self.best = hit).is_some()
    }

    fn commands(&mut self) {
        let mut run = self.best.run.clone();
        check::shrink(&std::mem::take(&mut run.commands), |kept| {
            run.commands = kept.to_vec();
            self.attempt(&run)
        });
    }

    /// A fault and its repair can often only go together.
    fn pairs(&mut self) {
        if self.len() > THOROUGH_MAX {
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

    fn nodes(&mut self, base: &Run) {
        for param in free_params(base) {
            let Some(&(_, fewest)) = SIZES.iter().find(|(key, _)| *key == param.key) else { continue };
            for count in fewest.max(param.min)..self.best.run.config().range(param).0 {
                if self.resized(param, count).is_some_and(|run| self.attempt(&run)) {
                    break;
                }
            }
        }
    }

    /// The run with fewer nodes. Those that stay keep their names but not their numbers, so the commands go through JSON.
    fn resized(&self, param: &ParamInfo, count: u64) -> Option<Run> {
        let mut old = self.best.run.clone();
        let mut new = Run { commands: Vec::new(), ..old.clone() };
        new.settings.put(param, Setting::number(count));
        let (old_names, new_names) = (old.names(), new.names());
        old.commands
            .retain_mut(|stamped| stamped.command.keep_nodes(&|node| new_names.find(old_names.of(node)).is_ok()));
        new.set_commands(&old.to_json()["commands"]).ok().map(|()| new)
    }

    /// Puts back the defaults that the search has changed, except for sizes.
    fn parameters(&mut self, base: &Run) {
        for param in free_params(base) {
            let mut run = self.best.run.clone();
            let resized =
                SIZES.iter().any(|(key, _)| *key == param.key) && run.config().range(param).0 != param.default.low;
            if run.settings.has(param) && !resized {
                run.settings.reset(param);
                self.attempt(&run);
            }
        }
    }

    /// Moves each command earlier, along with all after it, as long as the violation comes no later.
    fn length(&mut self) {
        if self.len() > THOROUGH_MAX {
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
