//! Works out which servers a client can use, and how far away they are.

use lab::prelude::*;
use sim::DiskMode;

use super::Situation;
use crate::quorum::client::with_jitter_us;
use crate::quorum::{Node, workload};

/// The reason why a server cannot reply to a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Obstacle {
    Down,
    Paused,
    Cut,
    Held,
    FullDisk,
    Removed,
}

impl Obstacle {
    const ALL: [Self; 6] = [Self::Down, Self::Paused, Self::Cut, Self::Held, Self::FullDisk, Self::Removed];

    /// The words after "is" or "are".
    pub const fn state(self) -> &'static str {
        match self {
            Self::Down => "down",
            Self::Paused => "paused",
            Self::Cut => "cut off",
            Self::Held => "behind a held link",
            Self::FullDisk => "out of disk space",
            Self::Removed => "gone",
        }
    }
}

/// Whether a client only reads: that is all it generates, and the user has not asked it for more.
pub(super) fn only_reads(world: &World<Node>, client: NodeId) -> bool {
    let op = world.node(client).and_then(Node::client).and_then(|client| client.op());
    !workload::generates_writes(client, world.config()) && op.is_none_or(|op| op.is_read())
}

/// The state of a node that does not run.
pub(super) fn stopped_state(world: &World<Node>, node: NodeId) -> Option<Obstacle> {
    stopped(world, node).map(|cause| match cause {
        Cause::Down(_) => Obstacle::Down,
        Cause::Paused(_) => Obstacle::Paused,
        _ => Obstacle::Removed,
    })
}

pub(super) fn obstacle(world: &World<Node>, client: NodeId, server: NodeId) -> Option<Obstacle> {
    let directions = [(client, server), (server, client)];
    let is_cut = |(from, to)| !world.link_up(from, to) || loses_everything(world, from, to);

    if let Some(state) = stopped_state(world, server) {
        Some(state)
    } else if directions.into_iter().any(is_cut) {
        Some(Obstacle::Cut)
    } else if directions.into_iter().any(|(from, to)| world.link_held_by_command(from, to)) {
        Some(Obstacle::Held)
    } else if world.disk_mode(server).0 == DiskMode::Full {
        // A replica with a full disk answers reads until it has something to store.
        (world.unsynced_writes(server) > 0 || !only_reads(world, client)).then_some(Obstacle::FullDisk)
    } else {
        None
    }
}

/// The number of servers that a client's operations need. A write queries R, and a write-back stores on W.
pub(super) fn servers_needed(world: &World<Node>, client: NodeId) -> usize {
    let config = world.config().for_client(client);
    if only_reads(world, client) && !config.is_enabled(config.write_back) {
        return config.read_quorum();
    }
    config.read_quorum().max(config.write_quorum())
}

/// Whether a client writes, and needs more servers to read the version than to store the value.
pub(super) fn is_bound_by_version_query(world: &World<Node>, client: NodeId) -> bool {
    let config = world.config().for_client(client);
    !only_reads(world, client) && config.read_quorum() > config.write_quorum()
}

/// The servers that can reply to a client and count toward its quorums.
pub(super) fn usable_servers(world: &World<Node>, client: NodeId) -> impl Iterator<Item = NodeId> {
    let config = world.config().for_client(client);
    // A spare stores a write only as a hint.
    let count = if config.sloppy && config.hinted_handoff { config.servers() } else { config.n };
    (0..count)
        .map(NodeId)
        .filter(move |&server| config.counts_for_quorum(server) && obstacle(world, client, server).is_none())
}

/// Whether too few servers can reply to a client.
pub(in crate::quorum::scene) fn lacks_quorum(world: &World<Node>, client: NodeId) -> bool {
    usable_servers(world, client).count() < servers_needed(world, client)
}

impl Situation<'_> {
    /// The longest round trip on a link that has the lab's own latency.
    pub(super) fn usual_round_trip_us(&self) -> u64 {
        2 * self.world.cluster().link.latency_us.1.max(self.world.topology().longest_us())
    }

    pub(super) fn is_far(&self, round_trip_us: u64) -> bool {
        round_trip_us > with_jitter_us(self.usual_round_trip_us())
    }

    /// The round trip to the farthest server of a client's nearest quorum, if it has a quorum.
    pub(super) fn nearest_quorum_us(&self, client: NodeId) -> Option<u64> {
        let mut round_trips_us: Vec<u64> = usable_servers(self.world, client)
            .map(|server| longest_round_trip_us(self.world, client, server))
            .collect();
        round_trips_us.sort_unstable();
        round_trips_us.get(servers_needed(self.world, client) - 1).copied()
    }

    /// The replicas that cannot reply to a client, each with the reason.
    pub(super) fn obstacles(&self, client: NodeId) -> Vec<(NodeId, Obstacle)> {
        self.config
            .for_client(client)
            .voters()
            .filter_map(|replica| Some((replica, obstacle(self.world, client, replica)?)))
            .collect()
    }

    /// Describes obstacles in a clause: "Paris and Lima are down, and Tokyo is cut off".
    pub(super) fn describe_obstacles(&self, obstacles: &[(NodeId, Obstacle)]) -> String {
        let clauses = Obstacle::ALL.into_iter().filter_map(|kind| {
            let replicas: Vec<NodeId> = obstacles.iter().filter(|(_, it)| *it == kind).map(|(id, _)| *id).collect();
            let subject = match replicas.len() {
                0 => return None,
                1..=3 => self.subject(&replicas, "is", "are"),
                number => format!("{number} replicas are"),
            };
            Some(format!("{subject} {}", kind.state()))
        });
        clauses.collect::<Vec<_>>().join(", and ")
    }

    /// The replicas that a client needs, with their purpose if a writer needs R or a reader needs W.
    pub(super) fn describe_need(&self, client: NodeId) -> String {
        let needed = servers_needed(self.world, client);
        let replicas = count(needed, "replica");
        if self.config.for_client(client).quorum_site.is_some() {
            format!("{replicas} in its own site")
        } else if is_bound_by_version_query(self.world, client) {
            format!("R = {replicas} to read the version")
        } else if only_reads(self.world, client) && needed > self.config.read_quorum() {
            format!("{replicas} for its write-back")
        } else {
            replicas
        }
    }

    /// Explains why a client lacks its quorum, and offers a repair.
    pub(super) fn explain_shortage(&self, title: impl Into<String>, client: NodeId) -> Explanation {
        let obstacles = self.obstacles(client);
        let text = format!(
            "{} needs {} and can use {}: {}.",
            self.names.of(client),
            self.describe_need(client),
            usable_servers(self.world, client).count(),
            self.describe_obstacles(&obstacles)
        );

        let explanation = Explanation::new(title, text).at(client);
        match obstacles.iter().min_by_key(|(_, obstacle)| *obstacle as u8) {
            Some(&(replica, Obstacle::Down)) => explanation.offer("Restart a replica", vec![cmd::restart(replica)]),
            Some(&(replica, Obstacle::Paused)) => explanation.offer("Resume a replica", vec![cmd::resume(replica)]),
            Some((_, Obstacle::Cut)) => explanation.offer("Heal the network", vec![cmd::heal_all()]),
            Some(&(replica, Obstacle::Held)) => {
                explanation.offer("Release a link", vec![cmd::release(client, replica)])
            }
            Some(&(replica, Obstacle::FullDisk)) => {
                explanation.offer("Repair a disk", vec![cmd::disk(replica, DiskMode::Normal)])
            }
            Some((_, Obstacle::Removed)) | None => explanation,
        }
    }
}
