//! Checks strong eventual consistency. Replicas that drop the same updates are equal too, so each value is
//! also checked against the updates that its replica has received.

mod spec;
mod updates;

use std::collections::VecDeque;

use algorithms::bounded::keep_last;
use algorithms::clocks::{Dot, VectorClock};
use algorithms::crdt::{LetterId, Stamp};
use check::convergence::{Deliveries, EVENTUAL_DELIVERY, Reach, STRONG_CONVERGENCE};
use check::{At, Board, Names, Oracle, Property, Reason};
use sim::{Event, Map, Metrics, NodeId, Observer, Outcome, Record, World, cell};

use super::{Cell, Note, Op, Replica, Ret, Type};
use spec::{History, Letters};
use updates::{Part, RecentUpdates};

pub(super) use spec::Values;

pub(super) const NO_LOST_UPDATE: Property = Property::always(
    "no-lost-update",
    "No lost updates",
    "A replica reflects every update it has received; only a register may drop a concurrent write",
);
const CONCURRENT: Property = Property::sometimes(
    "concurrent-updates",
    "Concurrent updates",
    "A replica merges updates that were made concurrently",
);

/// The properties, in display order.
const PROPERTIES: [Property; 4] = [STRONG_CONVERGENCE, NO_LOST_UPDATE, EVENTUAL_DELIVERY, CONCURRENT];

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Metrics)]
pub(super) struct CrdtMetrics {
    pub operations: u64,
    pub conflicts: u64,
    pub lost_updates: u64,
    pub converged_ms_max: u64,
    /// Updates that were refused, found their replica down, or were unanswered when it crashed.
    pub failed: u64,
    pub waiting: u64,
}

/// The text has updates of its own; those of the other types are counted together.
const BOTH: [Type; 2] = [Type::Text, Type::Counter];

/// The number of additions remembered per replica, and of writes in total.
const KEPT: usize = 256;

/// A write, where the last one wins.
#[derive(Clone, Debug)]
pub(super) struct Write {
    /// The update's id.
    dot: Dot,
    /// The updates that its author had received, with this one.
    seen: VectorClock,
    /// The written value.
    pub value: String,
    /// A later write has replaced it whose author had not seen it.
    pub lost: bool,
}

/// A running replica as the oracle saw it last, and the requests sent to it.
#[derive(Clone, Debug, Default)]
struct View {
    /// In the order of [`BOTH`].
    received: [VectorClock; 2],
    letters: Vec<LetterId>,
    /// Requests without an answer, oldest first: the type and number of each one's update, or none if it was refused.
    unanswered: VecDeque<Option<(Type, u64)>>,
}

#[derive(Clone, Debug)]
pub(super) struct CrdtOracle {
    board: Board,
    reach: Reach,
    /// Whether all replicas that are checked for delivery reach each other directly.
    direct: bool,
    views: Map<NodeId, View>,
    letters: History<Letters>,
    values: History<Values>,
    recent: RecentUpdates,
    /// Of the text and of the rest.
    deliveries: Deliveries<[VectorClock; 2]>,
    /// Of each replica: the numbers of its additions, each with the sum up to there.
    sums: Map<NodeId, Vec<(u64, i64)>>,
    pub writes: Map<Stamp, Write>,
    counts: CrdtMetrics,
}

/// The replicas that run.
fn replicas(world: &World<Replica>) -> impl Iterator<Item = (NodeId, &Replica)> {
    world.node_ids().filter_map(|id| Some((id, world.node(id)?)))
}

/// The one of [`BOTH`] among whose updates this one counts.
const fn counted_with(op: &Op) -> Type {
    if matches!(op, Op::Insert(..) | Op::Delete(..)) { Type::Text } else { Type::Counter }
}

impl CrdtOracle {
    pub fn new(names: Names) -> Self {
        Self {
            board: Board::new(&PROPERTIES, names),
            reach: Reach::default(),
            direct: true,
            views: Map::new(),
            letters: History::default(),
            values: History::default(),
            recent: RecentUpdates::default(),
            deliveries: Deliveries::default(),
            sums: Map::new(),
            writes: Map::new(),
            counts: CrdtMetrics::default(),
        }
    }

    /// A replica has made the update of this number, which adds something, or nothing.
    fn added(&mut self, node: NodeId, number: u64, amount: i64) {
        let sums = self.sums.entry(node).or_insert_with(|| vec![(0, 0)]);
        // An update that a crash took with it had the same number.
        sums.retain(|&(known, _)| known < number);
        if amount == 0 {
            return;
        }
        let sum = sums.last().map_or(0, |(_, sum)| *sum);
        sums.push((number, sum.saturating_add(amount)));
        sums.drain(..sums.len().saturating_sub(KEPT));
    }

    /// The sum of the additions in `seen`, or `None` if they are no longer remembered.
    pub fn sum(&self, seen: &VectorClock) -> Option<i64> {
        seen.entries().try_fold(0_i64, |all, (node, count)| {
            let Some(sums) = self.sums.get(&node) else { return Some(all) };
            let (_, sum) = sums.iter().rev().find(|(number, _)| *number <= count)?;
            Some(all.saturating_add(*sum))
        })
    }

    /// A replica that has received these updates shows this number.
    fn check_counter(&mut self, at: At, node: NodeId, seen: &VectorClock, count: i64) {
        if let Some(sum) = self.sum(seen).filter(|&sum| sum != count) {
            self.board.violate_with(&NO_LOST_UPDATE, at, |names| {
                let text = format!("{} shows {count}, but the additions it received total {sum}", names.of(node));
                self.recent.cite(Reason::new(text).blames([node]), &Part::Value(Type::Counter), seen)
            });
        }
    }

    /// The last write has won over another one.
    fn replaced(&mut self, old: Stamp, new: Stamp) {
        let Some(seen) = self.writes.get(&new).map(|write| write.seen.clone()) else { return };
        if let Some(write) = self.writes.get_mut(&old).filter(|write| !write.lost && !write.dot.is_in(&seen)) {
            write.lost = true;
            self.counts.lost_updates += 1;
        }
    }

    /// A replica has made an update.
    fn updated(&mut self, at: At, node: NodeId, op: &Op, world: &World<Replica>) {
        let Some(replica) = world.node(node) else { return };
        self.counts.operations += 1;
        let of = counted_with(op);
        let received = replica.received(of);
        self.counts.conflicts += u64::from(replicas(world).any(|(_, other)| !other.received(of).at_most(received)));
        let dot = Dot { node, number: received.get(node) };
        if of == Type::Counter {
            self.added(node, dot.number, if let Op::Add(amount) = op { *amount } else { 0 });
            self.values.push(dot, (op.clone(), received.clone()));
        } else {
            let before = &self.views.entry(node).or_default().letters;
            match spec::Edit::of(op, before, &spec::shown(replica)) {
                Some(edit) => self.letters.push(dot, edit),
                None => self.board.violate_with(&NO_LOST_UPDATE, at, |names| {
                    let reason = Reason::new(format!("{} does not apply its own edit", names.of(node))).blames([node]);
                    self.recent.cite(reason, &Part::Value(Type::Text), received)
                }),
            }
        }
        self.recent.push(op.clone(), dot, at.step);
        let (stamp, of) = match op {
            Op::Write(_) => (replica.state.register.stamp, Type::Register),
            Op::Add(_) if replica.state.total.stamp != Stamp::default() => (replica.state.total.stamp, Type::Counter),
            _ => return,
        };
        self.writes.insert(stamp, Write { dot, seen: received.clone(), value: replica.value(of), lost: false });
        keep_last(&mut self.writes, KEPT);
    }

    /// Compares a changed replica with the others. Returns whether it differs from one that has the same updates.
    fn diverges(&mut self, at: At, node: NodeId, replica: &Replica, world: &World<Replica>) -> bool {
        let mut diverges = false;
        for (id, other) in replicas(world).filter(|(id, _)| *id != node) {
            let early = |replica: &Replica| replica.text.as_ref().map(|text| text.early.clone());
            for of in Type::ALL {
                let same = replica.received(of) == other.received(of);
                if same && !replica.shows_same(other, of) && (of != Type::Text || early(replica) == early(other)) {
                    self.report_divergence(at, of, [(node, replica), (id, other)]);
                    diverges = true;
                }
            }
        }
        diverges
    }

    /// Two replicas have received the same updates and differ in this type.
    fn report_divergence(&mut self, at: At, of: Type, [(one_id, one), (other_id, other)]: [(NodeId, &Replica); 2]) {
        let (value, other_value) = (one.value(of), other.value(of));
        if value == other_value {
            return;
        }
        self.board.violate_with(&STRONG_CONVERGENCE, at, |names| {
            let (first, second) = (names.of(one_id), names.of(other_id));
            let text = format!(
                "{first} and {second} have received the same updates, but {first} has “{value}” and {second} \
                 “{other_value}”"
            );
            let mut items = one.state.items().chain(other.state.items());
            let part = match items.find(|item| one.state.has(item) != other.state.has(item)) {
                Some(item) if of == Type::Set => Part::Item(item.clone()),
                _ => Part::Value(of),
            };
            let mut applied = one.received(of).clone();
            if let (Type::Text, Some(text)) = (of, &one.text) {
                for dot in &text.early {
                    applied.raise(dot.node, dot.number);
                }
            }
            self.recent.cite(Reason::new(text).blames([one_id, other_id]), &part, &applied)
        });
    }

    /// Judges a replica after a step in which it may have changed.
    fn judge(&mut self, at: At, node: NodeId, replica: &Replica, world: &World<Replica>) {
        let reported = self.board.evidence(&STRONG_CONVERGENCE).is_some();
        // The step that first shows a divergence reports only that.
        let only_diverges = self.diverges(at, node, replica, world) && !reported;
        let view = self.views.entry(node).or_default();
        let (mut wrong, [edits, updates]) = (None, BOTH.map(|of| replica.received(of)));
        if view.received[0] != *edits || !spec::shown_ids(replica).eq(view.letters.iter().copied()) {
            view.letters = spec::shown_ids(replica).collect();
            // Edits that were applied before their turn are in the text, and not yet in its clock.
            if replica.text.as_ref().is_some_and(|text| text.early.is_empty()) {
                wrong = self.letters.expected(edits).and_then(|letters| letters.mismatch(&spec::shown(replica)));
            }
        }
        view.received = [edits.clone(), updates.clone()];
        let wrong = match wrong {
            Some(text) => Some(((Part::Value(Type::Text), text), edits)),
            None => self.values.expected(updates).and_then(|values| values.mismatch(&replica.state)).zip(Some(updates)),
        };
        if let Some(((part, text), received)) = wrong
            && !only_diverges
        {
            self.board.violate_with(&NO_LOST_UPDATE, at, |names| {
                self.recent.cite(Reason::new(format!("{} {text}", names.of(node))).blames([node]), &part, received)
            });
        }
        self.check_counter(at, node, updates, replica.state.count());
        // An update that a second replica has received is on its author's disk.
        let is_stable = |dot: Dot, of: Type| {
            self.views.len() > 1 && replicas(world).all(|(_, replica)| dot.is_in(replica.received(of)))
        };
        self.letters.compact(|dot| is_stable(dot, Type::Text));
        self.values.compact(|dot| is_stable(dot, Type::Counter));
        self.deliver(at, world);
    }

    /// Checks eventual delivery.
    fn deliver(&mut self, at: At, world: &World<Replica>) {
        let members = self.deliveries.members();
        let running = members.iter().filter_map(|&id| world.node(id));
        let received: Vec<_> = running.map(|replica| BOTH.map(|of| replica.received(of).clone())).collect();
        // A replica gossips to each other one in turn, and gets the edits that it lacks in reply. Twice that covers a text
        // that has to be fetched first. Around faults, an update may have to pass every replica.
        let round_us = world.machine_count() as u64 * world.config().gossip_us + 2 * self.reach.hop_us();
        let hops = if self.direct { 1 } else { members.len() as u64 };
        self.deliveries.look(&mut self.board, at, (hops + 1) * round_us, &received);
    }

    /// Follows the requests to a replica. An update has to be on disk when it is acknowledged.
    fn requests(&mut self, node: NodeId, record: &Record<Replica>, world: &World<Replica>) {
        let requested = matches!(record.event, Event::Command(_));
        let Some((replica, view)) = world.node(node).zip(self.views.get_mut(&node)) else { return };
        for outcome in &record.outcomes {
            match outcome {
                Outcome::Noted(Note::Did(op)) if requested => {
                    let of = counted_with(op);
                    view.unanswered.push_back(Some((of, replica.received(of).get(node))));
                }
                Outcome::Noted(Note::Refused) if requested => view.unanswered.push_back(None),
                Outcome::Replied { ret, .. } => {
                    let saved = cell!(world.disk(node), Cell::Replica(state, text) => (state, text));
                    let is_durable = |(of, number)| match saved {
                        Some((_, Some(text))) if of == Type::Text => number <= text.applied().get(node),
                        Some((state, _)) => of != Type::Text && number <= state.seen.get(node),
                        None => false,
                    };
                    let update = view.unanswered.pop_front().flatten();
                    if !update.is_some_and(is_durable) && *ret == Ret::Done {
                        self.board.violate_with(&NO_LOST_UPDATE, At::of(record), |names| {
                            Reason::new(format!("{} acknowledges an update that is not on its disk", names.of(node)))
                                .blames([node])
                                .cites(update.and_then(|(of, number)| self.recent.step_of(of, Dot { node, number })))
                        });
                    }
                }
                _ => {}
            }
        }
    }

    /// The set and the register that the updates in `seen` should produce, if they are still remembered.
    pub fn expected(&self, seen: &VectorClock) -> Option<Values> {
        self.values.expected(seen)
    }

    pub fn metrics(&self) -> CrdtMetrics {
        let waiting = self.views.values().flat_map(|view| view.unanswered.iter().flatten()).count() as u64;
        CrdtMetrics { converged_ms_max: self.deliveries.longest_us() / 1_000, waiting, ..self.counts }
    }
}

impl Observer<Replica> for CrdtOracle {
    fn observe(&mut self, record: &Record<Replica>, world: &World<Replica>) {
        let at = At::of(record);
        self.board.observe(at);
        if self.reach.observe(record, world) {
            let nodes: Vec<NodeId> = world.node_ids().collect();
            let group = self.reach.group(world, &nodes, true, |_, _| true);
            self.direct = self.reach.fault(world, &group.members).is_none();
            self.deliveries.regroup(&mut self.board, group);
            self.deliver(at, world);
        }
        let Some(node) = record.event.node() else { return };
        let is_failure = |outcome: &&Outcome<_>| matches!(outcome, Outcome::Refused(_) | Outcome::Noted(Note::Refused));
        self.counts.failed += record.outcomes.iter().filter(is_failure).count() as u64;
        let Some(replica) = world.node(node) else {
            self.counts.failed +=
                self.views.remove(&node).map_or(0, |view| view.unanswered.iter().flatten().count() as u64);
            return;
        };
        let mut changed = match self.views.get(&node) {
            Some(view) => BOTH.iter().zip(&view.received).any(|(&of, received)| replica.received(of) != received),
            None => {
                self.letters.roll_back(node, replica.received(Type::Text).get(node));
                self.values.roll_back(node, replica.received(Type::Counter).get(node));
                for of in BOTH {
                    self.recent.roll_back(node, of, replica.received(of).get(node));
                }
                true
            }
        };
        self.requests(node, record, world);
        for note in record.notes() {
            changed |= matches!(note, Note::Did(_) | Note::Heard { .. });
            match note {
                Note::Did(op) => self.updated(at, node, op, world),
                Note::Heard { concurrent: true } => {
                    self.board.see(&CONCURRENT, at, |names| format!("{} merges concurrent updates", names.of(node)))
                }
                Note::Replaced { old, new } => self.replaced(*old, *new),
                _ => {}
            }
        }
        if changed {
            self.judge(at, node, replica, world);
        }
    }
}

impl Oracle<Replica> for CrdtOracle {
    fn basis(&self, property: &Property, _now_us: u64) -> String {
        match *property {
            STRONG_CONVERGENCE => {
                format!("{} updates, {} of them concurrent", self.counts.operations, self.counts.conflicts)
            }
            NO_LOST_UPDATE if self.letters.is_lost() || self.values.is_lost() => {
                "a crash took back more updates than are remembered; only counters are still fully checked".to_owned()
            }
            EVENTUAL_DELIVERY => format!("within {} ms", self.deliveries.longest_us() / 1_000),
            _ => String::new(),
        }
    }

    fn board(&self) -> Option<&Board> {
        Some(&self.board)
    }
}

#[cfg(test)]
mod tests;
