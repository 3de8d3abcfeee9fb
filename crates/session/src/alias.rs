//! Applies the settings that a lab's alias stands for: `chang-roberts` is the ring election, not the bully.

use lab::input::params::{ParamInfo, Setting};

use crate::run::Run;

impl Run {
    /// Returns the settings that a name of the lab selects, except those that the variant decides.
    #[must_use]
    pub fn alias_settings(&self, name: &str) -> Vec<(&'static ParamInfo, Setting)> {
        let info = self.entry.info;
        let Some((_, settings)) = info.listing.alias_settings.iter().find(|(alias, _)| *alias == name) else {
            return Vec::new();
        };

        let mut selected = Vec::new();
        for (key, text) in *settings {
            let param = info.params.iter().find(|param| param.key == *key).expect("an alias sets a parameter");
            if self.variant.overrides.iter().all(|(overridden, _)| overridden != key) {
                selected.push((param, param.parse(text).expect("an alias has valid settings")));
            }
        }
        selected
    }

    /// Returns those of the [name's settings](Self::alias_settings) in which the run differs.
    #[must_use]
    pub fn alias_changes(&self, name: &str) -> Vec<(&'static ParamInfo, Setting)> {
        let mut settings = self.alias_settings(name);
        settings.retain(|(param, value)| self.settings.get(&[], param) != *value);
        settings
    }

    /// Selects the algorithm that a name of the lab stands for. Call it after choosing the variant, and before the user's settings.
    pub fn select_alias(&mut self, name: &str) {
        for (param, value) in self.alias_changes(name) {
            self.settings.put(param, value);
        }
    }
}
