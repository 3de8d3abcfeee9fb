//! Figures over a recent window of simulated time, for headlines, cards, captions and the status.

use view::scene::Headline;

/// The number of intervals in a sparkline.
const POINTS: usize = 24;
/// The number of intervals in the window that a figure covers.
const WINDOW: usize = 4;
/// The oldest point of a sparkline needs a whole window before it.
const KEPT: usize = POINTS + WINDOW;

/// The recent period that all of a lab's rates and averages cover. It restarts when a setting changes.
///
/// It consists of the current interval and four whole ones, so it is up to a quarter longer than [`length_us`](Self::length_us).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Window {
    length_us: u64,
    restarted_us: u64,
    now_us: u64,
}

impl Window {
    pub(crate) const fn new(length_us: u64) -> Self {
        Self { length_us, restarted_us: 0, now_us: 0 }
    }

    /// The same window at a later time, as if it had not been restarted since.
    #[must_use]
    pub const fn at(self, now_us: u64) -> Self {
        Self { now_us, ..self }
    }

    pub(crate) const fn restart(&mut self, now_us: u64) {
        self.restarted_us = now_us;
    }

    /// The nominal length, in µs.
    #[must_use]
    pub const fn length_us(self) -> u64 {
        self.length_us
    }

    /// The end of the window, in µs.
    #[must_use]
    pub const fn now_us(self) -> u64 {
        self.now_us
    }

    /// The start of the window, in µs.
    #[must_use]
    pub fn start_us(self) -> u64 {
        self.full_start_us().max(self.restarted_us)
    }

    /// Whether a time is in the window.
    #[must_use]
    pub fn contains(self, time_us: u64) -> bool {
        (self.start_us()..=self.now_us).contains(&time_us)
    }

    /// The start that the window would have without a restart, in µs.
    pub(crate) fn full_start_us(self) -> u64 {
        (self.now_us / self.interval_us()).saturating_sub(WINDOW as u64) * self.interval_us()
    }

    fn interval_us(self) -> u64 {
        (self.length_us / WINDOW as u64).max(1)
    }
}

/// A ring of the latest intervals.
#[derive(Clone, Debug)]
struct Intervals<T> {
    length_us: u64,
    /// The number of the newest interval, counted from the start of the run.
    newest: u64,
    values: [T; KEPT],
}

impl<T: Copy + Default> Intervals<T> {
    fn new(window_us: u64) -> Self {
        Self { length_us: (window_us / WINDOW as u64).max(1), newest: 0, values: [T::default(); KEPT] }
    }

    /// Moves on to the interval that contains `time_us`, and returns its value. New intervals start as `initial`.
    fn advance(&mut self, time_us: u64, initial: T) -> &mut T {
        let number = (time_us / self.length_us).max(self.newest);
        for new in (self.newest + 1).max(number.saturating_sub(KEPT as u64))..=number {
            self.values[new as usize % KEPT] = initial;
        }
        self.newest = number;
        &mut self.values[number as usize % KEPT]
    }

    /// Returns the value of an interval that is still kept, or `later` if it has not begun.
    fn get(&self, number: u64, later: T) -> T {
        if number > self.newest { later } else { self.values[number as usize % KEPT] }
    }

    /// The numbers of the intervals in the sparkline that ends at `now_us`.
    fn shown(&self, now_us: u64) -> std::ops::RangeInclusive<u64> {
        let now = (now_us / self.length_us).max(self.newest);
        now.saturating_sub(POINTS as u64 - 1)..=now
    }
}

/// The events of some period.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Aggregate {
    pub count: u64,
    pub sum: u64,
    pub max: u64,
}

impl Aggregate {
    fn merged(self, other: Self) -> Self {
        Self { count: self.count + other.count, sum: self.sum.saturating_add(other.sum), max: self.max.max(other.max) }
    }

    /// The rounded mean, if there are any events.
    #[must_use]
    pub const fn mean(self) -> Option<u64> {
        self.sum.saturating_add(self.count / 2).checked_div(self.count)
    }
}

/// Events with a value each, such as responses and their latencies, in the lab's [`Window`].
///
/// Histories cover six windows, oldest first, and end with the current figure. They keep the time before a restart.
#[derive(Clone, Debug, Default)]
pub struct Samples {
    intervals: Option<Intervals<Aggregate>>,
    /// The window's restart when the latest event was added, in µs.
    restarted_us: u64,
}

impl Samples {
    pub const EMPTY: Self = Self { intervals: None, restarted_us: 0 };

    /// Records an event at the end of the window. For a percentage, add 100 or 0.
    pub fn add(&mut self, window: Window, value: u64) {
        let intervals = self.intervals.get_or_insert_with(|| Intervals::new(window.length_us));
        if self.restarted_us != window.restarted_us {
            self.restarted_us = window.restarted_us;
            *intervals.advance(window.restarted_us, Aggregate::default()) = Aggregate::default();
        }
        let current = intervals.advance(window.now_us, Aggregate::default());
        *current = current.merged(Aggregate { count: 1, sum: value, max: value });
    }

    /// The events in the window.
    #[must_use]
    pub fn within(&self, window: Window) -> Aggregate {
        let Some(intervals) = &self.intervals else { return Aggregate::default() };
        if self.restarted_us < window.restarted_us {
            return Aggregate::default();
        }
        let numbers = window.start_us() / intervals.length_us..=window.now_us / intervals.length_us;
        numbers.map(|number| intervals.get(number, Aggregate::default())).fold(Aggregate::default(), Aggregate::merged)
    }

    /// The number of events per second, once the window is long enough to tell.
    #[must_use]
    pub fn rate(&self, window: Window) -> Option<u64> {
        let length_us = window.now_us.saturating_sub(window.start_us());
        (length_us >= window.interval_us()).then(|| (self.within(window).count * 1_000_000 + length_us / 2) / length_us)
    }

    /// The history of the rate.
    #[must_use]
    pub fn rates(&self, window: Window) -> Vec<u64> {
        past_windows(window).filter_map(|window| self.rate(window)).collect()
    }

    /// The history of the mean, which is 0 for a window without events.
    #[must_use]
    pub fn means(&self, window: Window) -> Vec<u64> {
        past_windows(window).map(|window| self.within(window).mean().unwrap_or(0)).collect()
    }

    /// The history of the largest value.
    #[must_use]
    pub fn peaks(&self, window: Window) -> Vec<u64> {
        past_windows(window).map(|window| self.within(window).max).collect()
    }

    /// The history of the number of events.
    #[must_use]
    pub fn counts(&self, window: Window) -> Vec<u64> {
        past_windows(window).map(|window| self.within(window).count).collect()
    }

    /// A headline of the mean, built by [`Headline::percent`] or the like. It shows a dash while the window has no events.
    #[must_use]
    pub fn mean_headline(
        &self,
        build: fn(&'static str, Vec<u64>) -> Headline,
        label: &'static str,
        window: Window,
    ) -> Headline {
        let headline = build(label, self.means(window));
        if self.within(window).count == 0 { headline.showing(Headline::UNKNOWN) } else { headline }
    }

    /// A headline of the rate: "12/s". It shows a dash until the rate is known.
    #[must_use]
    pub fn rate_headline(&self, label: &'static str, window: Window) -> Headline {
        let value = self.rate(window).map_or_else(|| Headline::UNKNOWN.to_owned(), |rate| format!("{rate}/s"));
        Headline::count(label, self.rates(window)).showing(value)
    }
}

/// The windows that end with each interval of a sparkline. The last one is `window`.
fn past_windows(window: Window) -> impl Iterator<Item = Window> {
    let current = window.now_us / window.interval_us();
    (current.saturating_sub(POINTS as u64 - 1)..=current).map(move |number| {
        let now_us = window.now_us.min((number + 1) * window.interval_us() - 1);
        let restarted_us = if window.restarted_us <= now_us { window.restarted_us } else { 0 };
        Window { restarted_us, now_us, ..window }
    })
}

/// The recent history of a quantity that holds until it is set again, such as a queue's length.
#[derive(Clone, Debug)]
pub struct Level {
    peaks: Intervals<u64>,
    current: u64,
}

impl Level {
    /// Creates a level of 0. With the lab's [`Pace::window_us`](crate::info::pace::Pace::window_us), its sparkline covers the same time as those of [`Samples`].
    #[must_use]
    pub fn new(window_us: u64) -> Self {
        Self { peaks: Intervals::new(window_us), current: 0 }
    }

    pub fn set(&mut self, time_us: u64, value: u64) {
        let peak = self.peaks.advance(time_us, self.current);
        (*peak, self.current) = (value.max(*peak), value);
    }

    #[must_use]
    pub const fn get(&self) -> u64 {
        self.current
    }

    /// A headline that shows the current value as a count.
    #[must_use]
    pub fn headline(&self, label: &'static str, now_us: u64) -> Headline {
        Headline::count(label, self.history(now_us))
    }

    /// The peak of each recent interval, oldest first, followed by the current value.
    #[must_use]
    pub fn history(&self, now_us: u64) -> Vec<u64> {
        self.peaks.shown(now_us).map(|number| self.peaks.get(number, self.current)).chain([self.current]).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_change_shows_within_the_window_however_long_the_run() {
        let (mut latencies, window) = (Samples::default(), Window::new(1_000_000));
        for tick in 0..6_130 {
            latencies.add(window.at(tick * 10_000), if tick < 6_000 { 400 } else { 20 });
        }
        let now_us = 61_300_000;
        let means = latencies.means(window.at(now_us));
        assert_eq!((means.len(), means[0], means[POINTS - 1]), (POINTS, 400, 20));
        assert_eq!(latencies.rates(window.at(now_us)), [100; POINTS]);
        assert_eq!(latencies.rate(window.at(now_us + 1_300_000)), Some(0));
        assert_eq!(latencies.counts(window.at(now_us + 60_000_000)), [0; POINTS]);
    }

    #[test]
    fn a_restart_forgets_the_old_figures_but_keeps_their_history() {
        let (mut latencies, mut window) = (Samples::default(), Window::new(1_000_000));
        (0..210).for_each(|tick| latencies.add(window.at(tick * 10_000), 400));
        window.restart(2_100_000);
        assert_eq!(latencies.mean_headline(Headline::count, "", window.at(2_100_000)).value, Headline::UNKNOWN);
        assert_eq!(latencies.rate_headline("", window.at(2_100_000)).value, Headline::UNKNOWN);
        (21..25).for_each(|tick| latencies.add(window.at(tick * 100_000), 20));
        assert_eq!(latencies.rate_headline("", window.at(2_500_000)).value, "10/s");
        assert!(latencies.means(window.at(2_500_000)).ends_with(&[400, 400, 20, 20, 20]));
    }

    #[test]
    fn a_level_holds_until_it_is_set_again() {
        let mut level = Level::new(400);
        level.set(150, 3);
        level.set(420, 1);
        assert_eq!(level.history(650), [0, 3, 3, 3, 3, 1, 1, 1]);
    }
}
