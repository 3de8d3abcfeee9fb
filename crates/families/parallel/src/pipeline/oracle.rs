//! The checks. They compare the output with a sequential loop over the same input, and watch the channels.

use algorithms::traffic::Service;
use check::works::Bounds;
use check::{At, Board, Names, Oracle, Property, Reason};
use sim::{Metrics, Observer, Record, World};

use super::math::{mean, transform};
use super::process::Process;
use super::{Config, FIRST_INPUT, MEAN_EVERY, Note, PROCESS, STAGES, Worker};
use crate::jobs::oracle::notes;

pub(super) const MATCHES_SEQUENTIAL: Property =
    Property::always("matches-sequential", "Matches Sequential", "The means are those of a plain loop over the input");
pub(super) const BOUNDED_BUFFER: Property =
    Property::always("bounded-buffer", "Bounded Buffer", "No channel fills beyond its capacity");
pub(super) const TERMINATION: Property = Property::eventually("termination", "Termination", "Every stage finishes");
const BACK_PRESSURE: Property =
    Property::sometimes("back-pressure", "Backpressure", "A worker blocks because the next stage is not ready");

/// The properties, in display order.
const PROPERTIES: [Property; 4] = [MATCHES_SEQUENTIAL, BOUNDED_BUFFER, TERMINATION, BACK_PRESSURE];

/// No exponential service time is longer than this many means.
const LONGEST_DRAW: u64 = 23;

#[derive(Clone, Copy, Debug, Default, Metrics)]
pub(super) struct PipelineMetrics {
    /// The values that have passed stage 3.
    pub results: u64,
    /// The time that the job took, or 0 until it has finished.
    pub done_at_ms: u64,
    /// The items that workers and channels hold now.
    pub in_flight: u64,
    pub blocked_workers: u64,
    /// The most items that one channel has held.
    pub most_queued: u64,
}

/// The sequential program, run one mean at a time.
#[derive(Clone, Copy, Debug, Default)]
struct Sequential {
    inputs_read: u32,
    count: u32,
    sum: i64,
}

impl Sequential {
    fn next_mean(&mut self, items: u32) -> Option<i32> {
        let before = self.count;
        while self.inputs_read < items && self.count < before + MEAN_EVERY {
            let input = FIRST_INPUT + self.inputs_read.cast_signed();
            self.inputs_read += 1;
            if input != 0 {
                self.count += 1;
                self.sum += i64::from(transform(input.abs()));
            }
        }
        if self.count > before { mean(self.sum, self.count) } else { None }
    }
}

/// The facts about the job since it last started.
#[derive(Clone, Debug, Default)]
pub(super) struct Job {
    pub started_us: u64,
    pub metrics: PipelineMetrics,
    sequential: Sequential,
    means: u32,
    /// The step that emitted the latest mean, and the one in which the latest item was processed.
    mean_step: Option<u64>,
    work_step: Option<u64>,
    /// Whether a stage has had several workers, which can overtake each other.
    may_reorder: bool,
    queued: [usize; STAGES - 1],
    /// Upper bounds on the service time and the stall of any item so far.
    pub longest_service_us: u64,
    pub longest_stall_us: u64,
}

#[derive(Clone, Debug)]
pub(super) struct PipelineOracle {
    board: Board,
    /// Whether the variant promises that channels are bounded.
    claims_bound: bool,
    pub job: Job,
}

/// Returns the longest that an item can take in one stage, without a stall.
pub(super) fn longest_service_us(config: &Config) -> u64 {
    let spread = if config.service == Service::Constant { 1 } else { LONGEST_DRAW };
    spread * config.times_us().into_iter().max().unwrap_or(0)
}

impl PipelineOracle {
    pub fn new(names: Names, claims_bound: bool) -> Self {
        Self { board: Board::new(&PROPERTIES, names), claims_bound, job: Job::default() }
    }

    fn mismatch(&mut self, at: At, text: String) {
        let earlier = self.job.mean_step.filter(|&step| step < at.step);
        self.board.violate_with(&MATCHES_SEQUENTIAL, at, |_| Reason::new(text).blames([PROCESS]).cites(earlier));
    }

    fn on_mean(&mut self, at: At, mean: i32, items: u32) {
        self.job.means += 1;
        let (number, expected) = (self.job.means, self.job.sequential.next_mean(items));
        let is_last = self.job.sequential.inputs_read == items;
        match expected {
            None => self.mismatch(at, format!("stage 3 emits {number} means, but a plain loop emits {}", number - 1)),
            Some(expected) if expected != mean && (is_last || !self.job.may_reorder) => {
                self.mismatch(at, format!("mean {number} is {mean} millionths, but a plain loop gets {expected}"));
            }
            Some(_) => {}
        }
        self.job.mean_step = Some(at.step);
    }

    fn on_note(&mut self, at: At, note: Note, config: &Config) {
        match note {
            Note::Processed(..) => {
                self.job.work_step = Some(at.step);
                self.board.meet(&TERMINATION);
            }
            Note::Emitted(mean) => self.on_mean(at, mean, config.items),
            Note::Stalled { extra_us, .. } => self.job.longest_stall_us = self.job.longest_stall_us.max(extra_us),
            Note::Finished => {
                self.job.metrics.done_at_ms = (at.time_us - self.job.started_us) / 1_000;
                if self.job.sequential.next_mean(config.items).is_some() {
                    self.mismatch(at, format!("the job ends without mean {}", self.job.means + 1));
                }
            }
            Note::Started | Note::Blocked(_) | Note::Backpressure | Note::Closed(_) | Note::Deadlocked => {}
        }
    }

    fn check_channels(&mut self, at: At, process: &Process, capacity: usize) {
        let queued = process.queued();
        for (channel, length) in queued.into_iter().enumerate() {
            // A channel whose capacity was lowered may keep its items, but must not gain any.
            if length > capacity.max(self.job.queued[channel]) {
                let reason = |_: &Names| {
                    let text = format!("channel {} holds {length} items, with a capacity of {capacity}", channel + 1);
                    Reason::new(text).blames([PROCESS])
                };
                if self.claims_bound {
                    self.board.violate_with(&BOUNDED_BUFFER, at, reason);
                } else {
                    self.board.concede_with(&BOUNDED_BUFFER, at, "the channels are unbounded by design", reason);
                }
            }
            if process.is_stage_blocked(channel) {
                self.board
                    .see(&BACK_PRESSURE, at, |_| format!("stage {} waits for stage {}", channel + 1, channel + 2));
            }
            self.job.metrics.most_queued = self.job.metrics.most_queued.max(length as u64);
        }
        self.job.queued = queued;
        let (metrics, working) = (&mut self.job.metrics, process.jobs.iter().flatten().count());
        metrics.results = u64::from(process.results);
        metrics.blocked_workers = Worker::all().filter(|&worker| process.is_blocked(worker)).count() as u64;
        metrics.in_flight = metrics.blocked_workers + (working + queued.iter().sum::<usize>()) as u64;
    }

    /// The input is finite, so the job ends if some worker always finishes an item in time.
    fn check_termination(&mut self, at: At, world: &World<Process>) {
        let process = world.node(PROCESS);
        if process.is_some_and(|process| process.has_ended(STAGES - 1)) {
            self.board.meet(&TERMINATION);
        } else if process.is_some_and(|process| process.runtime.is_deadlocked()) {
            let earlier = self.job.work_step.filter(|&step| step < at.step);
            self.board.miss_with(&TERMINATION, at, |_| {
                Reason::new("every remaining worker waits on a channel that nobody will send to or close".to_owned())
                    .blames([PROCESS])
                    .cites(earlier)
            });
        } else if let Some(fault) = Bounds::GENEROUS.node_fault(world, PROCESS) {
            self.board.excuse(&TERMINATION, fault);
        } else {
            let bound_us = 2 * (self.job.longest_service_us + self.job.longest_stall_us);
            self.board.wait_for(&TERMINATION, at, bound_us, "the process runs", "no item is finished", [PROCESS]);
        }
    }
}

impl Observer<Process> for PipelineOracle {
    fn observe(&mut self, record: &Record<Process>, world: &World<Process>) {
        let (at, config) = (At::of(record), world.config());
        self.board.observe(at);
        if notes(record).any(|note| note == Note::Started) {
            self.job = Job { started_us: at.time_us, ..Job::default() };
        }
        self.job.longest_service_us = self.job.longest_service_us.max(longest_service_us(config));
        self.job.may_reorder |= config.workers() != [1; STAGES];
        for note in notes(record) {
            self.on_note(at, note, config);
        }
        if let Some(process) = world.node(PROCESS) {
            self.check_channels(at, process, config.buffer as usize);
        }
        self.check_termination(at, world);
    }
}

impl Oracle<Process> for PipelineOracle {
    fn board(&self) -> Option<&Board> {
        Some(&self.board)
    }

    fn basis(&self, property: &Property, _now_us: u64) -> String {
        match *property {
            MATCHES_SEQUENTIAL if self.job.may_reorder => "workers can overtake, so only the last mean counts".into(),
            MATCHES_SEQUENTIAL => format!("{} compared so far", self.job.means),
            _ => String::new(),
        }
    }
}
