//! The checks. They compare the deliveries and the sum with a plain loop over the same input.

use std::collections::BTreeSet;

use algorithms::traffic::Service;
use check::works::Bounds;
use check::{At, Board, Names, Oracle, Property, Reason};
use sim::{Metrics, Observer, Record, World};

use super::job::Job;
use super::process::Process;
use super::{Merge, Note, PROCESS};
use crate::jobs::oracle::notes;

pub(super) const MATCHES_SEQUENTIAL: Property = Property::always(
    "matches-sequential",
    "Matches Sequential",
    "The job ends with the sum or the error of a plain loop",
);
pub(super) const IN_ORDER: Property =
    Property::always("in-order", "In Order", "An ordered merge delivers results in the order of the input");
pub(super) const TERMINATION: Property = Property::eventually("termination", "Termination", "The job ends");
const HELD_BACK: Property = Property::sometimes("held-back", "Held Back", "A finished result waits for an earlier one");

/// The properties, in display order.
const PROPERTIES: [Property; 4] = [MATCHES_SEQUENTIAL, IN_ORDER, TERMINATION, HELD_BACK];

/// No exponential service time is longer than this many means.
pub(super) const LONGEST_DRAW: u64 = 23;

/// Times count from the latest start of the job.
#[derive(Clone, Copy, Debug, Default, Metrics)]
pub(super) struct FanMetrics {
    pub sum: u64,
    /// The results delivered.
    pub results: u64,
    pub first_result_ms: u64,
    pub mean_result_ms: u64,
    /// The finished results that wait for an earlier one now.
    pub held: u64,
    pub most_held: u64,
    pub errors: u64,
    /// The time that the job took, or 0 until it has ended.
    pub done_at_ms: u64,
}

/// The facts about the job since it last started.
#[derive(Clone, Debug, Default)]
pub(super) struct Facts {
    pub started_us: u64,
    pub metrics: FanMetrics,
    /// The sum that a plain loop gets, once the job has ended. After an error, only delivered items count.
    pub expected_sum: Option<u64>,
    computed: u64,
    delivered: BTreeSet<u32>,
    total_result_us: u64,
    /// The latest step in which the job started or an item was computed.
    work_step: Option<u64>,
}

#[derive(Clone, Debug)]
pub(super) struct FanOracle {
    board: Board,
    is_ordered: bool,
    pub facts: Facts,
}

impl FanOracle {
    pub fn new(names: Names) -> Self {
        Self { board: Board::new(&PROPERTIES, names), is_ordered: true, facts: Facts::default() }
    }

    fn violate(&mut self, property: &Property, at: At, text: String) {
        let earlier = self.facts.work_step.filter(|&step| step < at.step);
        self.board.violate_with(property, at, |_| Reason::new(text).blames([PROCESS]).cites(earlier));
    }

    fn on_delivery(&mut self, at: At, item: u32) {
        let next = self.facts.metrics.results + 1;
        if self.is_ordered && u64::from(item) != next {
            self.violate(&IN_ORDER, at, format!("item {item} is delivered when item {next} is due"));
        }
        if !self.facts.delivered.insert(item) {
            self.violate(&MATCHES_SEQUENTIAL, at, format!("item {item} is delivered twice"));
        }
        let (elapsed_us, metrics) = (at.time_us - self.facts.started_us, &mut self.facts.metrics);
        if next == 1 {
            metrics.first_result_ms = elapsed_us / 1_000;
        }
        self.facts.total_result_us += elapsed_us;
        (metrics.results, metrics.mean_result_ms) = (next, self.facts.total_result_us / next / 1_000);
    }

    fn on_finish(&mut self, at: At, job: &Job) {
        self.facts.metrics.done_at_ms = (at.time_us - self.facts.started_us) / 1_000;
        let (items, fail_item) = (1..=job.config.items, job.config.fail_item);
        let must_fail = items.contains(&fail_item);
        let counted = items.filter(|item| !must_fail || self.facts.delivered.contains(item));
        let expected: u64 = counted.map(|item| u64::from(item).pow(2)).sum();
        self.facts.expected_sum = Some(expected);
        if must_fail && job.error != Some(fail_item) {
            self.violate(&MATCHES_SEQUENTIAL, at, format!("the job ends without the error of item {fail_item}"));
        } else if job.sum != expected {
            self.violate(&MATCHES_SEQUENTIAL, at, format!("the sum is {}, but a plain loop gets {expected}", job.sum));
        }
    }

    fn on_note(&mut self, at: At, note: Note, job: &Job) {
        match note {
            Note::Started => {
                self.facts = Facts { started_us: at.time_us, ..Facts::default() };
                self.is_ordered = job.config.merge == Merge::Ordered;
            }
            Note::Computed { .. } => self.facts.computed += 1,
            Note::Dropped { .. } => self.facts.computed = self.facts.computed.saturating_sub(1),
            Note::Delivered(item) => self.on_delivery(at, item),
            Note::Failed { .. } => self.facts.metrics.errors += 1,
            Note::Finished => self.on_finish(at, job),
            _ => {}
        }
    }

    /// The input is finite, so the job ends if some worker always finishes an item in time.
    fn check_termination(&mut self, at: At, world: &World<Process>) {
        if self.facts.expected_sum.is_some() {
            self.board.meet(&TERMINATION);
        } else if let Some(fault) = Bounds::GENEROUS.node_fault(world, PROCESS) {
            self.board.excuse(&TERMINATION, fault);
        } else if let Some(Process { job: Job { config, .. } }) = world.node(PROCESS) {
            let spread = if config.service == Service::Constant { 1 } else { LONGEST_DRAW };
            let bound_us = 2 * spread * config.item_us.max(config.first_item_us);
            self.board.wait_for(&TERMINATION, at, bound_us, "the process runs", "no item is finished", [PROCESS]);
        }
    }
}

impl Observer<Process> for FanOracle {
    fn observe(&mut self, record: &Record<Process>, world: &World<Process>) {
        let at = At::of(record);
        self.board.observe(at);
        if let Some(Process { job }) = world.node(PROCESS) {
            for note in notes(record) {
                self.on_note(at, note, job);
            }
            if notes(record).any(|note| matches!(note, Note::Started | Note::Computed { .. })) {
                self.facts.work_step = Some(at.step);
                self.board.meet(&TERMINATION);
            }
            let (metrics, has_ended) = (&mut self.facts.metrics, self.facts.expected_sum.is_some());
            let undelivered = self.facts.computed.saturating_sub(metrics.results);
            (metrics.sum, metrics.most_held) = (job.sum, metrics.most_held.max(undelivered));
            metrics.held = if has_ended { 0 } else { undelivered };
            if undelivered > 0 {
                self.board.see(&HELD_BACK, at, |_| format!("a result waits for item {}", job.delivered() + 1));
            }
        }
        self.check_termination(at, world);
    }
}

impl Oracle<Process> for FanOracle {
    fn board(&self) -> Option<&Board> {
        Some(&self.board)
    }

    fn basis(&self, property: &Property, _now_us: u64) -> String {
        match *property {
            IN_ORDER if !self.is_ordered => "an unordered merge promises no order".into(),
            _ => String::new(),
        }
    }
}
