//! The reason for a row's results. It compares the worst trial with the lab's quorums, and never decides a result.

use lab::input::sites::{KeyQuorum, Sites};

use super::trial::{Access, Cluster};
use super::{Case, Fault, Loss, Row, Verdict};

/// The part of a quorum that a client has under a fault.
struct Count<'a> {
    /// The client's site.
    site: usize,
    quorum: &'a KeyQuorum,
    reachable: usize,
    needed: usize,
}

impl<'a> Count<'a> {
    fn new(cluster: &'a Cluster, fault: Fault, access: Access, site: usize, key: usize) -> Self {
        let sites = cluster.sites();
        let quorum = &cluster.quorums[site][key];
        let out_of_reach = match far_site(fault, site) {
            Some(far) => sites.list()[far].servers.clone(),
            None => fault.lost_servers(sites),
        };

        let reachable = quorum.members.iter().filter(|server| !out_of_reach.contains(server)).count();
        let needed = if access == Access::Write { quorum.write_size } else { quorum.read_size };
        Self { site, quorum, reachable, needed }
    }

    const fn is_short(&self) -> bool {
        self.reachable < self.needed
    }

    /// A clause such as "Only 2 of 5 voters remain".
    fn text(&self, fault: Fault, sites: &Sites) -> String {
        let Self { site, quorum, reachable, .. } = *self;
        let share = format!("{reachable} of {} {}", quorum.members.len(), quorum.noun);
        let name = &sites.list()[site].name;
        let verb = if reachable == 1 { "remains" } else { "remain" };
        let says_only = self.is_short() && reachable > 0;

        match fault {
            Fault::Link(..) if says_only => format!("{name} reaches only {share}"),
            Fault::Link(..) if self.is_short() => format!("{name} reaches {share}"),
            Fault::Link(..) => format!("{name} still reaches {share}"),
            Fault::None => format!("Clients reach {share}"),
            _ if says_only => format!("Only {share} {verb}"),
            _ => format!("{share} {verb}"),
        }
    }
}

/// One sentence on the row's worst trial, and on its data if that can be lost. A row without a trial has none.
pub(super) fn explain(row: &Row, cluster: &Cluster) -> String {
    let Some(case) = row.case() else { return String::new() };
    let Some(count) = tightest_count(row, case.fault, cluster) else { return String::new() };
    let availability = explain_availability(row, case, &count, cluster.sites());

    match row.loss {
        _ if !row.loses_data => format!("{availability}."),
        Loss::Site(site) => {
            let name = &cluster.sites().list()[site].name;
            format!("{availability}; {name} can acknowledge a write that no other site has yet.")
        }
        _ => format!("{availability}; one server can acknowledge a write that no other has yet."),
    }
}

/// The count with the least to spare, among the clients and keys that were not served, or else among all.
fn tightest_count<'a>(row: &Row, fault: Fault, cluster: &'a Cluster) -> Option<Count<'a>> {
    let access = row.worse_access();
    let mut requests = row.availability(access).unserved.clone();
    if requests.is_empty() {
        for site in (0..cluster.quorums.len()).filter(|&site| fault != Fault::Site(site)) {
            requests.extend((0..cluster.key_count()).map(|key| (site, key)));
        }
    }

    let counts = requests.into_iter().map(|(site, key)| Count::new(cluster, fault, access, site, key));
    counts.min_by_key(|count| count.reachable as i64 - count.needed as i64)
}

fn explain_availability(row: &Row, case: Case, count: &Count<'_>, sites: &Sites) -> String {
    let access = row.worse_access();
    let have = count.text(case.fault, sites);
    let need = format!("a {} needs {}", if access == Access::Write { "write" } else { "read" }, count.needed);

    match row.verdict() {
        Verdict::Continue | Verdict::Pause if count.is_short() => {
            format!("{have}, but other servers take the requests")
        }
        Verdict::Pause if loses_leader(case, sites) => format!("{have}, enough to elect a new leader"),
        Verdict::Pause => format!("{have} and {need}, but some requests must be retried"),
        Verdict::Continue => format!("{have}, and {need}"),
        _ if count.is_short() => format!("{have}, but {need}"),
        _ => explain_stop_with_quorum(row, case, count, sites),
    }
}

/// The reason why a client is not served although it reaches a quorum.
fn explain_stop_with_quorum(row: &Row, case: Case, count: &Count<'_>, sites: &Sites) -> String {
    let name = |site: usize| &sites.list()[site].name;
    let have = count.text(case.fault, sites);

    // If others are served, there is a leader, and this client reaches every site but one.
    if case.leader.is_some()
        && row.verdict() == Verdict::Partial
        && let Some(far) = far_site(case.fault, count.site)
        && count.quorum.members.iter().any(|&server| sites.site_of(server) == far)
    {
        let client = name(count.site);
        return format!(
            "With the leader in {}, {client}’s client cannot reach it, and followers forward nothing",
            name(far)
        );
    }
    match count.quorum.read_obstacle {
        Some(obstacle) if row.worse_access() == Access::Read => format!("{have}, but {obstacle}"),
        _ => format!("{have}, which is enough, so the cause is a timeout, another setting or the variant"),
    }
}

/// The site that a cut link hides from this one.
const fn far_site(fault: Fault, site: usize) -> Option<usize> {
    match fault {
        Fault::Link(a, b) if site == a => Some(b),
        Fault::Link(a, b) if site == b => Some(a),
        _ => None,
    }
}

fn loses_leader(case: Case, sites: &Sites) -> bool {
    case.leader.is_some_and(|leader| case.fault.lost_servers(sites).contains(&leader))
}
