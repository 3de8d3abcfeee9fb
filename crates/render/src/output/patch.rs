//! The difference between two drawings, so that the page replaces only the elements that changed.

use std::ops::Range;

use crate::shapes::figure::Figure;

/// With more replacements than this, one replacement of everything between them is faster.
const SPLICES_MAX: usize = 16;

/// Equal figures at shifted positions are found if at most this many are removed and inserted before them.
const SEARCH_DISTANCE: usize = 16;

/// Replaces a range of the old figures with a range of the new ones.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Splice {
    /// The positions of the figures to remove.
    pub old: Range<usize>,
    /// The positions of the figures that take their place.
    pub new: Range<usize>,
}

/// Returns the replacements that turn `old` into `new`, the last one first, so that none shifts the positions of the next.
/// A figure that only changes its key is kept.
#[must_use]
pub fn splices(old: &[Figure], new: &[Figure]) -> Vec<Splice> {
    let start = common_length(old, new);
    let kept = old[start..].iter().rev().zip(new[start..].iter().rev()).take_while(|(a, b)| a.looks_like(b)).count();
    let (old, new) = (&old[..old.len() - kept], &new[..new.len() - kept]);

    let mut splices = Vec::new();
    let (mut in_old, mut in_new) = (start, start);
    while in_old < old.len() || in_new < new.len() {
        if splices.len() == SPLICES_MAX {
            return vec![Splice { old: start..old.len(), new: start..new.len() }];
        }
        let (removed, inserted) = lengths_before_match(&old[in_old..], &new[in_new..]);
        splices.push(Splice { old: in_old..in_old + removed, new: in_new..in_new + inserted });
        let common = common_length(&old[in_old + removed..], &new[in_new + inserted..]);
        (in_old, in_new) = (in_old + removed + common, in_new + inserted + common);
    }
    splices.reverse();
    splices
}

fn common_length(old: &[Figure], new: &[Figure]) -> usize {
    old.iter().zip(new).take_while(|(a, b)| a.looks_like(b)).count()
}

/// The number of figures in each list before a nearby pair of equal ones, or the lists' lengths if there is no such pair.
fn lengths_before_match(old: &[Figure], new: &[Figure]) -> (usize, usize) {
    let near = (1..=SEARCH_DISTANCE).flat_map(|sum| (0..=sum).map(move |removed| (removed, sum - removed)));
    // Further away, only figures that have kept their position are found, which keeps the search linear.
    let far = (SEARCH_DISTANCE / 2..old.len().min(new.len())).map(|index| (index, index));
    let is_match =
        |&(in_old, in_new): &(usize, usize)| old.get(in_old).zip(new.get(in_new)).is_some_and(|(a, b)| a.looks_like(b));
    near.chain(far).find(is_match).unwrap_or((old.len(), new.len()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::output::svg::markup;
    use crate::shapes::color::Color;
    use crate::shapes::figure::{Drawing, fill};

    /// A path for each letter. Different texts have no key in common.
    fn figures(letters: &str) -> Vec<Figure> {
        let mut out = Drawing::of(letters);
        for letter in letters.chars() {
            out.push(letter.into(), fill(Color::Ink));
        }
        out.figures
    }

    #[test]
    fn splices_give_the_new_drawing_and_keep_what_is_the_same() {
        let cases = [
            ("abc", "abc", 0),
            ("abcde", "xbcyz", 3),
            ("aa", "aaa", 1),
            ("abc", "ac", 0),
            ("", "ab", 2),
            ("ab", "", 0),
            ("abcdefg", "xabcefgy", 2),
            ("abcdefghijklm-1", "nopqrstuvwxyz-2", 14),
            ("a-a-a-a-a-a-a-a-a-a-a-a-a-a-a-a-a", "b-b-b-b-b-b-b-b-b-b-b-b-b-b-b-b-b", 33),
        ];
        for (old, new, inserted) in cases {
            let (mut patched, new) = (figures(old), figures(new));
            let splices = splices(&patched, &new);
            assert_eq!(splices.iter().map(|splice| splice.new.len()).sum::<usize>(), inserted, "{old}");
            for splice in splices {
                patched.splice(splice.old, new[splice.new].iter().cloned());
            }
            assert_eq!(markup(&patched), markup(&new));
        }
    }
}
