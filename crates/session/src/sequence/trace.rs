//! Replays a run, and records everything that a diagram could show.

use lab::InputError;
use lab::clients::requests::{LatestRequests, RequestOutcome};
use lab::clients::{Completion, Service, WaitingWork};
use lab::info::scenario::LatestStep;
use lab::narration::Narration;
use lab::narration::commands::capital;
use lab::narration::record::{PlainEvent, PlainOutcome, PlainRecord};
use lab::runtime::erased::{InFlightMessage, SentMessage};
use render::layout::reveal::Reveal;
use serde_json::Value;
use sim::{Command, Map, MessageId, NodeId, Set};
use view::lens::annotation::Dot;
use view::lens::comparison::Clock;
use view::lens::sequence::{Fate, Lifeline, Tone, vector_text};
use view::lens::space_time::{Event, Stamp};
use view::narration::{Statement, Weight};
use view::scene::{self, Lesson};
use view::{Condition, MessageShape};

use super::states::{self, Slot, State};
use crate::run::Run;
use crate::session::Session;

/// A stretch of a run. Steps, messages and requests refer to each other by their index, and to nodes by [`NodeId::index`].
#[derive(Default)]
pub struct Trace {
    /// The first stands for everything earlier: it has the opening states, and sends the messages that were in flight.
    pub steps: Vec<Step>,
    pub messages: Vec<Message>,
    pub requests: Vec<Request>,
    /// The nodes that have made those requests.
    pub clients: Set<usize>,
    pub nodes: Map<usize, Participant>,
    /// The rows of cards that hold data, by node: those that a message's value leaves or lands in, and the lesson's.
    pub data_rows: Set<(usize, usize)>,
    pub background_results: Vec<BackgroundResult>,
}

/// A result that the ledger has recorded for work that no command began.
pub struct BackgroundResult {
    pub client: usize,
    pub began_us: u64,
    pub step: usize,
}

pub struct Participant {
    pub lifeline: Lifeline,
    /// Its column or row on the stage.
    pub tier: usize,
    pub is_hidden: bool,
    /// Whether the author has named it.
    pub is_named: bool,
}

pub struct Step {
    pub number: u64,
    pub time_us: u64,
    pub node: Option<usize>,
    /// The step that sent its message, set its timer or began its disk write.
    pub cause: Option<usize>,
    pub trigger: Trigger,
    pub changes: Vec<Change>,
    /// The lab's own marks on the event, such as a timestamp.
    pub marks: Vec<State>,
    /// The lab's words for a milestone that has neither a mark nor a state on the stage.
    pub milestone: Option<State>,
    /// The log's sentence about a command.
    pub sentence: String,
    /// The reason for which its node has refused its request at once.
    pub refusal: Option<&'static str>,
}

pub enum Trigger {
    /// With the links that are cut afterward, as pairs of sender and receiver.
    Command(Command<Value>, Vec<(usize, usize)>),
    Delivery(usize),
    Timer,
    DiskSync,
    Other,
}

/// A slot's old and new state. An empty slot has none.
pub struct Change {
    pub step: usize,
    pub node: usize,
    pub slot: Slot,
    pub before: Option<State>,
    pub state: Option<State>,
}

impl Step {
    /// Its marks, or its milestone.
    pub fn chips(&self) -> impl Iterator<Item = &State> {
        self.marks.iter().chain(&self.milestone)
    }

    pub fn has_chips(&self) -> bool {
        self.chips().next().is_some()
    }
}

impl Change {
    /// Whether it says that something has happened, which a new value alone does not.
    fn is_event(&self) -> bool {
        match (self.slot, &self.state) {
            (Slot::Row(_) | Slot::Cell(_), state) => state.as_ref().is_some_and(|it| it.tone == Tone::Bad),
            (Slot::Token, _) | (_, Some(_)) => true,
            (_, None) => false,
        }
    }
}

pub struct Message {
    pub from: usize,
    pub to: usize,
    pub kind: &'static str,
    pub label: String,
    /// Whether the stage draws it as a dot.
    pub is_routine: bool,
    /// Whether its type is a reply. A protocol may also use such a type to announce something.
    pub is_reply: bool,
    pub sent: usize,
    /// The step in which it arrived or was lost.
    pub ended: Option<usize>,
    pub fate: Fate,
    /// Whether it is lost on a link that is cut.
    pub is_blocked: bool,
}

/// The work that a command has asked of a client.
pub struct Request {
    pub client: usize,
    pub began: usize,
    pub ended: Option<usize>,
    /// The result of each unit of work that has one, and the step that gave it.
    pub results: Vec<(Service, usize)>,
    /// The ledger's ids of the other units.
    waiting: Vec<u64>,
}

/// Plays its own copy of a run.
pub struct Tracer {
    pub session: Session,
    pub trace: Trace,
    in_flight: Map<MessageId, usize>,
    /// The indexes of the requests that have not ended.
    open_requests: Vec<usize>,
    /// The present states of each node.
    states: Map<usize, Vec<(Slot, State)>>,
    /// The subject and the text of each milestone since the latest command.
    milestones: Set<(Option<String>, String)>,
}

impl Tracer {
    /// Begins after the simulation step `base_step`.
    pub fn new(run: &Run, reveal: &Reveal, base_step: u64) -> Result<Self, InputError> {
        let mut session = run.open()?.with_display_names();
        session.set_reveal(reveal.clone());
        session.seek_step(base_step);

        let mut tracer = Self {
            session,
            trace: Trace::default(),
            in_flight: Map::new(),
            open_requests: Vec::new(),
            states: Map::new(),
            milestones: Set::new(),
        };
        let opening = Step {
            // A run opens after its nodes have booted, and cannot go back before that.
            number: tracer.session.step_count(),
            time_us: tracer.session.time_us(),
            node: None,
            cause: None,
            trigger: Trigger::Command(Command::HealAll, tracer.cut_links()),
            changes: tracer.read_changes(),
            marks: Vec::new(),
            milestone: None,
            sentence: String::new(),
            refusal: None,
        };
        let in_flight = tracer.session.core().in_flight(Some(tracer.session.vocabulary().shown));
        let as_sent =
            |it: InFlightMessage| SentMessage { id: it.flight.id, kind: it.kind, shape: it.shape, label: it.label };
        tracer.add_messages(in_flight.into_iter().map(as_sent).collect());
        tracer.trace.steps.push(opening);
        Ok(tracer)
    }

    /// Plays and records the next step, if one is due by this time.
    pub fn step_until(&mut self, time_us: u64) -> bool {
        if self.session.next_event_us().is_none_or(|next_us| next_us > time_us) || !self.session.step() {
            return false;
        }
        let info = self.session.run_as_opened().entry.info;
        let record = self.session.core().look(self.session.step_count(), self.session.vocabulary().shown, info);
        let Some(record) = record else { return false };

        self.add_messages(self.session.sent_messages());
        let trigger = self.end_messages(&record);
        self.follow_requests(&record);
        // The arrow of a retry says more than its mark.
        let mut marks = self.marks(&record.narration);
        if matches!(trigger, Trigger::Timer) && self.timestamp(&record.narration).is_empty() {
            marks.retain(|mark| mark.tone != Tone::Plain);
        }
        if let Some(event) = self.exercise_event(record.step) {
            let timestamp = self.stamp_text(&event.stamp);
            marks = vec![State::chip(format!("{} {timestamp}", event.label).trim().to_owned(), Tone::Plain)];
            let sent = self.trace.steps.len();
            for message in self.trace.messages.iter_mut().rev().take_while(|message| message.sent == sent) {
                message.label.clone_from(&timestamp);
            }
        }
        let is_command = matches!(trigger, Trigger::Command(..));
        if is_command {
            self.milestones.clear();
        }
        let changes = self.read_changes();
        let shows_event = changes.iter().any(Change::is_event);
        let milestone = if record.narration.annotation.is_none() && marks.is_empty() && !is_command && !shows_event {
            self.milestone(&record.narration)
        } else {
            None
        };
        let refusal = if is_command { self.refusal(record.step) } else { None };
        let step = Step {
            refusal,
            number: record.step,
            time_us: record.time_us,
            node: record.node().map(NodeId::index),
            cause: record.cause.map(|cause| self.trace.steps.partition_point(|step| step.number < cause)),
            trigger,
            changes,
            marks,
            milestone,
            sentence: if is_command {
                self.session.renames().text(&record.narration.statement.text())
            } else {
                String::new()
            },
        };
        self.trace.steps.push(step);
        // The stage often shows a milestone once it is on disk.
        if shows_event {
            let origin = self.trace.origin(self.trace.steps.len() - 1);
            self.trace.steps[origin].milestone = None;
        }
        true
    }

    /// Records what time alone has changed by a moment before the next step, such as the end of a cooldown.
    pub fn wait_until(&mut self, time_us: u64) {
        if time_us > self.session.time_us() && self.session.next_event_us().is_none_or(|next_us| next_us > time_us) {
            self.session.advance(time_us, 1);
            let (number, changes) = (self.session.step_count(), self.read_changes());
            let trigger = Trigger::Timer;
            self.trace.steps.push(Step {
                refusal: None,
                number,
                time_us,
                node: None,
                cause: None,
                trigger,
                changes,
                marks: Vec::new(),
                milestone: None,
                sentence: String::new(),
            });
        }
    }

    fn add_messages(&mut self, messages: Vec<SentMessage>) {
        for message in messages {
            let SentMessage { id, kind, shape, .. } = message;
            self.in_flight.insert(id, self.trace.messages.len());
            for (node, slot) in message.label.iter().flat_map(|label| [(id.from, label.leaves), (id.to, label.lands)]) {
                if let Some(scene::Slot::Row(row)) = slot {
                    self.trace.data_rows.insert((node.index(), row));
                }
            }
            self.trace.messages.push(Message {
                from: id.from.index(),
                to: id.to.index(),
                kind,
                label: self.session.message_text(&message),
                is_routine: message.label.is_none_or(|label| label.is_routine),
                is_reply: matches!(shape, MessageShape::Diamond | MessageShape::Square | MessageShape::Ring),
                sent: self.trace.steps.len(),
                ended: None,
                fate: Fate::InFlight,
                is_blocked: false,
            });
        }
    }

    /// Records the fate of the messages that a step delivers or loses, and returns the step's trigger.
    fn end_messages(&mut self, record: &PlainRecord) -> Trigger {
        for outcome in &record.outcomes {
            if let PlainOutcome::Lost(id, ..) = outcome {
                self.end_message(*id, Fate::Lost);
            }
        }
        match &record.event {
            PlainEvent::Deliver(id, _) => {
                self.end_message(*id, Fate::Delivered).map_or(Trigger::Other, Trigger::Delivery)
            }
            PlainEvent::Vanish(id, _) => {
                self.end_message(*id, Fate::Lost);
                Trigger::Other
            }
            PlainEvent::Timer(..) => Trigger::Timer,
            PlainEvent::Synced(_) => Trigger::DiskSync,
            PlainEvent::Boot(_) => Trigger::Other,
            PlainEvent::Command(_) if self.is_implied() => Trigger::Other,
            PlainEvent::Command(command) => Trigger::Command(command.clone(), self.cut_links()),
        }
    }

    /// Whether the latest command only follows from another one, as a link's latency does from a move.
    fn is_implied(&self) -> bool {
        self.session.core().distances().role().is_implied()
    }

    fn end_message(&mut self, id: MessageId, fate: Fate) -> Option<usize> {
        let index = self.in_flight.remove(&id)?;
        let message = &mut self.trace.messages[index];
        message.ended = Some(self.trace.steps.len());
        message.fate = fate;
        message.is_blocked = fate == Fate::Lost && !self.session.core().net().link_up(id.from, id.to);
        Some(index)
    }

    fn cut_links(&self) -> Vec<(usize, usize)> {
        let net = self.session.core().net();
        let links = net.node_ids().flat_map(|from| net.node_ids().map(move |to| (from, to)));
        links.filter(|&(from, to)| from != to && !net.link_up(from, to)).map(|(a, b)| (a.index(), b.index())).collect()
    }

    fn follow_requests(&mut self, record: &PlainRecord) {
        let step = self.trace.steps.len();
        let completions = self.session.ask(&LatestStep(record.step)).map(|(it, _)| it).unwrap_or_default();
        if let PlainEvent::Command(Command::Request { node, .. }) = record.event {
            self.begin_request(node, &completions);
        }

        for completion in &completions {
            let requests = &mut self.trace.requests;
            let is_owner =
                |it: &Request| it.client == completion.flow.client.index() && it.waiting.contains(&completion.id);
            match self.open_requests.iter().find(|&&index| is_owner(&requests[index])) {
                Some(&index) => requests[index].results.push((completion.service, step)),
                None => self.trace.background_results.push(BackgroundResult {
                    client: completion.flow.client.index(),
                    began_us: record.time_us - completion.latency_us,
                    step,
                }),
            }
        }
        // A client may also withdraw work, which then has no result.
        for &index in &self.open_requests {
            let request = &mut self.trace.requests[index];
            let waiting = self.session.ask(&WaitingWork(NodeId(request.client as u32))).unwrap_or_default();
            request.waiting.retain(|id| waiting.contains(id));
            request.ended = request.waiting.is_empty().then_some(step);
        }
        self.open_requests.retain(|&index| self.trace.requests[index].ended.is_none());
    }

    fn refusal(&self, step: u64) -> Option<&'static str> {
        let requests = self.session.ask(&LatestRequests)?;
        match requests.iter().find(|it| it.step == step)?.outcome {
            RequestOutcome::Refused(reason) => Some(reason),
            _ => None,
        }
    }

    fn begin_request(&mut self, client: NodeId, completions: &[Completion]) {
        let units = self.session.ask(&LatestRequests).and_then(|all| Some(all.last()?.units)).unwrap_or(0);
        let ended_at_once = completions.iter().filter(|it| it.flow.client == client && it.latency_us == 0);
        let mut ids: Vec<u64> = ended_at_once.map(|completion| completion.id).collect();
        let waiting = self.session.ask(&WaitingWork(client)).unwrap_or_default();
        ids.extend(waiting.iter().rev().take(units.saturating_sub(ids.len())));
        if units > 0 {
            let began = self.trace.steps.len();
            let request = Request { client: client.index(), began, ended: None, results: Vec::new(), waiting: ids };
            self.open_requests.push(self.trace.requests.len());
            self.trace.clients.insert(client.index());
            self.trace.requests.push(request);
        }
    }

    /// Compares the stage with the previous one.
    fn read_changes(&mut self) -> Vec<Change> {
        let stage = self.session.revealed_nodes();
        let step = self.trace.steps.len();
        let mut changes = Vec::new();
        for (index, (id, shown)) in self.session.core().net().node_ids().zip(&stage.nodes).enumerate() {
            let node = id.index();
            if !self.trace.nodes.contains_key(&node) {
                let name = self.lifeline_name(node, shown);
                let participant = Participant {
                    lifeline: Lifeline { id: shown.id.clone(), name, kind: shown.identity.kind },
                    tier: stage.scene.as_ref().and_then(|scene| scene.card(index)).map_or(0, |card| card.tier),
                    is_hidden: shown.is_hidden,
                    is_named: self.session.run_as_opened().custom_names.pairs().iter().any(|(id, _)| *id == shown.id),
                };
                self.trace.nodes.insert(node, participant);
            }

            if let Some(Lesson::Row { node: owner, row }) = stage.scene.as_ref().and_then(|scene| scene.lesson)
                && owner == index
            {
                self.trace.data_rows.insert((node, row));
            }

            let mut now = states::of_node(&stage, index);
            let before = self.states.remove(&node).unwrap_or_default();
            for (slot, state) in &before {
                match now.iter().find(|(other, _)| other == slot) {
                    // After a restart, only the differences are news.
                    None if shown.condition == Condition::Crashed && state.span.is_none() => {
                        now.push((*slot, state.clone()))
                    }
                    None => changes.push(Change { step, node, slot: *slot, before: Some(state.clone()), state: None }),
                    Some(_) => {}
                }
            }
            for (slot, state) in &now {
                let before = before.iter().find(|(other, _)| other == slot).map(|(_, state)| state);
                match before {
                    Some(before) if before.text == state.text && before.span == state.span => {}
                    Some(before) if *slot == Slot::Status && state.counts_on_from(before) => {
                        self.trace.shorten_status(node)
                    }
                    _ => changes.push(Change {
                        step,
                        node,
                        slot: *slot,
                        before: before.cloned(),
                        state: Some(state.clone()),
                    }),
                }
            }
            self.states.insert(node, now);
        }
        changes
    }

    /// A node's name on the stage, or else its id. Several nodes may share the lab's word for them, such as "Server".
    fn lifeline_name(&self, node: usize, shown: &view::Node) -> String {
        let has_own_name = shown.is_renamed || self.session.subjects()[node] != shown.id;
        if has_own_name && !shown.identity.name.is_empty() { &shown.identity.name } else { &shown.id }.clone()
    }

    /// The marks that a lab puts on its space-time diagram.
    fn marks(&self, narration: &Narration) -> Vec<State> {
        if !narration.parts.is_empty() {
            return narration.parts.iter().flat_map(|part| self.marks(part)).collect();
        }
        let Some(annotation) = &narration.annotation else { return Vec::new() };
        let label = narration.label.as_deref().unwrap_or_default();
        let (text, tone) = match (annotation.recorded, annotation.starts, annotation.dot) {
            (Some(amount), ..) => (format!("records ${amount}"), Tone::Good),
            (_, Some(wait), Dot::Bubble) => (format!("{label}: {}", wait.label), Tone::Waiting),
            (_, Some(wait), _) => (wait.label.to_owned(), Tone::Waiting),
            (.., Dot::Done) => (label.to_owned(), Tone::Good),
            (.., Dot::Wrong) => (label.to_owned(), Tone::Bad),
            _ => (label.to_owned(), Tone::Plain),
        };
        let text = format!("{} {}", self.session.renames().text(&text), self.timestamp(narration));
        let text = text.replace(['\u{2068}', '\u{2069}'], "").trim().to_owned();
        if text.is_empty() { Vec::new() } else { vec![State::chip(text, tone)] }
    }

    /// A milestone, such as an expired lease, the first time that the lab tells it after a command.
    fn milestone(&mut self, narration: &Narration) -> Option<State> {
        let Statement { subject, possessive, action, .. } = &narration.statement;
        let is_news = narration.weight == Weight::Milestone && subject.is_some() && possessive.is_none();
        let text = self.session.renames().text(&capital(action));
        (is_news && self.milestones.insert((subject.clone(), text.clone()))).then(|| State::chip(text, Tone::Plain))
    }

    /// The event that a simulation step is in a clock exercise, if any.
    fn exercise_event(&self, step: u64) -> Option<&Event> {
        let events = &self.session.reveal().worksheet.as_ref()?.complete.events;
        events.iter().find(|event| event.step == step && event.stamp.lamport.is_some())
    }

    /// An event's time on the logical clock that is shown, or nothing.
    fn timestamp(&self, narration: &Narration) -> String {
        narration.stamp.as_ref().map(|stamp| self.stamp_text(stamp)).unwrap_or_default()
    }

    fn stamp_text(&self, stamp: &Stamp) -> String {
        match self.session.reveal().clock() {
            Some(Clock::Vector) if !stamp.vector.is_empty() => {
                let names = self.session.vocabulary().shown;
                let count = |node| stamp.vector.iter().find(|(name, _)| name == names.of(node)).map_or(0, |it| it.1);
                vector_text((0..names.len() as u32).map(NodeId).map(count))
            }
            Some(Clock::Lamport) => stamp.lamport.map(|time| time.to_string()).unwrap_or_default(),
            Some(Clock::Hybrid) => {
                stamp.hybrid.map(|(us, count)| format!("{} ms + {count}", us.div_euclid(1_000))).unwrap_or_default()
            }
            Some(Clock::Wall) => stamp.wall_us.map(|us| format!("{} ms", us.div_euclid(1_000))).unwrap_or_default(),
            Some(Clock::Vector) | None => String::new(),
        }
    }
}

impl Trace {
    /// The step that has decided what a step does. A disk sync, or a timer without a delay, only continues an earlier step.
    pub fn origin(&self, mut step: usize) -> usize {
        loop {
            match &self.steps[step] {
                Step { trigger: Trigger::DiskSync, cause: Some(cause), .. } => step = *cause,
                Step { trigger: Trigger::Timer, cause: Some(cause @ 1..), time_us, .. }
                    if self.steps[*cause].time_us == *time_us =>
                {
                    step = *cause
                }
                _ => return step,
            }
        }
    }

    /// The index of the request that a step begins.
    pub fn request_begun_in(&self, step: usize) -> Option<usize> {
        self.requests.binary_search_by_key(&step, |request| request.began).ok()
    }

    /// The messages that a step sends.
    pub fn sent_in(&self, step: usize) -> &[Message] {
        let from = self.messages.partition_point(|message| message.sent < step);
        let until = self.messages.partition_point(|message| message.sent <= step);
        &self.messages[from..until]
    }

    /// The message whose arrival a step reacts to.
    pub fn received(&self, step: usize) -> Option<usize> {
        if let Trigger::Delivery(message) = self.steps[self.origin(step)].trigger { Some(message) } else { None }
    }

    /// The call that a reply answers after its server has worked on it until a timer fired.
    pub fn call_behind(&self, reply: &Message) -> Option<usize> {
        let step = &self.steps[self.origin(reply.sent)];
        let call = self.received(step.cause.filter(|_| matches!(step.trigger, Trigger::Timer))?)?;
        (reply.is_reply && self.messages[call].from == reply.to).then_some(call)
    }

    /// For each step, the request that it follows from, through timers too, while that request waits.
    pub fn requests_behind(&self) -> Vec<Option<&Request>> {
        let mut owners: Vec<Option<&Request>> = vec![None; self.steps.len()];
        for request in &self.requests {
            owners[request.began] = Some(request);
        }
        for (index, step) in self.steps.iter().enumerate() {
            let inherited = step.cause.and_then(|cause| owners[cause]);
            owners[index] = owners[index].or(inherited.filter(|it| it.ended.is_none_or(|ended| index <= ended)));
        }
        owners
    }

    /// The messages on the chain of causes that leads to a step, through timers too, as far back as a time.
    pub fn messages_behind(&self, step: usize, since_us: u64) -> impl Iterator<Item = usize> {
        let causes = std::iter::successors(Some(step), |&step| self.steps[step].cause);
        let recent = causes.take_while(move |&step| self.steps[step].time_us >= since_us);
        recent.filter_map(
            |step| if let Trigger::Delivery(message) = self.steps[step].trigger { Some(message) } else { None },
        )
    }

    /// Whether a message answers its receiver, which has asked the sender or has begun the exchange. Otherwise it announces something.
    pub fn is_answer(&self, index: usize) -> bool {
        let message = &self.messages[index];
        let is_question = |other: &Message| other.from == message.to && !other.is_reply;
        let has_asked_sender =
            || self.messages[..index].iter().rev().any(|it| is_question(it) && it.to == message.from);
        let has_begun = || self.messages_behind(message.sent, 0).any(|other| is_question(&self.messages[other]));
        let is_sibling = |other: &&Message| (other.kind, other.from) == (message.kind, message.from);
        let mut siblings = self.sent_in(message.sent).iter().filter(is_sibling);
        let mut is_broadcast = || siblings.any(|it| it.to != message.to && it.label == message.label);
        message.is_reply && !is_broadcast() && (has_asked_sender() || has_begun())
    }

    /// Keeps only the first word of a node's present status, as a compact card does.
    fn shorten_status(&mut self, node: usize) {
        let mut changes = self.steps.iter_mut().rev().flat_map(|step| &mut step.changes);
        if let Some(state) =
            changes.find(|it| (it.node, it.slot) == (node, Slot::Status)).and_then(|it| it.state.as_mut())
        {
            state.text.truncate(state.text.find([' ', ':', ',']).unwrap_or(state.text.len()));
        }
    }

    pub fn is_hidden(&self, node: usize) -> bool {
        self.nodes.get(&node).is_none_or(|participant| participant.is_hidden)
    }
}
