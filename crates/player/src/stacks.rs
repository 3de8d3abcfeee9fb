//! Applies a command on a drawn link to all replicas that its cards stand for.

use lab::commands::{LinkRef, NamedCommand};
use view::Stage;

/// Repeats a link's command for each pair of replicas. Any other command stays as it is.
pub(crate) fn expand(stage: &Stage, mut command: NamedCommand) -> Vec<NamedCommand> {
    let replicas = |id: &str| Some(&stage.nodes[stage.card_nodes(stage.nodes.iter().position(|node| node.id == id)?)]);
    let Some((senders, receivers)) =
        link_of(&mut command).and_then(|link| replicas(&link.from).zip(replicas(&link.to)))
    else {
        return vec![command];
    };
    let mut commands = Vec::new();
    for from in senders {
        for to in receivers {
            if let Some(link) = link_of(&mut command) {
                (link.from, link.to) = (from.id.clone(), to.id.clone());
            }
            commands.push(command.clone());
        }
    }
    commands
}

const fn link_of(command: &mut NamedCommand) -> Option<&mut LinkRef> {
    use NamedCommand::{Cut, Heal, Hold, Link, Release};
    match command {
        Cut(link) | Heal(link) | Hold(link) | Release(link) | Link(link, _) => Some(link),
        _ => None,
    }
}
