//! A line of text that a node has, which people edit by typing.

use serde::Serialize;

use super::{Fact, Facts, Group, Item};

/// A line of text at a node. Whoever types in it gives that node requests: `insert` with a place and a text, and
/// `delete` with a place and a number, both in characters of what the node shows.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Editor {
    /// The node, by name.
    pub node: String,
    /// What it shows.
    pub text: String,
    /// Nodes that show the same have the same hue.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub hue: Option<u32>,
}

impl Editor {
    /// Returns a read-only version.
    #[must_use]
    pub fn facts(&self) -> Facts {
        let value = Item::new(self.text.clone()).hue(self.hue);
        let fact = Fact { name: self.node.clone(), value: vec![value] };
        Facts { groups: vec![Group { title: String::new(), facts: vec![fact] }] }
    }
}

/// A change of a text: so many characters at a place give way to others.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Edit {
    /// How many characters stand before.
    pub at: usize,
    /// How many go.
    pub deleted: usize,
    /// What comes in their place.
    pub inserted: String,
}

impl Edit {
    /// What makes one text of another; none where they are equal.
    #[must_use]
    pub fn between(before: &str, after: &str) -> Option<Self> {
        let (old, new): (Vec<char>, Vec<char>) = (before.chars().collect(), after.chars().collect());
        let at = old.iter().zip(&new).take_while(|(a, b)| a == b).count();
        let (old, new) = (&old[at..], &new[at..]);
        let same = old.iter().rev().zip(new.iter().rev()).take_while(|(a, b)| a == b).count();
        let edit = Self { at, deleted: old.len() - same, inserted: new[..new.len() - same].iter().collect() };
        (edit.deleted > 0 || !edit.inserted.is_empty()).then_some(edit)
    }

    /// Where a place between two characters is afterwards.
    #[must_use]
    pub fn moves(&self, place: usize) -> usize {
        if place <= self.at {
            place
        } else {
            let behind = place.saturating_sub(self.at + self.deleted);
            self.at + behind + if place >= self.at + self.deleted { self.inserted.chars().count() } else { 0 }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_edit_is_the_shortest_part_that_differs() {
        let edit = |before, after| Edit::between(before, after).map(|edit| (edit.at, edit.deleted, edit.inserted));
        assert_eq!(edit("größe", "größe"), None);
        assert_eq!(edit("größe", "große"), Some((2, 1, "o".into())));
        assert_eq!(edit("cat", "cart"), Some((2, 0, "r".into())));
        assert_eq!(edit("aaa", "aa"), Some((2, 1, String::new())));
        assert_eq!(edit("", "new"), Some((0, 0, "new".into())));
        assert_eq!(edit("buy milk", "buy more milk"), Some((5, 0, "ore m".into())));
        assert_eq!(edit("zwölf", "zwanzig"), Some((2, 3, "anzig".into())));
    }

    #[test]
    fn a_place_moves_with_the_characters_around_it() {
        // "one two" becomes "one 22 two".
        let edit = Edit::between("one two", "one 22 two").unwrap();
        assert_eq!([0, 4, 5, 7].map(|place| edit.moves(place)), [0, 4, 8, 10]);
        // Whoever stood in what is gone stands where it began.
        let edit = Edit::between("one two three", "one three").unwrap();
        assert_eq!(edit.deleted, 4);
        assert_eq!([3, edit.at + 2, 13].map(|place| edit.moves(place)), [3, edit.at, 9]);
    }
}
