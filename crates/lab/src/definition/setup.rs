//! The cluster that a lab builds for a run.

use check::FaultModel;
use check::fault_plan::PlannedOps;
use sim::{ClusterConfig, Protocol, Stamped};
use view::layout::{self, Position};

use super::{ClientModel, Lab, RunConfig};
use crate::clients::{ServiceLimits, across_sites};
use crate::commands::ADDED_MAX;

/// A lab's cluster for one variant and one choice of parameters.
pub struct Setup<L: Lab> {
    pub config: <L::Protocol as Protocol>::Config,
    /// The machines and the network. [`Setup::of`] fills in the positions and the parameters that the simulator handles
    /// itself ([`ClusterConfig::set`]).
    pub cluster: ClusterConfig,
    /// The oracles in their initial state.
    pub oracle: L::Oracle,
    pub names: check::Names,
    /// The default node positions.
    pub layout: Vec<Position>,
    /// The faults that the algorithm claims to tolerate.
    pub fault_model: FaultModel,
    /// Requests that sweeps issue in addition to the clients' own workload.
    pub planned_ops: Vec<PlannedOps<<L::Protocol as Protocol>::Op>>,
    /// Requests that every sweep plan has at fixed times, such as a write after the faults have ended.
    pub closing_ops: Vec<Stamped<<L::Protocol as Protocol>::Op>>,
}

impl<L: Lab> Setup<L> {
    /// Creates a setup with one machine per name and a disk sync time of 1 ms, unless a parameter overrides it. The
    /// fault model and planned operations start empty: `Setup { fault_model, ..Setup::new(…) }`.
    #[must_use]
    pub fn new(
        names: check::Names,
        config: <L::Protocol as Protocol>::Config,
        oracle: L::Oracle,
        layout: Vec<Position>,
    ) -> Self {
        let cluster = default_cluster(&names);
        let fault_model = FaultModel::of(&[], 0, 0);
        Self { config, cluster, oracle, names, layout, fault_model, planned_ops: Vec::new(), closing_ops: Vec::new() }
    }

    /// Calls [`Lab::setup`], then applies the settings common to all labs: node positions, network latency, disk sync
    /// time and distance-based latency.
    #[must_use]
    pub fn of(run: RunConfig<'_>) -> Self {
        let mut setup = L::setup(run);
        apply_common_settings(&mut setup.cluster, &setup.layout, run);
        setup
    }

    /// The limits of the lab's service at the start of a run.
    #[must_use]
    pub fn service_limits(&self) -> ServiceLimits {
        L::Clients::default().limits(&self.config, &across_sites(&self.cluster, &L::Protocol::topology(&self.config)))
    }
}

fn apply_common_settings(cluster: &mut ClusterConfig, layout: &[Position], run: RunConfig<'_>) {
    let added = (0..ADDED_MAX as usize).map(layout::added_node);
    cluster.positions = layout.iter().copied().chain(added).map(|Position { x, y }| (x, y)).collect();
    for param in run.info.params {
        cluster.set(param.id(), run.range(param));
    }
}

fn default_cluster(names: &check::Names) -> ClusterConfig {
    ClusterConfig { disk_sync_us: (1_000, 1_000), ..ClusterConfig::of(names.first().count() as u32) }
}
