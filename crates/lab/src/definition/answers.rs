//! The [`Answers`] trait, with which a lab answers a reader's moves in its own terms.

use sim::{NodeId, Protocol};

use super::{Lab, LabContext};
use crate::facts::{Effect, Explanation, Finding, UserMove};

/// A lab's own answers. While it has no findings, answers come from its callout, its cards and the client ledger.
///
/// In these methods, `context.names` are the names on screen.
pub trait Answers<L: Lab> {
    /// Describes the present situation in the lab's own terms, from ground truth. The answer to a move is the highest-ranked
    /// finding that a twin without the move lacks, so list good news as well as bad.
    fn findings(&self, _context: LabContext<'_, L>) -> Vec<Finding> {
        Vec::new()
    }

    /// Names a move in the lab's own words, as a sentence: "You proposed 7." Faults have common words.
    fn name_move(
        &self,
        _move: UserMove<'_, <L::Protocol as Protocol>::Op>,
        _context: LabContext<'_, L>,
    ) -> Option<String> {
        None
    }

    /// Gives the reason for an effect that the twin has shown a move to have. The reason must be true now.
    fn explain_move(
        &self,
        _move: UserMove<'_, <L::Protocol as Protocol>::Op>,
        _effect: Effect,
        _context: LabContext<'_, L>,
    ) -> Option<Explanation> {
        None
    }

    /// Says what a selected node waits for, why, and what would help. `None` leaves it to the common explanation, which knows
    /// crashed and paused nodes, and clients that are not served.
    fn explain_node(&self, _node: NodeId, _context: LabContext<'_, L>) -> Option<Explanation> {
        None
    }
}
