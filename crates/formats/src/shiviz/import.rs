//! Parses the events of one execution of a ShiViz log.

use std::collections::BTreeMap;
use std::ops::Range;

use algorithms::clocks::{Order, VectorClock};
use regex_lite::Regex;
use sim::NodeId;
use sim::order::sorted_pairs;
use view::lens::space_time::{Event, Message, ProcessChange, SpaceTime, Stamp};
use view::narration::Weight;

use super::Hosts;
use super::formats::after_clock;
use lab::InputError;
use lab::input::json::parse;
use lab::input::text::isolate;

/// The maximum number of events in an execution.
const EVENTS_MAX: usize = 200_000;

/// The maximum number of malformed lines in an execution.
const MALFORMED_MAX: usize = 1_000_000;

/// The words with which common runtimes begin a stack trace, besides the name of an exception.
const TRACE_STARTS: [&str; 6] = ["goroutine ", "panic: ", "Traceback (", "Caused by: ", "thread '", "stack backtrace:"];

/// An imported execution.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Imported {
    /// The names of the hosts that have events or appear in clocks.
    pub hosts: Vec<String>,
    /// The events, in log order.
    pub events: Vec<ImportedEvent>,
    /// Problems, in line order. Anything in the log that is missing from `events` is reported here.
    pub malformed: Vec<Malformed>,
}

/// One event of a log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ImportedEvent {
    /// The index of the file that contains the event.
    pub file: u32,
    /// The 1-based line on which the event starts.
    pub line: u32,
    /// The index of the event's host.
    pub host: u32,
    /// The event's vector clock.
    pub clock: VectorClock,
    /// The event's text.
    pub text: String,
}

/// A problem with one line of a log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Malformed {
    /// The index of the file.
    pub file: u32,
    /// The 1-based line number.
    pub line: u32,
    /// A description of the problem.
    pub problem: String,
}

/// One execution of a log.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Execution {
    /// The `trace` group of the preceding delimiter. Empty if there is no such group or no
    /// preceding delimiter.
    pub label: String,
    /// The execution's contents. The text before the first delimiter may have no events.
    pub log: Imported,
}

/// Tracks which lines belong to events, and reports the others as malformed.
#[derive(Debug)]
struct LineTracker<'a> {
    text: &'a str,
    file: u32,
    /// The scan position and its line number.
    at: usize,
    line: u32,
    /// The offset at which the last event ended.
    end: usize,
}

impl<'a> LineTracker<'a> {
    /// Advances to an event that spans `start..end`, reporting earlier lines that belong to no
    /// event. Returns the event's first line number.
    fn advance(&mut self, start: usize, end: usize, malformed: &mut Vec<Malformed>) -> u32 {
        // The scan starts on the first line of the previous event, or of the file.
        while let Some(length) = self.text[self.at..].find('\n').filter(|length| self.at + length < start) {
            let line_end = self.at + length;
            self.report(line_end, malformed);
            self.at = line_end + 1;
            self.line += 1;
        }
        if start == self.text.len() {
            self.report(start, malformed);
        }
        self.end = end;
        self.line
    }

    fn report(&self, line_end: usize, malformed: &mut Vec<Malformed>) {
        let touched = self.end > self.at;
        if !touched && malformed.len() <= MALFORMED_MAX && !self.text[self.at..line_end].trim().is_empty() {
            malformed.push(Malformed { file: self.file, line: self.line, problem: "belongs to no event".into() });
        }
    }
}

/// Collects the events of one execution, file by file.
#[derive(Debug, Default)]
pub(super) struct Reader {
    hosts: Hosts,
    pub(super) events: Vec<ImportedEvent>,
    pub(super) malformed: Vec<Malformed>,
}

/// Returns whether a line is indented, and so continues the previous line's text.
fn is_continuation(line: &str) -> bool {
    line.starts_with([' ', '\t']) && !line.trim().is_empty() && after_clock(line).is_none()
}

/// Returns whether a line begins a stack trace, whose later lines may be blank or not indented.
fn starts_trace(line: &str) -> bool {
    let first_word = line.split([':', ' ']).next().unwrap_or_default();
    TRACE_STARTS.iter().any(|start| line.starts_with(start))
        || first_word.ends_with("Error")
        || first_word.ends_with("Exception")
}

/// Returns whether a line has a clock, or begins like one that is damaged.
fn may_be_event(line: &str) -> bool {
    after_clock(line).is_some() || line.split_once(" {\"").is_some_and(|(host, _)| !host.contains(' '))
}

/// Returns the length of the indented lines and stack traces that follow a text, each with the line feed before it.
fn continuation_length<'a>(text: &str, lines: impl Iterator<Item = &'a str>) -> usize {
    let (mut length, mut blanks, mut in_trace) = (0, 0, starts_trace(text));
    for line in lines {
        in_trace |= starts_trace(line);
        if line.trim().is_empty() {
            blanks += 1 + line.len();
        } else if (blanks == 0 && is_continuation(line)) || (in_trace && !may_be_event(line)) {
            length += std::mem::take(&mut blanks) + 1 + line.len();
        } else {
            break;
        }
    }
    length
}

/// Extends an event's text over its continuation lines. `free` is the range that no other event
/// occupies.
fn extend_over_continuations(
    log: &str,
    mut text: Range<usize>,
    whole: &Range<usize>,
    free: &Range<usize>,
) -> Range<usize> {
    if text.end == whole.end {
        let following = log[text.end..free.end].strip_prefix('\n').unwrap_or_default().split_inclusive('\n');
        // A line that runs into the next event belongs to that event.
        let lines = following.map_while(|line| line.strip_suffix('\n').or((free.end == log.len()).then_some(line)));
        text.end += continuation_length(&log[text.clone()], lines);
    }
    if text.start > whole.start || !log[free.start..text.start].ends_with('\n') {
        return text;
    }
    // The text comes first, so the regex has matched only its last line.
    let last_line = log[text.clone()].lines().next().unwrap_or_default();
    let (mut at, mut is_continued, mut below_trace) = (text.start, is_continuation(last_line), starts_trace(last_line));
    for line in log[free.start..text.start - 1].rsplit('\n').take_while(|line| !may_be_event(line)) {
        at = at.saturating_sub(line.len() + 1);
        if line.trim().is_empty() {
            is_continued = false;
        } else if is_continued || below_trace || starts_trace(line) {
            (text.start, is_continued, below_trace) = (at, is_continuation(line), starts_trace(line));
        }
    }
    text
}

impl Reader {
    /// Parses a part of a file that starts on `first_line`. Returns the line of the first event
    /// with continuation lines.
    pub(super) fn read(
        &mut self,
        file: u32,
        log: &str,
        first_line: u32,
        regex: &Regex,
    ) -> Result<Option<u32>, InputError> {
        let (mut lines, mut continued) = (LineTracker { text: log, file, at: 0, line: first_line, end: 0 }, None);
        let mut matches = regex.captures_iter(log).peekable();
        while let Some(found) = matches.next() {
            let group = |name: &str| found.name(name).map_or("", |part| part.as_str());
            let whole = found.get(0).map_or(0..0, |whole| whole.range());
            let next = matches.peek().and_then(|next| next.get(0)).map_or(log.len(), |next| next.start());
            let matched = found.name("event").map_or(whole.end..whole.end, |event| event.range());
            let text = extend_over_continuations(log, matched.clone(), &whole, &(lines.end..next));
            let line = lines.advance(whole.start.min(text.start), whole.end.max(text.end), &mut self.malformed);
            if text != matched {
                continued.get_or_insert(line);
            }
            if let Err(error) = self.add_event(file, line, group("host").trim(), group("clock"), &log[text]) {
                let InputError { place, problem } = error;
                let problem = if place.is_empty() { problem } else { format!("{place}: {problem}") };
                self.malformed.push(Malformed { file, line, problem });
            }
            self.check_limits()?;
        }
        lines.advance(log.len(), log.len(), &mut self.malformed);
        self.check_limits().map(|()| continued)
    }

    fn check_limits(&self) -> Result<(), InputError> {
        if self.events.len() > EVENTS_MAX {
            return Err(InputError::new("", format!("there are more than {EVENTS_MAX} events")));
        }
        if self.malformed.len() > MALFORMED_MAX {
            let first = self.malformed[0].line;
            return Err(InputError::new(
                "",
                format!("more than {MALFORMED_MAX} lines cannot be read, the first is line {first}"),
            ));
        }
        Ok(())
    }

    fn add_event(&mut self, file: u32, line: u32, host: &str, clock: &str, text: &str) -> Result<(), InputError> {
        if host.is_empty() {
            return Err(InputError::new("", "has no host"));
        }
        if text.split_once(" {").is_some_and(|(host, _)| !host.contains(' '))
            && after_clock(text.trim_end()) == Some("")
        {
            return Err(InputError::new("", "has another host and clock in place of the event's text"));
        }
        // TLA+ escapes its quotes with backslashes.
        let problem = format!("the clock of {host} is not JSON");
        let value = parse(clock.as_bytes(), &problem)
            .or_else(|error| parse(clock.replace("\\\"", "\"").as_bytes(), "").map_err(|_| error))?;
        let number = self.hosts.number(host)?;
        let clock = self.hosts.clock(&value).map_err(|error| error.within("the clock"))?;
        if clock.get(number) == 0 {
            return Err(InputError::new("", format!("the clock of {host} does not count its own events")));
        }
        self.events.push(ImportedEvent { file, line, host: number.0, clock, text: text.trim().to_owned() });
        Ok(())
    }

    /// Checks that the clocks are consistent, and drops duplicate events.
    pub(super) fn finish(mut self, file_names: &[&str]) -> Imported {
        let mut chains: Vec<BTreeMap<u64, u32>> = vec![BTreeMap::new(); self.hosts.names.len()];
        let mut kept: Vec<ImportedEvent> = Vec::with_capacity(self.events.len());
        for event in self.events {
            let own = event.clock.get(NodeId(event.host));
            let chain = &mut chains[event.host as usize];
            if let Some(&other) = chain.get(&own) {
                let (host, ImportedEvent { file, line, .. }) =
                    (&self.hosts.names[event.host as usize], &kept[other as usize]);
                let of =
                    if *file == event.file { String::new() } else { format!(" of {}", file_names[*file as usize]) };
                let problem = format!("event {own} of {host} is in line {line}{of} already");
                self.malformed.push(Malformed { file: event.file, line: event.line, problem });
            } else {
                chain.insert(own, kept.len() as u32);
                kept.push(event);
            }
        }
        for (host, chain) in chains.iter().enumerate() {
            let name = &self.hosts.names[host];
            let (mut expected, mut before): (u64, Option<&VectorClock>) = (1, None);
            for (&own, &number) in chain {
                let event = &kept[number as usize];
                let mut report =
                    |problem: String| self.malformed.push(Malformed { file: event.file, line: event.line, problem });
                if own != expected {
                    report(format!("event {own} of {name} follows event {}", expected - 1));
                }
                if before.is_some_and(|before| !before.at_most(&event.clock)) {
                    report(format!("event {own} of {name} has forgotten what event {} knew", expected - 1));
                }
                for (other, count) in event.clock.entries() {
                    let news = before.is_none_or(|before| before.get(other) < count) && other.index() != host;
                    let known = news.then(|| chains[other.index()].get(&count)).flatten();
                    let other_name = &self.hosts.names[other.index()];
                    match known {
                        None if news => {
                            report(format!(
                                "event {own} of {name} knows of event {count} of {other_name}, which is not here"
                            ));
                        }
                        Some(&cause) if !kept[cause as usize].clock.at_most(&event.clock) => {
                            report(format!(
                                "event {own} of {name} knows of event {count} of {other_name}, but not of all that it knew"
                            ));
                        }
                        Some(&cause) if kept[cause as usize].clock == event.clock => {
                            report(format!(
                                "event {own} of {name} knows of event {count} of {other_name}, which knows of it in turn"
                            ));
                        }
                        _ => {}
                    }
                }
                (expected, before) = (own.saturating_add(1), Some(&event.clock));
            }
        }
        self.malformed.sort_by_key(|bad| (bad.file, bad.line));
        Imported { hosts: self.hosts.names, events: kept, malformed: self.malformed }
    }
}

impl Imported {
    /// Counts the lines and unreadable events that were dropped. The other problems are only
    /// reported.
    #[must_use]
    pub fn left_out(&self) -> usize {
        let kept = sorted_pairs(self.events.iter().map(|event| (event.file, event.line)));
        self.malformed.iter().filter(|bad| kept.binary_search(&(bad.file, bad.line)).is_err()).count()
    }

    /// Returns the causal order of two events.
    #[must_use]
    pub fn order(&self, first: u32, second: u32) -> Order {
        self.events[first as usize].clock.compare(&self.events[second as usize].clock)
    }

    /// Counts the hosts that have events.
    #[must_use]
    pub fn hosts_with_events(&self) -> usize {
        self.events.iter().map(|event| event.host).collect::<sim::Set<_>>().len()
    }

    /// Returns each host's events in local order, as pairs of the host's own clock entry and the
    /// event's index.
    fn chains(&self) -> Vec<Vec<(u64, u32)>> {
        let mut chains: Vec<BTreeMap<u64, u32>> = vec![BTreeMap::new(); self.hosts.len()];
        for (number, event) in (0u32..).zip(&self.events) {
            chains[event.host as usize].insert(event.clock.get(NodeId(event.host)), number);
        }
        let list = |chain: &BTreeMap<u64, u32>| chain.iter().map(|(&own, &number)| (own, number)).collect();
        chains.iter().map(list).collect()
    }

    /// Counts the pairs of concurrent events: all pairs minus the causally ordered ones.
    #[must_use]
    pub fn concurrent_pairs(&self) -> u64 {
        let chains = self.chains();
        let mut ordered = 0;
        for event in &self.events {
            for (host, count) in event.clock.entries() {
                let chain = &chains[host.index()];
                ordered += chain.partition_point(|&(own, _)| own <= count) as u64;
            }
            // Exclude the event itself.
            ordered -= 1;
        }
        let count = self.events.len() as u64;
        (count * count.saturating_sub(1) / 2).saturating_sub(ordered)
    }

    /// Infers messages from the clocks, as (send, receive) event indices.
    ///
    /// An event receives from each event that it newly knows of, unless it also learns of that
    /// event through another. A message that carries no new knowledge leaves no trace in the
    /// clocks.
    #[must_use]
    pub fn messages(&self) -> Vec<(u32, u32)> {
        let chains = self.chains();
        let mut messages = Vec::new();
        for chain in &chains {
            let mut before: Option<&VectorClock> = None;
            for &(_, number) in chain {
                let event = &self.events[number as usize];
                let news: Vec<(NodeId, u64, u32)> = event
                    .clock
                    .entries()
                    .filter(|(host, count)| {
                        host.0 != event.host && before.is_none_or(|before| before.get(*host) < *count)
                    })
                    .filter_map(|(host, count)| {
                        let chain = &chains[host.index()];
                        let place = chain.partition_point(|&(own, _)| own <= count).checked_sub(1)?;
                        Some((host, chain[place].0, chain[place].1))
                    })
                    .collect();
                for &(host, own, sent) in &news {
                    let through = |other: &(NodeId, u64, u32)| {
                        other.2 != sent && self.events[other.2 as usize].clock.get(host) >= own
                    };
                    if !news.iter().any(through) {
                        messages.push((sent, number));
                    }
                }
                before = Some(&event.clock);
            }
        }
        sorted_pairs(messages)
    }

    /// Converts the log to a diagram. A log has no timestamps, so events are placed by logical
    /// time, one step apart.
    #[must_use]
    pub fn space_time(&self) -> SpaceTime {
        // A cause always has a smaller clock sum than its effect, so this is a topological order.
        let known = |event: &ImportedEvent| event.clock.entries().map(|(_, count)| u128::from(count)).sum::<u128>();
        let known: Vec<u128> = self.events.iter().map(known).collect();
        let mut order: Vec<u32> = (0..known.len() as u32).collect();
        order.sort_by_key(|&number| known[number as usize]);
        let mut position_of = vec![0u32; order.len()];
        for (place, &number) in (0u32..).zip(&order) {
            position_of[number as usize] = place;
        }
        let processes: Vec<String> = self.hosts.iter().map(|host| isolate(host)).collect();
        let events = (1u64..).zip(&order).map(|(step, &number)| {
            let event = &self.events[number as usize];
            let text = isolate(&event.text.lines().map(str::trim).collect::<Vec<_>>().join(" "));
            let vector = event.clock.entries().map(|(host, count)| (processes[host.index()].clone(), count));
            Event {
                process: event.host,
                step,
                time_us: 0,
                label: text.clone(),
                text,
                weight: Weight::Event,
                topic: ("event", "events"),
                process_change: ProcessChange::Same,
                annotation: None,
                stamp: Stamp { vector: vector.collect(), ..Stamp::default() },
            }
        });
        let messages = self.messages().into_iter().map(|(from, to)| Message {
            id: String::new(),
            kind: String::new(),
            sender: self.events[from as usize].host,
            receiver: self.events[to as usize].host,
            from: Some(position_of[from as usize]),
            to: Some(position_of[to as usize]),
            lost: false,
            due_us: None,
        });
        let mut diagram = SpaceTime {
            processes: processes.clone(),
            events: events.collect(),
            messages: messages.collect(),
            ..SpaceTime::default()
        };
        for (event, step) in diagram.logical_steps().into_iter().enumerate() {
            diagram.events[event].time_us = u64::from(step);
        }
        diagram
    }
}
