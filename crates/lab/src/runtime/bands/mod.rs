//! Timeline data collected during simulation: who led when, and at which step each command ran.
//!
//! [`Spans`] is part of the observer state, like the oracles. It knows the roles at its own point in time, so a new
//! branch starts from the exact state at its fork. Each step is added to the current branch in the shared log
//! only once: replaying it, to seek back or to fetch a record, adds nothing.
//!
//! A branch keeps at most `CLOSED_MAX` finished bands. Beyond that, the older half is merged, `MERGE_CHUNK` at a
//! time, into "many changes" bands. Merging is permanent, so older history gets coarser.
//!
//! `marks` and `branches` build the rest of the timeline from a run's commands.

mod branches;
mod marks;

use std::cell::RefCell;
use std::rc::Rc;

use check::At;
use sim::{Net, NodeId};
use view::timeline::{self, Band, BandKind};

pub use branches::{Course, branches};
pub use marks::{Button, command_marks, in_order, pauses_us};

use crate::definition::RoleChange;
use crate::definition::helpers::hue;
use crate::info::Roles;
use crate::input::names::Names;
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
    first_term: u64,
    last_term: u64,
    is_negative: bool,
    from_step: u64,
    from_us: u64,
}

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
struct BandLog {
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

    pub fn switch(&self, branch: u32) {
        self.log.borrow_mut().current = branch as usize;
    }

    /// Truncates the log before a command that is about to be undone. `applied` is its zero-based index.
    pub fn undo(&self, applied: usize, time_us: u64) {
        let mut log = self.log.borrow_mut();
        let branch = log.current_mut();
        if let Some(&step) = branch.commands.get(applied) {
            branch.truncate(step - 1, time_us);
        }
    }

    /// Stores the open spans and the violations. Call it only at the furthest simulated point.
    pub fn arrive(&self, violations: Vec<Violation>) {
        let mut log = self.log.borrow_mut();
        let branch = log.current_mut();
        branch.open.clone_from(&self.open);
        branch.violations = violations;
    }

    /// Returns each node that is in charge (true) or a candidate (false), with its number.
    pub fn roles(&self) -> impl Iterator<Item = (NodeId, bool, u64)> {
        self.open.iter().map(|span| (span.node, span.kind == BandKind::Holder, span.last_term))
    }

    fn holders(&self) -> impl DoubleEndedIterator<Item = (NodeId, u64)> {
        let holds = self.open.iter().filter(|span| span.kind == BandKind::Holder);
        holds.map(|span| (span.node, span.last_term))
    }

    /// Returns the oldest and the newest of the nodes currently in charge, each with its number.
    pub fn in_charge(&self) -> [Option<(NodeId, u64)>; 2] {
        [self.holders().next(), self.holders().next_back()]
    }

    pub fn count_in_charge(&self) -> usize {
        self.holders().count()
    }

    /// Whether a node is in charge or has a working link from a node that is.
    pub(crate) fn hears_holder(&self, node: NodeId, net: &Net) -> bool {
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
        let branch = log.current_mut();
        let closed = branch.closed.iter().map(|closed| (closed.span, Some((closed.to_step, closed.to_us))));
        let open = branch.open.iter().map(|span| (*span, None));
        let mut bands: Vec<Band> = closed.chain(open).map(|(span, to)| band(&span, to, names, words)).collect();

        // The sort is stable, so a span follows the candidacy that ended with the same step.
        bands.sort_by_key(|band| band.from_step);
        timeline::assign_lanes(&mut bands);
        bands
    }

    /// Applies a role change and returns the span that it closes, if any.
    fn change(&mut self, node: NodeId, change: RoleChange, At { step, time_us }: At) -> Option<ClosedSpan> {
        let index = self.open.iter().position(|span| span.node == node);
        let (kind, number) = match change {
            RoleChange::Holds(number) | RoleChange::HoldsNegative(number) => (BandKind::Holder, number),
            RoleChange::Seeks(number) => (BandKind::Contender, number),
            RoleChange::Ends => return index.map(|index| self.end(index, step, time_us)),
        };

        if let Some(index) = index {
            let span = &mut self.open[index];
            // A candidate that retries after a failed election stays in the same span.
            if kind == BandKind::Contender && span.kind == kind {
                span.last_term = number;
                return None;
            }
        }

        let ended = index.map(|index| self.end(index, step, time_us));
        self.open.push(RoleSpan {
            node,
            kind,
            first_term: number,
            last_term: number,
            is_negative: matches!(change, RoleChange::HoldsNegative(_)),
            from_step: step,
            from_us: time_us,
        });
        ended
    }

    fn end(&mut self, index: usize, step: u64, time_us: u64) -> ClosedSpan {
        ClosedSpan { span: self.open.remove(index), to_step: step, to_us: time_us }
    }

    /// Records a step: its role changes, in order, and whether it was a command.
    pub(crate) fn enter(&mut self, at: At, changes: Vec<(NodeId, RoleChange)>, is_command: bool) {
        if changes.is_empty() && !is_command {
            return;
        }

        let mut ended = Vec::new();
        for (node, change) in changes {
            ended.extend(self.change(node, change, at));
        }

        let mut log = self.log.borrow_mut();
        let branch = log.current_mut();
        if at.step <= branch.last_step {
            return;
        }

        branch.last_step = at.step;
        if is_command {
            branch.commands.push(at.step);
        }
        for closed in ended {
            branch.close(closed);
        }
        branch.open.clone_from(&self.open);
    }
}

fn band(span: &RoleSpan, to: Option<(u64, u64)>, names: &Names, words: &Roles) -> Band {
    let RoleSpan { node, kind, first_term: first, last_term: last, is_negative, from_step, from_us } = *span;
    let name = names.of(node);
    let Roles { number, holds, seeks, .. } = words;
    let activity = match kind {
        BandKind::Holder => holds,
        BandKind::Contender | BandKind::Merged => seeks,
    };
    let activity = if activity.is_empty() { String::new() } else { format!(" {activity}") };
    let label = match kind {
        BandKind::Merged => "many changes".to_owned(),
        _ if is_negative => format!("{name}{activity} · {number} -{last}"),
        _ if first == last => format!("{name}{activity} · {number} {last}"),
        _ => format!("{name}{activity} · {number}s {first}–{last}"),
    };

    let hue = if kind == BandKind::Merged { None } else { hue(last) };
    let short = if kind == BandKind::Merged { "many" } else { name }.to_owned();
    Band { kind, label, short, hue, lane: 0, lanes: 1, from_step, from_us, to }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn closed(from: u64, to: u64) -> ClosedSpan {
        let span = RoleSpan {
            node: NodeId(0),
            kind: BandKind::Holder,
            first_term: 1,
            last_term: 1,
            is_negative: false,
            from_step: from,
            from_us: from * 10,
        };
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
