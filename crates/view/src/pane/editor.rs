//! An editable line of text at a node.

use serde::Serialize;

use super::{Fact, Facts, Group, Item};

/// A line of text at a node. Typing sends that node requests: `insert` with a position and a text, and `delete` with a
/// position and a count. Positions and counts are in characters of the text that the node shows.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Editor {
    /// The node's name.
    pub node: String,
    /// The node's current text.
    pub text: String,
    /// The hue. Nodes that show the same text have the same hue.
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

/// A splice: some characters at one position are replaced with others.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Edit {
    /// The position, in characters from the start.
    pub at: usize,
    /// The number of characters deleted.
    pub deleted: usize,
    /// The text inserted in their place.
    pub inserted: String,
}

impl Edit {
    /// Returns the smallest edit that turns `before` into `after`, or `None` if they are equal.
    #[must_use]
    pub fn between(before: &str, after: &str) -> Option<Self> {
        let (old, new): (Vec<char>, Vec<char>) = (before.chars().collect(), after.chars().collect());
        let at = old.iter().zip(&new).take_while(|(a, b)| a == b).count();

        let (old, new) = (&old[at..], &new[at..]);
        let suffix_length = old.iter().rev().zip(new.iter().rev()).take_while(|(a, b)| a == b).count();

        let edit = Self {
            at,
            deleted: old.len() - suffix_length,
            inserted: new[..new.len() - suffix_length].iter().collect(),
        };
        (edit.deleted > 0 || !edit.inserted.is_empty()).then_some(edit)
    }

    /// Maps a caret position before the edit to its position afterward.
    #[must_use]
    pub fn map_position(&self, position: usize) -> usize {
        if position <= self.at {
            position
        } else {
            let past_deletion = position.saturating_sub(self.at + self.deleted);
            self.at + past_deletion + if position >= self.at + self.deleted { self.inserted.chars().count() } else { 0 }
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
    fn a_caret_moves_with_the_characters_around_it() {
        // "one two" becomes "one 22 two".
        let edit = Edit::between("one two", "one 22 two").unwrap();
        assert_eq!([0, 4, 5, 7].map(|position| edit.map_position(position)), [0, 4, 8, 10]);

        // A caret inside the deleted text moves to the start of the deletion.
        let edit = Edit::between("one two three", "one three").unwrap();
        assert_eq!(edit.deleted, 4);
        assert_eq!([3, edit.at + 2, 13].map(|position| edit.map_position(position)), [3, edit.at, 9]);
    }
}
