//! A text CRDT for collaborative editing: the replicated growable array (RGA).
//!
//! Hyun-Gul Roh, Myeongjae Jeon, Jin-Soo Kim, Joonwon Lee, "Replicated abstract data types: Building blocks for
//! collaborative applications", JPDC 71(3), 2011. This version uses Lamport timestamps, as in RR-7506, §3.5.

use sim::NodeId;

/// The unique, permanent id of a character: a Lamport timestamp and a replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct LetterId {
    /// The Lamport timestamp. It exceeds the timestamp of every character that the author had seen.
    pub time: u64,
    /// The replica that inserted the character.
    pub node: NodeId,
}

/// One character of a text.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Letter {
    /// The character's id.
    pub id: LetterId,
    /// The character.
    pub letter: char,
    /// Whether the character was deleted. It stays as a tombstone, because a concurrent insert may refer to it.
    pub deleted: bool,
}

/// An operation to send to the other replicas. It refers to characters by id, because positions differ between
/// replicas.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Edit {
    /// Inserts consecutive characters.
    Insert {
        /// The preceding character, or `None` at the start of the text.
        after: Option<LetterId>,
        /// The id of the first new character. The others have consecutive timestamps.
        first: LetterId,
        /// The new characters.
        text: String,
    },
    /// Deletes the characters with these ids.
    Delete(Vec<LetterId>),
}

/// A replicated text. Positions count only visible characters, and a position past the end means the end.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Rga {
    letters: Vec<Letter>,
    /// The Lamport clock, which is at least the timestamp of every character.
    time: u64,
}

impl Rga {
    /// Returns all characters in order, including tombstones.
    #[must_use]
    pub fn letters(&self) -> &[Letter] {
        &self.letters
    }

    /// Iterates over the visible characters.
    pub fn shown(&self) -> impl Iterator<Item = &Letter> {
        self.letters.iter().filter(|letter| !letter.deleted)
    }

    /// Returns the visible text.
    #[must_use]
    pub fn text(&self) -> String {
        self.shown().map(|letter| letter.letter).collect()
    }

    /// Inserts `text` at the position `at` on the replica `me`. Returns the edit for the other replicas to apply.
    pub fn insert(&mut self, me: NodeId, at: usize, text: &str) -> Edit {
        let after = self.shown().take(at).last().map(|letter| letter.id);
        let first = LetterId { time: self.time.saturating_add(1), node: me };
        let edit = Edit::Insert { after, first, text: text.to_owned() };
        self.apply(&edit);
        edit
    }

    /// Deletes `count` characters from the position `at`. Returns the edit for the other replicas to apply.
    pub fn delete(&mut self, at: usize, count: usize) -> Edit {
        let edit = Edit::Delete(self.shown().skip(at).take(count).map(|letter| letter.id).collect());
        self.apply(&edit);
        edit
    }

    /// Applies an edit. Each edit must be applied exactly once, in causal order.
    ///
    /// Returns false if the edit refers to an unknown character, which causal delivery rules out. In that case an
    /// insert does nothing, and a delete still removes the characters that are known.
    pub fn apply(&mut self, edit: &Edit) -> bool {
        match edit {
            Edit::Insert { after, first, text } => {
                let Some(start) = after.map_or(Some(0), |id| self.index_of(id).map(|index| index + 1)) else {
                    return false;
                };

                // Every replica orders concurrent inserts at the same position by descending id. Characters that
                // were inserted after a skipped character have even larger ids, so they are skipped with it.
                let skipped = self.letters[start..].iter().take_while(|letter| letter.id > *first).count();
                let index = start + skipped;

                let times = first.time..u64::MAX;
                let letter = |(time, letter)| Letter { id: LetterId { time, ..*first }, letter, deleted: false };
                self.letters.splice(index..index, times.zip(text.chars()).map(letter));
                self.time = self.time.max(first.time.saturating_add(text.chars().count() as u64));
                true
            }
            Edit::Delete(ids) => {
                let mut all_known = true;
                for &id in ids {
                    match self.index_of(id) {
                        Some(index) => self.letters[index].deleted = true,
                        None => all_known = false,
                    }
                }
                all_known
            }
        }
    }

    /// Discards all tombstones.
    ///
    /// This is safe only when every replica has applied exactly the same edits as this one. Later edits then refer to
    /// no tombstone, and have larger timestamps than all existing characters.
    pub fn forget_deleted(&mut self) {
        self.letters.retain(|letter| !letter.deleted);
    }

    fn index_of(&self, id: LetterId) -> Option<usize> {
        self.letters.iter().position(|letter| letter.id == id)
    }
}
