//! Minimizes a failing input by delta debugging.

/// Removes as many items as possible while `fails` still returns `true`.
///
/// Tries halves first, then ever smaller chunks (Zeller and Hildebrandt: "Simplifying and isolating failure-inducing
/// input", 2002, without the complement cache). The result is 1-minimal: removing any single item makes it pass.
///
/// `fails(items)` must be `true`. If no smaller candidate fails, the items are returned unchanged.
///
/// # Examples
///
/// ```
/// # extern crate netsplit_check as check;
/// let minimal = check::shrink(&[1, 2, 3, 4, 5], |items| items.contains(&2) && items.contains(&5));
/// assert_eq!(minimal, [2, 5]);
/// ```
pub fn shrink<T: Clone>(items: &[T], mut fails: impl FnMut(&[T]) -> bool) -> Vec<T> {
    let mut kept = items.to_vec();
    let mut chunk_len = kept.len().div_ceil(2).max(1);

    loop {
        let mut removed = false;
        let mut start = 0;
        while start < kept.len() {
            let end = (start + chunk_len).min(kept.len());
            let candidate: Vec<T> = kept[..start].iter().chain(&kept[end..]).cloned().collect();
            if fails(&candidate) {
                kept = candidate;
                removed = true;
            } else {
                start = end;
            }
        }

        if chunk_len > 1 {
            chunk_len = chunk_len.div_ceil(2);
        } else if !removed {
            return kept;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::shrink;

    #[test]
    fn only_the_items_needed_to_fail_remain() {
        let items: Vec<u32> = (0..100).collect();
        let needed = |items: &[u32]| [3, 41, 97].iter().all(|n| items.contains(n));

        assert_eq!(shrink(&items, needed), [3, 41, 97]);
        assert_eq!(shrink(&items, |_| true), [] as [u32; 0]);
        assert_eq!(shrink(&items[..1], |items| !items.is_empty()), [0]);
    }

    #[test]
    fn an_item_that_becomes_unnecessary_later_is_removed() {
        // The first item can be removed only after the second.
        assert_eq!(shrink(&[0, 1], |items| items != [1]), [] as [u32; 0]);
        assert_eq!(shrink(&[0, 1, 2, 3, 4], |items| items.is_empty() || items[0] == 0), [] as [u32; 0]);
    }

    #[test]
    fn an_input_that_does_not_fail_is_returned_unchanged() {
        assert_eq!(shrink(&[1, 2, 3], |_| false), [1, 2, 3]);
    }
}
