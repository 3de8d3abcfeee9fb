//! The playback clock: it turns real time into simulated time.

use render::interaction::pace::Pacer;
use view::Stage;

/// The most steps that one frame simulates. The rest wait for the next one.
pub(crate) const STEPS_PER_FRAME: u32 = 3_000;
/// The most real time that one frame covers, so that a run does not jump after the page has stalled.
pub(crate) const FRAME_MS_MAX: f64 = 100.0;
/// The length of a brief playback, in real seconds.
const BRIEF_S: f64 = 1.5;
/// The time for which a tour's step shows its starting state.
const LINGER_MS: f64 = 1_200.0;
/// From this multiple of a lab's own speed on, events are too fast to follow one by one.
const FAST_FORWARD_FACTOR: f64 = 2.5;

#[derive(Clone, Copy, PartialEq, Eq)]
enum State {
    Paused,
    Playing,
    /// Playing just long enough to show the effect of a command.
    Brief {
        until_us: u64,
    },
}

/// The playback state.
pub struct Playback {
    state: State,
    speed: f64,
    is_auto_paced: bool,
    pacer: Pacer,
    shown_us: f64,
    stop_us: Option<u64>,
    last_frame_ms: Option<f64>,
    linger_ms: f64,
}

impl Playback {
    pub(crate) fn new(speed: f64) -> Self {
        Self {
            state: State::Paused,
            speed,
            is_auto_paced: true,
            pacer: Pacer::default(),
            shown_us: 0.0,
            stop_us: None,
            last_frame_ms: None,
            linger_ms: 0.0,
        }
    }

    pub fn is_playing(&self) -> bool {
        self.state != State::Paused
    }

    /// Simulated seconds per real second.
    pub const fn speed(&self) -> f64 {
        self.speed
    }

    /// Whether playback skips dead time and slows at key events.
    pub const fn is_auto_paced(&self) -> bool {
        self.is_auto_paced
    }

    /// The time that is drawn. It has fractions of a µs, which a session's time does not.
    pub const fn shown_us(&self) -> f64 {
        self.shown_us
    }

    /// Whether it plays, and not just briefly.
    pub(crate) fn is_playing_freely(&self) -> bool {
        self.state == State::Playing
    }

    pub(crate) fn is_fast_forward(&self, lab_speed: f64) -> bool {
        self.is_playing() && self.speed >= FAST_FORWARD_FACTOR * lab_speed
    }

    pub(crate) fn play(&mut self) {
        self.state = State::Playing;
        self.forget_last_frame();
    }

    pub(crate) fn play_briefly(&mut self) {
        let length_us = ((BRIEF_S * 1e6 * self.speed) as u64).max(1);
        self.state = State::Brief { until_us: self.shown_us as u64 + length_us };
        self.forget_last_frame();
    }

    pub(crate) fn pause(&mut self) {
        (self.state, self.linger_ms) = (State::Paused, 0.0);
    }

    pub(crate) const fn linger(&mut self) {
        self.linger_ms = LINGER_MS;
    }

    pub(crate) fn is_lingering(&self) -> bool {
        self.linger_ms > 0.0
    }

    pub(crate) fn set_speed(&mut self, speed: Option<f64>, lab_speed: f64) {
        self.is_auto_paced = speed.is_none();
        self.speed = speed.unwrap_or(lab_speed);
    }

    pub(crate) const fn stop_us(&self) -> Option<u64> {
        self.stop_us
    }

    pub(crate) fn stop_at(&mut self, time_us: Option<u64>) {
        self.stop_us = time_us;
    }

    /// Makes the next frame cover no time.
    pub(crate) fn forget_last_frame(&mut self) {
        self.last_frame_ms = None;
    }

    /// Follows a session that has moved outside of playback.
    pub(crate) fn jump_to(&mut self, time_us: u64, stage: &Stage) {
        if self.shown_us as u64 != time_us {
            self.shown_us = time_us as f64;
        }
        self.pacer.restart(stage);
    }

    /// Starts a frame, and returns the real time that it covers.
    pub(crate) fn begin_frame(&mut self, now_ms: f64) -> f64 {
        let elapsed_ms =
            self.last_frame_ms.replace(now_ms).map_or(0.0, |last_ms| (now_ms - last_ms).clamp(0.0, FRAME_MS_MAX));
        self.linger_ms = (self.linger_ms - elapsed_ms).max(0.0);
        elapsed_ms
    }

    /// The factor on the speed in this frame: above 1 in dead time, and below 1 at key events.
    pub(crate) fn pace_factor(&mut self, stage: &Stage, elapsed_ms: f64) -> f64 {
        if self.is_auto_paced { self.pacer.factor(stage, self.shown_us, self.speed, elapsed_ms) } else { 1.0 }
    }

    /// The time at which playback must pause. A stop applies only when it is approached from before.
    pub(crate) fn limit_us(&self) -> f64 {
        let stop_us = self.stop_us.map(|us| us as f64).filter(|&us| self.shown_us < us).unwrap_or(f64::INFINITY);
        match self.state {
            State::Brief { until_us } => stop_us.min(until_us as f64),
            State::Paused | State::Playing => stop_us,
        }
    }

    /// Ends a frame at the time that the simulation reached, and pauses if that is the limit.
    pub(crate) fn end_frame(&mut self, reached_us: f64) {
        if reached_us >= self.limit_us() {
            self.pause();
            self.stop_us.take_if(|stop_us| *stop_us == reached_us as u64);
        }
        self.shown_us = reached_us;
    }
}
