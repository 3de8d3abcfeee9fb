//! Narration: one sentence per step.

use lab::prelude::*;

use super::{Note, Replica};

pub(super) fn narrate(record: &Record<Replica>, _: &Names) -> Narration {
    let narrate_note = |note: &Note| match note {
        Note::Started(value) => routine(format!("starts with {value}")),
        Note::Incremented(value) => event(format!("counts to {value}")).plural(format!("count to {value}")),
        Note::Adopted(value) => event(format!("adopts {value}")).plural(format!("adopt {value}")),
    };
    from_notes(record, narrate_note).unwrap_or_else(|| routine("ignores a value").because("its own is not smaller"))
}
