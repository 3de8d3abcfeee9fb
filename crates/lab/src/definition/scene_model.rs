//! The [`SceneModel`] trait, with which a lab describes its stage.

use sim::{MessageId, NodeId, Protocol, Record};
use view::lens::versions::VersionsOf;
use view::scene::{Identity, MessageLabel, Scene};

use super::{Answers, Lab, LabContext};
use crate::commands::builders::{LabCommand, Reaction};
use crate::facts::Finding;
use crate::info::scenario::{Access, States, Values};
use crate::input::names::Names;

/// Builds a lab's [`Scene`].
///
/// A model observes the run and can remember what the scene needs, such as a client's latest outcomes. It is stored in
/// keyframes, so it is correct after a seek, and it must stay small and bounded. It has no effect on the run, and sweeps do
/// not create one.
///
/// Take requests from `context.ledger`, and display times from `Pace` and `LastSeen`. A bug flag may choose words,
/// units and controls, but numbers, states and whether a callout appears must come from the nodes, the disks or the
/// oracle.
///
/// | Job | Methods |
/// | --- | --- |
/// | Required | `identity`, `scene` |
/// | More of the picture | `observe`, `label` |
/// | Findings | `callout`, `answers` |
/// | Buttons | `act`, `actions` |
/// | A scenario's claims | `changing_role`, `states`, `events`, `stored`, `access` |
pub trait SceneModel<L: Lab>: CloneModel<L> {
    /// Returns a node's display name and kind.
    fn identity(&self, node: NodeId, names: &Names) -> Identity;

    /// Builds the scene for the current moment, without its callout.
    fn scene(&self, context: LabContext<'_, L>) -> Scene;

    /// Observes a step, after the oracle has. It runs for every step, so it should format no text. `context.names` may
    /// lack the nodes that were added later.
    fn observe(&mut self, _record: &Record<L::Protocol>, _context: LabContext<'_, L>) {}

    /// Returns a message's label: its text, and the cells that its value leaves and lands in. The stage draws
    /// [routine](MessageLabel::routine) traffic as a dot. A message without a label is routine, and goes by the name of its type.
    fn label(&self, _msg: &<L::Protocol as Protocol>::Msg, _names: &Names) -> Option<MessageLabel> {
        None
    }

    /// Returns the finding that the scene displays: a recent event, or the state that matters most. It needs a subject, which
    /// [`Finding::at`] gives it.
    fn callout(&self, _context: LabContext<'_, L>) -> Option<Finding> {
        None
    }

    /// Returns `Some(self)` if the model implements [`Answers`].
    fn answers(&self) -> Option<&dyn Answers<L>> {
        None
    }

    /// Returns the effect of the board's [`Press`](view::scene::Press) or [`Drag`](view::scene::Drag) with this id.
    /// `value` is the position that a drag ended at, and 0 for a press.
    fn act(&self, _id: u32, _value: u64, _context: LabContext<'_, L>) -> Reaction {
        Reaction::Commands(Vec::new())
    }

    /// Returns the lab's own buttons for the selection: at most three for a node, and one for a message or the cluster.
    fn actions(&self, _selected: Selected, _context: LabContext<'_, L>) -> Vec<SelectionAction> {
        Vec::new()
    }

    /// Returns the role on a running node's card, if a step can change it. With `None`, a scenario reads the role from the scene once
    /// after each command.
    fn changing_role(&self, _node: NodeId, _context: LabContext<'_, L>) -> Option<&'static str> {
        None
    }

    /// Returns a node's states, from ground truth, for a scenario's claims. It runs after every step, so it should format no text.
    fn states(&self, _node: NodeId, _context: LabContext<'_, L>) -> States {
        States::new()
    }

    /// Returns the names of the latest step's events that no note reports, for a scenario's claims. Unlike a note, such an event is
    /// no part of the digest.
    fn events(&self, _record: &Record<L::Protocol>, _context: LabContext<'_, L>) -> Vec<&'static str> {
        Vec::new()
    }

    /// Returns the data that a running node holds.
    fn stored(&self, _node: NodeId, _context: LabContext<'_, L>) -> Option<Values> {
        None
    }

    /// Returns the latest step's part in a read or write that a scenario has requested.
    fn access(&self, _record: &Record<L::Protocol>, _context: LabContext<'_, L>) -> Option<Access> {
        None
    }

    /// The scene for a scenario's `show versions of x`, in a lab that has version vectors.
    fn versions(&self, _query: &VersionsOf, _context: LabContext<'_, L>) -> Option<Scene> {
        None
    }
}

/// The target of a lab's own buttons.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Selected {
    /// The whole cluster. Its button, such as *Add a server*, is in the stage's foot.
    Cluster,
    /// A node.
    Node(NodeId),
    /// A message in flight.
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
