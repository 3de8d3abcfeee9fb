//! A scheduler for tasks with dependencies, on workers with static assignment, a shared queue or work stealing.

#[cfg(test)]
mod tests;

use std::collections::VecDeque;
use std::hash::{Hash, Hasher};
use std::rc::Rc;

/// A piece of work.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Task {
    /// The task's duration at normal speed, in µs.
    pub duration_us: u64,
    /// The worker in whose deque the task is queued. A shared queue ignores it.
    pub home: usize,
    /// The indices of the task's dependencies, which must end before it is queued.
    pub after: Vec<usize>,
}

/// Hashes `after` element by element. A slice of `usize` hashes as raw bytes, and the size of `usize` differs between
/// native code and wasm.
impl Hash for Task {
    fn hash<H: Hasher>(&self, state: &mut H) {
        (self.duration_us, self.home, self.after.len()).hash(state);
        for dependency in &self.after {
            dependency.hash(state);
        }
    }
}

/// The policy by which idle workers find tasks.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Policy {
    /// Each worker runs only the tasks in its own deque.
    #[default]
    Static,
    /// All tasks are in one queue.
    SharedQueue,
    /// A worker takes from the front of its own deque. If that is empty, it steals from the back of a random one.
    Stealing,
}

/// A task that a worker has taken.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Assignment {
    /// The task's index.
    pub task: usize,
    /// The worker.
    pub worker: usize,
    /// The worker from whose deque the task was stolen, if it was.
    pub victim: Option<usize>,
    /// The time at which the worker took the task.
    pub taken_us: u64,
    /// The time at which the work starts, after waiting for the queue's lock and holding it.
    pub start_us: u64,
    /// The time at which the task ends.
    pub end_us: u64,
}

/// A change that [`Scheduler::advance`] reports.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Event {
    /// A worker took a task.
    Taken(Assignment),
    /// A task ended.
    Finished(Assignment),
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Queue {
    tasks: VecDeque<usize>,
    /// The time at which the queue's lock becomes free.
    unlocked_us: u64,
}

impl Queue {
    fn is_empty(&self) -> bool {
        self.tasks.is_empty()
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Worker {
    current: Option<Assignment>,
    slowdown: u64,
}

/// Runs tasks on workers. Ties go to the lower-numbered worker.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Scheduler {
    tasks: Rc<[Task]>,
    /// The tasks whose dependencies have not all ended, each with the number that remain.
    waiting: Vec<(usize, usize)>,
    queues: Vec<Queue>,
    workers: Vec<Worker>,
    policy: Policy,
    take_us: u64,
}

impl Scheduler {
    /// Creates a scheduler and queues the tasks that have no dependencies. Taking from the shared queue, or stealing,
    /// holds that queue's lock for `take_us`.
    ///
    /// # Panics
    ///
    /// If a task's home is not a worker.
    #[must_use]
    pub fn new(tasks: impl Into<Rc<[Task]>>, workers: usize, policy: Policy, take_us: u64) -> Self {
        let tasks = tasks.into();
        assert!(tasks.iter().all(|task| task.home < workers), "expected every task's home to be a worker");

        let mut scheduler = Self {
            waiting: tasks.iter().map(|task| task.after.len()).enumerate().collect(),
            tasks,
            queues: vec![Queue::default(); if policy == Policy::SharedQueue { 1 } else { workers }],
            workers: vec![Worker { current: None, slowdown: 1 }; workers],
            policy,
            take_us,
        };
        scheduler.queue_ready();
        scheduler
    }

    /// Ends the tasks that are due at `now_us`, and gives idle workers new ones. `choose` gets the number of non-empty
    /// deques and returns the index of the one to steal from.
    pub fn advance(&mut self, now_us: u64, mut choose: impl FnMut(usize) -> usize) -> Vec<Event> {
        let mut events = Vec::new();
        loop {
            for worker in 0..self.workers.len() {
                if let Some(assignment) = self.workers[worker].current.take_if(|current| current.end_us <= now_us) {
                    self.finish(assignment.task);
                    events.push(Event::Finished(assignment));
                }
            }
            self.queue_ready();

            // Owners go first, so that a task is not stolen just before its owner would start it.
            events.extend((0..self.workers.len()).filter_map(|worker| self.take(worker, now_us)).map(Event::Taken));
            if self.policy == Policy::Stealing {
                let stolen = (0..self.workers.len()).filter_map(|worker| self.steal(worker, now_us, &mut choose));
                events.extend(stolen.map(Event::Taken));
            }

            if self.next_end_us().is_none_or(|end_us| end_us > now_us) {
                return events;
            }
        }
    }

    /// Returns the time at which the next task ends.
    #[must_use]
    pub fn next_end_us(&self) -> Option<u64> {
        self.workers.iter().filter_map(|worker| Some(worker.current?.end_us)).min()
    }

    /// Multiplies the duration of every task that a worker takes from now on by `factor`.
    pub fn slow_down(&mut self, worker: usize, factor: u64) {
        self.workers[worker].slowdown = factor;
    }

    /// Drops and returns all tasks that no worker has taken.
    pub fn drop_untaken(&mut self) -> Vec<usize> {
        let queued = self.queues.iter_mut().flat_map(|queue| queue.tasks.drain(..));
        queued.chain(self.waiting.drain(..).map(|(task, _)| task)).collect()
    }

    /// Returns all tasks.
    #[must_use]
    pub fn tasks(&self) -> &[Task] {
        &self.tasks
    }

    /// Returns the tasks that a worker takes from, front first: its deque, or the shared queue.
    #[must_use]
    pub fn queue(&self, worker: usize) -> &VecDeque<usize> {
        &self.queues[self.queue_of(worker)].tasks
    }

    /// Returns a worker's current task.
    #[must_use]
    pub fn current(&self, worker: usize) -> Option<Assignment> {
        self.workers[worker].current
    }

    /// Returns whether no task is running, queued or waiting.
    #[must_use]
    pub fn is_done(&self) -> bool {
        self.next_end_us().is_none() && self.waiting.is_empty() && self.queues.iter().all(Queue::is_empty)
    }

    fn queue_of(&self, worker: usize) -> usize {
        if self.policy == Policy::SharedQueue { 0 } else { worker }
    }

    /// Decrements the dependency count of each task that waits for `finished`.
    fn finish(&mut self, finished: usize) {
        for (task, remaining) in &mut self.waiting {
            *remaining -= self.tasks[*task].after.iter().filter(|&&dependency| dependency == finished).count();
        }
    }

    /// Queues the waiting tasks whose dependencies have all ended.
    fn queue_ready(&mut self) {
        let ready: Vec<_> = self.waiting.extract_if(.., |(_, remaining)| *remaining == 0).collect();
        for (task, _) in ready {
            let queue = self.queue_of(self.tasks[task].home);
            self.queues[queue].tasks.push_back(task);
        }
    }

    /// Gives an idle worker the first task of its own deque, or of the shared queue.
    fn take(&mut self, worker: usize, now_us: u64) -> Option<Assignment> {
        let queue = self.queue_of(worker);
        let task = self.queues[queue].tasks.pop_front_if(|_| self.workers[worker].current.is_none())?;
        let start_us = if self.policy == Policy::SharedQueue { self.lock(queue, now_us) } else { now_us };
        Some(self.assign(Assignment { task, worker, victim: None, taken_us: now_us, start_us, end_us: 0 }))
    }

    /// Gives an idle worker the last task of another worker's deque.
    fn steal(&mut self, worker: usize, now_us: u64, choose: &mut impl FnMut(usize) -> usize) -> Option<Assignment> {
        if self.workers[worker].current.is_some() {
            return None;
        }

        let victims: Vec<usize> = (0..self.queues.len()).filter(|&queue| !self.queues[queue].is_empty()).collect();
        let victim = *victims.get(if victims.len() > 1 { choose(victims.len()) } else { 0 })?;

        let task = self.queues[victim].tasks.pop_back()?;
        let start_us = self.lock(victim, now_us);
        Some(self.assign(Assignment { task, worker, victim: Some(victim), taken_us: now_us, start_us, end_us: 0 }))
    }

    /// Waits for a queue's lock and holds it. Returns the time at which it is released.
    fn lock(&mut self, queue: usize, now_us: u64) -> u64 {
        let queue = &mut self.queues[queue];
        queue.unlocked_us = queue.unlocked_us.max(now_us) + self.take_us;
        queue.unlocked_us
    }

    /// Fills in an assignment's end time, and makes it the worker's current task.
    fn assign(&mut self, assignment: Assignment) -> Assignment {
        let worker = &mut self.workers[assignment.worker];
        let duration_us = self.tasks[assignment.task].duration_us.saturating_mul(worker.slowdown);
        *worker.current.insert(Assignment { end_us: assignment.start_us.saturating_add(duration_us), ..assignment })
    }
}
