//! Maelstrom's `lin-kv` workload: a register per key, with `read`, `write` and `cas`. Its check is
//! [`linearizability`](crate::linearizability).

use serde_json::json;

use super::Schema;
use crate::{Draw, Generator, Mix, Request};

/// There are few values, so that a `cas` often matches.
const VALUE_MAX: u64 = 4;

pub(super) fn request(generator: &mut Generator, mix: &Mix, draw: Draw<'_>) -> Request {
    let key = generator.first_key;
    if mix.without_cas {
        return if draw(0, 2) == 0 { write_request(key, generator.unique_value(mix) + 1) } else { read_request(key) };
    }
    let (kind, from, to) = (draw(0, 3), draw(0, VALUE_MAX), draw(0, VALUE_MAX));
    match kind {
        0 => write_request(key, to),
        1 => Request { f: "cas", value: json!([key, [from, to]]), fields: json!({"key": key, "from": from, "to": to}) },
        _ => read_request(key),
    }
}

fn write_request(key: u64, value: u64) -> Request {
    Request { f: "write", value: json!([key, value]), fields: json!({"key": key, "value": value}) }
}

fn read_request(key: u64) -> Request {
    Request { f: "read", value: json!([key, null]), fields: json!({"key": key}) }
}

pub(super) fn schema(f: &str) -> Option<Schema> {
    (f == "read").then_some(Schema::any("value"))
}
