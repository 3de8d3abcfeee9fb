//! The stage: the merge tree, and the time for each pool size. Where pieces can be joined wrongly or not at all, it also has the contigs
//! along the genome and the latest join.

use std::rc::Rc;

use algorithms::schedule::Task;
use lab::prelude::*;

use super::lab::AssemblyLab;
use super::oracle::position;
use super::overlap::Join;
use super::process::Process;
use super::{Config, FRAGMENT_LETTERS, GENOME_LETTERS, SAFE_OVERLAP};
use crate::jobs::PROCESS;
use crate::jobs::common::{Baseline, JobChart, duration, time_column, times_title, undisturbed_time_us};
use crate::jobs::oracle::ends;

/// The pool sizes in the comparison.
const POOL_SIZES: [u32; 5] = [4, 8, 16, 32, 64];
/// The rows of the merge tree: the fragments, and the six levels of merges that 64 workers need.
const TREE_ROWS: usize = 7;
const LETTERS_PER_CELL: usize = 4;
/// The part that shows the contigs.
const CONTIGS: usize = 2;

#[derive(Clone)]
pub(super) struct AssemblyScene {
    chart: JobChart,
    /// The tasks of the latest job. After a crash, the tree shows the work that is lost.
    tasks: Rc<[Task]>,
    /// The time that the job took with each number of workers.
    times_us: sim::Map<u32, u64>,
    baseline: Baseline<(u32, u64)>,
    /// The entry of `times_us` that comes from the baseline, because its job was replaced or disturbed.
    projected: Option<u32>,
    /// Whether a job has had gaps, or has joined pieces on overlaps that can match by chance.
    shows_genome: bool,
}

/// A position in the genome, from 0 to 1,000.
fn scaled(letter: usize) -> u32 {
    (letter.min(GENOME_LETTERS) * 1_000 / GENOME_LETTERS) as u32
}

/// Each piece as a bar at the place of its first fragment, in the hue of its worker. Overlapping ones go on separate rows.
fn contigs(process: Option<&Process>) -> Vec<BarRow> {
    let mut bars: sim::Map<usize, Bar> = sim::Map::new();
    for (process, (worker, pieces)) in
        process.into_iter().flat_map(|it| it.pieces.iter().enumerate().map(move |own| (it, own)))
    {
        for piece in pieces {
            let start = position(&process.genome, &piece[..FRAGMENT_LETTERS]).unwrap_or(0);
            let state = if process.genome[start..].starts_with(piece) { CellState::Plain } else { CellState::AtRisk };
            let (low, high) = ((String::new(), scaled(start)), (String::new(), scaled(start + piece.len())));
            bars.insert(
                start,
                Bar { low, high, text: piece.len().to_string(), hue: Some(worker as u32), state, ..Bar::default() },
            );
        }
    }
    let mut rows = vec![BarRow::default(); 2];
    for mut bar in bars.into_values() {
        let end = |row: &BarRow| row.bars.last().map_or(0, |last| last.high.1);
        let row = usize::from(end(&rows[0]) > bar.low.1 && end(&rows[1]) < end(&rows[0]));
        // A false contig can reach over its neighbors.
        if let Some(last) = rows[row].bars.last_mut() {
            last.high.1 = last.high.1.min(bar.low.1);
        }
        bar.high.1 = bar.high.1.max(bar.low.1);
        rows[row].bars.push(bar);
    }
    rows
}

/// The end of one piece above the start of the other, with their common letters lined up.
fn join_strips(join: Option<&Join>) -> Strips {
    let cells = |letters: &[u8], hue| -> Vec<Cell> {
        letters.chunks(LETTERS_PER_CELL).map(|it| Cell::new(String::from_utf8_lossy(it), hue)).collect()
    };
    let rows = join.map_or([Vec::new(), Vec::new()], |Join { left, right, overlap }| {
        let (common, before) = (cells(&right[..*overlap], Some(2)), &left[..left.len() - overlap]);
        let after = &right[*overlap..right.len().min(overlap + LETTERS_PER_CELL)];
        let before = cells(&before[before.len().saturating_sub(LETTERS_PER_CELL)..], None);
        let gap = vec![Cell::default().state(CellState::Hollow); before.len()];
        [[before, common.clone()].concat(), [gap, common, cells(after, None)].concat()]
    });
    Strips {
        columns: 7,
        chars: 4,
        rows: rows.map(|cells| Strip { cells, ..Strip::default() }).to_vec(),
        ..Strips::default()
    }
}

const fn can_go_wrong(job: &Config) -> bool {
    job.gaps > 0 || job.min_overlap < SAFE_OVERLAP || job.bugs.short_overlap
}

impl AssemblyScene {
    pub fn new(config: &Config) -> Self {
        let (times_us, baseline) = (sim::Map::new(), Baseline::new());
        Self {
            chart: JobChart::new(1_000_000),
            tasks: Rc::default(),
            times_us,
            baseline,
            projected: None,
            shows_genome: can_go_wrong(config),
        }
    }

    /// A row per level, and a bar per task that spans the workers whose results it covers.
    fn tree(&self, process: Option<&Process>, pieces: u64) -> BoardPart {
        let mut rows = vec![BarRow::default(); TREE_ROWS];
        let tasks = &self.tasks;
        let position = |worker: usize| (String::new(), (worker * 1_000 / tasks.len().div_ceil(2)) as u32);
        // Each task's level, and the end of its range of workers.
        let mut shapes: Vec<(usize, usize)> = Vec::new();
        let mut longest_us = [0; TREE_ROWS];
        for (index, task) in tasks.iter().enumerate() {
            let (level, end) = match task.after[..] {
                [own, partner] => (shapes[own].0 + 1, shapes[partner].1),
                _ => (0, task.home + 1),
            };
            shapes.push((level, end));
            let (hue, state) = match self.chart.taken.iter().find(|(it, _)| it.task == index && process.is_some()) {
                None => (None, CellState::Hollow),
                Some((_, false)) => (Some(1), CellState::Active),
                Some((_, true)) => (Some(0), CellState::Plain),
            };
            let text = format!("W{}", task.home + 1);
            rows[level].bars.push(Bar {
                low: position(task.home),
                high: position(end),
                text,
                hue,
                state,
                ..Bar::default()
            });
            longest_us[level] = task.duration_us.max(longest_us[level]);
        }
        for (level, row) in rows.iter_mut().enumerate().filter(|(_, row)| !row.bars.is_empty()) {
            row.label = if level == 0 { "Fragments".into() } else { format!("Merge {level}") };
            // The space does not break, so a narrow window keeps the unit.
            let time = duration(longest_us[level]).replace(' ', "\u{a0}");
            row.result = process.map(|_| (Verdict::Neutral, format!("{time}, {} busy", row.bars.len())));
        }
        let title = match pieces {
            _ if process.is_none() => "Merge tree: lost in the crash".to_owned(),
            _ if tasks.is_empty() => "Merge tree: no job".to_owned(),
            1 => "Merge tree: 1 piece left".to_owned(),
            _ => format!("Merge tree: {pieces} pieces left"),
        };
        BoardPart::new(title, Content::Ranges(Ranges { rows, label_chars: 9, result_chars: 14, ..Ranges::default() }))
    }

    fn comparison(&self) -> BoardPart {
        let column = |workers: u32| {
            let press = Press::new(workers, format!("Run on {workers} workers"));
            time_column(
                &workers.to_string(),
                self.times_us.get(&workers).copied(),
                self.projected == Some(workers),
                press,
            )
        };
        BoardPart::new(
            times_title("workers", self.projected.is_some()),
            Content::Histogram(POOL_SIZES.map(column).to_vec()),
        )
    }
}

impl SceneModel<AssemblyLab> for AssemblyScene {
    fn observe(&mut self, record: &Record<Process>, LabContext { world, oracle, .. }: LabContext<'_, AssemblyLab>) {
        self.chart.observe(record, world);
        if let Some(process) = world.node(PROCESS) {
            let tasks = process.scheduler.as_ref().map_or(&[][..], |it| it.tasks());
            if *self.tasks != *tasks {
                self.tasks = tasks.into();
            }
        }
        self.shows_genome |= can_go_wrong(world.config());
        let measure = || {
            let process = world.node(PROCESS)?;
            Some((process.job.workers, undisturbed_time_us(process.scheduler.as_ref()?, self.chart.start_us)))
        };
        if let Some((workers, time_us)) = self.baseline.observe(record, measure)
            && !self.times_us.contains_key(&workers)
        {
            self.times_us.insert(workers, time_us);
            self.projected = Some(workers);
        }
        if let Some(elapsed_us) = oracle.job.elapsed_us.filter(|_| ends(record) && !oracle.job.disturbed) {
            self.times_us.insert(oracle.job.workers, elapsed_us);
            self.projected.take_if(|workers| *workers == oracle.job.workers);
        }
    }

    fn identity(&self, _: NodeId, _: &Names) -> Identity {
        Identity::new("Process", NodeKind::Service)
    }

    fn scene(&self, LabContext { world, oracle, .. }: LabContext<'_, AssemblyLab>) -> Scene {
        let (process, now_us) = (world.node(PROCESS), world.time_us());
        let job = process.map_or(world.config(), |process| &process.job);
        let mut board = vec![self.tree(process, oracle.metrics().contigs), self.comparison()];
        if self.shows_genome {
            let pieces = Ranges { rows: contigs(process), ..Ranges::default() };
            let join = process.and_then(|it| it.last_join.as_ref());
            board.push(BoardPart::new("Pieces along the genome", Content::Ranges(pieces)).on_new_row());
            board.push(BoardPart::new("The latest join", Content::Strips(join_strips(join))));
        }
        let value = oracle.job.elapsed_us.map_or("–".to_owned(), duration);
        let mut controls = vec![Control::slider("workers", "Workers", (1, 64), 1)];
        if self.shows_genome && !job.bugs.short_overlap {
            controls.push(Control::slider("min-overlap", "Shortest overlap", (2, 20), 1));
        }
        Scene {
            cards: vec![Card::new(0, 0).role("process")],
            board,
            headlines: vec![
                Headline::count("Job time", self.times_us.values().copied().collect()).showing(value),
                self.chart.busy_headline(job.workers, now_us),
            ],
            controls,
            key_moment: job.workers > 1 && self.chart.busy.get() == 1,
            ..Scene::default()
        }
    }

    fn callout(&self, LabContext { world, oracle, .. }: LabContext<'_, AssemblyLab>) -> Option<Finding> {
        let process = world.node(PROCESS)?;
        let rows = if self.shows_genome { contigs(Some(process)) } else { Vec::new() };
        for (row, bars) in rows.iter().enumerate() {
            if let Some(bar) = bars.bars.iter().find(|bar| bar.state == CellState::AtRisk) {
                let target = Target::Board(Place::new(CONTIGS, row, bar.low.1.midpoint(bar.high.1).into()));
                let text = "Two pieces were joined on a short overlap that matched by chance.";
                return Some(Finding::at(target, "false-contig", "This contig is not in the genome.", text));
            }
        }
        let workers = process.job.workers;
        // The first worker takes part in every level.
        let level = self.chart.taken.iter().filter(|(it, _)| it.task >= workers as usize && it.worker == 0).count();
        if level == 0 {
            return None;
        }
        let middle = 500 * (1_u64 << level).min(workers.into()) / u64::from(workers);
        let target = Target::Board(Place::new(0, level, middle));
        // A job that was paused has no recorded time.
        let elapsed_us = oracle.job.elapsed_us.filter(|us| self.times_us.get(&workers) == Some(us));
        let faster = self.times_us.iter().rfind(|(fewer, us)| **fewer < workers && Some(**us) < elapsed_us);
        Some(match faster {
            Some((fewer, _)) => {
                let text = "The extra levels of merges cost more than the smaller shares save.";
                Finding::at(target, "more-workers-slower", format!("{workers} workers are slower than {fewer}."), text)
            }
            None => {
                let text = "The last merge runs on one worker, however many there are.";
                Finding::at(target, "merges-idle-workers", "Each merge level idles half of the workers.", text)
            }
        })
    }

    fn act(&self, workers: u32, _: u64, LabContext { world, .. }: LabContext<'_, AssemblyLab>) -> Reaction {
        let is_same = workers == world.config().workers;
        Reaction::Commands(vec![if is_same {
            cmd::request(PROCESS, super::Op::Run)
        } else {
            cmd::set(Config::WORKERS, u64::from(workers))
        }])
    }
}
