//! The lab's settings, limits and bug flags.

use sim::{Flags, NodeId, Params};

/// The maximum length of a post's text and of a register's key, in characters.
pub const TEXT_CHARS_MAX: usize = 24;
/// The largest value of a register.
pub const VALUE_MAX: u64 = 999_999_999;
/// The maximum number of hops of a forwarded message.
pub const PATH_MAX: usize = 8;
/// The maximum number of registers that a process creates.
pub const REGISTERS_MAX: usize = 16;
/// A client's write is refused if the register has this many values that the client has not seen.
pub const SIBLINGS_MAX: usize = 8;

/// The settings that all processes share.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Params)]
pub struct Config {
    /// Whether a post is held back until its dependencies have been delivered.
    #[param(title = "Causal delivery", default = true, live)]
    pub causal_delivery: bool,
    /// The largest initial wall clock offset, in µs.
    #[param("skew-ms", title = "Maximum initial clock offset", default = 60, bounds = 0..=10_000)]
    pub skew_us: u64,
    /// A vector drops an entry that has not grown for this many events; 0 for never.
    #[param(
        title = "Prune entries of processes silent for (0 = off)",
        default = 0,
        bounds = 0..=1_000,
        unit = "events"
    )]
    pub prune_after: u64,
    /// The mean time between a process's random events, in µs; 0 for never.
    #[param("act-every-ms", title = "Random event interval (0 = off)", default = 400, bounds = 0..=60_000, live)]
    pub event_interval_us: u64,
    /// The mean time between a process's anti-entropy requests, in µs; 0 for never.
    #[param("ask-every-ms", title = "Anti-entropy interval (0 = off)", default = 1_000, bounds = 0..=60_000)]
    pub sync_interval_us: u64,
    /// Whether the run starts with a short chat.
    #[param(title = "Start with a chat", default = false)]
    pub chat: bool,
    /// The enabled bugs.
    pub bugs: Bugs,
}

impl Config {
    /// Returns a machine's initial clock offset: n1 is ahead, n2 is behind by as much, and each later pair of machines
    /// is off by less.
    pub const fn offset_us(&self, node: NodeId) -> i64 {
        let magnitude = (self.skew_us / (1 + node.0 as u64 / 2)) as i64;
        if node.0.is_multiple_of(2) { magnitude } else { -magnitude }
    }
}

/// Classic bugs. With all of them off, the algorithms follow the papers.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Flags)]
pub struct Bugs {
    /// Posts are shown as they arrive: a reply may come before what it answers.
    #[title("shows posts in arrival order")]
    pub no_causal_delivery: bool,
    /// Of two values the one with the later wall clock stays. An acknowledged write disappears.
    #[title("last writer wins")]
    pub last_writer_wins: bool,
    /// An entry for each process, and writes have no dots: of two clients that write at one process with the same
    /// context, the second swallows the first.
    #[named("version-vectors-without-dots")]
    #[title("version vectors without dots")]
    pub no_dots: bool,
    /// A client’s write is taken as if the client had seen nothing: what it replaces stays beside it, and siblings pile
    /// up.
    #[title("ignores the client’s context")]
    pub ignores_contexts: bool,
    /// Vectors forget who has been silent for four events: “before” turns into “concurrent”.
    #[title("prunes silent processes")]
    pub prunes_silent: bool,
    /// One counter for all: it is a Lamport clock, and nothing is ever concurrent.
    #[named("counter-called-vector-clock")]
    #[title("one counter instead of a vector")]
    pub one_counter: bool,
}
