//! The checks. They compare each replica's state with the messages it has sent, and ignore its notes.

use check::{At, Board, Names, Oracle, Property, Reason};
use sim::{Event, Map, Metrics, NodeId, Observer, Record, World};

use super::{Msg, Replica};

pub(super) const MONOTONIC: Property =
    Property::always("monotonic", "Monotonic", "A replica's value is never below one that it has sent");
const CATCH_UP: Property = Property::sometimes("catch-up", "Catch-up", "A replica adopts a peer's value");

/// The properties, in the order in which the page lists them.
const PROPERTIES: [Property; 2] = [MONOTONIC, CATCH_UP];

#[derive(Clone, Copy, Debug, Default, Metrics)]
pub(super) struct CounterMetrics {
    pub delivered: u64,
    pub catch_ups: u64,
}

/// A value that a replica sent, and the step that sent it.
#[derive(Clone, Copy, Debug)]
struct SentValue {
    value: u64,
    step: u64,
}

#[derive(Clone, Debug)]
pub(super) struct CounterOracle {
    board: Board,
    highest_sent: Map<NodeId, SentValue>,
    /// Each replica's value after its latest step.
    values: Map<NodeId, u64>,
    pub metrics: CounterMetrics,
}

impl CounterOracle {
    pub fn new(names: Names) -> Self {
        let board = Board::new(&PROPERTIES, names);
        Self { board, highest_sent: Map::new(), values: Map::new(), metrics: CounterMetrics::default() }
    }

    pub fn highest_sent(&self, node: NodeId) -> Option<u64> {
        self.highest_sent.get(&node).map(|sent| sent.value)
    }

    fn check_monotonic(&mut self, at: At, node: NodeId, value: u64) {
        if let Some(&sent) = self.highest_sent.get(&node)
            && value < sent.value
        {
            self.board.violate_with(&MONOTONIC, at, |names| {
                Reason::new(format!("{} has {value}, but sent {} earlier", names.of(node), sent.value))
                    .blames([node])
                    .cites([sent.step])
            });
        }
    }
}

impl Observer<Replica> for CounterOracle {
    fn observe(&mut self, record: &Record<Replica>, world: &World<Replica>) {
        let at = At::of(record);
        self.board.observe(at);
        for (id, &Msg::Gossip(value)) in record.sent(world) {
            if self.highest_sent(id.from).is_none_or(|highest| value > highest) {
                self.highest_sent.insert(id.from, SentValue { value, step: at.step });
            }
        }

        let Some(node) = record.event.node() else { return };
        let Some(&Replica { value }) = world.node(node) else { return };
        self.check_monotonic(at, node, value);
        let before = self.values.insert(node, value).unwrap_or(0);
        if matches!(record.event, Event::Deliver { .. }) {
            self.metrics.delivered += 1;
            if value > before {
                self.metrics.catch_ups += 1;
                self.board.see(&CATCH_UP, at, |names| format!("{} goes from {before} to {value}", names.of(node)));
            }
        }
    }
}

impl Oracle<Replica> for CounterOracle {
    fn board(&self) -> Option<&Board> {
        Some(&self.board)
    }

    fn basis(&self, property: &Property, _now_us: u64) -> String {
        match *property {
            MONOTONIC => format!("{} replicas have sent a value", self.highest_sent.len()),
            _ => String::new(),
        }
    }
}
