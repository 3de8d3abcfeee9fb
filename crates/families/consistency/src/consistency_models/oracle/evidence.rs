//! The reasons for violations of linearizability, and of sequential and causal consistency in one thread.

use check::memory::{Access, Operation, Witness};
use check::{Names, Reason};
use sim::NodeId;

use super::{Talk, message, title};

/// The most writes that a violation of sequential consistency cites.
const CITED_MAX: usize = 3;

/// Rewords the checker's reason, whose versions and steps the stage does not show. Only a read can break linearizability here.
pub(super) fn not_linearizable(reader: NodeId, key: u64, reason: &Reason, names: &Names) -> Reason {
    let text = format!(
        "{} gets a stale read of {}: it misses a post or an edit that was visible before the read began",
        names.of(reader),
        title(key)
    );
    let cited = reason.citations();
    Reason::new(text).involves(cited.involved.iter().copied()).cites(cited.steps.iter().copied())
}

impl Talk {
    /// Cites the latest writes, which no order can reconcile with the read of `client`.
    pub(super) fn not_sequential(&self, client: NodeId, names: &Names) -> Reason {
        let reader = names.of(client);
        let text = format!("no single order of the reads and writes in this conversation explains what {reader} sees");
        let writes =
            (0..self.operations.len()).filter(|&index| matches!(self.operations[index].access, Access::Write(_)));
        self.cite(Reason::new(text).involves([client]), writes.rev().take(CITED_MAX))
    }

    /// Cites the read, the write that it missed, and the latest write that the reader had seen.
    pub(super) fn not_causal(&self, witness: Witness, names: &Names) -> Reason {
        let reader = self.operations[witness.read].client;
        let earlier = self.operations[..witness.read].iter().filter(|operation| operation.client == reader);
        let seen = earlier.filter_map(|operation| self.write_read_by(operation)).max();
        let reason = Reason::new(match self.operations[witness.read] {
            Operation { key, access: Access::Read(None), .. } if witness.hidden.is_some() => {
                format!("{} does not see {}, but has seen a message that came after it", names.of(reader), title(key))
            }
            _ => witness.words(&self.operations, names, message),
        });
        self.cite(reason, [Some(witness.read), witness.hidden, seen].into_iter().flatten())
    }

    /// The index of the write whose value a read returned.
    fn write_read_by(&self, read: &Operation) -> Option<usize> {
        let Access::Read(Some(value)) = read.access else { return None };
        self.operations.iter().position(|write| write.key == read.key && write.access == Access::Write(value))
    }

    /// Adds the clients and steps of these operations.
    fn cite(&self, reason: Reason, indexes: impl Iterator<Item = usize>) -> Reason {
        indexes
            .fold(reason, |reason, index| reason.involves([self.operations[index].client]).cites([self.steps[index]]))
    }
}
