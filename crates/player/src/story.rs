//! Keeps the story's log in step with the run.

use std::sync::Arc;

use session::Session;
use session::story_log::{LOOKBACK_STEPS, caption_at, milestones_before, trim};
use view::Sentence;
use view::narration::Weight;

/// During playback, the log grows at most this often.
const UPDATE_MS: f64 = 110.0;
/// Jumps that follow each other within this time are a scrub, and the log waits until it ends.
pub(crate) const SCRUB_MS: f64 = 150.0;
/// A move by more steps than this is a jump.
const JUMP_STEPS: u64 = 40;
/// The steps that a rebuild reads first. They are within the timeline's `RECENT_STEPS`, which are cheap to read.
const NEAR_STEPS: u64 = 750;
/// If those have fewer sentences than this, it reads [`LOOKBACK_STEPS`].
const SENTENCES_MIN: usize = 40;

/// The narration of one run.
#[derive(Default)]
pub(crate) struct Story {
    log: Arc<Vec<Sentence>>,
    turning_point: Option<Sentence>,
    /// The log is complete from this step.
    first_step: u64,
    /// The last step that was read, or `None` if the log has to be rebuilt.
    last_step: Option<u64>,
    updated_ms: f64,
    /// The time of the latest move, if that was a jump.
    jumped_ms: Option<f64>,
    is_scrubbing: bool,
}

impl Story {
    pub const fn log(&self) -> &Arc<Vec<Sentence>> {
        &self.log
    }

    pub const fn turning_point(&self) -> Option<&Sentence> {
        self.turning_point.as_ref()
    }

    pub const fn is_scrubbing(&self) -> bool {
        self.is_scrubbing
    }

    /// Makes the next update rebuild the log, because the run itself has changed.
    pub const fn invalidate(&mut self) {
        self.last_step = None;
    }

    /// Whether a frame should update the story. A frame that is busy with labels does so only if the story is overdue.
    pub fn is_due(&self, now_ms: f64, is_busy: bool) -> bool {
        now_ms - self.updated_ms >= if is_busy { 2.0 * UPDATE_MS } else { UPDATE_MS }
    }

    /// Notes a move outside of playback, which may be part of a scrub.
    pub fn on_seek(&mut self, step: u64, now_ms: f64) {
        let is_jump = self.last_step.is_some_and(|last| last.abs_diff(step) > JUMP_STEPS);
        self.is_scrubbing = is_jump && self.jumped_ms.is_some_and(|then_ms| now_ms - then_ms < SCRUB_MS);
        self.jumped_ms = is_jump.then_some(now_ms);
    }

    /// Whether the jump at this time was the last one of a scrub.
    pub fn ends_scrub(&self, jumped_ms: f64) -> bool {
        self.is_scrubbing && self.jumped_ms == Some(jumped_ms)
    }

    /// Whether the log can reach a step without a rebuild. After a rewind, it keeps the future that it already has.
    pub fn covers(&self, step: u64) -> bool {
        match self.last_step {
            Some(last) if step < last => self.first_step <= step && !self.log.is_empty(),
            Some(last) => step <= last + LOOKBACK_STEPS,
            None => false,
        }
    }

    pub fn update(&mut self, session: &Session, now_ms: f64) {
        let step = session.step_count();
        let sentences = if self.covers(step) { self.read_new(session) } else { self.start_over(session) };
        let mut violations = session.violations();
        violations.retain(|violation| violation.step <= step && !self.log.contains(violation));
        if !sentences.is_empty() || !violations.is_empty() {
            let log = Arc::make_mut(&mut self.log);
            log.extend(sentences);
            for violation in violations {
                log.insert(log.partition_point(|sentence| sentence.step <= violation.step), violation);
            }
            self.first_step = trim(log).unwrap_or(self.first_step);
        }
        self.turning_point = caption_at(&self.log, step).cloned();
        (self.updated_ms, self.is_scrubbing) = (now_ms, false);
    }

    fn read_new(&mut self, session: &Session) -> Vec<Sentence> {
        let (last, step) = (self.last_step.unwrap_or(0), session.step_count());
        self.last_step = Some(last.max(step));
        narrate(session, last + 1, step)
    }

    /// Empties the log, and returns the sentences that lead up to the present.
    fn start_over(&mut self, session: &Session) -> Vec<Sentence> {
        let step = session.step_count();
        let near = step.saturating_sub(NEAR_STEPS) + 1;
        let mut sentences = narrate(session, near, step);
        if sentences.len() < SENTENCES_MIN {
            sentences.splice(..0, narrate(session, step.saturating_sub(LOOKBACK_STEPS) + 1, near - 1));
        }
        self.log = Arc::default();
        (self.first_step, self.last_step) = (sentences.first().map_or(step, |first| first.step), Some(step));
        if !sentences.iter().any(|sentence| sentence.weight == Weight::Milestone) {
            sentences.splice(..0, milestones_before(session, self.first_step));
        }
        sentences
    }
}

fn narrate(session: &Session, first_step: u64, last_step: u64) -> Vec<Sentence> {
    let sentences = (first_step..=last_step).filter_map(|step| session.sentence(step));
    sentences.filter(|sentence| sentence.weight > Weight::Routine).collect()
}
