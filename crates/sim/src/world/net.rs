//! [`Net`], the protocol-independent part of a world, and its public queries.
//!
//! `Net` is not generic, so it is compiled once for all protocols. Node states and message payloads belong to the
//! [`World`](super::World). The operations on `Net` are in the modules `machines`, `links`, `flights`, `timers`,
//! `drive` and `schedule`.

use crate::clock::Clock;
use crate::command::Command;
use crate::map::Map;
use crate::network::{Flight, Link, LinkProfile, NodeId};
use crate::params::ParamKey;
use crate::protocol::RequestId;
use crate::queue::Queue;
use crate::topology::Topology;

use super::links::links_between_groups;
use super::lists::SlotLists;
use super::machines::Machine;
use super::{ClusterConfig, NODES_MAX, Presence};

/// The protocol-independent part of a world: time, machines, links and the event queue.
#[derive(Debug)]
pub struct Net {
    pub(super) seed: u64,
    pub(super) cluster: ClusterConfig,
    pub(super) topology: Topology,
    pub(super) time_us: u64,
    pub(super) idle: bool,
    pub(super) manual: bool,
    pub(super) step: u64,
    /// The time of the latest step, in µs.
    instant_us: u64,
    /// The number of events executed at `instant_us`.
    pub(super) instant_events: u32,
    pub(super) queue: Queue,
    pub(super) machines: Vec<Machine>,
    /// The directed links, as a matrix with one row per sender.
    pub(super) links: Vec<Link>,
    /// The metadata of the messages in flight, indexed by slot.
    pub(super) flights: Vec<Option<Flight>>,
    pub(super) lists: SlotLists,
    pub(super) free_slots: Vec<u32>,
    /// The highest copy number of each message that a command has duplicated, by sender, receiver and message number.
    pub(super) last_copy: Map<(NodeId, NodeId, u64), u32>,
}

/// Not inlined, so that all protocols share one copy of the code.
impl Clone for Net {
    #[inline(never)]
    fn clone(&self) -> Self {
        Self {
            cluster: self.cluster.clone(),
            topology: self.topology.clone(),
            queue: self.queue.clone(),
            machines: self.machines.clone(),
            links: self.links.clone(),
            flights: self.flights.clone(),
            lists: self.lists.clone(),
            free_slots: self.free_slots.clone(),
            last_copy: self.last_copy.clone(),
            ..*self
        }
    }
}

/// The iterator of [`Net::node_ids`]. Labs use it in many places, and each use of a chain of adapters would be compiled anew.
#[derive(Clone, Debug)]
#[must_use]
pub struct NodeIds<'a> {
    machines: &'a [Machine],
    next: usize,
}

impl Iterator for NodeIds<'_> {
    type Item = NodeId;

    #[inline]
    fn next(&mut self) -> Option<NodeId> {
        while let Some(machine) = self.machines.get(self.next) {
            self.next += 1;
            if machine.presence == Presence::Present {
                return Some(NodeId(self.next as u32 - 1));
            }
        }
        None
    }
}

/// Queries.
impl Net {
    /// Returns the seed of the run.
    #[must_use]
    pub const fn seed(&self) -> u64 {
        self.seed
    }

    /// Returns the cluster's configuration, with its initial node count and its current network defaults.
    #[must_use]
    pub const fn cluster(&self) -> &ClusterConfig {
        &self.cluster
    }

    /// Returns the sites in which the nodes stand.
    #[must_use]
    pub const fn topology(&self) -> &Topology {
        &self.topology
    }

    /// Returns the simulated time, in µs.
    #[must_use]
    pub const fn time_us(&self) -> u64 {
        self.time_us
    }

    /// Returns whether time has passed since the last step.
    #[must_use]
    pub const fn is_idle(&self) -> bool {
        self.idle
    }

    /// Returns the number of steps executed.
    #[must_use]
    pub const fn step_count(&self) -> u64 {
        self.step
    }

    /// Returns the number of events executed at `at_us`, or 0 if `at_us` is not the time of the latest step.
    #[must_use]
    pub const fn events_at(&self, at_us: u64) -> u32 {
        if self.instant_us == at_us { self.instant_events } else { 0 }
    }

    /// Iterates in order over the nodes that are present, whether up or down.
    pub fn node_ids(&self) -> NodeIds<'_> {
        NodeIds { machines: &self.machines, next: 0 }
    }

    /// Returns the number of node ids, including those of removed and absent nodes.
    #[must_use]
    pub fn machine_count(&self) -> usize {
        self.machines.len()
    }

    /// Returns whether a node is in the world. Accepts any id.
    #[must_use]
    #[inline]
    pub fn presence(&self, node: NodeId) -> Presence {
        self.machines.get(node.index()).map_or(Presence::Absent, |machine| machine.presence)
    }

    /// Returns whether a node is up. A paused node counts as up.
    #[must_use]
    #[inline]
    pub fn is_up(&self, node: NodeId) -> bool {
        self.machines.get(node.index()).is_some_and(|machine| machine.up)
    }

    /// Returns whether the process is paused.
    #[must_use]
    #[inline]
    pub fn is_paused(&self, node: NodeId) -> bool {
        self.machines.get(node.index()).is_some_and(|machine| machine.paused)
    }

    /// Returns a node's position, if a command has set it.
    #[must_use]
    pub fn position(&self, node: NodeId) -> Option<(i32, i32)> {
        self.machines.get(node.index())?.position
    }

    /// Returns a node's current position, which is its initial one unless a command has moved it.
    #[must_use]
    pub fn place(&self, node: NodeId) -> (i32, i32) {
        let initial = || self.cluster.positions.get(node.index()).copied().unwrap_or_default();
        self.position(node).unwrap_or_else(initial)
    }

    /// Returns the default delay per unit of distance in µs, or 0 if distance is ignored.
    #[must_use]
    pub const fn distance_us(&self) -> u32 {
        self.cluster.link.distance_us
    }

    /// Returns a node's clock.
    #[must_use]
    #[inline]
    pub fn clock(&self, node: NodeId) -> &Clock {
        &self.machines[node.index()].clock
    }

    /// Returns a node's incarnation, which starts at 0 and increases with each crash.
    #[must_use]
    pub fn incarnation(&self, node: NodeId) -> u32 {
        self.machines[node.index()].incarnation
    }

    /// Returns the id of the latest request command to a node, even a refused one. An observer of that command uses the
    /// id to match the reply. Returns `None` if the node has had no request or does not exist.
    #[must_use]
    pub fn last_request(&self, node: NodeId) -> Option<RequestId> {
        self.machines.get(node.index())?.last_request
    }

    /// Returns the number of entries in the event queue, including stale ones.
    #[must_use]
    pub fn queue_len(&self) -> usize {
        self.queue.len()
    }

    /// Returns whether messages from `from` reach `to`.
    #[must_use]
    #[inline]
    pub fn link_up(&self, from: NodeId, to: NodeId) -> bool {
        self.links[self.link_index(from, to)].up
    }

    /// Returns whether the link from `from` to `to` is held. During [manual delivery](crate::manual) every link is, so that no
    /// check relies on a bounded delay.
    #[must_use]
    #[inline]
    pub fn link_held(&self, from: NodeId, to: NodeId) -> bool {
        self.link_held_by_command(from, to) || self.manual
    }

    /// Returns whether a [`Command::Hold`] holds the link from `from` to `to`.
    #[must_use]
    #[inline]
    pub fn link_held_by_command(&self, from: NodeId, to: NodeId) -> bool {
        self.links[self.link_index(from, to)].held
    }

    /// Returns the effective profile of the link from `from` to `to`.
    #[must_use]
    #[inline]
    pub fn link_profile(&self, from: NodeId, to: NodeId) -> LinkProfile {
        self.effective_profile(&self.links[self.link_index(from, to)])
    }

    /// Returns a link's maximum one-way latency in µs, excluding reordering and queueing delays.
    #[doc(alias = "max_latency")]
    #[must_use]
    #[inline]
    pub fn longest_way_us(&self, from: NodeId, to: NodeId) -> u64 {
        let link = &self.links[self.link_index(from, to)];
        let (low, high) = self.effective_profile(link).latency_us;
        let latency_us = match self.distance_us_on(link) {
            0 => high,
            distance_us => (high - low).saturating_add(self.distance(from, to).saturating_mul(distance_us.into())),
        };
        latency_us.saturating_add(self.asymmetric_delay_us(link, to))
    }

    /// Returns whether the command would have any effect now.
    ///
    /// `would_set` says whether a value would change a parameter. [`World::would_change`](super::World::would_change)
    /// provides it.
    #[must_use]
    pub fn would_change(&self, command: &Command<()>, would_set: &dyn Fn(ParamKey, (u64, u64)) -> bool) -> bool {
        match command {
            Command::Request { node, .. } | Command::Crash(node) => self.is_up(*node),
            Command::Restart(node) => self.is_present(*node) && !self.is_up(*node),
            Command::Pause(node) => self.is_up(*node) && !self.is_paused(*node),
            Command::Resume(node) => self.is_paused(*node),
            Command::Cut { from, to, both } => self.any_link(*from, *to, *both, &|link| link.up),
            Command::Heal { from, to, both } => self.any_link(*from, *to, *both, &|link| !link.up),
            Command::HealAll => {
                self.node_ids().any(|from| self.node_ids().any(|to| self.any_link(from, to, false, &|link| !link.up)))
            }
            Command::Partition(groups) => links_between_groups(groups)
                .into_iter()
                .any(|(from, to)| self.any_link(from, to, false, &|link| link.up)),
            Command::Link { from, to, both, change } => self.directions(*from, *to, *both).any(|(from, to)| {
                let link = &self.links[self.link_index(from, to)];
                if change.resets() {
                    link.profile.as_deref() != self.site_profile(from, to).as_ref()
                } else {
                    let profile = self.effective_profile(link);
                    change.applied_to(profile) != profile
                }
            }),
            Command::Hold { from, to, both } => self.any_link(*from, *to, *both, &|link| !link.held),
            Command::Release { from, to, both } => self.any_link(*from, *to, *both, &|link| link.held),
            Command::Message { id, .. } => self.slot_of(*id).is_some(),
            Command::Clock { node, offset_us, drift_ppm } => {
                let differs = |clock: &Clock| (clock.offset_us(), clock.drift_ppm()) != (*offset_us, *drift_ppm);
                self.is_present(*node) && differs(self.clock(*node))
            }
            Command::AddNode(node) => node.0 < NODES_MAX && self.presence(*node) == Presence::Absent,
            Command::RemoveNode(node) => self.is_present(*node),
            Command::Move { node, x, y } => {
                self.distance_us() > 0 && self.is_present(*node) && self.place(*node) != (*x, *y)
            }
            Command::Disk { node, mode, sync_us } => {
                self.is_present(*node) && self.disk_mode(*node) != (*mode, *sync_us)
            }
            Command::Set { key, value } => would_set(*key, *value),
            Command::Manual(manual) => self.would_apply_manual(*manual),
        }
    }

    /// Returns the wall clock of an event's node, in µs since 1970.
    #[inline]
    pub(super) fn wall_us_of(&self, node: Option<NodeId>) -> Option<u64> {
        Some(self.machines.get(node?.index())?.clock.wall_us(self.time_us))
    }

    pub(super) fn is_present(&self, node: NodeId) -> bool {
        self.presence(node) == Presence::Present
    }
}

/// State changes.
impl Net {
    pub(super) fn new(seed: u64, cluster: ClusterConfig, topology: Topology) -> Self {
        assert!((1..=NODES_MAX).contains(&cluster.nodes), "expected 1 to {NODES_MAX} nodes, found {}", cluster.nodes);

        let count = cluster.nodes as usize;
        let pairs = (0..count).flat_map(|from| (0..count).map(move |to| (from, to)));

        Self {
            seed,
            time_us: 0,
            idle: false,
            manual: false,
            step: 0,
            instant_us: 0,
            instant_events: 0,
            queue: Queue::default(),
            machines: (0..cluster.nodes).map(|id| Machine::new(seed, NodeId(id), Presence::Present)).collect(),
            links: pairs.map(|(from, to)| Link::new(seed, from, to)).collect(),
            flights: Vec::new(),
            lists: SlotLists::new(),
            free_slots: Vec::new(),
            last_copy: Map::new(),
            cluster,
            topology: Topology::default(),
        }
        .with_topology(topology)
    }

    /// Gives the links between sites their latencies.
    fn with_topology(mut self, topology: Topology) -> Self {
        if !topology.is_empty() {
            self.topology = topology;
            (0..self.cluster.nodes).for_each(|node| self.reset_links_of(NodeId(node)));
        }
        self
    }

    /// Sets the clock to the time of the step that is about to run.
    #[inline]
    pub(super) fn advance_to(&mut self, time_us: u64) {
        self.time_us = time_us;
        self.idle = false;
        if self.instant_us != time_us {
            self.instant_us = time_us;
            self.instant_events = 0;
        }
    }
}
