//! Runs the player in a browser: the frame loop, timers, the canvases and the events for scripts.

use std::rc::Rc;

use lab::InputError;
use player::{Changes, Event, Host, Output, Player, StageChange};
use serde_json::json;
use session::Session;
use view::Theme;

use super::Playground;
use super::publish::publish;
use crate::platform::api::{self, Topic};
use crate::platform::canvas::Painter;
use crate::platform::frame::FrameLoop;
use crate::platform::{crash, dom, media, theme, timers};

/// Draws a picture that has replaced the stage, as a standalone SVG.
type SvgExporter = Rc<dyn Fn(Theme) -> String>;

/// Totals over some frames of playback.
#[derive(Clone, Copy, Debug, Default)]
pub struct FrameStats {
    pub frames: u32,
    pub steps: u64,
    pub script_ms: f64,
}

/// The browser's resources. The arrays have one element for each side.
#[derive(Default)]
pub(super) struct Runtime {
    sides: Option<[Playground; 2]>,
    painters: [Option<Painter>; 2],
    exporters: [Option<SvgExporter>; 2],
    frames: Option<FrameLoop>,
    stats: FrameStats,
}

impl Runtime {
    pub(super) fn connect(first: Playground, second: Playground) {
        first.runtime.update_value(|runtime| {
            runtime.sides = Some([first, second]);
            runtime.frames = Some(FrameLoop::new(move |now_ms| first.frame(now_ms)));
        });
    }
}

impl Playground {
    /// The handles of the first and the second side.
    pub fn sides(self) -> [Self; 2] {
        self.runtime.with_value(|runtime| runtime.sides).expect("`Playground::new` connects the sides")
    }

    pub(super) fn dispatch(self, event: Event, now_ms: f64) -> Result<(), InputError> {
        let host = Host {
            now_ms,
            prefers_reduced_motion: media::prefers_reduced_motion(),
            is_starting: api::is_starting(),
            wants_notes: api::has_listener(Topic::Note),
            wants_verdicts: api::has_listener(Topic::Verdict),
        };
        let Some(update) = self.player.try_update_value(|player| player.handle(self.side, event, host)) else {
            return Ok(());
        };
        let [first, second] = self.sides();
        self.player.with_value(|player| publish([first, second], player, &update));
        for (side, changes) in [(first, update.first), (second, update.second)] {
            if changes.stage != StageChange::Nothing {
                side.repaint(|_| {});
            }
        }
        self.runtime.with_value(|runtime| match &runtime.frames {
            Some(frames) if self.query(Player::wants_frames) => frames.start(),
            Some(frames) => frames.stop(),
            None => {}
        });
        api::delay_ready(self.query(Player::delays_ready));
        // Nothing is borrowed from here on, so a script's listener may send events of its own.
        first.emit_changes(update.first);
        for output in update.outputs {
            first.perform(output);
        }
        update.result
    }

    fn emit_changes(self, changes: Changes) {
        if changes.labels {
            api::emit_step(move || self.read(|it| json!({"step": it.step_count(), "time_us": it.time_us()})));
        }
        if changes.verdicts {
            api::emit(Topic::Verdict, || json!(self.verdicts.get_untracked()));
        }
        if changes.branch {
            api::emit(Topic::Branch, || json!({"branch": self.read(Session::branch)}));
        }
    }

    fn perform(self, output: Output) {
        match output {
            Output::SetTimer { after_ms, timer } => timers::after_ms(after_ms, move || self.send(Event::Timer(timer))),
            Output::Error(problem) => self.notices.report(problem),
            Output::Notice(remark) => self.notices.problem.set(Some(remark)),
            Output::ClearNotice => self.notices.clear(),
            Output::Announce(text) => self.notices.announcement.set(text),
            Output::Note(note) => api::emit(Topic::Note, || json!(note)),
            Output::RunChanged => {
                if let Ok(url) = self.recovery_url() {
                    crash::remember_link(url);
                }
            }
            Output::RunRestored => dom::mark_preset_settings(false),
        }
    }

    fn frame(self, now_ms: f64) {
        let (began_ms, from_step) = (timers::now_ms(), self.read(Session::step_count));
        // A frame is never refused.
        let _ = self.dispatch(Event::Frame, now_ms);
        self.runtime.update_value(|Runtime { stats, .. }| {
            stats.frames += 1;
            stats.steps += self.read(Session::step_count).saturating_sub(from_step);
            stats.script_ms += timers::now_ms() - began_ms;
        });
    }

    /// Returns the totals since the previous call.
    pub fn take_frame_stats(self) -> FrameStats {
        self.runtime.try_update_value(|runtime| std::mem::take(&mut runtime.stats)).unwrap_or_default()
    }

    /// Sets or removes this side's canvas.
    pub fn set_painter(self, painter: Option<Painter>) {
        self.runtime.update_value(|runtime| runtime.painters[self.side as usize] = painter);
        self.repaint(|_| {});
    }

    /// Paints this side's canvas, after `prepare` has adapted it to a new size or theme.
    pub fn repaint(self, prepare: fn(&mut Painter)) {
        self.runtime.update_value(|runtime| {
            let Some(painter) = &mut runtime.painters[self.side as usize] else { return };
            prepare(painter);
            self.player.with_value(|player| {
                let run = player.run(self.side);
                if let Some(layout) = run.layout() {
                    painter.is_above_veil = !run.session().reveal().annotations.highlights.is_empty();
                    painter.draw(run.stage(), layout, player.playback().shown_us(), player.display().zoom);
                }
            });
        });
    }

    /// Makes [`Playground::export_svg`] draw another picture, or the stage again.
    pub fn set_exporter(self, exporter: Option<SvgExporter>) {
        self.runtime.update_value(|runtime| runtime.exporters[self.side as usize] = exporter);
    }

    /// The picture on the stage, as a standalone SVG.
    pub fn export_svg(self) -> String {
        let theme = if theme::is_dark() { Theme::Dark } else { Theme::Light };
        match self.runtime.with_value(|runtime| runtime.exporters[self.side as usize].clone()) {
            Some(export) => export(theme),
            None => self.query(|player| player.to_svg(theme)),
        }
    }
}
