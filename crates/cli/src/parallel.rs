//! Runs numbered tasks on a thread pool and delivers their results in order, so output does not depend on the thread count.

use std::collections::BTreeMap;
use std::ops::ControlFlow;
use std::panic::{self, AssertUnwindSafe};
use std::sync::{Arc, mpsc};
use std::thread;
use std::time::Duration;

use crate::exit::Failure;
use crate::progress::Progress;

/// How many tasks per thread may be started ahead of the oldest unfinished one. This bounds memory; threads go idle only behind
/// a task that is this many times slower than the average.
const LOOKAHEAD_PER_JOB: u64 = 4096;

/// Results are collected in batches, because a wakeup for each would take CPU time from the workers.
const POLL_INTERVAL: Duration = Duration::from_millis(5);

/// The stack of a worker thread: that of a main thread on Linux.
pub const STACK_BYTES: usize = 8 << 20;

/// The reason why [`for_each_in_order`] returned.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ending {
    /// All results were consumed, or the consumer stopped.
    Finished,
    /// Ctrl-C was pressed after the first `done` results were consumed.
    Interrupted { done: u64 },
}

/// Computes `task(0)` to `task(count - 1)` on `jobs` threads, and calls `consume` with each result in that order.
///
/// When it stops early, it does not wait for running tasks: they end with the process.
pub fn for_each_in_order<T: Send + 'static>(
    count: u64,
    jobs: u64,
    progress: &Progress,
    task: impl Fn(u64) -> T + Send + Sync + 'static,
    mut consume: impl FnMut(T) -> Result<ControlFlow<()>, Failure>,
) -> Result<Ending, Failure> {
    let threads = jobs.min(count).max(1);
    let pool = rayon::ThreadPoolBuilder::new().num_threads(threads as usize).stack_size(STACK_BYTES).build();
    let pool = pool.map_err(|error| Failure::input(format!("--jobs: cannot start {threads} threads: {error}")))?;
    let (task, (sender, receiver)) = (Arc::new(task), mpsc::channel());
    let (mut started, mut done, mut waiting) = (0, 0, BTreeMap::new());
    while done < count {
        if progress.is_interrupted() {
            return Ok(Ending::Interrupted { done });
        }
        while started < count.min(done + threads * LOOKAHEAD_PER_JOB) {
            let (index, task, sender) = (started, Arc::clone(&task), sender.clone());
            pool.spawn_fifo(move || {
                // The receiver is gone after an early stop.
                let _ = sender.send((index, panic::catch_unwind(AssertUnwindSafe(|| task(index)))));
            });
            started += 1;
        }
        thread::sleep(POLL_INTERVAL);
        let waiting_before = waiting.len();
        waiting.extend(receiver.try_iter());
        progress.advance((waiting.len() - waiting_before) as u64);
        while let Some(result) = waiting.remove(&done) {
            done += 1;
            if consume(result.unwrap_or_else(|payload| panic::resume_unwind(payload)))?.is_break() {
                return Ok(Ending::Finished);
            }
        }
    }
    Ok(Ending::Finished)
}
