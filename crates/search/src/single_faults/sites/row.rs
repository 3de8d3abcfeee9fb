//! A row of the survival table: the worst of its trials, and the words for it.

use lab::input::sites::Sites;
use serde_json::{Value, json};
use sim::Set;

use super::Case;
use super::trial::{Access, ClientResult};

/// A wait is a pause if it is this much longer than twice the latency that follows it, in µs.
const PAUSE_MARGIN_US: u64 = 20_000;

/// The thing that is lost in a row.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Loss {
    Nothing,
    AnyServer,
    Site(usize),
    Link(usize, usize),
}

impl Loss {
    /// The rows for some sites. A site without servers has none, but its links do.
    pub(super) fn all(sites: &Sites) -> Vec<Self> {
        let with_servers = (0..sites.list().len()).filter(|&site| !sites.list()[site].servers.is_empty());
        let links = sites.pairs().map(|(a, b)| Self::Link(a, b));
        [Self::Nothing, Self::AnyServer].into_iter().chain(with_servers.map(Self::Site)).chain(links).collect()
    }

    #[must_use]
    pub fn name(self, sites: &Sites) -> String {
        let name = |site: usize| &sites.list()[site].name;
        match self {
            Self::Nothing => "Nothing".to_owned(),
            Self::AnyServer => "Any one server".to_owned(),
            Self::Site(site) => name(site).clone(),
            Self::Link(a, b) => format!("{} – {}", name(a), name(b)),
        }
    }
}

/// The effect of a fault on one kind of operation, from best to worst.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Verdict {
    #[default]
    Continue,
    /// They stop, and come back by themselves.
    Pause,
    /// They stop for some clients, or for some keys.
    Partial,
    Stop,
}

/// The worst case for one kind of operation.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Availability {
    /// The worst trial's verdict, the number of clients that it harmed, and its longest pause in µs.
    worst: (Verdict, usize, u64),
    pub(super) case: Option<Case>,
    /// The clients that the worst trial left unserved, each as its site and the index of a key.
    pub(super) unserved: Vec<(usize, usize)>,
    /// The sites whose client was stopped in any trial.
    stopped: Set<usize>,
    /// Whether any client was stopped for some of the keys only.
    is_by_key: bool,
}

impl Availability {
    pub(super) fn add(&mut self, clients: &[ClientResult], case: Case) {
        let harmed: Vec<&ClientResult> = clients.iter().filter(|client| !client.is_served()).collect();
        let pauses = clients.iter().filter(|client| client.longest_wait_us > 2 * client.latency_us + PAUSE_MARGIN_US);
        let pause_us = pauses.map(|client| client.longest_wait_us).max().unwrap_or(0);
        let verdict = match () {
            () if clients.iter().all(ClientResult::is_stopped) => Verdict::Stop,
            () if !harmed.is_empty() => Verdict::Partial,
            () if pause_us > 0 => Verdict::Pause,
            () => Verdict::Continue,
        };

        self.stopped.extend(harmed.iter().map(|client| client.site));
        self.is_by_key |= harmed.iter().any(|client| !client.is_stopped());
        let result = (verdict, harmed.len(), pause_us);
        if self.case.is_none() || result > self.worst {
            (self.worst, self.case) = (result, Some(case));
            self.unserved.clear();
            for client in harmed {
                self.unserved.extend(client.unserved_keys().map(|key| (client.site, key)));
            }
        }
    }

    #[must_use]
    pub const fn verdict(&self) -> Verdict {
        self.worst.0
    }

    /// The rest of a sentence that begins with "Writes".
    #[must_use]
    pub fn text(&self, sites: &Sites) -> String {
        let (verdict, harmed, pause_us) = self.worst;
        match verdict {
            Verdict::Continue => "continue".to_owned(),
            Verdict::Pause => {
                let tenths = pause_us.div_ceil(100_000);
                format!("back within {}.{} s", tenths / 10, tenths % 10)
            }
            Verdict::Partial if self.is_by_key => "stop for some keys".to_owned(),
            Verdict::Partial => {
                let names = self.stopped_names(sites);
                match harmed {
                    _ if harmed == names.len() => format!("stop in {}", joined(&names, "and")),
                    1 => format!("stop in one site: {}", joined(&names, "or")),
                    _ => format!("stop in {harmed} sites among {}", joined(&names, "and")),
                }
            }
            Verdict::Stop => "stop".to_owned(),
        }
    }

    fn stopped_names(&self, sites: &Sites) -> Vec<String> {
        self.stopped.iter().map(|&site| sites.list()[site].name.clone()).collect()
    }

    fn to_json(&self, sites: &Sites) -> Value {
        let outcome = match self.verdict() {
            Verdict::Continue | Verdict::Pause => "continue",
            Verdict::Partial => "partial",
            Verdict::Stop => "stop",
        };
        let pause_us = (self.verdict() == Verdict::Pause).then_some(self.worst.2);
        json!({"outcome": outcome, "back_within_us": pause_us, "stopped": self.stopped_names(sites), "text": self.text(sites)})
    }
}

/// The results of losing one thing.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Row {
    pub loss: Loss,
    pub writes: Availability,
    pub reads: Availability,
    /// Whether an acknowledged write can be lost, if the servers never come back.
    pub loses_data: bool,
    /// The cause of these results, in one sentence.
    pub reason: String,
}

impl Row {
    pub(super) fn new(loss: Loss) -> Self {
        Self {
            loss,
            writes: Availability::default(),
            reads: Availability::default(),
            loses_data: false,
            reason: String::new(),
        }
    }

    pub(super) const fn availability(&self, access: Access) -> &Availability {
        match access {
            Access::Write => &self.writes,
            Access::Read => &self.reads,
        }
    }

    /// The kind of operation that fares worse, or else writes.
    pub(super) fn worse_access(&self) -> Access {
        if self.reads.verdict() > self.writes.verdict() { Access::Read } else { Access::Write }
    }

    /// The worse of the verdicts for writes and reads.
    #[must_use]
    pub fn verdict(&self) -> Verdict {
        self.availability(self.worse_access()).verdict()
    }

    /// The worst trial.
    #[must_use]
    pub fn case(&self) -> Option<Case> {
        self.availability(self.worse_access()).case
    }

    /// Whether the row is worth showing. That of no fault is so only if something is wrong.
    #[must_use]
    pub fn is_shown(&self) -> bool {
        self.loss != Loss::Nothing || self.verdict() > Verdict::Pause
    }

    pub(super) fn to_json(&self, sites: &Sites) -> Value {
        let name = |site: usize| &sites.list()[site].name;
        let fault = match self.loss {
            Loss::Nothing => json!({"kind": "none"}),
            Loss::AnyServer => json!({"kind": "server"}),
            Loss::Site(site) => json!({"kind": "site", "site": name(site)}),
            Loss::Link(a, b) => json!({"kind": "link", "sites": [name(a), name(b)]}),
        };
        json!({
            "fault": fault, "writes": self.writes.to_json(sites), "reads": self.reads.to_json(sites),
            "data_lost": self.loses_data, "reason": self.reason,
        })
    }
}

/// A list such as "A, B or C".
pub(super) fn joined(names: &[String], conjunction: &str) -> String {
    match names {
        [first @ .., last] if !first.is_empty() => format!("{} {conjunction} {last}", first.join(", ")),
        _ => names.concat(),
    }
}
