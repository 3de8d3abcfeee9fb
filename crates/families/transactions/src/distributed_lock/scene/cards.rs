//! The cards of the stores, the workers and the database.

use lab::prelude::*;
use sim::cell;

use super::{Context, LockScene};
use crate::distributed_lock::database::Database;
use crate::distributed_lock::oracle::Hold;
use crate::distributed_lock::store::{Lock, Role};
use crate::distributed_lock::words::token_hue;
use crate::distributed_lock::{Cell, DATABASE, FencingToken, Node, Owner, Topology};

/// The tiers of a scene with a registry. Without one, each is lower by one.
pub(super) const REGISTRY_TIER: usize = 0;
const STORE_TIER: usize = 1;
const WORKER_TIER: usize = 2;
const DATABASE_TIER: usize = 3;

/// The smallest lead of a store's wall clock that the stage shows.
pub(super) const VISIBLE_OFFSET_US: i64 = 100_000;

/// The row with the fencing token, on both a store and a worker.
pub(super) const TOKEN: Slot = Slot::Row(1);

impl LockScene {
    pub(super) fn store_card(&self, node: NodeId, world: &World<Node>, names: &Names) -> Card {
        let token = lock(node, world).token;
        let holder = match owner(node, world) {
            Some(owner) => Row::new("Holder", self.worker_name(owner.client, names)).hue(token_hue(token)),
            None => Row::new("Holder", "nobody"),
        };
        let role = world.node(node).and_then(Node::lock_store).map(|store| store.role);
        let is_primary = self.topology == Topology::Replicated && matches!(role, Some(Role::Primary | Role::Alone));
        let is_deposed = role == Some(Role::Deposed);
        let offset_us = world.clock(node).offset_us();
        let status = if is_deposed {
            Some(Status::new(StatusKind::Idle, "Replaced"))
        } else if offset_us >= VISIBLE_OFFSET_US && world.is_up(node) && !world.is_paused(node) {
            Some(Status::new(StatusKind::Trouble, format!("Clock +{}", duration(offset_us.unsigned_abs()))))
        } else {
            None
        };
        let mut card = card(node, STORE_TIER, world).role("store");
        if is_deposed {
            card.remark = Some(if self.topology == Topology::Elected { "evicted" } else { "old primary" }.into());
        } else if let Some(store) = world.node(node).and_then(Node::lock_store) {
            let (config, owner) = (world.config(), owner(node, world));
            let name = match store.role {
                Role::Primary if self.topology == Topology::Elected => "leader",
                _ if self.topology == Topology::Elected => "follower",
                Role::Replica => "replica",
                _ if self.topology == Topology::Replicated => "primary",
                _ => "lock store",
            };
            let due_us = world.clock(node).true_time_of(store.monotonic_expiry_us(offset_us, config), world.time_us());
            card.remark = Some(format!("{name}: {}", owner.map_or("free", |owner| names.of(owner.client))));
            card.hue = owner.and(token_hue(token));
            card.timer_us =
                (owner.is_some() && !config.bugs.no_ttl).then_some((due_us.saturating_sub(config.ttl_us), due_us));
        }
        Card {
            rows: vec![holder.mark_if(is_deposed, Mark::Stale), token_row("Fencing token", token)],
            token: is_primary.then(|| Token {
                kind: TokenKind::Crown,
                label: "primary".into(),
                hue: None,
                valid: true,
            }),
            status,
            ..card
        }
    }

    pub(super) fn worker_card(&self, node: NodeId, context: Context<'_>) -> Card {
        let (world, now_us) = (context.world, context.world.time_us());
        let client = world.node(node).and_then(Node::client);
        let last_hold = context.oracle.holds.iter().rfind(|hold| hold.client == node).filter(|_| client.is_some());
        let hold = last_hold.filter(|hold| hold.until_us.is_none());
        let is_expired = |hold: &Hold| hold.expires_us <= now_us;
        // A worker that has just woken up keeps its expired lease in view, because that explains its write.
        let overslept = last_hold.and_then(|hold| self.overslept_us(hold, world));
        let shown = if overslept.is_some() { last_hold } else { hold };

        let belief = match client {
            None => "",
            Some(client) if client.lease.is_some() => "I hold it",
            Some(_) if overslept.is_some() => "I lost it",
            Some(client) if client.waiting_since_us.is_some() => "I’m waiting",
            Some(_) => "not mine",
        };
        let status = match (self.pauses.get(&node), overslept) {
            (Some(pause), _) if world.is_paused(node) => {
                Some(Status::new(StatusKind::Paused, format!("Paused for {}", duration(now_us - pause.from_us))))
            }
            (Some(pause), Some(_)) if self.was_rejected_since(node, pause.from_us) => {
                Some(Status::new(StatusKind::Idle, "Rejected write"))
            }
            (_, Some(pause_us)) => Some(Status::new(StatusKind::Paused, format!("Woke after {}", duration(pause_us)))),
            _ => None,
        };
        let held = client.and_then(|client| client.lease);
        let contends = client.is_some_and(|client| client.waiting_since_us.is_some());
        let remark = match held {
            Some(lease) => shortened(&format!("holder, token {}", lease.token)),
            None if contends => "client, waiting".into(),
            None => "client, idle".into(),
        };
        Card {
            rows: vec![
                Row::new("Thinks", belief).mark_if(hold.is_some_and(is_expired), Mark::Stale),
                token_row("Fencing token", shown.map_or(FencingToken::NONE, |hold| hold.token)),
            ],
            token: shown.map(|hold| lease(hold.token, hold.expires_us, world)).or_else(|| orphaned_lease(node, world)),
            status,
            remark: Some(remark),
            hue: held.and_then(|lease| token_hue(lease.token)),
            in_charge: held.is_some(),
            contends,
            ..card(node, WORKER_TIER, world).role("client")
        }
    }

    pub(super) fn worker_states(&self, node: NodeId, context: Context<'_>) -> States {
        let world = context.world;
        let Some(client) = world.node(node).and_then(Node::client) else {
            return state_tags(&[("holder", orphaned_lease(node, world).is_some_and(|lease| lease.valid))]);
        };
        let hold = context.oracle.holds.iter().rfind(|hold| hold.client == node);
        let holds = hold.is_some_and(|hold| hold.until_us.is_none() && hold.expires_us > world.time_us());
        state_tags(&[
            ("holder", holds),
            ("stale-holder", client.lease.is_some() && !holds),
            ("waiting", client.lease.is_none() && client.waiting_since_us.is_some()),
            ("overslept", client.lease.is_none() && hold.is_some_and(|hold| self.overslept_us(hold, world).is_some())),
        ])
    }

    fn was_rejected_since(&self, worker: NodeId, since_us: u64) -> bool {
        self.last_rejection.is_some_and(|rejection| rejection.worker == worker && rejection.at_us >= since_us)
    }

    /// Returns the length of a recent pause during which a lease expired.
    fn overslept_us(&self, hold: &Hold, world: &World<Node>) -> Option<u64> {
        let pause = self.pauses.get(&hold.client)?;
        let was_holder = hold.until_us.is_none_or(|until_us| until_us > pause.from_us);
        let expired_in_pause = (pause.from_us..=pause.until_us?).contains(&hold.expires_us);
        if was_holder && expired_in_pause { self.recent_pause_us(hold.client, world) } else { None }
    }

    /// Shows the latest rejected write until the database sees a new token, or accepts a stale one.
    fn rejection_status(&self, world: &World<Node>) -> Option<Status> {
        let token = self.last_rejection?.token;
        let is_running = world.is_up(DATABASE) && !world.is_paused(DATABASE);
        if !is_running || self.was_stale_write_applied || data(world).highest != self.fence {
            return None;
        }

        // Tokens are timestamps in one variant, and those do not fit.
        let text = if token.fits(3) { format!("Rejected token {token}") } else { "Rejected old token".into() };
        Some(Status::new(StatusKind::Done, text))
    }

    pub(super) fn database_card(&self, world: &World<Node>, names: &Names) -> Card {
        let data = data(world);
        // A crash can undo the latest write, and then the writer is unknown.
        let writer = self.last_write.filter(|&(_, token)| token == data.written);
        let writer = writer.map(|(worker, _)| self.worker_name(worker, names)).unwrap_or_default();
        let remark = if data.written == FencingToken::NONE {
            "database".into()
        } else {
            format!("data: token {}", data.written)
        };
        Card {
            rows: vec![
                token_row("Highest token", data.highest),
                Row::new("Last write", writer)
                    .hue(token_hue(data.written))
                    .mark_if(data.written < data.highest, Mark::Wrong),
            ],
            status: self.rejection_status(world),
            remark: Some(shortened(&remark)),
            hue: world.node(DATABASE).and(token_hue(data.written)),
            ..card(DATABASE, DATABASE_TIER, world).role("resource")
        }
    }
}

fn card(node: NodeId, tier: usize, world: &World<Node>) -> Card {
    let chars = if world.config().bugs.clock_based_version { 21 } else { 18 };
    let tier = if world.config().registry().is_some() { tier } else { tier - 1 };
    Card { chars, ..Card::new(node.index(), tier) }
}

/// Token 0 means that there is none.
fn token_row(label: &'static str, token: FencingToken) -> Row {
    Row::new(label, if token == FencingToken::NONE { String::new() } else { token.to_string() }).hue(token_hue(token))
}

/// Returns the lease that a store still keeps for a crashed worker.
pub(super) fn orphaned_lease(worker: NodeId, world: &World<Node>) -> Option<Token> {
    if world.is_up(worker) {
        return None;
    }
    let (config, now_us) = (world.config(), world.time_us());
    config.stores().find_map(|node| {
        let (store, clock) = (world.node(node)?.lock_store()?, world.clock(node));
        let expiry_us = store.monotonic_expiry_us(clock.offset_us(), config);
        let is_running = owner(node, world)?.client == worker && clock.monotonic_us(now_us) < expiry_us;
        is_running.then(|| lease(store.lock.token, clock.true_time_of(expiry_us, now_us), world))
    })
}

fn lease(token: FencingToken, expires_us: u64, world: &World<Node>) -> Token {
    let left_us = expires_us.saturating_sub(world.time_us());
    let from_us = expires_us.saturating_sub(world.config().ttl_us);
    Token {
        kind: TokenKind::Lease { from_us, until_us: expires_us },
        label: if left_us > 0 {
            format!("lease: {} left", duration(left_us.next_multiple_of(100_000)))
        } else {
            "lease expired".into()
        },
        hue: token_hue(token),
        valid: left_us > 0,
    }
}

/// Returns the database's state: the one in memory or, while it is down, the one on disk.
pub(super) fn data(world: &World<Node>) -> Database {
    let in_memory = world.node(DATABASE).and_then(Node::database);
    in_memory.or_else(|| cell!(world.disk(DATABASE), Cell::Data)).copied().unwrap_or_default()
}

/// Returns a store's lock: the one in memory or, while it is down, the one on disk.
fn lock(node: NodeId, world: &World<Node>) -> Lock {
    let in_memory = world.node(node).and_then(Node::lock_store).map(|store| &store.lock);
    in_memory.or_else(|| cell!(world.disk(node), Cell::Lock)).copied().unwrap_or_default()
}

/// Returns the owner of a store's lock. A store removes an expired lease only when it next looks, so this checks the time.
pub(super) fn owner(node: NodeId, world: &World<Node>) -> Option<Owner> {
    let clock = world.clock(node);
    match world.node(node).and_then(Node::lock_store) {
        Some(store) => store.owner_at(clock.monotonic_us(world.time_us()), clock.offset_us(), world.config()),
        None => lock(node, world).owner,
    }
}
