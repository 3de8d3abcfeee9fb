//! Shard maps: six ways to assign keys to shards, and to split, merge and reshard them.
//!
//! Every strategy turns a key into a *point* on a line, and cuts that line into ranges that belong to shards.

#[cfg(test)]
mod tests;

use crate::hashing::{HashKind, Node, Ring};

/// A shard's number, counted from 0.
pub type Shard = u32;

/// The number of slots in a [`Strategy::Directory`].
pub const SLOTS: u32 = 120;

/// The number of points that each shard has on the ring of [`Strategy::Tokens`].
const TOKENS_PER_SHARD: u32 = 8;

/// The number of distinct 32-bit hashes.
const HASH_SPACE: u64 = 1 << 32;

/// Computes the 32-bit FNV-1 hash. FNV-1 multiplies before the XOR, while FNV-1a multiplies after it.
#[must_use]
pub fn fnv1(bytes: &[u8]) -> u32 {
    bytes.iter().fold(0x811c_9dc5, |hash: u32, &byte| hash.wrapping_mul(0x0100_0193) ^ u32::from(byte))
}

/// A rule that assigns keys to shards.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, sim::Param)]
pub enum Strategy {
    /// Equal ranges of the key's Murmur3 hash.
    #[default]
    #[choice("Hash range")]
    HashRange,
    /// The key's FNV-1 hash modulo the number of shards.
    #[choice("Hash modulo")]
    Modulo,
    /// Contiguous ranges of sorted keys.
    #[choice("Key range")]
    KeyRange,
    /// A table that maps [`SLOTS`] hash slots to shards.
    #[choice("Directory")]
    Directory,
    /// Equal ranges of the hash of the key's first part, so that keys with the same first part stay together.
    #[choice("Compound key")]
    Compound,
    /// Consistent hashing: a key belongs to the next token on a ring.
    #[choice("Token ring")]
    Tokens,
}

/// A key that can be sharded by every strategy.
pub trait ShardKey {
    /// Returns the whole key, for hashing.
    fn name(&self) -> String;
    /// Returns the first part of a compound key, such as its tenant.
    fn first_part(&self) -> String;
    /// Returns the key's position in sort order.
    fn rank(&self) -> u32;
}

/// The points from `start` up to but not including `end`, and their shard. A range may be empty.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Range {
    /// The first point.
    pub start: u64,
    /// The first point of the next range.
    pub end: u64,
    /// The owner.
    pub shard: Shard,
}

/// An assignment of all keys to shards. Changes return a new map.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ShardMap {
    strategy: Strategy,
    /// Each range's first point and shard, in order. The first range starts at 0.
    starts: Vec<(u64, Shard)>,
}

impl ShardMap {
    /// Creates a map with at least one shard. Key ranges are cut so that the first `keys` keys spread evenly.
    #[must_use]
    pub fn new(strategy: Strategy, shards: u32, keys: u32) -> Self {
        let shards = shards.max(1);
        let equal_ranges = |points: u64| {
            (0..shards).map(|shard| ((u64::from(shard) * points).div_ceil(shards.into()), shard)).collect()
        };

        let starts = match strategy {
            Strategy::HashRange | Strategy::Compound => equal_ranges(HASH_SPACE),
            Strategy::Modulo => equal_ranges(shards.into()),
            Strategy::KeyRange => equal_ranges(keys.into()),
            Strategy::Directory => equal_ranges(SLOTS.into()),
            Strategy::Tokens => token_ranges(shards),
        };
        Self { strategy, starts }
    }

    /// Returns the strategy.
    #[must_use]
    pub const fn strategy(&self) -> Strategy {
        self.strategy
    }

    /// Returns the number of points on the line.
    fn points(&self) -> u64 {
        match self.strategy {
            Strategy::Modulo => self.starts.len() as u64,
            Strategy::Directory => SLOTS.into(),
            _ => HASH_SPACE,
        }
    }

    /// Returns the number of points that can be in use while there are `keys` keys.
    #[must_use]
    pub fn extent(&self, keys: u32) -> u64 {
        if self.strategy == Strategy::KeyRange { keys.max(1).into() } else { self.points() }
    }

    /// Returns a key's point: its hash, remainder, slot or rank.
    #[must_use]
    pub fn point(&self, key: &impl ShardKey) -> u64 {
        let murmur3 = |text: String| u64::from(HashKind::Murmur3.of(text.as_bytes()));
        match self.strategy {
            Strategy::HashRange | Strategy::Tokens | Strategy::Directory => murmur3(key.name()) % self.points(),
            Strategy::Modulo => u64::from(fnv1(key.name().as_bytes())) % self.points(),
            Strategy::KeyRange => key.rank().into(),
            Strategy::Compound => murmur3(key.first_part()),
        }
    }

    /// Returns a key's shard.
    #[must_use]
    pub fn shard_of(&self, key: &impl ShardKey) -> Shard {
        self.shard_at(self.point(key))
    }

    fn shard_at(&self, point: u64) -> Shard {
        self.starts[self.starts.partition_point(|&(start, _)| start <= point) - 1].1
    }

    /// Returns the ranges, in order.
    pub fn ranges(&self) -> impl Iterator<Item = Range> {
        let ends = self.starts.iter().skip(1).map(|&(start, _)| start).chain([self.points()]);
        self.starts.iter().zip(ends).map(|(&(start, shard), end)| Range { start, end, shard })
    }

    /// Returns the shards that have a range.
    #[must_use]
    pub fn shards(&self) -> sim::Set<Shard> {
        self.starts.iter().map(|&(_, shard)| shard).collect()
    }

    /// Returns the shards that a scan of the ranks `first..=last` must query. Only [`Strategy::KeyRange`] can skip
    /// shards.
    #[must_use]
    pub fn shards_between(&self, first: u32, last: u32) -> sim::Set<Shard> {
        if self.strategy != Strategy::KeyRange {
            return self.shards();
        }
        let overlaps = |range: &Range| range.start.max(first.into()) < range.end.min(u64::from(last) + 1);
        self.ranges().filter(overlaps).map(|range| range.shard).collect()
    }

    /// Returns a map with the shards `0..shards`. A directory moves as few slots as possible. Other maps are rebuilt
    /// from scratch.
    #[must_use]
    pub fn resharded(&self, shards: u32, keys: u32) -> Self {
        if self.strategy != Strategy::Directory {
            return Self::new(self.strategy, shards, keys);
        }
        let mut table: Vec<Shard> = (0..SLOTS).map(|slot| self.shard_at(slot.into())).collect();
        rebalance(&mut table, shards.clamp(1, SLOTS));
        self.with_starts((0..).zip(table).collect())
    }

    /// Gives the upper half of a shard's widest range to the lowest unused shard number. Returns `None` under
    /// [`Strategy::Modulo`], or if the shard has no range with at least two points.
    #[must_use]
    pub fn split(&self, shard: Shard, keys: u32) -> Option<Self> {
        let width = |range: &Range| range.end.min(self.extent(keys)).saturating_sub(range.start);
        let splittable = self.ranges().enumerate().filter(|(_, range)| range.shard == shard && width(range) >= 2);
        let (index, range) = splittable.max_by_key(|(_, range)| width(range))?;

        let shards = self.shards();
        let unused = (0..=Shard::MAX).find(|shard| !shards.contains(shard))?;

        let mut starts = self.starts.clone();
        starts.insert(index + 1, (range.start + width(&range) / 2, unused));
        Some(self.with_starts(starts))
    }

    /// Gives all of a shard's ranges to a neighbor: the shard to the left of its first range, or else the shard to the
    /// right. Returns `None` under [`Strategy::Modulo`], or if the shard is unknown or alone.
    #[must_use]
    pub fn merge(&self, shard: Shard) -> Option<Self> {
        if self.strategy == Strategy::Modulo {
            return None;
        }

        let index = self.starts.iter().position(|&(_, owner)| owner == shard)?;
        let (_, neighbor) = *self.starts.get(if index == 0 { 1 } else { index - 1 })?;
        let reassign = |&(start, owner): &(u64, Shard)| (start, if owner == shard { neighbor } else { owner });
        Some(self.with_starts(self.starts.iter().map(reassign).collect()))
    }

    /// Moves the start of the range with this index. Returns `None` under [`Strategy::Modulo`], if there is no such
    /// boundary, or if either neighbor would be empty.
    #[must_use]
    pub fn with_boundary(&self, index: usize, point: u64) -> Option<Self> {
        let left = self.ranges().nth(index.checked_sub(1)?)?;
        let right = self.ranges().nth(index)?;
        if self.strategy == Strategy::Modulo || point <= left.start || point >= right.end {
            return None;
        }

        let mut moved = self.clone();
        moved.starts[index].0 = point;
        Some(moved)
    }

    /// Cuts the line at the boundaries of both maps, and returns each piece as a range of this map, paired with the
    /// piece's shard in `next`. Returns `None` if the maps compute points differently, in which case any key may go
    /// anywhere.
    #[must_use]
    pub fn overlay(&self, next: &Self) -> Option<Vec<(Range, Shard)>> {
        if (self.strategy, self.points()) != (next.strategy, next.points()) {
            return None;
        }

        let cuts: sim::Set<u64> = self.starts.iter().chain(&next.starts).map(|&(start, _)| start).collect();
        let ends = cuts.iter().copied().skip(1).chain([self.points()]);
        let piece = |(&start, end)| (Range { start, end, shard: self.shard_at(start) }, next.shard_at(start));
        Some(cuts.iter().zip(ends).map(piece).collect())
    }

    /// Creates a map with the same strategy, and joins adjacent ranges of one shard.
    fn with_starts(&self, mut starts: Vec<(u64, Shard)>) -> Self {
        starts.dedup_by_key(|&mut (_, shard)| shard);
        Self { strategy: self.strategy, starts }
    }
}

/// Unrolls a hash ring into ranges.
fn token_ranges(shards: u32) -> Vec<(u64, Shard)> {
    // The ring numbers its nodes in the order of their names, so the names are zero-padded.
    let nodes = (0..shards).map(|shard| Node::new(format!("shard-{shard:03}"), 1)).collect();
    let ring = Ring::new(nodes, HashKind::Murmur3, TOKENS_PER_SHARD);
    let points = ring.points();

    // A token owns the hashes up to and including its own. The first token also owns the hashes after the last token.
    let starts = [0].into_iter().chain(points.iter().map(|point| u64::from(point.token) + 1));
    let mut ranges: Vec<_> = starts.zip(points.iter().cycle().map(|point| point.node)).collect();
    ranges.dedup_by_key(|&mut (_, shard)| shard);
    ranges
}

/// Evens out a slot table over `shards` shards with the fewest changes.
fn rebalance(table: &mut [Shard], shards: u32) {
    let mut slot_counts = vec![0; shards as usize];
    for &shard in table.iter().filter(|&&shard| shard < shards) {
        slot_counts[shard as usize] += 1;
    }

    // If the slots do not divide evenly, the shards that now hold the most slots get a quota of one more.
    let quota = |shard: usize| {
        let larger_shards =
            (0..slot_counts.len()).filter(|&other| (slot_counts[other], shard) > (slot_counts[shard], other)).count();
        SLOTS / shards + u32::from(larger_shards < (SLOTS % shards) as usize)
    };
    let mut remaining_quota: Vec<u32> = (0..slot_counts.len()).map(quota).collect();

    // Each shard keeps slots up to its quota. Its other slots go to the shards that are below their quotas.
    let mut surplus = Vec::new();
    for shard in table {
        match remaining_quota.get_mut(*shard as usize) {
            Some(remaining) if *remaining > 0 => *remaining -= 1,
            _ => surplus.push(shard),
        }
    }

    let recipients = (0..).zip(remaining_quota).flat_map(|(shard, missing)| (0..missing).map(move |_| shard));
    for (slot, recipient) in surplus.into_iter().zip(recipients) {
        *slot = recipient;
    }
}
