//! What replicas merge as a whole: the counter, the set and the register.

use algorithms::clocks::VectorClock;
use algorithms::crdt::{Join, LwwRegister, OrSet, PnCounter};
use sim::{NodeId, Set};

use super::{Bugs, Op};

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct State {
    /// How many updates of each replica are in it.
    pub seen: VectorClock,
    pub counter: PnCounter,
    pub set: OrSet<String>,
    pub register: LwwRegister<String>,
    /// In place of the counter, where the last write wins; of the two, one is never used.
    pub total: LwwRegister<i64>,
    /// In place of the set, where there are no tags; likewise.
    pub plain: Set<String>,
}

impl State {
    /// Makes an update at the replica `me`, whose wall clock shows `wall_us`.
    pub fn update(&mut self, op: &Op, me: NodeId, wall_us: u64, bugs: Bugs) {
        self.seen.tick(me);
        match op {
            Op::Add(amount) if bugs.counter_by_last_write => {
                self.total.write(me, wall_us, self.total.value.saturating_add(*amount));
            }
            Op::Add(amount) => self.counter.add(me, *amount),
            Op::AddItem(item) if bugs.set_without_tags => drop(self.plain.insert(item.clone())),
            Op::AddItem(item) => self.set.add(me, item.clone()),
            Op::RemoveItem(item) => {
                self.plain.remove(item);
                self.set.remove(item);
            }
            Op::Write(value) => self.register.write(me, wall_us, value.clone()),
            Op::Insert(..) | Op::Delete(..) => {}
        }
    }

    /// Takes in what another replica has.
    pub fn merge(&mut self, other: &Self) {
        self.seen.merge(&other.seen);
        self.counter.merge(&other.counter);
        self.set.merge(&other.set);
        self.register.merge(&other.register);
        self.total.merge(&other.total);
        self.plain.extend(other.plain.iter().cloned());
    }

    /// What the counter shows.
    pub fn count(&self) -> i64 {
        self.counter.value().saturating_add(self.total.value)
    }

    /// What is in the set.
    pub fn items(&self) -> impl Iterator<Item = &String> {
        self.set.items().chain(&self.plain)
    }

    pub fn has(&self, item: &String) -> bool {
        self.set.contains(item) || self.plain.contains(item)
    }
}
