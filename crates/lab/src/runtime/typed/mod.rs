//! The code that is compiled for each lab, behind traits that hide the lab's types.
//!
//! Everything here is compiled once for each lab in the catalog, and is part of its chunk of the page. So a method only
//! forwards to the lab or converts one value. Loops, collections and decisions belong in [`erased`](super::erased), which is
//! compiled once.

mod checks;
mod cluster;
mod operation;
mod record;
mod setup;
mod views;

use sim::Recorder;

pub use checks::{ClientTraits, LabChecks, OutcomeKinds, StepKind, StepSummary};
pub use cluster::{AnyCluster, DiskSummary};
pub use operation::{AnyOp, ParseOp};
pub use record::{AnyEvent, AnyMessage, AnyOutcome, AnyRecord, RecordHead};
pub use setup::{AnySetup, MakeSetup, make_setup};
pub use views::{LabViews, OpenRequest, ViewContext};

use crate::definition::{Lab, SceneModel, Setup};

/// A running lab of any type.
pub trait AnyLab: LabChecks + LabViews {
    fn boxed_clone(&self) -> Box<dyn AnyLab>;
}

/// All state of a run whose types depend on its lab.
pub struct TypedLab<L: Lab> {
    pub cluster: Recorder<L::Protocol>,
    pub oracle: L::Oracle,
    clients: L::Clients,
    /// A run that is never shown has none.
    scene_model: Option<Box<dyn SceneModel<L>>>,
}

impl<L: Lab> TypedLab<L> {
    /// Creates a run without a scene. Its first steps boot its nodes.
    #[must_use]
    pub fn new(setup: Setup<L>, seed: u64) -> Self {
        Self {
            cluster: Recorder::new(seed, setup.config, setup.cluster),
            oracle: setup.oracle,
            clients: L::Clients::default(),
            scene_model: None,
        }
    }
}

impl<L: Lab> AnyLab for TypedLab<L> {
    fn boxed_clone(&self) -> Box<dyn AnyLab> {
        Box::new(Self {
            cluster: self.cluster.clone(),
            oracle: self.oracle.clone(),
            clients: self.clients.clone(),
            scene_model: self.scene_model.as_ref().map(|model| model.clone_model()),
        })
    }
}

impl Clone for Box<dyn AnyLab> {
    fn clone(&self) -> Self {
        self.boxed_clone()
    }
}

/// Restores the type of a value that the same lab has erased.
fn restore<T: 'static>(value: &dyn std::any::Any) -> &T {
    value.downcast_ref().expect("the value comes from the same lab")
}
