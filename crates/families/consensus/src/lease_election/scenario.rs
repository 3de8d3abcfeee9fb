//! The lab's set-up and words in scenarios.

use lab::prelude::*;

pub(super) const SCENARIO: ScenarioInfo = ScenarioInfo {
    settings: &[("latency-ms", "200..210")],
    speed: 0.33,
    named: "n",
    aliases: &[("reg", "zookeeper|etcd|consul|zk"), ("db", "db|storage")],
    nouns: "lease|session|leadership",
    phrases: &[Phrase::new("step down|release", "resign"), Phrase::new("acquire|take", "campaign")],
    events: &[
        ("lease expires|lease expired|lease expiry|lease to expire|expiry|expires|expire", "expired"),
        ("write is rejected|write rejected|writes rejected|writes are rejected|fenced", "fenced"),
        ("step down|steps down|stepped down", "stepped-down"),
    ],
    states: &[
        ("follower|standby|waiting", "candidate"),
        ("holding the lease|holds the lease|holds lease|has the lease|has lease|holder|lease holder", "holder"),
        ("stale leader", "stale-leader"),
    ],
    ..ScenarioInfo::DEFAULT
};
