//! The proposers' latest ballots, so that a duel leaves a trace on the stage.

use algorithms::bounded::LastN;
use lab::prelude::*;

use crate::paxos::lab::ballot_hue;
use crate::paxos::{Ballot, Note};

#[derive(Clone, Copy)]
struct Attempt {
    proposer: NodeId,
    ballot: Ballot,
    has_failed: bool,
}

/// The attempts of all proposers, in the order in which they began.
#[derive(Clone, Default)]
pub(super) struct BallotHistory {
    attempts: LastN<Attempt, { Shelf::CELLS_MAX }>,
    count: u64,
    latest: sim::Map<NodeId, Ballot>,
}

impl BallotHistory {
    pub fn observe(&mut self, proposer: NodeId, note: &Note) {
        match *note {
            Note::Preempted(_) | Note::TimedOut(_) => {
                if let Some(attempt) = self.attempts.iter_mut().rfind(|attempt| attempt.proposer == proposer) {
                    attempt.has_failed = true;
                }
            }
            // A proposer that crashed before its round was on disk starts the same ballot again.
            Note::Preparing(ballot) if self.latest.insert(proposer, ballot) != Some(ballot) => {
                self.attempts.push(Attempt { proposer, ballot, has_failed: false });
                self.count += 1;
            }
            _ => {}
        }
    }

    /// A proposer's ballots, with gaps for those of its rivals.
    pub fn shelf(&self, proposer: NodeId) -> Shelf {
        let cell = |attempt: &Attempt| {
            if attempt.proposer != proposer {
                return Cell::default().state(CellState::Hollow);
            }
            let ballot = attempt.ballot;
            let text = if ballot.round < 100 { ballot.to_string() } else { format!("…{:02}", ballot.round % 100) };
            Cell::new(text, ballot_hue(ballot)).state(if attempt.has_failed {
                CellState::Lost
            } else {
                CellState::Plain
            })
        };
        let cells: Vec<Cell> = self.attempts.iter().map(cell).collect();
        let first = self.count + 1 - cells.len() as u64;
        Shelf { owner: proposer.index(), label: "Ballots, in order", first, cells, ..Shelf::default() }
    }
}
