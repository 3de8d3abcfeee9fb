//! The stage: the table with its forks and the wait-for graph, and how all interleavings end.

mod table;
#[cfg(test)]
mod tests;

use algorithms::threads::{Ending, Instruction, Program};
use lab::prelude::*;

use super::lab::{DinnerLab, PACE};
use super::oracle::forks;
use super::program::{program, strategy};
use super::words::{self, NAMES};
use super::{SEATS, Settings, Strategy};
use crate::threads::common::{count, endings, histogram, is_stepped_by, play, step_by_hand};
use crate::threads::oracle::Replay;
use crate::threads::{INSTRUCTION_US, Op, PROCESS, Process, Scheduler, Step};
use table::{fork_place, seat_place};

/// The ids of the histogram's columns. Those below are philosophers.
const ALL_EAT: u32 = 100;
const DEADLOCK: u32 = 101;

#[derive(Clone)]
pub(super) struct DinnerScene {
    settings: Settings,
    replay: Replay,
    /// The latest instruction, with its time.
    latest: Option<(Step, u64)>,
    /// The number of times that a second fork was found taken since the last meal.
    backoffs: u32,
    meals: Level,
    waiting: Level,
}

impl DinnerScene {
    pub fn new(settings: Settings) -> Self {
        let (replay, level) = (Replay::new(&program(&settings)), Level::new(PACE.window_us));
        Self { settings, replay, latest: None, backoffs: 0, meals: level.clone(), waiting: level }
    }

    fn step_of(&self, made: UserMove<'_, Op>) -> Option<Step> {
        let (step, at_us) = self.latest?;
        is_stepped_by(made, step, at_us).then_some(step)
    }

    /// The latest fork that was taken or put down, on its way.
    fn moving_fork(&self) -> Option<Move> {
        let ((step, at_us), count) = (self.latest.filter(|(step, _)| !step.failed)?, self.replay.machine.threads.len());
        let (fork, is_taken) = match step.instruction {
            Instruction::Lock(fork) | Instruction::TryLock(fork, _) => (fork, true),
            Instruction::Unlock(fork) if fork != SEATS => (fork, false),
            _ => return None,
        };
        let (hand, table) = (seat_place(step.thread), fork_place(fork, count));
        let (from, to) = if is_taken { (table, hand) } else { (hand, table) };
        Some(Move { from, to, text: format!("fork {fork}"), hue: None, at_us, lasts_us: INSTRUCTION_US / 2 })
    }
}

fn outcomes(program: &std::rc::Rc<Program>) -> BoardPart {
    let endings = endings(program);
    let column = |id, label: &str, verdict, description: &str| {
        let count = count(&endings, |ending| has_outcome(ending, id, program));
        let press = (count > 0).then(|| Press::new(id, format!("Play an interleaving {description}")));
        Column { label: label.into(), count, verdict, press }
    };
    let columns = [
        column(ALL_EAT, "all eat", Verdict::Good, "in which everyone eats"),
        column(DEADLOCK, "deadlock", Verdict::Bad, "that deadlocks"),
    ];
    histogram(&endings, "by result", if endings.is_ok() { columns.to_vec() } else { Vec::new() })
}

fn has_outcome(ending: &Ending, id: u32, program: &Program) -> bool {
    ending.machine.is_finished(program) == (id == ALL_EAT)
}

impl SceneModel<DinnerLab> for DinnerScene {
    fn observe(&mut self, record: &Record<Process>, LabContext { world, oracle, .. }: LabContext<'_, DinnerLab>) {
        let (program, now_us) = (&world.config().program, record.time_us);
        if self.replay.restarts(world) {
            (self.latest, self.backoffs) = (None, 0);
        }
        self.replay.observe(record, world, |step, machine| {
            self.latest = Some((step, now_us));
            let eats = forks(machine, program, step.thread).len() == 2;
            self.backoffs = if eats { 0 } else { self.backoffs.saturating_add(step.failed.into()) };
        });
        let machine = &self.replay.machine;
        let waiting = (0..machine.threads.len()).filter(|&it| machine.awaited(program, it).is_some());
        self.waiting.set(now_us, waiting.count() as u64);
        self.meals.set(now_us, oracle.metrics.meals_eaten);
    }

    fn identity(&self, _: NodeId, _: &Names) -> Identity {
        Identity::new("Process", NodeKind::Service)
    }

    fn scene(&self, LabContext { world, .. }: LabContext<'_, DinnerLab>) -> Scene {
        let (machine, program, now_us) = (&self.replay.machine, &world.config().program, world.time_us());
        let controls = vec![Control::switch("scheduler", "Scheduler"), Control::switch("strategy", "Strategy")];
        let is_deadlocked = machine.is_deadlocked(program);
        let with_one_fork = (0..machine.threads.len()).filter(|&it| forks(machine, program, it).len() == 1).count();
        Scene {
            cards: vec![Card::new(0, 0).role("process")],
            board: vec![table::table(machine, world), outcomes(program)],
            moves: self.moving_fork().into_iter().collect(),
            headlines: vec![
                self.meals.headline("Meals eaten", now_us),
                self.waiting
                    .headline("Waiting", now_us)
                    .showing(format!("{} of {}", self.waiting.get(), machine.threads.len()))
                    .warn_if(is_deadlocked),
            ],
            controls,
            key_moment: strategy(&self.settings) == Strategy::None && with_one_fork + 1 == machine.threads.len(),
            ..Scene::default()
        }
    }

    fn callout(&self, LabContext { world, .. }: LabContext<'_, DinnerLab>) -> Option<Finding> {
        let machine = &self.replay.machine;
        let program = &world.config().program;
        let count = machine.threads.len();
        let at = |philosopher| Target::Board(seat_place(philosopher));
        if machine.is_deadlocked(program) {
            let text = "Each holds one fork and waits for a neighbor, who will never put one down.";
            return Some(Finding::at(at(0), "deadlock", "Deadlock: the waits form a cycle.", text));
        }
        if machine.is_finished(program) {
            let text = "The waits never formed a cycle in this interleaving.";
            return Some(Finding::at(at(0), "all-eaten", "Everyone has eaten.", text));
        }
        if self.backoffs as usize >= 2 * count {
            let text = "Each takes a fork, finds the other one taken, and puts the first back.";
            return Some(Finding::at(at(0), "livelock", "Livelock: all are busy, and nobody eats.", text));
        }
        let last = count - 1;
        let (id, title, text, waiter) = match strategy(&self.settings) {
            Strategy::Ordered if machine.awaited(program, last) == Some(1) => (
                "waits-for-fork",
                "waits with empty hands.",
                "The lower fork comes first, so the other stays free and no cycle can form.",
                last,
            ),
            Strategy::Arbiter => {
                let waiter = (0..count).find(|&it| machine.awaited(program, it) == Some(SEATS))?;
                (
                    "waits-for-seat",
                    "has to wait for a seat.",
                    "With one seat empty, someone at the table can always get two forks.",
                    waiter,
                )
            }
            _ => return None,
        };
        Some(Finding::at(at(waiter), id, format!("{} {title}", NAMES[waiter]), text).keyed(waiter as u64))
    }

    fn act(&self, id: u32, _: u64, LabContext { world, .. }: LabContext<'_, DinnerLab>) -> Reaction {
        if id < ALL_EAT {
            return step_by_hand(id as usize, world);
        }
        let program = &world.config().program;
        let endings = endings(program);
        let ending = endings.as_ref().iter().flatten().find(|ending| has_outcome(ending, id, program));
        ending.map_or(Reaction::Commands(Vec::new()), |ending| Reaction::Restart(play(&ending.schedule)))
    }

    fn answers(&self) -> Option<&dyn Answers<DinnerLab>> {
        Some(self)
    }
}

impl Answers<DinnerLab> for DinnerScene {
    /// Says why a dinner without a strategy goes well so far. The callout explains everything else.
    fn findings(&self, context: LabContext<'_, DinnerLab>) -> Vec<Finding> {
        let world = context.world;
        let is_running =
            world.config().scheduler == Scheduler::Random && world.is_up(PROCESS) && !world.is_paused(PROCESS);
        if !is_running || strategy(&self.settings) != Strategy::None || self.callout(context).is_some() {
            return Vec::new();
        }

        let text = "They go on eating only until all of them happen to hold one fork at once.";
        vec![Finding::new("deadlock-possible", Rank::Role, Explanation::new("Only luck prevents a deadlock.", text))]
    }

    fn name_move(&self, made: UserMove<'_, Op>, _: LabContext<'_, DinnerLab>) -> Option<String> {
        let step = self.step_of(made)?;
        Some(format!("You stepped {}, who {}.", NAMES[step.thread], words::outcome(step)))
    }

    fn explain_move(
        &self,
        made: UserMove<'_, Op>,
        effect: Effect,
        context: LabContext<'_, DinnerLab>,
    ) -> Option<Explanation> {
        if effect != Effect::None {
            return None;
        }

        let philosopher = self.step_of(made)?.thread;
        let name = NAMES[philosopher];
        let machine = &self.replay.machine;
        let program = &context.world.config().program;
        let title = match machine.next(program, philosopher) {
            _ if machine.awaited(program, philosopher).is_some() => format!("{name} now has to wait."),
            Some(_) => format!("{name} can take another step."),
            None => format!("{name} has finished."),
        };
        Some(Explanation::new(title, "").at(Target::Board(seat_place(philosopher))))
    }
}
