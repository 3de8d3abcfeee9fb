//! The verb and the object of each command. Marks, lists and captions all word a command from this table.

use serde_json::Value;
use sim::{Command, DiskMode, LinkChange, Manual, MessageAct, MessageId, NodeId, ParamKey};
use view::timeline::MarkKind::{self, Fault, Repair, Request};

/// The forms of a verb: "break", "broke", "broken".
#[derive(Clone, Copy)]
pub struct Verb {
    pub imperative: &'static str,
    pub past: &'static str,
    pub participle: &'static str,
}

impl Verb {
    const fn regular(imperative: &'static str, past: &'static str) -> Self {
        Self { imperative, past, participle: past }
    }
}

const CHANGE: Verb = Verb::regular("change", "changed");
pub(super) const CUT: Verb = Verb::regular("cut", "cut");
const HEAL: Verb = Verb::regular("heal", "healed");
const REPAIR: Verb = Verb::regular("repair", "repaired");
const RESET: Verb = Verb::regular("reset", "reset");
const SET: Verb = Verb::regular("set", "set");
const SLOW: Verb = Verb::regular("slow", "slowed");

/// The thing that a command acts on.
#[derive(Clone, Copy)]
pub enum Object<'a> {
    Node(NodeId),
    /// A node's clock, disk or timer.
    Part(NodeId, &'static str),
    Link {
        from: NodeId,
        to: NodeId,
        both: bool,
    },
    AllLinks,
    Sides(&'a [Vec<NodeId>]),
    Message(MessageId),
    Setting(ParamKey, (u64, u64)),
    /// An operation, by its id, at a node.
    Operation(NodeId, &'a str),
    DeliveryByHand,
}

/// A command as a verb and its object.
pub struct Phrase<'a> {
    pub verb: Verb,
    pub object: Object<'a>,
    /// The words after the object: " to tear writes".
    pub complement: &'static str,
    pub kind: MarkKind,
}

impl<'a> Phrase<'a> {
    #[must_use]
    #[warn(clippy::wildcard_enum_match_arm)]
    pub fn of(command: &'a Command<Value>) -> Self {
        let on_node = |verb, node, kind| Self::new(verb, Object::Node(node), kind);
        let on_link = |verb, from, to, both, kind| Self::new(verb, Object::Link { from, to, both }, kind);
        match *command {
            Command::Request { node, ref op } => Self::of_request(node, op),
            Command::Crash(node) => on_node(Verb::regular("crash", "crashed"), node, Fault),
            Command::Restart(node) => on_node(Verb::regular("restart", "restarted"), node, Repair),
            Command::Pause(node) => on_node(Verb::regular("pause", "paused"), node, Fault),
            Command::Resume(node) => on_node(Verb::regular("resume", "resumed"), node, Repair),
            Command::AddNode(node) => on_node(Verb::regular("add", "added"), node, Request),
            Command::RemoveNode(node) => on_node(Verb::regular("remove", "removed"), node, Fault),
            Command::Move { node, .. } => on_node(Verb::regular("move", "moved"), node, Request),

            Command::Cut { from, to, both } => on_link(CUT, from, to, both, Fault),
            Command::Heal { from, to, both } => on_link(HEAL, from, to, both, Repair),
            Command::Hold { from, to, both } => {
                let verb = Verb { imperative: "hold messages on", past: "held the messages on", participle: "held" };
                on_link(verb, from, to, both, Fault)
            }
            Command::Release { from, to, both } => {
                let verb = Verb {
                    imperative: "release messages on",
                    past: "released the messages on",
                    participle: "released",
                };
                on_link(verb, from, to, both, Repair)
            }
            Command::Link { from, to, both, ref change } => {
                let (verb, kind) = link_verb(change);
                on_link(verb, from, to, both, kind)
            }
            Command::HealAll => Self::new(HEAL, Object::AllLinks, Repair),
            Command::Partition(ref groups) => Self::new(Verb::regular("split", "split"), Object::Sides(groups), Fault),
            Command::Message { id, act } => {
                let (verb, kind) = message_verb(act);
                Self::new(verb, Object::Message(id), kind)
            }

            Command::Clock { node, offset_us: 0, drift_ppm: 0 } => {
                Self::new(RESET, Object::Part(node, "clock"), Repair)
            }
            Command::Clock { node, .. } => {
                Self::new(Verb::regular("skew", "skewed"), Object::Part(node, "clock"), Fault)
            }
            Command::Disk { node, mode, .. } => Self::of_disk(node, mode),
            Command::Manual(manual) => match manual {
                Manual::Start => Self::new(Verb::regular("start", "started"), Object::DeliveryByHand, Request),
                Manual::Stop => Self::new(Verb::regular("end", "ended"), Object::DeliveryByHand, Request),
                Manual::Fire { node, .. } => {
                    Self::new(Verb::regular("fire", "fired"), Object::Part(node, "timer"), Request)
                }
            },
            Command::Set { key, value } => Self::new(SET, Object::Setting(key, value), Request),
            _ => unreachable!("clippy reports a command that is missing here"),
        }
    }

    const fn new(verb: Verb, object: Object<'a>, kind: MarkKind) -> Self {
        Self { verb, object, complement: "", kind }
    }

    /// Labs with services share the operations that set a service's failure mode.
    fn of_request(node: NodeId, op: &'a Value) -> Self {
        let (verb, kind) = match operation_id(op) {
            "fails" => (Verb { imperative: "break", past: "broke", participle: "broken" }, Fault),
            "slow" => (SLOW, Fault),
            "works" => (REPAIR, Repair),
            id => return Self::new(Verb::regular("request", "requested"), Object::Operation(node, id), Request),
        };
        Self::new(verb, Object::Node(node), kind)
    }

    const fn of_disk(node: NodeId, mode: DiskMode) -> Self {
        let (verb, complement, kind) = match mode {
            DiskMode::Normal => (REPAIR, "", Repair),
            DiskMode::LoseUnsynced => (SET, " to lose unsynced writes", Fault),
            DiskMode::Torn => (SET, " to tear writes", Fault),
            DiskMode::Slow => (SLOW, "", Fault),
            DiskMode::Full => (Verb::regular("fill", "filled"), "", Fault),
        };
        Self { verb, object: Object::Part(node, "disk"), complement, kind }
    }
}

fn link_verb(change: &LinkChange) -> (Verb, MarkKind) {
    match change {
        _ if change.resets() => (RESET, Repair),
        LinkChange { loss_ppm: Some(1..), .. } => (Verb { past: "added message loss to", ..CHANGE }, Fault),
        LinkChange { latency_us: Some(_), .. } => (Verb { past: "changed the latency of", ..CHANGE }, Fault),
        _ => (CHANGE, Fault),
    }
}

const fn message_verb(act: MessageAct) -> (Verb, MarkKind) {
    match act {
        MessageAct::Drop => (Verb::regular("drop", "dropped"), Fault),
        MessageAct::Hold => (Verb::regular("hold", "held"), Fault),
        MessageAct::Release => (Verb::regular("release", "released"), Repair),
        MessageAct::Duplicate => (Verb::regular("duplicate", "duplicated"), Fault),
        MessageAct::Deliver => (Verb::regular("deliver", "delivered"), Request),
    }
}

/// The id of an operation in JSON form.
#[must_use]
pub fn operation_id(op: &Value) -> &str {
    op.as_str().or_else(|| Some(op.as_object()?.keys().next()?.as_str())).unwrap_or_default()
}
