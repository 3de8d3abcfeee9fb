//! The present state of the service, in a sentence.

use check::{Status, Verdict};
use view::duration;

use super::cause::Cause;
use super::faults::Faults;
use super::judge::{CLIENTS_SERVED, FindCause, Miss};
use super::ledger::ClientLedger;
use super::survey::{Condition, Share, Survey, Trouble};
use super::work::{ClientFlow, Totals};
use crate::input::names::Names;

/// The state of the service at one moment.
#[derive(Clone, Debug)]
pub struct ServiceReport {
    trouble: Option<Trouble>,
    totals: Totals,
    unit: &'static str,
    pub(crate) cause: Option<Cause>,
    /// The faults that the troubled flow has met. Unlike `cause`, they do not suspend the check.
    faults: Faults,
    miss: Option<Miss>,
}

/// The ways in which clients may not be served as usual.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TroubleKind {
    Outage,
    Failures,
    Degraded,
    Stuck,
    Backlog,
    Slow,
    Unavailable,
}

/// The state of one client's work.
pub(crate) struct ClientState {
    pub kind: &'static str,
    /// The age of its oldest unfinished work in µs, if that is long enough to mention.
    pub waited_us: Option<u64>,
    pub cause: Option<Cause>,
    pub faults: Faults,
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
        let trouble = Survey { ledger, now_us, unit, find_cause }.worst_trouble();
        let cause = trouble.as_ref().and_then(|trouble| find_cause(trouble.flow));
        let trouble = if cause == Some(Cause::USER_SCHEDULES) { None } else { trouble };
        Self { trouble, totals: *ledger.totals(), unit, cause, faults: Faults::default(), miss }
    }

    /// Adds the faults that the troubled flow has met.
    pub(crate) fn with_faults(self, find_faults: impl FnOnce(ClientFlow) -> Faults) -> Self {
        Self { faults: self.trouble.as_ref().map(|trouble| find_faults(trouble.flow)).unwrap_or_default(), ..self }
    }

    /// Gives trouble that has no cause so far the one that `find_cause` returns.
    pub(crate) fn or_cause(self, find_cause: FindCause<'_>) -> Self {
        Self { cause: self.cause.or_else(|| find_cause(self.trouble.as_ref()?.flow)), ..self }
    }

    pub(crate) const fn unit(&self) -> &'static str {
        self.unit
    }

    fn condition(&self) -> Option<&Condition> {
        self.trouble.as_ref().map(|trouble| &trouble.condition)
    }

    /// The kind of the present trouble, and the noun for the work that it affects.
    pub(crate) fn trouble(&self) -> Option<(TroubleKind, &'static str)> {
        let trouble = self.trouble.as_ref()?;
        let kind = match trouble.condition {
            Condition::Outage { .. } => TroubleKind::Outage,
            Condition::Failures(_) => TroubleKind::Failures,
            Condition::Degraded(_) => TroubleKind::Degraded,
            Condition::Stuck { .. } => TroubleKind::Stuck,
            Condition::Backlog { .. } => TroubleKind::Backlog,
            Condition::Slow { .. } => TroubleKind::Slow,
            Condition::Unavailable => TroubleKind::Unavailable,
        };
        Some((kind, trouble.kind))
    }

    /// The clause that best supports [`Self::brief`]: the cause if one is known, and otherwise the figures.
    pub(crate) fn reason(&self, names: &Names) -> String {
        match (self.cause, &self.trouble) {
            (None, Some(trouble)) => describe_trouble(trouble, names),
            // A single stall is over, and a fault that is present now need not have caused it.
            (_, Some(trouble)) if matches!(trouble.condition, Condition::Slow { repeats: false, .. }) => {
                describe_trouble(trouble, names)
            }
            _ => self.describe_cause(names).unwrap_or_default(),
        }
    }

    /// Whether clients are served as usual.
    #[must_use]
    pub const fn is_normal(&self) -> bool {
        self.trouble.is_none()
    }

    /// Whether any client has wanted anything yet.
    #[must_use]
    pub const fn has_work(&self) -> bool {
        self.totals.ended() + self.totals.waiting > 0 || self.trouble.is_some()
    }

    /// Whether some client gets no useful result at all.
    #[must_use]
    pub fn is_outage(&self) -> bool {
        matches!(self.condition(), Some(Condition::Outage { .. } | Condition::Unavailable))
    }

    /// Clients that have had no useful result for a while. If that holds for all of them, it names one.
    #[must_use]
    pub fn unserved_clients(&self) -> Vec<sim::NodeId> {
        let Some(Trouble { condition: Condition::Outage { clients, served_otherwise, .. }, flow, .. }) = &self.trouble
        else {
            return Vec::new();
        };
        let mut unserved = if clients.is_empty() { vec![flow.client] } else { clients.clone() };
        unserved.retain(|client| !served_otherwise.contains(client));
        unserved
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
        let has_backlog = matches!(self.condition(), Some(Condition::Backlog { .. }));
        let (status, basis) = match self.miss {
            Some(_) => (Status::Violated, String::new()),
            None if self.is_outage() || has_backlog || self.cause.is_some() => (Status::Pending, self.describe(names)),
            None => (Status::Met, self.describe(names)),
        };
        Verdict { property: CLIENTS_SERVED, status, evidence: self.miss.map(|miss| miss.evidence(names)), basis }
    }

    /// The service in a few words: "No service for Bob".
    #[must_use]
    pub fn brief(&self, names: &Names) -> String {
        let Some(Trouble { condition, kind, .. }) = &self.trouble else { return "Serving".to_owned() };
        match condition {
            Condition::Outage { clients, .. } => match clients.len() {
                0 => format!("No recent {kind} succeeded"),
                // Their other work succeeds.
                1 if self.unserved_clients().is_empty() => format!("No {kind} of {} succeeds", names.list(clients)),
                count if self.unserved_clients().len() < count => format!("No {kind} of {count} clients succeeds"),
                1 => format!("No service for {}", names.list(clients)),
                count => format!("No service for {count} clients"),
            },
            Condition::Failures(_) if self.totals.failed + self.totals.aborted == 1 => format!("1 {kind} failed"),
            Condition::Failures(_) => format!("Some {kind}s failed"),
            Condition::Degraded(_) => "Degraded service".to_owned(),
            Condition::Stuck { count: 1 } => format!("1 {kind} is stuck"),
            Condition::Stuck { .. } => format!("Some {kind}s are stuck"),
            Condition::Backlog { .. } => format!("Backlog of {kind}s"),
            Condition::Slow { repeats: false, .. } => "Service was delayed".to_owned(),
            Condition::Slow { .. } => format!("Some {kind}s are slow"),
            Condition::Unavailable => format!("New {kind}s may fail"),
        }
    }

    /// Describes the service and its cause: "No write has succeeded for 12 s: all servers are down".
    #[must_use]
    pub fn describe(&self, names: &Names) -> String {
        let Some(trouble) = &self.trouble else { return describe_totals(&self.totals, self.unit) };
        let state = describe_trouble(trouble, names);
        match self.describe_cause(names) {
            Some(cause) => format!("{state}: {cause}"),
            None => state,
        }
    }

    /// The cause of the trouble as a clause, if one is known.
    #[must_use]
    pub(crate) fn describe_cause(&self, names: &Names) -> Option<String> {
        match (self.cause, self.faults.describe(names)) {
            (Some(Cause::Consequence(effect)), Some(faults)) => Some(format!("{faults}, so {effect}")),
            (Some(Cause::Other(clause) | Cause::Consequence(clause)), None)
                if let Some(node) = self.faults.only_far() =>
            {
                Some(format!("{}, and {clause}", Cause::Far(node).describe(names)))
            }
            (Some(cause), _) => Some(cause.describe(names)),
            (None, None) if matches!(self.condition(), Some(Condition::Backlog { is_growing: true, .. })) => {
                Some("the system is overloaded".to_owned())
            }
            (None, faults) => faults,
        }
    }
}

fn describe_trouble(Trouble { condition, kind, .. }: &Trouble, names: &Names) -> String {
    match *condition {
        Condition::Outage { ref clients, length_us, .. } => {
            let whose = match clients.len() {
                0 => String::new(),
                1 | 2 => format!(" of {}", names.list(clients)),
                count => format!(" of {count} clients"),
            };
            format!("No {kind}{whose} has succeeded for {}", duration(length_us))
        }
        Condition::Failures(share) => describe_share(share, kind, "failed"),
        Condition::Degraded(share) => describe_share(share, kind, "got degraded service"),
        Condition::Stuck { count: 1 } => format!("1 {kind} is stuck"),
        Condition::Stuck { count } => format!("{count} {kind}s are stuck"),
        Condition::Backlog { count, oldest_age_us, .. } => {
            format!("{count} {kind}s are unfinished, the oldest for {}", duration(oldest_age_us))
        }
        Condition::Slow { stall_us, repeats: false } => format!("One {kind} stalled for {}", duration(stall_us)),
        Condition::Slow { .. } => format!("Some {kind}s are slow"),
        Condition::Unavailable => format!("New {kind}s may fail"),
    }
}

fn describe_share(Share { count, total, latest_age_us, repeats }: Share, kind: &str, result: &str) -> String {
    match (count, total) {
        (0, _) if repeats => format!("Some {kind}s {result}, the latest {} ago", duration(latest_age_us)),
        (0, _) => format!("One {kind} {result} {} ago", duration(latest_age_us)),
        (_, 1) => format!("The last {kind} {result}"),
        _ if count == total => format!("The last {total} {kind}s {result}"),
        _ => format!("{count} of the last {total} {kind}s {result}"),
    }
}

/// Describes a run that has no trouble at the moment.
fn describe_totals(totals: &Totals, unit: &str) -> String {
    let succeeded = totals.served + totals.degraded - totals.declined - totals.aborted;
    let total = totals.ended();
    let successes = match succeeded {
        _ if total + totals.waiting == 0 => format!("No {unit} is waiting"),
        _ if total == 0 => format!("No {unit} has finished yet"),
        _ if succeeded + totals.declined < total => {
            format!("Serving again: {succeeded} of {total} {unit}s have succeeded so far")
        }
        0 => format!("No {unit} has succeeded"),
        1 => format!("1 {unit} has succeeded"),
        _ => format!("{succeeded} {unit}s have succeeded"),
    };
    match totals.declined {
        0 => successes,
        1 => format!("{successes}, and 1 was correctly refused"),
        count => format!("{successes}, and {count} were correctly refused"),
    }
}
