//! The liveness check of a cache: reads stop failing once the faults have ended and the database can refill it.
//!
//! Without single-flight, nothing limits the misses. The check is suspended while they arrive faster than the database can answer.

use check::works::Bounds;
use check::{At, Board, Property, Reason};
use sim::{Event, NodeId, Outcome, Record, World};

use super::{CACHE, Config, DATABASE, Msg, Node, SERVERS, TIMEOUT_US};
use crate::serving::CLIENTS;

pub(super) const AVAILABILITY: Property = Property::eventually(
    "availability",
    "Availability",
    "If the load fits, no read fails ten seconds after the last fault",
);

/// The ten seconds of the claim, in µs.
pub(super) const RECOVERY_US: u64 = 10_000_000;
/// Reads are available again when none has failed for so long, in µs.
const QUIET_US: u64 = 2_500_000;
/// Clients bypass a cache that is silent for 250 ms, so a round trip has to be shorter.
const BOUNDS: Bounds = Bounds { way_us: 100_000, ..Bounds::GENEROUS };
/// The database has to read all keys within a quarter of the clients' timeout, in µs.
const REFILL_US: u64 = 500_000;
/// The database is overloaded when the queries that it has received would keep all its workers busy for so long, in µs.
const OVERLOAD_US: u64 = TIMEOUT_US / 4;

#[derive(Clone, Debug, Default)]
pub(super) struct Availability {
    /// The fault or setting because of which reads may fail, if there is one.
    excuse: Option<&'static str>,
    /// The last command, or the end of the last message or write that a fault has delayed, in µs.
    disturbed_us: u64,
    /// The step of the last command or boot.
    command_step: u64,
    /// The last failed read, unless reads are available again, in µs.
    failed_us: Option<u64>,
    /// The time at which a healthy database would have answered all queries so far, in µs.
    busy_until_us: u64,
    /// The time by which the reads that met the latest overload have ended, in µs.
    overloaded_until_us: u64,
}

impl Availability {
    /// Follows a step, before its reads are judged.
    pub fn observe(&mut self, record: &Record<Node>, world: &World<Node>, board: &mut Board) {
        if matches!(record.event, Event::Command(_) | Event::Boot(_)) {
            self.on_command(world);
            self.command_step = record.step;
            self.disturbed_us = self.disturbed_us.max(record.time_us);
        }
        if ends_requested_write(record) {
            self.disturbed_us = self.disturbed_us.max(record.time_us);
        }
        if matches!(record.event, Event::Deliver { msg: Msg::Read { .. }, .. }) {
            self.on_query(record.time_us, world.config());
        }
        if self.excuse.is_some() {
            for outcome in &record.outcomes {
                if let Outcome::Sent { due_us, .. } | Outcome::Wrote { due_us, .. } = *outcome
                    && due_us < u64::MAX
                {
                    self.disturbed_us = self.disturbed_us.max(due_us);
                }
            }
        }
        if self.failed_us.take_if(|failed_us| record.time_us > *failed_us + QUIET_US).is_some() {
            board.meet(&AVAILABILITY);
        }
    }

    /// The reason why reads may fail now, if there is one.
    pub fn excuse(&self, now_us: u64) -> Option<&'static str> {
        let is_overloaded = now_us < self.overloaded_until_us;
        self.excuse.or(is_overloaded.then_some("without single-flight, cache misses overload the database"))
    }

    /// Decides whether failing reads are excused from now on.
    fn on_command(&mut self, world: &World<Node>) {
        let config = world.config();
        self.excuse = fault(world).or_else(|| unsupported_setting(config));
        if config.single_flight {
            self.overloaded_until_us = 0;
        }
    }

    /// Compares the queries with the capacity in the settings. The database's own queue would also excuse one that is stuck.
    fn on_query(&mut self, now_us: u64, config: &Config) {
        let work_us = config.service_us.div_ceil(config.workers.into());
        // The database drops a query that has queued for the clients' timeout.
        let backlog_us = (self.busy_until_us.saturating_sub(now_us) + work_us).min(TIMEOUT_US);
        self.busy_until_us = now_us + backlog_us;
        if !config.single_flight && backlog_us > OVERLOAD_US + work_us {
            self.overloaded_until_us = self.busy_until_us + TIMEOUT_US;
        }
    }

    /// A client has given up on the read that began in `read_step`.
    pub fn read_fails(&mut self, at: At, client: NodeId, read_step: u64, board: &mut Board) {
        self.failed_us = Some(at.time_us);
        let calm_us = at.time_us.saturating_sub(self.disturbed_us);
        match self.excuse(at.time_us) {
            Some(why) => board.excuse(&AVAILABILITY, why),
            None if calm_us <= RECOVERY_US => board.lack(&AVAILABILITY),
            None => board.miss_with(&AVAILABILITY, at, |names| {
                let (who, calm_ms) = (names.of(client), calm_us / 1_000);
                Reason::new(format!("a read by {who} times out, {calm_ms} ms after the last fault ended"))
                    .involves([client, CACHE, DATABASE])
                    .cites([self.command_step, read_step])
            }),
        }
    }
}

/// Whether a step completes a write that a command asked for. Such writes queue at their client during a fault, and then revoke
/// leases in quick succession, long after their commands.
pub(super) fn ends_requested_write(record: &Record<Node>) -> bool {
    matches!(record.event, Event::Deliver { msg: Msg::Written { .. } | Msg::Deleted(_), .. })
        && record.reply().is_some()
}

/// A fault of a server, a client or a link between the two. Every client matters: one that holds a lease keeps the others
/// waiting, and one that cannot reach the cache loads the database.
fn fault(world: &World<Node>) -> Option<&'static str> {
    let servers = || (0..SERVERS).map(NodeId);
    let clients = (SERVERS..SERVERS + CLIENTS).map(NodeId);
    let mut pairs = clients.flat_map(|client| servers().map(move |server| [server, client]));
    pairs.find_map(|pair| BOUNDS.fault(world, &pair))
}

/// The time that the database needs to read every key once.
fn refill_us(config: &Config) -> u64 {
    config.keys.div_ceil(config.workers.into()) * config.service_us
}

/// A setting under which readers may wait too long for another reader's fill.
fn unsupported_setting(config: &Config) -> Option<&'static str> {
    let refill_us = refill_us(config);
    if !config.single_flight {
        None
    } else if refill_us > REFILL_US {
        Some("the database needs more than half a second to read every key")
    } else if (1..2 * (refill_us + 4 * BOUNDS.way_us)).contains(&config.write_us) {
        Some("writes can revoke leases faster than readers fill the cache")
    } else {
        None
    }
}
