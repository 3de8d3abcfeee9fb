//! The lab's settings and bug flags.

use sim::{Flags, NodeId, Params};

/// The settings that all processes share.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Params)]
pub struct Config {
    /// The largest initial error of a wall clock, in µs.
    #[param("skew-ms", title = "Initial clock skew (±)", default = 60, bounds = 0..=10_000)]
    pub skew_us: u64,
    /// The largest difference between two wall clocks that the hybrid clock assumes, in µs.
    #[param("max-offset-ms", title = "Assumed maximum clock offset", default = 400, bounds = 0..=60_000)]
    pub offset_max_us: u64,
    /// The mean time between a process's background events, in µs; 0 turns them off.
    #[param("act-every-ms", title = "Event interval (0 = off)", default = 150, bounds = 0..=60_000, live)]
    pub event_interval_us: u64,
    /// Whether the run starts with a short chat.
    #[param(title = "Start with a chat", default = false)]
    pub chat: bool,
    /// The amount by which n2's wall clock is slow, on top of the initial skew, in µs.
    #[param("lag-ms", title = "Extra lag of Bob’s clock (n2)", default = 0, bounds = 0..=10_000)]
    pub lag_us: u64,
    /// Whether n2's wall clock is exact, without initial skew or lag.
    #[param(title = "Bob’s clock is synchronized", default = false, live)]
    pub synchronized: bool,
    /// The enabled bugs.
    pub bugs: Bugs,
}

impl Config {
    /// Returns the configured error of a machine's wall clock: n1 is ahead, n2 is behind by as much plus `lag_us`, and
    /// each later pair of machines is off by less.
    pub const fn offset_us(&self, node: NodeId) -> i64 {
        if node.0 == 1 && self.synchronized {
            return 0;
        }

        let magnitude = (self.skew_us / (1 + node.0 as u64 / 2)) as i64;
        let lag = if node.0 == 1 { self.lag_us as i64 } else { 0 };
        if node.0.is_multiple_of(2) { magnitude } else { -magnitude - lag }
    }
}

/// Classic bugs. With all of them off, the clocks follow the papers.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Flags)]
pub struct Bugs {
    /// A receive merges the clocks but does not tick, so it gets the same timestamp as its cause.
    #[title("no tick on receive")]
    pub no_tick_on_receive: bool,
    /// A receive copies the message’s clock instead of taking the maximum, so the process forgets its own history.
    #[title("receive overwrites the clock")]
    pub merge_without_max: bool,
    /// Events are ordered by wall-clock time, so clock skew can put an effect before its cause.
    #[title("orders events by wall clock")]
    pub wall_clock_order: bool,
    /// Equal vector clocks compare as “before”, so a duplicate message looks like a new event.
    #[title("treats equal as before")]
    pub equal_is_before: bool,
    /// Every result except “before” counts as concurrent, so a late message looks like a conflict.
    #[title("treats after as concurrent")]
    pub concurrent_unless_before: bool,
}
