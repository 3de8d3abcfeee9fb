//! Mutants: a real oracle watches a real run whose records are altered on the way.

use std::rc::Rc;

use sim::{LossReason, Outcome, Protocol, Record, World};

/// Alters a record before the oracle sees it.
pub(crate) type Mutation<P> = Rc<dyn Fn(&mut Record<P>, &World<P>)>;

/// The notes of a step, for a mutation to change.
pub fn notes_mut<P: Protocol>(record: &mut Record<P>) -> impl Iterator<Item = &mut P::Note> {
    record.outcomes.iter_mut().filter_map(|outcome| match outcome {
        Outcome::Noted(note) => Some(note),
        _ => None,
    })
}

/// Replaces the messages of a step for which `replace` returns another. The world still holds the real ones, so a
/// replacement is recorded as lost on the wire, which [`Record::sent`] lists too.
pub fn replace_sent<P: Protocol>(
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
