//! A run's settings, as a lab reads them.

use sim::{Flags, ParamSpec, Params};

use super::{LabInfo, VariantInfo};
use crate::commands::Roster;
use crate::input::given::Given;
use crate::input::names::Names;
use crate::input::params::{ParamInfo, Setting, Settings, param};
use crate::input::positions::Positions;
use crate::input::sites::Sites;

/// A run's lab, variant and settings.
#[derive(Clone, Copy, Debug)]
pub struct RunConfig<'a> {
    pub info: &'static LabInfo,
    pub variant: &'static VariantInfo,
    settings: &'a Settings,
    are_bugs_off: bool,
}

impl<'a> RunConfig<'a> {
    /// Creates a configuration. `session::Run::config` returns the one for an existing run.
    #[must_use]
    pub const fn new(info: &'static LabInfo, variant: &'static VariantInfo, settings: &'a Settings) -> Self {
        Self { info, variant, settings, are_bugs_off: false }
    }

    /// Returns the same settings, including those of the variant, with all bug flags off.
    pub(crate) const fn without_bugs(self) -> Self {
        Self { are_bugs_off: true, ..self }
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
    pub const fn sites(&self) -> &'a Sites {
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
    pub const fn given(&self) -> &'a Given {
        &self.settings.state
    }

    /// Returns the [positions](crate::input::positions) on the ring, if the run gives any.
    #[must_use]
    pub fn positions(&self) -> Option<&'a Positions> {
        self.settings.positions.as_deref()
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
        let mut limits = Vec::new();
        for param in self.info.params {
            if self.info.ops.iter().flat_map(|op| op.args).any(|arg| arg.at_most == Some(param.key)) {
                limits.push((param.key, self.range(param).1));
            }
        }
        Roster::new(names, self.info.schema()).with_limits(limits)
    }

    /// Returns the bug flags, with only the flag named after the variant set, if there is one.
    #[must_use]
    pub fn bugs<B: Flags>(&self) -> B {
        if self.are_bugs_off { B::default() } else { B::only(self.variant.id).unwrap_or_default() }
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
