//! Prepares the stage for display: seats, the held node, emphasis and the layout of a scene.

use std::rc::Rc;

use render::emphasis::Emphasis;
use render::{Arranger, Layout, Viewport};
use session::picture;
use view::Stage;
use view::layout::{HEIGHT, WIDTH};
use view::scene::Scene;

use super::{Player, Playground};
use crate::platform::renderer::renderer;

/// The state of a scene's display that is not part of the run.
pub(super) struct SceneView {
    pub(super) viewport: Viewport,
    pub(super) emphasis: Emphasis,
    /// The layout of the published stage, if it has a scene.
    pub(super) layout: Option<Rc<Layout>>,
    /// The scene that the ring replaces. The page still shows its headlines, callout and controls.
    pub(super) behind_ring: Option<Rc<Scene>>,
    arranger: Arranger,
}

impl Default for SceneView {
    fn default() -> Self {
        // The stage measures itself before it is first painted.
        let viewport = Viewport::new(WIDTH.into(), HEIGHT.into());
        Self { viewport, emphasis: Emphasis::default(), layout: None, behind_ring: None, arranger: Arranger::default() }
    }
}

impl Player {
    /// Builds the stage to publish, and keeps its layout.
    pub(super) fn build_stage(&mut self) -> Stage {
        let mut stage = self.seated_stage();
        self.scene.arranger.held =
            self.held.as_ref().and_then(|(id, _)| stage.nodes.iter().position(|it| it.id == *id));
        self.scene.emphasis.observe(&stage);
        if let Some(scene) = &mut stage.scene {
            self.scene.emphasis.apply(scene);
        }
        self.scene.behind_ring = self.take_scene_for_ring(&mut stage).map(Rc::new);
        self.scene.layout = (renderer().arrange)(&mut self.scene.arranger, &mut stage, self.scene.viewport);
        stage
    }

    /// Builds the stage of a moment that is only inspected, not shown.
    pub(super) fn peek_stage(&mut self) -> (Stage, Option<Rc<Layout>>) {
        let mut stage = self.seated_stage();
        self.take_scene_for_ring(&mut stage);
        let layout = (renderer().arrange)(&mut self.scene.arranger, &mut stage, self.scene.viewport);
        (stage, layout)
    }

    /// Removes and returns the stage's scene while the nodes are seated on the ring.
    fn take_scene_for_ring(&self, stage: &mut Stage) -> Option<Scene> {
        if self.seats.is_empty() { None } else { stage.scene.take() }
    }

    /// The session's stage, with nodes at their seats on the ring or where they are held.
    fn seated_stage(&self) -> Stage {
        let mut stage = self.session.stage();
        picture::seat(&mut stage, &self.seats);
        if let Some((id, at)) = &self.held
            && let Some(node) = stage.nodes.iter_mut().find(|node| node.id == *id)
        {
            (node.position, node.moved) = (*at, true);
        }
        stage
    }
}

impl Playground {
    /// Lays the scene out for this room from now on.
    pub fn set_viewport(self, viewport: Viewport) {
        let before = self.player.try_update_value(|player| std::mem::replace(&mut player.scene.viewport, viewport));
        if before.is_some_and(|before| before != viewport) && self.stage.with_untracked(|stage| stage.scene.is_some()) {
            self.rebuild_stage();
        }
    }

    /// Publishes and paints the stage of the current moment again.
    pub(super) fn rebuild_stage(self) {
        if let Some(stage) = self.player.try_update_value(Player::build_stage) {
            self.stage.set(stage);
            self.paint();
        }
    }

    /// Reads the stage with its layout, if it has a scene. Tracks the stage.
    pub fn with_layout<T>(self, read: impl FnOnce(&Stage, &Layout) -> T) -> Option<T> {
        let layout = self.player.try_with_value(|player| player.scene.layout.clone()).flatten();
        self.stage.with(|stage| Some(read(stage, layout.as_deref()?)))
    }

    /// Reads the lab's scene, even while the ring replaces it. Tracks the stage.
    pub fn with_scene<T>(self, read: impl FnOnce(&Scene) -> T) -> Option<T> {
        let behind_ring = self.player.try_with_value(|player| player.scene.behind_ring.clone()).flatten();
        self.stage.with(|stage| stage.scene.as_ref().or(behind_ring.as_deref()).map(read))
    }

    /// Whether the scene has a board. Tracks the stage.
    pub fn has_board(self) -> bool {
        self.stage.with(|stage| stage.scene.as_ref().is_some_and(|scene| !scene.board.is_empty()))
    }

    /// Whether the lab runs on one machine, so that it has no use for the network's tools. Tracks the stage.
    pub fn is_one_machine(self) -> bool {
        self.has_board() && self.stage.with(|stage| stage.nodes.len() == 1)
    }
}
