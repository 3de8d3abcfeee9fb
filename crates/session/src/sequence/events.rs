//! Lists the selected parts of a trace in the order of time. Each arrow has a departure and an arrival.

use std::collections::BTreeSet;

use lab::clients::Service;
use lab::narration::commands::{capital, describe_link_change};
use render::layout::annotations::Subject;
use render::layout::reveal::Part;
use serde_json::Value;
use sim::{Command, LinkChange, Map, NodeId, Set};
use view::lens::sequence::{Arrow, Chip, Content, Fate, Row, Sequence, Span, SpanKind, Tone};
use view::scene::NodeKind;

use super::StoryStep;
use super::repeats::Count;
use super::select::Selection;
use super::states::{Slot, State};
use super::trace::{Change, Message, Request, Trace, Tracer, Trigger};

/// The shortest waits that get a gap, in ms at the lab's speed. A story lets some time pass before each command anyway.
const GAP_BEFORE_RETRY_MS: u64 = 250;
const GAP_BEFORE_TIMER_MS: u64 = 2_000;
const GAP_BEFORE_ARRIVAL_MS: u64 = 4_000;
const GAP_BEFORE_COMMAND_MS: u64 = 8_000;

/// A row, before arrows are joined.
pub struct Event {
    pub row: Row,
    /// The command that happens just before it.
    pub barrier: Barrier,
}

#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Barrier {
    #[default]
    None,
    /// A delivery by hand. Its arrow belongs to that moment, so no arrival moves above it.
    Delivery,
    /// Nothing moves across any other command, or across a gap.
    Command,
}

/// Returns the diagram without its rows, and its events.
pub fn list(
    tracer: &Tracer,
    selection: &Selection<'_>,
    steps: &[StoryStep],
    listed_names: &[String],
) -> (Sequence, Vec<Event>) {
    let trace = &tracer.trace;
    let mut nodes = participants(trace, selection, steps);
    sort_as_listed(&mut nodes, trace, listed_names);
    let lifelines = nodes.iter().filter_map(|node| trace.nodes.get(node)).map(|it| it.lifeline.clone()).collect();
    let drawn_messages = trace.messages.iter().zip(&selection.counts).filter(|(_, count)| count.is_drawn);
    let request_ends = trace.requests.iter().enumerate().filter_map(|(index, request)| Some((request.ended?, index)));
    let mut lister = Lister {
        tracer,
        selection,
        steps,
        nodes,
        sequence: Sequence { lifelines, ..Sequence::default() },
        events: Vec::new(),
        now: 0,
        story_step: None,
        requests_behind: trace.requests_behind().iter().map(Option::is_some).collect(),
        barrier: Barrier::None,
        open_spans: Map::new(),
        arrivals: Set::new(),
        drawn_origins: drawn_messages.map(|(message, _)| trace.origin(message.sent)).collect(),
        request_ends: request_ends.collect(),
        cut_links: None,
    };

    let mut violations = tracer.session.core().spans().violations();
    violations.retain(|_| tracer.session.reveal().shows(Part::Alerts));
    let story_step = |number: u64| steps.partition_point(|step| step.base_step < number);
    let mut named = Set::new();
    violations.retain(|violation| named.insert((story_step(violation.step), violation.property.name)));
    let mut messages = (0..trace.messages.len()).peekable();
    for (index, step) in trace.steps.iter().enumerate() {
        if index > 0 {
            lister.go_to_story_step(selection.story_steps[index]);
        }
        lister.now = index;
        let first_event = lister.events.len();
        lister.add_step();
        while let Some(message) = messages.next_if(|&message| trace.messages[message].sent == index) {
            lister.add_departure(message);
        }
        for violation in violations.extract_if(.., |violation| index > 0 && violation.step == step.number) {
            let text = tracer.session.renames().reword(&violation.title());
            lister.push(Content::Remark(text, Tone::Bad));
        }
        lister.insert_gap(first_event);
    }
    lister.go_to_story_step(steps.len());
    (lister.sequence, lister.events)
}

/// The nodes that get a lifeline, from left to right: clients first, and then as on the stage.
fn participants(trace: &Trace, selection: &Selection<'_>, steps: &[StoryStep]) -> Vec<usize> {
    let drawn = trace.messages.iter().enumerate().filter(|(index, _)| selection.has_arrow(*index));
    let mut nodes: Vec<usize> = drawn.flat_map(|(_, message)| [message.from, message.to]).collect();
    for step in &trace.steps[1..] {
        let is_commanded =
            matches!(&step.trigger, Trigger::Command(command, _) if !matches!(command, Command::Move { .. }));
        if is_commanded || step.has_chips() {
            nodes.extend(step.node);
        }
        if let Trigger::Command(Command::Cut { from, to, .. }, _) = &step.trigger {
            nodes.extend([from.index(), to.index()]);
        }
        nodes.extend(
            step.node.filter(|&node| step.changes.iter().any(|it| it.node == node && selection.changes.is_drawn(it))),
        );
    }

    let annotations = steps.iter().map(|step| &step.annotations);
    let subjects = annotations.flat_map(|it| it.highlights.iter().chain(it.notes.iter().map(|note| &note.subject)));
    let annotated: Vec<&str> = subjects.flat_map(Subject::nodes).collect();
    let is_idle = nodes.is_empty();
    // Proposers have no client's icon, but the story's requests begin with them.
    let leads =
        |tier: usize| trace.requests.iter().any(|it| trace.nodes.get(&it.client).is_some_and(|it| it.tier == tier));
    let mut shown = Vec::new();
    for (&node, it) in trace.nodes.iter() {
        if !it.is_hidden
            && (is_idle || it.is_named || nodes.contains(&node) || annotated.contains(&it.lifeline.id.as_str()))
        {
            shown.push((it.lifeline.kind != NodeKind::Client, !leads(it.tier), it.tier, node));
        }
    }
    shown.sort_unstable();
    shown.into_iter().map(|(.., node)| node).collect()
}

/// Puts the servers that the author has listed into that order, in the places that they have.
fn sort_as_listed(nodes: &mut [usize], trace: &Trace, listed_names: &[String]) {
    let rank = |node: &usize| {
        let lifeline = &trace.nodes.get(node)?.lifeline;
        listed_names.iter().position(|name| *name == lifeline.name).filter(|_| lifeline.kind != NodeKind::Client)
    };
    let mut listed: Vec<usize> = nodes.iter().copied().filter(|node| rank(node).is_some()).collect();
    listed.sort_by_key(rank);
    for (place, node) in nodes.iter_mut().filter(|node| rank(node).is_some()).zip(listed) {
        *place = node;
    }
}

/// The thing that an open span shows.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum SpanKey {
    Slot(usize, Slot),
    Request(usize),
    Cut(usize),
    Highlight(usize),
}

struct Lister<'a> {
    tracer: &'a Tracer,
    selection: &'a Selection<'a>,
    steps: &'a [StoryStep],
    /// The node of each lifeline.
    nodes: Vec<usize>,
    sequence: Sequence,
    events: Vec<Event>,
    /// The present step of the trace, and of the story.
    now: usize,
    story_step: Option<usize>,
    /// Whether each step of the trace follows from a request that waits.
    requests_behind: Vec<bool>,
    barrier: Barrier,
    open_spans: Map<SpanKey, usize>,
    /// The arrows under way, by the step in which they end and their index.
    arrivals: Set<(usize, usize)>,
    /// The steps that send a message which an arrow stands for.
    drawn_origins: BTreeSet<usize>,
    /// The step in which each request ends, and its index.
    request_ends: BTreeSet<(usize, usize)>,
    /// The links that were cut after the latest command.
    cut_links: Option<&'a [(usize, usize)]>,
}

impl Lister<'_> {
    fn lifeline(&self, node: usize) -> Option<usize> {
        self.nodes.iter().position(|&other| other == node)
    }

    fn push(&mut self, content: Content) {
        let step = &self.tracer.trace.steps[self.now];
        let row = Row { step: self.story_step, event: step.number, time_us: step.time_us, content };
        self.events.push(Event { row, barrier: std::mem::take(&mut self.barrier) });
    }

    fn push_chip(&mut self, node: usize, text: String, tone: Tone) {
        if let Some(lifeline) = self.lifeline(node).filter(|_| !text.is_empty()) {
            self.push(Content::Chip(Chip { lifeline, text, tone }));
        }
    }

    fn begin_span(&mut self, key: SpanKey, lifeline: usize, kind: SpanKind) {
        if !self.open_spans.contains_key(&key) {
            self.open_spans.insert(key, self.sequence.spans.len());
            self.push(Content::Begin(self.sequence.spans.len()));
            self.sequence.spans.push(Span { lifeline, kind });
        }
    }

    fn end_span(&mut self, key: SpanKey) {
        if let Some(span) = self.open_spans.remove(&key) {
            self.push(Content::End(span));
        }
    }

    /// Ends and begins the story's steps up to this one.
    fn go_to_story_step(&mut self, target: usize) {
        while self.story_step < Some(target) {
            let next = self.story_step.map_or(0, |step| step + 1);
            if let Some(step) = self.story_step {
                self.end_story_step(&self.steps[step]);
            }
            self.story_step = Some(next);
            let Some(step) = self.steps.get(next) else { break };

            if !step.heading.is_empty() {
                let number = self.steps[..=next].iter().filter(|it| !it.heading.is_empty()).count();
                self.push(Content::Heading(number, step.heading.clone()));
            }
            for lifeline in step.annotations.highlights.iter().flat_map(|it| self.lifelines_of(it)).collect::<Vec<_>>()
            {
                self.begin_span(SpanKey::Highlight(lifeline), lifeline, SpanKind::Highlight);
            }
        }
    }

    fn end_story_step(&mut self, step: &StoryStep) {
        for note in &step.annotations.notes {
            match self.lifelines_of(&note.subject).first() {
                Some(&lifeline) => self.push(Content::Note(lifeline, note.text.clone())),
                None => self.push(Content::Remark(note.text.clone(), Tone::Plain)),
            }
        }
        for lifeline in 0..self.nodes.len() {
            self.end_span(SpanKey::Highlight(lifeline));
        }
    }

    fn lifelines_of(&self, subject: &Subject) -> Vec<usize> {
        if let Subject::Event(number) = subject {
            let step = self.tracer.trace.steps.iter().find(|step| step.number == *number);
            return step.and_then(|step| self.lifeline(step.node?)).into_iter().collect();
        }
        let position = |id: &str| self.sequence.lifelines.iter().position(|lifeline| lifeline.id == id);
        subject.nodes().into_iter().filter_map(position).collect()
    }

    /// Adds everything that happens in the present step, apart from the messages that it sends.
    fn add_step(&mut self) {
        let trace = &self.tracer.trace;
        let step = &trace.steps[self.now];
        if let Trigger::Command(command, cut_links) = &step.trigger {
            self.barrier = self.barrier.max(match command {
                // They do nothing to a message that is on its way.
                Command::Set { .. } | Command::Link { .. } => Barrier::None,
                Command::Message { .. } | Command::Manual(_) => Barrier::Delivery,
                _ => Barrier::Command,
            });
            let first_line = self.events.len();
            let has_other_cuts = self.cut_links.replace(cut_links) != Some(cut_links);
            let has_drawn_cut = has_other_cuts && self.update_cuts(cut_links);
            let first_remark = self.events.len();
            if self.now > 0 && !has_drawn_cut {
                self.add_command(command);
            }
            // A remark would hide the start of the line that it announces.
            if self.cuts_more_links() && first_line < first_remark && first_remark < self.events.len() {
                self.events[first_remark].barrier = std::mem::take(&mut self.events[first_line].barrier);
                self.events[first_line..].rotate_left(first_remark - first_line);
            }
        }
        if let Some(index) = trace.request_begun_in(self.now)
            && trace.requests[index].ended != Some(self.now)
            && let Some(lifeline) = self.lifeline(trace.requests[index].client)
        {
            self.begin_span(SpanKey::Request(index), lifeline, SpanKind::Request);
        }

        while let Some(&(step, arrow)) = self.arrivals.iter().next().filter(|(step, _)| *step == self.now) {
            self.arrivals.remove(&(step, arrow));
            self.push(Content::Arrival(arrow));
        }
        let drawn = self.selection.changes.drawn(step);
        for change in &step.changes {
            self.end_span(SpanKey::Slot(change.node, change.slot));
            if drawn.iter().any(|it| std::ptr::eq(*it, change)) {
                self.add_change(change);
            }
        }
        for State { text, tone, .. } in step.chips() {
            self.push_chip(step.node.unwrap_or(usize::MAX), text.clone(), *tone);
        }
        while let Some(&(_, index)) = self.request_ends.first().filter(|(step, _)| *step == self.now) {
            self.request_ends.pop_first();
            let request = &trace.requests[index];
            self.end_span(SpanKey::Request(index));
            // A refusal, or a chip such as "Stale read" or "Crashed", says more than the result of a single request.
            let is_fault =
                |it: &&Change| it.node == request.client && it.state.as_ref().is_some_and(|it| it.tone == Tone::Bad);
            if request.results.len() > 1 || step.refusal.is_none() && !drawn.iter().any(is_fault) {
                let (text, tone) = result(request);
                self.push_chip(request.client, self.tracer.session.renames().reword(&text), tone);
            }
        }
    }

    /// Begins and ends the lines between neighbors whose link is cut. Returns whether a line shows the change.
    ///
    /// Sides whose lifelines alternate get no lines, because each side's own messages would cross them. Nor does a single cut
    /// link that others get around, or one that arrows only pass. A new line that stops no arrow needs a remark too.
    fn update_cuts(&mut self, cut_links: &[(usize, usize)]) -> bool {
        let is_cut = |a: usize, b: usize| cut_links.contains(&(a, b)) && cut_links.contains(&(b, a));
        let has_line: Vec<bool> = self.nodes.array_windows().map(|&[a, b]| is_cut(a, b)).collect();
        let nodes = self.nodes.clone();
        let blocks: Vec<&[usize]> = nodes.chunk_by(|&a, &b| !is_cut(a, b)).collect();
        // Two lines may enclose one side in the middle of another.
        let rejoins = |(index, block): (usize, &&[usize])| blocks[..index].iter().any(|it| !is_cut(it[0], block[0]));
        // A client may reach both sides of a partition.
        let is_server =
            |node: &&usize| self.tracer.trace.nodes.get(node).is_some_and(|it| it.lifeline.kind != NodeKind::Client);
        let is_bridged = |[left, right]: &[&[usize]; 2]| {
            left.iter().filter(is_server).any(|&a| right.iter().filter(is_server).any(|&b| !is_cut(a, b)))
        };
        let is_interleaved =
            blocks.len() > 3 && blocks.iter().enumerate().any(rejoins) || blocks.array_windows().any(is_bridged);

        let before = self.events.len();
        let mut stops_arrow = false;
        for (left, has_line) in has_line.into_iter().enumerate() {
            let arrows = if has_line { self.arrows_across(left, cut_links) } else { Vec::new() };
            let is_barrier = arrows.iter().any(|it| it.fate == Fate::Lost && is_cut(it.from, it.to));
            let is_passed = arrows.iter().any(|it| it.fate == Fate::Delivered && !is_cut(it.from, it.to));
            // Such an arrow joins the two parts of a side that encloses the other.
            let is_skipped = arrows.iter().any(|it| it.fate == Fate::Delivered && skips_block(it, &blocks));
            stops_arrow |= is_barrier && !is_skipped;
            if has_line && !is_interleaved && !is_skipped && (is_barrier || !is_passed) {
                self.begin_span(SpanKey::Cut(left), left, SpanKind::Cut);
            } else {
                self.end_span(SpanKey::Cut(left));
            }
        }
        self.events.len() > before && !is_interleaved && (stops_arrow || !self.cuts_more_links())
    }

    /// Names a command that leaves no other mark, unless the author's heading explains it.
    fn add_command(&mut self, command: &Command<Value>) {
        let (session, trace) = (&self.tracer.session, &self.tracer.trace);
        let words = || session.words(command).done();
        let has_heading = self.story_step.is_some_and(|step| !self.steps[step].heading.is_empty());
        match command {
            Command::Request { node, op } => {
                let step = &trace.steps[self.now];
                let has_mark = self.drawn_origins.contains(&self.now)
                    || step.has_chips()
                    || step.changes.iter().any(|it| it.node == node.index() && self.selection.changes.is_drawn(it));
                // A server that only passes a request on to a hidden node has no part in the story.
                let sent = trace.sent_in(self.now);
                let is_relay = trace.nodes.get(&node.index()).is_some_and(|it| it.lifeline.kind != NodeKind::Client)
                    && !sent.is_empty()
                    && sent.iter().all(|message| trace.is_hidden(message.to));
                let id = crate::operation::id_of(op);
                if !has_mark
                    && !is_relay
                    && let Some(info) = session.run_as_opened().entry.info.ops.iter().find(|it| it.id == id)
                {
                    let (text, tone) = match step.refusal {
                        Some(reason) => (format!("{}: refused, because {reason}", info.title), Tone::Bad),
                        None => (info.title.to_owned(), Tone::Plain),
                    };
                    self.push_chip(node.index(), session.renames().reword(&text), tone);
                }
            }
            Command::Restart(node) | Command::Resume(node) | Command::AddNode(node) | Command::RemoveNode(node) => {
                self.push_command_chip(*node, &words().1);
            }
            &Command::Clock { node, offset_us, drift_ppm: 0 } if offset_us != 0 => {
                let direction = if offset_us < 0 { "back" } else { "forward" };
                self.push_command_chip(
                    node,
                    &format!("clock {} {direction}", view::duration(offset_us.unsigned_abs())),
                );
            }
            Command::Clock { node, .. } => self.push_command_chip(*node, &format!("clock {}", words().1)),
            Command::Disk { node, .. } => self.push_command_chip(*node, &format!("disk {}", words().1)),
            Command::Crash(_)
            | Command::Pause(_)
            | Command::Message { .. }
            | Command::Manual(_)
            | Command::Move { .. } => {}
            // A split begins by undoing the earlier cuts.
            Command::HealAll if self.is_split_next() => {}
            // Without a line, only the remark shows which links are cut.
            _ if has_heading && !self.cuts_more_links() => {}
            Command::Link { change, .. } => self.add_link_change(change),
            // Its sides would hide that other nodes are already cut off.
            Command::Partition(groups)
                if let [node, rest] = &groups[..]
                    && let [node] = node[..]
                    && rest.len() + 1 == session.core().net().node_ids().count() =>
            {
                self.push_command_chip(node, "cut off");
            }
            // A request may need a setting, such as the server that its client asks.
            Command::Set { .. } if self.is_request_next() => {}
            _ => {
                self.push(Content::Remark(trace.steps[self.now].sentence.clone(), Tone::Plain));
            }
        }
    }

    /// One remark stands for all links that change at once. A heal includes the resets that follow it.
    fn add_link_change(&mut self, change: &LinkChange) {
        let steps = &self.tracer.trace.steps;
        let command_of = |index: usize| match &steps.get(index)?.trigger {
            Trigger::Command(command, _) if steps[index].time_us == steps[self.now].time_us => Some(command),
            _ => None,
        };
        let change_of = |index: usize| match command_of(index)? {
            Command::Link { change, .. } => Some(change),
            _ => None,
        };
        let follows_heal = (1..self.now).rev().map_while(command_of).any(|it| *it == Command::HealAll);
        if change_of(self.now - 1).is_some() || follows_heal && change.resets() {
            return;
        }

        // A command repeats what its link already had, so only the part that all share is new.
        let changes: Vec<&LinkChange> = (self.now..).map_while(change_of).collect();
        let shared = LinkChange {
            latency_us: change.latency_us.filter(|_| changes.iter().all(|it| it.latency_us == change.latency_us)),
            loss_ppm: change.loss_ppm.filter(|_| changes.iter().all(|it| it.loss_ppm == change.loss_ppm)),
            ..*change
        };
        let node_count = self.tracer.session.core().net().node_ids().count();
        let text = match changes.len() {
            1 => steps[self.now].sentence.clone(),
            count if 2 * count >= node_count * (node_count - 1) => {
                format!("Every link {}", describe_link_change(&shared))
            }
            count => format!("Each of {count} links {}", describe_link_change(&shared)),
        };
        self.push(Content::Remark(text, Tone::Plain));
    }

    /// The arrows that pass the right of a lifeline while the present links are cut.
    fn arrows_across(&self, left: usize, cut_links: &[(usize, usize)]) -> Vec<&Message> {
        let trace = &self.tracer.trace;
        let differs = |step: &usize| matches!(&trace.steps[*step].trigger, Trigger::Command(_, it) if it != cut_links);
        let start = (0..self.now).rfind(differs).map_or(0, |step| step + 1);
        let end = (self.now..trace.steps.len()).find(differs).unwrap_or(usize::MAX);
        let is_left = |node: usize| self.nodes[..=left].contains(&node);

        let drawn = trace.messages.iter().enumerate().filter(|(index, _)| self.selection.has_arrow(*index));
        let ends_in_period = |it: &Message| it.ended.is_some_and(|step| (start..end).contains(&step));
        drawn.map(|(_, it)| it).filter(|it| ends_in_period(it) && is_left(it.from) != is_left(it.to)).collect()
    }

    fn cuts_more_links(&self) -> bool {
        let mut commands = self.tracer.trace.steps[..=self.now].iter().rev().filter_map(|step| match &step.trigger {
            Trigger::Command(_, cut_links) => Some(cut_links),
            _ => None,
        });
        commands.next().zip(commands.next()).is_some_and(|(after, before)| after.iter().any(|it| !before.contains(it)))
    }

    fn is_split_next(&self) -> bool {
        let steps = &self.tracer.trace.steps;
        steps.get(self.now + 1).is_some_and(|next| {
            next.time_us == steps[self.now].time_us
                && matches!(next.trigger, Trigger::Command(Command::Partition(_), _))
        })
    }

    fn is_request_next(&self) -> bool {
        let steps = &self.tracer.trace.steps;
        let at_once = steps[self.now..].iter().take_while(|step| step.time_us == steps[self.now].time_us);
        let mut own =
            at_once.zip(&self.selection.story_steps[self.now..]).filter(|(_, it)| Some(**it) == self.story_step);
        own.any(|(step, _)| matches!(step.trigger, Trigger::Command(Command::Request { .. }, _)))
    }

    fn push_command_chip(&mut self, node: NodeId, text: &str) {
        self.push_chip(node.index(), self.tracer.session.renames().reword(&capital(text)), Tone::Plain);
    }

    fn add_change(&mut self, change: &Change) {
        let filter = &self.selection.changes;
        let (Some(lifeline), Some(State { text, tone, span })) = (self.lifeline(change.node), &change.state) else {
            return;
        };

        // The diagram opens with the lasting states, and with the story's values that are about to change.
        let changes_later = || {
            let mut later = self.tracer.trace.steps[1..].iter().flat_map(|step| &step.changes);
            later.any(|it| (it.node, it.slot) == (change.node, change.slot) && filter.is_drawn(it))
        };
        let opens = span.is_some() || matches!(change.slot, Slot::Row(_)) && changes_later();
        if self.now == 0 && !opens {
            return;
        }

        if let Some(entry) = filter.discarded(change) {
            self.push_chip(
                change.node,
                format!("{entry} {}", self.tracer.session.renames().reword("is discarded")),
                Tone::Bad,
            );
            if !filter.is_entry(text) {
                return;
            }
        }
        if let Some(kind) = span {
            self.begin_span(SpanKey::Slot(change.node, change.slot), lifeline, *kind);
        }
        if change.before.as_ref().is_none_or(|before| before.text != *text) {
            self.push_chip(change.node, text.clone(), *tone);
        }
    }

    fn add_departure(&mut self, index: usize) {
        let message = &self.tracer.trace.messages[index];
        let Count { messages: count, is_generic, is_summary, ended, .. } = self.selection.counts[index];
        let (1.., Some(from), Some(to)) = (count, self.lifeline(message.from), self.lifeline(message.to)) else {
            return;
        };
        let label = if is_generic {
            self.tracer.session.renames().reword(&message.kind.replace('-', " "))
        } else {
            message.label.clone()
        };

        let arrow = self.sequence.arrows.len();
        let Message { kind, fate, is_blocked, .. } = *message;
        let is_reply = self.tracer.trace.is_answer(index);
        self.sequence.arrows.push(Arrow { from, to, kind, label, count, is_reply, fate, is_blocked });
        match ended {
            Some(ended) if self.has_own_arrival(message, ended, is_summary) => {
                self.arrivals.insert((ended, arrow));
                self.push(Content::Departure(arrow));
            }
            _ => self.push(Content::Arrow(arrow)),
        }
    }

    /// Whether the end of an arrow has a place of its own in the order of events.
    fn has_own_arrival(&self, message: &Message, ended: usize, is_summary: bool) -> bool {
        let steps = &self.tracer.trace.steps;
        let (_, usual_latency_us) = self.tracer.session.core().net().cluster().link.latency_us;
        match message.fate {
            Fate::Delivered => !is_summary || steps[ended].time_us > steps[message.sent].time_us + usual_latency_us,
            // A message that a later command destroys must not end above that command.
            Fate::Lost | Fate::InFlight => self.has_command_until(ended),
        }
    }

    fn has_command_until(&self, step: usize) -> bool {
        let mut between = self.tracer.trace.steps[self.now + 1..=step].iter();
        between.any(
            |it| matches!(&it.trigger, Trigger::Command(command, _) if !matches!(command, Command::Message { .. })),
        )
    }

    /// Puts a gap above the events from this index on, if they follow a long wait.
    fn insert_gap(&mut self, first_event: usize) {
        let (trace, session) = (&self.tracer.trace, &self.tracer.session);
        let is_timed = |event: &&Event| {
            !matches!(event.row.content, Content::Heading(..) | Content::Note(..)) && event.row.content.is_visible()
        };
        let (earlier, new) = self.events.split_at(first_event);
        let (Some(previous), Some(next)) = (earlier.iter().rfind(is_timed), new.iter().find(is_timed)) else { return };
        let is_waiting = |it: &Request| {
            Some(it.client) == trace.steps[self.now].node
                && it.began < self.now
                && it.ended.is_none_or(|ended| ended >= self.now)
        };
        let origin = &trace.steps[trace.origin(self.now)];
        if let (Trigger::Timer, Some(cause @ 1..), Some(lifeline)) =
            (&origin.trigger, origin.cause, origin.node.and_then(|it| self.lifeline(it)))
            && trace.requests.iter().any(is_waiting)
            && let waited_us = origin.time_us - trace.steps[cause].time_us
            && waited_us >= GAP_BEFORE_RETRY_MS * session.second_us() / 1_000
        {
            // A client's timeout or backoff began before the rows in between, so a gap would understate it.
            let text = session.renames().reword(&format!("After {}", view::duration(waited_us)));
            let row = Row { content: Content::Chip(Chip { lifeline, text, tone: Tone::Waiting }), ..next.row.clone() };
            self.events.insert(first_event, Event { row, barrier: Barrier::Command });
            return;
        }

        let least_ms = match origin.trigger {
            Trigger::Command(..) => GAP_BEFORE_COMMAND_MS,
            Trigger::Delivery(message) if self.selection.has_arrow(message) => GAP_BEFORE_ARRIVAL_MS,
            Trigger::Timer if self.requests_behind[self.now] => GAP_BEFORE_RETRY_MS,
            _ => GAP_BEFORE_TIMER_MS,
        };

        let waited_us = next.row.time_us - previous.row.time_us;
        // Background traffic is drawn once, but goes on.
        let results = &trace.background_results[..trace.background_results.partition_point(|it| it.step <= self.now)];
        let is_busy = results.iter().nth_back(1).is_some_and(|it| trace.steps[it.step].time_us > previous.row.time_us);
        if previous.row.step.is_some() && !is_busy && waited_us >= least_ms * session.second_us() / 1_000 {
            let text = session.renames().reword(&format!("{} later", view::duration(waited_us)));
            let mut row = Row { content: Content::Gap(text), ..next.row.clone() };

            // It belongs to the story's step in which most of that time passes.
            let middle_us = next.row.time_us - waited_us / 2;
            let step = Some(self.steps.partition_point(|step| step.end_us <= middle_us)).max(previous.row.step);
            let mut position = first_event;
            if step < row.step {
                (row.step, row.time_us) = (step, middle_us);
                position = earlier.partition_point(|event| event.row.step <= step);
                row.event = earlier[position - 1].row.event;
            }
            self.events.insert(position, Event { row, barrier: Barrier::Command });
        }
    }
}

/// Whether a whole block of lifelines lies between the ends of a message.
fn skips_block(message: &Message, blocks: &[&[usize]]) -> bool {
    let [from, to] = [message.from, message.to].map(|node| blocks.iter().position(|block| block.contains(&node)));
    from.zip(to).is_some_and(|(from, to)| from.abs_diff(to) > 1)
}

/// The result of a request, or the numbers of a burst's results.
fn result(request: &Request) -> (String, Tone) {
    const WORDS: [(Service, &str, Tone); 5] = [
        (Service::Served, "OK", Tone::Good),
        (Service::Degraded, "degraded", Tone::Waiting),
        (Service::Declined, "declined", Tone::Waiting),
        (Service::Aborted, "aborted", Tone::Bad),
        (Service::Failed, "failed", Tone::Bad),
    ];
    let mut parts = Vec::new();
    let mut worst = Tone::Plain;
    for (service, word, tone) in WORDS {
        match request.results.iter().filter(|(result, _)| *result == service).count() {
            0 => continue,
            1 if request.results.len() == 1 => parts.push(capital(word)),
            count => parts.push(format!("{count} {word}")),
        }
        worst = tone;
    }
    (parts.join(", "), worst)
}
