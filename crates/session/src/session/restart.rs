//! Starts a run over for a setting that cannot change while it runs.

use lab::params::{DISTANCE, ParamInfo, Setting};
use sim::{Command, Stamped};

use super::Session;
use crate::Run;

impl Session {
    /// This run from its start, with the present live settings and one more. The faults so far happen again at their times,
    /// unless the setting changes which nodes there are. What the guide's buttons have set is set again at time 0, so that
    /// the guide does not ask for it a second time.
    #[must_use]
    pub fn restarted_with(&self, param: &'static ParamInfo, setting: Setting) -> Run {
        let mut run = Run { end: None, ..self.run() };
        let is_guided = !self.is_free_play() && !self.goal().done.is_empty();
        for (param, setting) in self.live_settings() {
            if !is_guided && param.key != DISTANCE.key && setting != run.settings.get(run.variant.overrides, param) {
                run.settings.put(param, setting);
            }
        }
        run.settings.put(param, setting);
        let (commands, layout) = (std::mem::take(&mut run.commands), std::mem::take(&mut run.layout));
        let keeps_nodes = run.open().is_ok_and(|fresh| fresh.names.len() == self.names.len());
        for stamped in commands.iter().take(self.applied()) {
            if is_guided && matches!(stamped.command, Command::Set { .. }) {
                run.commands.push(Stamped::at(0, stamped.command.clone()));
            }
        }
        if keeps_nodes {
            let is_drag = |command: &Command<_>| self.has_drag_latency() && matches!(command, Command::Move { .. });
            let past = commands.into_iter().take(self.applied());
            run.commands.extend(past.filter(|it| is_replayed(&it.command) || is_drag(&it.command)));
            run.layout = layout;
        }
        run
    }
}

/// Whether a command is a fault or repair of a node or link. Requests and messages belong to the old run.
const fn is_replayed<Op>(command: &Command<Op>) -> bool {
    !matches!(command, Command::Request { .. } | Command::Set { .. } | Command::Message { .. } | Command::Move { .. })
}
