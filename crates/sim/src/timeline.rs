//! Seeking and branching within a run, by deterministic replay.
//!
//! A branch keeps at most [`KEYFRAMES_MAX`] evenly spaced snapshots, called keyframes, and reaches any moment exactly
//! by replaying from the preceding keyframe. Records are also recomputed on demand, with a small cache for neighboring
//! steps ([`Timeline::record`]). Recording therefore costs nothing until it is read, and memory does not grow with the
//! length of a run, except for the oracles' state.

mod counterfactual;

use std::cell::RefCell;
use std::collections::VecDeque;
use std::rc::Rc;

use crate::command::{Command, Stamped};
use crate::driver::Driver;
use crate::map::Set;
use crate::network::NodeId;
use crate::protocol::Protocol;
use crate::world::record::{Observer, Record};
use crate::world::{ClusterConfig, World};

/// The maximum number of keyframes per branch. Beyond it, every other keyframe is dropped.
pub const KEYFRAMES_MAX: usize = 128;

/// The maximum number of keyframes while they are less than [`CHEAP_SPACING_STEPS`] apart.
const CLOSE_KEYFRAMES_MAX: usize = 32;

/// The number of steps that a seek can replay within a frame. More keyframes are not worth their memory until the
/// spacing has reached it.
const CHEAP_SPACING_STEPS: u64 = 4_096;

/// The memory budget for the keyframes of one branch, as measured by [`Protocol::keyframe_bytes`].
const KEYFRAME_BYTES_MAX: usize = 64 << 20;

/// The initial number of steps between keyframes.
const SPACING_STEPS: u64 = 256;

/// The amount of [extra work](Observer::extra_work) that counts as one step toward the next keyframe. It is large,
/// because a run with much extra work also has expensive keyframes.
const WORK_PER_SPACING_STEP: u64 = 32;

/// The capacity of a [`RecordCache`].
const RECORDS_MAX: usize = 4_096;

/// The number of steps before the current position whose records can be read after a seek without a second long replay.
pub const RECENT_STEPS: u64 = 768;

/// Identifies a branch within its timeline, counted from 0.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct BranchId(pub u32);

/// One history of a run: its commands, and keyframes of the part that has been simulated.
#[derive(Debug)]
struct Branch<P: Protocol, O> {
    parent: Option<BranchId>,
    forked_at_us: u64,
    commands: Vec<Stamped<P::Op>>,
    keyframes: Vec<Rc<Driver<P, O>>>,
    /// The number of steps between keyframes. It doubles whenever the keyframes are thinned.
    spacing_steps: u64,
    /// The furthest time that this branch has been simulated to, in µs.
    explored_us: u64,
    /// The last step that has been simulated.
    explored_step: u64,
    /// The number of commands applied up to `explored_step`. The rest are still scheduled.
    explored_commands: usize,
}

impl<P: Protocol, O: Observer<P>> Branch<P, O> {
    /// Saves the driver's state as a keyframe if enough steps and work have passed since the last one.
    #[inline]
    fn add_keyframe_if_due(&mut self, driver: &Driver<P, O>) {
        let newest = self.keyframes.last().expect("a branch starts with a keyframe");
        let work = driver.observer.extra_work().saturating_sub(newest.observer.extra_work());
        if driver.world.step_count() + work / WORK_PER_SPACING_STEP < newest.world.step_count() + self.spacing_steps {
            return;
        }

        self.keyframes.push(Rc::new(driver.clone()));
        if self.keyframes.len() > keyframes_max(&driver.world, self.spacing_steps) {
            self.thin_keyframes();
        }
    }

    /// Drops every other keyframe, keeping the first, and doubles the spacing.
    fn thin_keyframes(&mut self) {
        let mut index = 0;
        self.keyframes.retain(|_| {
            index += 1;
            index % 2 == 1
        });
        self.spacing_steps *= 2;
    }
}

/// Returns the number of keyframes that a branch may keep for a world of this size, at this spacing.
fn keyframes_max<P: Protocol>(world: &World<P>, spacing_steps: u64) -> usize {
    let most = if spacing_steps < CHEAP_SPACING_STEPS { CLOSE_KEYFRAMES_MAX } else { KEYFRAMES_MAX };
    let bytes: usize = world.node_ids().filter_map(|id| world.node(id)).map(P::keyframe_bytes).sum();
    KEYFRAME_BYTES_MAX.checked_div(bytes).map_or(most, |count| count.clamp(2, most))
}

/// An observer that caches the most recent records.
#[derive(Clone, Debug)]
struct RecordCache<P: Protocol> {
    /// The first step to cache.
    from: u64,
    records: VecDeque<Rc<Record<P>>>,
}

impl<P: Protocol> Observer<P> for RecordCache<P> {
    fn observe(&mut self, record: &Record<P>, _world: &World<P>) {
        if record.step >= self.from {
            if self.records.len() == RECORDS_MAX {
                self.records.pop_front();
            }
            self.records.push_back(Rc::new(record.clone()));
        }
    }
}

impl<P: Protocol> RecordCache<P> {
    /// Returns the record of a step, if it is cached.
    fn get(&self, step: u64) -> Option<&Rc<Record<P>>> {
        let first = self.records.front()?.step;
        self.records.get(usize::try_from(step.checked_sub(first)?).ok()?)
    }
}

/// A replay of a part of a branch that has already been simulated, used to recompute its records.
#[derive(Debug)]
struct Reader<P: Protocol> {
    branch: BranchId,
    driver: Driver<P, RecordCache<P>>,
}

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
    /// The total size of the keyframes, as estimated by [`World::bytes_estimate`].
    pub keyframe_bytes: usize,
    /// The number of cached records.
    pub records: usize,
}

/// A run that can seek to any moment and branch from it.
///
/// # Examples
///
/// `Replica` is the example protocol from [`Protocol`].
///
/// ```
/// # extern crate netsplit_sim as sim;
/// # mod example {
/// #     use netsplit_sim as sim;
/// #     include!(concat!(env!("CARGO_MANIFEST_DIR"), "/src/example.rs.in"));
/// # }
/// # use example::{Replica, Value};
/// use sim::{ClusterConfig, Command, NodeId, Stamped, Timeline};
///
/// let node = NodeId(0);
/// let commands = vec![Stamped::at(1_000, Command::Request { node, op: Value(7) })];
/// let mut timeline = Timeline::<Replica, _>::new(1, (), ClusterConfig::of(3), (), commands);
/// timeline.run_until(2_000);
/// let original = timeline.branch();
///
/// // Go back and write another value instead.
/// timeline.seek(500);
/// timeline.apply(Command::Request { node, op: Value(8) });
/// timeline.run_until(2_000);
/// assert_eq!(timeline.world().node(node).unwrap().value, 8);
///
/// timeline.switch(original);
/// assert_eq!(timeline.world().node(node).unwrap().value, 7);
/// ```
#[derive(Debug)]
pub struct Timeline<P: Protocol, O> {
    branches: Vec<Branch<P, O>>,
    current: BranchId,
    driver: Driver<P, O>,
    /// The records of the initial boots, which precede the first keyframe.
    boots: RecordCache<P>,
    reader: RefCell<Option<Reader<P>>>,
    /// The position of the latest [`Timeline::bookmark`], and its branch.
    bookmark: Option<(BranchId, Rc<Driver<P, O>>)>,
    timed_pauses: Vec<TimedPause>,
}

impl<P: Protocol, O: Observer<P>> Timeline<P, O> {
    /// Creates a run at time 0. `commands` must be sorted by time.
    pub fn new(
        seed: u64,
        config: P::Config,
        cluster: ClusterConfig,
        observer: O,
        commands: Vec<Stamped<P::Op>>,
    ) -> Self {
        let boots = RecordCache { from: 1, records: VecDeque::new() };
        let Driver { world, observer: (observer, boots), .. } = Driver::new(seed, config, cluster, (observer, boots));
        let driver = Driver::resume(world, observer, 0);

        let branch = Branch {
            parent: None,
            forked_at_us: 0,
            commands,
            keyframes: vec![Rc::new(driver.clone())],
            spacing_steps: SPACING_STEPS,
            explored_us: 0,
            explored_step: driver.world.step_count(),
            explored_commands: 0,
        };
        Self {
            branches: vec![branch],
            current: BranchId(0),
            driver,
            boots,
            reader: RefCell::new(None),
            bookmark: None,
            timed_pauses: Vec::new(),
        }
    }

    /// Returns the world at the current position.
    #[must_use]
    pub fn world(&self) -> &World<P> {
        &self.driver.world
    }

    /// Returns the observer at the current position.
    #[must_use]
    pub fn observer(&self) -> &O {
        &self.driver.observer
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
    pub fn course(&self, branch: BranchId) -> Option<(&[Stamped<P::Op>], u64)> {
        self.branches.get(branch.0 as usize).map(|branch| (&*branch.commands, branch.explored_us))
    }

    /// Returns whether applying a command now would start a branch, because a later moment has already been simulated.
    #[must_use]
    pub fn would_fork(&self) -> bool {
        let branch = self.current_branch();
        self.world().time_us() < branch.explored_us || self.world().step_count() < branch.explored_step
    }

    /// Returns the commands of the current branch, applied or not, in order.
    #[must_use]
    pub fn commands(&self) -> &[Stamped<P::Op>] {
        &self.current_branch().commands
    }

    /// Returns the number of commands applied up to the current position.
    #[must_use]
    pub const fn applied(&self) -> usize {
        self.driver.applied()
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
    pub fn record(&self, step: u64) -> Option<Rc<Record<P>>> {
        let current = self.current_branch();
        if step > current.explored_step {
            return None;
        }
        if let Some(boot) = self.boots.get(step) {
            return Some(Rc::clone(boot));
        }

        let mut reader = self.reader.borrow_mut();
        if let Some(reader) = reader.as_ref()
            && reader.branch == self.current
            && let Some(record) = reader.driver.observer.get(step)
        {
            return Some(Rc::clone(record));
        }

        // Continue with the existing reader if it is between the previous keyframe and the step. Otherwise start a new
        // one.
        let position = current.keyframes.partition_point(|keyframe| keyframe.world.step_count() < step);
        let keyframe = &current.keyframes[position.checked_sub(1)?];
        let from = keyframe.world.step_count();
        let can_continue = |reader: &Reader<P>| {
            let reached = reader.driver.world.step_count();
            reader.branch == self.current && (from..step).contains(&reached)
        };
        if !reader.as_ref().is_some_and(can_continue) {
            *reader = Some(self.reader_at(keyframe, step.saturating_sub(RECORDS_MAX as u64 / 2)));
        }

        let driver = &mut reader.as_mut().expect("the reader exists by now").driver;
        while driver.world.step_count() < step && driver.step(&current.commands, u64::MAX) {}
        driver.observer.get(step).cloned()
    }

    /// Returns the world just after a step on the current branch, by replaying from the previous keyframe.
    ///
    /// Returns `None` if the step has not been simulated or precedes the last initial boot.
    #[must_use]
    pub fn world_after(&self, step: u64) -> Option<World<P>> {
        let current = self.current_branch();
        if step > current.explored_step {
            return None;
        }

        let position = current.keyframes.partition_point(|keyframe| keyframe.world.step_count() <= step);
        let keyframe = &current.keyframes[position.checked_sub(1)?];
        let mut driver = Driver::resume(keyframe.world.clone(), (), keyframe.applied());
        while driver.world.step_count() < step && driver.step(&current.commands, u64::MAX) {}
        Some(driver.world)
    }

    /// Returns a copy of the current branch's latest keyframe that has applied at most `applied` commands.
    ///
    /// Step it with the first `applied` of [`Timeline::commands`] to see how the run would have gone without the later ones.
    #[must_use]
    pub fn keyframe_before(&self, applied: usize) -> Driver<P, O> {
        let keyframes = &self.current_branch().keyframes;
        let position = keyframes.partition_point(|keyframe| keyframe.applied() <= applied);
        (*keyframes[position.saturating_sub(1)]).clone()
    }

    /// Returns the latest record at the current position.
    #[must_use]
    pub fn last_record(&self) -> Option<Rc<Record<P>>> {
        self.record(self.world().step_count())
    }

    /// Executes the next event or command, or returns `false` if none is left.
    pub fn step(&mut self) -> bool {
        self.step_until(u64::MAX)
    }

    /// Executes the next event or command that is due at or before `horizon_us`.
    pub fn step_until(&mut self, horizon_us: u64) -> bool {
        let branch = &mut self.branches[self.current.0 as usize];
        if !self.driver.step(&branch.commands, horizon_us) {
            return false;
        }

        let step = self.driver.world.step_count();
        branch.explored_us = branch.explored_us.max(self.driver.world.time_us());
        branch.explored_step = branch.explored_step.max(step);
        branch.explored_commands = branch.explored_commands.max(self.driver.applied());

        branch.add_keyframe_if_due(&self.driver);
        true
    }

    /// Returns a [placeholder id](crate::MessageId::any) for the caller to resolve, if the next step is a command that
    /// contains a placeholder and is due at or before `horizon_us`.
    pub fn next_pick(&mut self, horizon_us: u64) -> Option<&mut crate::MessageId> {
        let commands = &mut self.branches[self.current.0 as usize].commands;
        let next = self.driver.applied();
        let is_any = matches!(commands.get(next)?.command, Command::Message { id, .. } if id.is_any());
        let is_next = is_any && self.driver.command_is_next(commands, horizon_us);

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
        if time_us > self.world().time_us() && due_us.is_none_or(|due_us| due_us > time_us) {
            self.driver.world.idle_until(time_us);
            let branch = &mut self.branches[self.current.0 as usize];
            branch.explored_us = branch.explored_us.max(time_us);
        }
    }

    /// Returns the time of the next event or command, in µs.
    pub fn next_us(&mut self) -> Option<u64> {
        let command_us = self.current_branch().commands.get(self.driver.applied()).map(|next| next.at_us);
        match (command_us, self.driver.world.next_event_us()) {
            (Some(command_us), Some(event_us)) => Some(command_us.min(event_us)),
            (command_us, event_us) => command_us.or(event_us),
        }
    }

    /// Takes a snapshot of the current position, so that a [`seek`](Self::seek) back to it replays nothing. This replaces the
    /// previous bookmark.
    pub fn bookmark(&mut self) {
        self.bookmark = Some((self.current, Rc::new(self.driver.clone())));
    }

    /// Seeks forward or backward to `time_us`, just after everything that is due at that time.
    pub fn seek(&mut self, time_us: u64) {
        let restore = if time_us < self.world().time_us() { Restore::Always } else { Restore::IfAhead };
        match &self.bookmark {
            Some((branch, driver)) if *branch == self.current && driver.world.time_us() == time_us => {
                self.driver = (**driver).clone();
            }
            _ => self.restore_keyframe(restore, |world| world.time_us() <= time_us),
        }

        // The records just before the target are usually read next, so during a long replay, keep a reader between
        // `RECENT_STEPS` and `2 * RECENT_STEPS` steps behind the driver. After a short replay, the existing reader is
        // at least as useful.
        let mut steps = 0u64;
        let mut next_reader = None;
        while self.step_until(time_us) {
            steps += 1;
            if steps.is_multiple_of(RECENT_STEPS)
                && steps >= 3 * RECENT_STEPS
                && self.would_fork()
                && let Some(reader) = next_reader.replace(self.reader_at(&self.driver, 0))
            {
                self.reader.replace(Some(reader));
            }
        }

        self.settle(time_us);
    }

    /// Seeks forward or backward to just after `step`, clamped between the last initial boot and the end of the run.
    pub fn seek_step(&mut self, step: u64) {
        let idle = self.world().is_idle();
        let backward = step < self.world().step_count() || (step == self.world().step_count() && idle);
        let restore = if backward { Restore::Always } else { Restore::IfAhead };
        self.restore_keyframe(restore, |world| world.step_count() <= step);

        while self.world().step_count() < step && self.step() {}
    }

    /// Applies a command at the current position.
    ///
    /// If a later moment has already been simulated, this starts a new branch and keeps the old one. Commands scheduled
    /// beyond the simulated part stay scheduled.
    pub fn apply(&mut self, command: Command<P::Op>) {
        self.fork();

        let now_us = self.world().time_us();
        let applied = self.driver.applied();
        let after = self.world().events_at(now_us);
        let branch = &mut self.branches[self.current.0 as usize];
        branch.commands.insert(applied, Stamped { at_us: now_us, after, command });

        let stepped = self.step_until(now_us);
        debug_assert!(stepped, "the inserted command is due immediately");
    }

    /// Pauses a node and schedules it to resume after `length_us` (at least 1). Until the node resumes,
    /// [`Timeline::undo`] removes both commands.
    pub fn pause_for(&mut self, node: NodeId, length_us: u64) {
        self.apply(Command::Pause(node));
        let start_us = self.world().time_us();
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

        let now_us = self.world().time_us();
        let step = self.world().step_count();
        let applied = self.driver.applied();
        let current = self.current_branch();

        let planned = &current.commands[current.explored_commands..];
        let mut commands = current.commands[..applied].iter().chain(planned).cloned().collect();
        let initial_nodes = self.world().cluster().nodes;
        drop_orphans(&mut commands, applied, &current.commands[applied..current.explored_commands], initial_nodes);

        let keyframes =
            current.keyframes.iter().filter(|keyframe| keyframe.world.step_count() <= step).cloned().collect();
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
            self.reader.replace(Some(self.reader_at(&self.driver, 0)));
        }
    }

    /// Starts a branch with a new command list, and seeks to the latest keyframe that the new branch shares with the
    /// old one. The old branch is kept.
    ///
    /// `commands` must match the current list before `diverges_at_us`.
    pub fn revise(&mut self, commands: Vec<Stamped<P::Op>>, diverges_at_us: u64) {
        let current = self.current_branch();
        let shared_count =
            current.keyframes.partition_point(|keyframe| keyframe.world.time_us() < diverges_at_us).max(1);
        let keyframes = current.keyframes[..shared_count].to_vec();
        let newest = Rc::clone(keyframes.last().expect("a branch starts with a keyframe"));

        let branch = Branch {
            parent: Some(self.current),
            forked_at_us: diverges_at_us,
            commands,
            keyframes,
            spacing_steps: current.spacing_steps,
            explored_us: newest.world.time_us(),
            explored_step: newest.world.step_count(),
            explored_commands: newest.applied(),
        };
        self.branches.push(branch);
        self.current = BranchId((self.branches.len() - 1) as u32);
        self.driver = (*newest).clone();
    }

    /// Switches to another branch and runs it to the current time.
    ///
    /// # Panics
    ///
    /// If the branch does not exist.
    pub fn switch(&mut self, branch: BranchId) {
        let now_us = self.world().time_us();
        assert!((branch.0 as usize) < self.branches.len(), "there is no branch {branch:?}");

        self.current = branch;
        self.restore_keyframe(Restore::Always, |world| world.time_us() <= now_us);
        self.run_until(now_us);
    }

    /// Removes the last applied command and replays to the current time, or returns `false` if there is none.
    ///
    /// Discards everything simulated after the command. If the command added a node, scheduled commands for that node
    /// are removed too.
    pub fn undo(&mut self) -> bool {
        let Some(position) = self.driver.applied().checked_sub(1) else { return false };
        let now_us = self.world().time_us();

        self.cancel_timed_resume(position);
        let branch = &mut self.branches[self.current.0 as usize];
        let undone = branch.commands.remove(position);
        let initial_nodes = self.driver.world.cluster().nodes;
        drop_orphans(&mut branch.commands, position, std::slice::from_ref(&undone), initial_nodes);

        branch.keyframes.retain(|keyframe| keyframe.applied() <= position);
        let newest = Rc::clone(branch.keyframes.last().expect("the first keyframe precedes all commands"));
        // If the branch forked after the undone command, it now diverges at that command.
        branch.forked_at_us = branch.forked_at_us.min(undone.at_us);
        branch.explored_us = newest.world.time_us();
        branch.explored_step = newest.world.step_count();
        branch.explored_commands = newest.applied();

        self.driver = (*newest).clone();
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
            queue: self.world().queue_len(),
            keyframes: keyframes.len(),
            keyframe_bytes: keyframes
                .iter()
                .map(|keyframe| keyframe.world.bytes_estimate() + size_of::<Driver<P, O>>() - size_of::<World<P>>())
                .sum(),
            records: self.boots.records.len()
                + reader.as_ref().map_or(0, |reader| reader.driver.observer.records.len()),
        }
    }

    fn current_branch(&self) -> &Branch<P, O> {
        &self.branches[self.current.0 as usize]
    }

    /// If the command at `position` started a timed pause, removes the scheduled resume, unless the resume has already
    /// been simulated.
    ///
    /// A leftover resume would end a later pause of the same node.
    fn cancel_timed_resume(&mut self, position: usize) {
        let branch = &mut self.branches[self.current.0 as usize];
        let Stamped { at_us: start_us, command: Command::Pause(node), .. } = branch.commands[position] else { return };

        let ends_pause = |stamped: &Stamped<P::Op>| {
            matches!(stamped.command, Command::Resume(resumed) if resumed == node)
                && self.timed_pauses.contains(&TimedPause { node, start_us, end_us: stamped.at_us })
        };
        if let Some(offset) = branch.commands[position..].iter().position(ends_pause)
            && position + offset >= branch.explored_commands
        {
            branch.commands.remove(position + offset);
        }
    }

    /// Creates a reader that starts at the driver's position and caches the records from step `from` on.
    fn reader_at(&self, driver: &Driver<P, O>, from: u64) -> Reader<P> {
        let cache = RecordCache { from, records: VecDeque::new() };
        Reader { branch: self.current, driver: Driver::resume(driver.world.clone(), cache, driver.applied()) }
    }

    /// Restores the current branch's latest keyframe that is not past the target, if `restore` calls for it.
    fn restore_keyframe(&mut self, restore: Restore, not_past_target: impl Fn(&World<P>) -> bool) {
        let keyframes = &self.current_branch().keyframes;
        let position = keyframes.partition_point(|keyframe| not_past_target(&keyframe.world));
        let keyframe = &keyframes[position.saturating_sub(1)];
        if restore == Restore::Always || keyframe.world.step_count() > self.world().step_count() {
            self.driver = (**keyframe).clone();
        }
    }
}

/// Drops the commands from index `from` on that refer to a node that will now never be added.
///
/// Such a node is not among the `initial_nodes`, and only the `removed` commands added it. A saved run that refers to
/// such a node would fail to parse.
fn drop_orphans<Op>(commands: &mut Vec<Stamped<Op>>, from: usize, removed: &[Stamped<Op>], initial_nodes: u32) {
    let adds =
        |node: NodeId, stamped: &Stamped<Op>| matches!(stamped.command, Command::AddNode(added) if added == node);
    let mut missing: Vec<NodeId> = Vec::new();
    for stamped in removed {
        if let Command::AddNode(node) = stamped.command
            && node.0 >= initial_nodes
            && !commands[..from].iter().any(|stamped| adds(node, stamped))
        {
            missing.push(node);
        }
    }
    if missing.is_empty() {
        return;
    }

    let mut next = from;
    while let Some(Stamped { command, .. }) = commands.get_mut(next) {
        // If a later command adds the node again, the commands from there on are valid.
        if let Command::AddNode(node) = *command {
            missing.retain(|&other| other != node);
        }
        if command.keep_nodes(&|node| !missing.contains(&node)) {
            next += 1;
        } else {
            commands.remove(next);
        }
    }
}
