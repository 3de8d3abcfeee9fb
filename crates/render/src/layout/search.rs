//! Chooses the best plan for a viewport: its scale, its direction, the place of logs, and whether to reserve room for callouts.

use view::scene::Flow;

use super::board::Rows;
use super::board_renderer::renderer;
use super::log_table::LogTable;
use super::plan::Plan;
use super::spec::Spec;
use super::tiers::Tiers;
use super::{Viewport, callout, mesh, peers};
use crate::rect::Rect;

/// Below this width, in stage units, margins are slim.
const NARROW_WIDTH: f64 = 560.0;
/// A stage that is narrower than this is scaled down.
const AREA_WIDTH_MIN: f64 = 220.0;
/// On a lower stage, a band for callouts would leave peers too small to name their roles.
const PEERS_BAND_HEIGHT_MIN: f64 = 310.0;
/// The score that keeping the lab's own direction is worth.
const DIRECTION_SCORE: f64 = 45.0;
/// The score that room for a callout is worth.
const CALLOUT_SCORE: f64 = 190.0;
/// The score for the first part of the board in a scene with few nodes. It outweighs their names.
const MAIN_PART_SCORE: f64 = 600.0;
/// The score that doubling the scale is worth.
const SCALE_SCORE: f64 = 50.0;

/// The difference between the scales that are tried.
const SCALE_STEP: f64 = 0.05;

/// Returns the best plan and its scale in pixels per unit. The scale is below 1 only if nothing else fits.
pub fn best_plan(spec: &Spec, viewport: Viewport) -> (Plan, f64) {
    let bounds = |scale: f64| Rect::new(0.0, 0.0, viewport.width.max(40.0) / scale, viewport.height.max(40.0) / scale);
    let mut best: Option<(Plan, f64)> = None;
    let steps = ((viewport.scale_max - 1.0) / SCALE_STEP).round() as u32;
    for step in 0..=steps {
        let scale = 1.0 + SCALE_STEP * f64::from(step);
        if let Some(mut plan) = plan_with_callout(spec, bounds(scale)) {
            plan.score += SCALE_SCORE * (scale - 1.0);
            if best.as_ref().is_none_or(|(best, _)| plan.score > best.score) {
                best = Some((plan, scale));
            }
        }
    }
    let mut scale = 1.0;
    loop {
        if let Some(best) = best {
            return best;
        }
        scale *= 0.8;
        best = plan_with_callout(spec, bounds(scale)).map(|plan| (plan, scale));
    }
}

/// Plans with and without a band for callouts.
fn plan_with_callout(spec: &Spec, bounds: Rect) -> Option<Plan> {
    if spec.nodes.len() == 1 && spec.has_free_parts() {
        let plan = (renderer().plan_machine)(spec, bounds, usable(bounds, 0.0))?;
        return Some(Plan { nodes_area: bounds, ..plan });
    }
    // Every owned part adds to a plan's score, so in a cluster with many of them a callout must be worth more too.
    let owned_parts = spec.board.iter().filter(|part| part.owner.is_some()).count();
    let callout_score = CALLOUT_SCORE * (owned_parts / 3).max(1) as f64;
    let mut whole = plan(spec, bounds, 0.0)?;
    if !spec.has_free_parts() && callout::has_room(&whole) {
        whole.score += callout_score;
        return Some(whole);
    }
    if whole.has_roles && bounds.height < PEERS_BAND_HEIGHT_MIN {
        return Some(whole);
    }
    let banded = plan(spec, bounds, callout::band_height(bounds.width));
    let banded = banded.map(|plan| Plan { score: plan.score + callout_score, ..plan });
    Some(banded.filter(|banded| banded.score > whole.score).unwrap_or(whole))
}

/// The stage without its margins and the band for callouts.
fn usable(bounds: Rect, band_height: f64) -> Rect {
    let margin = if bounds.width < NARROW_WIDTH { 7.0 } else { 18.0 };
    Rect::new(margin, band_height + 3.0, bounds.width - 2.0 * margin, bounds.height - band_height - 8.0)
}

/// Divides the stage between the nodes and the board. The band for callouts is between the two, or at the top without a board.
fn plan(spec: &Spec, bounds: Rect, band_height: f64) -> Option<Plan> {
    let mut best: Option<Plan> = None;
    let (band_height, between) = if spec.has_free_parts() { (0.0, band_height + 8.0) } else { (band_height, 0.0) };
    let area = usable(bounds, band_height);
    let choices =
        if spec.board.is_empty() { vec![Rows::none(&[], area)] } else { (renderer().rows)(&spec.board, area, false) };
    for mut rows in choices {
        if spec.has_few_nodes() && matches!(rows.parts.first(), Some(Some(_))) {
            rows.score += MAIN_PART_SCORE;
        }
        if let Some(plan) = plan_nodes(spec, Rect { height: rows.rest.height - between, ..rows.rest })
            && best.as_ref().is_none_or(|best| plan.score + rows.score > best.score)
        {
            let map = if plan.flow == Flow::Mesh { plan.map } else { bounds };
            best = Some(Plan { bounds, band_height, map, board: rows.parts, score: plan.score + rows.score, ..plan });
        }
    }
    best
}

fn plan_nodes(spec: &Spec, area: Rect) -> Option<Plan> {
    if area.height < 0.0 || area.width < AREA_WIDTH_MIN {
        return None;
    }
    let mut best: Option<Plan> = None;
    let mut consider = |plan: Option<Plan>, bonus: f64, table: Option<&LogTable>| {
        let Some(mut plan) = plan else { return };
        plan.score += bonus + if plan.flow == spec.flow { DIRECTION_SCORE } else { 0.0 };
        if best.as_ref().is_none_or(|best| plan.score > best.score) {
            if let Some(table) = table {
                table.assign(&mut plan.seats);
            }
            // It reaches into the margins, so that a side's tint surrounds the outermost cards.
            let Rect { x, y, width, height } = table.map_or(area, |table| table.nodes_area);
            plan.nodes_area = Rect::new(x - 5.0, y - 2.0, width + 10.0, height + 4.0);
            best = Some(plan);
        }
    };
    let tiers = |area, flow, logs_beside| Tiers { spec, area, flow, logs_beside }.plan();
    for table in LogTable::choices(spec, area) {
        if spec.flow == Flow::Mesh {
            let plan = if spec.nodes.iter().any(|node| node.has_role) { peers::plan } else { mesh::plan };
            consider(plan(spec, table.nodes_area), table.score, Some(&table));
        } else {
            for flow in [Flow::Right, Flow::Down] {
                consider(tiers(table.nodes_area, flow, false), table.score, Some(&table));
            }
        }
    }
    // Logs can stand beside their owners only if no link has to cross them.
    let last_tier = spec.nodes.iter().map(|node| node.tier).max();
    let mut owner_tiers = spec.log_owners().map(|node| Some(node.tier)).peekable();
    if spec.flow != Flow::Mesh && owner_tiers.peek().is_some() && owner_tiers.all(|tier| tier == last_tier) {
        consider(tiers(area, Flow::Right, true), 0.0, None);
    }
    best
}
