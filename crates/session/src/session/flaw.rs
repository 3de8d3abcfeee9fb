//! The settings that a variant decides: those that are its flaw, and those that it ignores.

use lab::InputError;
use lab::input::params::{ParamInfo, Setting, Settings};

use super::Session;
use crate::Run;
use crate::operation::{VNODES_KEY, requested_vnodes};

impl Run {
    /// Whether the variant's code takes no notice of a setting. A control for it would contradict the variant.
    #[must_use]
    pub fn ignores_setting(&self, key: &str) -> bool {
        self.variant.ignored.contains(&key)
    }

    /// The error for a value that is given to such a setting.
    #[must_use]
    pub fn ignored_setting_error(&self, key: &str) -> InputError {
        InputError::new(format!("set.{key}"), format!("has no effect in the variant {}", self.variant.id))
    }
}

impl Session {
    /// Like [`Session::setting`], and also follows a ring's requests for another number of virtual nodes.
    #[must_use]
    pub fn setting_in_force(&self, param: &ParamInfo) -> Setting {
        if param.key == VNODES_KEY
            && let Some(vnodes) = self.applied_commands().iter().rev().find_map(|it| requested_vnodes(&it.command))
        {
            return Setting::number(vnodes);
        }
        self.setting(param)
    }

    /// The settings among `keys` that have an effect, and now have another value than the variant gives them.
    pub(crate) fn departures_from_variant(&self, keys: &[&str]) -> Vec<&'static ParamInfo> {
        let run = &self.run;
        let defaults = Settings::default();
        let departs = |param: &&ParamInfo| {
            keys.contains(&param.key)
                && !run.ignores_setting(param.key)
                && self.setting_in_force(param) != defaults.get(run.variant.overrides, param)
        };
        run.entry.info.params.iter().filter(departs).collect()
    }

    /// Whether the variant's flaw is a setting that has been changed, so that the variant's title no longer describes the run.
    #[must_use]
    pub fn is_flaw_changed(&self) -> bool {
        !self.departures_from_variant(self.run.variant.flaw).is_empty()
    }
}
