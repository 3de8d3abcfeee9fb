//! Test support: runs a lab's real oracle over a real run whose records are altered on the way.

use check::{Oracle, Status};
use lab::prelude::*;
use sim::{Driver, Observer, Stamped};

/// The lab under test.
pub(crate) type LabEntry = &'static Entry;

/// A lab's `correct` variant under settings such as `clients=3 work-ms=10`.
pub(crate) fn setup<L: Lab>(entry: LabEntry, settings: &str) -> Setup<L> {
    let mut run = session::Run::of_entry(entry);
    for (key, value) in settings.split(' ').filter_map(|set| set.split_once('=')) {
        run.settings.set(entry.info.params, key, value).unwrap();
    }
    Setup::of(run.config())
}

#[derive(Clone)]
struct Mutant<P: sim::Protocol, O> {
    oracle: O,
    mutate: fn(&mut Record<P>),
}

impl<P: sim::Protocol, O: Observer<P>> Observer<P> for Mutant<P, O> {
    fn observe(&mut self, record: &Record<P>, world: &World<P>) {
        let mut record = record.clone();
        (self.mutate)(&mut record);
        self.oracle.observe(&record, world);
    }
}

/// The ids of the properties that are violated after 30 s, when the oracle sees each record as `mutate` leaves it.
pub(crate) fn violated<L: Lab>(
    Setup { config, cluster, oracle, .. }: Setup<L>,
    commands: &[Stamped<<L::Protocol as sim::Protocol>::Op>],
    mutate: fn(&mut Record<L::Protocol>),
) -> Vec<&'static str> {
    const END_US: u64 = 30_000_000;
    let mut driver = Driver::new(1, config, cluster, Mutant { oracle, mutate });
    driver.run_until(commands, END_US);
    let verdicts = driver.observer.oracle.verdicts(END_US);
    verdicts.iter().filter(|verdict| verdict.status == Status::Violated).map(|verdict| verdict.property.id).collect()
}
