//! Starts a run over for a setting that cannot change while it runs.

use lab::params::{DISTANCE, ParamInfo, Setting};
use sim::Command;

use super::Session;
use crate::Run;

impl Session {
    /// This run from its start, with the present live settings and one more. The faults so far happen again at their times,
    /// unless the setting changes which nodes there are.
    #[must_use]
    pub fn restarted_with(&self, param: &'static ParamInfo, setting: Setting) -> Run {
        let mut run = Run { end: None, ..self.run() };
        for (param, setting) in self.live_settings() {
            if param.key != DISTANCE.key && setting != run.settings.get(run.variant.overrides, param) {
                run.settings.put(param, setting);
            }
        }
        run.settings.put(param, setting);
        let (commands, layout) = (std::mem::take(&mut run.commands), std::mem::take(&mut run.layout));
        if run.open().is_ok_and(|fresh| fresh.names.len() == self.names.len()) {
            run.commands = commands.into_iter().take(self.applied()).filter(|it| is_replayed(&it.command)).collect();
            run.layout = layout;
        }
        run
    }
}

/// Whether a command is a fault or repair of a node or link. Requests and messages belong to the old run.
const fn is_replayed<Op>(command: &Command<Op>) -> bool {
    !matches!(command, Command::Request { .. } | Command::Set { .. } | Command::Message { .. } | Command::Move { .. })
}
