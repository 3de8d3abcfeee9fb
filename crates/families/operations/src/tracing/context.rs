//! Trace ids, the W3C `traceparent` header, and spans.

use std::fmt;

use algorithms::traffic::random;
use sim::Fx;

use super::{IDS, Node};

/// A random 16-byte id that all spans of a trace share. It is never all zeros.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct TraceId(pub u64, pub u64);

impl TraceId {
    pub fn random(fx: &mut Fx<'_, Node>) -> Self {
        Self(random_word(fx), random_word(fx))
    }
}

impl fmt::Debug for TraceId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:016x}{:016x}", self.0, self.1)
    }
}

/// A random 8-byte id. It is never all zeros.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) struct SpanId(pub u64);

impl SpanId {
    pub fn random(fx: &mut Fx<'_, Node>) -> Self {
        Self(random_word(fx))
    }
}

impl fmt::Debug for SpanId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:016x}", self.0)
    }
}

/// Draws 64 random bits that are not all zeros.
fn random_word(fx: &mut Fx<'_, Node>) -> u64 {
    ((u64::from(random(IDS, fx)) << 32) | u64::from(random(IDS, fx))).max(1)
}

/// A span's context. Sent with a call, it makes that span the parent of the callee's.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) struct TraceParent {
    pub trace_id: TraceId,
    pub span_id: SpanId,
    pub sampled: bool,
}

/// Writes the header's value: version, trace id, parent id and flags.
impl fmt::Debug for TraceParent {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "00-{:?}-{:?}-{:02x}", self.trace_id, self.span_id, u8::from(self.sampled))
    }
}

/// The outcome of a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Status {
    Ok,
    /// The service failed, or passed on the failure of the next one.
    Error,
    /// The next service did not answer in time.
    TimedOut,
}

/// One service's part in a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Span {
    pub context: TraceParent,
    /// The header that came with the call.
    pub parent: Option<TraceParent>,
    pub request: u64,
    /// The reading of the service's wall clock, in µs since 1970.
    pub start_us: u64,
    pub duration_us: u64,
    pub status: Status,
}

impl Span {
    pub const fn is_root(&self) -> bool {
        self.parent.is_none()
    }

    pub fn is_error(&self) -> bool {
        self.status != Status::Ok
    }
}
