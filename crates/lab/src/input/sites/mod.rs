//! Sites: the named regions in which a run's servers stand.
//!
//! Each site has some servers and one client. The servers have the lowest node ids, and the clients follow in the order of
//! their sites. A lab that declares a [`SiteInfo`](crate::info::SiteInfo) puts the run's [`Topology`] into its configuration, and the simulator does the rest.
//!
//! The simulator sees sites only as default latencies, so `recognize` finds a site's faults among ordinary commands. A
//! lab's `KeyQuorum` only words the reason for a row of the survival table, and decides no result.

mod fault;
mod json;
mod probe;

use sim::{Map, NodeId, Topology};

pub use fault::{SiteFault, losses_of_crash, recognize};
pub use probe::{ClientProgress, KeyQuorum, ProgressOf, SiteProbe};

use crate::input::error::InputError;
use crate::input::unicode::position_by_name;

/// The most sites of a run.
pub const SITES_MAX: usize = 5;
/// The most servers of a run with sites.
pub const SERVERS_MAX: usize = 9;
/// The one-way latency between two sites for which none is given, in µs.
pub const DEFAULT_LATENCY_US: u64 = 30_000;
/// The highest one-way latency between two sites, in µs.
pub const LATENCY_US_MAX: u64 = 1_000_000;
const NAME_CHARS_MAX: usize = 16;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Site {
    pub name: String,
    /// In ascending order.
    pub servers: Vec<NodeId>,
}

/// The sites of a run. Usually there are none.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Sites {
    list: Vec<Site>,
    /// The latencies that were given, by the indices of their sites in ascending order.
    latencies_us: Map<(usize, usize), u64>,
    /// The sites of the servers that commands add, unless they go to the first.
    added: Map<NodeId, usize>,
    /// The site in which the leader should be.
    pub preferred: Option<usize>,
}

/// Queries.
impl Sites {
    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.list.is_empty()
    }

    #[must_use]
    pub fn list(&self) -> &[Site] {
        &self.list
    }

    /// Finds a site by its name, ignoring case and the Unicode form.
    pub fn find(&self, name: &str) -> Result<usize, InputError> {
        let names: Vec<String> = self.list.iter().map(|site| site.name.to_lowercase()).collect();
        position_by_name(&names, &name.to_lowercase(), String::as_str).ok_or_else(|| {
            let known: Vec<&str> = self.list.iter().map(|site| site.name.as_str()).collect();
            InputError::unknown("", "site", name, &known)
        })
    }

    #[must_use]
    pub fn server_count(&self) -> usize {
        self.list.iter().map(|site| site.servers.len()).sum()
    }

    #[must_use]
    pub fn client(&self, site: usize) -> NodeId {
        NodeId((self.server_count() + site) as u32)
    }

    #[must_use]
    pub fn client_name(&self, site: usize) -> String {
        format!("{} client", self.list[site].name)
    }

    /// The site whose client a node is.
    #[must_use]
    pub fn site_of_client(&self, node: NodeId) -> Option<usize> {
        node.index().checked_sub(self.server_count()).filter(|&site| site < self.list.len())
    }

    /// The site of a node. One that no site lists, and that has not been [given one](Self::place_added), is in the first.
    #[must_use]
    pub fn site_of(&self, node: NodeId) -> usize {
        let of_server = || self.list.iter().position(|site| site.servers.contains(&node));
        self.site_of_client(node).or_else(of_server).or_else(|| self.added.get(&node).copied()).unwrap_or(0)
    }

    /// The servers that join a site other than the first when a command adds them, each with that site.
    #[must_use]
    pub const fn added(&self) -> &Map<NodeId, usize> {
        &self.added
    }

    /// The nodes of each site, in a run of `node_count` nodes.
    #[must_use]
    pub fn members(&self, node_count: usize) -> Vec<Vec<NodeId>> {
        let nodes = |site| (0..node_count as u32).map(NodeId).filter(|&node| self.site_of(node) == site).collect();
        (0..self.list.len()).map(nodes).collect()
    }

    /// Each pair of sites, with the lower index first.
    pub fn pairs(&self) -> impl Iterator<Item = (usize, usize)> + use<> {
        let count = self.list.len();
        (0..count).flat_map(move |a| (a + 1..count).map(move |b| (a, b)))
    }

    /// The one-way latency between two different sites, in µs.
    #[must_use]
    pub fn latency_us(&self, a: usize, b: usize) -> u64 {
        self.latencies_us.get(&(a.min(b), a.max(b))).copied().unwrap_or(DEFAULT_LATENCY_US)
    }

    #[must_use]
    pub fn topology(&self) -> Topology {
        let count = self.added.keys().last().map_or(self.server_count() + self.list.len(), |node| node.index() + 1);
        let nodes = (0..count).map(|node| self.site_of(NodeId(node as u32)));
        Topology::new(&nodes.collect::<Vec<_>>(), self.list.len(), &|a, b| self.latency_us(a, b))
    }

    /// The value that the sites give a setting. `size_key` is the setting that counts the lab's servers.
    #[must_use]
    pub fn fixed_setting(&self, key: &str, size_key: &str) -> Option<u64> {
        match key {
            _ if self.is_empty() => None,
            _ if key == size_key => Some(self.server_count() as u64),
            "clients" => Some(self.list.len() as u64),
            "spares" | "distance-us" => Some(0),
            _ => None,
        }
    }
}

/// Changes. One that fails leaves the sites as they were.
impl Sites {
    /// Adds a site without servers, and returns its index.
    pub fn add_site(&mut self, name: &str) -> Result<usize, InputError> {
        if self.list.len() >= SITES_MAX {
            return Err(refusal(format!("a cluster has at most {SITES_MAX} sites, so there is no room for {name}")));
        }
        let name = self.checked_name(name, None)?;
        self.list.push(Site { name, servers: Vec::new() });
        Ok(self.list.len() - 1)
    }

    pub fn rename(&mut self, site: usize, name: &str) -> Result<(), InputError> {
        self.list[site].name = self.checked_name(name, Some(site))?;
        Ok(())
    }

    /// Removes a site that has no servers.
    pub fn remove_site(&mut self, site: usize) {
        debug_assert!(self.list[site].servers.is_empty(), "its servers would be in no site");
        self.list.remove(site);

        let shifted = |other: usize| (other != site).then(|| other - usize::from(other > site));
        let latencies = self.latencies_us.iter().filter_map(|(&(a, b), &us)| Some(((shifted(a)?, shifted(b)?), us)));
        self.latencies_us = latencies.collect();
        self.preferred = self.preferred.and_then(shifted);
    }

    /// Puts a server into a site, and takes it out of any other.
    pub fn place(&mut self, server: NodeId, site: usize) {
        for other in &mut self.list {
            other.servers.retain(|&node| node != server);
        }
        let servers = &mut self.list[site].servers;
        servers.insert(servers.partition_point(|&node| node < server), server);
    }

    /// Chooses the site of a server that a command will add.
    pub fn place_added(&mut self, server: NodeId, site: usize) {
        if site == 0 {
            self.added.remove(&server);
        } else {
            self.added.insert(server, site);
        }
    }

    /// Returns the sites as they are in a run that adds no server.
    #[must_use]
    pub fn without_added(&self) -> Self {
        Self { added: Map::new(), ..self.clone() }
    }

    /// Gives the servers new ids, in the same order, and drops those that get none.
    pub fn renumber(&mut self, new_id: &dyn Fn(NodeId) -> Option<NodeId>) {
        for site in &mut self.list {
            site.servers = site.servers.iter().filter_map(|&node| new_id(node)).collect();
        }
    }

    pub fn set_latency(&mut self, a: usize, b: usize, latency_us: u64) -> Result<(), InputError> {
        if a == b {
            return Err(refusal("a latency is between two different sites".to_owned()));
        }
        if latency_us > LATENCY_US_MAX {
            return Err(refusal(format!(
                "the latency between two sites is at most {}",
                view::duration(LATENCY_US_MAX)
            )));
        }
        self.latencies_us.insert((a.min(b), a.max(b)), latency_us);
        Ok(())
    }

    /// Fails unless the number of servers is within the limits.
    pub fn check_size(&self) -> Result<(), InputError> {
        match self.server_count() {
            1..=SERVERS_MAX => Ok(()),
            count => Err(refusal(format!("a cluster with sites has 1 to {SERVERS_MAX} servers, not {count}"))),
        }
    }

    fn checked_name(&self, name: &str, own: Option<usize>) -> Result<String, InputError> {
        let name = name.trim();
        let length = name.chars().count();
        if !(1..=NAME_CHARS_MAX).contains(&length) {
            return Err(refusal(format!("a site's name has 1 to {NAME_CHARS_MAX} characters, not {length}")));
        }
        if crate::input::text::has_controls(name) {
            return Err(refusal("a site's name has a line break or a control character".to_owned()));
        }
        let taken = self.list.iter().position(|site| site.name.to_lowercase() == name.to_lowercase());
        if taken.is_some() && taken != own {
            return Err(refusal(format!("there is already a site called {name}")));
        }
        Ok(name.to_owned())
    }
}

fn refusal(problem: String) -> InputError {
    InputError::new("", problem)
}
