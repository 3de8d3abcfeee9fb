//! A run that can seek and branch: its position, its commands and its checks.
//!
//! `stage` adds what is drawn, and `queries` what captions and scenarios ask.

use std::ops::{Range, RangeInclusive};
use std::rc::Rc;

use check::Verdict;
use serde_json::Value;
use sim::simulation::{Seekable, Simulation};
use sim::timeline::{Facts as EngineStats, TimelineOf};
use sim::{BranchId, Command, Manual, MessageId, Net, ParamKey, Stamped};

use super::node_facts::FixedRoles;
use super::operations::{read_command, read_ops, write_ops};
use super::scene_cache::SceneCache;
use super::shown_run::ShownRun;
use super::{Fork, Opened, TimelinePosition, records};
use crate::clients::{CLIENTS_SERVED, ServiceReport};
use crate::commands::ADDED_MAX;
use crate::commands::distance::{self, CommandRole, Distances};
use crate::definition::RunConfig;
use crate::info::LabInfo;
use crate::info::hints::Progress;
use crate::input::error::InputError;
use crate::input::names::Names;
use crate::input::sites::Sites;
use crate::narration::record::PlainRecord;
use crate::runtime::bands::Spans;
use crate::runtime::checks::Checks;
use crate::runtime::typed::{AnyLab, AnyRecord, MakeSetup};

/// A running simulation of any lab.
pub struct Core {
    pub(super) timeline: TimelineOf<ShownRun>,
    pub(super) roles: FixedRoles,
    pub(super) scenes: SceneCache,
    pub(super) sites: Sites,
    make_setup: MakeSetup,
    commands_revision: u64,
    /// Whether any branch has ever delivered messages by hand.
    has_been_manual: bool,
}

/// Opens a run at time 0.
pub(crate) fn open(
    make_setup: MakeSetup,
    run: RunConfig<'_>,
    seed: u64,
    commands: &[Stamped<Value>],
) -> Result<Opened, InputError> {
    let setup = make_setup(run);
    let names = Names::from(setup.names().clone());
    let layout = setup.layout().to_vec();
    let commands = read_ops(commands, &names.with_added(ADDED_MAX), run.info.ops, setup.op_parser())?;
    let has_been_manual = commands.iter().any(|stamped| matches!(stamped.command, Command::Manual(_)));

    let node_count = setup.node_count();
    let mut shown = ShownRun::new(run, setup, seed);
    let mut boots = Vec::new();
    for _ in 0..node_count {
        shown.step(&[], 0);
        boots.push(shown.lab().cluster().record().share());
    }
    let opening_us = shown.lab().opening_us(shown.context(&names));

    let core = Core {
        timeline: TimelineOf::after_boot(shown, boots, commands),
        roles: FixedRoles::default(),
        scenes: SceneCache::default(),
        sites: run.sites().clone(),
        make_setup,
        commands_revision: 0,
        has_been_manual,
    };
    Ok(Opened { core, names, layout, opening_us })
}

/// The position and the commands.
impl Core {
    /// Returns the protocol-independent state.
    pub fn net(&self) -> &Net {
        self.timeline.net()
    }

    pub fn digest(&self) -> u64 {
        self.lab().cluster().digest()
    }

    pub fn state_hash(&self) -> u64 {
        self.lab().cluster().state_hash()
    }

    pub fn position(&self) -> TimelinePosition {
        TimelinePosition {
            branch: self.timeline.branch(),
            explored_us: self.timeline.explored_us(),
            explored_step: self.timeline.explored_step(),
            applied: self.timeline.applied(),
            would_fork: self.timeline.would_fork(),
        }
    }

    /// Returns all branches, each with its parent and fork time in µs.
    pub fn branches(&self) -> Vec<(BranchId, Option<BranchId>, u64)> {
        self.timeline.branches().collect()
    }

    /// Returns a branch's applied and scheduled commands, and its furthest simulated time in µs.
    pub fn course(&self, branch: BranchId, names: &Names) -> (Vec<Stamped<Value>>, u64) {
        let (commands, explored_us) = self.timeline.course(branch).unwrap_or_default();
        (write_ops(commands, names), explored_us)
    }

    /// Returns a number that changes whenever a branch's commands do, or another branch becomes the current one.
    pub const fn commands_revision(&self) -> u64 {
        self.commands_revision
    }

    /// Returns the number of the current branch's applied and scheduled commands.
    pub fn command_count(&self) -> usize {
        self.timeline.commands().len()
    }

    /// Returns the times of the current branch's applied and scheduled commands, in µs.
    pub fn command_times_us(&self) -> Vec<u64> {
        self.timeline.commands().iter().map(|stamped| stamped.at_us).collect()
    }

    /// Returns the role of each of this branch's commands.
    pub fn command_roles(&self) -> Vec<CommandRole> {
        distance::roles(self.timeline.commands())
    }

    /// Returns the commands of a move, without those that only keep distances.
    pub fn move_commands(&self, commands: Range<usize>, names: &Names) -> Vec<Stamped<Value>> {
        write_ops(&distance::without_upkeep(self.timeline.commands(), commands), names)
    }

    /// Returns the value that the latest command up to now has given a parameter.
    pub fn latest_setting(&self, key: ParamKey) -> Option<(u64, u64)> {
        let now_us = self.net().time_us();
        self.timeline.commands().iter().rev().find_map(|stamped| match stamped.command {
            Command::Set { key: set, value } if set == key && stamped.at_us <= now_us => Some(value),
            _ => None,
        })
    }

    /// Whether a command would change anything now.
    pub fn would_change(&self, command: &Command<Value>) -> bool {
        self.checks().would_change(&command.without_op(), self.lab())
    }

    /// Copies the run from a point before the command with index `first`. The copy gets only the first `count` commands.
    pub fn copy_before(&self, first: usize, count: usize) -> Fork {
        let mut run = self.timeline.keyframe_before(first);
        run.tracker.detach();
        Fork { run, commands: self.timeline.commands()[..count].to_vec() }
    }

    pub fn engine_stats(&self) -> EngineStats {
        self.timeline.facts()
    }

    pub(super) const fn shown(&self) -> &ShownRun {
        self.timeline.run()
    }

    pub(super) fn lab(&self) -> &dyn AnyLab {
        self.shown().lab()
    }

    pub(super) const fn checks(&self) -> &Checks {
        self.shown().checks()
    }
}

/// Moving and editing. See [`sim::Timeline`] for the methods of the same names.
impl Core {
    /// Executes the next step if it is due at or before `time_us`. Returns false otherwise.
    pub fn step_until(&mut self, time_us: u64) -> bool {
        self.timeline_to_move().step_until(time_us)
    }

    /// Advances the clock to `time_us` if nothing is due by then.
    pub fn settle(&mut self, time_us: u64) {
        self.timeline_to_move().settle(time_us);
    }

    pub fn next_us(&mut self) -> Option<u64> {
        self.timeline.next_us()
    }

    pub fn next_pick(&mut self, horizon_us: u64) -> Option<&mut MessageId> {
        self.timeline_to_edit().next_pick(horizon_us)
    }

    pub fn seek_step(&mut self, step: u64) {
        self.timeline_to_move().seek_step(step);
    }

    pub fn seek(&mut self, time_us: u64) {
        self.timeline_to_move().seek(time_us);
    }

    pub fn bookmark(&mut self) {
        self.timeline.bookmark();
    }

    /// Applies a command now. Fails if it requests an operation that the lab does not have.
    pub fn apply(&mut self, command: Command<Value>, names: &Names, info: &LabInfo) -> Result<(), InputError> {
        let command = read_command(command, names, info.ops, self.lab().cluster().op_parser())?;
        self.has_been_manual |= matches!(command, Command::Manual(_));
        self.timeline_to_edit().apply(command);
        Ok(())
    }

    pub fn pause_for(&mut self, node: sim::NodeId, length_us: u64) {
        self.timeline_to_edit().pause_for(node, length_us);
    }

    pub fn fork(&mut self) {
        self.timeline_to_edit().fork();
    }

    pub fn undo(&mut self) -> bool {
        self.timeline_to_edit().undo()
    }

    /// Starts a branch with new commands, which must match the current ones before `fork_us`, and moves to a point
    /// before that time.
    pub fn revise(
        &mut self,
        commands: &[Stamped<Value>],
        fork_us: u64,
        names: &Names,
        info: &LabInfo,
    ) -> Result<(), InputError> {
        let commands = read_ops(commands, names, info.ops, self.lab().cluster().op_parser())?;
        self.timeline_to_edit().revise(commands, fork_us);
        Ok(())
    }

    pub fn switch(&mut self, branch: BranchId) {
        self.timeline_to_edit().switch(branch);
    }

    /// Returns the timeline, for going to another moment.
    fn timeline_to_move(&mut self) -> &mut TimelineOf<ShownRun> {
        self.scenes = SceneCache::default();
        &mut self.timeline
    }

    /// Returns the timeline, for changing its commands or its branch.
    fn timeline_to_edit(&mut self) -> &mut TimelineOf<ShownRun> {
        self.commands_revision += 1;
        self.timeline_to_move()
    }
}

/// The checks and the tracker.
impl Core {
    pub fn verdicts(&self) -> Vec<Verdict> {
        let mut verdicts = self.lab().verdicts(self.net().time_us());
        verdicts.extend(self.service().map(|service| service.verdict(&self.shown().names)));
        verdicts
    }

    pub fn violated(&self) -> bool {
        self.checks().violated(self.lab())
    }

    pub fn suspension(&self, property: &check::Property) -> Option<&'static str> {
        if property.id == CLIENTS_SERVED.id {
            return self.service()?.suspension();
        }
        self.lab().suspension(property)
    }

    pub fn citations(&self, property: &check::Property) -> Option<check::Citations> {
        if property.id == CLIENTS_SERVED.id {
            return self.service()?.citations();
        }
        self.lab().citations(property, self.net().time_us())
    }

    /// Returns the state of the service, if the lab has a workload.
    pub fn service(&self) -> Option<ServiceReport> {
        self.checks().service(self.lab())
    }

    pub fn metrics(&self) -> Vec<u64> {
        self.checks().metrics(self.lab(), self.net().time_us())
    }

    /// See [`sim::Observer::extra_work`].
    pub fn extra_work(&self) -> u64 {
        self.shown().extra_work()
    }

    /// Returns the leadership history.
    pub const fn spans(&self) -> &Spans {
        self.shown().tracker.spans()
    }

    /// Returns the progress through the lab's hints.
    pub const fn progress(&self) -> &Progress {
        self.shown().tracker.progress()
    }

    /// Returns the present lengths of the links.
    pub fn distances(&self) -> &Distances {
        self.checks().distances()
    }
}

/// Records.
impl Core {
    /// Returns a step's record, or `None` if this branch has not reached it.
    pub fn look(&self, step: u64, names: &Names, info: &LabInfo) -> Option<PlainRecord> {
        let narrate = |record: &dyn AnyRecord| records::plain(record, self.lab(), names, info);
        let mut plain = match self.shown().tracker.turning_point(step) {
            Some(record) => narrate(&*record),
            None => self.read_record(step, narrate)?,
        };

        if self.has_been_manual && self.was_manual_at(plain.time_us) {
            plain.weigh_as_chosen_by_hand();
        }
        Some(plain)
    }

    /// Returns those of `steps` in which the variant's bug acts, each as it would have been with the bug flags off.
    /// See [`TimelineOf::differing_steps`].
    pub fn steps_without_bug(&self, steps: RangeInclusive<u64>, run: RunConfig<'_>, names: &Names) -> Vec<PlainRecord> {
        // Only the protocol's configuration changes. A bug may also be in the cluster's, such as links that reorder.
        let mut corrected = (self.make_setup)(run).start(self.net().seed()).cluster().boxed_clone();
        corrected.copy_config_from((self.make_setup)(run.without_bugs()).start(self.net().seed()).cluster());

        let differing: Vec<Rc<dyn AnyRecord>> = self.timeline.differing_steps(corrected, steps);
        differing.iter().map(|record| records::plain(&**record, self.lab(), names, run.info)).collect()
    }

    /// Reads a step's record. The step that has just been executed needs no replay.
    pub(super) fn read_record<T>(&self, step: u64, read: impl FnOnce(&dyn AnyRecord) -> T) -> Option<T> {
        let latest = self.lab().cluster().record();
        if step > 0 && latest.head().step == step {
            return Some(read(latest));
        }
        Some(read(&*self.timeline.record(step)?))
    }

    fn was_manual_at(&self, time_us: u64) -> bool {
        let commands = self.timeline.commands();
        let earlier = &commands[..commands.partition_point(|stamped| stamped.at_us <= time_us)];
        let latest = earlier.iter().rfind(|stamped| matches!(stamped.command, Command::Manual(_)));
        latest.is_some_and(|stamped| !matches!(stamped.command, Command::Manual(Manual::Stop)))
    }
}
