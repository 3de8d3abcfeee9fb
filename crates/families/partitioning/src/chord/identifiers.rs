//! The circle of identifiers, and each machine's place on it.

use std::rc::Rc;

use sim::NodeId;

/// The identifier of a node or a key.
pub(super) type Id = u32;

/// The ring in the paper's figures, which has six bits, and the node that joins it there.
const PAPER_RING: [Id; 10] = [1, 8, 14, 21, 32, 38, 42, 48, 51, 56];
const PAPER_NEWCOMER: Id = 26;
/// The most machines that get an identifier.
const MACHINES_MAX: u32 = 96;

/// Whether `id` is in the clockwise interval (from, to). With equal ends, that is the rest of the circle.
pub(super) const fn between(from: Id, id: Id, to: Id) -> bool {
    if from < to { from < id && id < to } else { from < id || id < to }
}

/// The first node at or after a key, in a sorted ring.
pub(super) fn successor_in(ring: &[Id], key: Id) -> Option<Id> {
    ring.iter().find(|&&id| id >= key).or(ring.first()).copied()
}

/// Maps machines to identifiers and back. It stands for the hash of an address, and for the address that accompanies each
/// identifier in a real message. It says nothing about who is a member.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct IdSpace {
    pub size: u32,
    ids: Rc<[Id]>,
}

impl IdSpace {
    /// Assigns distinct identifiers. Those of the first `nodes` machines ascend.
    pub fn new(bits: u32, nodes: u32) -> Self {
        let size = 1 << bits;
        let mut ids = Vec::new();
        if bits == 6 && nodes as usize >= PAPER_RING.len() {
            ids.extend(PAPER_RING);
            ids.push(PAPER_NEWCOMER);
        }
        let mut address = 0;
        while ids.len() < MACHINES_MAX.min(size) as usize {
            address += 1;
            let id = (sim::hash::mix(address) >> (64 - bits)) as Id;
            if !ids.contains(&id) {
                ids.push(id);
            }
        }
        ids[..nodes as usize].sort_unstable();
        Self { size, ids: ids.into() }
    }

    /// Gives the first machines the chosen identifiers, and the others those that are left. The first `nodes` ascend again.
    pub fn with_chosen(self, chosen: &[Id], nodes: u32) -> Self {
        let left = self.ids.iter().filter(|id| !chosen.contains(id));
        let mut ids: Vec<Id> = chosen.iter().chain(left).copied().take(self.ids.len()).collect();
        ids[..nodes as usize].sort_unstable();
        Self { size: self.size, ids: ids.into() }
    }

    /// A machine's identifier, or `None` if they have run out.
    pub fn id(&self, machine: NodeId) -> Option<Id> {
        self.ids.get(machine.index()).copied()
    }

    /// The first machine with an identifier.
    pub fn machine(&self, id: Id) -> Option<NodeId> {
        self.ids.iter().position(|&known| known == id).map(|index| NodeId(index as u32))
    }

    /// Gives a machine another identifier. The checks follow the nodes' choices with it, in a copy of their own.
    pub fn reassign(&mut self, machine: NodeId, id: Id) {
        Rc::make_mut(&mut self.ids)[machine.index()] = id;
    }

    /// The identifiers of the first `count` machines.
    pub fn first(&self, count: u32) -> &[Id] {
        &self.ids[..self.ids.len().min(count as usize)]
    }

    /// The key whose successor is a node's finger: n + 2^index.
    pub const fn finger_start(&self, id: Id, index: u32) -> Id {
        (id + (1 << index)) % self.size
    }

    /// The clockwise distance.
    pub const fn distance(&self, from: Id, to: Id) -> u32 {
        (to + self.size - from) % self.size
    }
}
