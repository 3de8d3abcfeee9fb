//! A test rig that runs a lab's protocol under its real oracle, and can mislead the oracle to make a mutant.

use check::{Oracle, Property, Status};
use lab::prelude::{Entry, Lab, Setup};
use session::Run;
use sim::{Command, Observer, ParamKey, Protocol, Record, World};

type Op<L> = <<L as Lab>::Protocol as Protocol>::Op;

/// Shows an oracle each record after `alter` has changed it.
#[derive(Clone)]
struct Tamper<P: Protocol, O> {
    oracle: O,
    alter: fn(&mut Record<P>),
}

impl<P: Protocol, O: Observer<P>> Observer<P> for Tamper<P, O> {
    fn observe(&mut self, record: &Record<P>, world: &World<P>) {
        let mut record = record.clone();
        (self.alter)(&mut record);
        self.oracle.observe(&record, world);
    }
}

pub struct Rig<L: Lab> {
    world: World<L::Protocol>,
    observer: Tamper<L::Protocol, L::Oracle>,
}

impl<L: Lab> Rig<L> {
    /// Boots a variant of a lab with settings such as `failures=2 probes=1`.
    pub fn new(entry: &'static Entry, variant: &str, settings: &str) -> Self {
        let mut run = Run { variant: entry.info.variant(variant).unwrap(), ..Run::of_entry(entry) };
        for (key, value) in settings.split(' ').filter_map(|set| set.split_once('=')) {
            run.settings.set(entry.info.params, key, value).unwrap();
        }
        let Setup { config, cluster, oracle, .. } = Setup::<L>::of(run.config());
        let mut observer = Tamper { oracle, alter: |_| {} };
        Self { world: World::new(1, config, cluster, &mut observer), observer }
    }

    /// Alters every later record before the oracle sees it.
    pub fn tamper(&mut self, alter: fn(&mut Record<L::Protocol>)) -> &mut Self {
        self.observer.alter = alter;
        self
    }

    pub fn run_until_ms(&mut self, time_ms: u64) -> &mut Self {
        while self.world.next_event_us().is_some_and(|next_us| next_us <= time_ms * 1_000) {
            self.world.step(&mut self.observer);
        }
        self.world.idle_until(time_ms * 1_000);
        self
    }

    pub fn command(&mut self, command: Command<Op<L>>) -> &mut Self {
        self.world.command(&command, &mut self.observer);
        self
    }

    /// Applies a command that the oracle does not see.
    pub fn hidden_command(&mut self, command: Command<Op<L>>) -> &mut Self {
        self.world.command(&command, &mut ());
        self
    }

    /// Changes a setting, even one that is not live: nodes that read it at boot then disagree with the oracle.
    pub fn set(&mut self, key: &str, value: u64) -> &mut Self {
        self.command(Command::Set { key: ParamKey::of(key), value: (value, value) })
    }

    pub fn violated(&self) -> bool {
        self.observer.oracle.violated()
    }

    /// The reason why a property is violated.
    #[track_caller]
    pub fn violation(&self, property: &Property) -> String {
        let verdicts = self.observer.oracle.verdicts(self.world.time_us());
        let verdict = verdicts.into_iter().find(|verdict| verdict.property == *property).unwrap();
        assert_eq!(verdict.status, Status::Violated, "{verdict:?}");
        verdict.evidence.unwrap().reason
    }
}
