//! What clients have asked and were told. Each client's posts are one key: its value is the newest post, its version their number.

use std::rc::Rc;

use algorithms::bounded::LastN;
use algorithms::client::Origin;
use check::At;
use check::transcript::{CALLS_MAX, Call, Datum};
use sim::{Command, Event, NodeId, Record, World};

use crate::single_leader::{Msg, Node, Note, Posts};

/// The latest operations, without their words.
#[derive(Clone, Debug, Default)]
pub(crate) struct Calls(pub LastN<(Origin, Rc<Call>), CALLS_MAX>);

fn datum(client: NodeId, posts: Option<&Posts>) -> Datum {
    let (value, count) = (posts.map(|posts| posts.newest.number as i64), posts.map_or(0, |posts| posts.count));
    Datum { key: client.0.into(), value, version: Some(count) }
}

impl Calls {
    pub fn observe(&mut self, record: &Record<Node>, world: &World<Node>) {
        let (at, config) = (At::of(record), world.config());
        if let Event::Command(Command::Crash(node) | Command::RemoveNode(node)) = record.event {
            self.end(at, node);
        }
        for (node, note) in record.noted() {
            let Some(client) = world.node(node).and_then(Node::client) else { continue };
            let clients = (config.replicas + 1..config.monitor().0).map(NodeId);
            let data = match note {
                Note::Posted { .. } => vec![datum(node, client.posted.as_ref())],
                Note::Saw { .. } => clients.map(|of| datum(of, client.feed.get(&of))).collect(),
                _ => continue,
            };
            if let Some(call) = self.end(at, node) {
                (call.data, call.answered) = (data, true);
            }
        }
        for (_, msg) in record.sent(world) {
            let (Msg::Post(origin) | Msg::Read { origin, .. }) = *msg else { continue };
            let (client, writes) = (origin.client, matches!(msg, Msg::Post(_)));
            if self.0.iter().rfind(|(last, _)| last.client == client).is_none_or(|(last, _)| *last < origin) {
                let post = Datum { key: client.0.into(), value: Some(origin.number as i64), version: None };
                let data = if writes { vec![post] } else { Vec::new() };
                let call = Call { client, writes, data, asked: at, ended: None, answered: false, words: String::new() };
                self.0.push((origin, Rc::new(call)));
            }
        }
    }

    /// Ends what a client has under way.
    fn end(&mut self, at: At, client: NodeId) -> Option<&mut Call> {
        let (_, call) = self.0.iter_mut().rfind(|(_, call)| call.client == client && call.ended.is_none())?;
        let call = Rc::make_mut(call);
        call.ended = Some(at);
        Some(call)
    }
}
