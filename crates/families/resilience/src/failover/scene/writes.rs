//! Follows the writes that each region holds, and shows them as a shelf with the unreplicated and lost ones marked.

use algorithms::bounded::LastN;
use algorithms::traffic::Outcome;
use lab::prelude::*;

use crate::failover::oracle::{FailoverOracle, region_index};
use crate::failover::{CallId, Node, Note, REGIONS, Store, Timer};

const UNACKNOWLEDGED_MAX: usize = 128;

#[derive(Clone)]
pub(super) struct Writes {
    /// Each region's data. A crashed region keeps the data that it had last.
    pub stores: [Store; REGIONS.len()],
    /// Whether each region believes that it is the primary, or did when it crashed.
    pub leads: [bool; REGIONS.len()],
    /// The writes that a primary has applied and the router has not acknowledged, each with the store that it ended.
    unacknowledged: LastN<(CallId, Store), UNACKNOWLEDGED_MAX>,
}

impl Writes {
    pub const fn new() -> Self {
        Self { stores: [Store::EMPTY; REGIONS.len()], leads: [true, false, false], unacknowledged: LastN::new() }
    }

    pub fn observe(&mut self, record: &Record<Node>, world: &World<Node>) {
        let Some(node) = record.event.node() else { return };
        for note in record.notes() {
            if let Note::Ended { id, outcome: Outcome::Succeeded, writes, .. } = *note {
                self.unacknowledged.retain(|(call, store)| (*call, store.writes) != (id, writes));
            }
        }
        let (Some(index), Some(region)) = (region_index(node), world.node(node).and_then(Node::region)) else { return };
        if let Event::Timer { timer: Timer::Serve { id, write: true, .. }, .. } = record.event
            && region.store != self.stores[index]
        {
            // A crash can undo a write that was not on disk yet, and its number is then used again.
            self.unacknowledged.retain(|(_, store)| *store != region.store);
            self.unacknowledged.push((id, region.store));
        }
        (self.stores[index], self.leads[index]) = (region.store, region.is_primary);
    }

    pub fn is_unacknowledged_call(&self, id: CallId) -> bool {
        self.unacknowledged.iter().any(|(call, _)| *call == id)
    }

    /// Returns the number of the primary's writes that at least one other region has.
    fn replicated(&self, oracle: &FailoverOracle) -> u64 {
        let primary = oracle.head.primary;
        let shared = |region: usize| oracle.losses.shared_writes(self.stores[primary], self.stores[region]);
        (0..REGIONS.len()).filter(|&region| region != primary).map(shared).max().unwrap_or(0)
    }

    /// Returns the number of acknowledged writes that only the primary has.
    pub fn at_risk(&self, oracle: &FailoverOracle) -> u64 {
        let (store, replicated) = (self.stores[oracle.head.primary], self.replicated(oracle));
        let is_unreplicated = |write: &Store| {
            (replicated + 1..=store.writes).contains(&write.writes)
                && oracle.losses.epoch_of(store, write.writes) == write.epoch
        };
        let unacknowledged = self.unacknowledged.iter().filter(|(_, write)| is_unreplicated(write)).count();
        (store.writes - replicated).saturating_sub(unacknowledged as u64)
    }

    /// Returns whether a region holds writes from an older epoch that the primary lacks.
    pub fn has_diverged(&self, region: usize, oracle: &FailoverOracle) -> bool {
        let (store, primary) = (self.stores[region], self.stores[oracle.head.primary]);
        store.epoch < primary.epoch && oracle.losses.shared_writes(store, primary) < store.writes
    }

    pub fn shelf(&self, region: usize, oracle: &FailoverOracle) -> Shelf {
        let (store, primary) = (self.stores[region], self.stores[oracle.head.primary]);
        let has_diverged = self.has_diverged(region, oracle);
        let (safe, unsafe_state) = match has_diverged {
            true => (oracle.losses.shared_writes(store, primary), CellState::Lost),
            false if region == oracle.head.primary => (self.replicated(oracle), CellState::AtRisk),
            false => (store.writes, CellState::Plain),
        };
        let cell = |number: u64| {
            let write = Store { epoch: oracle.losses.epoch_of(store, number), writes: number };
            let state = if number <= safe {
                CellState::Plain
            } else if self.unacknowledged.iter().any(|(_, it)| *it == write) {
                CellState::Pending
            } else {
                unsafe_state
            };
            Cell::new((number % 10_000).to_string(), hue(write.epoch)).state(state)
        };
        let first = store.writes.saturating_sub(Shelf::CELLS_MAX as u64) + 1;
        // A gap reaches to the end of the longest shelf, which after a failover may be the old primary's.
        let is_behind = store.writes < primary.writes && self.stores.iter().all(|it| it.writes <= primary.writes);
        Shelf {
            owner: REGIONS[region].index(),
            label: "Writes",
            first,
            cells: (first..=store.writes).map(cell).collect(),
            gap: (is_behind && !has_diverged).then(|| format!("{} behind", primary.writes - store.writes)),
            ..Shelf::default()
        }
    }
}
