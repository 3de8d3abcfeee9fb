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

    pub fn live_param(&self, key: &str) -> Result<&'static ParamInfo, InputError> {
        let found = self.params.iter().find(|param| param.key == key);
        if let Some(param) = found
            && param.live
        {
            return Ok(param);
        }

        let live: Vec<_> = self.params.iter().filter(|param| param.live).map(|param| param.key).collect();
        let problem = if live.is_empty() {
            "this lab has no parameter that can be changed during a run".to_owned()
        } else if found.is_some() {
            format!("{key} cannot be changed during a run; expected one of {}", live.join(", "))
        } else {
            format!("unknown parameter \"{key}\"; those that can be changed during a run are {}", live.join(", "))
        };
        Err(InputError::new("key", problem))
    }
}
