//! The [`SceneModel`] trait, with which a lab describes its stage.

use sim::{MessageId, NodeId, Protocol, Record};
use view::scene::{Identity, MessageLabel, Scene};

use super::{Lab, LabContext};
use crate::commands::builders::{LabCommand, Reaction};
use crate::facts::{Effect, Explanation, Finding, Move};
use crate::info::scenario::{States, Values};
use crate::input::names::Names;

/// Builds a lab's [`Scene`].
///
/// A model observes the run and can remember what the scene needs, such as a client's latest outcomes. It is stored in
/// keyframes, so it is correct after a seek, and it must stay small and bounded. It has no effect on the run, and sweeps do
/// not create one.
pub trait SceneModel<L: Lab>: CloneModel<L> {
    /// Observes a step, after the oracle has. It runs for every step, so it should format no text. `context.names` may
    /// lack the nodes that were added later.
    fn observe(&mut self, _record: &Record<L::Protocol>, _context: LabContext<'_, L>) {}

    /// Returns a node's display name and kind.
    fn identity(&self, node: NodeId, names: &Names) -> Identity;

    /// Builds the scene for the current moment.
    fn scene(&self, context: LabContext<'_, L>) -> Scene;

    /// Returns the role on a running node's card, if a step can change it. With `None`, a scenario reads the role from the scene once
    /// after each command.
    fn changing_role(&self, _node: NodeId, _context: LabContext<'_, L>) -> Option<&'static str> {
        None
    }

    /// Returns a node's states, from ground truth, for a scenario's claims. It runs after every step, so it should format no text.
    fn states(&self, _node: NodeId, _context: LabContext<'_, L>) -> States {
        States::new()
    }

    /// Returns [`Lab::stored`]. Override it if the node itself does not remember all that a claim may ask about.
    fn stored(&self, node: NodeId, context: LabContext<'_, L>) -> Option<Values> {
        L::stored(context.world.node(node)?, context.world)
    }

    /// Returns a message's label. Routine traffic has none, and is drawn as a dot.
    fn label(&self, msg: &<L::Protocol as Protocol>::Msg, names: &Names) -> Option<MessageLabel>;

    /// Returns the effect of the board's [`Press`](view::scene::Press) or [`Drag`](view::scene::Drag) with this id.
    /// `value` is the position that a drag ended at, and 0 for a press.
    fn act(&self, _id: u32, _value: u64, _context: LabContext<'_, L>) -> Reaction {
        Reaction::Commands(Vec::new())
    }

    /// Returns the lab's own buttons for the selection: at most three for a node, and one for a message.
    fn actions(&self, _selected: Selected, _context: LabContext<'_, L>) -> Vec<SelectionAction> {
        Vec::new()
    }

    /// Returns the lab's buttons for the whole cluster, such as *Add a server*. The stage's foot shows at most one.
    fn cluster_actions(&self, _context: LabContext<'_, L>) -> Vec<SelectionAction> {
        Vec::new()
    }

    /// Describes the present situation in the lab's own terms, from ground truth. The answer to a move is the highest-ranked
    /// finding that a twin without the move lacks, so list good news as well as bad.
    ///
    /// Here and in the methods below, `context.names` are the names on screen. A lab that returns no findings is described by
    /// its callout and its cards.
    fn findings(&self, _context: LabContext<'_, L>) -> Vec<Finding> {
        Vec::new()
    }

    /// Names a move in the lab's own words, as a sentence: "You proposed 7." Faults have common words.
    fn name_move(&self, _move: Move<'_, <L::Protocol as Protocol>::Op>, _context: LabContext<'_, L>) -> Option<String> {
        None
    }

    /// Gives the reason for an effect that the twin has shown a move to have. The reason must be true now.
    fn explain_move(
        &self,
        _move: Move<'_, <L::Protocol as Protocol>::Op>,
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

/// A node, or a message in flight, that the user has selected.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Selected {
    /// A node.
    Node(NodeId),
    /// A message.
    Message(MessageId),
}

/// A button for the selection.
pub struct SelectionAction {
    /// The button's label.
    pub label: &'static str,
    /// The commands that it applies.
    pub commands: Vec<LabCommand>,
}

/// Clones a boxed [`SceneModel`]. It is implemented for every model that is `Clone`.
pub trait CloneModel<L: Lab> {
    /// Returns a boxed copy.
    fn clone_model(&self) -> Box<dyn SceneModel<L>>;
}

impl<L: Lab, M: SceneModel<L> + Clone + 'static> CloneModel<L> for M {
    fn clone_model(&self) -> Box<dyn SceneModel<L>> {
        Box::new(self.clone())
    }
}
