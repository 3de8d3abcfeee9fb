//! Runs the system without a fault, to learn when to inject one and which figures are normal.

use lab::InputError;
use lab::runtime::probe::Objective;
use session::Run;

use super::recording::{Recording, seconds};
use super::steady::{HOLD_S_MAX, HOLD_S_UNIT, Hold, Share};

const WARM_UP_S_MAX: usize = 120;
/// The least time that a system gets to settle.
const SETTLED_S_MIN: usize = 5;
const HOLD_S_MIN: usize = 20;
/// The longest time for which a fault is extended to wait for requests.
const REQUESTS_S_MAX: usize = 200;
/// The longest wait for cached entries to expire after a repair.
const HIDDEN_S_MAX: usize = 120;
/// The requests that each client should send during a fault, and the successes that show its recovery.
pub(super) const SAMPLE_SIZE: u64 = 20;
/// The requests of all clients that show a system near its limits to be free of rare misses.
pub(super) const STRAINED_REQUESTS: u64 = 20_000;

pub(super) struct Baseline {
    /// The least period of each fault.
    pub hold: Hold,
    /// The time after which every request has been judged.
    pub settled_s: usize,
    /// The time without trouble that shows a recovery.
    pub quiet_s: usize,
    /// Whether the system is [near its limits](is_near_its_limits) without a fault.
    pub is_strained: bool,
    /// For each component, the requests that it gets in the least period.
    pub received: Vec<u64>,
    /// For each component, the longest queue that is normal.
    pub queued_max: Vec<u64>,
    /// For each objective that is missed without a fault, the most bad results in a window. Otherwise 0.
    pub noise: Vec<u64>,
    /// For each objective, its results without a fault.
    pub usual: Vec<Share>,
}

impl Baseline {
    /// Takes the times from the recording, and the normal figures also from the runs under other seeds.
    pub fn measure(mut recording: Recording, others: impl Iterator<Item = Run>) -> Result<Self, InputError> {
        let longest_s =
            |time_us: fn(&Objective) -> u64| seconds(recording.objectives.iter().map(time_us).max().unwrap_or(0));
        let window_s = longest_s(|it| it.window_us);
        let times = recording.system.times;
        let settled_s = seconds(2 * times.response_us).max(longest_s(|it| it.patience_us)).max(SETTLED_S_MIN);
        let hidden_s = seconds(recording.system.components.iter().filter_map(|it| it.ttl_us).max().unwrap_or(0));

        let from_s = warm_up(&mut recording, settled_s);
        let reaction_s = settled_s.max(window_s).max(seconds(times.timer_us));
        let until_s = wait_for_requests(&mut recording, from_s, (2 * reaction_s).clamp(HOLD_S_MIN, HOLD_S_MAX));

        let mut baseline = Self {
            hold: Hold { from_s, until_s },
            settled_s,
            quiet_s: settled_s + window_s.max(hidden_s.min(HIDDEN_S_MAX)),
            is_strained: false,
            received: recording.component_indices().map(|index| recording.received(index, from_s, until_s)).collect(),
            queued_max: vec![0; recording.system.components.len()],
            noise: vec![0; recording.objectives.len()],
            usual: vec![Share::default(); recording.objectives.len()],
        };
        baseline.learn(recording);
        for run in others {
            baseline.learn(Recording::open(&run)?);
        }
        Ok(baseline)
    }

    fn learn(&mut self, mut recording: Recording) {
        let from_s = self.hold.from_s;
        recording.play_until(self.hold.until_s + 3 * self.quiet_s);
        if is_near_its_limits(&recording, from_s) {
            self.is_strained = true;
            // The hold of a fault can grow by half beyond that number.
            while recording.now_s() < from_s + HOLD_S_MAX && recording.sent_since(from_s) < 3 * STRAINED_REQUESTS / 2 {
                recording.play_until(recording.now_s() + 1);
            }
        }

        let end_s = recording.now_s();
        for (index, queued_max) in self.queued_max.iter_mut().enumerate() {
            // A queue that grows without a fault is not normal at any length.
            if !recording.falls_behind(index, from_s) {
                let lengths = (from_s..=end_s).map(|second| recording.load(index, second).queued);
                *queued_max = lengths.map(with_margin).fold(*queued_max, u64::max);
            }
        }

        for index in recording.objective_indices() {
            let misses = recording.misses(index, from_s);
            self.noise[index] = misses.map(|(_, bad)| bad).fold(self.noise[index], u64::max);
            let Share { bad, all } = recording.share(index, from_s, end_s);
            self.usual[index].bad += bad;
            self.usual[index].all += all;
        }
    }
}

/// The highest figure that chance explains, given the highest that was seen.
pub(super) const fn with_margin(peak: u64) -> u64 {
    2 * peak + 3
}

/// Whether a longer run could show a rare miss: some request has been bad, or requests often wait.
pub(super) fn is_near_its_limits(recording: &Recording, from_s: usize) -> bool {
    recording.objective_indices().any(|index| recording.share(index, from_s, recording.now_s()).bad > 0)
        || recording.component_indices().any(|index| often_waits(recording, index, from_s))
}

/// Whether work has been waiting in a component for more than a quarter of the time.
pub(super) fn often_waits(recording: &Recording, component: usize, from_s: usize) -> bool {
    let loads = (from_s..recording.now_s()).map(|second| recording.load(component, second));
    4 * loads.filter(|load| load.queued > load.deliveries).count() > recording.now_s() - from_s
}

/// Returns the start of the steady state: the caches are warm, and no objective of the user's has been missed for `settled_s`.
fn warm_up(recording: &mut Recording, settled_s: usize) -> usize {
    for time_s in settled_s..=WARM_UP_S_MAX {
        recording.play_until(time_s);
        let own = recording.objective_indices().filter(|&index| !recording.objectives[index].is_assumed);
        let mut misses = own.flat_map(|index| recording.misses(index, time_s - settled_s));
        if misses.next().is_none() && (recording.probe.is_warm() || time_s == WARM_UP_S_MAX) {
            return time_s;
        }
    }
    settled_s
}

/// Returns the end of a fault that lasts at least `length_s`, and meets enough requests.
fn wait_for_requests(recording: &mut Recording, from_s: usize, length_s: usize) -> usize {
    let mut until_s = from_s + length_s.next_multiple_of(HOLD_S_UNIT);
    loop {
        recording.play_until(until_s);
        let has_enough = |index| recording.received(index, from_s, until_s) >= SAMPLE_SIZE;
        if recording.judged().chain(recording.clients()).all(has_enough) || until_s - from_s >= REQUESTS_S_MAX {
            return until_s;
        }
        until_s += HOLD_S_UNIT;
    }
}
