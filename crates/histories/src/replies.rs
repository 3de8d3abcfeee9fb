//! Validates a node's reply, and turns it into the completion of an operation.

use serde_json::{Value, json};

use crate::errors::{KEY_DOES_NOT_EXIST, is_definite};
use crate::generator::Request;
use crate::op::{Outcome, quote};
use crate::workload::Workload;

/// The end of an operation, as its client saw it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Completion {
    /// The operation succeeded, with this value in the history.
    Ok(Value),
    /// The node replied with this body of type `error`.
    Error(Value),
    /// The reply does not follow the workload's protocol, for this reason.
    Malformed(String),
    /// No reply came in time.
    Timeout,
}

impl Completion {
    /// Returns whether an operation with the function `f` took effect. A query never leaves that open.
    #[must_use]
    pub fn outcome(&self, f: &str) -> Outcome {
        match self {
            Self::Ok(_) => Outcome::Ok,
            _ if Request::is_query(f) || self.error_code().is_some_and(is_definite) => Outcome::Failed,
            _ => Outcome::Unknown,
        }
    }

    /// Returns the code of an error reply.
    #[must_use]
    pub fn error_code(&self) -> Option<u64> {
        if let Self::Error(body) = self { body["code"].as_u64() } else { None }
    }
}

/// Returns a field that Maelstrom's schema does not allow in the successful reply to a request of type `f`.
#[must_use]
pub fn extra_field<'a>(workload: Workload, f: &str, reply: &'a Value) -> Option<&'a str> {
    let result = workload.schema(f).map(|schema| schema.field);
    let is_allowed = |name: &str| matches!(name, "type" | "msg_id" | "in_reply_to") || Some(name) == result;
    reply.as_object()?.keys().map(String::as_str).find(|name| !is_allowed(name))
}

/// Returns the completion that the body of a reply stands for.
#[must_use]
pub fn interpret(workload: Workload, request: &Request, reply: &Value) -> Completion {
    let malformed = |problem: String| Completion::Malformed(format!("{problem}: {}", quote(reply)));
    let is_register_read = workload == Workload::LinKv && request.f == "read";
    let expected_type = format!("{}_ok", request.f);
    if reply["type"] == "error" {
        return match reply["code"].as_u64() {
            // A missing key is an observation, and has to be linearizable like any other.
            Some(KEY_DOES_NOT_EXIST) if is_register_read => Completion::Ok(request.value.clone()),
            Some(_) => Completion::Error(reply.clone()),
            None => malformed("an error must have an integer \"code\"".into()),
        };
    } else if reply["type"] != expected_type {
        return malformed(format!("\"type\" must be \"{expected_type}\" or \"error\""));
    }
    let Some(schema) = workload.schema(request.f) else { return Completion::Ok(request.value.clone()) };
    let Some(value) = reply.get(schema.field).filter(|value| (schema.fits)(value, &request.value)) else {
        return malformed(format!("\"{}\" must be {}", schema.field, schema.shape));
    };
    let mut result = value.clone();
    result.sort_all_objects();
    Completion::Ok(if is_register_read { json!([request.value[0], result]) } else { result })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_reply_of_the_wrong_shape_says_what_was_expected() {
        for (workload, f, reply, expected) in [
            (Workload::Echo, "echo", json!({"type": "echo"}), r#""type" must be "echo_ok" or "error""#),
            (Workload::Broadcast, "read", json!({"type": "read_ok", "value": []}), r#""messages" must be a list"#),
            (Workload::GCounter, "read", json!({"type": "read_ok", "value": "3"}), r#""value" must be an integer"#),
            (Workload::Kafka, "poll", json!({"type": "poll_ok", "msgs": {"0": [1]}}), r#""msgs" must be a map"#),
            (Workload::TxnListAppend, "txn", json!({"type": "txn_ok", "txn": [["r", 1, 5]]}), r#""txn" must be the"#),
            (Workload::TxnRwRegister, "txn", json!({"type": "txn_ok", "txn": []}), r#""txn" must be the"#),
            (Workload::LinKv, "cas", json!({"type": "error"}), "an error must have"),
        ] {
            let request = Request { f, value: json!([["r", 1, null]]), fields: json!({}) };
            let completion = interpret(workload, &request, &reply);
            assert!(matches!(&completion, Completion::Malformed(why) if why.starts_with(expected)), "{completion:?}");
        }
    }
}
