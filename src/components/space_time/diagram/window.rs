//! The visible range of the diagram. It scrolls with the run until the user pans or zooms.

use render::diagrams::space_time::{Axis, Now, Plot, SPAN_MIN, Viewport};
use session::diagram_sheet;
use view::geometry::Size;
use view::lens::space_time::DotId;

use super::DiagramView;
use crate::app::use_app;
use crate::platform::events::Guard;
use crate::platform::frame::FrameLoop;
use crate::reactive::{Effect, Memo};

/// A diagram opens with about this many events in it.
const EVENTS_AT_FIRST: usize = 60;
/// Of the window that follows the run, this much is behind the present moment.
const BEHIND: f64 = 0.86;

/// The present moment on the axis, and its step.
pub(super) type Present = Memo<Now>;

impl DiagramView {
    /// Follows playback in every frame. The present stands still in a shortened pause, and then nothing is drawn again.
    pub(super) fn track_present(self) -> Present {
        let state = self.state;
        let frames = FrameLoop::new(move |_| state.follow());
        Effect::new({
            let frames = frames.clone();
            move |_| if state.playground.playing.get() { frames.start() } else { frames.stop() }
        });
        Guard::new(move || frames.end()).keep();
        Memo::new(move |_| {
            state.version.track();
            state.now_us.track();
            state.playground.revision.track();
            state.with_plot(&self.viewport_now(), |plot| plot.now)
        })
    }

    /// Scrolls during playback, and to the target of a seek.
    pub(super) fn follow_present(self, now: Present) {
        let state = self.state;
        Effect::new(move |_| {
            state.version.track();
            now.track();
            // The diagram does not scroll away under a drag.
            if self.drag.with(Option::is_none) {
                self.catch_up();
            }
        });
        Effect::new(move |_| {
            state.playground.time_us.track();
            state.version.track();
            if !state.playground.playing.get_untracked() {
                self.see_now();
            }
        });
    }

    /// Chooses the window again on request, and when the old one has lost its meaning.
    pub(super) fn reopen_on_changes(self) {
        let (state, script_loads) = (self.state, use_app().script_loads);
        Effect::new(move |before: Option<()>| match state.shows.get() {
            _ if before.is_none() => {}
            Some(dot) => self.reveal(dot),
            None => self.open(),
        });
        // A window that the user has chosen survives a change of the run's past.
        Effect::new(move |_| {
            state.beginnings.track();
            if self.whole.get_untracked() && self.size.get_untracked() != Size::new(0.0, 0.0) {
                self.open();
            }
        });
        Effect::new(move |before: Option<(Axis, bool, u32)>| {
            let now = (state.axis.get(), self.upright.get(), script_loads.get());
            if before.is_some_and(|before| before != now) {
                self.open();
            }
            now
        });
    }

    pub(super) fn viewport(self) -> Viewport {
        self.upright.track();
        let Size { width, height } = self.size.get();
        let (from, span) = self.window.get();
        self.box_of(width, height, from, span)
    }

    pub(super) fn viewport_now(self) -> Viewport {
        let Size { width, height } = self.size.get_untracked();
        let (from, span) = self.window.get_untracked();
        self.box_of(width, height, from, span)
    }

    pub(super) fn box_of(self, width: f64, height: f64, from: f64, span: f64) -> Viewport {
        let upright = self.upright.get_untracked();
        let is_conversation = self.state.is_conversation.get_untracked();
        let empty = self
            .state
            .with(|diagram| Viewport::new(Size::new(width, height), upright, &diagram.processes, is_conversation));
        Viewport { from, until: from + span, ..empty }
    }

    /// Shows a window of the user's choice, but never one beside the run.
    pub(super) fn set(self, viewport: Viewport) {
        let viewport = viewport.clamped(self.state.with_plot(&viewport, |plot| plot.extent()));
        self.follows.set(false);
        self.whole.set(false);
        self.window.set((viewport.from, (viewport.until - viewport.from).max(SPAN_MIN)));
    }

    /// Shows as much as before, from this moment on.
    pub(super) fn look_at(self, from: f64) {
        let viewport = self.viewport_now();
        self.set(Viewport { from, until: from + viewport.until - viewport.from, ..viewport });
    }

    pub(super) fn zoom(self, factor: f64, place: Option<f64>) {
        let viewport = self.viewport_now();
        if self.follows.get_untracked() {
            // The present moment stays where it is.
            self.whole.set(false);
            self.window.update(|window| window.1 = (window.1 * factor).max(SPAN_MIN));
            self.catch_up();
        } else {
            self.set(viewport.zoomed(factor, place.unwrap_or(viewport.along / 2.0)));
        }
    }

    /// Shows everything.
    pub(super) fn fit(self) {
        let viewport = self.viewport_now();
        let (from, until) = self.state.with_plot(&viewport, |plot| plot.extent());
        let margin = ((until - from) * 0.03).max(1.0);
        self.set(Viewport { from: from - margin, until: until + margin, ..viewport });
    }

    /// Whether the window is on the story of a violation, and stays there.
    fn is_explaining(self) -> bool {
        self.state.playground.explanation.with_untracked(Option::is_some)
    }

    /// Shows the newest events, and what is to come.
    pub(super) fn open(self) {
        if self.is_explaining() {
            return;
        }
        let viewport = self.viewport_now();
        let logged = self.state.log.with_untracked(Option::is_some);
        let (extent, recent) = self.state.with_plot(&viewport, |plot| {
            let count = plot.diagram.events.len();
            let recent = count.checked_sub(EVENTS_AT_FIRST).map(|event| plot.moment(event as u32));
            let early = plot.moment((EVENTS_AT_FIRST.min(count.saturating_sub(1))) as u32);
            (plot.extent(), if logged { Some(early) } else { recent })
        });
        let span = match recent {
            Some(early) if logged => early - extent.0,
            Some(recent) => extent.1 - recent,
            None => extent.1 - extent.0,
        };
        let span = (span * 1.1).max(if logged { SPAN_MIN } else { 200_000.0 });
        self.window.set((extent.0 - span * 0.03, span));
        self.follows.set(!logged);
        self.whole.set(!logged);
        self.catch_up();
    }

    /// Moves on with the run.
    pub(super) fn catch_up(self) {
        if !self.follows.get_untracked() {
            return;
        }
        let viewport = self.viewport_now();
        let own_window = |plot: &Plot<'_>| {
            plot.conversation_window(&viewport).or_else(|| self.is_picture.then(|| diagram_sheet::whole_window(plot)))
        };
        if self.whole.get_untracked()
            && let Some(window) = self.state.with_plot(&viewport, own_window)
        {
            if window != self.window.get_untracked() {
                self.window.set(window);
            }
            return;
        }
        let (extent, now, count) =
            self.state.with_plot(&viewport, |plot| (plot.extent(), plot.now.moment, plot.diagram.events.len()));
        let span = viewport.until - viewport.from;
        let all = (now - extent.0) / BEHIND * 1.02;
        let span = if self.whole.get_untracked() && count <= EVENTS_AT_FIRST { span.max(all) } else { span };
        let from = (now - span * BEHIND).max(extent.0 - span * 0.02);
        if (from - viewport.from).abs() > span * 1e-4 || span > viewport.until - viewport.from {
            self.window.set((from, span));
        }
    }

    /// Brings the present moment into view, unless it has been where it is for a while.
    pub(super) fn see_now(self) {
        let viewport = self.viewport_now();
        let now = self.state.with_plot(&viewport, |plot| plot.now.moment);
        let before = self.seen_now.get_value();
        self.seen_now.set_value(now);
        if before != now
            && !self.is_explaining()
            && !(viewport.from..=viewport.until).contains(&now)
            && self.state.log.with_untracked(Option::is_none)
        {
            let span = viewport.until - viewport.from;
            self.window.set((now - span / 2.0, span));
        }
    }

    /// Brings an event into view.
    pub(super) fn reveal(self, dot: DotId) {
        let viewport = self.viewport_now();
        let Some(moment) =
            self.state.number(dot).map(|event| self.state.with_plot(&viewport, |plot| plot.moment(event)))
        else {
            return;
        };
        let span = viewport.until - viewport.from;
        if !(viewport.from..=viewport.until).contains(&moment) {
            self.follows.set(false);
            self.window.set((moment - span / 2.0, span));
        }
    }
}
