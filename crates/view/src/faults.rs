//! The faults on a stage, in words.

use crate::stage::{Condition, Stage};

/// Describes the nodes that are down or paused and the links that do not work, if there are any.
#[must_use]
pub fn describe(stage: &Stage) -> Option<String> {
    let in_condition = |condition, state| {
        nodes_are(stage, (0..stage.nodes.len()).filter(|&node| stage.nodes[node].condition == condition), state)
    };
    let sentences =
        [in_condition(Condition::Crashed, "down"), in_condition(Condition::Paused, "paused"), network(stage)];
    sentences.into_iter().flatten().reduce(|all, next| format!("{all} {next}"))
}

fn name(stage: &Stage, node: usize) -> &str {
    let node = &stage.nodes[node];
    let is_unique = stage.nodes.iter().filter(|other| other.identity.name == node.identity.name).count() == 1;
    if is_unique { &node.identity.name } else { &node.id }
}

fn nodes_are(stage: &Stage, nodes: impl Iterator<Item = usize>, state: &str) -> Option<String> {
    let nodes: Vec<usize> = nodes.collect();
    Some(match nodes[..] {
        [] => return None,
        [only] => format!("{} is {state}.", name(stage, only)),
        [first, second] => format!("{} and {} are {state}.", name(stage, first), name(stage, second)),
        _ => format!("{} nodes are {state}.", nodes.len()),
    })
}

fn network(stage: &Stage) -> Option<String> {
    match stage.sides.count() {
        0 => links(stage),
        2 if stage.sides.bridges().next().is_none() => {
            let smaller = (0..2).min_by_key(|&side| stage.sides.members(side).count())?;
            nodes_are(stage, stage.sides.members(smaller), "cut off from the rest")
        }
        count => Some(format!("The network is split into {count} sides.")),
    }
}

fn links(stage: &Stage) -> Option<String> {
    let broken: Vec<_> = stage.links.iter().filter(|link| !link.up() || link.held).collect();
    let state = match broken.iter().filter(|link| link.up()).count() {
        0 => "cut",
        held if held == broken.len() => "held",
        _ => "cut or held",
    };
    Some(match broken[..] {
        [] => return None,
        [only] => {
            let way = if only.forward == only.backward { "" } else { " one way" };
            format!("The link between {} and {} is {state}{way}.", name(stage, only.a), name(stage, only.b))
        }
        _ => format!("{} links are {state}.", broken.len()),
    })
}
