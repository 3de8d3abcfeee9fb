//! Reads a request's operation in its JSON form.

pub use lab::narration::phrase::operation_id as id_of;
use serde_json::Value;

/// Whether an operation sets a service's failure mode. It is a fault or a repair, and no request for work.
pub fn sets_failure_mode(op: &Value) -> bool {
    matches!(id_of(op), "fails" | "slow" | "works")
}
