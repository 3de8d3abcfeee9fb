//! Temporary bridge for labs that still narrate with `(String, Weight)`. Their sentences have no subject and no reason.

use sim::{Protocol, Record};
use view::narration::Weight;

use crate::names::Names;
use crate::narration::{Narration, actor};

impl Narration {
    /// A finished sentence and its weight.
    pub fn new((text, weight): (String, Weight)) -> Self {
        Self::of(weight, text).no_subject()
    }
}

/// The weightiest note of a step, or else `otherwise`. Both are given the acting node's name.
pub fn told<P: Protocol>(
    record: &Record<P>,
    names: &Names,
    note: impl Fn(&P::Note, &str) -> Option<(String, Weight)>,
    otherwise: impl FnOnce(&str) -> (String, Weight),
) -> (String, Weight) {
    let me = actor(record, names);
    let told = record.notes().filter_map(|said| note(said, me)).max_by_key(|(_, weight)| *weight);
    told.unwrap_or_else(|| otherwise(me))
}
