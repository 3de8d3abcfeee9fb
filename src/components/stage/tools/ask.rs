//! The form that sends a request to a node: one of the lab's operations, with its arguments.

use lab::commands::ops::{ArgInfo, ArgKind, OpInfo, OpTarget};
use lab::commands::{NamedCommand, NamedOp, OpArg};
use leptos::prelude::*;
use player::{Player, actions};
use view::{Condition, Node};

use crate::playground::{Playground, use_playground};
use crate::reactive::{Memo, RwSignal, StoredValue};

use super::fields::{Choice, Number, Submit, Text, field, fixed_options, on_submit};
use crate::components::popover::Popover;

/// A button with the form for one node.
#[component]
pub fn Ask(of: String) -> impl IntoView {
    let of = StoredValue::new(of);
    view! {
        <Popover name="Request">
            <AskForm of=Some(of.get_value()) />
        </Popover>
    }
    .into_any()
}

/// Whether any node accepts an operation.
pub fn any_request(playground: Playground) -> bool {
    !choices(playground, None).is_empty()
}

/// Lists the operations, each with the ids of the nodes that accept it. The first of them is the default.
fn choices(playground: Playground, of: Option<&str>) -> Vec<(&'static OpInfo, Vec<String>)> {
    let targets = |op: &OpInfo, nodes: &[Node]| -> Vec<String> {
        let accepts = |node: &&Node| of.is_none_or(|of| of == node.id) && actions::accepts(node, op);
        let mut targets: Vec<&Node> = nodes.iter().filter(accepts).collect();
        // A crashed node takes no request. A client retries and finds the right server, so it comes before the servers.
        targets.sort_by_key(|node| (is_down(node), !node.small));
        targets.into_iter().map(|node| node.id.clone()).collect()
    };
    let ops = playground.lab.get_untracked().ops.iter();
    let all = ops.map(|op| (op, playground.stage.with_untracked(|stage| targets(op, &stage.nodes))));
    all.filter(|(_, targets)| !targets.is_empty()).collect()
}

fn is_down(node: &Node) -> bool {
    node.condition == Condition::Crashed
}

/// Pairs node ids with their names on the stage. [`Choice`] itself puts a custom name in place of an id.
fn node_options(playground: Playground, ids: Vec<String>) -> Vec<(String, String)> {
    let label = |id: &str| {
        playground.stage.with_untracked(|stage| match stage.nodes.iter().position(|node| node.id == id) {
            Some(index) if !stage.nodes[index].is_renamed => stage.name(index).to_owned(),
            _ => id.to_owned(),
        })
    };
    ids.into_iter().map(|id| (id.clone(), label(&id))).collect()
}

/// An argument in the form. A list of nodes has several fields.
struct Argument {
    info: &'static ArgInfo,
    fields: Vec<RwSignal<String>>,
}

impl Argument {
    /// Starts with the operation's example. The first server replaces a missing node, and `ring_key` replaces a key.
    fn new(info: &'static ArgInfo, servers: &[String], ring_key: Option<&str>) -> Self {
        let node_field = |example: &str| {
            let server = servers.iter().find(|id| *id == example).or(servers.first());
            field(server.map_or(example, String::as_str))
        };
        let fields = match info.kind {
            ArgKind::Node(name) => vec![node_field(name)],
            ArgKind::Nodes(names, _) => names.iter().map(|name| node_field(name)).collect(),
            ArgKind::Number(number, _) => vec![field(number.to_string())],
            ArgKind::Key(text, _) => vec![field(ring_key.unwrap_or(text))],
            ArgKind::Text(text, _) => vec![field(text)],
        };
        Self { info, fields }
    }

    fn value(&self) -> OpArg {
        match self.info.kind {
            ArgKind::Nodes(..) => OpArg::Nodes(self.fields.iter().map(|field| field.get()).collect()),
            ArgKind::Number(..) => {
                let text = self.fields[0].get();
                // Validation refuses a text in place of a number.
                text.trim().parse().map_or(OpArg::Text(text), OpArg::Number)
            }
            ArgKind::Node(_) | ArgKind::Key(..) | ArgKind::Text(..) => OpArg::Text(self.fields[0].get()),
        }
    }

    fn view(&self, playground: Playground, servers: &[String]) -> AnyView {
        let name = self.info.name;
        let value = self.fields[0];
        let node_choice = |name: &'static str, value: RwSignal<String>| {
            let options = Signal::stored(node_options(playground, servers.to_vec()));
            view! { <Choice name value options /> }.into_any()
        };

        match self.info.kind {
            ArgKind::Node(_) => node_choice(name, value),
            ArgKind::Nodes(..) => {
                let rest = self.fields[1..].iter().map(|value| node_choice("Then", *value)).collect_view();
                view! { {node_choice(name, value)} {rest} }.into_any()
            }
            ArgKind::Number(..) if !self.info.value_names.is_empty() => {
                view! { <Choice name value options=fixed_options(&self.info.choices()) /> }.into_any()
            }
            ArgKind::Number(_, (min, max)) => view! { <Number name value min=min as f64 max=max as f64 /> }.into_any(),
            ArgKind::Key(..) | ArgKind::Text(..) => view! { <Text name value /> }.into_any(),
        }
    }
}

/// An operation, its arguments and its target.
#[component]
pub fn AskForm(of: Option<String>) -> impl IntoView {
    let playground = use_playground();
    let choices = choices(playground, of.as_deref());
    // An operation that any node accepts works before there is a leader, so it is the default.
    let first = choices.iter().find(|(op, _)| op.of == OpTarget::Anybody).or(choices.first());
    let chosen = field(first.map_or("", |(op, _)| op.id));
    let names: Vec<(String, String)> = choices.iter().map(|(op, _)| (op.id.to_owned(), op.title.to_owned())).collect();
    let choices = StoredValue::new(choices);
    let servers: Vec<String> = playground
        .stage
        .with_untracked(|stage| stage.nodes.iter().filter(|node| !node.small).map(|node| node.id.clone()).collect());

    let target = field("");
    let form = move || {
        let id = chosen.get();
        let Some((op, nodes)) = choices.with_value(|all| all.iter().find(|(op, _)| op.id == id).cloned()) else {
            return ().into_any();
        };
        target.set(nodes.first().cloned().unwrap_or_default());

        let ring_key = playground.query(Player::ring_key);
        let args: Vec<_> = op.args.iter().map(|info| Argument::new(info, &servers, ring_key.as_deref())).collect();
        let fields = args.iter().map(|arg| arg.view(playground, &servers)).collect_view();
        let command = Memo::new(move |_| {
            let op = NamedOp { id: op.id, args: args.iter().map(Argument::value).collect() };
            Some(NamedCommand::Request { node: target.get(), op })
        });

        let summary = move || {
            let id = target.get();
            let is_down = playground.stage.with(|stage| stage.nodes.iter().any(|node| node.id == id && is_down(node)));
            if is_down { "This node is down. Restart it to send it a request." } else { op.summary }
        };
        // The selected node is the only target.
        let targets = of.is_none().then(|| {
            view! { <Choice name="Send to" value=target options=Signal::stored(node_options(playground, nodes)) /> }
        });
        view! {
            <form on:submit=on_submit(command)>
                <div class="fields">
                    {fields}
                    {targets}
                </div>
                <p class="small">{move || summary().to_owned()}</p>
                <div class="row">
                    <Submit name=op.title command />
                </div>
            </form>
        }
        .into_any()
    };

    view! {
        <div class="fields">
            <Choice name="Operation" value=chosen options=Signal::stored(names) />
        </div>
        {form}
    }
    .into_any()
}
