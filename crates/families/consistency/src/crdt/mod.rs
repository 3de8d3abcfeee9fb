//! Conflict-free replicated data types (CRDTs; Shapiro et al., INRIA RR-7506, 2011). Replicas accept updates without
//! coordination, and are equal once they have received the same ones. The types themselves are in [`algorithms::crdt`].
//!
//! Each replica has a text, a counter, a set and a register. The last three are *state-based*: a replica gossips its state to
//! each peer in turn, which merges it. The text (RGA; Roh et al., JPDC 71(3), 2011) is *operation-based*: each edit is
//! broadcast and delivered in causal order. Gossip also says which edits the sender has, so that peers can resend the rest.
//!
//! Tolerates: crashes, pauses, partitions, clock skew, and lost, duplicated or reordered messages. An update is acknowledged
//! and sent only once it is on disk. Left out: delta states, nested maps, multi-value registers that keep concurrent writes,
//! and replicas that leave for good: the others then keep deleted letters as tombstones until the text is full.

mod client_model;
mod lab;
mod oracle;
mod panes;
mod purposes;
mod scenario;
mod scene;
mod state;
mod text;
mod words;
mod workload;

use std::rc::Rc;

use algorithms::clocks::{Broadcast, Order, VectorClock};
use algorithms::crdt::{Edit, Stamp};
use sim::{Disk, Flags, Fx, Map, Named, NodeId, Operation, Param, Params, Protocol, RequestId, bug, cell};

use state::State;
use text::Text;

pub use lab::ENTRY;

/// A replica refuses new items once its set has this many.
const ITEMS_MAX: usize = 32;

/// RNG stream ids.
const DRAW_UPDATE: u32 = 1;
const DRAW_GOSSIP: u32 = 2;
const DRAW_WORD: u32 = 3;
const DRAW_PLACE: u32 = 4;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Params)]
struct Config {
    #[param(title = "Replicas", default = 3, bounds = 2..=9)]
    nodes: u32,
    /// The data type that the stage shows and the workload updates.
    #[param("type", title = "Data type", live)]
    shown: Type,
    /// The mean time between a replica's generated updates, in µs; 0 for none.
    #[param("update-every-ms", title = "Update interval (0 = off)", default = 800, bounds = 0..=60_000, live)]
    update_us: u64,
    /// The longest time between a replica's gossip messages, in µs.
    #[param("gossip-every-ms", title = "Gossip interval", default = 200, bounds = 20..=10_000)]
    gossip_us: u64,
    /// Each replica generates words of its own, so that the text has none twice.
    #[param(title = "Each replica types its own words", default = false)]
    own_words: bool,
    bugs: Bugs,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Param)]
enum Type {
    #[default]
    #[choice("Text (RGA)")]
    Text,
    #[choice("Counter")]
    Counter,
    #[choice("Set (OR)")]
    Set,
    #[choice("Register (last write wins)")]
    Register,
}

impl Type {
    const ALL: [Self; 4] = [Self::Text, Self::Counter, Self::Set, Self::Register];
}

/// The bug variants.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Flags)]
struct Bugs {
    /// The counter is one number, and the last write wins. All replicas agree on it, and concurrent additions are lost.
    #[title("last-write-wins counter")]
    counter_by_last_write: bool,
    /// Sets are merged by union. A removal never spreads, and the item comes back with another replica’s next update.
    #[title("set without tags")]
    set_without_tags: bool,
    /// Edits are applied as they arrive. Text typed after a letter that has not arrived yet goes to the end.
    #[title("text without causal delivery")]
    rga_without_causality: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Named)]
enum Msg {
    /// The sender's state, and the edits that it has applied, or `None` if it has no text yet.
    State { state: Rc<State>, applied: Option<VectorClock> },
    /// Edits of the text.
    Edits(Vec<Rc<Broadcast<Edit>>>),
    /// The whole text, for a replica that joined later.
    Text(Rc<Text>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Named)]
enum Timer {
    /// Generates the next update of the workload.
    Update,
    /// Sends the state to the next peer.
    Gossip,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Named, Operation)]
enum Op {
    /// Inserts text at a position, counted in visible letters.
    Insert(u64, String),
    /// Deletes letters: the position and the count.
    Delete(u64, u64),
    /// Adds to the counter.
    Add(i64),
    /// Adds an item to the set.
    AddItem(String),
    /// Removes an item from the set.
    RemoveItem(String),
    /// Writes the register.
    Write(String),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Ret {
    /// The update is on disk and will be replicated.
    Done,
    /// Nothing has changed: there is no room, no text yet, or nothing to delete.
    Refused,
}

/// A replica's durable state and text.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Named)]
enum Cell {
    Replica(Rc<State>, Option<Rc<Text>>),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Named)]
enum Note {
    /// The replica applied a local update.
    #[inner]
    Did(Op),
    /// The replica refused an update.
    Refused,
    /// The replica received updates. They are concurrent if it had others that their authors had not seen.
    #[named(if *concurrent { "merged" } else { "caught-up" })]
    Heard { concurrent: bool },
    /// An edit is buffered until its causal dependencies arrive.
    Waits,
    /// A later write has replaced an earlier one.
    Replaced { old: Stamp, new: Stamp },
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Replica {
    state: Rc<State>,
    /// `None` until a replica that joined later has fetched the text.
    text: Option<Rc<Text>>,
    /// Whether there are changes that have not been written to disk.
    unsaved: bool,
    /// The edits that each peer last reported as applied.
    heard: Map<NodeId, VectorClock>,
    /// The round-robin position of the next gossip peer.
    turn: usize,
    /// Whether the workload's timer is running.
    updates: bool,
}

impl Replica {
    /// The version vector of a data type. All but the text share one.
    fn received(&self, of: Type) -> &VectorClock {
        static NOTHING: VectorClock = VectorClock::EMPTY;
        match of {
            Type::Text => self.text.as_ref().map_or(&NOTHING, |text| text.applied()),
            _ => &self.state.seen,
        }
    }

    /// The value of a data type, as text.
    fn value(&self, of: Type) -> String {
        match of {
            Type::Text => self.letters().collect(),
            Type::Counter => self.state.count().to_string(),
            Type::Set => self.state.items().map(String::as_str).collect::<Vec<_>>().join(", "),
            Type::Register => self.state.register.value.clone(),
        }
    }

    /// The letters of its text.
    fn letters(&self) -> impl Iterator<Item = char> {
        self.text.iter().flat_map(|text| text.letters.shown()).map(|letter| letter.letter)
    }

    /// Whether both replicas have the same value of a data type.
    fn shows_same(&self, other: &Self, of: Type) -> bool {
        match of {
            Type::Text => self.letters().eq(other.letters()),
            Type::Counter => self.state.count() == other.state.count(),
            Type::Set => self.state.items().eq(other.state.items()),
            Type::Register => self.state.register.value == other.state.register.value,
        }
    }

    fn save(&mut self, fx: &mut Fx<'_, Self>) {
        if std::mem::take(&mut self.unsaved) {
            fx.save(Cell::Replica(self.state.clone(), self.text.clone()));
        }
    }

    /// Applies a local update, without coordination.
    fn update(&mut self, op: Op, fx: &mut Fx<'_, Self>) -> Ret {
        let me = fx.me();
        let (op, edit) = match op {
            Op::Insert(..) | Op::Delete(..) => {
                let Some((op, edit)) = self.text.as_mut().and_then(|text| Rc::make_mut(text).update(op, me)) else {
                    fx.note(Note::Refused);
                    return Ret::Refused;
                };
                (op, Some(edit))
            }
            Op::AddItem(item) if !self.state.has(&item) && self.state.items().count() >= ITEMS_MAX => {
                fx.note(Note::Refused);
                return Ret::Refused;
            }
            op => {
                Rc::make_mut(&mut self.state).update(&op, me, fx.wall_us(), fx.config());
                (op, None)
            }
        };
        self.unsaved = true;
        self.save(fx);
        if let Some(edit) = edit {
            for peer in fx.peers() {
                fx.send_durable(peer, Msg::Edits(vec![edit.clone()]));
            }
        }
        fx.note(Note::Did(op));
        Ret::Done
    }

    /// Sends the state to the next peer, round robin.
    fn gossip(&mut self, fx: &mut Fx<'_, Self>) {
        // Peers stop resending an edit once it is reported as applied, so it must be durable first.
        self.save(fx);
        let peers: Vec<NodeId> = fx.peers().collect();
        if let Some(&peer) = peers.get(self.turn % peers.len().max(1)) {
            let applied = self.text.as_ref().map(|text| text.applied().clone());
            fx.send_durable(peer, Msg::State { state: self.state.clone(), applied });
        }
        self.turn = self.turn.wrapping_add(1);
        let gossip_us = fx.config().gossip_us;
        let after_us = fx.draw(DRAW_GOSSIP, gossip_us - gossip_us / 4, gossip_us);
        fx.set_timer(Timer::Gossip, after_us);
    }

    fn merge(&mut self, other: &State, fx: &mut Fx<'_, Self>) {
        let concurrent = match self.state.seen.compare(&other.seen) {
            Order::Equal | Order::After => return,
            order => order == Order::Concurrent,
        };
        let writes = |state: &State| [state.register.stamp, state.total.stamp];
        let before = writes(&self.state);
        Rc::make_mut(&mut self.state).merge(other, fx.config());
        for (old, new) in before.into_iter().zip(writes(&self.state)).filter(|(old, new)| old != new) {
            fx.note(Note::Replaced { old, new });
        }
        self.unsaved = true;
        fx.note(Note::Heard { concurrent });
    }

    /// Anti-entropy: sends a peer the edits that are not in `applied`.
    fn send_missing_edits(&mut self, from: NodeId, applied: Option<VectorClock>, fx: &mut Fx<'_, Self>) {
        let Some(text) = &mut self.text else { return };
        let Some(applied) = applied else {
            return fx.send_durable(from, Msg::Text(text.clone()));
        };
        let missing = text.missing(&applied);
        if !missing.is_empty() {
            fx.send_durable(from, Msg::Edits(missing));
        }
        self.heard.insert(from, applied);
        // Once every peer has exactly these edits, the log and the tombstones can be garbage collected.
        if !text.is_settled() && fx.peers().all(|peer| self.heard.get(&peer) == Some(text.applied())) {
            Rc::make_mut(text).settle();
            self.unsaved = true;
        }
    }

    fn receive(&mut self, edits: Vec<Rc<Broadcast<Edit>>>, fx: &mut Fx<'_, Self>) {
        let Some(text) = &mut self.text else { return };
        if edits.iter().all(|edit| edit.number() <= text.applied().get(edit.from)) {
            return;
        }
        let text = Rc::make_mut(text);
        let waited = text.waiting();
        let applied: Vec<bool> = edits.iter().flat_map(|edit| text.receive(edit, fx.config())).collect();
        if !applied.is_empty() {
            fx.note(Note::Heard { concurrent: applied.contains(&true) });
        }
        if text.waiting() > waited && !bug!(fx, rga_without_causality) {
            fx.note(Note::Waits);
        }
        self.unsaved = true;
    }
}

impl Protocol for Replica {
    type Config = Config;
    type Msg = Msg;
    type Timer = Timer;
    type Op = Op;
    type Ret = Ret;
    type Cell = Cell;
    type Entry = ();
    type Note = Note;

    fn boot(disk: &Disk<Self>, fx: &mut Fx<'_, Self>) -> Self {
        let saved = cell!(disk, Cell::Replica(state, text) => (state.clone(), text.clone()));
        let (state, text) = saved.unwrap_or_else(|| (Rc::default(), (fx.me().0 < fx.config().nodes).then(Rc::default)));
        let mut replica =
            Self { state, text, unsaved: false, heard: Map::new(), turn: fx.me().index(), updates: false };
        let first_us = fx.draw(DRAW_GOSSIP, 0, fx.config().gossip_us);
        fx.set_timer(Timer::Gossip, first_us);
        replica.schedule_update(fx);
        replica
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, fx: &mut Fx<'_, Self>) {
        match msg {
            Msg::State { state, applied } => {
                self.merge(&state, fx);
                self.send_missing_edits(from, applied, fx);
            }
            Msg::Edits(edits) => self.receive(edits, fx),
            Msg::Text(text) if self.text.is_none() => {
                self.text = Some(text);
                self.unsaved = true;
                fx.note(Note::Heard { concurrent: false });
            }
            Msg::Text(_) => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, fx: &mut Fx<'_, Self>) {
        match timer {
            Timer::Update => self.on_update_timer(fx),
            Timer::Gossip => self.gossip(fx),
        }
        self.schedule_update(fx);
    }

    fn on_request(&mut self, id: RequestId, op: Op, fx: &mut Fx<'_, Self>) {
        let ret = self.update(op, fx);
        fx.reply_durable(id, ret);
    }
}
