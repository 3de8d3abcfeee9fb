//! Judges the property `clients-served` from the ledger.

use std::rc::Rc;

use check::{At, Citations, Evidence, Names, Property, Reason};
use view::duration;

use super::health::Cause;
use super::ledger::{ClientFlow, ClientLedger};
use super::limits::ServiceLimits;

/// Clients that want work done get useful results.
pub const CLIENTS_SERVED: Property = Property::eventually(
    "clients-served",
    "Clients Served",
    "Clients get useful results, unless a fault or the load is beyond the design",
);

/// The number of reviews within one deadline. Looking for a cause is too slow to do at every step.
const REVIEWS_PER_DEADLINE: u64 = 4;

/// Returns the cause that keeps a flow from being served now, if there is one.
pub(crate) type FindCause<'a> = &'a dyn Fn(ClientFlow) -> Option<Cause>;

/// A missed deadline.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Miss {
    at: At,
    flow: ClientFlow,
    length_us: u64,
}

impl Miss {
    pub(crate) fn evidence(&self, names: &Names) -> Evidence {
        let (client, kind, length) = (names.of(self.flow.client), self.flow.kind, duration(self.length_us));
        let reason = format!("no {kind} of {client} succeeded for {length}, although the system should have served it");
        Evidence { step: self.at.step, time_us: self.at.time_us, reason }
    }

    pub(crate) fn citations(&self) -> Citations {
        Reason::new("").involves([self.flow.client]).citations().clone()
    }
}

/// Watches the deadlines, and keeps the first miss.
#[derive(Clone, Debug, Default)]
pub(crate) struct Judge {
    miss: Option<Rc<Miss>>,
}

impl Judge {
    #[inline]
    pub(crate) const fn is_review_due(ledger: &ClientLedger) -> bool {
        ledger.now_us >= ledger.review_us
    }

    /// The miss that a review has found.
    #[inline]
    pub(crate) fn miss(&self) -> Option<&Miss> {
        self.miss.as_deref()
    }

    /// The miss that a review has found, or would find at `at`.
    pub(crate) fn miss_at(&self, ledger: &ClientLedger, at: At, find_cause: FindCause<'_>) -> Option<Miss> {
        self.miss().copied().or_else(|| {
            let mut overdue = (0..ledger.accounts.len()).filter_map(|flow| overdue(ledger, flow, at));
            overdue.find(|miss| find_cause(miss.flow).is_none())
        })
    }

    /// Expires work, and looks for the cause of each wait that is longer than `patience_us`.
    fn look(&mut self, ledger: &mut ClientLedger, at: At, patience_us: u64, find_cause: FindCause<'_>) {
        ledger.expire();
        let limits = ledger.limits;
        let interval_us = (limits.deadline_us / REVIEWS_PER_DEADLINE).min(limits.timeout_us.unwrap_or(u64::MAX));
        let mut next_us = at.time_us.saturating_add(interval_us.max(1));
        for flow in 0..ledger.accounts.len() {
            let Some(since_us) = unserved_since_us(ledger, flow) else { continue };
            let account = &mut ledger.accounts[flow];
            if at.time_us - since_us >= patience_us {
                let is_excused = find_cause(account.flow).is_some();
                // A cause that is gone may have lasted until just now.
                if is_excused || account.is_excused {
                    account.excuse_until(at.time_us);
                }
                account.is_excused = is_excused;
                ledger.has_trouble |= is_excused;
            }
            if let Some(miss) = overdue(ledger, flow, at) {
                self.miss.get_or_insert_with(|| Rc::new(miss));
                ledger.accounts[flow].excuse_until(at.time_us);
            }
            next_us = next_us.min(wait_due_us(ledger, flow).unwrap_or(u64::MAX));
        }
        ledger.review_us = next_us.min(ledger.next_expiry_us().unwrap_or(u64::MAX));
    }

    /// Expires work, looks for the causes of long waits, and records a missed deadline.
    pub(crate) fn review(&mut self, ledger: &mut ClientLedger, at: At, find_cause: FindCause<'_>) {
        self.look(ledger, at, ledger.limits.deadline_us / REVIEWS_PER_DEADLINE, find_cause);
    }

    /// Looks for the cause of every wait, because no event is scheduled and the next step is a command that may remove it.
    pub(crate) fn review_before_rest(&mut self, ledger: &mut ClientLedger, at: At, find_cause: FindCause<'_>) {
        self.look(ledger, at, 0, find_cause);
    }

    /// Records a deadline that passed while no event was scheduled, going by the causes from before that.
    pub(crate) fn review_after_rest(&mut self, ledger: &mut ClientLedger, at: At) {
        ledger.expire();
        self.miss = self.miss_at(ledger, at, &|_| None).map(Rc::new);
    }

    /// Applies limits that a command has changed.
    pub(crate) fn set_limits(ledger: &mut ClientLedger, limits: ServiceLimits) {
        if limits != ledger.limits {
            (ledger.limits, ledger.review_us) = (limits, 0);
        }
    }

    /// Restarts the deadlines if a delivery or a disk write ends a long silence: it was delayed by an earlier fault.
    pub(crate) fn allow_for_delay(ledger: &mut ClientLedger, silence_us: u64) {
        if silence_us > ledger.limits.deadline_us / 2 {
            ledger.disturb();
        }
    }
}

/// The time since which a flow has wanted service and had neither that nor an excuse, in µs.
fn unserved_since_us(ledger: &ClientLedger, flow: usize) -> Option<u64> {
    let account = &ledger.accounts[flow];
    let failing = (account.unexcused_failures.count > 0).then_some(account.unexcused_failures.began_us);
    Some(failing.into_iter().chain(ledger.waiting_since_us(flow)).min()?.max(ledger.excused_until_us(flow)))
}

/// The time at which a flow's oldest unfinished work misses the deadline. Work that can time out is judged once it has.
fn wait_due_us(ledger: &ClientLedger, flow: usize) -> Option<u64> {
    if ledger.limits.timeout_us.is_some() {
        return None;
    }
    let since_us = ledger.waiting_since_us(flow)?.max(ledger.excused_until_us(flow));
    Some(since_us.saturating_add(ledger.limits.deadline_us).saturating_add(1))
}

fn overdue(ledger: &ClientLedger, flow: usize, at: At) -> Option<Miss> {
    let account = &ledger.accounts[flow];
    let is_late = account.keeps_failing(&ledger.limits) || wait_due_us(ledger, flow)? <= at.time_us;
    if !is_late || account.is_excused {
        return None;
    }
    Some(Miss { at, flow: account.flow, length_us: at.time_us - unserved_since_us(ledger, flow)? })
}
