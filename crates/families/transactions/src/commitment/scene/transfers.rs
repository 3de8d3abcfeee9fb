//! The recent transfers as the coordinator sees them, and the one that the stage is about.

use lab::prelude::*;
use sim::cell;

use super::Context;
use crate::commitment::lab::LabProtocol;
use crate::commitment::{COORDINATOR, Cell, Note, Parts, Tx};

/// The number of transfers that are remembered.
const KEPT: usize = 16;

#[derive(Clone)]
pub(crate) struct TransferState {
    pub tx: Tx,
    pub parts: Parts,
    /// The yes votes that the coordinator has counted.
    pub yes_votes: usize,
    /// Votes are counted in memory, so a crash of the coordinator loses them.
    pub votes_lost: bool,
    /// True for commit.
    pub decision: Option<bool>,
    /// Whether every bank has acknowledged the decision.
    pub ended: bool,
}

impl TransferState {
    fn new(tx: Tx, parts: Parts) -> Self {
        Self { tx, parts, yes_votes: 0, votes_lost: false, decision: None, ended: false }
    }
}

#[derive(Clone, Default)]
pub(crate) struct Transfers {
    /// In the order in which they began.
    recent: Vec<TransferState>,
    focus: Option<Tx>,
}

impl Transfers {
    /// Returns the oldest transfer that holds a lock. If there is none, the focus stays put until the next one begins.
    pub fn in_focus(&self) -> Option<&TransferState> {
        self.get(self.focus?)
    }

    pub fn get(&self, tx: Tx) -> Option<&TransferState> {
        self.recent.iter().rfind(|transfer| transfer.tx == tx)
    }

    pub fn observe<P: LabProtocol>(&mut self, record: &Record<P>, context: Context<'_, P>) {
        if record.event.node() == Some(COORDINATOR) {
            for note in record.notes() {
                self.on_note(note);
            }
        }
        if matches!(record.event, Event::Command(Command::Crash(COORDINATOR))) {
            self.on_crash(context.world);
        }
        let locking = P::shared_oracle(context.oracle).locks.held().map(|lock| lock.tx);
        self.focus = locking.filter(|&tx| self.get(tx).is_some()).min().or(self.focus);
    }

    fn on_note(&mut self, note: &Note) {
        match *note {
            Note::Began { tx, ref parts } => {
                if self.recent.len() == KEPT {
                    // A blocked transfer stays in focus, however many follow it.
                    let oldest_is_in_focus = self.focus == Some(self.recent[0].tx);
                    self.recent.remove(usize::from(oldest_is_in_focus));
                }
                self.recent.push(TransferState::new(tx, parts.clone()));
                self.focus = Some(tx);
            }
            Note::Counted { tx, .. } => self.update(tx, |transfer| transfer.yes_votes += 1),
            Note::Decided { tx, commit, .. } => self.update(tx, |transfer| transfer.decision = Some(commit)),
            Note::Ended { tx } => self.update(tx, |transfer| transfer.ended = true),
            _ => {}
        }
    }

    /// Only the decisions on disk survive a crash of the coordinator.
    fn on_crash<P: LabProtocol>(&mut self, world: &World<P>) {
        let log = cell!(world.disk(COORDINATOR), Cell::Transactions);
        for transfer in self.recent.iter_mut().filter(|transfer| !transfer.ended) {
            transfer.votes_lost = true;
            transfer.decision = log.and_then(|log| log.open.get(&transfer.tx)?.outcome);
        }
    }

    fn update(&mut self, tx: Tx, change: impl FnOnce(&mut TransferState)) {
        if let Some(transfer) = self.recent.iter_mut().rfind(|transfer| transfer.tx == tx) {
            change(transfer);
        }
    }
}
