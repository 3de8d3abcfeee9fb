//! The difference between two drawings, so that the page replaces only the elements that changed.

use std::ops::Range;

use crate::figure::Figure;

/// With more replacements than this, one replacement of everything between them is faster.
const SPLICES_MAX: usize = 12;

/// Replaces a range of the old figures with a range of the new ones.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Splice {
    /// The positions of the figures to remove.
    pub old: Range<usize>,
    /// The positions of the figures that take their place.
    pub new: Range<usize>,
}

/// Returns the replacements that turn `old` into `new`. If there are several, none of them changes the length.
#[must_use]
pub fn splices(old: &[Figure], new: &[Figure]) -> Vec<Splice> {
    let start = old.iter().zip(new).take_while(|(a, b)| a == b).count();
    let kept = old[start..].iter().rev().zip(new[start..].iter().rev()).take_while(|(a, b)| a == b).count();
    let whole = Splice { old: start..old.len() - kept, new: start..new.len() - kept };
    if old.len() != new.len() {
        return vec![whole];
    }
    let mut splices: Vec<Splice> = Vec::new();
    for index in whole.old.clone().filter(|&index| old[index] != new[index]) {
        match splices.last_mut().filter(|last| last.old.end == index) {
            Some(last) => (last.old.end, last.new.end) = (index + 1, index + 1),
            None => splices.push(Splice { old: index..index + 1, new: index..index + 1 }),
        }
    }
    if splices.len() > SPLICES_MAX { vec![whole] } else { splices }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::color::Color;

    fn figures(letters: &str) -> Vec<Figure> {
        let path = |d: char| Figure::Path {
            d: d.into(),
            fill: Color::Ink,
            stroke: Color::None,
            width: 0.0,
            dash: &[],
            class: None,
        };
        letters.chars().map(path).collect()
    }

    #[test]
    fn splices_give_the_new_drawing_and_keep_what_is_the_same() {
        for (old, new, inserted) in
            [("abc", "abc", 0), ("abcde", "xbcyz", 3), ("aa", "aaa", 1), ("abc", "ac", 0), ("", "ab", 2)]
        {
            let (mut patched, new) = (figures(old), figures(new));
            let splices = splices(&patched, &new);
            assert_eq!(splices.iter().map(|splice| splice.new.len()).sum::<usize>(), inserted, "{old}");
            for splice in splices {
                patched.splice(splice.old, new[splice.new].iter().cloned());
            }
            assert_eq!(patched, new);
        }
    }
}
