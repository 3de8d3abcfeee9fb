//! What looks into a run of a lab: its panes, and the state of its nodes. A run is played and shown without these functions, so a
//! published page fetches them later ([`LabListing::load_panes`](session::LabListing::load_panes)). Everywhere else they are there.

use std::fmt;
use std::sync::RwLock;

use check::transcript::Transcript;
use serde_json::Value;
use sim::NodeId;
use sim::timeline::Facts;
use view::pane::{Pane, PaneAsk};

use crate::definition::Lab;
use crate::erased::{self, Core, NodeSnapshot};
use crate::info::LabInfo;
use crate::names::Names;

/// The panes of a lab.
#[derive(Clone, Copy)]
pub struct Panes {
    lab: &'static str,
    pane: PaneOf,
    pub transcript: fn(&dyn Core, &Names) -> Option<Transcript>,
    pub detail: fn(&dyn Core, NodeId, &Names) -> Value,
    pub snapshot: fn(&dyn Core, Option<u64>, NodeId, &Names) -> Option<NodeSnapshot>,
    pub facts: fn(&dyn Core) -> Facts,
}

/// What stands in a pane, by its id, of a run as it is now.
type PaneOf = fn(&dyn Core, &str, &PaneAsk, &Names) -> Pane;

impl Panes {
    /// The panes of a lab.
    #[must_use]
    pub const fn of<L: Lab>(lab: &'static LabInfo) -> Self {
        Self {
            lab: lab.id,
            pane: erased::pane::<L>,
            transcript: erased::transcript::<L>,
            detail: erased::detail::<L>,
            snapshot: erased::snapshot::<L>,
            facts: erased::facts::<L>,
        }
    }

    pub fn pane(&self, core: &dyn Core, id: &str, ask: &PaneAsk, names: &Names) -> Pane {
        (self.pane)(core, id, ask, names)
    }
}

impl fmt::Debug for Panes {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "the panes of {}", self.lab)
    }
}

/// Those that have been fetched.
static ARRIVED: RwLock<Vec<&'static Panes>> = RwLock::new(Vec::new());

/// Keeps what has been fetched.
pub fn keep(panes: &'static Panes) {
    if let Ok(mut all) = ARRIVED.write() {
        all.push(panes);
    }
}

/// The panes of a lab, if they are there.
pub fn find(lab: &LabInfo) -> Option<&'static Panes> {
    ARRIVED.read().ok()?.iter().copied().find(|panes| panes.lab == lab.id)
}
