//! Depth-first search for a linearization of one key's history (Wing and Gong, with Lowe's memoization).

use std::collections::BTreeMap;
use std::rc::Rc;

use sim::order::sorted_pairs;

use super::Model;
use super::sets::{COMPARISONS_MAX, fingerprint, is_subset, with_member, zobrist_key};
use super::subhistory::{Item, Subhistory};

/// A doubly linked list of item indices. An item can be removed and, in reverse order of removal, restored in constant
/// time (Knuth: "Dancing links", 2000).
struct DancingLinks {
    next: Vec<u32>,
    previous: Vec<u32>,
}

impl DancingLinks {
    /// Links the items in `order`, which are all below `sentinel`. The sentinel marks both ends of the list.
    fn new(sentinel: u32, order: impl Iterator<Item = u32>) -> Self {
        let size = sentinel as usize + 1;
        let mut links = Self { next: vec![sentinel; size], previous: vec![sentinel; size] };

        let mut last = sentinel;
        for item in order {
            links.next[last as usize] = item;
            links.previous[item as usize] = last;
            last = item;
        }
        links.next[last as usize] = sentinel;
        links.previous[sentinel as usize] = last;
        links
    }

    fn after(&self, item: u32) -> u32 {
        self.next[item as usize]
    }

    fn remove(&mut self, item: u32) {
        let previous = self.previous[item as usize];
        let next = self.next[item as usize];
        self.next[previous as usize] = next;
        self.previous[next as usize] = previous;
    }

    fn restore(&mut self, item: u32) {
        let previous = self.previous[item as usize];
        let next = self.next[item as usize];
        self.next[previous as usize] = item;
        self.previous[next as usize] = item;
    }
}

/// The reason that a search ended.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum SearchOutcome {
    /// All completed operations are linearized, or the requested number of them.
    Linearized,
    /// No linearization exists.
    Impossible,
    /// The budget ran out.
    Exhausted,
}

/// The result of [`Search::run`].
pub(super) struct SearchResult {
    pub(super) outcome: SearchOutcome,
    /// The number of states explored.
    pub(super) explored: u64,
    /// The number of completed operations in the longest partial linearization.
    pub(super) longest: u32,
    /// The items that were linearized when the search ended, in order.
    pub(super) order: Vec<u32>,
    /// The completed items that real-time order allows to follow `order`.
    pub(super) stuck: Vec<u32>,
}

/// A frame of the search stack: a configuration, and the candidates to linearize next.
struct Frame<S> {
    state: S,
    /// The item that was linearized last, or `None` at the root.
    item: Option<u32>,
    /// The Zobrist hash of the completed items linearized so far.
    completed: u128,
    /// The pending items linearized so far, ascending.
    pending: Rc<[u32]>,
    candidates: Vec<u32>,
    /// The number of candidates already tried.
    tried: usize,
}

/// The state of a depth-first search.
pub(super) struct Search<'a, M: Model> {
    items: &'a [Item<'a, M>],
    /// The items that are not yet linearized, in invocation order.
    invocations: DancingLinks,
    /// The completed items that are not yet linearized, in response order.
    responses: DancingLinks,
    /// The number of completed items that are linearized.
    linearized: u32,
    explored: u64,
    /// Maps the hash of a state and its completed items to the sets of pending items with which it was reached.
    visited: BTreeMap<u128, Vec<Rc<[u32]>>>,
}

impl<'a, M: Model> Search<'a, M> {
    /// Searches for a linearization of `items`. Stops once `target` completed items, or all of them, are linearized.
    pub(super) fn run(
        items: &'a [Item<'a, M>],
        subhistory: &Subhistory<'_, M>,
        states_max: u64,
        target: u32,
    ) -> SearchResult {
        let count = items.len() as u32;
        let is_completed = |&item: &u32| items[item as usize].ret.is_some();
        let by_response =
            sorted_pairs((0..count).filter(is_completed).map(|item| (items[item as usize].response_event, item)));
        let target = target.min(by_response.len() as u32);
        let mut search = Self {
            items,
            invocations: DancingLinks::new(count, 0..count),
            responses: DancingLinks::new(count, by_response.into_iter().map(|(_, item)| item)),
            linearized: 0,
            explored: 0,
            visited: BTreeMap::new(),
        };

        let state = subhistory.initial_state.clone();
        let candidates = search.candidates(&state);
        let mut frames = vec![Frame { state, item: None, completed: 0, pending: Rc::new([]), candidates, tried: 0 }];
        let mut longest = 0;

        // Each iteration explores a state or pops a frame, and pushing a frame costs a state, so the budget bounds the
        // loop.
        let outcome = loop {
            longest = longest.max(search.linearized);
            if search.linearized == target {
                break SearchOutcome::Linearized;
            }
            if search.explored >= states_max {
                break SearchOutcome::Exhausted;
            }

            let Some(frame) = frames.last_mut() else { break SearchOutcome::Impossible };
            if let Some(&item) = frame.candidates.get(frame.tried) {
                frame.tried += 1;
                if let Some(next) = search.linearize(&frames, item) {
                    frames.push(next);
                }
            } else if let Some(item) = frames.pop().and_then(|frame| frame.item) {
                search.backtrack(item);
            }
        };

        let stuck = search.minimal_items().filter(is_completed).collect();
        let order = frames.iter().filter_map(|frame| frame.item).collect();
        SearchResult { outcome, explored: search.explored, longest, order, stuck }
    }

    /// Iterates over the items that real-time order allows next: those invoked before the earliest response of any
    /// item that is not yet linearized.
    fn minimal_items(&self) -> impl Iterator<Item = u32> {
        let sentinel = self.items.len() as u32;
        let earliest = self.responses.after(sentinel);
        let horizon = if earliest == sentinel { u32::MAX } else { self.items[earliest as usize].response_event };

        let next = move |&item: &u32| Some(self.invocations.after(item));
        std::iter::successors(next(&sentinel), next)
            .take_while(move |&item| item != sentinel && self.items[item as usize].invocation_event < horizon)
    }

    /// Returns the items to try in `state`, the most promising first.
    fn candidates(&mut self, state: &M::State) -> Vec<u32> {
        let mut candidates: Vec<u32> = self.minimal_items().collect();

        // A completed read that matches the state is the only candidate needed: moving the read to this point keeps any
        // linearization valid. A read that does not match has to wait, and a pending read is never needed.
        let mut matching_read = None;
        candidates.retain(|&item| {
            let Item { op, ret, .. } = self.items[item as usize];
            if matching_read.is_some() || !M::reads_only(op) {
                return matching_read.is_none();
            }
            if let Some(ret) = ret {
                self.explored += 1;
                if M::same(&M::step(state, op).1, ret) {
                    matching_read = Some(item);
                }
            }
            false
        });
        if let Some(item) = matching_read {
            return vec![item];
        }

        // Try the earliest response first and pending operations last: linearizing an operation no earlier than
        // necessary is rarely wrong.
        let ranked = sorted_pairs(candidates.into_iter().map(|item| (self.items[item as usize].response_event, item)));
        let ranked = ranked.into_iter().map(|(_, item)| item);

        // If the earliest response belongs to a read, start with the operations that make that read match.
        let earliest = &self.items[self.responses.after(self.items.len() as u32) as usize % self.items.len()];
        let ret = match earliest.ret {
            Some(ret) if M::reads_only(earliest.op) => ret,
            _ => return ranked.collect(),
        };
        let (mut preferred, rest): (Vec<u32>, Vec<u32>) = ranked.partition(|&item| {
            self.explored += 2;
            let (next_state, _) = M::step(state, self.items[item as usize].op);
            M::same(&M::step(&next_state, earliest.op).1, ret)
        });
        preferred.extend(rest);
        preferred
    }

    /// Linearizes `item` and returns the next frame, or `None` if its response does not match or the branch is
    /// redundant.
    fn linearize(&mut self, frames: &[Frame<M::State>], item: u32) -> Option<Frame<M::State>> {
        let frame = frames.last().expect("the item comes from the top frame");
        let Item { op, ret, .. } = self.items[item as usize];

        self.explored += 1;
        let (state, expected) = M::step(&frame.state, op);
        let (completed, pending) = match ret {
            Some(ret) if !M::same(&expected, ret) => return None,
            Some(_) => (frame.completed ^ zobrist_key(item), frame.pending.clone()),
            // Linearizing a pending operation that changes nothing is the same as omitting it.
            None if state == frame.state => return None,
            None => (frame.completed, with_member(&frame.pending, item).into()),
        };

        // Prune the branch if the previous item is pending and skipping it would give `item` the same result.
        if let [.., parent, Frame { item: Some(previous), .. }] = frames
            && self.items[*previous as usize].ret.is_none()
        {
            self.explored += 1;
            let (state_without, expected) = M::step(&parent.state, op);
            if state_without == state && ret.is_none_or(|ret| M::same(&expected, ret)) {
                return None;
            }
        }

        // An earlier visit that used only a subset of these pending items subsumes this visit, whether the earlier
        // visit has failed or is still in progress.
        let visits = self.visited.entry(completed ^ fingerprint(&state)).or_default();
        if visits.iter().take(COMPARISONS_MAX).any(|earlier| is_subset(earlier, &pending)) {
            return None;
        }
        visits.push(pending.clone());

        self.invocations.remove(item);
        if ret.is_some() {
            self.responses.remove(item);
            self.linearized += 1;
        }
        let candidates = self.candidates(&state);
        Some(Frame { state, item: Some(item), completed, pending, candidates, tried: 0 })
    }

    /// Undoes the linearization of `item`, which must be the latest.
    fn backtrack(&mut self, item: u32) {
        self.invocations.restore(item);
        if self.items[item as usize].ret.is_some() {
            self.responses.restore(item);
            self.linearized -= 1;
        }
    }
}
