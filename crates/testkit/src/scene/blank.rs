//! A scene for labs that exist only in tests.

use lab::prelude::*;
use lab::scene::{Identity, MessageLabel, Scene, SceneModel};
use sim::Protocol;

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

    fn label(&self, _: &<L::Protocol as Protocol>::Msg, _: &Names) -> Option<MessageLabel> {
        None
    }
}
