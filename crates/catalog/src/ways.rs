//! Ways to a lab other than its family: what one needs to know in which order, products that one knows already, and mistakes
//! that stay in mind.

use session::LabListing;

use crate::catalog;

/// Labs to take one after the other.
#[derive(Debug)]
pub struct Path {
    /// Whom it is for, or what for.
    pub title: &'static str,
    /// Their identifiers, in this order.
    pub labs: &'static [&'static str],
}

/// What people have in mind when they come.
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

/// Products, and services, by names that labs have among their topics.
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

/// Products that labs explain, each with these labs.
pub fn products() -> impl Iterator<Item = (&'static str, Vec<&'static LabListing>)> {
    let explained = |name: &'static str| {
        let labs: Vec<_> = catalog().iter().filter(|lab| lab.card.topics.contains(&name)).collect();
        (!labs.is_empty()).then_some((name, labs))
    };
    PRODUCTS.into_iter().filter_map(explained)
}

/// A mistake that stays in mind: a run of it is recorded in its system's folder, where `expect.json` has the headline.
#[derive(Debug)]
pub struct Headline {
    /// What happens, in a few words.
    pub text: &'static str,
    /// The lab.
    pub lab: &'static str,
    /// The variant with the mistake.
    pub variant: &'static str,
}
