//! An open run that supports stepping, seeking, editing and inspection.
//!
//! The page and the command line use [`Session`]. It wraps a type-erased [`Core`](lab::runtime::erased::Core), so it does not
//! depend on any algorithm's types. [`queries`] has the read-only views, and [`edits`] has the editable command list.

mod board;
mod by_hand;
mod checks;
pub mod compare;
mod cuts;
mod diagram;
#[cfg(not(target_family = "wasm"))]
pub mod diff;
mod display_names;
mod distance;
mod edits;
mod flaw;
mod gestures;
mod guide;
mod handled;
mod lab_actions;
mod moves;
mod queries;
mod restart;
mod stage;
mod strip;

pub use board::BoardEffect;
pub use by_hand::{WAITING_MAX, WaitingMessage};
pub use distance::measured_peers;
pub use handled::Handled;
pub use lab_actions::LabAction;
pub use moves::{LatestMove, Undone};

use std::cell::RefCell;

use render::layout::reveal::Reveal;
use serde_json::Value;
use sim::{Command, Map, MessageId, NodeId, Presence, Stamped};
use view::layout::{self, Position};

pub use edits::{Edit, ListedCommand};
pub use sim::timeline::Facts as EngineStats;

use crate::run::{End, Run};
use lab::InputError;
use lab::commands::{self, ADDED_MAX, NamedCommand, Roster, TIME_US_MAX};
use lab::input::names::Names;
use lab::input::params::{DISTANCE, ParamInfo, Setting};
use lab::runtime::erased::{Core, Opened};
use lab::runtime::state::{branch_name, digest_text};

/// The most steps that are skipped to reach a lab's opening time.
const OPENING_STEPS_MAX: u32 = 30_000;

/// An open run of any lab.
pub struct Session {
    run: Run,
    /// The number of initial machines. Higher ids belong to machines added in any branch.
    initial: usize,
    names: Names,
    /// Whether sentences call nodes by the lab's display names.
    has_display_names: bool,
    /// The names for the texts of a scene, which has little room: the author's, or else the ids.
    scene_names: Names,
    /// The names for sentences: the author's, or else the display names if they are used, or else the ids.
    sentence_names: Names,
    renames: view::Renames,
    /// The parts that pictures show. It has no effect on the run or its state.
    reveal: Reveal,
    /// The result of the survival table, once the page has it. It takes the place of the guide's question.
    pub survival: Option<String>,
    layout: Map<NodeId, Position>,
    /// The default positions of the initial machines.
    initial_layout: Vec<Position>,
    opening_us: u64,
    /// The kinds of the messages that commands have targeted. The commands store only their ids.
    kinds: Map<MessageId, &'static str>,
    edits: Vec<edits::EditedBranch>,
    gestures: Vec<gestures::Gesture>,
    /// The latest move that a button on the board has made.
    board_press: Option<board::BoardPress>,
    /// The periods of the pauses that end by themselves, in µs.
    timed_pauses_us: Vec<std::ops::Range<u64>>,
    command_strip: RefCell<Option<strip::CommandStrip>>,
    core: Core,
}

impl Run {
    /// Plays the run that a pane needs and caches its history ([`lab::definition::history_pane::of`]).
    pub fn play_for(&self, need: view::pane::RunAt) -> Result<(), InputError> {
        let mut session = self.open()?;
        session.seek(need.at_us);
        let transcript = session.transcript().ok_or_else(|| InputError::new("lab", "records no client history"))?;
        lab::definition::history_pane::keep(need, transcript);
        Ok(())
    }

    /// Opens the run at time 0.
    pub fn open(&self) -> Result<Session, InputError> {
        self.check_identifiers()?;
        if !self.settings.state.is_empty() {
            self.check_given(&self.initial_names())?;
        }
        if self.settings.positions.is_some() {
            self.check_positions(&self.initial_names())?;
        }
        Session::open(self)
    }
}

impl Session {
    fn open(run: &Run) -> Result<Self, InputError> {
        let Opened { core, names, layout: initial_layout, opening_us } =
            (run.entry.open)(run.config(), run.seed, &run.commands)?;
        let initial = names.len();
        let names = names.with_added(commands::added(&run.commands, initial));
        let (layout, kinds, edits) = (run.layout.clone(), Map::new(), Vec::new());
        let mut this = Self {
            run: run.clone(),
            initial,
            has_display_names: false,
            scene_names: names.clone(),
            sentence_names: names.clone(),
            names,
            reveal: Reveal::default(),
            survival: None,
            renames: view::Renames::default(),
            layout,
            initial_layout,
            opening_us,
            kinds,
            edits,
            gestures: Vec::new(),
            board_press: None,
            timed_pauses_us: Vec::new(),
            command_strip: RefCell::default(),
            core,
        };
        this.update_names();
        this.sync_spans();
        Ok(this)
    }

    /// Returns the run, ending at the current time.
    #[must_use]
    pub fn run(&self) -> Run {
        // A default position must be stored explicitly if a command has moved the node.
        let net = self.core.net();
        let moved = |(node, here): &(&NodeId, &Position)| {
            **here != self.default_position(**node) || net.position(**node).is_some()
        };
        let mut layout = Map::new();
        layout.extend(self.layout.iter().filter(moved));
        let (commands, _) = self.core.course(self.core.position().branch, &self.names.with_added(ADDED_MAX));
        Run {
            commands,
            layout,
            end: Some(End { step: self.step_count(), time_us: self.time_us(), digest: self.digest() }),
            engine: crate::run::ENGINE_VERSION,
            revision: self.run.entry.info.revision,
            ..self.run.clone()
        }
    }

    /// The node names.
    pub(crate) const fn names(&self) -> &Names {
        &self.names
    }

    /// The simulation.
    pub(crate) fn core(&self) -> &Core {
        &self.core
    }

    /// The steps of this branch's commands, in order.
    pub(crate) fn command_steps(&self) -> Vec<u64> {
        self.core.spans().command_steps()
    }

    /// Whether a node that restarts is a new process, with no past.
    pub(crate) fn forgets(&self) -> bool {
        self.run.entry.info.capabilities.forgets_on_restart
    }

    /// Returns the run as it was opened, with its recorded end.
    #[must_use]
    pub fn run_as_opened(&self) -> &Run {
        &self.run
    }

    /// The name of the current branch.
    #[must_use]
    pub fn branch(&self) -> String {
        branch_name(self.core.position().branch.0)
    }

    /// The times of this branch's applied and scheduled commands, in µs.
    #[must_use]
    pub fn command_times_us(&self) -> Vec<u64> {
        self.core.command_times_us()
    }

    /// Simulated time, in µs.
    #[must_use]
    pub fn time_us(&self) -> u64 {
        self.core.net().time_us()
    }

    /// Steps so far.
    #[must_use]
    pub fn step_count(&self) -> u64 {
        self.core.net().step_count()
    }

    /// The number of machines that the run has had so far.
    #[must_use]
    pub fn machine_count(&self) -> usize {
        self.core.net().machine_count()
    }

    /// The hash of the digest and all state. It is comparable only within one version.
    #[must_use]
    pub fn state_hash(&self) -> String {
        digest_text(self.core.state_hash())
    }

    /// The digest of the steps so far.
    #[must_use]
    pub fn digest(&self) -> String {
        digest_text(self.core.digest())
    }

    /// The furthest simulated time on this branch, in µs.
    #[must_use]
    pub fn explored_us(&self) -> u64 {
        self.core.position().explored_us
    }

    /// The simulated time that takes a second on screen at the lab's own speed, in µs.
    #[must_use]
    pub fn second_us(&self) -> u64 {
        (self.run.entry.info.opening.speed * 1e6) as u64
    }

    /// The time at which the lab opens, in µs.
    #[must_use]
    pub fn opening_us(&self) -> u64 {
        self.opening_us
    }

    /// Goes to the lab's opening time. Under a load that would take more than `OPENING_STEPS_MAX` steps to get there, the run
    /// opens earlier, so that no setting can freeze the page.
    pub fn go_to_opening(&mut self) {
        if self.time_us() > self.opening_us {
            self.seek(self.opening_us);
        } else if !self.advance(self.opening_us, OPENING_STEPS_MAX) {
            self.opening_us = self.time_us();
        }
    }

    /// Advances toward `until_us` by at most `steps` steps, or fewer if they are expensive. Returns whether it reached that time.
    pub fn advance(&mut self, until_us: u64, steps: u32) -> bool {
        let until_us = until_us.min(TIME_US_MAX);
        let work_max = self.core.extra_work() + u64::from(steps);
        for _ in 0..steps {
            if self.core.extra_work() > work_max {
                break;
            }
            if !self.core.step_until(until_us) {
                self.core.settle(until_us);
                self.sync_spans();
                return true;
            }
        }
        self.sync_spans();
        false
    }

    /// The time of the next step, in µs, if any event is left.
    pub fn next_event_us(&mut self) -> Option<u64> {
        self.core.next_us()
    }

    /// Executes the next step. Returns false if no events are left.
    pub fn step(&mut self) -> bool {
        let stepped = self.core.step_until(TIME_US_MAX);
        // Verdicts come with their texts, which take longer than the step. Right after a step, the checks know of any violation.
        if self.core.violated() || self.core.service().is_some_and(|service| service.is_violated()) {
            self.sync_spans();
        } else if !self.core.position().would_fork {
            debug_assert!(self.core.verdicts().iter().all(|verdict| verdict.status != check::Status::Violated));
            self.core.spans().arrive(Vec::new());
        }
        stepped
    }

    /// Seeks to the point right after a step.
    pub fn seek_step(&mut self, step: u64) {
        let explored = self.core.position().explored_step;
        if step <= self.step_count() || self.step_count() < explored {
            self.core.seek_step(step.min(explored));
        }
        while self.step_count() < step && self.core.step_until(TIME_US_MAX) {}
        self.sync_spans();
    }

    /// Seeks to a time, so that everything due at or before it has run.
    pub fn seek(&mut self, time_us: u64) {
        self.core.seek(time_us.min(TIME_US_MAX));
        self.sync_spans();
    }

    /// Remembers the present moment, so that a [`seek`](Self::seek) back to it is quick.
    pub fn bookmark(&mut self) {
        self.core.bookmark();
    }

    /// Executes a command now. In the past, this starts a branch.
    pub fn execute(&mut self, command: &NamedCommand) -> Result<(), InputError> {
        self.execute_resolved(self.resolve(command)?)
    }

    /// Like [`Session::execute`], for a command in JSON without a time.
    pub fn apply(&mut self, command: &Value) -> Result<(), InputError> {
        self.execute_resolved(self.read_command(command)?)
    }

    fn execute_resolved(&mut self, command: Command<Value>) -> Result<(), InputError> {
        let may_change_links = matches!(command, Command::Link { .. } | Command::Set { .. } | Command::AddNode(_));
        self.execute_alone(command)?;
        if may_change_links && !self.core.distances().role().is_implied() { self.keep_distances() } else { Ok(()) }
    }

    fn execute_alone(&mut self, command: Command<Value>) -> Result<(), InputError> {
        self.check_capacity(1)?;
        if let Command::AddNode(node) = command {
            let more = (node.index() + 1).saturating_sub(self.names.len());
            self.add_names(more);
        }
        if let Command::Message { id, .. } = &command {
            let kind = self.core.in_flight(None).into_iter().find(|in_flight| in_flight.flight.id == *id);
            self.kinds.extend(kind.map(|in_flight| (*id, in_flight.kind)));
        }
        if self.core.position().would_fork {
            self.core.spans().fork(self.step_count(), self.time_us());
        }
        self.apply_now(command)?;
        self.sync_spans();
        Ok(())
    }

    /// Pauses a node now and schedules it to resume `length_us` later, as two ordinary commands.
    pub fn pause_for(&mut self, node: &str, length_us: u64) -> Result<(), InputError> {
        let node = self.names.find(node)?;
        self.check_capacity(2)?;
        self.fork();

        let now_us = self.time_us();
        let length_us = length_us.min(TIME_US_MAX.saturating_sub(now_us));
        self.core.pause_for(node, length_us);
        self.timed_pauses_us.push(now_us..now_us + length_us);
        self.sync_spans();
        Ok(())
    }

    /// Whether a command is valid and would change anything now.
    #[must_use]
    pub fn has_effect(&self, command: &NamedCommand) -> bool {
        let changes =
            |command: Command<Value>| self.core.would_change(&command) && !self.resets_only_distance(&command);
        !self.run.is_recording() && self.resolve(command).is_ok_and(changes)
    }

    /// Whether a command in JSON would change anything now.
    pub fn would_change(&self, command: &Value) -> Result<bool, InputError> {
        let command = self.read_command(command)?;
        Ok(self.core.would_change(&command))
    }

    /// In the past, starts a branch without the later commands. Otherwise does nothing.
    pub fn fork(&mut self) {
        if self.core.position().would_fork {
            self.core.spans().fork(self.step_count(), self.time_us());
            self.core.fork();
            self.sync_spans();
        }
    }

    /// Whether a later moment has been simulated, so that a command would start a branch.
    #[must_use]
    pub fn is_in_the_past(&self) -> bool {
        self.core.position().would_fork
    }

    /// The node with this id, such as `n1`.
    #[must_use]
    pub fn node_id(&self, id: &str) -> Option<NodeId> {
        self.names.find(id).ok()
    }

    /// How many commands of this branch have been applied up to now.
    #[must_use]
    pub fn applied(&self) -> usize {
        self.core.position().applied
    }

    /// The commands of this branch that have been applied up to now.
    pub(crate) fn applied_commands(&self) -> Vec<Stamped<Value>> {
        let mut commands = self.run().commands;
        commands.truncate(self.applied());
        commands
    }

    /// Forgets the kinds of the messages that no branch has a command for.
    fn forget_unused_kinds(&mut self) {
        if self.kinds.is_empty() {
            return;
        }
        let branches = self.core.branches().into_iter();
        let commands: Vec<_> = branches.flat_map(|(branch, ..)| self.core.course(branch, &self.names).0).collect();
        self.kinds.retain(|known, _| {
            commands.iter().any(|stamped| matches!(stamped.command, Command::Message { id, .. } if id == *known))
        });
    }

    /// Switches to another branch.
    pub fn set_branch(&mut self, id: &str) -> Result<(), InputError> {
        let found =
            self.core.branches().into_iter().map(|(branch, ..)| branch).find(|branch| branch_name(branch.0) == id);
        let branch = found.ok_or_else(|| InputError::new("branch", format!("there is no branch \"{id}\"")))?;
        self.core.spans().switch(branch.0);
        self.core.switch(branch);
        self.sync_spans();
        Ok(())
    }

    /// Moves a node on the stage. This changes only the layout, unless latency depends on distance
    /// ([`Session::distance_us`]). In that case it issues a `move` command, so call it only when a drag ends.
    pub fn place(&mut self, node: &str, at: Position) -> Result<(), InputError> {
        if self.core.net().distance_us() > 0 {
            return self.execute(&NamedCommand::Move { node: node.to_owned(), x: at.x, y: at.y });
        }
        let node = self.names.find(node)?;
        if at != self.position(node) {
            self.layout.insert(node, at);
        }
        Ok(())
    }

    /// The latency per unit of distance, in µs, or 0 if latency does not depend on distance.
    #[must_use]
    pub fn distance_us(&self) -> u64 {
        self.core.net().distance_us().into()
    }

    /// Turns distance-based latency on or off without moving anything on the stage. Turning it on issues a `move` for
    /// each node whose simulated position differs from its displayed one, before the `set`.
    pub fn set_distance(&mut self, distance_us: u64) -> Result<(), InputError> {
        // Resolving checks that the lab has the parameter and that the value is in range.
        let set = self.resolve(&NamedCommand::Set { key: DISTANCE.key, value: distance_us.to_string() })?;
        if !self.core.would_change(&set) {
            return Ok(());
        }
        let net = self.core.net();
        let shown: Vec<(NodeId, Position)> = net.node_ids().map(|node| (node, self.position(node))).collect();
        let elsewhere = shown.iter().filter(|(node, at)| net.place(*node) != (at.x, at.y));
        let moves: Vec<_> = elsewhere.map(|&(node, Position { x, y })| Command::Move { node, x, y }).collect();
        self.check_capacity(moves.len() + 1)?;
        if distance_us > 0 {
            moves.into_iter().try_for_each(|command| self.apply_now(command))?;
        } else {
            self.layout.extend(shown);
        }
        self.apply_now(set)
    }

    /// Replays to the run's recorded end and checks that the result matches.
    pub fn check_end(&mut self) -> Result<(), Divergence> {
        let Some(End { step, time_us, digest }) = self.run.end.clone() else { return Ok(()) };
        self.seek_step(step.min(self.step_count()));
        // Stop at the recorded time, so that a corrupt end cannot make the replay run forever.
        while self.step_count() < step && self.core.step_until(time_us) {}
        self.sync_spans();
        let (reached, reached_us) = (self.step_count(), self.time_us());
        if reached != step {
            let what = format!("the replay has {reached} steps up to {time_us} µs, but the recording has {step}");
            return Err(Divergence { step: reached.min(step) + 1, what });
        }
        if reached_us > time_us {
            let what = format!("step {step} is at {reached_us} µs, beyond the recorded end at {time_us} µs");
            return Err(Divergence { step, what });
        }
        // Digests differ between engine versions and lab revisions, even for the same events.
        if self.run.is_current() && self.digest() != digest {
            let what = format!("after step {step} the digest is {}, but the recording has {digest}", self.digest());
            return Err(Divergence { step, what });
        }
        if let Some(next_us) = self.core.next_us()
            && reached_us < time_us
            && next_us <= time_us
        {
            let what = format!("there is another step at {next_us} µs, before the recorded end at {time_us} µs");
            return Err(Divergence { step: step + 1, what });
        }
        self.core.settle(time_us);
        self.sync_spans();
        Ok(())
    }

    /// Returns the run's remarks, once [`Session::check_end`] has passed.
    ///
    /// Another revision needs none if the digest is the recorded one, and an earlier engine's digest says nothing.
    #[must_use]
    pub fn remarks_at_end(&self) -> Vec<String> {
        let is_earlier = self.run.engine < crate::run::ENGINE_VERSION;
        let matches = self.run.end.as_ref().is_some_and(|end| is_earlier || end.digest == self.digest());
        if matches { self.run.remarks_with(false) } else { self.run.remarks() }
    }

    /// Returns the engine's current statistics.
    #[must_use]
    pub fn engine_stats(&self) -> EngineStats {
        self.core.engine_stats()
    }

    /// Returns the live parameters with their current values.
    #[must_use]
    pub fn live_settings(&self) -> Vec<(&'static ParamInfo, Setting)> {
        let live = self.run.entry.info.params.iter().filter(|param| param.live);
        live.map(|param| (param, self.setting(param))).collect()
    }

    /// Returns the current value of a parameter.
    #[must_use]
    pub fn setting(&self, param: &ParamInfo) -> Setting {
        match self.core.latest_setting(param.id()) {
            Some((low, high)) => Setting { low, high },
            None => self.run.settings.get(self.run.variant.overrides, param),
        }
    }

    /// Stores the open spans and violations in the timeline log, if this is the furthest simulated point.
    fn sync_spans(&self) {
        if !self.core.position().would_fork {
            let violated = |verdict: check::Verdict| {
                if verdict.status != check::Status::Violated {
                    return None;
                }
                let check::Evidence { step, time_us, template: reason, .. } = verdict.evidence?;
                let citations = self.core.citations(&verdict.property).unwrap_or_default();
                Some(lab::Violation { property: verdict.property, reason, citations, step, time_us })
            };
            self.core.spans().arrive(self.core.verdicts().into_iter().filter_map(violated).collect());
        }
    }

    /// Returns the roster of current and former machines.
    fn roster(&self) -> Roster {
        let mut roster = self.run.config().roster(&self.names.first(self.initial));
        let net = self.core.net();
        let added = (self.initial as u32..self.names.len() as u32).map(NodeId);
        added.filter(|&node| net.presence(node) != Presence::Absent).for_each(|node| roster.add(node));
        roster
    }

    fn read_command(&self, value: &Value) -> Result<Command<Value>, InputError> {
        let roster = self.roster();
        commands::read_untimed(value, &roster, |op| self.check_op(op, &roster))
    }

    /// Validates a command, and looks up its names.
    pub fn resolve(&self, command: &NamedCommand) -> Result<Command<Value>, InputError> {
        let roster = self.roster();
        command.resolve(&roster, |op| self.check_op(op, &roster))
    }

    /// Returns the operation if it is one of the lab's.
    fn check_op(&self, op: &Value, roster: &Roster) -> Result<Value, InputError> {
        let entry = self.run.entry;
        (entry.check_op)(op, roster.names(), entry.info.ops).map(|()| op.clone())
    }

    /// Applies a command now.
    fn apply_now(&mut self, command: Command<Value>) -> Result<(), InputError> {
        self.core.apply(command, &self.names.with_added(ADDED_MAX), self.run.entry.info)
    }

    /// Returns a machine's position. With distance-based latency it is part of the simulation. Otherwise the user's
    /// layout takes precedence over the default, and over `move` commands unless drags give those.
    fn position(&self, node: NodeId) -> Position {
        let net = self.core.net();
        let (x, y) = net.place(node);
        match self.layout.get(&node) {
            Some(_) if self.run.drag_latency && net.position(node).is_some() => Position { x, y },
            Some(&here) if net.distance_us() == 0 => here,
            _ => Position { x, y },
        }
    }

    /// Returns a machine's default position: from the lab's layout, or between the others if it was added later.
    fn default_position(&self, node: NodeId) -> Position {
        self.initial_layout
            .get(node.index())
            .copied()
            .unwrap_or_else(|| layout::added_node(node.index() - self.initial))
    }

    /// Fails if `more` additional commands would exceed the limit, or the run takes none.
    pub(crate) fn check_capacity(&self, more: usize) -> Result<(), InputError> {
        if self.run.is_recording() {
            return Err(InputError::new("", "This is the recording of a test, so it cannot be changed"));
        }
        if self.core.command_count() + more > commands::COMMANDS_MAX {
            return Err(InputError::new("", format!("a run takes at most {} commands", commands::COMMANDS_MAX)));
        }
        Ok(())
    }
}

/// A mismatch between a replay and the recorded end.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Divergence {
    /// The first step known to differ.
    pub step: u64,
    /// A sentence that describes the difference.
    pub what: String,
}
