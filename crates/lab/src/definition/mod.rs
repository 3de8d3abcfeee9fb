//! The [`Lab`] trait, which each lab implements, and the types that it works with.

mod answers;
mod client_model;
pub mod delegates;
pub mod helpers;
pub mod history_pane;
pub mod link;
pub mod memo;
pub mod placements;
mod scene_model;

pub use answers::Answers;
pub use client_model::{ClientModel, NoClients};
pub use scene_model::{CloneModel, SceneModel, Selected, SelectionAction};

use std::any::Any;

use check::fault_plan::PlannedOps;
use check::transcript::Transcript;
use check::{FaultModel, Oracle};
use serde_json::Value;
use sim::{ClusterConfig, Flags, Operation, ParamSpec, Params, Protocol, Record, Stamped, World};
use view::layout::{self, Point};
use view::{MessageShape, Pane, PaneQuery};

use crate::clients::requests::{RequestOutcome, RequestStep};
use crate::clients::{ClientLedger, ServiceLimits, across_sites};
use crate::commands::{ADDED_MAX, Roster};
use crate::definition::link::LinkContext;
pub use crate::info::RunConfig;
use crate::info::{LabInfo, VariantInfo};
use crate::input::names::Names;
use crate::input::params::{ParamInfo, Setting, Settings, param};
use crate::narration::Narration;

/// A lab's cluster for one variant and one choice of parameters.
pub struct Setup<L: Lab> {
    /// The protocol's configuration.
    pub config: <L::Protocol as Protocol>::Config,
    /// The machines and the network. [`Setup::of`] fills in the positions and the parameters that the simulator handles
    /// itself ([`ClusterConfig::set`]).
    pub cluster: ClusterConfig,
    /// The oracles in their initial state.
    pub oracle: L::Oracle,
    /// The node names.
    pub names: check::Names,
    /// The default node positions.
    pub layout: Vec<Point>,
    /// The faults that the algorithm claims to tolerate.
    pub fault_model: FaultModel,
    /// Requests that sweeps issue in addition to the clients' own workload.
    pub planned_ops: Vec<PlannedOps<<L::Protocol as Protocol>::Op>>,
    /// Requests that every sweep plan has at fixed times, such as a write after the faults have ended.
    pub closing_ops: Vec<Stamped<<L::Protocol as Protocol>::Op>>,
}

impl<'a> RunConfig<'a> {
    /// Creates a configuration. `session::Run::config` returns the one for an existing run.
    #[must_use]
    pub const fn new(info: &'static LabInfo, variant: &'static VariantInfo, settings: &'a Settings) -> Self {
        Self { info, variant, settings }
    }

    /// Returns a parameter's range, or its default if the lab does not offer it.
    #[must_use]
    pub fn range(&self, param: &ParamInfo) -> (u64, u64) {
        if let Some(value) = self.sites().fixed_setting(param.key, self.info.scenario.size) {
            return (value, value);
        }
        let Setting { low, high } = self.settings.get(self.variant.overrides, self.info.param(param));
        (low, high)
    }

    /// Returns the [sites](crate::input::sites) in which the servers stand.
    #[must_use]
    pub const fn sites(&self) -> &'a crate::input::sites::Sites {
        &self.settings.sites
    }

    /// Returns the user's script or system, if the run has one.
    #[must_use]
    pub fn source(&self) -> Option<&'a str> {
        self.settings.source.as_deref()
    }

    /// Returns the run's [identifiers](crate::input::identifiers), or none if it keeps the lab's own.
    #[must_use]
    pub fn identifiers(&self) -> &'a [u32] {
        &self.settings.identifiers
    }

    /// Returns the nodes' [given state](crate::input::given).
    #[must_use]
    pub const fn given(&self) -> &'a crate::input::given::Given {
        &self.settings.state
    }

    /// Returns a parameter as a count, saturating at `u32::MAX`.
    #[must_use]
    pub fn count(&self, param: &ParamInfo) -> u32 {
        u32::try_from(self.range(param).0).unwrap_or(u32::MAX)
    }

    /// Returns a millisecond parameter, converted to µs.
    #[must_use]
    pub fn us(&self, param: &ParamInfo) -> u64 {
        self.range_us(param).0
    }

    /// Returns a millisecond range, converted to µs.
    #[must_use]
    pub fn range_us(&self, param: &ParamInfo) -> (u64, u64) {
        let (low, high) = self.range(param);
        (low * 1_000, high * 1_000)
    }

    /// The protocol's configuration. A parameter that the lab does not offer takes the default declared on its field.
    ///
    /// # Panics
    ///
    /// If a parameter is neither offered nor declared on its field.
    #[must_use]
    pub fn config<C: Params>(&self) -> C {
        self.config_with(&[])
    }

    /// Like [`RunConfig::config`], with explicit defaults for parameters that the lab does not offer.
    ///
    /// # Panics
    ///
    /// If a parameter has no default at all.
    #[must_use]
    pub fn config_with<C: Params>(&self, not_offered: &[ParamInfo]) -> C {
        let mut config = C::default();
        for key in C::KEYS {
            let param = self.find_param(key, not_offered, C::SPECS);
            config.set(param.id(), self.range(&param));
        }
        config
    }

    fn find_param(&self, key: &str, not_offered: &[ParamInfo], declared: &[ParamSpec]) -> ParamInfo {
        let listed = self.info.params.iter().chain(not_offered).copied();
        let found = listed.chain(declared.iter().copied().map(param)).find(|param| param.key == key);
        found.unwrap_or_else(|| panic!("{} has no parameter {key}", self.info.id))
    }

    /// Returns the roster against which this run's commands are checked, given its initial machines.
    #[must_use]
    pub fn roster(&self, names: &Names) -> Roster {
        let args = || self.info.ops.iter().flat_map(|op| op.args);
        let limiting = self.info.params.iter().filter(|param| args().any(|arg| arg.at_most == Some(param.key)));
        Roster::new(names, self.info.schema())
            .with_limits(limiting.map(|param| (param.key, self.range(param).1)).collect())
    }

    /// Returns the bug flags, with only the flag named after the variant set, if there is one.
    #[must_use]
    pub fn bugs<B: Flags>(&self) -> B {
        B::only(self.variant.id).unwrap_or_default()
    }
}

impl<L: Lab> Setup<L> {
    /// Creates a setup with one machine per name and a disk sync time of 1 ms, unless a parameter overrides it. The
    /// fault model and planned operations start empty: `Setup { fault_model, ..Setup::new(…) }`.
    #[must_use]
    pub fn new(
        names: check::Names,
        config: <L::Protocol as Protocol>::Config,
        oracle: L::Oracle,
        layout: Vec<Point>,
    ) -> Self {
        let cluster = ClusterConfig { disk_sync_us: (1_000, 1_000), ..ClusterConfig::of(names.first().count() as u32) };
        let fault_model = FaultModel::of(&[], 0, 0);
        Self { config, cluster, oracle, names, layout, fault_model, planned_ops: Vec::new(), closing_ops: Vec::new() }
    }

    /// Calls [`Lab::setup`], then applies the settings common to all labs: node positions, network latency, disk sync
    /// time and distance-based latency.
    #[must_use]
    pub fn of(run: RunConfig<'_>) -> Self {
        let mut setup = L::setup(run);
        let late = (0..ADDED_MAX as usize).map(layout::added_node);
        setup.cluster.positions = setup.layout.iter().copied().chain(late).map(|Point { x, y }| (x, y)).collect();
        for param in run.info.params {
            setup.cluster.set(param.id(), run.range(param));
        }
        setup
    }

    /// The limits of the lab's service at the start of a run.
    #[must_use]
    pub fn service_limits(&self) -> ServiceLimits {
        L::Clients::default().limits(&self.config, &across_sites(&self.cluster, &L::Protocol::topology(&self.config)))
    }
}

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

    /// Returns the time at which the lab opens, in µs, given the world at time 0.
    fn opening_us(_world: &World<Self::Protocol>) -> u64 {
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

    /// Builds the pane with this id, one of those listed in [`LabInfo::lenses`].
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

#[cfg(test)]
mod tests {
    use sim::params::ParamValue;
    use sim::{Metrics, Param};

    use super::*;
    use crate::definition::helpers::{correct, live, range};
    use crate::input::params::{choice, number, switch};

    #[derive(Clone, Copy, Debug, Default, PartialEq, Param)]
    enum Mode {
        #[default]
        #[choice("Wait for all")]
        FullySync,
        #[choice("async", "Do not wait")]
        Asynchronous,
    }

    #[derive(Debug, Default, PartialEq, Params)]
    struct Config {
        #[param("nodes", title = "Servers", default = 3, bounds = 1..=9)]
        servers: u32,
        #[param("timeout-ms", title = "Timeout", default = 150..=300, bounds = 1..=1_000, live)]
        timeout_us: (u64, u64),
        #[param(title = "Fencing", default = true)]
        fencing: bool,
        #[param(title = "Mode", default = Mode::Asynchronous)]
        mode: Mode,
        #[param(title = "Canary", default = 5, bounds = 0..=100, unit = "%")]
        percent: u64,
    }

    #[test]
    fn a_field_declares_its_parameter() {
        let expected = [
            number("nodes", "Servers", 3, (1, 9), ""),
            live(range("timeout-ms", "Timeout", (150, 300), (1, 1_000), "ms")),
            switch("fencing", "Fencing", true),
            choice("mode", "Mode", &[("fully-sync", "Wait for all"), ("async", "Do not wait")]).by_default(1),
            number("percent", "Canary", 5, (0, 100), "%"),
        ];
        assert_eq!(Config::SPECS.iter().copied().map(param).collect::<Vec<_>>(), expected);
        assert_eq!(Mode::Asynchronous.to_range(), (1, 1));
    }

    #[test]
    fn a_setting_beats_the_labs_default_which_beats_the_fields() {
        static INFO: LabInfo = LabInfo {
            variants: &[correct("")],
            params: &[param(Config::PERCENT).by_default(10), param(Config::NODES).by_default(5)],
            ..LabInfo::BASE
        };
        let mut settings = Settings::default();
        settings.set(INFO.params, "percent", "50").unwrap();
        let config: Config = RunConfig::new(&INFO, &INFO.variants[0], &settings).config();
        let timeout_us = (150_000, 300_000);
        assert_eq!(config, Config { servers: 5, timeout_us, fencing: true, mode: Mode::Asynchronous, percent: 50 });
    }

    #[test]
    fn metrics_have_the_names_and_order_of_their_fields() {
        #[derive(Metrics)]
        struct Counts {
            p99_ms: u64,
            #[named("failed")]
            errors: u64,
        }
        assert_eq!(Counts::IDS, ["p99-ms", "failed"]);
        assert_eq!(Counts { errors: 1, p99_ms: 20 }.values(), [20, 1]);
    }
}
