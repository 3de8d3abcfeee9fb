//! The parts that the labs' presentations share: the cluster, narration, the Gantt chart and the pane.

#[cfg(test)]
pub mod testing;

use algorithms::bounded::LastN;
use algorithms::schedule::{Assignment, Scheduler};
use lab::prelude::*;
use sim::Protocol;
use view::pane::{Block, Column, Item, Row, Table};

use super::Note;
use super::oracle::SLACK_US;
use crate::gantt::common::Pauses;

pub const RUN: OpInfo = op("run", "Run the job again", "Starts the job over.");

pub const WORKERS: PaneInfo = PaneInfo { id: "workers", title: "Workers", heading: "The state of each worker" };

/// Sets up one machine, which sweeps pause and crash during a job of about `job_us`.
pub fn setup<L: Lab>(
    config: <L::Protocol as Protocol>::Config,
    job_us: u64,
    oracle: impl FnOnce(check::Names) -> L::Oracle,
) -> Setup<L> {
    let names = check::Names::servers(1);
    let fault_model = FaultModel::of(&[FaultKind::Crash, FaultKind::Pause], job_us, 2 * job_us + SLACK_US);
    Setup {
        fault_model: FaultModel { interval_us: job_us / 3 + 1_000, ..fault_model },
        ..Setup::new(names.clone(), config, oracle(names), layout::circle(1))
    }
}

/// A time in at most seven characters.
pub fn duration(us: u64) -> String {
    match us {
        0..1_000_000 => format!("{} ms", us / 1_000),
        1_000_000..100_000_000 => format!("{}.{:02} s", us / 1_000_000, us / 10_000 % 100),
        _ => format!("{} s", us / 1_000_000),
    }
}

/// Describes a step by its most important note.
pub fn narrate<P: Protocol<Note = Note>>(record: &Record<P>) -> Narration {
    let finished = record.notes().filter(|note| matches!(note, Note::Finished(_))).count();
    let rank = |note: &&Note| match note {
        Note::Took { assignment } if assignment.victim.is_none() => 0,
        Note::Finished(_) => 1,
        Note::Took { .. } => 2,
        Note::Done => 3,
        Note::Started(_) | Note::Stopped(_) | Note::Slowed => 4,
    };
    match record.notes().max_by_key(rank).copied() {
        Some(Note::Started(1)) => milestone("starts the job on one worker"),
        Some(Note::Started(workers)) => milestone(format!("starts the job on {workers} workers")),
        Some(Note::Done) => milestone("finishes the job"),
        Some(Note::Stopped(count)) => milestone(format!("closes the queue and drops {count} tasks")),
        Some(Note::Slowed) => milestone("Worker 1 slows down").no_subject(),
        Some(Note::Took { assignment: Assignment { worker, victim: Some(victim), .. } }) => {
            event(format!("Worker {} steals a task from worker {}", worker + 1, victim + 1)).no_subject()
        }
        Some(Note::Finished(it)) if finished == 1 => {
            event(format!("Worker {} finishes a task", it.worker + 1)).no_subject()
        }
        Some(Note::Finished(_)) => event(format!("finishes {finished} tasks")),
        Some(Note::Took { .. }) | None => routine("is ready"),
    }
}

/// The current job's tasks so far, and the number of workers that are busy.
#[derive(Clone)]
pub struct JobChart {
    pub start_us: u64,
    /// Each task that was taken, and whether it has ended.
    pub taken: LastN<(Assignment, bool), 256>,
    pub busy: Level,
    /// The moment of the crash that has ended the job, in µs. The chart keeps the work up to it.
    crashed_us: Option<u64>,
    pauses: Pauses,
}

impl JobChart {
    /// Creates a chart whose headline covers about `window_us`.
    pub fn new(window_us: u64) -> Self {
        Self {
            start_us: 0,
            taken: LastN::new(),
            busy: Level::new(window_us / 6),
            crashed_us: None,
            pauses: Pauses::default(),
        }
    }

    pub fn observe<P: Protocol<Note = Note>>(&mut self, record: &Record<P>, world: &World<P>) {
        self.pauses.observe(world, record.time_us);
        if !world.is_up(super::PROCESS) {
            self.crashed_us.get_or_insert(record.time_us);
        }
        for note in record.notes() {
            match *note {
                Note::Started(_) => {
                    self.start_us = world.clock(super::PROCESS).monotonic_us(record.time_us);
                    self.taken.clear();
                    self.crashed_us = None;
                }
                Note::Took { assignment } => _ = self.taken.push((assignment, false)),
                Note::Finished(done) => self.taken.iter_mut().filter(|it| it.0 == done).for_each(|it| it.1 = true),
                Note::Stopped(_) | Note::Slowed | Note::Done => {}
            }
        }

        let is_stopped = self.crashed_us.is_some() || world.is_paused(super::PROCESS);
        let busy = if is_stopped { 0 } else { self.taken.iter().filter(|(_, has_ended)| !has_ended).count() };
        self.busy.set(record.time_us, busy as u64);
    }

    /// Returns a worker's lane. `look` gives a task's text, hue and state.
    pub fn lane(
        &self,
        worker: usize,
        label: String,
        look: impl Fn(&Assignment) -> (String, Option<u32>, SpanState),
    ) -> Lane {
        let mut spans = Vec::new();
        for (it, has_ended) in self.taken.iter().filter(|(it, _)| it.worker == worker) {
            let ((text, hue, state), running) = (look(it), !has_ended);
            if let Some(crashed_us) = self.crashed_us.filter(|_| running) {
                let lost_us = crashed_us.max(it.start_us).min(it.end_us);
                spans.push(Span { from: it.start_us, until: lost_us, text, hue, state, running: false });
                spans.push(Span {
                    from: lost_us,
                    until: it.end_us,
                    text: "lost".into(),
                    state: SpanState::Next,
                    ..Span::default()
                });
                continue;
            }
            if it.taken_us < it.start_us {
                let (from, until) = (it.taken_us, it.start_us);
                spans.push(Span { from, until, text: "lock".into(), hue: None, state: SpanState::Blocked, running });
            }
            spans.push(Span { from: it.start_us, until: it.end_us, text, hue, state, running });
        }
        Lane { label, spans }
    }

    /// Puts lanes on an axis of at least `length_us` from the start of the job.
    pub fn lanes(&self, mut lanes: Vec<Lane>, length_us: u64) -> Lanes {
        for lane in &mut lanes {
            self.pauses.mark(super::PROCESS, lane);
        }
        let end_us = self.taken.iter().map(|(it, _)| it.end_us).fold(self.start_us + length_us, u64::max);
        Lanes {
            window: (self.start_us, end_us),
            axis: ("0".into(), duration(end_us - self.start_us)),
            lanes,
            marker: None,
        }
    }

    pub fn busy_headline(&self, workers: u32, now_us: u64) -> Headline {
        let busy = self.busy.get().min(workers.into());
        self.busy
            .headline("Busy workers", now_us)
            .showing(format!("{busy} of {workers}"))
            .warn_if(busy > 0 && 2 * busy < u64::from(workers))
    }
}

/// Keeps the opening job in a comparison even if the reader replaces it before it ends.
#[derive(Clone)]
pub struct Baseline<T> {
    has_started: bool,
    result: Option<T>,
}

impl<T> Baseline<T> {
    pub const fn new() -> Self {
        Self { has_started: false, result: None }
    }

    /// Returns the opening job's result when the next job starts. `measure` is called at the start of the opening job.
    pub fn observe<P: Protocol<Note = Note>>(
        &mut self,
        record: &Record<P>,
        measure: impl FnOnce() -> Option<T>,
    ) -> Option<T> {
        if !record.notes().any(|note| matches!(note, Note::Started(_))) {
            return None;
        }
        if std::mem::replace(&mut self.has_started, true) {
            return self.result.take();
        }
        self.result = measure();
        None
    }

    /// Drops a result that later jobs cannot be compared with.
    pub fn clear(&mut self) {
        self.result = None;
    }
}

/// Runs a copy of a job that started at `start_us` to its end, and returns its time. The job must not steal, which takes random draws.
pub fn undisturbed_time_us(scheduler: &Scheduler, start_us: u64) -> u64 {
    let (mut scheduler, mut now_us) = (scheduler.clone(), start_us);
    while let Some(end_us) = scheduler.next_end_us() {
        now_us = end_us;
        scheduler.advance(now_us, |_| 0);
    }
    now_us - start_us
}

/// The title of a chart of job times, which explains the asterisk of [`time_column`] if a column has one.
pub fn times_title(by: &str, has_projection: bool) -> String {
    if has_projection { "Job time in ms (* projected)".to_owned() } else { format!("Job time in ms, by {by}") }
}

/// A column of job times. One without a time says so, or it would look like the fastest. A projected time gets an asterisk.
pub fn time_column(label: &str, time_us: Option<u64>, is_projected: bool, press: Press) -> lab::prelude::Column {
    let label = match time_us {
        None => format!("try {label}"),
        Some(_) if is_projected => format!("{label}*"),
        Some(_) => label.to_owned(),
    };
    lab::prelude::Column { label, count: time_us.unwrap_or(0) / 1_000, press: Some(press), ..Default::default() }
}

/// A table of the workers.
pub fn pane(scheduler: Option<&Scheduler>, workers: u32) -> Pane {
    let row = |scheduler: &Scheduler, worker: usize| {
        let current = scheduler.current(worker).map_or("idle".to_owned(), |it| format!("task {}", it.task + 1));
        let cells = [current, scheduler.queue(worker).len().to_string()];
        Row::new(Item::new((worker + 1).to_string()), cells.map(|text| vec![Item::new(text)]).to_vec())
    };
    Pane::of([Block::Table(Table {
        caption: "Each worker runs one task at a time".into(),
        corner: "Worker".into(),
        columns: vec![Column::of_words("Runs"), Column::of_numbers("Queued")],
        rows: scheduler.into_iter().flat_map(|it| (0..workers as usize).map(move |worker| row(it, worker))).collect(),
    })])
}
