//! Follows each add to a set or counter, so that a violation can say what became of the value that is missing.

use std::collections::BTreeSet;
use std::rc::Rc;

use check::{Names, Reason};
use histories::Completion;
use serde_json::Value;
use sim::{Command, Event, NodeId, Record, Set, World};

use super::super::{Msg, Node, Note, Workload};

/// The number of latest adds that messages are searched for.
const FOLLOWED_MAX: usize = 64;

/// How far an element has come from the node that took it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::own_node) enum Fate {
    /// No message has listed it. A script that encodes its values in another way looks the same.
    Kept,
    /// A message has listed it, but none of those has arrived.
    Sent,
    /// Another node has received it, or it is no longer followed.
    Forwarded,
}

/// A client's `add` or `broadcast`.
#[derive(Clone, Copy, Debug)]
pub(in crate::own_node) struct Add {
    /// The element or the delta.
    pub value: i64,
    pub server: NodeId,
    pub fate: Fate,
    /// The step of the server's first crash while it alone had the element.
    pub crash_step: Option<u64>,
    /// The time of the acknowledgment.
    pub acknowledged_us: Option<u64>,
    client: NodeId,
    /// The steps of the request, its arrival, the first message that lists it, and the acknowledgment.
    invoked_step: u64,
    received_step: Option<u64>,
    sent_step: Option<u64>,
    acknowledged_step: Option<u64>,
}

impl Add {
    /// Says what its server did after acknowledging it, if that is why nobody else has it: "crashed, and never forwarded it".
    pub const fn mishap(&self) -> Option<&'static str> {
        match (self.fate, self.crash_step.is_some()) {
            (Fate::Kept, true) => Some("crashed, and never forwarded it"),
            (Fate::Kept, false) => Some("and never forwarded it"),
            (Fate::Sent, true) => Some("crashed, and never resent it after a lost message"),
            (Fate::Sent, false) => Some("and every message with it was lost"),
            (Fate::Forwarded, _) => None,
        }
    }

    pub fn explain_loss(&self, reader: NodeId, names: &Names) -> Reason {
        let (value, server, at_ms) = (self.value, names.of(self.server), self.acknowledged_us.unwrap_or(0) / 1_000);
        let time = format!("{}.{:03} s", at_ms / 1_000, at_ms % 1_000);
        let mishap = self.mishap().filter(|_| reader != self.server);
        let story = match mishap {
            Some(mishap) => format!(": {server} acknowledged it at {time}, {mishap}"),
            None => format!(", although {server} acknowledged it at {time}"),
        };
        let steps =
            [Some(self.invoked_step), self.received_step, self.sent_step, self.acknowledged_step, self.crash_step];
        Reason::new(format!("{value} is missing from {}’s final read{story}", names.of(reader)))
            .blames([if mishap.is_some() { self.server } else { reader }])
            .involves([self.server, reader])
            .cites(steps.into_iter().flatten())
    }
}

#[derive(Clone, Debug, Default)]
pub(in crate::own_node) struct Trail {
    /// In the order of their requests. Clients stop after a few thousand.
    pub adds: Rc<Vec<Add>>,
    /// The first element that a final read lacked, and the node that was read.
    pub first_loss: Option<(Add, NodeId)>,
    /// The elements that a final read has lacked.
    pub lost: Set<i64>,
}

/// Returns the integers in a message, apart from its ids.
fn integers(msg: &Msg) -> Vec<i64> {
    let (mut open, mut found) = (vec![serde_json::from_str(&msg.body).unwrap_or_default()], Vec::new());
    while let Some(value) = open.pop() {
        match value {
            Value::Array(items) => open.extend(items),
            Value::Object(fields) => {
                for (name, field) in fields.into_iter().filter(|(name, _)| name != "msg_id" && name != "in_reply_to") {
                    found.extend(name.parse::<i64>());
                    open.push(field);
                }
            }
            Value::String(text) => found.extend(text.parse::<i64>()),
            other => found.extend(other.as_i64()),
        }
    }
    found
}

impl Trail {
    pub fn observe(&mut self, record: &Record<Node>, world: &World<Node>) {
        let (config, step) = (world.config(), record.step);
        for (client, note) in record.noted() {
            match note {
                Note::Invoked(invocation) if let Some(value) = invocation.value.as_i64() => {
                    let is_set = matches!(config.workload, Workload::Broadcast | Workload::GSet);
                    let adds = Rc::make_mut(&mut self.adds);
                    if let Some(old) = adds.len().checked_sub(FOLLOWED_MAX) {
                        adds[old].fate = Fate::Forwarded;
                    }
                    adds.push(Add {
                        value,
                        server: invocation.server,
                        fate: if is_set && config.servers > 1 { Fate::Kept } else { Fate::Forwarded },
                        crash_step: None,
                        acknowledged_us: None,
                        client,
                        invoked_step: step,
                        received_step: None,
                        sent_step: None,
                        acknowledged_step: None,
                    });
                }
                Note::Completed(invocation, Completion::Ok(_), _) if invocation.value.is_i64() => {
                    if let Some(add) = Rc::make_mut(&mut self.adds).iter_mut().rfind(|add| add.client == client) {
                        (add.acknowledged_us, add.acknowledged_step) = (Some(record.time_us), Some(step));
                    }
                }
                _ => {}
            }
        }
        match &record.event {
            Event::Deliver { id, .. } if config.is_client(id.from) => {
                self.update(id.to, |add| record.cause == Some(add.invoked_step), |add| add.received_step = Some(step));
            }
            Event::Deliver { id, msg } if id.from != id.to && !config.is_client(id.to) && self.follows(id.from) => {
                let listed = integers(msg);
                self.update(id.from, |add| listed.contains(&add.value), |add| add.fate = Fate::Forwarded);
            }
            Event::Command(Command::Crash(node)) => {
                let is_first = |add: &Add| add.received_step.is_some() && add.crash_step.is_none();
                self.update(*node, is_first, |add| add.crash_step = Some(step));
            }
            _ => {}
        }
        for (id, msg) in record.sent(world) {
            if id.from != id.to && !config.is_client(id.to) && self.follows(id.from) {
                let listed = integers(msg);
                let is_new =
                    |add: &Add| add.fate == Fate::Kept && add.received_step.is_some() && listed.contains(&add.value);
                self.update(id.from, is_new, |add| (add.fate, add.sent_step) = (Fate::Sent, Some(step)));
            }
        }
    }

    /// The latest elements that no other node has received.
    pub fn unforwarded(&self) -> impl Iterator<Item = &Add> {
        self.adds[self.adds.len().saturating_sub(FOLLOWED_MAX)..].iter().filter(|add| add.fate != Fate::Forwarded)
    }

    fn follows(&self, server: NodeId) -> bool {
        self.unforwarded().any(|add| add.server == server)
    }

    /// Changes some of a server's unforwarded elements.
    fn update(&mut self, server: NodeId, selects: impl Fn(&Add) -> bool, change: impl Fn(&mut Add)) {
        for index in self.adds.len().saturating_sub(FOLLOWED_MAX)..self.adds.len() {
            let add = &self.adds[index];
            if add.server == server && add.fate != Fate::Forwarded && selects(add) {
                change(&mut Rc::make_mut(&mut self.adds)[index]);
            }
        }
    }

    pub fn acknowledged(&self) -> impl Iterator<Item = &Add> {
        self.adds.iter().filter(|add| add.acknowledged_us.is_some())
    }

    /// Returns the acknowledged elements that a read of a set lacks.
    pub fn missing_from(&self, read: &Value) -> Vec<Add> {
        let Some(members) = read.as_array() else { return Vec::new() };
        let members: BTreeSet<i64> = members.iter().filter_map(Value::as_i64).collect();
        self.acknowledged().filter(|add| !members.contains(&add.value)).copied().collect()
    }

    /// Counts the elements that a final read lacks as lost, and returns the first.
    pub fn check_final_read(&mut self, server: NodeId, read: &Value) -> Option<Add> {
        let missing = self.missing_from(read);
        self.lost.extend(missing.iter().map(|add| add.value));
        let first = *missing.first()?;
        self.first_loss.get_or_insert((first, server));
        Some(first)
    }
}
