//! Each node's log as a tape: the applied transactions, a cursor, and any gap and held-back transactions behind it.

use std::borrow::Cow;
use std::ops::RangeInclusive;

use lab::prelude::*;

use crate::global_transaction_clock::lab::hue_of;
use crate::global_transaction_clock::{Msg, Node, Replica, Store, Tx};

/// The number of positions that a tape shows.
const SHOWN: u64 = Shelf::CELLS_MAX as u64;

/// A node's state, which is read from its disk while it is down.
pub(super) fn store_of(world: &World<Node>, node: NodeId) -> Cow<'_, Store> {
    world.node(node).map_or_else(|| Cow::Owned(Store::on(world.disk(node))), |it| Cow::Borrowed(it.store()))
}

pub(super) struct Tape<'a> {
    pub node: NodeId,
    pub store: Cow<'a, Store>,
    /// The number that a replica knows it lacks, unless that broadcast is still on its way.
    pub missing: Option<u64>,
    replica: Option<&'a Replica>,
    /// Lamport timestamps can tie, so under them the cells are placed in the order of arrival.
    by_arrival: bool,
}

impl<'a> Tape<'a> {
    fn of(world: &'a World<Node>, node: NodeId, by_arrival: bool) -> Self {
        let (store, replica) = (store_of(world, node), world.node(node).and_then(Node::replica));
        let next = store.ledger.number + 1;
        let knows_of_more = replica.is_some_and(|it| !it.held.is_empty() || it.announced >= next);
        let is_coming = world.flights().iter().any(|flight| {
            flight.id.to == node && !flight.held() && matches!(flight.msg, Msg::Ordered(entry) if entry.number == next)
        });
        let missing = (knows_of_more && !is_coming).then_some(next);
        Self { node, store, missing, replica, by_arrival }
    }

    /// The last position that was applied.
    fn cursor(&self) -> u64 {
        if self.by_arrival { self.store.ledger.count } else { self.store.ledger.number }
    }

    fn positions(&self) -> RangeInclusive<u64> {
        let last_held = self.replica.and_then(|it| it.held.last_key_value()).map_or(0, |(number, _)| *number);
        let last = self.cursor().max(last_held).max(self.missing.unwrap_or(0));
        last.saturating_sub(SHOWN) + 1..=last
    }

    fn applied(&self, position: u64) -> Option<Tx> {
        let ledger = &self.store.ledger;
        let entry = if self.by_arrival {
            ledger.log.iter().nth_back(usize::try_from(ledger.count.checked_sub(position)?).ok()?)
        } else {
            ledger.log.iter().find(|entry| entry.number == position)
        };
        entry.map(|entry| entry.tx)
    }

    fn is_repeat(&self, position: u64, tx: Tx) -> bool {
        !self.by_arrival && self.store.ledger.log.iter().any(|entry| entry.tx == tx && entry.number < position)
    }

    /// The newest visible position whose transaction is also at an earlier one.
    pub fn repeat(&self) -> Option<u64> {
        self.positions().rfind(|&position| self.applied(position).is_some_and(|tx| self.is_repeat(position, tx)))
    }

    pub fn first_held(&self) -> Option<u64> {
        self.replica?.held.first_key_value().map(|(number, _)| *number)
    }

    pub fn has_skipped(&self) -> bool {
        !self.by_arrival && self.store.ledger.count < self.store.ledger.number
    }

    pub fn is_stalled(&self) -> bool {
        self.replica.is_some_and(|it| it.stalled)
    }
}

/// The tapes of the sequencer and the replicas, in that order.
pub(super) struct Tapes<'a> {
    tapes: Vec<Tape<'a>>,
    sequencer: NodeId,
    /// Whether the sequencer is idle, so that the replicas number their own transactions.
    pub is_unsequenced: bool,
}

impl<'a> Tapes<'a> {
    pub fn of(world: &'a World<Node>, is_unsequenced: bool) -> Self {
        let sequencer = world.config().sequencer();
        let is_used = |node: &NodeId| *node == sequencer && !is_unsequenced;
        let nodes = world.node_ids().filter(is_used).chain(world.node_ids().filter(|&node| node < sequencer));
        Self { tapes: nodes.map(|node| Tape::of(world, node, is_unsequenced)).collect(), sequencer, is_unsequenced }
    }

    pub fn get(&self, node: NodeId) -> Option<&Tape<'a>> {
        self.tapes.iter().find(|tape| tape.node == node)
    }

    pub fn replicas(&self) -> impl Iterator<Item = &Tape<'a>> {
        self.tapes.iter().filter(|tape| tape.node != self.sequencer)
    }

    fn is_disputed(&self, position: u64, tx: Tx) -> bool {
        self.tapes.iter().any(|other| other.applied(position).is_some_and(|it| it != tx))
    }

    /// The first visible position at which another tape has a different transaction.
    pub fn conflict(&self, tape: &Tape<'_>) -> Option<u64> {
        tape.positions().find(|&position| tape.applied(position).is_some_and(|tx| self.is_disputed(position, tx)))
    }

    fn cell(&self, tape: &Tape<'_>, position: u64) -> Cell {
        let filled = |tx: Tx| Cell::new(tx.op.short(), hue_of(tx));
        if let Some(tx) = tape.applied(position) {
            let is_wrong = self.is_disputed(position, tx) || tape.is_repeat(position, tx);
            return filled(tx).state(if is_wrong { CellState::AtRisk } else { CellState::Plain });
        }
        if let Some(&tx) = tape.replica.and_then(|it| it.held.get(&position)) {
            return Cell::new(tx.op.short(), None).state(CellState::Waiting);
        }
        let state = match tape.missing {
            _ if position <= tape.cursor() => CellState::Lost,
            Some(_) => CellState::AtRisk,
            None => CellState::Hollow,
        };
        Cell::new(if position < 1_000 { format!("#{position}") } else { "gap".into() }, None).state(state)
    }

    pub fn shelves(&self) -> Vec<Shelf> {
        let longest = self.tapes.iter().map(|tape| *tape.positions().end()).max().unwrap_or(0);
        let shelf = |tape: &Tape<'_>| {
            let (positions, is_sequencer) = (tape.positions(), tape.node == self.sequencer);
            let is_behind = !is_sequencer && tape.missing.is_none() && *positions.end() + 1 < longest;
            Shelf {
                owner: tape.node.index(),
                label: "Transaction log",
                first: *positions.start(),
                gap: is_behind.then(|| format!("{} behind", longest - positions.end())),
                cells: positions.map(|position| self.cell(tape, position)).collect(),
                cursors: vec![Cursor { label: "applied", before: tape.cursor() + 1, hue: None }],
                ..Shelf::default()
            }
        };
        self.tapes.iter().map(shelf).collect()
    }
}
