//! The type-erased entry points to a lab's code.

use check::FaultModel;
use serde_json::Value;
use sim::{Protocol, Stamped};

use crate::clients::{self, ServiceLimits};
use crate::commands::ops::OpInfo;
use crate::definition::{ClientModel, Lab, RunConfig};
use crate::info::LabInfo;
use crate::input::error::InputError;
use crate::input::names::Names;
#[cfg(not(target_family = "wasm"))]
use crate::runtime::erased::scopes::Scopes;
#[cfg(not(target_family = "wasm"))]
use crate::runtime::erased::sweeps::{self, SeedOptions, SweepOutcome};
use crate::runtime::erased::{self, Opened, operations};
use crate::runtime::typed::{AnyOp, MakeSetup, make_setup};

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
    /// [`Setup::service_limits`](crate::definition::Setup::service_limits).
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
            open: |run, seed, commands| erased::open(make_setup::<L>, run, seed, commands),
            names: |run| names(make_setup::<L>, run),
            read_system: None,
            check_op: |op, names, known| {
                operations::check_op(op, names, known, AnyOp::parse::<<L::Protocol as Protocol>::Op>)
            },
            #[cfg(not(target_family = "wasm"))]
            fault_model: |run| fault_model(make_setup::<L>, run),
            is_sound: L::is_sound,
            off_in_searches: |_| None,
            workload: |run, seed| operations::workload(make_setup::<L>, run, seed),
            service_limits: |run| service_limits(make_setup::<L>, run),
            client_metrics: match (L::Clients::HAS_WORKLOAD, L::Clients::STORES_DATA) {
                (false, _) => 0,
                (true, false) => clients::METRICS.len() - 1,
                (true, true) => clients::METRICS.len(),
            },
            #[cfg(not(target_family = "wasm"))]
            planned_ops: |run| sweeps::planned_ops(make_setup::<L>, run),
            #[cfg(not(target_family = "wasm"))]
            sweep_seed: |run, seed, options| sweeps::seed(make_setup::<L>, run, seed, options),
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

fn names(make_setup: MakeSetup, run: RunConfig<'_>) -> Names {
    make_setup(run).names().clone().into()
}

#[cfg(not(target_family = "wasm"))]
fn fault_model(make_setup: MakeSetup, run: RunConfig<'_>) -> FaultModel {
    make_setup(run).fault_model().clone()
}

fn service_limits(make_setup: MakeSetup, run: RunConfig<'_>) -> ServiceLimits {
    make_setup(run).limits()
}
