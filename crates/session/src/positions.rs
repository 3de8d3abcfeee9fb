//! Sets and checks a run's [positions on a ring](lab::input::positions).

use std::sync::Arc;

use lab::InputError;
use lab::info::PositionInfo;
use lab::input::names::Names;
use serde_json::Value;

use crate::run::Run;

const FIELD: &str = "positions";

impl Run {
    /// Reads the positions from JSON, and checks them.
    pub fn set_positions(&mut self, value: &Value) -> Result<(), InputError> {
        let names = self.initial_names();
        let positions = (self.position_info()?.read)(value, &names).map_err(|error| error.within(FIELD))?;
        self.settings.positions = Some(Arc::new(positions));
        self.check_positions(&names)
    }

    /// Fails if the positions do not fit each other or the other settings. The error has these names.
    pub fn check_positions(&self, names: &Names) -> Result<(), InputError> {
        let Some(positions) = &self.settings.positions else { return Ok(()) };
        (self.position_info()?.check)(positions, self.config(), names).map_err(|rule| InputError::new(FIELD, rule))
    }

    /// Drops the positions of servers that the settings no longer have.
    pub(crate) fn fit_positions(&mut self) {
        let Some(size) = self.entry.info.params.iter().find(|param| param.key == self.entry.info.scenario.size) else {
            return;
        };
        let servers = self.config().count(size);
        if let Some(positions) = &mut self.settings.positions {
            Arc::make_mut(positions).servers.retain(|(server, _)| server.0 < servers);
        }
    }

    pub(crate) fn positions_json(&self, names: &Names) -> Option<Value> {
        Some((self.entry.info.capabilities.positions?.write)(self.settings.positions.as_ref()?, names))
    }

    fn position_info(&self) -> Result<&'static PositionInfo, InputError> {
        let lab = self.entry.info;
        lab.capabilities
            .positions
            .ok_or_else(|| InputError::new(FIELD, format!("{} takes no positions; hash-ring does", lab.id)))
    }
}
