//! Counts a program's interleavings: the orders in which its instructions can run, until no thread can continue.
//!
//! The search is breadth first, with a path count per state, so its cost grows with the number of states, not of paths.

use std::collections::BTreeMap;
use std::fmt;

use super::{Machine, Program};

/// The maximum number of instructions, over all threads, in a program whose interleavings are counted.
pub const INSTRUCTIONS_MAX: u64 = 60;
/// The maximum number of states that the search visits.
pub const STATES_MAX: usize = 30_000;

/// The reason why interleavings are not counted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TooLarge {
    /// The program loops forever, or can retry without limit.
    Endless,
    /// The program has more than [`INSTRUCTIONS_MAX`] instructions.
    Instructions,
    /// The program has more than [`STATES_MAX`] states, or more interleavings than fit into 53 bits.
    States,
}

impl fmt::Display for TooLarge {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Endless => write!(f, "the program can run forever"),
            Self::Instructions => write!(f, "the limit is {INSTRUCTIONS_MAX} instructions"),
            Self::States => write!(f, "the limit is {STATES_MAX} states"),
        }
    }
}

/// A state in which no thread can continue.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Ending {
    /// The state.
    pub machine: Machine,
    /// The number of interleavings that end in this state.
    pub count: u64,
    /// One such interleaving: the thread that runs each instruction.
    pub schedule: Vec<u8>,
}

/// The paths that lead to one state.
struct Paths {
    count: u64,
    /// One of the paths: the thread that runs each instruction.
    schedule: Vec<u8>,
}

/// Returns all final states of a program.
pub fn interleavings(program: &Program) -> Result<Vec<Ending>, TooLarge> {
    let can_retry = program.threads.iter().any(|code| !code.fallback.is_empty());
    if can_retry {
        return Err(TooLarge::Endless);
    }
    let rounds = program.rounds.ok_or(TooLarge::Endless)?;
    let instructions_per_round: u64 = program.threads.iter().map(|code| code.body.len() as u64).sum();
    if instructions_per_round * u64::from(rounds) > INSTRUCTIONS_MAX {
        return Err(TooLarge::Instructions);
    }

    let mut layer = BTreeMap::from([(Machine::new(program), Paths { count: 1, schedule: Vec::new() })]);
    let mut endings = Vec::new();
    let mut visited = 0;
    while !layer.is_empty() {
        visited += layer.len();
        // Counts go into JSON, whose readers are exact up to 53 bits.
        let path_count = layer.values().fold(0_u64, |sum, paths| sum.saturating_add(paths.count));
        if visited > STATES_MAX || path_count >= 1 << 53 {
            return Err(TooLarge::States);
        }

        for (machine, Paths { count, schedule }) in std::mem::take(&mut layer) {
            for thread in machine.runnable(program) {
                let mut next = machine.clone();
                next.step(program, thread);
                let paths = layer
                    .entry(next)
                    .or_insert_with(|| Paths { count: 0, schedule: [&schedule[..], &[thread as u8]].concat() });
                paths.count += count;
            }
            if machine.runnable(program).next().is_none() {
                endings.push(Ending { machine, count, schedule });
            }
        }
    }
    Ok(endings)
}
