//! Lays out any stage that has a scene: an architecture in layers, an overlay network on the ring, and any other by its flow.

use std::rc::Rc;

use view::Stage;
use view::layout::Position;

use crate::diagrams::ring::overlay::{HeldPeer, OverlayArranger};
use crate::layout::annotations::StillMarks;
use crate::layout::arranger::FlowArranger;
use crate::layout::diagram::{DiagramArranger, NewArranger, Options};
use crate::layout::{Layout, Spread, Viewport};

/// Lays out stages, reusing its last result as far as it can.
#[derive(Default)]
pub struct Arranger {
    /// The node that is being dragged. It may cover others, and the border of a partition stays in place meanwhile.
    pub held: Option<usize>,
    /// The selected node. An overlay shows its routing table.
    pub selected: Option<usize>,
    /// The node of an overlay that is held at another identifier.
    pub held_peer: Option<HeldPeer>,
    /// Node ids. In an architecture, the first stack that has one of them shows its replicas.
    pub opened: Vec<String>,
    /// Whether a large architecture may exceed the viewport in order to keep its details, as it may in a file.
    pub may_grow: bool,
    /// If set, the picture is a still, which needs room for these arrows and for nothing to come.
    pub still: Option<StillMarks>,
    diagram: Option<Box<dyn DiagramArranger>>,
    flow: FlowArranger,
    overlay: OverlayArranger,
}

impl Arranger {
    /// Lays out a stage that has the run's positions, or returns `None` if it has no scene.
    ///
    /// It moves the nodes to their stage points, and sets their outlines and the stage's placement.
    pub fn arrange(&mut self, stage: &mut Stage, viewport: Viewport) -> Option<Rc<Layout>> {
        let layout = if let Some(NewArranger(new)) = stage.architecture().and_then(|it| it.layout.0.downcast_ref()) {
            let options = Options { held: self.held, opened: &self.opened, may_grow: self.may_grow };
            self.diagram.get_or_insert_with(new).arrange(stage, viewport, options)
        } else if let Some(layout) = self.overlay.arrange(stage, self.selected, self.held_peer, viewport) {
            layout
        } else if stage.by_hand.is_some() {
            // The reader chooses each step by the values on the cards, so those matter more than large text.
            return self.flow.arrange(
                stage,
                self.held,
                self.still.as_ref(),
                Viewport { scale_wanted: viewport.scale_min, ..viewport },
            );
        } else {
            return self.flow.arrange(stage, self.held, self.still.as_ref(), viewport);
        };
        layout.place_nodes(stage);
        Some(layout)
    }

    /// Measures the latest layout by flow against the one in which all nodes have their `default_positions`.
    #[must_use]
    pub fn spread(&self, default_positions: &[Position]) -> Option<Spread> {
        self.flow.spread(default_positions)
    }
}
