//! Adds servers to the hash ring, and keeps the user's ring when a setting restarts the run.

use lab::InputError;
use lab::commands::{NamedCommand, NamedOp};
use lab::input::params::{ParamInfo, Setting};
use lab::prelude::Command;
use session::{Run, Session};
use view::lens::ring::Query;
use view::{Condition, Picture};

use super::Player;

impl Player {
    /// Adds a spare machine to the ring, or else a new one.
    pub(super) fn add_server(&mut self) -> Result<(), InputError> {
        let session = &self.first.session;
        if self.first.stage().overlay().is_some() {
            // A peer joins by itself.
            return self.execute(&NamedCommand::AddNode(format!("n{}", session.processes().len() + 1)));
        }
        let Some(ring) = session.ask(&Query { known: None, key: None }) else { return Ok(()) };
        let join =
            |name: &str| NamedCommand::Request { node: ring.admin.clone(), op: NamedOp::new("add-server").text(name) };
        let spare = ring.servers.iter().find(|server| {
            server.condition == Condition::Up
                && ring.planned().member(&server.name).is_none()
                && !was_asked_to_join(session, &server.name)
        });
        if let Some(server) = spare {
            return self.execute(&join(&server.name));
        }
        let numbers = ring.servers.iter().filter_map(|server| server.name.trim_start_matches('n').parse::<u32>().ok());
        let name = format!("n{}", numbers.max().unwrap_or(0) + 1);
        self.execute_all(&[NamedCommand::AddNode(name.clone()), join(&name)])
    }

    /// The run so far with another setting, if it is a ring that the user has changed. A plain restart would drop the requests
    /// that built the ring.
    pub(super) fn edited_ring_with(&self, param: &'static ParamInfo, setting: Setting) -> Option<Run> {
        let session = &self.first.session;
        if self.lab().opening.picture != Picture::Ring || session.applied() == 0 {
            return None;
        }
        let mut run = Run { end: None, ..session.run() };
        run.settings.put(param, setting);
        run.commands.truncate(session.applied());
        // The new run has other messages.
        run.commands.retain(|stamped| !matches!(stamped.command, Command::Message { .. }));
        let node_count = |run: &Run| (run.entry.names)(run.config()).len();
        (node_count(&run) == node_count(session.run_as_opened())).then_some(run)
    }
}

/// Whether the latest request about a server's membership was to add it. The ring changes one server at a time, so it may
/// still be waiting for its turn.
fn was_asked_to_join(session: &Session, server: &str) -> bool {
    let run = session.run();
    let latest = run.commands.iter().take(session.applied()).rev().find_map(|stamped| match &stamped.command {
        Command::Request { op, .. } if op["add-server"] == server => Some(true),
        Command::Request { op, .. } if op["remove-server"] == server => Some(false),
        _ => None,
    });
    latest == Some(true)
}
