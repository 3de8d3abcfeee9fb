//! Grow-only sets, linearized without a search, in memory proportional to the history.
//!
//! Reads return the whole set, so they must form a chain under inclusion, and sorting them by size gives their order. Reads
//! of the same size form a level. A member belongs to the level that first has it: all its adds take effect after the reads
//! of the level before, and one of them before the reads of its own. Placing every operation as early as these rules allow
//! delays nothing, so a linearization exists exactly if that misses no completion.

use sim::order::sorted_pairs;

use super::read::Operation;

const NEVER: u32 = u32::MAX;

pub(super) struct GrowSet<'a> {
    pub(super) operations: &'a [Operation],
    /// The numbers of the values that each operation adds or has read.
    pub(super) members: &'a [Vec<u32>],
    /// The values below this number are members from the start.
    pub(super) initial: usize,
    /// The number of different values.
    pub(super) values: usize,
    /// Operations placed, over all attempts.
    pub(super) states: u64,
}

/// The reads of one size, by index, and the number of members that they are the first to have.
#[derive(Default)]
struct Level {
    reads: Vec<usize>,
    new_members: usize,
    adds: Vec<usize>,
}

impl GrowSet<'_> {
    /// A linearization of the history up to and including the event `until`.
    pub(super) fn linearize(&mut self, until: u32) -> Option<Vec<usize>> {
        let operations = self.operations;
        let deadline = |index: usize| operations[index].answer().map(|end| end.order).filter(|&end| end <= until);
        let reads = (0..operations.len()).filter(|&index| operations[index].f == "read" && deadline(index).is_some());
        let (mut levels, level_of) = self.levels(reads)?;
        let last = levels.len() - 1;
        for (index, it) in operations.iter().enumerate() {
            if it.f == "add" && it.matters() && it.call.order <= until {
                levels[level_of[self.members[index][0] as usize].unwrap_or(last)].adds.push(index);
            }
        }
        let mut present = vec![false; self.values];
        present[..self.initial].fill(true);
        let (mut placed, mut previous_read) = (Vec::new(), 0);
        for (number, Level { reads, mut new_members, adds }) in levels.into_iter().enumerate() {
            let mut ready = previous_read;
            // Adds are in the order of their invocations, so the first of each member is the earliest.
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

    /// The levels, from that of the initial members to one for the values that nobody read, and the level of each value that
    /// was read. None unless the reads form a chain, without a member twice in a read.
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
            // Otherwise it lacks a member of a read that is no larger.
            if known != size as usize {
                return None;
            }
            levels[number].reads.push(index as usize);
        }
        levels.push(Level::default());
        Some((levels, level_of))
    }
}
