//! Detects a metastable failure: a backlog that does not shrink, or requests that keep failing, although nothing is broken and
//! the clients' own requests fit.

use check::works::Bounds;
use check::{At, Board, Reason};
use sim::{Event, NodeId, Record, World};

use super::RECOVERY;
use super::goodput::Goodput;
use crate::retry_backoff::{Node, Note, SERVICE, Scenario, Timer};
use crate::services::Service;

/// The backlog has to shrink within this many timeouts.
const TIMEOUTS_PER_PERIOD: u64 = 3;

#[derive(Clone, Debug, Default)]
pub(super) struct Recovery {
    /// The start of the current period, and the length of the queue then.
    baseline: Option<(At, u64)>,
    last_command_step: Option<u64>,
    /// The service counts as shedding load until this time, one period after its latest rejection.
    sheds_until_us: u64,
    goodput: Goodput,
}

impl Recovery {
    /// Compares the queue at the ends of calls, so a call that began while the service was slow does not count against it.
    pub fn observe(&mut self, board: &mut Board, record: &Record<Node>, world: &World<Node>) {
        let (at, config) = (At::of(record), world.config());
        let is_command = matches!(record.event, Event::Command(_));
        let ends_call = matches!(record.event, Event::Timer { timer: Timer::Serve(_), .. });
        if is_command {
            (self.baseline, self.last_command_step) = (None, Some(at.step));
        }
        let sheds = record.notes().any(|note| matches!(note, Note::Shed(_)));
        if sheds {
            self.sheds_until_us = at.time_us + TIMEOUTS_PER_PERIOD * config.timeout_us;
        }
        let queued = world.node(SERVICE).and_then(Node::server).map_or(0, |server| server.queue.len() as u64);
        let is_short = queued * config.service_us() <= config.timeout_us;
        let has_limited_capacity = config.scenario == Scenario::Service && config.capacity > 0;
        let ends_request = has_limited_capacity && self.goodput.observe(record, config);
        let is_failing = has_limited_capacity && config.request_interval_us > 0 && self.goodput.is_failing();
        if is_command || !is_short || !is_failing {
            self.goodput.restart();
        }
        if is_short {
            self.baseline = None;
            // A short queue is no sign of recovery while calls are being rejected, or while none can finish in time.
            if at.time_us >= self.sheds_until_us && !config.is_too_slow() && !is_failing {
                return board.meet(&RECOVERY);
            }
        }
        if !is_command && !ends_call && !sheds && !ends_request {
            return;
        }
        if let Some(why) = suspension(world) {
            return board.excuse(&RECOVERY, why);
        }
        if is_short && is_failing {
            return self.judge_failures(board, at, queued, world);
        }
        if is_short {
            return board.meet(&RECOVERY);
        }
        board.lack(&RECOVERY);
        if !ends_call {
            return;
        }
        let (start, before) = *self.baseline.get_or_insert((at, queued));
        let elapsed_us = at.time_us - start.time_us;
        if elapsed_us < TIMEOUTS_PER_PERIOD * config.timeout_us {
            return;
        }
        if queued >= before {
            board.miss_with(&RECOVERY, at, |names| {
                let (who, ms) = (names.of(SERVICE), elapsed_us / 1_000);
                Reason::new(format!("{who} is healthy, but its queue went from {before} to {queued} calls in {ms} ms"))
                    .involves([SERVICE])
                    .cites(self.last_command_step)
                    .cites([start.step])
            });
        }
        self.baseline = Some((at, queued));
    }

    /// Judges clients that keep failing beside a short queue.
    fn judge_failures(&mut self, board: &mut Board, at: At, queued: u64, world: &World<Node>) {
        let config = world.config();
        let clients = world.node_ids().filter(|node| node.0 >= config.servers());
        let network_us = clients.map(|client| round_trip_us(client, world)).max().unwrap_or(0);
        if network_us + config.service_us() >= config.timeout_us {
            return board.excuse(&RECOVERY, "the network is too slow to answer a call before its timeout");
        }
        board.lack(&RECOVERY);
        if world.timers(SERVICE).any(|call| call.due_us > at.time_us + 2 * config.service_us()) {
            // A call from before the repair still blocks the service.
            self.goodput.restart();
        }
        if let Some(reason) = self.goodput.judge(TIMEOUTS_PER_PERIOD * config.timeout_us, queued, world) {
            board.miss_with(&RECOVERY, at, |_| reason.cites(self.last_command_step));
        }
    }
}

/// Returns the longest time on the network from a caller to the service and back.
fn round_trip_us(caller: NodeId, world: &World<Node>) -> u64 {
    if caller == SERVICE {
        return 0;
    }
    let callee = world.config().callee(caller);
    world.longest_way_us(caller, callee) + world.longest_way_us(callee, caller) + round_trip_us(callee, world)
}

/// Returns the fault that explains an overload, if there is one.
fn suspension(world: &World<Node>) -> Option<&'static str> {
    let (config, bounds) = (world.config(), Bounds::configured(world));
    if world.node(SERVICE).and_then(Node::server).is_some_and(|server| server.mode != Service::Works) {
        return Some("the database is failing or slow");
    }
    if config.is_too_slow() {
        return Some("the capacity is too low to answer any call before its timeout");
    }
    if !config.has_spare_capacity() {
        return Some("the clients alone send more than the database can serve");
    }
    let mut callers = world.node_ids().filter(|&node| node != SERVICE && world.is_up(node));
    callers.find_map(|caller| bounds.fault(world, &[caller, config.callee(caller)]))
}
