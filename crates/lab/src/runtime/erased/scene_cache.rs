//! Lets the facts, the stage and the status of one moment share one scene.

use std::cell::{Cell, OnceCell};

use sim::NodeId;
use view::scene::{Scene, StatusKind};

/// The parts of the present moment's scene that another reader can still use. Replace it whenever the run changes or moves.
///
/// The facts are read first, and leave their scene for the stage, which consumes it. The status needs only one card of it.
#[derive(Default)]
pub(super) struct SceneCache {
    spare: Cell<Option<Box<Scene>>>,
    troubled_node: OnceCell<Option<(NodeId, String)>>,
}

impl SceneCache {
    /// Takes the spare scene, or else builds one.
    pub fn take(&self, build: &dyn Fn() -> Scene) -> Scene {
        let scene = self.spare.take().map_or_else(build, |spare| *spare);
        self.troubled_node.get_or_init(|| first_troubled_node(&scene));
        scene
    }

    /// Leaves an unchanged scene for the next reader.
    pub fn put_back(&self, scene: Scene) {
        self.spare.set(Some(Box::new(scene)));
    }

    /// The first node whose card shows trouble, with that status.
    pub fn troubled_node(&self, build: &dyn Fn() -> Scene) -> Option<(NodeId, String)> {
        if self.troubled_node.get().is_none() {
            self.put_back(self.take(build));
        }
        self.troubled_node.get()?.clone()
    }
}

fn first_troubled_node(scene: &Scene) -> Option<(NodeId, String)> {
    scene.cards.iter().find_map(|card| {
        let status = card.status.as_ref().filter(|status| status.kind == StatusKind::Trouble)?;
        Some((NodeId(card.node as u32), status.text.clone()))
    })
}

#[cfg(test)]
mod tests {
    use view::scene::{Card, Status};

    use super::*;

    #[test]
    fn the_facts_the_stage_and_the_status_build_one_scene() {
        let builds = Cell::new(0);
        let build = || {
            builds.set(builds.get() + 1);
            let card = Card { status: Some(Status::new(StatusKind::Trouble, "Stuck")), ..Card::new(2, 0) };
            Scene { cards: vec![card], ..Scene::default() }
        };
        let cache = SceneCache::default();

        cache.put_back(cache.take(&build));
        assert_eq!(cache.take(&build).cards.len(), 1);
        assert_eq!(cache.troubled_node(&build), Some((NodeId(2), "Stuck".to_owned())));
        assert_eq!(builds.get(), 1);
    }
}
