//! A run that is open: it can be advanced, sought, changed and looked at.
//!
//! [`Session`] is what the page and the command line see. It knows no algorithm's types: it stands over a
//! [`Core`](lab::erased::Core). [`look`] has what is shown of the present moment, [`edits`] what was done, as a list that
//! can be changed.

mod challenge;
pub mod compare;
#[cfg(not(target_family = "wasm"))]
pub mod diff;
mod edits;
mod handled;
mod look;

pub use handled::Handled;

use serde_json::Value;
use sim::{Command, Map, MessageId, NodeId, Presence};
use view::layout::{self, Point};

pub use edits::{Edit, ListedCommand};
pub use sim::timeline::Facts;

use crate::run::{End, Run};
use lab::command::{self, ADDED_MAX, NamedCommand, Roster, TIME_US_MAX};
use lab::erased::{Core, Opened};
use lab::error::InputError;
use lab::names::Names;
use lab::params::{DISTANCE, ParamInfo, Setting};
use lab::state::{branch_name, digest_text};

/// An open run of some lab.
pub struct Session {
    run: Run,
    /// The machines of the start; from then on those that were added in any branch.
    initial: usize,
    names: Names,
    layout: Map<NodeId, Point>,
    /// Where the machines of the start stand when nobody has moved them.
    first_layout: Vec<Point>,
    opening_us: u64,
    /// What kinds of messages somebody has done something to; commands have only their numbers.
    kinds: Map<MessageId, &'static str>,
    edits: Vec<edits::Edited>,
    core: Box<dyn Core>,
}

impl Run {
    /// Plays the run that a pane needs, and keeps its history for it ([`lab::history::of`]).
    pub fn play_for(&self, need: view::pane::RunAt) -> Result<(), InputError> {
        let mut session = self.open()?;
        session.seek(need.at_us);
        let transcript = session.transcript().ok_or_else(|| InputError::new("lab", "has no history of clients"))?;
        lab::history::keep(need, transcript);
        Ok(())
    }

    /// Opens the run at time 0.
    pub fn open(&self) -> Result<Session, InputError> {
        Session::open(self)
    }
}

impl Session {
    fn open(run: &Run) -> Result<Self, InputError> {
        let Opened { core, names, layout: first_layout, opening_us } =
            (run.entry.open)(run.config(), run.seed, &run.commands)?;
        let initial = names.len();
        let names = names.with_added(command::added(&run.commands, initial));
        let (layout, kinds, edits) = (run.layout.clone(), Map::new(), Vec::new());
        let this = Self { run: run.clone(), initial, names, layout, first_layout, opening_us, kinds, edits, core };
        this.arrive();
        Ok(this)
    }

    /// The run, ending at the present moment.
    #[must_use]
    pub fn run(&self) -> Run {
        // What a command has put elsewhere has to be said to stand where it stands by default.
        let net = self.core.net();
        let moved = |(node, here): &(&NodeId, &Point)| {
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

    /// What the nodes are called.
    pub(crate) const fn names(&self) -> &Names {
        &self.names
    }

    /// Whether a node that restarts is a new process, with no past.
    pub(crate) fn forgets(&self) -> bool {
        self.core.forgets()
    }

    /// The run as it was when it was opened, with the end that was recorded then.
    #[must_use]
    pub fn run_as_opened(&self) -> &Run {
        &self.run
    }

    /// The branch that is shown.
    #[must_use]
    pub fn branch(&self) -> String {
        branch_name(self.core.position().branch.0)
    }

    /// When the commands of this branch were given or are planned, in µs.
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

    /// The digest of the present moment.
    #[must_use]
    pub fn digest(&self) -> String {
        digest_text(self.core.digest())
    }

    /// The furthest time that this branch has been simulated to, in µs.
    #[must_use]
    pub fn explored_us(&self) -> u64 {
        self.core.position().explored_us
    }

    /// The moment at which the lab is best opened, in µs.
    #[must_use]
    pub fn opening_us(&self) -> u64 {
        self.opening_us
    }

    /// Goes towards `until_us`, at most `steps` steps. Returns whether it got there.
    pub fn advance(&mut self, until_us: u64, steps: u32) -> bool {
        let until_us = until_us.min(TIME_US_MAX);
        for _ in 0..steps {
            if !self.core.step_until(until_us) {
                self.core.settle(until_us);
                self.arrive();
                return true;
            }
        }
        self.arrive();
        false
    }

    /// Executes the next step; false when nothing is left to happen.
    pub fn step(&mut self) -> bool {
        let stepped = self.core.step_until(TIME_US_MAX);
        self.arrive();
        stepped
    }

    /// Goes to the moment right after a step.
    pub fn seek_step(&mut self, step: u64) {
        let explored = self.core.position().explored_step;
        if step <= self.step_count() || self.step_count() < explored {
            self.core.seek_step(step.min(explored));
        }
        while self.step_count() < step && self.core.step_until(TIME_US_MAX) {}
        self.arrive();
    }

    /// Goes to a time: everything due at or before it has run.
    pub fn seek(&mut self, time_us: u64) {
        self.core.seek(time_us.min(TIME_US_MAX));
        self.arrive();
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
        self.check_room(1)?;
        if let Command::AddNode(node) = command {
            let more = (node.index() + 1).saturating_sub(self.names.len());
            self.names = self.names.with_added(more as u32);
        }
        if let Command::Message { id, .. } = &command {
            let kind = self.core.in_flight().into_iter().find(|in_flight| in_flight.flight.id == *id);
            self.kinds.extend(kind.map(|in_flight| (*id, in_flight.kind)));
        }
        if self.core.position().would_fork {
            self.core.spans().fork(self.step_count(), self.time_us());
        }
        self.give(command)?;
        self.arrive();
        Ok(())
    }

    /// Pauses a node now, and plans that it resumes `length_us` later: two ordinary commands.
    pub fn pause_for(&mut self, node: &str, length_us: u64) -> Result<(), InputError> {
        let node = self.names.find(node)?;
        self.check_room(2)?;
        self.fork();
        self.core.pause_for(node, length_us.min(command::TIME_US_MAX.saturating_sub(self.time_us())));
        self.arrive();
        Ok(())
    }

    /// Whether a command is valid and would change anything now.
    #[must_use]
    pub fn has_effect(&self, command: &NamedCommand) -> bool {
        self.resolve(command).is_ok_and(|command| self.core.would_change(&command))
    }

    /// Whether a command in JSON would change anything now.
    pub fn would_change(&self, command: &Value) -> Result<bool, InputError> {
        let command = self.read_command(command)?;
        Ok(self.core.would_change(&command))
    }

    /// In the past, starts a branch in which nothing of what was done later has been done; otherwise does nothing.
    pub fn fork(&mut self) {
        if self.core.position().would_fork {
            self.core.spans().fork(self.step_count(), self.time_us());
            self.core.fork();
            self.arrive();
        }
    }

    /// How many commands of this branch have been applied up to now.
    #[must_use]
    pub fn applied(&self) -> usize {
        self.core.position().applied
    }

    /// Takes the newest command back.
    pub fn undo(&mut self) -> bool {
        if self.undo_edit() {
            return true;
        }
        if let Some(undone) = self.core.position().applied.checked_sub(1) {
            self.core.spans().undo(undone, self.core.command_times_us()[undone]);
        }
        let undone = self.core.undo();
        self.arrive();
        undone
    }

    /// Shows another branch.
    pub fn set_branch(&mut self, id: &str) -> Result<(), InputError> {
        let found =
            self.core.branches().into_iter().map(|(branch, ..)| branch).find(|branch| branch_name(branch.0) == id);
        let branch = found.ok_or_else(|| InputError::new("branch", format!("there is no branch \"{id}\"")))?;
        self.core.spans().switch(branch.0);
        self.core.switch(branch);
        self.arrive();
        Ok(())
    }

    /// Puts a node somewhere else on the stage. It changes nothing in the run but its layout; while
    /// distance counts ([`Session::distance_us`]) it is a command, `move`: give it once a drag ends.
    pub fn place(&mut self, node: &str, at: Point) -> Result<(), InputError> {
        if self.core.net().distance_us() > 0 {
            return self.execute(&NamedCommand::Move { node: node.to_owned(), x: at.x, y: at.y });
        }
        let node = self.names.find(node)?;
        self.layout.insert(node, at);
        Ok(())
    }

    /// What a message needs for each unit of distance, in µs; 0 while distance does not count.
    #[must_use]
    pub fn distance_us(&self) -> u64 {
        self.core.net().distance_us().into()
    }

    /// Makes distance count, or not any more, from now on, without moving anything on the stage: by
    /// ordinary commands, a `move` for each node that the run has elsewhere, and then the `set`.
    pub fn set_distance(&mut self, distance_us: u64) -> Result<(), InputError> {
        // Resolving checks that the lab has the parameter and that the value is in range.
        let set = self.resolve(&NamedCommand::Set { key: DISTANCE.key, value: distance_us.to_string() })?;
        if !self.core.would_change(&set) {
            return Ok(());
        }
        let net = self.core.net();
        let shown: Vec<(NodeId, Point)> = net.node_ids().map(|node| (node, self.position(node))).collect();
        let elsewhere = shown.iter().filter(|(node, at)| net.place(*node) != (at.x, at.y));
        let moves: Vec<_> = elsewhere.map(|&(node, Point { x, y })| Command::Move { node, x, y }).collect();
        self.check_room(moves.len() + 1)?;
        if distance_us > 0 {
            moves.into_iter().try_for_each(|command| self.give(command))?;
        } else {
            self.layout.extend(shown);
        }
        self.give(set)
    }

    /// Whether the run's recorded end is what a replay comes to; goes to that end.
    pub fn check_end(&mut self) -> Result<(), Divergence> {
        let Some(End { step, time_us, digest }) = self.run.end.clone() else { return Ok(()) };
        self.seek_step(step.min(self.step_count()));
        // Never beyond the recorded time: a damaged end must not keep the replay going for ever.
        while self.step_count() < step && self.core.step_until(time_us) {}
        self.arrive();
        let (reached, reached_us) = (self.step_count(), self.time_us());
        if reached != step {
            let what = format!("the replay has {reached} steps up to {time_us} µs, recorded were {step}");
            return Err(Divergence { step: reached.min(step) + 1, what });
        }
        if reached_us > time_us {
            let what = format!("step {step} is at {reached_us} µs, beyond the recorded end at {time_us} µs");
            return Err(Divergence { step, what });
        }
        // Digests of another engine or revision are others, even where the same happens.
        if self.run.is_current() && self.digest() != digest {
            let what = format!("after step {step} the digest is {}, recorded was {digest}", self.digest());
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
        self.arrive();
        Ok(())
    }

    /// What the engine holds at the moment.
    #[must_use]
    pub fn facts(&self) -> Facts {
        self.run.entry.loaded_panes().map(|panes| (panes.facts)(&*self.core)).unwrap_or_default()
    }

    /// The live parameters, and what they are now.
    #[must_use]
    pub fn live_settings(&self) -> Vec<(&'static ParamInfo, Setting)> {
        let (run, now_us) = (self.run(), self.time_us());
        let params = run.entry.info.params;
        let now = |param: &'static ParamInfo| {
            let mut setting = run.settings.get(run.variant.overrides, param);
            for stamped in run.commands.iter().filter(|stamped| stamped.at_us <= now_us) {
                if let Command::Set { key, value: (low, high) } = stamped.command
                    && key == param.id()
                {
                    setting = Setting { low, high };
                }
            }
            (param, setting)
        };
        params.iter().filter(|param| param.live).map(now).collect()
    }

    /// Tells the watch how things stand at the furthest moment that has been simulated, if that is where we are.
    fn arrive(&self) {
        if !self.core.position().would_fork {
            let violated = |verdict: check::Verdict| {
                if verdict.status != check::Status::Violated {
                    return None;
                }
                let check::Evidence { step, time_us, reason } = verdict.evidence?;
                let citations = self.core.citations(&verdict.property).unwrap_or_default();
                Some(lab::Violation { property: verdict.property, reason, citations, step, time_us })
            };
            self.core.spans().arrive(self.core.verdicts().into_iter().filter_map(violated).collect());
        }
    }

    /// What can be named now: what is in the world, or was.
    fn roster(&self) -> Roster {
        let mut roster = Roster::new(&self.names.first(self.initial), self.run.entry.info);
        let net = self.core.net();
        let added = (self.initial as u32..self.names.len() as u32).map(NodeId);
        added.filter(|&node| net.presence(node) != Presence::Absent).for_each(|node| roster.add(node));
        roster
    }

    fn read_command(&self, value: &Value) -> Result<Command<Value>, InputError> {
        let roster = self.roster();
        command::read_untimed(value, &roster, |op| self.check_op(op, &roster))
    }

    fn resolve(&self, command: &NamedCommand) -> Result<Command<Value>, InputError> {
        let roster = self.roster();
        command.resolve(&roster, |op| self.check_op(op, &roster))
    }

    /// Returns the operation if it is one of the lab's.
    fn check_op(&self, op: &Value, roster: &Roster) -> Result<Value, InputError> {
        let entry = self.run.entry;
        (entry.check_op)(op, roster.names(), entry.info.ops).map(|()| op.clone())
    }

    /// Applies a command now.
    fn give(&mut self, command: Command<Value>) -> Result<(), InputError> {
        self.core.apply(command, &self.names.with_added(ADDED_MAX), self.run.entry.info)
    }

    /// Where a machine stands. While distance counts that is part of the run; otherwise it is where
    /// somebody on the page has put it, or else a command, or by default.
    fn position(&self, node: NodeId) -> Point {
        let net = self.core.net();
        let (x, y) = net.place(node);
        match self.layout.get(&node) {
            Some(&here) if net.distance_us() == 0 => here,
            _ => Point { x, y },
        }
    }

    /// Where a machine stands that nobody has moved: where the lab puts it, or, if it came later,
    /// between the others.
    fn default_position(&self, node: NodeId) -> Point {
        self.first_layout.get(node.index()).copied().unwrap_or_else(|| layout::late(node.index() - self.initial))
    }

    /// Whether so many more commands fit into the run.
    fn check_room(&self, more: usize) -> Result<(), InputError> {
        if self.core.command_times_us().len() + more > command::COMMANDS_MAX {
            return Err(InputError::new("", format!("a run takes at most {} commands", command::COMMANDS_MAX)));
        }
        Ok(())
    }
}

/// A replay that did not come to the recorded end.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Divergence {
    /// The first step known to differ.
    pub step: u64,
    /// What differs, as a sentence.
    pub what: String,
}
