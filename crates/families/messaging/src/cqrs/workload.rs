//! Background writes, and the time that a read model takes.

use sim::{Fx, NodeId};

use super::{BALANCE, Node, READ_MODELS, Timer};
use crate::events::account::{Command, Refusal};
use crate::events::{ACCOUNT, Handler, Job, Reply};

/// RNG stream ids.
const DRAW_AMOUNT: u32 = 1;
const DRAW_MODEL: u32 = 2;
const DRAW_DELAY: u32 = 3;

/// The time that a rebuild takes per event, unless the whole would then take longer than `REBUILD_MAX_US`.
const REPLAY_US: u64 = 100_000;
const REBUILD_MAX_US: u64 = 1_000_000;

pub(super) fn schedule_write(fx: &mut Fx<'_, Node>) {
    let interval_us = fx.config().write_every_us;
    if interval_us > 0 {
        fx.set_timer(Timer::Write, interval_us);
    }
}

/// Makes a deposit, unless the client's previous command is still running. Waiting queries do not hold it up.
pub(super) fn write(handler: &mut Handler, fx: &mut Fx<'_, Node>) {
    if handler.jobs.is_empty() && fx.config().write_every_us > 0 {
        let command = Command::Deposit(10 * fx.draw(DRAW_AMOUNT, 1, 9) as u32);
        handler.submit(Job { request: None, account: ACCOUNT, command: Some(command), as_of: None }, fx);
    }
    schedule_write(fx);
}

/// Opens the account if a background write found it missing.
pub(super) fn follow_up(handler: &mut Handler, job: Job, reply: Reply, fx: &mut Fx<'_, Node>) {
    if reply == Reply::Refused(Refusal::NotOpen) {
        handler.submit(Job { command: Some(Command::Open), ..job }, fx);
    }
}

/// Picks the read model for the query after a write: the balance after an operation, and either one otherwise.
pub(super) fn model_to_query(job: Job, fx: &mut Fx<'_, Node>) -> NodeId {
    if job.request.is_some() { BALANCE } else { READ_MODELS[fx.draw(DRAW_MODEL, 0, 1) as usize] }
}

/// Draws an event's projection delay, which counts from its append, and returns the part that is still to come.
pub(super) fn remaining_delay_us(appended_us: Option<u64>, fx: &mut Fx<'_, Node>) -> u64 {
    let Some(appended_us) = appended_us else { return 0 };
    let (low, high) = fx.config().project_after_us;
    // The delay stands for real work, which setting a clock must not shorten. All simulated monotonic clocks start together.
    let age_us = fx.monotonic_us().saturating_sub(appended_us);
    fx.draw(DRAW_DELAY, low, high).saturating_sub(age_us)
}

/// Returns the time per event in a rebuild of this many events.
pub(super) fn replay_us(events: u64) -> u64 {
    REPLAY_US.min(REBUILD_MAX_US / events)
}
