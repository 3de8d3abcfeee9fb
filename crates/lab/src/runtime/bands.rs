//! Timeline data collected during simulation: who led when, and at which step each command ran.
//!
//! [`Spans`] is part of the observer state, like the oracles. It knows the roles at its own point in time, so a new
//! branch starts from the exact state at its fork. Each step is added to the current branch in the shared [`BandLog`]
//! only once: replaying it, to seek back or to fetch a record, adds nothing.
//!
//! A branch keeps at most [`CLOSED_MAX`] finished bands. Beyond that, the older half is merged, [`MERGE_CHUNK`] at a
//! time, into "many changes" bands. Merging is permanent, so older history gets coarser.

use std::cell::RefCell;
use std::rc::Rc;

use serde_json::Value;
use sim::{BranchId, Command, Net, NodeId, Stamped};
use view::timeline::{self, Band, BandKind, Branch, Mark, MarkKind};

use crate::definition::RoleChange;
use crate::info::Roles;
use crate::input::names::Names;
use crate::narration::commands::Words;
use crate::runtime::state::branch_name;
use crate::runtime::violation::Violation;

/// The maximum number of finished bands per branch.
const CLOSED_MAX: usize = 512;
/// How many old bands are merged into one.
const MERGE_CHUNK: usize = 16;

/// A node's role and the point at which it began.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct RoleSpan {
    node: NodeId,
    kind: BandKind,
    /// The first and last term. They differ for a candidate in several consecutive elections.
    numbers: (u64, u64),
    from_step: u64,
    from_us: u64,
}

/// A span that has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct ClosedSpan {
    span: RoleSpan,
    to_step: u64,
    to_us: u64,
}

/// The timeline data of one branch.
#[derive(Clone, Debug, Default)]
struct BranchBands {
    /// Finished spans, ordered by end.
    closed: Vec<ClosedSpan>,
    /// The spans still open at the furthest simulated point.
    open: Vec<RoleSpan>,
    /// The steps of the commands that were applied, in order.
    commands: Vec<u64>,
    /// The violations known at the furthest simulated point.
    violations: Vec<Violation>,
    /// The last step that was logged.
    last_step: u64,
}

impl BranchBands {
    fn close(&mut self, closed: ClosedSpan) {
        self.closed.push(closed);
        if self.closed.len() > CLOSED_MAX {
            let recent = self.closed.split_off(CLOSED_MAX / 2);
            self.closed = self.closed.chunks(MERGE_CHUNK).map(merge).chain(recent).collect();
        }
    }

    /// Discards everything after the given step.
    fn truncate(&mut self, step: u64, time_us: u64) {
        self.closed.retain_mut(|closed| {
            if closed.span.kind == BandKind::Merged && closed.span.from_step <= step && closed.to_step > step {
                (closed.to_step, closed.to_us) = (step, time_us);
            }
            closed.to_step <= step
        });
        self.commands.retain(|&command| command <= step);
        self.violations.retain(|violation| violation.step <= step);
        self.last_step = self.last_step.min(step);
    }
}

fn merge(chunk: &[ClosedSpan]) -> ClosedSpan {
    let earliest = |closed: &&ClosedSpan| closed.span.from_step;
    let first = chunk.iter().min_by_key(earliest).expect("chunks are not empty");
    let last = chunk.last().expect("chunks are not empty");
    ClosedSpan { span: RoleSpan { kind: BandKind::Merged, ..first.span }, ..*last }
}

/// The timeline data of all branches of a run.
#[derive(Debug)]
pub struct BandLog {
    branches: Vec<BranchBands>,
    current: usize,
}

impl BandLog {
    fn current_mut(&mut self) -> &mut BranchBands {
        &mut self.branches[self.current]
    }
}

/// The current roles, and a handle to the shared log.
#[derive(Clone)]
pub struct Spans {
    /// The few spans open at this observer's point in time, ordered by start.
    open: Vec<RoleSpan>,
    log: Rc<RefCell<BandLog>>,
    /// The latest note, unless a command came after it: step, node and name. Guided search reads it.
    pub noted: Option<(u64, NodeId, &'static str)>,
}

impl Default for Spans {
    fn default() -> Self {
        let log = BandLog { branches: vec![BranchBands::default()], current: 0 };
        Self { open: Vec::new(), log: Rc::new(RefCell::new(log)), noted: None }
    }
}

impl Spans {
    /// Forks the current branch at the given point and switches to the new branch.
    pub fn fork(&self, step: u64, time_us: u64) {
        let mut log = self.log.borrow_mut();
        let mut branch = log.current_mut().clone();
        branch.truncate(step, time_us);
        branch.open.clone_from(&self.open);
        log.branches.push(branch);
        log.current = log.branches.len() - 1;
    }

    /// Replaces the shared log with an empty one.
    pub(crate) fn detach(&mut self) {
        self.log = Self::default().log;
    }

    /// Switches to another branch.
    pub fn switch(&self, branch: u32) {
        self.log.borrow_mut().current = branch as usize;
    }

    /// Truncates the log before a command that is about to be undone. `applied` is its zero-based index.
    pub fn undo(&self, applied: usize, time_us: u64) {
        let mut log = self.log.borrow_mut();
        let here = log.current_mut();
        if let Some(&step) = here.commands.get(applied) {
            here.truncate(step - 1, time_us);
        }
    }

    /// Stores the open spans and the violations. Call it only at the furthest simulated point.
    pub fn arrive(&self, violations: Vec<Violation>) {
        let mut log = self.log.borrow_mut();
        let here = log.current_mut();
        here.open.clone_from(&self.open);
        here.violations = violations;
    }

    /// Returns each node that is in charge (true) or a candidate (false), with its number.
    pub fn roles(&self) -> impl Iterator<Item = (NodeId, bool, u64)> {
        self.open.iter().map(|span| (span.node, span.kind == BandKind::Holder, span.numbers.1))
    }

    fn holders(&self) -> impl DoubleEndedIterator<Item = (NodeId, u64)> {
        let holds = self.open.iter().filter(|span| span.kind == BandKind::Holder);
        holds.map(|span| (span.node, span.numbers.1))
    }

    /// Returns the oldest and the newest of the nodes currently in charge, each with its number.
    pub fn in_charge(&self) -> [Option<(NodeId, u64)>; 2] {
        [self.holders().next(), self.holders().next_back()]
    }

    pub fn count_in_charge(&self) -> usize {
        self.holders().count()
    }

    /// Whether a node is in charge or has a working link from a node that is.
    pub fn hears_holder(&self, node: NodeId, net: &Net) -> bool {
        self.holders().any(|(holder, _)| holder == node || net.link_up(holder, node))
    }

    /// Returns the steps of the commands applied on the current branch.
    pub fn command_steps(&self) -> Vec<u64> {
        self.log.borrow_mut().current_mut().commands.clone()
    }

    pub fn violations(&self) -> Vec<Violation> {
        self.log.borrow_mut().current_mut().violations.clone()
    }

    /// Returns the current branch's bands, with lanes assigned.
    pub fn bands(&self, names: &Names, words: &Roles) -> Vec<Band> {
        let mut log = self.log.borrow_mut();
        let here = log.current_mut();
        let closed = here.closed.iter().map(|closed| (closed.span, Some((closed.to_step, closed.to_us))));
        let open = here.open.iter().map(|span| (*span, None));
        with_lanes(closed.chain(open).map(|(span, to)| band(&span, to, names, words)).collect())
    }

    /// Applies a role change and returns the span that it closes, if any.
    fn change(&mut self, node: NodeId, change: RoleChange, (step, time_us): (u64, u64)) -> Option<ClosedSpan> {
        let index = self.open.iter().position(|span| span.node == node);
        let (kind, number) = match change {
            RoleChange::Holds(number) => (BandKind::Holder, number),
            RoleChange::Seeks(number) => (BandKind::Contender, number),
            RoleChange::Ends => return index.map(|index| self.end(index, step, time_us)),
        };
        if let Some(index) = index {
            let span = &mut self.open[index];
            // A candidate that retries after a failed election stays in the same span.
            if kind == BandKind::Contender && span.kind == kind {
                span.numbers.1 = number;
                return None;
            }
        }
        let ended = index.map(|index| self.end(index, step, time_us));
        self.open.push(RoleSpan { node, kind, numbers: (number, number), from_step: step, from_us: time_us });
        ended
    }

    fn end(&mut self, index: usize, step: u64, time_us: u64) -> ClosedSpan {
        ClosedSpan { span: self.open.remove(index), to_step: step, to_us: time_us }
    }

    /// Records a step: its role changes, in order, and whether it was a command.
    pub fn enter(&mut self, at: (u64, u64), changes: Vec<(NodeId, RoleChange)>, command: bool) {
        if changes.is_empty() && !command {
            return;
        }
        let mut ended = Vec::new();
        for (node, change) in changes {
            ended.extend(self.change(node, change, at));
        }
        let mut log = self.log.borrow_mut();
        let here = log.current_mut();
        if at.0 <= here.last_step {
            return;
        }
        here.last_step = at.0;
        if command {
            here.commands.push(at.0);
        }
        ended.into_iter().for_each(|closed| here.close(closed));
        here.open.clone_from(&self.open);
    }
}

/// Sorts bands by start and assigns their lanes.
fn with_lanes(mut bands: Vec<Band>) -> Vec<Band> {
    // The sort is stable, so a span follows the candidacy that ended with the same step.
    bands.sort_by_key(|band| band.from_step);
    timeline::assign_lanes(&mut bands);
    bands
}

/// Sorts marks by time.
pub fn in_order(mut marks: Vec<Mark>) -> Vec<Mark> {
    marks.sort_by_key(|mark| mark.at_us);
    marks
}

fn band(span: &RoleSpan, to: Option<(u64, u64)>, names: &Names, words: &Roles) -> Band {
    let RoleSpan { node, kind, numbers: (first, last), from_step, from_us } = *span;
    let (name, Roles { number, holds, seeks, .. }) = (names.of(node), words);
    let doing = match kind {
        BandKind::Holder => holds,
        BandKind::Contender | BandKind::Merged => seeks,
    };
    let doing = if doing.is_empty() { String::new() } else { format!(" {doing}") };
    let label = match kind {
        BandKind::Merged => "many changes".to_owned(),
        _ if first == last => format!("{name}{doing} · {number} {last}"),
        _ => format!("{name}{doing} · {number}s {first}–{last}"),
    };
    let hue = last.checked_sub(1).map(|index| (index % u64::from(view::shapes::HUES)) as u32);
    let hue = hue.filter(|_| kind != BandKind::Merged);
    let short = if kind == BandKind::Merged { "many" } else { name }.to_owned();
    Band { kind, label, short, hue, lane: 0, lanes: 1, from_step, from_us, to }
}

/// Returns the start and end of each node pause, in µs.
pub fn pauses_us<Op>(commands: &[Stamped<Op>]) -> Vec<(u64, Option<u64>)> {
    let mut pauses: Vec<(NodeId, u64, Option<u64>)> = Vec::new();
    for Stamped { at_us, command, .. } in commands {
        match *command {
            Command::Pause(node) => pauses.push((node, *at_us, None)),
            Command::Resume(node) | Command::Crash(node) | Command::RemoveNode(node) => {
                for (.., end_us) in pauses.iter_mut().filter(|(paused, ..)| *paused == node) {
                    end_us.get_or_insert(*at_us);
                }
            }
            _ => {}
        }
    }
    pauses.into_iter().map(|(_, from_us, to_us)| (from_us, to_us)).collect()
}

/// A button of the guide, and the commands that it gives.
pub struct Button {
    pub label: &'static str,
    pub commands: Vec<Command<Value>>,
}

/// Builds the timeline marks for a branch's commands. `steps` holds the steps of the applied commands. The commands of one of the
/// `buttons` share a mark with its label.
pub fn command_marks(
    commands: &[Stamped<Value>],
    steps: &[u64],
    words: impl Fn(&Command<Value>) -> Words,
    buttons: &[Button],
) -> Vec<Mark> {
    let (mut marks, mut start) = (Vec::new(), 0);
    for moment in commands.chunk_by(|a, b| a.at_us == b.at_us) {
        let mut own = marks_by_action(moment, steps.get(start..).unwrap_or_default(), &words);
        start += moment.len();
        let button = buttons.iter().find(|button| button.commands.iter().eq(moment.iter().map(|it| &it.command)));
        if let Some(button) = button {
            let kind =
                own.iter().map(|mark| mark.kind).find(|&kind| kind != MarkKind::Request).unwrap_or(MarkKind::Request);
            marks.extend(own.pop().map(|last| Mark {
                kind,
                short: button.label.into(),
                text: button.label.into(),
                ..last
            }));
        } else {
            marks.append(&mut own);
        }
    }
    marks
}

/// Gives consecutive commands with the same action one mark.
fn marks_by_action(commands: &[Stamped<Value>], steps: &[u64], words: impl Fn(&Command<Value>) -> Words) -> Vec<Mark> {
    type Done = (u64, Option<u64>, (String, String), MarkKind);
    let done = |(index, stamped): (usize, &Stamped<Value>)| {
        let words = words(&stamped.command);
        let kind = words.kind;
        (stamped.at_us, steps.get(index).copied(), words.done(), kind)
    };
    let words: Vec<Done> = commands.iter().enumerate().map(done).collect();
    let together = |a: &Done, b: &Done| (a.0, a.1.is_some(), &a.2.1, a.3) == (b.0, b.1.is_some(), &b.2.1, b.3);
    words
        .chunk_by(together)
        .map(|group| {
            let (at_us, step, (_, done), kind) = group.last().expect("groups are not empty");
            let subjects: Vec<&str> = group.iter().map(|(_, _, (subject, _), _)| &**subject).collect();
            let text = format!("{} {done}", list(&subjects));
            // "Set to 16" or "requested at c1" would not say what happened.
            let keeps_subject = *kind == MarkKind::Request || text.chars().count() <= SHORT_MAX;
            let short = if keeps_subject { text.clone() } else { done.clone() };
            Mark { kind: *kind, short, text, step: *step, at_us: *at_us }
        })
        .collect()
}

/// Labels of faults and repairs that are longer than this are shortened to the action alone.
const SHORT_MAX: usize = 12;
/// Lists longer than this end in "and N more".
const LISTED_MAX: usize = 4;

fn list(items: &[&str]) -> String {
    match items.len().checked_sub(LISTED_MAX) {
        None | Some(0) => items.join(", "),
        Some(more) => format!("{} and {more} more", items[..LISTED_MAX].join(", ")),
    }
}

/// A branch: its parent, fork time, commands and furthest simulated time.
pub struct Course {
    pub id: BranchId,
    pub parent: Option<BranchId>,
    pub at_us: u64,
    pub commands: Vec<Stamped<Value>>,
    pub explored_us: u64,
}

/// Describes all branches in id order, naming each after the command that distinguishes it.
pub fn branches(courses: &[Course], shown: BranchId, action: impl Fn(&Command<Value>) -> String) -> Vec<Branch> {
    let commands_of = |branch: BranchId| &*courses[branch.0 as usize].commands;
    let branch = |&Course { id, parent, at_us, ref commands, explored_us }: &Course| {
        let first_child = || courses.iter().find(|course| course.parent == Some(id)).map(|course| course.id);
        let own = match parent {
            Some(parent) => missing(commands, commands_of(parent)),
            None => commands.iter().collect(),
        };
        Branch {
            id: branch_name(id.0),
            parent: parent.map(|parent| branch_name(parent.0)),
            at_us,
            explored_us,
            shown: id == shown,
            name: branch_label(
                commands,
                parent.or_else(first_child).map_or(&[], commands_of),
                parent.is_some(),
                &action,
            ),
            marks_us: own.into_iter().map(|stamped| stamped.at_us).collect(),
        }
    };
    courses.iter().map(branch).collect()
}

/// Labels a branch with its first command that `other` lacks. If there is none and the branch was forked from `other`,
/// uses the first command that it omits.
fn branch_label(
    here: &[Stamped<Value>],
    other: &[Stamped<Value>],
    forked_from_other: bool,
    action: impl Fn(&Command<Value>) -> String,
) -> String {
    if let Some(first) = missing(here, other).first() {
        let moved = other.iter().any(|stamped| stamped.command == first.command);
        let when = || format!(" at {}.{:03} s", first.at_us / 1_000_000, first.at_us / 1_000 % 1_000);
        return action(&first.command) + &if moved { when() } else { String::new() };
    }
    let lacks = missing(other, here);
    match lacks.first().filter(|_| forked_from_other) {
        Some(first) => format!("don’t {}", action(&first.command)),
        None => "as it was".to_owned(),
    }
}

/// Returns the commands that are not in `others`. Both lists are in time order and usually share a prefix.
fn missing<'a>(commands: &'a [Stamped<Value>], others: &[Stamped<Value>]) -> Vec<&'a Stamped<Value>> {
    let common_prefix = commands.iter().zip(others).take_while(|(one, other)| one == other).count();
    let (commands, others) = (&commands[common_prefix..], &others[common_prefix..]);
    let known = |stamped: &Stamped<Value>| {
        let first = others.partition_point(|other| other.at_us < stamped.at_us);
        others[first..].iter().take_while(|other| other.at_us == stamped.at_us).any(|other| other == stamped)
    };
    commands.iter().filter(|stamped| !known(stamped)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn closed(from: u64, to: u64) -> ClosedSpan {
        let span =
            RoleSpan { node: NodeId(0), kind: BandKind::Holder, numbers: (1, 1), from_step: from, from_us: from * 10 };
        ClosedSpan { span, to_step: to, to_us: to * 10 }
    }

    #[test]
    fn old_bands_are_merged_and_recent_ones_are_kept() {
        let mut branch = BranchBands::default();
        let count = 100_000;
        for step in 0..count {
            branch.close(closed(step, step + 1));
            assert!(branch.closed.len() <= CLOSED_MAX);
        }
        let (first, last) = (branch.closed[0], *branch.closed.last().unwrap());
        assert_eq!((first.span.kind, first.span.from_step), (BandKind::Merged, 0));
        assert_eq!((last.span.kind, last.to_step), (BandKind::Holder, count));
        // The merged bands leave no gaps.
        assert!(branch.closed.windows(2).all(|pair| pair[0].to_step == pair[1].span.from_step));
        let kept = branch.closed.iter().filter(|closed| closed.span.kind == BandKind::Holder).count();
        assert!(kept >= CLOSED_MAX / 2);
        // A branch that forks inside a merged band keeps the part before the fork.
        let middle = first.to_step / 2;
        branch.truncate(middle, middle * 10);
        assert_eq!(branch.closed, [ClosedSpan { to_step: middle, to_us: middle * 10, ..first }]);
    }
}
