//! Passes a drag or the slider's value to the pane beside the ring, which previews the shares.

use view::Picture;

use super::{Hand, RingState};
use crate::platform::timers;
use crate::playground::Event;
use crate::reactive::{Effect, Memo, RwSignal, StoredValue};

/// Beside a ring of more servers than this the pane follows what is tried at intervals, and otherwise at once.
const FOLLOWED_AT_ONCE: usize = 24;
/// How often it does then.
const PANE_FOLLOWS_MS: f64 = 100.0;

impl RingState {
    /// Keeps the pane informed for the lifetime of the calling component.
    pub(super) fn preview_in_pane(self) {
        let Self { playground, ring, hand, trial, .. } = self;
        let is_long =
            move || ring.with_untracked(|ring| ring.as_ref().is_some_and(|ring| ring.servers.len() > FOLLOWED_AT_ONCE));
        let tried = Memo::new(move |_| match (hand.get().filter(Hand::moved), trial.get()) {
            (Some(hand), _) => Some(("token", format!("{}#{}@{}", hand.server, hand.index, hand.position))),
            (None, Some(vnodes)) => Some(("virtual-nodes", vnodes.to_string())),
            (None, None) => None,
        });
        // The pane beside it shows what would be, too. To lay a long table out costs as much as all the rest of a move, so
        // that one follows some times a second; that nothing is tried any more it learns at once.
        let (due, waits) = (RwSignal::new(()), StoredValue::new(false));
        Effect::new(move |before: Option<Option<(&'static str, String)>>| {
            due.track();
            let (before, tried) = (before.flatten(), tried.get());
            if before == tried || tried.is_some() && waits.get_value() {
                return before;
            }
            for name in ["token", "virtual-nodes"] {
                let value = tried.clone().filter(|(tried, _)| *tried == name).map(|(_, value)| value);
                playground.send(Event::AskPane { pane: Picture::Ring.id(), name: name.to_owned(), value });
            }
            if is_long() {
                waits.set_value(true);
                timers::after_ms(PANE_FOLLOWS_MS, move || {
                    waits.set_value(false);
                    due.notify();
                });
            }
            tried
        });
    }
}
