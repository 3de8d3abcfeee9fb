//! Moves the runs through time, and refreshes their views.

use std::collections::VecDeque;

use render::interaction::emphasis::Emphasis;
use session::Session;

use super::Player;
use crate::caption::remark;
use crate::catch_up::{Arrival, CatchUp, Progress};
use crate::comparison::Side;
use crate::event::{Output, Task, Timer};
use crate::playback::{FRAME_MS_MAX, STEPS_PER_FRAME};
use crate::story::SCRUB_MS;

/// The most notes that one event reports. The oldest are dropped.
const NOTES_MAX: usize = 1_000;
/// The most that automatic pacing speeds up while the guide waits for the reader, so that an idle run does not race ahead.
const IDLE_FACTOR_MAX: f64 = 2.0;

impl Player {
    pub(super) fn pause(&mut self) {
        self.halt();
        self.first.captions.on_pause();
        self.refresh_keeping_emphasis();
    }

    /// Pauses without refreshing the views.
    pub(super) fn halt(&mut self) {
        self.playback.pause();
        self.pointer.on_pause();
    }

    pub(super) fn play_if(&mut self, plays: bool) {
        if plays {
            self.playback.play();
        }
    }

    pub(super) fn step(&mut self, count: u64) {
        let from = self.first.session.step_count();
        self.halt();
        for _ in 0..count {
            if !self.first.session.step() {
                break;
            }
        }
        self.report_notes(from);
        self.refresh();
    }

    pub(super) fn seek(&mut self, time_us: u64) {
        self.halt();
        self.first.session.seek(time_us);
        self.refresh();
    }

    pub(super) fn seek_step(&mut self, side: Side, step: u64) {
        let Some((run, _)) = self.side_mut(side) else { return };
        run.session.seek_step(step);
        // The two runs share their times, but not their step numbers.
        if side == Side::Second {
            let time_us = run.session.time_us();
            self.first.session.seek(time_us);
        }
        self.halt();
        self.refresh();
    }

    pub(super) fn seek_in_slices(&mut self, time_us: u64) {
        let explored_us = self.first.session.explored_us();
        self.seek(time_us.min(explored_us));
        if time_us > explored_us {
            self.catch_up(CatchUp::new(time_us, Arrival::Stay { plays: false }));
        } else if self.first.session.has_move_ahead() {
            self.remark(remark::rewound(time_us));
        }
    }

    /// Runs one slice of a replay, and schedules the next.
    pub(super) fn catch_up(&mut self, mut replay: CatchUp) {
        match replay.run_slice(&mut self.first.session) {
            Progress::Arrived => return self.arrive(replay.arrival),
            Progress::Unfinished => {
                self.delays_ready = replay.delays_ready(&self.first.session);
                self.set_timer(0.0, Task::CatchUp(replay));
            }
            Progress::OutOfSlices => self.outputs.push(Output::Notice(format!(
                "This run is long, so it opens before its end at {} s. Press Play to continue.",
                replay.until_us.div_ceil(1_000_000)
            ))),
        }
        self.refresh();
    }

    pub(super) fn set_timer(&mut self, after_ms: f64, task: Task) {
        self.outputs.push(Output::SetTimer { after_ms, timer: Timer(task) });
    }

    pub(super) fn on_timer(&mut self, Timer(task): Timer) {
        let now_ms = self.host.now_ms;
        match task {
            Task::CatchUp(replay) => {
                self.delays_ready = false;
                if !self.playback.is_playing() && !replay.is_interrupted(&self.first.session) {
                    self.catch_up(replay);
                }
            }
            // Other events end it too, so `end_nudge` has seen to it.
            Task::EndNudge { .. } => {}
            Task::EndPaneInterval => self.pane_preview.is_waiting = false,
            Task::EndScrub { side, jumped_ms } => {
                if let Some((run, _)) = self.side_mut(side)
                    && run.story.ends_scrub(jumped_ms)
                {
                    run.update_story(now_ms);
                }
            }
        }
    }

    pub(super) fn frame(&mut self) {
        if self.plays_visibly() {
            self.play_frame();
        }
        if self.first.captions.answers.is_busy() {
            let now_ms = self.host.now_ms;
            let elapsed_ms = now_ms - std::mem::replace(&mut self.experiment_ms, now_ms);
            self.first.run_experiment(
                &mut self.surfaces[0],
                now_ms,
                elapsed_ms.min(FRAME_MS_MAX),
                self.playback.is_playing(),
            );
        }
        for (run, surface) in self.sides_mut().filter(|(_, surface)| surface.is_gliding()) {
            run.rebuild_stage(surface);
        }
        for side in [Side::First, Side::Second] {
            self.show_dragged(side);
        }
    }

    fn play_frame(&mut self) {
        let (now_ms, from_step) = (self.host.now_ms, self.first.session.step_count());
        let (shown_us, elapsed_ms) = (self.playback.shown_us(), self.playback.begin_frame(now_ms));
        let mut until_us = match self.rest_us() {
            Some(rest_us) => (shown_us + self.hand_frame_length_us(rest_us, elapsed_ms)).min(rest_us).max(shown_us),
            None => (shown_us + self.frame_length_us(elapsed_ms)).min(self.playback.limit_us()),
        };
        if let Some(end_us) = self.figure_end_us() {
            until_us = until_us.min(end_us as f64).max(shown_us);
        }
        if let Some(comparison) = &mut self.comparison {
            until_us = advance(&mut comparison.second.session, until_us).max(shown_us).min(until_us);
        }
        self.playback.end_frame(advance(&mut self.first.session, until_us));
        self.report_notes(from_step);
        for (run, _) in self.sides_mut() {
            run.emphasis.advance(elapsed_ms);
            run.captions.advance(elapsed_ms);
        }
        if self.end_figure_scene_if_due() {
            return;
        }
        self.rest_if_due();
        if !self.playback.is_playing() {
            return self.pause();
        }
        let is_fast_forward = self.is_fast_forward();
        for (run, surface) in self.sides_mut() {
            run.refresh_frame(surface, now_ms, is_fast_forward);
        }
        if self.host.wants_verdicts && self.first.session.step_count() != from_step {
            self.first.update_verdicts();
        }
        self.follow_stage();
    }

    /// The simulated time that a frame covers, with automatic pacing and the pointer's slowdown.
    fn frame_length_us(&mut self, elapsed_ms: f64) -> f64 {
        let (shown_us, speed) = (self.playback.shown_us(), self.playback.speed());
        let is_motion_reduced = self.host.prefers_reduced_motion;
        self.pointer.on_frame(&self.first.messages(is_motion_reduced), shown_us, speed, self.host.now_ms);
        // Of two runs side by side, neither may hold or hurry the other.
        let is_held =
            self.comparison.is_none() && self.playback.is_auto_paced() && self.first.captions.holds_playback();
        if is_held || self.playback.is_lingering() {
            return 0.0;
        }
        let paced = if self.comparison.is_some() { 1.0 } else { self.pace_factor(elapsed_ms) };
        let hurried = self.first.captions.answers.hurry_factor(shown_us, speed);
        let factor = hurried.map_or(paced, |hurried| paced.max(hurried));
        let length_us = elapsed_ms * 1_000.0 * self.pointer.slow_down(speed * factor, elapsed_ms, is_motion_reduced);
        if factor > 1.0
            && let Some(next_us) = self.first.session.next_event_us()
        {
            // A skip stops at the next event, which may send a message that should be seen.
            return length_us
                .min((next_us as f64 - shown_us).max(elapsed_ms * 1_000.0 * speed * hurried.unwrap_or(1.0)));
        }
        length_us
    }

    fn pace_factor(&mut self, elapsed_ms: f64) -> f64 {
        let factor_max = match self.first.session.next_event_us() {
            None => 1.0,
            Some(_) if self.first.captions.awaits_reader() => IDLE_FACTOR_MAX,
            Some(_) => f64::INFINITY,
        };
        let factor = self.playback.pace_factor(self.first.stage(), elapsed_ms).min(factor_max);
        if self.playback.is_auto_paced() {
            factor.min(self.first.captions.pace_factor_max(self.playback.shown_us(), self.playback.speed()))
        } else {
            factor
        }
    }

    pub(super) fn release_callout(&mut self) {
        self.first.captions.interrupt();
        self.refresh_keeping_emphasis();
    }

    /// Refreshes all views. While the run is paused, as after a seek, no emphasis carries over from earlier moments.
    pub(super) fn refresh(&mut self) {
        let is_paused = !self.playback.is_playing();
        for (run, _) in self.sides_mut() {
            run.captions.interrupt();
            if is_paused {
                run.emphasis = Emphasis::default();
            }
        }
        self.refresh_keeping_emphasis();
    }

    /// Refreshes all views, and keeps the marks on changed values and a lingering callout.
    fn refresh_keeping_emphasis(&mut self) {
        self.refresh_side(Side::First);
        self.playback.jump_to(self.first.session.time_us(), self.first.stage());
        self.follow_stage();
        self.refresh_comparison();
    }

    pub(super) fn refresh_side(&mut self, side: Side) {
        let now_ms = self.host.now_ms;
        let Some((run, surface)) = self.side_mut(side) else { return };
        run.refresh(surface, now_ms);
        if run.is_scrubbing() {
            self.set_timer(SCRUB_MS, Task::EndScrub { side, jumped_ms: now_ms });
        }
    }

    /// Updates the state that refers to the first run's present moment.
    fn follow_stage(&mut self) {
        let session = &self.first.session;
        self.display.selected.take_if(|selection| !selection.is_on(self.first.stage()));
        self.explanation.take_if(|explanation| session.violation().as_ref() != Some(&explanation.violation));
        if let Some(preview) = &mut self.preview {
            preview.follow(session.time_us());
        }
    }

    /// Reports the notes of the steps after `from_step`, if the host wants them.
    pub(super) fn report_notes(&mut self, from_step: u64) {
        if !self.host.wants_notes {
            return;
        }
        let (session, mut notes) = (&self.first.session, VecDeque::new());
        for note in (from_step + 1..=session.step_count()).flat_map(|step| session.notes(step)) {
            if notes.len() == NOTES_MAX {
                notes.pop_front();
            }
            notes.push_back(Output::Note(note));
        }
        self.outputs.extend(notes);
    }
}

/// Simulates one frame's worth of steps toward a time, and returns the time that it reached.
fn advance(session: &mut Session, until_us: f64) -> f64 {
    if session.advance(until_us as u64, STEPS_PER_FRAME) { until_us } else { session.time_us() as f64 }
}
