//! Display options: switches that change a lab's picture, and never its run.
//!
//! Users set them like parameters, but no protocol sees them, and no search varies them.

use std::rc::Rc;

use sim::ParamKey;

use super::RunConfig;
use crate::input::params::{ParamInfo, switch};

/// Declares a display option. List it in [`LabInfo::params`](super::LabInfo::params).
#[must_use]
pub const fn display_option(key: &'static str, title: &'static str, on: bool) -> ParamInfo {
    ParamInfo { is_display_option: true, ..switch(key, title, on) }
}

/// The values of a lab's display options at one moment of a run.
#[derive(Clone, Debug)]
pub struct DisplayOptions(Rc<[(ParamKey, bool)]>);

impl DisplayOptions {
    /// The values at the start of a run.
    #[must_use]
    pub fn of(run: RunConfig<'_>) -> Self {
        let options = run.info.params.iter().filter(|param| param.is_display_option);
        Self(options.map(|option| (option.id(), run.count(option) != 0)).collect())
    }

    /// Whether an option is on.
    #[must_use]
    pub fn is_on(&self, option: &ParamInfo) -> bool {
        self.0.contains(&(option.id(), true))
    }

    /// Whether a `set` command would change an option.
    pub(crate) fn would_set(&self, key: ParamKey, (value, _): (u64, u64)) -> bool {
        self.0.contains(&(key, value == 0))
    }

    /// Applies a `set` command. The key of any other parameter is ignored.
    pub(crate) fn set(&mut self, key: ParamKey, value: (u64, u64)) {
        if self.would_set(key, value) {
            self.0 = self.0.iter().map(|&(other, is_on)| (other, if other == key { !is_on } else { is_on })).collect();
        }
    }
}
