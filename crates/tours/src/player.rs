//! Follows a reader through a tour.
//!
//! To enter a step always gives the same run, whatever the reader did before: the commands of the
//! steps above, at the times that the [`Plan`] found, and then the moment where the step begins. A
//! reader who gives commands of his own or travels elsewhere is noticed, and may return; what he did
//! is then replaced.

use serde_json::Value;
use sim::Stamped;

use crate::condition::Watch;
use crate::plan::{Plan, Stop, came_true};
use crate::{Step, Tour, TourError, Wait};
use lab::command;
use session::Session;
use session::run::Run;

/// How a step stands.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Standing {
    /// The reader is asked what will happen.
    Asking,
    /// It is to be read; nothing is waited for.
    Reading,
    /// The reader is asked to do something.
    Inviting,
    /// Something is waited for.
    Waiting,
    /// What was waited for has come true.
    Reached,
    /// It can no longer come true within its bound.
    Missed,
    /// The reader is on his own.
    Away,
}

/// How far a step has come, beside how it stands.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Progress {
    /// The answer that the reader gave, from 0.
    pub said: Option<usize>,
    /// The answer that came true, from 0, once that can be seen; none of them when the reader had it go another way.
    pub came_true: Option<Option<usize>>,
    /// Which goals have been reached.
    pub met: Vec<bool>,
}

/// What is to be shown.
#[derive(Clone, Copy, Debug)]
pub struct Scene<'a> {
    /// The run, commands planned for later included.
    pub run: &'a Run,
    /// The moment to go to, in µs.
    pub time_us: u64,
    /// Whether it plays from there.
    pub plays: bool,
    /// Where it stops to play, in µs.
    pub until_us: Option<u64>,
    /// Simulated seconds per real second.
    pub speed: f64,
}

/// A reader's way through a tour.
#[derive(Debug)]
pub struct Player {
    tour: Tour,
    plan: Plan,
    index: usize,
    /// Whether the reader let the tour do what he is asked to do.
    tried: bool,
    reached: bool,
    /// Whether the question has been answered, or left open on purpose.
    answered: bool,
    progress: Progress,
    /// One for each thing that the step pursues.
    watches: Vec<Watch>,
    /// The commands of the scene; known from the first look on.
    given: Option<Vec<Stamped<Value>>>,
    /// What the reader's own commands were found out for.
    known: (String, Vec<u64>),
    own: Own,
}

/// What the reader has done of his own accord.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Own {
    Nothing,
    /// He has given commands, the first at this time, in µs.
    Since(u64, Vec<String>),
    /// A command of the tour is gone.
    Broken,
}

impl Player {
    /// A reader before the first step.
    pub fn new(tour: Tour) -> Result<Self, TourError> {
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
            given: None,
            known: (String::new(), Vec::new()),
            own: Own::Nothing,
        })
    }

    /// The tour.
    #[must_use]
    pub const fn tour(&self) -> &Tour {
        &self.tour
    }

    /// Where the steps begin and end.
    #[must_use]
    pub const fn plan(&self) -> &Plan {
        &self.plan
    }

    /// The step that is shown, from 0.
    #[must_use]
    pub const fn index(&self) -> usize {
        self.index
    }

    /// The step that is shown.
    #[must_use]
    pub fn step(&self) -> &Step {
        &self.tour.steps[self.index]
    }

    fn stop(&self) -> &Stop {
        &self.plan.stops[self.index]
    }

    /// Enters a step afresh; the last one, when there are not so many.
    pub fn enter(&mut self, index: usize) -> Scene<'_> {
        self.index = index.min(self.tour.steps.len() - 1);
        self.answered = false;
        self.progress.said = None;
        self.begin(false)
    }

    /// Takes an answer to the step's question, or none from somebody who would rather see what happens.
    pub fn answer(&mut self, place: Option<usize>) {
        self.answered = true;
        self.progress.said = place.filter(|place| {
            self.step().prediction.as_ref().is_some_and(|prediction| *place < prediction.answers.len())
        });
    }

    /// How far the step has come, as of the latest look.
    #[must_use]
    pub const fn progress(&self) -> &Progress {
        &self.progress
    }

    /// Does what the reader is asked to do, in the step as it was when it was entered.
    pub fn attempt(&mut self) -> Scene<'_> {
        self.begin(self.step().attempt.is_some())
    }

    fn begin(&mut self, tried: bool) -> Scene<'_> {
        self.tried = tried;
        self.reached = false;
        self.watch_anew();
        self.given = None;
        self.known = (String::new(), Vec::new());
        self.own = Own::Nothing;
        let (step, stop) = (self.step(), self.stop());
        let acts = step.waits() && (tried || step.attempt.is_none());
        let asks = step.prediction.is_some() && !self.answered;
        Scene {
            run: if tried { stop.full() } else { &stop.run },
            time_us: stop.start_us,
            plays: acts && !asks && stop.end_us > stop.start_us,
            until_us: (acts && !step.go_on).then_some(stop.end_us),
            speed: step.speed.unwrap_or(step.base.entry.info.speed),
        }
    }

    /// Looks at the run as it is now, and says how the step stands. Call it right after a scene was
    /// shown, and from then on whenever the run has moved.
    pub fn look(&mut self, session: &Session) -> Standing {
        if !self.at_home(session) {
            return Standing::Away;
        }
        let invites = self.step().attempt.is_some();
        let since_us = match &self.own {
            Own::Broken => return Standing::Away,
            Own::Since(..) if !invites || self.tried => return Standing::Away,
            Own::Since(at_us, _) => Some(*at_us),
            Own::Nothing if self.asks(session) => return Standing::Asking,
            Own::Nothing if invites && !self.tried => None,
            Own::Nothing => Some(self.stop().start_us),
        };
        let Some(since_us) = since_us else { return Standing::Inviting };
        if !self.step().waits() {
            return if invites { Standing::Reached } else { Standing::Reading };
        }
        if !self.reached {
            self.reached = self.has_come_true(session, since_us);
            if self.reached {
                self.progress.came_true = self.answer_that_came_true(session);
            }
        }
        // Whoever looks for a way of his own to a goal has all the time he wants.
        let bound_us = match &self.step().wait {
            Some(Wait::Until { within_us, .. }) => Some(*within_us),
            _ => None,
        };
        match bound_us {
            _ if self.reached => Standing::Reached,
            Some(within_us) if session.time_us() > since_us + within_us => Standing::Missed,
            _ => Standing::Waiting,
        }
    }

    /// Whether the step's question is open. Whoever lets the run go on has seen what happens.
    fn asks(&self, session: &Session) -> bool {
        let open = self.step().prediction.is_some() && !self.answered && !self.tried;
        open && session.time_us() == self.stop().start_us
    }

    fn has_come_true(&mut self, session: &Session, since_us: u64) -> bool {
        match (&self.step().wait, &self.own) {
            (Some(Wait::Command { word }), Own::Since(_, words)) => words.contains(word),
            (Some(Wait::Command { .. }), _) => self.tried && session.time_us() >= self.stop().end_us,
            (Some(Wait::Time { time_us }), _) => session.time_us() >= since_us + time_us,
            _ => {
                let pursued = self.tour.steps[self.index].pursued();
                let goals = pursued.iter().zip(&mut self.watches).zip(&mut self.progress.met);
                for (((when, _), watch), met) in goals {
                    *met = *met || watch.look(session, when, since_us).is_some();
                }
                self.progress.met.iter().all(|met| *met)
            }
        }
    }

    /// The answer that has come true, or that none has. For the tour's own run the plan has found out.
    fn answer_that_came_true(&self, session: &Session) -> Option<Option<usize>> {
        let prediction = self.step().prediction.as_ref()?;
        Some(match self.own {
            Own::Nothing => Some(prediction.right),
            _ => came_true(self.step(), session, self.stop()).next(),
        })
    }

    fn watch_anew(&mut self) {
        let count = self.step().pursued().len();
        self.watches = vec![Watch::new(self.stop().base_step); count];
        self.progress.met = vec![false; count];
        self.progress.came_true = None;
    }

    /// Whether this is the step's run, from its beginning on; takes note of what the reader did.
    fn at_home(&mut self, session: &Session) -> bool {
        let (ours, theirs) = (&self.stop().run, session.run_as_opened());
        let same = ours.entry.info.id == theirs.entry.info.id
            && ours.variant.id == theirs.variant.id
            && ours.seed == theirs.seed
            && ours.settings == theirs.settings;
        if !same || session.time_us() < self.stop().start_us {
            return false;
        }
        let known = (session.branch(), session.command_times_us());
        if known != self.known || self.given.is_none() {
            self.known = known;
            self.take_note(session);
        }
        true
    }

    fn take_note(&mut self, session: &Session) {
        let run = session.run();
        let given = self.given.get_or_insert_with(|| run.commands.clone());
        let own: Vec<&Stamped<Value>> = run.commands.iter().filter(|command| !given.contains(command)).collect();
        self.own = match own.first() {
            _ if !given.iter().all(|command| run.commands.contains(command)) => Own::Broken,
            None => Own::Nothing,
            Some(first) => {
                let names = run.names();
                let word = |stamped: &&Stamped<Value>| {
                    let written = command::write_command(&stamped.command, &names, run.entry.info, Value::clone);
                    written["do"].as_str().unwrap_or_default().to_owned()
                };
                Own::Since(first.at_us, own.iter().map(word).collect())
            }
        };
        // Another course of events: what was seen of it may never have happened.
        self.watch_anew();
    }
}
