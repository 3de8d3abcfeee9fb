//! The traits that a lab implements.
//!
//! - [`Lab`] names the protocol and its oracle, and builds a [`Setup`] from a [`RunConfig`].
//! - [`SceneModel`] describes the stage, and [`Answers`] explains the reader's moves.
//! - [`ClientModel`] feeds the client ledger.
//!
//! The public modules hold code that several labs share.
//!
//! # Writing the oracle
//!
//! - `record.sent` includes the duplicates that the network makes. To count a node's sends, look only at its own steps
//!   (`record.event.node()`), and count each message once.
//! - Limit a premise to the nodes and links that the property depends on.
//! - At each step, an *eventually* property calls one of the board's `excuse`, `meet` and `wait_for`.
//! - An oracle and `Lab::setup` use `check::Names`. The prelude's `Names` dereferences to it.
//! - Derive deadlines from the run's settings (`Bounds::configured`).
//! - If the workload keeps making new keys, call `ClientHistory::forget_keys_below`.

mod answers;
mod client_model;
pub mod delegates;
pub mod helpers;
pub mod history_pane;
pub mod link;
pub mod memo;
pub mod placements;
mod scene_model;
mod setup;

pub use answers::Answers;
pub use client_model::{ClientModel, NoClients};
pub use scene_model::{CloneModel, SceneModel, Selected, SelectionAction};
pub use setup::Setup;

use std::any::Any;

use check::Oracle;
use check::transcript::Transcript;
use serde_json::Value;
use sim::{Operation, Protocol, Record, World};
use view::{MessageShape, Pane, PaneQuery};

use crate::clients::ClientLedger;
use crate::clients::requests::{RequestOutcome, RequestStep};
use crate::definition::link::LinkContext;
#[cfg(doc)]
use crate::info::LabInfo;
pub use crate::info::RunConfig;
use crate::info::display_options::DisplayOptions;
use crate::input::names::Names;
use crate::narration::Narration;

/// The read-only view of a run from which a lab builds its displays.
pub struct LabContext<'a, L: Lab> {
    /// The cluster at the displayed time.
    pub world: &'a World<L::Protocol>,
    /// The oracles' state at that time.
    pub oracle: &'a L::Oracle,
    /// The clients' work up to the latest step.
    pub ledger: &'a ClientLedger,
    /// The node names.
    pub names: &'a Names,
    /// The options that change only the picture.
    pub display: &'a DisplayOptions,
}

impl<L: Lab> LabContext<'_, L> {
    /// The period that the lab's rates and averages cover at this time.
    #[must_use]
    pub fn window(self) -> crate::clients::recent::Window {
        self.ledger.window(self.world.time_us())
    }
}

impl<L: Lab> Clone for LabContext<'_, L> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<L: Lab> Copy for LabContext<'_, L> {}

/// A change in a node's role, for the timeline's bands. Each lab names its own roles.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RoleChange {
    /// The node takes charge, with this term or other number.
    Holds(u64),
    /// Like [`Self::Holds`], with the negative of this number. A number that comes from a wall clock can be negative.
    HoldsNegative(u64),
    /// The node becomes a candidate, with this number.
    Seeks(u64),
    /// The node is no longer in charge or a candidate.
    Ends,
}

/// Presents an algorithm as a lab, or as several labs that differ in their [`LabInfo`]. Implementations are stateless:
/// all state lives in the run.
///
/// | Job | Items |
/// | --- | --- |
/// | Required | the three types, `setup`, `scene_model` |
/// | Required, but written by [`derived!`](crate::derived!) | `message_look`, `detail`, `narrate`, `metrics` |
/// | The stage and the timeline | `opening_us`, `uses_link`, `role_change` |
/// | Results and guarantees | `outcome`, `damage`, `is_sound` |
/// | Lenses | `pane`, `transcript`, `query` |
pub trait Lab: Sized + 'static {
    /// The algorithm.
    type Protocol: Protocol<Op: Operation>;
    /// The oracles that check it.
    type Oracle: Oracle<Self::Protocol>;
    /// The model that feeds the client ledger.
    type Clients: ClientModel<Self>;

    /// Builds the cluster for a variant and its parameters.
    fn setup(run: RunConfig<'_>) -> Setup<Self>;

    /// Creates the model that builds the lab's scene.
    fn scene_model(run: RunConfig<'_>) -> Box<dyn SceneModel<Self>>;

    /// The shape and hue of a message. [`derived!`](crate::derived!) implements it from attributes.
    fn message_look(msg: &<Self::Protocol as Protocol>::Msg) -> (MessageShape, Option<u32>);

    /// Returns a node's state as JSON with documented fields. [`derived!`](crate::derived!) implements it from
    /// attributes.
    fn detail(node: &Self::Protocol, names: &Names) -> Value;

    /// Describes a step in which the algorithm acted: a boot, a delivery, a timer or a request. All other steps read the same
    /// in every lab. It is only called for steps that are displayed; see [`crate::narration`].
    fn narrate(record: &Record<Self::Protocol>, names: &Names) -> Narration;

    /// The values of [`LabInfo::metrics`], in that order: see [`sim::Metrics`]. `now_us` may be after the latest step.
    fn metrics(oracle: &Self::Oracle, ledger: &ClientLedger, now_us: u64) -> Vec<u64>;

    /// Returns the time at which the lab opens, in µs, given the run at time 0.
    fn opening_us(_context: LabContext<'_, Self>) -> u64 {
        0
    }

    /// Whether a link belongs on the stage. By default, every pair of nodes is linked.
    fn uses_link(_world: &World<Self::Protocol>, _link: LinkContext<'_>) -> bool {
        true
    }

    /// Maps a note to a role change of the node that emitted it, for the timeline's bands.
    fn role_change(_note: &<Self::Protocol as Protocol>::Note) -> Option<RoleChange> {
        None
    }

    /// Reads the outcome of a request from the step in which a node gets it, and from its later steps for as long as it waits. A lab that can
    /// refuse or ignore a request says why here. Requests to a node that is not running are refused in every lab.
    fn outcome(request: &RequestStep<'_, Self::Protocol>) -> RequestOutcome {
        request.accepted()
    }

    /// Names the harm that the run has done so far, other than lost writes: "3 cards charged twice". The summary adds "which this
    /// design allows" unless a property is violated.
    fn damage(_context: LabContext<'_, Self>) -> Option<String> {
        None
    }

    /// False for settings under which the correct variant gives up a checked guarantee on purpose, such as fencing switched off.
    /// Sweeps over random settings avoid them.
    fn is_sound(_run: RunConfig<'_>) -> bool {
        true
    }

    /// Builds the pane with this id, one of those listed in [`Capabilities::lenses`](crate::info::Capabilities::lenses).
    fn pane(_id: &str, _context: LabContext<'_, Self>, _query: &PaneQuery) -> Pane {
        Pane::default()
    }

    /// Returns the clients' requests and responses, if the lab is a store. On the page, this code loads with the panes.
    fn transcript(_context: LabContext<'_, Self>) -> Option<Transcript> {
        None
    }

    /// Responds to a query that only some labs support, such as a [`view::lens::LensQuery`] or an [`ExportInfo`](crate::ExportInfo).
    fn query(_query: &dyn Any, _context: LabContext<'_, Self>) -> Option<Box<dyn Any>> {
        None
    }
}
