//! Causal queries on a space-time diagram: happened-before, concurrency and logical time.

use super::{Event, Message, ProcessChange, Relation, SpaceTime};
use crate::lens::annotation::Dot;
use crate::narration::Weight;

/// A diagram's precomputed causal graph, which makes repeated queries cheap.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Index {
    /// The events of each process, in order.
    pub lines: Vec<Vec<u32>>,
    /// The events at which each process stops or starts, so that its line can be drawn without scanning all events.
    pub transitions: Vec<Vec<u32>>,
    /// For each event, whether it receives a message and sends none.
    pub only_receives: Vec<bool>,
    /// The offset of each event's direct causes in `causes`, followed by the total length.
    offsets: Vec<u32>,
    /// The direct causes of all events, concatenated.
    causes: Vec<u32>,
}

impl Index {
    /// Returns an event's direct causes: the previous event of its process, and the sends of the messages that it
    /// received.
    #[must_use]
    pub fn causes(&self, event: u32) -> &[u32] {
        let offset = |index: usize| self.offsets.get(index).map_or(self.causes.len(), |&offset| offset as usize);
        &self.causes[offset(event as usize)..offset(event as usize + 1)]
    }

    /// Whether an event is a timestamped send or local event that is not routine. An annotated event counts only if it
    /// has a speech bubble.
    #[must_use]
    pub fn is_authored(&self, diagram: &SpaceTime, event: u32) -> bool {
        let Event { stamp, weight, process_change, annotation, .. } = &diagram.events[event as usize];
        if let Some(annotation) = annotation {
            return annotation.dot == Dot::Bubble;
        }

        stamp.lamport.is_some()
            && *weight != Weight::Routine
            && *process_change == ProcessChange::Same
            && !self.only_receives[event as usize]
    }

    /// The number of events.
    const fn count(&self) -> usize {
        self.offsets.len().saturating_sub(1)
    }

    /// Returns, for each event, whether it happened before `event`. As with the other queries, all flags are false if
    /// `event` is not in the diagram.
    #[must_use]
    pub fn past(&self, event: u32) -> Vec<bool> {
        let mut past = vec![false; self.count()];
        // Causes precede their effects, so one backward pass is enough.
        for number in (0..self.count().min(event as usize + 1)).rev() {
            if number == event as usize || past[number] {
                for &cause in self.causes(number as u32) {
                    past[cause as usize] = true;
                }
            }
        }
        past
    }

    /// Returns, for each event, whether `event` happened before it.
    #[must_use]
    pub fn future(&self, event: u32) -> Vec<bool> {
        let mut future = vec![false; self.count()];
        for number in event as usize + 1..self.count() {
            future[number] = self.causes(number as u32).iter().any(|&cause| cause == event || future[cause as usize]);
        }
        future
    }

    /// Returns, for each event, whether it is concurrent with `event`.
    #[must_use]
    pub fn concurrent(&self, event: u32) -> Vec<bool> {
        let (past, future) = (self.past(event), self.future(event));
        let exists = (event as usize) < self.count();
        (0u32..)
            .zip(past.iter().zip(&future))
            .map(|(number, (before, after))| exists && !before && !after && number != event)
            .collect()
    }

    /// Returns each event's logical time: the length of the longest causal chain that ends in it, from 0. On this
    /// scale, every message goes at least one step forward.
    #[must_use]
    pub fn logical_steps(&self) -> Vec<u32> {
        let mut steps: Vec<u32> = Vec::with_capacity(self.count());
        for event in 0..self.count() as u32 {
            steps.push(self.causes(event).iter().map(|&cause| steps[cause as usize] + 1).max().unwrap_or(0));
        }
        steps
    }

    /// Returns each event's column for drawing. Like [`Self::logical_steps`], except that a process that starts with no
    /// causal history is still placed after the earlier events on its line.
    #[must_use]
    pub fn columns(&self) -> Vec<u32> {
        let mut line_of = vec![0u32; self.count()];
        for (process, line) in (0u32..).zip(&self.lines) {
            for &event in line {
                line_of[event as usize] = process;
            }
        }

        let mut columns = vec![0u32; self.count()];
        let mut newest = vec![None; self.lines.len()];
        for event in 0..self.count() {
            let previous = newest.get_mut(line_of[event] as usize).and_then(|slot| slot.replace(event as u32));
            let causes = self.causes(event as u32).iter().copied().chain(previous);
            columns[event] = causes.map(|cause| columns[cause as usize] + 1).max().unwrap_or(0);
        }
        columns
    }
}

impl SpaceTime {
    /// Builds the index for causal queries.
    #[must_use]
    pub fn index(&self) -> Index {
        // The causes of all events share one vector, so count each event's received messages first.
        let send_and_receive = |message: &Message| message.from.zip(message.to).filter(|(from, to)| from < to);
        let mut received = vec![0u32; self.events.len() + 1];
        for (_, to) in self.messages.iter().filter_map(send_and_receive) {
            if let Some(count) = received.get_mut(to as usize) {
                *count += 1;
            }
        }

        let mut lines: Vec<Vec<u32>> = vec![Vec::new(); self.processes.len()];
        let mut transitions = lines.clone();
        let mut offsets = Vec::with_capacity(self.events.len() + 1);
        let mut causes = Vec::new();
        for (number, event) in (0u32..).zip(&self.events) {
            offsets.push(causes.len() as u32);
            if let Some(line) = lines.get_mut(event.process as usize) {
                if event.process_change != ProcessChange::Replaced {
                    causes.extend(line.last().copied());
                }
                line.push(number);
                if event.process_change != ProcessChange::Same {
                    transitions[event.process as usize].push(number);
                }
            }

            // Reserve a slot for each send. From here on, `received` holds the event's next free slot.
            let count = received[number as usize];
            received[number as usize] = causes.len() as u32;
            causes.resize(causes.len() + count as usize, 0);
        }
        offsets.push(causes.len() as u32);

        for (from, to) in self.messages.iter().filter_map(send_and_receive) {
            if (to as usize) < self.events.len() {
                let slot = &mut received[to as usize];
                causes[*slot as usize] = from;
                *slot += 1;
            }
        }

        Index { lines, transitions, only_receives: self.only_receives(), offsets, causes }
    }

    /// Returns, for each event, whether it receives a message and sends none.
    fn only_receives(&self) -> Vec<bool> {
        let receives = self.messages.iter().filter_map(|message| Some((message.to?, true)));
        let sends = self.messages.iter().filter_map(|message| Some((message.from?, false)));

        let mut only_receives = vec![false; self.events.len()];
        for (event, value) in receives.chain(sends) {
            if let Some(slot) = only_receives.get_mut(event as usize) {
                *slot = value;
            }
        }
        only_receives
    }

    /// Returns an event's direct causes; see [`Index::causes`].
    #[must_use]
    pub fn causes(&self, event: u32) -> Vec<u32> {
        self.index().causes(event).to_vec()
    }

    /// Returns an event's causal past; see [`Index::past`].
    #[must_use]
    pub fn past(&self, event: u32) -> Vec<bool> {
        self.index().past(event)
    }

    /// Returns an event's causal future; see [`Index::future`].
    #[must_use]
    pub fn future(&self, event: u32) -> Vec<bool> {
        self.index().future(event)
    }

    /// Returns the events that are concurrent with an event; see [`Index::concurrent`].
    #[must_use]
    pub fn concurrent(&self, event: u32) -> Vec<bool> {
        self.index().concurrent(event)
    }

    /// Returns each event's logical time; see [`Index::logical_steps`].
    #[must_use]
    pub fn logical_steps(&self) -> Vec<u32> {
        self.index().logical_steps()
    }

    /// Returns the causal relation of `first` to `second`.
    #[must_use]
    pub fn relation(&self, first: u32, second: u32) -> Relation {
        let before = |first: u32, second: u32| self.past(second).get(first as usize).copied().unwrap_or(false);
        match (first == second, first < second) {
            (true, _) => Relation::Equal,
            (false, true) if before(first, second) => Relation::Before,
            (false, false) if before(second, first) => Relation::After,
            (false, _) => Relation::Concurrent,
        }
    }
}
