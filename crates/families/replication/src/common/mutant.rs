//! Test-only mutants: a lab's real oracle watches a run whose records or configuration are altered.

use check::{Oracle, Status};
use lab::Entry;
use lab::definition::{Lab, Setup};
use session::Run;
use sim::{Driver, Observer, Protocol, Record, Stamped, World};

/// Passes each record to an oracle after altering it.
#[derive(Clone)]
struct Altered<O, P: Protocol> {
    oracle: O,
    alter: fn(&mut Record<P>),
}

impl<O: Observer<P>, P: Protocol> Observer<P> for Altered<O, P> {
    fn observe(&mut self, record: &Record<P>, world: &World<P>) {
        let mut record = record.clone();
        (self.alter)(&mut record);
        self.oracle.observe(&record, world);
    }
}

/// The cluster of a lab with its default settings.
pub(crate) fn setup<L: Lab>(entry: &'static Entry) -> Setup<L> {
    Setup::of(Run::of_entry(entry).config())
}

/// Plays 20 seconds, and lists the violated properties.
pub(crate) fn violated<L: Lab>(
    setup: Setup<L>,
    commands: &[Stamped<<L::Protocol as Protocol>::Op>],
    alter: fn(&mut Record<L::Protocol>),
) -> Vec<&'static str> {
    const UNTIL_US: u64 = 20_000_000;
    let mut driver = Driver::new(1, setup.config, setup.cluster, Altered { oracle: setup.oracle, alter });
    driver.run_until(commands, UNTIL_US);
    let verdicts = driver.observer.oracle.verdicts(UNTIL_US).into_iter();
    verdicts.filter(|verdict| verdict.status == Status::Violated).map(|verdict| verdict.property.id).collect()
}
