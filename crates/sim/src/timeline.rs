//! Seeking and branching within a run, by deterministic replay.
//!
//! A branch keeps at most [`KEYFRAMES_MAX`] evenly spaced snapshots, called keyframes, and reaches any moment exactly
//! by replaying from the preceding keyframe. Records are also recomputed on demand, with a small cache for neighboring
//! steps ([`Timeline::record`]). Recording therefore costs nothing until it is read, and memory does not grow with the
//! length of a run, except for the oracles' state.

mod branch;
mod counterfactual;
mod reader;
mod typed;

use std::cell::RefCell;
use std::fmt;
use std::rc::Rc;

use crate::command::{Command, Stamped};
use crate::map::Set;
use crate::network::NodeId;
use crate::simulation::{Replay, Seekable, Simulation};
use crate::world::Net;

pub use branch::KEYFRAMES_MAX;
use branch::{Branch, Keyframe, drop_orphans};
use reader::Reader;
pub use typed::Timeline;

/// The number of steps before the current position whose records can be read after a seek without a second long replay.
pub const RECENT_STEPS: u64 = 768;

/// Identifies a branch within its timeline, counted from 0.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct BranchId(pub u32);

/// The shared record of one step of a run.
pub type RecordOf<S> = <<S as Seekable>::Replay as Replay>::Record;

/// A pause that was applied together with a scheduled resume. See [`Timeline::pause_for`].
#[derive(Debug, PartialEq, Eq)]
struct TimedPause {
    node: NodeId,
    start_us: u64,
    end_us: u64,
}

/// The condition under which a seek restores a keyframe.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Restore {
    /// The target cannot be reached by stepping forward from the current position.
    Always,
    /// The target is ahead, so a keyframe helps only if it skips steps.
    IfAhead,
}

/// Memory statistics of a [`Timeline`].
#[doc(alias = "Stats")]
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Facts {
    /// The number of entries in the event queue, including stale ones.
    pub queue: usize,
    /// The number of distinct keyframes in all branches.
    pub keyframes: usize,
    /// The total size of the keyframes, as estimated by [`World::bytes_estimate`](crate::World::bytes_estimate).
    pub keyframe_bytes: usize,
    /// The number of cached records.
    pub records: usize,
}

/// A [`Timeline`] of any kind of run.
pub struct TimelineOf<S: Seekable> {
    branches: Vec<Branch<S>>,
    current: BranchId,
    run: S,
    /// The records of the initial boots, which precede the first keyframe.
    boots: Vec<RecordOf<S>>,
    reader: RefCell<Option<Reader<S::Replay>>>,
    /// The position of the latest [`Timeline::bookmark`], and its branch.
    bookmark: Option<(BranchId, S)>,
    timed_pauses: Vec<TimedPause>,
}

impl<S: Seekable> fmt::Debug for TimelineOf<S> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let step = self.net().step_count();
        f.debug_struct("Timeline").field("branch", &self.current).field("step", &step).finish_non_exhaustive()
    }
}

impl<S: Seekable> TimelineOf<S> {
    /// Starts from a run whose initial nodes have just booted, with the records of those steps. `commands` must be sorted by
    /// time.
    pub fn after_boot(run: S, boots: Vec<RecordOf<S>>, commands: Vec<Stamped<S::Op>>) -> Self {
        Self {
            branches: vec![Branch::first(&run, commands)],
            current: BranchId(0),
            run,
            boots,
            reader: RefCell::new(None),
            bookmark: None,
            timed_pauses: Vec::new(),
        }
    }

    /// Returns the run at the current position.
    #[must_use]
    pub const fn run(&self) -> &S {
        &self.run
    }

    /// Returns the network at the current position.
    #[must_use]
    pub fn net(&self) -> &Net {
        self.run.net()
    }

    /// Returns the network just after the initial boots.
    #[must_use]
    pub fn initial_net(&self) -> &Net {
        self.current_branch().keyframes[0].run.net()
    }

    /// Returns the current branch.
    #[must_use]
    pub const fn branch(&self) -> BranchId {
        self.current
    }

    /// Iterates over each branch's id, parent and fork time in µs.
    pub fn branches(&self) -> impl Iterator<Item = (BranchId, Option<BranchId>, u64)> {
        (0u32..).zip(&self.branches).map(|(id, branch)| (BranchId(id), branch.parent, branch.forked_at_us))
    }

    /// Returns all commands of a branch, applied or not, and the furthest time it has been simulated to, in µs.
    #[must_use]
    pub fn course(&self, branch: BranchId) -> Option<(&[Stamped<S::Op>], u64)> {
        self.branches.get(branch.0 as usize).map(|branch| (&*branch.commands, branch.explored_us))
    }

    /// Returns whether applying a command now would start a branch, because a later moment has already been simulated.
    #[must_use]
    pub fn would_fork(&self) -> bool {
        let branch = self.current_branch();
        self.net().time_us() < branch.explored_us || self.net().step_count() < branch.explored_step
    }

    /// Returns the commands of the current branch, applied or not, in order.
    #[must_use]
    pub fn commands(&self) -> &[Stamped<S::Op>] {
        &self.current_branch().commands
    }

    /// Returns the number of commands applied up to the current position.
    #[must_use]
    pub fn applied(&self) -> usize {
        self.run.applied()
    }

    /// Returns the furthest time that the current branch has been simulated to, in µs.
    #[must_use]
    pub fn explored_us(&self) -> u64 {
        self.current_branch().explored_us
    }

    /// Returns the last step of the current branch that has been simulated.
    #[must_use]
    pub fn explored_step(&self) -> u64 {
        self.current_branch().explored_step
    }

    /// Returns the number of keyframes in the current branch.
    #[must_use]
    pub fn keyframe_count(&self) -> usize {
        self.current_branch().keyframes.len()
    }

    /// Returns the record of a step on the current branch, or `None` if it has not been simulated.
    ///
    /// The record is recomputed by replay. Reading consecutive records costs one step each.
    #[must_use]
    pub fn record(&self, step: u64) -> Option<RecordOf<S>> {
        let current = self.current_branch();
        if step > current.explored_step {
            return None;
        }
        if let Some(boot) = self.boots.get(usize::try_from(step.checked_sub(1)?).ok()?) {
            return Some(boot.clone());
        }

        let mut reader = self.reader.borrow_mut();
        let own_reader = reader.as_ref().filter(|reader| reader.branch == self.current);
        if let Some(record) = own_reader.and_then(|reader| reader.get(step)) {
            return Some(record.clone());
        }

        // Continue with the existing reader if it is between the previous keyframe and the step. Otherwise start a new
        // one.
        let keyframe = current.keyframe(|keyframe| keyframe.step < step);
        if !own_reader.is_some_and(|reader| (keyframe.step..step).contains(&reader.step())) {
            *reader = Some(self.reader_at(&keyframe.run, step.saturating_sub(reader::RECORDS_MAX as u64 / 2)));
        }

        let reader = reader.as_mut().expect("the reader exists by now");
        reader.read_to(step, &current.commands);
        reader.get(step).cloned()
    }

    /// Returns the run just after a step on the current branch, without its observers.
    ///
    /// Returns `None` if the step has not been simulated or precedes the last initial boot.
    #[must_use]
    pub fn replay_after(&self, step: u64) -> Option<S::Replay> {
        let current = self.current_branch();
        let keyframe = current.keyframe(|keyframe| keyframe.step <= step);
        if !(keyframe.step..=current.explored_step).contains(&step) {
            return None;
        }

        let mut replay = keyframe.run.replay();
        while replay.net().step_count() < step && replay.step(&current.commands, u64::MAX) {}
        Some(replay)
    }

    /// Returns a copy of the current branch's latest keyframe that has applied at most `applied` commands.
    ///
    /// Step it with the first `applied` of [`Timeline::commands`] to see how the run would have gone without the later ones.
    #[must_use]
    pub fn keyframe_before(&self, applied: usize) -> S {
        self.current_branch().keyframe(|keyframe| keyframe.applied <= applied).run.clone()
    }

    /// Returns the latest record at the current position.
    #[must_use]
    pub fn last_record(&self) -> Option<RecordOf<S>> {
        self.record(self.net().step_count())
    }

    /// Executes the next event or command, or returns `false` if none is left.
    pub fn step(&mut self) -> bool {
        self.step_until(u64::MAX)
    }

    /// Executes the next event or command that is due at or before `horizon_us`.
    pub fn step_until(&mut self, horizon_us: u64) -> bool {
        let branch = &mut self.branches[self.current.0 as usize];
        if !self.run.step(&branch.commands, horizon_us) {
            return false;
        }

        branch.observe(&self.run);
        true
    }

    /// Returns a [placeholder id](crate::MessageId::any) for the caller to resolve, if the next step is a command that
    /// contains a placeholder and is due at or before `horizon_us`.
    pub fn next_pick(&mut self, horizon_us: u64) -> Option<&mut crate::MessageId> {
        let commands = &mut self.branches[self.current.0 as usize].commands;
        let next = self.run.applied();
        let is_any = matches!(commands.get(next)?.command, Command::Message { id, .. } if id.is_any());
        let is_next = is_any && self.run.command_is_next(commands, horizon_us);

        match &mut commands[next].command {
            Command::Message { id, .. } if is_next => Some(id),
            _ => None,
        }
    }

    /// Executes everything due at or before `time_us`, then advances the clock to that time. Never seeks backward.
    pub fn run_until(&mut self, time_us: u64) {
        while self.step_until(time_us) {}
        self.settle(time_us);
    }

    /// Advances the clock to `time_us`, unless an event or command is due by then.
    pub fn settle(&mut self, time_us: u64) {
        let due_us = self.next_us();
        if time_us > self.net().time_us() && due_us.is_none_or(|due_us| due_us > time_us) {
            self.run.idle_until(time_us);
            let branch = &mut self.branches[self.current.0 as usize];
            branch.explored_us = branch.explored_us.max(time_us);
        }
    }

    /// Returns the time of the next event or command, in µs.
    pub fn next_us(&mut self) -> Option<u64> {
        let command_us = self.current_branch().commands.get(self.run.applied()).map(|next| next.at_us);
        match (command_us, self.run.next_event_us()) {
            (Some(command_us), Some(event_us)) => Some(command_us.min(event_us)),
            (command_us, event_us) => command_us.or(event_us),
        }
    }

    /// Takes a snapshot of the current position, so that a [`seek`](Self::seek) back to it replays nothing. This replaces the
    /// previous bookmark.
    pub fn bookmark(&mut self) {
        self.bookmark = Some((self.current, self.run.clone()));
    }

    /// Seeks forward or backward to `time_us`, just after everything that is due at that time.
    pub fn seek(&mut self, time_us: u64) {
        let restore = if time_us < self.net().time_us() { Restore::Always } else { Restore::IfAhead };
        match &self.bookmark {
            Some((branch, run)) if *branch == self.current && run.net().time_us() == time_us => {
                self.run = run.clone();
            }
            _ => self.restore_keyframe(restore, &|keyframe| keyframe.time_us <= time_us),
        }

        // The records just before the target are usually read next, so during a long replay, keep a reader between
        // `RECENT_STEPS` and `2 * RECENT_STEPS` steps behind the run. After a short replay, the existing reader is
        // at least as useful.
        let mut steps = 0u64;
        let mut next_reader = None;
        while self.step_until(time_us) {
            steps += 1;
            if steps.is_multiple_of(RECENT_STEPS)
                && steps >= 3 * RECENT_STEPS
                && self.would_fork()
                && let Some(reader) = next_reader.replace(self.reader_at(&self.run, 0))
            {
                self.reader.replace(Some(reader));
            }
        }

        self.settle(time_us);
    }

    /// Seeks forward or backward to just after `step`, clamped between the last initial boot and the end of the run.
    pub fn seek_step(&mut self, step: u64) {
        let idle = self.net().is_idle();
        let backward = step < self.net().step_count() || (step == self.net().step_count() && idle);
        let restore = if backward { Restore::Always } else { Restore::IfAhead };
        self.restore_keyframe(restore, &|keyframe| keyframe.step <= step);

        while self.net().step_count() < step && self.step() {}
    }

    /// Applies a command at the current position.
    ///
    /// If a later moment has already been simulated, this starts a new branch and keeps the old one. Commands scheduled
    /// beyond the simulated part stay scheduled.
    pub fn apply(&mut self, command: Command<S::Op>) {
        self.fork();

        let now_us = self.net().time_us();
        let applied = self.run.applied();
        let after = self.net().events_at(now_us);
        let branch = &mut self.branches[self.current.0 as usize];
        branch.commands.insert(applied, Stamped { at_us: now_us, after, command });

        let stepped = self.step_until(now_us);
        debug_assert!(stepped, "the inserted command is due immediately");
    }

    /// Pauses a node and schedules it to resume after `length_us` (at least 1). Until the node resumes,
    /// [`Timeline::undo`] removes both commands.
    pub fn pause_for(&mut self, node: NodeId, length_us: u64) {
        self.apply(Command::Pause(node));
        let start_us = self.net().time_us();
        let end_us = start_us + length_us.max(1);
        self.timed_pauses.push(TimedPause { node, start_us, end_us });

        let commands = &mut self.branches[self.current.0 as usize].commands;
        let position = commands.iter().position(|stamped| stamped.at_us > end_us).unwrap_or(commands.len());
        commands.insert(position, Stamped::at(end_us, Command::Resume(node)));
    }

    /// Starts a branch at the current position, without the commands that were applied later, and keeps the old branch.
    ///
    /// Does nothing if no later moment has been simulated.
    pub fn fork(&mut self) {
        if !self.would_fork() {
            return;
        }

        let now_us = self.net().time_us();
        let step = self.net().step_count();
        let applied = self.run.applied();
        let current = self.current_branch();

        let planned = &current.commands[current.explored_commands..];
        let mut commands = current.commands[..applied].iter().chain(planned).cloned().collect();
        let initial_nodes = self.net().cluster().nodes;
        drop_orphans(&mut commands, applied, &current.commands[applied..current.explored_commands], initial_nodes);

        let keyframes = current.keyframes.iter().filter(|keyframe| keyframe.step <= step).cloned().collect();
        let branch = Branch {
            parent: Some(self.current),
            forked_at_us: now_us,
            commands,
            keyframes,
            spacing_steps: current.spacing_steps,
            explored_us: now_us,
            explored_step: step,
            explored_commands: applied,
        };
        self.branches.push(branch);
        self.current = BranchId((self.branches.len() - 1) as u32);
        // The new branch's own records are read first, and need no replay from a keyframe.
        if self.reader.get_mut().is_some() {
            self.reader.replace(Some(self.reader_at(&self.run, 0)));
        }
    }

    /// Starts a branch with a new command list, and seeks to the latest keyframe that the new branch shares with the
    /// old one. The old branch is kept.
    ///
    /// `commands` must match the current list before `diverges_at_us`.
    pub fn revise(&mut self, commands: Vec<Stamped<S::Op>>, diverges_at_us: u64) {
        let current = self.current_branch();
        let shared_count = current.keyframes.partition_point(|keyframe| keyframe.time_us < diverges_at_us).max(1);
        let keyframes = current.keyframes[..shared_count].to_vec();

        let mut branch =
            Branch { parent: Some(self.current), forked_at_us: diverges_at_us, commands, keyframes, ..*current };
        branch.end_at_newest_keyframe();
        self.run = branch.newest_keyframe().run.clone();
        self.branches.push(branch);
        self.current = BranchId((self.branches.len() - 1) as u32);
    }

    /// Switches to another branch and runs it to the current time.
    ///
    /// # Panics
    ///
    /// If the branch does not exist.
    pub fn switch(&mut self, branch: BranchId) {
        let now_us = self.net().time_us();
        assert!((branch.0 as usize) < self.branches.len(), "there is no branch {branch:?}");

        self.current = branch;
        self.restore_keyframe(Restore::Always, &|keyframe| keyframe.time_us <= now_us);
        self.run_until(now_us);
    }

    /// Removes the last applied command and replays to the current time, or returns `false` if there is none.
    ///
    /// Discards everything simulated after the command. If the command added a node, scheduled commands for that node
    /// are removed too.
    pub fn undo(&mut self) -> bool {
        let Some(position) = self.run.applied().checked_sub(1) else { return false };
        let now_us = self.net().time_us();

        self.cancel_timed_resume(position);
        let branch = &mut self.branches[self.current.0 as usize];
        let undone = branch.commands.remove(position);
        let initial_nodes = self.run.net().cluster().nodes;
        drop_orphans(&mut branch.commands, position, std::slice::from_ref(&undone), initial_nodes);

        branch.keyframes.retain(|keyframe| keyframe.applied <= position);
        // If the branch forked after the undone command, it now diverges at that command.
        branch.forked_at_us = branch.forked_at_us.min(undone.at_us);
        branch.end_at_newest_keyframe();

        self.run = branch.newest_keyframe().run.clone();
        // The reader may have cached records from the discarded future.
        self.reader.replace(None);
        self.bookmark = None;
        self.forget_undone_pauses();
        self.run_until(now_us);
        true
    }

    /// Forgets the timed pauses that no branch has any more.
    fn forget_undone_pauses(&mut self) {
        self.timed_pauses.retain(|pause| {
            let mut commands = self.branches.iter().flat_map(|branch| &branch.commands);
            commands.any(|it| {
                it.at_us == pause.start_us && matches!(it.command, Command::Pause(node) if node == pause.node)
            })
        });
    }

    /// Returns memory statistics for diagnostics.
    #[must_use]
    pub fn facts(&self) -> Facts {
        // Branches share keyframes; each is counted once.
        let mut seen = Set::new();
        let all = self.branches.iter().flat_map(|branch| &branch.keyframes);
        let keyframes: Vec<_> = all.filter(|keyframe| seen.insert(Rc::as_ptr(keyframe).cast::<u8>())).collect();
        let reader = self.reader.borrow();

        Facts {
            queue: self.net().queue_len(),
            keyframes: keyframes.len(),
            keyframe_bytes: keyframes.iter().map(|keyframe| keyframe.run.bytes_estimate()).sum(),
            records: self.boots.len() + reader.as_ref().map_or(0, Reader::cached_count),
        }
    }

    fn current_branch(&self) -> &Branch<S> {
        &self.branches[self.current.0 as usize]
    }

    /// If the command at `position` started a timed pause, removes the scheduled resume, unless the resume has already
    /// been simulated.
    ///
    /// A leftover resume would end a later pause of the same node.
    fn cancel_timed_resume(&mut self, position: usize) {
        let branch = &mut self.branches[self.current.0 as usize];
        let Stamped { at_us: start_us, command: Command::Pause(node), .. } = branch.commands[position] else { return };

        let ends_pause = |stamped: &Stamped<S::Op>| {
            matches!(stamped.command, Command::Resume(resumed) if resumed == node)
                && self.timed_pauses.contains(&TimedPause { node, start_us, end_us: stamped.at_us })
        };
        if let Some(offset) = branch.commands[position..].iter().position(ends_pause)
            && position + offset >= branch.explored_commands
        {
            branch.commands.remove(position + offset);
        }
    }

    /// Creates a reader that starts at a run's position and caches the records from step `from` on.
    fn reader_at(&self, run: &S, from: u64) -> Reader<S::Replay> {
        Reader::new(self.current, run.replay(), from)
    }

    /// Restores the current branch's latest keyframe that is not past the target, if `restore` calls for it.
    fn restore_keyframe(&mut self, restore: Restore, not_past_target: &dyn Fn(&Keyframe<S>) -> bool) {
        let keyframe = self.current_branch().keyframe(not_past_target);
        if restore == Restore::Always || keyframe.step > self.net().step_count() {
            self.run = keyframe.run.clone();
        }
    }
}
