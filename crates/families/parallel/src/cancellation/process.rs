//! The process: it draws the workload, starts the group, and runs whichever task is ready.

use algorithms::channels::{ChannelId, ContextId, GroupId, Runtime, TaskId};
use sim::{Disk, Fx, NodeId, Protocol, RequestId};

use super::{Cause, Config, MAX_WORK_MS, Note, Op, Outcome, Timer, Workload};
use crate::jobs::Unused;

/// The RNG stream for the tasks' durations.
const DRAW_WORK: u32 = 0;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Task {
    pub work_us: u64,
    /// Whether it fails at the end of its work.
    pub fails: bool,
    /// `None` while it runs.
    pub outcome: Option<Outcome>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Process {
    pub runtime: Runtime<TaskId>,
    /// The group's tasks come first in the runtime, so one that finishes exactly at the deadline is in time.
    pub tasks: Vec<Task>,
    pub deadline: TaskId,
    pub handler: TaskId,
    pub context: ContextId,
    pub wait_group: GroupId,
    pub results: ChannelId,
    pub errors: ChannelId,
    pub started_us: u64,
    pub cause: Option<Cause>,
    /// The time of the tasks' first check after the cancellation.
    pub next_check_us: u64,
    pub first_error: Option<TaskId>,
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
        Self::start(fx)
    }

    fn on_message(&mut self, _: NodeId, _: Unused, _: &mut Fx<'_, Self>) {}

    fn on_timer(&mut self, _: Timer, fx: &mut Fx<'_, Self>) {
        self.run(fx);
    }

    fn on_request(&mut self, id: RequestId, op: Op, fx: &mut Fx<'_, Self>) {
        match op {
            Op::Rerun => {
                fx.note(Note::Rerun);
                *self = Self::start(fx);
            }
            Op::Cancel => self.cancel(Cause::Caller, fx),
            Op::Fail(number) => {
                if let Some(task) = self.running_task(number, fx) {
                    self.tasks[task].fails = true;
                    fx.note(Note::WillFail(task));
                }
            }
            Op::Slow(number, extra_ms) => {
                if let Some(task) = self.running_task(number, fx) {
                    let work_us = &mut self.tasks[task].work_us;
                    *work_us = (*work_us / 1_000).saturating_add(extra_ms).min(MAX_WORK_MS) * 1_000;
                    fx.note(Note::Slowed(task));
                }
            }
        }
        self.run(fx);
        fx.reply(id, ());
    }
}

impl Process {
    /// Starts a request and all of its tasks.
    fn start(fx: &mut Fx<'_, Self>) -> Self {
        let (mut runtime, mut tasks, items) = (Runtime::new(), Vec::new(), fx.config().items);
        for number in 1..=items {
            let work_ms = match fx.config().workload {
                Workload::Random => fx.draw(DRAW_WORK, 0, 1_000),
                Workload::Steps => 100 * u64::from(number),
            };
            tasks.push(Task { work_us: work_ms * 1_000, fails: number == fx.config().fail_item, outcome: None });
            runtime.spawn();
        }
        let mut process = Self {
            tasks,
            deadline: runtime.spawn(),
            handler: runtime.spawn(),
            context: runtime.context(None),
            wait_group: runtime.group(items),
            results: runtime.channel(items as usize),
            errors: runtime.channel(1),
            runtime,
            started_us: fx.monotonic_us(),
            cause: None,
            next_check_us: 0,
            first_error: None,
        };
        process.run(fx);
        process
    }

    /// Runs tasks until all of them wait.
    fn run(&mut self, fx: &mut Fx<'_, Self>) {
        let now_us = fx.monotonic_us();
        while let Some((task, wake)) = self.runtime.next(now_us) {
            if task == self.handler {
                self.run_handler(&wake, fx);
            } else if task == self.deadline {
                self.run_deadline(&wake, fx);
            } else {
                self.run_task(task, fx);
            }
        }
        match self.runtime.next_timer_us() {
            Some(due_us) => fx.set_timer(Timer::Wake, due_us - now_us),
            None => fx.cancel_timer(Timer::Wake),
        }
    }

    /// Returns the task with this number if it is running, and otherwise notes that it is not.
    fn running_task(&self, number: u64, fx: &mut Fx<'_, Self>) -> Option<TaskId> {
        let task = self.running().find(|&task| task as u64 + 1 == number);
        if task.is_none() {
            fx.note(Note::NotRunning(number));
        }
        task
    }

    /// Returns the group's tasks that have not ended.
    pub fn running(&self) -> impl Iterator<Item = TaskId> {
        (0..self.tasks.len()).filter(|&task| !self.runtime.has_exited(task))
    }

    pub fn is_answered(&self) -> bool {
        self.runtime.has_exited(self.handler)
    }

    /// Returns the failure that the response reports.
    pub fn failure(&self) -> Option<Cause> {
        self.first_error.map(Cause::Error).or(self.cause)
    }
}
