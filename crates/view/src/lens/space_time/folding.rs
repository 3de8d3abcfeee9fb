//! Folds runs of routine events, such as heartbeats, into single marks of a space-time diagram.

use super::SpaceTime;
use crate::narration::Weight;

/// A single event, or consecutive events of one process that are drawn as one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mark {
    /// The index of the process.
    pub process: u32,
    /// The events, at least one.
    pub events: Vec<u32>,
}

/// A diagram with its routine events folded.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Folded {
    /// The marks to draw, ordered by their first event.
    pub marks: Vec<Mark>,
    /// The index of each event's mark.
    pub mark_of: Vec<u32>,
    /// The messages between marks, merged per pair: the sending mark, the receiving mark and the number of messages.
    pub arrows: Vec<(u32, u32, u32)>,
}

impl SpaceTime {
    /// Folds each run of at least `run_length_min` consecutive routine events of one process into one mark.
    #[must_use]
    pub fn folded(&self, run_length_min: usize) -> Folded {
        let marks = self.marks(run_length_min);

        let mut mark_of = vec![0; self.events.len()];
        for (index, mark) in (0u32..).zip(&marks) {
            for &event in &mark.events {
                mark_of[event as usize] = index;
            }
        }

        let arrows = self.arrows(&mark_of);
        Folded { marks, mark_of, arrows }
    }

    /// Groups the events into marks, ordered by their first event.
    fn marks(&self, run_length_min: usize) -> Vec<Mark> {
        // Each mark is stored at the index of its first event.
        let mut marks: Vec<Option<Mark>> = self.events.iter().map(|_| None).collect();
        let mut close_run = |process: u32, run: &[u32]| {
            let size = if run.len() >= run_length_min.max(2) { run.len() } else { 1 };
            for events in run.chunks(size) {
                marks[events[0] as usize] = Some(Mark { process, events: events.to_vec() });
            }
        };

        let mut open_runs: Vec<Vec<u32>> = vec![Vec::new(); self.processes.len()];
        for (number, event) in (0u32..).zip(&self.events) {
            let Some(run) = open_runs.get_mut(event.process as usize) else { continue };
            if event.weight == Weight::Routine && event.annotation.is_none() {
                run.push(number);
            } else {
                close_run(event.process, &std::mem::take(run));
                close_run(event.process, &[number]);
            }
        }
        for (process, run) in (0u32..).zip(open_runs) {
            close_run(process, &run);
        }

        marks.into_iter().flatten().collect()
    }

    /// Counts the messages between each pair of marks.
    fn arrows(&self, mark_of: &[u32]) -> Vec<(u32, u32, u32)> {
        // Packing each pair into a `u64` reuses a sort that is already in the binary.
        let mark = |event: u32| u64::from(mark_of[event as usize]);
        let ends = self.messages.iter().filter_map(|message| message.from.zip(message.to));
        let mut pairs: Vec<u64> = ends.map(|(from, to)| mark(from) << 32 | mark(to)).collect();
        pairs.sort_unstable();

        let mut arrows: Vec<(u32, u32, u32)> = Vec::new();
        for (from, to) in pairs.into_iter().map(|pair| ((pair >> 32) as u32, pair as u32)) {
            match arrows.last_mut() {
                Some((last_from, last_to, count)) if (*last_from, *last_to) == (from, to) => *count += 1,
                _ => arrows.push((from, to, 1)),
            }
        }
        arrows
    }

    /// Returns a mark's label: the sentence of its only event, or counts by topic, such as `9 heartbeats, 1 disk sync`.
    #[must_use]
    pub fn label(&self, mark: &Mark) -> String {
        if let [event] = mark.events[..] {
            return self.events[event as usize].text.clone();
        }

        let mut counts: Vec<((&str, &str), u32)> = Vec::new();
        for &event in &mark.events {
            let topic = self.events[event as usize].topic;
            match counts.iter_mut().find(|(known, _)| *known == topic) {
                Some((_, count)) => *count += 1,
                None => counts.push((topic, 1)),
            }
        }

        counts.sort_by_key(|&(_, count)| std::cmp::Reverse(count));
        let phrases =
            counts.into_iter().map(|((one, many), count)| format!("{count} {}", if count == 1 { one } else { many }));
        phrases.collect::<Vec<_>>().join(", ")
    }
}
