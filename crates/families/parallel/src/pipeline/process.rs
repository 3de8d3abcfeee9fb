//! The process: it creates the channels and workers, and runs whichever worker is ready.

use algorithms::channels::{Case, ChannelId, GroupId, Runtime, Wake};
use sim::{Disk, Fx, NodeId, Protocol, RequestId, bug};

use super::{Config, Item, MAX_WORKERS, Note, Op, STAGES, Timer, Worker};
use crate::jobs::Unused;

/// The longest stall.
pub const MAX_STALL_MS: u64 = 60_000;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Process {
    pub runtime: Runtime<Item>,
    /// The output channels of stages 1 and 2.
    pub channels: [ChannelId; STAGES - 1],
    /// A wait group per stage, which counts its running workers.
    pub groups: [GroupId; STAGES],
    /// The settings in effect.
    pub workers: [u32; STAGES],
    buffer: u32,
    /// The item that each worker is working on, and the time that it takes in µs.
    pub jobs: [Option<(Item, u64)>; STAGES * MAX_WORKERS],
    /// The extra time that each stage's next item takes.
    pub stalls_us: [u64; STAGES],
    pub inputs_read: u32,
    /// The number and the sum of the values that have passed stage 3.
    pub results: u32,
    pub sum: i64,
    /// The output, in millionths.
    pub means: Vec<i32>,
}

/// The state of a worker between steps.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Activity {
    /// It works on an item that takes this many µs.
    Working(Item, u64),
    /// It holds a result that the channel has no room for.
    Blocked(Item),
    /// It waits for an item.
    Starved,
    /// It has ended, or never started.
    Absent,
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
        let mut runtime = Runtime::new();
        // Every possible worker has a task, which runs only while its stage wants it.
        for _ in Worker::all() {
            let task = runtime.spawn();
            runtime.exit(task);
        }
        let mut process = Self {
            channels: std::array::from_fn(|_| runtime.channel(0)),
            groups: std::array::from_fn(|_| runtime.group(0)),
            runtime,
            workers: [0; STAGES],
            buffer: 0,
            jobs: [None; STAGES * MAX_WORKERS],
            stalls_us: [0; STAGES],
            inputs_read: 0,
            results: 0,
            sum: 0,
            means: Vec::new(),
        };
        fx.note(Note::Started);
        process.run(fx);
        process
    }

    fn on_message(&mut self, _: NodeId, _: Unused, _: &mut Fx<'_, Self>) {}

    fn on_timer(&mut self, _: Timer, fx: &mut Fx<'_, Self>) {
        self.run(fx);
    }

    fn on_request(&mut self, id: RequestId, op: Op, fx: &mut Fx<'_, Self>) {
        let Op::Stall(number, extra_ms) = op;
        if (1..=STAGES as u64).contains(&number) {
            let (stage, extra_us) = (number as usize - 1, extra_ms.min(MAX_STALL_MS) * 1_000);
            self.stalls_us[stage] = extra_us;
            fx.note(Note::Stalled { stage, extra_us });
        }
        fx.reply(id, ());
    }

    fn load_timer(&self, _: NodeId, config: &Config) -> Option<(Timer, u64)> {
        self.is_outdated(config).then_some((Timer::Reconfigure, 0))
    }
}

impl Process {
    /// Runs workers until all of them wait.
    fn run(&mut self, fx: &mut Fx<'_, Self>) {
        let (now_us, had_backpressure) = (fx.monotonic_us(), self.has_backpressure());
        if self.is_outdated(fx.config()) {
            self.reconfigure(fx);
        }
        let mut senders = Vec::new();
        while let Some((task, wake)) = self.runtime.next(now_us) {
            let worker = Worker::of_task(task);
            self.resume(worker, &wake, fx);
            if wake == Wake::Elapsed {
                senders.push(worker);
            }
        }
        for worker in senders.into_iter().filter(|&worker| self.is_blocked(worker)) {
            fx.note(Note::Blocked(worker));
        }
        if !had_backpressure && self.has_backpressure() {
            fx.note(Note::Backpressure);
        }
        if let Some(due_us) = self.runtime.next_timer_us() {
            fx.set_timer(Timer::WorkDone, due_us - now_us);
        } else if self.runtime.is_deadlocked() {
            fx.note(Note::Deadlocked);
        }
    }

    fn is_outdated(&self, config: &Config) -> bool {
        self.workers != config.workers().map(|count| count as u32) || self.buffer != config.buffer
    }

    /// Resizes the channels, and starts or stops workers. A worker with an item stops once it has passed that on.
    fn reconfigure(&mut self, fx: &mut Fx<'_, Self>) {
        let is_starting = self.workers == [0; STAGES];
        (self.workers, self.buffer) = (fx.config().workers().map(|count| count as u32), fx.config().buffer);
        for worker in Worker::all() {
            let is_wanted = worker.index < self.workers[worker.stage] as usize;
            match self.activity(worker) {
                Activity::Absent if is_wanted && (is_starting || !self.has_ended(worker.stage)) => {
                    self.runtime.add(self.groups[worker.stage]);
                    self.runtime.respawn(worker.task());
                }
                Activity::Starved if !is_wanted => self.exit(worker, fx),
                _ => {}
            }
        }
        for channel in self.channels {
            self.runtime.resize(channel, self.buffer as usize);
            if bug!(fx, unbounded) {
                // There is room for the whole input, so a send never blocks.
                self.runtime.resize(channel, fx.config().items as usize);
            }
        }
    }

    /// Returns whether a channel takes more items than the setting allows.
    pub fn is_unbounded(&self, channel: usize) -> bool {
        self.runtime.capacity(self.channels[channel]) > self.buffer as usize
    }

    /// Returns whether all workers of a stage have ended.
    pub fn has_ended(&self, stage: usize) -> bool {
        self.runtime.count(self.groups[stage]) == 0
    }

    pub fn activity(&self, worker: Worker) -> Activity {
        match (self.jobs[worker.task()], self.runtime.cases(worker.task())) {
            (Some((item, work_us)), _) => Activity::Working(item, work_us),
            (None, [Case::Send(_, item)]) => Activity::Blocked(*item),
            (None, [Case::Receive(_)]) => Activity::Starved,
            _ => Activity::Absent,
        }
    }

    pub fn is_blocked(&self, worker: Worker) -> bool {
        matches!(self.runtime.cases(worker.task()), [Case::Send(..)])
    }

    pub fn is_stage_blocked(&self, stage: usize) -> bool {
        (0..MAX_WORKERS).any(|index| self.is_blocked(Worker { stage, index }))
    }

    fn has_backpressure(&self) -> bool {
        self.is_stage_blocked(1) && self.is_stage_blocked(0)
    }

    /// Returns the number of items in each channel.
    pub fn queued(&self) -> [usize; STAGES - 1] {
        self.channels.map(|channel| self.runtime.buffer(channel).len())
    }
}
