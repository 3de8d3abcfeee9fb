//! The stage: the job as a Gantt chart on a fixed scale, and each measured speedup beside the law's curve.

use algorithms::schedule::Assignment;
use lab::prelude::*;

use super::lab::AmdahlLab;
use super::process::Process;
use super::{Config, JOB_US, Law, Part};
use crate::jobs::common::{Baseline, JobChart, duration, undisturbed_time_us};
use crate::jobs::oracle::ends;

/// The number of lanes for workers. With more workers, the lanes are evenly spaced samples.
const LANES: usize = 8;
const WORKERS_MAX: u64 = 64;

#[derive(Clone)]
pub(super) struct AmdahlScene {
    chart: JobChart,
    /// The settings of the current job.
    job: Config,
    /// The speedup for each number of workers that was tried with these other settings.
    measured: sim::Map<u64, u64>,
    baseline: Baseline<(u64, u64)>,
}

/// A speedup: "6.4×".
fn times(ppm: u64) -> String {
    let tenths = (ppm + 50_000) / 100_000;
    format!("{}.{}×", tenths / 10, tenths % 10)
}

impl AmdahlScene {
    pub fn new(job: Config) -> Self {
        Self { chart: JobChart::new(JOB_US), job, measured: sim::Map::new(), baseline: Baseline::new() }
    }

    fn gantt(&self, is_early: bool) -> BoardPart {
        let workers = self.job.workers as usize;
        let look = |it: &Assignment| match Part::of(it.task, self.job.workers) {
            Part::Piece => ("parallel".to_owned(), Some(0), SpanState::Working),
            Part::Exchange => ("exchange".to_owned(), None, SpanState::Blocked),
            Part::Serial => {
                ("serial".to_owned(), Some(1), if is_early { SpanState::Failed } else { SpanState::Working })
            }
        };
        let lane = |row: usize| {
            let worker = if workers <= LANES { row } else { row * (workers - 1) / (LANES - 1) };
            if worker < workers { self.chart.lane(worker, format!("W{}", worker + 1), look) } else { Lane::default() }
        };
        let lanes = [self.chart.lane(workers, "main".into(), look)].into_iter().chain((0..LANES).map(lane));
        let mut lanes = self.chart.lanes(lanes.collect(), JOB_US);
        let barrier = self.chart.taken.iter().find(|(it, _)| it.worker == workers).filter(|_| !is_early);
        lanes.marker = barrier.map(|(it, _)| Marker { at: it.start_us, label: "barrier".into(), drag: None });
        let title = if workers <= LANES {
            "The job over time".to_owned()
        } else {
            format!("The job over time ({LANES} of {workers} workers shown)")
        };
        BoardPart::new(title, Content::Lanes(lanes))
    }

    fn curve(&self, speedup_ppm: u64) -> BoardPart {
        // The law appears with the first parallel run, so that it does not give that result away.
        let is_sequential = self.job.workers == 1 && self.measured.keys().all(|&workers| workers == 1);
        let most = if is_sequential { 1 } else { WORKERS_MAX };
        let points: Vec<(u64, u64)> = (1..=most).map(|workers| (workers, self.job.bound_ppm(workers))).collect();
        let top = self.job.bound_ppm(most).div_ceil(2_000_000) * 2;
        let label = if self.job.law == Law::Fixed { "Amdahl’s law" } else { "Gustafson’s law" };
        let measured = self.measured.iter().map(|(workers, ppm)| (*workers, *ppm)).collect();
        let curve = Curve {
            x_max: (WORKERS_MAX, format!("{WORKERS_MAX} workers")),
            y_max: (top * 1_000_000, format!("{top}×")),
            series: vec![
                Series { label: label.into(), points, ..Series::default() },
                Series { label: "simulated".into(), points: measured, measured: true, hue: Some(0) },
            ],
            current: (speedup_ppm > 0).then(|| ((self.job.workers.into(), speedup_ppm), times(speedup_ppm))),
        };
        BoardPart::new("Speedup", Content::Curve(curve))
    }

    /// The serial part of the job, once it has started.
    fn serial(&self) -> Option<Assignment> {
        self.chart.taken.iter().map(|(it, _)| *it).find(|it| it.worker == self.job.workers as usize)
    }

    /// Whether the serial part started before the workers had finished.
    fn is_serial_early(&self) -> bool {
        let Some(serial) = self.serial() else { return false };
        self.chart.taken.iter().any(|(it, _)| it.task != serial.task && it.end_us > serial.start_us)
    }
}

impl SceneModel<AmdahlLab> for AmdahlScene {
    fn observe(&mut self, record: &Record<Process>, LabContext { world, oracle, .. }: LabContext<'_, AmdahlLab>) {
        self.chart.observe(record, world);
        let Some(process) = world.node(crate::jobs::PROCESS) else { return };
        if (Config { workers: self.job.workers, ..process.job }) != self.job {
            self.measured.clear();
            self.baseline.clear();
        }
        self.job = process.job;
        let measure = || {
            let (scheduler, workers) = (process.scheduler.as_ref()?, process.job.workers);
            let work =
                scheduler.tasks().iter().enumerate().filter(|(task, _)| Part::of(*task, workers) != Part::Exchange);
            let work_us: u64 = work.map(|(_, task)| task.duration_us).sum();
            Some((
                workers.into(),
                (1_000_000 * work_us).checked_div(undisturbed_time_us(scheduler, self.chart.start_us))?,
            ))
        };
        if let Some((workers, speedup_ppm)) = self.baseline.observe(record, measure) {
            self.measured.insert(workers, speedup_ppm);
        }
        if ends(record) && !oracle.job.disturbed {
            self.measured.insert(self.job.workers.into(), oracle.metrics().speedup_ppm);
        }
    }

    fn identity(&self, _: NodeId, _: &Names) -> Identity {
        Identity::new("Process", NodeKind::Service)
    }

    fn scene(&self, LabContext { world, oracle, .. }: LabContext<'_, AmdahlLab>) -> Scene {
        let speedup_ppm = oracle.metrics().speedup_ppm;
        let value = if speedup_ppm == 0 { "–".to_owned() } else { times(speedup_ppm) };
        // The sparkline ends at the current number of workers, so that its last point is the headline's value.
        let up_to_current = self.measured.iter().filter(|(workers, _)| **workers <= self.job.workers.into());
        Scene {
            cards: vec![Card::new(0, 0).role("process")],
            board: vec![self.gantt(self.is_serial_early()), self.curve(speedup_ppm)],
            headlines: vec![
                Headline::count("Speedup", up_to_current.map(|(_, ppm)| *ppm).collect()).showing(value),
                self.chart.busy_headline(self.job.workers, world.time_us()),
            ],
            controls: vec![
                Control::slider("workers", "Workers", (1, WORKERS_MAX), 1),
                Control::slider("parallel-percent", "Parallel share", (50, 100), 1),
            ],
            key_moment: self.serial().is_some() && speedup_ppm == 0,
            ..Scene::default()
        }
    }

    fn callout(&self, LabContext { world, oracle, .. }: LabContext<'_, AmdahlLab>) -> Option<Finding> {
        world.node(crate::jobs::PROCESS)?;
        let speedup_ppm = oracle.metrics().speedup_ppm;
        let workers = self.job.workers;
        let serial = self.serial()?;
        let at_serial = Target::Board(Place::new(0, 0, serial.start_us.midpoint(serial.end_us)));
        if self.is_serial_early() {
            let text = "Without a barrier, it reads results that the workers have not produced.";
            return Some(Finding::at(at_serial, "serial-part-early", "The serial part did not wait.", text));
        }
        if speedup_ppm == 0 || workers == 1 {
            let text = "No number of workers makes this part any shorter.";
            return (workers > 1)
                .then(|| Finding::at(at_serial, "serial-part", "Only one thread can do the serial part.", text));
        }
        if self.measured.get(&workers.into()) != Some(&speedup_ppm) {
            let text = "A pause or a change of the clock affected its time.";
            return Some(Finding::at(at_serial, "run-disturbed", "This run does not count.", text));
        }
        let exchange = self.chart.taken.iter().find(|(it, _)| Part::of(it.task, workers) == Part::Exchange)?.0;
        let mut target = at_serial;
        let text = if self.job.bugs.uneven_split {
            "Everyone waits at the barrier for the worker with the largest piece.".to_owned()
        } else if exchange.end_us > exchange.start_us {
            target = Target::Board(Place::new(0, 1, exchange.start_us.midpoint(exchange.end_us)));
            format!(
                "Each spends {} on exchanges, and that grows with every worker.",
                duration(exchange.end_us - exchange.start_us)
            )
        } else if self.job.law == Law::Scaled {
            "The job grew with the workers, so the serial part is a smaller share of it.".to_owned()
        } else if self.job.serial_us() == 0 {
            "With no serial part, the speedup equals the number of workers.".to_owned()
        } else {
            format!(
                "The serial part still takes {}, so the limit is {}.",
                duration(self.job.serial_us()),
                times(1_000_000 * JOB_US / self.job.serial_us())
            )
        };
        let title = format!("{workers} workers give a speedup of {}.", times(speedup_ppm));
        Some(Finding::at(target, "speedup", title, text))
    }
}
