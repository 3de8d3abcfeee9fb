//! The bounded log of sentences that the page shows, and the caption that is picked from it.

use view::Sentence;
use view::narration::Weight;
use view::timeline::{JumpKind, Target};

use crate::session::Session;

/// The most steps that are read to rebuild the log after a jump.
pub const LOOKBACK_STEPS: u64 = 3_000;
/// How many recent sentences the log keeps. It keeps as many older milestones again.
const LINES_MAX: usize = 200;
/// How many milestones are looked up from before the steps that are read.
const MILESTONES_MAX: usize = 6;

/// The caption at a step: the latest milestone up to it or, before the first milestone, the latest sentence.
#[must_use]
pub fn caption_at(log: &[Sentence], step: u64) -> Option<&Sentence> {
    let mut past = log.iter().rev().filter(|sentence| sentence.step <= step);
    let last = past.clone().next();
    past.find(|sentence| sentence.weight == Weight::Milestone).or(last)
}

/// The caption below the timeline at each of these times; empty before the first event.
pub fn captions(session: &mut Session, times_us: &[u64]) -> Vec<String> {
    let mut texts = Vec::new();
    let mut caption: Option<Sentence> = None;
    let mut read_step = 0;
    for &at_us in times_us {
        session.seek(at_us);
        let step = session.step_count();
        // A clip moves forward in small strides, so only the steps since the previous frame are read.
        let mut log = Vec::from_iter(caption.take());
        if step < read_step || step > read_step + LOOKBACK_STEPS {
            read_step = step.saturating_sub(LOOKBACK_STEPS);
            log = milestones_before(session, read_step + 1);
        }
        let sentences = (read_step + 1..=step).filter_map(|step| session.sentence(step));
        log.extend(sentences.filter(|sentence| sentence.weight > Weight::Routine));
        for violation in session.violations() {
            log.insert(log.partition_point(|sentence| sentence.step <= violation.step), violation);
        }
        read_step = step;
        caption = caption_at(&log, step).cloned();
        texts.push(caption.as_ref().map(|sentence| sentence.text.clone()).unwrap_or_default());
    }
    texts
}

/// The last few milestones before a step that the timeline knows of, oldest first.
#[must_use]
pub fn milestones_before(session: &Session, step: u64) -> Vec<Sentence> {
    let strip = session.strip();
    let mut now = (session.time_us(), step);
    let mut found: Vec<Sentence> = Vec::new();
    for _ in 0..MILESTONES_MAX {
        let Some(Target { at_us, step: Some(before) }) = strip.before(JumpKind::Any, now) else { break };
        now = (at_us, before);
        found.extend(session.sentence(before).filter(|sentence| sentence.weight == Weight::Milestone));
    }
    found.reverse();
    found
}

/// Drops old sentences; milestones are kept longer. If it drops any, returns the step from which the log is still complete.
pub fn trim(log: &mut Vec<Sentence>) -> Option<u64> {
    let excess = log.len().checked_sub(LINES_MAX + 1)? + 1;
    let from = log[excess].step;
    let mut place = 0;
    log.retain(|sentence| {
        place += 1;
        place > excess || sentence.weight == Weight::Milestone
    });
    log.drain(..log.len().saturating_sub(2 * LINES_MAX));
    Some(from)
}

#[cfg(test)]
mod tests {
    use view::narration::Statement;

    use super::*;

    /// One sentence for each of the steps from 1 to `count`.
    fn log(count: u64, is_milestone: fn(u64) -> bool) -> Vec<Sentence> {
        let weight = |step| if is_milestone(step) { Weight::Milestone } else { Weight::Event };
        (1..=count).map(|step| Sentence::new(step, step, weight(step), Statement::default())).collect()
    }

    #[test]
    fn the_caption_is_the_latest_milestone_or_else_the_latest_sentence() {
        let log = log(9, |step| step == 3 || step == 7);
        let captions = [0, 2, 3, 6, 9].map(|step| caption_at(&log, step).map(|sentence| sentence.step));
        assert_eq!(captions, [None, Some(2), Some(3), Some(3), Some(7)]);
    }

    #[test]
    fn trimming_keeps_recent_sentences_and_older_milestones() {
        assert_eq!(trim(&mut log(200, |_| false)), None);
        let mut long = log(210, |step| step == 4);
        assert_eq!(trim(&mut long), Some(11));
        assert_eq!((long.len(), long[0].step, long[1].step), (201, 4, 11));
    }

    #[test]
    fn a_log_of_milestones_is_bounded_too() {
        let mut long = log(1_000, |_| true);
        assert_eq!(trim(&mut long), Some(801));
        assert_eq!((long.len(), long[0].step), (400, 601));
    }
}
