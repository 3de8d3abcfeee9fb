//! The runs that were open before this one, each with all its branches, and saving them as JSON for a reload.

use lab::InputError;
use serde_json::{Value, json};
use session::{Run, Session};

use super::Playground;
use crate::platform::dom;

/// How many previous runs are kept.
const HISTORY_MAX: usize = 4;

/// The runs that the user can go back to.
#[derive(Default)]
pub(super) struct RunHistory {
    /// Newest last.
    runs: Vec<PreviousRun>,
    /// Whether to add the open run when another one replaces it.
    archive_next: bool,
}

struct PreviousRun {
    /// The run as it was opened.
    run: Run,
    state: SessionState,
}

enum SessionState {
    Live(Box<Session>),
    /// Saved before a reload. It is simulated only if the user goes back to it.
    Saved {
        json: Value,
    },
}

impl PreviousRun {
    fn new(session: Session) -> Self {
        Self { run: session.run_as_opened().clone(), state: SessionState::Live(Box::new(session)) }
    }
}

impl RunHistory {
    /// Takes a session that has just been replaced, and keeps it if it was marked for that.
    pub(super) fn on_replaced(&mut self, session: Session) {
        if std::mem::take(&mut self.archive_next) {
            self.runs.push(PreviousRun::new(session));
            let excess = self.runs.len().saturating_sub(HISTORY_MAX);
            self.runs.drain(..excess);
        }
    }
}

impl Playground {
    /// Marks the open run to go into the history when it is replaced.
    pub(super) fn archive(self) {
        self.player.update_value(|player| player.history.archive_next = true);
    }

    /// The same, but only if the run has commands or branches.
    pub fn archive_if_changed(self) {
        if self.read(|session| session.can_undo() || session.branch() != "a") {
            self.archive();
        }
    }

    /// Names the previous run, if there is one, by how it differs from this one: its lab, variant or seed.
    pub fn previous_label(self) -> Option<String> {
        self.player.with_value(|player| {
            let (current, previous) = (player.session.run_as_opened(), &player.history.runs.last()?.run);
            Some(if previous.entry.info.id != current.entry.info.id {
                previous.entry.info.title.to_owned()
            } else if previous.variant.id != current.variant.id {
                previous.variant.title.to_owned()
            } else {
                format!("seed {}", previous.seed)
            })
        })
    }

    /// Returns to the previous run as it was left. The open run becomes the oldest in the history.
    pub fn go_back(self) {
        let Some(previous) = self.player.try_update_value(|player| player.history.runs.pop()).flatten() else { return };
        let session = match previous.state {
            SessionState::Live(session) => Ok(*session),
            SessionState::Saved { json } => Session::of_kept(catalog::catalog(), &json),
        };
        match session {
            Ok(session) => {
                self.pause();
                self.player.update_value(|player| {
                    let current = std::mem::replace(&mut player.session, session);
                    player.history.runs.insert(0, PreviousRun::new(current));
                });
                self.show_session();
            }
            Err(error) => self.report(error.to_string()),
        }
    }

    /// Writes the open run with its branches, and the history, as JSON.
    pub fn save(self) -> Value {
        self.player.with_value(|player| {
            let history = player.history.runs.iter().map(|previous| match &previous.state {
                SessionState::Live(session) => Session::to_kept(session),
                SessionState::Saved { json, .. } => json.clone(),
            });
            json!({"open": Session::to_kept(&player.session), "before": history.collect::<Vec<_>>()})
        })
    }

    /// Restores what [`Playground::save`] wrote. Previous runs whose lab is not loaded are dropped.
    pub fn restore(self, saved: &Value) -> Result<(), InputError> {
        let session = Session::of_kept(catalog::catalog(), &saved["open"])?;
        let history = saved["before"].as_array().into_iter().flatten().filter_map(|json| {
            let run = Run::from_json(catalog::catalog(), &json["run"]).ok()?;
            Some(PreviousRun { run, state: SessionState::Saved { json: json.clone() } })
        });
        let history = history.take(HISTORY_MAX).collect();
        self.pause();
        self.player.update_value(|player| {
            player.session = session;
            player.history.runs = history;
        });
        self.show_session();
        Ok(())
    }

    /// Shows a session that has just replaced another one.
    fn show_session(self) {
        dom::mark_preset_settings(false);
        self.contrast.set(None);
        self.notices.clear();
        self.reset_signals();
        self.publish();
        self.update_crash_link();
    }
}
