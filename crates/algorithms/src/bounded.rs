//! Collections with a size limit.

use std::collections::{VecDeque, vec_deque};
use std::fmt;
use std::ops::Deref;

use sim::inspect::Detail;
use sim::{Inspect, Map};

/// The last `N` items that were pushed, oldest first. It dereferences to a [`VecDeque`] for reading.
///
/// It hashes like a `VecDeque` of the same items. It also hashes like a `Vec`, unless the items are bare integers,
/// which a `Vec` hashes as one block of bytes.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct LastN<T, const N: usize>(VecDeque<T>);

impl<T, const N: usize> LastN<T, N> {
    /// Creates an empty list.
    #[must_use]
    pub const fn new() -> Self {
        const { assert!(N > 0, "expected a capacity of at least 1, found 0") };
        Self(VecDeque::new())
    }

    /// Appends an item. If the list was full, removes and returns the oldest.
    pub fn push(&mut self, item: T) -> Option<T> {
        let evicted = if self.0.len() == N { self.0.pop_front() } else { None };
        self.0.push_back(item);
        evicted
    }

    /// Removes and returns the oldest item.
    pub fn pop_front(&mut self) -> Option<T> {
        self.0.pop_front()
    }

    /// Returns a mutable reference to the newest item.
    pub fn back_mut(&mut self) -> Option<&mut T> {
        self.0.back_mut()
    }

    /// Iterates mutably over the items, oldest first.
    pub fn iter_mut(&mut self) -> vec_deque::IterMut<'_, T> {
        self.0.iter_mut()
    }

    /// Keeps only the items for which `keep` returns true.
    pub fn retain(&mut self, keep: impl FnMut(&T) -> bool) {
        self.0.retain(keep);
    }

    /// Removes all items.
    pub fn clear(&mut self) {
        self.0.clear();
    }
}

impl<T, const N: usize> Default for LastN<T, N> {
    fn default() -> Self {
        Self::new()
    }
}

impl<T, const N: usize> Deref for LastN<T, N> {
    type Target = VecDeque<T>;

    fn deref(&self) -> &VecDeque<T> {
        &self.0
    }
}

impl<T, const N: usize> Extend<T> for LastN<T, N> {
    fn extend<I: IntoIterator<Item = T>>(&mut self, items: I) {
        for item in items {
            self.push(item);
        }
    }
}

impl<T, const N: usize> FromIterator<T> for LastN<T, N> {
    fn from_iter<I: IntoIterator<Item = T>>(items: I) -> Self {
        let mut list = Self::new();
        list.extend(items);
        list
    }
}

impl<'a, T, const N: usize> IntoIterator for &'a LastN<T, N> {
    type Item = &'a T;
    type IntoIter = vec_deque::Iter<'a, T>;

    fn into_iter(self) -> Self::IntoIter {
        self.0.iter()
    }
}

impl<T: fmt::Debug, const N: usize> fmt::Debug for LastN<T, N> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl<T: Inspect, const N: usize> Inspect for LastN<T, N> {
    fn inspect(&self) -> Detail {
        self.0.inspect()
    }
}

/// Removes a map's smallest keys until at most `limit` entries remain. If keys count up, these are the oldest entries.
/// Returns the last key that was removed.
pub fn keep_last<K: Ord, V>(map: &mut Map<K, V>, limit: usize) -> Option<K> {
    let mut last_removed = None;
    while map.len() > limit {
        last_removed = map.pop_first().map(|(key, _)| key);
    }
    last_removed
}

#[cfg(test)]
mod tests {
    use std::hash::{Hash, Hasher};

    use super::*;

    #[test]
    fn a_full_list_evicts_its_oldest_item() {
        let mut list = LastN::<char, 2>::new();
        assert_eq!(['a', 'b', 'c', 'd'].map(|item| list.push(item)), [None, None, Some('a'), Some('b')]);
        assert_eq!(*list, ['c', 'd']);
    }

    /// Records the writes that a value makes to a hasher. Equal writes give equal hashes under any hasher.
    fn hash_writes(value: &impl Hash) -> Vec<Vec<u8>> {
        struct Recorder(Vec<Vec<u8>>);

        impl Hasher for Recorder {
            fn write(&mut self, bytes: &[u8]) {
                self.0.push(bytes.to_vec());
            }

            fn finish(&self) -> u64 {
                0
            }
        }

        let mut recorder = Recorder(Vec::new());
        value.hash(&mut recorder);
        recorder.0
    }

    #[test]
    fn a_list_hashes_like_a_deque_or_vec_of_the_same_items() {
        let numbers: LastN<u32, 3> = (1..=5).collect();
        assert_eq!(hash_writes(&numbers), hash_writes(&VecDeque::from([3_u32, 4, 5])));

        let pairs: LastN<(u32, bool), 2> = (1..=5).map(|number| (number, true)).collect();
        assert_eq!(hash_writes(&pairs), hash_writes(&vec![(4_u32, true), (5, true)]));
    }

    #[test]
    fn keep_last_removes_the_smallest_keys() {
        let mut map: Map<u32, char> = (1..).zip("abcde".chars()).collect();
        assert_eq!(keep_last(&mut map, 5), None);
        assert_eq!(keep_last(&mut map, 3), Some(2));
        assert_eq!(map.into_keys().collect::<Vec<_>>(), [3, 4, 5]);
        assert_eq!(keep_last(&mut Map::from([(1, 'a')]), 0), Some(1));
    }
}
