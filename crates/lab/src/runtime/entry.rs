//! The type-erased entry points to a lab's code.

use check::FaultModel;
use serde_json::Value;
use sim::{Protocol, Stamped};

use crate::clients::{self, ServiceLimits};
use crate::commands::ops::{self, OpInfo};
use crate::definition::{ClientModel, Lab, RunConfig, Setup};
use crate::info::LabInfo;
use crate::input::error::InputError;
use crate::input::names::Names;
#[cfg(not(target_family = "wasm"))]
use crate::runtime::erased::scopes::Scopes;
#[cfg(not(target_family = "wasm"))]
use crate::runtime::erased::sweeps::{self, SeedOptions, SweepOutcome};
use crate::runtime::erased::{self, Opened};

/// Opens a run from its configuration, seed and commands.
pub type Open = fn(RunConfig<'_>, u64, &[Stamped<Value>]) -> Result<Opened, InputError>;

/// Returns the fault model, the node count and the requests planned for a seed.
pub type Workload = fn(RunConfig<'_>, u64) -> (FaultModel, u32, Vec<Stamped<Value>>);

/// Validates a run's system, and returns the display names of its machines in the order of their ids.
pub type ReadSystem = fn(RunConfig<'_>) -> Result<Vec<String>, InputError>;

/// A lab's metadata and its type-erased functions.
#[derive(Clone, Copy, Debug)]
pub struct Entry {
    pub info: &'static LabInfo,
    /// Opens a run at time 0.
    pub open: Open,
    pub names: fn(RunConfig<'_>) -> Names,
    /// The reader of systems, in a lab that [takes one](LabInfo::takes_system).
    pub read_system: Option<ReadSystem>,
    /// Checks that a JSON value is one of the given operations.
    pub check_op: fn(&Value, &Names, &[OpInfo]) -> Result<(), InputError>,
    /// Returns the faults that the algorithm claims to tolerate.
    #[cfg(not(target_family = "wasm"))]
    pub fault_model: fn(RunConfig<'_>) -> FaultModel,
    /// [`Lab::is_sound`].
    pub is_sound: fn(RunConfig<'_>) -> bool,
    /// Returns the key of a switch that searches for violations turn off, unless the run sets it.
    pub off_in_searches: fn(RunConfig<'_>) -> Option<&'static str>,
    /// Returns the inputs for a seed's fault plan.
    pub workload: Workload,
    /// [`Setup::service_limits`].
    pub service_limits: fn(RunConfig<'_>) -> ServiceLimits,
    /// The number of [`clients::METRICS`] that the lab has.
    pub client_metrics: usize,
    /// Returns a sample of the operations that the lab's own plans request.
    #[cfg(not(target_family = "wasm"))]
    pub planned_ops: fn(RunConfig<'_>) -> Vec<Value>,
    /// Runs one seed under its fault plan.
    #[cfg(not(target_family = "wasm"))]
    pub sweep_seed: fn(RunConfig<'_>, u64, SeedOptions<'_>) -> SweepOutcome,
    /// The scopes for exhaustive search, if the lab supports it.
    #[cfg(not(target_family = "wasm"))]
    pub scopes: Option<Scopes>,
}

impl Entry {
    #[must_use]
    pub const fn of<L: Lab>(info: &'static LabInfo) -> Self {
        Self {
            info,
            open: erased::open::<L>,
            names: |run_config| Setup::<L>::of(run_config).names.into(),
            read_system: None,
            check_op: |op, names, known| ops::read::<<L::Protocol as Protocol>::Op>(op, names, known).map(|_| ()),
            #[cfg(not(target_family = "wasm"))]
            fault_model: |run_config| Setup::<L>::of(run_config).fault_model,
            is_sound: L::is_sound,
            off_in_searches: |_| None,
            workload: erased::workload::<L>,
            service_limits: |run_config| Setup::<L>::of(run_config).service_limits(),
            client_metrics: match (L::Clients::HAS_WORKLOAD, L::Clients::STORES_DATA) {
                (false, _) => 0,
                (true, false) => clients::METRICS.len() - 1,
                (true, true) => clients::METRICS.len(),
            },
            #[cfg(not(target_family = "wasm"))]
            planned_ops: sweeps::planned_ops::<L>,
            #[cfg(not(target_family = "wasm"))]
            sweep_seed: sweeps::seed::<L>,
            #[cfg(not(target_family = "wasm"))]
            scopes: None,
        }
    }

    /// Whether the lab feeds the client ledger.
    #[must_use]
    pub const fn has_workload(&self) -> bool {
        self.client_metrics > 0
    }

    /// The ids of the lab's own metrics, followed by those of the client ledger.
    #[must_use]
    pub fn metrics(&self) -> Vec<&'static str> {
        [self.info.metrics, &clients::METRICS[..self.client_metrics]].concat()
    }
}
