//! Says in a few words what a line has brought about. It uses the findings from which the page makes its answers.

use lab::facts::{FindingKey, REQUEST, Rank, SERVING, TROUBLE};
use view::duration;
use view::lens::ring::count;
use view::timeline::BandKind;

use super::history::Attempt;
use super::judge::{Judge, count_fates};
use super::playhead::Playhead;
use super::trace::Delivery;
use crate::story::Setup;
use crate::story::cast::{Cast, LEADER};
use crate::story::claim::Claim;
use crate::words::{is_listed, listed, third_person};

/// The most nodes without a name of the author's that the first line's outcome lists.
const LISTED_MAX: usize = 6;

/// The state before a line.
pub struct Start {
    attempts: usize,
    findings: Vec<FindingKey>,
    time_us: u64,
    /// The number of faults whose end is scheduled.
    timed_faults: usize,
    served: u64,
    failed: u64,
}

impl Start {
    pub fn of(playhead: &Playhead) -> Self {
        let findings = playhead.session.facts().findings.iter().map(|finding| finding.key).collect();
        Self {
            attempts: playhead.history.attempts.len(),
            findings,
            time_us: playhead.now_us(),
            timed_faults: playhead.scheduled.len(),
            served: playhead.metric("client-served"),
            failed: playhead.metric("client-failed"),
        }
    }

    pub fn end_of_fault(&self, playhead: &Playhead) -> Option<String> {
        (playhead.scheduled.len() < self.timed_faults).then(|| "An earlier fault ends.".to_owned())
    }

    /// Counts the requests of all clients that have ended since.
    pub fn traffic(&self, playhead: &Playhead) -> Option<String> {
        let served = playhead.metric("client-served").saturating_sub(self.served) as usize;
        let failed = playhead.metric("client-failed").saturating_sub(self.failed) as usize;
        match (served, failed) {
            (0, 0) => None,
            (_, 0) => Some(format!("{} succeeded.", count(served, "request"))),
            (0, _) => Some(format!("{} failed.", count(failed, "request"))),
            _ => Some(format!("{} succeeded, and {} failed.", count(served, "request"), count(failed, "request"))),
        }
    }

    /// Describes the changes of leader during the line, unless there is only one and `outcome_text` names the new leader.
    pub fn change_of_leader(&self, playhead: &Playhead, outcome_text: &str) -> Option<String> {
        let role =
            playhead.info().capabilities.roles.map(|roles| roles.holder).filter(|role| is_listed(LEADER, role))?;
        let leader = &playhead.cast[playhead.cast.leader()?].name;
        let mut reigns = playhead.session.strip().bands;
        reigns.retain(|it| it.kind == BandKind::Holder && (self.time_us + 1..=playhead.now_us()).contains(&it.from_us));

        match &reigns[..] {
            [] => None,
            [_] => (!outcome_text.contains(leader)).then(|| format!("{leader} is {role} now.")),
            [.., last] => {
                let after = duration(last.from_us - self.time_us);
                Some(format!("The {role} changed {} times, last to {leader} after {after}.", reigns.len()))
            }
        }
    }

    /// The fate of the line's requests, if it has made any that a client waits for.
    pub fn requests(&self, playhead: &Playhead) -> Option<String> {
        let judge = Judge::for_expect(playhead);
        let attempts = self.work(playhead);
        match attempts[..] {
            [] => None,
            [only] => Some(format!("It {}.", judge.detailed_fate(only))),
            _ => {
                let fates = count_fates(&attempts, |it| judge.fate(it));
                Some(match attempts.iter().rev().find_map(|it| judge.reason_for_failure(it)) {
                    Some(reason) => format!("{fates}; the last that failed did so because {reason}."),
                    None => format!("{fates}."),
                })
            }
        }
    }

    /// The same, if it is more than a plain success: one of them has returned data, has failed or still waits.
    pub fn notable_requests(&self, playhead: &Playhead) -> Option<String> {
        let judge = Judge::for_expect(playhead);
        let is_unserved = |it: &Attempt| !it.is_served() && (it.end.is_some() || judge.is_waiting(it));
        let is_notable = |it: &Attempt| it.result.is_some() || is_unserved(it);
        if self.work(playhead).into_iter().any(is_notable) { self.requests(playhead) } else { None }
    }

    fn work<'a>(&self, playhead: &'a Playhead) -> Vec<&'a Attempt> {
        let attempts = playhead.history.attempts[self.attempts..].iter();
        attempts.filter(|it| (it.is_work || it.end.is_some()) && !(it.is_incidental && it.is_served())).collect()
    }

    /// The keys that have moved on a ring, and the most important finding that has appeared since.
    pub fn news(&self, playhead: &Playhead) -> Option<String> {
        let Some(moves) = playhead.describe_moves() else { return self.new_finding(playhead, Rank::Role) };
        // The ring's lesser findings are about the last server's part of the change.
        Some(match self.new_finding(playhead, Rank::Service) {
            Some(finding) => format!("{moves} {finding}"),
            None => moves,
        })
    }

    fn new_finding(&self, playhead: &Playhead, least_rank: Rank) -> Option<String> {
        // A request's own fate says more than the state of the service.
        let has_request = playhead.history.attempts.len() > self.attempts;
        let ignored: &[&str] = if has_request { &[REQUEST, SERVING, TROUBLE] } else { &[REQUEST, SERVING] };
        let facts = playhead.session.facts();
        let new = facts
            .findings
            .iter()
            .filter(|it| it.rank >= least_rank && !ignored.contains(&it.key.id) && !self.findings.contains(&it.key));
        new.rev()
            .max_by_key(|finding| finding.rank)
            .map(|finding| &finding.explanation.title)
            // On the page a title says "Your", but a story has no user.
            .map(|title| title.strip_prefix("Your ").unwrap_or(title).to_owned())
    }
}

/// Tells the author of a story with further requests that a slow link lets none of them overtake a message.
pub fn of_slow_message(message: &Delivery, cast: &Cast) -> String {
    let hold = message.hold_line(Some(message.from), Some(message.to), cast);
    format!(
        "This line waits for the slow message from {} to {}, so no later line overtakes it. For that, use `{hold}`",
        cast[message.from].name, cast[message.to].name
    )
}

/// The outcome of a true `expect`. It gives a metric's value or the violated property, unless the claim does.
pub fn of_true_claim(claim: &Claim, playhead: &Playhead) -> String {
    match claim.atoms()[..] {
        [metric @ Claim::Metric { bound, .. }] if bound.range().is_some_and(|range| range.start() != range.end()) => {
            format!("True: {}", Judge::for_expect(playhead).evidence(metric))
        }
        [violated @ Claim::Violated(None)] if Judge::for_expect(playhead).holds(violated) => {
            format!("True: {}", Judge::for_expect(playhead).evidence(violated))
        }
        _ => "True".to_owned(),
    }
}

/// The nodes that the first line has set up: "3 servers", or each name under its role.
pub fn of_setup(setup: &Setup, cast: &Cast, kind_of: impl Fn(&str) -> String) -> String {
    if !cast.sites.is_empty() {
        let sites = count(cast.sites.len(), "site");
        return format!(
            "{} in {sites}, each with a client. Latencies are one way",
            count(cast.servers().count(), "server")
        );
    }
    let (named, unnamed): (Vec<_>, Vec<_>) = cast.present().partition(|&node| setup.is_named(&cast[node].id));
    let unnamed: Vec<_> = unnamed.into_iter().filter(|&node| !cast[node].is_client).collect();
    let others = match unnamed.len() {
        _ if named.is_empty() || unnamed.is_empty() => String::new(),
        ..=LISTED_MAX => format!(". The lab also has {}", cast.names(&unnamed)),
        many => format!(". The lab has {many} more nodes"),
    };

    let has_others = cast.members.iter().any(|it| !it.takes_name && !it.is_client);
    let kinds: Vec<_> = named.iter().map(|&node| kind_of(&cast[node].id)).collect();
    let are_alike = named.iter().all(|&node| cast[node].takes_name) && kinds.iter().all(|kind| *kind == kinds[0]);
    if are_alike && kinds.first().is_none_or(|kind| !has_others || kind == "server") {
        return count(cast.servers().count(), "server") + &others;
    }

    let mut groups: Vec<(String, Vec<&str>)> = Vec::new();
    for member in cast.members.iter().filter(|it| setup.is_named(&it.id)) {
        let kind = kind_of(&member.id);
        match groups.iter_mut().find(|(known, _)| *known == kind) {
            Some((_, names)) => names.push(&member.name),
            None => groups.push((kind, vec![&member.name])),
        }
    }
    let clause = |(kind, names): &(String, Vec<&str>)| match names[..] {
        [only] => format!("{only} is the {kind}"),
        _ => format!("{} are {}", listed(names), third_person(&kind.replace(' ', "\u{a0}"))),
    };
    groups.iter().map(clause).collect::<Vec<_>>().join("; ") + &others
}
