//! Why a run violates a property: the causal cone of the violation, and a short story picked from it.
//!
//! The cone is everything that happened before (in Lamport's sense) the violating step or a step that it cites. A
//! missed deadline is no step's fault, so its cone is the past of the nodes that it cites, or of all nodes. The story
//! also has faults and those nodes' milestones from outside the cone: what a node never heard of can be the point. It
//! always has a bug's [decisive step](Session::decisive_step).

use std::cmp::Reverse;

use sim::{Command, NodeId, Set};
use view::narration::{Sentence, Weight};

use crate::causes::{base_rank, decision, is_fault};
use crate::session::Session;
use crate::space_time::STEPS_MAX;
use lab::Violation;
use lab::narration::record::{PlainEvent, PlainRecord};

/// With the violation itself, a story has at most twelve sentences.
const SENTENCES_MAX: usize = 11;
/// Limits the faults in a story, to leave room for the nodes' reactions.
const FAULTS_MAX: usize = 4;
/// The rank of a step that the violation cites. Faults of the nodes that it cites come next, then the ranks of
/// [`base_rank`].
const CITED: u8 = u8::MAX;
/// Events ranked below this are added only while the story has fewer than [`SENTENCES_ENOUGH`] sentences.
const TURNING_POINT: u8 = 2;
const SENTENCES_ENOUGH: usize = 6;

/// A violation and its causes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Explanation {
    /// The violation being explained.
    pub violation: Violation,
    /// The steps that matter most, in order.
    pub story: Vec<Sentence>,
    /// The steps of the causal cone, in order, up to [`STEPS_MAX`] steps back.
    pub cone: Vec<u64>,
}

/// The latest steps before a violation, and their part in it.
pub(crate) struct Past {
    /// Up to [`STEPS_MAX`] steps, after the older ones that the violation cites.
    records: Vec<PlainRecord>,
    pub cone: Vec<u64>,
    cited: Set<u64>,
    /// The nodes that the violation cites.
    named: Set<NodeId>,
}

impl Past {
    pub fn of(session: &Session, violation: &Violation) -> Self {
        let first = violation.step.saturating_sub(STEPS_MAX) + 1;
        let mut cited = Set::new();
        cited.extend(violation.citations.steps.iter().copied());
        let steps = cited.iter().copied().filter(|&step| step < first).chain(first..=violation.step);
        let records: Vec<PlainRecord> = steps.filter_map(|step| session.look(step)).collect();

        let nodes = || (0..session.names().len() as u32).map(NodeId);
        let mut named = Set::new();
        named.extend(violation.citations.nodes());
        let overdue = violation.property.kind == check::Kind::Eventually;
        if !overdue {
            cited.insert(violation.step);
        }
        let mut roots = Set::new();
        if overdue || records.last().and_then(process).is_none() {
            roots.extend(nodes().filter(|node| named.is_empty() || named.contains(node)));
        }
        let cone = cone(&records, cited.clone(), roots, session.forgets());
        Self { records, cone, cited, named }
    }
}

impl Session {
    /// Explains this branch's first violation, or returns `None` if there is none so far.
    #[must_use]
    pub fn explain(&self) -> Option<Explanation> {
        let violation = self.violation()?;
        let Past { records, cone, cited, named } = Past::of(self, &violation);
        let mut ranked = ranked(records, &cone, &cited, &named);
        let decisive_step = self.decisive_step(&violation);
        ranked.splice(0..0, decisive_step.and_then(|step| self.look(step)).map(|record| (CITED, record)));
        let story = story(self, ranked, decisive_step);
        Some(Explanation { violation, story, cone })
    }

    /// The label of the button that replays the run without the message that a step received, if it received one.
    #[must_use]
    pub fn what_if_question(&self, step: u64) -> Option<String> {
        let (message, _) = self.moment(step)?.received?;
        let sender = self.subjects().into_iter().nth(message.sender as usize)?;
        Some(format!("What if {sender}'s {} had been dropped?", message.kind))
    }
}

/// The node on whose line the space-time diagram draws a step.
fn process(record: &PlainRecord) -> Option<NodeId> {
    record
        .node()
        .filter(|_| !matches!(record.event, PlainEvent::Vanish(..) | PlainEvent::Command(Command::Move { .. })))
}

/// Returns `steps`, all steps of `nodes`, and every step that happened before one of them.
fn cone(records: &[PlainRecord], mut steps: Set<u64>, mut nodes: Set<NodeId>, forgets: bool) -> Vec<u64> {
    let mut cone = Vec::new();
    for record in records.iter().rev() {
        let Some(node) = process(record).filter(|node| nodes.contains(node) || steps.contains(&record.step)) else {
            continue;
        };
        cone.push(record.step);
        nodes.insert(node);
        match record.event {
            PlainEvent::Deliver(..) => steps.extend(record.cause),
            PlainEvent::Command(Command::Restart(_)) if forgets => {
                nodes.remove(&node);
            }
            _ => {}
        }
    }
    cone.reverse();
    cone
}

/// Ranks the candidate steps for the story, most important first.
fn ranked(records: Vec<PlainRecord>, cone: &[u64], cited: &Set<u64>, named: &Set<NodeId>) -> Vec<(u8, PlainRecord)> {
    // The chains of messages that lead straight to a cited step.
    let mut direct = cited.clone();
    let mut ranked = Vec::new();
    for record in records.into_iter().rev() {
        let is_direct = direct.contains(&record.step);
        if is_direct && !matches!(record.event, PlainEvent::Timer(..)) {
            direct.extend(record.cause);
        }
        let is_named = record.node().is_some_and(|node| named.contains(&node));
        let in_cone = cone.binary_search(&record.step).is_ok();
        let rank = if cited.contains(&record.step) {
            Some(CITED)
        } else if is_named && is_fault(&record) && process(&record).is_some() {
            Some(CITED - 1)
        } else if in_cone || is_named || record.node().is_none() {
            let is_request = matches!(record.event, PlainEvent::Command(Command::Request { .. }));
            let is_link = is_direct && matches!(record.event, PlainEvent::Deliver(..));
            let is_event = in_cone && (is_link || record.narration.weight > Weight::Routine);
            base_rank(&record, is_direct, is_named).or(is_request.then_some(3)).or(is_event.then_some(is_named.into()))
        } else {
            base_rank(&record, false, false).filter(|_| is_fault(&record)).map(|_| 3)
        };
        ranked.extend(rank.map(|rank| (rank, record)));
    }
    ranked.sort_by_key(|(rank, record)| Reverse((*rank, record.step)));
    ranked
}

/// Selects the top-ranked steps and returns them in chronological order.
fn story(session: &Session, ranked: Vec<(u8, PlainRecord)>, decisive_step: Option<u64>) -> Vec<Sentence> {
    let (mut story, mut faults) = (Vec::<PlainRecord>::new(), 0);
    for (rank, record) in ranked {
        if story.len() >= if rank < TURNING_POINT { SENTENCES_ENOUGH } else { SENTENCES_MAX } {
            break;
        }
        let is_fault = is_fault(&record);
        faults += usize::from(is_fault);
        let record = decision(session, record);
        let is_surplus = if is_fault {
            faults > FAULTS_MAX
        } else {
            story.iter().any(|earlier_record| repeats(earlier_record, &record))
        };
        if (rank == CITED || !is_surplus) && story.iter().all(|earlier_record| earlier_record.step != record.step) {
            story.insert(story.partition_point(|earlier_record| earlier_record.step < record.step), record);
        }
    }
    story.into_iter().filter_map(|record| session.cause_sentence(record.step, decisive_step)).collect()
}

/// Whether two steps report the same: one node makes the same notes or, without notes, handles the same kind of event.
fn repeats(a: &PlainRecord, b: &PlainRecord) -> bool {
    if a.node() != b.node() || a.notes_hash != b.notes_hash {
        return false;
    }
    match (&a.event, &b.event) {
        _ if a.notes_hash.is_some() => true,
        (PlainEvent::Deliver(a, a_kind), PlainEvent::Deliver(b, b_kind)) => (a.from, a_kind) == (b.from, b_kind),
        (a, b) => a == b,
    }
}
