//! Plays a scenario's run while it is compiled, and looks ahead to decide how long a line plays.

use std::collections::BTreeSet;

use lab::clients::WaitingWork;
use lab::commands::{MessageAct, NamedCommand, NamedOp};
use lab::info::LabInfo;
use lab::info::scenario::LatestEvents;
use lab::narration::record::{PlainEvent, PlainRecord};
use serde_json::Value;
use session::Session;
use session::run::Run;
use sim::{MessageId, NodeId};
use view::narration::Weight;

use super::fact::{Fact, Present};
use super::history::{Attempt, History, Note};
use super::judge::Judge;
use super::limits::TIME_US_MAX;
use super::line_log::LineLog;
use super::network::{Network, Repair};
use super::selection::Trap;
use super::trace::{Delivery, direct_cause, last_due_us, messages, receivers};
use crate::problem::Problem;
use crate::story::cast::{Cast, MemberId};
use crate::story::datum::Datum;
use crate::words::is_listed;

/// The most simulation steps that a scenario may take, looking ahead included.
const STEPS_MAX: u32 = 400_000;
/// An event of a user's script takes about as long as this many others.
const SCRIPT_STEP_COST: u32 = 20;
/// A wait in a script's run fails early if, at the slower pace of two samples, it needs this multiple of the remaining steps.
const SCRIPT_MARGIN: u64 = 2;
const SCRIPT_SAMPLE_US: u64 = 400_000;
/// The least and the most time that a line waits for something, in seconds at the lab's speed.
const PATIENCE_SECONDS_MIN: u64 = 20;
const PATIENCE_SECONDS_MAX: u64 = 100;
/// The patience also covers the lab's request deadline, up to this length.
const DEADLINE_US_MAX: u64 = 60_000_000;
/// A `wait for` goes on for this many times its patience, if that takes at most so many steps.
const EXTRA_PATIENCE: u64 = 5;
const EXTRA_STEPS_MAX: u64 = 30_000;
/// The time for which a run that never gets calm is watched, in seconds at the lab's speed.
const BUSY_SECONDS: u64 = 8;

/// The end of the story so far.
pub struct Playhead {
    pub session: Session,
    pub cast: Cast,
    pub history: History,
    pub lines: LineLog,
    /// The time of the latest fault or repair, in µs.
    pub fault_us: u64,
    /// The nodes just before it.
    pub cast_before_fault: Cast,
    /// The longest latency that a line has set, in µs.
    pub slowest_us: u64,
    pub network: Network,
    /// The ends of faults that have a length, earliest first.
    pub scheduled: Vec<(u64, Repair)>,
    /// The senders and receivers whose next message is dropped.
    pub doomed: Vec<(MemberId, MemberId)>,
    /// The orders to drop, duplicate or hold other messages that have yet to be sent.
    pub traps: Vec<Trap>,
    /// Whether the latest wait for a calm run has given up.
    pub is_busy: bool,
    /// The number of commands so far that have changed something.
    pub changes: usize,
    /// The ids of the messages that `doomed` or `traps` have matched, each with the act to apply at the end of this instant.
    caught: Vec<(String, MessageAct)>,
    /// The facts that the story's claims ask about for any time so far.
    watched: Vec<Fact>,
    /// The last step that `history` covers.
    seen_step: u64,
    steps_left: u32,
}

/// A moment to go back to.
#[derive(Clone)]
pub struct Bookmark {
    pub time_us: u64,
    applied_commands: usize,
    scheduled_repairs: usize,
    cast: Cast,
    history: History,
}

/// The messages and disk writes that a request will cause.
pub struct RequestEffects {
    /// The time at which they end, in µs.
    pub end_us: u64,
    /// The nodes that the messages are sent to.
    pub reached: BTreeSet<MemberId>,
    /// In the order of their arrival.
    pub deliveries: Vec<Delivery>,
}

impl Playhead {
    pub fn new(run: &Run, watched: Vec<Fact>) -> Result<Self, Problem> {
        let cast = Cast::of(run)?;
        let mut playhead = Self {
            session: run.open()?.with_display_names(),
            cast_before_fault: cast.clone(),
            cast,
            history: History { first_held_us: vec![None; watched.len()], ..History::default() },
            lines: LineLog::default(),
            fault_us: 0,
            slowest_us: 0,
            network: Network::default(),
            scheduled: Vec::new(),
            doomed: Vec::new(),
            traps: Vec::new(),
            is_busy: false,
            changes: 0,
            caught: Vec::new(),
            watched,
            seen_step: 0,
            steps_left: STEPS_MAX,
        };
        playhead.play_to(0)?;
        Ok(playhead)
    }

    /// Plays the story so far again if `base` has other settings. They must make no difference up to now.
    pub fn follow_settings(&mut self, base: &Run) -> Result<(), Problem> {
        if self.session.run_as_opened().settings != base.settings {
            let now_us = self.now_us();
            self.session = Run { settings: base.settings.clone(), ..self.session.run() }.open()?.with_display_names();
            self.session.seek(now_us);
            self.share_dictionary();
        }
        Ok(())
    }

    pub fn bookmark(&self) -> Bookmark {
        Bookmark {
            time_us: self.now_us(),
            applied_commands: self.session.applied(),
            scheduled_repairs: self.scheduled.len(),
            cast: self.cast.clone(),
            history: self.history.clone(),
        }
    }

    /// Returns to a moment unless a command has been applied since, and returns whether it did.
    pub fn go_back(&mut self, bookmark: Bookmark) -> bool {
        if bookmark.applied_commands != self.session.applied() || bookmark.scheduled_repairs != self.scheduled.len() {
            return false;
        }
        self.session.seek(bookmark.time_us);
        self.cast = bookmark.cast;
        self.history = bookmark.history;
        self.share_dictionary();
        self.seen_step = self.session.step_count();
        true
    }

    /// Lets the lab's texts use the author's keys and values so far.
    pub fn share_dictionary(&mut self) {
        self.session.set_data(self.history.dictionary.wording());
    }

    pub fn stored(&self, node: MemberId) -> Option<Vec<Datum>> {
        self.present().stored(node)
    }

    pub const fn present(&self) -> Present<'_> {
        Present { session: &self.session, cast: &self.cast, history: &self.history }
    }

    /// The time at which a watched fact first held, in µs.
    pub fn first_held_us(&self, fact: &Fact) -> Option<u64> {
        let recorded =
            self.watched.iter().position(|it| it == fact).and_then(|index| self.history.first_held_us[index]);
        recorded.or_else(|| (self.present().truth(fact) == Some(true)).then(|| self.now_us()))
    }

    pub fn metric(&self, id: &str) -> u64 {
        self.session.metrics().get(id).and_then(Value::as_u64).unwrap_or(0)
    }

    pub fn info(&self) -> &'static LabInfo {
        self.session.run_as_opened().entry.info
    }

    pub fn now_us(&self) -> u64 {
        self.session.time_us()
    }

    /// One second on screen at the lab's speed, in simulated µs.
    pub fn second_us(&self) -> u64 {
        self.info().scenario.second_us()
    }

    /// The time within which the lab recovers from a fault, in µs.
    pub fn patience_us(&self) -> u64 {
        let run = self.session.run_as_opened();
        let limits = (run.entry.service_limits)(run.config());
        limits
            .deadline_us
            .saturating_mul(2)
            .clamp(PATIENCE_SECONDS_MIN * self.second_us(), PATIENCE_SECONDS_MAX * self.second_us())
            .max(limits.deadline_us.min(DEADLINE_US_MAX))
    }

    pub const fn is_exhausted(&self) -> bool {
        self.steps_left == 0
    }

    pub fn apply(&mut self, command: &NamedCommand) -> Result<(), Problem> {
        self.changes += usize::from(self.would_change(command)?);
        self.session.execute(command)?;
        self.observe();
        Ok(())
    }

    /// Fails if the command is invalid.
    pub fn would_change(&self, command: &NamedCommand) -> Result<bool, Problem> {
        self.session.resolve(command)?;
        Ok(self.session.has_effect(command))
    }

    pub fn request(&mut self, node_id: String, op: NamedOp) -> Result<(), Problem> {
        self.apply(&NamedCommand::Request { node: node_id, op })
    }

    /// Executes one step by hand, and plays until its effects have ended.
    pub fn execute_by_hand(&mut self, commands: &[NamedCommand]) -> Result<(), Problem> {
        self.session.check_by_hand(commands)?;
        self.session.execute_all(commands)?;
        self.observe();
        self.play_for(0)?;
        self.come_to_rest()
    }

    /// During delivery by hand, plays until all messages are in front of their receivers.
    pub fn come_to_rest(&mut self) -> Result<(), Problem> {
        while let Some(rest_us) = self.session.rest_us().filter(|&rest_us| rest_us > self.now_us()) {
            self.play_to(rest_us)?;
        }
        Ok(())
    }

    pub fn apply_if_needed(&mut self, command: &NamedCommand) -> Result<(), Problem> {
        if self.would_change(command)? { self.apply(command) } else { Ok(()) }
    }

    pub fn schedule(&mut self, at_us: u64, repair: Repair) {
        self.scheduled.push((at_us, repair));
        self.scheduled.sort_by_key(|(at_us, _)| *at_us);
    }

    /// Starts the period that `wait for` looks back on.
    pub fn mark_fault(&mut self) {
        // A fault in the middle of a request belongs to that request.
        let is_waiting = |attempt: &Attempt| Judge::for_expect(self).is_waiting(attempt);
        if !self.history.attempts.last().is_some_and(is_waiting) {
            self.history.restart_deadlines();
        }
        self.history.forget_notes();
        self.fault_us = self.now_us();
        self.cast_before_fault = self.cast.clone();
    }

    pub fn play_for(&mut self, length_us: u64) -> Result<(), Problem> {
        self.play_to(self.now_us().saturating_add(length_us))
    }

    /// Plays to the first instant after `time_us` that has no event, so that the next line's commands have it to themselves.
    pub fn play_to(&mut self, time_us: u64) -> Result<(), Problem> {
        if time_us > TIME_US_MAX {
            return Err(super::limits::too_much_time());
        }
        while self.scheduled.first().is_some_and(|(at_us, _)| *at_us <= time_us) {
            let (at_us, repair) = self.scheduled.remove(0);
            let commands = match repair {
                Repair::Command(command) => vec![command],
                Repair::Links(fault) => self.network.end(fault, &self.cast),
            };
            for command in commands {
                self.advance(at_us)?;
                self.apply_if_needed(&command)?;
            }
        }
        self.advance(time_us)
    }

    fn advance(&mut self, time_us: u64) -> Result<(), Problem> {
        let mut end_us = time_us.max(self.now_us()) + 1;
        self.act_on_caught()?;
        while self.step_until(end_us)? {
            self.observe();
            self.act_on_caught()?;
            end_us = end_us.max(self.now_us() + 1);
        }
        self.session.seek(end_us);
        self.observe();
        self.cast.update(&self.session.stage());
        Ok(())
    }

    fn act_on_caught(&mut self) -> Result<(), Problem> {
        for (id, act) in std::mem::take(&mut self.caught) {
            self.advance(self.now_us())?;
            if self.session.stage().messages.iter().any(|message| message.id == id) {
                self.apply(&NamedCommand::Message { id, act })?;
            }
        }
        Ok(())
    }

    /// Plays until a condition holds, and returns whether it did in time. If not, the run stays where it gave up.
    pub fn play_until(&mut self, holds: impl Fn(&Self) -> bool) -> Result<bool, Problem> {
        let repair_us = self.scheduled.last().map_or(0, |(at_us, _)| at_us.saturating_sub(self.now_us()));
        self.play_within(self.patience_us() + 3 * self.slowest_us + repair_us, holds)
    }

    /// Like [`Self::play_until`], but tries for several times as long if that takes few steps.
    pub fn play_patiently(&mut self, holds: impl Fn(&Self) -> bool) -> Result<bool, Problem> {
        let steps_before = self.steps_left;
        if self.play_until(&holds)? {
            return Ok(true);
        }

        let steps = EXTRA_PATIENCE * u64::from(steps_before - self.steps_left);
        let length_us = EXTRA_PATIENCE * self.patience_us();
        if steps > EXTRA_STEPS_MAX || self.steps_left < STEPS_MAX / 2 || self.now_us() + length_us > TIME_US_MAX {
            return Ok(false);
        }
        let given_up = self.bookmark();
        let is_true = self.play_within(length_us, holds)?;
        if !is_true {
            self.go_back(given_up);
        }
        Ok(is_true)
    }

    /// Like [`Self::play_until`], for at most `length_us`. A card can change without an event, so idle time is checked too.
    pub fn play_within(&mut self, length_us: u64, holds: impl Fn(&Self) -> bool) -> Result<bool, Problem> {
        const CHECKS_MAX: u64 = 400;
        let (limit_us, interval_us) = (self.now_us() + length_us, length_us / CHECKS_MAX);
        while !holds(self) {
            let now_us = self.now_us();
            if now_us >= limit_us {
                return Ok(false);
            }
            let next_us = self.session.next_event_us().unwrap_or(limit_us).min(now_us + self.second_us());
            self.play_to(next_us.max(now_us + interval_us).min(limit_us))?;
        }
        Ok(true)
    }

    /// Plays until nothing but routine is left. A run that stays busy is played past its last change of leader, and for a while in any case.
    pub fn play_until_calm(&mut self) -> Result<(), Problem> {
        let (start_us, mut cast) = (self.now_us(), self.cast.clone());
        let (mut event_us, mut election_us) = (start_us, start_us);
        self.look_ahead(|session| {
            let weight = session.sentence(session.step_count()).map_or(Weight::Routine, |sentence| sentence.weight);
            if weight != Weight::Routine {
                event_us = session.time_us();
            }
            if weight == Weight::Milestone && session.run_as_opened().entry.info.capabilities.roles.is_some() {
                let leaders = cast.leaders.len();
                cast.update(&session.stage());
                election_us = if cast.leaders.len() > leaders { event_us } else { election_us };
            }
            true
        })?;

        let calm_within_us = self.patience_us() * 3 / 4;
        self.is_busy = event_us - start_us > calm_within_us;
        let end_us = if self.is_busy { election_us.max(start_us + BUSY_SECONDS * self.second_us()) } else { event_us };
        self.play_to(end_us + self.second_us())
    }

    /// Looks ahead along the messages and disk writes that the latest command causes. With `caller`, it waits for that
    /// client's call, and not for the first work of any client to end.
    pub fn follow_request(&mut self, caller: Option<MemberId>) -> Result<RequestEffects, Problem> {
        let step = self.session.step_count();
        let request = self.latest_record();
        let mut reached: BTreeSet<MemberId> = receivers(&request).collect();
        let mut due_us = last_due_us(&request);
        let mut effects = BTreeSet::from([step]);
        let mut end_us = self.now_us();
        let mut deliveries = Vec::new();
        let mut cast = self.cast.clone();

        self.look_ahead(|session| {
            let record = session.look(session.step_count());
            if let Some(record) = record.filter(|it| direct_cause(it).is_some_and(|cause| effects.contains(&cause))) {
                reached.extend(receivers(&record));
                deliveries.extend(Delivery::of(&record));
                effects.insert(record.step);
                due_us = due_us.max(last_due_us(&record));
                end_us = session.time_us();
            }
            session.time_us() <= due_us
        })?;

        // The client's work may end later. That counts too, unless it takes a change of leader.
        let waiting = waiting_work(&self.session, caller);
        if waiting > 0 {
            self.look_ahead(|session| {
                let has_ended = waiting_work(session, caller) < waiting;
                if has_ended {
                    let leader = cast.leader();
                    cast.update(&session.stage());
                    if leader.is_none() || cast.leader() == leader {
                        end_us = end_us.max(session.time_us());
                    }
                }
                !has_ended
            })?;
        }
        reached.retain(|&node| node < self.cast.members.len());
        Ok(RequestEffects { end_us: end_us + self.second_us() / 2, reached, deliveries })
    }

    /// Looks ahead to the next of these notes, and returns a time shortly after it, in µs. Without one, that is the present.
    pub fn end_of_next_note(&mut self, names: &str) -> Result<u64, Problem> {
        let (mut end_us, pause_us) = (self.now_us(), self.second_us() / 2);
        if !names.is_empty() {
            self.look_ahead(|session| {
                let has_note = session.notes(session.step_count()).iter().any(|it| is_listed(names, it.note));
                if has_note {
                    end_us = session.time_us() + pause_us;
                }
                !has_note
            })?;
        }
        Ok(end_us)
    }

    /// Visits each step within the lab's patience while `visit` returns true, then goes back.
    fn look_ahead(&mut self, mut visit: impl FnMut(&Session) -> bool) -> Result<(), Problem> {
        let (start_us, limit_us) = (self.now_us(), self.now_us() + self.patience_us());
        self.session.bookmark();
        while self.step_until(limit_us)? && visit(&self.session) {}
        self.session.seek(start_us);
        self.observe();
        Ok(())
    }

    fn step_until(&mut self, limit_us: u64) -> Result<bool, Problem> {
        if self.session.next_event_us().is_none_or(|next_us| next_us > limit_us) {
            return Ok(false);
        }
        self.steps_left = self.steps_left.checked_sub(self.step_cost()).ok_or_else(|| self.too_many_steps())?;
        Ok(self.session.step())
    }

    fn step_cost(&self) -> u32 {
        if self.info().takes_script() { SCRIPT_STEP_COST } else { 1 }
    }

    fn too_many_steps(&self) -> Problem {
        let limit = STEPS_MAX / self.step_cost();
        Problem::new(format!("the run passes the limit of {limit} events here; wait less, or lower the load"))
    }

    /// Plays a line that only waits. A wait that is too long fails before its steps are read, which costs more than making them.
    pub fn wait(&mut self, length_us: u64) -> Result<(), Problem> {
        let end_us = self.now_us().saturating_add(length_us);
        // Repairs and dropped messages would change the run.
        let is_undisturbed = self.scheduled.is_empty() && self.doomed.is_empty() && self.traps.is_empty();
        if is_undisturbed && end_us <= TIME_US_MAX && length_us > self.patience_us() && !self.has_steps_until(end_us) {
            self.steps_left = 0;
            return Err(self.too_many_steps());
        }
        self.play_to(end_us)
    }

    /// Simulates ahead to see whether the remaining steps reach a time, then goes back.
    fn has_steps_until(&mut self, end_us: u64) -> bool {
        let start_us = self.now_us();
        let steps_left = u64::from(self.steps_left / self.step_cost());
        self.session.bookmark();

        let is_in_reach = if self.info().takes_script() {
            // A script's steps are slow in themselves. But a story runs only the built-in scripts, whose pace is steady.
            let counts = [1, 2].map(|sample| self.count_steps_until(start_us + sample * SCRIPT_SAMPLE_US, steps_left));
            let expected = counts[0].min(counts[1]) * ((end_us - start_us) / SCRIPT_SAMPLE_US);
            expected <= SCRIPT_MARGIN * steps_left
        } else {
            self.count_steps_until(end_us, steps_left) <= steps_left
        };

        self.session.seek(start_us);
        is_in_reach
    }

    /// Simulates up to a time without reading the steps, and counts them. It stops once they are more than `most`.
    fn count_steps_until(&mut self, time_us: u64, most: u64) -> u64 {
        const BATCH: u32 = 1_000;
        let first_step = self.session.step_count();
        while !self.session.advance(time_us, BATCH) && self.session.step_count() - first_step <= most {}
        self.session.step_count() - first_step
    }

    /// The record of the latest step.
    pub fn latest_record(&self) -> PlainRecord {
        self.session.look(self.session.step_count()).expect("every step so far has a record")
    }

    /// The client whose message a step receives, or has just written to disk.
    fn client_behind(&self, record: &PlainRecord) -> Option<MemberId> {
        let receipt =
            if let PlainEvent::Synced(_) = record.event { &self.session.look(record.cause?)? } else { record };
        let sender = Delivery::of(receipt)?.from;
        self.cast.members.get(sender)?.id.starts_with('c').then_some(sender)
    }

    /// Records the notes of the latest steps, and the servers that clients use.
    fn observe(&mut self) {
        let mut is_answer = false;
        for step in self.seen_step + 1..=self.session.step_count() {
            let Some(record) = self.session.look(step) else { continue };
            let is_delivery = matches!(record.event, PlainEvent::Deliver(..));
            is_answer = is_delivery || matches!(record.event, PlainEvent::Synced(_));
            let member_count = self.cast.members.len();
            let known = |node: MemberId| (node < member_count).then_some(node);
            let Some(node) = record.node().and_then(|node| known(node.index())) else { continue };

            for name in record.notes() {
                let is_handover = is_listed(self.info().scenario.handovers, name);
                let receiver = if is_handover { receivers(&record).last().and_then(known) } else { None };
                let (node, origin) =
                    receiver.map_or((node, self.client_behind(&record)), |receiver| (receiver, Some(node)));
                self.history.notes.push(Note { step, name, node, origin });
            }
            if step == self.session.step_count() && !self.info().scenario.events.is_empty() {
                for name in self.session.ask(&LatestEvents).unwrap_or_default() {
                    self.history.notes.push(Note { step, name, node, origin: self.client_behind(&record) });
                }
            }

            self.mark_doomed(node, &record);
            self.cast.members[node].is_used |= is_delivery && !self.cast[node].is_client;
            if self.cast[node].is_client
                && let [only] = receivers(&record).collect::<Vec<_>>()[..]
            {
                self.cast.members[node].server = known(only);
            }
        }

        if self.seen_step < self.session.step_count() {
            let labels = self.history.dictionary.label_count();
            self.history.observe(&self.session, is_answer);
            if self.history.dictionary.label_count() != labels {
                self.share_dictionary();
            }
            self.watch();
            self.watch_deadlines();
        }
        self.seen_step = self.session.step_count();
    }

    fn mark_doomed(&mut self, sender: MemberId, record: &PlainRecord) {
        for id in messages(record) {
            if let Some(index) = self.doomed.iter().position(|&link| link == (sender, id.to.index())) {
                self.doomed.remove(index);
                self.caught.push((self.session.message_id(id), MessageAct::Drop));
            }
            self.check_traps(id);
        }
    }

    fn check_traps(&mut self, id: MessageId) {
        if self.traps.is_empty() || self.session.is_by_hand() {
            return;
        }
        let Some(message) = self.waiting().into_iter().find(|it| it.id == id) else { return };
        let is_armed = |trap: &&mut Trap| !(trap.is_once && trap.has_caught) && trap.selection.matches(&message);
        if let Some(trap) = self.traps.iter_mut().find(is_armed) {
            trap.has_caught = true;
            self.caught.push((self.session.message_id(id), trap.act));
        }
    }

    fn watch(&mut self) {
        for (index, fact) in self.watched.iter().enumerate() {
            if self.history.first_held_us[index].is_none() && self.present().truth(fact) == Some(true) {
                self.history.first_held_us[index] = Some(self.session.time_us());
            }
        }
    }
}

/// The units of work that wait at one client, or at all of them.
pub fn waiting_work(session: &Session, client: Option<MemberId>) -> u64 {
    match client {
        Some(client) => session.ask(&WaitingWork(NodeId(client as u32))).map_or(0, |work| work.len() as u64),
        None => session.metrics().get("client-waiting").and_then(Value::as_u64).unwrap_or(0),
    }
}
