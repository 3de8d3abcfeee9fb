//! A worker pool with a bounded queue.
//!
//! Giving each downstream service a pool of its own is the bulkhead pattern (Michael Nygard, "Release It!", 2007). When
//! one service is overloaded, its calls are rejected, and calls to the other services still find free workers.

use super::{Call, Discipline, Queue};

/// A fixed number of workers, with their running calls and a queue of waiting calls.
///
/// ```
/// # extern crate netsplit_algorithms as algorithms;
/// use algorithms::traffic::{Call, Discipline, Pool};
///
/// let mut pool = Pool::new(1, Discipline::Fifo, 1);
///
/// // A call arrives and starts at once. The caller sets a timer for its end.
/// assert!(pool.submit(Call::new("a")));
/// assert_eq!(pool.start().unwrap().id, "a");
///
/// // The second call waits, and the third is rejected. The caller reports that at once.
/// assert!(pool.submit(Call::new("b")) && pool.start().is_none());
/// assert!(!pool.submit(Call::new("c")));
///
/// // The first call finishes or is abandoned, so the second can start.
/// assert!(pool.end(&"a").is_some());
/// assert_eq!(pool.start().unwrap().id, "b");
/// ```
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Pool<Id> {
    workers: usize,
    /// The maximum number of calls, running and queued together.
    capacity: usize,
    running: Vec<Call<Id>>,
    queue: Queue<Id>,
}

impl<Id: PartialEq> Pool<Id> {
    /// Creates an idle pool. Up to `queue_limit` calls can wait while all workers are busy.
    #[must_use]
    pub const fn new(workers: usize, discipline: Discipline, queue_limit: usize) -> Self {
        let capacity = workers.saturating_add(queue_limit);
        Self { workers, capacity, running: Vec::new(), queue: Queue::new(discipline, capacity) }
    }

    /// Returns the running calls, oldest first.
    #[must_use]
    pub fn running(&self) -> &[Call<Id>] {
        &self.running
    }

    /// Returns the queue of waiting calls.
    #[must_use]
    pub const fn queue(&self) -> &Queue<Id> {
        &self.queue
    }

    /// Returns the number of running and waiting calls.
    #[must_use]
    pub const fn len(&self) -> usize {
        self.running.len() + self.queue.len()
    }

    /// Returns whether no call is running or waiting.
    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Queues a call. Returns false if the pool is full and rejects the call.
    #[must_use]
    pub fn submit(&mut self, call: Call<Id>) -> bool {
        self.len() < self.capacity && self.queue.push(call)
    }

    /// Starts the next queued call on an idle worker. After a call arrives or ends, repeat this until it returns
    /// `None`.
    pub fn start(&mut self) -> Option<&Call<Id>> {
        if self.running.len() >= self.workers {
            return None;
        }
        self.running.push(self.queue.pop()?);
        self.running.last()
    }

    /// Removes a running or waiting call that has finished or was abandoned. Returns `None` if the call has already
    /// ended.
    pub fn end(&mut self, id: &Id) -> Option<Call<Id>> {
        match self.running.iter().position(|call| call.id == *id) {
            Some(worker) => Some(self.running.remove(worker)),
            None => self.queue.remove(id),
        }
    }

    /// Removes and returns the waiting calls whose deadline has passed, so that no worker starts them.
    pub fn expire(&mut self, now_us: u64) -> Vec<Call<Id>> {
        self.queue.expire(now_us)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[derive(Debug, PartialEq)]
    struct BurstResult {
        accepted: usize,
        rejected: usize,
        finished_ms: u64,
    }

    /// Submits `calls` calls at once, each of which takes `service_ms`, and runs the pool until it is empty.
    fn run_burst(workers: usize, queue_limit: usize, calls: u32, service_ms: u64) -> BurstResult {
        let mut pool = Pool::new(workers, Discipline::Fifo, queue_limit);
        let accepted = (0..calls).filter(|&id| pool.submit(Call::new(id))).count();

        let mut now_ms = 0;
        while !pool.is_empty() {
            while pool.start().is_some() {}
            now_ms += service_ms;
            for call in pool.running().to_vec() {
                pool.end(&call.id);
            }
        }

        BurstResult { accepted, rejected: calls as usize - accepted, finished_ms: now_ms }
    }

    #[test]
    fn calls_beyond_the_workers_and_the_queue_are_rejected() {
        assert_eq!(run_burst(3, 5, 10, 100), BurstResult { accepted: 8, rejected: 2, finished_ms: 300 });
        assert_eq!(run_burst(2, 3, 15, 500), BurstResult { accepted: 5, rejected: 10, finished_ms: 1_500 });
    }
}
