//! The view of a run that the survival table needs.

use serde_json::Value;
use sim::{Command, MessageId, NodeId};

use crate::input::error::InputError;

/// A run that only moves forward, and keeps nothing for displays.
pub trait SiteProbe {
    fn copy(&self) -> Box<dyn SiteProbe>;
    fn time_us(&self) -> u64;
    fn execute(&mut self, command: Command<Value>) -> Result<(), InputError>;
    fn run_until(&mut self, time_us: u64);
    /// Runs until none of these clients waits for an answer, or else until the time.
    fn serve(&mut self, clients: &[NodeId], until_us: u64);
    /// Runs until a client sends its next message. Returns `false` if it gets its answer first, or the time comes.
    fn run_until_send(&mut self, client: NodeId, until_us: u64) -> bool;
    fn progress(&self, client: NodeId) -> ClientProgress;
    fn in_flight(&self) -> Vec<MessageId>;
    /// The number of acknowledged writes that are lost.
    fn lost_writes(&self) -> u64;
    /// Stops checking the lab's properties, which is faster. [`Self::lost_writes`] is then no longer valid.
    fn skip_oracle(&mut self);
}

/// The servers that a client needs for one key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct KeyQuorum {
    /// The servers that count.
    pub members: Vec<NodeId>,
    /// Their name in the plural, such as "voters".
    pub noun: &'static str,
    /// The number of members that a write needs, in the largest of its rounds.
    pub write_size: usize,
    /// The number of members that a read needs.
    pub read_size: usize,
    /// The reason why reads can stop although they have a quorum, as a clause.
    pub read_obstacle: Option<&'static str>,
}

/// Asks how far a client's work has got.
pub struct ProgressOf(pub NodeId);

impl view::lens::LensQuery for ProgressOf {
    type Answer = ClientProgress;
}

/// The state of a client's work.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ClientProgress {
    /// Whether any of it is unfinished.
    pub is_waiting: bool,
    /// The time of its latest useful result, in µs.
    pub served_us: u64,
    /// The longest that a healthy cluster keeps it waiting, in µs.
    pub usual_us: u64,
}
