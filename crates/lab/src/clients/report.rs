//! The present state of the service, in a sentence.

use check::{Names, Status, Verdict};
use sim::NodeId;
use view::duration;

use super::health::Cause;
use super::judge::{CLIENTS_SERVED, FindCause, Miss};
use super::ledger::{Account, ClientFlow, ClientLedger, OUTAGE_FAILURES};

/// The worst thing that clients experience at the moment.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Condition {
    /// Some flows get no useful result. `clients` is empty if no flow of the kind does.
    Outage {
        clients: Vec<NodeId>,
        length_us: u64,
    },
    /// Some work is left behind while later work is served.
    Stuck {
        count: u64,
    },
    /// Some of the latest results were bad.
    Incident {
        failed: u64,
        degraded: u64,
        total: u64,
    },
    /// No work is waiting, and none could be served.
    Unavailable,
    /// No client has wanted anything yet.
    Unused,
    Normal {
        served: u64,
        total: u64,
    },
}

/// The state of the service at one moment.
#[derive(Clone, Debug)]
pub struct ServiceReport {
    condition: Condition,
    /// The kind of work that the condition is about.
    kind: &'static str,
    cause: Option<Cause>,
    miss: Option<Miss>,
}

impl ServiceReport {
    /// `unit` is the noun that covers all kinds of work.
    pub(crate) fn new(
        ledger: &ClientLedger,
        now_us: u64,
        unit: &'static str,
        miss: Option<Miss>,
        find_cause: FindCause<'_>,
    ) -> Self {
        let survey = Survey { ledger, now_us, unit, find_cause };
        let trouble = survey.outage().or_else(|| survey.incident()).or_else(|| survey.stuck());
        if let Some(Trouble { condition, kind, flow }) = trouble {
            return Self { condition, kind, cause: find_cause(flow), miss };
        }
        let ((kind, cause), totals) = (survey.cause_of_silence().unzip(), ledger.totals());
        let condition = match cause {
            Some(_) => Condition::Unavailable,
            None if totals.ended() + totals.waiting == 0 => Condition::Unused,
            None => Condition::Normal { served: totals.served + totals.degraded, total: totals.ended() },
        };
        Self { condition, kind: kind.unwrap_or(unit), cause, miss }
    }

    /// Whether clients are served as usual.
    #[must_use]
    pub const fn is_normal(&self) -> bool {
        matches!(self.condition, Condition::Normal { .. } | Condition::Unused)
    }

    /// Whether any client has wanted anything yet.
    #[must_use]
    pub const fn has_work(&self) -> bool {
        !matches!(self.condition, Condition::Unused)
    }

    /// Whether some client gets no useful result at all.
    #[must_use]
    pub const fn is_outage(&self) -> bool {
        matches!(self.condition, Condition::Outage { .. } | Condition::Unavailable)
    }

    /// Whether `clients-served` is violated.
    #[must_use]
    pub const fn is_violated(&self) -> bool {
        self.miss.is_some()
    }

    /// The reason for which `clients-served` is suspended, if it is.
    #[must_use]
    pub fn suspension(&self) -> Option<&'static str> {
        if self.is_violated() { None } else { self.cause.map(Cause::brief) }
    }

    pub(crate) fn citations(&self) -> Option<check::Citations> {
        self.miss.as_ref().map(Miss::citations)
    }

    /// The verdict on `clients-served`.
    #[must_use]
    pub fn verdict(&self, names: &Names) -> Verdict {
        let (status, basis) = match self.miss {
            Some(_) => (Status::Violated, String::new()),
            None if self.is_outage() || self.cause.is_some() => (Status::Pending, self.describe(names)),
            None => (Status::Met, self.describe(names)),
        };
        Verdict { property: CLIENTS_SERVED, status, evidence: self.miss.map(|miss| miss.evidence(names)), basis }
    }

    /// The service in a few words: "No service for Bob".
    #[must_use]
    pub fn brief(&self, names: &Names) -> String {
        let kind = self.kind;
        match &self.condition {
            Condition::Outage { clients, .. } => match clients.len() {
                0 => format!("No {kind} succeeds"),
                1 => format!("No service for {}", names.list(clients)),
                count => format!("No service for {count} clients"),
            },
            Condition::Stuck { count: 1 } => format!("1 {kind} is stuck"),
            Condition::Stuck { .. } => format!("Some {kind}s are stuck"),
            Condition::Incident { failed: 0, .. } => "Degraded service".to_owned(),
            Condition::Incident { failed: 1, .. } => format!("1 {kind} failed"),
            Condition::Incident { .. } => format!("Some {kind}s failed"),
            Condition::Unavailable => format!("New {kind}s may fail"),
            Condition::Unused | Condition::Normal { .. } => "Serving".to_owned(),
        }
    }

    /// Describes the service and its cause: "No write has succeeded for 12 s: all servers are down".
    #[must_use]
    pub fn describe(&self, names: &Names) -> String {
        let kind = self.kind;
        let some = |count: u64, total: u64| match (count, total) {
            (_, 1) => format!("The last {kind}"),
            _ if count == total => format!("The last {total} {kind}s"),
            _ => format!("{count} of the last {total} {kind}s"),
        };
        let state = match self.condition {
            Condition::Outage { ref clients, length_us } => {
                let whose = match clients.len() {
                    0 => String::new(),
                    1 | 2 => format!(" of {}", names.list(clients)),
                    count => format!(" of {count} clients"),
                };
                format!("No {kind}{whose} has succeeded for {}", duration(length_us))
            }
            Condition::Stuck { count: 1 } => format!("1 {kind} is stuck"),
            Condition::Stuck { count } => format!("{count} {kind}s are stuck"),
            Condition::Incident { failed: 0, degraded, total } => {
                format!("{} got degraded service", some(degraded, total))
            }
            Condition::Incident { failed, total, .. } => format!("{} failed", some(failed, total)),
            Condition::Unavailable => format!("New {kind}s may fail"),
            Condition::Unused => format!("No {kind} is waiting"),
            Condition::Normal { total: 0, .. } => format!("No {kind} has finished yet"),
            Condition::Normal { served: 1, total: 1 } => format!("1 {kind} has succeeded"),
            Condition::Normal { served, total } if served == total => format!("{total} {kind}s have succeeded"),
            Condition::Normal { served, total } => format!("Serving again: {served} of {total} {kind}s have succeeded"),
        };
        match self.cause {
            Some(cause) => format!("{state}: {}", cause.describe(names)),
            None => state,
        }
    }
}

/// A condition other than normal, and a flow that suffers from it.
struct Trouble {
    condition: Condition,
    kind: &'static str,
    flow: ClientFlow,
}

/// Searches the ledger for trouble.
struct Survey<'a> {
    ledger: &'a ClientLedger,
    now_us: u64,
    unit: &'static str,
    find_cause: FindCause<'a>,
}

impl Survey<'_> {
    /// The shortest wait that is reported when its cause is known. A lab in slow motion would otherwise take too long to say so.
    fn prompt_us(&self) -> u64 {
        self.ledger.limits().usual_us.min(self.ledger.incident_hold_us())
    }

    fn is_long(&self, flow: ClientFlow, since_us: u64) -> bool {
        let length_us = self.now_us.saturating_sub(since_us);
        length_us > self.ledger.limits().usual_us || length_us > self.prompt_us() && (self.find_cause)(flow).is_some()
    }

    /// The time for which none of some flows has had a useful result, if an outage that began at `first_us` affects them all.
    fn silence_us(&self, first_us: u64, includes: &dyn Fn(&&Account) -> bool) -> Option<u64> {
        let accounts = || self.ledger.accounts().iter().filter(includes);
        let is_spared =
            |it: &Account| it.waiting == 0 && it.failures.count == 0 && (self.find_cause)(it.flow).is_none();
        let since_us = accounts().map(|account| account.served_us).fold(first_us, u64::max);
        let is_long = self.now_us - since_us > self.ledger.limits().usual_us.min((self.now_us - first_us) / 2);
        (is_long && !accounts().any(is_spared)).then_some(self.now_us - since_us)
    }

    /// The start of a flow's outage, if it has lasted longer than usual.
    fn outage_since_us(&self, flow: usize) -> Option<u64> {
        let (ledger, failures) = (self.ledger, self.ledger.accounts()[flow].failures);
        let is_long = |since_us: &u64| self.is_long(ledger.accounts()[flow].flow, *since_us);
        let waiting = ledger.waiting_since_us(flow);
        let is_current = waiting.is_some() || self.now_us < failures.ended_us + ledger.incident_hold_us();
        // Each attempt of a client that times out and tries again would otherwise count as a new, short wait.
        let is_lasting =
            failures.count >= OUTAGE_FAILURES || failures.count > 0 && waiting.is_some_and(|it| is_long(&it));
        let failing = (is_lasting && is_current).then_some(failures.began_us);
        failing.into_iter().chain(waiting).min().filter(is_long)
    }

    fn outage(&self) -> Option<Trouble> {
        let accounts = self.ledger.accounts();
        let outages: Vec<(ClientFlow, u64)> =
            (0..accounts.len()).filter_map(|flow| Some((accounts[flow].flow, self.outage_since_us(flow)?))).collect();
        let &(flow, first_us) = outages.iter().min_by_key(|(_, since_us)| *since_us)?;
        // The widest claim that is true: of all work, of one kind, or of one kind at some clients.
        let has_other_kinds = outages.iter().any(|(other, _)| other.kind != flow.kind);
        let (kind, clients, length_us) =
            if has_other_kinds && let Some(length_us) = self.silence_us(first_us, &|_| true) {
                (self.unit, Vec::new(), length_us)
            } else if let Some(length_us) = self.silence_us(first_us, &|account| account.flow.kind == flow.kind) {
                (flow.kind, Vec::new(), length_us)
            } else {
                let of_kind = || outages.iter().filter(|(other, _)| other.kind == flow.kind);
                let since_us = of_kind().map(|&(_, since_us)| since_us).max()?;
                (flow.kind, of_kind().map(|(other, _)| other.client).collect(), self.now_us - since_us)
            };
        Some(Trouble { condition: Condition::Outage { clients, length_us }, kind, flow })
    }

    /// The latest incident, until it has been quiet for a while and some work has succeeded since.
    fn incident(&self) -> Option<Trouble> {
        let (ledger, incident) = (self.ledger, self.ledger.incident()?);
        let has_recovered = ledger.accounts().iter().any(|account| account.served_us > incident.latest_us);
        if has_recovered && self.now_us >= incident.latest_us + ledger.incident_hold_us() {
            return None;
        }
        let (now, before) = (ledger.totals(), incident.before);
        let condition = Condition::Incident {
            failed: now.failed - before.failed,
            degraded: now.degraded - before.degraded,
            total: now.ended() - before.ended(),
        };
        Some(Trouble { condition, kind: self.unit, flow: ledger.accounts()[incident.flow].flow })
    }

    fn stuck(&self) -> Option<Trouble> {
        let (mut count, mut first) = (0, None);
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

    /// The kind of work that no client could get done, and the cause, if nothing has been served for a while.
    fn cause_of_silence(&self) -> Option<(&'static str, Cause)> {
        let (accounts, usual_us) = (self.ledger.accounts(), self.ledger.limits().usual_us);
        let served_us = accounts.iter().map(|account| account.served_us).max()?;
        // Work that was served well after the latest disturbance shows that the cause does not stop everything.
        if self.now_us - served_us <= self.prompt_us()
            || served_us > self.ledger.disturbed_us().saturating_add(usual_us)
        {
            return None;
        }
        let causes: Vec<_> =
            accounts.iter().map(|account| (account.flow.kind, (self.find_cause)(account.flow))).collect();
        let &(kind, cause) = causes.iter().find(|&&(kind, _)| !causes.contains(&(kind, None)))?;
        Some((if causes.iter().all(|(_, cause)| cause.is_some()) { self.unit } else { kind }, cause?))
    }
}
