//! A space-time diagram as plain data: a line per process, its events, and the messages between them. Queries give an
//! event's causal past and future, the events concurrent with it, and logical time. A diagram can also be folded and
//! searched.
//!
//! Leslie Lamport, "Time, Clocks, and the Ordering of Events in a Distributed System", CACM 21(7), 1978, Figure 1.
//!
//! Queries see only the diagram: a path of messages that leaves the window and comes back is missed. `left_out` counts
//! the early steps that were omitted.

use super::annotation::{Annotation, Dot};
use crate::narration::Weight;

/// The space-time diagram of a window of a run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SpaceTime {
    /// The names of the processes, by index.
    pub processes: Vec<String>,
    /// The events in execution order, so every cause precedes its effects.
    pub events: Vec<Event>,
    /// The messages.
    pub messages: Vec<Message>,
    /// The number of steps at the start of the window that were omitted because there were too many.
    pub left_out: u64,
    /// The periods in which links were cut, in time order.
    pub outages: Vec<Outage>,
    /// The kinds of message that are drawn faintly.
    pub faint_kinds: &'static [&'static str],
}

/// A period in which the same links are cut.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Outage {
    /// The start, in µs.
    pub from_us: u64,
    /// The end, in µs, or `None` while it lasts.
    pub until_us: Option<u64>,
    /// The sender and receiver of each cut link, sorted.
    pub links: Vec<(u32, u32)>,
}

impl Outage {
    /// Whether messages from one process to another are lost.
    #[must_use]
    pub fn cuts(&self, sender: u32, receiver: u32) -> bool {
        self.links.binary_search(&(sender, receiver)).is_ok()
    }
}

/// An event at a process.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Event {
    /// The index of the process.
    pub process: u32,
    /// The step of the run.
    pub step: u64,
    /// The time, in simulated µs.
    pub time_us: u64,
    /// The description, as a sentence.
    pub text: String,
    /// The label beside the dot, in one or two words.
    pub label: String,
    /// The importance of the event.
    pub weight: Weight,
    /// The singular and plural noun under which the event is counted in a folded mark.
    pub topic: (&'static str, &'static str),
    /// The event's effect on whether the process is running.
    pub standing: ProcessChange,
    /// The event's timestamps.
    pub stamp: Stamp,
    /// The lab's marks. Most events have none.
    pub annotation: Option<Box<Annotation>>,
}

impl Event {
    /// The style of the event's dot.
    #[must_use]
    pub fn dot(&self) -> Dot {
        self.annotation.as_ref().map_or(Dot::Auto, |annotation| annotation.dot)
    }
}

/// Identifies an event while the diagram grows and drops its oldest events.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DotId {
    /// The step of the run.
    pub step: u64,
    /// The position among that step's events.
    pub part: u32,
}

/// An event's effect on whether its process is running.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum ProcessChange {
    /// No change.
    #[default]
    Same,
    /// The process stops.
    Down,
    /// The process starts, and keeps its causal history.
    Up,
    /// The process starts with no causal history, as a new process on the same line.
    Anew,
}

/// An event's timestamps. Those of clocks that the lab does not keep are absent.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Stamp {
    /// The wall clock of the process, in µs since the start of the run. A slow clock starts below zero.
    pub wall_us: Option<i64>,
    /// The Lamport timestamp.
    pub lamport: Option<u64>,
    /// The vector timestamp, by process name. Empty without a vector clock.
    pub vector: Vec<(String, u64)>,
    /// The hybrid logical timestamp: its physical part in µs, and its counter.
    pub hybrid: Option<(i64, u64)>,
}

/// Formats a clock reading in ms, truncated to one decimal: `-12.5`.
#[must_use]
pub fn reading_ms(wall_us: i64) -> String {
    let sign = if wall_us < 0 { "-" } else { "" };
    let tenths = wall_us.unsigned_abs() / 100;
    format!("{sign}{}.{}", tenths / 10, tenths % 10)
}

/// A message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Message {
    /// The id by which commands refer to the message.
    pub id: String,
    /// The kind, or an empty string if it is no longer known.
    pub kind: String,
    /// The sending process.
    pub sender: u32,
    /// The receiving process.
    pub receiver: u32,
    /// The send event, or `None` if it is not in the diagram.
    pub from: Option<u32>,
    /// The receive event, or `None` if it is not in the diagram.
    pub to: Option<u32>,
    /// Whether the message is lost.
    pub lost: bool,
    /// The expected arrival time of a message in flight, in µs. `None` for all other messages.
    pub due_us: Option<u64>,
}

/// The causal relation between two events.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Relation {
    /// The first happened before the second.
    Before,
    /// The second happened before the first.
    After,
    /// They are the same event.
    Equal,
    /// Neither happened before the other.
    Concurrent,
}

/// A time range of a run, in µs, with both ends included.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Window {
    /// The start.
    pub from_us: u64,
    /// The end. A time in the future is clamped to the present.
    pub until_us: u64,
}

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

/// A diagram's precomputed causal graph, which makes repeated queries cheap.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Index {
    /// The events of each process, in order.
    pub lines: Vec<Vec<u32>>,
    /// The events at which each process stops or starts, so that its line can be drawn without scanning the others.
    pub turns: Vec<Vec<u32>>,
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
        let Event { stamp, weight, standing, annotation, .. } = &diagram.events[event as usize];
        if let Some(annotation) = annotation {
            return annotation.dot == Dot::Bubble;
        }

        stamp.lamport.is_some()
            && *weight != Weight::Routine
            && *standing == ProcessChange::Same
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
    /// Returns the events of a step.
    #[must_use]
    pub fn events_of(&self, step: u64) -> std::ops::Range<u32> {
        let start = self.events.partition_point(|event| event.step < step);
        start as u32..self.events.partition_point(|event| event.step <= step) as u32
    }

    /// Returns the id of an event.
    #[must_use]
    pub fn dot(&self, event: u32) -> Option<DotId> {
        let step = self.events.get(event as usize)?.step;
        Some(DotId { step, part: event - self.events_of(step).start })
    }

    /// Returns the event with an id.
    #[must_use]
    pub fn find(&self, dot: DotId) -> Option<u32> {
        self.events_of(dot.step).nth(dot.part as usize)
    }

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
        let mut turns = lines.clone();
        let mut offsets = Vec::with_capacity(self.events.len() + 1);
        let mut causes = Vec::new();
        for (number, event) in (0u32..).zip(&self.events) {
            offsets.push(causes.len() as u32);
            if let Some(line) = lines.get_mut(event.process as usize) {
                if event.standing != ProcessChange::Anew {
                    causes.extend(line.last().copied());
                }
                line.push(number);
                if event.standing != ProcessChange::Same {
                    turns[event.process as usize].push(number);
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

        Index { lines, turns, only_receives: self.only_receives(), offsets, causes }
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

    /// Returns the events that match all of the words, ignoring case. A word may occur in an event's process name, its
    /// sentence, or the kind of a message that it sent or received. An empty query matches nothing.
    #[must_use]
    pub fn search(&self, words: &str) -> Vec<u32> {
        let words: Vec<String> = words.split_whitespace().map(str::to_lowercase).collect();
        if words.is_empty() {
            return Vec::new();
        }

        let mut texts: Vec<String> = Vec::with_capacity(self.events.len());
        for event in &self.events {
            let process = self.processes.get(event.process as usize).map_or("", String::as_str);
            texts.push(format!("{process} {}", event.text).to_lowercase());
        }
        for message in &self.messages {
            for end in [message.from, message.to].into_iter().flatten() {
                if let Some(text) = texts.get_mut(end as usize) {
                    text.push(' ');
                    text.push_str(&message.kind.to_lowercase());
                }
            }
        }

        let found = (0u32..).zip(texts).filter(|(_, text)| words.iter().all(|word| text.contains(word)));
        found.map(|(number, _)| number).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Five events: A1 sends to B2, which sends to C5. A3 and C4 are local events.
    fn five_events() -> SpaceTime {
        let event = |process: u32, step: u64, weight: Weight| Event {
            process,
            step,
            time_us: step * 10,
            text: format!("Event {step}"),
            label: String::new(),
            weight,
            topic: ("event", "events"),
            standing: ProcessChange::Same,
            annotation: None,
            stamp: Stamp::default(),
        };
        let message = |from: u32, to: u32, sender: u32, receiver: u32, kind: &str| Message {
            id: String::new(),
            kind: kind.into(),
            sender,
            receiver,
            from: Some(from),
            to: Some(to),
            lost: false,
            due_us: None,
        };

        SpaceTime {
            processes: ["A", "B", "C"].map(str::to_owned).to_vec(),
            events: [0, 1, 0, 2, 2]
                .iter()
                .zip(1..)
                .map(|(&process, step)| event(process, step, Weight::Event))
                .collect(),
            messages: vec![message(0, 1, 0, 1, "question"), message(1, 4, 1, 2, "answer")],
            ..SpaceTime::default()
        }
    }

    #[test]
    fn events_are_in_the_past_in_the_future_or_concurrent() {
        let diagram = five_events();
        assert_eq!(diagram.past(4), [true, true, false, true, false]);
        assert_eq!(diagram.future(0), [false, true, true, false, true]);
        assert_eq!(diagram.concurrent(2), [false, true, false, true, true]);

        assert_eq!(diagram.relation(0, 4), Relation::Before);
        assert_eq!(diagram.relation(4, 1), Relation::After);
        assert_eq!(diagram.relation(2, 3), Relation::Concurrent);
        assert_eq!(diagram.relation(3, 3), Relation::Equal);
    }

    #[test]
    fn a_missing_event_has_no_past_or_future() {
        let diagram = five_events();
        assert_eq!(
            (diagram.past(9), diagram.future(9), diagram.concurrent(9)),
            (vec![false; 5], vec![false; 5], vec![false; 5])
        );
        assert_eq!(diagram.relation(0, 9), Relation::Concurrent);
        assert_eq!(SpaceTime::default().past(0), []);
    }

    #[test]
    fn a_message_with_an_end_outside_the_diagram_orders_nothing() {
        let mut diagram = five_events();
        diagram.messages[1].from = None;
        assert_eq!(diagram.relation(0, 4), Relation::Concurrent);

        diagram.messages[0].to = None;
        assert_eq!(diagram.relation(0, 1), Relation::Concurrent);
    }

    #[test]
    fn logical_time_increases_along_every_causal_path() {
        let diagram = five_events();
        assert_eq!(diagram.logical_steps(), [0, 1, 1, 0, 2]);
        for (number, event) in diagram.logical_steps().into_iter().enumerate() {
            let past = diagram.past(number as u32);
            let steps = diagram.logical_steps();
            assert!((0..5).all(|other| !past[other] || steps[other] < event));
        }
    }

    #[test]
    fn only_runs_of_routine_events_are_folded() {
        let mut diagram = five_events();
        let folded = diagram.folded(3);
        assert_eq!((folded.marks.len(), folded.arrows), (5, vec![(0, 1, 1), (1, 4, 1)]));

        // Add twelve heartbeats from A to C. They form one run at A, but a milestone splits the run at C.
        diagram.messages.clear();
        for round in 0..12u32 {
            for process in [0, 2] {
                let weight = if process == 2 && round == 6 { Weight::Milestone } else { Weight::Routine };
                let topic = if process == 0 { ("heartbeat", "heartbeats") } else { ("reply", "replies") };
                let step = u64::from(6 + 2 * round + process / 2);
                let text = "beats".into();
                diagram.events.push(Event {
                    process,
                    step,
                    time_us: step * 10,
                    text,
                    weight,
                    topic,
                    ..diagram.events[0].clone()
                });
            }

            let (from, to) = (Some(5 + 2 * round), Some(6 + 2 * round));
            let id = String::new();
            let kind = "heartbeat".into();
            diagram.messages.push(Message { id, kind, sender: 0, receiver: 2, from, to, lost: false, due_us: None });
        }

        let folded = diagram.folded(3);
        assert_eq!(folded.marks.len(), 5 + 1 + 3);
        let labels: Vec<String> = folded.marks[5..].iter().map(|mark| diagram.label(mark)).collect();
        assert_eq!(labels, ["12 heartbeats", "6 replies", "beats", "5 replies"]);
        assert_eq!(folded.arrows, [(5, 6, 6), (5, 7, 1), (5, 8, 5)]);
        assert!(
            folded
                .mark_of
                .iter()
                .enumerate()
                .all(|(event, &mark)| { folded.marks[mark as usize].events.contains(&(event as u32)) })
        );

        // Runs below the minimum length are not folded.
        assert_eq!(diagram.folded(100).marks.len(), diagram.events.len());
    }

    #[test]
    fn a_search_matches_only_events_with_every_word() {
        let diagram = five_events();
        assert_eq!(diagram.search("event 4"), [3]);
        assert_eq!(diagram.search("a EVENT"), [0, 1, 2, 4], "the kind of a message counts as well");
        assert_eq!(diagram.search("Question"), [0, 1]);
        assert_eq!(diagram.search("  "), []);
        assert_eq!(diagram.search("nothing like it"), []);
    }
}
