//! The pool of workers. `algorithms::schedule` has the three policies.

use std::rc::Rc;

use algorithms::schedule::{self, Assignment, Scheduler, Task};
use sim::{Disk, Fx, NodeId, Protocol, RequestId, bug};

use super::{Config, Op, Policy, workload};
use crate::jobs::{self, Note, Timer, Unused};

/// RNG stream id.
const DRAW_SELECT: u32 = 11;
pub(super) const SLOWDOWN: u64 = 4;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Process {
    pub tasks: Rc<[Task]>,
    pub scheduler: Option<Scheduler>,
    /// The settings that the job started with.
    pub job: Config,
    pub is_stopped: bool,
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
        fx.set_timer(Timer::Start, 0);
        Self { tasks: workload::tasks(fx), scheduler: None, job: *fx.config(), is_stopped: false }
    }

    fn on_message(&mut self, _: NodeId, _: Unused, _: &mut Fx<'_, Self>) {}

    fn on_timer(&mut self, timer: Timer, fx: &mut Fx<'_, Self>) {
        if timer == Timer::Start {
            self.start(fx);
        }
        let Some(scheduler) = &mut self.scheduler else { return };
        for finished in jobs::advance(scheduler, fx) {
            if self.is_stopped {
                self.leave(finished.worker, fx);
            }
        }
    }

    fn on_request(&mut self, id: RequestId, op: Op, fx: &mut Fx<'_, Self>) {
        match (op, &mut self.scheduler) {
            (Op::Run, _) => fx.set_timer(Timer::Start, 0),
            (Op::Slow, Some(scheduler)) if !scheduler.is_done() => {
                scheduler.slow_down(0, SLOWDOWN);
                fx.note(Note::Slowed);
            }
            (Op::Stop, Some(scheduler)) if !self.is_stopped => {
                self.is_stopped = true;
                fx.note(Note::Stopped(scheduler.drop_untaken().len() as u32));
                let idle: Vec<usize> =
                    (0..self.job.workers as usize).filter(|&it| scheduler.current(it).is_none()).collect();
                for worker in idle {
                    self.leave(worker, fx);
                }
            }
            _ => {}
        }
        fx.reply(id, ());
    }

    /// Starts the job over when a setting changes.
    fn load_timer(&self, _: NodeId, config: &Config) -> Option<(Timer, u64)> {
        (self.job != *config).then_some((Timer::Start, 0))
    }
}

impl Process {
    fn start(&mut self, fx: &mut Fx<'_, Self>) {
        (self.job, self.is_stopped) = (*fx.config(), false);
        let policy = match self.job.policy {
            Policy::Stealing => schedule::Policy::Stealing,
            Policy::Static => schedule::Policy::Static,
            Policy::SharedQueue => schedule::Policy::SharedQueue,
        };
        self.scheduler =
            Some(Scheduler::new(Rc::clone(&self.tasks), self.job.workers as usize, policy, self.job.take_us));
        fx.note(Note::Started(self.job.workers));
    }

    /// An idle worker selects on the stop signal and on its queue, which is closed. Both are ready, so select picks one at
    /// random. Either one means that there is nothing left to do.
    fn leave(&self, worker: usize, fx: &mut Fx<'_, Self>) {
        let picks_queue = fx.draw(DRAW_SELECT, 0, 1) == 1;
        if bug!(fx, ghost_task) && picks_queue {
            // A closed channel yields the zero value, which the worker takes for a task.
            let (task, now_us) = (self.tasks.len(), fx.monotonic_us());
            let assignment =
                Assignment { task, worker, victim: None, taken_us: now_us, start_us: now_us, end_us: now_us };
            fx.note(Note::Took { assignment });
            fx.note(Note::Finished(assignment));
        }
    }
}
