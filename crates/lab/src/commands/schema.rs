//! The parameters and operations that a lab's commands can name.

use sim::ParamKey;

use super::ops::OpInfo;
use crate::input::error::InputError;
use crate::input::params::ParamInfo;

/// The part of a [`LabInfo`](crate::LabInfo) that commands depend on.
#[derive(Clone, Copy, Debug)]
pub struct Schema {
    pub(crate) params: &'static [ParamInfo],
    pub(crate) ops: &'static [OpInfo],
    pub(crate) has_network: bool,
}

impl Schema {
    /// Finds a parameter by its command key.
    pub fn param_set_by(&self, key: ParamKey) -> Option<&'static ParamInfo> {
        self.params.iter().find(|param| param.id() == key)
    }

    /// Finds a live parameter by name.
    pub fn live_param(&self, key: &str) -> Result<&'static ParamInfo, InputError> {
        let live = || self.params.iter().filter(|param| param.live);
        live().find(|param| param.key == key).ok_or_else(|| {
            let known: Vec<_> = live().map(|param| param.key).collect();
            let problem = match (known.is_empty(), self.params.iter().any(|param| param.key == key)) {
                (true, _) => "this lab has no parameter that can be changed during a run".to_owned(),
                (_, true) => format!("{key} cannot be changed during a run; expected one of {}", known.join(", ")),
                (_, false) => {
                    format!(
                        "unknown parameter \"{key}\"; those that can be changed during a run are {}",
                        known.join(", ")
                    )
                }
            };
            InputError::new("key", problem)
        })
    }
}
