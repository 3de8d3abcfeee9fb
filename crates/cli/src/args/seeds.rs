//! The options that `explore` and `sweep` share: which seeds to run, and on how many threads.

use std::io::{self, Write};
use std::ops::Range;

use lab::input::text::escape_controls;
use search::statistics::Shard;
use session::run::SEED_MAX;

use super::values;
use crate::output::{say, shell_quote};

const JOBS_MAX: u64 = 1024;

/// `--seeds`, `--shard` and `--jobs`.
#[derive(Clone, clap::Args)]
pub struct SeedOptions {
    /// The seeds from A up to, but not including, B
    #[arg(long, value_name = "A..B", default_value = "0..1000", value_parser = seed_range)]
    seeds: Range<u64>,

    /// The Kth of N interleaved shares of the seeds, for N machines
    #[arg(long, value_name = "K/N", default_value = "1/1", value_parser = shard)]
    shard: (u64, u64),

    /// Threads to use; the output is the same for any N [default: all cores]
    #[arg(short, long, value_name = "N", value_parser = values::within(1, JOBS_MAX))]
    jobs: Option<u64>,
}

impl SeedOptions {
    /// The number of threads.
    pub fn jobs(&self) -> u64 {
        self.jobs.unwrap_or_else(|| std::thread::available_parallelism().map_or(1, |cores| cores.get() as u64))
    }

    /// The number of seeds in the shard.
    pub fn count(&self) -> u64 {
        let (number, of) = self.shard;
        (self.seeds.end - self.seeds.start).saturating_sub(number - 1).div_ceil(of)
    }

    /// A seed of the shard, by its index below [`Self::count`].
    pub const fn seed(&self, index: u64) -> u64 {
        let (number, of) = self.shard;
        self.seeds.start + (number - 1) + index * of
    }

    /// The whole shard.
    pub fn whole(&self) -> Shard {
        Shard { seeds: self.seeds.clone(), number: self.shard.0, of: self.shard.1 }
    }

    /// The same shard of a shorter range, which holds its first `done` seeds. `done` is below [`Self::count`].
    pub fn prefix(&self, done: u64) -> Shard {
        Shard { seeds: self.seeds.start..self.seeds.start + done * self.shard.1, ..self.whole() }
    }

    /// Prints the command that runs the seeds after the first `done`. `words` are its other arguments.
    pub fn say_how_to_resume(&self, done: u64, mut words: Vec<String>) {
        let Shard { seeds: finished, number, of } = self.prefix(done);
        words.insert(0, std::env::args_os().next().unwrap_or_default().to_string_lossy().into_owned());
        words.extend(["--seeds".to_owned(), format!("{}..{}", finished.end, self.seeds.end)]);
        if of > 1 {
            words.extend(["--shard".to_owned(), format!("{number}/{of}")]);
        }
        if let Some(jobs) = self.jobs {
            words.extend(["--jobs".to_owned(), jobs.to_string()]);
        }
        let command = words.iter().map(|word| shell_quote(word)).collect::<Vec<_>>().join(" ");
        say(&format!("interrupted after {done} of {} seeds; to resume, run", self.count()));
        let _ = writeln!(io::stderr(), "  {}", escape_controls(&command));
    }
}

fn number_pair(text: &str, separator: &str) -> Option<(u64, u64)> {
    let (first, second) = text.split_once(separator)?;
    first.parse().ok().zip(second.parse().ok())
}

fn seed_range(text: &str) -> Result<Range<u64>, String> {
    match number_pair(text, "..") {
        Some((from, to)) if from < to && to - 1 <= SEED_MAX => Ok(from..to),
        Some((from, to)) if from < to => Err(format!("{text} goes beyond {SEED_MAX}, the largest seed")),
        _ => Err(format!("takes A..B with A below B, such as 0..1000, not \"{text}\"")),
    }
}

fn shard(text: &str) -> Result<(u64, u64), String> {
    match number_pair(text, "/") {
        Some((number, of)) if (1..=of).contains(&number) => Ok((number, of)),
        _ => Err(format!("takes k/n with 1 ≤ k ≤ n, such as 2/8, not \"{text}\"")),
    }
}
