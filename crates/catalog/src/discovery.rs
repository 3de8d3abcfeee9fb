//! Ways to discover a lab other than by family: starting points, learning paths, suggested searches, memorable bugs and
//! well-known failures.

use session::TourEntry;

/// A topic under "Start here" on the home page.
#[derive(Debug)]
pub struct StartingPoint {
    /// The topic's standard name.
    pub topic: &'static str,
    /// A few words on what the tour covers.
    pub detail: &'static str,
    /// The id of the tour that introduces the topic.
    pub tour: &'static str,
}

/// The topics under "Start here".
pub const STARTING_POINTS: [StartingPoint; 8] = [
    StartingPoint { topic: "Leader election", detail: "Raft and split brain", tour: "cut-the-leader-off" },
    StartingPoint { topic: "Load balancing", detail: "Queues and tail latency", tour: "one-more-look" },
    StartingPoint { topic: "Replication", detail: "Lag and failover", tour: "your-post-is-gone" },
    StartingPoint { topic: "Circuit breakers", detail: "Failing fast", tour: "one-of-twenty" },
    StartingPoint { topic: "Quorums", detail: "R + W > N", tour: "three-of-five" },
    StartingPoint { topic: "Distributed locks", detail: "Leases and fencing", tour: "both-hold-the-lock" },
    StartingPoint { topic: "Two-phase commit", detail: "Atomic transactions", tour: "nobody-may-move" },
    StartingPoint { topic: "Consistent hashing", detail: "Sharding on a ring", tour: "one-server-leaves" },
];

/// Example queries, shown beside the search box.
pub const SUGGESTED_SEARCHES: [&str; 5] = ["split brain", "p99", "exactly once", "deadlock", "thundering herd"];

/// A learning path: a sequence of labs.
#[derive(Debug)]
pub struct Path {
    /// The title, which names the subject.
    pub title: &'static str,
    /// The lab ids, in order.
    pub labs: &'static [&'static str],
    /// The id of a tour to take before the first lab.
    pub first_tour: Option<&'static str>,
}

impl Path {
    const fn new(title: &'static str, labs: &'static [&'static str]) -> Self {
        Self { title, labs, first_tour: None }
    }

    /// Returns the tour that opens the path.
    #[must_use]
    pub fn opening_tour(&self) -> Option<&'static TourEntry> {
        crate::catalog().tours.iter().find(|tour| Some(tour.id) == self.first_tour)
    }
}

/// Returns the tours that reproduce a public incident or a Jepsen finding. Their ids begin with `incident-`.
pub fn incidents() -> impl Iterator<Item = &'static TourEntry> {
    crate::catalog().tours.iter().filter(|tour| tour.id.starts_with("incident-"))
}

/// The learning paths.
pub const PATHS: [Path; 12] = [
    Path {
        title: "From one server to a million users",
        first_tour: Some("when-not-to-distribute"),
        labs: &[
            "capacity",
            "cache",
            "load-balancing",
            "single-leader",
            "backup-restore",
            "sharding",
            "rate-limiting",
            "tracing",
            "service-mesh",
        ],
    },
    Path::new("Consensus", &["raft-election", "raft-log", "state-machine", "paxos", "lease-election", "own-node"]),
    Path::new(
        "Surviving outages",
        &["timeouts-and-fallbacks", "retry-backoff", "circuit-breaker", "bulkhead", "failover", "own-system"],
    ),
    Path::new("From client to server", &["rpc", "service-discovery", "load-balancing", "gateway", "cache", "canary"]),
    Path::new("Dynamo-style databases", &["hash-ring", "quorum", "gossip", "vector-clocks"]),
    Path::new("Replication", &["single-leader", "primary-log-replication", "chain", "quorum", "raft-log"]),
    Path::new("Consistency", &["consistency-models", "cap", "multi-leader", "crdt", "mvcc"]),
    Path::new(
        "Transactions",
        &["idempotency", "two-phase-commit", "three-phase-commit", "saga", "lock-ordering", "distributed-lock"],
    ),
    Path::new("Clocks and ordering", &["physical-clocks", "clocks", "vector-clocks", "global-transaction-clock"]),
    Path::new(
        "Messaging and events",
        &["work-queue", "pub-sub", "delivery-guarantees", "event-sourcing", "cqrs", "change-data-capture"],
    ),
    Path::new("Storing data at scale", &["lsm-tree", "sharding", "hash-ring", "distributed-files"]),
    Path::new(
        "From one thread to a cluster",
        &[
            "race",
            "dining-philosophers",
            "pipeline",
            "fan-out-fan-in",
            "worker-pool",
            "cancellation",
            "amdahl",
            "work-stealing",
            "assembly",
            "map-reduce",
        ],
    ),
];

/// Names of products and services, spelled as in the labs' topics.
pub const PRODUCTS: [&str; 36] = [
    "etcd",
    "Consul",
    "Cassandra",
    "Dynamo",
    "Riak",
    "Spanner",
    "CockroachDB",
    "Redis",
    "PostgreSQL",
    "MySQL",
    "MongoDB",
    "CouchDB",
    "Kafka",
    "RabbitMQ",
    "SQS",
    "Debezium",
    "RocksDB",
    "HDFS",
    "ZooKeeper",
    "Yjs",
    "Automerge",
    "CDN",
    "gRPC",
    "GraphQL",
    "nginx",
    "Envoy",
    "HAProxy",
    "Route 53",
    "Hystrix",
    "resilience4j",
    "Polly",
    "LaunchDarkly",
    "Argo Rollouts",
    "Istio",
    "OpenTelemetry",
    "Jaeger",
];

/// A memorable bug. The lab's directory has a recorded run of it, and its `expect.json` has the
/// headline.
#[derive(Debug)]
pub struct Headline {
    /// A short description of the failure.
    pub text: &'static str,
    /// The lab's id.
    pub lab: &'static str,
    /// The id of the buggy variant.
    pub variant: &'static str,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_step_of_a_path_exists() {
        for path in &PATHS {
            assert_eq!(path.opening_tour().map(|tour| tour.id), path.first_tour);
            for lab in path.labs {
                assert!(crate::catalog().find(lab).is_ok(), "{}: {lab}", path.title);
            }
        }
    }
}
