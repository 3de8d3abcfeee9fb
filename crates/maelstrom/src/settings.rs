//! The settings of a test, and the addresses that follow from them.

use histories::{Isolation, Mix, SERVICES, Topology, Workload};
use sim::NodeId;

/// The settings of a test. The defaults are Maelstrom's, except for the keys.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Test {
    /// The workload.
    pub workload: Workload,
    /// The names of the nodes under test; at least one.
    pub nodes: Vec<String>,
    /// The number of clients; at least one. Each is bound to one node, in turn.
    pub clients: u32,
    /// The mean time between two requests, over all clients; `None` for no requests.
    pub interval_us: Option<u64>,
    /// The duration of the load.
    pub time_limit_us: u64,
    /// The time between healing all faults and the final reads.
    pub recovery_us: u64,
    /// The range of latencies between nodes and services. Clients have none.
    pub latency_us: (u64, u64),
    /// Whether latencies are exponential, with the middle of `latency_us` as their mean.
    pub is_latency_exponential: bool,
    /// The neighbors that the broadcast workload suggests.
    pub topology: Topology,
    /// The mean time between the start and the end of a partition, and between its end and the next one.
    pub partition_interval_us: Option<u64>,
    /// The operations that have to succeed, per million.
    pub availability_ppm: u32,
    /// The isolation levels that transactions have to keep.
    pub isolation: Vec<Isolation>,
    /// The number of keys in use at a time; at least one.
    pub key_count: u64,
    /// The most micro-operations in a transaction; at least one.
    pub txn_length_max: u64,
    /// The number of writes, on average, after which a key is retired.
    pub writes_per_key: u64,
    /// The seed of the requests, latencies and partitions.
    pub seed: u64,
}

impl Default for Test {
    fn default() -> Self {
        Self {
            workload: Workload::default(),
            nodes: (1..=5).map(|number| format!("n{number}")).collect(),
            clients: 5,
            interval_us: Some(200_000),
            time_limit_us: 60_000_000,
            recovery_us: 10_000_000,
            latency_us: (0, 0),
            is_latency_exponential: false,
            topology: Topology::Grid,
            partition_interval_us: None,
            availability_ppm: 0,
            isolation: vec![Isolation::STRICT_SERIALIZABLE],
            key_count: 4,
            txn_length_max: 4,
            writes_per_key: 16,
            seed: 1,
        }
    }
}

/// A participant. The simulator numbers them in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Role {
    /// A node under test, by its index in [`Test::nodes`].
    Server(usize),
    /// A service, by its index in [`SERVICES`].
    Service(usize),
    /// The client `c0`, which sends `init` and `topology`.
    Setup,
    /// One of the workload's clients, counted from 0 and named from `c1`.
    Client(u32),
}

impl Test {
    /// Returns whether a name belongs to a service or has the form of a client's.
    #[must_use]
    pub fn is_reserved(name: &str) -> bool {
        SERVICES.contains(&name) || name.strip_prefix('c').is_some_and(|number| number.parse::<u32>().is_ok())
    }

    pub(crate) const fn mix(&self) -> Mix {
        let Self { workload, clients, key_count, txn_length_max, .. } = *self;
        Mix { workload, clients, key_count, txn_length_max, without_cas: false }
    }

    pub(crate) fn id(&self, role: Role) -> NodeId {
        let setup = (self.nodes.len() + SERVICES.len()) as u32;
        NodeId(match role {
            Role::Server(index) => index as u32,
            Role::Service(index) => (self.nodes.len() + index) as u32,
            Role::Setup => setup,
            Role::Client(index) => setup + 1 + index,
        })
    }

    pub(crate) fn role(&self, id: NodeId) -> Role {
        match id.0.checked_sub(self.id(Role::Setup).0) {
            None if id.index() < self.nodes.len() => Role::Server(id.index()),
            None => Role::Service(id.index() - self.nodes.len()),
            Some(0) => Role::Setup,
            Some(number) => Role::Client(number - 1),
        }
    }

    pub(crate) fn name(&self, id: NodeId) -> String {
        match self.role(id) {
            Role::Server(index) => self.nodes[index].clone(),
            Role::Service(index) => SERVICES[index].into(),
            Role::Setup => "c0".into(),
            Role::Client(index) => format!("c{}", index + 1),
        }
    }

    /// Finds the participant with a name.
    pub(crate) fn find(&self, name: &str) -> Option<NodeId> {
        let role = match name.strip_prefix('c').and_then(|number| number.parse::<u32>().ok()) {
            Some(0) => Role::Setup,
            Some(number) if number <= self.clients => Role::Client(number - 1),
            _ => match self.nodes.iter().position(|node| node == name) {
                Some(index) => Role::Server(index),
                None => Role::Service(SERVICES.iter().position(|&service| service == name)?),
            },
        };
        Some(self.id(role))
    }

    /// Returns the node that a client sends its requests to.
    pub(crate) fn server_of(&self, client: u32) -> NodeId {
        NodeId(client % self.nodes.len() as u32)
    }

    /// Returns the time for which a client waits for a reply.
    pub(crate) fn timeout_us(&self) -> u64 {
        let mean_latency_us = self.latency_us.0.midpoint(self.latency_us.1);
        if self.workload == Workload::LinKv { (10 * mean_latency_us).max(1_000_000) } else { 5_000_000 }
    }
}
