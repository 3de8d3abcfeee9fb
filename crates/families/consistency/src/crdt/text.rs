//! A replica of the text: its letters, the edits that wait, and those that somebody may lack.

use std::rc::Rc;

use algorithms::clocks::{Broadcast, CausalBuffer, Dot, VectorClock};
use algorithms::crdt::{Edit, Rga};
use sim::{NodeId, Set, bug};

use super::{Config, Op};

/// For so many letters there is room, those included that are deleted and not forgotten yet.
pub(super) const LETTERS_MAX: usize = 1_000;
/// So many edits can wait for others. A replica that has no room for one gets it again.
const WAITING_MAX: u32 = 64;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Text {
    pub letters: Rga,
    buffer: CausalBuffer<Edit>,
    /// Edits that another replica may lack, in the order in which they were applied.
    log: Vec<Rc<Broadcast<Edit>>>,
    /// Edits that are in `letters` although the buffer has not delivered them yet.
    pub early: Set<Dot>,
}

impl Default for Text {
    fn default() -> Self {
        let buffer = CausalBuffer::new(WAITING_MAX);
        Self { letters: Rga::default(), buffer, log: Vec::new(), early: Set::new() }
    }
}

impl Text {
    /// How many edits of each replica were applied.
    pub const fn applied(&self) -> &VectorClock {
        self.buffer.delivered()
    }

    /// How many edits wait for others.
    pub fn waiting(&self) -> usize {
        self.buffer.waiting()
    }

    /// Changes the text at the replica `me`: what was done, and what the others have to apply. None where there
    /// is no room, or nothing to delete.
    pub fn update(&mut self, op: Op, me: NodeId) -> Option<(Op, Rc<Broadcast<Edit>>)> {
        let place = |number: u64| usize::try_from(number).unwrap_or(usize::MAX);
        let length = self.letters.shown().count();
        let (op, edit) = match op {
            Op::Insert(at, text) => {
                let room = LETTERS_MAX.saturating_sub(self.letters.letters().len());
                let (at, text) = (place(at).min(length), text.chars().take(room).collect::<String>());
                if text.is_empty() {
                    return None;
                }
                let edit = self.letters.insert(me, at, &text);
                (Op::Insert(at as u64, text), edit)
            }
            Op::Delete(at, count) => {
                let at = place(at).min(length);
                let count = place(count).min(length - at);
                if count == 0 {
                    return None;
                }
                (Op::Delete(at as u64, count as u64), self.letters.delete(at, count))
            }
            _ => return None,
        };
        let edit = Rc::new(self.buffer.broadcast(me, edit));
        self.log.push(edit.clone());
        Some((op, edit))
    }

    /// Takes an edit, if it is new. Says of each that is applied now whether there was something
    /// here that its author had not seen.
    pub fn receive(&mut self, edit: &Broadcast<Edit>, config: &Config) -> Vec<bool> {
        let mut applied = Vec::new();
        if bug!(config, rga_without_causality) {
            // Applies the edit on arrival, even if the letter that it follows is missing.
            let dot = Dot { node: edit.from, number: edit.number() };
            if !dot.is_in(self.applied()) && self.early.insert(dot) {
                self.apply_out_of_order(&edit.body);
                applied.push(!self.applied().at_most(&edit.clock));
            }
        }
        let before = self.applied().clone();
        for next in self.buffer.receive(edit.clone()).unwrap_or_default() {
            if bug!(config, rga_without_causality) && self.early.remove(&Dot { node: next.from, number: next.number() })
            {
                // It was applied on arrival.
                self.log.push(Rc::new(next));
                continue;
            }
            self.letters.apply(&next.body);
            applied.push(!before.at_most(&next.clock));
            self.log.push(Rc::new(next));
        }
        applied
    }

    /// Applies an edit at once. An insertion whose predecessor is missing goes to the end.
    fn apply_out_of_order(&mut self, edit: &Edit) {
        if let (false, Edit::Insert { first, text, .. }) = (self.letters.apply(edit), edit) {
            let after = self.letters.letters().last().map(|letter| letter.id);
            self.letters.apply(&Edit::Insert { after, first: *first, text: text.clone() });
        }
    }

    /// The edits that are here and not among these.
    pub fn missing(&self, applied: &VectorClock) -> Vec<Rc<Broadcast<Edit>>> {
        self.log.iter().filter(|edit| edit.number() > applied.get(edit.from)).cloned().collect()
    }

    /// Whether nothing is kept for others.
    pub fn is_settled(&self) -> bool {
        self.log.is_empty()
    }

    /// Each replica has applied exactly what this one has: forgets what is kept for others.
    pub fn settle(&mut self) {
        self.log.clear();
        self.letters.forget_deleted();
    }
}
