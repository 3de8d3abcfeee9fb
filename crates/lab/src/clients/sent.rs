//! Finds the messages that a step sends, for models that do not need their contents.

use sim::{LossReason, MessageId, Outcome, Protocol};

/// The id of a message that was sent or lost at once, unless it is a duplicate that the network made. This is much cheaper than
/// [`Record::sent`](sim::Record::sent), which looks each message up.
#[inline]
pub fn sent_id<P: Protocol>(outcome: &Outcome<P>) -> Option<MessageId> {
    match outcome {
        Outcome::Sent { id, .. } | Outcome::Lost { id, why: LossReason::Cut | LossReason::Random, .. }
            if id.copy == 0 =>
        {
            Some(*id)
        }
        _ => None,
    }
}
