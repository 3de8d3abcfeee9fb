//! The settings and the bug variants.

use sim::{Flags, NodeId, Param, Params};

/// RNG stream ids.
pub(super) mod draw {
    pub const INTERVAL: u32 = 1;
    pub const PEER: u32 = 2;
    pub const COIN: u32 = 3;
    pub const PROBE: u32 = 4;
}

/// The settings that all nodes share.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Params)]
pub(super) struct Config {
    #[param(title = "Nodes", default = 4, bounds = 2..=200)]
    pub nodes: u32,
    #[param(title = "Topology")]
    pub topology: Topology,
    #[param(title = "Direction", live)]
    pub mode: Mode,
    /// The number of peers that a node contacts per round.
    #[param(title = "Fan-out", default = 1, bounds = 1..=10, live)]
    pub fanout: u32,
    /// The range of the time between a node's rounds, in µs. Synchronous rounds use its lower end.
    #[param("gossip-every-ms", title = "Gossip interval", default = 1_000..=5_000, bounds = 10..=600_000, live)]
    pub gossip_us: (u64, u64),
    #[param(title = "Synchronous rounds", default = false)]
    pub synchronous: bool,
    #[param("rumour", title = "Stop spreading a rumor", live)]
    pub stop_rule: StopRule,
    /// The number of redundant contacts before a node loses interest: on average with a coin, exactly with a counter.
    #[param(title = "Redundant contacts (k)", default = 1, bounds = 1..=20, live)]
    pub k: u32,
    /// Whether peers report if a value was new to them. Without feedback, every contact counts as redundant.
    #[param(title = "Feedback from peers", default = true, live)]
    pub feedback: bool,
    /// The interval of the anti-entropy exchange that backs up rumors, in µs; 0 for never.
    #[param(
        "anti-entropy-every-ms",
        title = "Anti-entropy interval (0 = off)",
        default = 0,
        bounds = 0..=600_000,
        live
    )]
    pub anti_entropy_us: u64,
    #[param(title = "Membership (SWIM)", default = false)]
    pub swim: bool,
    /// The time between a node's probes, in µs.
    #[param("probe-every-ms", title = "Probe interval", default = 5_000, bounds = 10..=600_000)]
    pub probe_us: u64,
    #[param(title = "Start without a rumor", default = false)]
    pub quiet_start: bool,
    pub bugs: Bugs,
}

/// The links between nodes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Param)]
pub(super) enum Topology {
    #[default]
    #[choice("Full mesh")]
    Complete,
    /// A square grid. With four nodes, its links are 1–2, 1–3, 2–4 and 3–4.
    #[choice("Square grid")]
    Square,
}

/// The direction in which values travel.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Param)]
pub(super) enum Mode {
    #[default]
    #[choice("Push")]
    Push,
    #[choice("Pull")]
    Pull,
    #[choice("Push and pull")]
    PushPull,
}

/// The rule by which a node stops spreading a value.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Param)]
pub(super) enum StopRule {
    /// The node spreads every value forever.
    #[default]
    #[choice("Never")]
    Off,
    /// With probability 1/k after each redundant contact.
    #[choice("When peers already know")]
    Coin,
    /// After k redundant contacts in a row.
    #[choice("When k in a row know")]
    Counter,
}

/// The bug variants. With all of them off, the algorithm is correct.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Flags)]
pub(super) struct Bugs {
    /// A node ignores versions and keeps whatever it heard last, so old gossip erases new values.
    #[title("overwrites blindly")]
    pub blind_overwrite: bool,
    /// A node holds its lock until its peer replies, and serves no calls meanwhile. Two nodes that call each other
    /// deadlock.
    #[title("holds a lock while calling")]
    pub holds_lock_while_calling: bool,
    /// A node that misses one probe is declared dead at once, and cannot refute it.
    #[title("skips the suspicion phase")]
    pub no_suspicion: bool,
}

impl Config {
    /// The width of the grid.
    pub const fn columns(&self) -> u32 {
        let root = self.nodes.isqrt();
        root + (root * root < self.nodes) as u32
    }

    /// A node's column and row in the grid.
    pub const fn grid_position(&self, node: NodeId) -> (u32, u32) {
        let columns = if self.nodes == 0 { 1 } else { self.columns() };
        (node.0 % columns, node.0 / columns)
    }

    /// Whether two nodes talk to each other.
    pub fn linked(&self, a: NodeId, b: NodeId) -> bool {
        let (a_column, a_row) = self.grid_position(a);
        let (b_column, b_row) = self.grid_position(b);
        match self.topology {
            Topology::Complete => a != b,
            Topology::Square => a_column.abs_diff(b_column) + a_row.abs_diff(b_row) == 1,
        }
    }

    /// The length of a round in µs, or its average if rounds are not synchronous.
    pub const fn round_us(&self) -> u64 {
        let (low, high) = self.gossip_us;
        let round_us = if self.synchronous { low } else { low.midpoint(high) };
        if round_us == 0 { 1 } else { round_us }
    }
}
