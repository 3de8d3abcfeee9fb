//! Maelstrom's error codes.

use serde_json::{Value, json};

/// The node does not support this type of request.
pub const NOT_SUPPORTED: u64 = 10;
/// The node cannot serve the request now.
pub const TEMPORARILY_UNAVAILABLE: u64 = 11;
/// The request lacks a field.
pub const MALFORMED_REQUEST: u64 = 12;
/// The node gave up on the operation.
pub const ABORT: u64 = 14;
/// The key has no value.
pub const KEY_DOES_NOT_EXIST: u64 = 20;
/// A `cas` found another value.
pub const PRECONDITION_FAILED: u64 = 22;
/// The transaction conflicts with another.
pub const TXN_CONFLICT: u64 = 30;

/// Returns whether an error code says that the operation did not happen. Timeouts, crashes and unknown codes leave that open.
#[must_use]
pub const fn is_definite(code: u64) -> bool {
    matches!(code, 1 | 10 | 11 | 12 | 14 | 20 | 21 | 22 | 30)
}

/// Builds the body of an error reply.
#[must_use]
pub fn error(code: u64, text: &str) -> Value {
    json!({"type": "error", "code": code, "text": text})
}
