//! A lock store. Nothing is granted before it is on disk.

use sim::clock::WALL_AT_START_US;
use sim::{Actor, Disk, Fx, NodeId, RequestId, bug, cell};

use super::{Answer, Cell, Config, FencingToken, Msg, Node, Note, Op, Owner, PRIMARY, REPLICA, Timer, Topology};

const HEARTBEAT_US: u64 = 400_000;
/// The replica takes over after this much silence.
const FAILOVER_US: u64 = 1_000_000;

/// What a store keeps on disk.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Lock {
    pub owner: Option<Owner>,
    /// The client whose lease the latest release has ended. It serves only the narration.
    pub released: Option<NodeId>,
    pub token: FencingToken,
    /// Counts changes, so that the replica can ignore old copies.
    pub version: u64,
    pub promoted: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Role {
    /// Answers by itself.
    Alone,
    Primary,
    Replica,
    Deposed,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Store {
    pub lock: Lock,
    pub role: Role,
    /// On the clock that times leases.
    pub expires_us: u64,
}

/// Reads the clock that times leases.
fn clock_us(fx: &Fx<'_, Node>) -> u64 {
    if fx.config().wall_clock || bug!(fx, wall_clock_expiry) {
        // A wall clock can jump forward, past the end of a lease that its holder still trusts.
        fx.wall_us()
    } else {
        fx.monotonic_us()
    }
}

/// The lead of the clock that times leases over the monotonic clock, given the wall clock's offset.
const fn lease_clock_lead_us(offset_us: i64, config: &Config) -> i64 {
    if config.expires_by_wall_clock() { WALL_AT_START_US.cast_signed() + offset_us } else { 0 }
}

impl Store {
    /// Returns the end of the lease on the monotonic clock, given how far the wall clock is ahead of it.
    pub const fn monotonic_expiry_us(&self, offset_us: i64, config: &Config) -> u64 {
        self.expires_us.saturating_sub_signed(lease_clock_lead_us(offset_us, config))
    }

    fn save(&mut self, fx: &mut Fx<'_, Node>) {
        self.lock.version += 1;
        fx.save(Cell::Lock(self.lock));
    }

    /// Returns the owner at a monotonic time. An expired lease does not count, even if it has not been removed yet.
    pub fn owner_at(&self, monotonic_us: u64, offset_us: i64, config: &Config) -> Option<Owner> {
        let now_us = monotonic_us.saturating_add_signed(lease_clock_lead_us(offset_us, config));
        if self.is_expired(now_us, config) { None } else { self.lock.owner }
    }

    const fn is_expired(&self, now_us: u64, config: &Config) -> bool {
        if bug!(config, no_ttl) {
            // The lock outlives a holder that has died.
            return false;
        }
        now_us >= self.expires_us
    }

    fn expire(&mut self, now_us: u64, fx: &mut Fx<'_, Node>) {
        if self.is_expired(now_us, fx.config())
            && let Some(owner) = self.lock.owner.take()
        {
            self.lock.released = None;
            fx.note(Note::Expired(owner));
            self.save(fx);
        }
    }

    /// Sets the timer for the end of the lease. A replica leaves expiry to its primary.
    pub fn schedule_expiry(&self, fx: &mut Fx<'_, Node>) {
        if self.lock.owner.is_some() && matches!(self.role, Role::Alone | Role::Primary) && !bug!(fx, no_ttl) {
            fx.set_timer(Timer::CleanUp, self.expires_us.saturating_sub(clock_us(fx)));
        } else {
            fx.cancel_timer(Timer::CleanUp);
        }
    }

    /// Starts a full TTL if `owner` has the lock, and returns the answer either way.
    fn answer(&mut self, owner: Owner, round: u64, now_us: u64, fx: &mut Fx<'_, Node>) -> Answer {
        let owns = self.lock.owner == Some(owner);
        if owns {
            self.expires_us = now_us + fx.config().ttl_us;
            self.save(fx);
        }
        Answer { owner, round, token: owns.then_some(self.lock.token) }
    }

    /// Takes over a newer copy of the lock, with a full TTL.
    pub fn adopt(&mut self, lock: Lock, fx: &mut Fx<'_, Node>) {
        if lock.version > self.lock.version {
            (self.lock, self.expires_us) = (lock, clock_us(fx) + fx.config().ttl_us);
            fx.save(Cell::Lock(lock));
        }
    }

    /// Tells a client who holds the lock according to this copy.
    pub fn read(&self, client: NodeId, fx: &mut Fx<'_, Node>) {
        let owner = if self.is_expired(clock_us(fx), fx.config()) { None } else { self.lock.owner };
        fx.send(client, Msg::Holder(owner.map(|owner| owner.client)));
    }

    fn serve(&mut self, msg: &Msg, fx: &mut Fx<'_, Node>) {
        let Some(answer) = self.apply(msg, fx) else { return };
        if self.role == Role::Primary && !bug!(fx, async_failover) {
            fx.send_durable(REPLICA, Msg::Replicate(self.lock, Some(answer)));
        } else {
            fx.send_durable(answer.owner.client, Msg::Answer(answer));
        }
    }

    /// Carries out a client's request, and returns the answer to it, if it needs one.
    pub fn apply(&mut self, msg: &Msg, fx: &mut Fx<'_, Node>) -> Option<Answer> {
        let now_us = if bug!(fx, stale_now) {
            // The store goes by the client's old clock reading.
            let stale_us = if let Msg::Acquire { stale_us, .. } = *msg { stale_us } else { 0 };
            clock_us(fx).saturating_sub(stale_us)
        } else {
            clock_us(fx)
        };
        self.expire(now_us, fx);
        let answer = match *msg {
            Msg::Acquire { owner, .. } => {
                // A process that asks again has given up on its earlier attempts.
                let abandoned = |old: Owner| old < owner && Owner { attempt: owner.attempt, ..old } == owner;
                if self.lock.owner.is_none_or(abandoned) {
                    self.lock.owner = Some(owner);
                    if bug!(fx, clock_based_version) {
                        // A wall clock can be set back.
                        self.lock.token = FencingToken(fx.signed_wall_us().div_euclid(1_000));
                    } else {
                        self.lock.token = self.lock.token.next(fx.config().first_token);
                    }
                }
                Some(self.answer(owner, 0, now_us, fx))
            }
            Msg::Extend { owner, round, token } => {
                if self.lock.owner == Some(owner) {
                    self.lock.token = self.lock.token.max(token);
                }
                Some(self.answer(owner, round, now_us, fx))
            }
            Msg::Release(owner) if self.lock.owner == Some(owner) || bug!(fx, delete_without_owner_check) => {
                self.lock.released = self.lock.owner.take().map(|owner| owner.client);
                self.save(fx);
                None
            }
            _ => None,
        };
        self.schedule_expiry(fx);
        answer
    }
}

impl Actor<Node> for Store {
    fn boot(disk: &Disk<Node>, fx: &mut Fx<'_, Node>) -> Self {
        let lock = cell!(disk, Cell::Lock).copied().unwrap_or_default();
        let role = if fx.config().store != Topology::Replicated || lock.promoted {
            Role::Alone
        } else if fx.me() == PRIMARY {
            fx.set_timer(Timer::Heartbeat, HEARTBEAT_US);
            Role::Primary
        } else {
            fx.set_timer(Timer::Failover, FAILOVER_US);
            Role::Replica
        };
        // It cannot tell how long it was down, so a lease on disk gets a full TTL.
        let store = Self { lock, role, expires_us: clock_us(fx) + fx.config().ttl_us };
        store.schedule_expiry(fx);
        store
    }

    fn on_message(&mut self, from: NodeId, msg: Msg, fx: &mut Fx<'_, Node>) {
        match (msg, self.role) {
            (Msg::Replicate(lock, answer), Role::Replica) => {
                fx.set_timer(Timer::Failover, FAILOVER_US);
                self.adopt(lock, fx);
                if let Some(answer) = answer {
                    fx.send_durable(answer.owner.client, Msg::Answer(answer));
                }
            }
            (Msg::Replicate(..), _) => fx.send_durable(from, Msg::StepDown),
            (Msg::StepDown, _) => {
                self.role = Role::Deposed;
                fx.cancel_timer(Timer::Heartbeat);
                self.schedule_expiry(fx);
            }
            (Msg::Read, Role::Alone | Role::Primary) => self.read(from, fx),
            (msg, Role::Alone | Role::Primary) => self.serve(&msg, fx),
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, fx: &mut Fx<'_, Node>) {
        match timer {
            Timer::Heartbeat => {
                fx.send_durable(REPLICA, Msg::Replicate(self.lock, None));
                fx.set_timer(timer, HEARTBEAT_US);
            }
            Timer::Failover => {
                (self.role, self.lock.promoted) = (Role::Alone, true);
                self.save(fx);
                fx.note(Note::Promoted);
                self.schedule_expiry(fx);
            }
            _ => {
                self.expire(clock_us(fx), fx);
                // The lease lasts longer if it is timed by a wall clock that has been set back.
                self.schedule_expiry(fx);
            }
        }
    }

    fn on_request(&mut self, id: RequestId, _: Op, fx: &mut Fx<'_, Node>) {
        fx.reply(id, false);
    }
}
