//! One history of a run: its commands, and keyframes of the part that has been simulated.

use std::rc::Rc;

use super::BranchId;
use crate::command::{Command, Stamped};
use crate::network::NodeId;
use crate::simulation::Seekable;

/// The maximum number of keyframes per branch. Beyond it, every other keyframe is dropped.
pub const KEYFRAMES_MAX: usize = 128;

/// The maximum number of keyframes while they are less than [`CHEAP_SPACING_STEPS`] apart.
const CLOSE_KEYFRAMES_MAX: usize = 32;

/// The number of steps that a seek can replay within a frame. More keyframes are not worth their memory until the
/// spacing has reached it.
const CHEAP_SPACING_STEPS: u64 = 4_096;

/// The memory budget for the keyframes of one branch, as measured by [`Seekable::keyframe_bytes`].
const KEYFRAME_BYTES_MAX: usize = 64 << 20;

/// The initial number of steps between keyframes.
const SPACING_STEPS: u64 = 256;

/// The amount of [extra work](Seekable::extra_work) that counts as one step toward the next keyframe. It is large,
/// because a run with much extra work also has expensive keyframes.
const WORK_PER_SPACING_STEP: u64 = 32;

/// A snapshot of a run, with its position.
pub(super) struct Keyframe<S> {
    pub run: S,
    pub step: u64,
    pub time_us: u64,
    /// The number of commands applied.
    pub applied: usize,
    extra_work: u64,
}

impl<S: Seekable> Keyframe<S> {
    pub fn of(run: &S) -> Rc<Self> {
        Rc::new(Self {
            run: run.clone(),
            step: run.net().step_count(),
            time_us: run.net().time_us(),
            applied: run.applied(),
            extra_work: run.extra_work(),
        })
    }
}

pub(super) struct Branch<S: Seekable> {
    pub parent: Option<BranchId>,
    pub forked_at_us: u64,
    pub commands: Vec<Stamped<S::Op>>,
    pub keyframes: Vec<Rc<Keyframe<S>>>,
    /// The number of steps between keyframes. It doubles whenever the keyframes are thinned.
    pub spacing_steps: u64,
    /// The furthest time that this branch has been simulated to, in µs.
    pub explored_us: u64,
    /// The last step that has been simulated.
    pub explored_step: u64,
    /// The number of commands applied up to `explored_step`. The rest are still scheduled.
    pub explored_commands: usize,
}

impl<S: Seekable> Branch<S> {
    /// Creates the first branch of a run that has just booted.
    pub fn first(run: &S, commands: Vec<Stamped<S::Op>>) -> Self {
        Self {
            parent: None,
            forked_at_us: 0,
            commands,
            keyframes: vec![Keyframe::of(run)],
            spacing_steps: SPACING_STEPS,
            explored_us: 0,
            explored_step: run.net().step_count(),
            explored_commands: 0,
        }
    }

    pub fn newest_keyframe(&self) -> &Keyframe<S> {
        self.keyframes.last().expect("a branch starts with a keyframe")
    }

    /// Returns the latest keyframe that `is_early_enough` accepts, or else the first.
    pub fn keyframe(&self, is_early_enough: impl Fn(&Keyframe<S>) -> bool) -> &Keyframe<S> {
        let count = self.keyframes.partition_point(|keyframe| is_early_enough(keyframe));
        &self.keyframes[count.saturating_sub(1)]
    }

    /// Forgets that anything after the newest keyframe has been simulated.
    pub fn end_at_newest_keyframe(&mut self) {
        let &Keyframe { time_us, step, applied, .. } = self.newest_keyframe();
        self.explored_us = time_us;
        self.explored_step = step;
        self.explored_commands = applied;
    }

    /// Notes the step that the run has just executed, and saves a keyframe if enough steps and work have passed since the last one.
    #[inline]
    pub fn observe(&mut self, run: &S) {
        let net = run.net();
        let step = net.step_count();
        self.explored_us = self.explored_us.max(net.time_us());
        self.explored_step = self.explored_step.max(step);
        self.explored_commands = self.explored_commands.max(run.applied());

        let newest = self.newest_keyframe();
        let work = run.extra_work().saturating_sub(newest.extra_work);
        if step + work / WORK_PER_SPACING_STEP >= newest.step + self.spacing_steps {
            self.add_keyframe(run);
        }
    }

    #[cold]
    fn add_keyframe(&mut self, run: &S) {
        self.keyframes.push(Keyframe::of(run));

        let most = if self.spacing_steps < CHEAP_SPACING_STEPS { CLOSE_KEYFRAMES_MAX } else { KEYFRAMES_MAX };
        let affordable = KEYFRAME_BYTES_MAX.checked_div(run.keyframe_bytes());
        if self.keyframes.len() > affordable.map_or(most, |count| count.clamp(2, most)) {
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

/// Drops the commands from index `from` on that refer to a node that will now never be added.
///
/// Such a node is not among the `initial_nodes`, and only the `removed` commands added it. A saved run that refers to
/// such a node would fail to parse.
pub(super) fn drop_orphans<Op>(
    commands: &mut Vec<Stamped<Op>>,
    from: usize,
    removed: &[Stamped<Op>],
    initial_nodes: u32,
) {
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
