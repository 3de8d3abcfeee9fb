//! The few steps that led to a violation, shown under its banner and on the timeline.
//!
//! A step's past is the message that caused it and the earlier steps of its node. The [decisive step](Session::decisive_step)
//! of a bug is always among them. Steps that the violation cites rank next, then faults of the machines and links involved, then the milestones of nodes along the way.

use std::cmp::Reverse;

use sim::{Command, NodeId, Set};
use view::narration::{Sentence, Weight};
use view::timeline::MarkKind;

use crate::session::Session;
use lab::Violation;
use lab::narration::commands::Words;
use lab::narration::record::{PlainEvent, PlainRecord};

/// The maximum number of sentences, including the last one about the violating step.
const CAUSES_MAX: usize = 4;
/// How many steps back to search.
const STEPS_MAX: u64 = 500;
/// How many commands before those steps to search for a fault.
const OLD_COMMANDS_MAX: usize = 8;

/// The rank of a step that the violation cites.
const CITED: u8 = 8;

/// Ranks an uncited step, or returns `None` if it is routine. A `direct` step is on a message chain that leads straight
/// to the violation, and an `accused` step ran at a node that the violation cites.
pub(crate) fn base_rank(record: &PlainRecord, direct: bool, accused: bool) -> Option<u8> {
    let milestone = record.narration.weight == Weight::Milestone;
    Some(match &record.event {
        PlainEvent::Command(Command::Move { .. }) => return None,
        PlainEvent::Command(Command::Crash(_) | Command::Cut { .. } | Command::Partition(_)) => 7,
        PlainEvent::Command(Command::Restart(_) | Command::Disk { .. }) => 6,
        PlainEvent::Command(command) if !matches!(command, Command::Request { .. }) => 5,
        _ if direct && record.narration.weight > Weight::Routine => 4,
        _ if accused && milestone => 3,
        _ if milestone => 2,
        _ => return None,
    })
}

/// Whether a step is a command other than a request.
pub(crate) fn is_fault(record: &PlainRecord) -> bool {
    matches!(&record.event, PlainEvent::Command(command) if !matches!(command, Command::Request { .. }))
}

/// Maps a disk sync to the step that issued the write, where the decision was made. Other steps are returned unchanged.
pub(crate) fn decision(session: &Session, record: PlainRecord) -> PlainRecord {
    let wrote = record.cause.filter(|_| matches!(record.event, PlainEvent::Synced(_)));
    wrote.and_then(|step| session.look(step)).unwrap_or(record)
}

impl Session {
    /// The names of the nodes that are at fault for a violation.
    #[must_use]
    pub fn blamed(&self, violation: &Violation) -> Vec<String> {
        violation.citations.at_fault.iter().map(|&node| self.names().of(node).to_owned()).collect()
    }

    /// Returns the causes of a violation: at most four sentences in order, the last about the violating step.
    #[must_use]
    pub fn causes(&self, violation: &Violation) -> Vec<Sentence> {
        let Some(last) = self.look(violation.step) else { return Vec::new() };
        let mut ranked = ranked_past(self, violation, &last);
        // The worst fault is always included, however many steps are cited. A pause counts for more than its end.
        let faults =
            ranked.iter_mut().filter(|(_, record)| is_fault(record) || self.is_marked(record, MarkKind::Fault));
        if let Some((rank, _)) = faults.max_by_key(|(rank, record)| {
            (!self.is_marked(record, MarkKind::Repair), base_rank(record, false, false), *rank == CITED, record.step)
        }) {
            *rank = CITED + 1;
        }
        // Among equals, the latest step is closest to the violation.
        ranked.sort_by_key(|(rank, record)| Reverse((*rank, record.step)));
        let decisive_step = self.decisive_step(violation);
        let first = [Some(last), decisive_step.and_then(|step| self.look(step))];
        ranked.splice(0..0, first.into_iter().flatten().map(|record| (u8::MAX, record)));
        let mut causes: Vec<PlainRecord> = Vec::new();
        for (_, record) in ranked {
            let record = decision(self, record);
            if causes.len() < CAUSES_MAX && causes.iter().all(|known| known.step != record.step) {
                causes.push(record);
            }
        }
        causes.sort_by_key(|record| record.step);
        causes.into_iter().filter_map(|cause| self.cause_sentence(cause.step, decisive_step)).collect()
    }

    /// Whether a step is a command of this kind. A request that makes a service fail is a fault, too.
    fn is_marked(&self, record: &PlainRecord, kind: MarkKind) -> bool {
        let PlainEvent::Command(command) = &record.event else { return false };
        Words::of(command, None, self.names(), self.run_as_opened().entry.info).kind == kind
    }
}

/// The steps before `last` that may have led to the violation, each with its rank.
fn ranked_past(session: &Session, violation: &Violation, last: &PlainRecord) -> Vec<(u8, PlainRecord)> {
    let citations = &violation.citations;
    let first = last.step.saturating_sub(STEPS_MAX).max(1);
    // The nodes that could have influenced the last step, and the messages that did.
    let (mut known, mut senders, mut direct) = (Set::<NodeId>::new(), Set::new(), Set::new());
    known.extend(last.node());
    senders.extend(last.cause);
    direct.extend(last.cause);
    let long_ago = citations.steps.iter().filter(|&&step| step < first).filter_map(|&step| session.look(step));
    let mut ranked: Vec<(u8, PlainRecord)> = long_ago.map(|record| (CITED, record)).collect();
    for earlier in (first..last.step).rev() {
        let Some(record) = session.look(earlier) else { break };
        let node = record.node();
        let is_past = senders.contains(&earlier) || node.is_none_or(|node| known.contains(&node));
        let is_cited = citations.steps.contains(&earlier);
        let accused =
            node.is_some_and(|node| last.node() == Some(node) || citations.nodes().any(|cited| cited == node));
        // A crashed node sends nothing, and its absence can still be the cause.
        let is_missed = accused && matches!(record.event, PlainEvent::Command(_));
        if !(is_past || is_cited || is_missed) {
            continue;
        }
        let is_direct = direct.contains(&earlier);
        known.extend(node);
        senders.extend(record.cause);
        // A timer starts a new chain: the step that set it was about something else.
        if is_direct && !matches!(record.event, PlainEvent::Timer(..)) {
            direct.extend(record.cause);
        }
        let rank = if is_cited { Some(CITED) } else { base_rank(&record, is_direct, accused) };
        let rank = rank.or_else(|| session.is_marked(&record, MarkKind::Fault).then_some(0));
        ranked.extend(rank.map(|rank| (rank, record)));
    }
    // A fault can have effects long after it has ended, such as a retry storm.
    if !ranked.iter().any(|(_, record)| session.is_marked(record, MarkKind::Fault)) {
        let older = session.command_steps().into_iter().rev().filter(|&step| step < first).take(OLD_COMMANDS_MAX);
        let mut records = older.filter_map(|step| session.look(step));
        ranked.extend(records.find(|record| session.is_marked(record, MarkKind::Fault)).map(|record| (0, record)));
    }
    ranked
}
