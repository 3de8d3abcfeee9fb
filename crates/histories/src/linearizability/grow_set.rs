//! Linearizes a grow-only set history without a search, in memory proportional to the history.
//!
//! Reads return the whole set, so they must form a chain under inclusion, and sorting them by size
//! gives their order. Reads of the same size form a level. A member belongs to the first level that
//! contains it: all its adds take effect after the reads of the previous level, and at least one
//! before the reads of its own. Placing every operation as early as these rules allow delays
//! nothing, so a linearization exists if and only if that placement misses no completion.

use sim::order::sorted_pairs;

use super::operation::Operation;

const NEVER: u32 = u32::MAX;

pub(super) struct GrowSet<'a> {
    pub(super) operations: &'a [Operation],
    /// The ids of the values that each operation adds or reads.
    pub(super) members: &'a [Vec<u32>],
    /// The values with an id below this are initial members.
    pub(super) initial: usize,
    /// The number of distinct values.
    pub(super) values: usize,
    /// The number of operations placed, across all attempts.
    pub(super) states: u64,
}

/// The indices of all reads of one size, and the number of members that first appear in them.
#[derive(Default)]
struct Level {
    reads: Vec<usize>,
    new_members: usize,
    adds: Vec<usize>,
}

impl GrowSet<'_> {
    /// Linearizes the history up to and including event `until`, if possible.
    pub(super) fn linearize(&mut self, until: u32) -> Option<Vec<usize>> {
        let operations = self.operations;
        let deadline = |index: usize| operations[index].answer().map(|end| end.order).filter(|&end| end <= until);
        let reads = (0..operations.len()).filter(|&index| operations[index].f == "read" && deadline(index).is_some());
        let (mut levels, level_of) = self.levels(reads)?;
        let last = levels.len() - 1;
        for (index, it) in operations.iter().enumerate() {
            if it.f == "add" && it.is_relevant() && it.call.order <= until {
                levels[level_of[self.members[index][0] as usize].unwrap_or(last)].adds.push(index);
            }
        }
        let mut present = vec![false; self.values];
        present[..self.initial].fill(true);
        let (mut placed, mut previous_read) = (Vec::new(), 0);
        for (number, Level { reads, mut new_members, adds }) in levels.into_iter().enumerate() {
            let mut ready = previous_read;
            // Adds are in invocation order, so the first add of each member is its earliest.
            for index in adds {
                let at = operations[index].call.order.max(previous_read);
                if number != last && !std::mem::replace(&mut present[self.members[index][0] as usize], true) {
                    (ready, new_members) = (ready.max(at), new_members - 1);
                } else if deadline(index).is_none() {
                    continue;
                }
                placed.push((at, index));
            }
            if new_members > 0 {
                return None;
            }
            for index in reads {
                let at = operations[index].call.order.max(ready);
                previous_read = previous_read.max(at);
                placed.push((at, index));
            }
        }
        self.states += placed.len() as u64;
        if placed.iter().any(|&(at, index)| at > deadline(index).unwrap_or(NEVER)) {
            return None;
        }
        let order = sorted_pairs(placed.iter().map(|&(at, _)| at).zip(0..));
        Some(order.into_iter().map(|(_, place)| placed[place as usize].1).collect())
    }

    /// Returns the levels and the level of each value that was read. The first level holds the
    /// initial members and the last the values that were never read.
    ///
    /// Returns `None` if the reads do not form a chain, or if a read has a duplicate member.
    fn levels(&self, reads: impl Iterator<Item = usize>) -> Option<(Vec<Level>, Vec<Option<usize>>)> {
        let (mut level_of, mut last_reader) = (vec![None; self.values], vec![None; self.values]);
        level_of[..self.initial].fill(Some(0));
        let (mut levels, mut known) = (vec![Level::default()], self.initial);
        for (size, index) in sorted_pairs(reads.map(|index| (self.members[index].len() as u32, index as u32))) {
            if size as usize > known {
                levels.push(Level { new_members: size as usize - known, ..Level::default() });
            }
            let number = levels.len() - 1;
            for &member in &self.members[index as usize] {
                if last_reader[member as usize].replace(index) == Some(index) {
                    return None;
                }
                if level_of[member as usize].is_none() {
                    (level_of[member as usize], known) = (Some(number), known + 1);
                }
            }
            // On a mismatch, this read lacks a member of another read that is no larger.
            if known != size as usize {
                return None;
            }
            levels[number].reads.push(index as usize);
        }
        levels.push(Level::default());
        Some((levels, level_of))
    }
}
