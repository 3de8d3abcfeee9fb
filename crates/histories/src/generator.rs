//! Requests, and the state from which a client generates them.
//!
//! Clients share no state. Written values are unique because each client takes every nth integer.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use crate::workload::Workload;

/// Draws a number from an inclusive range.
pub type Draw<'a> = &'a mut dyn FnMut(u64, u64) -> u64;

/// The kinds of requests that clients send.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Mix {
    /// The workload.
    pub workload: Workload,
    /// The number of clients.
    pub clients: u32,
    /// The number of keys in use at a time, for `kafka` and transactions; at least one.
    pub key_count: u64,
    /// The most micro-operations in a transaction; at least one.
    pub txn_length_max: u64,
    /// Whether `lin-kv` only reads and writes. Its values are then unique.
    pub without_cas: bool,
}

/// One operation.
#[derive(Clone, Debug, Hash)]
pub struct Request {
    /// The type of its message.
    pub f: &'static str,
    /// Its value in the history.
    pub value: Value,
    /// The other fields of its message.
    pub fields: Value,
}

impl Request {
    /// Returns whether requests of this type change nothing.
    #[must_use]
    pub fn is_query(f: &str) -> bool {
        matches!(f, "read" | "poll" | "list_committed_offsets")
    }

    /// Returns the body of its message.
    #[must_use]
    pub fn body(&self, msg_id: u64) -> Value {
        let mut body = self.fields.clone();
        body["type"] = self.f.into();
        body["msg_id"] = msg_id.into();
        body
    }

    pub(crate) fn bare(f: &'static str) -> Self {
        Self { f, value: Value::Null, fields: json!({}) }
    }

    /// A request whose one field is also its value in the history.
    #[must_use]
    pub fn with(f: &'static str, field: &str, value: impl Into<Value>) -> Self {
        let value = value.into();
        Self { f, fields: json!({field: value}), value }
    }
}

/// One client's source of requests.
#[derive(Clone, Debug, Default, Hash)]
pub struct Generator {
    client: u64,
    values_used: u64,
    /// The lowest key in use.
    pub first_key: u64,
    /// In `kafka`, the next offset to poll for each assigned key.
    pub(crate) positions: BTreeMap<String, i64>,
    /// In `kafka`, the offsets that the last poll reached.
    pub(crate) uncommitted: BTreeMap<String, i64>,
}

impl Generator {
    /// Creates the generator of a client, counted from 0. It skips the client's first `values_used` unique values.
    #[must_use]
    pub fn new(client: u32, values_used: u64) -> Self {
        Self { client: client.into(), values_used, ..Self::default() }
    }

    /// Creates a generator whose values start where Maelstrom's do: at 1 in `kafka` and transactions, and otherwise at 0.
    #[must_use]
    pub fn for_workload(client: u32, workload: Workload) -> Self {
        let skips_zero = matches!(workload, Workload::Kafka | Workload::TxnRwRegister | Workload::TxnListAppend);
        Self::new(client + u32::from(skips_zero), 0)
    }

    /// Moves on to the keys from `first_key`, and forgets its offsets in the others.
    pub fn restart_at(&mut self, first_key: u64) {
        *self = Self { first_key, ..Self::new(self.client as u32, self.values_used) };
    }

    pub(crate) fn unique_value(&mut self, mix: &Mix) -> u64 {
        self.values_used += 1;
        (self.values_used - 1) * u64::from(mix.clients) + self.client
    }
}
