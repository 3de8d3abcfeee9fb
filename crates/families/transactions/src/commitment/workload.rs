//! Random transfers that the coordinator begins without a client.

use algorithms::client::Workload;
use sim::{Fx, NodeId};

use super::{Commitment, CoordinatorLog, Timer, Transfer};

/// RNG stream ids.
const DRAW_PAUSE: u32 = 1;
const DRAW_TRANSFER: u32 = 2;

pub(crate) fn schedule_transfer<P: Commitment>(fx: &mut Fx<'_, P>) {
    Workload::Open { every_us: fx.config().workload_us }.arm(Timer::Workload, DRAW_PAUSE, fx);
}

/// Begins a random transfer, unless too many are open, and schedules the next one.
pub(crate) fn begin_transfer<P: Commitment>(log: &mut CoordinatorLog, fx: &mut Fx<'_, P>) {
    schedule_transfer(fx);
    if !log.is_full()
        && let Some(parts) = random_transfer(fx).parts(fx.config().participants)
    {
        log.begin(parts, fx);
    }
}

/// Draws a transfer from one account to the next one or two.
fn random_transfer<P: Commitment>(fx: &mut Fx<'_, P>) -> Transfer {
    let accounts = fx.config().participants;
    let payer = fx.draw(DRAW_TRANSFER, 0, u64::from(accounts) - 1) as u32;
    let payees = fx.draw(DRAW_TRANSFER, 1, u64::from(accounts.min(3)) - 1) as u32;
    let amount = 5 * fx.draw(DRAW_TRANSFER, 1, 4) as i64;
    let account = |offset: u32| NodeId(1 + (payer + offset) % accounts);
    Transfer { from: account(0), to: (1..=payees).map(account).collect(), amount }
}
