//! Reads a request's operation in its JSON form.

pub use lab::narration::phrase::operation_id as id_of;
use serde_json::Value;
use sim::Command;

/// Whether an operation sets a service's failure mode. It is a fault or a repair, and no request for work.
pub fn sets_failure_mode(op: &Value) -> bool {
    matches!(id_of(op), "fails" | "slow" | "works")
}

/// Whether an operation changes the members of a cluster, or the keys that each one stores.
pub fn changes_membership(op: &Value) -> bool {
    const RAFT: [&str; 4] = ["change-members", "add-learner", "promote", "force-new-cluster"];
    const RING: [&str; 7] = ["force-remove", "add-at", "move-to", "weight", "token", "virtual-nodes", "hash-names"];
    let id = id_of(op);
    matches!(id, "add-server" | "remove-server") || RAFT.contains(&id) || RING.contains(&id)
}

/// The key of the setting that a ring changes by an operation, because its servers must hand keys over.
pub const VNODES_KEY: &str = "vnodes";

/// The value that a command gives to the setting [`VNODES_KEY`], if it changes that.
pub fn requested_vnodes(command: &Command<Value>) -> Option<u64> {
    if let Command::Request { op, .. } = command { op["virtual-nodes"].as_u64() } else { None }
}
