//! Reads and changes a single setting, for the controls on the stage.

use lab::command::NamedCommand;
use lab::params::{ParamInfo, Setting};
use serde_json::Value;

use super::Playground;

impl Playground {
    /// The value of a parameter at the current moment. Tracks the run.
    pub fn setting(self, param: &ParamInfo) -> Setting {
        self.revision.track();
        self.read(|session| {
            let run = session.run_as_opened();
            let live = session.live_settings().into_iter().find(|(live, _)| live.key == param.key);
            live.map_or_else(|| run.settings.get(run.variant.overrides, param), |(_, setting)| setting)
        })
    }

    /// Changes a live parameter with a command. Any other parameter restarts the run: see `Session::restarted_with`.
    pub fn change_setting(self, param: &'static ParamInfo, setting: Setting) {
        if param.live {
            let value = match param.to_json(setting) {
                Value::String(text) => text,
                number => number.to_string(),
            };
            return self.execute(&NamedCommand::Set { key: param.key, value });
        }
        let run = self.read(|session| session.restarted_with(param, setting));
        match run.open() {
            Ok(_) => {
                self.archive_if_changed();
                self.restart(&run);
            }
            Err(error) => self.report(error.to_string()),
        }
    }
}
