//! What led to a step: its turning points, in order, for whoever sees a promise broken and asks how that came about.
//!
//! Everything that a step could have known of is its past: the message that caused it, and all that its node did before.
//! Of that a handful matters. What the verdict itself refers to comes first, then what somebody did to the machines and
//! links involved, then what the nodes on the way to it said of themselves.

use std::cmp::Reverse;

use sim::{Command, NodeId, Set};
use view::narration::{Sentence, Weight};

use crate::session::Session;
use lab::names::Names;
use lab::plain::{PlainEvent, PlainRecord};

/// So many sentences at most, the last of them about the step itself.
const CAUSES_MAX: usize = 4;
/// So many steps back the past is searched.
const STEPS_MAX: u64 = 500;

/// Whether a text speaks of a node.
#[must_use]
pub fn speaks_of(text: &str, node: &str) -> bool {
    text.split(|character: char| !character.is_alphanumeric()).any(|word| word == node)
}

/// Whether a node is to blame for what a reason tells: it is named there, and did something that led to it. Until causes are
/// known, and where none of them is an act of somebody named, all who are named are.
#[must_use]
pub fn blames(reason: &str, causes: &[Sentence], node: &str) -> bool {
    // A sentence begins with who acts, and nodes are written small.
    let who = |cause: &Sentence| {
        cause.text.split(' ').next().filter(|who| who.starts_with(char::is_lowercase)).map(str::to_owned)
    };
    let acted = |node: &str| causes.iter().filter_map(who).any(|who| who == node);
    speaks_of(reason, node) && (acted(node) || !causes.iter().filter_map(who).any(|who| speaks_of(reason, &who)))
}

/// The steps that a text refers to: `since step 269`.
pub(crate) fn steps_named(text: &str) -> Set<u64> {
    let mut steps = Set::new();
    steps.extend(text.split("step ").skip(1).filter_map(|rest| {
        let end = rest.find(|character: char| !character.is_ascii_digit()).unwrap_or(rest.len());
        rest[..end].parse::<u64>().ok()
    }));
    steps
}

/// What a step counts for that the reason refers to.
const NAMED: u8 = 8;

/// What any other step of the past counts for; nothing when it only passed something on. `direct` is one whose messages led
/// straight to the point, `accused` one at a node that the reason names.
pub(crate) fn matters(record: &PlainRecord, direct: bool, accused: bool) -> Option<u8> {
    let milestone = record.telling.weight == Weight::Milestone;
    Some(match &record.event {
        PlainEvent::Command(Command::Move { .. }) => return None,
        PlainEvent::Command(Command::Crash(_) | Command::Cut { .. } | Command::Partition(_)) => 7,
        PlainEvent::Command(Command::Restart(_) | Command::Disk { .. }) => 6,
        PlainEvent::Command(command) if !matches!(command, Command::Request { .. }) => 5,
        _ if direct && record.telling.weight > Weight::Routine => 4,
        _ if accused && milestone => 3,
        _ if milestone => 2,
        _ => return None,
    })
}

/// What was decided: where a promise became good because a write reached the disk, the step that wrote.
pub(crate) fn decision(session: &Session, record: PlainRecord) -> PlainRecord {
    let wrote = record.cause.filter(|_| matches!(record.event, PlainEvent::Synced(_)));
    wrote.and_then(|step| session.look(step)).unwrap_or(record)
}

impl Session {
    /// What led to a step, for which a verdict gives this reason: at most four sentences, the last about the step itself.
    #[must_use]
    pub fn causes(&self, step: u64, reason: &str) -> Vec<Sentence> {
        of(self, self.names(), step, reason)
    }
}

/// The turning points, in order.
fn of(session: &Session, names: &Names, step: u64, reason: &str) -> Vec<Sentence> {
    let Some(last) = session.look(step) else { return Vec::new() };
    let named = steps_named(reason);
    let first = step.saturating_sub(STEPS_MAX).max(1);
    // Who could have told this step something, and the messages that did.
    let (mut known, mut senders, mut direct) = (Set::<NodeId>::new(), Set::new(), Set::new());
    known.extend(last.node());
    senders.extend(last.cause);
    direct.extend(last.cause);
    let long_ago = named.iter().filter(|&&named| named < first).filter_map(|&named| session.look(named));
    let mut found: Vec<(u8, PlainRecord)> = long_ago.map(|record| (NAMED, record)).collect();
    for earlier in (first..step).rev() {
        let Some(record) = session.look(earlier) else { break };
        let node = record.node();
        let is_past = senders.contains(&earlier) || node.is_none_or(|node| known.contains(&node));
        let is_named = named.contains(&earlier);
        let accused = node.is_some_and(|node| last.node() == Some(node) || speaks_of(reason, names.of(node)));
        // Who was stopped could tell nobody, and is missed all the same.
        let is_missed = accused && matches!(record.event, PlainEvent::Command(_));
        if !(is_past || is_named || is_missed) {
            continue;
        }
        let is_direct = direct.contains(&earlier);
        known.extend(node);
        senders.extend(record.cause);
        // A timer begins something new: what set it was about something else.
        if is_direct && !matches!(record.event, PlainEvent::Timer(..)) {
            direct.extend(record.cause);
        }
        let weight = if is_named { Some(NAMED) } else { matters(&record, is_direct, accused) };
        found.extend(weight.map(|weight| (weight, record)));
    }
    // Of what counts the same the latest is nearest to the point.
    view::order::by_key(&mut found, |(weight, record)| Reverse((*weight, record.step)));
    found.insert(0, (u8::MAX, last));
    let mut causes: Vec<PlainRecord> = Vec::new();
    for (_, record) in found {
        let record = decision(session, record);
        if causes.len() < CAUSES_MAX && causes.iter().all(|known| known.step != record.step) {
            causes.push(record);
        }
    }
    view::order::by_key(&mut causes, |record| record.step);
    let tell = |PlainRecord { step, time_us, telling, .. }| Sentence {
        step,
        time_us,
        text: telling.text,
        weight: telling.weight,
    };
    causes.into_iter().map(tell).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_reason_names_nodes_and_steps() {
        let reason = "n1 becomes leader of term 7, which n12 has led since step 269";
        assert_eq!(steps_named(reason).into_iter().collect::<Vec<_>>(), [269]);
        assert!(speaks_of(reason, "n12") && speaks_of(reason, "n1") && !speaks_of(reason, "n2"));
        assert!(steps_named("within a step of it").is_empty());
    }

    #[test]
    fn who_did_nothing_is_not_to_blame() {
        let cause = |text: &str| Sentence { step: 1, time_us: 0, text: text.into(), weight: Weight::Milestone };
        let reason = "n1 votes for n5 in term 1, but its vote went to n1 at step 8";
        let causes =
            [cause("The network splits: n2 | n1, n5"), cause("n1 crashes"), cause("n1 votes for n5 in term 1")];
        assert_eq!(["n1", "n2", "n5"].map(|node| blames(reason, &causes, node)), [true, false, false]);
        // Nothing is known yet, or nobody named did any of it.
        assert_eq!(["n1", "n2", "n5"].map(|node| blames(reason, &causes[..1], node)), [true, false, true]);
    }
}
