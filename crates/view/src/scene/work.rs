//! A node's worker pools and utilization.

use serde::Serialize;

/// A node's running and queued work, for `getState()` and screen readers. Scenes draw their own queues.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Work {
    /// The worker pools.
    pub pools: Vec<Pool>,
    /// Worker utilization over the last two seconds, in parts per million, if it is measured.
    pub busy_ppm: Option<u32>,
}

/// A worker pool and its queue.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Pool {
    /// The pool's name, if the node has several.
    pub name: String,
    /// The queue length.
    pub waiting: usize,
    /// The queue capacity, unless it is unbounded.
    pub room: Option<u32>,
    /// The number of jobs in progress.
    pub running: usize,
    /// The number of workers, or `None` if it is unlimited.
    pub workers: Option<u32>,
}

impl Work {
    /// Describes the work for a screen reader: "3 waiting, 2 of 4 workers busy".
    #[must_use]
    pub fn spoken(&self) -> String {
        let several = self.pools.len() > 1;
        let named = |pool: &Pool| if several { format!("{}: {}", pool.name, pool.spoken()) } else { pool.spoken() };
        let mut parts: Vec<String> = self.pools.iter().map(named).collect();
        parts.extend(self.busy_ppm.map(|ppm| format!("{} % busy", (ppm + 5_000) / 10_000)));
        parts.retain(|part| !part.is_empty());
        parts.join(", ")
    }
}

impl Pool {
    fn spoken(&self) -> String {
        let Self { waiting, running, .. } = *self;

        let queued = match self.room {
            // Without a queue, a job starts at once or is rejected.
            _ if self.workers.is_none() => None,
            Some(0) => None,
            Some(room) => Some(format!("{waiting} of at most {room} waiting")),
            None => Some(format!("{waiting} waiting")),
        };
        let busy = match self.workers {
            Some(0) => None,
            Some(1) => Some(if running > 0 { "busy" } else { "idle" }.to_owned()),
            Some(workers) => Some(format!("{running} of {workers} workers busy")),
            None => Some(format!("{running} in progress")),
        };

        queued.into_iter().chain(busy).collect::<Vec<_>>().join(", ")
    }
}
