//! The run builder.

use std::rc::Rc;

use lab::Entry;
use lab::cmd::{LabCommand, Resolver, TimedCommand};
use lab::commands::ADDED_MAX;
use lab::definition::{Lab, Setup};
use session::{Run, Session};
use sim::{Record, World};

use crate::trace::Trace;
use crate::trial::Trial;

/// A change to a lab's setup, applied before the cluster boots.
type Adjustment<L> = Rc<dyn Fn(&mut Setup<L>)>;

/// Describes a run of a lab: variant, seed, settings and timed commands. It can be played any number of times.
///
/// Every method panics on input that the lab does not accept.
pub struct Scenario<L: Lab> {
    run: Run,
    adjustments: Vec<Adjustment<L>>,
}

impl<L: Lab> Clone for Scenario<L> {
    fn clone(&self) -> Self {
        Self { run: self.run.clone(), adjustments: self.adjustments.clone() }
    }
}

impl<L: Lab> Scenario<L> {
    /// The `correct` variant with seed 1 and default settings.
    #[must_use]
    pub fn new(entry: &'static Entry) -> Self {
        Self { run: Run::of_entry(entry), adjustments: Vec::new() }
    }

    /// A scenario with the settings that the page opens the lab with.
    #[must_use]
    pub fn opening(entry: &'static Entry) -> Self {
        entry.info.opening.settings.iter().fold(Self::new(entry), |it, (key, value)| it.set(&format!("{key}={value}")))
    }

    /// A scenario with the settings that the lab's stories start from, and with its traffic.
    #[must_use]
    pub fn of_story(entry: &'static Entry) -> Self {
        entry.info.scenario.settings.iter().fold(Self::new(entry), |it, (key, value)| it.set(&format!("{key}={value}")))
    }

    /// Selects a variant by its id.
    #[must_use]
    #[track_caller]
    pub fn variant(mut self, id: &str) -> Self {
        self.run.variant = self.run.entry.info.variant(id).expect("a variant of the lab");
        self
    }

    /// Sets the seed.
    #[must_use]
    pub fn seed(mut self, seed: u64) -> Self {
        self.run.seed = seed;
        self
    }

    /// Sets the script that the nodes run.
    #[must_use]
    #[track_caller]
    pub fn script(mut self, source: &str) -> Self {
        self.run.set_script(source).unwrap_or_else(|error| panic!("{error}"));
        self
    }

    /// Sets the system to simulate.
    #[must_use]
    #[track_caller]
    pub fn system(mut self, text: &str) -> Self {
        self.run.set_system(text).unwrap_or_else(|error| panic!("{error}"));
        self
    }

    /// Applies settings such as `nodes=5 latency-ms=10..20`. Settings decide the names of nodes, so they come before any
    /// command.
    #[must_use]
    #[track_caller]
    pub fn set(mut self, settings: &str) -> Self {
        let names = self.run.names();
        for setting in settings.split_whitespace() {
            let Some((key, value)) = setting.split_once('=') else { panic!("expected key=value, not {setting}") };
            self.run.set(key, value).expect("a valid setting");
        }
        assert!(self.run.commands.is_empty() || self.run.names() == names, "set `{settings}` before adding commands");
        self
    }

    /// Schedules a command. It runs before the other events of that instant.
    #[must_use]
    #[track_caller]
    pub fn at_ms(self, time_ms: u64, command: impl Into<LabCommand>) -> Self {
        self.commands([command.into().at_ms(time_ms)])
    }

    /// Schedules commands, in any order. Those with equal times run in the order in which they were added.
    #[must_use]
    #[track_caller]
    pub fn commands(mut self, commands: impl IntoIterator<Item = TimedCommand>) -> Self {
        let names = self.run.names().with_added(ADDED_MAX);
        for command in commands {
            let stamped = command.resolve(&Resolver::new(self.run.entry.info.params, &names)).expect("a valid command");
            self.run.commands.push(stamped);
        }
        self.run.commands.sort_by_key(|stamped| stamped.at_us);
        self
    }

    /// Changes the setup after the oracle has been built, to make a mutant whose nodes disagree with their oracle.
    #[must_use]
    pub fn adjust(mut self, adjustment: impl Fn(&mut Setup<L>) + 'static) -> Self {
        self.adjustments.push(Rc::new(adjustment));
        self
    }

    /// The lab's configuration, cluster and oracle for this run.
    #[must_use]
    pub fn setup(&self) -> Setup<L> {
        let mut setup = Setup::of(self.run.config());
        for adjustment in &self.adjustments {
            adjustment(&mut setup);
        }
        setup
    }

    /// Boots the cluster and stops at time 0.
    #[must_use]
    #[track_caller]
    pub fn start(&self) -> Trial<L> {
        Trial::new(&self.run, self.setup())
    }

    /// Plays the run up to a time.
    #[must_use]
    #[track_caller]
    pub fn run_until_ms(&self, time_ms: u64) -> Trial<L> {
        let mut trial = self.start();
        trial.run_until_ms(time_ms);
        trial
    }

    /// Plays the run up to a time in a session, which has the stage, panes and narration that the page shows.
    #[must_use]
    #[track_caller]
    pub fn session_at_ms(&self, time_ms: u64) -> Session {
        assert!(self.adjustments.is_empty(), "a session cannot play an adjusted setup");
        let mut session = self.run.open().expect("a valid run");
        session.seek(time_ms * 1_000);
        session
    }

    /// Like [`Scenario::session_at_ms`], at the time at which the lab opens.
    #[must_use]
    pub fn session_at_opening(&self) -> Session {
        let mut session = self.session_at_ms(0);
        session.seek(session.opening_us());
        session
    }

    /// Boots the cluster, for a test that shows the oracle hand-built steps.
    #[must_use]
    #[track_caller]
    pub fn trace(&self) -> Trace<L> {
        self.start().into_trace()
    }

    /// Plays a mutant: the oracle sees every record after boot as `mutate` leaves it. Asserts first that the same run
    /// violates nothing without the mutation.
    #[must_use]
    #[track_caller]
    pub fn mutant_until_ms(
        &self,
        time_ms: u64,
        mutate: impl Fn(&mut Record<L::Protocol>, &World<L::Protocol>) + 'static,
    ) -> Trial<L> {
        self.run_until_ms(time_ms).assert_no_violation();
        let mut mutant = self.start();
        mutant.tamper(mutate).run_until_ms(time_ms);
        mutant
    }
}
