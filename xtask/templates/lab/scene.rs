//! The stage: each replica's value, and the values on their way. The module `view::scene` lists all the parts that a scene can have.

use lab::prelude::*;

use super::Msg;
use super::lab::CounterLab;

#[derive(Clone)]
pub(super) struct CounterScene;

impl SceneModel<CounterLab> for CounterScene {
    fn identity(&self, _: NodeId, _: &Names) -> Identity {
        Identity::new("Replica", NodeKind::Database)
    }

    fn scene(&self, context: LabContext<'_, CounterLab>) -> Scene {
        Scene {
            flow: Flow::Mesh,
            cards: context.world.node_ids().map(|node| card(node, context)).collect(),
            controls: vec![Control::slider("increment-ms", "Increment every", (50, 1_000), 50)],
            ..Scene::default()
        }
    }

    fn label(&self, Msg::Gossip(value): &Msg, _: &Names) -> Option<MessageLabel> {
        Some(MessageLabel::new(format!("value {value}")))
    }

    fn callout(&self, context: LabContext<'_, CounterLab>) -> Option<Finding> {
        let node = context.world.node_ids().find(|&node| went_back(node, context))?;
        Some(Finding::at(node, "went-back", "This value went back.", "The replica has sent a larger one before."))
    }
}

fn card(node: NodeId, context: LabContext<'_, CounterLab>) -> Card {
    let value = context.world.node(node).map(|replica| replica.value);

    // The row stays while the replica is down, so that the layout does not change.
    let row = Row::new("Value", value.map(|value| value.to_string()).unwrap_or_default());
    let rows = vec![row.mark_if(went_back(node, context), Mark::Wrong)];
    Card { rows, hue: value.and_then(hue), ..Card::new(node.index(), 0).role("replica") }
}

fn went_back(node: NodeId, LabContext { world, oracle, .. }: LabContext<'_, CounterLab>) -> bool {
    world.node(node).is_some_and(|replica| Some(replica.value) < oracle.highest_sent(node))
}
