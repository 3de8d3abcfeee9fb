//! Plays a lab to its oracle through a filter that alters records, so that tests can show it faulty behavior.

use check::{Oracle, Status};
use lab::prelude::*;
use sim::{LossReason, Observer, Outcome, Protocol};

/// A script of commands, at times in ms.
type Script<'a, L> = &'a [(u64, Command<<<L as Lab>::Protocol as Protocol>::Op>)];

/// Alters a record before the oracle sees it.
pub(crate) type Mutation<P> = fn(&mut Record<P>, &World<P>);

#[derive(Clone)]
struct Mutant<P: Protocol, O> {
    oracle: O,
    mutate: Mutation<P>,
}

impl<P: Protocol, O: Observer<P>> Observer<P> for Mutant<P, O> {
    fn observe(&mut self, record: &Record<P>, world: &World<P>) {
        let mut record = record.clone();
        (self.mutate)(&mut record, world);
        self.oracle.observe(&record, world);
    }
}

/// The ids of the properties that are violated when the oracle sees the `correct` variant through `mutate`. Asserts that
/// the same run violates nothing without it.
#[track_caller]
pub(crate) fn violated_by<L: Lab>(
    entry: &'static Entry,
    settings: &str,
    script: Script<'_, L>,
    until_ms: u64,
    mutate: Mutation<L::Protocol>,
) -> Vec<&'static str> {
    let mut run = session::Run::of_entry(entry);
    for (key, value) in settings.split(' ').filter_map(|set| set.split_once('=')) {
        run.settings.set(entry.info.params, key, value).unwrap();
    }
    let Setup { config, cluster, oracle, .. } = Setup::<L>::of(run.config());
    let mut observers = (oracle.clone(), Mutant { oracle, mutate });
    let mut world = World::new(run.seed, config, cluster, &mut observers);
    for (at_ms, command) in script.iter().chain([&(until_ms, Command::HealAll)]) {
        while world.next_event_us().is_some_and(|at_us| at_us <= at_ms * 1_000) {
            world.step(&mut observers);
        }
        world.idle_until(at_ms * 1_000);
        world.command(command, &mut observers);
    }
    let violated = |oracle: &L::Oracle| -> Vec<&'static str> {
        let verdicts = oracle.verdicts(world.time_us()).into_iter();
        verdicts.filter(|verdict| verdict.status == Status::Violated).map(|verdict| verdict.property.id).collect()
    };
    assert_eq!(violated(&observers.0), [""; 0], "the control");
    violated(&observers.1.oracle)
}

/// Replaces messages that a step sent. The world still holds the real ones, so a replacement is recorded as lost on the wire,
/// which [`Record::sent`] lists too.
pub(crate) fn replace_sent<P: Protocol>(
    record: &mut Record<P>,
    world: &World<P>,
    replace: impl Fn(&P::Msg) -> Option<P::Msg>,
) {
    for outcome in &mut record.outcomes {
        if let Outcome::Sent { id, slot, .. } = *outcome
            && let Some(msg) = world.flight_in(slot).and_then(|flight| replace(flight.msg))
        {
            *outcome = Outcome::Lost { id, msg, why: LossReason::Random, passed_ppm: None };
        }
    }
}
