//! The data that turns a space-time diagram into a conversation between people with clocks.

use serde::Serialize;

use crate::clock::Clock;
use crate::global_state::Cut;

/// A diagram whose lines are people. The user can skew their clocks, and send a message by dragging from one line to
/// another. The drag calls the scene model's `act`, with the sender's node index as the id and the receiver's as the
/// value.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Conversation {
    /// The offset of each node's wall clock from true time, in ms, in the order of the stage's nodes. Empty to show no
    /// clocks.
    pub skews_ms: Vec<i64>,
    /// The longest pause that is drawn to scale, in µs. It stays the same throughout a run.
    #[serde(skip)]
    pub pause_us: u64,
    /// The clocks that the lab has introduced so far. The diagram shows the timestamps of the last one.
    #[serde(skip)]
    pub clocks: &'static [Clock],
    /// The largest skew that dragging a clock can set, in ms.
    #[serde(skip)]
    pub skew_max_ms: i64,
    /// The kinds of step that the diagram leaves out: names of messages and timers, `synced` and `clock`.
    #[serde(skip)]
    pub omitted_kinds: &'static [&'static str],
    /// The kinds of message that are drawn faintly.
    #[serde(skip)]
    pub faint_kinds: &'static [&'static str],
    /// A cut, whose total is shown below the diagram.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cut: Option<Cut>,
}
