//! Tracks a reader's progress through a tour.
//!
//! Entering a step always produces the same run, whatever the reader did before: the commands of
//! the earlier steps, at the times in the [`Plan`], positioned at the step's start. The player
//! detects a reader who issues other commands or seeks elsewhere. Returning to the step discards
//! those changes.

use serde_json::Value;
use sim::Stamped;

use crate::condition::{Present, Watch};
use crate::plan::{Plan, StepPlan, true_answers};
use crate::{Step, Tour, TourError, Wait, moves};
use render::layout::reveal::Reveal;
use session::Session;
use session::run::Run;
use view::lens::space_time::Relation;

/// The way in which a step is shown and played.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StepKind {
    /// A card above the whole lab.
    Card,
    /// An explainer's step: the picture and a caption, without menus.
    Guided,
    /// The end of an explainer, where the run is the reader's.
    FreePlay,
    /// A scenario's line. It leads on to the next one, unless the reader takes over.
    Scenario,
}

/// The status of the current step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StepStatus {
    /// The prediction is waiting for an answer.
    Asking,
    /// The step only shows text and waits for nothing.
    Reading,
    /// The step is waiting for the reader to act.
    Inviting,
    /// The step is waiting for its condition or goals.
    Waiting,
    /// The wait or the goals have been satisfied.
    Reached,
    /// The wait has timed out.
    Missed,
    /// The reader has left the tour's run.
    Away,
}

/// The state of the current step's prediction and goals.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Progress {
    /// The index of the answer that the reader chose.
    pub said: Option<usize>,
    /// The index of the answer that came true, once known. `Some(None)` means that the reader's
    /// commands led to an outcome that no answer describes.
    pub came_true: Option<Option<usize>>,
    /// Whether each goal has been reached.
    pub met: Vec<bool>,
    /// The number of commands that the reader has added to the step.
    pub own_commands: usize,
    /// An explainer's answer to a move that it did not ask for, while that answer is true.
    pub other_answer: Option<String>,
}

/// The run and playback state that the page should show.
#[derive(Clone, Copy, Debug)]
pub struct Scene<'a> {
    /// The run, including commands scheduled for later.
    pub run: &'a Run,
    /// The time to seek to, in µs.
    pub time_us: u64,
    /// Whether to start playing from there.
    pub plays: bool,
    /// The time at which to pause, in µs.
    pub until_us: Option<u64>,
    /// The step's own speed, in simulated seconds per real second.
    pub speed: Option<f64>,
    /// The nodes and parts to show.
    pub reveal: &'a Reveal,
}

/// One reader's position and progress in a tour.
#[derive(Debug)]
pub struct Player {
    tour: Tour,
    plan: Plan,
    index: usize,
    /// Whether the reader let the tour perform the requested action.
    tried: bool,
    reached: bool,
    /// Whether the prediction has been answered or skipped.
    answered: bool,
    progress: Progress,
    /// One watch for each of the step's condition sets.
    watches: Vec<Watch>,
    /// The scene's commands, captured on the first call to `look`.
    scene_commands: Option<Vec<Stamped<Value>>>,
    /// The branch and command times for which `edits` was computed.
    edits_key: (String, Vec<u64>),
    edits: ReaderEdits,
    /// The relation of the two messages that the diagram compares.
    relation: Option<Relation>,
}

/// The reader's changes to the step's run.
#[derive(Clone, Debug, PartialEq, Eq)]
enum ReaderEdits {
    Nothing,
    /// The reader added commands: the time of the first, in µs, and the verbs of all.
    Added(u64, Vec<String>),
    /// The reader of an explainer made the move that the step asks for.
    Requested,
    /// One of the tour's commands was removed.
    Removed,
}

impl Player {
    /// Plans the tour and creates a player. Call [`Self::enter`] to show a step.
    pub fn new(mut tour: Tour) -> Result<Self, TourError> {
        tour.apply_names();
        let plan = Plan::of(&tour)?;
        Ok(Self {
            tour,
            plan,
            index: 0,
            tried: false,
            reached: false,
            answered: false,
            progress: Progress::default(),
            watches: Vec::new(),
            scene_commands: None,
            edits_key: (String::new(), Vec::new()),
            edits: ReaderEdits::Nothing,
            relation: None,
        })
    }

    /// Returns the tour.
    #[must_use]
    pub const fn tour(&self) -> &Tour {
        &self.tour
    }

    /// Returns the timing of the steps.
    #[must_use]
    pub const fn plan(&self) -> &Plan {
        &self.plan
    }

    /// Returns the index of the current step.
    #[must_use]
    pub const fn index(&self) -> usize {
        self.index
    }

    /// Returns the current step.
    #[must_use]
    pub fn step(&self) -> &Step {
        &self.tour.steps[self.index]
    }

    fn stop(&self) -> &StepPlan {
        &self.plan.stops[self.index]
    }

    /// Enters a step from its start. An index past the end selects the last step.
    pub fn enter(&mut self, index: usize) -> Scene<'_> {
        self.index = index.min(self.tour.steps.len() - 1);
        self.answered = false;
        self.progress.said = None;
        self.begin(false)
    }

    /// Records the reader's answer to the prediction. `None` skips the question.
    pub fn answer(&mut self, choice: Option<usize>) {
        self.answered = true;
        self.progress.said = choice.filter(|choice| {
            self.step().prediction.as_ref().is_some_and(|prediction| *choice < prediction.answers.len())
        });
    }

    /// Returns the step's progress as of the last call to [`Self::look`].
    #[must_use]
    pub const fn progress(&self) -> &Progress {
        &self.progress
    }

    /// Restarts the step and performs the requested action on the reader's behalf. If an explainer's step has nothing to wait for,
    /// this enters the next one, whose words describe the result.
    pub fn attempt(&mut self) -> Scene<'_> {
        if self.tour.is_explainer() && !self.step().waits() && self.index + 1 < self.tour.steps.len() {
            return self.enter(self.index + 1);
        }
        self.begin(self.step().attempt.is_some())
    }

    /// Whether [`Self::look`] found that an explainer's reader has made the requested move. The caller then shows
    /// [`Self::attempt`], so that the run goes on exactly as the later steps describe it.
    #[must_use]
    pub fn has_requested_move(&self) -> bool {
        self.edits == ReaderEdits::Requested
    }

    /// Records the relation of the two messages that the diagram compares. The diagram's code is a download of its own, so the
    /// player does not compute this.
    pub const fn set_relation(&mut self, relation: Option<Relation>) {
        self.relation = relation;
    }

    /// The commands for a tap in free play, or on another node than the step asks for, in the run format.
    #[must_use]
    pub fn commands_for_tap(&self, node: &str) -> Vec<Value> {
        if let Some(mut command) = self.step().free_play.tap.clone() {
            command["node"] = node.into();
            return vec![command];
        }
        self.step().attempt.iter().flat_map(|attempt| attempt.redirected_to(node, self.stop().full())).collect()
    }

    /// Whether the step is an explainer's last one and asks for nothing, so that the run is the reader's.
    #[must_use]
    pub fn is_free_play(&self) -> bool {
        let step = self.step();
        self.tour.is_explainer() && self.index + 1 == self.tour.steps.len() && !step.waits() && step.attempt.is_none()
    }

    /// Returns the kind of the current step.
    #[must_use]
    pub fn kind(&self) -> StepKind {
        if self.tour.scenario.is_some() {
            StepKind::Scenario
        } else if self.is_free_play() {
            StepKind::FreePlay
        } else if self.tour.is_explainer() {
            StepKind::Guided
        } else {
            StepKind::Card
        }
    }

    fn begin(&mut self, tried: bool) -> Scene<'_> {
        self.tried = tried;
        self.reached = false;
        self.reset_watches();
        self.scene_commands = None;
        self.edits_key = (String::new(), Vec::new());
        self.edits = ReaderEdits::Nothing;
        let (step, stop) = (self.step(), self.stop());
        let acts = step.waits() && (tried || step.attempt.is_none());
        let is_asking = step.prediction.is_some() && !self.answered;
        Scene {
            run: if tried { stop.full() } else { &stop.run },
            time_us: stop.start_us,
            plays: acts && !is_asking && stop.end_us > stop.start_us || self.is_free_play(),
            until_us: (acts && !step.go_on).then_some(stop.end_us),
            speed: step.speed,
            reveal: &step.reveal,
        }
    }

    /// Inspects the session and returns the step's status. Call it right after showing a scene and
    /// whenever the run changes.
    pub fn look(&mut self, session: &Session) -> StepStatus {
        self.progress.other_answer = None;
        if self.step().attempt.as_ref().is_some_and(|attempt| attempt.is_placed_in(&self.stop().run, session)) {
            self.edits = ReaderEdits::Requested;
            return StepStatus::Inviting;
        }
        if !self.is_on_step_run(session) {
            return StepStatus::Away;
        }
        let has_action = self.step().attempt.is_some();
        let since_us = match &self.edits {
            ReaderEdits::Removed => return StepStatus::Away,
            ReaderEdits::Added(..) if !has_action || self.tried => {
                self.progress.other_answer = self.comparison_answer();
                return StepStatus::Away;
            }
            ReaderEdits::Added(..) if self.tour.is_explainer() => {
                self.progress.other_answer = self.other_answer(session);
                return StepStatus::Away;
            }
            ReaderEdits::Requested => None,
            ReaderEdits::Added(at_us, _) => Some(*at_us),
            ReaderEdits::Nothing if self.is_asking(session) => return StepStatus::Asking,
            ReaderEdits::Nothing if has_action && !self.tried => None,
            ReaderEdits::Nothing => Some(self.stop().start_us),
        };
        let Some(since_us) = since_us else { return StepStatus::Inviting };
        if !self.step().waits() {
            return if has_action { StepStatus::Reached } else { StepStatus::Reading };
        }
        if !self.reached {
            self.reached = self.has_come_true(session, since_us);
            if self.reached {
                self.progress.came_true = self.prediction_outcome(session);
            }
        }
        // Goals have no timeout for a reader who is looking for their own solution.
        let bound_us = match &self.step().wait {
            Some(Wait::Until { within_us, .. }) => Some(*within_us),
            _ => None,
        };
        match bound_us {
            _ if self.reached => StepStatus::Reached,
            Some(within_us) if session.time_us() > since_us + within_us => StepStatus::Missed,
            _ => StepStatus::Waiting,
        }
    }

    fn comparison_answer(&self) -> Option<String> {
        let free_play = &self.step().free_play;
        if self.relation? == Relation::Concurrent { free_play.concurrent.clone() } else { free_play.ordered.clone() }
    }

    fn other_answer(&self, session: &Session) -> Option<String> {
        let mut answers = self.step().attempt.as_ref()?.otherwise.iter();
        answers
            .find(|answer| answer.when.iter().all(|it| it.holds(&Present(session))))
            .map(|answer| answer.says.clone())
    }

    /// Returns whether the prediction is still open. Advancing the run closes it, because that
    /// reveals the answer.
    fn is_asking(&self, session: &Session) -> bool {
        let open = self.step().prediction.is_some() && !self.answered && !self.tried;
        open && session.time_us() == self.stop().start_us
    }

    fn has_come_true(&mut self, session: &Session, since_us: u64) -> bool {
        match (&self.step().wait, &self.edits) {
            (Some(Wait::Command { word }), ReaderEdits::Added(_, words)) => words.contains(word),
            (Some(Wait::Command { .. }), _) => self.tried && session.time_us() >= self.stop().end_us,
            (Some(Wait::Time { time_us }), _) => session.time_us() >= since_us + time_us,
            _ => {
                let condition_sets = self.tour.steps[self.index].condition_sets();
                let goals = condition_sets.iter().zip(&mut self.watches).zip(&mut self.progress.met);
                for (((when, _), watch), met) in goals {
                    *met = *met || watch.poll(session, when, since_us).is_some();
                }
                self.progress.met.iter().all(|met| *met)
            }
        }
    }

    /// Returns the value for [`Progress::came_true`]. For an unmodified run, planning has already
    /// verified the answer.
    fn prediction_outcome(&self, session: &Session) -> Option<Option<usize>> {
        let prediction = self.step().prediction.as_ref()?;
        Some(match self.edits {
            ReaderEdits::Nothing => Some(prediction.right),
            _ => true_answers(self.step(), session, self.stop()).next(),
        })
    }

    fn reset_watches(&mut self) {
        let count = self.step().condition_sets().len();
        self.watches = vec![Watch::new(self.stop().base_step); count];
        self.progress.met = vec![false; count];
        self.progress.came_true = None;
    }

    /// Returns whether the session is on the step's run, at or after its start. Also updates
    /// `edits`.
    fn is_on_step_run(&mut self, session: &Session) -> bool {
        let (ours, theirs) = (&self.stop().run, session.run_as_opened());
        let same = ours.entry.info.id == theirs.entry.info.id
            && ours.variant.id == theirs.variant.id
            && ours.seed == theirs.seed
            && ours.settings == theirs.settings;
        if !same || session.time_us() < self.stop().start_us {
            return false;
        }
        let edits_key = (session.branch(), session.command_times_us());
        if edits_key != self.edits_key || self.scene_commands.is_none() {
            self.edits_key = edits_key;
            self.detect_edits(session);
        }
        true
    }

    fn detect_edits(&mut self, session: &Session) {
        let run = session.run();
        let scene_commands = self.scene_commands.get_or_insert_with(|| run.commands.clone());
        let added: Vec<&Stamped<Value>> =
            run.commands.iter().filter(|command| !scene_commands.contains(command)).collect();
        let commands: Vec<_> = added.iter().map(|stamped| &stamped.command).collect();
        let request =
            if self.tour.is_explainer() && !self.tried { self.tour.steps[self.index].attempt.as_ref() } else { None };
        self.edits = match added.first() {
            _ if !scene_commands.iter().all(|command| run.commands.contains(command)) => ReaderEdits::Removed,
            None => ReaderEdits::Nothing,
            Some(_) if request.is_some_and(|it| it.is_done_by(&commands, session)) => ReaderEdits::Requested,
            Some(first) => {
                let word = |stamped: &&Stamped<Value>| {
                    moves::command_to_json(&stamped.command, &run)["do"].as_str().unwrap_or_default().to_owned()
                };
                ReaderEdits::Added(first.at_us, added.iter().map(word).collect())
            }
        };
        self.progress.own_commands = added.len();
        // The history changed, so events seen earlier may no longer have happened.
        self.reset_watches();
    }
}
