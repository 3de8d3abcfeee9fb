//! The checks. They look every contig up in the genome.

use algorithms::schedule::Scheduler;
use check::{At, Board, Names, Oracle, Property, Reason};
use sim::{Metrics, Observer, Record, World};

use super::Config;
use super::process::Process;
use super::{FRAGMENT_LETTERS, GENOME_LETTERS};
use crate::jobs::PROCESS;
use crate::jobs::oracle::{JobWatch, RunsJob, TERMINATION};

pub(super) const FAITHFUL_CONTIGS: Property =
    Property::always("faithful-contigs", "Faithful Contigs", "Every contig occurs in the genome");
const WHOLE_GENOME: Property = Property::sometimes("whole-genome", "Whole Genome", "One contig covers the genome");

/// The properties, in display order.
const PROPERTIES: [Property; 3] = [FAITHFUL_CONTIGS, TERMINATION, WHOLE_GENOME];

#[derive(Clone, Copy, Debug, Default, Metrics)]
pub(super) struct AssemblyMetrics {
    pub contigs: u64,
    pub longest_contig: u64,
    /// These two are 0 while the job runs.
    pub done_at_ms: u64,
    pub utilisation_ppm: u64,
}

#[derive(Clone, Debug)]
pub(super) struct AssemblyOracle {
    board: Board,
    pub job: JobWatch,
    contigs: u64,
    longest: u64,
}

/// Returns the position at which a piece occurs in the genome.
pub(super) fn position(genome: &[u8], piece: &[u8]) -> Option<usize> {
    genome.windows(piece.len()).position(|window| window[0] == piece[0] && window == piece)
}

impl AssemblyOracle {
    pub fn new(names: Names) -> Self {
        Self { board: Board::new(&PROPERTIES, names), job: JobWatch::default(), contigs: 0, longest: 0 }
    }

    pub fn metrics(&self) -> AssemblyMetrics {
        let (done_at_ms, utilisation_ppm) = (self.job.done_at_ms(), self.job.utilization_ppm());
        AssemblyMetrics { contigs: self.contigs, longest_contig: self.longest, done_at_ms, utilisation_ppm }
    }
}

impl RunsJob for Process {
    fn longest_job_us(config: &Config) -> u64 {
        // Each fragment overlaps the next by half.
        let share = (2 * GENOME_LETTERS / FRAGMENT_LETTERS).div_ceil(config.workers as usize) as u64;
        share * config.fragment_us + u64::from(config.workers.next_power_of_two().ilog2()) * config.merge_us
    }

    fn scheduler(&self) -> Option<&Scheduler> {
        self.scheduler.as_ref()
    }

    fn workers(&self) -> u32 {
        self.job.workers
    }
}

impl Observer<Process> for AssemblyOracle {
    fn observe(&mut self, record: &Record<Process>, world: &World<Process>) {
        let at = At::of(record);
        self.board.observe(at);
        let step = self.job.observe(&mut self.board, record, world);
        let Some(process) = world.node(PROCESS) else { return };
        let lengths = || process.pieces.iter().flatten().map(|piece| piece.len() as u64);
        (self.contigs, self.longest) = (lengths().count() as u64, lengths().max().unwrap_or(0));
        for finished in step.finished {
            for contig in process.pieces[finished.worker].iter().filter(|piece| piece.len() > FRAGMENT_LETTERS) {
                if position(&process.genome, contig).is_none() {
                    self.board.violate_with(&FAITHFUL_CONTIGS, at, |_| {
                        let (worker, length) = (finished.worker + 1, contig.len());
                        Reason::new(format!(
                            "worker {worker} has a contig of {length} letters that is not in the genome"
                        ))
                        .blames([PROCESS])
                    });
                } else if contig.len() == GENOME_LETTERS {
                    self.board.see(&WHOLE_GENOME, at, |_| format!("one contig has all {GENOME_LETTERS} letters"));
                }
            }
        }
    }
}

impl Oracle<Process> for AssemblyOracle {
    fn board(&self) -> Option<&Board> {
        Some(&self.board)
    }
}
