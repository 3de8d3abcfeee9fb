//! The lab's settings and bug flags.

use sim::{Flags, NodeId, Param, ParamKey, Params};

/// The time server: Berkeley's coordinator, and PTP's master.
pub const SERVER: NodeId = NodeId(0);

/// The key of the link setting for extra latency to the time server.
pub const TOWARDS_MS: ParamKey = ParamKey::of("towards-ms");

/// The default bound on clock drift, in parts per million (RFC 5905's PHI).
const PHI_PPM: u64 = 15;

/// The synchronization protocol.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Param)]
pub enum Scheme {
    /// A client asks for the time, and adds half the round trip.
    #[choice("Cristian")]
    Cristian,
    /// A coordinator polls all clocks, and sends each its offset from the average.
    #[choice("Berkeley")]
    Berkeley,
    /// Four timestamps per sample, and the fastest of the last eight samples.
    #[default]
    #[choice("NTP")]
    Ntp,
    /// Sync, follow-up, delay request and delay response, stamped by the network card.
    #[choice("ptp-like", "PTP-like")]
    Ptp,
}

impl Scheme {
    /// All schemes, in the order of their parameter values.
    pub const ALL: [Self; 4] = [Self::Cristian, Self::Berkeley, Self::Ntp, Self::Ptp];

    /// Whether this node starts the exchanges: the clients do in Cristian and NTP, the server in Berkeley and PTP.
    pub fn is_poller(self, node: NodeId) -> bool {
        match self {
            Self::Cristian | Self::Ntp => node != SERVER,
            Self::Berkeley | Self::Ptp => node == SERVER,
        }
    }
}

/// The settings that all nodes share.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Params)]
pub struct Config {
    /// The synchronization protocol.
    #[param(title = "Scheme", default = Scheme::Ntp, live)]
    pub scheme: Scheme,
    /// The largest initial offset of a client's clock, in µs.
    #[param("skew-ms", title = "Maximum initial clock offset", default = 60, bounds = 0..=10_000)]
    pub skew_us: u64,
    /// The largest initial drift of a client's clock, in parts per million.
    #[param(title = "Maximum clock drift", default = 100, bounds = 0..=10_000)]
    pub drift_ppm: u64,
    /// The poll interval, in µs.
    #[param("poll-ms", title = "Poll interval", default = 500, bounds = 10..=60_000, live)]
    pub poll_us: u64,
    /// The longest queueing delay of a message in its sender's operating system, in µs.
    #[param("wait-us", title = "Maximum queueing delay at the sender", default = 1_000, bounds = 0..=200_000, live)]
    pub queueing_us: u64,
    /// The processing time of a request, in µs.
    #[param("serve-us", title = "Server processing time", default = 1_000, bounds = 0..=100_000)]
    pub processing_us: u64,
    /// Cristian: the assumed minimum one-way latency, in µs.
    #[param("latency-ms")]
    pub latency_min_us: u64,
    /// Berkeley: the largest difference between two clocks that are averaged (Gusella and Zatti's γ), in µs.
    #[param("gamma-ms", title = "Berkeley: maximum spread of averaged clocks", default = 250, bounds = 0..=3_600_000)]
    pub gamma_us: u64,
    /// The slew rate, in parts per million.
    #[param(title = "Maximum slew rate", default = 50_000, bounds = 100..=400_000, live)]
    pub slew_ppm: u64,
    /// The enabled bugs.
    pub bugs: Bugs,
}

impl Config {
    /// Returns the initial offset of a node's clock, in µs.
    pub fn initial_offset_us(&self, node: NodeId) -> i64 {
        share_of(self.skew_us, node)
    }

    /// Returns the configured drift of a node's clock, in parts per million.
    pub fn initial_drift_ppm(&self, node: NodeId) -> i64 {
        share_of(self.drift_ppm, node)
    }

    /// Returns the largest drift that nodes assume, in parts per million.
    pub const fn phi_ppm(&self) -> u64 {
        if self.drift_ppm > PHI_PPM { self.drift_ppm } else { PHI_PPM }
    }
}

/// Returns a node's share of the largest offset or drift. The server's clock is exact. n2 is ahead and fast, n3 is
/// behind and slow by as much, and each later pair of clients is off by less.
fn share_of(max: u64, node: NodeId) -> i64 {
    let Some(client) = node.0.checked_sub(1) else { return 0 };
    let magnitude = i64::try_from(max / (1 + u64::from(client) / 2)).unwrap_or(i64::MAX);
    if client.is_multiple_of(2) { magnitude } else { -magnitude }
}

/// Returns the asymmetry for [`sim::LinkProfile::towards`] that delays messages to the server by `extra_us`.
pub fn towards_server(extra_us: u64) -> Option<(NodeId, u32)> {
    (extra_us > 0).then(|| (SERVER, u32::try_from(extra_us).unwrap_or(u32::MAX)))
}

/// Classic bugs. With all of them off, the protocols follow the papers.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Flags)]
pub struct Bugs {
    /// A timestamp is used as is, without adding its travel time.
    #[title("ignores the network delay")]
    pub ignores_delay: bool,
    /// Every correction is applied at once instead of slewed, so time can go backward.
    #[title("steps backward")]
    pub steps_backwards: bool,
}
