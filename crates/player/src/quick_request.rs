//! The request that a selected node offers in one step: a button, with a field if the operation needs a value.

use lab::commands::ops::{ArgInfo, ArgKind, OpFault, OpInfo, OpTarget};
use lab::commands::{NamedCommand, NamedOp, OpArg};
use lab::info::scenario::Store;
use view::scene::NodeKind;
use view::{Node, Stage};

use crate::{Player, Side};

/// The name of the argument that says which key an operation is about.
const KEY: &str = "Key";

/// An operation of one node, with all arguments filled in but at most one.
#[derive(Clone, Debug)]
pub struct QuickRequest {
    pub op: &'static OpInfo,
    pub field: Option<QuickField>,
    node: String,
    /// The key that comes before the field's value, if the operation takes one.
    key: Option<OpArg>,
}

/// The argument that the reader types.
#[derive(Clone, Debug)]
pub struct QuickField {
    pub arg: &'static ArgInfo,
    /// The key that it writes, as the stage names it.
    pub key_name: Option<String>,
    /// Its initial text.
    pub example: String,
}

impl QuickRequest {
    /// The lab's write if the node takes it, or else the node's first operation. There is none if that is a fault, needs more
    /// than one typed value, or is already one of the lab's own buttons. Nor has a reader one: a node with a button for reads.
    pub fn of(player: &Player, id: &str) -> Option<Self> {
        let run = player.run(Side::First);
        let lab = run.session().run_as_opened().entry.info;
        let node = run.stage().nodes.iter().find(|node| node.id == id)?;

        let actions = run.session().lab_actions(id);
        let has_button = |wanted: &str| {
            let is_wanted =
                |command: &NamedCommand| matches!(command, NamedCommand::Request { op, .. } if op.id == wanted);
            actions.iter().any(|action| action.commands.iter().any(is_wanted))
        };
        if lab.scenario.store.is_some_and(|store| has_button(store.read)) {
            return None;
        }

        let mut ops = lab.ops.iter().filter(|op| is_meant_for(node, op, run.stage()));
        let write = lab.scenario.store.and_then(|store| Some((ops.clone().find(|op| op.id == store.write)?, store)));
        let request = match write {
            Some((op, store)) => Self::new(player, id, op, Some(store)),
            None => Self::new(player, id, ops.next()?, None),
        }?;

        (request.op.fault == OpFault::Never && !has_button(request.op.id)).then_some(request)
    }

    /// The read that goes with a node's write, as a command. It asks for the same key.
    pub fn read(player: &Player, id: &str) -> Option<NamedCommand> {
        let run = player.run(Side::First);
        let lab = run.session().run_as_opened().entry.info;
        let node = run.stage().nodes.iter().find(|node| node.id == id)?;
        let store = lab.scenario.store?;
        let op = lab.ops.iter().find(|op| op.id == store.read && is_meant_for(node, op, run.stage()))?;

        let args = match op.args {
            [] => Vec::new(),
            [key] if key.name == KEY => vec![initial_value(player, key)?],
            _ => return None,
        };
        Some(NamedCommand::Request { node: id.to_owned(), op: NamedOp { id: op.id, args } })
    }

    fn new(player: &Player, node: &str, op: &'static OpInfo, store: Option<Store>) -> Option<Self> {
        let (key, arg) = match op.args {
            [] => return Some(Self { op, field: None, node: node.to_owned(), key: None }),
            [arg] => (None, arg),
            [key, arg] if key.name == KEY => (Some((key, initial_value(player, key)?)), arg),
            _ => return None,
        };

        let key_name = match &key {
            None if arg.name == KEY => None,
            None => store.and_then(|store| store.keys.first()).map(|name| (*name).to_owned()),
            Some((key, value)) => Some(name_of(key, value)),
        };
        let field = QuickField { arg, key_name, example: text_of(&initial_value(player, arg)?) };
        Some(Self { op, field: Some(field), node: node.to_owned(), key: key.map(|(_, value)| value) })
    }

    /// The command for the field's text, or a sentence that says what the field takes.
    pub fn command(&self, text: &str) -> Result<NamedCommand, String> {
        let value = self.field.as_ref().map(|field| parse(field.arg, text)).transpose()?;
        let op = NamedOp { id: self.op.id, args: self.key.iter().cloned().chain(value).collect() };
        Ok(NamedCommand::Request { node: self.node.clone(), op })
    }
}

/// Servers accept their clients' operations too, but the reader should ask a client.
fn is_meant_for(node: &Node, op: &OpInfo, stage: &Stage) -> bool {
    let is_client = |node: &Node| node.small || node.identity.kind == NodeKind::Client;
    let is_for_clients =
        op.of == OpTarget::Anybody && stage.nodes.iter().any(|other| is_client(other) && accepts(other, op));
    accepts(node, op) && (is_client(node) || !is_for_clients)
}

/// The key that the ring looks up, or else an argument's example. Nodes have none, because they are chosen and not typed.
fn initial_value(player: &Player, arg: &ArgInfo) -> Option<OpArg> {
    match arg.kind {
        ArgKind::Key(..) if let Some(key) = player.ring_key() => Some(OpArg::Text(key)),
        ArgKind::Number(number, _) => Some(OpArg::Number(number)),
        ArgKind::Key(text, _) | ArgKind::Text(text, _) => Some(OpArg::Text(text.to_owned())),
        ArgKind::Node(_) | ArgKind::Nodes(..) => None,
    }
}

fn text_of(value: &OpArg) -> String {
    match value {
        OpArg::Number(number) => number.to_string(),
        OpArg::Text(text) => text.clone(),
        OpArg::Nodes(names) => names.join(", "),
    }
}

/// A value as the stage names it.
fn name_of(arg: &ArgInfo, value: &OpArg) -> String {
    let named = arg.choices().into_iter().find(|(number, _)| *value == OpArg::Number(*number));
    named.map_or_else(|| text_of(value), |(_, name)| name.to_owned())
}

fn parse(arg: &ArgInfo, text: &str) -> Result<OpArg, String> {
    let text = if arg.typed { text } else { text.trim() };
    let value = match arg.kind {
        ArgKind::Number(_, (min, max)) => text.parse().ok().filter(|it| (min..=max).contains(it)).map(OpArg::Number),
        ArgKind::Key(_, most) if (1..=most).contains(&text.len()) => Some(OpArg::Text(text.to_owned())),
        ArgKind::Text(_, most) if (1..=most).contains(&text.chars().count()) => Some(OpArg::Text(text.to_owned())),
        _ => None,
    };
    value.ok_or_else(|| format!("Enter {}.", arg.describe()))
}

/// Whether an operation can be sent to a node.
pub fn accepts(node: &Node, op: &OpInfo) -> bool {
    (op.of == OpTarget::Anybody || !node.small) && op.can_be_sent_to(&node.id)
}
