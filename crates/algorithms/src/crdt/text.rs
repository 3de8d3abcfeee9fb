//! A text that several people edit at once.
//!
//! Hyun-Gul Roh, Myeongjae Jeon, Jin-Soo Kim, Joonwon Lee, "Replicated abstract data types: Building blocks for collaborative
//! applications", JPDC 71(3), 2011: the replicated growable array (RGA), here with Lamport's clock for its timestamps, as in
//! RR-7506, §3.5.

use sim::NodeId;

/// Names a letter for ever: when it was typed, by Lamport's clock, and where.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct LetterId {
    /// Larger than those of all letters that its author had.
    pub time: u64,
    /// The replica at which it was typed.
    pub node: NodeId,
}

/// A letter of a text.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Letter {
    /// Its name.
    pub id: LetterId,
    /// The letter itself.
    pub letter: char,
    /// It was deleted. It stays as a tombstone, because somebody may be typing behind it.
    pub deleted: bool,
}

/// What is sent of a change. Positions would mean something else at each replica, so it names letters.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Edit {
    /// Letters one behind the other.
    Insert {
        /// The letter before them; none at the beginning.
        after: Option<LetterId>,
        /// The name of the first one. The others' count up from there.
        first: LetterId,
        /// The letters.
        text: String,
    },
    /// These letters go.
    Delete(Vec<LetterId>),
}

/// A text (RGA). Positions are in letters that are not deleted; those beyond the end mean the end.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Rga {
    letters: Vec<Letter>,
    /// The latest time of any letter.
    time: u64,
}

impl Rga {
    /// All letters in order, with those that are deleted.
    #[must_use]
    pub fn letters(&self) -> &[Letter] {
        &self.letters
    }

    /// The letters that are not deleted.
    pub fn shown(&self) -> impl Iterator<Item = &Letter> {
        self.letters.iter().filter(|letter| !letter.deleted)
    }

    /// The text.
    #[must_use]
    pub fn text(&self) -> String {
        self.shown().map(|letter| letter.letter).collect()
    }

    /// Types something at the replica `me`, and returns what the others have to apply.
    pub fn insert(&mut self, me: NodeId, at: usize, text: &str) -> Edit {
        let after = self.shown().take(at).last().map(|letter| letter.id);
        let first = LetterId { time: self.time.saturating_add(1), node: me };
        let edit = Edit::Insert { after, first, text: text.to_owned() };
        self.apply(&edit);
        edit
    }

    /// Deletes so many letters, and returns what the others have to apply.
    pub fn delete(&mut self, at: usize, count: usize) -> Edit {
        let edit = Edit::Delete(self.shown().skip(at).take(count).map(|letter| letter.id).collect());
        self.apply(&edit);
        edit
    }

    /// Applies what somebody has done, once, and after all that they had applied before. Returns false where a letter is
    /// missing, which cannot happen then: nothing is inserted, and what is there is deleted.
    pub fn apply(&mut self, edit: &Edit) -> bool {
        match edit {
            Edit::Insert { after, first, text } => {
                let Some(place) = after.map_or(Some(0), |id| self.place(id).map(|place| place + 1)) else {
                    return false;
                };
                // Of those who typed at the same place the latest comes first, everywhere. What was typed behind a letter is
                // later than that letter, so it is passed over with it.
                let later = self.letters[place..].iter().take_while(|letter| letter.id > *first).count();
                let place = place + later;
                let times = first.time..u64::MAX;
                let letter = |(time, letter)| Letter { id: LetterId { time, ..*first }, letter, deleted: false };
                self.letters.splice(place..place, times.zip(text.chars()).map(letter));
                self.time = self.time.max(first.time.saturating_add(text.chars().count() as u64));
                true
            }
            Edit::Delete(ids) => {
                let places = ids.iter().map(|id| self.place(*id)).collect::<Vec<_>>();
                places.iter().flatten().for_each(|&place| self.letters[place].deleted = true);
                places.iter().all(Option::is_some)
            }
        }
    }

    /// Forgets the letters that are deleted. That is right only where each replica has applied exactly what this one has: what
    /// is typed from then on names none of them, and is later than all letters here.
    pub fn forget_deleted(&mut self) {
        self.letters.retain(|letter| !letter.deleted);
    }

    fn place(&self, id: LetterId) -> Option<usize> {
        self.letters.iter().position(|letter| letter.id == id)
    }
}
