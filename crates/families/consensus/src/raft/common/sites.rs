//! The Raft labs' part in runs with sites.

use lab::input::sites::KeyQuorum;
use lab::prelude::*;

use crate::raft::Config;

pub static SITES: SiteInfo = SiteInfo {
    // The election timeout leaves room for a round trip across an ocean.
    settings: &[
        ("pre-vote", "on"),
        ("check-quorum", "on"),
        ("latency-ms", "1"),
        ("election-timeout-ms", "200..400"),
        ("write-every-ms", "150"),
    ],
    probe_settings: &[("write-every-ms", "0"), ("manual-retry", "off")],
    probe_keys: |_| vec![0],
    quorums: |run, _, keys| vec![majority(&run.config()); keys.len()],
    open_probe: lab::runtime::erased::open_probe::<super::RaftLab>,
    write: |_, value| json!({"put": ["x", value]}),
    read: |_| json!({"get": "x"}),
    has_leader: true,
    timeout_key: "election-timeout-ms",
    limits: "Clients talk to the leader themselves, because followers forward no writes.",
};

fn majority(config: &Config) -> KeyQuorum {
    let voters = config.servers.saturating_sub(config.learners).max(1);
    let size = voters as usize / 2 + 1;
    KeyQuorum {
        members: (0..voters).map(NodeId).collect(),
        noun: "voters",
        write_size: size,
        read_size: size,
        read_obstacle: config
            .skip_no_op
            .then_some("without a no-op, a new leader answers no read until a client writes"),
    }
}
