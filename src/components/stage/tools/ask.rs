//! Asks something of a node, as a client would: the operations that a lab offers, with values to edit.

use lab::commands::ops::{ArgInfo, ArgKind, OpInfo, OpTarget};
use lab::commands::{NamedCommand, NamedOp, OpArg};
use leptos::prelude::*;
use player::{Player, actions};
use view::{Condition, Node};

use crate::playground::{Playground, use_playground};
use crate::reactive::{Memo, RwSignal, StoredValue};

use super::super::super::popover::Popover;
use super::fields::{Choice, Number, Submit, Text, field, on_submit};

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

/// The values of an operation's arguments, as its example has them. The node of an example may not be there.
/// A key starts as `ring_key`, if there is one.
fn values(op: &OpInfo, nodes: &[String], ring_key: Option<&str>) -> Vec<(&'static ArgInfo, Vec<RwSignal<String>>)> {
    let there = |name: &str| {
        let known = nodes.iter().any(|node| node == name);
        field(if known { name.to_owned() } else { nodes.first().cloned().unwrap_or_else(|| name.to_owned()) })
    };
    let args = op.args.iter().map(|arg| {
        let values = match arg.kind {
            ArgKind::Node(name) => vec![there(name)],
            ArgKind::Nodes(names, _) => names.iter().map(|name| there(name)).collect(),
            ArgKind::Number(number, _) => vec![field(number.to_string())],
            ArgKind::Key(text, _) => vec![field(ring_key.unwrap_or(text))],
            ArgKind::Text(text, _) => vec![field(text)],
        };
        (arg, values)
    });
    args.collect()
}

/// The operation with the arguments that the form's fields hold.
fn operation(op: &OpInfo, values: &[(&'static ArgInfo, Vec<RwSignal<String>>)]) -> NamedOp {
    let value = |(arg, texts): &(&'static ArgInfo, Vec<RwSignal<String>>)| match arg.kind {
        ArgKind::Nodes(..) => OpArg::Nodes(texts.iter().map(|text| text.get()).collect()),
        ArgKind::Number(..) => {
            let text = texts[0].get();
            // Validation refuses a text in place of a number.
            text.trim().parse().map_or(OpArg::Text(text), OpArg::Number)
        }
        ArgKind::Node(_) | ArgKind::Key(..) | ArgKind::Text(..) => OpArg::Text(texts[0].get()),
    };
    NamedOp { id: op.id, args: values.iter().map(value).collect() }
}

/// An operation, its arguments, and whom it is asked of.
#[component]
pub fn AskForm(of: Option<String>) -> impl IntoView {
    let playground = use_playground();
    let choices = choices(playground, of.as_deref());
    // Something that needs no election to be over, and changes something, is asked first.
    let first = choices.iter().find(|(op, _)| op.of == OpTarget::Anybody).or(choices.first());
    let chosen = field(first.map_or("", |(op, _)| op.id));
    let names: Vec<(String, String)> = choices.iter().map(|(op, _)| (op.id.to_owned(), op.title.to_owned())).collect();
    let choices = StoredValue::new(choices);
    let servers = StoredValue::new(playground.stage.with_untracked(|stage| {
        stage.nodes.iter().filter(|node| !node.small).map(|node| node.id.clone()).collect::<Vec<_>>()
    }));
    let whom = field("");
    let form = move || {
        let id = chosen.get();
        let Some((op, nodes)) = choices.with_value(|all| all.iter().find(|(op, _)| op.id == id).cloned()) else {
            return ().into_any();
        };
        whom.set(nodes.first().cloned().unwrap_or_default());
        let ring_key = playground.query(Player::ring_key);
        let args = StoredValue::new(servers.with_value(|servers| values(op, servers, ring_key.as_deref())));
        let command = Memo::new(move |_| {
            Some(NamedCommand::Request { node: whom.get(), op: args.with_value(|args| operation(op, args)) })
        });
        let summary = move || {
            let id = whom.get();
            let is_down = playground.stage.with(|stage| stage.nodes.iter().any(|node| node.id == id && is_down(node)));
            if is_down { "This node is down. Restart it to send it a request." } else { op.summary }
        };
        let node = move |name: &'static str, value: RwSignal<String>| {
            let options = Signal::stored(node_options(playground, servers.get_value()));
            view! { <Choice name=name value=value options=options /> }.into_any()
        };
        let fields = args.with_value(|args| {
            let fields = args.iter().map(|(arg, values)| match arg.kind {
                ArgKind::Node(_) => node(arg.name, values[0]),
                ArgKind::Nodes(..) => {
                    let next = values.iter().skip(1).map(|value| node("Then", *value)).collect_view();
                    view! { {node(arg.name, values[0])} {next} }.into_any()
                }
                ArgKind::Number(..) if !arg.value_names.is_empty() => {
                    let option = |(number, name): (i64, &str)| (number.to_string(), name.to_owned());
                    let options: Vec<(String, String)> = arg.choices().into_iter().map(option).collect();
                    view! { <Choice name=arg.name value=values[0] options=Signal::stored(options) /> }.into_any()
                }
                ArgKind::Number(_, (min, max)) => {
                    view! { <Number name=arg.name value=values[0] min=min as f64 max=max as f64 /> }.into_any()
                }
                ArgKind::Key(..) | ArgKind::Text(..) => view! { <Text name=arg.name value=values[0] /> }.into_any(),
            });
            fields.collect_view()
        });
        // The selected node is the only target.
        let targets = of.is_none().then(|| {
            view! { <Choice name="Send to" value=whom options=Signal::stored(node_options(playground, nodes)) /> }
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
