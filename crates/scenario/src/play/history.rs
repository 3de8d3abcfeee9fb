//! The events of a story so far, and the fate of its requests.

use std::collections::BTreeMap;

use lab::clients::Service;
use lab::clients::requests::{LatestRequests, RequestOutcome, RequestState};
use lab::info::scenario::{Access, LatestStep, StoredAt};
use session::Session;
use sim::NodeId;

use super::deadline::Deadline;
use super::dictionary::Dictionary;
use super::ring_change::EarlierRings;
use crate::story::cast::MemberId;
use crate::story::datum::{Datum, Kind};

/// A request that a line has made. A burst has one for each of its requests, all at the same time.
#[derive(Clone, Debug)]
pub struct Attempt {
    pub kind: Kind,
    pub node: MemberId,
    /// The server that the line named.
    pub server: Option<MemberId>,
    pub at_us: u64,
    pub datum: Datum,
    /// Whether a client's work began with its command. Only such work is sure to get an [`End`].
    pub is_work: bool,
    /// Whether its operation is a fault, which begins no work, now or later.
    pub is_fault: bool,
    /// Whether its line is about something else, such as the place of a key, so that its success goes without saying.
    pub is_incidental: bool,
    /// The number that its line gives last. If as many units of work begin, each is a request of a burst.
    pub count: Option<usize>,
    /// The units of work that it still needs besides one, such as the chunks of a file.
    pub other_parts: usize,
    /// The data that its server had when it was made.
    pub found: Vec<Datum>,
    pub end: Option<End>,
    /// A read's answer.
    pub result: Option<Vec<Datum>>,
}

#[derive(Clone, Copy, Debug)]
pub struct End {
    pub service: Service,
    pub time_us: u64,
    /// Whether it ended without an answer, because its client gave up or crashed.
    pub is_unanswered: bool,
}

impl Attempt {
    /// A request that has just been made.
    pub const fn new(kind: Kind, node: MemberId, at_us: u64, datum: Datum) -> Self {
        Self {
            kind,
            node,
            server: None,
            at_us,
            datum,
            is_work: false,
            is_fault: false,
            is_incidental: false,
            count: None,
            other_parts: 0,
            found: Vec::new(),
            end: None,
            result: None,
        }
    }

    pub fn is_served(&self) -> bool {
        self.end.is_some_and(|end| end.service == Service::Served)
    }

    /// A request of several parts succeeds with the last, and fails with the first that fails.
    fn end_part(&mut self, end: End) {
        if end.service == Service::Served && self.other_parts > 0 {
            self.other_parts -= 1;
        } else if self.end.is_none() || self.is_served() {
            self.end = Some(end);
        }
    }
}

/// An event in the trace.
#[derive(Clone, Copy, Debug)]
pub struct Note {
    pub step: u64,
    pub name: &'static str,
    pub node: MemberId,
    /// The client whose message has caused it, or the node that has handed the work over.
    pub origin: Option<MemberId>,
}

impl Note {
    pub fn concerns(&self, node: MemberId) -> bool {
        self.node == node || self.origin == Some(node)
    }
}

#[derive(Clone, Debug, Default)]
pub struct History {
    /// The ids of the servers that a line has taken off a ring, and that have not returned.
    pub removed_from_ring: Vec<String>,
    pub earlier_rings: EarlierRings,
    pub notes: Vec<Note>,
    /// The number of notes before the latest fault, repair or request.
    pub old_notes: usize,
    /// Oldest first.
    pub attempts: Vec<Attempt>,
    /// The requests of all lines, with their outcomes.
    pub requests: Vec<RequestState>,
    pub dictionary: Dictionary,
    /// Whether a transaction has begun. The success of a write then does not mean that others should see it.
    pub has_transactions: bool,
    /// The names of a clock exercise's events, each with its step.
    pub event_names: Vec<(String, u64)>,
    /// The data that each node had when it last crashed.
    pub data_at_crash: BTreeMap<MemberId, Vec<Datum>>,
    /// The nodes that a line has crashed while they led.
    pub crashed_leaders: Vec<MemberId>,
    /// For each of the story's watched facts, the time at which it first held, in µs.
    pub first_held_us: Vec<Option<u64>>,
    /// The claims after `before` in the lines that have yet to play, in their order.
    pub deadlines: Vec<Deadline>,
}

impl History {
    /// Starts the period that `wait for` looks back on.
    pub const fn forget_notes(&mut self) {
        self.old_notes = self.notes.len();
    }

    pub fn has_new_note(&self, name: &str) -> bool {
        self.notes[self.old_notes..].iter().any(|note| note.name == name)
    }

    pub fn follow_latest_request(&mut self, session: &Session) {
        self.requests.extend(session.ask(&LatestRequests).and_then(|mut requests| requests.pop()));
    }

    /// The outcome of the request that an attempt has made, if it has made one.
    pub fn outcome_of(&self, attempt: &Attempt) -> Option<RequestOutcome> {
        let is_same = |it: &&RequestState| it.id.node.index() == attempt.node && it.id.at_us == attempt.at_us;
        self.requests.iter().find(is_same).map(|request| request.outcome)
    }

    fn update_outcomes(&mut self, session: &Session) {
        if !self.requests.iter().any(|request| request.outcome.is_open()) {
            return;
        }
        for latest in session.ask(&LatestRequests).unwrap_or_default() {
            if let Some(request) = self.requests.iter_mut().rfind(|it| it.step == latest.step) {
                request.outcome = latest.outcome;
            }
        }
    }

    /// Records the effect of a session's latest step on the requests. A step that is no answer is a timer or a command.
    pub fn observe(&mut self, session: &Session, is_answer: bool) {
        self.update_outcomes(session);
        if self.attempts.is_empty() {
            return;
        }
        self.count_work(session);
        let Some((completions, access)) = session.ask(&LatestStep(session.step_count())) else { return };

        let mut ended = None;
        for work in completions {
            // Work begins with its request, unless its client was busy.
            let began_us = session.time_us().saturating_sub(work.latency_us);
            let is_queued = |it: &Attempt| {
                let is_open = it.end.is_none() && !matches!(self.outcome_of(it), Some(RequestOutcome::Refused(_)));
                it.node == work.flow.client.index() && !it.is_work && !it.is_fault && is_open && it.at_us < began_us
            };
            ended = self.attempt_to_end(began_us, work.service).or_else(|| self.attempts.iter().position(is_queued));
            if let Some(index) = ended {
                let is_unanswered = !is_answer && work.latency_us > 0 && work.service == Service::Failed;
                self.attempts[index].end_part(End { service: work.service, time_us: session.time_us(), is_unanswered });
            }
        }

        match (access, ended, ended.map_or(self.attempts.last(), |index| self.attempts.get(index))) {
            (Some(Access::Write { id, label }), _, Some(write)) => {
                self.dictionary.add_version(id, &label, write.node, write.datum.clone());
            }
            (Some(Access::Begin { label, client }), ..) => {
                self.has_transactions = true;
                self.dictionary.add_transaction(label, client.index(), &session.subjects());
            }
            (Some(Access::Read(values)), Some(index), Some(read)) if read.kind != Kind::Write => {
                let read = &mut self.attempts[index];
                read.result = Some(self.dictionary.decode(values, &read.datum.key));
            }
            _ => {}
        }
    }

    /// If the latest step is the command of the latest attempt, counts the units of work that it has begun.
    fn count_work(&mut self, session: &Session) {
        let Some(attempt) = self.attempts.last_mut().filter(|it| it.at_us == session.time_us()) else { return };
        let Some(request) = session.ask(&LatestRequests).and_then(|mut requests| requests.pop()) else { return };
        if request.step != session.step_count() || !request.is_work {
            return;
        }

        attempt.is_work = true;
        if attempt.count == Some(request.units) {
            let others = vec![attempt.clone(); request.units - 1];
            self.attempts.extend(others);
        } else {
            attempt.other_parts = request.units - 1;
        }
    }

    /// The attempt that gets the result of work that began at this time. The requests of a burst have no order, so successes
    /// fill it from the front, and failures from the back. Thus the last one succeeds only if all do.
    fn attempt_to_end(&self, began_us: u64, service: Service) -> Option<usize> {
        let start = self.attempts.partition_point(|it| it.at_us < began_us);
        let end = self.attempts.partition_point(|it| it.at_us <= began_us);
        let burst = &self.attempts[start..end];
        let last = burst.len().checked_sub(1)?;

        let first_open = burst.partition_point(Attempt::is_served);
        let first_failed = burst.partition_point(|it| it.end.is_none() || it.is_served());
        let offset = match service {
            _ if first_open == first_failed => last,
            Service::Served => first_open,
            _ => first_failed - 1,
        };
        Some(start + offset)
    }

    /// The data of a node, unless it is down or stores none.
    pub fn stored(&self, session: &Session, node: MemberId) -> Option<Vec<Datum>> {
        Some(self.dictionary.decode(session.ask(&StoredAt(NodeId(node as u32)))?, ""))
    }

    /// The writes of a value to a key, oldest first.
    pub fn writes<'a>(&'a self, key: &'a str) -> impl DoubleEndedIterator<Item = &'a Attempt> + Clone {
        self.attempts
            .iter()
            .filter(move |it| it.kind == Kind::Write && !it.datum.value.is_empty() && it.datum.has_key(key))
    }

    /// Whether a read has missed the latest write or deletion that was acknowledged before it began. It is `None` without an
    /// answer, in transactions, and if another kind of operation may have changed the key.
    pub fn is_stale(&self, read: &Attempt) -> Option<bool> {
        let result = read.result.as_ref().filter(|_| !self.has_transactions)?;
        let was_acknowledged = |change: &&Attempt| match change.end {
            Some(end) => end.service == Service::Served && end.time_us <= read.at_us,
            None => !change.is_work,
        };
        let earlier = self.attempts.iter().filter(|it| it.at_us < read.at_us);
        let changes = earlier
            .clone()
            .filter(|it| matches!(it.kind, Kind::Write | Kind::Delete) && it.datum.has_key(&read.datum.key));
        let latest = changes.clone().rfind(was_acknowledged);

        let since_us = latest.map_or(0, |it| it.at_us);
        let is_valueless_write = |it: &Attempt| it.kind == Kind::Write && it.datum.value.is_empty();
        let is_known =
            |datum: &Datum| self.attempts.iter().any(|it| it.datum.value == datum.value || is_valueless_write(it));
        if earlier.clone().any(|it| it.kind == Kind::Other && it.at_us >= since_us) || !result.iter().all(is_known) {
            return None;
        }
        let mut allowed = changes.filter(|it| it.at_us >= since_us);
        if allowed.clone().any(is_valueless_write) {
            return None;
        }
        Some(latest.is_some() && !allowed.any(|change| change.datum.is_in(result)))
    }
}
