//! Chooses the callout. A lasting situation, such as an expired lease, is read from the current state. An incident is over
//! in one step, so it is remembered for a while.

use lab::prelude::*;

use super::{Context, LockScene, believers, cards};
use crate::distributed_lock::lab::PACE;
use crate::distributed_lock::oracle::Hold;
use crate::distributed_lock::{Config, DATABASE, FencingToken, Msg, Node, Note, PRIMARY};

/// An event in which a worker's `token` met a `newer` one.
#[derive(Clone, Copy)]
struct Incident {
    kind: Kind,
    worker: NodeId,
    token: FencingToken,
    newer: FencingToken,
    at_us: u64,
}

#[derive(Clone, Copy, PartialEq)]
enum Kind {
    Rejected,
    Overwritten,
    /// The write was applied, because the database had not seen the newer token yet.
    Late,
    /// The worker was granted a smaller token than the previous holder.
    TokenWentBack,
}

#[derive(Clone, Default)]
pub(super) struct Callouts {
    latest: Option<Incident>,
    /// The first stale write with the latest stale token. Playback does not slow for the ones that follow it.
    first_stale: Option<Incident>,
    /// The store whose clock was last set, and when.
    clock_set: Option<(NodeId, u64)>,
    /// The latest worker that wrote after its lease had expired and still believed in it, and that lease's end.
    wrote_expired: Option<(NodeId, u64)>,
}

impl Callouts {
    pub fn observe(&mut self, record: &Record<Node>, context: Context<'_>) {
        if let Event::Command(Command::Clock { node, .. }) = record.event
            && context.world.config().stores().any(|store| store == node)
        {
            self.clock_set = Some((node, record.time_us));
        }
        if record.sent(context.world).any(|(_, msg)| matches!(msg, Msg::Write(_)))
            && let Some(hold) = believers(context).find(|hold| Some(hold.client) == record.event.node())
            && hold.expires_us <= record.time_us
        {
            self.wrote_expired = Some((hold.client, hold.expires_us));
        }
        let Some(incident) = record.noted().find_map(|(node, note)| classify(node, note, context)) else { return };
        let is_stale = matches!(incident.kind, Kind::Rejected | Kind::Overwritten);
        if is_stale && self.first_stale.is_none_or(|first| first.token != incident.token) {
            self.first_stale = Some(incident);
        }
        // A token that went back is the cause of the rejections that follow, so it stays.
        if self.recent(record.time_us).is_none_or(|shown| shown.kind != Kind::TokenWentBack) {
            self.latest = Some(incident);
        }
    }

    /// Returns whether a token's first stale write, or its rejection, is on its way.
    pub fn is_key_moment(&self, world: &World<Node>) -> bool {
        let highest = cards::data(world).highest;
        let flights = world.flights();
        flights.iter().filter(|flight| !flight.held() && flight.due_us > world.time_us()).any(|flight| {
            match *flight.msg {
                Msg::Write(token) => {
                    token < highest && world.is_up(DATABASE) && self.first_stale.is_none_or(|it| it.token != token)
                }
                Msg::Rejected(_) => self.first_stale.is_some_and(|first| first.at_us == flight.sent_us),
                _ => false,
            }
        })
    }

    fn recent(&self, now_us: u64) -> Option<Incident> {
        self.latest.filter(|incident| now_us < incident.at_us + PACE.callout_us)
    }
}

/// Returns the incident that a note reports, if it reports one.
fn classify(node: NodeId, note: &Note, context: Context<'_>) -> Option<Incident> {
    let highest = || cards::data(context.world).highest;
    let mut granted = context.oracle.holds.iter().rev().map(|hold| hold.token);
    let (kind, worker, token, newer) = match *note {
        Note::Fenced(worker, token) => (Kind::Rejected, worker, token, highest()),
        Note::Overwritten(worker, token) => (Kind::Overwritten, worker, token, highest()),
        Note::Applied(worker, token) => (Kind::Late, worker, token, granted.next()?),
        Note::Acquired(_, token) => (Kind::TokenWentBack, node, token, granted.nth(1)?),
        _ => return None,
    };
    (token < newer).then_some(Incident { kind, worker, token, newer, at_us: context.world.time_us() })
}

impl LockScene {
    /// Returns the most serious thing that there is to say.
    pub(super) fn explain(&self, context: Context<'_>) -> Option<Finding> {
        let world = context.world;
        let (valid, expired): (Vec<&Hold>, Vec<&Hold>) =
            believers(context).partition(|hold| hold.expires_us > world.time_us());
        if let [_, .., newest] = valid[..] {
            return Some(Finding::at(
                newest.client,
                "leases-overlap",
                "Two workers have a valid lease at once.",
                overlap_cause(world.config()),
            ));
        }
        if let Some(hold) =
            expired.iter().find(|hold| self.callouts.wrote_expired == Some((hold.client, hold.expires_us)))
            && !world.is_paused(hold.client)
        {
            let title = format!("{} keeps working without a lease.", self.worker_name(hold.client, context.names));
            let text = if world.config().bugs.silent_renewal_loss {
                "The lease was not renewed, and nothing tells the code that writes."
            } else {
                "By its own clock, the lease has not expired yet."
            };
            return Some(Finding::at(hold.client, "working-without-lease", title, text).about(hold.client));
        }
        self.callouts
            .recent(world.time_us())
            .map(|incident| self.describe(incident, world, context.names))
            .or_else(|| self.stale_write_in_flight(world, context.names))
            .or_else(|| self.lock_is_stuck(world, context.names))
            .or_else(|| self.paused_holder(context))
            .or_else(|| self.group_callout(context))
            .or_else(|| self.clock_ahead(context))
            .or_else(|| self.crashed_holder(world, context.names))
    }

    fn crashed_holder(&self, world: &World<Node>, names: &Names) -> Option<Finding> {
        let worker = world.node_ids().find(|&node| cards::orphaned_lease(node, world).is_some())?;
        let title = format!("{} crashed without unlocking.", self.worker_name(worker, names));
        let text = "The store cannot tell, so it keeps the lock for the whole lease.";
        Some(Finding::at(worker, "holder-crashed", title, text).about(worker))
    }

    fn clock_ahead(&self, context: Context<'_>) -> Option<Finding> {
        let world = context.world;
        let (store, at_us) = self.callouts.clock_set?;
        let text = if world.config().expires_by_wall_clock() {
            "It times leases by that clock, so a jump forward ends a lease early."
        } else {
            "It times leases by its monotonic clock, which does not jump."
        };
        let is_ahead = world.clock(store).offset_us() >= cards::VISIBLE_OFFSET_US;
        (is_ahead && world.time_us() < at_us + PACE.callout_us).then(|| {
            let title = format!(
                "{}’s wall clock is ahead.",
                context.names.custom_or(store, self.identity(store, context.names).name)
            );
            Finding::at(store, "clock-ahead", title, text).about(store)
        })
    }

    fn describe(
        &self,
        Incident { kind, worker, token, newer, .. }: Incident,
        world: &World<Node>,
        names: &Names,
    ) -> Finding {
        let name = self.worker_name(worker, names);
        let link = Target::Link(worker.index(), DATABASE.index());
        match kind {
            Kind::Rejected => {
                let text = format!("The database has seen token {newer}, so it rejects token {token}.");
                if self.recent_pause_us(worker, world).is_some_and(|pause_us| 2 * pause_us >= world.config().ttl_us) {
                    Finding::at(link, "slept-past-lease", format!("{name} slept past its lease."), text).about(worker)
                } else {
                    Finding::at(link, "old-token", format!("{name} wrote with an old token."), text).about(worker)
                }
            }
            Kind::Overwritten => {
                let text = format!("Without fencing, the database accepts token {token} after token {newer}.");
                Finding::at(link, "overwritten", format!("{name} overwrote newer data."), text).about(worker)
            }
            Kind::Late => {
                let text = format!("The database had not seen token {newer}, so it accepted token {token}.");
                Finding::at(link, "late-write", "The old holder’s write still got in.", text)
            }
            Kind::TokenWentBack => {
                let text = format!("Token {token} follows token {newer}, so the new holder’s writes look stale.");
                Finding::at(worker, "token-went-back", format!("{name} got a smaller token."), text).about(worker)
            }
        }
    }

    fn stale_write_in_flight(&self, world: &World<Node>, names: &Names) -> Option<Finding> {
        let highest = cards::data(world).highest;
        world.flights().iter().find_map(|flight| match *flight.msg {
            Msg::Write(token) if token < highest => Some(
                Finding::at(
                    Target::Link(flight.id.from.index(), DATABASE.index()),
                    "stale-write-sent",
                    format!("{} has sent a stale write.", self.worker_name(flight.id.from, names)),
                    format!("It carries token {token}, and the database has already seen token {highest}."),
                )
                .about(flight.id.from),
            ),
            _ => None,
        })
    }

    /// A lock that is still held after its TTL, by a process that has stopped.
    fn lock_is_stuck(&self, world: &World<Node>, names: &Names) -> Option<Finding> {
        let (store, clock) = (world.node(PRIMARY)?.lock_store()?, world.clock(PRIMARY));
        let owner = cards::owner(PRIMARY, world)?;
        if clock.monotonic_us(world.time_us()) < store.monotonic_expiry_us(clock.offset_us(), world.config()) {
            return None;
        }
        let worker = owner.client;
        let is_running =
            world.is_up(worker) && !world.is_paused(worker) && world.incarnation(worker) == owner.incarnation;
        let text = || {
            format!("{} stopped without releasing it, so no other worker can get it.", self.worker_name(worker, names))
        };
        (!is_running).then(|| Finding::at(PRIMARY, "lock-stuck", "This lock never expires.", text()))
    }

    fn paused_holder(&self, context: Context<'_>) -> Option<Finding> {
        let hold = believers(context).find(|hold| context.world.is_paused(hold.client))?;
        let name = self.worker_name(hold.client, context.names);
        Some(if hold.expires_us > context.world.time_us() {
            let title = format!("{name} is paused and cannot renew.");
            let text = "Its lease is still counting down.";
            Finding::at(hold.client, "holder-paused", title, text).about(hold.client)
        } else if believers(context).count() > 1 {
            let text = format!("{name} is paused, and has not noticed that its lease expired.");
            Finding::at(hold.client, "two-believers", "Two workers think they hold the lock.", text)
        } else {
            let text = "It is still paused, so it does not know.";
            Finding::at(hold.client, "lease-expired", format!("{name}’s lease has expired."), text).about(hold.client)
        })
    }
}

const fn overlap_cause(config: &Config) -> &'static str {
    let bugs = config.bugs;
    if bugs.async_failover {
        "With this bug, the replica can take over without knowing that the lock is held."
    } else if bugs.delete_without_owner_check {
        "With this bug, a late release deletes the next holder’s lock."
    } else if bugs.stale_now {
        "With this bug, the store times a lease from an old clock reading and ends it early."
    } else if config.expires_by_wall_clock() {
        "A store whose wall clock jumps forward ends a lease early and grants it again."
    } else {
        "The store gave the lock away while the first worker still had time left."
    }
}
