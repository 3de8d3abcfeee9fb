//! Caches the steps of the layout, and repeats each only when its input changes.

use std::rc::Rc;
use std::sync::Arc;

use view::Stage;
use view::layout::Point;
use view::placement::Outline;
use view::scene::{Flow, Scene};
use view::side_summary::SideSummary;
use view::sides::Sides;

use super::nudge::Wish;
use super::plan::Plan;
use super::regions::{Regions, headings};
use super::spec::Spec;
use super::{Layout, Viewport, search};
use crate::rect::Rect;

/// Lays out stages, reusing its last result as far as it can.
#[derive(Default)]
pub struct Arranger {
    /// The node that is being dragged. It may cover others, and the border of a partition stays in place meanwhile.
    pub held: Option<usize>,
    planned: Option<(Spec, Viewport, Plan, f64)>,
    wishes: Vec<Wish>,
    /// The sides for which the regions were computed.
    sides: Sides,
    /// The summaries and the obstacles for which the regions' headings were placed.
    headings: (Vec<SideSummary>, Vec<Rect>),
    layout: Option<Rc<Layout>>,
}

impl Arranger {
    /// Lays out a stage that has the run's positions, or returns `None` if it has no scene.
    ///
    /// It moves the nodes to their stage points, and sets their outlines and the stage's placement.
    pub fn arrange(&mut self, stage: &mut Stage, viewport: Viewport) -> Option<Rc<Layout>> {
        let spec = Spec::of(stage, stage.scene.as_ref()?);
        if self.planned.as_ref().is_none_or(|(old, size, ..)| *old != spec || *size != viewport) {
            let (plan, scale) = search::best_plan(&spec, viewport);
            (self.planned, self.layout) = (Some((spec, viewport, plan, scale)), None);
        }
        let mut layout = self.seat(stage)?;
        for (node, seat) in stage.nodes.iter_mut().zip(&layout.plan.seats) {
            let (x, y) = seat.body.center();
            node.position = Point { x: x.round() as i32, y: y.round() as i32 };
            node.outline = Some(if seat.detail.has_corners() {
                Outline::Card(seat.body.width / 2.0, seat.body.height / 2.0)
            } else {
                Outline::Round(seat.body.width / 2.0)
            });
        }
        stage.placement = Some(Arc::clone(&layout.placement));
        let scene = stage.scene.as_ref()?;
        self.update_regions(&mut layout, stage, scene);
        self.layout = Some(Rc::clone(&layout));
        Some(layout)
    }

    /// Takes the cached layout, or makes a new one if a node has moved.
    fn seat(&mut self, stage: &Stage) -> Option<Rc<Layout>> {
        let (spec, _, plan, scale) = self.planned.as_ref()?;
        let placement = plan.placement();
        let wish = |(index, node): (usize, &view::Node)| match placement.to_stage(node.position) {
            point if self.held == Some(index) => Wish::Held(point),
            point if node.moved => Wish::Dropped(point),
            point if plan.flow == Flow::Mesh => Wish::Default(point),
            _ => Wish::Planned,
        };
        let wishes: Vec<Wish> = stage.nodes.iter().enumerate().map(wish).collect();
        if self.layout.is_some() && wishes == self.wishes {
            return self.layout.take();
        }
        let mut layout = Layout::new(plan.clone(), *scale, spec, &wishes);
        match self.layout.take() {
            Some(old) if self.held.is_some() => {
                layout.regions.clone_from(&old.regions);
                layout.set_headings(old.headings.clone());
            }
            _ => self.sides = Sides::default(),
        }
        self.wishes = wishes;
        Some(Rc::new(layout))
    }

    fn update_regions(&mut self, layout: &mut Rc<Layout>, stage: &Stage, scene: &Scene) {
        let is_new = stage.sides != self.sides;
        if is_new {
            let layout = Rc::make_mut(layout);
            layout.regions = None;
            layout.set_headings(Vec::new());
            layout.regions = (stage.sides.count() > 0).then(|| Rc::new(Regions::new(&layout.plan, &stage.sides)));
            self.sides = stage.sides.clone();
        }
        let Some(regions) = &layout.regions else { return };
        let summaries = (0..stage.sides.count()).map(|side| SideSummary::of(stage, side)).collect();
        let input = (summaries, layout.heading_obstacles(stage, scene));
        if is_new || input != self.headings && self.held.is_none() {
            let headings = headings::place(stage, &layout.plan, regions, input.1.clone());
            Rc::make_mut(layout).set_headings(headings);
            self.headings = input;
        }
    }
}
