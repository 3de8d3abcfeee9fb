//! The operations that clients generate by themselves.

use algorithms::client::{Client, Workload};
use sim::{Fx, NodeId};

use super::{Config, Node, Op, Timer, WorkloadMix, draw};

const fn workload(config: &Config) -> Workload {
    Workload::Closed { every_us: config.request_us }
}

/// Whether a node generates operations. Only the initial clients do, and with `spread` off only the first of them.
pub(super) fn makes_load(me: NodeId, config: &Config) -> bool {
    let active_clients = if config.spread { config.clients } else { 1 };
    (config.servers()..config.servers() + active_clients).contains(&me.0)
}

/// Sets the timer for a client's first generated operation.
pub(super) fn start(fx: &mut Fx<'_, Node>) {
    if makes_load(fx.me(), fx.config()) {
        schedule_request(fx);
    }
}

/// Whether a client's generated operations include writes.
pub(super) fn generates_writes(me: NodeId, config: &Config) -> bool {
    makes_load(me, config) && (config.workload == WorkloadMix::Mixed || me == config.first_client())
}

/// Sets the timer for the next generated operation.
pub(super) fn schedule_request(fx: &mut Fx<'_, Node>) {
    let config = fx.config();
    if config.workload == WorkloadMix::Mixed {
        workload(config).arm(Timer::Request, draw::WORKLOAD, fx);
    } else if config.request_us > 0 {
        let every_us = config.request_us;
        let offset_us = if fx.me() == config.first_client() { 0 } else { every_us / 2 };
        fx.set_timer(Timer::Request, every_us - (fx.monotonic_us() + offset_us) % every_us);
    }
}

/// Queues an operation, unless one is in progress.
pub(super) fn on_request_timer(requests: &mut Client<Op>, fx: &mut Fx<'_, Node>) {
    schedule_request(fx);
    if workload(fx.config()).asks(requests) {
        submit_random_op(requests, fx);
    }
}

/// With `spread` off, queues the next operation as soon as the previous one ends.
///
/// A single client then runs operations back to back. No read overlaps a write, so the share of fresh reads depends on
/// the quorums alone.
pub(super) fn refill_queue(requests: &mut Client<Op>, fx: &mut Fx<'_, Node>) {
    let config = fx.config();
    let is_only_client = !config.spread && config.request_us > 0 && fx.me().0 == config.servers();
    if is_only_client && requests.waiting() == 0 {
        submit_random_op(requests, fx);
    }
}

/// Queues a random operation.
fn submit_random_op(requests: &mut Client<Op>, fx: &mut Fx<'_, Node>) {
    let key = fx.draw(draw::WORKLOAD, 1, fx.config().keys.max(1));
    // Values differ between clients and operations, so that a read's result identifies the write that it saw.
    let value = (requests.number() + 1) as i64 * 10 + i64::from(fx.me().0 - fx.config().servers()) + 1;
    // With `spread` off there is only one active client, which has to read as well.
    let takes_turns = fx.config().workload == WorkloadMix::Turns && fx.config().spread;

    let op = match fx.draw(draw::WORKLOAD, 0, 15) {
        // A lone writer cycles through the digits, which are easier to follow on the stage.
        _ if takes_turns && fx.me() == fx.config().first_client() => {
            Op::Write(key, (requests.number() as i64 + 2) % 9 + 1)
        }
        _ if takes_turns => Op::Read(key),
        // A client's first operations are never deletes, because there may be nothing to delete yet.
        0 if requests.number() > 2 => Op::Delete(key),
        0..=6 => Op::Write(key, value),
        _ => Op::Read(key),
    };

    // The queue is empty, so it has room.
    let _ = requests.submit(None, op);
}
