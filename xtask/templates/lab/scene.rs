//! The stage: each replica's value, and the values on their way. docs/WRITING-A-LAB.md lists all the parts that a scene can have.

use lab::prelude::*;

use super::lab::{CounterLab, INFO};
use super::{Msg, Replica};

#[derive(Clone)]
pub(super) struct CounterScene {
    /// The difference between the highest and the lowest value.
    spread: Level,
}

impl CounterScene {
    pub fn new() -> Self {
        Self { spread: Level::new(Pace::of(&INFO).window_us) }
    }
}

/// The values of the replicas that are up.
fn values(world: &World<Replica>) -> impl Iterator<Item = u64> {
    world.node_ids().filter_map(|id| world.node(id)).map(|replica| replica.value)
}

impl SceneModel<CounterLab> for CounterScene {
    fn observe(&mut self, record: &Record<Replica>, context: LabContext<'_, CounterLab>) {
        let (lowest, highest) = (values(context.world).min(), values(context.world).max());
        self.spread.set(record.time_us, highest.unwrap_or(0) - lowest.unwrap_or(0));
    }

    fn identity(&self, _: NodeId, _: &Names) -> Identity {
        Identity::new("Replica", NodeKind::Database)
    }

    fn scene(&self, LabContext { world, oracle, .. }: LabContext<'_, CounterLab>) -> Scene {
        let highest = values(world).max();
        let value = |id: NodeId| world.node(id).map(|replica| replica.value);
        let went_back = |id: NodeId| value(id).is_some_and(|value| Some(value) < oracle.highest_sent(id));
        let card = |id: NodeId| {
            // The row stays while the replica is down, so that the layout does not change.
            let row = Row::new("Value", value(id).map(|value| value.to_string()).unwrap_or_default());
            let row = row.mark_if(value(id) < highest, Mark::Stale).mark_if(went_back(id), Mark::Wrong);
            let card = Card::new(id.index(), 0).role("replica");
            Card { rows: vec![row], hue: value(id).and_then(hue), ..card }
        };
        let callout = world.node_ids().find(|&id| went_back(id)).map(|id| {
            Callout::new(Target::Node(id.index()), "This value went back.", "The replica has sent a larger one before.")
        });
        Scene {
            flow: Flow::Mesh,
            cards: world.node_ids().map(card).collect(),
            callout,
            headlines: vec![self.spread.headline("Highest minus lowest", world.time_us())],
            controls: vec![Control::slider("increment-ms", "Increment every", (50, 1_000), 50)],
            ..Scene::default()
        }
    }

    fn label(&self, Msg::Gossip(value): &Msg, _: &Names) -> Option<MessageLabel> {
        Some(MessageLabel::new(format!("value {value}")))
    }
}
