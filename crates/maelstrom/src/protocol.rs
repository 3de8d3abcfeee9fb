//! Maelstrom's wire format: one JSON message per line.

use std::rc::Rc;

use histories::quote;
use serde_json::{Value, json};
use sim::{Named, NodeId};

use crate::numbers;
use crate::settings::Test;

/// A message on the simulated network.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Message {
    /// The sender that the message names. A node that forwards a request may keep its client here.
    pub src: NodeId,
    /// The node that really sent a message whose `src` is a client.
    pub forwarder: Option<NodeId>,
    /// The body for services and clients. Integers beyond 64 bits are [wrapped](numbers).
    pub body: Rc<Value>,
    /// The body for nodes, with each number as its sender wrote it.
    text: Rc<str>,
}

impl Named for Message {
    fn name(&self) -> &'static str {
        "message"
    }
}

impl Message {
    pub fn new(src: NodeId, mut body: Value) -> Self {
        let text = numbers::unwrap_text(&body.to_string()).into();
        numbers::unwrap_doubles(&mut body);
        Self { src, forwarder: None, body: Rc::new(body), text }
    }

    /// Parses a line that a node printed, and returns its destination and message.
    pub fn parse(line: &str, test: &Test) -> Result<(NodeId, Self), String> {
        let not_a_message =
            |why: &str| format!("is not a message ({why}); stdout is for messages only, so log to stderr");
        let mut json = numbers::parse_wrapped(line)
            .map_err(|error| not_a_message(&format!("not JSON at column {}", error.column())))?;
        if !json["body"].is_object() {
            return Err(not_a_message("it has no object \"body\""));
        }
        if json["src"].is_null() || json["src"] == "" {
            return Err(
                "has no \"src\"; a peer's message can arrive right after init, so finish handling init first".into()
            );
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
    pub fn to_json(&self, id: u64, dest: NodeId, test: &Test) -> String {
        let [src, dest] = [self.src, dest].map(|address| json!(test.name(address)));
        format!(r#"{{"id":{id},"src":{src},"dest":{dest},"body":{}}}"#, self.text)
    }
}

#[cfg(test)]
mod tests {
    use histories::Service;

    use super::*;

    fn parse(body: &str) -> Message {
        Message::parse(&format!(r#"{{"src":"n1","dest":"n2","body":{body}}}"#), &Test::default()).unwrap().1
    }

    #[test]
    fn nodes_get_numbers_as_they_were_written() {
        let body = r#"{"a":[1700000000.0140421,-1180591620717411303425,1.50,1E+2,-0,7,"\"1.50\\",true]}"#;
        let expected = format!(r#"{{"id":1,"src":"n1","dest":"n2","body":{body}}}"#);
        assert_eq!(parse(body).to_json(1, NodeId(1), &Test::default()), expected);
    }

    #[test]
    fn services_store_and_compare_numbers_exactly() {
        let mut service = Service::named("lin-kv");
        let mut ask = |body: &str| Message::new(NodeId(0), service.handle(0, &parse(body).body, |low, _| low)).text;
        let value = "[1700000000.0140421,1180591620717411303425]";
        ask(&format!(r#"{{"type":"write","key":1,"value":{value}}}"#));
        assert!(ask(r#"{"type":"read","key":1}"#).contains(value));
        let cas = |from: String| format!(r#"{{"type":"cas","key":1,"from":{from},"to":0}}"#);
        assert!(ask(&cas(value.replace("425", "426"))).contains(&format!("current value {value} is not")));
        assert!(ask(&cas(value.replace(',', "0,"))).contains("cas_ok"));
    }

    #[test]
    fn a_missing_source_points_to_init() {
        let problem = Message::parse(r#"{"src":null,"dest":"n2","body":{}}"#, &Test::default()).unwrap_err();
        assert!(problem.ends_with("finish handling init first"));
    }
}
