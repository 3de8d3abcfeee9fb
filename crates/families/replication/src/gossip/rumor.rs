//! Rumor mongering: a node loses interest in a value once its peers already have it (Demers et al., §1.4).
//!
//! In the paper's terms, a node is *susceptible* until it has the value, *infective* while the rumor is hot, and
//! *removed* once it has lost interest.

use sim::Fx;

use super::{Node, Note, StopRule, draw};

/// The feedback that a node has received but not yet applied.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct PendingFeedback {
    /// Whether the value was new to any peer.
    any_new: bool,
    /// The number of peers that already had the value.
    redundant: u32,
}

impl Node {
    /// Records whether the value was new to a peer.
    pub fn on_feedback(&mut self, was_new: bool, fx: &mut Fx<'_, Self>) {
        if was_new {
            self.feedback.any_new = true;
        } else {
            self.feedback.redundant = self.feedback.redundant.saturating_add(1);
        }

        // In synchronous rounds, feedback is applied once per round.
        if !fx.config().synchronous {
            self.maybe_lose_interest(fx);
        }
    }

    /// Applies the pending feedback, and stops spreading the value after too many redundant contacts.
    pub fn maybe_lose_interest(&mut self, fx: &mut Fx<'_, Self>) {
        let PendingFeedback { any_new, redundant } = std::mem::take(&mut self.feedback);
        let k = u64::from(fx.config().k.max(1));

        let loses_interest = match fx.config().stop_rule {
            StopRule::Off => false,
            StopRule::Coin => (0..redundant).any(|_| fx.draw(draw::COIN, 1, k) == 1),
            StopRule::Counter => {
                if any_new {
                    self.redundant_contacts = 0;
                } else if redundant > 0 {
                    self.redundant_contacts = self.redundant_contacts.saturating_add(1);
                }
                u64::from(self.redundant_contacts) >= k
            }
        };

        if loses_interest
            && self.hot
            && let Some(version) = self.value
        {
            self.hot = false;
            fx.note(Note::LostInterest(version));
        }
    }
}
