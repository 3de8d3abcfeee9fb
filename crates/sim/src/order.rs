//! Sorts pairs of integers.

/// Returns the pairs in lexicographic order.
#[must_use]
pub fn sorted_pairs(pairs: impl IntoIterator<Item = (u32, u32)>) -> Vec<(u32, u32)> {
    let mut pairs = Vec::from_iter(pairs);
    pairs.sort_unstable();
    pairs
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pairs_sort_by_first_element_then_by_second() {
        let pairs = [(2, 0), (0, u32::MAX), (1, 7), (u32::MAX, 1), (0, 3), (1, 7)];
        assert_eq!(sorted_pairs(pairs), [(0, 3), (0, u32::MAX), (1, 7), (1, 7), (2, 0), (u32::MAX, 1)]);
    }
}
