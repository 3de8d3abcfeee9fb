//! The runs that were open before this one, as they were left, with all their branches; and all of them as data, for when the
//! page is loaded again.

use lab::InputError;
use serde_json::{Value, json};
use session::{Run, Session};

use super::Playground;
use crate::loader::codec::Codec;
use crate::platform::dom;

/// Most runs that are kept.
const KEPT_MAX: usize = 4;

/// Runs that one can go back to, the newest last.
#[derive(Default)]
pub(super) struct Kept {
    runs: Vec<Before>,
    /// Whether the one that is open is to be kept when another one takes its place.
    next: bool,
}

/// A run that was open before.
struct Before {
    /// As it was opened.
    run: Run,
    work: Work,
}

/// What was done with it.
enum Work {
    Here(Box<Session>),
    /// From before the page was loaded again: it is simulated once somebody goes back to it.
    Data {
        kept: Value,
        reopen: fn(&Value) -> Result<Session, InputError>,
    },
}

impl Before {
    fn new(session: Session) -> Self {
        Self { run: session.run_as_opened().clone(), work: Work::Here(Box::new(session)) }
    }
}

impl Kept {
    /// Another run has taken the place of this one.
    pub(super) fn keep(&mut self, before: Session) {
        if std::mem::take(&mut self.next) {
            self.runs.push(Before::new(before));
            let excess = self.runs.len().saturating_sub(KEPT_MAX);
            self.runs.drain(..excess);
        }
    }
}

impl Playground {
    /// The run that is open can be gone back to, once another one has taken its place.
    pub fn keep(self) {
        self.player.update_value(|player| player.kept.next = true);
    }

    /// The same, if anybody has done anything to it.
    pub fn keep_work(self) {
        if self.read(|session| session.can_undo() || session.branch() != "a") {
            self.keep();
        }
    }

    /// What sets the run apart that was open before this one: its lab, its variant or its seed; none where none is kept.
    pub fn before(self) -> Option<String> {
        self.player.with_value(|player| {
            let (now, before) = (player.session.run_as_opened(), &player.kept.runs.last()?.run);
            Some(if before.entry.info.id != now.entry.info.id {
                before.entry.info.title.to_owned()
            } else if before.variant.id != now.variant.id {
                before.variant.title.to_owned()
            } else {
                format!("seed {}", before.seed)
            })
        })
    }

    /// Goes back to the run that was open before, as it was left. One can go back to this one in turn.
    pub fn go_back(self) {
        let Some(before) = self.player.try_update_value(|player| player.kept.runs.pop()).flatten() else { return };
        let session = match before.work {
            Work::Here(session) => Ok(*session),
            Work::Data { kept, reopen } => reopen(&kept),
        };
        match session {
            Ok(session) => {
                self.pause();
                self.player.update_value(|player| {
                    let now = std::mem::replace(&mut player.session, session);
                    player.kept.runs.insert(0, Before::new(now));
                });
                self.show_session();
            }
            Err(error) => self.report(error.to_string()),
        }
    }

    /// The run with its branches, and those that were open before it, as data.
    pub fn work(self, codec: Codec) -> Value {
        self.player.with_value(|player| {
            let before = player.kept.runs.iter().map(|before| match &before.work {
                Work::Here(session) => (codec.save)(session),
                Work::Data { kept, .. } => kept.clone(),
            });
            json!({"open": (codec.save)(&player.session), "before": before.collect::<Vec<_>>()})
        })
    }

    /// Opens what [`Playground::work`] has made. A run from before whose lab is not here is left.
    pub fn open_work(self, work: &Value, codec: Codec) -> Result<(), InputError> {
        let session = (codec.restore)(&work["open"])?;
        let before = work["before"].as_array().into_iter().flatten().filter_map(|kept| {
            let run = (codec.read)(&kept["run"]).ok()?;
            Some(Before { run, work: Work::Data { kept: kept.clone(), reopen: codec.restore } })
        });
        let before = before.take(KEPT_MAX).collect();
        self.pause();
        self.player.update_value(|player| {
            player.session = session;
            player.kept.runs = before;
        });
        self.show_session();
        Ok(())
    }

    /// Shows a session that has taken the place of another one.
    fn show_session(self) {
        dom::mark_preset_settings(false);
        self.contrast.set(None);
        self.notices.clear();
        self.make_room();
        self.publish();
        self.remember();
    }
}
