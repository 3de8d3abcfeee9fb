//! What a lab has to say about its system; everything else is common to all labs.

use std::any::Any;

use check::fault_plan::PlannedOps;
use check::transcript::Transcript;
use check::{FaultModel, Oracle};
use serde_json::Value;
use sim::{ClusterConfig, Flags, NodeId, Operation, ParamSpec, Params, Protocol, Record, World};
use view::layout::{self, Point};
use view::{MessageShape, Pane, PaneAsk, Stage};

use crate::bands::RoleChange;
use crate::command::ADDED_MAX;
use crate::info::{LabInfo, VariantInfo};
use crate::names::Names;
use crate::narration::Narration;
use crate::params::{ParamInfo, Setting, Settings, param};

/// A lab's cluster for one variant and one choice of parameters.
pub struct Setup<L: Lab> {
    /// The protocol's configuration.
    pub config: <L::Protocol as Protocol>::Config,
    /// The machines and the network. Positions, and the parameters that the simulator knows by itself
    /// ([`ClusterConfig::set`]), are filled in by [`Setup::of`].
    pub cluster: ClusterConfig,
    /// The oracles, before the first step.
    pub oracle: L::Oracle,
    /// What people call the nodes.
    pub names: check::Names,
    /// Where the nodes stand when nobody has moved them.
    pub layout: Vec<Point>,
    /// What the algorithm claims to survive.
    pub fault_model: FaultModel,
    /// What sweeps ask of the nodes besides what clients do of their own accord.
    pub planned_ops: Vec<PlannedOps<<L::Protocol as Protocol>::Op>>,
}

/// What a run has chosen of its lab.
#[derive(Clone, Copy, Debug)]
pub struct RunConfig<'a> {
    /// The lab.
    pub info: &'static LabInfo,
    /// The version of its algorithm.
    pub variant: &'static VariantInfo,
    settings: &'a Settings,
}

impl<'a> RunConfig<'a> {
    /// A version of a lab's algorithm and what is set; a [`Run`](session::Run) knows its own.
    #[must_use]
    pub const fn new(info: &'static LabInfo, variant: &'static VariantInfo, settings: &'a Settings) -> Self {
        Self { info, variant, settings }
    }

    /// The range of a parameter; its default when the lab does not offer it.
    #[must_use]
    pub fn range(&self, param: &ParamInfo) -> (u64, u64) {
        let Setting { low, high } = self.settings.get(self.variant.overrides, self.info.param(param));
        (low, high)
    }

    /// A parameter that counts something small.
    #[must_use]
    pub fn count(&self, param: &ParamInfo) -> u32 {
        u32::try_from(self.range(param).0).unwrap_or(u32::MAX)
    }

    /// A parameter in milliseconds, in µs.
    #[must_use]
    pub fn us(&self, param: &ParamInfo) -> u64 {
        self.range_us(param).0
    }

    /// A range in milliseconds, in µs.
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

    /// The mistakes of the variant: the flag that has its name, or none.
    #[must_use]
    pub fn bugs<B: Flags>(&self) -> B {
        B::only(self.variant.id).unwrap_or_default()
    }
}

impl<L: Lab> Setup<L> {
    /// The machines that have these names, with disks that need 1 ms unless a parameter says otherwise. What the algorithm survives, and
    /// what sweeps ask of it, is still to be said: `Setup { fault_model, ..Setup::new(…) }`.
    #[must_use]
    pub fn new(
        names: check::Names,
        config: <L::Protocol as Protocol>::Config,
        oracle: L::Oracle,
        layout: Vec<Point>,
    ) -> Self {
        let cluster = ClusterConfig { disk_sync_us: (1_000, 1_000), ..ClusterConfig::of(names.first().count() as u32) };
        let fault_model = FaultModel::of(&[], 0, 0);
        Self { config, cluster, oracle, names, layout, fault_model, planned_ops: Vec::new() }
    }

    /// The cluster of a run, with what all labs have in common: where machines stand, how long messages and disks
    /// need, and whether distance counts.
    #[must_use]
    pub fn of(run: RunConfig<'_>) -> Self {
        let mut setup = L::setup(run);
        let late = (0..ADDED_MAX as usize).map(layout::late);
        setup.cluster.positions = setup.layout.iter().copied().chain(late).map(|Point { x, y }| (x, y)).collect();
        for param in run.info.params {
            setup.cluster.set(param.id(), run.range(param));
        }
        setup
    }
}

/// Everything of a run that a lab may look at to show something.
pub struct LabContext<'a, L: Lab> {
    /// The cluster, at the moment that is shown.
    pub world: &'a World<L::Protocol>,
    /// What the oracles have seen up to then.
    pub oracle: &'a L::Oracle,
    /// What people call the nodes.
    pub names: &'a Names,
}

impl<L: Lab> Clone for LabContext<'_, L> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<L: Lab> Copy for LabContext<'_, L> {}

/// One algorithm as a lab, or as several that differ in their [`LabInfo`]. Implementations hold no
/// state: everything lives in the run.
pub trait Lab: Sized + 'static {
    /// The algorithm.
    type Protocol: Protocol<Op: Operation>;
    /// Its checks.
    type Oracle: Oracle<Self::Protocol>;

    /// The cluster for a variant of a lab and its parameters.
    fn setup(run: RunConfig<'_>) -> Setup<Self>;

    /// False for settings under which the correct variant gives up a checked guarantee on purpose, such as fencing switched off.
    /// Sweeps over random settings avoid them.
    fn is_sound(_run: RunConfig<'_>) -> bool {
        true
    }

    /// Fills in what is particular to the algorithm in a stage whose nodes, links and messages are
    /// there already, in the order of their ids.
    fn decorate_stage(world: &World<Self::Protocol>, names: &Names, stage: &mut Stage);

    /// For how much of the last two seconds a node's workers were busy, in ppm, where an oracle counts it: a thin bar in
    /// the node. Nodes that count it themselves say so in [`Lab::decorate_stage`].
    fn busy_ppm(_look: LabContext<'_, Self>, _node: NodeId) -> Option<u32> {
        None
    }

    /// The shape and hue of a message. [`derived!`](crate::derived!) implements it from attributes.
    fn message_look(msg: &<Self::Protocol as Protocol>::Msg) -> (MessageShape, Option<u32>);

    /// How many things a message carries, where that is worth a word beside it.
    fn carries(_msg: &<Self::Protocol as Protocol>::Msg) -> Option<u32> {
        None
    }

    /// A node's state as data, in documented fields. [`derived!`](crate::derived!) implements it from attributes.
    fn detail(node: &Self::Protocol, names: &Names) -> Value;

    /// Describes a step in which the algorithm acted: a boot, a delivery, a timer or a request. All other steps read the same
    /// in every lab. It is only called for steps that are displayed; see [`crate::narration`].
    fn narrate(record: &Record<Self::Protocol>, names: &Names) -> Narration;

    /// What a note means for the role of the node that says it, for the bands of the timeline.
    fn role_change(_note: &<Self::Protocol as Protocol>::Note) -> Option<RoleChange> {
        None
    }

    /// The values of [`LabInfo::metrics`], in that order: see [`sim::Metrics`].
    fn metrics(oracle: &Self::Oracle) -> Vec<u64>;

    /// The moment at which the lab opens, in µs, for a world at time 0.
    fn opening_us(world: &World<Self::Protocol>) -> u64;

    /// What stands in one of the panes that [`LabInfo::lenses`] offers, by its id.
    fn pane(_id: &str, _look: LabContext<'_, Self>, _ask: &PaneAsk) -> Pane {
        Pane::default()
    }

    /// What its clients asked and were told, where the lab is a store. On a page it comes with the panes.
    fn transcript(_look: LabContext<'_, Self>) -> Option<Transcript> {
        None
    }

    /// The answer to what a built-in lens asks ([`view::lens::Question`]); none for questions that are not about this
    /// lab.
    fn answer(_question: &dyn Any, _look: LabContext<'_, Self>) -> Option<Box<dyn Any>> {
        None
    }

    /// Whether a machine that starts again knows nothing of what was there before: another process in its place.
    const FORGETS: bool = false;
}

#[cfg(test)]
mod tests {
    use sim::params::ParamValue;
    use sim::{Metrics, Param};

    use super::*;
    use crate::kit::{correct, live, range};
    use crate::params::{choice, number, switch};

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
