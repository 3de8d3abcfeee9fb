//! A user's move as a lab sees it.

use sim::{Command, NodeId, Stamped};

use crate::commands::distance::{self, CommandRole};

/// The commands of one instant. A gesture or a button may give several.
pub struct UserMove<'a, Op>(pub &'a [Stamped<Op>]);

impl<Op> Clone for UserMove<'_, Op> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<Op> Copy for UserMove<'_, Op> {}

impl<'a, Op> UserMove<'a, Op> {
    /// The time of the move, in µs.
    #[must_use]
    pub fn time_us(self) -> u64 {
        self.0.first().map_or(0, |stamped| stamped.at_us)
    }

    /// The commands, in order.
    pub fn commands(self) -> impl DoubleEndedIterator<Item = &'a Command<Op>> {
        self.0.iter().map(|stamped| &stamped.command)
    }

    /// The command, if the move has only one.
    #[must_use]
    pub fn only(self) -> Option<&'a Command<Op>> {
        match self.0 {
            [only] => Some(&only.command),
            _ => None,
        }
    }

    /// The latest request among the commands, with the node that got it.
    #[must_use]
    pub fn request(self) -> Option<(NodeId, &'a Op)> {
        self.commands().rev().find_map(|command| match command {
            Command::Request { node, op } => Some((*node, op)),
            _ => None,
        })
    }

    /// The node that was dragged, if the move changed nothing but its position and the latency of links.
    #[must_use]
    pub fn dragged(self) -> Option<NodeId> {
        let is_drag = !distance::roles(self.0).contains(&CommandRole::Own);
        let moved = self.commands().rev().find(|command| matches!(command, Command::Move { .. }));
        if is_drag { moved?.node() } else { None }
    }
}

/// A result of a move that is found by comparing figures, and for which a lab may know the reason.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Effect {
    /// No difference that matters.
    None,
    /// Clients wait longer.
    Slower,
    /// Clients wait less.
    Faster,
}
