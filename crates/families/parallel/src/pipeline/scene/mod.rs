//! The stage: workers and channel slots in a row, above a Gantt chart of the workers.

mod board;
mod callout;
#[cfg(test)]
mod tests;

use algorithms::bounded::LastN;
use lab::prelude::*;

use super::lab::{PACE, PipelineLab};
use super::process::{Activity, Process};
use super::{Config, Note, PROCESS, STAGES, Worker, words};
use crate::gantt::common::{Gantt, Pauses};
use crate::jobs::oracle::notes;
use board::{HUE, Located, RUN_AGAIN};

/// Throughput is measured over this many completions, which is whole rounds of one, two or three workers.
const RATE_COMPLETIONS: usize = 6;
/// The time that an item takes to glide to its next place.
const GLIDE_US: u64 = 4_000;

const BUFFER: Control = Control::slider("buffer", "Buffer", (0, 6), 1);
const STAGE_3: Control = Control::slider("stage-3-ms", "Stage 3", (10, 100), 10);

/// A moment at which items left stage 3, and the number of results after it.
#[derive(Clone, Copy)]
struct Completion {
    at_us: u64,
    results: u64,
}

#[derive(Clone)]
pub(super) struct PipelineScene {
    gantt: Gantt,
    pauses: Pauses,
    /// The items in view, and their latest hand-overs.
    items: Vec<Located>,
    moves: LastN<Move, 8>,
    completions: LastN<Completion, { RATE_COMPLETIONS + 1 }>,
    /// The stages' times per item, and the time of their latest change.
    times_us: [u64; STAGES],
    retimed_us: u64,
    /// Whether stages 1 and 2 are blocked, and when each last was.
    is_blocked: [bool; STAGES - 1],
    last_blocked_us: [Option<u64>; STAGES - 1],
    first_backpressure_us: Option<u64>,
    throughput: Level,
    in_flight: Level,
}

impl PipelineScene {
    pub fn new() -> Self {
        Self {
            gantt: Gantt::default(),
            pauses: Pauses::default(),
            items: Vec::new(),
            moves: LastN::new(),
            completions: LastN::new(),
            times_us: [0; STAGES],
            retimed_us: 0,
            is_blocked: [false; STAGES - 1],
            last_blocked_us: [None; STAGES - 1],
            first_backpressure_us: None,
            throughput: Level::new(PACE.window_us),
            in_flight: Level::new(PACE.window_us),
        }
    }

    /// The items per second over the latest completions. It falls once the next one is overdue.
    fn rate(&self, now_us: u64) -> u64 {
        // Completions from before a change of the stages' times count only until there are enough newer ones.
        let older = self.completions.iter().filter(|it| it.at_us <= self.retimed_us).count();
        let start = if self.completions.len() >= older + 2 { older } else { 0 };
        let (Some(first), Some(second), Some(last)) =
            (self.completions.get(start), self.completions.get(start + 1), self.completions.back())
        else {
            return 0;
        };
        let span_us = (last.at_us - first.at_us).max(now_us - second.at_us);
        ((last.results - first.results) * 1_000_000 + span_us / 2).checked_div(span_us).unwrap_or(0)
    }

    fn record_spans(&mut self, process: &Process, now_us: u64) {
        for worker in Worker::all() {
            let lane = worker.task();
            match process.activity(worker) {
                Activity::Working(item, _) => {
                    self.gantt.set(lane, now_us, SpanState::Working, &words::number(item), HUE);
                }
                Activity::Blocked(_) => self.gantt.set(lane, now_us, SpanState::Blocked, "blocked", None),
                Activity::Starved => self.gantt.set(lane, now_us, SpanState::Idle, "starved", None),
                Activity::Absent => self.gantt.end(lane, now_us),
            }
        }
    }

    /// Lets each item that has reached a worker or entered a channel glide there.
    fn record_moves(&mut self, process: &Process, now_us: u64) {
        let items = board::locate_items(process);
        for item in &items {
            if let Some(before) = self.items.iter().find(|before| before.number == item.number)
                && before.place != item.place
                && !(before.is_queued && item.is_queued)
            {
                let (from, to, text) = (before.place, item.place, item.text.clone());
                self.moves.push(Move { from, to, text, hue: HUE, at_us: now_us, lasts_us: GLIDE_US });
            }
        }
        self.items = items;
    }
}

impl SceneModel<PipelineLab> for PipelineScene {
    fn observe(&mut self, record: &Record<Process>, LabContext { world, oracle, .. }: LabContext<'_, PipelineLab>) {
        let now_us = record.time_us;
        if notes(record).any(|note| note == Note::Started) {
            *self = Self::new();
        }
        self.pauses.observe(world, now_us);
        let Some(process) = world.node(PROCESS) else {
            self.gantt.end_all(now_us);
            self.throughput.set(now_us, 0);
            self.in_flight.set(now_us, 0);
            return;
        };
        for note in notes(record) {
            match note {
                Note::Processed(worker, _) => self.gantt.end(worker.task(), now_us),
                Note::Backpressure => _ = self.first_backpressure_us.get_or_insert(now_us),
                _ => {}
            }
        }
        if self.times_us != world.config().times_us() {
            self.times_us = world.config().times_us();
            self.retimed_us = now_us;
        }
        let results = u64::from(process.results);
        if results > self.completions.back().map_or(0, |latest| latest.results) {
            self.completions.push(Completion { at_us: now_us, results });
        }
        self.record_spans(process, now_us);
        self.record_moves(process, now_us);
        if process.has_ended(STAGES - 1) {
            self.moves.clear();
        }
        for stage in 0..STAGES - 1 {
            let was_blocked = std::mem::replace(&mut self.is_blocked[stage], process.is_stage_blocked(stage));
            if was_blocked || self.is_blocked[stage] {
                self.last_blocked_us[stage] = Some(now_us);
            }
        }
        let in_flight = oracle.job.metrics.in_flight;
        self.throughput.set(now_us, if in_flight > 0 { self.rate(now_us) } else { 0 });
        self.in_flight.set(now_us, in_flight);
    }

    fn identity(&self, _: NodeId, _: &Names) -> Identity {
        Identity::new("Process", NodeKind::Service)
    }

    fn scene(&self, context: LabContext<'_, PipelineLab>) -> Scene {
        let (world, now_us) = (context.world, context.world.time_us());
        let process = world.node(PROCESS);
        let in_flight = if process.is_some() { self.in_flight.get() } else { 0 };
        let rate = if in_flight > 0 { self.rate(now_us) } else { 0 };
        let is_overfull = process.is_some_and(|process| {
            process.queued().into_iter().any(|queued| queued > world.config().buffer as usize + 1)
        });
        Scene {
            cards: vec![Card::new(0, 0).role("process")],
            board: self.board(context),
            lesson: Some(Lesson::Part(0)),
            moves: self.moves.iter().filter(|it| now_us < it.at_us + it.lasts_us).cloned().collect(),
            headlines: vec![
                self.throughput.headline("Items per second", now_us).showing(rate.to_string()),
                self.in_flight.headline("Items in flight", now_us).showing(in_flight.to_string()).warn_if(is_overfull),
            ],
            controls: vec![BUFFER, STAGE_3],
            key_moment: self.first_backpressure_us.is_some_and(|at_us| now_us < at_us + PACE.key_moment_us),
            ..Scene::default()
        }
    }

    fn callout(&self, context: LabContext<'_, PipelineLab>) -> Option<Finding> {
        self.explain(context)
    }

    fn act(&self, id: u32, _: u64, LabContext { world, .. }: LabContext<'_, PipelineLab>) -> Reaction {
        if id >= RUN_AGAIN {
            return Reaction::Commands(vec![cmd::crash(PROCESS), cmd::restart(PROCESS)]);
        }
        let stage = id as usize / 2;
        let workers = world.config().workers()[stage];
        let wanted = if id.is_multiple_of(2) { workers - 1 } else { workers + 1 }.clamp(1, super::MAX_WORKERS);
        let key = [Config::WORKERS_1, Config::WORKERS_2, Config::WORKERS_3][stage];
        Reaction::Commands(vec![cmd::set(key, wanted as u64)])
    }
}
