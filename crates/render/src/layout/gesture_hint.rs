//! The gesture that a tour's step asks for, and the path of the ghost finger that shows it.

use std::f64::consts::TAU;

use view::Stage;
use view::cut::CutPreview;
use view::geometry::{Point, evenly_spaced};

use crate::layout::Layout;
use crate::layout::waiting::Waiting;
use crate::shapes::rect::Rect;

/// The number of directions that are tried for a cut.
const DIRECTIONS: u32 = 24;
/// The distance that a cut reaches beyond the outermost link, in stage units.
const OVERSHOOT: f64 = 85.0;
/// The distance that a stroke keeps from the edge of the stage, and a loop from its nodes.
const MARGIN: f64 = 16.0;
/// The number of points in a suggested stroke.
const STROKE_POINTS: usize = 32;

/// A gesture on the picture. Nodes go by their ids.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum GestureHint {
    /// A tap on a node.
    Tap(String),
    /// A stroke that cuts these nodes off from the others.
    Cut(Vec<String>),
    /// A drag from one node to another, which sends a message in a conversation.
    Drag(String, String),
    /// A tap on the waiting message with this id, which delivers it.
    Message(String),
    /// A tap on a node's waiting timer, which fires it.
    Timer(String),
    /// A drag of a server into the site with this index.
    Place(String, usize),
}

impl GestureHint {
    /// The points that the finger passes, in stage units. There are none if the picture does not allow the gesture.
    #[must_use]
    pub fn path(&self, stage: &Stage, layout: &Layout) -> Vec<Point> {
        let body = |id: &str| Some(layout.plan.seats[stage.shown_nodes().find(|&it| stage.nodes[it].id == id)?].body);
        match self {
            // Near the rim, so that the finger does not cover the name.
            Self::Tap(id) => body(id).map(|body| vec![Point::new(body.center().x, body.bottom() - 0.14 * body.height)]),
            Self::Drag(from, to) => body(from).zip(body(to)).map(|(from, to)| vec![from.center(), to.center()]),
            Self::Place(id, site) => {
                let target = layout.sites().get(*site).map(|site| site.rect);
                let free = |site: Rect| Point::new(site.right() - 0.18 * site.width, site.y + 0.62 * site.height);
                body(id).zip(target).map(|(from, to)| vec![from.center(), free(to)])
            }
            Self::Cut(ids) => cut_stroke(stage, layout, ids),
            Self::Message(id) => {
                let label =
                    Waiting::new(stage, layout).labels.into_iter().find(|it| stage.messages[it.message].id == *id);
                label.map(|label| vec![Point::new(label.rect.center().x, label.rect.bottom())])
            }
            Self::Timer(id) => {
                let timer =
                    Waiting::new(stage, layout).timers.into_iter().find(|(it, _)| stage.nodes[it.node].id == *id);
                timer.map(|(_, rect)| vec![Point::new(rect.center().x, rect.bottom())])
            }
        }
        .unwrap_or_default()
    }
}

/// The line through the widest gap between the nodes and the others, or else a loop around them.
fn cut_stroke(stage: &Stage, layout: &Layout, ids: &[String]) -> Option<Vec<Point>> {
    let (inside, outside): (Vec<usize>, Vec<usize>) =
        stage.shown_nodes().partition(|&it| ids.contains(&stage.nodes[it].id));
    if outside.is_empty() {
        return None;
    }

    let [near, far] =
        [&inside, &outside].map(|nodes| nodes.iter().map(|&it| layout.plan.seats[it].body).collect::<Vec<_>>());
    let around = near.iter().copied().reduce(|all, body| all.union(&body))?.grown(MARGIN);
    let angles = (0..DIRECTIONS).map(|step| TAU * f64::from(step) / f64::from(DIRECTIONS));
    let mut lines: Vec<DividingLine> = angles.filter_map(|angle| dividing_line(&near, &far, angle)).collect();
    lines.sort_by(|a, b| b.gap_width.total_cmp(&a.gap_width));

    let mut lasso = around.corners().to_vec();
    lasso.push(lasso[0]);
    let bounds = layout.plan.bounds.grown(-MARGIN);
    for corners in lines.into_iter().map(|line| line.ends.to_vec()).chain([lasso]) {
        let corners: Vec<Point> = corners.into_iter().map(|corner| bounds.nearest(corner)).collect();
        let stroke = evenly_spaced(&corners, STROKE_POINTS);
        let links_drawn = true;
        let cut = CutPreview::of_stroke(stage, &stroke, links_drawn).nodes;
        if cut == inside || cut == outside {
            return Some(stroke);
        }
    }
    None
}

/// A line down the middle of the gap between two groups, which crosses every link between them.
struct DividingLine {
    gap_width: f64,
    ends: [Point; 2],
}

/// The line across a direction, if the groups have a gap in that direction.
fn dividing_line(near: &[Rect], far: &[Rect], angle: f64) -> Option<DividingLine> {
    let (sin, cos) = angle.sin_cos();
    let across = |Point { x, y }: Point| x * cos + y * sin;
    let along = |Point { x, y }: Point| y * cos - x * sin;
    let near_edge = near.iter().flat_map(Rect::corners).map(across).reduce(f64::max)?;
    let far_edge = far.iter().flat_map(Rect::corners).map(across).reduce(f64::min)?;
    if far_edge <= near_edge {
        return None;
    }

    let middle = f64::midpoint(near_edge, far_edge);
    let crossing =
        |a: Point, b: Point| along(a) + (along(b) - along(a)) * (middle - across(a)) / (across(b) - across(a));
    let crossings = || near.iter().flat_map(|a| far.iter().map(|b| crossing(a.center(), b.center())));
    let ends = [crossings().reduce(f64::min)? - OVERSHOOT, crossings().reduce(f64::max)? + OVERSHOOT];
    let mut line = ends.map(|end| Point::new(middle * cos - end * sin, middle * sin + end * cos));
    // People draw downward and to the right.
    line.sort_by(|a, b| (a.x + a.y).total_cmp(&(b.x + b.y)));
    Some(DividingLine { gap_width: far_edge - near_edge, ends: line })
}
