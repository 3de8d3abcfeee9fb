//! The latency curve: the line from queueing theory, the loads measured so far, and a dot at the current load.

use lab::prelude::*;

use super::{FULL_PPM, LOAD_MAX_PPM};
use crate::capacity::lab::theory;
use crate::capacity::{Config, Node, Note, SERVER, Timer};

/// The top of the latency axis, in service times.
const SERVICE_TIMES_MAX: u64 = 20;
/// The number of responses that a measured point needs.
const RESPONSES_MIN: u64 = 20;
/// The most earlier loads that keep their measured point.
const POINTS_MAX: usize = 24;

/// The responses since the load or the service time last changed.
#[derive(Clone, Copy, Default)]
pub(super) struct Sample {
    load_ppm: u64,
    service_us: u64,
    count: u64,
    /// The total time that they spent in the server.
    actual_us: u64,
    /// The total that the server reported.
    reported_us: u64,
}

impl Sample {
    /// The mean latency, as the server reports it.
    pub const fn reported_us(self) -> Option<u64> {
        self.reported_us.checked_div(self.count)
    }

    pub const fn is_underreported(self) -> bool {
        self.reported_us < self.actual_us
    }

    /// The load and the actual mean latency, once there are enough responses.
    pub fn point(self) -> Option<(u64, u64)> {
        (self.count >= RESPONSES_MIN).then(|| (self.load_ppm, self.actual_us / self.count))
    }
}

#[derive(Clone)]
pub(super) struct LatencyCurve {
    /// Utilizations and their mean latencies in ppm of the service time. It is empty if theory has no formula.
    line: Vec<(u64, u64)>,
    /// The measured points of earlier loads, oldest first.
    earlier: Vec<(u64, u64)>,
    sample: Sample,
}

impl LatencyCurve {
    pub fn new(config: &Config) -> Self {
        let (unit, top) = (Config { service_us: FULL_PPM, ..config.clone() }, SERVICE_TIMES_MAX * FULL_PPM);
        let mut line = Vec::new();
        for permille in (0..800).step_by(50).chain((800..1_000).step_by(10)).chain([995, 999]) {
            let Some(wait) = theory::wait_at_us(&unit, permille * 1_000) else { break };
            // The line ends where it leaves the plot. Large pools do so only at 100 %.
            let latency = if permille == 999 { top } else { (FULL_PPM + wait).min(top) };
            line.push((permille * 1_000, latency));
            if latency == top {
                break;
            }
        }
        Self { line, earlier: Vec::new(), sample: Sample::default() }
    }

    pub const fn sample(&self) -> Sample {
        self.sample
    }

    pub fn observe(&mut self, record: &Record<Node>, world: &World<Node>) {
        let (load_ppm, service_us) = (theory::load_ppm(world.config()), world.config().service_us);
        if (load_ppm, service_us) != (self.sample.load_ppm, self.sample.service_us) {
            self.start_sample(load_ppm, service_us);
        }
        if let Event::Timer { timer: Timer::Serve { visit, .. }, .. } = record.event
            && let Some(&Note::Served { took_us, .. }) = record.notes().next()
        {
            self.sample.count += 1;
            self.sample.actual_us += world.clock(SERVER).monotonic_us(record.time_us) - visit.came_us;
            self.sample.reported_us += took_us;
        }
    }

    fn start_sample(&mut self, load_ppm: u64, service_us: u64) {
        self.earlier.extend(self.sample.point());
        // Points for another service time belong to another curve.
        self.earlier.retain(|&(load, _)| load != load_ppm && service_us == self.sample.service_us);
        if self.earlier.len() > POINTS_MAX {
            self.earlier.remove(0);
        }
        self.sample = Sample { load_ppm, service_us, ..Sample::default() };
    }

    pub fn part(&self, config: &Config) -> BoardPart {
        let top_us = SERVICE_TIMES_MAX * config.service_us;
        let line = self.line.iter().map(|&(load, latency)| (load, latency * config.service_us / FULL_PPM)).collect();
        let mut points = self.earlier.clone();
        if let Some(point) = self.sample.point() {
            points.push(point);
        }
        // The plot clamps a point to its top.
        let is_clamped = points.iter().any(|&(_, latency_us)| latency_us > top_us);
        let top_label = format!("{}{}", if is_clamped { "≥ " } else { "" }, duration(top_us));
        let theory = if self.line.is_empty() { "" } else { "Long-run theory" };
        let series = vec![
            Series { label: theory.into(), points: line, hue: hue(2), measured: false },
            Series { label: "Measured so far".into(), points, hue: hue(1), measured: true },
            Series { label: "100 %".into(), points: vec![(FULL_PPM, 0), (FULL_PPM, top_us)], ..Series::default() },
        ];
        let end_label = if theory::load_ppm(config) > LOAD_MAX_PPM { "≥ 120 %" } else { "120 %" };
        let x_max = (LOAD_MAX_PPM, end_label.into());
        let y_max = (top_us, top_label);
        let curve = Curve { x_max, y_max, series, current: Some(self.dot(config, top_us)) };
        BoardPart::new("Latency by utilization", Content::Curve(curve))
    }

    /// The dot follows theory, so that it moves with the slider. Without a formula it follows the measurement.
    fn dot(&self, config: &Config, top_us: u64) -> ((u64, u64), String) {
        let load_ppm = theory::load_ppm(config);
        let percent = load_ppm / 10_000;
        let predicted_us = theory::wait_us(config).map(|wait_us| wait_us + config.service_us);
        let (latency_us, label) = match predicted_us.or_else(|| Some(self.sample.point()?.1)) {
            _ if percent > 999 => (top_us, "overload".to_owned()),
            _ if load_ppm > FULL_PPM => (top_us, format!("{percent} %: overload")),
            _ if load_ppm == FULL_PPM && !self.line.is_empty() => (top_us, "100 %: unbounded".to_owned()),
            Some(latency_us) => (latency_us, format!("{percent} %")),
            None => (config.service_us, format!("{percent} %")),
        };
        ((load_ppm, latency_us), label)
    }
}
