//! A consumer group as its coordinator sees it: members, generations and committed offsets.

use sim::{Map, NodeId, Set};

use super::{Assignment, Assignor, Offsets, Partition, offset_of};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
struct Member {
    /// The sequence number of the member's latest join request.
    request: u64,
    /// Whether the member has joined the rebalance in progress.
    has_joined: bool,
}

/// A consumer group with eager rebalancing: after any change all members rejoin, and then a new generation begins.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Group {
    generation: u64,
    is_rebalancing: bool,
    members: Map<NodeId, Member>,
    owners: Assignment,
    offsets: Offsets,
    /// The partitions that were rewound in this generation. Commits to them are ignored, so as not to undo the rewind.
    rewound: Set<Partition>,
}

impl Group {
    /// Creates a group whose first assignment waits until each expected member has joined or been removed.
    pub fn expecting(members: impl IntoIterator<Item = NodeId>) -> Self {
        let members = members.into_iter().map(|member| (member, Member::default())).collect();
        Self { members, is_rebalancing: true, ..Self::default() }
    }

    /// Returns the number of completed rebalances.
    pub const fn generation(&self) -> u64 {
        self.generation
    }

    /// Returns whether the group is waiting for members to rejoin.
    pub const fn is_rebalancing(&self) -> bool {
        self.is_rebalancing
    }

    /// Returns whether the group has no members.
    pub const fn is_empty(&self) -> bool {
        self.members.is_empty()
    }

    /// Iterates over the members in order.
    pub fn members(&self) -> impl Iterator<Item = NodeId> {
        self.members.keys().copied()
    }

    /// Returns the sequence number of a member's latest join request.
    pub fn request_of(&self, member: NodeId) -> Option<u64> {
        self.members.get(&member).map(|member| member.request)
    }

    /// Returns whether a rebalance is waiting for this member.
    pub fn awaits(&self, member: NodeId) -> bool {
        self.is_rebalancing && self.members.get(&member).is_some_and(|member| !member.has_joined)
    }

    /// Returns whether a consumer is a member and knows the current generation. Any other consumer is a zombie.
    pub fn is_current(&self, member: NodeId, generation: u64) -> bool {
        generation == self.generation && self.members.contains_key(&member)
    }

    /// Returns a partition's owner in the current generation.
    pub fn owner(&self, partition: Partition) -> Option<NodeId> {
        self.owners.get(&partition).copied()
    }

    /// Returns the offset at which a partition's next owner would start.
    pub fn committed(&self, partition: Partition) -> u64 {
        offset_of(&self.offsets, partition)
    }

    /// Returns a member's partitions with their committed offsets.
    pub fn assigned(&self, member: NodeId) -> Offsets {
        let owned = self.owners.iter().filter(|(_, owner)| **owner == member);
        owned.map(|(&partition, _)| (partition, self.committed(partition))).collect()
    }

    /// Handles a join request. `request` is its sequence number: a new request starts a rebalance, and a duplicate does
    /// not.
    pub fn join(&mut self, member: NodeId, request: u64) {
        let latest = self.request_of(member);
        if latest < Some(request) {
            self.start_rebalance();
        }
        if latest <= Some(request) {
            self.members.insert(member, Member { request, has_joined: true });
        }
    }

    /// Removes a member, which starts a rebalance.
    pub fn remove(&mut self, member: NodeId) {
        if self.members.remove(&member).is_some() {
            self.start_rebalance();
        }
    }

    /// Begins the next generation if all members have rejoined. Returns whether it did.
    pub fn finish_rebalance(&mut self, assignor: Assignor, partitions: &[Partition]) -> bool {
        if !self.is_rebalancing || self.members.values().any(|member| !member.has_joined) {
            return false;
        }

        self.owners = assignor.assign(partitions, &self.members().collect::<Vec<_>>(), &self.owners);
        self.generation += 1;
        self.is_rebalancing = false;
        self.rewound.clear();
        true
    }

    /// Advances committed offsets. A delayed commit never moves an offset back.
    pub fn commit(&mut self, offsets: &Offsets) {
        for (&partition, &offset) in offsets.iter() {
            if offset > self.committed(partition) && !self.rewound.contains(&partition) {
                self.offsets.insert(partition, offset);
            }
        }
    }

    /// Moves a committed offset back, and starts a rebalance so that the partition's owner resumes from there.
    pub fn rewind(&mut self, partition: Partition, offset: u64) {
        self.offsets.insert(partition, offset.min(self.committed(partition)));
        self.rewound.insert(partition);
        self.start_rebalance();
    }

    fn start_rebalance(&mut self) {
        if !self.is_rebalancing {
            self.is_rebalancing = true;
            for member in self.members.values_mut() {
                member.has_joined = false;
            }
        }
    }
}
