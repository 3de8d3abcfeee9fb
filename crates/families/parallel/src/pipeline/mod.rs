//! A pipeline: three stages of workers, connected by bounded channels.
//!
//! A worker that cannot pass its item on blocks and takes no new one. That backpressure spreads upstream, until the whole
//! pipeline runs at the pace of its slowest stage.
//!
//! Sources: C. A. R. Hoare, "Communicating Sequential Processes", 1978; Sameer Ajmani, "Go Concurrency Patterns: Pipelines
//! and cancellation", 2014.
//!
//! Tolerates: stalls, pauses, and workers that come and go. After a crash the job starts over. Left out: errors,
//! cancellation, batching, and the cost of a hand-over. Every worker has a core of its own.

mod client_model;
mod lab;
mod math;
mod oracle;
mod process;
mod purposes;
mod scene;
mod stages;
mod words;

use algorithms::traffic::Service;
use sim::{Flags, Named, NodeId, Operation, Params};

pub use lab::ENTRY;

const PROCESS: NodeId = NodeId(0);
const STAGES: usize = 3;
/// The most workers that a stage can have.
const MAX_WORKERS: usize = 8;
const FIRST_INPUT: i32 = -4;
/// Stage 3 emits a mean after this many values.
const MEAN_EVERY: u32 = 10;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Params)]
struct Config {
    #[param(title = "Items", default = 201, bounds = 0..=25_000)]
    items: u32,
    #[param(title = "Channel capacity", default = 2, bounds = 0..=1_000, live)]
    buffer: u32,
    #[param("stage-1-ms", title = "Time per item in stage 1", default = 10, bounds = 1..=60_000, live)]
    stage_1_us: u64,
    #[param("stage-2-ms", title = "Time per item in stage 2", default = 30, bounds = 1..=60_000, live)]
    stage_2_us: u64,
    #[param("stage-3-ms", title = "Time per item in stage 3", default = 20, bounds = 1..=60_000, live)]
    stage_3_us: u64,
    #[param(title = "Workers in stage 1", default = 1, bounds = 1..=8, live)]
    workers_1: u32,
    #[param(title = "Workers in stage 2", default = 1, bounds = 1..=8, live)]
    workers_2: u32,
    #[param(title = "Workers in stage 3", default = 1, bounds = 1..=8, live)]
    workers_3: u32,
    #[param(
        title = "Service times",
        default = Service::Constant,
        choices = [("constant", "Constant"), ("exponential", "Exponential")],
        live
    )]
    service: Service,
    bugs: Bugs,
}

impl Config {
    const fn times_us(&self) -> [u64; STAGES] {
        [self.stage_1_us, self.stage_2_us, self.stage_3_us]
    }

    const fn workers(&self) -> [usize; STAGES] {
        [self.workers_1 as usize, self.workers_2 as usize, self.workers_3 as usize]
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Flags)]
struct Bugs {
    /// Stage 3 always emits a mean at the end, even if it has just emitted the same one.
    #[title("repeats the last mean")]
    repeats_last: bool,
    /// Stage 2 does not close its output channel, so stage 3 waits forever.
    #[title("never closes a channel")]
    never_closes: bool,
    /// Channels have no limit, so items pile up in front of the bottleneck.
    #[title("unbounded channels")]
    unbounded: bool,
}

/// A value on its way through the pipeline.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Item {
    /// Its position in the input, from 0.
    number: u32,
    /// An integer until stage 2 has run, and millionths from then on.
    value: i32,
}

/// A worker. Both fields count from 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Worker {
    stage: usize,
    index: usize,
}

impl Worker {
    const fn of_task(task: usize) -> Self {
        Self { stage: task / MAX_WORKERS, index: task % MAX_WORKERS }
    }

    const fn task(self) -> usize {
        self.stage * MAX_WORKERS + self.index
    }

    fn all() -> impl Iterator<Item = Self> {
        (0..STAGES * MAX_WORKERS).map(Self::of_task)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Named)]
enum Timer {
    /// A worker's work on its item ends.
    WorkDone,
    /// The capacity or a number of workers has changed.
    Reconfigure,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Named, Operation)]
enum Op {
    /// Makes the next item of a stage, counted from 1, take this many ms longer.
    Stall(u64, u64),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Named)]
enum Note {
    /// The job starts from its first item.
    Started,
    /// A worker has finished its work on this input.
    Processed(Worker, Item),
    /// A worker cannot pass its item on.
    Blocked(Worker),
    /// Workers of stages 1 and 2 are now blocked at the same time.
    Backpressure,
    /// A mean, in millionths.
    Emitted(i32),
    /// This stage has closed its output channel.
    Closed(usize),
    Stalled {
        stage: usize,
        extra_us: u64,
    },
    Deadlocked,
    Finished,
}
