//! Keeps the meaning of a stored run or tour after a default has changed.
//!
//! A changed default raises the formats. Reading an earlier format fills in the old value, so all other code sees an ordinary run,
//! and writing it again keeps its meaning.

use std::borrow::Cow;

use lab::LabInfo;
use lab::info::VariantInfo;
use lab::input::params::{ParamInfo, Settings};
use lab::input::text::normalize;
use toml::de::DeTable;

/// The format that a stored run or tour declares.
#[derive(Clone, Copy, Debug)]
pub enum StoredFormat {
    /// That of a run's file or link.
    Run(u64),
    /// That of a tour.
    Tour(u64),
}

/// A default that has changed, with the first formats that have its new value.
struct ChangedDefault {
    run_format: u64,
    tour_format: u64,
    old: OldValue,
}

enum OldValue {
    Setting {
        lab: &'static str,
        key: &'static str,
        value: &'static str,
        /// The other setting and its value, without which this one has no effect.
        needs: (&'static str, &'static str),
    },
    /// A system has a format of its own. One that declares none had this format, which matters if a component has the `key`.
    SystemFormat { format: u64, key: &'static str },
    /// An alias only named its lab.
    AliasWithoutSettings,
}

const CHANGED_DEFAULTS: [ChangedDefault; 3] = [
    // A bully did not ask the leader that it took for dead.
    ChangedDefault {
        run_format: 9,
        tour_format: 8,
        old: OldValue::Setting {
            lab: "classic-election",
            key: "ask-leader",
            value: "off",
            needs: ("algorithm", "bully"),
        },
    },
    // A health check did the work of a request.
    ChangedDefault { run_format: 9, tour_format: 8, old: OldValue::SystemFormat { format: 1, key: "health" } },
    // `chang-roberts` ran the bully.
    ChangedDefault { run_format: 9, tour_format: 8, old: OldValue::AliasWithoutSettings },
];

impl StoredFormat {
    /// Returns the defaults of this format that have changed since.
    fn old_values(self) -> impl Iterator<Item = &'static OldValue> {
        let is_later = move |change: &&ChangedDefault| match self {
            Self::Run(format) => format < change.run_format,
            Self::Tour(format) => format < change.tour_format,
        };
        CHANGED_DEFAULTS.iter().filter(is_later).map(|change| &change.old)
    }

    /// Whether an alias [selects its algorithm](crate::Run::select_alias) in this format.
    #[must_use]
    pub fn has_alias_settings(self) -> bool {
        !self.old_values().any(|old| matches!(old, OldValue::AliasWithoutSettings))
    }

    /// Returns the text of a system that was stored in this format, with the format that it had if it needs one.
    pub(crate) fn migrate_system(self, text: &str) -> Cow<'_, str> {
        let text = normalize(text);
        for old in self.old_values() {
            if let OldValue::SystemFormat { format, key } = old
                && is_unversioned_with_key(&text, key)
            {
                return format!("format = {format}\n{text}").into();
            }
        }
        text
    }

    /// Names a default that [`Self::migrate`] would fill in, and that affects the run.
    pub(crate) fn changed_default(self, info: &LabInfo, variant: &VariantInfo, settings: &Settings) -> Option<String> {
        self.old_values().find_map(|old| match old {
            OldValue::Setting { lab, key, needs: (needed_key, needed_value), .. } if *lab == info.id => {
                let needed = param_of(info, needed_key);
                let has_effect = needed.parse(needed_value).ok() == Some(settings.get(variant.overrides, needed));
                (has_effect && !settings.has(param_of(info, key))).then(|| format!("the default of {key}"))
            }
            OldValue::SystemFormat { key, .. } if info.takes_system() => {
                is_unversioned_with_key(settings.source.as_deref()?, key)
                    .then(|| format!("the defaults of {key} in the system"))
            }
            _ => None,
        })
    }

    /// Fills in the old defaults of a run that was stored in this format, once its own settings and its system are set.
    pub fn migrate(self, info: &LabInfo, settings: &mut Settings) {
        for old in self.old_values() {
            if let OldValue::Setting { lab, key, value, .. } = old
                && *lab == info.id
            {
                let param = param_of(info, key);
                if !settings.has(param) {
                    settings.put(param, param.parse(value).expect("the old default is valid"));
                }
            }
        }

        if info.takes_system() {
            settings.source = settings.source.as_deref().map(|text| self.migrate_system(text).into());
        }
    }
}

fn param_of(info: &LabInfo, key: &str) -> &'static ParamInfo {
    info.params.iter().find(|param| param.key == key).expect("the lab has the setting")
}

/// Whether a system declares no format, and one of its components has a key.
fn is_unversioned_with_key(text: &str, key: &str) -> bool {
    let Ok(document) = DeTable::parse(text) else { return false };
    let root = document.get_ref();
    let kinds = root.values().filter_map(|kind| kind.get_ref().as_table());
    let mut components = kinds.flat_map(DeTable::values).filter_map(|component| component.get_ref().as_table());
    !root.contains_key("format") && components.any(|component| component.contains_key(key))
}
