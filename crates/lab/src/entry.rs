//! A lab's code, as everybody may use it: functions without the lab's types.

use check::FaultModel;
use serde_json::Value;
use sim::{NodeId, Stamped};

use crate::definition::{Lab, RunConfig, Setup};
#[cfg(not(target_family = "wasm"))]
use crate::erased::scopes::Scopes;
#[cfg(not(target_family = "wasm"))]
use crate::erased::sweeps::{self, Swept};
use crate::erased::{self, Core, Opened, read_op};
use crate::error::InputError;
use crate::info::LabInfo;
use crate::names::Names;
use crate::ops::OpInfo;
use crate::panes::{self, Panes};

/// Opens a run: what it has chosen, its seed and its commands.
pub type Open = fn(RunConfig<'_>, u64, &[Stamped<Value>]) -> Result<Opened, InputError>;

/// The fault model, the number of nodes, and the requests that a seed plans.
pub type Workload = fn(RunConfig<'_>, u64) -> (FaultModel, u32, Vec<Stamped<Value>>);

/// A lab and its code: how to use it without knowing its types.
#[derive(Clone, Copy, Debug)]
pub struct Entry {
    /// What the lab is.
    pub info: &'static LabInfo,
    /// Opens the run of a seed under these commands at time 0.
    pub open: Open,
    /// What people call the nodes.
    pub names: fn(RunConfig<'_>) -> Names,
    /// What stands in its panes; on a published page that comes later.
    pub panes: Option<Panes>,
    /// Whether this is one of these operations.
    pub check_op: fn(&Value, &Names, &[OpInfo]) -> Result<(), InputError>,
    /// What the algorithm claims to survive.
    #[cfg(not(target_family = "wasm"))]
    pub fault_model: fn(RunConfig<'_>) -> FaultModel,
    /// [`Lab::is_sound`].
    #[cfg(not(target_family = "wasm"))]
    pub is_sound: fn(RunConfig<'_>) -> bool,
    /// What the fault plan of a seed is made from.
    pub workload: Workload,
    /// Runs one seed under its fault plan.
    #[cfg(not(target_family = "wasm"))]
    pub sweep_seed: fn(RunConfig<'_>, u64) -> Swept,
    /// Its small scopes, if it can be searched exhaustively.
    #[cfg(not(target_family = "wasm"))]
    pub scopes: Option<Scopes>,
}

impl Entry {
    /// The entry of a lab.
    #[must_use]
    pub const fn of<L: Lab>(info: &'static LabInfo) -> Self {
        Self {
            info,
            open: erased::open::<L>,
            names: |chosen| Setup::<L>::of(chosen).names.into(),
            panes: if cfg!(split) { None } else { Some(Panes::of::<L>(info)) },
            check_op: |op, names, known| read_op::<L>(op, names, known).map(|_| ()),
            #[cfg(not(target_family = "wasm"))]
            fault_model: |chosen| Setup::<L>::of(chosen).fault_model,
            #[cfg(not(target_family = "wasm"))]
            is_sound: L::is_sound,
            workload: erased::workload::<L>,
            #[cfg(not(target_family = "wasm"))]
            sweep_seed: sweeps::seed::<L>,
            #[cfg(not(target_family = "wasm"))]
            scopes: None,
        }
    }

    /// What looks into its runs; none on a page that has not fetched it.
    pub fn loaded_panes(&self) -> Option<&Panes> {
        self.panes.as_ref().or_else(|| panes::find(self.info))
    }

    /// A node's state as data; null while it is down, and on a page that has not fetched the lab's panes.
    pub fn detail(&self, core: &dyn Core, node: NodeId, names: &Names) -> Value {
        self.loaded_panes().map_or(Value::Null, |panes| (panes.detail)(core, node, names))
    }
}
