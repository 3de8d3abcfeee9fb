//! The stage of the distributed lock: the stores on the left, the workers with their leases, and the database on the right.

mod answers;
mod callouts;
mod cards;
mod group;
#[cfg(test)]
mod tests;

use lab::prelude::*;
use sim::Map;

use super::lab::LockLab;
use super::oracle::Hold;
use super::{Answer, Config, DATABASE, FencingToken, Msg, Node, Note, PRIMARY, REGISTRY, REPLICA, Topology};
use crate::distributed_lock::lab::PACE;
use callouts::Callouts;
use group::LastChange;

type Context<'a> = LabContext<'a, LockLab>;

/// A worker's latest pause.
#[derive(Clone, Copy)]
struct Pause {
    from_us: u64,
    until_us: Option<u64>,
}

/// A write that the database rejected.
#[derive(Clone, Copy)]
struct Rejection {
    worker: NodeId,
    token: FencingToken,
    at_us: u64,
}

#[derive(Clone)]
pub(super) struct LockScene {
    topology: Topology,
    store_count: u32,
    pauses: Map<NodeId, Pause>,
    /// The worker and the token of the latest write that the database applied.
    last_write: Option<(NodeId, FencingToken)>,
    /// The database's highest token when it last rejected a write.
    fence: FencingToken,
    last_rejection: Option<Rejection>,
    callouts: Callouts,
    last_change: LastChange,
    believers: Level,
    rejected: Level,
    overwritten: Level,
    /// Whether the latest stale write got past the database.
    was_stale_write_applied: bool,
}

impl LockScene {
    pub fn new(config: &Config) -> Self {
        Self {
            topology: config.store,
            store_count: config.store_count(),
            pauses: Map::new(),
            last_write: None,
            fence: FencingToken::NONE,
            last_rejection: None,
            callouts: Callouts::default(),
            last_change: LastChange::default(),
            believers: Level::new(PACE.window_us),
            rejected: Level::new(PACE.window_us),
            overwritten: Level::new(PACE.window_us),
            was_stale_write_applied: false,
        }
    }

    fn is_store(&self, node: NodeId) -> bool {
        (PRIMARY.0..PRIMARY.0 + self.store_count).contains(&node.0)
    }

    fn is_registry(&self, node: NodeId) -> bool {
        self.topology == Topology::Elected && node == REGISTRY
    }

    /// Workers are lettered in order. Those that were added later come after the stores and the registry.
    fn worker_name(&self, node: NodeId, names: &Names) -> String {
        let server_count = self.store_count + 1 + u32::from(self.topology == Topology::Elected);
        let number = if node < DATABASE { node.0 } else { node.0 - server_count };
        let own = match ('A'..='Z').nth(number as usize) {
            Some(letter) => format!("Worker {letter}"),
            None => format!("Worker {}", number + 1),
        };
        names.custom_or(node, own)
    }

    /// Returns the length of a pause from which a worker has woken up within the last TTL.
    fn recent_pause_us(&self, worker: NodeId, world: &World<Node>) -> Option<u64> {
        let pause = self.pauses.get(&worker)?;
        let until_us = pause.until_us?;
        (world.time_us() < until_us + world.config().ttl_us).then_some(until_us - pause.from_us)
    }

    fn observe_pauses(&mut self, record: &Record<Node>, world: &World<Node>) {
        match record.event {
            Event::Command(Command::Pause(node)) if world.is_paused(node) => {
                let is_new = self.pauses.get(&node).is_none_or(|pause| pause.until_us.is_some());
                if is_new {
                    self.pauses.insert(node, Pause { from_us: record.time_us, until_us: None });
                }
            }
            Event::Command(Command::Resume(node)) => {
                if let Some(pause) = self.pauses.get_mut(&node) {
                    pause.until_us.get_or_insert(record.time_us);
                }
            }
            Event::Command(Command::Crash(node) | Command::RemoveNode(node)) => {
                self.pauses.remove(&node);
            }
            _ => {}
        }
    }

    fn headlines(&self, world: &World<Node>) -> Vec<Headline> {
        let now_us = world.time_us();
        let stale = if world.config().fencing && !self.was_stale_write_applied {
            self.rejected.headline("Stale writes rejected", now_us)
        } else {
            self.overwritten.headline("Stale writes so far", now_us).warn_above(0)
        };
        vec![self.believers.headline("Think they hold the lock", now_us).warn_above(1), stale]
    }
}

impl SceneModel<LockLab> for LockScene {
    fn observe(&mut self, record: &Record<Node>, context: Context<'_>) {
        self.observe_pauses(record, context.world);
        self.callouts.observe(record, context);
        self.last_change.observe(record);
        for note in record.notes() {
            match *note {
                Note::Applied(worker, token) => self.last_write = Some((worker, token)),
                Note::Overwritten(..) => {
                    self.overwritten.set(record.time_us, self.overwritten.get() + 1);
                    self.was_stale_write_applied = true;
                }
                Note::Fenced(worker, token) => {
                    self.last_rejection = Some(Rejection { worker, token, at_us: record.time_us });
                    self.fence = cards::data(context.world).highest;
                    self.rejected.set(record.time_us, self.rejected.get() + 1);
                    self.was_stale_write_applied = false;
                }
                _ => {}
            }
        }
        self.believers.set(record.time_us, believers(context).count() as u64);
    }

    fn identity(&self, node: NodeId, names: &Names) -> Identity {
        if node == DATABASE {
            Identity::new("Database", NodeKind::Database)
        } else if self.is_registry(node) {
            Identity::new("Registry", NodeKind::Service)
        } else if !self.is_store(node) {
            Identity::new(self.worker_name(node, names), NodeKind::Worker)
        } else if self.topology == Topology::Elected {
            Identity::new(group::manager_name(node, names), NodeKind::Coordinator)
        } else if self.topology == Topology::Single {
            Identity::new("Lock store", NodeKind::Coordinator)
        } else {
            Identity::new(format!("Store {}", node.0 - PRIMARY.0 + 1), NodeKind::Coordinator)
        }
    }

    fn scene(&self, context: Context<'_>) -> Scene {
        let world = context.world;
        let (mut cards, mut wires) = (Vec::new(), Vec::new());
        for node in world.node_ids() {
            if node == DATABASE {
                cards.push(self.database_card(world, context.names));
            } else if self.is_registry(node) {
                cards.push(group::registry_card(world, context.names));
                wires.extend(world.config().stores().map(|manager| Wire::new(node.index(), manager.index())));
            } else if self.is_store(node) {
                cards.push(group::manager_card(
                    node,
                    self.store_card(node, world, context.names),
                    world,
                    context.names,
                ));
            } else {
                cards.push(self.worker_card(node, context));
                let servers = world.config().stores().chain([DATABASE]);
                wires.extend(servers.map(|server| Wire::new(node.index(), server.index())));
            }
        }
        if self.topology == Topology::Replicated {
            wires.push(Wire::new(PRIMARY.index(), REPLICA.index()));
        }
        if self.topology == Topology::Elected {
            let first = PRIMARY.index();
            wires.extend([(0, 1), (1, 2), (0, 2)].map(|(one, other)| Wire::new(first + one, first + other)));
        }
        Scene {
            flow: Flow::Right,
            cards,
            wires,
            lesson: Some(Lesson::Row { node: DATABASE.index(), row: 1 }),
            headlines: self.headlines(world),
            controls: vec![
                Control::slider("ttl-ms", "Lease length", (2_000, 10_000), 500),
                Control::switch("fencing", "Fencing"),
            ],
            key_moment: self.callouts.is_key_moment(world),
            ..Scene::default()
        }
    }

    fn answers(&self) -> Option<&dyn Answers<LockLab>> {
        Some(self)
    }

    fn callout(&self, context: Context<'_>) -> Option<Finding> {
        self.explain(context)
    }

    fn states(&self, node: NodeId, context: Context<'_>) -> States {
        self.worker_states(node, context)
    }

    fn label(&self, msg: &Msg, names: &Names) -> Option<MessageLabel> {
        // Tokens are timestamps in one variant, and those need the shorter forms.
        Some(match *msg {
            Msg::Acquire { .. } => MessageLabel::new("acquire"),
            Msg::Extend { .. } => MessageLabel::new("renew"),
            Msg::Release(_) => MessageLabel::new("release"),
            Msg::Answer(Answer { round: 0, token: Some(token), .. }) => {
                MessageLabel::new(format!("token {token}")).leaves(cards::TOKEN).lands(cards::TOKEN)
            }
            Msg::Answer(Answer { round: 0, token: None, .. }) => MessageLabel::new("taken"),
            Msg::Answer(Answer { token: None, .. }) => MessageLabel::new("not yours"),
            Msg::Write(token) if token.fits(5) => MessageLabel::new(format!("write, token {token}")),
            Msg::Write(token) => MessageLabel::new(format!("write {token}")),
            Msg::Rejected(token) if token < self.fence && token.fits(2) && self.fence.fits(2) => {
                MessageLabel::new(format!("rejected: {token} < {}", self.fence))
            }
            Msg::Rejected(_) => MessageLabel::new("token too old"),
            Msg::StepDown => MessageLabel::new("step down"),
            Msg::Copy(..) => MessageLabel::new("copy"),
            Msg::View(_) => MessageLabel::new("new members"),
            Msg::Read => MessageLabel::new("who has it?"),
            Msg::Holder(Some(worker)) => MessageLabel::new(format!("{} has it", self.worker_name(worker, names))),
            Msg::Holder(None) => MessageLabel::new("nobody has it"),
            Msg::Answer(_) => MessageLabel::routine("renewed"),
            Msg::Replicate(..) | Msg::Copied(_) | Msg::KeepAlive { .. } => return None,
        })
    }
}

/// Returns the holds of the workers that think they have the lock, oldest first.
fn believers(context: Context<'_>) -> impl Iterator<Item = &Hold> {
    context.oracle.holds.iter().filter(|hold| hold.until_us.is_none())
}
