//! Draws a partition: tinted regions, a jagged border and headings.

use view::Stage;
use view::geometry::{Point, Size, evenly_spaced, stroke_length};
use view::scene::CallOutcome;
use view::shapes::Anchor;
use view::side_summary::SideSummary;

use crate::layout::Layout;
use crate::layout::regions::headings::{Heading, ICON_WIDTH};
use crate::shapes::color::Color;
use crate::shapes::figure::{Drawing, fill, stroke};
use crate::shapes::marks;

/// The length of a tooth of the border, and its reach to either side.
const TOOTH: Size = Size::new(12.0, 3.0);
/// The hues of sides in a lab without quorums. None of them suggests success or failure.
const NEUTRAL_HUES: [u32; 4] = [0, 1, 3, 4];

pub fn draw(out: &mut Drawing, stage: &Stage, layout: &Layout) {
    let Some(regions) = &layout.plan.regions else { return };
    for &(side, rect) in &regions.boxes {
        let leader_hue = if layout.plan.has_roles { leader_hue(stage, side) } else { None };
        let hue = leader_hue.unwrap_or(NEUTRAL_HUES[side % NEUTRAL_HUES.len()]);
        let (ground, edge) = match SideSummary::of(stage, side).has_quorum {
            Some(true) => (Color::OkGround, Color::Ok),
            Some(false) => (Color::FaultGround, Color::Fault),
            // On the ring, hues stand for servers.
            None if layout.custom.is_some() => (Color::FaultGround, Color::Fault),
            None => (Color::Wash(hue), Color::Hue(hue)),
        };
        let is_island = regions.surrounding.is_some();
        let style = if is_island { fill(ground).stroke(Color::Fault, 2.0) } else { fill(ground).stroke(edge, 0.7) };
        out.scope(side).rect(rect, 14.0, style.dashed_if(is_island));
    }

    for border in &regions.borders {
        out.line(&zigzag(border), stroke(Color::Fault, 2.0));
    }
    for heading in &layout.headings {
        draw_heading(out, heading);
    }
}

/// Among peers with roles, hues stand for leaders, so a side takes the hue of its leader.
fn leader_hue(stage: &Stage, side: usize) -> Option<u32> {
    let mut nodes = stage.nodes.iter().enumerate();
    let (_, leader) = nodes.find(|&(index, node)| node.in_charge && stage.sides.of(index) == Some(side))?;
    leader.hue
}

fn zigzag(line: &[Point]) -> Vec<Point> {
    let points = evenly_spaced(line, ((stroke_length(line) / TOOTH.width) as usize).max(2));
    let mut teeth = points.clone();
    for (index, around) in points.windows(3).enumerate() {
        let tangent = around[2] - around[0];
        let reach = if index % 2 == 0 { TOOTH.height } else { -TOOTH.height } / tangent.length().max(1.0);
        teeth[index + 1] = around[1] + Point::new(-tangent.y, tangent.x) * reach;
    }
    teeth
}

fn draw_heading(out: &mut Drawing, heading: &Heading) {
    let (x, y) = (heading.rect.x, heading.rect.center().y);
    marks::outcome(out, if heading.has_quorum { CallOutcome::Ok } else { CallOutcome::Failed }, Point::new(x + 8.0, y));
    out.text(Point::new(x + ICON_WIDTH, y), &heading.title, heading.font, Anchor::Start, Color::Ink);
}
