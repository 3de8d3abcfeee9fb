//! Ways to discover a lab other than by family: learning paths, familiar products and memorable
//! bugs.

use session::LabListing;

use crate::catalog;

/// A learning path: a sequence of labs.
#[derive(Debug)]
pub struct Path {
    /// The title, which names the audience or the goal.
    pub title: &'static str,
    /// The lab ids, in order.
    pub labs: &'static [&'static str],
}

/// The learning paths.
pub const PATHS: [Path; 8] = [
    Path {
        title: "New to consensus",
        labs: &["raft-election", "raft-log", "state-machine", "paxos", "lease-election"],
    },
    Path {
        title: "On call tonight",
        labs: &["timeouts-and-fallbacks", "retry-backoff", "circuit-breaker", "bulkhead", "failover"],
    },
    Path { title: "From client to server", labs: &["rpc", "service-discovery", "load-balancing", "gateway", "cache"] },
    Path { title: "Data on many machines", labs: &["hash-ring", "quorum", "gossip", "vector-clocks"] },
    Path {
        title: "Copies that one can rely on",
        labs: &["single-leader", "primary-log-replication", "chain", "quorum", "raft-log"],
    },
    Path { title: "What a reader may see", labs: &["consistency-models", "cap", "multi-leader", "crdt", "mvcc"] },
    Path {
        title: "Moving money safely",
        labs: &["idempotency", "two-phase-commit", "three-phase-commit", "saga", "lock-ordering", "distributed-lock"],
    },
    Path {
        title: "Which clock to trust",
        labs: &["physical-clocks", "clocks", "vector-clocks", "global-transaction-clock"],
    },
];

/// Names of products and services, spelled as in the labs' topics.
const PRODUCTS: [&str; 28] = [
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
];

/// Returns each product that some lab covers, with those labs.
pub fn products() -> impl Iterator<Item = (&'static str, Vec<&'static LabListing>)> {
    let explained = |name: &'static str| {
        let labs: Vec<_> = catalog().iter().filter(|lab| lab.card.topics.contains(&name)).collect();
        (!labs.is_empty()).then_some((name, labs))
    };
    PRODUCTS.into_iter().filter_map(explained)
}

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
