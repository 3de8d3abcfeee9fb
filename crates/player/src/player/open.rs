//! Replaces the open run: with another one, with a restart of it, or with one from the history.

use lab::InputError;
use render::layout::reveal::Reveal;
use serde_json::Value;
use session::{Run, Session};

use super::Player;
use crate::catch_up::{Arrival, CatchUp};
use crate::comparison::endless_run;
use crate::event::Output;
use crate::history::History;
use crate::run_view::open_session;

impl Player {
    pub(super) fn open(&mut self, run: &Run, time_us: Option<u64>, archives: bool) -> Result<(), InputError> {
        self.replace(run, archives && self.is_changed())?;
        self.comparison = None;
        self.go_to_start(time_us);
        Ok(())
    }

    /// Opens another run of the same lab. Playback and a comparison continue.
    pub(super) fn restart(&mut self, run: &Run, archives: bool) -> Result<(), InputError> {
        let was_playing = self.playback.is_playing_freely();
        self.replace(run, archives)?;
        self.outputs.push(Output::ClearNotice);
        self.go_to_start(None);
        self.play_if(was_playing);
        Ok(())
    }

    /// Whether the run has commands or branches, and so is worth keeping.
    pub fn is_changed(&self) -> bool {
        self.first.session.can_undo() || self.first.session.branch() != "a"
    }

    /// Whether [`Event::Undo`](crate::Event::Undo) would do anything.
    pub fn can_undo(&self) -> bool {
        self.first.session.can_undo() || self.has_just_restarted()
    }

    /// The open run without its commands.
    pub(super) fn fresh_run(&self) -> Run {
        Run { commands: Vec::new(), ..endless_run(&self.first.session) }
    }

    pub(super) fn reseed(&mut self, seed: Option<u64>) -> Result<(), InputError> {
        let run = self.fresh_run();
        self.restart(&Run { seed: seed.unwrap_or(run.seed + 1), ..run }, true)
    }

    pub(super) fn choose_variant(&mut self, id: &str) -> Result<(), InputError> {
        let variant = self.lab().variant(id)?;
        let mut run = Run { commands: Vec::new(), ..self.first.session.run_with_live_settings() };
        // The new variant decides its own settings.
        for param in self.lab().params.iter().filter(|param| variant.overrides.iter().any(|it| it.0 == param.key)) {
            if !self.first.session.run_as_opened().settings.has(param) {
                run.settings.reset(param);
            }
        }
        // A value that was chosen earlier must not undo its flaw, or stay without a control.
        let decided = [variant.flaw, variant.ignored].concat();
        for param in self.lab().params.iter().filter(|param| decided.contains(&param.key)) {
            run.settings.reset(param);
        }
        if self.lab().takes_system() {
            // An example is another system. The same ids belong to other components, and its summary assumes the default
            // settings. A run from Find a bug, for one, has its scheduled events off.
            run = Run { seed: run.seed, ..Run::of_opening(run.entry)? };
            self.open_stack(&[]);
        }
        run.settings.source = None;
        self.restart(&run.with_variant(variant), true)
    }

    pub(super) fn go_back(&mut self) -> Result<(), InputError> {
        if let Some(previous) = self.history.pop(self.catalog)? {
            let current = self.resume(previous);
            self.history.push_oldest(current);
        }
        Ok(())
    }

    pub(super) fn restore(&mut self, saved: &Value) -> Result<(), InputError> {
        self.resume(Session::of_kept(self.catalog, &saved["open"])?);
        self.history = History::from_json(self.catalog, &saved["before"]);
        if saved["is_partial"] == true {
            let remark = "Only the current branch is back. The other branches and earlier runs were too large to keep.";
            self.outputs.push(Output::Notice(remark.to_owned()));
        }
        self.restore_comparison(saved)
    }

    /// Shows a session where it was left, and returns the one that it replaces.
    fn resume(&mut self, session: Session) -> Session {
        let previous = self.swap_session(session.with_display_names());
        self.comparison = None;
        self.outputs.extend([Output::ClearNotice, Output::RunRestored]);
        self.on_run_changed();
        previous
    }

    fn replace(&mut self, run: &Run, archives: bool) -> Result<(), InputError> {
        let previous = self.swap_session(open_session(run)?);
        if archives {
            self.history.push(previous);
        }
        Ok(())
    }

    fn swap_session(&mut self, mut session: Session) -> Session {
        let is_same_lab = self.lab().id == session.run_as_opened().entry.info.id;
        session.set_reveal(if is_same_lab { self.first.session.reveal().clone() } else { Reveal::default() });
        let [old, new] = [&self.first.session, &session].map(Session::run_as_opened);
        if is_same_lab && old.variant.id == new.variant.id && old.settings == new.settings {
            session.survival.clone_from(&self.first.session.survival);
        }
        self.restarts.clear();
        self.lossy_edits.clear();
        self.halt();
        self.playback.stop_at(None);
        (self.preview, self.explanation, self.aimed) = (None, None, None);
        self.display.on_run_replaced(self.lab(), session.run_as_opened().entry.info);
        self.first.replace_session(session)
    }

    pub(super) fn go_to_start(&mut self, time_us: Option<u64>) {
        let run = self.first.session.run_as_opened();
        // Once the page is ready, programs expect a built-in lab's run to be at its start when their call returns.
        let may_finish_later = self.host.is_starting || run.settings.source.is_some();
        match time_us.max(run.end.as_ref().map(|end| end.time_us)) {
            Some(until_us) if may_finish_later => self.catch_up(CatchUp::new(until_us, Arrival::Start { time_us })),
            _ => self.jump_to_start(time_us),
        }
    }

    pub(super) fn review_recording(&mut self, time_us: Option<u64>, plays: bool) {
        self.catch_up(CatchUp::new(self.lab().capabilities.recorded_until_us, Arrival::Recording { time_us, plays }));
    }

    /// Finishes a replay in slices.
    pub(super) fn arrive(&mut self, arrival: Arrival) {
        match arrival {
            Arrival::Start { time_us } => self.jump_to_start(time_us),
            Arrival::Stay { plays } => {
                self.seek(self.first.session.time_us());
                self.play_if(plays);
            }
            Arrival::Recording { time_us, plays } => {
                let start_us = time_us.or(self.first.session.violation().map(|violation| violation.time_us));
                self.seek(start_us.unwrap_or(0));
                self.playback.stop_at(Some(self.lab().capabilities.recorded_until_us));
                self.play_if(plays && start_us.is_none());
            }
        }
    }

    /// Checks the run against its recorded end, if it has one, and goes to its start.
    fn jump_to_start(&mut self, time_us: Option<u64>) {
        let session = &mut self.first.session;
        let has_end = session.run_as_opened().end.is_some();
        let divergence = if has_end { session.check_end().err() } else { None };
        let mut remarks = if divergence.is_some() {
            session.run_as_opened().remarks_on_divergence()
        } else {
            session.remarks_at_end()
        };
        match time_us {
            Some(time_us) => session.seek(time_us),
            None if has_end => {}
            None => session.go_to_opening(),
        }
        if let Some(it) = divergence {
            remarks.insert(0, format!("This run differs from its recording from step {} on: {}", it.step, it.what));
            self.outputs.push(Output::Error(remarks.join(". ")));
        } else if !remarks.is_empty() {
            self.outputs.push(Output::Notice(remarks.join(". ")));
        }
        self.on_run_changed();
    }
}
