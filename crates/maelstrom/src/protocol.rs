//! Maelstrom's wire format: one JSON message per line.

use std::rc::Rc;

use checkers::quote;
use serde_json::{Value, json};
use sim::{Named, NodeId};

use crate::settings::Test;

/// A message on the simulated network.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Message {
    /// The sender that the message names. A node that forwards a request may keep its client here.
    pub src: NodeId,
    pub body: Rc<Value>,
}

impl Named for Message {
    fn name(&self) -> &'static str {
        "message"
    }
}

impl Message {
    pub fn new(src: NodeId, body: Value) -> Self {
        Self { src, body: Rc::new(body) }
    }

    /// Parses a line that a node printed, and returns its destination and message.
    pub fn parse(line: &str, test: &Test) -> Result<(NodeId, Self), String> {
        let not_a_message =
            |why: &str| format!("is not a message ({why}); stdout is for messages only, so log to stderr");
        let mut json: Value = serde_json::from_str(line)
            .map_err(|error| not_a_message(&format!("not JSON at column {}", error.column())))?;
        if !json["body"].is_object() {
            return Err(not_a_message("it has no object \"body\""));
        }
        let address = |field: &str| {
            let name = json[field].as_str().ok_or_else(|| not_a_message(&format!("it has no string \"{field}\"")))?;
            test.find(name).ok_or_else(|| {
                format!("has the \"{field}\" {}, but no node, client or service has that name", quote(&json[field]))
            })
        };
        let (src, dest) = (address("src")?, address("dest")?);
        Ok((dest, Self::new(src, json["body"].take())))
    }

    /// Returns the message as a node receives it. `id` is unique within a test.
    pub fn to_json(&self, id: u64, dest: NodeId, test: &Test) -> Value {
        json!({"id": id, "src": test.name(self.src), "dest": test.name(dest), "body": *self.body})
    }
}
