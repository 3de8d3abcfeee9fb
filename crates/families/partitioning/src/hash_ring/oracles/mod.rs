//! The checks of the hash ring, which run after every step.

mod durability;
mod handoff;
mod losses;
mod placement;

use check::{At, Board, Names, Oracle, Property};
use sim::{Metrics, NodeId, Observer, Record, World};

use self::durability::DurabilityCheck;
use self::handoff::HandOffCheck;
use self::losses::Losses;
use self::placement::PlacementCheck;
use super::{Change, Config, Epoch, HashRing, Members, Note, Rings, Version, View};

pub use durability::ACKNOWLEDGED_WRITES;
pub use handoff::{HAND_OFF_COMPLETES, HAND_OFF_RESUMED, HINTED_WRITE, READ_ON_THE_MOVE};
pub use placement::{DISTINCT_REPLICAS, EVERY_KEY_HAS_AN_OWNER, MINIMAL_MOVEMENT};

/// The properties, in display order.
const PROPERTIES: [Property; 8] = [
    EVERY_KEY_HAS_AN_OWNER,
    DISTINCT_REPLICAS,
    MINIMAL_MOVEMENT,
    ACKNOWLEDGED_WRITES,
    HAND_OFF_COMPLETES,
    READ_ON_THE_MOVE,
    HINTED_WRITE,
    HAND_OFF_RESUMED,
];

/// The metrics of the hash ring.
#[derive(Clone, Copy, Debug, Metrics)]
pub struct HashRingMetrics {
    /// Client operations that have been answered.
    pub operations_answered: u64,
    /// Client operations that have been started.
    pub operations: u64,
    /// Completed changes of the ring.
    pub changes: u64,
    /// Keys that new replicas have stored.
    pub keys_moved: u64,
    /// Writes that were kept for unresponsive replicas.
    pub hints: u64,
}

/// The oracle of the hash ring, which combines all checks.
#[derive(Clone, Debug)]
pub struct HashRingOracle {
    board: Board,
    placement: PlacementCheck,
    durability: DurabilityCheck,
    handoff: HandOffCheck,
    losses: Losses,
    /// The members of the latest stable ring.
    stable_members: Members,
    /// The members before and after the latest change to start, and the change itself.
    last_change: Option<(Members, Members, Change)>,
    /// The keys that had been written when the latest change was complete. It is `None` during a change.
    keys_at_change: Option<std::rc::Rc<std::collections::BTreeSet<String>>>,
}

impl HashRingOracle {
    /// Creates the oracle for a cluster with this configuration and these node names.
    #[must_use]
    pub fn new(config: &Config, names: Names) -> Self {
        Self {
            board: Board::new(&PROPERTIES, names),
            placement: PlacementCheck::new(config),
            durability: DurabilityCheck::new(config),
            handoff: HandOffCheck::default(),
            losses: Losses::default(),
            stable_members: View::initial(config).current,
            last_change: None,
            keys_at_change: None,
        }
    }

    /// The metrics so far.
    #[must_use]
    pub const fn metrics(&self) -> HashRingMetrics {
        HashRingMetrics {
            operations_answered: self.durability.answered,
            operations: self.durability.invoked,
            changes: self.handoff.changes_completed,
            keys_moved: self.handoff.keys_moved,
            hints: self.handoff.hints,
        }
    }

    /// The newest acknowledged write of each key.
    pub fn acknowledged(&self) -> impl Iterator<Item = (&String, Version)> {
        self.durability.acknowledged()
    }

    /// Whether a stored version of a key is its newest acknowledged write, or a later one.
    #[must_use]
    pub fn is_current(&self, key: &str, version: Version) -> bool {
        self.durability.is_current(key, version)
    }

    /// The keys that forced removals have cost, each with the first epoch without its value.
    pub fn lost_keys(&self) -> impl Iterator<Item = (&String, Epoch)> {
        self.losses.keys.iter().map(|(key, &(_, epoch))| (key, epoch))
    }

    /// The number of operations that did not find a write which was acknowledged before they began.
    pub const fn stale_results(&self) -> u64 {
        self.durability.stale_results
    }

    /// The members before and after the latest change to start, and the change itself.
    #[must_use]
    pub fn last_change(&self) -> Option<(&Members, &Members, &Change)> {
        self.last_change.as_ref().map(|(before, after, change)| (before, after, change))
    }

    /// Whether a key was first written after the latest change, and so has never had another owner.
    #[must_use]
    pub fn is_newer_than_change(&self, key: &str) -> bool {
        self.keys_at_change.as_ref().is_some_and(|keys| !keys.contains(key))
    }

    /// Tracks membership changes. The administrator may start and complete a change in the same step.
    fn track_membership(&mut self, at: At, node: NodeId, note: &Note, world: &World<HashRing>) {
        let Some(admin) = world.node(node).and_then(HashRing::admin) else { return };
        match note {
            Note::ChangeStarted { epoch, change } => {
                let next = admin.view.next.as_ref().unwrap_or(&admin.view.current).clone();
                self.last_change = Some((self.stable_members.clone(), next.clone(), change.clone()));
                self.keys_at_change = None;

                let view = View { epoch: *epoch, current: self.stable_members.clone(), next: Some(next) };
                self.placement.on_change_started(&mut self.board, at, &view, world.config());
                self.handoff.on_change_started(&Rings::new(world.config(), &view), world);

                if let Change::ForceRemove(server) = *change {
                    self.handoff.had_fault = true;
                    self.placement.on_evicted(server);
                    if self.stable_members.weights.contains_key(&server) {
                        self.losses.written_off.insert(server);
                        self.durability.on_forced_removal();
                    }
                }
            }
            Note::ChangeEnded { epoch } => {
                if let Some((_, after, _)) = &self.last_change {
                    self.stable_members = after.clone();
                }
                let written = self.acknowledged().map(|(key, _)| key.clone()).collect();
                self.keys_at_change = Some(std::rc::Rc::new(written));

                let written_off = std::mem::take(&mut self.losses.written_off);
                if !written_off.is_empty() {
                    let acknowledged = self.durability.acknowledged();
                    let lost = self.losses.on_ring_changed(*epoch, &self.stable_members, acknowledged, world);
                    self.durability.on_keys_lost(&mut self.board, at, &lost, &written_off);
                }
            }
            _ => {}
        }
    }
}

impl Observer<HashRing> for HashRingOracle {
    fn observe(&mut self, record: &Record<HashRing>, world: &World<HashRing>) {
        let at = At::of(record);
        self.board.observe(at);
        self.durability.observe(record);
        self.losses.observe(record);

        for (node, note) in record.noted() {
            self.durability.on_note(&mut self.board, at, note);
            self.placement.on_note(&mut self.board, at, node, note, world);
            self.handoff.on_note(&mut self.board, at, node, note);
            self.track_membership(at, node, note, world);
        }

        self.handoff.observe(&mut self.board, at, record, world);
    }
}

impl Oracle<HashRing> for HashRingOracle {
    fn basis(&self, property: &Property, _now_us: u64) -> String {
        match *property {
            EVERY_KEY_HAS_AN_OWNER | DISTINCT_REPLICAS => self.placement.operations_basis(),
            MINIMAL_MOVEMENT => self.placement.changes_basis(),
            ACKNOWLEDGED_WRITES => self.durability.basis(),
            HAND_OFF_COMPLETES => format!("{} changes complete", self.handoff.changes_completed),
            HINTED_WRITE => format!("{} hints kept", self.handoff.hints),
            _ => String::new(),
        }
    }

    fn board(&self) -> Option<&Board> {
        Some(&self.board)
    }
}

/// A board for unit tests, with four servers and a client.
#[cfg(test)]
fn test_board() -> Board {
    Board::new(&PROPERTIES, Names::servers_and_clients(4, 1).and("a1"))
}

/// A configuration for unit tests, with four servers and a client.
#[cfg(test)]
pub(super) fn test_config() -> Config {
    Config {
        servers: 4,
        clients: 1,
        replicas: 3,
        write_quorum: 2,
        read_quorum: 2,
        vnodes: 8,
        keys: 24,
        retry_us: 100_000,
        ..Config::default()
    }
}
