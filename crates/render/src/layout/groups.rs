//! Computes the outlines and labels of groups from their members' places.

use view::scene::{Group, Scene};

use super::plan::{GROUP_LABEL_HEIGHT, Plan};
use crate::shapes::rect::Rect;
use crate::shapes::text::Font;

/// The place of a group that has members.
pub struct GroupSeat {
    /// Its index in the scene.
    pub group: usize,
    pub is_second_on_tier: bool,
    /// One outline per run of neighboring members.
    pub outlines: Vec<Rect>,
    pub label: Rect,
    /// The length of the part of the label that is shown.
    pub label_bytes: usize,
    /// The copies of the label, for the parts that a partition has split off.
    label_copies: Vec<Rect>,
}

impl GroupSeat {
    /// The label and its copies.
    pub fn labels(&self) -> impl Iterator<Item = Rect> {
        std::iter::once(self.label).chain(self.label_copies.iter().copied())
    }
}

/// Places the scene's groups. If their labels would collide or stick out, each keeps only the part before its colon.
pub fn place(plan: &Plan, scene: &Scene) -> Vec<GroupSeat> {
    let seats = place_labeled(plan, scene, str::len);
    let collides = |(index, seat): (usize, &GroupSeat)| {
        let mut others = seats[..index].iter().map(|it| it.label).chain(plan.seats.iter().map(|it| it.body));
        let fits = seat.outlines.iter().any(|outline| outline.right() >= seat.label.right());
        !fits || others.any(|other| other.intersects(&seat.label))
    };
    if seats.iter().enumerate().any(collides) {
        return place_labeled(plan, scene, |label| label.find(':').unwrap_or(label.len()));
    }
    seats
}

fn place_labeled(plan: &Plan, scene: &Scene, label_length: fn(&str) -> usize) -> Vec<GroupSeat> {
    let mut seats = Vec::new();
    for (index, group) in scene.groups.iter().enumerate() {
        let is_second_on_tier = scene.groups[..index].iter().any(|earlier| earlier.tier == group.tier);
        let runs = member_runs(plan, scene, group);
        let outlines: Vec<Rect> = runs.iter().map(|run| outline(plan, run, is_second_on_tier)).collect();
        let Some(widest) = outlines.iter().reduce(|widest, it| if it.width > widest.width { it } else { widest })
        else {
            continue;
        };

        let label_bytes = label_length(&group.label);
        let width = Font::SMALL_BOLD.width(&group.label[..label_bytes]).min(plan.bounds.width - 8.0);
        let x = if is_second_on_tier { widest.right() - 10.0 - width } else { widest.x + 10.0 };
        let mut label = Rect::new(x, widest.bottom() - GROUP_LABEL_HEIGHT - 2.0, width, GROUP_LABEL_HEIGHT);
        if let Some(area) = plan.seats.iter().filter_map(|seat| seat.area).find(|area| area.contains(widest.center())) {
            label = Rect { y: label.y, ..label.within(&area) };
        }
        label = label.within(&plan.bounds.grown(-4.0));

        let side_at = |rect: &Rect| plan.regions.as_ref().and_then(|regions| regions.side_at(rect.center()));
        let needs_copy = |it: &&Rect| !is_second_on_tier && side_at(it) != side_at(widest) && it.width >= width + 20.0;
        let copy_in = |it: &Rect| Rect { x: it.x + 10.0, y: it.bottom() - GROUP_LABEL_HEIGHT - 2.0, ..label };
        let label_copies = outlines.iter().filter(needs_copy).map(copy_in).collect();
        seats.push(GroupSeat { group: index, is_second_on_tier, outlines, label, label_bytes, label_copies });
    }
    seats
}

/// Pads a run of members. A tier's second outline lies inside the first, but reaches one row lower for its own label.
fn outline(plan: &Plan, run: &Rect, is_second_on_tier: bool) -> Rect {
    let label_rows = if is_second_on_tier { 2.0 } else { 1.0 };
    let below = GROUP_LABEL_HEIGHT * label_rows + 4.0;
    let (beside, above) = if is_second_on_tier { (plan.group_padding - 2.0, -2.0) } else { (plan.group_padding, 3.0) };
    Rect::new(run.x - beside, run.y - above, run.width + 2.0 * beside, run.height + above + below)
}

/// The rectangle around each run of neighboring members. None covers another node or crosses a partition.
fn member_runs(plan: &Plan, scene: &Scene, group: &Group) -> Vec<Rect> {
    let is_member = |node: &usize| group.members.contains(node);
    let covers_others =
        |rect: &Rect| (0..plan.seats.len()).any(|node| !is_member(&node) && plan.seats[node].body.intersects(rect));
    let mut runs: Vec<Rect> = Vec::new();
    let side_at = |rect: &Rect| plan.regions.as_ref().and_then(|regions| regions.side_at(rect.center()));
    for node in scene.cards.iter().map(|card| card.node).filter(is_member) {
        let slot = plan.seats[node].extent();
        match runs.iter_mut().rfind(|run| side_at(run) == side_at(&slot)) {
            Some(run) if !covers_others(&run.union(&slot)) => *run = run.union(&slot),
            _ => runs.push(slot),
        }
    }
    runs
}

#[cfg(test)]
mod tests {
    use view::scene::Card;

    use super::super::detail::Detail;
    use super::super::plan::Seat;
    use super::*;

    #[test]
    fn a_group_surrounds_the_parts_that_its_members_own() {
        let annex = Rect::new(80.0, 160.0, 190.0, 50.0);
        let seat = Seat { annex: Some(annex), ..Seat::new(0, Detail::Line, Rect::new(100.0, 100.0, 150.0, 32.0)) };
        let plan = Plan { seats: vec![seat], bounds: Rect::new(0.0, 0.0, 400.0, 400.0), ..Plan::default() };
        let group = Group { label: "Rack 1".into(), members: vec![0], ..Group::default() };
        let seats = place(&plan, &Scene { cards: vec![Card::new(0, 0)], groups: vec![group], ..Scene::default() });
        assert!(seats[0].label.y >= annex.bottom() && seats[0].outlines[0].x <= annex.x);
    }
}
