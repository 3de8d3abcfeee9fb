//! The stage: items fan out to worker lanes, land in numbered slots, and leave as the output.

mod board;
mod callout;
#[cfg(test)]
mod tests;

use algorithms::bounded::LastN;
use lab::prelude::*;

use super::job::Job;
use super::lab::{FanLab, PACE};
use super::process::Process;
use super::{Note, Op, PROCESS};
use crate::gantt::common::{Gantt, Pauses};
use crate::jobs::oracle::notes;
use board::{HUE, INPUT, LANES, OUTPUT};

/// The time that an item takes to glide to its next place.
const GLIDE_US: u64 = 35_000;
/// The least time between two items that leave the input, so that they do not cover each other.
const INPUT_GAP_US: u64 = GLIDE_US / 2;
/// An item that would leave the input later than this does not glide.
const INPUT_DELAY_MAX_US: u64 = 2 * GLIDE_US;
/// The most deliveries of one step that glide.
const GLIDING_DELIVERIES: usize = 4;

#[derive(Clone)]
pub(super) struct FanScene {
    gantt: Gantt,
    pauses: Pauses,
    moves: LastN<Move, 16>,
    /// The earliest time at which the next item may leave the input.
    input_free_us: u64,
    /// The latest time at which the job made progress.
    progress_us: u64,
    first_held_us: Option<u64>,
    held: Level,
    delivered: Level,
}

impl FanScene {
    pub fn new() -> Self {
        Self {
            gantt: Gantt::default(),
            pauses: Pauses::default(),
            moves: LastN::new(),
            input_free_us: 0,
            progress_us: 0,
            first_held_us: None,
            held: Level::new(PACE.window_us),
            delivered: Level::new(PACE.window_us),
        }
    }

    fn glide(&mut self, item: u32, from: Place, to: Place, at_us: u64) {
        self.moves.push(Move { from, to, text: item.to_string(), hue: HUE, at_us, lasts_us: GLIDE_US });
    }

    fn glide_from_input(&mut self, item: u32, to: Place, now_us: u64) {
        let at_us = now_us.max(self.input_free_us);
        if at_us <= now_us + INPUT_DELAY_MAX_US {
            self.input_free_us = at_us + INPUT_GAP_US;
            self.glide(item, Place::new(INPUT, 0, 0), to, at_us);
        }
    }

    fn record_spans(&mut self, job: &Job, now_us: u64) {
        for (lane, worker) in job.workers.iter().enumerate() {
            match worker.item {
                Some(item) => self.gantt.set(lane, now_us, SpanState::Working, &item.number.to_string(), HUE),
                None if job.is_finished() => self.gantt.end(lane, now_us),
                None if job.is_throttled() => self.gantt.set(lane, now_us, SpanState::Blocked, "window full", None),
                None => self.gantt.set(lane, now_us, SpanState::Idle, "idle", None),
            }
        }
    }
}

impl SceneModel<FanLab> for FanScene {
    fn observe(&mut self, record: &Record<Process>, LabContext { world, oracle, .. }: LabContext<'_, FanLab>) {
        let now_us = record.time_us;
        self.pauses.observe(world, now_us);
        let Some(Process { job }) = world.node(PROCESS) else {
            self.held.set(now_us, 0);
            self.delivered.set(now_us, 0);
            return self.gantt.end_all(now_us);
        };
        let (lane, mut deliveries) = (|worker| Place::new(LANES, worker, now_us), 0);
        for note in notes(record) {
            match note {
                Note::Started => *self = Self::new(),
                Note::Assigned { worker, item } => self.glide_from_input(item, lane(worker), now_us),
                Note::Computed { worker, item } => self.glide(item, lane(worker), board::slot_place(job, item), now_us),
                Note::Delivered(item) if deliveries < GLIDING_DELIVERIES => {
                    deliveries += 1;
                    let position = job.output.iter().rposition(|&it| it == item).unwrap_or(0) as u64;
                    self.glide(item, board::slot_place(job, item), Place::new(OUTPUT, 0, position), now_us + GLIDE_US);
                }
                Note::Held(_) => _ = self.first_held_us.get_or_insert(now_us),
                _ => {}
            }
            self.progress_us = now_us;
        }
        self.record_spans(job, now_us);
        self.held.set(now_us, oracle.facts.metrics.held);
        self.delivered.set(now_us, oracle.facts.metrics.results);
    }

    fn identity(&self, _: NodeId, _: &Names) -> Identity {
        Identity::new("Process", NodeKind::Service)
    }

    fn scene(&self, context: LabContext<'_, FanLab>) -> Scene {
        let now_us = context.world.time_us();

        Scene {
            cards: vec![Card::new(0, 0).role("process")],
            board: self.board(context),
            moves: self.moves.iter().filter(|it| now_us < it.at_us + it.lasts_us).cloned().collect(),
            headlines: vec![
                self.held.headline("Held back", now_us).warn_above(0),
                self.delivered.headline("Delivered", now_us),
            ],
            controls: vec![
                Control::switch("merge", "Merge"),
                Control::slider("window", "Window (0 = off)", (0, 20), 1),
            ],
            key_moment: self.first_held_us.is_some_and(|at_us| now_us < at_us + GLIDE_US),
            ..Scene::default()
        }
    }

    fn callout(&self, context: LabContext<'_, FanLab>) -> Option<Finding> {
        callout::callout(context)
    }

    fn act(&self, _: u32, _: u64, _: LabContext<'_, FanLab>) -> Reaction {
        Reaction::Commands(vec![cmd::request(PROCESS, Op::Run)])
    }
}
