//! Caches the steps of the layout, and repeats each only when its input changes.

use std::rc::Rc;

use view::Stage;
use view::layout::Position;
use view::scene::Flow;
use view::side_summary::SideSummary;
use view::sides::Sides;

use super::annotations::StillMarks;
use super::nudge::{self, Wish, footprint};
use super::plan::Plan;
use super::regions::gather::SplitSpec;
use super::regions::{Regions, headings};
use super::search::{self, ScaledPlan};
use super::spacing::Spacing;
use super::spec::Spec;
use super::{Layout, Spread, Viewport, compaction, peers, placed};

/// Lays out scenes by their flow, reusing its last result as far as it can.
#[derive(Default)]
pub struct FlowArranger {
    plans: Option<Plans>,
    latest: Option<(Input, Rc<Layout>)>,
}

/// The plans for a scene in a viewport.
struct Plans {
    spec: Spec,
    viewport: Viewport,
    unpartitioned: ScaledPlan,
    /// The plan for the latest partition whose nodes had to move.
    gathered: Option<(Sides, ScaledPlan)>,
}

/// The facts that a layout depends on, besides its plan.
#[derive(PartialEq)]
struct Input {
    /// Each node's position in the run, and whether it was dragged there.
    positions: Vec<(Position, bool)>,
    held: Option<usize>,
    sides: Sides,
    summaries: Vec<SideSummary>,
}

impl FlowArranger {
    /// Lays out a stage that has the run's positions, or returns `None` if it has no scene.
    ///
    /// It moves the nodes to their stage points, and sets their outlines and the stage's placement.
    pub fn arrange(
        &mut self,
        stage: &mut Stage,
        held: Option<usize>,
        still: Option<&StillMarks>,
        viewport: Viewport,
    ) -> Option<Rc<Layout>> {
        let scene = stage.scene.as_ref()?;
        let spec = match still {
            Some(still) => Spec::of_still(stage, scene, still, viewport.width),
            None => Spec::new(stage, scene),
        };
        if self.plans.as_ref().is_none_or(|plans| plans.spec != spec || plans.viewport != viewport) {
            let unpartitioned = search::best_plan(&spec, None, viewport);
            self.plans = Some(Plans { spec, viewport, unpartitioned, gathered: None });
            self.latest = None;
        }
        let plans = self.plans.as_mut()?;

        let input = Input {
            positions: stage.nodes.iter().map(|node| (node.position, node.moved)).collect(),
            held,
            // Nodes stay in their sites, whose links show a partition.
            sides: if stage.sites.is_empty() { stage.sides.clone() } else { Sides::default() },
            summaries: headings::summaries(stage),
        };
        let layout = match self.latest.take() {
            Some((cached, layout)) if cached == input => layout,
            Some((cached, old)) if input.held.is_some() && cached.sides == input.sides => {
                Rc::new(plans.drag(&input, &old))
            }
            _ => Rc::new(plans.lay_out(&input)),
        };

        layout.place_nodes(stage);
        self.latest = Some((input, Rc::clone(&layout)));
        Some(layout)
    }

    /// Measures the latest layout against the one in which all nodes have their `default_positions`.
    pub fn spread(&self, default_positions: &[Position]) -> Option<Spread> {
        let (input, layout) =
            self.latest.as_ref().filter(|(input, _)| input.positions.len() == default_positions.len())?;
        let plans = self.plans.as_ref()?;
        let mut plan = plans.plan_of(layout).plan.clone();
        let wishes = input.wishes(&plans.spec, &plan);

        let positions = default_positions.iter().map(|&position| (position, false)).collect();
        let unmoved = Input { positions, held: None, sides: input.sides.clone(), summaries: Vec::new() }
            .wishes(&plans.spec, &plan);
        nudge::seat_all(&mut plan, &unmoved);
        let homes: Vec<_> = plan.seats.iter().map(|seat| seat.body).collect();

        let points = wishes.iter().zip(&homes).map(|(wish, home)| match *wish {
            Wish::Held(point) | Wish::Dropped(point) => point,
            Wish::Planned | Wish::Default(_) => home.center(),
        });
        Some(Spread { points: points.collect(), homes, diagonal: plan.nodes_area.width.hypot(plan.nodes_area.height) })
    }
}

impl Plans {
    fn lay_out(&mut self, input: &Input) -> Layout {
        let mut layout = input.layout(&self.spec, &self.unpartitioned, None);
        let sides = &input.sides;
        let is_roomy_still = self.spec.spacing == Spacing::ROOMY && layout.plan.flow != Flow::Mesh;
        if sides.count() == 0 {
            if is_roomy_still && !self.spec.is_one_machine() {
                compaction::compact(&mut layout.plan, &self.spec, false);
            }
            return layout;
        }

        if self.spec.has_places()
            && let Some(regions) = placed::regions(&self.spec, &layout.plan, sides)
        {
            keep_notes_in(&regions, &mut layout.plan);
            layout.plan.regions = Some(regions);
            input.add_headings(&mut layout);
            return layout;
        }

        layout.plan.regions = Regions::in_place(&layout.plan, sides);
        input.add_headings(&mut layout);
        if self.spec.to_scale {
            // Distance is latency, so no node may move.
            layout.plan.regions = layout.plan.regions.take().or_else(|| Regions::islands(&layout.plan, sides));
            return layout;
        }
        // The notes of peers would reach across the border, unless there are only two.
        let may_stay = !layout.plan.has_roles || layout.plan.seats.len() == 2;
        // Nobody sees the nodes of a still move, and each side looks best in a box of its own.
        let headings_fit = layout.headings.len() == input.summaries.len();
        if layout.plan.regions.is_some() && may_stay && headings_fit && !is_roomy_still {
            return layout;
        }

        self.gathered.take_if(|(cached, _)| cached != sides);
        let (_, gathered) = self.gathered.get_or_insert_with(|| {
            let split = SplitSpec::new(&self.spec, sides, &layout.plan, !input.summaries.is_empty());
            let viewport = Viewport { scale_max: layout.scale.max(self.viewport.scale_min), ..self.viewport };
            (sides.clone(), search::best_plan(&self.spec, Some(&split), viewport))
        });
        let mut layout = input.layout(&self.spec, gathered, None);
        if is_roomy_still {
            compaction::compact(&mut layout.plan, &self.spec, !input.summaries.is_empty());
        }
        input.add_headings(&mut layout);
        layout
    }

    /// The plan that a layout was made from.
    fn plan_of(&self, layout: &Layout) -> &ScaledPlan {
        match &self.gathered {
            Some((_, gathered)) if gathered.plan.regions == layout.plan.regions => gathered,
            _ => &self.unpartitioned,
        }
    }

    /// Follows the held node. It keeps the regions of the previous layout, and the routes of the other nodes' links.
    fn drag(&self, input: &Input, previous: &Layout) -> Layout {
        let mut layout = input.layout(&self.spec, self.plan_of(previous), Some(previous));
        layout.plan.regions.clone_from(&previous.plan.regions);
        layout.headings.clone_from(&previous.headings);
        layout
    }
}

/// Moves the notes of peers into the boxes of their sides, unless those are islands.
fn keep_notes_in(regions: &Regions, plan: &mut Plan) {
    if !plan.has_roles || regions.surrounding.is_some() {
        return;
    }
    for seat in &mut plan.seats {
        let own = regions.boxes.iter().find(|(_, rect)| rect.contains(seat.body.center()));
        seat.area = own.map(|(_, rect)| rect.grown(-2.0));
    }
    peers::place_notes(&mut plan.seats, plan.nodes_area);
}

impl Input {
    fn layout(&self, spec: &Spec, ScaledPlan { plan, scale }: &ScaledPlan, previous: Option<&Layout>) -> Layout {
        Layout::new(plan.clone(), *scale, spec, &self.wishes(spec, plan), previous)
    }

    fn wishes(&self, spec: &Spec, plan: &Plan) -> Vec<Wish> {
        let placement = plan.placement();
        let default_placement = plan.placement_in(plan.map);
        let is_placed = |index: usize| spec.nodes.iter().any(|node| node.node == index && node.place.is_some());
        let wish = |(node, &(position, is_moved)): (usize, &(Position, bool))| {
            let point = placement.to_stage(position);
            match &plan.regions {
                _ if self.held == Some(node) => Wish::Held(point),
                _ if !plan.sites.is_empty() => Wish::Planned,
                Some(regions) if regions.side_at(point) != self.sides.of(node) => Wish::Planned,
                _ if is_moved => Wish::Dropped(point),
                None if plan.flow == Flow::Mesh && !is_placed(node) => {
                    Wish::Default(default_placement.to_stage(position))
                }
                _ => Wish::Planned,
            }
        };
        self.positions.iter().enumerate().map(wish).collect()
    }

    fn add_headings(&self, layout: &mut Layout) {
        if let Some(regions) = &layout.plan.regions {
            let mut taken = layout.taken();
            taken.extend(layout.plan.seats.iter().map(footprint));
            layout.headings = headings::place(&self.summaries, regions, &taken);
        }
    }
}
