//! A call's `limit`. With `wait` it is a connection pool: further calls wait for a place, in order of arrival.

use std::collections::BTreeSet;

use sim::Fx;

use super::{CallSite, Caller, Finished, OpenCall, OpenCallId};
use crate::own_system::agenda::{Agenda, Task};
use crate::own_system::system::{Call, CallId};
use crate::own_system::{Answer, CallFailure, Node, Note};

impl CallSite {
    pub(super) fn is_full(&self, policies: &Call, fx: &Fx<'_, Node>) -> bool {
        let config = fx.config();
        let limit = policies.limit.or_else(|| config.service_limit_of(config.system.component_of(fx.me())?, policies));
        limit.is_some_and(|limit| self.open >= limit)
    }

    /// The number of calls that wait for a place.
    pub fn pooled(&self) -> usize {
        self.waiting.as_ref().map_or(0, BTreeSet::len)
    }

    /// The number of calls that have a place, or need none.
    pub fn active(&self) -> usize {
        self.open as usize - self.pooled()
    }
}

impl OpenCall {
    /// Whether it has not got through its bulkhead yet.
    pub const fn is_waiting(&self) -> bool {
        self.tries == 0
    }
}

impl Caller {
    /// The number of its calls that wait for a place in any bulkhead.
    pub fn pooled(&self) -> usize {
        self.sites.iter().map(CallSite::pooled).sum()
    }

    pub fn on_wait_over(&mut self, id: OpenCallId, agenda: &mut Agenda, fx: &mut Fx<'_, Node>) -> Option<Finished> {
        fx.note(Note::CallFailed(self.calls.get(&id)?.site, CallFailure::BulkheadFull));
        self.finish(id, Answer::Rejected, agenda, fx)
    }

    /// Takes a call that has ended out of its bulkhead. If it had a place, the oldest waiting call gets it.
    pub(super) fn leave_bulkhead(&mut self, id: OpenCallId, site: CallId, agenda: &mut Agenda, fx: &Fx<'_, Node>) {
        let site = &mut self.sites[usize::from(site)];
        site.open -= 1;
        let was_waiting = site.waiting.as_mut().is_some_and(|waiting| waiting.remove(&id));
        if !was_waiting
            && let Some(oldest) = site.waiting.as_mut().and_then(BTreeSet::pop_first)
            && let Some(call) = self.calls.get_mut(&oldest)
        {
            agenda.cancel(call.next);
            call.next = Some(agenda.schedule(Task::Retry(oldest), 0, fx));
        }
    }
}
