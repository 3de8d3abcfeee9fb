//! Searches the ledger for the worst thing that clients experience at the moment.

use sim::NodeId;

use super::cause::Cause;
use super::history::{Episode, Episodes};
use super::judge::FindCause;
use super::ledger::{Account, ClientLedger, OUTAGE_FAILURES};
use super::work::{ClientFlow, Service};
use crate::clients::recent::Window;

/// A way in which clients are not served as usual.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Condition {
    /// Some flows get no useful result. `clients` is empty if no flow of the kind does.
    /// `served_otherwise` are the clients whose other kinds of work have succeeded meanwhile.
    Outage { clients: Vec<NodeId>, served_otherwise: Vec<NodeId>, length_us: u64 },
    /// Some of the latest results failed or were aborted.
    Failures(Share),
    /// Some of the latest results were degraded.
    Degraded(Share),
    /// Some work is left behind while later work is served.
    Stuck { count: u64 },
    /// Work has been piling up for longer than a healthy cluster takes to answer.
    Backlog { count: u64, oldest_age_us: u64, is_growing: bool },
    /// Results come after unusually long stalls.
    Slow { stall_us: u64, repeats: bool },
    /// New work could not be served.
    Unavailable,
}

/// The bad results among the latest ones.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Share {
    /// It is 0 if the latest one has left the window.
    pub count: u64,
    pub total: u64,
    pub latest_age_us: u64,
    pub repeats: bool,
}

/// A condition, the kind of work that it is about, and a flow that suffers from it.
#[derive(Clone, Debug)]
pub(super) struct Trouble {
    pub condition: Condition,
    pub kind: &'static str,
    pub flow: ClientFlow,
}

struct FlowOutage {
    flow: ClientFlow,
    since_us: u64,
}

/// The ledger at one moment.
pub(super) struct Survey<'a> {
    pub ledger: &'a ClientLedger,
    pub now_us: u64,
    /// The noun that covers all kinds of work.
    pub unit: &'static str,
    pub find_cause: FindCause<'a>,
}

impl Survey<'_> {
    pub fn worst_trouble(&self) -> Option<Trouble> {
        let searches =
            [Self::outage, Self::failures, Self::degraded, Self::stuck, Self::backlog, Self::slow, Self::unavailable];
        searches.iter().find_map(|search| search(self))
    }

    const fn window(&self) -> Window {
        self.ledger.window(self.now_us)
    }

    fn has_cause(&self, flow: ClientFlow) -> bool {
        (self.find_cause)(flow).is_some()
    }

    /// Whether the cause is a fault. Any other cause may be a lasting property of the design.
    fn has_fault(&self, flow: ClientFlow) -> bool {
        !matches!((self.find_cause)(flow), None | Some(Cause::Other(_)))
    }

    /// The shortest wait that is reported when its cause is known. A lab in slow motion would otherwise take too long to say so.
    fn explained_wait_min_us(&self) -> u64 {
        self.ledger.limits().usual_us.min(self.window().length_us())
    }

    fn is_long(&self, flow: ClientFlow, since_us: u64) -> bool {
        let length_us = self.now_us.saturating_sub(since_us);
        length_us > self.ledger.limits().usual_us || length_us > self.explained_wait_min_us() && self.has_cause(flow)
    }

    /// Whether a wait has lasted for most of an outage. A short stall of one client must not replace the long outage of another.
    const fn is_part_of_outage(&self, since_us: u64, outage_since_us: u64) -> bool {
        self.now_us - since_us > (self.now_us - outage_since_us) / 2
    }

    /// The time for which none of some flows has had a useful result, if an outage that began at `first_us` affects them all.
    fn silence_us(&self, first_us: u64, includes: &dyn Fn(&&Account) -> bool) -> Option<u64> {
        let accounts = || self.ledger.accounts().iter().filter(includes);
        // A client with a request of the usual age is served too, if the trouble of others has a cause that it lacks.
        let has_explained = accounts().any(|it| self.has_cause(it.flow));
        let is_spared = |(index, it): (usize, &Account)| {
            let is_fresh = self.ledger.waiting_since_us(index).is_some_and(|since_us| !self.is_long(it.flow, since_us));
            let is_served = it.waiting == 0 || has_explained && is_fresh;
            includes(&it) && is_served && it.failures.count == 0 && !self.has_cause(it.flow)
        };
        let since_us = accounts().map(|account| account.served_us).fold(first_us, u64::max);
        let length_us = self.now_us - since_us;
        let is_long = self.is_part_of_outage(since_us, first_us)
            || length_us > self.ledger.limits().usual_us && accounts().all(|it| self.has_cause(it.flow));
        (is_long && !self.ledger.accounts().iter().enumerate().any(is_spared)).then_some(length_us)
    }

    /// The start of a flow's outage, if it has lasted longer than usual.
    fn outage_since_us(&self, index: usize) -> Option<u64> {
        let Account { flow, failures, .. } = self.ledger.accounts()[index];
        let waiting_since_us = self.ledger.waiting_since_us(index);

        let is_current = waiting_since_us.is_some() || self.now_us < failures.ended_us + self.window().length_us();
        // Each attempt of a client that times out and tries again would otherwise count as a new, short wait.
        let is_lasting = failures.count >= OUTAGE_FAILURES
            || failures.count > 0 && waiting_since_us.is_some_and(|since_us| self.is_long(flow, since_us));
        let failing_since_us = (is_lasting && is_current).then_some(failures.began_us);
        let stalled_since_us = waiting_since_us.filter(|&since_us| !self.is_expected_wait(index, since_us));

        let since_us = failing_since_us.into_iter().chain(stalled_since_us).min()?;
        self.is_long(flow, since_us).then_some(since_us)
    }

    /// Whether a flow's wait continues its slow or degraded service, and so is no outage.
    fn is_expected_wait(&self, index: usize, since_us: u64) -> bool {
        let ledger = self.ledger;
        let Episodes { slow, degraded, stall_us, .. } = ledger.history().episodes(index);
        let is_slow = slow.repeats() && slow.latest_us > Some(ledger.disturbed_us()) && slow.is_current(self.window());
        if is_slow && self.now_us - since_us <= 2 * stall_us {
            return true;
        }

        // One more degraded result is expected until the wait times out.
        let has_failed = ledger.accounts()[index].failures.count > 0;
        !has_failed && degraded.is_current(self.window()) && ledger.limits().timeout_us.is_some()
    }

    fn outage(&self) -> Option<Trouble> {
        let accounts = self.ledger.accounts();
        let mut outages = Vec::new();
        for (index, account) in accounts.iter().enumerate() {
            if let Some(since_us) = self.outage_since_us(index) {
                outages.push(FlowOutage { flow: account.flow, since_us });
            }
        }
        let FlowOutage { flow, since_us: first_us } = *outages.iter().min_by_key(|outage| outage.since_us)?;
        let trouble = |kind, clients, length_us: u64| {
            let is_served = |it: &&Account| it.flow.kind != flow.kind && it.served_us > self.now_us - length_us;
            let served_otherwise = accounts.iter().filter(is_served).map(|account| account.flow.client).collect();
            Trouble { condition: Condition::Outage { clients, served_otherwise, length_us }, kind, flow }
        };

        // The widest claim that is true: of all work, of one kind, or of one kind at some clients.
        let has_other_kinds = outages.iter().any(|outage| outage.flow.kind != flow.kind);
        if has_other_kinds && let Some(length_us) = self.silence_us(first_us, &|_| true) {
            return Some(trouble(self.unit, Vec::new(), length_us));
        }
        if let Some(length_us) = self.silence_us(first_us, &|account| account.flow.kind == flow.kind) {
            return Some(trouble(flow.kind, Vec::new(), length_us));
        }

        outages.retain(|outage| outage.flow.kind == flow.kind);
        outages.retain(|outage| self.is_part_of_outage(outage.since_us, first_us) || self.has_cause(outage.flow));
        let since_us = outages.iter().map(|outage| outage.since_us).max()?;
        let is_everyone = outages.len() == accounts.iter().filter(|account| account.flow.kind == flow.kind).count();
        let clients = if is_everyone { Vec::new() } else { outages.iter().map(|outage| outage.flow.client).collect() };
        Some(trouble(flow.kind, clients, self.now_us - since_us))
    }

    fn failures(&self) -> Option<Trouble> {
        let count = self.ledger.recent().failed_percent.within(self.window()).sum / 100;
        let (flow, share) = self.share(Service::Failed, count, |episodes| episodes.failed)?;
        Some(Trouble { condition: Condition::Failures(share), kind: self.unit, flow })
    }

    fn degraded(&self) -> Option<Trouble> {
        let count = self.ledger.recent().degraded.within(self.window()).count;
        let (flow, share) = self.share(Service::Degraded, count, |episodes| episodes.degraded)?;
        Some(Trouble { condition: Condition::Degraded(share), kind: self.unit, flow })
    }

    /// The share of a bad result, of which `count` are in the window, and a flow that has it, preferably with a known cause.
    fn share(&self, service: Service, count: u64, pick: fn(Episodes) -> Episode) -> Option<(ClientFlow, Share)> {
        let history = self.ledger.history();
        let accounts = self.ledger.accounts();

        let streak = history.streak_of(service);
        let episodes = || accounts.iter().enumerate().map(|(index, it)| (it.flow, pick(history.episodes(index))));
        let latest_us = episodes().filter_map(|(_, episode)| episode.latest_us).max()?;
        let is_current = |&(flow, episode): &(ClientFlow, Episode)| {
            // A bad result stands until any other follows.
            let is_latest_result = streak > 0 && episode.latest_us == Some(latest_us);
            is_latest_result
                || episode.is_current(self.window())
                || episode.is_unresolved(self.ledger.disturbed_us()) && self.has_fault(flow)
        };
        let (flow, episode) = episodes().filter(is_current).min_by_key(|&(flow, _)| !self.has_cause(flow))?;

        let total = history.all.waits_us.within(self.window()).count;
        let (count, total) = if streak >= total { (streak, streak) } else { (count, total) };
        let latest_age_us = self.now_us.saturating_sub(latest_us);
        Some((flow, Share { count, total, latest_age_us, repeats: episode.repeats() }))
    }

    fn stuck(&self) -> Option<Trouble> {
        let mut count = 0;
        let mut first = None;
        for (index, account) in self.ledger.accounts().iter().enumerate().filter(|(_, account)| account.waiting > 0) {
            let before_us = account.newest_served_began_us.saturating_sub(self.ledger.limits().usual_us);
            let overtaken = self.ledger.open_of(account.flow.client).take_while(|open| open.began_us < before_us);
            count += overtaken.filter(|open| open.flow == index).count() as u64;
            if count > 0 {
                first.get_or_insert(account.flow);
            }
        }
        Some(Trouble { condition: Condition::Stuck { count }, kind: self.unit, flow: first? })
    }

    /// A batch is no backlog, however long it takes, because all of its work begins at once.
    fn backlog(&self) -> Option<Trouble> {
        let ledger = self.ledger;
        let (_, account) = ledger.accounts().iter().enumerate().find(|&(index, account)| {
            let mut work = ledger.open_of(account.flow.client).filter(|open| open.flow == index);
            let (Some(oldest), Some(newest)) = (work.next(), work.next_back()) else { return false };
            newest.began_us - oldest.began_us > ledger.limits().usual_us
        })?;
        let oldest_age_us = self.now_us - ledger.oldest_waiting_us(None)?;

        // The waiting work arrived within `oldest_age_us`, which gives the arrival rate.
        let window = self.window();
        let count = ledger.totals().waiting;
        let finished = ledger.recent().waits_us.within(window).count;
        let is_growing = count.saturating_mul(self.now_us - window.start_us()) > finished.saturating_mul(oldest_age_us);
        let condition = Condition::Backlog { count, oldest_age_us, is_growing };
        Some(Trouble { condition, kind: self.unit, flow: account.flow })
    }

    fn slow(&self) -> Option<Trouble> {
        self.ledger.accounts().iter().enumerate().find_map(|(index, &Account { flow, .. })| {
            let Episodes { slow, delayed, stall_us, .. } = self.ledger.history().episodes(index);
            let is_slow = slow.is_current(self.window()) || delayed.is_current(self.window()) && self.has_cause(flow);
            let condition = Condition::Slow { stall_us, repeats: delayed.repeats() };
            is_slow.then_some(Trouble { condition, kind: flow.kind, flow })
        })
    }

    /// A kind of work that no client has started and finished for a while, and could not now.
    fn unavailable(&self) -> Option<Trouble> {
        let accounts = self.ledger.accounts();
        let disturbed_us = self.ledger.disturbed_us();
        let is_stopped = |account: &Account| {
            let began_us = account.newest_served_began_us;
            // Work that began before the latest disturbance may finish in spite of it.
            let silent_since_us = if began_us <= disturbed_us { began_us } else { account.served_us };
            // Work that began well after it, and was served, shows that the cause does not stop everything.
            self.now_us - silent_since_us > self.explained_wait_min_us()
                && began_us <= disturbed_us.saturating_add(self.ledger.limits().usual_us)
                && self.has_cause(account.flow)
        };
        let running_kinds: Vec<_> =
            accounts.iter().filter(|account| !is_stopped(account)).map(|it| it.flow.kind).collect();

        // While other work succeeds, only a fault is worth a warning.
        let is_notable = |flow| running_kinds.is_empty() || self.has_fault(flow);
        let flow = accounts.iter().find(|it| !running_kinds.contains(&it.flow.kind) && is_notable(it.flow))?.flow;
        let kind = if running_kinds.is_empty() { self.unit } else { flow.kind };
        Some(Trouble { condition: Condition::Unavailable, kind, flow })
    }
}
