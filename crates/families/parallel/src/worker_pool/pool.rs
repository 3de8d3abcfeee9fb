//! The pool: it creates the channels, starts and retires workers, and runs whichever task is ready.

use algorithms::channels::{ChannelId, ContextId, Runtime, TaskId};
use sim::{Disk, Fx, NodeId, Protocol, RequestId};

use super::coordinator::Coordinator;
use super::worker::Worker;
use super::{Config, Job, Note, Op, Timer};
use crate::jobs::Unused;

pub(super) const COORDINATOR: TaskId = 0;

/// Returns a worker's task.
pub(super) const fn task_of(worker: usize) -> TaskId {
    worker + 1
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Pool {
    pub runtime: Runtime<Job>,
    /// The jobs that wait for a worker. A crawler calls it the frontier.
    pub queue: ChannelId,
    /// The fetched pages, on their way to the coordinator. It is unbuffered.
    pub results: ChannelId,
    /// A semaphore: a channel with one slot, which a worker fills while it uses the store.
    pub store: ChannelId,
    pub stop: ContextId,
    pub coordinator: Coordinator,
    pub workers: Vec<Worker>,
    /// The pool size. Workers beyond it retire once they have finished their jobs.
    pub size: usize,
    /// Whether the latest wait for the store was longer than a fetch.
    pub is_congested: bool,
}

impl Protocol for Pool {
    type Config = Config;
    type Msg = Unused;
    type Timer = Timer;
    type Op = Op;
    type Ret = ();
    type Cell = Unused;
    type Entry = ();
    type Note = Note;

    fn boot(_: &Disk<Self>, fx: &mut Fx<'_, Self>) -> Self {
        let mut runtime = Runtime::new();
        runtime.spawn();
        let mut pool = Self {
            queue: runtime.channel(fx.config().frontier as usize),
            results: runtime.channel(0),
            store: runtime.channel(1),
            stop: runtime.context(None),
            runtime,
            coordinator: Coordinator::default(),
            workers: Vec::new(),
            size: 0,
            is_congested: false,
        };
        fx.note(Note::Started);
        pool.resize(fx.config().workers as usize);
        pool.run(fx);
        pool
    }

    fn on_message(&mut self, _: NodeId, _: Unused, _: &mut Fx<'_, Self>) {}

    fn on_timer(&mut self, _: Timer, fx: &mut Fx<'_, Self>) {
        if self.is_finished() {
            return;
        }
        let size = fx.config().workers as usize;
        if size != self.size {
            fx.note(Note::Resized(size));
            self.resize(size);
        }
        self.run(fx);
    }

    fn on_request(&mut self, id: RequestId, Op::Stop: Op, fx: &mut Fx<'_, Self>) {
        if !self.is_stopped() && !self.is_finished() {
            fx.note(Note::Stopping);
            self.runtime.cancel(self.stop);
            self.run(fx);
        }
        fx.reply(id, ());
    }

    fn load_timer(&self, _: NodeId, config: &Config) -> Option<(Timer, u64)> {
        (self.size != config.workers as usize && !self.is_finished()).then_some((Timer::Resize, 0))
    }
}

impl Pool {
    /// Runs tasks until all of them wait.
    fn run(&mut self, fx: &mut Fx<'_, Self>) {
        let now_us = fx.monotonic_us();
        while let Some((task, wake)) = self.runtime.next(now_us) {
            match task {
                COORDINATOR if fx.config().is_crawl() => self.crawl(&wake, fx),
                COORDINATOR => self.produce(&wake),
                _ => self.work(task - 1, &wake, fx),
            }
        }
        if let Some(due_us) = self.runtime.next_timer_us() {
            fx.set_timer(Timer::WorkDone, due_us - now_us);
        } else {
            fx.note(if self.is_finished() { Note::Finished } else { Note::Deadlocked });
        }
    }

    fn resize(&mut self, size: usize) {
        self.size = size;
        while self.workers.len() < size {
            self.runtime.spawn();
            self.workers.push(Worker::Idle);
        }
        for (index, worker) in self.workers.iter().enumerate() {
            if index < size {
                self.runtime.respawn(task_of(index));
            } else if *worker == Worker::Idle {
                self.runtime.exit(task_of(index));
            }
        }
    }

    pub fn is_stopped(&self) -> bool {
        self.runtime.is_cancelled(self.stop)
    }

    /// Returns whether the coordinator and all workers have exited.
    pub fn is_finished(&self) -> bool {
        (0..=self.workers.len()).all(|task| self.runtime.has_exited(task))
    }
}
