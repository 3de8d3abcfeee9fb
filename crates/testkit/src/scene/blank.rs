//! A scene for labs that exist only in tests.

use lab::prelude::*;
use lab::prelude::{Identity, Scene, SceneModel};

/// Shows each node as an empty card.
#[derive(Clone)]
pub struct BlankScene;

impl<L: Lab> SceneModel<L> for BlankScene {
    fn identity(&self, _: NodeId, _: &Names) -> Identity {
        Identity::default()
    }

    fn scene(&self, _: LabContext<'_, L>) -> Scene {
        Scene::default()
    }
}
